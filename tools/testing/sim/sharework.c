// SPDX-License-Identifier: GPL-2.0-or-later
#include "sharework.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/minmax.h>
#include <pubsub/group.h>
#include <pubsub/pubsub_priv.h>

#include "chance.h"
#include "machine.h"
#include "pubwork.h"

#define WORKERS	 8
#define JOBS_MAX 400
#define JOBS_FEW 48
#define ACK_NS	 (5 * ENV_SEC)
#define LATER_NS (30 * ENV_SEC)
#define DRAIN_NS (120 * ENV_SEC)
/* The workers are active in this many bursts, which are spread over the faults. */
#define BURSTS	 8

/* @fetched: deliveries that consumers have received. @deliveries: the highest count among these. */
struct job {
	enum history_outcome outcome;
	uint64_t number;
	uint32_t fetched;
	uint32_t deliveries;
	uint32_t acks_started;
	uint64_t acked_ns;
};

/* Those of even index publish. The others fetch a job, and acknowledge or postpone its @delivery. */
struct worker {
	struct sim *sim;
	struct rng rng;
	struct machine *machine;
	bool busy;
	uint64_t since_ns;
	struct job *job;
	uint32_t delivery;
	bool superseded;
	uint8_t data[8];
	struct pubsub_post post;
	struct group_call call;
	struct group_memory mem;
};

/* @unknown: fetches that have failed. @created: the group exists, and so holds all later jobs. */
struct sharework {
	bool stopped;
	bool created;
	uint32_t fetches;
	uint32_t unknown;
	uint32_t jobs_n;
	struct job job[JOBS_MAX];
	struct worker worker[WORKERS];
};

static void worker_run(void *ctx, uint64_t unused);

void sharework_contend(struct machine *m, enum forward_kind kind, struct bytes key)
{
	struct forwarder *f = txns_forwarder(node_txns(m->node));
	uint8_t mem[PUBSUB_KEY_MAX];

	if (kind == FORWARD_PUBLISH)
		key = pubsub_key(mem, 't', key, bytes_of(NULL, 0));
	for (uint32_t i = 0; m->sim->plan.forwarding && i < 3; i++)
		forward_contended(f, kind, key);
}

uint64_t sharework_pause_ns(const struct sim *s, uint64_t used, uint64_t most)
{
	uint64_t period_ns = s->plan.active_ms * ENV_MS / (BURSTS + 1) + 1;

	return used < min_u64(s->now_ns / period_ns, BURSTS) * most / BURSTS ?
		       0 :
		       period_ns - s->now_ns % period_ns;
}

static void worker_next(struct worker *u, int status)
{
	u->busy = false;
	sim_fold(u->sim, (uint32_t)status);
	sim_after(u->sim, 1 + chance_exp(&u->rng, status ? 200 * ENV_MS : ENV_MS), worker_run, u,
		  0);
}

static void job_check(struct sim *s, const struct job *job, bool holds, const char *otherwise)
{
	if (!holds)
		sim_fail(s, "sharing", "job %td %s", job - s->sharework->job, otherwise);
}

static void job_numbered(struct sim *s, struct job *job, uint64_t number)
{
	job_check(s, job, !job->number || job->number == number, "was published twice");
	job->number = number;
}

static void published(struct pubsub_post *post)
{
	struct worker *u = post->ctx;

	if (!post->status) {
		u->job->outcome = HISTORY_OK;
		job_numbered(u->sim, u->job, post->number);
	} else if (post->status == -ECANCELED || post->status == -EHOSTUNREACH ||
		   post->status == PUBSUB_FULL) {
		u->job->outcome = HISTORY_FAILED;
	}
	worker_next(u, post->status);
}

static void fetched(struct group_call *c)
{
	const struct group_message *v = c->mem->v;
	struct worker *u = c->ctx;
	struct sharework *w = u->sim->sharework;

	w->unknown += c->status != 0;
	w->created |= !c->status;
	if (c->lost)
		sim_fail(u->sim, "sharing", "a job that the group awaited was dropped");
	if (!c->status && c->n) {
		struct job *job = &w->job[be64_load(v->m.data.data) % JOBS_MAX];

		job_numbered(u->sim, job, v->m.number);
		job_check(u->sim, job, !job->acked_ns || job->acked_ns >= u->since_ns,
			  "was delivered after its acknowledgement");
		job->deliveries = (uint32_t)max_u64(job->deliveries, v->deliveries);
		job_check(u->sim, job, ++job->fetched <= job->deliveries,
			  "went to two consumers at once");
		u->job = job;
		u->delivery = v->deliveries;
	}
	worker_next(u, c->status);
}

static void acknowledged(struct group_call *c)
{
	struct worker *u = c->ctx;
	struct job *job = u->job;

	job_check(u->sim, job, c->status != -EALREADY || job->acks_started > 1,
		  "was acknowledged twice by one call");
	if (!c->status) {
		job_check(u->sim, job, !job->acked_ns, "was acknowledged by two calls");
		job->acked_ns = u->sim->now_ns;
	}
	u->job = NULL;
	worker_next(u, c->status);
}

static void postponed(struct group_call *c)
{
	struct worker *u = c->ctx;

	job_check(u->sim, u->job, c->status || !u->superseded,
		  "was postponed by a consumer that no longer had it");
	u->job = NULL;
	worker_next(u, c->status);
}

static int publish(struct worker *u, struct pubsub *p)
{
	struct sharework *w = u->sim->sharework;

	be64_store(u->data, w->jobs_n);
	u->job = &w->job[w->jobs_n++];
	u->job->outcome = HISTORY_UNKNOWN;
	u->post = (struct pubsub_post){ .done = published,
					.ctx = u,
					.topic = bytes_str("jobs"),
					.data = bytes_of(u->data, sizeof(u->data)) };
	sharework_contend(u->machine, FORWARD_PUBLISH, u->post.topic);
	return pubsub_publish(p, &u->post);
}

static int consume(struct worker *u, struct pubsub *p)
{
	u->call = (struct group_call){ .done = u->job ? acknowledged : fetched,
				       .ctx = u,
				       .mem = &u->mem,
				       .topic = bytes_str("jobs"),
				       .name = bytes_str("workers"),
				       .user.shares = true,
				       .numbers = u->job ? &u->job->number : NULL,
				       .count = 1,
				       .wait_ns = 2 * ENV_SEC,
				       .ack_ns = ACK_NS };
	if (!u->job) {
		u->sim->sharework->fetches++;
	} else if (pubwork_is_tight(u->sim) && u->sim->working && !rng_below(&u->rng, 10)) {
		u->call.done = postponed;
		u->call.retry = true;
		u->call.deliveries = &u->delivery;
		u->call.ack_ns = LATER_NS;
		u->superseded = u->job->deliveries > u->delivery;
	} else {
		u->job->acks_started++;
	}
	sharework_contend(u->machine, FORWARD_GROUP,
			  group_key(u->mem.key, u->call.topic, u->call.name));
	return group_call_start(p, &u->call);
}

static bool is_usable(struct machine *m)
{
	return m && m->node && m->paused_until_ns <= m->sim->now_ns && machine_has_joined(m);
}

static void worker_run(void *ctx, uint64_t unused)
{
	struct worker *u = ctx;
	struct sim *s = u->sim;
	struct sharework *w = s->sharework;
	uint64_t pause_ns =
		sharework_pause_ns(s, w->jobs_n, s->plan.forwarding ? JOBS_FEW : JOBS_MAX);
	bool publishes = (u - w->worker) % 2 == 0;
	int err;

	if (w->stopped || (publishes && !s->working))
		return;
	/* A late fetch does harm only if it finds a job, so the consumers of most seeds lag. */
	if (!publishes)
		pause_ns = s->plan.forwarding && s->plan.seed % 3 && s->faults && w->created &&
					   !u->job ?
				   sharework_pause_ns(s, w->fetches, JOBS_FEW * 3 / 4) :
				   0;
	else if (!w->created)
		pause_ns = 200 * ENV_MS;
	if (pause_ns) {
		sim_after(s, pause_ns, worker_run, u, 0);
		return;
	}
	if (!is_usable(u->machine)) {
		u->machine = &s->machines[rng_below(&u->rng, s->plan.nodes)];
		worker_next(u, -EAGAIN);
		return;
	}
	u->busy = true;
	u->since_ns = s->now_ns;
	machine_enter(u->machine);
	err = (publishes ? publish : consume)(u, node_pubsub(u->machine->node));
	machine_leave(u->machine);
	xassert(!err);
}

void sharework_start(struct sim *s)
{
	if (!s->plan.work.redis_clients && !(s->pubwork && pubwork_is_tight(s)))
		return;
	s->sharework = calloc(1, sizeof(*s->sharework));
	xassert(s->sharework);
	for (uint32_t i = 0; i < WORKERS; i++) {
		struct worker *u = &s->sharework->worker[i];

		u->sim = s;
		rng_seed(&u->rng, s->plan.seed * 7127 + i);
		worker_next(u, 0);
	}
}

void sharework_machine_died(struct sim *s, uint32_t machine)
{
	const struct forwarder_counters *count =
		forward_counters(txns_forwarder(node_txns(s->machines[machine].node)));

	if (!s->sharework)
		return;
	s->stats.forwards_served += count->served;
	s->stats.forwards_recovered += count->recovered;
	s->stats.forwards_revoked += count->revoked;
	for (uint32_t i = 0; i < WORKERS; i++) {
		struct worker *u = &s->sharework->worker[i];

		if (!u->busy || u->machine->index != machine)
			continue;
		s->sharework->unknown += !u->job;
		u->job = NULL;
		worker_next(u, -ECONNRESET);
	}
}

/* A job that a failed fetch has taken is due by the clock of that time, which may have been ahead. */
static uint32_t deliveries_missing(const struct sharework *w)
{
	uint32_t n = 0;

	for (const struct job *job = w->job; job < w->job + w->jobs_n; job++)
		n += job->fetched ? job->deliveries - job->fetched : job->outcome == HISTORY_OK;
	return n;
}

void check_sharing(struct sim *s)
{
	struct sharework *w = s->sharework;

	if (!w)
		return;
	for (uint64_t until = s->now_ns + DRAIN_NS; !s->failed && s->now_ns < until;) {
		sim_run_until(s, s->now_ns + ACK_NS);
		if (deliveries_missing(w) <= w->unknown)
			break;
	}
	w->stopped = true;
	if (deliveries_missing(w) > w->unknown)
		sim_fail(s, "sharing",
			 "%u deliveries reached no consumer, but only %u fetches failed",
			 deliveries_missing(w), w->unknown);
	for (const struct job *job = w->job; job < w->job + w->jobs_n; job++)
		job_check(s, job, job->outcome != HISTORY_FAILED || !job->fetched,
			  "was refused, but delivered");
}
