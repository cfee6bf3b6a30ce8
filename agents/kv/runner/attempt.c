// SPDX-License-Identifier: GPL-2.0-or-later
/* The attempts of a job of runs: all steps, then the commit, and again after a conflict. */
#include <kv/runner/run.h>

#include <common/base/mutant.h>

/* Steps that are in flight at once. */
#define STEPS_AHEAD (2 * TXN_READS_MAX)

static void attempt_enter(struct run_attempt *a, enum run_state state)
{
	xassert(a->txn && a->state == (state == RUN_STEPS ? RUN_IDLE : RUN_STEPS));
	a->state = state;
}

/* Return: the transaction that the attempt had. */
static struct txn *attempt_leave(struct run_attempt *a)
{
	struct txn *txn = a->txn;

	xassert(a->state != RUN_IDLE);
	a->state = RUN_IDLE;
	a->txn = NULL;
	return txn;
}

void run_attempt_abort(struct run_job *j)
{
	if (j->attempt.call)
		forward_abandon(j->attempt.call);
	j->attempt.call = NULL;
	if (j->attempt.read.state)
		dht_op_stop(j->runner->dht, &j->attempt.read);
	if (j->attempt.state != RUN_IDLE)
		txn_abort(attempt_leave(&j->attempt));
}

/* End the job without a commit. The results of its steps are in the memory of the transaction. */
static void attempt_fail(struct run_job *j, int status)
{
	struct txn *txn = attempt_leave(&j->attempt);
	struct txn_run *run = run_first(j)->run;

	/* Sums have replaced the numbers to add. */
	for (uint32_t i = 0; status == -EFBIG && i < run->steps_n; i++)
		run->steps[i].number = run->steps[i].delta;
	run_job_end(j, status);
	txn_abort(txn);
}

/* The attempt has had no effect. Return: true if another one follows. */
static bool attempt_repeat(struct run_job *j, struct txn *txn)
{
	struct txn_report report = txn_report(txn);
	struct txn_retry *retry = &j->job.retry;
	struct run_attempt *a = &j->attempt;

	a->seen = report.seen > a->seen ? report.seen : a->seen;
	if (report.extended_ns > a->extended_ns) {
		retry->deadline_ns += report.extended_ns - a->extended_ns;
		retry->timeout_ns += report.extended_ns - a->extended_ns;
		a->extended_ns = report.extended_ns;
	}
	txn_retry_behind(retry, &j->runner->contention.winner);
	if (!txn_retry_lost(retry, run_attempt_begin))
		return false;
	j->runner->count->reruns++;
	return true;
}

static void attempt_lost(struct run_job *j, struct txn *txn)
{
	const struct run_request *first = run_first(j);
	struct txn_report report = txn_report(txn);

	txn_retry_guard(&j->job.retry, j->runner->dht, &report.loser);
	if (first->combines)
		forward_contended(j->runner->forwarder, FORWARD_STEPS, first->run->steps->key);
	for (uint32_t i = 0; report.guarded.len && !first->combines && i < first->run->steps_n;
	     i++) {
		if (bytes_eq(first->run->steps[i].key, report.guarded))
			j->attempt.guarded = first->run->steps[i].key;
	}
}

static void commit_done(struct txn_commit *commit)
{
	struct run_job *j = commit->ctx;
	struct txn *txn = attempt_leave(&j->attempt);
	bool again = commit->status == -ECANCELED || commit->status == -ENOBUFS;
	uint64_t until = 0;

	/* Only a receipt may have been unreachable. The next attempt runs without it. */
	if (commit->status == -EHOSTUNREACH && run_remote_invalid(j, &until))
		again = true;
	if (!commit->status)
		txn_retry_committed(&j->job.retry, &j->runner->contention.winner);
	if (!again || !attempt_repeat(j, txn))
		run_job_end(j, commit->status);
	else if (commit->status == -ECANCELED)
		attempt_lost(j, txn);
}

static void read_start(struct run_job *j, struct dht_op op)
{
	uint64_t now = env_now(j->runner->env), end = j->job.retry.deadline_ns;

	op.ctx = j;
	op.kind = DHT_GET;
	op.timeout_ns = end > now ? end - now : 1;
	j->attempt.read = op;
	dht_op_start(j->runner->dht, &j->attempt.read);
}

static void guarded_read(struct dht_op *op)
{
	struct run_job *j = op->ctx;
	bool guarded = op->status == -EBUSY;

	if (guarded)
		txn_retry_guarded(&j->job.retry);
	else
		j->attempt.guarded.len = 0;
	txn_retry_after(&j->job.retry, guarded ? DHT_GUARD_RETRY_NS : 0, run_attempt_begin);
}

static void id_read(struct dht_op *op)
{
	struct run_job *j = op->ctx;
	struct run_attempt *a = &j->attempt;
	int status;

	xassert(a->state == RUN_ASKING);
	if (op->status)
		status = op->status == -ENOENT ? a->failed : -ETIMEDOUT;
	else
		status = txn_id_status(op->value, run_first(j)->run->options.id_digest);
	a->commit.repeated = !status;
	attempt_fail(j, status);
}

/*
 * A step may have failed on what this run has written, if it was committed and its client got no reply.
 * The id is therefore read after the step, not before.
 */
static void id_query(struct run_job *j, int status)
{
	struct run_request *r = run_first(j);

	attempt_enter(&j->attempt, RUN_ASKING);
	j->attempt.failed = status;
	read_start(j, (struct dht_op){ .done = id_read, .key = run_id_key(r, r->run->options.id) });
}

static bool could_not_read(int status)
{
	return status == -EAGAIN || status == -EHOSTUNREACH || status == -ETIMEDOUT ||
	       status == -EFBIG;
}

static bool ends_job(const struct run_job *j, int status)
{
	const struct txn_run *run = run_first(j)->run;

	if (could_not_read(status) || status == -E2BIG || status == -ECANCELED ||
	    status == -ENOBUFS || status == -EIO)
		return true;
	/* A run that shares the job fails alone. */
	if (!status || status == -ENOENT || j->members.next != j->members.prev)
		return false;
	/* A limit ends even a lenient run. One of a single step has nothing else to commit. */
	return run->strict || (status == -EMSGSIZE && run->steps_n > 1);
}

static void steps_start(struct run_job *j);

/* Return: the forwarded run whose receipt @step has found or could not read, or NULL. */
static struct run_request *receipt_failed(struct run_job *j, const struct txn_step *step)
{
	struct run_request *r;

	cds_list_for_each_entry(r, &j->members, request.node) {
		if (step->status && r->remote && step == &r->run->steps[run_key_steps(r)])
			return r;
	}
	return NULL;
}

static void step_done(struct txn_step *step)
{
	struct run_job *j = step->ctx;
	struct run_attempt *a = &j->attempt;
	struct run_request *revoked = j->remotes ? receipt_failed(j, step) : NULL;
	bool guarded = step->status == -EBUSY;

	xassert(a->pending);
	a->pending--;
	if (a->state == RUN_ASKING)
		return;
	if (revoked) {
		run_eject(revoked);
		return;
	}
	if (guarded) {
		txn_retry_guarded(&j->job.retry);
		step->status = -ECANCELED;
		a->guarded = run_first(j)->combines ? bytes_of(NULL, 0) : step->key;
	}
	if (step->status && txn_report(a->txn).guessed && !MUTANT(txn_guess_trusted)) {
		/* It writes nothing, so no vote would validate what it has read. */
		run_attempt_abort(j);
		a->misguessed = true;
		j->job.retry.lost = 0;
		txn_retry_after(&j->job.retry, 0, run_attempt_begin);
	} else if ((guarded || step->status == -ENOBUFS) && attempt_repeat(j, a->txn)) {
		/* Freeing its memory or its slot lets another large transaction finish. */
		run_attempt_abort(j);
	} else if (!ends_job(j, step->status)) {
		steps_start(j);
	} else if (run_first(j)->run->options.id.len && !could_not_read(step->status)) {
		id_query(j, step->status);
	} else {
		attempt_fail(j, step->status);
	}
}

/*
 * Only the last write of a job is stored. If the earlier ones got its version too, their clients
 * could expect that version and overwrite a value that they have never seen.
 */
static void writes_supersede(struct run_job *j)
{
	struct run_request *last = run_first(j), *r;
	uint32_t position = 0;

	j->attempt.stored = NULL;
	cds_list_for_each_entry(r, &j->members, request.node) {
		r->superseded = position + 1;
		for (uint32_t i = 0; i < run_key_steps(r); i++, position++) {
			if (r->run->steps[i].status)
				continue;
			last = r;
			j->attempt.stored = &r->run->steps[i];
		}
	}
	if (!last->remote)
		last->superseded = 0;
}

static void member_advance(struct run_job *j)
{
	struct run_attempt *a = &j->attempt;
	struct cds_list_head *next = a->member->request.node.next;

	a->member = next == &j->members ? NULL :
					  cds_list_entry(next, struct run_request, request.node);
	a->next = 0;
}

static void receipt_done(struct txn_step *step);

/* Write the receipts of the forwarded runs from @j->attempt.member on, one at a time. Then commit. */
static void attempt_commit(struct run_job *j)
{
	struct run_attempt *a = &j->attempt;
	struct txn_step *s;

	while (a->member && !a->member->remote)
		member_advance(j);
	if (!a->member) {
		attempt_enter(a, RUN_COMMITTING);
		xassert(!txn_commit(a->txn, &a->commit));
		return;
	}
	s = run_remote_receipt(a->member, a->stored);
	if (s) {
		s->done = receipt_done;
		s->ctx = j;
	}
	if (!s || txn_do(a->txn, s))
		run_eject(a->member);
}

static void receipt_done(struct txn_step *step)
{
	struct run_job *j = step->ctx;

	if (step->status) {
		run_eject(j->attempt.member);
		return;
	}
	member_advance(j);
	attempt_commit(j);
}

/* Return: the next step to be started, or NULL. */
static struct txn_step *step_next(struct run_job *j)
{
	struct run_attempt *a = &j->attempt;

	if (a->member && a->next == a->member->run->steps_n)
		member_advance(j);
	return a->member ? &a->member->run->steps[a->next] : NULL;
}

/* Start as many steps as the coordinator takes. After the last one has ended, commit. */
static void steps_start(struct run_job *j)
{
	struct run_attempt *a = &j->attempt;

	for (struct txn_step *s; a->pending < STEPS_AHEAD && (s = step_next(j)); a->next++) {
		/* The sum has replaced what an earlier attempt was to add. */
		s->number = s->delta;
		s->done = step_done;
		s->ctx = j;
		if (txn_do(a->txn, s))
			break;
		a->pending++;
	}
	if (a->pending)
		return;
	xassert(!a->member);
	writes_supersede(j);
	if (j->remotes)
		a->member = run_first(j);
	attempt_commit(j);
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

static void attempt_hint(struct run_job *j, uint64_t now)
{
	struct contention *contention = &j->runner->contention;
	const struct run_request *first = run_first(j);
	struct txn_run *run = first->run;
	struct txn_hints hints = { .seen = j->attempt.seen,
				   .has_id = run->options.id.len,
				   .repeat_only = shares_used(j->runner, run->options.id_user, 1),
				   .writes = run_writes(run),
				   .reads_first = j->job.retry.lost &&
						  run->steps_n <= TXN_READS_MAX,
				   .again = j->job.retry.lost,
				   .patient = !j->job.retry.exact,
				   .lazy = first->lazy };

	if (first->combines) {
		if (hints.again)
			contention_lost(contention, run->steps->key, now);
		hints.reads_first |= contention_at(contention, run->steps->key, now);
		hints.may_guess = !hints.reads_first && !j->attempt.misguessed;
	} else if (run->short_reads) {
		hints.long_len = &run->long_len;
	}
	txn_hint(j->attempt.txn, &hints);
}

void run_attempt_begin(void *ctx)
{
	struct run_job *j = ctx;
	struct run_attempt *a = &j->attempt;
	struct txn_retry *retry = &j->job.retry;
	struct txn_options options = { .id = run_first(j)->run->options.id,
				       .id_digest = run_first(j)->run->options.id_digest,
				       .until = run_first(j)->run->options.until };
	struct run_request *invalid = j->remotes ? run_remote_invalid(j, &options.until) : NULL;
	uint64_t now = env_now(j->runner->env);
	int err;

	xassert(a->state == RUN_IDLE);
	a->commit = (struct txn_commit){ .done = commit_done, .ctx = j };
	if (now >= retry->deadline_ns ||
	    (!j->remotes && options.until && txn_now(j->runner->txns) >= options.until)) {
		run_job_end(j, run_expired_status(j->runner));
		return;
	}
	if (invalid) {
		txn_retry_after(retry, 0, run_attempt_begin);
		run_eject(invalid);
		return;
	}
	if (run_first(j)->combines && forward_active(j->runner->forwarder) && run_forward(j))
		return;
	/* A blind write would abort again and again, which also aborts the guard's holder. A read waits. */
	if (a->guarded.len) {
		read_start(j, (struct dht_op){ .done = guarded_read,
					       .key = a->guarded,
					       .age = retry->age,
					       .brief = true });
		return;
	}
	err = txn_retry_begin(retry, j->runner->txns, &options, &a->txn, run_attempt_begin);
	if (err && err != -EINPROGRESS)
		txn_retry_after(retry, TXN_STALL_NS, run_attempt_begin);
	if (err)
		return;
	attempt_enter(a, RUN_STEPS);
	attempt_hint(j, now);
	a->member = run_first(j);
	a->next = 0;
	a->pending = 0;
	steps_start(j);
}
