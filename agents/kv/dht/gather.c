// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Reading the chunks of a large value (chunk.h), after its head.
 *
 * Each chunk is a linearisable read. The result is complete when all chunks have the same version. A
 * chunk with a newer version shows that the value was replaced during the read, so that version is a
 * correct result too. The reader switches to it and does not return to the head, which the next writer
 * may already have locked.
 */
#include <kv/dht/chunk.h>
#include <kv/dht/dht_priv.h>

/* Chunks of one value that are read at once. */
#define GATHER_READS	8
/* Pause while no read slot or no memory is free. */
#define GATHER_PAUSE_NS (2 * ENV_MS)
/* Each chunk extends the deadline of the operation by this much. */
#define GATHER_CHUNK_NS (20 * ENV_MS)

enum chunk_state { CHUNK_MISSING, CHUNK_READING, CHUNK_PRESENT };

/**
 * struct chunk_read - a read of one chunk
 * @op: the read
 * @gather: the value that it is for
 * @busy: in flight
 * @index: number of the chunk
 * @wanted: version of the value when the read began
 * @key: memory of the key
 */
struct chunk_read {
	struct dht_op op;
	struct dht_gather *gather;
	bool busy;
	uint16_t index;
	struct dht_version wanted;
	uint8_t key[DHT_CHUNK_KEY_LEN];
};

/**
 * struct dht_gather - a large value that is being read; lies in the buffer of its task
 * @task: the operation; its @best is the version that is collected
 * @len: length of the value
 * @present: chunks copied to the task's @large
 * @pause: retries when slots or memory were short
 * @state: enum chunk_state of each chunk
 * @read: reads
 */
struct dht_gather {
	struct dht_task *task;
	uint32_t len;
	uint32_t present;
	struct env_timer pause;
	uint8_t state[DHT_CHUNKS_MAX];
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

static void buffer_free(struct dht_task *task)
{
	heap_free(&task->dht->heap, task->large);
	task->large = NULL;
}

static void gather_switch(struct dht_gather *g, const struct dht_version *version, uint32_t len)
{
	struct dht_task *task = g->task;

	task->dht->count.chunk_restarts++;
	task->best = *version;
	if (len != g->len) {
		buffer_free(task);
		task->large = heap_alloc(&task->dht->heap, len);
	}
	g->len = len;
	g->present = 0;
	for (uint32_t i = 0; i < DHT_CHUNKS_MAX; i++) {
		if (g->state[i] == CHUNK_PRESENT)
			g->state[i] = CHUNK_MISSING;
	}
}

/* The chunk was deleted: the value is gone or shorter, and only its head says which. */
static void gather_restart(struct dht_task *task)
{
	task->dht->count.chunk_restarts++;
	dht_gather_stop(task);
	buffer_free(task);
	task->best = (struct dht_version){ 0 };
	dht_read_begin(task);
}

static void chunk_done(struct dht_op *op)
{
	struct chunk_read *r = op->ctx;
	struct dht_gather *g = r->gather;
	struct dht_task *task = g->task;
	int cmp = dht_version_cmp(&op->version, &task->best);
	struct bytes data = { 0 };
	uint32_t len = op->status ? 0 : dht_chunk_parse(op->value, r->index, &data);

	r->busy = false;
	g->state[r->index] = CHUNK_MISSING;
	if (op->status && op->status != -ENOENT) {
		dht_task_end(task, op->status);
		return;
	}
	if (MUTANT(dht_chunks_mixed) && len == g->len)
		cmp = 0;
	/* The read began before the reader switched to this version. */
	if ((cmp < 0 || (!cmp && !len)) && dht_version_cmp(&r->wanted, &task->best)) {
		gather_more(g);
		return;
	}
	/* A tombstone may have been collected; only a second miss for the same head is no race. */
	if (!len && (cmp > 0 || dht_version_cmp(&task->missed, &task->best))) {
		task->missed = task->best;
		gather_restart(task);
		return;
	}
	if (!len || cmp < 0 || (!cmp && len != g->len)) {
		task->dht->count.chunks_missing++;
		dht_task_end(task, -EIO);
		return;
	}
	if (cmp > 0)
		gather_switch(g, &op->version, len);
	if (task->large) {
		memcpy(task->large + r->index * DHT_CHUNK_LEN, data.data, data.len);
		g->state[r->index] = CHUNK_PRESENT;
		g->present++;
	}
	gather_more(g);
}

static bool chunk_start(struct dht_gather *g, struct chunk_read *r, uint16_t index)
{
	struct dht_task *task = g->task;
	uint64_t now = env_now(task->dht->env);

	*r = (struct chunk_read){ .gather = g, .index = index, .wanted = task->best };
	r->op = (struct dht_op){ .done = chunk_done, .ctx = r, .kind = DHT_GET };
	r->op.key = dht_chunk_key(task->op->key, index, r->key);
	r->op.at = task->op->at;
	r->op.timeout_ns = task->deadline_ns > now ? task->deadline_ns - now : 1;
	r->busy = !dht_op_begin(task->dht, &r->op, DHT_SLOTS_CHUNKS);
	if (r->busy)
		g->state[index] = CHUNK_READING;
	return r->busy;
}

static void gather_more(void *ctx)
{
	struct dht_gather *g = ctx;
	struct dht_task *task = g->task;
	uint16_t n = dht_chunks(g->len), next = 0;
	bool busy = false;

	if (g->present == n) {
		task->op->version = task->best;
		task->op->value = bytes_of(task->large, g->len);
		task->op->len = g->len;
		dht_task_end(task, 0);
		return;
	}
	if (!task->large)
		task->large = heap_alloc(&task->dht->heap, g->len);
	for (uint32_t i = 0; i < GATHER_READS; i++) {
		while (next < n && g->state[next] != CHUNK_MISSING)
			next++;
		if (!g->read[i].busy && next < n && task->large)
			chunk_start(g, &g->read[i], next);
		busy |= g->read[i].busy;
	}
	if (!busy)
		env_timer_set(task->dht->env, &g->pause, GATHER_PAUSE_NS);
}

/* The read of @task has found the head of a value of @len bytes. */
void dht_gather_begin(struct dht_task *task, uint32_t len)
{
	struct dht_gather *g = (struct dht_gather *)(void *)task->mem;

	*g = (struct dht_gather){ .task = task, .len = len };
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
