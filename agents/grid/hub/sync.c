// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * One round reads the digest. If that differs from the copy's, it reads the supplement, and the
 * whole state unless the supplement fits the copy. It then commits at most one update, on the
 * condition that the digest is unchanged. A round runs only for a job, or when there is a sign that
 * the store differs from the copy.
 */
#include "sync.h"

#include <stdlib.h>

#include <common/base/assert.h>
#include <common/env/level.h>
#include <grid/desired/observed.h>
#include <grid/desired/retention.h>
#include <kv/api/txn.h>

#define READ_NS	   (3 * ENV_SEC)
/* An update starts no new attempt after this time. */
#define UPDATE_NS  (6 * ENV_SEC)
#define BACKOFF_NS (50 * ENV_MS)

#define STATE_KEY  bytes_of(DESIRED_KEY, DESIRED_KEY_LEN)
#define OBSERVED_KEY bytes_of(DESIRED_OBSERVED_KEY, sizeof(DESIRED_OBSERVED_KEY) - 1)
#define DIGEST_KEY bytes_of(DESIRED_DIGEST_KEY, sizeof(DESIRED_DIGEST_KEY) - 1)

/**
 * struct desired_sync - the connection between the copy and the store
 * @desired: the copy
 * @node: the store
 * @syskeys: polls the state, and spreads it between the nodes
 * @env: environment
 * @timer: starts the next round
 * @round: number of rounds started
 * @running: a round is in progress
 * @poked: the next one starts at once
 * @no_space: the last commit was refused for disk space. Only the keys of every release are sure to get some
 * @jobs: in the order of arrival
 * @committing: the job whose update is in @run, or NULL
 * @next: what it writes; zeroed while @run writes the copy back
 * @stored: the digest in the store; empty if there is none
 * @digests: memory of @stored, and of the digest that @run writes
 * @digest_read: reads the digest
 * @supplement: the one that this round has read, or that @run writes; otherwise without data
 * @supplement_read: reads the supplement
 * @state_read: reads the state
 * @confirmed: a bit for each of the two system keys that was read since the copy was last found fresh
 * @run: the commit
 * @steps: its steps, followed by the keys of the archives among them
 * @history: counters
 */
struct desired_sync {
	struct desired *desired;
	struct node *node;
	struct syskeys *syskeys;
	struct env *env;
	struct env_timer timer;
	uint64_t round;
	bool running;
	bool poked;
	bool no_space;
	struct cds_list_head jobs;
	struct desired_job *committing;
	struct history_update next;
	struct buf stored;
	uint8_t digests[2][DESIRED_DIGEST_LEN];
	struct dht_op digest_read;
	struct buf supplement;
	struct dht_op supplement_read;
	struct dht_op state_read;
	uint32_t confirmed;
	struct txn_run run;
	struct txn_step *steps;
	struct history_counters history;
};

static void job_end(struct desired_job *job, int err)
{
	cds_list_del_init(&job->node);
	job->done(job->ctx, err);
}

/* The oldest job that was submitted before this round began, or NULL. */
static struct desired_job *due_job(struct desired_sync *s)
{
	struct desired_job *job;

	if (cds_list_empty(&s->jobs))
		return NULL;
	job = cds_list_first_entry(&s->jobs, struct desired_job, node);
	return job->round <= s->round ? job : NULL;
}

static void supplement_set(struct desired_sync *s, struct buf supplement)
{
	free(s->supplement.data);
	s->supplement = supplement;
}

static void round_end(struct desired_sync *s)
{
	supplement_set(s, (struct buf){});
	xassert(s->running && !s->next.state);
	s->running = false;
	if (s->poked || !cds_list_empty(&s->jobs))
		env_timer_set(s->env, &s->timer, 0);
}

static bool equals_gossip(const struct desired_sync *s)
{
	return supplement_agrees(desired_current(s->desired),
				 syskeys_value(s->syskeys, SYSKEY_DESIRED),
				 syskeys_value(s->syskeys, SYSKEY_OBSERVED));
}

static void adopt_if_later(struct desired_sync *s, struct desired_state *state)
{
	const struct desired_state *own = desired_current(s->desired);

	if (desired_state_supersedes(state, false, own->origin, own->version))
		desired_adopt(s->desired, state, false);
	else
		free(state);
}

/* The store does not respond, but another node may have passed on a later version. */
static void adopt_gossip(struct desired_sync *s)
{
	struct desired_state *state;

	if (equals_gossip(s))
		return;
	if (!desired_state_decode(syskeys_value(s->syskeys, SYSKEY_DESIRED), &state))
		adopt_if_later(s, state);
	if (!supplement_apply(desired_current(s->desired),
			      syskeys_value(s->syskeys, SYSKEY_OBSERVED), &state))
		adopt_if_later(s, state);
}

/* No job has been attempted, so none has an unknown outcome. */
static void round_failed(struct desired_sync *s, int err)
{
	struct desired_job *job;

	adopt_gossip(s);
	while ((job = due_job(s)))
		job_end(job, err == -ETIMEDOUT ? -EHOSTUNREACH : err);
	round_end(s);
}

static void committed(struct txn_run *run)
{
	struct desired_sync *s = run->ctx;
	bool conflict = run->status == -EEXIST || run->status == -ECANCELED;
	struct desired_state *next = s->next.state;

	/* The copy has not changed since the update was derived from it. */
	xassert(!next || next->version == desired_current(s->desired)->version + 1);
	s->no_space = run->status == -ENOSPC && !s->no_space &&
		      (s->next.added_n || s->supplement.data);
	if (run->status) {
		next = NULL;
	} else {
		s->history.archived += s->next.archived;
		s->history.dropped += s->next.dropped;
		s->next.state = NULL;
	}
	history_update_free(&s->next);
	free(s->steps);
	s->steps = NULL;
	if (next && s->supplement.data)
		syskeys_written(s->syskeys, SYSKEY_OBSERVED, &run->version,
				buf_bytes(&s->supplement));
	else if (next)
		syskeys_written(s->syskeys, SYSKEY_DESIRED, &run->version, next->encoded);
	if (next)
		desired_adopt(s->desired, next, true);
	if (conflict || s->no_space) {
		s->running = false;
		env_timer_set(s->env, &s->timer, env_random_below(s->env, BACKOFF_NS));
	} else if (s->committing) {
		job_end(s->committing, run->status);
		round_end(s);
	} else if (run->status) {
		round_failed(s, run->status);
	} else {
		round_end(s);
	}
	s->committing = NULL;
}

struct bytes desired_archive_key(struct bytes name, uint8_t out[DESIRED_ARCHIVE_KEY_MAX])
{
	struct buf key = buf_of(out, DESIRED_ARCHIVE_KEY_MAX);

	buf_append(&key, DESIRED_ARCHIVE_PREFIX, sizeof(DESIRED_ARCHIVE_PREFIX) - 1);
	buf_append(&key, name.data, name.len);
	return buf_bytes(&key);
}

/* @keys has DESIRED_ARCHIVE_KEY_MAX bytes for each step. */
static void add_archive_steps(struct desired_sync *s, struct txn_step *step, uint8_t *keys)
{
	const struct desired_entry *e =
		desired_next(desired_current(s->desired), HISTORY_ARCHIVE_KIND, NULL);

	for (uint32_t i = 0; i < s->next.added_n; i++, keys += DESIRED_ARCHIVE_KEY_MAX) {
		const struct history_archive *a = &s->next.added[i];

		*step++ = (struct txn_step){ .kind = TXN_WRITE,
					     .key = desired_archive_key(bytes_str(a->name), keys),
					     .value = buf_bytes(&a->records) };
	}
	for (uint32_t i = 0; i < s->next.expired; i++, keys += DESIRED_ARCHIVE_KEY_MAX)
		*step++ =
			(struct txn_step){ .kind = TXN_DELETE,
					   .key = desired_archive_key(bytes_str(e[i].name), keys) };
}

static int commit_start(struct desired_sync *s, const struct desired_state *state)
{
	const uint32_t n = 3 + s->next.added_n + s->next.expired;
	struct txn_step *step = calloc(n, sizeof(*step) + DESIRED_ARCHIVE_KEY_MAX);

	s->steps = step;
	s->run = (struct txn_run){ .done = committed, .ctx = s, .steps = step, .strict = true };
	if (!step)
		return -ENOMEM;
	*step++ = (struct txn_step){ .kind = TXN_TEST_SET,
				     .key = DIGEST_KEY,
				     .absent = !s->stored.len,
				     .expect = buf_bytes(&s->stored),
				     .value = desired_state_digest(state, s->digests[1]) };
	*step++ = (struct txn_step){ .kind = s->supplement.data ? TXN_WRITE : TXN_DELETE,
				     .key = OBSERVED_KEY,
				     .value = buf_bytes(&s->supplement) };
	if (!s->supplement.data) {
		*step++ = (struct txn_step){ .kind = TXN_WRITE,
					     .key = STATE_KEY,
					     .value = state->encoded };
		add_archive_steps(s, step, (uint8_t *)(s->steps + n));
	}
	s->run.steps_n = s->supplement.data ? 2 : n;
	return txn_own_start(node_txns(s->node), &s->run);
}

/* Release 0.4.0 reads only the whole state. */
static void commit(struct desired_sync *s, const struct desired_state *state)
{
	bool partial = s->next.state && !s->no_space &&
		       feature_level_reached(s->env, FEATURE_LEVEL_0_5);
	int err;

	supplement_set(s, partial ? supplement_make(desired_current(s->desired), state) :
				    (struct buf){});
	err = commit_start(s, state);
	if (err) {
		s->run.status = err;
		committed(&s->run);
	}
}

static enum history_mode history_mode(const struct desired_sync *s)
{
	if (s->no_space)
		return HISTORY_POSTPONE;
	return feature_level_reached(s->env, FEATURE_LEVEL_0_5) ? HISTORY_ARCHIVE : HISTORY_DROP;
}

static int prepare(struct desired_sync *s, struct desired_job *job)
{
	int err;

	if (env_now(s->env) > job->deadline_ns)
		return -ECANCELED;
	err = history_apply(desired_current(s->desired), job->changes, job->n,
			    env_random(s->env) | 1, job->author, history_mode(s), &s->next);
	desired_counters(s->desired)->too_large += err == -E2BIG;
	if (s->next.state && job->validate)
		err = job->validate(desired_current(s->desired), s->next.state, job->changes,
				    job->n, job->why, sizeof(job->why));
	if (err)
		history_update_free(&s->next);
	return err;
}

/* The copy is up to date. */
static void run_jobs(struct desired_sync *s)
{
	struct desired_job *job;

	desired_confirm(s->desired);
	while ((job = due_job(s))) {
		int err = job->n || job->author ? prepare(s, job) : 0;

		if (s->next.state) {
			s->committing = job;
			commit(s, s->next.state);
			return;
		}
		job_end(job, err);
	}
	round_end(s);
}

/* The state was read after the supplement, so it is either the base of that, or later. */
static int decode_stored(const struct desired_sync *s, struct bytes whole,
			 struct desired_state **out)
{
	struct desired_state *later;
	int err = desired_state_decode(whole, out);

	if (err)
		return err;
	err = supplement_apply(*out, buf_bytes(&s->supplement), &later);
	if (err == -ESTALE)
		return 0;
	if (!err && later->version <= (*out)->version) {
		free(later);
		return 0;
	}
	free(*out);
	*out = err ? NULL : later;
	return err;
}

static void state_read(struct dht_op *op)
{
	struct desired_sync *s = op->ctx;
	const struct desired_state *copy = desired_current(s->desired);
	struct desired_state *state;
	int err = op->status;

	if (!err || err == -ENOENT)
		err = decode_stored(s, err ? bytes_of(NULL, 0) : op->value, &state);
	if (err) {
		desired_counters(s->desired)->malformed += !op->status;
		round_failed(s, err);
		return;
	}
	/* Reads are linearisable, so this happens only after an accepted loss of data. */
	if (state->version < copy->version) {
		free(state);
		desired_counters(s->desired)->restored++;
		env_log(s->env, ENV_WARN, ENV_SUB_MAIN,
			"the store has lost the desired state; restoring this node's copy");
		commit(s, copy);
		return;
	}
	if (bytes_eq(state->encoded, copy->encoded))
		free(state);
	else
		desired_adopt(s->desired, state, true);
	run_jobs(s);
}

static void read_key(struct desired_sync *s, struct dht_op *op, struct bytes key,
		     void (*done)(struct dht_op *op))
{
	int err;

	*op = (struct dht_op){ .done = done,
			       .ctx = s,
			       .kind = DHT_GET,
			       .key = key,
			       .own = true,
			       .timeout_ns = READ_NS };
	err = dht_op_start(node_dht(s->node), op);
	if (err)
		round_failed(s, err);
}

static void supplement_read(struct dht_op *op)
{
	struct desired_sync *s = op->ctx;
	const struct desired_state *copy = desired_current(s->desired);
	struct bytes value = op->status ? bytes_of(NULL, 0) : op->value;
	struct desired_state *state = NULL;

	if (op->status && op->status != -ENOENT) {
		round_failed(s, op->status);
		return;
	}
	if (!supplement_apply(copy, value, &state) && state->version > copy->version) {
		desired_adopt(s->desired, state, true);
		run_jobs(s);
		return;
	}
	free(state);
	supplement_set(s, buf_of(malloc(value.len + 1), value.len));
	if (!s->supplement.data || buf_append(&s->supplement, value.data, value.len))
		round_failed(s, -ENOMEM);
	else
		read_key(s, &s->state_read, STATE_KEY, state_read);
}

static void digest_read(struct dht_op *op)
{
	struct desired_sync *s = op->ctx;
	struct bytes own = desired_state_digest(desired_current(s->desired), s->digests[1]);
	int err;

	s->stored = buf_of(s->digests[0], DESIRED_DIGEST_LEN);
	err = op->status ?: buf_append(&s->stored, op->value.data, op->value.len);
	if (err && err != -ENOENT)
		round_failed(s, err);
	else if (bytes_eq(buf_bytes(&s->stored), own))
		run_jobs(s);
	else
		read_key(s, &s->supplement_read, OBSERVED_KEY, supplement_read);
}

static void round_start(void *ctx)
{
	struct desired_sync *s = ctx;

	xassert(!s->running && !s->next.state && !s->committing);
	s->running = true;
	s->poked = false;
	s->round++;
	read_key(s, &s->digest_read, DIGEST_KEY, digest_read);
}

void desired_sync_start(struct desired_sync *s)
{
	round_start(s);
}

void desired_sync_poke(struct desired_sync *s)
{
	s->poked = true;
	if (s->round && !s->running)
		env_timer_set(s->env, &s->timer, 0);
}

static void record_event(struct desired_sync *s, enum syskey key, enum syskey_event event)
{
	if (equals_gossip(s)) {
		if (event == SYSKEY_READ || event == SYSKEY_VOUCHED)
			s->confirmed |= 1U << key;
		if (s->confirmed == (1U << SYSKEY_DESIRED | 1U << SYSKEY_OBSERVED)) {
			s->confirmed = 0;
			desired_confirm(s->desired);
		}
		return;
	}
	s->confirmed = 0;
	/* The later steps of a round depend on the current version. */
	if (event == SYSKEY_PULLED && (!s->running || s->digest_read.state))
		adopt_gossip(s);
	desired_sync_poke(s);
}

static void state_event(void *ctx, enum syskey_event event, const struct dht_version *version)
{
	record_event(ctx, SYSKEY_DESIRED, event);
}

static void supplement_event(void *ctx, enum syskey_event event, const struct dht_version *version)
{
	record_event(ctx, SYSKEY_OBSERVED, event);
}

void desired_sync_submit(struct desired_sync *s, struct desired_job *job)
{
	job->round = s->round + 1;
	job->deadline_ns = env_now(s->env) + UPDATE_NS;
	cds_list_add_tail(&job->node, &s->jobs);
	desired_sync_poke(s);
}

void desired_sync_cancel(struct desired_sync *s, struct desired_job *job)
{
	cds_list_del_init(&job->node);
	if (s->committing == job)
		s->committing = NULL;
}

const struct history_counters *desired_sync_history(const struct desired_sync *s)
{
	return &s->history;
}

struct desired_sync *desired_sync_create(struct desired *d, struct node *node,
					 struct syskeys *syskeys)
{
	struct desired_sync *s = calloc(1, sizeof(*s));

	if (!s)
		return NULL;
	s->desired = d;
	s->node = node;
	s->syskeys = syskeys;
	s->env = desired_host(d)->env;
	s->timer = (struct env_timer){ .fire = round_start, .ctx = s };
	CDS_INIT_LIST_HEAD(&s->jobs);
	syskeys_subscribe(syskeys, SYSKEY_DESIRED,
			  (struct syskey_subscriber){ state_event, s, true });
	syskeys_subscribe(syskeys, SYSKEY_OBSERVED,
			  (struct syskey_subscriber){ supplement_event, s, true });
	return s;
}

void desired_sync_destroy(struct desired_sync *s)
{
	if (!s)
		return;
	syskeys_subscribe(s->syskeys, SYSKEY_DESIRED, (struct syskey_subscriber){ 0 });
	syskeys_subscribe(s->syskeys, SYSKEY_OBSERVED, (struct syskey_subscriber){ 0 });
	dht_op_stop(node_dht(s->node), &s->digest_read);
	dht_op_stop(node_dht(s->node), &s->supplement_read);
	dht_op_stop(node_dht(s->node), &s->state_read);
	txn_run_stop(node_txns(s->node), &s->run);
	env_timer_cancel(s->env, &s->timer);
	history_update_free(&s->next);
	free(s->steps);
	free(s->supplement.data);
	free(s);
}
