// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Reading the chunks of a large value (chunk.h), after its head.
 *
 * Each chunk is a linearisable read that begins after that of the head. A chunk that is not newer than the
 * head therefore belongs to its value. After a newer one the reader starts again, and guards the key so that
 * further writers wait.
 */
#include <kv/api/chunk.h>
#include <kv/coordinator/read/dht_priv.h>
#include <kv/api/guard.h>

#include <common/base/crc32c.h>

/* Chunks of one value that are read at once. */
#define GATHER_READS	8
/* Pause while no read slot or no memory is free. */
#define GATHER_PAUSE_NS (2 * ENV_MS)
/* Each chunk extends the deadline of the operation by this much. */
#define GATHER_CHUNK_NS (20 * ENV_MS)

/**
 * struct chunk_read - a read of one chunk
 * @op: the read
 * @gather: the value that it is for
 * @busy: in flight
 * @index: number of the chunk
 * @key: memory of the key
 */
struct chunk_read {
	struct dht_op op;
	struct dht_gather *gather;
	bool busy;
	uint16_t index;
	uint8_t key[DHT_CHUNK_KEY_LEN];
};

/**
 * struct dht_gather - a large value that is being read; lies in the buffer of its task
 * @task: the operation; its @best is the version that is collected
 * @len: length of the value
 * @partial: see dht_head_partial()
 * @sum: likewise
 * @next: first chunk that has not been requested
 * @present: chunks copied to the task's @large
 * @pause: retries when slots or memory were short
 * @read: reads
 */
struct dht_gather {
	struct dht_task *task;
	uint32_t len;
	bool partial;
	uint32_t sum;
	uint16_t next;
	uint16_t present;
	struct env_timer pause;
	struct chunk_read read[GATHER_READS];
};

_Static_assert(sizeof(struct dht_gather) <= DHT_INLINE_MAX, "fits into the buffer of a task");

static void gather_more(void *ctx);

void dht_gather_stop(struct dht_task *task)
{
	struct dht_gather *g = task->gather;

	for (uint32_t i = 0; i < GATHER_READS; i++) {
		if (g->read[i].busy)
			dht_op_stop(task->dht, &g->read[i].op);
	}
	env_timer_cancel(task->dht->env, &g->pause);
	task->gather = NULL;
}

static void guard_list(void *ctx, struct dht_guard_list *list)
{
	const struct dht_op *op = ctx;

	dht_guard_key(list, op->key);
}

/* The guard is slightly younger than the reader, which may be a writer and may have other guards. */
static void gather_restart(struct dht_task *task)
{
	const struct dht_loser loser = { .age = task->op->age + 1 + task->slot,
					 .bytes = task->gather->len,
					 .list = guard_list,
					 .ctx = task->op };

	task->dht->count.chunk_restarts++;
	dht_gather_stop(task);
	heap_free(&task->dht->heap, task->large);
	task->large = NULL;
	task->missed = task->best;
	task->best = (struct dht_version){ 0 };
	dht_guard_lost(task->dht, &task->guard, &loser);
	dht_read_begin(task);
}

static void gather_damaged(struct dht_task *task)
{
	task->dht->count.chunks_missing++;
	dht_task_end(task, -EIO);
}

static bool chunk_belongs(const struct chunk_read *r, struct bytes *data)
{
	const struct dht_gather *g = r->gather;
	int cmp = dht_version_cmp(&r->op.version, &g->task->best);

	return !r->op.status && dht_chunk_parse(r->op.value, r->index, data) &&
	       data->len == dht_chunk_len(g->len, r->index) &&
	       (!cmp || (cmp < 0 && g->partial) || MUTANT(dht_chunks_mixed));
}

static void chunk_done(struct dht_op *op)
{
	struct chunk_read *r = op->ctx;
	struct dht_gather *g = r->gather;
	struct dht_task *task = g->task;
	struct bytes data;

	r->busy = false;
	if (op->status && op->status != -ENOENT) {
		dht_task_end(task, op->status);
	} else if (chunk_belongs(r, &data)) {
		memcpy(task->large + r->index * DHT_CHUNK_LEN, data.data, data.len);
		g->present++;
		/* Distant or lagging replicas take longer. The default time counts from the last chunk. */
		if (!task->op->timeout_ns && !task->missed.counter)
			task->deadline_ns = max_u64(task->deadline_ns,
						    env_now(task->dht->env) + task->dht->cfg.op_ns);
		gather_more(g);
	} else if (dht_version_cmp(&task->missed, &task->best)) {
		gather_restart(task);
	} else {
		/* A writer would have changed the head too. */
		gather_damaged(task);
	}
}

static void gather_end(struct dht_gather *g)
{
	struct dht_task *task = g->task;

	if (g->partial && crc32c(0, task->large, g->len) != g->sum) {
		gather_damaged(task);
		return;
	}
	task->op->version = task->best;
	task->op->value = bytes_of(task->large, g->len);
	task->op->len = g->len;
	dht_task_end(task, 0);
}

static void chunk_start(struct dht_gather *g, struct chunk_read *r)
{
	struct dht_task *task = g->task;
	uint64_t now = env_now(task->dht->env);

	*r = (struct chunk_read){ .gather = g, .index = g->next };
	r->op = (struct dht_op){ .done = chunk_done, .ctx = r, .kind = DHT_GET };
	r->op.key = dht_chunk_key(task->op->key, r->index, r->key);
	r->op.at = task->op->at;
	r->op.timeout_ns = task->deadline_ns > now ? task->deadline_ns - now : 1;
	r->busy = !dht_op_begin(task->dht, &r->op, DHT_SLOTS_CHUNKS);
	g->next += r->busy;
}

static void gather_more(void *ctx)
{
	struct dht_gather *g = ctx;
	struct dht_task *task = g->task;
	uint16_t n = dht_chunks(g->len);
	bool busy = false;

	if (g->present == n) {
		gather_end(g);
		return;
	}
	if (!task->large)
		task->large = heap_alloc(&task->dht->heap, g->len);
	for (uint32_t i = 0; i < GATHER_READS; i++) {
		if (!g->read[i].busy && g->next < n && task->large)
			chunk_start(g, &g->read[i]);
		busy |= g->read[i].busy;
	}
	if (!busy)
		env_timer_set(task->dht->env, &g->pause, GATHER_PAUSE_NS);
}

/* The read of @task has found the head of a value of @len bytes. */
void dht_gather_begin(struct dht_task *task, uint32_t len)
{
	struct dht_gather *g = (struct dht_gather *)(void *)task->mem;
	uint32_t sum;
	bool partial = dht_head_partial(task->value, &sum);

	*g = (struct dht_gather){ .task = task, .len = len, .partial = partial, .sum = sum };
	g->pause = (struct env_timer){ .fire = gather_more, .ctx = g };
	task->gather = g;
	if (task->extended < dht_chunks(len)) {
		task->deadline_ns += (dht_chunks(len) - task->extended) * GATHER_CHUNK_NS;
		task->extended = dht_chunks(len);
	}
	for (uint32_t i = 0; i < task->replicas; i++) {
		dht_rpc_stop(&task->leg[i].rpc);
	}
	task->dht->count.large_reads++;
	dht_task_arm(task);
	gather_more(g);
}
