// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What Redis transactions record after a conflict (kv/runner/contention.h, kv/api/guard.h).
 *
 * Some writes are not declared: a script's further keys, the channel of a PUBLISH in MULTI, and that of a key
 * event. After a conflict, all commands of the same kind reserve a hash that stands for these keys. A kind is
 * a script, a channel, or the name of a command.
 */
#include <frontends/redis/call.h>

/* A kind stays marked for this long after a conflict, or after its commands last shared a commit. */
#define MARKED_NS ENV_SEC

void work_contended(struct work *w)
{
	uint64_t now = env_now(w->r->config.env);

	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		if (item->dirty && item->key.data[0] != REDIS_HIDDEN)
			contention_lost(w->r->contention, item->key, now);
	}
	combine_lost(&w->job);
}

/* The owners check that the key is not a collection. If it is one, the attempt loses and the next one reads. */
bool work_blind(struct work *w, struct bytes key)
{
	struct item *item;

	/* Quotas count new keys. */
	if (w->job.retry.lost || !cds_list_empty(&w->r->holds))
		return false;
	item = work_item(w, key);
	if (!item || item->wanted || item->known)
		return false;
	/* An earlier write of this pass may have relied on it, and the table changes between slices. */
	item->blind |= !contention_at(w->r->contention, item->key, w->attempt.started_ns);
	return item->blind;
}

/* Return: 0 if the command makes no undeclared writes. */
static uint64_t kind_hash(const struct cmd *cmd)
{
	uint32_t flags = cmd->def->flags;

	if (flags & CMD_INTERNAL || !(flags & (CMD_WRITE | CMD_TOPIC)) || cmd->argc < 2)
		return 0;
	if (flags & (CMD_SCRIPT | CMD_TOPIC))
		return ~cmd_hash(cmd->r, cmd->argv[1]);
	if (cmd->r->notify_flags & NOTIFY_KEYEVENT)
		return ~cmd_hash(cmd->r, bytes_str(cmd->def->name));
	return 0;
}

uint64_t undeclared_hash(const struct cmd *cmd)
{
	struct redis *r = cmd->r;
	uint64_t now, hash;

	if (!r->kinds_until_ns)
		return 0;
	now = env_now(r->config.env);
	if (now >= r->kinds_until_ns)
		r->kinds_until_ns = 0;
	hash = kind_hash(cmd);
	return contention_marked(r->contention, hash, now) ? hash : 0;
}

static bool writes_unreserved(const struct work *w)
{
	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		if (item->dirty && item->key.data[0] != REDIS_HIDDEN &&
		    !work_reserves(w, item->key))
			return true;
	}
	return false;
}

static bool kinds_mark(const struct cmd *cmd, bool publishes)
{
	uint64_t hash = publishes || cmd->def->flags & CMD_SCRIPT ? kind_hash(cmd) : 0;
	struct redis *r = cmd->r;
	const struct cmd *sub;
	bool any = hash;

	if (hash) {
		r->kinds_until_ns = env_now(r->config.env) + MARKED_NS;
		contention_mark(r->contention, hash, r->kinds_until_ns);
	}
	cds_list_for_each_entry(sub, &cmd->queue, node)
		any |= kinds_mark(sub, publishes);
	return any;
}

bool undeclared_note(struct work *w)
{
	bool publishes = !cds_list_empty(&w->effects.staged), any = false;

	/* Short calls of a script must not wait for a long one. */
	if (w->ticket.class > CLASS_MEDIUM ||
	    !(publishes || (w->exec.scripts && writes_unreserved(w))))
		return false;
	for (uint32_t i = 0; i < w->cmds_n; i++)
		any |= kinds_mark(w->cmd[i], publishes);
	return any;
}

/*
 * A collection needs only a guard on its own key, since every writer of an element reads that. A loose
 * command such as FLUSHDB does not validate its ranges, and loses only if it writes.
 */
static void guard_list(void *ctx, struct dht_guard_list *list)
{
	const struct work *w = ctx;
	const struct span *s;

	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		if (!item->advisory && item->key.data[0] != REDIS_HIDDEN)
			dht_guard_key(list, item->key);
	}
	cds_list_for_each_entry(s, &w->set.spans, node) {
		if (work_strict(w) && span_is_walk(s) && !s->advisory)
			dht_guard_range(list, s->from, span_end(s));
	}
}

static size_t items_bytes(const struct work *w)
{
	size_t bytes = 0;

	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		bytes += item->old.len + (item->dirty ? item->unread + item->now.len : 0);
	}
	return bytes;
}

void guard_begin(struct work *w)
{
	struct dht_loser loser = { .keys = w->items_n,
				   .bytes = items_bytes(w),
				   .ranges = work_strict(w) && !cds_list_empty(&w->set.spans),
				   .writes = w->batch.writes || !work_strict(w),
				   .started_ns = w->attempt.started_ns,
				   .deadline_ns = &w->job.retry.deadline_ns,
				   .list = guard_list,
				   .ctx = w };

	w->r->counters.guards += txn_retry_guard(&w->job.retry, w->r->config.dht, &loser);
}
