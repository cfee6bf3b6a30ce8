// SPDX-License-Identifier: GPL-2.0-or-later
#include "grid.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include <kv/acl/acl.h>

#include "agent.h"

#define PAGE_ITEMS     256
#define PAGE_BYTES     (32 * 1024 * 1024)
/* How long a request is repeated once the restore has changed the grid. */
#define RETRY_S	       30
#define RETRY_PAUSE_NS (200 * 1000000L)

static time_t now_s(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec;
}

/* Before the first write it is better to fail quickly; after it, to finish. */
static bool retry(const struct grid *g, int err, time_t began)
{
	const struct timespec pause = { .tv_nsec = RETRY_PAUSE_NS };

	if (err != -EAGAIN && err != -ECANCELED && err != -ETIMEDOUT && err != -EHOSTUNREACH &&
	    err != -ENOBUFS)
		return false;
	if (!g->changed || now_s() - began >= RETRY_S)
		return false;
	nanosleep(&pause, NULL);
	return true;
}

static struct client *agent(struct grid *g)
{
	struct client *c = NULL;

	if (!*g->status)
		*g->status = agent_open(AGENT_XOSD, &c);
	return c;
}

bool grid_may_write(struct grid *g)
{
	if (!*g->status && g->guard)
		*g->status = g->guard();
	return !*g->status;
}

static int ignore_result(void *ctx, uint16_t type, struct bytes msg)
{
	return 0;
}

static int transact(struct client *c, const struct wire_ctl_txn_step *steps, uint32_t n,
		    bool system)
{
	struct buf out = agent_buffer();
	struct wire_ctl_txn m = { .seq = client_next_seq(c),
				  .strict = true,
				  .system = system,
				  .restore = true,
				  .steps = { .v = steps, .n = n } };

	if (wire_ctl_txn_encode(&m, &out))
		return -EMSGSIZE;
	return client_call(c, buf_bytes(&out), ignore_result, NULL);
}

/* No topic has the empty name. */
int grid_probe_system(struct client *c)
{
	const struct wire_ctl_txn_step step = {
		.kind = WIRE_CTL_TXN_KIND_DELETE,
		.key = bytes_of(PUBSUB_PREFIX "t", PUBSUB_PREFIX_LEN + 1),
	};

	return transact(c, &step, 1, true);
}

/* The steps only write and delete, so it is safe to repeat them after an unknown outcome. */
void grid_flush(struct grid *g)
{
	time_t began = now_s();
	struct client *c;

	while (g->n && !g->dry_run && grid_may_write(g) && (c = agent(g))) {
		int err = transact(c, g->steps, g->n, g->system);

		g->changed = true;
		if (!retry(g, err, began)) {
			*g->status = agent_verdict(c, err);
			break;
		}
	}
	g->n = 0;
	g->used = 0;
	g->key_bytes = 0;
	g->system = false;
}

bool grid_test_set(struct grid *g, struct bytes key, struct bytes old, struct bytes value)
{
	const struct wire_ctl_txn_step step = { .kind = WIRE_CTL_TXN_KIND_TEST_SET,
						.key = key,
						.value = value,
						.has_value = true,
						.expect = old,
						.has_expect = true };
	struct client *c = grid_may_write(g) ? agent(g) : NULL;

	return c && !transact(c, &step, 1, false);
}

bool grid_reserve(struct grid *g, uint64_t steps, size_t key_bytes, size_t bytes)
{
	if (steps > BATCH_STEPS_MAX || key_bytes > BATCH_KEY_BYTES_MAX || bytes > BATCH_BYTES_MAX)
		return false;
	if (g->n + steps > BATCH_STEPS_MAX || g->key_bytes + key_bytes > BATCH_KEY_BYTES_MAX ||
	    g->used + bytes > BATCH_BYTES_MAX)
		grid_flush(g);
	return true;
}

static struct bytes copy(struct grid *g, struct bytes from)
{
	uint8_t *to = g->data + g->used;

	if (from.len)
		memcpy(to, from.data, from.len);
	g->used += from.len;
	return bytes_of(to, from.len);
}

static void add_step(struct grid *g, uint8_t kind, struct bytes key, struct bytes value)
{
	bool large = value.len > WIRE_CTL_VALUE_MAX;
	struct wire_ctl_txn_step *s;

	_Static_assert(WIRE_CTL_KEY_MAX + WIRE_CTL_VALUE_MAX <= BATCH_BYTES_MAX, "any item fits");
	if (g->system != dht_key_reserved(key))
		grid_flush(g);
	grid_reserve(g, 1, key.len, key.len + (large ? 0 : value.len));
	s = &g->steps[g->n++];
	*s = (struct wire_ctl_txn_step){ .kind = kind,
					 .has_value = kind == WIRE_CTL_TXN_KIND_WRITE };
	s->key = copy(g, key);
	s->value = large ? value : copy(g, value);
	g->key_bytes += key.len;
	g->system = dht_key_reserved(key);
	/* It was not copied. */
	if (large)
		grid_flush(g);
}

void grid_put(struct grid *g, struct bytes key, struct bytes value)
{
	add_step(g, WIRE_CTL_TXN_KIND_WRITE, key, value);
}

void grid_delete(struct grid *g, struct bytes key)
{
	add_step(g, WIRE_CTL_TXN_KIND_DELETE, key, bytes_of(NULL, 0));
}

void grid_scan_begin(struct grid_scan *s, struct grid *g, const struct backup_range *r, bool system)
{
	*s = (struct grid_scan){ .grid = g, .left = *r, .more = true };
	s->system = system;
}

void grid_scan_end(struct grid_scan *s)
{
	free(s->page);
}

static int page_add(void *ctx, uint16_t type, struct bytes msg)
{
	struct grid_scan *s = ctx;

	if (s->len + msg.len > s->cap) {
		uint8_t *page = realloc(s->page, 2 * s->cap + msg.len);

		if (!page)
			return -ENOMEM;
		s->page = page;
		s->cap = 2 * s->cap + msg.len;
	}
	memcpy(s->page + s->len, msg.data, msg.len);
	s->len += msg.len;
	s->n++;
	return 0;
}

static int page_request(struct grid_scan *s, struct client *c)
{
	struct buf out = agent_buffer();
	struct wire_ctl_key_range m = { .seq = client_next_seq(c),
					.from = backup_key_of(&s->left.from),
					.to = backup_key_of(&s->left.to),
					.limit = PAGE_ITEMS,
					.bytes = PAGE_BYTES,
					.has_bytes = true,
					.system = s->system,
					.subkeys = true };

	s->len = 0;
	s->at = 0;
	s->n = 0;
	if (wire_ctl_key_range_encode(&m, &out))
		return -EMSGSIZE;
	return client_call(c, buf_bytes(&out), page_add, s);
}

static void page_read(struct grid_scan *s)
{
	struct client *c = agent(s->grid);
	time_t began = now_s();
	int err;

	if (!c)
		return;
	do
		err = page_request(s, c);
	while (retry(s->grid, err, began));
	*s->grid->status = agent_verdict(c, err);
	s->more = s->n == PAGE_ITEMS || s->len >= PAGE_BYTES;
}

bool grid_scan_next(struct grid_scan *s)
{
	struct wire_ctl_key_item m;
	size_t len;

	if (s->at == s->len && s->more)
		page_read(s);
	if (*s->grid->status || s->at == s->len)
		return false;
	if (wire_local_frame_len(bytes_of(s->page + s->at, s->len - s->at), &len) ||
	    wire_ctl_key_item_decode(bytes_of(s->page + s->at, len), &m)) {
		*s->grid->status = fail(EXIT_UNREACHABLE, "cannot decode a response of xosd");
		return false;
	}
	s->at += len;
	s->key = m.key;
	s->value = m.value;
	s->version = m.version;
	backup_key_set(&s->left.from, m.key);
	if (!key_advance(&s->left.from))
		s->more = false;
	return true;
}

bool grid_get(struct grid *g, struct bytes key, struct backup_item *item, uint64_t *version)
{
	struct backup_range r;
	struct grid_scan s;
	uint8_t *copy;
	bool found;

	range_of_key(&r, key);
	grid_scan_begin(&s, g, &r, true);
	found = grid_scan_next(&s);
	/* Only the permission rules can be longer than an item, and one copy of them is enough. */
	copy = s.value.len > sizeof(item->data) ? LARGE_STATIC(WIRE_CTL_ACL_MAX) : item->data;
	if (s.value.len > (bytes_eq(key, bytes_of(ACL_KEY, ACL_KEY_LEN)) ? WIRE_CTL_ACL_MAX :
									   sizeof(item->data))) {
		*g->status = fail(EXIT_REFUSED,
				  "a setting or topic in the grid is damaged: it is too long");
		s.value.len = 0;
		found = false;
	}
	if (s.value.len)
		memcpy(copy, s.value.data, s.value.len);
	item->value = bytes_of(copy, s.value.len);
	backup_key_set(&item->key, key);
	if (version)
		*version = s.version;
	grid_scan_end(&s);
	return found;
}
