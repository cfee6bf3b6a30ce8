// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Reading single keys, after Attiya, Bar-Noy and Dolev: a read asks a majority,
 * and stores the greatest version at a majority before it returns it, unless
 * these hold it durably already. A version is seen only when the transaction
 * that wrote it is decided.
 */
#include <kv/coordinator/read/dht_priv.h>

static bool is_short(const struct dht_task *task)
{
	return task->set->value_max < DHT_INLINE_MAX;
}

static bool caller_has(const struct dht_task *task)
{
	return task->op->known && !dht_version_cmp(task->op->known, &task->best);
}

/* The version and the item are known. */
static void get_end(struct dht_task *task)
{
	bool found = task->best.counter && !task->tombstone;
	struct dht_op *op = task->op;
	uint32_t large = found && !caller_has(task) && !dht_key_internal(op->key) ?
				 dht_head_len(task->value) :
				 0;

	if (large && !op->brief && is_short(task)) {
		dht_op_enlarge(task);
		return;
	}
	if (large && !op->brief && (!op->wants_whole || op->wants_whole(op, large))) {
		dht_task_leave_wave(task);
		dht_gather_begin(task, large);
		return;
	}
	task->dht->count.grouped_reads += task->in_wave && !op->own;
	if (task->in_wave)
		rpc_wave_leave(task->dht->rpc, RPC_READS, !op->own);
	task->in_wave = false;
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
	if (dht_task_end_if_stuck(task))
		return;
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
	dht_task_leave_wave(task);
	for (uint32_t i = 0; i < task->replicas; i++) {
		struct dht_leg *leg = &task->leg[i];

		if (leg->rpc.state != RPC_DONE || dht_version_cmp(&leg->version, &task->best))
			continue;
		if (leg->fetch && is_short(task)) {
			dht_op_enlarge(task);
			return;
		}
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
	if (task->unkept && task->unkept >= quorum_veto(task->replicas))
		dht_task_end(task, -ESTALE);
	else if (!dht_task_agreed(task))
		dht_task_arm(task);
	else if (task->reread)
		dht_read_begin(task);
	else if (task->bare && !(caller_has(task) && read_agreed(task, false)))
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
	if (dht_version_cmp(&leg->version, &task->best) < (task->bare ? 0 : 1) ||
	    (MUTANT(dht_read_trusts_first) && task->best.counter && !task->bare))
		return;
	task->bare = (!a->record.tombstone && !a->record.has_value) ||
		     a->record.value.len > task->set->value_max;
	task->best = leg->version;
	task->tombstone = a->record.tombstone;
	task->value = bytes_of(task->mem, task->bare ? 0 : a->record.value.len);
	if (task->value.len)
		memcpy(task->mem, a->record.value.data, a->record.value.len);
}

void dht_read_begin(struct dht_task *task)
{
	/* A read that precedes a write enters the wait queues of all owners. A snapshot's renews their pins. */
	bool all = task->op->age || task->op->at;

	for (uint32_t i = 0; i < task->replicas; i++)
		all |= task->leg[i].rpc.tries || task->leg[i].rpc.state != RPC_IDLE;
	task->key = task->op->key;
	task->reread = false;
	task->unkept = 0;
	dht_task_phase(task, PHASE_READ, read_step);
	task->in_wave = !all;
	if (task->in_wave)
		rpc_wave_join(task->dht->rpc, RPC_READS);
	dht_read_ask(task, all);
	dht_task_arm(task);
}
