// SPDX-License-Identifier: GPL-2.0-or-later
/* Starting and stopping reads and lookups. Those that find no free slot wait in order of arrival. */
#include <kv/coordinator/read/dht_priv.h>

#include <kv/api/hot.h>

/* After a value that was too long for a short slot, those are avoided for this long. */
#define LONG_VALUES_NS (100 * ENV_MS)
/* A read that is late looks for a local copy this often. */
#define COPY_AGAIN_NS  (200 * ENV_MS)

static void task_fail_soon(struct dht_task *task, int status)
{
	task->dead = true;
	task->status = status;
	env_timer_set(task->dht->env, &task->timer, 0);
}

/* Return: false if the grid does not serve yet. The task then ends from the event loop. */
static bool task_begin(struct dht_task *task, uint64_t deadline_ns)
{
	struct dht *dht = task->dht;

	task->deadline_ns = deadline_ns;
	if (ring_replicas(dht->ring) && ring_complete(dht->ring)) {
		dht_leg_init(task, ring_replicas(dht->ring));
		return true;
	}
	task_fail_soon(task, -EAGAIN);
	return false;
}

/* The task that the @state of an operation or lookup points to, or NULL if that is not in flight. */
static struct dht_task *task_find(struct dht *dht, void *state, const void *op, const void *lookup)
{
	struct dht_task *task = state;

	if ((uintptr_t)state - (uintptr_t)dht->reads->task >= dht->reads->task_n * sizeof(*task))
		return NULL;
	return task->used && task->op == op && task->lookup == lookup ? task : NULL;
}

/* The caller has set the callback and the deadline of @w. */
static void wait_begin(struct dht *dht, struct dht_wait *w, enum dht_slots slots)
{
	dht->count.slot_waits++;
	w->dht = dht;
	w->waiter.deadline_ns = &w->deadline_ns;
	waitq_add(&dht->reads->slots[slots].queue, &w->waiter);
	w->since_ns = w->waiter.since_ns;
}

/* Return: the slot that @w has waited for, or NULL if its deadline has passed. */
static struct dht_task *wait_end(const struct dht_wait *w, enum dht_slots slots)
{
	struct dht_task *task = dht_task_get(w->dht, slots);

	w->dht->count.ops_refused += !task;
	return task;
}

/* --- reads --------------------------------------------------------------------------- */

static int op_check(const struct dht_op *op)
{
	xassert(op->done);
	if (op->key.len > DHT_KEY_MAX || op->to.len > DHT_KEY_MAX)
		return -EMSGSIZE;
	if (op->kind != DHT_GET && op->kind != DHT_RANGE)
		return -EINVAL;
	if (op->kind != DHT_RANGE && !op->key.len)
		return -EINVAL;
	if (op->kind == DHT_RANGE && op->to.len && bytes_cmp(op->key, op->to) > 0)
		return -EINVAL;
	return 0;
}

static enum dht_slots op_slots(const struct dht_op *op)
{
	return op->kind == DHT_RANGE ? DHT_SLOTS_PAGES : DHT_SLOTS_CLIENTS;
}

static uint64_t op_timeout(const struct dht *dht, const struct dht_op *op)
{
	return op->timeout_ns ?: dht->cfg.op_ns;
}

static void results_clear(struct dht_op *op)
{
	op->len = 0;
	op->count = 0;
	op->more = false;
	op->copied = false;
	op->resume = bytes_of(NULL, 0);
	op->version = (struct dht_version){ 0 };
}

static int copy_get(const struct dht_task *task, bool late, struct dht_item *item)
{
	const struct dht_fallback *f = task->dht->fallback;

	return f ? f->get(f->ctx, task->op->key, late, item) : -EAGAIN;
}

bool dht_op_copy(struct dht_task *task)
{
	uint64_t now = env_now(task->dht->env);
	struct dht_op *op = task->op;
	struct dht_item item;
	int err = copy_get(task, now - task->started_ns >= task->dht->cfg.ask_ns, &item);

	if (err == -EAGAIN) {
		task->copy_ns = now + COPY_AGAIN_NS;
		if (!task->step)
			dht_read_begin(task);
		return false;
	}
	task->dht->count.fallback_reads++;
	op->copied = true;
	op->version = item.version;
	op->value = item.value;
	op->len = item.len;
	dht_task_end(task, err);
	return true;
}

/* A read whose local copy is in use asks no replica. */
static void fallback_begin(struct dht_task *task)
{
	struct dht_item item;

	task->copy_ns = task->started_ns;
	if (copy_get(task, false, &item) == -EAGAIN) {
		task->copy_ns += COPY_AGAIN_NS;
		dht_read_begin(task);
	}
	dht_task_arm(task);
}

static void op_run(struct dht_task *task, struct dht_op *op, uint64_t deadline_ns)
{
	results_clear(op);
	if (op->kind == DHT_RANGE) {
		if (!op->limit || op->limit > DHT_PAGE_ITEMS_MAX)
			op->limit = DHT_PAGE_ITEMS_MAX;
		/* There is a buffer for each slot, and one for the page that is being delivered. */
		task->range = pool_get(&task->dht->reads->ranges);
		xassert(task->range);
	}
	task->dht->count.ops++;
	task->op = op;
	op->state = task;
	if (!task_begin(task, deadline_ns))
		return;
	if (op->fallback && !op->at && task->dht->fallback)
		fallback_begin(task);
	/* Requests for a lost range would take all slots. The node's own reads find out when it is back. */
	else if (!op->own && dht_outage_refuses(task->dht, op->key, true))
		task_fail_soon(task, -EHOSTUNREACH);
	else if (op->kind == DHT_RANGE)
		dht_range_begin(task);
	else if (!hot_read_begin(task))
		dht_read_begin(task);
}

int dht_op_begin(struct dht *dht, struct dht_op *op, enum dht_slots slots)
{
	int err = op_check(op);
	struct dht_task *task = err ? NULL : dht_task_get(dht, slots);

	if (!task)
		return err ?: -ENOBUFS;
	op_run(task, op, env_now(dht->env) + op_timeout(dht, op));
	return 0;
}

static void op_waited(void *ctx)
{
	struct dht_op *op = ctx;
	struct dht_task *task = wait_end(&op->wait, op_slots(op));

	if (task) {
		op_run(task, op, op->wait.deadline_ns);
		return;
	}
	results_clear(op);
	op->state = NULL;
	op->status = -EHOSTUNREACH;
	op->done(op);
}

/* Begin a valid read, now or when it gets a slot. Its time runs from @since_ns. */
static void op_submit(struct dht *dht, struct dht_op *op, uint64_t since_ns)
{
	struct dht_task *task = dht_task_get(dht, op_slots(op));
	uint64_t deadline_ns = since_ns + op_timeout(dht, op);

	if (!task && op->kind == DHT_GET && op->own)
		task = dht_task_get(dht, DHT_SLOTS_OWN);
	if (task) {
		op_run(task, op, deadline_ns);
		return;
	}
	op->wait = (struct dht_wait){ .waiter = { .retry = op_waited, .ctx = op },
				      .deadline_ns = deadline_ns };
	op->state = &op->wait;
	wait_begin(dht, &op->wait, op_slots(op));
}

void dht_op_enlarge(struct dht_task *task)
{
	uint64_t since_ns = task->started_ns;
	struct dht_op *op = task->op;
	struct dht *dht = task->dht;

	dht->reads->long_until_ns = env_now(dht->env) + LONG_VALUES_NS;
	dht_task_put(task);
	op_submit(dht, op, since_ns);
}

/* Few slots have a buffer for any value, so the reads beyond a quarter of them expect a short one. */
static struct dht_task *short_slot_get(struct dht *dht, const struct dht_op *op, uint64_t now)
{
	const struct dht_slot_set *set = &dht->reads->slots[DHT_SLOTS_CLIENTS];
	struct dht_task *task;

	if (op->kind != DHT_GET || op->age || op->at || op->own || set->used <= set->n / 4 ||
	    now < dht->reads->long_until_ns)
		return NULL;
	task = dht_task_get(dht, DHT_SLOTS_SHORT);
	dht->count.groups_full += !task;
	return task;
}

int dht_op_start(struct dht *dht, struct dht_op *op)
{
	uint64_t now = env_now(dht->env);
	int err = op_check(op);
	struct dht_task *task = err ? NULL : short_slot_get(dht, op, now);

	if (task)
		op_run(task, op, now + op_timeout(dht, op));
	else if (!err)
		op_submit(dht, op, now);
	return err;
}

void dht_op_stop(struct dht *dht, struct dht_op *op)
{
	struct dht_range *range;
	struct dht_task *task;

	if (dht_op_waits(op)) {
		waitq_leave(&op->wait.waiter);
		op->state = NULL;
		return;
	}
	task = task_find(dht, op->state, op, NULL);
	if (!task)
		return;
	range = task->range;
	if (range && range->busy)
		dht_op_stop(dht, &range->sub);
	dht_task_put(task);
	pool_put(&dht->reads->ranges, range);
}

/* --- lookups ------------------------------------------------------------------------- */

static void lookup_run(struct dht_task *task, struct dht_lookup *lookup, uint64_t deadline_ns)
{
	task->lookup = lookup;
	lookup->state = task;
	if (task_begin(task, deadline_ns))
		dht_owners_begin(task);
}

static void lookup_waited(void *ctx)
{
	struct dht_lookup *lookup = ctx;
	struct dht_task *task = wait_end(&lookup->wait, DHT_SLOTS_CLIENTS);

	if (task) {
		lookup_run(task, lookup, lookup->wait.deadline_ns);
		return;
	}
	lookup->state = NULL;
	lookup->status = -EHOSTUNREACH;
	lookup->done(lookup);
}

int dht_lookup_start(struct dht *dht, struct dht_lookup *lookup)
{
	uint64_t deadline_ns = env_now(dht->env) + DHT_LOOKUP_NS;
	struct dht_task *task;

	xassert(lookup->done);
	if (lookup->key.len > DHT_KEY_MAX)
		return -EMSGSIZE;
	lookup->n = 0;
	task = dht_task_get(dht, DHT_SLOTS_CLIENTS);
	if (task) {
		lookup_run(task, lookup, deadline_ns);
		return 0;
	}
	lookup->wait = (struct dht_wait){ .waiter = { .retry = lookup_waited, .ctx = lookup },
					  .deadline_ns = deadline_ns };
	lookup->state = &lookup->wait;
	wait_begin(dht, &lookup->wait, DHT_SLOTS_CLIENTS);
	return 0;
}

void dht_lookup_stop(struct dht *dht, struct dht_lookup *lookup)
{
	struct dht_task *task = task_find(dht, lookup->state, NULL, lookup);

	if (task)
		dht_task_put(task);
	else if (lookup->state == &lookup->wait)
		waitq_leave(&lookup->wait.waiter);
	lookup->state = NULL;
}
