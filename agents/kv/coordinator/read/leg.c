// SPDX-License-Identifier: GPL-2.0-or-later
/* The requests of a read to its replicas, and their replies. */
#include <kv/coordinator/read/dht_priv.h>

#include <kv/api/guard.h>
#include <kv/api/hot.h>

/* Slow votes extend the wait for a lock until the transaction is this old. */
#define SLOW_LOCK_MAX_NS (30 * ENV_SEC)

/*
 * A client that validates a version has just read it from this node's replica, so the record is in the CPU
 * cache. The result must not complete the majority, because a read never ends within its start.
 */
static bool leg_reads_at_once(const struct dht_leg *leg)
{
	const struct dht_task *task = leg->task;

	return task->in_wave && task->op->known && !task->op->own && leg->rpc.tries == 1 &&
	       xos_id_eq(&leg->rpc.owner.id, &task->dht->link->self.id) &&
	       dht_task_done(task) + 1 < dht_task_quorum(task);
}

static int leg_send_read(struct dht_leg *leg)
{
	struct dht_task *task = leg->task;
	struct wire_dht_read m = {
		.op = task->id,
		.class = leg->rpc.class,
		.epoch = leg->rpc.epoch,
		.key = task->key,
		.at = dht_task_at(task),
		.waits = task->phase == PHASE_READ && !dht_task_at(task),
		.value_max = leg->version_only ? 0 : DHT_EAGER_MAX,
		.has_value_max = task->phase == PHASE_READ,
		.turn_us = task->turn_us,
	};

	xassert(task->phase == PHASE_READ || task->phase == PHASE_COPY);
	m.age = m.waits ? task->op->age : 0;
	if (leg->fetch)
		m.value_max = task->set->value_max;
	if (leg_reads_at_once(leg)) {
		rpc_read_local(task->dht->rpc, &m);
		return 0;
	}
	return rpc_read(task->dht->rpc, &leg->rpc.owner, &m, task->in_wave ? RPC_READS : RPC_NOW);
}

static int leg_send_write(struct dht_leg *leg)
{
	struct dht_task *task = leg->task;
	struct wire_dht_write m = {
		.grid = ring_grid(task->dht->ring),
		.op = task->id,
		.class = leg->rpc.class,
		.epoch = leg->rpc.epoch,
		.key = task->key,
		.record = {
			.counter = task->best.counter,
			.writer = task->best.writer,
			.tombstone = task->tombstone,
			.value = task->value,
			.has_value = !task->tombstone,
		},
	};

	xassert(task->phase == PHASE_WRITE && task->best.counter);
	return rpc_send(task->dht->rpc, &leg->rpc.owner, &wire_dht_write_msg, &m);
}

static int leg_send_scan(struct dht_leg *leg)
{
	struct dht_task *task = leg->task;
	struct wire_dht_scan m = {
		.grid = ring_grid(task->dht->ring),
		.op = task->id,
		.class = leg->rpc.class,
		.epoch = leg->rpc.epoch,
		.from = task->key,
		.at = dht_task_at(task),
		.has_at = dht_task_at(task),
		.to = task->op->to,
		.has_to = task->op->to.len != 0,
		/* One more than wanted, for tombstones and for what lies behind. */
		.limit = task->op->limit - task->op->count + 16,
		.room = DHT_PAGE_ROOM - 2048,
		.chunks = true,
		.listing = task->op->listing,
		.shallow = task->op->shallow,
		.repair_from = leg->repair_from - 1,
		.has_repair_from = leg->repair_from,
	};

	xassert(task->phase == PHASE_SCAN);
	leg->repair_from = 0;
	return rpc_send(task->dht->rpc, &leg->rpc.owner, &wire_dht_scan_msg, &m);
}

/* Ask the owner that is known. */
void dht_leg_ask(struct dht_leg *leg)
{
	struct dht_task *task = leg->task;

	xassert(leg->rpc.state != RPC_ROUTING && task->used);
	if (task->phase == PHASE_OWNER) {
		leg->rpc.state = RPC_DONE;
		task->step(task);
		return;
	}
	task->dht->count.retries += leg->rpc.tries != 0;
	dht_rpc_sending(&leg->rpc);
	if (task->phase == PHASE_READ || task->phase == PHASE_COPY)
		dht_rpc_sent(&leg->rpc, leg_send_read(leg));
	else if (task->phase == PHASE_WRITE)
		dht_rpc_sent(&leg->rpc, leg_send_write(leg));
	else
		dht_rpc_sent(&leg->rpc, leg_send_scan(leg));
}

static struct dht_leg *leg_of(struct dht_rpc *rpc)
{
	return caa_container_of(rpc, struct dht_leg, rpc);
}

static void leg_found(struct dht_rpc *rpc, bool searched)
{
	struct dht_task *task = leg_of(rpc)->task;
	bool lookup = task->phase == PHASE_OWNER;

	if (lookup) {
		struct ring_owner *o = &task->lookup->owners[rpc->class];
		const struct dht_cached *c = dht_cache_find(task->dht, rpc->class, task->key);

		xassert(c);
		*o = (struct ring_owner){ .class = rpc->class,
					  .id = rpc->owner.id,
					  .addr = rpc->owner.addr };
		o->arc = c->arc;
	}
	/* The last leg of a lookup ends the task. */
	dht_leg_ask(leg_of(rpc));
	if (searched && !lookup)
		dht_task_arm(task);
}

static void leg_rearm(struct dht_rpc *rpc)
{
	dht_task_arm(leg_of(rpc)->task);
}

void dht_legs_setup(struct dht *dht, struct arena *arena)
{
	dht->reads->rpcs = (struct dht_rpc_user){
		.dht = dht, .found = leg_found, .rearm = leg_rearm, .uncached = hot_owner_find
	};
	pool_init(&dht->reads->rpcs.routes, arena, sizeof(struct ring_route),
		  dht->reads->task_n * RING_CLASSES_MAX);
}

void dht_leg_init(struct dht_task *task, uint32_t n)
{
	xassert(n && n <= RING_CLASSES_MAX);
	task->replicas = n;
	memset(task->leg, 0, n * sizeof(*task->leg));
	for (uint32_t i = 0; i < n; i++) {
		struct dht_leg *leg = &task->leg[i];

		leg->task = task;
		leg->rpc.user = &task->dht->reads->rpcs;
		leg->rpc.class = (uint8_t)i;
	}
}

/* Find the owner, then ask it. */
void dht_leg_start(struct dht_leg *leg)
{
	struct dht_task *task = leg->task;

	xassert(task->used);
	leg->spare = leg->version_only = false;
	if (task->phase == PHASE_OWNER)
		dht_rpc_search(&leg->rpc, task->key);
	else
		dht_rpc_start(&leg->rpc, task->key);
}

/* The time of an answer, or of a pause, is over. */
void dht_leg_due(struct dht_leg *leg)
{
	xassert(dht_rpc_timed(&leg->rpc));
	if (leg->task->restart) {
		dht_read_restart(leg->task);
		return;
	}
	if (leg->spare)
		dht_read_widen(leg->task);
	else if (leg->rpc.state == RPC_ASKED)
		dht_rpc_due(&leg->rpc);
	else
		dht_leg_start(leg);
}

/* The leg that an answer belongs to, NULL when nobody waits for it. */
static struct dht_leg *leg_find(struct dht *dht, uint64_t id, uint8_t class,
				const struct env_peer *from)
{
	uint32_t slot = (uint32_t)(id & ((1u << DHT_SLOT_BITS) - 1));
	struct dht_task *task;
	struct dht_leg *leg;

	xassert(from);
	if (slot >= dht->reads->task_n)
		return NULL;
	task = &dht->reads->task[slot];
	if (!task->used || task->dead || task->id != id || class >= task->replicas)
		return NULL;
	leg = &task->leg[class];
	return dht_rpc_awaits(&leg->rpc, from) ? leg : NULL;
}

/*
 * A commit keeps its locks for up to three round trips, which take seconds while the owners are overloaded.
 * A writer that has used half of its time on such a lock gets more, as it does behind a guard.
 */
static bool holder_is_slow(const struct dht_task *task)
{
	struct dht *dht = task->dht;

	return task->op->age && dht->congested_ns > task->started_ns &&
	       ring_time_us(dht->ring) < task->op->age + SLOW_LOCK_MAX_NS / 1000 &&
	       env_now(dht->env) >= task->started_ns / 2 + task->deadline_ns / 2 &&
	       !dht_outage_possible(dht);
}

/* A transaction is about to write the key: it is settled at once, or will be by its owner. */
static void leg_doubt(struct dht_leg *leg, bool guarded)
{
	struct dht_task *task = leg->task;
	uint32_t shift = leg->doubts < 5 ? leg->doubts : 5;
	uint64_t ns = DHT_DOUBT_NS << shift;

	xassert(leg->rpc.state == RPC_ASKED);
	/* A long wait for a guard takes no slot, which its holder may need, and is no timeout. */
	if (holder_is_slow(task) ||
	    (guarded && task->op->age &&
	     (ns > DHT_GUARD_RETRY_NS || task->set->used > task->set->n / 4))) {
		dht_task_end(task, -EBUSY);
		return;
	}
	leg->doubts++;
	dht_read_widen(task);
	dht_rpc_pause(&leg->rpc, ns);
	dht_task_arm(leg->task);
}

/* Does the response count? If the replica has refused, the leg pauses or searches for the right one. */
static bool leg_accepts(struct dht *dht, struct dht_leg *leg, enum dht_phase phase,
			const struct env_peer *from, uint8_t status,
			const struct wire_ring_peer *hint)
{
	struct dht_task *task = leg ? leg->task : NULL;

	if (!task || task->phase != phase) {
		dht->count.answers_late++;
		if (status == WIRE_DHT_STATUS_NOT_OWNER || status == WIRE_DHT_STATUS_STALE)
			dht_cache_drop(dht, &from->id);
		return false;
	}
	leg->unable = status == WIRE_DHT_STATUS_NO_LEASE || status == WIRE_DHT_STATUS_RECOVERING;
	if (status == WIRE_DHT_STATUS_OK)
		return true;
	task->incomplete |= status == WIRE_DHT_STATUS_INCOMPLETE;
	task->restart |= task->phase == PHASE_WRITE && status == WIRE_DHT_STATUS_BUSY &&
			 !MUTANT(gc_read_keeps_deleted);
	dht_read_widen(task);
	dht_rpc_refused(&leg->rpc, status, hint);
	dht_task_arm(task);
	return false;
}

static void leg_done(struct dht_leg *leg, struct bytes epochs)
{
	leg->rpc.state = RPC_DONE;
	ring_epochs_get(&leg->rpc.epochs, epochs);
}

void dht_leg_read_answer(struct dht *dht, const struct env_peer *from,
			 const struct wire_dht_read_answer *a)
{
	struct dht_leg *leg = leg_find(dht, a->op, a->class, from);

	if (leg && leg->task->phase == PHASE_COPY) {
		dht_copies_answer(leg, a);
		return;
	}
	if (!leg_accepts(dht, leg, PHASE_READ, from, a->status, a->has_hint ? &a->hint : NULL))
		return;
	if (a->in_doubt && !MUTANT(dht_reads_in_doubt)) {
		leg_doubt(leg, a->guarded);
		return;
	}
	/* Results come in the order of the requests, which have left the CPU cache meanwhile. */
	prefetch_range(leg->task->op, sizeof(struct dht_op));
	prefetch_range(leg->task->next_free, dht_task_size(leg->task->replicas));
	leg_done(leg, a->epochs);
	dht_read_answer(leg, a);
	leg->task->step(leg->task);
}

static void write_answer(struct dht *dht, const struct env_peer *from,
			 const struct wire_dht_write_answer *a)
{
	struct dht_leg *leg = leg_find(dht, a->op, a->class, from);

	if (!leg_accepts(dht, leg, PHASE_WRITE, from, a->status, a->has_hint ? &a->hint : NULL))
		return;
	leg_done(leg, a->epochs);
	leg->task->step(leg->task);
}

static void scan_answer(struct dht *dht, const struct env_peer *from,
			const struct wire_dht_scan_answer *a)
{
	struct dht_leg *leg = leg_find(dht, a->op, a->class, from);

	if (!leg_accepts(dht, leg, PHASE_SCAN, from, a->status, a->has_hint ? &a->hint : NULL))
		return;
	leg_done(leg, a->epochs);
	dht_range_answer(leg, a);
	leg->task->step(leg->task);
}

/* Return: false unless it is a well-formed response to a write-back or a scan. */
bool dht_leg_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_dht_write_answer write;
	struct wire_dht_scan_answer scan;

	if (!wire_dht_write_answer_body_decode(h, &write))
		write_answer(dht, from, &write);
	else if (!wire_dht_scan_answer_body_decode(h, &scan))
		scan_answer(dht, from, &scan);
	else
		return false;
	return true;
}
