// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Which commands share a transaction, and when it starts.
 *
 * A client submits its consecutive commands as one batch, and has one batch in flight, so they
 * take effect in the order sent. A transaction reserves the keys that its commands are declared
 * to write. A batch that writes a reserved key waits for that transaction, and the batches that
 * waited together share the next one: a hot key costs one commit for many commands.
 *
 * EXEC also reserves the keys that it watches, so that a write which arrives later does not fail it.
 *
 * Reservations only avoid conflicts within this node. Correctness does not depend on them.
 */
#include <frontends/redis/redis_priv.h>

/* A batch that has waited for this many different keys starts without its reservations. */
#define BATCH_WAITS_MAX 4
/* A script counts as this many commands. */
#define SCRIPT_WEIGHT	8
/* See batches_linger(). */
#define LINGER_ITEMS	16
#define LINGER_MAX_NS	(4 * ENV_MS)

/* A key, known by its hash, that a transaction of this node is going to write. */
struct reservation {
	struct index_node node;
	struct reservation *next;
	struct work *work;
};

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

static struct work *holder_of(const struct redis *r, uint64_t hash)
{
	struct index_node *node = index_find(&r->reserved, hash, NULL);

	return node ? caa_container_of(node, struct reservation, node)->work : NULL;
}

bool work_reserves(const struct work *w, struct bytes stored_key)
{
	struct bytes key;
	uint8_t db;

	return db_key_split(stored_key, &db, &key) &&
	       holder_of(w->r, cmd_hash(w->r, key) + db) == w;
}

/**
 * struct conflict - the transactions that have reserved keys of a batch
 * @running: one that has started, and that the batch has to wait for
 * @open: one that has not started, and that the batch may join
 * @hash: of the key that was found last
 */
struct conflict {
	struct work *running;
	struct work *open;
	uint64_t hash;
};

static void conflict_at(const struct cmd *cmd, uint64_t hash, bool writes, struct conflict *found)
{
	struct work *w = holder_of(cmd->r, hash);

	if (!w || w == found->open || !(writes || (w->woken && !cmd->waits)))
		return;
	found->hash = hash;
	if (writes && w->open && !found->open)
		found->open = w;
	else
		found->running = w;
}

static void conflict_find(struct cmd *cmd, struct conflict *found)
{
	uint64_t kind = found->running ? 0 : undeclared_hash(cmd);
	bool writes = takes_turn(cmd);
	struct cmd *sub;
	struct bytes key;

	if (kind)
		conflict_at(cmd, kind, true, found);
	/* A read waits only for woken clients: Redis serves them before the next command. */
	if (!writes && !cmd->r->works_woken && cmd->queue.next == &cmd->queue)
		return;
	for (uint32_t i = 0; !found->running && cmd_key(cmd, i, &key); i++)
		conflict_at(cmd, key_hash(cmd, i, key), writes, found);
	cds_list_for_each_entry(sub, &cmd->queue, node)
		conflict_find(sub, found);
}

static void reserve_hash(struct work *w, uint64_t hash)
{
	struct reservation *res =
		holder_of(w->r, hash) ? NULL : work_mem(w, &w->batch.reserved, sizeof(*res));

	if (!res)
		return;
	*res = (struct reservation){ .next = w->reservations, .work = w };
	w->reservations = res;
	w->reservations_n++;
	index_add(&w->r->reserved, &res->node, hash);
}

static void reserve(struct work *w, struct cmd *cmd)
{
	uint64_t kind = undeclared_hash(cmd);
	struct cmd *sub;
	struct bytes key;

	if (kind) {
		w->batch.by_kind = w->batch.writes = true;
		reserve_hash(w, kind);
	}
	cds_list_for_each_entry(sub, &cmd->queue, node)
		reserve(w, sub);
	for (uint32_t i = 0; i < cmd->watches_n; i++)
		reserve_hash(w, cmd->watch[i].hash);
	if (!takes_turn(cmd))
		return;
	w->batch.adds |= !!(cmd->def->flags & (CMD_ADDS | CMD_SCRIPT));
	for (uint32_t i = 0; cmd_key(cmd, i, &key); i++) {
		w->batch.writes |= !!(cmd->def->flags & CMD_WRITE);
		reserve_hash(w, key_hash(cmd, i, key));
	}
}

/* The batches that waited for a transaction return to the backlog. Return: how many. */
static uint32_t waiting_return(struct work *w)
{
	const struct cmd *batch;
	uint32_t n = 0;

	cds_list_for_each_entry(batch, &w->waiting, wait)
		n++;
	w->r->works_woken -= w->woken;
	w->woken = false;
	cds_list_splice(&w->waiting, w->r->backlog.prev);
	CDS_INIT_LIST_HEAD(&w->waiting);
	return n;
}

static void linger_end(void *ctx)
{
	struct work *w = ctx;
	struct redis *r = w->r;

	batches_plug(r);
	work_give_up(w);
	batches_unplug(r);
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
	uint32_t waiting = waiting_return(w), clients = 0;

	for (uint32_t i = 0; i < n; i++)
		clients += w->cmd[i] && !w->cmd[i]->next;
	if (!waiting && (clients < 2 || !ns))
		return false;
	w->awaited = waiting + clients;
	work_clear(w);
	txn_retry_end(&w->retry);
	txn_retry_after(&w->retry, ns < LINGER_MAX_NS ? ns : LINGER_MAX_NS, linger_end);
	return true;
}

void batches_release(struct work *w)
{
	struct redis *r = w->r;
	struct reservation *res;

	while ((res = w->reservations)) {
		w->reservations = res->next;
		index_del(&r->reserved, &res->node);
	}
	r->merging.batches -= w->class.batches;
	work_mem_free(w, &w->batch.reserved);
	waiting_return(w);
}

/* Reads of its keys wait for a transaction that serves a blocked client. */
static void woken_note(struct work *w, const struct cmd *batch)
{
	if (batch->block && !w->woken) {
		w->woken = true;
		w->r->works_woken++;
	}
}

/* Blocked clients come directly after the batch that feeds them, and before later requests. */
static void consumers_invite(struct redis *r, const struct cmd *batch)
{
	CDS_LIST_HEAD(woken);

	for (const struct cmd *cmd = batch; cmd; cmd = cmd->next)
		blocks_anticipate(cmd, &woken);
	cds_list_splice(&woken, &r->backlog);
}

/* Add a batch to a transaction that has not started. Return: false if it does not fit. */
static bool batch_join(struct work *w, struct cmd *batch)
{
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
	w->r->merging.batches++;
	w->batch.size = size;
	for (struct cmd *cmd = batch; cmd; cmd = cmd->next) {
		w->r->counters.combined += w->batch.cmds_all > 0;
		w->cmd[w->batch.cmds_all++] = cmd;
		reserve(w, cmd);
	}
	woken_note(w, batch);
	if (w->r->blocks.by_key.n && cmd_shares(batch))
		consumers_invite(w->r, batch);
	return true;
}

static void batch_wait(struct cmd *batch, struct work *w, uint64_t hash)
{
	batch->waits += batch->wait_hash != hash;
	batch->wait_hash = hash;
	cds_list_add_tail(&batch->wait, &w->waiting);
	if (w->batch.cmds_all)
		return;
	woken_note(w, batch);
	if (w->awaited && !--w->awaited)
		txn_retry_after(&w->retry, 0, linger_end);
}

/* Return: false if no open transaction for the same owners takes the batch. */
static bool batch_merge(struct cmd *batch, uint64_t owners, struct cds_list_head *opened)
{
	struct work *w = owners ? merge_find(batch->r, owners) : NULL;

	if (!w || !batch_join(w, batch))
		return false;
	batch->r->counters.batches_merged++;
	if (w->reservations_n >= MERGE_KEYS) {
		cds_list_del(&w->turn);
		cds_list_add_tail(&w->turn, opened);
	}
	return true;
}

/* Return: false if there is no memory for a transaction. */
static bool batch_place(struct redis *r, struct cmd *batch, struct cds_list_head *opened)
{
	struct conflict found = { 0 };
	uint64_t owners;
	struct work *w;

	for (struct cmd *cmd = batch; cmd && r->reserved.n && !found.running; cmd = cmd->next)
		conflict_find(cmd, &found);
	if (!found.running && found.open && batch_join(found.open, batch))
		return true;
	w = found.running ? found.running : found.open;
	if (w && batch->waits < BATCH_WAITS_MAX) {
		batch_wait(batch, w, found.hash);
		return true;
	}
	owners = w ? 0 : merge_owners(batch);
	if (batch_merge(batch, owners, opened))
		return true;
	w = work_new(r);
	if (!w || !batch_join(w, batch)) {
		if (w)
			work_give_up(w);
		return false;
	}
	w->open = true;
	if (owners)
		merge_open(w, owners);
	else
		cds_list_add_tail(&w->turn, opened);
	return true;
}

static bool backlog_place(struct redis *r, struct cds_list_head *opened)
{
	while (!cds_list_empty(&r->backlog)) {
		struct cmd *batch = cds_list_first_entry(&r->backlog, struct cmd, wait);

		cds_list_del(&batch->wait);
		if (!batch_place(r, batch, opened)) {
			cds_list_add(&batch->wait, &r->backlog);
			break;
		}
	}
	return !cds_list_empty(opened);
}

void batches_plug(struct redis *r)
{
	r->plugged++;
}

void batches_start(struct cds_list_head *works)
{
	while (!cds_list_empty(works)) {
		struct work *w = cds_list_first_entry(works, struct work, turn);

		cds_list_del_init(&w->turn);
		w->open = false;
		throttle_enter(w);
	}
}

void batches_unplug(struct redis *r)
{
	CDS_LIST_HEAD(opened);

	/* A transaction may end before work_start() returns, which submits further batches. */
	while (r->plugged == 1 && backlog_place(r, &opened))
		batches_start(&opened);
	r->plugged--;
}

void work_submit(struct cmd *batch)
{
	struct redis *r = batch->r;

	batch->waits = 0;
	batches_plug(r);
	cds_list_add_tail(&batch->wait, &r->backlog);
	batches_unplug(r);
}

void batches_resubmit(struct work *w)
{
	struct redis *r = w->r;

	r->counters.batches_resubmitted++;
	batches_plug(r);
	for (uint32_t i = 0; i < w->batch.cmds_all; i++) {
		if (!i || !w->cmd[i - 1]->next)
			work_submit(w->cmd[i]);
	}
	w->batch.cmds_all = 0;
	work_give_up(w);
	batches_unplug(r);
}

void batches_free(struct redis *r)
{
	struct cmd *batch, *tmp;

	cds_list_for_each_entry_safe(batch, tmp, &r->backlog, wait) {
		for (struct cmd *cmd = batch, *next; cmd; cmd = next) {
			next = cmd->next;
			cmd_free(cmd);
		}
	}
	index_clear(&r->reserved);
}
