// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A node uses the flush record for LEASE_MS after it has begun to read it. A cutoff lies far enough in the
 * future for all leases to end, and for the transactions that ran under them to get their versions.
 * Transactions that see the cutoff wait for it, so that their writes are later.
 *
 * A notice precedes each flush, so an owner keeps using an empty record until it gets one.
 */
#include <frontends/redis/types/types.h>
#include <overlay/ring/notice.h>
#include <kv/api/fallback.h>

#define LEASE_MS  100UL
#define RETRY_NS  ENV_SEC
/* Keys in a step of the deletion after a conflict. */
#define STEP_FEW  32

#define RECORD_LEN (REDIS_DATABASES * sizeof(uint64_t))

static uint64_t record_cutoff(const struct item *record, uint8_t db)
{
	return record->old.len == RECORD_LEN ? be64_load(record->old.data + db * sizeof(uint64_t)) :
					       0;
}

static bool record_lost(const struct redis *r)
{
	return dht_key_lost(r->config.dht, bytes_str(REDIS_FLUSH_KEY));
}

static bool record_copied(const struct item *record)
{
	return record->op && record->op->copied;
}

static enum call_result record_read(struct work *w, bool validated, struct item **record)
{
	uint64_t until_ns = w->attempt.started_ns + LEASE_MS * ENV_MS;
	struct redis_flush *f = &w->r->flush;
	uint32_t pending = 0;

	if ((validated ? work_get : work_get_advisory)(w, bytes_str(REDIS_FLUSH_KEY), record))
		return CALL_WAIT;
	for (uint8_t db = 0; db < REDIS_DATABASES; db++) {
		f->cutoff_us[db] = max_u64(f->cutoff_us[db], record_cutoff(*record, db));
		pending |= record_cutoff(*record, db) ? 1U << db : 0;
	}
	/* This node's own replica may lag. */
	if (until_ns >= f->until_ns && !(*record)->guessed) {
		/* A copy gives no lease: each transaction checks that it is still usable. */
		f->until_ns = record_copied(*record) ? 0 : until_ns;
		f->pending = pending;
		f->renewer = NULL;
	}
	return CALL_DONE;
}

/* Set the cutoff of the databases from @first to @last; 0 takes them off the record. */
static enum call_result record_write(struct item *record, uint8_t first, uint8_t last, uint64_t us)
{
	uint8_t value[RECORD_LEN];
	bool any = false;

	for (uint8_t db = 0; db < REDIS_DATABASES; db++) {
		uint64_t cutoff = record_cutoff(record, db);

		if (db >= first && db <= last)
			cutoff = us ? max_u64(cutoff, us) : 0;
		be64_store(value + db * sizeof(uint64_t), cutoff);
		any |= cutoff != 0;
	}
	return any ? work_put(record->work, record->key, bytes_of(value, sizeof(value))) :
		     work_del(record->work, record->key);
}

/* A copy is validated locally: after a notice it is refused, or has another version. */
static enum call_result record_validate(struct work *w)
{
	struct item *record;

	if (record_read(w, false, &record))
		return CALL_WAIT;
	if (record_copied(record) &&
	    dht_fallback_valid(w->r->config.dht, record->key, &record->version))
		return CALL_DONE;
	return record_read(w, true, &record);
}

/* A reader may take effect at its start. A writer that has outlasted a lease validates the record. */
static enum call_result lease_renew(struct work *w)
{
	uint64_t started = w->attempt.started_ns;
	uint64_t now = w->batch.writes ? env_now(w->r->config.env) : started;
	struct redis_flush *f = &w->r->flush;
	struct item *record;

	if (f->until_ns && !f->pending &&
	    ring_notice_none(w->r->config.ring, f->until_ns - LEASE_MS * ENV_MS))
		return CALL_DONE;
	/* One transaction renews the lease early. Once it has expired, all have to read the record. */
	if (!f->renewer && started + LEASE_MS / 2 * ENV_MS >= f->until_ns)
		f->renewer = w;
	if (now < f->until_ns && f->renewer != w)
		return CALL_DONE;
	if (now >= started + LEASE_MS * ENV_MS)
		return record_validate(w);
	return record_read(w, false, &record);
}

enum call_result flush_refresh(struct call *c)
{
	struct work *w = c->work;
	struct redis *r = c->r;

	if (!r->config.gc)
		return CALL_DONE;
	if (!lease_renew(w)) {
		if (w->now_us > r->flush.cutoff_us[c->db])
			return CALL_DONE;
		if (txn_now(r->config.txns) > r->flush.cutoff_us[c->db] && !w->status)
			w->status = -ECANCELED;
	}
	w->wait = true;
	return CALL_WAIT;
}

bool flush_hides(const struct redis *r, uint8_t db, const struct dht_version *version)
{
	return version->counter && version->counter <= r->flush.cutoff_us[db];
}

enum call_result flush_cutoff(struct work *w, uint8_t db, uint64_t *us)
{
	struct item *record;

	if (work_get_advisory(w, bytes_str(REDIS_FLUSH_KEY), &record))
		return CALL_WAIT;
	*us = record_cutoff(record, db);
	return CALL_DONE;
}

/* Delete the flushed keys of the next page. *@next is empty after the last one. */
static enum call_result page_delete(struct call *c, struct bytes *next)
{
	enum call_result res = CALL_DONE;
	struct work *w = c->work;
	struct redis_value v;
	size_t bytes = 0;
	struct span *s;
	uint32_t n;

	if (delete_step_list(w, w->position.len ? w->position : db_start(c->db), db_end(c->db),
			     STEP_FEW, &s))
		return CALL_WAIT;
	n = deletes_fitting(s, &bytes);
	*next = n < s->n ? s->items[n].key : s->more ? s->resume : NO_BYTES;
	/* Loading a key deletes it, unless a client has set it again. */
	for (uint32_t i = 0; i < n; i++) {
		if (flush_hides(c->r, c->db, &s->items[i].version))
			res = both(res, stored_key_stat(c, s->items[i].key, &v));
	}
	return res;
}

/* Argument 1 has a cutoff and its database. The command ends early if the record has another one. */
static enum call_result cmd_flush_keys(struct call *c)
{
	uint64_t cutoff = be64_load(c->argv[1].data);
	struct bytes next = NO_BYTES;
	struct work *w = c->work;
	enum call_result res;
	struct item *record;

	c->db = c->argv[1].data[sizeof(cutoff)];
	if (record_read(w, false, &record))
		return CALL_WAIT;
	if (!record_cutoff(record, c->db) || record_cutoff(record, c->db) > cutoff)
		return reply_ok(c);
	res = flush_refresh(c) ?: page_delete(c, &next);
	if (res)
		return res;
	if (next.len)
		work_continue(w, next);
	if (!next.len || w->now_us > record->version.counter + FLUSH_TAKEOVER_US / 2)
		res = record_write(record, c->db, c->db, next.len ? cutoff : 0);
	return res ?: reply_ok(c);
}

static const struct command command_keys =
	COMMAND(flush_keys, 2, CMD_WRITE | CMD_LOOSE | CMD_INTERNAL, 0, 0, 0);

static void deletion_start(void *ctx)
{
	struct redis *r = ctx;
	struct redis_flush *f = &r->flush;
	uint8_t db = f->pending ? (uint8_t)__builtin_ctz(f->pending) : 0;
	struct redis_id arg = { 0 };

	be64_store(arg.b, f->cutoff_us[db]);
	arg.b[sizeof(uint64_t)] = db;
	/* The node that began the flush may have died before it could repeat its notice. */
	if (f->pending && !record_lost(r))
		ring_notice_give(r->config.ring);
	f->deleting = true;
	if (!own_command(r, &command_keys, &arg))
		f->deleting = false;
}

void flush_resume(struct redis *r)
{
	if (!r->flush.deleting && !env_timer_armed(&r->flush.timer))
		env_timer_set(r->config.env, &r->flush.timer, 0);
}

void flush_done(const struct cmd *cmd)
{
	bool failed = !cmd->reply.len || cmd->reply.data[0] == '-';
	struct redis *r = cmd->r;

	if (cmd->def != &command_keys)
		return;
	r->flush.deleting = false;
	if (r->flush.pending)
		env_timer_set(r->config.env, &r->flush.timer, failed ? RETRY_NS : 0);
}

void flush_init(struct redis *r)
{
	r->flush.timer = (struct env_timer){ .fire = deletion_start, .ctx = r };
}

void flush_exit(struct redis *r)
{
	env_timer_cancel(r->config.env, &r->flush.timer);
}
