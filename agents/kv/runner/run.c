// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Whole transactions: all steps, then the commit, and again from the start
 * when another one came first. Single writes and questions for outcomes are
 * runs too.
 */
#include <kv/runner/runner.h>

#include <kv/api/node_txn.h>

/* Steps of one run that are in flight at once. */
#define STEPS_AHEAD (2 * TXN_READS_MAX)

size_t txn_run_size(void)
{
	return sizeof(struct txn_runner);
}

/* The run is its caller's again. */
static void run_leave(struct txn_runner *r)
{
	xassert(r->run);
	txn_retry_end(&r->retry);
	r->run->state = NULL;
	r->run = NULL;
}

static void one_end(struct txn_runner *r, const struct txn_commit *commit, int status)
{
	struct txn_run *run = r->run;
	int own = run->steps_n == 1 ? run->steps->status : 0;

	xassert(run->done);
	/* One that went along has failed alone, and has changed nothing. */
	run->status = !status && !commit->repeated && run->strict && own != -ENOENT ? own : status;
	run->repeated = commit->repeated;
	run->version = commit->version;
	/* Transactions have odd writers, so no key ever has this version. */
	if (!status && r->superseded)
		run->version.writer = 2ULL * r->superseded;
	run_leave(r);
	/* Results lie in the memory of the transaction, which ends after this; @run may too. */
	run->done(run);
	pool_put(&r->txns->runs, r);
}

static void run_end(struct txn_runner *r, int status)
{
	struct txn_commit commit = r->commit;
	CDS_LIST_HEAD(batch);

	combine_end(r, &batch);
	one_end(r, &commit, status);
	while (!cds_list_empty(&batch)) {
		struct txn_runner *o = cds_list_first_entry(&batch, struct txn_runner, node);

		combine_leave(o);
		one_end(o, &commit, status);
	}
}

/* The deadline of a run has passed while it had no transaction of its own. */
static void run_expire(struct txn_runner *r)
{
	/* A node that cannot compare its clock has reached no other node. */
	int status = txn_time_status(r->txns) == -EAGAIN ? -EHOSTUNREACH : -ECANCELED;

	if (r->lead && combine_leave(r))
		status = -ETIMEDOUT;
	run_end(r, status);
}

/* Give the attempt up; nothing was decided. */
static void run_drop(struct txn_runner *r, int status)
{
	struct txn *txn = r->txn;

	xassert(txn);
	r->txn = NULL;
	r->commit.version = (struct dht_version){ 0 };
	/* Sums have replaced the numbers to add. */
	for (uint32_t i = 0; status == -EFBIG && i < r->run->steps_n; i++)
		r->run->steps[i].number = r->run->steps[i].delta;
	run_end(r, status);
	txn_abort(txn);
}

/* The attempt has ended without effect. Return: true if another one follows. */
static bool run_again(struct txn_runner *r, const struct txn *txn)
{
	struct txns *t = r->txns;

	r->seen = txn->seen > r->seen ? txn->seen : r->seen;
	if (txn->extended_ns > r->extended_ns) {
		r->retry.deadline_ns += txn->extended_ns - r->extended_ns;
		r->retry.timeout_ns += txn->extended_ns - r->extended_ns;
		r->extended_ns = txn->extended_ns;
	}
	txn_retry_behind(&r->retry, &t->winner);
	if (!txn_retry_lost(&r->retry, runner_attempt))
		return false;
	t->count.reruns++;
	return true;
}

static void guard_list(void *ctx, struct dht_guard_list *list)
{
	struct txn *txn = ctx;

	for (uint32_t i = 0; i < txn->key_n; i++) {
		const struct txn_part *p = txn_part_at(txn, i);

		if (p->range)
			dht_guard_range(list, p->key, p->end);
		else if (!dht_key_internal(p->key))
			dht_guard_key(list, p->key);
	}
}

/* An attempt has lost a conflict. */
static void run_lost(struct txn_runner *r, struct txn *txn)
{
	const struct dht_loser loser = { .age = r->retry.age,
					 .tries = r->retry.lost,
					 .keys = txn->key_n,
					 .bytes = txn->read_bytes + txn->write_bytes,
					 .ranges = txn->piece_n,
					 .writes = !txn->reads_only,
					 .started_ns = txn->started_ns,
					 .list = guard_list,
					 .ctx = txn };

	dht_guard_lost(r->txns->dht, &r->retry.guard, &loser);
	for (uint32_t i = 0; txn->guarded.len && !r->leads && i < r->run->steps_n; i++) {
		if (bytes_eq(r->run->steps[i].key, txn->guarded))
			r->awaited = r->run->steps[i].key;
	}
}

static void guard_awaited(struct dht_op *ask)
{
	struct txn_runner *r = ask->ctx;

	if (ask->status == -EBUSY)
		txn_retry_guarded(&r->retry);
	else
		r->awaited.len = 0;
	txn_retry_after(&r->retry, r->awaited.len ? DHT_GUARD_RETRY_NS : 0, runner_attempt);
}

/* A blind write would abort again and again, which also aborts the holder of the guard. A read waits. */
static void guard_await(struct txn_runner *r, uint64_t now)
{
	r->ask = (struct dht_op){ .done = guard_awaited,
				  .ctx = r,
				  .timeout_ns = r->retry.deadline_ns - now,
				  .kind = DHT_GET,
				  .key = r->awaited,
				  .age = r->retry.age,
				  .brief = true };
	dht_op_start(r->txns->dht, &r->ask);
}

static void run_committed(struct txn_commit *commit)
{
	struct txn_runner *r = commit->ctx;
	struct txn *txn = r->txn;
	bool again = commit->status == -ECANCELED || commit->status == -ENOBUFS;

	xassert(txn);
	r->txn = NULL;
	if (!commit->status)
		txn_retry_committed(&r->retry, &r->txns->winner);
	if (!again || !run_again(r, txn))
		run_end(r, commit->status);
	else if (commit->status == -ECANCELED)
		run_lost(r, txn);
}

/* Could a step not read? */
static bool step_blind(int status)
{
	return status == -EAGAIN || status == -EHOSTUNREACH || status == -ETIMEDOUT ||
	       status == -EFBIG;
}

/* Is there no use in going on without the step? */
static bool step_fatal(int status)
{
	return step_blind(status) || status == -E2BIG || status == -ECANCELED ||
	       status == -ENOBUFS || status == -EIO;
}

/* The key of an idempotency id. */
struct bytes runner_id_key(struct txn_runner *r, struct bytes id)
{
	size_t len = sizeof(TXN_OWN_ID) - 1;

	xassert(id.len && id.len <= TXN_ID_MAX);
	memcpy(r->key, TXN_OWN_ID, len);
	memcpy(r->key + len, id.data, id.len);
	return bytes_of(r->key, len + id.len);
}

static void id_read(struct dht_op *ask)
{
	struct txn_runner *r = ask->ctx;

	xassert(r->asking);
	r->asking = false;
	r->commit.repeated = !ask->status && bytes_eq(ask->value, bytes_str(TXN_ID_DONE));
	if (!ask->status)
		run_drop(r, r->commit.repeated ? 0 : -EPERM);
	else
		run_drop(r, ask->status == -ENOENT ? r->failed : -ETIMEDOUT);
}

/*
 * A step has failed. It may be that it has met what this very run had written, when it was committed
 * and its client did not hear of it: so the id is read after the step, not before.
 */
static void id_ask(struct txn_runner *r)
{
	struct txns *t = r->txns;
	uint64_t now = env_now(t->env);

	xassert(r->txn && r->asking);
	r->ask = (struct dht_op){ .done = id_read, .ctx = r, .kind = DHT_GET };
	r->ask.key = runner_id_key(r, r->run->options.id);
	r->ask.timeout_ns = r->retry.deadline_ns > now ? r->retry.deadline_ns - now : 1;
	dht_op_start(t->dht, &r->ask);
}

static void run_steps(struct txn_runner *r);

static void run_step_done(struct txn_step *step)
{
	struct txn_runner *r = step->ctx;
	bool guarded = step->status == -EBUSY, failed = step->status && step->status != -ENOENT;
	/* A limit ends even a lenient run. One of a single step has nothing else to commit. */
	bool ends = r->run->strict || (step->status == -EMSGSIZE && r->run->steps_n > 1);

	xassert(r->txn && r->done < r->next);
	r->done++;
	if (r->asking)
		return;
	if (guarded) {
		txn_retry_guarded(&r->retry);
		step->status = -ECANCELED;
		r->awaited = r->leads ? bytes_of(NULL, 0) : step->key;
	}
	if (step->status && r->txn->guessed && !MUTANT(txn_guess_trusted)) {
		/* It writes nothing, so no vote would validate what it has read. */
		txn_abort(r->txn);
		r->txn = NULL;
		r->misguessed = true;
		r->retry.lost = 0;
		txn_retry_after(&r->retry, 0, runner_attempt);
	} else if ((guarded || step->status == -ENOBUFS) && run_again(r, r->txn)) {
		/* Freeing its memory or its slot lets another large transaction finish. */
		txn_abort(r->txn);
		r->txn = NULL;
	} else if (!step_fatal(step->status) && !(failed && ends && !r->batch_n)) {
		run_steps(r);
	} else if (r->run->options.id.len && !step_blind(step->status)) {
		r->asking = true;
		r->failed = step->status;
		id_ask(r);
	} else {
		run_drop(r, step->status);
	}
}

/* Begin as many steps as there is room for; after the last one, commit. */
static void run_steps(struct txn_runner *r)
{
	uint32_t n = r->run->steps_n + r->batch_n;

	xassert(r->done <= n);
	while (r->next < n && r->next - r->done < STEPS_AHEAD) {
		struct txn_step *s = combine_step(r, r->next);

		/* The sum has replaced what an attempt before was to add. */
		s->number = s->delta;
		s->done = run_step_done;
		s->ctx = r;
		if (txn_do(r->txn, s)) {
			/* The next one that ends makes room. */
			xassert(r->next > r->done);
			return;
		}
		r->next++;
	}
	if (r->done < n)
		return;
	combine_supersede(r);
	r->commit.done = run_committed;
	r->commit.ctx = r;
	txn_commit(r->txn, &r->commit);
}

static bool run_writes(const struct txn_run *run)
{
	for (uint32_t i = 0; i < run->steps_n; i++) {
		enum txn_kind kind = run->steps[i].kind;

		if (kind != TXN_READ && kind != TXN_RANGE && kind != TXN_EXPECT)
			return true;
	}
	return false;
}

void runner_attempt(void *ctx)
{
	struct txn_runner *r = ctx;
	struct txns *t = r->txns;
	uint64_t now = env_now(t->env);
	struct txn_options o = { .id = r->run->options.id };
	int err;

	xassert(!r->txn);
	r->commit.repeated = false;
	if (r->lead ? !combine_waits(r) : now >= r->retry.deadline_ns) {
		run_expire(r);
		return;
	}
	if (r->lead || (!r->retry.lost && !r->leads && combine_join(r)))
		return;
	if (r->awaited.len) {
		guard_await(r, now);
		return;
	}
	err = txn_retry_begin(&r->retry, t, &o, &r->txn, runner_attempt);
	if (err && err != -EINPROGRESS)
		txn_retry_after(&r->retry, TXN_STALL_NS, runner_attempt);
	if (err)
		return;
	r->txn->lazy = r->lazy;
	r->txn->patient = !r->retry.exact;
	r->txn->keys_max = TXN_KEYS_MAX + (o.id.len != 0);
	r->txn->bytes_max = TXN_BYTES_MAX + TXN_BYTES_SLACK;
	r->txn->seen = r->seen;
	/* The same client comes again: it does not lose its turn. */
	r->txn->again = r->retry.lost != 0;
	r->txn->reads_first = r->leads ? combine_contended(r, now) :
					 r->retry.lost && r->run->steps_n <= TXN_READS_MAX;
	r->txn->may_guess = r->leads && !r->txn->reads_first && !r->misguessed;
	r->txn->long_len = r->run->short_reads && !r->leads ? &r->run->long_len : NULL;
	r->txn->takes_turns = run_writes(r->run);
	r->txn->reads_only = !r->txn->takes_turns;
	r->next = 0;
	r->done = 0;
	run_steps(r);
}

struct txn_runner *runner_new(struct txns *t, struct txn_run *run)
{
	struct txn_runner *r = pool_get(&t->runs);

	if (!r) {
		t->count.refused++;
		return NULL;
	}
	xassert(run->done);
	r->txns = t;
	r->run = run;
	txn_retry_init(&r->retry, t->env, r);
	txn_retry_start(&r->retry, run->options.timeout_ns ?: t->cfg.txn_ns);
	r->retry.exact = run->options.timeout_ns;
	run->state = r;
	run->repeated = false;
	CDS_INIT_LIST_HEAD(&r->queue);
	CDS_INIT_LIST_HEAD(&r->batch);
	for (uint32_t i = 0; i < run->steps_n; i++)
		run->steps[i].delta = run->steps[i].number;
	/* Never from inside the call of the client, whatever happens. */
	txn_retry_after(&r->retry, 0, runner_attempt);
	return r;
}

static int run_start(struct txns *txns, struct txn_run *run, bool own)
{
	struct txn_runner *r;

	if (run->options.id.len > TXN_ID_MAX)
		return -EMSGSIZE;
	if (run->steps_n > TXN_STEPS_MAX)
		return -E2BIG;
	xassert(run->steps || !run->steps_n);
	r = runner_new(txns, run);
	if (!r)
		return -ENOBUFS;
	r->retry.own = own;
	return 0;
}

int txn_run_start(struct txns *txns, struct txn_run *run)
{
	return run_start(txns, run, false);
}

int txn_own_start(struct txns *txns, struct txn_run *run)
{
	return run_start(txns, run, true);
}

void runner_stop(struct txn_runner *r)
{
	xassert(r->run);
	if (r->ask.state)
		dht_op_stop(r->txns->dht, &r->ask);
	combine_leave(r);
	if (r->txn)
		txn_abort(r->txn);
	run_leave(r);
	pool_put(&r->txns->runs, r);
}

void txn_run_stop(struct txns *txns, struct txn_run *run)
{
	xassert(txns);
	if (run->state)
		runner_stop(run->state);
}
