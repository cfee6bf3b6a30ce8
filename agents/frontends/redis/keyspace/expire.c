// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Background deletion of expired keys, and of the elements of deleted collections. The node's zone
 * map finds them in its own arc. Several transactions run at once, and the next starts as soon as
 * one ends, so the deletions keep pace with the writes that cause them.
 */
#include <frontends/redis/call.h>

#include <frontends/redis/keyspace/keyspace.h>
#include <kv/gc/gc.h>

/* Markers in one transaction. Each needs a range read, so such a transaction counts several times. */
#define EXPIRE_MARKS  16
#define MARKS_WEIGHT  4
/* The node that deleted a collection has this long to remove the elements itself. */
#define MARK_DELAY_US (2 * 1000000ULL)
/* An event reads at most so many zones, and stops when the search has earned this pause. */
#define STEP_ZONES    16
#define STEP_PAUSE_NS (50 * ENV_MS)
/* Pause after a transaction that failed. */
#define FAILED_NS     (100 * ENV_MS)

/* Either keys or markers. */
struct expire_batch {
	bool marks;
	bool full;
	struct delete_batch keys;
};

static bool is_mark(struct bytes key)
{
	return key.len == REDIS_ELEM_PREFIX && key.data[0] == REDIS_HIDDEN &&
	       key.data[1] == REDIS_GARBAGE;
}

uint64_t redis_expiry(struct bytes key, struct bytes value, uint64_t written_us)
{
	struct redis_value v;

	if (is_mark(key))
		return written_us + MARK_DELAY_US;
	if (bytes_eq(key, bytes_str(REDIS_FLUSH_KEY)))
		return written_us + FLUSH_TAKEOVER_US;
	if (!key.len || key.data[0] == REDIS_HIDDEN || dht_key_reserved(key))
		return 0;
	redis_value_decode(value, &v);
	/* Loading the key also starts a sweep that is due. */
	if (v.sweep.due_ms && (!v.expire_ms || v.sweep.due_ms < v.expire_ms))
		v.expire_ms = v.sweep.due_ms;
	return v.expire_ms < UINT64_MAX / US_IN_MS ? v.expire_ms * US_IN_MS : 0;
}

/* Loading a key deletes it if it has expired, and leaves it if a client has set it again. */
static enum call_result cmd_expire_keys(struct call *c)
{
	enum call_result res = CALL_DONE;

	for (uint32_t i = 1; i < c->argc; i++) {
		struct redis_value v;

		if (stored_key_stat(c, c->argv[i], &v) == CALL_WAIT)
			res = CALL_WAIT;
	}
	if (!res)
		resp_int(c->reply, 0);
	return res;
}

static enum call_result mark_collect(struct call *c, struct bytes mark, uint32_t *keys,
				     size_t *bytes)
{
	uint8_t from[REDIS_ELEM_PREFIX], to[REDIS_ELEM_PREFIX];
	enum call_result res;
	struct item *marked;
	struct span *s;

	memcpy(from, mark.data, sizeof(from));
	from[1] = REDIS_ELEM;
	memcpy(to, from, sizeof(to));
	for (size_t i = sizeof(to); i-- > 1 && !++to[i];)
		;
	res = work_get(c->work, mark, &marked);
	if (work_list(c->work, bytes_of(from, sizeof(from)), bytes_of(to, sizeof(to)),
		      GARBAGE_ITEMS, &s) ||
	    res)
		return CALL_WAIT;
	/* Without the marker, a restore may have used the id again. */
	if (!marked->exists || *keys + s->n > delete_step_items(c->work, TXN_SMALL_KEYS))
		return CALL_DONE;
	/* A large collection is removed step by step after the commit. */
	if (s->more || deletes_fitting(s, bytes) < s->n) {
		memcpy(c->work->garbage[c->work->effects.garbage_n++].b, mark.data + 2,
		       REDIS_ID_LEN);
		return CALL_DONE;
	}
	*keys += s->n;
	for (uint32_t i = 0; i < s->n && !res; i++)
		res = work_del(c->work, s->items[i].key);
	return res ? res : work_del(c->work, mark);
}

static enum call_result cmd_expire_marks(struct call *c)
{
	enum call_result res = CALL_DONE;
	uint32_t keys = c->argc;
	size_t bytes = 0;

	for (uint32_t i = 1; i < c->argc; i++) {
		if (mark_collect(c, c->argv[i], &keys, &bytes))
			res = CALL_WAIT;
	}
	c->cmd->sum = keys - c->argc;
	if (!res)
		resp_int(c->reply, 0);
	return res;
}

#define INTERNAL (CMD_WRITE | CMD_LOOSE | CMD_INTERNAL | CMD_GUESSES)

static const struct command command_keys = {
	.name = "expire-keys", .exec = cmd_expire_keys, .arity = -2, .flags = INTERNAL
};
static const struct command command_marks = {
	.name = "expire-marks", .exec = cmd_expire_marks, .arity = -2, .flags = INTERNAL
};

static bool batch_take(void *ctx, struct bytes key, size_t len)
{
	struct expire_batch *b = ctx;

	if (bytes_eq(key, bytes_str(REDIS_FLUSH_KEY))) {
		flush_resume(b->keys.r);
		return true;
	}
	if (!b->keys.n)
		b->marks = is_mark(key);
	b->full = is_mark(key) != b->marks || (b->marks && b->keys.n == EXPIRE_MARKS) ||
		  !delete_batch_add(&b->keys, key, len);
	return !b->full;
}

static void expire_step(void *ctx)
{
	struct redis *r = ctx;
	uint64_t pause_ns = 0;
	uint32_t zones = 0;

	while (r->expiring < DELETES_RUNNING && zones < STEP_ZONES && pause_ns < STEP_PAUSE_NS) {
		struct expire_batch b = { .keys.r = r };
		struct cmd *cmd;

		do
			pause_ns += gc_expired(r->config.gc, batch_take, &b);
		while (++zones < STEP_ZONES && !b.full && pause_ns < STEP_PAUSE_NS);
		env_timer_set_aligned(r->config.env, &r->expire_timer, pause_ns);
		cmd = delete_batch_cmd(&b.keys, b.marks ? &command_marks : &command_keys);
		if (!cmd)
			return;
		r->expiring += b.marks ? MARKS_WEIGHT : 1;
		work_submit(cmd);
	}
}

void expire_done(struct cmd *cmd)
{
	struct redis *r = cmd->r;
	bool failed = !cmd->reply.len || cmd->reply.data[0] == '-';

	if (cmd->def != &command_keys && cmd->def != &command_marks)
		return;
	r->expiring -= cmd->def == &command_marks ? MARKS_WEIGHT : 1;
	r->counters.collected += failed ? 0 : cmd->sum;
	if (!env_timer_armed(&r->expire_timer))
		env_timer_set(r->config.env, &r->expire_timer, failed ? FAILED_NS : 0);
}

void expire_start(struct redis *r)
{
	r->expire_timer = (struct env_timer){ .fire = expire_step, .ctx = r };
	if (!r->config.gc)
		return;
	gc_expiry_set(r->config.gc, redis_expiry);
	env_timer_set(r->config.env, &r->expire_timer, 0);
}
