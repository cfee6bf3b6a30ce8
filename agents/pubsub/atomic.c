// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * One run reads the topics and groups. A second run has the caller's steps, the new values of
 * those items, and the versions that were read; if an item has changed, both are repeated.
 * Transactions whose first action has the same item take turns, because all but one would fail.
 */
#include <pubsub/atomic.h>

#include <pubsub/pubsub_priv.h>
#include <kv/api/receipt.h>

/* The most that an action adds to a run: a version to expect, its item, and a batch. */
#define ACTION_STEPS 3

static void read_items(void *ctx);

static bool same_item(const struct pubsub_action *a, const struct pubsub_action *b)
{
	if (a->verb == PUBSUB_PUBLISH || b->verb == PUBSUB_PUBLISH)
		return a->verb == b->verb && bytes_eq(a->topic, b->topic);
	return bytes_eq(a->topic, b->topic) && bytes_eq(a->data, b->data);
}

static struct pubsub_action *first_of(const struct pubsub_txn *t, const struct pubsub_action *a)
{
	struct pubsub_action *first = t->actions;

	while (!same_item(first, a))
		first++;
	return first;
}

static size_t steps_size(const struct pubsub_txn *t)
{
	return (t->run->steps_n + (size_t)ACTION_STEPS * t->actions_n) * sizeof(struct txn_step);
}

/* Only acknowledgements need a decoded group. */
static size_t group_size(const struct pubsub_txn *t)
{
	for (uint32_t i = 0; i < t->actions_n; i++) {
		if (t->actions[i].verb == PUBSUB_ACK)
			return sizeof(struct group);
	}
	return 0;
}

size_t pubsub_txn_size(const struct pubsub_txn *t)
{
	size_t size = steps_size(t) + group_size(t) + PUBSUB_KEY_MAX + MEMBERS_ROOM;

	for (struct pubsub_action *a = t->actions; a < t->actions + t->actions_n; a++) {
		if (a->verb == PUBSUB_PUBLISH)
			size += PUBSUB_STAGE_MEM + a->data.len;
		if (first_of(t, a) == a)
			size += 2 * PUBSUB_KEY_MAX +
				(a->verb == PUBSUB_PUBLISH ? MEMBERS_ROOM : GROUP_ENCODE_MEM);
	}
	return size;
}

static struct item_turns *turns_of(const struct pubsub_txn *t)
{
	return &t->priv.p->items[pubsub_bucket(t->priv.p, t->actions->key)];
}

static void txn_end(struct pubsub_txn *t, int status)
{
	if (!status)
		turns_of(t)->committed_ns = env_now(t->priv.p->home.env);
	budget_return(&t->priv.turn);
	t->run->status = status;
	t->run->done(t->run);
}

/* Retry after a conflict, or when the node is busy. */
static void failed(struct pubsub_txn *t, int status)
{
	if ((status != -ECANCELED && status != -ENOBUFS) ||
	    !txn_retry_backoff(&t->priv.retry, read_items))
		txn_end(t, status);
}

static void start_run(struct pubsub_txn *t, const struct txn_step *end,
		      void (*done)(struct txn_run *run), bool writes)
{
	struct txn_step *steps = t->mem;
	int err;

	t->priv.run = (struct txn_run){ .done = done,
					.ctx = t,
					.steps = steps,
					.steps_n = (uint32_t)(end - steps),
					.strict = !writes || t->run->strict };
	if (writes)
		t->priv.run.options = t->run->options;
	err = txn_own_start(t->priv.p->home.txns, &t->priv.run);
	if (err)
		failed(t, err);
}

/* If the caller expects a version, every further attempt may fail too, so nobody waits for them. */
static void conflicted(struct pubsub_txn *t)
{
	bool expects = false;

	t->priv.retry.lost++;
	t->priv.p->count.conflicts++;
	for (uint32_t i = 0; i < t->run->steps_n; i++)
		expects |= t->run->steps[i].kind == TXN_EXPECT;
	if (expects)
		budget_return(&t->priv.turn);
	else if (!t->run->options.timeout_ns)
		t->priv.retry.deadline_ns = t->priv.since_ns + CHANGE_CONTENDED_NS;
}

static void committed(struct txn_run *run)
{
	struct pubsub_txn *t = run->ctx;

	if (t->priv.doomed && run->status == -ECANCELED) {
		txn_end(t, t->priv.doomed);
		return;
	}
	if (run->status == -ECANCELED)
		conflicted(t);
	for (uint32_t i = 0; i < t->run->steps_n && run->status != -ECANCELED && !t->priv.doomed;
	     i++)
		t->run->steps[i] = run->steps[i];
	if (run->status) {
		failed(t, run->status);
		return;
	}
	for (struct pubsub_action *a = t->actions; a < t->actions + t->actions_n; a++) {
		if (a->verb == PUBSUB_PUBLISH && !run->repeated)
			pubsub_announce(t->priv.p, &a->staged, run->version.counter);
	}
	t->run->repeated = run->repeated;
	t->run->version = run->version;
	txn_end(t, 0);
}

static void commit(struct pubsub_txn *t)
{
	struct txn_step *s = t->mem;

	for (uint32_t i = 0; i < t->run->steps_n; i++)
		*s++ = t->run->steps[i];
	for (struct pubsub_action *a = t->actions; a < t->actions + t->actions_n; a++) {
		if (a->verb == PUBSUB_PUBLISH)
			*s++ = (struct txn_step){ .kind = TXN_WRITE,
						  .key = a->staged.batch_key,
						  .value = a->staged.batch };
		if (a->first != a)
			continue;
		*s++ = (struct txn_step){ .kind = TXN_EXPECT,
					  .key = a->key,
					  .version = a->version };
		*s++ = (struct txn_step){ .kind = TXN_WRITE, .key = a->key, .value = a->value };
	}
	start_run(t, s, committed, true);
}

/*
 * A message is not pending, perhaps because this very transaction was committed before. A run
 * that cannot commit finds that out without using up the idempotency id.
 */
static void fail_unless_repeated(struct pubsub_txn *t, int status)
{
	struct txn_step *s = t->mem;

	if (!t->run->options.id.len) {
		txn_end(t, status);
		return;
	}
	t->priv.doomed = status;
	*s = (struct txn_step){ .kind = TXN_EXPECT, .key = t->actions->key, .version = { 0, 1 } };
	start_run(t, s + 1, committed, true);
}

static struct bytes keep(struct pubsub_txn *t, const struct txn_step *read)
{
	uint8_t *copy;

	/* A longer list is damaged; its subscribers find the message when they poll. */
	if (read->status || !read->result.len || read->result.len > MEMBERS_ROOM)
		return bytes_of(NULL, 0);
	copy = buf_reserve(&t->priv.mem, read->result.len);
	memcpy(copy, read->result.data, read->result.len);
	return bytes_of(copy, read->result.len);
}

/* All publications in the topic of @first. @read: its head, then its members. */
static int stage_topic(struct pubsub_txn *t, struct pubsub_action *first,
		       const struct txn_step *read, struct bytes patterns)
{
	struct pubsub_staged s = { .topic = first->topic,
				   .now_us = txn_now(t->priv.p->home.txns),
				   .members = keep(t, read + 1),
				   .patterns = patterns,
				   .head = read->status ? bytes_of(NULL, 0) : read->result };
	struct wire_pubsub_topic head;

	for (uint32_t i = 0; i < t->actions_n; i++)
		s.consumes |= t->actions[i].verb == PUBSUB_ACK;
	for (struct pubsub_action *a = t->actions; a < t->actions + t->actions_n; a++) {
		if (a->first != first)
			continue;
		s.data = a->data;
		s.user = t->user;
		a->status = pubsub_stage(t->priv.p, &s, &t->priv.mem);
		if (a->status || wire_set_decode(&wire_pubsub_topic_set, s.head, &head))
			return a->status ?: -EBADMSG;
		a->staged = s;
		a->number = head.next - 1;
	}
	first->value = s.head;
	return 0;
}

/* All acknowledgements in the group of @first. */
static int stage_group(struct pubsub_txn *t, struct pubsub_action *first,
		       const struct txn_step *read)
{
	struct group *g = t->priv.group;

	group_init(g, bytes_of(NULL, 0));
	if (!read->status && group_decode(g, read->result))
		return -EBADMSG;
	for (struct pubsub_action *a = t->actions; a < t->actions + t->actions_n; a++) {
		struct group_pending *p;

		if (a->first != first)
			continue;
		p = group_lookup(g, a->number);
		a->status = p ? 0 : -EALREADY;
		if (!group_admits(g, a->topic, &a->user))
			a->status = PUBSUB_FOREIGN;
		if (a->status)
			return a->status;
		group_remove(g, p);
	}
	first->value = group_serialize(g, &t->priv.mem);
	return 0;
}

static void items_read(struct txn_run *run)
{
	const struct txn_step *read = run->steps;
	struct pubsub_txn *t = run->ctx;
	int err = run->status ? run->status : txn_time_status(t->priv.p->home.txns);
	struct bytes patterns = bytes_of(NULL, 0);
	bool changed = !t->priv.retry.lost;

	if (err) {
		failed(t, err);
		return;
	}
	if (read->key.data[PUBSUB_PREFIX_LEN] == 'p')
		patterns = keep(t, read++);
	for (struct pubsub_action *a = t->actions; a < t->actions + t->actions_n; a++) {
		if (a->first != a || err)
			continue;
		changed = changed || a->version.counter != read->version.counter ||
			  a->version.writer != read->version.writer;
		a->version = read->version;
		err = a->verb == PUBSUB_PUBLISH ? stage_topic(t, a, read, patterns) :
						  stage_group(t, a, read);
		read += a->verb == PUBSUB_PUBLISH ? 2 : 1;
	}
	if (err)
		fail_unless_repeated(t, err);
	else if (!changed) /* The conflict was on one of the caller's keys. */
		txn_end(t, -ECANCELED);
	else
		commit(t);
}

static struct txn_step read_of(struct pubsub_txn *t, char letter, struct bytes topic)
{
	uint8_t *key = buf_reserve(&t->priv.mem, PUBSUB_KEY_MAX);

	return (struct txn_step){ .kind = TXN_READ,
				  .key = pubsub_key(key, letter, topic, bytes_of(NULL, 0)) };
}

static void read_items(void *ctx)
{
	struct pubsub_txn *t = ctx;
	struct txn_step *s = t->mem;

	t->priv.mem.len = t->priv.kept;
	t->priv.doomed = 0;
	for (struct pubsub_action *a = t->actions; a < t->actions + t->actions_n; a++) {
		if (a->verb == PUBSUB_PUBLISH && s == t->mem)
			*s++ = read_of(t, 'p', bytes_of(NULL, 0));
	}
	for (struct pubsub_action *a = t->actions; a < t->actions + t->actions_n; a++) {
		if (a->first != a)
			continue;
		*s++ = (struct txn_step){ .kind = TXN_READ, .key = a->key };
		if (a->verb == PUBSUB_PUBLISH)
			*s++ = read_of(t, 'm', a->topic);
	}
	start_run(t, s, items_read, false);
}

/*
 * The turn has come, or the deadline. The wait counts toward that only while those ahead do not
 * commit. A late transaction still tries once, out of turn, so that it can report the cause.
 */
static void turn_check(void *ctx)
{
	struct pubsub_txn *t = ctx;
	struct env *env = t->priv.p->home.env;
	uint64_t now = env_now(env);

	txn_retry_cancel(&t->priv.retry);
	deadline_postpone(&t->priv.retry.deadline_ns, &t->priv.since_ns, turns_of(t)->committed_ns);
	if (now >= t->priv.retry.deadline_ns)
		budget_return(&t->priv.turn);
	if (t->priv.turn.waits)
		txn_retry_after(&t->priv.retry, t->priv.retry.deadline_ns - now, turn_check);
	else
		read_items(t);
}

static int action_check(const struct pubsub_txn *t, const struct pubsub_action *a)
{
	size_t message_max = t->large ? PUBSUB_LARGE_MAX : PUBSUB_MESSAGE_MAX;
	bool publish = a->verb == PUBSUB_PUBLISH;

	if (!topic_is_valid(a->topic) || (!publish && (!a->data.len || name_is_marked(a->data))))
		return -EINVAL;
	if (a->topic.len > PUBSUB_TOPIC_MAX ||
	    a->data.len > (publish ? message_max : GROUP_NAME_MAX))
		return -EMSGSIZE;
	return 0;
}

int pubsub_txn_start(struct pubsub *p, struct pubsub_txn *t)
{
	uint64_t timeout_ns = t->run->options.timeout_ns;
	size_t head = steps_size(t) + group_size(t);

	if (!t->actions_n || t->actions_n > PUBSUB_ACTIONS_MAX)
		return -E2BIG;
	/* The run may touch the grid's own keys; the caller's steps may not. No range shows them. */
	for (uint32_t i = 0; i < t->run->steps_n; i++) {
		if (dht_key_reserved(t->run->steps[i].key) || dht_key_receipt(t->run->steps[i].key))
			return -EACCES;
	}
	t->priv.group = (void *)((uint8_t *)t->mem + steps_size(t));
	t->priv.mem = buf_of((uint8_t *)t->mem + head, pubsub_txn_size(t) - head);
	for (struct pubsub_action *a = t->actions; a < t->actions + t->actions_n; a++) {
		uint8_t *key;

		a->status = action_check(t, a);
		if (a->status)
			return a->status;
		a->first = first_of(t, a);
		if (a->first != a)
			continue;
		key = buf_reserve(&t->priv.mem, PUBSUB_KEY_MAX);
		a->key = a->verb == PUBSUB_PUBLISH ?
				 pubsub_key(key, 't', a->topic, bytes_of(NULL, 0)) :
				 group_key(key, a->topic, a->data);
	}
	t->priv.p = p;
	t->priv.kept = t->priv.mem.len;
	t->priv.since_ns = env_now(p->home.env);
	txn_retry_init(&t->priv.retry, p->home.env, t);
	txn_retry_start(&t->priv.retry, timeout_ns ?: CHANGE_NS);
	t->priv.turn = (struct budget_claim){ .granted = turn_check, .ctx = t };
	budget_take(&turns_of(t)->turns, &t->priv.turn, 1);
	txn_retry_after(&t->priv.retry, 0, turn_check);
	return 0;
}

void pubsub_txn_stop(struct pubsub_txn *t)
{
	if (!t->priv.p)
		return;
	txn_retry_cancel(&t->priv.retry);
	budget_return(&t->priv.turn);
	txn_run_stop(t->priv.p->home.txns, &t->priv.run);
}
