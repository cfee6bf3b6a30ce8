// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/redis_priv.h>

#define KIB 1024UL

/**
 * struct class_limits - a size class
 * @slots: transactions that run at once; 0: limits.works_max
 * @items: arguments of a batch, or items that it reads
 * @bytes: of the arguments of a batch, or of one value that it reads
 * @memory: of the transaction while it has more to read
 */
struct class_limits {
	uint32_t slots;
	uint64_t items;
	size_t bytes;
	size_t memory;
};

static const struct class_limits limits[CLASSES] = {
	[CLASS_SMALL] = { 0, 128, 16 * KIB, 256 * KIB },
	[CLASS_MEDIUM] = { 32, 4096, 512 * KIB, 2048 * KIB },
	[CLASS_LARGE] = { 8, 65536, SIZE_MAX, WORK_MEM_SMALL },
	[CLASS_LONG] = { 4, UINT64_MAX, SIZE_MAX, WORK_MEM_SMALL },
	[CLASS_HUGE] = { 2, UINT64_MAX, SIZE_MAX, SIZE_MAX },
};

void classes_init(struct redis *r)
{
	for (int i = 0; i < CLASSES; i++)
		budget_init(&r->classes.slots[i], r->config.env,
			    limits[i].slots ?: r->config.limits.works_max,
			    i == CLASS_SMALL ? &r->counters.works_full : &r->counters.large_waited);
}

void classes_note_end(struct redis *r, int status)
{
	struct size_classes *c = &r->classes;
	uint64_t now = env_now(r->config.env);

	if (!status)
		c->succeeded_ns = now;
	if (!status || status == -EHOSTUNREACH || status == -ETIMEDOUT)
		c->outage = now >= c->succeeded_ns + WORK_NS / 2;
}

void class_need(struct work *w, enum size_class class)
{
	if (w->class.needed < class)
		w->class.needed = class;
}

static void need_size(struct work *w, uint64_t items, size_t bytes, size_t memory)
{
	for (const struct class_limits *l = &limits[w->class.needed];
	     items > l->items || bytes > l->bytes || memory > l->memory; l++)
		w->class.needed++;
}

void class_need_batch(struct work *w, uint32_t args, size_t bytes)
{
	w->class.batches++;
	need_size(w, args, bytes, 0);
}

void class_need_value(struct work *w, size_t len)
{
	need_size(w, 0, len, 0);
}

static uint32_t batches_running(const struct work *w)
{
	return w->class.batches < w->cmds_n ? w->class.batches : w->cmds_n;
}

void class_need_reads(struct work *w)
{
	const struct work_class *c = &w->class;
	uint32_t n = batches_running(w);
	uint64_t ranged = c->ranged > c->expected ? c->ranged : c->expected;

	need_size(w, (w->items_n + ranged) / n, 0, w->mem_used / n);
}

static void slot_granted(void *ctx)
{
	struct work *w = ctx;
	uint64_t waited = env_now(w->r->config.env) - w->queued_ns;

	w->retry.deadline_ns += waited;
	/* Otherwise a long queue would time out a few at a time. */
	if (w->r->classes.outage && waited >= WORK_NS / 2)
		work_end(w, -EHOSTUNREACH);
	else
		work_attempt(w);
}

/* Return: false if it waits. */
static bool slot_take(struct work *w)
{
	struct work_class *c = &w->class;

	budget_return(&c->slot);
	c->now = c->needed;
	c->slot.granted = slot_granted;
	c->slot.ctx = w;
	return budget_take(&w->r->classes.slots[c->now], &c->slot, 1);
}

bool class_reach(struct work *w)
{
	const struct work_class *c = &w->class;

	if ((c->slot.budget && c->now == c->needed) || w->cmd[0]->def->flags & CMD_INTERNAL)
		return true;
	return budget_available(&w->r->classes.slots[c->needed], 1) && slot_take(w);
}

bool class_allows_effort(struct work *w)
{
	if (w->class.now != CLASS_SMALL ||
	    w->exec.effort <= CLASS_SMALL_EFFORT * batches_running(w))
		return true;
	class_need(w, CLASS_MEDIUM);
	return class_reach(w);
}

/* Ordinary commands on collections replace several pages, so shorter commits stay in their class. */
bool class_allows_commit(struct work *w, size_t bytes)
{
	if (bytes > (size_t)DHT_INLINE_MAX * batches_running(w))
		class_need_value(w, bytes / batches_running(w));
	return class_reach(w);
}

void class_enter(struct work *w)
{
	if (class_reach(w)) {
		work_attempt(w);
		return;
	}
	w->r->counters.scripts_waited += w->sliced;
	slices_end(w);
	work_clear(w);
	txn_retry_end(&w->retry);
	w->queued_ns = env_now(w->r->config.env);
	slot_take(w);
}
