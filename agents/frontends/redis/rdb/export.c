// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * SYNC for "redis-cli --rdb": an RDB file of one snapshot of the grid, sent as the client reads it.
 * An owner that loses its pin may let a late transaction into the snapshot, so the versions of all keys are
 * listed a second time before the file is completed. A collection's key changes with each of its elements.
 */
#include <frontends/redis/admin/admin.h>
#include <frontends/redis/rdb/rdb.h>

#include <inttypes.h>
#include <stdio.h>

#include <common/base/siphash.h>
#include <kv/api/snapshot.h>

/* A step reads at most so many keys and elements, and aims at so many bytes. */
#define STEP_KEYS     256
#define STEP_ELEMENTS 4096
#define STEP_BYTES    (4UL * 1024 * 1024)
#define STEP_TRIES    6
/* How often a client that does not read is checked, and for how long. */
#define POLL_NS	      (5 * ENV_MS)
#define STALLED_NS    (120 * ENV_SEC)
#define MARK_LEN      40

enum { OP_EXPIRE_MS = 0xfc, OP_SELECT = 0xfe, OP_END = 0xff };

enum export_phase { PINNING, WRITING, VERIFYING, ENDING };

/**
 * struct export_position - where a step begins
 * @phase: what it does
 * @db: the database that the file has selected
 * @digest: of the keys and versions that are written and not yet verified
 * @len: length of @key
 * @key: the next stored key
 * @part: what has been written of its value
 */
struct export_position {
	enum export_phase phase;
	uint8_t db;
	uint64_t digest;
	size_t len;
	uint8_t key[DHT_KEY_MAX];
	struct value_part part;
};

/**
 * struct rdb_export - the export of a node
 * @sync: the client's command
 * @snapshot: pins the time
 * @pinning: that is in flight
 * @pinned_ns: when it last began
 * @timer: sends, and starts the next step
 * @sent_ns: when output was last taken
 * @budget: elements that the next step may read
 * @failures: consecutive steps that have failed
 * @now: start of the current step
 * @next: start of the next one, if this one succeeds
 * @out: its output
 * @sent: the part of it that has been taken
 * @crc: of the file so far
 * @mark: precedes and follows the file
 */
struct rdb_export {
	struct cmd *sync;
	struct dht_snapshot snapshot;
	bool pinning;
	uint64_t pinned_ns;
	struct env_timer timer;
	uint64_t sent_ns;
	uint64_t budget;
	uint32_t failures;
	struct export_position now;
	struct export_position next;
	struct resp_reply out;
	size_t sent;
	uint64_t crc;
	char mark[MARK_LEN + 1];
};

static uint64_t digest_of(const struct dht_item *item)
{
	return siphash((const uint64_t[2]){ item->version.counter, item->version.writer },
		       item->key.data, item->key.len);
}

static void put_head(struct writer *w, struct export_position *p, uint8_t db, const struct coll *k)
{
	if (db != p->db) {
		rdb_put_le(w, OP_SELECT, 1);
		rdb_put_le(w, db, 1);
	}
	p->db = db;
	if (k->v.expire_ms) {
		rdb_put_le(w, OP_EXPIRE_MS, 1);
		rdb_put_le(w, k->v.expire_ms, 8);
	}
	rdb_put_type(w, k->v.type);
	rdb_put_string(w, k->key);
}

/* Write a key, or its next part. key_load() would judge it by the present time, and might delete it. */
static enum call_result put_key(struct writer *w, struct rdb_export *x, const struct dht_item *item)
{
	struct bytes value = item->value;
	struct coll k = { .c = w->c };
	struct item *whole;
	uint64_t flushed_us;
	uint8_t db;

	if (stored_key_name(k.c, item->key, &db, &k.key) ||
	    flush_cutoff(k.c->work, db, &flushed_us))
		return CALL_WAIT;
	if (item->len > value.len) {
		if (work_get(k.c->work, item->key, &whole))
			return CALL_WAIT;
		value = whole->now;
	}
	redis_value_decode(value, &k.v);
	if (!k.key.data || item->version.counter <= flushed_us ||
	    (k.v.expire_ms && k.v.expire_ms <= x->snapshot.at / US_IN_MS))
		return CALL_DONE;
	if (k.v.type == REDIS_UNKNOWN)
		return call_refuse(
			k.c, "ERR a value has the format of a newer version; upgrade this node");
	if (key_check_type(k.c, &k.v, k.v.type))
		return CALL_FAILED;
	if (!x->next.part.more)
		put_head(w, &x->next, db, &k);
	rdb_put_value(w, &k, x->budget, &x->next.part);
	return CALL_DONE;
}

static uint64_t cost_of(const struct dht_item *item)
{
	struct redis_value v;

	redis_value_decode(item->value, &v);
	return item->len / (STEP_BYTES / STEP_ELEMENTS) +
	       (v.type == REDIS_STREAM ? v.head : v.count);
}

/* Return: the number of keys that are complete. One that needs several steps has them to itself. */
static uint32_t put_page(struct writer *w, struct rdb_export *x, const struct span *s)
{
	uint64_t cost = 0;
	uint32_t i;

	for (i = 0; i < s->n; i++) {
		enum call_result res;

		cost += cost_of(&s->items[i]);
		if (i && cost > x->budget)
			break;
		res = put_key(w, x, &s->items[i]);
		w->res = both(w->res, res);
		if (x->next.part.more)
			break;
	}
	return i;
}

static enum call_result cmd_export(struct call *c)
{
	struct rdb_export *x = c->r->export;
	struct bytes from = bytes_of(x->now.key, x->now.len), to = db_end(REDIS_DATABASES - 1);
	uint32_t n = x->now.part.more ? 1 : (uint32_t)min_u64(x->budget, STEP_KEYS);
	bool writing = x->now.phase == WRITING;
	struct writer w = { .c = c };
	struct span *s;

	c->work->snapshot.fixed_at = x->snapshot.at;
	x->next = x->now;
	x->out.len = x->sent = 0;
	if (writing ? work_range(c->work, from, to, n, &s) :
		      work_list(c->work, from, to, DHT_PAGE_ITEMS_MAX, &s))
		return CALL_WAIT;
	n = writing ? put_page(&w, x, s) : s->n;
	if (w.res)
		return w.res;
	for (uint32_t i = 0; i < n; i++)
		x->next.digest ^= digest_of(&s->items[i]);
	from = n < s->n ? s->items[n].key : s->more ? s->resume : NO_BYTES;
	bytes_put(x->next.key, from);
	x->next.len = from.len;
	x->next.phase += !from.len;
	return reply_append(&x->out, bytes_of(w.data, w.len)) ? reply_ok(c) :
								call_refuse(c, "ERR out of memory");
}

static const struct command command_export = COMMAND(export, 2, CMD_LOOSE | CMD_INTERNAL, 0, 0, 0);

/* Return: the client's command. */
static struct cmd *export_free(struct redis *r)
{
	struct rdb_export *x = r->export;
	struct cmd *sync = x->sync;

	if (x->pinning)
		dht_snapshot_stop(&x->snapshot);
	env_timer_cancel(r->config.env, &x->timer);
	free(x->out.data);
	free(x);
	r->export = NULL;
	return sync;
}

/* Inside the file, only closing the connection tells the client of a failure. */
static void export_abort(struct redis *r, struct bytes why)
{
	struct cmd *sync = export_free(r);
	struct redis_client *client = sync->client;

	env_log(r->config.env, ENV_WARN, ENV_SUB_CONTROL,
		"an RDB export is incomplete; run it again: %.*s", (int)why.len, why.data);
	r->counters.commands_failed++;
	if (client) {
		client_drop_unstarted(client);
		client->killed = client->closing = true;
	}
	client_cmd_ready(sync);
	if (client)
		client->owner.ready(client->owner.ctx);
}

static void file_end(struct rdb_export *x)
{
	uint8_t end[1 + sizeof(x->crc)] = { OP_END };

	be64_store(end + 1, __builtin_bswap64(rdb_crc(x->crc, bytes_of(end, 1))));
	reply_append(&x->sync->reply, bytes_of(end, sizeof(end)));
	reply_append(&x->sync->reply, bytes_str(x->mark));
}

void export_done(const struct cmd *cmd)
{
	struct redis *r = cmd->r;
	struct rdb_export *x = r->export;

	if (cmd->def != &command_export)
		return;
	if (cmd->reply.len && cmd->reply.data[0] == '+') {
		x->now = x->next;
		x->crc = rdb_crc(x->crc, bytes_of(x->out.data, x->out.len));
		x->budget = min_u64(1 + x->budget * STEP_BYTES / (x->out.len + 1),
				    min_u64(4 * x->budget, STEP_ELEMENTS));
		x->failures = 0;
	} else if (++x->failures < STEP_TRIES) {
		x->out.len = x->sent = 0;
		x->budget = 1 + x->budget / 8;
	} else {
		export_abort(r, bytes_of(cmd->reply.data,
					 cmd->reply.len - min_u64(cmd->reply.len, 2)));
		return;
	}
	env_timer_set(r->config.env, &x->timer, 100 * ENV_MS * x->failures);
}

/* If a renewal fails, the reads show whether that matters. */
static void pinned(struct dht_snapshot *s)
{
	struct redis *r = s->ctx;
	struct rdb_export *x = r->export;
	size_t start;

	x->pinning = false;
	if (x->now.phase != PINNING)
		return;
	text_add(&x->out, "$EOF:%s\r\n", x->mark);
	start = x->out.len;
	text_add(&x->out, "REDIS%04d", RDB_VERSION);
	if (s->status || x->out.full) {
		work_error(&x->sync->reply, s->status ?: -ENOMEM);
		client_cmd_ready(export_free(r));
		return;
	}
	x->crc = rdb_crc(0, bytes_of(x->out.data + start, x->out.len - start));
	x->now.phase = WRITING;
	env_timer_set(r->config.env, &x->timer, 0);
}

static void pin(struct redis *r, struct rdb_export *x)
{
	x->snapshot = (struct dht_snapshot){ .done = pinned, .ctx = r, .at = x->snapshot.at };
	x->pinning = !dht_snapshot_start(r->config.dht, &x->snapshot);
	if (x->pinning)
		x->pinned_ns = env_now(r->config.env);
}

static void export_continue(void *ctx)
{
	static const struct redis_id none;
	struct redis *r = ctx;
	struct rdb_export *x = r->export;
	struct redis_client *client = x->sync->client;
	uint64_t now = env_now(r->config.env);

	if (!x->pinning && now - x->pinned_ns > DHT_PIN_NS / 4)
		pin(r, x);
	while (client && !client->paused && x->sent < x->out.len &&
	       !quota_wait_ns(&r->users, client->user)) {
		size_t n = min_u64(x->out.len - x->sent, REPLY_PIECE);

		quota_spend(&r->users, client->user, 0, n);
		client->owner.output(client->owner.ctx, bytes_of(x->out.data + x->sent, n));
		x->sent += n;
		x->sent_ns = now;
	}
	if (!client || (x->sent < x->out.len && now - x->sent_ns > STALLED_NS)) {
		export_abort(r, bytes_str("the client has stopped reading"));
	} else if (x->now.phase == ENDING && x->now.digest) {
		export_abort(r, bytes_str("a node has lost the snapshot"));
	} else if (x->now.phase == ENDING) {
		file_end(x);
		client_cmd_ready(export_free(r));
	} else if (x->sent < x->out.len || !own_command(r, &command_export, &none)) {
		env_timer_set(r->config.env, &x->timer, POLL_NS);
	}
}

static enum call_result cmd_sync(struct call *c)
{
	struct redis *r = c->r;
	struct rdb_export *x;

	if (!c->cmd->client->rdb_only || c->cmd->client->subs_n)
		return call_error(
			c,
			"ERR XOS cannot feed a Redis replica; for a dump use redis-cli --rdb, version 6.2 or later");
	if (call_may(c, ACL_READ, bytes_str("")))
		return CALL_FAILED;
	if (r->export)
		return call_error(
			c, "TRYAGAIN this node is sending another dump; wait, or use another node");
	x = r->export = calloc(1, sizeof(*x));
	if (!x)
		return call_error(c, "ERR out of memory");
	x->sync = c->cmd;
	x->timer = (struct env_timer){ .fire = export_continue, .ctx = r };
	x->sent_ns = env_now(r->config.env);
	x->out.grow = reply_grow;
	x->budget = STEP_KEYS;
	x->now.db = REDIS_DATABASES;
	snprintf(x->mark, sizeof(x->mark), "%020" PRIx64 "%020" PRIx64, env_random(r->config.env),
		 env_random(r->config.env));
	pin(r, x);
	if (x->pinning)
		return CALL_WAIT;
	work_error(&export_free(r)->reply, -ENOBUFS);
	return CALL_FAILED;
}

static enum call_result cmd_replconf(struct call *c)
{
	if (c->argc % 2 == 0)
		return call_syntax(c);
	for (uint32_t i = 1; i < c->argc; i += 2) {
		if (arg_is(c->argv[i], "rdb-only"))
			c->cmd->client->rdb_only = arg_is(c->argv[i + 1], "1");
		else if (!arg_is(c->argv[i], "capa"))
			return call_error(
				c,
				"ERR Unrecognized REPLCONF option; XOS has only capa and rdb-only");
	}
	return admin_ok(c);
}

void export_exit(struct redis *r)
{
	if (r->export)
		cmd_free(export_free(r));
}

static const struct command commands[] = {
	COMMAND(replconf, -1, CMD_LOCAL | CMD_ALONE, 0, 0, 0),
	COMMAND(sync, 1, CMD_LOCAL | CMD_BARRIER | CMD_ALONE | CMD_SETTING, 0, 0, 0),
};
COMMAND_GROUP(export, commands);
