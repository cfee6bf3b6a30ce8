// SPDX-License-Identifier: GPL-2.0-or-later
/* Operations under way: their slots, numbers, deadlines and ends. */
#include <kv/coordinator/read/dht_priv.h>
#include <kv/api/guard.h>

/* The numbers of all slots must stay below 0xffff, which repair uses. */
#define CLIENT_SLOTS_MAX 60000
#define SHORT_SLOTS_MAX	 4096
/* Buffers at multiples of a power of two would compete for the same cache sets. */
#define BUFFER_GAP	 ((size_t)192)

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

bool dht_task_end_if_stuck(struct dht_task *task)
{
	struct dht_obstacles met = { 0 };

	if (!task->op || task->gather || (task->range && task->range->busy))
		return false;
	for (uint32_t i = 0; i < task->replicas; i++) {
		const struct dht_leg *leg = &task->leg[i];

		if (leg->rpc.state == RPC_DONE)
			continue;
		met.pending |= 1U << i;
		met.refused |= (uint32_t)leg->unable << i;
		met.storing |= (uint32_t)(task->phase == PHASE_WRITE || leg->doubts) << i;
	}
	/* The node's own reads find out when the range is back, and others may yet get a local copy. */
	if (!(met.refused | met.storing) ||
	    !dht_outage_ends_read(task->dht, task->key, met, !task->op->own && !task->copy_ns))
		return false;
	if (task->range)
		dht_range_late(task, -EHOSTUNREACH);
	else
		dht_task_end(task, -EHOSTUNREACH);
	return true;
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
	if (task->copy_ns && now >= task->copy_ns && dht_op_copy(task))
		return;
	if (dht_task_end_if_stuck(task))
		return;
	if (now >= task->deadline_ns) {
		dht_outage_timeout(task->dht, task->key);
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
	uint64_t now, due = min_u64(task->deadline_ns, task->copy_ns ?: UINT64_MAX);

	xassert(task->used);
	for (uint32_t i = 0; i < task->replicas; i++) {
		const struct dht_leg *leg = &task->leg[i];

		if (dht_rpc_timed(&leg->rpc) && leg->rpc.due_ns < due)
			due = leg->rpc.due_ns;
	}
	/* A timer that fires too early is armed again. */
	if (env_timer_armed(&task->timer) && task->armed_ns <= due)
		return;
	task->armed_ns = due;
	now = env_now(task->dht->env);
	env_timer_set(task->dht->env, &task->timer, due > now ? due - now : 0);
}

static bool slot_free(const void *ctx)
{
	const struct dht_slot_set *set = ctx;

	return set->used < set->n;
}

static uint32_t slots_of(const struct dht_config *cfg, enum dht_slots slots)
{
	switch (slots) {
	case DHT_SLOTS_CLIENTS:
		return (uint32_t)min_u64(cfg->ops_max, CLIENT_SLOTS_MAX);
	case DHT_SLOTS_CHUNKS:
		return DHT_CHUNK_READS;
	case DHT_SLOTS_OWN:
		return DHT_OWN_READS;
	case DHT_SLOTS_SHORT:
		return (uint32_t)min_u64((uint64_t)cfg->ops_max * DHT_SHORT_PER_OP,
					 SHORT_SLOTS_MAX);
	default:
		return cfg->ranges_max;
	}
}

static uint32_t value_max_of(enum dht_slots slots)
{
	return slots == DHT_SLOTS_SHORT ? DHT_EAGER_MAX : DHT_INLINE_MAX;
}

size_t dht_slots_size(const struct dht_config *cfg)
{
	size_t each = sizeof(struct dht_task) + BUFFER_GAP +
		      RING_CLASSES_MAX * (sizeof(struct ring_route) + 16);
	size_t size = 0;

	for (enum dht_slots i = 0; i < DHT_SLOT_KINDS; i++)
		size += slots_of(cfg, i) * (each + value_max_of(i)) + 32;
	return size;
}

void dht_slots_init(struct dht *dht, struct arena *arena)
{
	struct dht_reads *all = dht->reads;
	struct dht_task *task;

	for (enum dht_slots i = 0; i < DHT_SLOT_KINDS; i++)
		all->task_n += slots_of(&dht->cfg, i);
	xassert(all->task_n < 1u << DHT_SLOT_BITS);
	task = all->task = arena_alloc(arena, all->task_n * sizeof(*task));
	for (enum dht_slots i = 0; i < DHT_SLOT_KINDS; i++) {
		struct dht_slot_set *set = &all->slots[i];

		set->task = task;
		set->n = slots_of(&dht->cfg, i);
		set->value_max = value_max_of(i);
		set->mem = arena_alloc(arena, set->n * (set->value_max + BUFFER_GAP));
		waitq_init(&set->queue, dht->env, slot_free, set);
		task += set->n;
	}
}

uint32_t dht_grouped(const struct dht *dht)
{
	return dht->reads->slots[DHT_SLOTS_SHORT].used;
}

void dht_task_leave_wave(struct dht_task *task)
{
	if (task->in_wave)
		rpc_wave_leave(task->dht->rpc, RPC_READS, false);
	task->in_wave = false;
}

struct dht_task *dht_task_get(struct dht *dht, enum dht_slots slots)
{
	struct dht_slot_set *set = &dht->reads->slots[slots];
	struct dht_task *task;

	if (!waitq_admits(&set->queue))
		return NULL;
	task = set->free ?: &set->task[set->made++];
	set->free = task->next_free;
	xassert(!task->used && !env_timer_armed(&task->timer));
	prefetch_range(set->free, dht_task_size(task->replicas));
	memset(task, 0, offsetof(struct dht_task, leg));
	task->next_free = set->free;
	task->dht = dht;
	task->mem = set->mem + (size_t)(task - set->task) * (set->value_max + BUFFER_GAP);
	task->slot = (uint32_t)(task - dht->reads->task);
	task->set = set;
	task->used = true;
	set->used++;
	dht->reads->tasks_used++;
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
	dht_task_leave_wave(task);
	if (task->gather)
		dht_gather_stop(task);
	dht_guard_end(&task->guard);
	heap_free(&task->dht->heap, task->large);
	if (task->op)
		task->op->state = NULL;
	if (task->lookup)
		task->lookup->state = NULL;
	task->used = false;
	task->dht->reads->tasks_used--;
	task->set->used--;
	task->next_free = task->set->free;
	task->set->free = task;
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
		histogram_add(&dht->reads->latency, env_now(dht->env) - task->started_ns);
	/* While the task has its slot: the value lies in that, and the callback may start reads. */
	if (op && task->copy_ns && !op->copied && dht->fallback && (!status || status == -ENOENT))
		dht->fallback->seen(dht->fallback->ctx, op->key, &op->version);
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
	pool_put(&dht->reads->ranges, range);
}

/* Begin to ask something else; answers to what was asked before no longer count. */
void dht_task_phase(struct dht_task *task, enum dht_phase phase,
		    void (*step)(struct dht_task *task))
{
	xassert(step);
	dht_task_leave_wave(task);
	task->phase = phase;
	task->step = step;
	task->id = ++task->dht->reads->gen << DHT_SLOT_BITS | task->slot;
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
	return MUTANT(dht_quorum_of_one) ? 1 : quorum_majority(task->replicas);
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
	if (ring_agreed(said, n, dht_task_quorum(task)) || MUTANT(dht_read_any_epoch))
		return true;
	xassert(n <= task->replicas);
	task->dht->count.disagreed++;
	dht_read_widen(task);
	for (uint32_t i = 0; i < task->replicas; i++) {
		if (task->leg[i].rpc.state == RPC_DONE)
			dht_rpc_retry_soon(&task->leg[i].rpc);
	}
	return false;
}

const struct histogram *dht_latency(const struct dht *dht)
{
	return &dht->reads->latency;
}

void dht_reads_unreachable(struct dht *dht, const struct env_peer *node)
{
	const struct dht_reads *all = dht->reads;

	for (struct dht_task *task = all->task; task < all->task + all->task_n; task++) {
		for (uint32_t i = 0; task->used && i < task->replicas; i++) {
			if (dht_rpc_unreachable(&task->leg[i].rpc, node))
				dht_task_arm(task);
		}
	}
}
