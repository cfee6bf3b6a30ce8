// SPDX-License-Identifier: GPL-2.0-or-later
#include "claim_query.h"

#include <errno.h>
#include <stdio.h>

#include <common/base/be.h>
#include <overlay/ring/call.h>
#include <select/routing/rank.h>

/* Claims do not depend on the key store: after this time they continue without the log. */
#define STAMP_NS    (500 * ENV_MS)
/* Round trips that are added: to find the owners, to connect and to read. */
#define STAMP_TRIPS 8
/* Attempts to write a bucket that other releases change too. */
#define LOG_TRIES   32

const char *claim_quote(struct bytes name, char out[CLAIM_QUOTED_MAX])
{
	char *at = out;

	*at++ = '"';
	for (size_t i = 0; i < name.len; i++) {
		if (name.data[i] == '"' || name.data[i] == '\\')
			*at++ = '\\';
		*at++ = (char)name.data[i];
	}
	memcpy(at, "\"", 2);
	return out;
}

struct bytes claim_log_key(struct bytes job, uint8_t out[CLAIM_LOG_KEY_LEN])
{
	const size_t len = sizeof(CLAIM_LOG_PREFIX) - 1;

	memcpy(out, CLAIM_LOG_PREFIX, len);
	be16_store(out + len, releases_hash(job) % RELEASES_BUCKETS);
	return bytes_of(out, CLAIM_LOG_KEY_LEN);
}

static void fail(struct claim_query *c, int status, const char *text)
{
	c->op->status = status;
	snprintf(c->error, sizeof(c->error), "%s", text);
	c->done(c->op);
}

static uint32_t members(const struct claim_query *c)
{
	return c->all->roster->n - roster_count(c->all->roster, PRESENCE_RETIRED);
}

/* A complete result omits failed machines once the routing tables have evicted them. */
static bool reached_all(const struct claim_query *c, const struct select_op *op)
{
	return !op->missing && op->visited >= members(c);
}

static const char *too_few(const struct claim_query *c)
{
	if (c->q.claim == QUERY_CLAIM_TAKE)
		return "fewer machines match, or are free, than are needed";
	if (*c->other && (c->ambiguous || strcmp(c->other, c->owner) != 0))
		return "another user has a job of this name; see 'xosctl -d claim list', and name the owner";
	if (c->run.done && !c->run.status && !c->op->matched && !reached_all(c, c->op))
		return "the job holds none of the machines that respond; any others release it when they return";
	if (c->op->outcome == SELECT_PARTIAL)
		return "too few claims of this job were found, and some machines did not respond; try again";
	if (c->op->matched)
		return "the job holds fewer machines than are needed; its claims are unchanged";
	return "the job holds no such machine; its claim may have expired, or belong to another user";
}

static void finish(struct claim_query *c)
{
	if (c->op->status)
		fail(c, c->op->status, too_few(c));
	else
		c->done(c->op);
}

static void read_bucket(struct claim_query *c, uint64_t timeout_ns, void (*done)(struct dht_op *op))
{
	int err;

	c->read = (struct dht_op){ .done = done,
				   .ctx = c,
				   .kind = DHT_GET,
				   .timeout_ns = timeout_ns,
				   .key = claim_log_key(query_job(&c->q), c->key) };
	err = dht_op_start(node_dht(c->all->node), &c->read);
	if (err) {
		c->read.status = err;
		done(&c->read);
	}
}

/* Return: 0 or why the read failed. */
static int bucket_of(const struct dht_op *op, struct bytes *out)
{
	*out = op->status ? bytes_of(NULL, 0) : op->value;
	return op->status == -ENOENT ? 0 : op->status;
}

/* --- after a release ---------------------------------------------------------------- */

static void not_logged(struct claim_query *c)
{
	if (reached_all(c, c->op)) {
		finish(c);
		return;
	}
	c->all->releases_unlogged++;
	c->op->outcome = SELECT_PARTIAL;
	fail(c, -EHOSTUNREACH,
	     "some machines do not respond and keep their claims, because the release could not be stored for them; see 'xosctl status' and repeat it");
}

static void log_release(struct dht_op *op);

static void logged(struct txn_run *run)
{
	struct claim_query *c = run->ctx;

	if (run->status == -ECANCELED && ++c->tries < LOG_TRIES)
		read_bucket(c, 0, log_release);
	else if (run->status)
		not_logged(c);
	else
		finish(c);
}

static void log_release(struct dht_op *op)
{
	struct claim_query *c = op->ctx;
	struct txns *txns = node_txns(c->all->node);
	const struct wire_select_release entry = { .number = txn_now(txns),
						   .job = query_job(&c->q),
						   .owner = bytes_str(c->owner),
						   .text = c->text };
	struct buf out = buf_of(c->bucket, sizeof(c->bucket));
	struct bytes old;

	if (bucket_of(op, &old) || releases_append(old, entry, &out)) {
		not_logged(c);
		return;
	}
	c->step[0] =
		(struct txn_step){ .kind = TXN_EXPECT, .key = op->key, .version = op->version };
	c->step[1] =
		(struct txn_step){ .kind = TXN_WRITE, .key = op->key, .value = buf_bytes(&out) };
	c->run = (struct txn_run){
		.done = logged, .ctx = c, .steps = c->step, .steps_n = 2, .strict = true
	};
	if (txn_own_start(txns, &c->run))
		not_logged(c);
}

static bool needs_log(const struct claim_query *c)
{
	const struct select_op *op = c->op;

	if (c->q.claim != QUERY_CLAIM_RELEASE || (c->q.min > 1 && op->matched < c->q.min))
		return false;
	if ((c->one_machine && op->count) ||
	    (op->count == c->q.limit && op->count < QUERY_CLAIM_MAX))
		return false;
	/* A roster with fewer members than have responded is out of date. */
	return op->missing || op->visited != members(c);
}

/* Can each machine decide later, and alone, whether the release applies to it? */
static bool can_defer(const struct query *q)
{
	return q->limit == QUERY_CLAIM_MAX && !q->dynamic && !q->spread.len && !q->same.len &&
	       !q->cursor_len && !q->with_n;
}

/* Conditions may keep a query from some machines; only the roster then knows of failed ones. */
static bool some_failed(const struct claim_query *c)
{
	return c->op->missing || roster_count(c->all->roster, PRESENCE_UP) < members(c);
}

static void conclude(struct claim_query *c)
{
	bool needed = needs_log(c);

	if (needed && can_defer(&c->q))
		read_bucket(c, 0, log_release);
	else if (needed && some_failed(c))
		not_logged(c);
	else
		finish(c);
}

/* --- the query ---------------------------------------------------------------------- */

static void run(struct claim_query *c, struct select_op *op, struct bytes text)
{
	struct query_error why;
	int err;

	op->claimant.owner = bytes_str(c->owner);
	err = select_start(c->all->select, op, text, &why);
	if (err)
		fail(c, err, "the node has too many queries in flight; try again");
}

static void machine_listed(struct select_op *op, const struct found *f)
{
}

static void owner_listed(struct select_op *op, const struct found *f,
			 const struct wire_select_reservation *claim)
{
	struct claim_query *c = op->ctx;

	if (*c->other)
		c->ambiguous |= !bytes_eq(claim->owner, bytes_str(c->other));
	else if (claim->owner.len)
		memcpy(c->other, claim->owner.data, claim->owner.len);
}

/* An administrator means another user's job only if it is certainly the only one of its name. */
static void owners_listed(struct select_op *op)
{
	struct claim_query *c = op->ctx;

	if (!*c->other || c->ambiguous || !reached_all(c, op)) {
		conclude(c);
		return;
	}
	memcpy(c->owner, c->other, sizeof(c->owner));
	run(c, c->op, c->text);
}

void claim_query_ran(struct claim_query *c)
{
	char job[CLAIM_QUOTED_MAX], text[CLAIM_QUOTED_MAX + 16];

	if (rank_error(c->op->status)) {
		c->done(c->op);
		return;
	}
	if (c->op->matched || !c->any_owner) {
		conclude(c);
		return;
	}
	c->any_owner = false;
	c->listing = (struct select_op){
		.found = machine_listed, .listed = owner_listed, .done = owners_listed, .ctx = c
	};
	snprintf(text, sizeof(text), "true claims of %s", claim_quote(query_job(&c->q), job));
	run(c, &c->listing, bytes_str(text));
}

static void stamp_and_run(struct dht_op *op)
{
	struct claim_query *c = op->ctx;
	struct select_claimant *who = &c->op->claimant;
	struct buf out = buf_of(c->bucket, sizeof(c->bucket));
	struct bytes bucket;

	who->stamped = !bucket_of(op, &bucket) &&
		       !releases_of_job(bucket, query_job(&c->q), &out, &who->stamp);
	if (who->stamped)
		who->releases = buf_bytes(&out);
	run(c, c->op, c->text);
}

void claim_query_start(struct claim_query *c, const struct query *q, const struct xos_user *user,
		       struct bytes owner)
{
	c->q = *q;
	c->any_owner = user->admin && !owner.len && q->claim != QUERY_CLAIM_TAKE;
	c->op->claimant.admin = user->admin;
	owner = owner.len ? owner : bytes_str(user->name);
	snprintf(c->owner, sizeof(c->owner), "%.*s", (int)owner.len, (const char *)owner.data);
	if (!user->admin && strcmp(c->owner, user->name) != 0) {
		c->all->denied++;
		fail(c, -EPERM, "only an administrator may change the claims of another user");
	} else if (q->claim == QUERY_CLAIM_RELEASE) {
		run(c, c->op, c->text);
	} else {
		read_bucket(c, STAMP_NS + STAMP_TRIPS * ring_rtt_ns(node_ring(c->all->node), NULL),
			    stamp_and_run);
	}
}

void claim_query_stop(struct claim_query *c)
{
	select_cancel(c->all->select, &c->listing);
	dht_op_stop(node_dht(c->all->node), &c->read);
	txn_run_stop(node_txns(c->all->node), &c->run);
}
