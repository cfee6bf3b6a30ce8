// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The life of a transaction. An attempt runs the commands over what was read
 * so far; when they ask for more it is read, and they run again from the
 * start. When they need nothing more, what they change is committed
 * (commit.c). An attempt that lost against another transaction is begun anew.
 *
 * Commands that share a transaction without MULTI (batch.c) do not share their failures. If
 * together they are too large, are refused or keep losing, the first ones run on their own and
 * the others follow.
 */
#include <frontends/redis/redis_priv.h>

#include <common/base/mutant.h>
#include <common/base/poison.h>
#include <common/base/prefetch.h>
#include <frontends/redis/push/push.h>
#include <frontends/redis/keyspace/system.h>
#include <frontends/redis/sched/forward.h>

/* Pause between two slices of a pass. */
#define SLICE_GAP_NS (ENV_MS / 10)

/* Commands that share a transaction are split after losing this often, or for half of WORK_NS. */
#define SPLIT_TRIES	3
/* Attempts that are begun again at once because a guess became stale. */
#define RESTARTS_MAX	4
/* Items that one pass reads from this node's replica, which blocks the event loop. */
#define GUESSES_MAX	2048
/* A transaction with a larger array of items is not kept for reuse. */
#define SPARE_ITEMS_MAX 1024

static bool work_again(struct work *w);
static void pass_continue(struct work *w);

void work_enter(struct work *w, enum work_state state)
{
	static const unsigned int from[] = {
		[WORK_IDLE] = ~0U,
		[WORK_EXECUTING] = ~(1U << WORK_COMMITTING),
		[WORK_READING] = 1U << WORK_EXECUTING | 1U << WORK_VALIDATING,
		[WORK_COUNTING] = 1U << WORK_EXECUTING,
		[WORK_VALIDATING] = 1U << WORK_EXECUTING | 1U << WORK_READING,
		[WORK_COMMITTING] = 1U << WORK_EXECUTING,
	};

	xassert(from[state] & 1U << w->state);
	xassert(!w->reads.pending && !w->commit.txn);
	w->state = state;
}

void work_clear(struct work *w)
{
	struct span *s, *next;

	txn_retry_cancel(&w->job.retry);
	if (w->attempt.call)
		forward_abandon(w->attempt.call);
	w->attempt.call = NULL;
	if (w->replay.paused)
		slices_abandon(w);
	w->replay = (struct work_replay){ .no_predictions = w->replay.no_predictions };
	work_reads_stop(w);
	db_size_stop(w);
	if (w->snapshot.state || w->snapshot.examined)
		snapshot_end(w);
	cds_list_for_each_entry_safe(s, next, &w->set.spans, node)
		work_forget(w, s);
	if (w->commit.txn)
		txn_abort(w->commit.txn);
	w->commit.txn = NULL;
	w->items_n = 0;
	w->set.recent = NULL;
	w->set.keys_n = 0;
	w->reads.pending = 0;
	w->status = 0;
	w->commit.pending = 0;
	work_enter(w, WORK_IDLE);
	w->attempt.has_read = false;
	w->class.ranged = 0;
	w->scan.counts = NULL;
	w->scan.searches = NULL;
	w->effects.quotas = NULL;
	index_clear(&w->set.items);
	index_clear(&w->set.span_index);
	work_mem_free(w, &w->keep);
	work_mem_free(w, &w->scratch);
	work_mem_free(w, &w->pass);
}

struct work *work_new(struct redis *r)
{
	struct work *w;

	if (cds_list_empty(&r->spare_works)) {
		w = calloc(1, sizeof(*w));
		if (!w)
			return NULL;
	} else {
		w = cds_list_first_entry(&r->spare_works, struct work, node);
		cds_list_del(&w->node);
		ASAN_UNPOISON_MEMORY_REGION(w, sizeof(*w));
		memset(w, 0, offsetof(struct work, cmd));
	}
	w->r = r;
	txn_retry_init(&w->job.retry, r->config.env, w);
	admit_begin(&r->admit, &w->ticket, &w->job.retry);
	CDS_INIT_LIST_HEAD(&w->set.spans);
	CDS_INIT_LIST_HEAD(&w->reads.unread);
	CDS_INIT_LIST_HEAD(&w->effects.staged);
	cds_list_add_tail(&w->node, &r->works);
	r->works_n++;
	return w;
}

static void work_free(struct work *w)
{
	ASAN_UNPOISON_MEMORY_REGION(w, sizeof(*w));
	free(w->item);
	free(w->cmd);
	free(w);
}

/* At most limits.works_max structures are kept for reuse. */
void work_give_up(struct work *w)
{
	slices_end(w);
	work_clear(w);
	for (uint32_t i = 0; i < w->batch.cmds_all; i++)
		cmd_free(w->cmd[i]);
	combine_end(&w->job);
	work_mem_free(w, &w->batch.reserved);
	admit_end(&w->ticket);
	cds_list_del(&w->node);
	w->r->works_n--;
	if (w->items_cap > SPARE_ITEMS_MAX || w->r->works_n >= w->r->config.limits.works_max) {
		work_free(w);
		return;
	}
	cds_list_add(&w->node, &w->r->spare_works);
	ASAN_POISON_MEMORY_REGION(&w->job, sizeof(*w) - offsetof(struct work, job));
}

void works_free(struct redis *r)
{
	struct work *w, *next;

	cds_list_for_each_entry_safe(w, next, &r->works, node)
		work_give_up(w);
	cds_list_for_each_entry_safe(w, next, &r->spare_works, node)
		work_free(w);
	chunks_free(&r->chunks);
}

static void work_select(struct work *w, uint32_t n)
{
	w->cmds_n = n < w->batch.cmds_all ? n : w->batch.cmds_all;
	w->attempt.restarts = 0;
	w->snapshot.taken = 0;
	txn_retry_start(&w->job.retry, WORK_NS);
}

void work_start(struct work *w)
{
	w->job.retry.age = txn_age(w->r->config.txns);
	work_select(w, w->batch.cmds_all);
	class_enter(w);
}

/* The highest classes have few slots, which one command must not pass on to the next. */
static void split_start(void *ctx)
{
	struct work *w = ctx;

	if (w->ticket.needed > CLASS_LARGE)
		w->ticket.needed = CLASS_LARGE;
	class_enter(w);
}

/* Go on with only the first @n commands. */
static void work_split(struct work *w, uint32_t n)
{
	w->r->counters.batches_split += n < w->batch.cmds_all;
	work_clear(w);
	txn_retry_end(&w->job.retry);
	work_select(w, n);
	txn_retry_after(&w->job.retry, 0, split_start);
}

void work_error(struct resp_reply *reply, int status)
{
	switch (status) {
	case -EAGAIN:
		resp_error(
			reply,
			"CLUSTERDOWN the grid does not serve yet: it needs one machine for each replica");
		break;
	case -EHOSTUNREACH:
		resp_error(reply, "CLUSTERDOWN no majority of a key's replicas responds");
		break;
	case -ETIME:
		resp_error(reply, "CLUSTERDOWN the clock of this node is wrong; use another node");
		break;
	case -ETIMEDOUT:
		resp_error(reply,
			   "TIMEOUT no response in time; a write may or may not take effect");
		break;
	case -ECANCELED:
		resp_error(reply,
			   "TRYAGAIN timed out after repeated conflicts with other transactions");
		break;
	case -E2BIG:
		resp_error(reply,
			   "ERR this is too large for one transaction: the limits are %d keys, %d "
			   "stored items with elements, %d MiB written and %lu MiB read",
			   TXN_KEYS_MAX, TXN_ITEMS_MAX, TXN_ITEM_BYTES_MAX >> 20,
			   WORK_MEM_MAX >> 20);
		break;
	case -EMSGSIZE:
		resp_error(reply, "ERR this is too long for a channel");
		break;
	case -EKEYREJECTED:
		resp_error(reply,
			   "ERR a key ends with 16 bytes that are reserved; use another name");
		break;
	case -ENOBUFS:
		resp_error(reply, "TRYAGAIN this node has too many requests in flight");
		break;
	case -ENOMEM:
		resp_error(reply, "TRYAGAIN this node is out of memory");
		break;
	case -ESTALE:
		resp_error(reply,
			   "TRYAGAIN the replicas no longer have the snapshot that was read");
		break;
	case -ENOSPC:
		resp_error(reply,
			   "OOM the disk of a replica is full; delete keys or free disk space");
		break;
	default:
		resp_error(reply, "ERR the grid failed: %s", strerror(-status));
	}
}

static void work_reply(struct cmd *cmd, int status)
{
	struct redis *r = cmd->r;

	if (!status && !cmd->reply.full) {
		client_cmd_ready(cmd);
		return;
	}
	cmd->db_after = cmd->db;
	cmd->reply.len = 0;
	cmd->reply.full = false;
	if (!status || status == -E2BIG)
		r->counters.too_large++;
	r->counters.commands_failed++;
	work_error(&cmd->reply, status ? status : -E2BIG);
	client_cmd_ready(cmd);
}

static void work_committed(struct work *w)
{
	struct redis *r = w->r;

	txn_retry_committed(&w->job.retry, &r->contention->winner);
	forwarding_committed(w);
	cache_committed(w);
	if (w->batch.by_kind && w->cmds_n > 1)
		undeclared_note(w);
	holds_added(w);
	staged_announce(w);
	tracking_committed(w);
	r->counters.aborted += w->refusal != NULL;
	r->counters.damaged += w->exec.damaged;
	r->counters.expired += w->effects.expired;
	r->counters.misses += w->effects.lookups[false];
	r->counters.hits += w->effects.lookups[true];
	for (uint32_t i = 0; i < w->effects.garbage_n; i++)
		garbage_add(r, &w->garbage[i]);
}

void work_continue(struct work *w, struct bytes position)
{
	xassert(!work_strict(w) && position.len && position.len <= DHT_KEY_MAX);
	w->effects.position_next = position;
}

/* Only some of the commands may need the lost range, and those fail without a wait. */
static bool met_lost_range(const struct work *w, int status)
{
	return status == -EHOSTUNREACH && dht_outage_recent(w->r->config.dht) &&
	       !txn_retry_expired(&w->job.retry);
}

/* Could the other commands succeed without the one that has caused this failure? */
static bool may_concern_some(const struct work *w, int status)
{
	return status == -E2BIG || status == -ENOSPC || status == -EKEYREJECTED ||
	       met_lost_range(w, status);
}

/* Return: true if the commands run once more instead of replying. */
static bool work_repeats(struct work *w, int status)
{
	uint32_t n = w->cmds_n;

	if (!status && w->effects.position_next.len) {
		work_committed(w);
		blocks_follow(w, 0);
		memcpy(w->position_room, w->effects.position_next.data,
		       w->effects.position_next.len);
		w->position = bytes_of(w->position_room, w->effects.position_next.len);
	} else if (status == -ENOSPC && w->scan.optional_writes && !w->scan.disk_full) {
		w->scan.disk_full = true;
	} else if (n > 1 && may_concern_some(w, status)) {
		n /= 2;
	} else if (status == -E2BIG && w->replay.predicted) {
		w->replay.no_predictions = true;
	} else if (status == -E2BIG && w->scan.may_defer && !w->scan.must_defer) {
		w->scan.must_defer = true;
	} else {
		return false;
	}
	work_split(w, n);
	return true;
}

/* The end of all attempts of the current commands. The caller must not use the work again. */
void work_end(struct work *w, int status)
{
	struct redis *r = w->r;
	uint32_t n = w->cmds_n;
	bool lingers;

	slices_end(w);
	w->sliced = false;
	if (!met_lost_range(w, status))
		admit_result(&r->admit, status);
	/* After a timeout the change may have happened too. */
	if (w->effects.sets_notify) {
		notify_setting_expire(r);
		dht_fallback_changed(r->config.dht, bytes_str(REDIS_EVENTS_KEY));
	}
	if (work_repeats(w, status))
		return;
	for (uint32_t i = 0; i < n; i++)
		prefetch_range(w->cmd[i], sizeof(struct cmd));
	combine_plug(&r->combiner);
	if (!status)
		work_committed(w);
	blocks_follow(w, status);
	w->batch.cmds_all -= n;
	lingers = !w->batch.cmds_all && batches_linger(w, n);
	for (uint32_t i = 0; i < n; i++) {
		struct cmd *cmd = w->cmd[i], *next = i + 1 < n ? w->cmd[i + 1] : NULL;

		if (!cmd)
			continue;
		prefetch_range(cmd->reply.data, min_u64(cmd->reply.len, 256));
		cmd->took_ns = w->exec.script_ns;
		cmd->more_replies = next && next->client == cmd->client;
		if (!status && !cmd->reply.full &&
		    (w->effects.cache.has_maxmemory || w->effects.cache.policy))
			cache_change_store(cmd, &w->effects.cache);
		else
			work_reply(cmd, status);
	}
	memmove(w->cmd, w->cmd + n, w->batch.cmds_all * sizeof(struct cmd *));
	if (w->batch.cmds_all)
		work_split(w, status && !met_lost_range(w, status) ? w->batch.cmds_all : 2 * n);
	else if (!lingers)
		work_give_up(w);
	combine_unplug(&r->combiner);
}

/* As work_step(), for an attempt that has pinned collections. Return: false if that makes no difference. */
static bool snapshot_step(struct work *w)
{
	bool taken = w->snapshot.state == SNAPSHOT_TAKEN;
	bool changed = work_validates(w) && w->reads.changed &&
		       (taken || !MUTANT(redis_snapshot_unchecked));
	/* An owner that has lost a pin may also leave a read without a response. */
	bool pin_lost = taken && (w->status == -ESTALE || w->status == -EHOSTUNREACH);

	if (pin_lost || (!w->status && changed)) {
		/* After a wait for such a response, the next attempt needs its time. */
		w->job.retry.deadline_ns +=
			taken ? env_now(w->r->config.env) - w->attempt.started_ns : 0;
		w->r->counters.snapshots_lost += taken;
		work_lost(w);
	} else if (!w->status && work_validates(w) && !taken) {
		snapshot_take(w);
	} else {
		return false;
	}
	return true;
}

void work_step(struct work *w)
{
	if (w->snapshot.state >= SNAPSHOT_PINNED && snapshot_step(w))
		return;
	if (w->status == -EBUSY) {
		txn_retry_guarded(&w->job.retry);
		txn_retry_after(&w->job.retry,
				env_random_below(w->r->config.env, DHT_GUARD_RETRY_NS),
				work_attempt);
	} else if (w->status) {
		work_end(w, w->status);
	} else if (w->replay.paused) {
		pass_continue(w);
	} else if (!work_validates(w) && w->attempt.restarts < RESTARTS_MAX && guesses_stale(w)) {
		w->attempt.restarts++;
		w->r->counters.restarts++;
		work_attempt(w);
	} else if (!work_validates(w)) {
		w->attempt.has_read = true;
		work_pass(w);
	} else if (!w->reads.changed) {
		work_end(w, 0);
	} else if (!cds_list_empty(&w->set.spans)) {
		work_lost(w);
	} else {
		/* What the check has read is the first reading of the next one. */
		if (work_again(w))
			work_pass(w);
	}
}

/* Discard what the commands have written in this pass. */
static void work_undo(struct work *w)
{
	w->effects = (struct work_effects){ 0 };
	CDS_INIT_LIST_HEAD(&w->effects.staged);
	w->set.sorted = NULL;
	w->set.unsorted = NULL;
	for (uint32_t i = 0; i < w->items_n; i++) {
		struct item *item = w->item[i];

		item->dirty = false;
		item->created = false;
		item->blind = false;
		item->exists = item->found;
		item->now = item->old;
		item->string = NULL;
	}
}

static void slices_need(struct work *w)
{
	w->sliced = true;
	class_need(w, CLASS_LONG);
}

/*
 * A command was refused: its error becomes the whole reply, and the transaction becomes
 * read-only. The reads are still validated. A refusal that is based on reads of different
 * moments, such as a collection that only seemed damaged, thus leads to another attempt.
 */
static void work_refuse(struct work *w)
{
	struct cmd *cmd = w->cmd[0];

	if (w->cmds_n > 1) {
		work_split(w, w->at ? w->at : 1);
		return;
	}
	/* A new attempt, because reads of different moments may be what kept the script busy. */
	if (w->exec.needs_slices) {
		slices_need(w);
		class_enter(w);
		return;
	}
	work_undo(w);
	cmd->blocks = NULL;
	cmd->db_after = cmd->db;
	cmd->reply.len = 0;
	cmd->reply.full = false;
	resp_error(&cmd->reply, "%s%s", cmd->def->exec == cmd_exec ? EXEC_ABORTED : "", w->refusal);
	work_commit(w);
}

static void pass_again(void *ctx)
{
	work_pass(ctx);
}

/*
 * Reading from this node's replica saves a round trip when the version is going to be validated
 * anyway. That is not so for GET and its kin, and WATCH keeps the version beyond the transaction.
 */
static uint32_t work_guesses(const struct work *w)
{
	const struct cmd *cmd = w->cmd[0];

	if (w->snapshot.state >= SNAPSHOT_PINNED || w->r->config.limits.always_wait)
		return 0;
	if (cmd->def->flags & CMD_GUESSES)
		return w->job.retry.lost ? 0 : GUESSES_MAX;
	if (!cmd_shares(cmd) || (w->cmds_n == 1 && !w->batch.writes && cmd->argc == 2))
		return 0;
	/*
	 * A writer that has lost reads its first keys in their wait queues, and guesses what depends
	 * on them. If it loses again, this node's replica may be lagging.
	 */
	return !w->job.retry.lost ||
			       (w->job.retry.lost == 1 && w->batch.writes && w->attempt.has_read) ?
		       GUESSES_MAX :
		       0;
}

/* A pass has requested more items than it may guess: go on in slices, between other events. */
static void guess_more(void *ctx)
{
	struct work *w = ctx;

	for (w->set.guesses = GUESSES_MAX; w->set.guesses && w->reads.at < w->items_n;
	     w->reads.at++) {
		struct item *item = w->item[w->reads.at];

		if (item->wanted && !item->known && !item->peeked && !item->advisory)
			item_guess(w, item);
	}
	if (w->reads.at < w->items_n)
		txn_retry_after(&w->job.retry, SLICE_GAP_NS, guess_more);
	else if (work_has_unread(w))
		work_read(w);
	else
		work_step(w);
}

/* Read what the pass has requested. It may also wait for something else, such as permissions. */
static void work_wait(struct work *w)
{
	bool unread = work_has_unread(w);

	work_enter(w, WORK_READING);
	w->replay.passes++;
	if (!class_reach(w))
		class_enter(w);
	else if (!unread && w->exec.needs_cpu)
		cpu_wait(w);
	else if (!unread)
		work_stall(w, pass_again);
	else if (!w->set.guesses && work_guesses(w) && !snapshot_due(w))
		txn_retry_after(&w->job.retry, SLICE_GAP_NS, guess_more);
	else
		work_read(w);
}

/* Return: the bytes of the reply. */
static size_t work_call(struct work *w, struct cmd *cmd)
{
	struct call call = cmd_call(cmd, w);

	cmd->reply.len = 0;
	cmd->reply.full = false;
	cmd->reads.len = 0;
	cmd->blocks = NULL;
	cmd->resume_room = w->resume_room;
	/* It would take an element that no client receives. */
	if (cmd->def->flags & CMD_BLOCKS && (!cmd->client || block_ended(cmd)))
		return 0;
	if (cmd->def->exec(&call) == CALL_WAIT)
		w->wait = true;
	work_mem_free(w, &w->scratch);
	cmd->db_after = call.db;
	return cmd->reply.full ? WORK_MEM_MAX + 1 : cmd->reply.len;
}

static size_t replies_max(const struct work *w)
{
	return w->cmds_n > 1 ? WORK_MEM_SMALL : w->r->config.limits.reply_max;
}

static void pass_commands(void *ctx)
{
	struct work *w = ctx;

	for (w->at = 0; w->at < w->cmds_n && !w->status && w->exec.replies <= replies_max(w);
	     w->at++) {
		if (w->at && !slices_continue(w))
			break;
		guesses_prefetch(w);
		w->exec.replies += work_call(w, w->cmd[w->at]);
		if (w->status || (w->refusal && !w->wait))
			break;
	}
}

/* Repeat the pass in slices. A transaction that has to wait for them frees its memory meanwhile. */
static void pass_too_long(struct work *w)
{
	if (w->cmds_n > 1) {
		work_split(w, w->at ?: 1);
		return;
	}
	w->status = 0;
	slices_need(w);
	if (class_reach(w))
		txn_retry_after(&w->job.retry, SLICE_GAP_NS, pass_again);
	else
		class_enter(w);
}

static void pass_end(struct work *w)
{
	if (w->state == WORK_COUNTING)
		return;
	if (w->effects.quotas && !w->status && !w->wait && !w->refusal)
		work_check_quotas(w);
	if (w->status == WORK_NEEDS_SLICES)
		pass_too_long(w);
	else if (w->status == WORK_NEEDS_CLASS)
		class_enter(w);
	else if (w->status == -ECANCELED)
		work_lost(w);
	else if (w->status)
		work_end(w, w->status);
	else if (w->wait)
		work_wait(w);
	else if (w->refusal)
		work_refuse(w);
	else if (w->exec.replies > replies_max(w))
		work_end(w, -E2BIG);
	else if (w->exec.replies > REPLY_LONG)
		replies_await(w);
	else
		work_commit(w);
}

/* The scripts have a time limit of their own, so their time does not count towards the deadline. */
static void pass_slice(void *ctx)
{
	struct work *w = ctx;
	struct env *env = w->r->config.env;
	uint64_t since_ns = w->slices_ns;
	bool ended;

	w->set.guesses = work_guesses(w);
	ended = slices_run(w);
	w->slices_ns = env_now(env);
	w->job.retry.deadline_ns += w->slices_ns - since_ns;
	if (ended) {
		pass_end(w);
	} else if (w->replay.paused) {
		work_enter(w, WORK_READING);
		work_read(w);
	} else {
		txn_retry_after(&w->job.retry, SLICE_GAP_NS, pass_slice);
	}
}

/* The value that the pass waits for has been read. The wait counts only if the transaction keeps losing. */
static void pass_continue(struct work *w)
{
	xassert(w->state == WORK_READING);
	work_enter(w, WORK_EXECUTING);
	if (w->job.retry.lost > 1)
		w->slices_ns = env_now(w->r->config.env);
	pass_slice(w);
}

static void pass_reset(struct work *w)
{
	work_mem_free(w, &w->pass);
	work_undo(w);
	w->exec = (struct work_exec){ 0 };
	w->class.expected = 0;
	w->refusal = NULL;
	w->wait = false;
}

/* Run the commands over what is known. */
void work_pass(struct work *w)
{
	work_enter(w, WORK_EXECUTING);
	if (w->ticket.class != CLASS_SMALL && !w->sliced && admit_cpu_exhausted(&w->r->admit)) {
		cpu_wait(w);
		return;
	}
	if (w->sliced && slices_begin(w, pass_commands)) {
		work_end(w, -ENOMEM);
		return;
	}
	pass_reset(w);
	w->set.guesses = work_guesses(w);
	if (w->slices) {
		w->slices_ns = env_now(w->r->config.env);
		pass_slice(w);
		return;
	}
	pass_commands(w);
	replay_charge(w);
	if (w->exec.script_ns || w->ticket.needed != CLASS_SMALL)
		admit_cpu_charge(&w->r->admit, w->exec.script_ns + w->exec.effort);
	pass_end(w);
}

static void attempt_reset(struct cmd *cmd)
{
	struct cmd *sub;

	cmd->sum = 0;
	cmd->resume.len = 0;
	cds_list_for_each_entry(sub, &cmd->queue, node)
		attempt_reset(sub);
}

/* The node's clock is wrong, or has not been compared with another node's yet. */
static void work_without_time(void *ctx)
{
	struct work *w = ctx;

	if (txn_time_status(w->r->config.txns) == -ETIME)
		work_end(w, -ETIME);
	else if (txn_retry_expired(&w->job.retry))
		work_end(w, -EHOSTUNREACH);
	else
		work_attempt(w);
}

void work_attempt(void *ctx)
{
	struct work *w = ctx;
	int err = txn_time_status(w->r->config.txns);

	work_clear(w);
	if (err) {
		txn_retry_after(&w->job.retry, err == -EAGAIN ? TXN_STALL_NS : 0,
				work_without_time);
		return;
	}
	w->attempt.started_ns = env_now(w->r->config.env);
	w->now_us = txn_now(w->r->config.txns);
	w->now_ms = w->now_us / US_IN_MS;
	w->attempt.id_base[0] = env_random(w->r->config.env);
	w->attempt.id_base[1] = env_random(w->r->config.env);
	for (uint32_t i = 0; i < w->cmds_n; i++)
		attempt_reset(w->cmd[i]);
	if (forwarding_start(w))
		pass_reset(w);
	else
		work_pass(w);
}

void work_stall(struct work *w, void (*again)(void *ctx))
{
	w->r->counters.node_full++;
	if (!txn_retry_stall(&w->job.retry, again))
		work_end(w, -ETIMEDOUT);
}

/* An attempt lost. Return: false if the caller must not use the work again. */
static bool work_again(struct work *w)
{
	bool late = env_now(w->r->config.env) + WORK_NS / 2 >= w->job.retry.deadline_ns;

	w->r->counters.conflicts++;
	w->job.retry.lost++;
	work_contended(w);
	forwarding_lost(w);
	if (undeclared_note(w) && !w->batch.by_kind && !w->job.before_reads &&
	    cmd_shares(w->cmd[0])) {
		batches_resubmit(w);
		return false;
	}
	/* Fewer writers of one hot key would lose just as often. */
	if (((w->job.retry.lost >= SPLIT_TRIES && !w->batch.by_kind) || late) && w->cmds_n > 1 &&
	    w->job.reservations_n != 1) {
		work_split(w, w->cmds_n / 2);
		return false;
	}
	guard_begin(w);
	txn_retry_behind(&w->job.retry, &w->r->contention->winner);
	if (!txn_retry_expired(&w->job.retry))
		return true;
	w->r->counters.gave_up++;
	work_end(w, -ECANCELED);
	return false;
}

/* Another transaction came first. */
void work_lost(struct work *w)
{
	if (work_again(w) && !txn_retry_backoff(&w->job.retry, work_attempt))
		work_end(w, -ECANCELED);
}
