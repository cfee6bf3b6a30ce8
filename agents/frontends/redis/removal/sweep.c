// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Each step of a sweep is an ordinary write to the collection, so it never deletes an element that a client
 * has added again. All its state is in the header, and thus survives a crash, RENAME and a restore.
 */
#include <frontends/redis/removal/removal.h>

#include <frontends/redis/types/zset.h>

/* Another node continues a sweep that has made no step for this long. */
#define TAKEOVER_MS 5000
/* The sweep of a set or sorted set reads all members. It is worth that for this share, or this many. */
#define SWEEP_SHARE 64
#define SWEEP_TIMES 16
/* A step rewrites the header, so with many gaps it takes one element for this many, up to STEP_MAX. */
#define GAPS_SHARE  4
#define STEP_MAX    32768

bool removal_defers(const struct coll *k, uint64_t n)
{
	const struct redis_config *config = &k->c->r->config;
	uint64_t least = config->limits.defer_items ?: REMOVAL_DEFER_ITEMS;

	if (k->v.type == REDIS_SET || k->v.type == REDIS_ZSET)
		least = min_u64(max_u64(least, k->v.count / SWEEP_SHARE), SWEEP_TIMES * least);
	/* Few elements may still be too many bytes, or one of many removals in a transaction. */
	k->c->work->scan.may_defer |= n > 1;
	return n >= (k->c->work->scan.must_defer ? 2 : least) && !k->v.packed && config->gc;
}

/* A sweep in progress is repeated, not restarted: frequent removals must not keep it from its end. */
void removal_note(struct coll *k)
{
	struct redis_sweep *s = &k->v.sweep;

	if (!s->due_ms)
		*s = (struct redis_sweep){ .due_ms = k->c->work->now_ms, .low = UINT64_MAX };
	s->again = s->cursor.len != 0;
}

static enum call_result element_sweep(struct coll *k, const struct dht_item *item, bool *stale)
{
	struct entry e = { elem_field(item->key), item->value };
	enum call_result res = CALL_DONE;
	struct member m;

	if (k->v.type == REDIS_ZSET)
		res = zset_member_decode(k, e, &m) ?: zset_member_stale(k, m, stale);
	else
		res = element_decode(k, &e, stale);
	if (res || !*stale)
		return res;
	k->c->cmd->sum++;
	return work_del(k->c->work, item->key);
}

/* Delete the stale ones among the elements at the cursor, and advance it. *@live: the others. */
static enum call_result page_sweep(struct coll *k, struct bytes to, uint64_t limit, uint64_t *live)
{
	enum call_result res;
	struct span *s = NULL;
	size_t bytes = 0;
	uint32_t n;

	*live = 0;
	res = elem_page(k->c, &k->v, k->v.sweep.cursor, to, (uint32_t)limit,
			k->v.type != REDIS_LIST, &s);
	if (s)
		s->stored_max = DELETE_BYTES / 2;
	if (res || !s)
		return CALL_WAIT;
	n = deletes_fitting(s, &bytes);
	for (uint32_t i = 0; i < n; i++) {
		bool stale = false;

		res = both(res, element_sweep(k, &s->items[i], &stale));
		*live += !stale;
	}
	k->v.sweep.cursor = n < s->n ? elem_field(s->items[n].key) : elem_resume(s);
	return res;
}

static bool too_many_gaps(const struct redis_value *v)
{
	return v->type == REDIS_LIST && v->str.len / REDIS_GAP_LEN > REDIS_GAPS_MAX;
}

/* Runs of live elements are skipped, unless they have to be renumbered to close gaps. */
static enum call_result list_sweep(struct coll *k)
{
	uint64_t limit = min_u64(k->v.str.len / REDIS_GAP_LEN / GAPS_SHARE, STEP_MAX);
	uint8_t *field = call_alloc(k->c, 1, LIST_INDEX_LEN);
	struct bytes *cursor = &k->v.sweep.cursor;
	uint64_t index, position, live;
	enum call_result res;

	if (!field)
		return CALL_WAIT;
	/* The store may resume anywhere between two indexes. */
	memset(field, 0, LIST_INDEX_LEN);
	bytes_put(field, bytes_of(cursor->data, min_u64(cursor->len, LIST_INDEX_LEN)));
	index = be64_load(field) + (cursor->len > LIST_INDEX_LEN);
	if (!too_many_gaps(&k->v) || redis_list_has(&k->v, index - 1))
		index = redis_list_run_end(&k->v, index);
	*cursor = list_field(field, index);
	position = redis_list_position(&k->v, index);
	res = page_sweep(k, NO_BYTES, max_u64(limit, DHT_PAGE_ITEMS_MAX), &live);
	if (res || !live || !too_many_gaps(&k->v))
		return res;
	return position + live > k->v.count ? call_damaged(k->c) : list_join(k, position, live);
}

/* One step. *@ended: it has reached the end of the collection. */
static enum call_result collection_sweep(struct coll *k, bool *ended)
{
	static const uint8_t members[] = { ZSET_MEMBER, ZSET_MEMBER + 1 };
	struct bytes *cursor = &k->v.sweep.cursor;
	enum call_result res = CALL_DONE;
	bool detached = false;
	uint64_t live;

	*ended = false;
	if (k->v.type >= REDIS_ZSET && !cursor->len)
		res = tree_sweep(k, &detached);
	if (res || detached)
		return res;
	if (k->v.type == REDIS_LIST) {
		res = list_sweep(k);
	} else if (k->v.type == REDIS_SET) {
		res = page_sweep(k, NO_BYTES, DHT_PAGE_ITEMS_MAX, &live);
	} else if (k->v.type == REDIS_ZSET) {
		*cursor = cursor->len ? *cursor : bytes_of(members, 1);
		res = page_sweep(k, bytes_of(members + 1, 1), DHT_PAGE_ITEMS_MAX, &live);
	}
	*ended = !cursor->len;
	return res;
}

/* The reply is 1 if another step is needed. The sum of the command is the number of items deleted. */
static enum call_result cmd_sweep_stale(struct call *c)
{
	struct coll k = { .c = c };
	enum call_result res;
	bool ended;

	c->cmd->sum = 0;
	res = stored_key_name(c, c->argv[1], &c->db, &k.key);
	if (!res && k.key.data)
		res = key_load(c, k.key, &k.v);
	if (res || !k.v.sweep.due_ms)
		return res ?: reply_int(c, 0);
	res = key_check_type(c, &k.v, k.v.type);
	if (res || (res = collection_sweep(&k, &ended)))
		return res;
	k.v.sweep.due_ms = c->work->now_ms + TAKEOVER_MS;
	if (ended && !k.v.sweep.again && !too_many_gaps(&k.v)) {
		k.v.sweep.due_ms = 0;
		k.v.str = k.v.type == REDIS_LIST ? k.v.str : NO_BYTES;
	}
	k.v.sweep.again &= !ended;
	return key_store(c, k.key, &k.v) ?: reply_int(c, k.v.sweep.due_ms != 0);
}

/* Argument 2 is the key without its database, so that the step takes turns with the writers. */
static const struct command command_sweep =
	COMMAND(sweep_stale, 3, CMD_WRITE | CMD_BARRIER | CMD_INTERNAL, 2, 2, 1);

static void step_start(void *ctx)
{
	struct redis *r = ctx;
	struct redis_sweeper *s = &r->sweeper;
	struct resp_arg args[3] = { [1] = { 0, (uint32_t)s->len } };
	struct bytes key;
	struct cmd *cmd;
	uint8_t db;

	db_key_split(bytes_of(s->key, s->len), &db, &key);
	args[2] = (struct resp_arg){ (uint32_t)(s->len - key.len), (uint32_t)key.len };
	cmd = cmd_new(r, 3, args, s->key);
	if (!cmd) {
		s->len = 0;
		return;
	}
	cmd->def = &command_sweep;
	cmd->db = db;
	cmd->state = CMD_RUNNING;
	work_submit(cmd);
}

void sweeper_request(struct redis *r, struct bytes stored)
{
	if (r->sweeper.len)
		return;
	r->sweeper.len = stored.len;
	memcpy(r->sweeper.key, stored.data, stored.len);
	env_timer_set(r->config.env, &r->sweeper.timer, 0);
}

void sweeper_done(const struct cmd *cmd)
{
	struct bytes reply = bytes_of(cmd->reply.data, cmd->reply.len);
	struct redis *r = cmd->r;

	if (cmd->def != &command_sweep)
		return;
	if (bytes_has_prefix(reply, bytes_str(":")))
		r->counters.swept += cmd->sum;
	if (bytes_eq(reply, bytes_str(":1\r\n")))
		env_timer_set(r->config.env, &r->sweeper.timer, 0);
	else
		r->sweeper.len = 0;
}

void sweeper_init(struct redis *r)
{
	r->sweeper.timer = (struct env_timer){ .fire = step_start, .ctx = r };
}

void sweeper_exit(struct redis *r)
{
	env_timer_cancel(r->config.env, &r->sweeper.timer);
}
