// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Commands that wait for a write to one of their keys.
 *
 * A blocked command has a place in the queue of each key, with the version that it has seen. The
 * owners of the key notify this node of a newer version (api/watch.h), and the commands that have
 * not seen it run again, oldest first, as ordinary transactions. The commit therefore decides which
 * client gets an element, and a notification that is lost or repeated only costs time.
 */
#include <frontends/redis/call.h>

#include <common/base/bounds.h>
#include <common/base/mutant.h>
#include <common/base/size.h>
#include <frontends/redis/sched/forward.h>
#include <kv/api/watch.h>

/* Watches are renewed at this interval. */
#define BLOCK_RENEW_NS	   (DHT_WATCH_NS / 3)
/* One renewal in this many reads the key instead, which finds new owners. */
#define BLOCK_REREAD_EVERY 3
/* Watches that are renewed at a time. With more keys, the node opens a change stream. */
#define BLOCK_WATCHES_MAX  512
/* Commands of one queue that run at a time. */
#define BLOCK_WAKE_MAX	   64

struct block_arg {
	struct block_arg *next;
	uint32_t i;
	struct bytes value;
};

/* What a pass has requested; in its memory. @n is 0 until call_block(). */
struct block_request {
	uint32_t first;
	uint32_t n;
	uint64_t timeout_ms;
	struct block_arg *args;
};

/* A version of a key, and whether it is known not to exist in that version. */
struct key_state {
	struct dht_version version;
	bool absent;
};

/**
 * struct wait_queue - the commands that wait for a key
 * @index: in struct redis_blocks.by_key
 * @node: in struct redis_blocks.all
 * @touched: in struct redis_blocks.touched
 * @waiters: oldest first
 * @latest: newest state that this node knows of
 * @watched: the owners have been sent that version
 * @renewals: so far
 * @len: bytes of @key
 * @key: stored key
 */
struct wait_queue {
	struct index_node index;
	struct cds_list_head node;
	struct cds_list_head touched;
	struct cds_list_head waiters;
	struct key_state latest;
	bool watched;
	uint32_t renewals;
	size_t len;
	uint8_t key[] counted_by(len);
};

/**
 * struct waiter - the place of a command in a queue
 * @node: in struct wait_queue.waiters
 * @queue: the queue
 * @block: the command
 * @seen: state of the key when the command last ran
 * @woken_at: newest version that the queue knew of when the command was last woken
 */
struct waiter {
	struct cds_list_head node;
	struct wait_queue *queue;
	struct block *block;
	struct key_state seen;
	struct dht_version woken_at;
};

/**
 * struct block - a command that has blocked
 * @cmd: the command; while it is idle its reply is the one for a timeout
 * @timer: the timeout
 * @idle: it is in no transaction
 * @stays: it is no longer forwarded
 * @ended: it is to reply at once instead of blocking again
 * @error: with this error, if not NULL
 * @n: keys
 * @waiter: one for each
 */
struct block {
	struct cmd *cmd;
	struct env_timer timer;
	bool idle;
	bool stays;
	bool ended;
	const char *error;
	uint32_t n;
	struct waiter waiter[];
};

static struct block_request *request_of(struct call *c)
{
	if (!c->cmd->blocks) {
		c->cmd->blocks = work_mem(c->work, &c->work->pass, sizeof(*c->cmd->blocks));
		if (c->cmd->blocks)
			*c->cmd->blocks = (struct block_request){ 0 };
	}
	return c->cmd->blocks;
}

enum call_result call_block(struct call *c, uint32_t first, uint32_t n, uint64_t timeout_ms)
{
	struct block_request *req = c->nested ? NULL : request_of(c);

	xassert(c->cmd->def->flags & CMD_BLOCKS && first + n <= c->argc);
	if (req) {
		req->first = first;
		req->n = n;
		req->timeout_ms = timeout_ms;
	}
	return CALL_DONE;
}

void call_block_arg(struct call *c, uint32_t i, struct bytes value)
{
	struct block_request *req = c->nested ? NULL : request_of(c);
	struct block_arg *arg = req ? work_mem(c->work, &c->work->pass, sizeof(*arg)) : NULL;

	if (!arg || !work_copy(c->work, &c->work->pass, value, &arg->value))
		return;
	arg->i = i;
	arg->next = req->args;
	req->args = arg;
}

bool call_was_blocked(const struct call *c)
{
	return c->cmd->block;
}

static bool is_newer(const struct dht_version *a, const struct dht_version *b)
{
	return a->counter != b->counter ? a->counter > b->counter : a->writer > b->writer;
}

static struct wait_queue *queue_find(struct redis *r, struct bytes key)
{
	uint64_t hash = cmd_hash(r, key);
	struct index_node *node = NULL;

	while ((node = index_find(&r->blocks.by_key, hash, node))) {
		struct wait_queue *q = caa_container_of(node, struct wait_queue, index);

		if (bytes_eq(bytes_of(q->key, q->len), key))
			return q;
	}
	return NULL;
}

static struct wait_queue *queue_get(struct redis *r, struct bytes key)
{
	struct wait_queue *q = queue_find(r, key);

	if (q)
		return q;
	q = calloc(1, sizeof(*q) + key.len);
	if (!q)
		return NULL;
	q->len = key.len;
	memcpy(q->key, key.data, key.len);
	CDS_INIT_LIST_HEAD(&q->touched);
	CDS_INIT_LIST_HEAD(&q->waiters);
	cds_list_add_tail(&q->node, &r->blocks.all);
	index_add(&r->blocks.by_key, &q->index, cmd_hash(r, key));
	if (!env_timer_armed(&r->blocks.renew))
		env_timer_set(r->config.env, &r->blocks.renew, BLOCK_RENEW_NS);
	return q;
}

static void queue_touch(struct redis *r, struct wait_queue *q)
{
	if (cds_list_empty(&q->touched))
		cds_list_add_tail(&q->touched, &r->blocks.touched);
	if (!env_timer_armed(&r->blocks.serve))
		env_timer_set(r->config.env, &r->blocks.serve, 0);
}

static void queue_learn(struct redis *r, struct wait_queue *q, const struct key_state *state)
{
	if (is_newer(&q->latest.version, &state->version))
		return;
	if (is_newer(&state->version, &q->latest.version)) {
		q->latest = *state;
		q->watched = false;
	}
	q->latest.absent = q->latest.absent || state->absent;
	queue_touch(r, q);
}

/* The command replies now. */
static void block_finish(struct block *b)
{
	struct cmd *cmd = b->cmd;

	if (b->error) {
		cmd->reply.len = 0;
		if (b->error[0])
			resp_error(&cmd->reply, "%s", b->error);
	}
	client_cmd_ready(cmd);
}

void block_end(struct cmd *cmd, const char *error)
{
	cmd->block->ended = true;
	cmd->block->error = error;
	if (cmd->block->idle)
		block_finish(cmd->block);
}

static void block_timeout(void *ctx)
{
	struct block *b = ctx;

	block_end(b->cmd, b->error);
}

/* The user's permissions may have changed while it waited. Return: true if it is to run. */
static bool block_leave(struct block *b)
{
	struct cmd *cmd = b->cmd;
	const char *denied;

	if (b->error || cmd_rights_pending(cmd->client, cmd) || MUTANT(redis_never_wakes))
		return false;
	denied = cmd_denied(cmd->client, cmd);
	if (denied) {
		b->error = denied;
		env_timer_set(cmd->r->config.env, &b->timer, 0);
		return false;
	}
	for (uint32_t i = 0; i < b->n; i++)
		b->waiter[i].woken_at = b->waiter[i].queue->latest.version;
	b->idle = false;
	cmd->r->counters.wakeups++;
	return true;
}

static void block_wake(struct block *b)
{
	if (block_leave(b))
		work_submit(b->cmd);
}

/* The oldest idle command of a queue that takes elements, or NULL. */
static struct block *queue_consumer(struct wait_queue *q)
{
	struct waiter *waiter;
	uint32_t n = 0;

	cds_list_for_each_entry(waiter, &q->waiters, node) {
		if (n++ == BLOCK_WAKE_MAX)
			break;
		if (waiter->block->idle && waiter->block->cmd->def->flags & CMD_WRITE)
			return waiter->block;
	}
	return NULL;
}

/* NOLINTNEXTLINE(misc-no-recursion): the commands of EXEC have no queue. */
void blocks_anticipate(const struct cmd *cmd, struct cds_list_head *batches)
{
	uint32_t flags = cmd->def->flags;
	uint8_t room[DHT_KEY_MAX];
	const struct cmd *sub;
	struct bytes key;

	cds_list_for_each_entry(sub, &cmd->queue, node)
		blocks_anticipate(sub, batches);
	if (!(flags & CMD_ADDS) || flags & CMD_BLOCKS)
		return;
	for (uint32_t i = 0; cmd_key(cmd, i, &key); i++) {
		struct wait_queue *q = queue_find(cmd->r, db_key(cmd->db, key, room));
		struct block *b = q ? queue_consumer(q) : NULL;

		if (b && block_leave(b))
			cds_list_add_tail(&b->cmd->wait, batches);
	}
}

static void queue_serve(struct redis *r, struct wait_queue *q)
{
	uint32_t running = 0;
	struct waiter *waiter;
	bool idle = false;

	cds_list_for_each_entry(waiter, &q->waiters, node) {
		bool changed = is_newer(&q->latest.version, &waiter->seen.version) &&
			       !(q->latest.absent && waiter->seen.absent);

		if (waiter->block->idle && changed)
			block_wake(waiter->block);
		idle = idle || waiter->block->idle;
		running += !waiter->block->idle;
		if (running == BLOCK_WAKE_MAX || (idle && q->latest.absent && !changed))
			break;
	}
	if (idle && !q->watched) {
		q->watched = true;
		dht_watch(r->config.dht, bytes_of(q->key, q->len), &q->latest.version,
			  q->latest.absent);
	}
}

static void blocks_serve(void *ctx)
{
	struct redis *r = ctx;

	combine_plug(&r->combiner);
	while (!cds_list_empty(&r->blocks.touched)) {
		struct wait_queue *q =
			cds_list_first_entry(&r->blocks.touched, struct wait_queue, touched);

		cds_list_del_init(&q->touched);
		queue_serve(r, q);
	}
	combine_unplug(&r->combiner);
}

/* Return: true if the change stream has reported every write since the last call. */
static bool stream_suffices(struct redis *r)
{
	struct redis_blocks *all = &r->blocks;

	if (all->by_key.n > BLOCK_WATCHES_MAX)
		dht_changes_open(r->config.dht, &all->changes);
	else if (all->by_key.n < BLOCK_WATCHES_MAX / 2)
		dht_changes_close(&all->changes);
	if (!all->missed)
		return all->changes.complete;
	all->missed--;
	return false;
}

static void blocks_renew(void *ctx)
{
	struct redis *r = ctx;
	bool streams = stream_suffices(r);

	combine_plug(&r->combiner);
	for (uint32_t i = 0; i < r->blocks.by_key.n && (!streams || i < BLOCK_WATCHES_MAX); i++) {
		struct wait_queue *q =
			cds_list_first_entry(&r->blocks.all, struct wait_queue, node);
		struct block *first = cds_list_first_entry(&q->waiters, struct waiter, node)->block;

		cds_list_del(&q->node);
		cds_list_add_tail(&q->node, &r->blocks.all);
		q->watched = false;
		queue_touch(r, q);
		if (!streams && ++q->renewals % BLOCK_REREAD_EVERY == 0 && first->idle)
			block_wake(first);
	}
	if (!cds_list_empty(&r->blocks.all)) {
		/* Keeps the rules fresh, so that a wake-up does not have to wait for them. */
		acl_state(r->config.acl);
		env_timer_set(r->config.env, &r->blocks.renew, BLOCK_RENEW_NS);
	}
	combine_unplug(&r->combiner);
}

static void key_changed(void *ctx, struct bytes key, const struct dht_version *version)
{
	struct wait_queue *q = queue_find(ctx, key);

	if (q)
		queue_learn(ctx, q, &(struct key_state){ .version = *version });
}

static void changes_lost(void *ctx)
{
	((struct redis *)ctx)->blocks.missed = BLOCK_REREAD_EVERY;
}

struct dht_changes key_changes(struct redis *r, dht_changed_fn changed, void (*lost)(void *r))
{
	static const uint8_t bound[] = { 0, REDIS_HIDDEN };

	return (struct dht_changes){ .changed = changed,
				     .lost = lost,
				     .ctx = r,
				     .from = bytes_of(bound, 1),
				     .to = bytes_of(bound + 1, 1) };
}

void block_free(struct cmd *cmd)
{
	struct block *b = cmd->block;
	struct redis *r = cmd->r;

	if (!b)
		return;
	for (uint32_t i = 0; i < b->n; i++) {
		struct wait_queue *q = b->waiter[i].queue;

		cds_list_del(&b->waiter[i].node);
		if (!cds_list_empty(&q->waiters)) {
			queue_touch(r, q);
			continue;
		}
		cds_list_del(&q->touched);
		cds_list_del(&q->node);
		index_del(&r->blocks.by_key, &q->index);
		free(q);
	}
	env_timer_cancel(r->config.env, &b->timer);
	if (cmd->client)
		cmd->client->blocked_cmd = NULL;
	cmd->block = NULL;
	free(b);
}

bool block_idle(const struct cmd *cmd)
{
	return cmd->block && cmd->block->idle;
}

bool block_ended(const struct cmd *cmd)
{
	return cmd->block && cmd->block->error && !cmd->block->error[0];
}

bool block_stays(const struct cmd *cmd)
{
	return cmd->block->stays || cmd->block->ended;
}

/* The delegate has run it as a new command, which treats a deleted or replaced key differently. */
void block_forwarded(struct cmd *cmd, bool found_nothing)
{
	if (cmd->block)
		cmd->block->stays = cmd->reply.len && cmd->reply.data[0] == '-';
	if (found_nothing || (cmd->block && cmd->block->stays))
		cmd->reply.len = 0;
}

static bool block_new(struct cmd *cmd, const struct block_request *req)
{
	struct block *b = calloc(1, struct_size(b, waiter, req->n));
	uint8_t room[DHT_KEY_MAX];
	struct redis *r = cmd->r;

	if (!b)
		return false;
	b->cmd = cmd;
	b->timer = (struct env_timer){ .fire = block_timeout, .ctx = b };
	cmd->block = b;
	cmd->client->blocked_cmd = cmd;
	for (; b->n < req->n; b->n++) {
		struct waiter *waiter = &b->waiter[b->n];

		waiter->block = b;
		waiter->queue = queue_get(r, db_key(cmd->db, cmd->argv[req->first + b->n], room));
		if (!waiter->queue)
			return false;
		cds_list_add_tail(&waiter->node, &waiter->queue->waiters);
	}
	/* A longer time than the clock can count is no timeout. */
	if (req->timeout_ms && req->timeout_ms < UINT64_MAX / 4 / ENV_MS)
		env_timer_set(r->config.env, &b->timer, req->timeout_ms * ENV_MS);
	r->counters.blocked++;
	return true;
}

/* Apply call_block_arg(). */
static bool args_replace(struct cmd *cmd, const struct block_arg *arg)
{
	if (!arg)
		return true;
	for (; arg; arg = arg->next)
		cmd->argv[arg->i] = arg->value;
	return cmd_args_own(cmd);
}

/* Record what command @at of the transaction has seen of a key. */
static void waiter_saw(struct work *w, uint32_t at, struct waiter *waiter)
{
	const struct item *item = work_item(w, bytes_of(waiter->queue->key, waiter->queue->len));

	if (!item || !item->known)
		waiter->seen = (struct key_state){ 0 };
	else if (item->dirty && item->writer <= at)
		waiter->seen = (struct key_state){ w->commit.end.version, !item->exists };
	else
		waiter->seen = (struct key_state){ item->version, !item->found };
	/* A key whose tombstone was collected has no version, but the read came after this one. */
	if (is_newer(&waiter->woken_at, &waiter->seen.version))
		waiter->seen.version = waiter->woken_at;
	queue_learn(w->r, waiter->queue, &waiter->seen);
	queue_touch(w->r, waiter->queue);
}

/* Return: true if command @at of a transaction that has ended with @status does not reply yet. */
static bool block_park(struct work *w, uint32_t at, int status)
{
	struct cmd *cmd = w->cmd[at];
	const struct block_request *req = cmd->blocks;
	/* See block_forwarded(). */
	bool unserved = !status && !cmd->reply.len && !cmd->reply.full && !block_ended(cmd);

	if (!cmd->client || !(cmd->def->flags & CMD_BLOCKS))
		return false;
	cmd->next = NULL;
	/* Other consumers were faster. */
	if (status == -ECANCELED && cmd->block && !cmd->block->ended) {
		work_submit(cmd);
		return true;
	}
	if (unserved && (!cmd->block || cmd->block->stays) && !cmd->client->hung_up &&
	    !cmd->client->closing) {
		cmd->request.before_reads = true;
		combine_submit(&w->r->combiner, &cmd->request);
		return true;
	}
	if (unserved)
		resp_null_array(&cmd->reply);
	else if (status || !req || !req->n)
		return false;
	cmd->client->closing |= cmd->client->hung_up;
	if (cmd->client->closing) {
		cmd->reply.len = 0;
		client_drop_unstarted(cmd->client);
		return false;
	}
	if (!unserved && ((!cmd->block && !block_new(cmd, req)) || !args_replace(cmd, req->args))) {
		cmd->reply.len = 0;
		resp_error(&cmd->reply, "ERR out of memory");
		return false;
	}
	for (uint32_t i = 0; i < cmd->block->n; i++)
		waiter_saw(w, at, &cmd->block->waiter[i]);
	cmd->block->idle = true;
	if (cmd->block->ended)
		env_timer_set(w->r->config.env, &cmd->block->timer, 0);
	return true;
}

void blocks_follow(struct work *w, int status)
{
	struct redis *r = w->r;

	for (uint32_t i = 0; i < w->cmds_n; i++) {
		if (block_park(w, i, status))
			w->cmd[i] = NULL;
	}
	for (uint32_t i = 0; i < w->items_n && !status && r->blocks.by_key.n; i++) {
		const struct item *item = w->item[i];
		struct wait_queue *q = item->dirty ? queue_find(r, item->key) : NULL;

		if (q)
			queue_learn(r, q,
				    &(struct key_state){ w->commit.end.version, !item->exists });
	}
	blocks_serve(r);
}

void blocks_init(struct redis *r)
{
	CDS_INIT_LIST_HEAD(&r->blocks.all);
	CDS_INIT_LIST_HEAD(&r->blocks.touched);
	r->blocks.serve = (struct env_timer){ .fire = blocks_serve, .ctx = r };
	r->blocks.renew = (struct env_timer){ .fire = blocks_renew, .ctx = r };
	r->blocks.changes = key_changes(r, key_changed, changes_lost);
	dht_watch_set(r->config.dht, key_changed, r);
}

void blocks_exit(struct redis *r)
{
	dht_changes_close(&r->blocks.changes);
	dht_watch_set(r->config.dht, NULL, NULL);
	env_timer_cancel(r->config.env, &r->blocks.serve);
	env_timer_cancel(r->config.env, &r->blocks.renew);
	index_clear(&r->blocks.by_key);
}
