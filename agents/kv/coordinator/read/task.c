// SPDX-License-Identifier: GPL-2.0-or-later
/* Operations under way: their slots, numbers, deadlines and ends. */
#include <kv/coordinator/read/dht_priv.h>
#include <kv/api/guard.h>

/* Numbers of questions: the slot in the low bits finds the task. */
#define SLOT_BITS 16

/* Who was answered, or given up, too late: with which error? */
static int late_status(const struct dht_task *task)
{
	xassert(task->op);
	if (task->gather)
		return task->large ? -ETIMEDOUT : -ENOBUFS;
	if (task->unkept)
		return -ESTALE;
	if (task->wrote)
		return -ETIMEDOUT;
	if (dht_task_done(task) >= dht_task_quorum(task))
		return -ETIMEDOUT;
	return task->incomplete ? -EAGAIN : -EHOSTUNREACH;
}

static void task_fire(void *ctx)
{
	struct dht_task *task = ctx;
	uint64_t now = env_now(task->dht->env);

	xassert(task->used);
	if (task->dead) {
		dht_task_end(task, task->status);
		return;
	}
	if (now >= task->deadline_ns) {
		if (task->lookup)
			dht_owners_late(task);
		else if (task->range && task->range->busy)
			/* The read of a single key has a deadline too, which a large value extends. */
			return;
		else if (task->range)
			dht_range_late(task, late_status(task));
		else
			dht_task_end(task, late_status(task));
		return;
	}
	for (uint32_t i = 0; i < task->replicas; i++) {
		struct dht_leg *leg = &task->leg[i];

		if (dht_rpc_timed(&leg->rpc) && leg->rpc.due_ns <= now)
			dht_leg_due(leg);
	}
	dht_task_arm(task);
}

/* Arm the timer for what is due first. */
void dht_task_arm(struct dht_task *task)
{
	uint64_t now = env_now(task->dht->env), due = task->deadline_ns;

	xassert(task->used);
	for (uint32_t i = 0; i < task->replicas; i++) {
		const struct dht_leg *leg = &task->leg[i];

		if (dht_rpc_timed(&leg->rpc) && leg->rpc.due_ns < due)
			due = leg->rpc.due_ns;
	}
	env_timer_set(task->dht->env, &task->timer, due > now ? due - now : 0);
}

static bool slot_free(const void *ctx)
{
	const struct dht_slot_set *set = ctx;

	return set->used < set->n;
}

void dht_slots_init(struct dht *dht)
{
	uint32_t own = dht->task_n - DHT_OWN_READS, chunks = own - DHT_CHUNK_READS;
	uint32_t ranges = chunks - dht->cfg.ranges_max, pages = ranges - dht->cfg.ranges_max;
	const uint32_t first[] = { 0, pages, ranges, chunks, own, dht->task_n };

	for (uint32_t i = 0; i < DHT_SLOT_KINDS; i++) {
		struct dht_slot_set *set = &dht->slots[i];

		set->first = first[i];
		set->n = first[i + 1] - first[i];
		waitq_init(&set->queue, dht->env, slot_free, set);
	}
}

struct dht_task *dht_task_get(struct dht *dht, enum dht_slots slots)
{
	struct dht_slot_set *set = &dht->slots[slots];
	struct dht_task *task = &dht->task[set->first];
	uint8_t *mem;

	if (!waitq_admits(&set->queue))
		return NULL;
	while (task->used)
		task++;
	xassert(!env_timer_armed(&task->timer));
	mem = task->mem;
	memset(task, 0, sizeof(*task));
	task->dht = dht;
	task->mem = mem;
	task->slot = (uint32_t)(task - dht->task);
	task->set = set;
	task->used = true;
	set->used++;
	dht->tasks_used++;
	task->started_ns = env_now(dht->env);
	task->timer.fire = task_fire;
	task->timer.ctx = task;
	return task;
}

void dht_task_put(struct dht_task *task)
{
	xassert(task->used);
	for (uint32_t i = 0; i < task->replicas; i++)
		dht_rpc_release(&task->leg[i].rpc);
	env_timer_cancel(task->dht->env, &task->timer);
	if (task->gather)
		dht_gather_stop(task);
	dht_guard_end(&task->guard);
	heap_free(&task->dht->heap, task->large);
	if (task->op)
		task->op->state = NULL;
	if (task->lookup)
		task->lookup->state = NULL;
	task->used = false;
	task->dht->tasks_used--;
	task->set->used--;
	waitq_wake(&task->set->queue);
}

/* The end: hand the result over. Nothing of the task is touched afterwards. */
void dht_task_end(struct dht_task *task, int status)
{
	struct dht_range *range = task->range;
	struct dht_lookup *lookup = task->lookup;
	struct dht_op *op = task->op;
	struct dht *dht = task->dht;
	uint8_t *large = task->large;

	xassert(!op != !lookup);
	task->large = NULL;
	if (range && range->busy)
		dht_op_stop(dht, &range->sub);
	if (status && status != -ENOENT && status != -EBUSY)
		dht->count.ops_failed++;
	else
		task->set->queue.progress_ns = env_now(dht->env);
	if (op && !range && !task->wrote)
		histogram_add(&dht->latency, env_now(dht->env) - task->started_ns);
	dht_task_put(task);
	if (lookup) {
		lookup->status = status;
		lookup->done(lookup);
		return;
	}
	op->status = status;
	if (!range) {
		op->done(op);
		heap_free(&dht->heap, large);
		return;
	}
	range->task = NULL;
	op->state = range;
	op->done(op);
	pool_put(&dht->ranges, range);
}

/* Begin to ask something else; answers to what was asked before no longer count. */
void dht_task_phase(struct dht_task *task, enum dht_phase phase,
		    void (*step)(struct dht_task *task))
{
	xassert(step);
	task->phase = phase;
	task->step = step;
	task->id = ++task->dht->gen << SLOT_BITS | task->slot;
	if (phase == PHASE_WRITE)
		task->wrote = true;
}

uint32_t dht_task_done(const struct dht_task *task)
{
	uint32_t n = 0;

	xassert(task->replicas <= RING_CLASSES_MAX);
	for (uint32_t i = 0; i < task->replicas; i++)
		n += task->leg[i].rpc.state == RPC_DONE;
	return n;
}

uint32_t dht_task_quorum(const struct dht_task *task)
{
	xassert(task->replicas <= RING_CLASSES_MAX);
	return MUTANT(dht_quorum_of_one) ? 1 : task->replicas / 2 + 1;
}

/*
 * Have enough replicas answered whose epochs agree? Those that do not agree
 * are asked again after a pause: one of them will have heard more by then.
 */
bool dht_task_agreed(struct dht_task *task)
{
	struct ring_said said[RING_CLASSES_MAX];
	uint32_t n = 0;

	for (uint32_t i = 0; i < task->replicas; i++) {
		if (task->leg[i].rpc.state != RPC_DONE)
			continue;
		said[n].class = task->leg[i].rpc.class;
		said[n++].epochs = task->leg[i].rpc.epochs;
	}
	if (n < dht_task_quorum(task))
		return false;
	if (ring_agreed(said, n, dht_task_quorum(task)))
		return true;
	xassert(n <= task->replicas);
	task->dht->count.disagreed++;
	for (uint32_t i = 0; i < task->replicas; i++) {
		if (task->leg[i].rpc.state == RPC_DONE)
			dht_rpc_retry_soon(&task->leg[i].rpc);
	}
	return false;
}

const struct histogram *dht_latency(const struct dht *dht)
{
	return &dht->latency;
}
