// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Runs of one step on the same key do not compete within a node. While one is in flight the others queue
 * behind it, and then share the next transaction as a batch. The transactions of different nodes take turns
 * at the owners (replica/line.h).
 */
#include <kv/runner/runner.h>

#include <common/base/crc32c.h>

/* After a conflict, even blind writes of the key enter its wait queue for this long. */
#define HOT_NS		(200 * ENV_MS)
/* Runs that go together; those that change lists; bytes of their values. */
#define BATCH_MAX	64
#define BATCH_LISTS_MAX 4
#define BATCH_BYTES_MAX (128 * 1024)

static bool changes_list(const struct txn_step *s)
{
	return s->kind == TXN_APPEND || s->kind == TXN_REMOVE;
}

/* May it go together with others? */
static bool run_combines(const struct txn_runner *r)
{
	const struct txn_step *s = r->run->steps;

	if (r->run->steps_n != 1 || r->run->options.id.len || r->retry.own)
		return false;
	xassert(s);
	return s->kind == TXN_WRITE || s->kind == TXN_DELETE || s->kind == TXN_TEST_SET ||
	       s->kind == TXN_ADD || changes_list(s);
}

/* Where the run is looked for that leads those of its key. */
static struct cds_list_head *run_leads(struct txn_runner *r)
{
	return &r->txns->leads[r->mark % TXN_LEADS];
}

/* Has this leader, or one of its key a moment ago, lost against another node? */
bool combine_contended(struct txn_runner *r, uint64_t now)
{
	uint32_t mark = r->mark;
	struct txn_hot *hot = &r->txns->hot[mark % TXN_LEADS];

	xassert(r->leads);
	if (r->retry.lost)
		*hot = (struct txn_hot){ .mark = mark, .until_ns = now + HOT_NS };
	return hot->mark == mark && now < hot->until_ns;
}

static void queue_wait(struct txn_runner *r, struct txn_runner *lead)
{
	uint64_t now = env_now(r->txns->env), end = r->retry.deadline_ns;

	r->lead = lead;
	r->going = false;
	txn_retry_after(&r->retry, end > now ? end - now : 0, runner_attempt);
}

/* Time that does not count for the leader, such as a wait for a guard, does not count for its queue. */
static void deadline_follow(struct txn_runner *r, const struct txn_runner *lead)
{
	if (!r->retry.exact && !lead->retry.exact && r->retry.deadline_ns < lead->retry.deadline_ns)
		r->retry.deadline_ns = lead->retry.deadline_ns;
}

/* The timer of a run that follows another has fired. Return: false if its time is up. */
bool combine_waits(struct txn_runner *r)
{
	uint64_t now = env_now(r->txns->env);

	deadline_follow(r, r->lead);
	if (now >= r->retry.deadline_ns)
		return false;
	txn_retry_after(&r->retry, r->retry.deadline_ns - now, runner_attempt);
	return true;
}

/* Queue behind a run of the same key, or let others queue. Return: true when it waits. */
bool combine_join(struct txn_runner *r)
{
	struct cds_list_head *leads;
	struct txn_runner *o;
	struct bytes key;

	xassert(!r->leads && !r->lead);
	if (!run_combines(r))
		return false;
	key = r->run->steps->key;
	r->mark = crc32c(0, key.data, key.len);
	leads = run_leads(r);
	cds_list_for_each_entry(o, leads, node) {
		if (o->mark != r->mark || !bytes_eq(o->run->steps->key, key))
			continue;
		cds_list_add_tail(&r->node, &o->queue);
		queue_wait(r, o);
		return true;
	}
	r->leads = true;
	cds_list_add_tail(&r->node, leads);
	return false;
}

/* Add as many waiting runs as fit. The leader's deadline ends them all, so none may have a longer timeout. */
static void batch_fill(struct txn_runner *r)
{
	size_t bytes = r->run->steps->value.len;
	uint32_t lists = changes_list(r->run->steps);
	struct txn_runner *o, *next;

	xassert(!r->batch_n);
	cds_list_for_each_entry_safe(o, next, &r->queue, node) {
		const struct txn_step *s = o->run->steps;

		bytes += s->value.len;
		lists += changes_list(s);
		if (r->batch_n == BATCH_MAX - 1 || bytes > BATCH_BYTES_MAX ||
		    lists > BATCH_LISTS_MAX || o->retry.timeout_ns > r->retry.timeout_ns)
			break;
		if (o->retry.timeout_ns == r->retry.timeout_ns)
			txn_retry_cancel(&o->retry);
		cds_list_del(&o->node);
		cds_list_add_tail(&o->node, &r->batch);
		o->going = true;
		r->batch_n++;
		r->txns->count.combined++;
	}
}

/* Make the first run of @from the leader of the key and of its queue, in place of @r. */
static struct txn_runner *lead_move(struct txn_runner *r, struct cds_list_head *from)
{
	struct txn_runner *next = cds_list_first_entry(from, struct txn_runner, node), *o;

	cds_list_del(&next->node);
	cds_list_replace(&r->node, &next->node);
	next->lead = NULL;
	next->going = false;
	next->leads = true;
	cds_list_splice(&r->queue, &next->queue);
	CDS_INIT_LIST_HEAD(&r->queue);
	cds_list_for_each_entry(o, &next->queue, node)
		o->lead = next;
	return next;
}

/* A leader ends, and the first waiting run starts the next batch. */
static void lead_pass(struct txn_runner *r)
{
	struct txn_runner *next;

	xassert(!r->lead);
	if (!r->leads)
		return;
	r->leads = false;
	if (cds_list_empty(&r->queue)) {
		cds_list_del(&r->node);
		return;
	}
	next = lead_move(r, &r->queue);
	deadline_follow(next, r);
	batch_fill(next);
	txn_retry_after(&next->retry, 0, runner_attempt);
}

/* The steps of a run, and behind them those of the runs that go along. */
struct txn_step *combine_step(struct txn_runner *r, uint32_t i)
{
	struct txn_runner *o;

	if (i < r->run->steps_n)
		return &r->run->steps[i];
	i -= r->run->steps_n;
	cds_list_for_each_entry(o, &r->batch, node) {
		if (!i--)
			return o->run->steps;
	}
	xassert(false);
	return NULL;
}

/*
 * Only the last write of a batch is stored. If the earlier ones got its version too, their clients
 * could expect that version and overwrite a value that they have never seen.
 */
void combine_supersede(struct txn_runner *r)
{
	struct txn_runner *last = r, *o;
	uint32_t position = 1;

	r->superseded = position;
	cds_list_for_each_entry(o, &r->batch, node) {
		o->superseded = ++position;
		if (!o->run->steps->status)
			last = o;
	}
	last->superseded = 0;
}

/* The end of a transaction: move its other runs to @batch, and let the next one start. */
void combine_end(struct txn_runner *r, struct cds_list_head *batch)
{
	struct txn_runner *o;

	cds_list_for_each_entry(o, &r->batch, node)
		o->lead = NULL;
	cds_list_splice(&r->batch, batch);
	CDS_INIT_LIST_HEAD(&r->batch);
	lead_pass(r);
}

/* Until its commit, an attempt borrows from all steps of the batch. Return: whether it commits. */
static bool attempt_commits(struct txn_runner *lead)
{
	if (lead->txn && !lead->txn->commit) {
		txn_abort(lead->txn);
		lead->txn = NULL;
		txn_retry_after(&lead->retry, TXN_STALL_NS, runner_attempt);
	}
	return lead->txn;
}

/* The leader of a batch has been cancelled: the next run of the batch takes over its commit. */
static void commit_pass(struct txn_runner *r)
{
	struct txn_runner *next = lead_move(r, &r->batch), *o;

	cds_list_splice(&r->batch, &next->batch);
	next->batch_n = r->batch_n - 1;
	cds_list_for_each_entry(o, &next->batch, node)
		o->lead = next;
	txn_retry_cancel(&next->retry);
	next->retry.age = r->retry.age;
	if (next->retry.deadline_ns < r->retry.deadline_ns)
		next->retry.deadline_ns = r->retry.deadline_ns;
	next->commit = r->commit;
	next->commit.ctx = next;
	next->txn = r->txn;
	next->txn->commit = &next->commit;
	r->txn = NULL;
}

/* The runs of a batch that has not begun to commit wait again, ahead of the others. */
static void batch_return(struct txn_runner *r)
{
	struct txn_runner *o;

	cds_list_for_each_entry(o, &r->batch, node)
		queue_wait(o, r);
	cds_list_splice(&r->batch, &r->queue);
}

/* Remove a run without failing any other. Return: true if its step stays in the commit of another run. */
bool combine_leave(struct txn_runner *r)
{
	struct txn_runner *lead = r->going ? r->lead : NULL;

	if (r->lead || r->going) {
		cds_list_del(&r->node);
		r->lead = NULL;
		r->going = false;
		if (lead)
			lead->batch_n--;
		return lead && attempt_commits(lead);
	}
	if (r->batch_n && attempt_commits(r)) {
		commit_pass(r);
		return true;
	}
	batch_return(r);
	lead_pass(r);
	return false;
}
