// SPDX-License-Identifier: GPL-2.0-or-later
/* The requests of a read to its replicas, and their replies. */
#include <kv/coordinator/read/dht_priv.h>

#include <kv/api/guard.h>

static int leg_send_read(struct dht_leg *leg)
{
	struct dht_task *task = leg->task;
	struct wire_dht_read m = {
		.grid = ring_grid(task->dht->ring),
		.op = task->id,
		.class = leg->rpc.class,
		.epoch = leg->rpc.epoch,
		.key = task->key,
		.at = dht_task_at(task),
		.has_at = dht_task_at(task),
		.waits = task->phase == PHASE_READ && !dht_task_at(task),
		.chunks = true,
		.value_max = DHT_EAGER_MAX,
		.has_value_max = task->phase == PHASE_READ && !leg->fetch,
	};

	xassert(task->phase == PHASE_READ || task->phase == PHASE_COPY);
	m.age = m.waits ? task->op->age : 0;
	m.has_age = m.age != 0;
	return ring_link_send(task->dht->link, &wire_dht_read_msg, &m, &leg->rpc.owner, true);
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
	return ring_link_send(task->dht->link, &wire_dht_write_msg, &m, &leg->rpc.owner, true);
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
	};

	xassert(task->phase == PHASE_SCAN);
	return ring_link_send(task->dht->link, &wire_dht_scan_msg, &m, &leg->rpc.owner, true);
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
	dht->rpcs = (struct dht_rpc_user){ .dht = dht, .found = leg_found, .rearm = leg_rearm };
	pool_init(&dht->rpcs.routes, arena, sizeof(struct ring_route),
		  dht->task_n * RING_CLASSES_MAX);
}

void dht_leg_init(struct dht_task *task, uint32_t n)
{
	xassert(n && n <= RING_CLASSES_MAX);
	task->replicas = n;
	for (uint32_t i = 0; i < n; i++) {
		struct dht_leg *leg = &task->leg[i];

		leg->task = task;
		leg->rpc.user = &task->dht->rpcs;
		leg->rpc.class = (uint8_t)i;
	}
}

/* Find the owner, then ask it. */
void dht_leg_start(struct dht_leg *leg)
{
	struct dht_task *task = leg->task;

	xassert(task->used);
	leg->spare = false;
	if (task->phase == PHASE_OWNER)
		dht_rpc_search(&leg->rpc, task->key);
	else
		dht_rpc_start(&leg->rpc, task->key);
}

/* The time of an answer, or of a pause, is over. */
void dht_leg_due(struct dht_leg *leg)
{
	struct dht *dht = leg->task->dht;

	xassert(dht_rpc_timed(&leg->rpc));
	if (leg->task->restart) {
		dht_read_restart(leg->task);
		return;
	}
	if (leg->spare) {
		dht->count.retries++;
		dht->wide_until_ns = env_now(dht->env) + DHT_WIDE_NS;
	}
	if (leg->rpc.state == RPC_ASKED)
		dht_rpc_due(&leg->rpc);
	else
		dht_leg_start(leg);
}

/* The leg that an answer belongs to, NULL when nobody waits for it. */
static struct dht_leg *leg_find(struct dht *dht, uint64_t id, uint8_t class,
				const struct env_peer *from)
{
	uint32_t slot = (uint32_t)(id & 0xffff);
	struct dht_task *task;
	struct dht_leg *leg;

	xassert(from);
	if (slot >= dht->task_n)
		return NULL;
	task = &dht->task[slot];
	if (!task->used || task->dead || task->id != id || class >= task->replicas)
		return NULL;
	leg = &task->leg[class];
	return dht_rpc_awaits(&leg->rpc, from) ? leg : NULL;
}

/* A transaction is about to write the key: it is settled at once, or will be by its owner. */
static void leg_doubt(struct dht_leg *leg, bool guarded)
{
	struct dht_task *task = leg->task;
	uint32_t shift = leg->doubts < 5 ? leg->doubts : 5;
	uint64_t ns = DHT_DOUBT_NS << shift;

	xassert(leg->rpc.state == RPC_ASKED);
	/* A long wait for a guard takes no slot, which its holder may need, and is no timeout. */
	if (guarded && task->op->age &&
	    (ns > DHT_GUARD_RETRY_NS || task->set->used > task->set->n / 4)) {
		dht_task_end(task, -EBUSY);
		return;
	}
	leg->doubts++;
	dht_rpc_pause(&leg->rpc, ns);
	dht_task_arm(leg->task);
}

/* The replica would not: wait, or look for the right one. Return: true when that is so. */
static bool leg_refused(struct dht_leg *leg, uint8_t status, const struct wire_ring_peer *hint)
{
	struct dht_task *task = leg->task;

	xassert(leg->rpc.state == RPC_ASKED);
	if (status == WIRE_DHT_STATUS_OK)
		return false;
	task->incomplete |= status == WIRE_DHT_STATUS_INCOMPLETE;
	task->restart |= task->phase == PHASE_WRITE && status == WIRE_DHT_STATUS_BUSY &&
			 !MUTANT(gc_read_keeps_deleted);
	dht_rpc_refused(&leg->rpc, status, hint);
	dht_task_arm(task);
	return true;
}

bool dht_leg_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_dht_read_answer read;
		struct wire_dht_write_answer write;
		struct wire_dht_scan_answer scan;
	} m;
	const struct wire_ring_peer *hint = NULL;
	struct dht_leg *leg = NULL;
	struct bytes epochs = { 0 };
	enum dht_phase phase;
	uint8_t status = 0;
	int err;

	xassert(from && h);
	if (h->type == WIRE_DHT_READ_ANSWER) {
		phase = PHASE_READ;
		err = wire_dht_read_answer_body_decode(h, &m.read);
		if (!err)
			leg = leg_find(dht, m.read.op, m.read.class, from);
		status = err ? 0 : m.read.status;
		hint = !err && m.read.has_hint ? &m.read.hint : NULL;
		epochs = err ? epochs : m.read.epochs;
	} else if (h->type == WIRE_DHT_WRITE_ANSWER) {
		phase = PHASE_WRITE;
		err = wire_dht_write_answer_body_decode(h, &m.write);
		if (!err)
			leg = leg_find(dht, m.write.op, m.write.class, from);
		status = err ? 0 : m.write.status;
		hint = !err && m.write.has_hint ? &m.write.hint : NULL;
		epochs = err ? epochs : m.write.epochs;
	} else if (h->type == WIRE_DHT_SCAN_ANSWER) {
		phase = PHASE_SCAN;
		err = wire_dht_scan_answer_body_decode(h, &m.scan);
		if (!err)
			leg = leg_find(dht, m.scan.op, m.scan.class, from);
		status = err ? 0 : m.scan.status;
		hint = !err && m.scan.has_hint ? &m.scan.hint : NULL;
		epochs = err ? epochs : m.scan.epochs;
	} else {
		return false;
	}
	dht->count.strange += err != 0;
	if (leg && leg->task->phase == PHASE_COPY && phase == PHASE_READ) {
		dht_copies_answer(leg, &m.read);
		return true;
	}
	if (!leg || leg->task->phase != phase) {
		dht->count.answers_late += !err;
		if (status == WIRE_DHT_STATUS_NOT_OWNER || status == WIRE_DHT_STATUS_STALE)
			dht_cache_drop(dht, &from->id);
		return true;
	}
	if (leg_refused(leg, status, hint))
		return true;
	if (phase == PHASE_READ && m.read.in_doubt && !MUTANT(dht_reads_in_doubt)) {
		leg_doubt(leg, m.read.guarded);
		return true;
	}
	leg->rpc.state = RPC_DONE;
	ring_epochs_get(&leg->rpc.epochs, epochs);
	if (phase == PHASE_READ)
		dht_read_answer(leg, &m.read);
	else if (phase == PHASE_SCAN)
		dht_range_answer(leg, &m.scan);
	leg->task->step(leg->task);
	return true;
}
