// SPDX-License-Identifier: GPL-2.0-or-later
/* Transactions of this node: their slots, their beginning and their end. */
#include <kv/coordinator/txn_priv.h>

#include <common/env/level.h>
#include <kv/api/node_txn.h>
#include <kv/coordinator/read/dht_priv.h>

/* What a set of the scope takes besides its key; later versions have more attributes. */
#define SCOPE_SET_ROOM 64
/* Slots at multiples of a large power of two would compete for the same cache and TLB sets. */
#define SLOT_STRIDE    (TXN_SLOT_BYTES + 4096 + 512)

static uint32_t steps_total(const struct txn_config *cfg)
{
	return cfg->steps_max + TXN_STEPS_RESERVED * cfg->txns_max;
}

size_t txn_arena_size(const struct txn_config *cfg)
{
	xassert(cfg->txns_max && cfg->steps_max && cfg->legs_max && cfg->votes_max);
	return sizeof(struct txns) +
	       cfg->txns_max * (sizeof(struct txn) + sizeof(uint16_t) + SLOT_STRIDE) +
	       DHT_INLINE_MAX +
	       cfg->legs_max * (sizeof(struct txn_leg) + sizeof(struct ring_route) + 32) +
	       steps_total(cfg) * (sizeof(struct txn_op) + 16) + replica_votes_size(cfg) +
	       rpc_size(cfg) + 512;
}

/* An eighth of the slots is reserved for recovery. */
static bool slot_free(const void *ctx)
{
	const struct txns *t = ctx;

	return t->spare_n > t->cfg.txns_max / 8;
}

struct txns *txns_init(struct arena *arena, const struct txn_home *home,
		       const struct txn_config *cfg)
{
	struct txns *t = arena_alloc(arena, sizeof(*t));
	const struct replica_recovery recovery = txn_recovery_of(t);
	const struct rpc_client client = { .txns = t,
					   .count = &t->count,
					   .txn = txn_leg_answer,
					   .read = dht_leg_read_answer,
					   .check = dht_check_answer };

	xassert(cfg->txns_max && cfg->txns_max <= UINT16_MAX);
	t->env = home->env;
	t->store = home->store;
	t->ring = home->ring;
	t->link = home->link;
	t->dht = home->dht;
	t->cfg = *cfg;
	t->txn = arena_alloc(arena, cfg->txns_max * sizeof(*t->txn));
	t->slot_mem = arena_alloc(arena, cfg->txns_max * SLOT_STRIDE);
	t->spare = arena_alloc(arena, cfg->txns_max * sizeof(*t->spare));
	for (uint32_t i = 0; i < cfg->txns_max; i++)
		t->spare[t->spare_n++] = (uint16_t)(cfg->txns_max - 1 - i);
	/* Numbers of questions of an earlier life are not met again. */
	t->hash_key[0] = env_random(t->env);
	t->gen = t->hash_key[0] >> 20;
	t->chunk = arena_alloc(arena, DHT_INLINE_MAX);
	pool_init(&t->legs, arena, sizeof(struct txn_leg), cfg->legs_max);
	txn_legs_setup(t, arena);
	pool_init(&t->ops, arena, sizeof(struct txn_op), steps_total(cfg));
	for (uint32_t i = 0; i < TXN_QUEUES; i++)
		CDS_INIT_LIST_HEAD(&t->queue[i].waiting);
	replica_votes_init(t->dht, arena, cfg, &t->count, &recovery);
	rpc_init(t->dht, arena, cfg, &client);
	waitq_init(&t->waiters, t->env, slot_free, t);
	txn_reconfigure_init(t);
	return t;
}

void txns_start(struct txns *t)
{
	replica_votes_start(t->dht->replica);
}

static bool probe_recv(struct txns *t, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_txn_probe_answer a;
	struct wire_txn_probe q;

	if (h->type != WIRE_TXN_PROBE && h->type != WIRE_TXN_PROBE_ANSWER)
		return false;
	if (!wire_txn_probe_body_decode(h, &q))
		txn_probe_recv(t, from, &q);
	else if (!wire_txn_probe_answer_body_decode(h, &a))
		txn_probe_answered(t->dht->replica, &a);
	else
		t->count.strange++;
	return true;
}

bool txns_recv(struct txns *t, const struct env_peer *from, const struct wire_header *h)
{
	return rpc_recv(t->dht->rpc, from, h) || probe_recv(t, from, h);
}

bool txn_clock_near(const struct txns *t, uint64_t counter)
{
	uint64_t wall = ring_time_us(t->ring);

	xassert(t->env);
	return counter <= wall || counter - wall <= DHT_AHEAD_US;
}

/* Another node is ahead: go along, but not with a clock that is wrong. */
void txn_clock_learn(struct txns *t, uint64_t counter)
{
	if (counter > t->clock && txn_clock_near(t, counter))
		t->clock = counter;
	xassert(t->env);
}

/*
 * A counter for a transaction: hybrid time, never twice the same, and above what it has met. What it
 * has met may be the time of a clock that is wrong: this is then no time of this node.
 */
uint64_t txn_clock(struct txns *t, uint64_t above)
{
	uint64_t now;

	txn_clock_learn(t, above);
	now = txn_now(t);
	t->clock = now == t->clock ? now + 1 : now;
	xassert(above < UINT64_MAX);
	return above < t->clock ? t->clock : above + 1;
}

uint64_t txn_now(const struct txns *txns)
{
	uint64_t wall = ring_time_us(txns->ring);

	xassert(txns->env);
	/* The wall clock may have been set back. */
	return txns->clock > wall && txn_clock_near(txns, txns->clock) ? txns->clock : wall;
}

int txn_time_status(const struct txns *txns)
{
	return ring_time_status(txns->ring);
}

struct txn *txn_get(struct txns *t, enum txn_role role)
{
	struct txn *free;

	if (role != TXN_MANAGER ? !t->spare_n : !waitq_admits(&t->waiters)) {
		t->count.refused++;
		return NULL;
	}
	free = &t->txn[t->spare[--t->spare_n]];
	xassert(!free->used);
	xassert(!env_timer_armed(&free->timer) && !env_timer_armed(&free->exec.ops_timer));
	memset(free, 0, offsetof(struct txn, part));
	free->txns = t;
	free->slot = (uint32_t)(free - t->txn);
	free->table.mem = buf_of(t->slot_mem + free->slot * SLOT_STRIDE, TXN_SLOT_BYTES);
	free->table.heap = dht_heap(t->dht);
	free->table.keys_max = TXN_ITEMS_MAX;
	free->table.bytes_max = (size_t)TXN_ITEM_BYTES_MAX;
	free->vote.slack_ns = TXN_GRACE_NS;
	free->vote.patience_ns = TXN_PATIENCE_NS;
	free->used = true;
	free->started_ns = env_now(t->env);
	free->recovery.role = role;
	t->settlers[role == TXN_RECOVERS_ANCHORED] += role != TXN_MANAGER;
	free->timer.fire = txn_fire;
	free->timer.ctx = free;
	CDS_INIT_LIST_HEAD(&free->exec.ops);
	CDS_INIT_LIST_HEAD(&free->exec.ready);
	txn_phase_set(free, TXN_OPEN);
	return free;
}

struct txn *txn_find(struct txns *t, const struct dht_version *id)
{
	for (uint32_t i = 0; i < t->cfg.txns_max; i++) {
		if (t->txn[i].used && txn_id_eq(&t->txn[i].id, id))
			return &t->txn[i];
	}
	return NULL;
}

void txn_put(struct txn *txn)
{
	xassert(txn->used && !txn->commit);
	txn_leave_wave(txn, false);
	txn_steps_stop(txn);
	txn_legs_put(txn);
	env_timer_cancel(txn->txns->env, &txn->timer);
	env_timer_cancel(txn->txns->env, &txn->exec.ops_timer);
	txn_mem_free(txn);
	if (txn->admit.queue)
		txn_admit_end(txn);
	txn->txns->large_n -= txn->large != NULL;
	txn->txns->settlers[txn->recovery.role == TXN_RECOVERS_ANCHORED] -= txn_recovers(txn);
	txn->used = false;
	txn->txns->spare[txn->txns->spare_n++] = (uint16_t)txn->slot;
	waitq_wake(&txn->txns->waiters);
}

bool txn_wait(struct txns *t, struct waitq_entry *w)
{
	if (waitq_admits(&t->waiters) || (w->deadline_ns && env_now(t->env) >= *w->deadline_ns))
		return false;
	t->count.slot_waits++;
	waitq_add(&t->waiters, w);
	return true;
}

/* Transactions that wait behind this one are not stuck. */
void txn_progressed(struct txn *txn)
{
	uint64_t now = env_now(txn->txns->env);

	txn->txns->waiters.progress_ns = now;
	if (txn->admit.queue)
		txn->admit.queue->progress_ns = now;
}

/* Tell the client how it ended; it has nothing to do with the transaction any more. */
void txn_tell(struct txn *txn, int status)
{
	struct txn_commit *commit = txn->commit;
	struct txn_counters *n = &txn->txns->count;

	xassert(txn->used);
	txn->commit = NULL;
	if (!commit)
		return;
	txn_leave_wave(txn, !status);
	histogram_add(&txn->txns->latency, env_now(txn->txns->env) - txn->started_ns);
	if (!status)
		txn_progressed(txn);
	n->committed += !status;
	n->conflicts += status == -ECANCELED;
	n->disk_full += status == -ENOSPC;
	n->unknown += status == -ETIMEDOUT;
	commit->status = status;
	commit->version = txn->id;
	commit->done(commit);
}

const struct histogram *txns_latency(const struct txns *t)
{
	return &t->latency;
}

void txn_end(struct txn *txn, int status)
{
	xassert(txn->used);
	txn_tell(txn, status);
	txn_put(txn);
}

/* What each vote is stored with. Return: 0 or -E2BIG. */
int txn_scope_make(struct txn *txn)
{
	struct wire_txn_part parts[TXN_SMALL_KEYS];
	struct wire_txn_scope scope = { .parts = { .v = parts, .n = txn->part_n } };
	size_t room = SCOPE_SET_ROOM;
	struct buf b;

	xassert(txn->part_n && txn->part_n <= TXN_SMALL_KEYS);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		parts[i] = (struct wire_txn_part){ .key = txn->part[i].key,
						   .write = txn->part[i].write };
		room += parts[i].key.len + SCOPE_SET_ROOM;
	}
	b = buf_of(txn_mem(txn, room), room);
	if (!b.data || wire_set_encode(&wire_txn_scope_set, &scope, &b) ||
	    b.len > WIRE_DHT_SCOPE_LEN)
		return -E2BIG;
	txn->vote.scope = buf_bytes(&b);
	return 0;
}

static void id_done(struct txn_step *step)
{
	struct txn *txn = step->ctx;

	xassert(txn->exec.id_busy);
	txn->exec.id_busy = false;
	if (txn->commit)
		txn_commit_on(txn);
}

static int begin_id(struct txn *txn, struct bytes id, uint64_t digest)
{
	struct txn_step *s = &txn->exec.id_step;
	size_t len = sizeof(TXN_OWN_ID) - 1;

	xassert(id.len && id.len <= TXN_ID_MAX);
	memcpy(txn->exec.id_key, TXN_OWN_ID, len);
	memcpy(txn->exec.id_key + len, id.data, id.len);
	*s = (struct txn_step){ .done = id_done, .ctx = txn, .kind = TXN_TEST_SET, .absent = true };
	s->key = bytes_of(txn->exec.id_key, len + id.len);
	memcpy(txn->exec.id_record, TXN_ID_DONE, TXN_ID_DONE_LEN);
	be64_store(txn->exec.id_record + TXN_ID_DONE_LEN, digest);
	s->value = bytes_of(txn->exec.id_record, TXN_ID_RECORD_MAX);
	/* Release 0.4.0 would take a record with a digest for an abort. */
	if (!feature_level_reached(txn->txns->env, FEATURE_LEVEL_0_5))
		s->value.len = TXN_ID_DONE_LEN;
	txn->exec.id_busy = true;
	return txn_step_add(txn, s);
}

uint64_t txn_age(struct txns *txns)
{
	return txn_clock(txns, 0);
}

uint64_t txn_age_of(const struct txn *txn)
{
	return txn->age;
}

int txn_begin(struct txns *txns, const struct txn_options *options, struct txn **out)
{
	uint64_t ns = options && options->timeout_ns ? options->timeout_ns : txns->cfg.txn_ns;
	struct txn *txn;
	int err = 0;

	if (options && options->id.len > TXN_ID_MAX)
		return -EMSGSIZE;
	if (txn_time_status(txns) == -EAGAIN)
		return -EAGAIN;
	txn = txn_get(txns, TXN_MANAGER);
	if (!txn)
		return -ENOBUFS;
	txns->count.begun++;
	txn->deadline_ns = env_now(txns->env) + ns;
	txn->age = options && options->age ? options->age : txn_age(txns);
	if (options && options->from)
		txn->seen = options->from - 1;
	txn->until = options ? options->until : 0;
	xassert(txn->age);
	if (options && options->id.len)
		err = begin_id(txn, options->id, options->id_digest);
	if (err) {
		txn_put(txn);
		return err;
	}
	*out = txn;
	return 0;
}

int txn_own_begin(struct txns *txns, const struct txn_options *options, struct txn **out)
{
	int err = txn_begin(txns, options, out);

	xassert(out);
	if (!err)
		(*out)->exec.own = true;
	return err;
}

int txn_do(struct txn *txn, struct txn_step *step)
{
	xassert(txn->used && txn->phase == TXN_OPEN && !txn->commit && step->done);
	return txn_step_add(txn, step);
}

/* End, but not from inside the call of the client. */
void txn_end_soon(struct txn *txn, int status)
{
	xassert(txn->commit);
	txn_phase_set(txn, TXN_DEAD);
	txn->status = status;
	env_timer_set(txn->txns->env, &txn->timer, 0);
}

/* Go on with a commit whose steps are all done. */
void txn_commit_on(struct txn *txn)
{
	struct txns *t = txn->txns;
	int id_status = txn->exec.id_step.status;

	xassert(txn->commit && !txn->exec.id_busy);
	if (id_status == -EEXIST) {
		id_status = txn_id_status(txn->exec.id_step.result,
					  be64_load(txn->exec.id_record + TXN_ID_DONE_LEN));
		txn->commit->repeated = !id_status;
		txn_end_soon(txn, id_status);
	} else if (id_status) {
		txn_end_soon(txn, id_status == -EBUSY ? -ECANCELED : id_status);
	} else if (txn->exec.repeat_only) {
		t->count.ids_refused++;
		txn_end_soon(txn, -EUSERS);
	} else if (!ring_replicas(t->ring) || !ring_complete(t->ring)) {
		txn_end_soon(txn, -EAGAIN);
	} else if (txn_time_status(t)) {
		/* Unchecked: the grid became complete after the transaction began. */
		txn_end_soon(txn, txn_time_status(t) == -ETIME ? -ETIME : -ECANCELED);
	} else if (txn->exec.doomed || env_now(t->env) >= txn->deadline_ns) {
		txn_end_soon(txn, -ECANCELED);
	} else if (!txn->table.key_n) {
		txn_end_soon(txn, 0);
	} else if (txn_split(txn)) {
		txn_end_soon(txn, txn_mem_status(txn, -E2BIG));
	} else if (txn_admit(txn)) {
		txn_manage(txn);
	}
}

int txn_commit(struct txn *txn, struct txn_commit *commit)
{
	uint32_t busy = 0;
	struct txn_op *op;

	xassert(txn->used && txn->phase == TXN_OPEN && !txn->commit && commit->done);
	cds_list_for_each_entry(op, &txn->exec.ops, node)
		busy += op->step != &txn->exec.id_step;
	cds_list_for_each_entry(op, &txn->exec.ready, node)
		busy += op->step != &txn->exec.id_step;
	if (busy)
		return -EBUSY;
	txn->commit = commit;
	commit->status = 0;
	commit->queued_ns = 0;
	commit->repeated = false;
	commit->version = (struct dht_version){ 0 };
	if (!txn->exec.id_busy)
		txn_commit_on(txn);
	return 0;
}

/*
 * No client waits for the transaction any more. Its locks would block others until the owners recover
 * it, so until then the manager tries to decide it with the votes that it has.
 */
void txn_abandon(struct txn *txn)
{
	bool voting = txn->phase == TXN_PREPARE || txn->phase == TXN_ACCEPT ||
		      txn->phase == TXN_PROMISE;

	txn->deadline_ns = txn->vote.prepare_ns + TXN_TAKEOVER_NS;
	txn->vote.patience_ns = 0;
	if (!voting || env_now(txn->txns->env) >= txn->deadline_ns)
		txn_put(txn);
	else
		txn_arm(txn);
}

void txn_abort(struct txn *txn)
{
	xassert(txn->used);
	txn->commit = NULL;
	/* A decision under way goes on by itself. */
	if (txn->large && txn->phase != TXN_DEAD)
		txn_large_abandon(txn);
	else if (txn->phase != TXN_DECIDE)
		txn_abandon(txn);
}

const struct txn_counters *txns_counters(const struct txns *t)
{
	xassert(t);
	return &t->count;
}

void txns_unreachable(struct txns *t, const struct env_peer *node)
{
	dht_reads_unreachable(t->dht, node);
	for (struct txn *txn = t->txn; txn < t->txn + t->cfg.txns_max; txn++) {
		bool any = false;

		for (uint32_t i = 0; txn->used && i < txn->part_n * txn->classes; i++) {
			struct txn_leg *leg = txn->part[i / txn->classes].leg[i % txn->classes];

			any |= leg && dht_rpc_unreachable(&leg->rpc, node);
		}
		if (any)
			txn_arm(txn);
	}
}
