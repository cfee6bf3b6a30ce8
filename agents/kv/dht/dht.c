// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/dht/dht.h>

#include <kv/dht/dht_priv.h>
#include <kv/dht/group.h>
#include <kv/dht/hot/hot.h>
#include <kv/dht/line.h>
#include <kv/dht/watch.h>
#include <kv/dht/pin.h>
#include <kv/dht/repair.h>

/* Their numbers have 16 bits. */
static uint32_t tasks_of(const struct dht_config *cfg)
{
	uint32_t n = cfg->ops_max + cfg->ranges_max + DHT_CHUNK_READS + DHT_OWN_READS;

	xassert(cfg->ops_max && cfg->ops_max <= UINT16_MAX);
	return n < UINT16_MAX ? n : UINT16_MAX;
}

size_t dht_arena_size(const struct dht_config *cfg)
{
	xassert(cfg->ops_max && cfg->ranges_max && cfg->writes_max && cfg->cache_max);
	return sizeof(struct dht) + hints_size(cfg) + groups_size(cfg) +
	       tasks_of(cfg) * (sizeof(struct dht_task) + DHT_INLINE_MAX +
				RING_CLASSES_MAX * (sizeof(struct ring_route) + 16)) +
	       (cfg->ranges_max + 1) * (sizeof(struct dht_range) + 16) +
	       cfg->writes_max * (sizeof(struct dht_write) + 16) +
	       cfg->cache_max * sizeof(struct dht_cached) + 2 * PAGE_RECORD_MAX +
	       REPAIR_ARENA_SIZE + pins_size(cfg) + line_size() + heap_arena_size(cfg->heap_bytes) +
	       256;
}

struct dht *dht_init(struct arena *arena, struct env *env, struct store *store, struct ring *ring,
		     struct ring_link *link, const struct dht_config *cfg)
{
	struct dht *dht = arena_alloc(arena, sizeof(*dht));
	uint8_t *mem;

	xassert(store && ring && link);
	dht->env = env;
	dht->store = store;
	dht->ring = ring;
	dht->link = link;
	dht->cfg = *cfg;
	dht->task_n = tasks_of(cfg);
	dht->task = arena_alloc(arena, dht->task_n * sizeof(*dht->task));
	mem = arena_alloc(arena, (size_t)dht->task_n * DHT_INLINE_MAX);
	for (uint32_t i = 0; i < dht->task_n; i++)
		dht->task[i].mem = mem + (size_t)i * DHT_INLINE_MAX;
	/* Numbers of questions of an earlier life are not met again. */
	dht->gen = env_random(env) >> 20;
	pool_init(&dht->ranges, arena, sizeof(struct dht_range), cfg->ranges_max + 1);
	pool_init(&dht->writes, arena, sizeof(struct dht_write), cfg->writes_max);
	dht->cached = arena_alloc(arena, cfg->cache_max * sizeof(*dht->cached));
	dht->record = arena_alloc(arena, PAGE_RECORD_MAX);
	dht->stored = arena_alloc(arena, PAGE_RECORD_MAX);
	heap_init(&dht->heap, arena, cfg->heap_bytes, cfg->discard);
	dht_legs_setup(dht, arena);
	repair_init(dht, arena);
	pins_init(dht, arena);
	line_init(dht, arena);
	hints_init(dht, arena);
	groups_init(dht, arena);
	return dht;
}

void dht_start(struct dht *dht)
{
	repair_start(dht);
	pins_start(dht);
}

/* Why an operation cannot even begin; told later, like every end. */
static bool task_stillborn(struct dht_task *task)
{
	struct dht *dht = task->dht;

	xassert(task->used);
	if (ring_replicas(dht->ring) && ring_complete(dht->ring))
		return false;
	task->dead = true;
	task->status = -EAGAIN;
	env_timer_set(dht->env, &task->timer, 0);
	return true;
}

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

/* Who is told of the end of a page can always begin the next one: what it is told does not count. */
static struct dht_range *range_new(struct dht *dht)
{
	return dht->ranges.used - dht->telling < dht->cfg.ranges_max ? pool_get(&dht->ranges) :
								       NULL;
}

int dht_op_begin(struct dht *dht, struct dht_op *op, enum dht_slots slots)
{
	struct dht_task *task;
	int err = op_check(op);

	if (err)
		return err;
	task = dht_task_get(dht, slots);
	if (!task)
		return -ENOBUFS;
	op->len = 0;
	op->count = 0;
	op->more = false;
	op->resume = bytes_of(NULL, 0);
	op->version = (struct dht_version){ 0 };
	if (op->kind == DHT_RANGE) {
		if (!op->limit || op->limit > DHT_PAGE_ITEMS_MAX)
			op->limit = DHT_PAGE_ITEMS_MAX;
		task->range = range_new(dht);
		if (!task->range) {
			dht->count.ops_refused++;
			dht_task_put(task);
			return -ENOBUFS;
		}
	}
	dht->count.ops++;
	task->op = op;
	op->state = task;
	task->deadline_ns = env_now(dht->env) + (op->timeout_ns ? op->timeout_ns : dht->cfg.op_ns);
	if (task_stillborn(task))
		return 0;
	dht_leg_init(task, ring_replicas(dht->ring));
	xassert(task->replicas);
	if (op->kind == DHT_RANGE)
		dht_range_begin(task);
	else if (!hot_read_begin(task))
		dht_read_begin(task);
	return 0;
}

int dht_op_start(struct dht *dht, struct dht_op *op)
{
	int err = op_check(op);

	if (err || (!hot_takes_precedence(dht) && group_join(dht, op)))
		return err;
	err = dht_op_begin(dht, op, DHT_SLOTS_CLIENTS);
	if (err == -ENOBUFS && op->kind == DHT_GET && op->own)
		err = dht_op_begin(dht, op, DHT_SLOTS_OWN);
	return err;
}

static struct dht_task *task_find(struct dht *dht, const void *op, const void *lookup)
{
	xassert(!op != !lookup);
	for (uint32_t i = 0; i < dht->task_n; i++) {
		struct dht_task *task = &dht->task[i];

		if (task->used && task->op == op && task->lookup == lookup)
			return task;
	}
	return NULL;
}

void dht_op_stop(struct dht *dht, struct dht_op *op)
{
	struct dht_task *task = group_leave(dht, op) ? NULL : task_find(dht, op, NULL);
	struct dht_range *range;

	xassert(op);
	if (!task)
		return;
	range = task->range;
	if (range && range->busy)
		dht_op_stop(dht, &range->sub);
	dht_task_put(task);
	if (range)
		pool_put(&dht->ranges, range);
}

int dht_lookup_start(struct dht *dht, struct dht_lookup *lookup)
{
	struct dht_task *task;

	xassert(lookup->done);
	if (lookup->key.len > DHT_KEY_MAX)
		return -EMSGSIZE;
	task = dht_task_get(dht, DHT_SLOTS_CLIENTS);
	if (!task)
		return -ENOBUFS;
	task->lookup = lookup;
	lookup->state = task;
	lookup->n = 0;
	task->deadline_ns = env_now(dht->env) + DHT_LOOKUP_NS;
	if (task_stillborn(task))
		return 0;
	dht_leg_init(task, ring_replicas(dht->ring));
	dht_owners_begin(task);
	return 0;
}

void dht_lookup_stop(struct dht *dht, struct dht_lookup *lookup)
{
	struct dht_task *task = task_find(dht, NULL, lookup);

	xassert(lookup);
	if (task)
		dht_task_put(task);
}

void dht_doubt_set(struct dht *dht, void (*doubt)(void *ctx, struct bytes key), void *ctx)
{
	xassert(doubt);
	dht->doubt = doubt;
	dht->doubt_ctx = ctx;
}

bool dht_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	xassert(from && h);
	if (h->type >> 8 != WIRE_DHT_READ >> 8)
		return false;
	if (!dht_replica_recv(dht, from, h) && !repair_recv(dht, from, h) &&
	    !dht_leg_recv(dht, from, h) && !group_recv(dht, from, h) && !hints_recv(dht, from, h))
		dht->count.strange++;
	return true;
}

const struct ring_arc *dht_arc(const struct dht *dht)
{
	return ring_arc(dht->ring);
}

struct heap *dht_heap(struct dht *dht)
{
	return &dht->heap;
}

const struct dht_counters *dht_counters(const struct dht *dht)
{
	xassert(dht);
	return &dht->count;
}
