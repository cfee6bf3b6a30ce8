// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Runs as requests of a combiner. Those of one step that writes declare their key, and share a job with
 * others of that key. Each keeps its own result and timeout, and can be stopped without failing the others.
 */
#include <kv/runner/run.h>

#include <kv/runner/runner.h>
#include <kv/api/receipt.h>

/* Runs in flight for each transaction slot. */
#define RUNS_PER_SLOT 4
/* Steps of a job that change lists; bytes of the values of all its steps. */
#define JOB_LISTS_MAX 4
#define JOB_BYTES_MAX (128 * 1024)

static struct run_request *run_of(struct kv_request *request)
{
	return caa_container_of(request, struct run_request, request);
}

static struct run_job *job_of(struct kv_job *job)
{
	return caa_container_of(job, struct run_job, job);
}

static uint64_t timeout_of(const struct run_request *r)
{
	return r->run->options.timeout_ns ?: r->runner->timeout_ns;
}

static bool changes_list(const struct txn_step *s)
{
	return s->kind == TXN_APPEND || s->kind == TXN_REMOVE;
}

static bool may_combine(const struct txn_run *run)
{
	const struct txn_step *s = run->steps;

	if (run->steps_n != 1 || run->options.id.len || dht_key_receipt(s->key))
		return false;
	return s->kind == TXN_WRITE || s->kind == TXN_DELETE || s->kind == TXN_TEST_SET ||
	       s->kind == TXN_ADD || changes_list(s);
}

static void timer_stop(struct run_request *r)
{
	if (env_timer_armed(&r->timer))
		env_timer_cancel(r->runner->env, &r->timer);
}

static void timer_start(struct kv_request *request)
{
	struct run_request *r = run_of(request);
	uint64_t now = env_now(r->runner->env);

	if (!env_timer_armed(&r->timer))
		env_timer_set(r->runner->env, &r->timer,
			      r->deadline_ns > now ? r->deadline_ns - now : 0);
}

static void run_keys(struct kv_request *request, struct key_visit *visit)
{
	const struct run_request *r = run_of(request);

	if (r->combines)
		combine_declare(visit, contention_hash(r->run->steps->key), KEY_WRITE);
}

static void member_add(struct run_job *j, struct run_request *r)
{
	r->job = j;
	cds_list_add_tail(&r->request.node, &j->members);
	for (uint32_t i = 0; i < run_key_steps(r); i++) {
		j->bytes += r->run->steps[i].value.len;
		j->lists += changes_list(&r->run->steps[i]);
	}
	/* A receipt is a reserved key. The key that all members share is not one. */
	if (r->remote) {
		j->remotes++;
		j->job.retry.own = true;
	}
	if (timeout_of(r) == j->job.retry.timeout_ns)
		timer_stop(r);
	else
		timer_start(&r->request);
}

static struct kv_job *job_open(struct kv_request *request)
{
	struct run_request *r = run_of(request);
	struct run_job *j = pool_get(&r->runner->jobs);

	if (!j)
		return NULL;
	j->runner = r->runner;
	j->attempt.seen = r->seen;
	j->job.retry = (struct txn_retry){ .deadline_ns = r->deadline_ns,
					   .timeout_ns = timeout_of(r),
					   .exact = r->run->options.timeout_ns,
					   .own = r->own,
					   .urgent = r->lazy };
	txn_retry_init(&j->job.retry, r->runner->env, j);
	CDS_INIT_LIST_HEAD(&j->members);
	member_add(j, r);
	return &j->job;
}

/* The job's deadline ends all of its runs, so none may have a longer timeout. None passes a waiting one. */
static bool job_join(struct kv_job *job, struct kv_request *request)
{
	struct run_request *r = run_of(request);
	const struct txn_step *s = r->run->steps;
	struct run_job *j = job_of(job);

	if (job->requests == JOB_RUNS_MAX || j->bytes + s->value.len > JOB_BYTES_MAX ||
	    j->lists + changes_list(s) > JOB_LISTS_MAX || timeout_of(r) > job->retry.timeout_ns ||
	    !cds_list_empty(&job->waiting) || !bytes_eq(s->key, run_first(j)->run->steps->key))
		return false;
	member_add(j, r);
	r->runner->count->combined++;
	return true;
}

static struct kv_reservation *job_reservation(struct kv_job *job)
{
	xassert(!job->reservations_n);
	return &job_of(job)->reservation;
}

/* From the event loop, so that no callback runs inside txn_run_start(). */
static void job_start(struct kv_job *job)
{
	txn_retry_after(&job->retry, 0, run_attempt_begin);
}

static const struct combine_ops run_ops = {
	.keys = run_keys,
	.open = job_open,
	.join = job_join,
	.reservation = job_reservation,
	.wait = timer_start,
	.start = job_start,
};

/* Time that does not count for a job, such as a wait for a guard, does not count for the runs after it. */
static void deadline_follow(struct run_request *r, const struct kv_job *job)
{
	if (!r->run->options.timeout_ns && !job->retry.exact &&
	    r->deadline_ns < job->retry.deadline_ns)
		r->deadline_ns = job->retry.deadline_ns;
}

static void job_free(struct run_job *j)
{
	struct run_request *r;

	cds_list_for_each_entry(r, &j->job.waiting, request.node)
		deadline_follow(r, &j->job);
	combine_end(&j->job);
	pool_put(&j->runner->jobs, j);
}

static void job_release(void *ctx)
{
	struct run_job *j = ctx;
	struct combiner *c = &j->runner->combiner;

	combine_plug(c);
	job_free(j);
	combine_unplug(c);
}

/* A client that just misses the next job of a distant key would wait for whole round trips. */
static uint64_t job_linger_ns(struct run_job *j)
{
	struct forwarder *f = j->runner->forwarder;

	if (!j->job.reservations_n || (j->job.requests < 2 && cds_list_empty(&j->job.waiting)) ||
	    !forward_active(f))
		return 0;
	return forward_linger_ns(f, FORWARD_STEPS, run_first(j)->run->steps->key);
}

/* A run has left its job. */
static void job_shrink(struct run_job *j)
{
	if (cds_list_empty(&j->members)) {
		run_attempt_abort(j);
		job_release(j);
		return;
	}
	if (j->job.retry.deadline_ns < run_first(j)->deadline_ns)
		j->job.retry.deadline_ns = run_first(j)->deadline_ns;
	/* Until its commit, an attempt borrows from the steps of all runs. */
	if (j->attempt.state == RUN_STEPS) {
		run_attempt_abort(j);
		txn_retry_after(&j->job.retry, TXN_STALL_NS, run_attempt_begin);
	}
}

static void run_detach(struct run_request *r)
{
	timer_stop(r);
	combine_cancel(&r->request);
	r->run->state = NULL;
	if (r->job)
		job_shrink(r->job);
}

static void run_end(struct run_request *r, const struct txn_commit *commit, int status)
{
	struct txn_run *run = r->run;
	int own = run->steps_n == 1 ? run->steps->status : 0;

	/* In a shared job its step may have failed alone. */
	run->status = !status && !commit->repeated && run->strict && own != -ENOENT ? own : status;
	run->repeated = commit->repeated;
	run->version = commit->version;
	/* Transactions have odd writers, so no key ever has this version. */
	if (!status && r->superseded && !r->remote)
		run->version.writer = 2ULL * r->superseded;
	if (!commit->repeated && (!status || status == -ETIMEDOUT))
		shares_charge(r->runner, run->options.id_user);
	run_detach(r);
	run->done(run);
	pool_put(&r->runner->requests, r);
}

void run_eject(struct run_request *r)
{
	run_end(r, &(struct txn_commit){ 0 }, -ECANCELED);
}

void run_job_end(struct run_job *j, int status)
{
	const struct txn_commit commit = j->attempt.commit;
	struct combiner *c = &j->runner->combiner;
	uint64_t linger_ns = job_linger_ns(j);
	struct run_request *r;
	CDS_LIST_HEAD(members);

	cds_list_for_each_entry(r, &j->members, request.node)
		r->job = NULL;
	cds_list_splice(&j->members, &members);
	combine_plug(c);
	if (linger_ns)
		combine_linger(&j->job, j->job.requests, linger_ns, job_release);
	else
		job_free(j);
	/* A callback may stop other members. */
	while (!cds_list_empty(&members))
		run_end(cds_list_first_entry(&members, struct run_request, request.node), &commit,
			status);
	combine_unplug(c);
}

int run_expired_status(const struct runner *runner)
{
	/* A node that cannot compare its clock has reached no other node. */
	return txn_time_status(runner->txns) == -EAGAIN ? -EHOSTUNREACH : -ECANCELED;
}

static void run_timeout(void *ctx)
{
	static const struct txn_commit none;
	struct run_request *r = ctx;
	const struct kv_job *job = r->job ? &r->job->job : r->request.awaited;

	if (job)
		deadline_follow(r, job);
	if (env_now(r->runner->env) < r->deadline_ns)
		timer_start(&r->request);
	else if (r->job && (r->job->attempt.state == RUN_COMMITTING || r->job->attempt.call))
		run_end(r, &none, -ETIMEDOUT);
	else
		run_end(r, &none, run_expired_status(r->runner));
}

struct bytes run_id_key(struct run_request *r, struct bytes id)
{
	size_t len = sizeof(TXN_OWN_ID) - 1;

	xassert(id.len && id.len <= TXN_ID_MAX);
	memcpy(r->key, TXN_OWN_ID, len);
	memcpy(r->key + len, id.data, id.len);
	return bytes_of(r->key, len + id.len);
}

struct run_request *run_new(struct runner *runner)
{
	struct run_request *r = pool_get(&runner->requests);

	if (!r) {
		runner->count->refused++;
		return NULL;
	}
	r->runner = runner;
	r->timer = (struct env_timer){ .fire = run_timeout, .ctx = r };
	return r;
}

void run_submit(struct run_request *r, struct txn_run *run)
{
	r->run = run;
	r->combines = r->remote || (!r->own && may_combine(run));
	r->deadline_ns = env_now(r->runner->env) + timeout_of(r);
	run->state = r;
	run->repeated = false;
	for (uint32_t i = 0; i < run->steps_n; i++)
		run->steps[i].delta = run->steps[i].number;
	combine_submit(&r->runner->combiner, &r->request);
}

void run_stop(struct run_request *r)
{
	/* Its commit continues. */
	if (r->job && r->job->attempt.state == RUN_COMMITTING)
		shares_charge(r->runner, r->run->options.id_user);
	run_detach(r);
	pool_put(&r->runner->requests, r);
}

static int run_start(struct txns *txns, struct txn_run *run, bool own)
{
	struct run_request *r;

	if (run->options.id.len > TXN_ID_MAX)
		return -EMSGSIZE;
	if (run->steps_n > TXN_STEPS_MAX)
		return -E2BIG;
	xassert(run->done && (run->steps || !run->steps_n));
	r = run_new(txns_runner(txns));
	if (!r)
		return -ENOBUFS;
	r->own = own;
	run_submit(r, run);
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

void txn_run_stop(struct txns *txns, struct txn_run *run)
{
	if (run->state)
		run_stop(run->state);
}

struct contention *txns_contention(struct txns *txns)
{
	return &txns_runner(txns)->contention;
}

struct forwarder *txns_forwarder(struct txns *txns)
{
	return txns_runner(txns)->forwarder;
}

void runner_codec_set(struct txns *txns, const struct txn_codec *codec)
{
	txns_runner(txns)->codec = codec;
}

const struct txn_codec *runner_codec(struct txns *txns)
{
	return txns_runner(txns)->codec;
}

size_t runner_arena_size(const struct txn_config *cfg)
{
	/* The arena and the pools round each piece up. */
	const size_t padding = 32;

	return sizeof(struct runner) + 5 * padding + forwarder_size(cfg) +
	       sizeof(struct id_usage) * cfg->txns_max +
	       (sizeof(struct run_request) + sizeof(struct run_job) + padding) * RUNS_PER_SLOT *
		       cfg->txns_max;
}

void runner_init(struct arena *arena, const struct txn_home *home, const struct txn_config *cfg,
		 struct txns *txns)
{
	struct runner *runner = arena_alloc(arena, sizeof(*runner));

	runner->env = home->env;
	runner->dht = home->dht;
	runner->txns = txns;
	runner->timeout_ns = cfg->txn_ns;
	runner->count = txns_attach(txns, &(struct txn_upcalls){ runner, run_delete_hidden });
	pool_init(&runner->requests, arena, sizeof(struct run_request),
		  RUNS_PER_SLOT * cfg->txns_max);
	pool_init(&runner->jobs, arena, sizeof(struct run_job), RUNS_PER_SLOT * cfg->txns_max);
	shares_init(runner, arena, cfg->txns_max);
	combine_init(&runner->combiner, home->env, &run_ops, runner->bucket, RUN_BUCKETS);
	runner->forwarder = forwarder_init(arena, home, cfg, txns);
	forward_register(runner->forwarder, FORWARD_STEPS, run_remote_serve, runner);
}
