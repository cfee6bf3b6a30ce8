// SPDX-License-Identifier: GPL-2.0-or-later
#include <directory/dir_priv.h>

#include <common/base/assert.h>

#define HELD_MAX     1024
#define OWN_MAX	     128
#define BUCKET_MAX   256
#define LOG_KEEP     16384
#define CYCLE_NS     (30 * ENV_SEC)
#define REPUBLISH_NS (60 * ENV_SEC)
#define CLEAN_NS     (60 * ENV_SEC)

static struct directory_config with_defaults(const struct directory_config *cfg)
{
	struct directory_config c = *cfg;

	c.held_max = c.held_max ? c.held_max : HELD_MAX;
	c.own_max = c.own_max ? c.own_max : OWN_MAX;
	c.page_max = c.page_max ? c.page_max : DIRECTORY_FOUND_MAX;
	c.bucket_max = c.bucket_max ? c.bucket_max : BUCKET_MAX;
	c.log_keep = c.log_keep ? c.log_keep : LOG_KEEP;
	xassert(c.page_max <= DIRECTORY_FOUND_MAX);
	c.cycle_ns = c.cycle_ns ? c.cycle_ns : CYCLE_NS;
	c.republish_ns = c.republish_ns ? c.republish_ns : REPUBLISH_NS;
	c.clean_ns = c.clean_ns ? c.clean_ns : CLEAN_NS;
	return c;
}

/* Each operation has two pages and a window, so that no query makes another one partial. */
static uint32_t found_max(const struct directory_config *c)
{
	return DIRECTORY_OPS_MAX * 3 * c->page_max;
}

size_t directory_arena_size(const struct directory_config *cfg)
{
	struct directory_config c = with_defaults(cfg);

	return sizeof(struct directory) + own_arena_size(c.own_max) + table_arena_size(c.held_max) +
	       found_max(&c) * (sizeof(struct dir_piece) + 16) + 4 * 64;
}

struct directory *directory_init(struct arena *arena, struct env *env, const struct env_peer *self,
				 const struct directory_config *cfg)
{
	struct directory *d = arena_alloc(arena, sizeof(*d));
	struct kad_config kad;
	uint32_t line;

	d->env = env;
	d->cfg = with_defaults(cfg);
	kad = (struct kad_config){ .cycle_ns = d->cfg.cycle_ns,
				   .bootstrap = cfg->bootstrap,
				   .ctx = cfg->ctx };
	kad.rtts = d->cfg.rtts;
	kad_init(&d->kad, env, self, &kad);
	d->incarnation = env_random(env) | 1;
	d->joined_ns = UINT64_MAX;
	table_init(&d->held, arena, d->cfg.held_max, &d->count.evicted);
	pool_init(&d->found_pool, arena, sizeof(struct dir_piece), found_max(&d->cfg));
	own_init(d, arena);
	write_init(d);
	xassert(!dir_spaces_parse(bytes_of(NULL, 0), &d->names.all, &line));
	return d;
}

void directory_run(struct directory *d)
{
	d->joined_ns = env_now(d->env) + d->cfg.cycle_ns;
	kad_run(&d->kad);
	saved_run(d);
	d->announce = (struct env_timer){ .fire = held_announce, .ctx = d };
	held_announce(d);
	clean_run(d);
}

bool directory_takes(uint16_t type)
{
	return type == WIRE_DIR_ASK || type == WIRE_DIR_ANSWER || type == WIRE_DIR_STORE ||
	       type == WIRE_DIR_NOTIFY;
}

static void recv_answer(struct directory *d, const struct env_peer *from, struct bytes msg)
{
	struct wire_dir_answer m;

	if (wire_dir_answer_decode(msg, &m))
		d->count.malformed++;
	else if (!kad_answer(&d->kad, from, &m) && !send_answer(d, from, &m))
		d->kad.count.late++;
}

void directory_recv(struct directory *d, const struct env_peer *from, struct bytes msg)
{
	struct wire_header h;

	if (wire_header_decode(msg, &h)) {
		d->count.malformed++;
		return;
	}
	kad_heard(&d->kad, from);
	if (h.type == WIRE_DIR_ASK)
		held_ask(d, from, msg);
	else if (h.type == WIRE_DIR_STORE)
		held_store(d, from, msg);
	else if (h.type == WIRE_DIR_NOTIFY)
		changes_recv(d, msg);
	else
		recv_answer(d, from, msg);
}

const struct directory_counters *directory_counters(const struct directory *d)
{
	return &d->count;
}

const struct kad *directory_kad(const struct directory *d)
{
	return &d->kad;
}
