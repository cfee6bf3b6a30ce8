// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests for transactions. */
#include "requests_impl.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/base/digest.h>
#include <common/secure/pki/lifetime.h>
#include <kv/api/outcome.h>
#include <pubsub/atomic.h>

#include "system_keys.h"
#include "write_order.h"

/* A transaction of more steps, or whose ranges may return more items, does not wait with short writes. */
#define SHORT_STEPS	  32
#define SHORT_RANGE_ITEMS 128
/* Nor does one whose key this many running steps use: they mostly wait for each other. */
#define CONTENDED_STEPS	  8

/*
 * The request is copied whole: the steps borrow keys and values from it. Steps on topics become
 * the actions of @topics; @action_at has their positions in the request. It is @counted in
 * struct requests.key_users. With @stored its values have the stored form. Otherwise those that need a
 * header are in @escaped.
 */
struct txn_request {
	struct request req;
	struct txn_run run;
	struct txn_step *steps;
	struct pubsub_txn topics;
	uint32_t *action_at;
	uint8_t *escaped;
	bool system;
	bool stored;
	bool counted;
	uint8_t msg[];
};

struct outcome_request {
	struct request req;
	struct txn_outcome outcome;
	uint8_t id[TXN_ID_MAX];
};

static_assert(PUBSUB_ACTIONS_MAX == 256, "the text of E2BIG names it");

const char *request_txn_text(int status)
{
	switch (status) {
	case -ECANCELED:
		return "conflict with another transaction, or a key has another version than expected; "
		       "nothing was done";
	case -EAGAIN:
		return "the grid does not serve yet: it needs one machine for each replica; join more machines, or run \"xosctl config set replicas 1\"";
	case -EHOSTUNREACH:
		return "no majority of a key's replicas responds; nothing was done; see 'xosctl status'";
	case -ETIME:
		return "the clock of this node is wrong; nothing was done; correct it or use another node";
	case -ETIMEDOUT:
		return "timed out; the writes may or may not take effect";
	case -ENOSPC:
		return "the disk of a replica is full; nothing was done; delete data, free disk space or add machines; see 'xosctl status'";
	case -EPERM:
		return "this ID was aborted by an earlier query for its outcome; use a new ID";
	case -ENOTUNIQ:
		return "this ID was used for another transaction; nothing was done; use a new ID";
	case -EUSERS:
		return "this user has too many idempotency IDs, so a new one is refused; wait until older ones expire, or raise grid.idempotency-ids";
	case -E2BIG:
		return "the transaction is too large: the limits are 100000 keys, 32 MiB written, 32 MiB read, "
		       "256 publish and ack steps, and 512 ranges if it writes; nothing was done";
	case -EIO:
		return "a part of a large value is missing; write or delete the key, or restore it";
	case -ENOSTR:
		return "the key holds a Redis collection, not a string; use the Redis port";
	case -EEXIST:
		return "a key has another value than the transaction expects";
	case -EINVAL:
		return "invalid step: the key is empty, or the value is not a number or not a list";
	case -EALREADY:
		return "the message is not pending in this consumer group: it was acknowledged already, moved to the dead-letter topic, or never delivered; nothing was done";
	case PUBSUB_FULL:
		return "the backlog of this topic or this user is full (topics.backlog-mib, user-mib or total-mib); nothing was done; see 'xosctl doctor'";
	case PUBSUB_FOREIGN:
		return "another user owns this subscriber or consumer group, or it holds messages; choose another name. Joining a group, or using one's own holding reader, needs 'publish' on its topic or 'write' on group/TOPIC";
	case PUBSUB_UNPUBLISHED:
		return "the position to confirm lies beyond the topic's last message; nothing was confirmed. Read without one to continue at the stored position";
	case -EACCES:
		return "a step names one of the grid's own keys";
	case -ERANGE:
		return "a sum does not fit into 64 bits";
	case -EMSGSIZE:
		return "a key or a value is too long: the limits are 1024 bytes and 16 MiB";
	case -ENOBUFS:
		return "the node has too many transactions in flight, or limits.large-mib is used up";
	default:
		return NULL;
	}
}

/* The entry in key_users of step @i; the actions follow the steps. */
static uint32_t *users_of(const struct txn_request *t, uint32_t i)
{
	struct bytes key = i < t->run.steps_n ? t->steps[i].key :
						t->topics.actions[i - t->run.steps_n].topic;

	return &t->req.all->key_users[crc32c(0, key.data, key.len) % REQUEST_KEY_HASHES];
}

/* Count the transaction as a user of its keys. Return: false if one of them is contended. */
static bool keys_enter(struct txn_request *t, bool writes)
{
	uint32_t n = t->run.steps_n + t->topics.actions_n;

	/* Readers take no locks, and single steps share a commit. */
	if (!t->topics.actions_n && (!writes || (n == 1 && !t->run.options.id.len)))
		return true;
	for (uint32_t i = 0; i < n; i++) {
		if (*users_of(t, i) >= CONTENDED_STEPS) {
			t->req.all->contended++;
			return false;
		}
	}
	for (uint32_t i = 0; i < n; i++)
		++*users_of(t, i);
	t->counted = true;
	return true;
}

static void free_steps(struct txn_request *t)
{
	for (uint32_t i = 0; t->counted && i < t->run.steps_n + t->topics.actions_n; i++)
		--*users_of(t, i);
	free(t->steps);
	free(t->escaped);
	free(t->topics.actions);
	free(t->topics.mem);
	free(t->action_at);
}

static void txn_free(struct txn_request *t, int status, const char *text)
{
	free_steps(t);
	request_end(&t->req, status, text);
}

static void cancel_txn(struct request *req)
{
	struct txn_request *t = (struct txn_request *)req;

	txn_run_stop(node_txns(req->all->node), &t->run);
	pubsub_txn_stop(&t->topics);
	free_steps(t);
}

/* The position in the request of a step on keys. */
static uint32_t position_of(const struct txn_request *t, uint32_t step)
{
	for (uint32_t i = 0; i < t->topics.actions_n && t->action_at[i] <= step; i++)
		step++;
	return step;
}

static void say_action(struct txn_request *t, uint32_t i)
{
	const struct pubsub_action *a = &t->topics.actions[i];

	REQUEST_SAY(&t->req, ctl_txn_result, .step = t->action_at[i], .key = a->topic,
		    .kind = a->verb == PUBSUB_PUBLISH ? WIRE_CTL_TXN_KIND_PUBLISH :
							WIRE_CTL_TXN_KIND_ACK,
		    .number = a->number, .has_number = true);
}

static const struct txn_codec *codec_of(const struct txn_request *t, struct bytes key)
{
	return t->stored ? NULL : values_codec(t->req.all, key);
}

/* The next item of a range that the client sees at @now_us. A collection has a @type and no value. */
static bool item_next(const struct txn_request *t, const struct txn_step *s, uint64_t now_us,
		      size_t *pos, struct dht_item *item, const char **type)
{
	while (s->kind == TXN_RANGE && txn_step_item(s, pos, item)) {
		const struct txn_codec *codec = codec_of(t, item->key);
		uint64_t expires_us = 0;

		*type = codec && codec->decode(&item->value, &expires_us) ?
				value_type(item->value) :
				NULL;
		if (*type)
			item->value.len = 0;
		if (!expires_us || expires_us > now_us)
			return true;
	}
	return false;
}

static void say_step(struct txn_request *t, uint32_t i)
{
	const struct txn_step *s = &t->steps[i];
	bool found = s->kind != TXN_RANGE && s->result.data;
	uint64_t now_us = t->run.version.counter ?: txn_now(node_txns(t->req.all->node));
	uint32_t at = position_of(t, i), count = 0;
	struct dht_item item;
	const char *type;

	for (size_t pos = 0; item_next(t, s, now_us, &pos, &item, &type);)
		count++;
	REQUEST_SAY(&t->req, ctl_txn_result, .step = at, .kind = (uint8_t)s->kind,
		    .error = (uint32_t)-s->status, .key = s->key, .value = s->result,
		    .has_value = found, .number = (uint64_t)s->number,
		    .has_number = s->kind == TXN_ADD && !s->status, .counter = s->version.counter,
		    .writer = s->version.writer, .count = count, .resume = s->resume,
		    .has_resume = s->more);
	for (size_t pos = 0; item_next(t, s, now_us, &pos, &item, &type);)
		REQUEST_SAY(&t->req, ctl_txn_item, .step = at, .key = item.key, .value = item.value,
			    .type = bytes_str(type ?: ""), .has_type = type);
}

/* The step that a run has failed at, from 1; 0 when it is not one, or the only one. */
static uint32_t failed_step(const struct txn_run *run)
{
	const struct txn_request *t = run->ctx;

	for (uint32_t i = 0; run->status && i < t->topics.actions_n; i++) {
		if (t->topics.actions[i].status == run->status)
			return t->action_at[i] + 1;
	}
	if (run->status != -EEXIST && run->status != -EINVAL && run->status != -ERANGE &&
	    run->status != -EMSGSIZE && run->status != -ENOSTR)
		return 0;
	for (uint32_t i = 0; run->steps_n + t->topics.actions_n > 1 && i < run->steps_n; i++) {
		if (run->steps[i].status == run->status)
			return position_of(t, i) + 1;
	}
	return 0;
}

static void say_results(struct txn_request *t)
{
	for (uint32_t step = 0, action = 0;
	     step < t->run.steps_n || action < t->topics.actions_n;) {
		/* The results may be far above the client's limit: each step can repeat a large value. */
		if (!control_client_open(t->req.client))
			return;
		if (action < t->topics.actions_n && t->action_at[action] == step + action)
			say_action(t, action++);
		else
			say_step(t, step++);
	}
}

static void run_submit(void *ctx);

/* Start again in the queue of large values. */
static void run_read_long(struct txn_request *t)
{
	t->run.short_reads = false;
	request_read_long(&t->req, t->run.long_len, run_submit);
}

static void run_done(struct txn_run *run)
{
	const char *text = request_txn_text(run->status);
	struct txn_request *t = run->ctx;
	uint32_t failed = failed_step(run);
	char where[CONTROL_TEXT_MAX];

	if (run->status == -EFBIG && run->short_reads) {
		run_read_long(t);
		return;
	}
	if (failed) {
		snprintf(where, sizeof(where), "step %u: %s", failed, text);
		text = where;
	}
	if (!run->status && !run->repeated)
		say_results(t);
	if (!run->status)
		REQUEST_SAY(&t->req, ctl_txn_end, .counter = run->version.counter,
			    .writer = run->version.writer, .repeated = run->repeated);
	txn_free(t, run->status, text);
}

/* The kinds of the control protocol are those of txn.h, in the same order. */
_Static_assert((int)WIRE_CTL_TXN_KIND_EXPECT == (int)TXN_EXPECT &&
		       (int)WIRE_CTL_TXN_KIND_RANGE == (int)TXN_RANGE,
	       "kinds of steps");

_Static_assert(WIRE_CTL_LARGE_MAX == DHT_VALUE_MAX && WIRE_CTL_LARGE_STEPS == TXN_STEPS_MAX,
	       "limits");

static struct txn_step step_of(const struct wire_ctl_txn_step *in)
{
	return (struct txn_step){
		.kind = (enum txn_kind)in->kind,
		.key = in->key,
		.value = in->value,
		.expect = in->expect,
		.absent = !in->has_expect,
		.number = (int64_t)in->number,
		.to = in->to,
		.limit = in->limit,
		.version = { in->counter, in->writer },
	};
}

static int add_step(struct txn_request *t, const struct wire_ctl_txn_step *in)
{
	struct pubsub_txn *p = &t->topics;
	bool publish = in->kind == WIRE_CTL_TXN_KIND_PUBLISH;

	if (!publish && in->kind != WIRE_CTL_TXN_KIND_ACK) {
		t->steps[t->run.steps_n] = step_of(in);
		t->steps[t->run.steps_n++].codec = codec_of(t, in->key);
		return 0;
	}
	if (!p->actions_n) {
		p->actions = calloc(PUBSUB_ACTIONS_MAX, sizeof(*p->actions));
		t->action_at = calloc(PUBSUB_ACTIONS_MAX, sizeof(*t->action_at));
	}
	if (!p->actions || !t->action_at)
		return -ENOBUFS;
	if (p->actions_n == PUBSUB_ACTIONS_MAX)
		return -E2BIG;
	t->action_at[p->actions_n] = t->run.steps_n + p->actions_n;
	p->actions[p->actions_n++] =
		(struct pubsub_action){ .verb = publish ? PUBSUB_PUBLISH : PUBSUB_ACK,
					.topic = in->key,
					.data = in->value,
					.user = request_consumer(&t->req, in->key),
					.number = in->number };
	return 0;
}

static bool needs_header(const struct txn_step *s)
{
	return s->codec && (s->kind == TXN_WRITE || s->kind == TXN_TEST_SET) &&
	       value_stored_len(s->key, s->value) != s->value.len;
}

static int steps_encode(struct txn_request *t)
{
	struct txn_step *end = t->steps + t->run.steps_n;
	size_t size = 0;
	uint8_t *at;

	for (const struct txn_step *s = t->steps; s < end; s++)
		size += needs_header(s) ? value_stored_len(s->key, s->value) : 0;
	if (!size)
		return 0;
	at = t->escaped = malloc(size);
	for (struct txn_step *s = t->steps; at && s < end; s++) {
		if (!needs_header(s))
			continue;
		s->value = value_encode(s->key, s->value, at);
		at += s->value.len;
	}
	return at ? 0 : -ENOBUFS;
}

static int start_run(struct txn_request *t)
{
	struct node *node = t->req.all->node;

	if (!t->topics.actions_n)
		return t->system ? txn_own_start(node_txns(node), &t->run) :
				   txn_run_start(node_txns(node), &t->run);
	t->topics.run = &t->run;
	t->topics.user = fair_user(control_client_user(t->req.client)->name);
	t->topics.mem = malloc(pubsub_txn_size(&t->topics));
	return t->topics.mem ? pubsub_txn_start(node_pubsub(node), &t->topics) : -ENOBUFS;
}

static void run_submit(void *ctx)
{
	int err = start_run(ctx);

	if (err)
		txn_free(ctx, err, request_txn_text(err));
}

static bool is_short(const struct txn_run *run)
{
	uint64_t items = 0;

	if (run->steps_n > SHORT_STEPS)
		return false;
	for (uint32_t i = 0; i < run->steps_n; i++) {
		if (run->steps[i].kind == TXN_RANGE)
			items += run->steps[i].limit ?: DHT_PAGE_ITEMS_MAX;
	}
	return items <= SHORT_RANGE_ITEMS;
}

/* A restore may write the keys of topics, and outcomes. Return: false if the request was refused. */
static bool system_allowed(struct requests *all, struct control_client *client,
			   const struct wire_ctl_txn *m)
{
	struct wire_ctl_txn_step step;
	bool writes = false;
	size_t pos = 0;

	while (wire_ctl_txn_step_list_next(&m->steps, &pos, &step)) {
		if ((!system_key_of_topic(step.key) && !dht_key_outcome(step.key)) ||
		    step.kind > WIRE_CTL_TXN_KIND_DELETE) {
			control_done(
				client, m->seq, -EACCES,
				"a system transaction may only read, write and delete topics and outcomes");
			return false;
		}
		writes = writes || step.kind != WIRE_CTL_TXN_KIND_READ;
	}
	return !writes || request_admin(all, client, m->seq, "restore topics");
}

static bool writes_key(const struct wire_ctl_txn_step *step)
{
	switch (step->kind) {
	case WIRE_CTL_TXN_KIND_READ:
	case WIRE_CTL_TXN_KIND_EXPECT:
	case WIRE_CTL_TXN_KIND_RANGE:
	case WIRE_CTL_TXN_KIND_PUBLISH:
	case WIRE_CTL_TXN_KIND_ACK:
		return false;
	default:
		return true;
	}
}

bool request_txn_writes(struct bytes msg)
{
	struct wire_ctl_txn_step step;
	struct wire_ctl_txn m;
	size_t pos = 0;

	if (wire_ctl_txn_decode(msg, &m))
		return false;
	while (wire_ctl_txn_step_list_next(&m.steps, &pos, &step)) {
		if (writes_key(&step) || step.kind == WIRE_CTL_TXN_KIND_PUBLISH ||
		    step.kind == WIRE_CTL_TXN_KIND_ACK)
			return true;
	}
	return false;
}

/* Return: false if the request was refused. */
static bool writes_allowed(struct requests *all, struct control_client *client,
			   const struct wire_ctl_txn *m)
{
	struct wire_ctl_txn_step step;
	size_t pos = 0;

	while (!control_client_admin(client) &&
	       wire_ctl_txn_step_list_next(&m->steps, &pos, &step)) {
		if (writes_key(&step) && !request_may_write(all, client, m->seq, step.key))
			return false;
	}
	return true;
}

static uint64_t id_user(struct control_client *client)
{
	uint8_t digest[sizeof(uint64_t)];

	sha256_of(bytes_str(control_client_user(client)->name), digest, sizeof(digest));
	return be64_load(digest) | 1;
}

static void digest_number(struct sha256_ctx *ctx, uint64_t number)
{
	uint8_t stored[sizeof(number)];

	be64_store(stored, number);
	sha256_update(ctx, sizeof(stored), stored);
}

static void digest_bytes(struct sha256_ctx *ctx, struct bytes b)
{
	digest_number(ctx, b.len);
	if (b.len)
		sha256_update(ctx, b.len, b.data);
}

/* It is stored, and must not depend on the interface, on the timeout, or on attributes with default values. */
static uint64_t id_digest(const struct wire_ctl_txn *m)
{
	uint8_t digest[sizeof(uint64_t)];
	struct wire_ctl_txn_step s;
	struct sha256_ctx ctx;
	size_t pos = 0;

	sha256_init(&ctx);
	digest_number(&ctx, m->strict);
	while (wire_ctl_txn_step_list_next(&m->steps, &pos, &s)) {
		digest_number(&ctx, s.kind);
		digest_bytes(&ctx, s.key);
		digest_bytes(&ctx, s.value);
		digest_number(&ctx, s.has_expect);
		digest_bytes(&ctx, s.expect);
		digest_number(&ctx, s.number);
		digest_bytes(&ctx, s.to);
		digest_number(&ctx, s.limit);
		digest_number(&ctx, s.counter);
		digest_number(&ctx, s.writer);
	}
	sha256_finish(&ctx, digest, sizeof(digest));
	return be64_load(digest);
}

void handle_txn(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_ctl_txn_step step;
	struct txn_request *t;
	struct wire_ctl_txn m;
	bool writes = false;
	size_t pos = 0;
	int err;

	if (wire_ctl_txn_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	if (m.system ? !system_allowed(all, client, &m) : !writes_allowed(all, client, &m))
		return;
	t = request_start(all, client, m.seq, sizeof(*t) + msg.len, cancel_txn);
	if (!t)
		return;
	memcpy(t->msg, msg.data, msg.len);
	t->steps = calloc(m.steps.n + 1, sizeof(*t->steps));
	if (!t->steps || wire_ctl_txn_decode(bytes_of(t->msg, msg.len), &m)) {
		txn_free(t, -ENOBUFS, request_txn_text(-ENOBUFS));
		return;
	}
	t->run = (struct txn_run){ .done = run_done, .ctx = t, .steps = t->steps };
	t->run.strict = m.strict;
	t->stored = m.restore;
	if (m.id.len)
		t->run.options = (struct txn_options){ .id = m.id,
						       .id_digest = id_digest(&m),
						       .id_user = id_user(client) };
	t->run.options.timeout_ns = (uint64_t)m.timeout_ms * ENV_MS;
	for (err = 0; !err && wire_ctl_txn_step_list_next(&m.steps, &pos, &step);) {
		err = add_step(t, &step);
		writes |= writes_key(&step);
	}
	err = err ?: steps_encode(t);
	if (writes || t->topics.actions_n)
		write_order_enter(&t->req, true);
	t->system = m.system;
	t->run.short_reads = !t->topics.actions_n && !request_is_in(&t->req, QUEUE_WRITE_LONG);
	if (err)
		txn_free(t, err, request_txn_text(err));
	else if (request_is_in(&t->req, QUEUE_WRITE) && !is_short(&t->run))
		request_move(&t->req, QUEUE_WRITE_MEDIUM, 1, run_submit);
	else if (request_is_in(&t->req, QUEUE_WRITE) && !keys_enter(t, writes))
		request_move(&t->req, QUEUE_WRITE_CONTENDED, 1, run_submit);
	else
		run_submit(t);
}

static void cancel_outcome(struct request *req)
{
	struct outcome_request *o = (struct outcome_request *)req;

	txn_outcome_stop(node_txns(req->all->node), &o->outcome);
}

static void outcome_done(struct txn_outcome *outcome)
{
	struct outcome_request *o = outcome->ctx;
	char text[CONTROL_TEXT_MAX], since[LIFETIME_DATE_MAX];

	if (outcome->status != -ENOENT) {
		request_end(&o->req, outcome->status, request_txn_text(outcome->status));
		return;
	}
	snprintf(
		text, sizeof(text),
		"it was not committed after %s, and this ID is now aborted; anything earlier is unknown",
		lifetime_date((time_t)((outcome->since_us + 999999) / 1000000), since));
	request_end(&o->req, -ENOENT, text);
}

void handle_txn_outcome(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_ctl_txn_outcome m;
	struct outcome_request *o;
	int err;

	if (wire_ctl_txn_outcome_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	o = request_start(all, client, m.seq, sizeof(*o), cancel_outcome);
	if (!o)
		return;
	memcpy(o->id, m.id.data, m.id.len);
	o->outcome = (struct txn_outcome){ .done = outcome_done,
					   .ctx = o,
					   .id = bytes_of(o->id, m.id.len),
					   .user = id_user(client) };
	err = txn_outcome_start(node_txns(all->node), &o->outcome);
	if (err)
		request_end(&o->req, err, request_txn_text(err));
}
