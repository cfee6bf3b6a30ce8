// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Reading single keys, after Attiya, Bar-Noy and Dolev: a read asks a majority,
 * and stores the greatest version at a majority before it returns it, unless
 * these hold it durably already. A version is seen only when the transaction
 * that wrote it is decided.
 */
#include <kv/coordinator/read/dht_priv.h>

/* The version and the item are known. */
static void get_end(struct dht_task *task)
{
	bool found = task->best.counter && !task->tombstone;
	struct dht_op *op = task->op;
	uint32_t large = found && !dht_key_internal(op->key) ? dht_head_len(task->value) : 0;

	if (large && !op->brief && (!op->wants_whole || op->wants_whole(op, large))) {
		dht_gather_begin(task, large);
		return;
	}
	op->version = task->best;
	op->value = found ? task->value : bytes_of(NULL, 0);
	op->len = large ? large : (uint32_t)op->value.len;
	if (large)
		op->value = dht_head_brief(op->value);
	dht_task_end(task, found ? 0 : -ENOENT);
}

static void write_step(struct dht_task *task)
{
	xassert(task->phase == PHASE_WRITE);
	if (!dht_task_agreed(task)) {
		dht_task_arm(task);
		return;
	}
	get_end(task);
}

/* Store @best at a majority; a leg that is done holds it durably already. */
static void write_begin(struct dht_task *task)
{
	xassert(task->best.counter);
	dht_task_phase(task, PHASE_WRITE, write_step);
	for (uint32_t i = 0; i < task->replicas; i++) {
		struct dht_leg *leg = &task->leg[i];

		leg->rpc.tries = 0;
		if (leg->rpc.state == RPC_ASKED)
			dht_leg_ask(leg);
		else if (leg->rpc.state == RPC_IDLE)
			dht_leg_start(leg);
	}
	write_step(task);
}

/* Does everybody who has answered hold @best durably? Who does not has to be asked again. */
static bool read_agreed(struct dht_task *task, bool demote)
{
	bool agreed = true;

	xassert(task->phase == PHASE_READ);
	for (uint32_t i = 0; i < task->replicas; i++) {
		struct dht_leg *leg = &task->leg[i];

		if (leg->rpc.state != RPC_DONE ||
		    (!leg->unsynced && !dht_version_cmp(&leg->version, &task->best)))
			continue;
		agreed = false;
		if (demote)
			leg->rpc.state = RPC_IDLE;
	}
	return agreed;
}

static void get_decide(struct dht_task *task)
{
	xassert(task->op->kind == DHT_GET);
	/* A majority that is known is always faster than the search for one more owner. */
	for (uint32_t i = 0; i < task->replicas; i++) {
		if (task->leg[i].rpc.state == RPC_ROUTING)
			dht_cache_seek(task->dht, task->leg[i].rpc.class, task->key);
	}
	/* What is read of a snapshot may be replaced already: it is not written back. */
	if (dht_task_at(task) || read_agreed(task, false)) {
		get_end(task);
		return;
	}
	task->dht->count.write_backs++;
	read_agreed(task, true);
	write_begin(task);
}

/* Discard what has been read so far, and ask again. */
void dht_read_restart(struct dht_task *task)
{
	task->best = (struct dht_version){ 0 };
	task->bare = false;
	task->restart = false;
	dht_read_begin(task);
}

/* A majority has replied, but not the replica that was asked for the value. */
static void value_fetch(struct dht_task *task)
{
	task->dht->count.value_refetches++;
	for (uint32_t i = 0; i < task->replicas; i++) {
		struct dht_leg *leg = &task->leg[i];

		if (leg->rpc.state != RPC_DONE || dht_version_cmp(&leg->version, &task->best))
			continue;
		leg->fetch = true;
		dht_leg_start(leg);
		dht_task_arm(task);
		return;
	}
	for (uint32_t i = 0; i < task->replicas; i++)
		task->leg[i].fetch = true;
	dht_read_restart(task);
}

static void read_step(struct dht_task *task)
{
	xassert(task->phase == PHASE_READ);
	if (task->unkept > task->replicas - dht_task_quorum(task))
		dht_task_end(task, -ESTALE);
	else if (!dht_task_agreed(task))
		dht_task_arm(task);
	else if (task->reread)
		dht_read_begin(task);
	else if (task->bare)
		value_fetch(task);
	else
		get_decide(task);
}

void dht_read_answer(struct dht_leg *leg, const struct wire_dht_read_answer *a)
{
	struct dht_task *task = leg->task;

	xassert(leg->rpc.state == RPC_DONE);
	task->reread |= a->given_up && !leg->given_up;
	leg->given_up |= a->given_up;
	leg->unsynced = a->unsynced && a->has_record;
	leg->version = (struct dht_version){ 0 };
	if (!a->has_record)
		return;
	if (dht_task_past(task, a->record.counter)) {
		leg->rpc.state = RPC_IDLE;
		task->unkept++;
		return;
	}
	leg->version.counter = a->record.counter;
	leg->version.writer = a->record.writer;
	if (dht_version_cmp(&leg->version, &task->best) < (task->bare ? 0 : 1))
		return;
	task->bare = !a->record.tombstone && !a->record.has_value;
	task->best = leg->version;
	task->tombstone = a->record.tombstone;
	task->value = bytes_of(task->mem, a->record.value.len);
	if (a->record.value.len)
		memcpy(task->mem, a->record.value.data, a->record.value.len);
}

/*
 * The classes that a read asks at once: a bit for each, including @first. A busy node saves work by
 * asking only a majority. A read that precedes a write must enter the wait queues of all owners.
 */
static uint32_t read_classes(const struct dht_task *task, uint32_t first, uint64_t now)
{
	const struct dht *dht = task->dht;
	uint32_t others = task->replicas - 1, classes = 1u << first;

	if (dht->tasks_used < DHT_BUSY_TASKS || now < dht->wide_until_ns || task->op->age ||
	    task->op->at || task->leg[first].rpc.tries)
		return UINT32_MAX;
	/* Reads of the same moment go to the same nodes, and so share packets. */
	for (uint32_t i = 1; i < dht_task_quorum(task); i++)
		classes |= 1u << (first + 1 + (now / DHT_HEDGE_NS + i) % others) % task->replicas;
	return classes;
}

void dht_read_begin(struct dht_task *task)
{
	uint64_t now = env_now(task->dht->env);
	const struct ring_arc *own;
	uint32_t first, classes;

	xassert(task->op);
	task->key = task->op->key;
	task->reread = false;
	task->unkept = 0;
	dht_task_phase(task, PHASE_READ, read_step);
	/* The value comes from this node if it is a replica; otherwise the classes share the load. */
	own = ring_arc(task->dht->ring);
	first = own && ring_arc_has(own, task->key) ? own->class : task->dht->gen % task->replicas;
	task->leg[first].fetch = true;
	classes = read_classes(task, first, now);
	for (uint32_t i = 0; i < task->replicas; i++) {
		struct dht_leg *leg = &task->leg[i];

		if (classes >> i & 1 || leg->rpc.state != RPC_IDLE) {
			dht_leg_start(leg);
			continue;
		}
		leg->rpc.state = RPC_WAIT;
		leg->spare = true;
		leg->rpc.due_ns = now + DHT_HEDGE_NS;
	}
	dht_task_arm(task);
}
