// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The end of a transaction. One that changes something tells the node what it
 * read, by versions, and what it writes; it is committed when all versions are
 * still those. One that only reads more than one key reads the versions once
 * more: when none has changed, all of them were there at one moment in between.
 *
 * That does not tell of a key which came and went between the two readings. The
 * elements of a collection cannot, since the collection's own key changes with them; a
 * range of elements is therefore not read again at all.
 * Walks over the keys of clients are read again inside the transaction instead: the
 * owners of those keys then vote on what was read, and hold it (coordinator/range.c).
 */
#include <frontends/redis/redis_priv.h>

#include <common/base/mutant.h>
#include <kv/api/receipt.h>

/* Others came first, or the node had no room: nothing was done, and it is tried again. */
static void commit_ended(struct work *w, int status)
{
	if (status == -ECANCELED || status == -EBUSY || status == -ENOBUFS)
		work_lost(w);
	else
		work_end(w, status);
}

static void commit_done(struct txn_commit *commit)
{
	struct work *w = commit->ctx;

	w->commit.txn = NULL;
	w->job.retry.deadline_ns += commit->queued_ns;
	commit_ended(w, commit->status);
}

static void txn_end(struct work *w)
{
	w->commit.end = (struct txn_commit){ .done = commit_done, .ctx = w };
	xassert(!txn_commit(w->commit.txn, &w->commit.end));
}

static void commit_steps(void *ctx);

static void step_done(struct txn_step *step)
{
	struct work *w = step->ctx;

	if (step->status && !w->status)
		w->status = step->status;
	w->commit.pending--;
	commit_steps(w);
}

static struct txn_step *step_add(struct work *w, uint32_t *n, const struct item *item,
				 enum txn_kind kind)
{
	struct txn_step *s = &w->commit.steps[(*n)++];

	*s = (struct txn_step){ .done = step_done, .ctx = w, .kind = kind, .key = item->key };
	/* Also a command that has failed, or has written nothing, may have read a reserved key. */
	w->commit.reserved_keys |= kind == TXN_EXPECT && dht_key_reserved(item->key);
	return s;
}

static uint32_t steps_make(struct work *w)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		if (item->known && !item->advisory &&
		    (item->dirty || !MUTANT(redis_reads_unchecked))) {
			struct txn_step *s = step_add(w, &n, item, TXN_EXPECT);

			s->version = item->version;
			if (item->unread)
				s->known_len = (uint32_t)item->old.len + item->unread;
			else
				s->known = item->old;
		}
		if (item_writes(item)) {
			struct txn_step *s =
				step_add(w, &n, item, item->exists ? TXN_WRITE : TXN_DELETE);

			s->value = item->exists ? item->now : bytes_of(NULL, 0);
			s->spared = item->blind ? &redis_not_strings : NULL;
		}
	}
	return n;
}

static void expect_done(struct txn_step *step);

/* Start the next page of a span, or else the next step. Return: false if there is none to start. */
static bool commit_next(struct work *w)
{
	struct span *s = cds_list_first_entry(&w->reads.unread, struct span, unread);

	if (!cds_list_empty(&w->reads.unread)) {
		s->step = (struct txn_step){ .done = expect_done,
					     .ctx = s,
					     .kind = TXN_RANGE,
					     .listing = true,
					     .key = s->next,
					     .to = span_end(s) };
		if (txn_do(w->commit.txn, &s->step))
			return false;
		cds_list_del_init(&s->unread);
		return true;
	}
	/* Ranges come first: the transaction's own writes would show in them. */
	if ((w->commit.pending && !w->commit.steps_at) || w->commit.steps_at == w->commit.steps_n ||
	    txn_do(w->commit.txn, &w->commit.steps[w->commit.steps_at]))
		return false;
	w->commit.steps_at++;
	return true;
}

static void commit_steps(void *ctx)
{
	struct work *w = ctx;

	while (!w->status && !w->reads.changed && w->commit.pending < WORK_WINDOW && commit_next(w))
		w->commit.pending++;
	if (w->commit.pending)
		return;
	if (w->status)
		commit_ended(w, w->status);
	else if (w->reads.changed)
		work_lost(w);
	else if (w->commit.steps_at < w->commit.steps_n || !cds_list_empty(&w->reads.unread))
		work_stall(w, commit_steps);
	else
		txn_end(w);
}

/* A page was read again inside the transaction. */
static void expect_take(struct span *s)
{
	struct work *w = s->work;
	struct dht_item item;
	size_t pos = 0;

	while (!w->reads.changed && txn_step_item(&s->step, &pos, &item))
		w->reads.changed = !span_same(s, &item);
	s->checked = w->reads.changed || !s->step.more;
	if (s->checked)
		w->reads.changed = w->reads.changed || s->seen < s->n;
	else if (!work_copy(w, &w->pass, s->step.resume, &s->next))
		s->checked = true;
}

static void expect_done(struct txn_step *step)
{
	struct span *s = step->ctx;
	struct work *w = s->work;

	w->commit.pending--;
	if (step->status)
		w->status = step->status;
	else
		expect_take(s);
	if (!s->checked)
		cds_list_add_tail(&s->unread, &w->reads.unread);
	commit_steps(w);
}

static void commit_begin(void *ctx)
{
	struct work *w = ctx;
	struct txn_options options = { .from = w->now_ms * US_IN_MS };
	int err;

	if (w->exec.until_ms < UINT64_MAX / US_IN_MS)
		options.until = w->exec.until_ms * US_IN_MS;
	/* Topics and stored scripts are reserved keys. Those of clients have passed db_key(). */
	w->job.retry.own = !cds_list_empty(&w->effects.staged) || w->commit.reserved_keys;
	err = txn_retry_begin(&w->job.retry, w->r->config.txns, &options, &w->commit.txn,
			      commit_begin);
	if (err == -EINPROGRESS)
		w->r->counters.node_full++;
	else if (err)
		work_stall(w, commit_begin);
	else
		commit_steps(w);
}

static void commit_write(struct work *w)
{
	size_t steps = 0, bytes = 0, replaced = 0;
	struct span *s;

	if (!cds_list_empty(&w->effects.staged) && !staged_merge(w)) {
		work_end(w, -E2BIG);
		return;
	}
	for (uint32_t i = 0; i < w->items_n; i++) {
		const struct item *item = w->item[i];

		if (dht_key_receipt(item->key) && !item->receipt) {
			work_end(w, -EKEYREJECTED);
			return;
		}
		steps += (size_t)item->known + item->dirty;
		bytes += item->dirty && item->exists ? item->key.len + item->now.len : 0;
		replaced += item->dirty ? item->old.len + item->unread : 0;
	}
	w->commit.steps = work_mem(w, &w->pass, steps * sizeof(*w->commit.steps));
	if (!w->commit.steps || bytes > TXN_ITEM_BYTES_MAX) {
		work_end(w, -E2BIG);
		return;
	}
	if (!class_allows_commit(w, bytes + replaced)) {
		class_enter(w);
		return;
	}
	work_enter(w, WORK_COMMITTING);
	w->commit.steps_n = steps_make(w);
	w->commit.steps_at = 0;
	w->reads.changed = false;
	cds_list_for_each_entry(s, &w->set.spans, node) {
		cds_list_del_init(&s->unread);
		if (work_strict(w) && s->known)
			span_again(s);
	}
	commit_begin(w);
}

void commit_validate(struct work *w)
{
	bool holds = snapshot_holds(w);
	struct span *s;

	work_enter(w, WORK_VALIDATING);
	w->reads.changed = false;
	w->reads.at = 0;
	for (uint32_t i = 0; i < w->items_n; i++) {
		struct item *item = w->item[i];
		bool unpinned = item->unpinned && !MUTANT(redis_snapshot_unpinned);

		item->checked = !item->known || (holds && !unpinned);
	}
	cds_list_for_each_entry(s, &w->set.spans, node) {
		cds_list_del_init(&s->unread);
		if (s->known)
			span_again(s);
	}
	guesses_check(w);
	work_read(w);
}

void work_commit(struct work *w)
{
	bool dirty = false, walks = false, strict = work_strict(w);
	uint32_t reads = 0;
	struct span *s;

	for (uint32_t i = 0; i < w->items_n; i++) {
		dirty = dirty || w->item[i]->dirty;
		/* A guess has to be checked even if it is the only read. */
		if (w->item[i]->known && !w->item[i]->advisory)
			reads += w->item[i]->guessed ? 2 : 1;
	}
	cds_list_for_each_entry(s, &w->set.spans, node) {
		walks = walks || (span_is_walk(s) && !s->advisory);
		reads++;
	}
	/* Scripts need not declare keys, and reads delete expired ones. */
	w->batch.writes |= dirty;
	w->commit.end.version = (struct dht_version){ 0 };
	if (dirty || (walks && strict))
		commit_write(w);
	else if (reads < 2 || !strict)
		work_end(w, 0);
	else
		commit_validate(w);
}
