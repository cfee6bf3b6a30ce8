// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * One round reads the digest. If that differs from the copy's, it reads the supplement, and the
 * whole state unless the supplement fits the copy. It then commits at most one update, on the
 * condition that the digest is unchanged. A round runs only for a job, or when there is a sign that
 * the store differs from the copy. The texts of an update commit with it, on their own conditions.
 *
 * The three keys have different replicas, so an accepted loss of data can leave the state behind the
 * digest. A node that has the digest's version then writes it back, and the others wait for that.
 */
#include "sync.h"

#include <stdlib.h>

#include <common/base/assert.h>
#include <common/env/level.h>
#include <grid/desired/encoding.h>
#include <grid/desired/observed.h>
#include <grid/desired/retention.h>
#include <kv/api/txn.h>

#define READ_NS	   (3 * ENV_SEC)
/* An update starts no new attempt after this time. */
#define UPDATE_NS  (6 * ENV_SEC)
#define BACKOFF_NS (50 * ENV_MS)
/* A version that the store has lost is given up if no node writes it back within this time. */
#define RESTORE_NS (30 * ENV_SEC)

#define BOTH_KEYS (1U << SYSKEY_DESIRED | 1U << SYSKEY_OBSERVED)

#define STATE_KEY  bytes_of(DESIRED_KEY, DESIRED_KEY_LEN)
#define OBSERVED_KEY bytes_of(DESIRED_OBSERVED_KEY, sizeof(DESIRED_OBSERVED_KEY) - 1)
#define DIGEST_KEY bytes_of(DESIRED_DIGEST_KEY, sizeof(DESIRED_DIGEST_KEY) - 1)

static const enum syskey text_keys[DESIRED_TEXTS] = {
	[DESIRED_RULES] = SYSKEY_ACL,
	[DESIRED_NAMESPACES] = SYSKEY_SPACES,
};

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
 * @next: what it writes; zeroed while @run writes the copy back, or only texts
 * @stored: the digest in the store; empty if there is none
 * @digests: memory of @stored, and of the digest that @run writes
 * @digest_read: reads the digest
 * @supplement: the one that this round has read, or that @run writes; otherwise without data
 * @supplement_read: reads the supplement
 * @state_read: reads the state
 * @confirmed: a bit for each of the two system keys that was read since the copy was last found fresh
 * @behind: likewise, since the two were first found to yield an earlier version than the copy
 * @gossip_version: the version that they yield; 0 if it has to be computed
 * @lost_version: the last version that only the digest had
 * @lost_ns: when that was first seen
 * @run: the commit
 * @steps: its steps, followed by the keys of the archives and by the texts
 * @text_steps: those of them that replace a text, or NULL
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
	uint32_t behind;
	uint64_t gossip_version;
	uint64_t lost_version;
	uint64_t lost_ns;
	struct txn_run run;
	struct txn_step *steps;
	struct txn_step *text_steps[DESIRED_TEXTS];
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

/* Return: the status of the commit. Another round does not help if a text has changed. */
static int texts_committed(struct desired_sync *s)
{
	int status = s->run.status;

	for (uint32_t i = 0; i < DESIRED_TEXTS; i++) {
		const struct txn_step *step = s->text_steps[i];

		if (step && !status)
			syskeys_written(s->syskeys, text_keys[i], &s->run.version, step->value);
		else if (step && status == -EEXIST && step->status == -EEXIST)
			status = -ESTALE;
		s->text_steps[i] = nullptr;
	}
	return status;
}

static void committed(struct txn_run *run)
{
	struct desired_sync *s = run->ctx;
	const int status = texts_committed(s);
	bool conflict = status == -EEXIST || status == -ECANCELED;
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
		job_end(s->committing, status);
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

static size_t texts_size(const struct desired_job *job)
{
	size_t size = 0;

	for (uint32_t i = 0; job && i < DESIRED_TEXTS; i++) {
		if (desired_text_changes(&job->texts[i]))
			size += job->texts[i].old.len + job->texts[i].new.len;
	}
	return size;
}

static struct bytes copy_into(struct buf *memory, struct bytes text)
{
	buf_append(memory, text.data, text.len);
	return bytes_of(memory->data + memory->len - text.len, text.len);
}

/* The job may be cancelled during the commit, so its texts are copied. */
static void add_text_steps(struct desired_sync *s, struct buf memory)
{
	for (uint32_t i = 0; s->committing && i < DESIRED_TEXTS; i++) {
		const struct desired_text *t = &s->committing->texts[i];

		if (!desired_text_changes(t))
			continue;
		s->text_steps[i] = &s->steps[s->run.steps_n++];
		*s->text_steps[i] = (struct txn_step){ .kind = TXN_TEST_SET,
						       .key = syskeys_key(s->syskeys, text_keys[i]),
						       .absent = !t->exists,
						       .expect = copy_into(&memory, t->old),
						       .value = copy_into(&memory, t->new) };
	}
}

static void add_step(struct desired_sync *s, struct txn_step step)
{
	s->steps[s->run.steps_n++] = step;
}

static void add_state_steps(struct desired_sync *s, const struct desired_state *state,
			    uint8_t *keys)
{
	add_step(s, (struct txn_step){ .kind = s->supplement.data ? TXN_WRITE : TXN_DELETE,
				       .key = OBSERVED_KEY,
				       .value = buf_bytes(&s->supplement) });
	if (s->supplement.data)
		return;
	add_step(s,
		 (struct txn_step){ .kind = TXN_WRITE, .key = STATE_KEY, .value = state->encoded });
	add_archive_steps(s, s->steps + s->run.steps_n, keys);
	s->run.steps_n += s->next.added_n + s->next.expired;
}

/* Without a @state, only texts change. */
static int commit_start(struct desired_sync *s, const struct desired_state *state)
{
	const uint32_t n = 3 + s->next.added_n + s->next.expired + DESIRED_TEXTS;
	const size_t keys_size = (size_t)n * DESIRED_ARCHIVE_KEY_MAX;
	const size_t size = texts_size(s->committing);
	const struct bytes old = buf_bytes(&s->stored);
	uint8_t *keys;

	s->steps = calloc(1, n * sizeof(*s->steps) + keys_size + size);
	s->run = (struct txn_run){ .done = committed, .ctx = s, .steps = s->steps, .strict = true };
	if (!s->steps)
		return -ENOMEM;
	keys = (uint8_t *)(s->steps + n);
	if (state || old.len)
		add_step(s, (struct txn_step){
				    .kind = TXN_TEST_SET,
				    .key = DIGEST_KEY,
				    .absent = !old.len,
				    .expect = old,
				    .value = state ? desired_state_digest(state, s->digests[1]) :
						     old });
	if (state)
		add_state_steps(s, state, keys);
	add_text_steps(s, buf_of(keys + keys_size, size));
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

		if (s->next.state || (!err && texts_size(job))) {
			s->committing = job;
			commit(s, s->next.state);
			return;
		}
		job_end(job, err);
	}
	round_end(s);
}

/* The latest version that these values of the two keys yield. */
static int decode_stored(struct bytes whole, struct bytes supplement, struct desired_state **out)
{
	struct desired_state *later;
	int err = desired_state_decode(whole, out);

	if (err)
		return err;
	err = supplement_apply(*out, supplement, &later);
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

/* Is the digest's version later than @available, and may another node still write it back? */
static bool awaits_restore(struct desired_sync *s, uint64_t available)
{
	uint64_t version = desired_encoded_version(buf_bytes(&s->stored));

	if (version <= available)
		return false;
	if (version != s->lost_version) {
		s->lost_version = version;
		s->lost_ns = env_now(s->env);
		env_log(s->env, ENV_WARN, ENV_SUB_MAIN,
			"the store has lost the latest desired state; waiting up to %u s for a node that has it",
			(unsigned int)(RESTORE_NS / ENV_SEC));
	}
	return env_now(s->env) - s->lost_ns < RESTORE_NS;
}

/* The state was read after the supplement, so it is either the base of that, or later. */
static void state_read(struct dht_op *op)
{
	struct desired_sync *s = op->ctx;
	const struct desired_state *copy = desired_current(s->desired);
	struct desired_state *state;
	int err = op->status;

	if (!err || err == -ENOENT)
		err = decode_stored(err ? bytes_of(NULL, 0) : op->value, buf_bytes(&s->supplement),
				    &state);
	if (err) {
		desired_counters(s->desired)->malformed += !op->status;
		round_failed(s, err);
		return;
	}
	if (awaits_restore(s, max_u64(state->version, copy->version))) {
		free(state);
		round_failed(s, -EHOSTUNREACH);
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
	bool suspect = s->behind == BOTH_KEYS;
	int err;

	if (suspect)
		s->behind = 0;
	s->stored = buf_of(s->digests[0], DESIRED_DIGEST_LEN);
	err = op->status ?: buf_append(&s->stored, op->value.data, op->value.len);
	if (err && err != -ENOENT)
		round_failed(s, err);
	else if (!suspect && bytes_eq(buf_bytes(&s->stored), own))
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

/* Return: UINT64_MAX if the state cannot be decoded, because a read would not help then. */
static uint64_t gossip_version(const struct desired_sync *s)
{
	struct bytes whole = syskeys_value(s->syskeys, SYSKEY_DESIRED);
	struct bytes supplement = syskeys_value(s->syskeys, SYSKEY_OBSERVED);
	uint64_t version = desired_encoded_version(whole);
	struct desired_state *state;

	if (desired_encoded_version(supplement) <= version)
		return version;
	if (decode_stored(whole, supplement, &state))
		return UINT64_MAX;
	version = state->version;
	free(state);
	return version;
}

/* One key may just not have been polled yet, so only both together are worth a read of the state. */
static void check_behind(struct desired_sync *s, enum syskey key)
{
	s->gossip_version = s->gossip_version ?: gossip_version(s);
	if (s->gossip_version < desired_current(s->desired)->version)
		s->behind |= 1U << key;
	else
		s->behind = 0;
	if (s->behind == BOTH_KEYS)
		desired_sync_poke(s);
}

static void record_event(struct desired_sync *s, enum syskey key, enum syskey_event event)
{
	bool current = event == SYSKEY_READ || event == SYSKEY_VOUCHED;

	if (syskey_event_is_change(event))
		s->gossip_version = 0;
	if (current)
		check_behind(s, key);
	if (equals_gossip(s)) {
		if (current)
			s->confirmed |= 1U << key;
		if (s->confirmed == BOTH_KEYS) {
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

bool desired_sync_informed(const struct desired_sync *s)
{
	return desired_fresh(s->desired) || syskeys_informed(s->syskeys, SYSKEY_DESIRED);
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
