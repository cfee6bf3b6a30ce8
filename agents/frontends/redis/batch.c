// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Batches of commands as requests of the runner (kv/runner/combine.h): their keys, and which of them fit into
 * one transaction. A client has one batch in flight, so its commands take effect in the order sent.
 */
#include <frontends/redis/redis_priv.h>

#include <common/base/minmax.h>
#include <frontends/redis/sched/forward.h>

/* A batch that has waited for this many different keys starts without its reservations. */
#define BATCH_WAITS_MAX 4
/* A script counts as this many commands. */
#define SCRIPT_WEIGHT	8
/* See batches_linger(). */
#define LINGER_ITEMS	16
#define LINGER_MAX_NS	(4 * ENV_MS)
/* A longer command is not merged by its owners, because the others would wait for its values. */
#define MERGE_BYTES_MAX 4096
/* With fewer keys, the key lists in the votes cost more than is saved. */
#define MERGE_KEYS_MIN	8

static struct cmd *batch_of(struct kv_request *request)
{
	return caa_container_of(request, struct cmd, request);
}

static struct work *work_of(struct kv_job *job)
{
	return caa_container_of(job, struct work, job);
}

bool cmd_shares(const struct cmd *cmd)
{
	const struct cmd *sub;

	cds_list_for_each_entry(sub, &cmd->queue, node) {
		if (!cmd_shares(sub))
			return false;
	}
	return !(cmd->def->flags & CMD_LOOSE) &&
	       (!(cmd->def->flags & CMD_BARRIER) || cmd->def->exec == cmd_exec);
}

void batch_size_add(struct batch_size *size, const struct cmd *cmd)
{
	const struct cmd *sub;

	size->cmds += cmd->def->flags & CMD_SCRIPT ? SCRIPT_WEIGHT : 1;
	size->args += cmd->argc;
	size->bytes += cmd->bytes;
	cds_list_for_each_entry(sub, &cmd->queue, node)
		batch_size_add(size, sub);
}

bool batch_size_fits(const struct batch_size *size)
{
	return size->cmds <= WORK_CMDS_MAX && size->args <= WORK_ARGS_MAX &&
	       size->bytes <= WORK_ARG_BYTES_MAX;
}

/* Of key @i of the command. */
static uint64_t key_hash(struct cmd *cmd, uint32_t i, struct bytes key)
{
	if (!i && !cmd->key_hash)
		cmd->key_hash = cmd_hash(cmd->r, key);
	return (i ? cmd_hash(cmd->r, key) : cmd->key_hash) + cmd->db;
}

/* A command that may block takes its turn like a write, so that it misses none that arrives later. */
static bool takes_turn(const struct cmd *cmd)
{
	return cmd->def->flags & CMD_WRITE || (cmd->def->flags & CMD_BLOCKS && !cmd->block);
}

bool work_reserves(const struct work *w, struct bytes stored_key)
{
	struct bytes key;
	uint8_t db;

	return db_key_split(stored_key, &db, &key) &&
	       combine_holder(&w->r->combiner, cmd_hash(w->r, key) + db) == &w->job;
}

/* EXEC also reserves the keys that it watches, so that a write which arrives later does not fail it. */
static void cmd_declare(struct cmd *cmd, struct key_visit *visit)
{
	enum key_use use = takes_turn(cmd) ? KEY_WRITE : KEY_READ;
	uint64_t kind = undeclared_hash(cmd);
	struct cmd *sub;
	struct bytes key;
	uint32_t keys = 0;

	if (kind)
		combine_declare(visit, kind, KEY_WRITE);
	cds_list_for_each_entry(sub, &cmd->queue, node)
		cmd_declare(sub, visit);
	for (const struct watch *watch = cmd->watch; watch; watch = watch->next)
		combine_declare(visit, watch->index.hash, KEY_WATCH);
	for (bool more = use == KEY_WRITE || visit->wants_reads; more && cmd_key(cmd, keys, &key);
	     keys++)
		more = combine_declare(visit, key_hash(cmd, keys, key), use);
	if (visit->reserver && (kind || use == KEY_WRITE)) {
		struct work_batch *b = &work_of(visit->reserver)->batch;

		b->by_kind |= kind != 0;
		b->writes |= kind || (keys && cmd->def->flags & CMD_WRITE);
		b->adds |= use == KEY_WRITE && cmd->def->flags & (CMD_ADDS | CMD_SCRIPT);
	}
}

static void batch_keys(struct kv_request *request, struct key_visit *visit)
{
	for (struct cmd *cmd = batch_of(request); cmd && !visit->started; cmd = cmd->next)
		cmd_declare(cmd, visit);
}

/* Blocked clients come directly after the batch that feeds them, and before later requests. */
static void consumers_invite(struct redis *r, const struct cmd *batch)
{
	struct cmd *consumer;
	CDS_LIST_HEAD(woken);

	for (const struct cmd *cmd = batch; cmd; cmd = cmd->next)
		blocks_anticipate(cmd, &woken);
	cds_list_for_each_entry_reverse(consumer, &woken, wait)
	{
		consumer->request.before_reads = true;
		combine_submit_next(&r->combiner, &consumer->request);
	}
}

static bool batch_join(struct kv_job *job, struct kv_request *request)
{
	struct cmd *batch = batch_of(request);
	struct work *w = work_of(job);
	struct batch_size size = w->batch.size;
	uint32_t n = w->batch.cmds_all;

	for (const struct cmd *cmd = batch; cmd; cmd = cmd->next, n++)
		batch_size_add(&size, cmd);
	if (w->batch.cmds_all &&
	    !(batch_size_fits(&size) && cmd_shares(batch) && cmd_shares(w->cmd[0])))
		return false;
	if (n > w->cmds_cap) {
		struct cmd **grown = realloc(w->cmd, 2 * (size_t)n * sizeof(struct cmd *));

		if (!grown)
			return false;
		w->cmd = grown;
		w->cmds_cap = 2 * n;
	}
	class_need_batch(w, size.args - w->batch.size.args, size.bytes - w->batch.size.bytes);
	w->batch.size = size;
	for (struct cmd *cmd = batch; cmd; cmd = cmd->next) {
		w->r->counters.combined += w->batch.cmds_all > 0;
		w->cmd[w->batch.cmds_all++] = cmd;
	}
	if (w->r->blocks.by_key.n && cmd_shares(batch))
		consumers_invite(w->r, batch);
	return true;
}

static struct kv_job *batch_open(struct kv_request *request)
{
	struct work *w = work_new(batch_of(request)->r);

	if (w && batch_join(&w->job, request))
		return &w->job;
	if (w)
		work_give_up(w);
	return NULL;
}

static struct kv_reservation *batch_reservation(struct kv_job *job)
{
	struct work *w = work_of(job);

	return work_mem(w, &w->batch.reserved, sizeof(struct kv_reservation));
}

/* The keys of a batch. */
struct key_range {
	struct bytes low;
	struct bytes high;
	uint32_t n;
	uint8_t db;
};

/* Return: false unless the command only replaces strings in the database of @keys. */
static bool keys_add(struct key_range *keys, const struct cmd *cmd)
{
	const struct cmd *sub;
	struct bytes key;

	if (cmd->def->exec == cmd_exec && !cmd->watch) {
		cds_list_for_each_entry(sub, &cmd->queue, node) {
			if (!keys_add(keys, sub))
				return false;
		}
		return true;
	}
	if (!(cmd->def->flags & CMD_REPLACES) || cmd->bytes > MERGE_BYTES_MAX ||
	    cmd->db != keys->db)
		return false;
	for (uint32_t i = 0; cmd_key(cmd, i, &key); i++) {
		if (!keys->n || bytes_cmp(key, keys->low) < 0)
			keys->low = key;
		if (!keys->n++ || bytes_cmp(key, keys->high) > 0)
			keys->high = key;
	}
	return true;
}

/* Only pipelines of SETs share a transaction without a common key. */
static uint64_t batch_owners(struct kv_request *request)
{
	const struct cmd *batch = batch_of(request);
	uint8_t low[DHT_KEY_MAX], high[DHT_KEY_MAX];
	struct key_range keys = { .db = batch->db };
	const struct redis *r = batch->r;

	for (const struct cmd *cmd = batch; cmd; cmd = cmd->next) {
		if (!keys_add(&keys, cmd) || keys.n >= MERGE_KEYS)
			return 0;
	}
	if (keys.n < MERGE_KEYS_MIN || keys.low.len > DB_KEY_MAX || keys.high.len > DB_KEY_MAX)
		return 0;
	return dht_owners_mark(r->config.dht, db_key(keys.db, keys.low, low),
			       db_key(keys.db, keys.high, high));
}

static void batch_start(struct kv_job *job)
{
	struct work *w = work_of(job);

	admit_user(&w->ticket, w->cmd[0]->share);
	throttle_enter(w);
}

void batches_init(struct redis *r)
{
	static const struct combine_ops ops = {
		.keys = batch_keys,
		.open = batch_open,
		.join = batch_join,
		.reservation = batch_reservation,
		.owners = batch_owners,
		.start = batch_start,
		.waits_max = BATCH_WAITS_MAX,
	};

	combine_init(&r->combiner, r->config.env, &ops, r->reserved, RESERVED_BUCKETS);
	r->combiner.merged = &r->counters.batches_merged;
	r->contention = txns_contention(r->config.txns);
}

static void linger_end(void *ctx)
{
	struct work *w = ctx;
	struct combiner *c = &w->r->combiner;

	combine_plug(c);
	work_give_up(w);
	combine_unplug(c);
}

/*
 * After one event-loop iteration this node's replica has the decision, and the next transaction
 * needs no read request. One of many items also has a high fixed cost, so its successor waits for
 * the next commands of the same clients, for at most half of the time that it took.
 */
bool batches_linger(struct work *w, uint32_t n)
{
	struct env *env = w->r->config.env;
	uint64_t ns = w->items_n < LINGER_ITEMS ? 0 : (env_now(env) - w->attempt.started_ns) / 2;
	uint32_t clients = 0;

	ns = max_u64(min_u64(ns, LINGER_MAX_NS), forwarding_linger_ns(w));
	for (uint32_t i = 0; i < n; i++)
		clients += w->cmd[i] && !w->cmd[i]->next;
	if (cds_list_empty(&w->job.waiting) && (clients < 2 || !ns))
		return false;
	work_clear(w);
	combine_linger(&w->job, clients, ns, linger_end);
	return true;
}

void work_submit(struct cmd *batch)
{
	/* Redis serves a woken client before the next command. */
	batch->request.before_reads = batch->block;
	combine_submit(&batch->r->combiner, &batch->request);
}

void batches_resubmit(struct work *w)
{
	struct redis *r = w->r;

	r->counters.batches_resubmitted++;
	combine_plug(&r->combiner);
	for (uint32_t i = 0; i < w->batch.cmds_all; i++) {
		if (!i || !w->cmd[i - 1]->next)
			work_submit(w->cmd[i]);
	}
	w->batch.cmds_all = 0;
	work_give_up(w);
	combine_unplug(&r->combiner);
}

void batches_free(struct redis *r)
{
	struct cmd *batch, *tmp;

	cds_list_for_each_entry_safe(batch, tmp, &r->combiner.backlog, request.node) {
		for (struct cmd *cmd = batch, *next; cmd; cmd = next) {
			next = cmd->next;
			cmd_free(cmd);
		}
	}
	combine_exit(&r->combiner);
}
