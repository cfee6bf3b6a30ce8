// SPDX-License-Identifier: GPL-2.0-or-later
/* Changes of the grid's items: read, compute, write, commit; and again when that lost. */
#include <pubsub/pubsub_priv.h>

#include <common/base/be.h>

struct bytes pubsub_key(uint8_t *mem, char letter, struct bytes topic, struct bytes more)
{
	size_t len = PUBSUB_PREFIX_LEN;

	xassert(topic.len <= PUBSUB_TOPIC_MAX && more.len <= PUBSUB_NAME_MAX);
	memcpy(mem, PUBSUB_PREFIX, len);
	mem[len++] = (uint8_t)letter;
	/* With its length before it no topic's messages lie among those of another. */
	if (letter != 't') {
		be16_store(mem + len, (uint16_t)topic.len);
		len += 2;
	}
	if (topic.len)
		memcpy(mem + len, topic.data, topic.len);
	len += topic.len;
	if (more.len)
		memcpy(mem + len, more.data, more.len);
	return bytes_of(mem, len + more.len);
}

struct bytes key_after(uint8_t *mem, struct bytes prefix)
{
	while (prefix.data[prefix.len - 1] == UINT8_MAX)
		prefix.len--;
	memcpy(mem, prefix.data, prefix.len);
	mem[prefix.len - 1]++;
	return bytes_of(mem, prefix.len);
}

static void change_attempt(void *ctx);

static void change_drop(struct change *c)
{
	xassert(c->active);
	if (c->txn)
		txn_abort(c->txn);
	c->txn = NULL;
}

static void change_over(struct change *c, int status)
{
	xassert(c->active && !c->txn);
	dht_guard_end(&c->guard);
	c->active = false;
	c->end(c, status);
}

void change_give_up(struct change *c, int status)
{
	change_drop(c);
	change_over(c, status);
}

/* The node lacks capacity. */
static void change_stall(struct change *c)
{
	change_drop(c);
	if (!txn_retry_stall(&c->retry, change_attempt))
		change_over(c, -ENOBUFS);
}

static void change_attempt(void *ctx)
{
	struct txn_options options = { 0 };
	struct change *c = ctx;
	int err;

	xassert(c->active && !c->txn);
	c->n = 0;
	if (c->prepare && !c->prepare(c, &options.until))
		return;
	err = txn_retry_begin(&c->retry, c->p->home.txns, &options, &c->txn, change_attempt);
	if (!err)
		c->begin(c);
	else if (err != -EINPROGRESS)
		change_stall(c);
}

void change_init(struct change *c, struct pubsub *p, void (*begin)(struct change *c),
		 void (*end)(struct change *c, int status), void *ctx)
{
	c->p = p;
	c->begin = begin;
	c->end = end;
	c->ctx = ctx;
}

void change_start(struct change *c)
{
	xassert(!c->active && c->begin && c->end);
	c->active = true;
	c->retry = (struct txn_retry){ .own = true };
	txn_retry_init(&c->retry, c->p->home.env, c);
	txn_retry_start(&c->retry, CHANGE_NS);
	txn_retry_after(&c->retry, 0, change_attempt);
}

void change_stop(struct change *c)
{
	if (!c->active)
		return;
	change_drop(c);
	txn_retry_end(&c->retry);
	dht_guard_end(&c->guard);
	c->active = false;
}

static void read_done(struct txn_step *step)
{
	struct change *c = step->ctx;

	xassert(c->txn);
	if (step->status == -EBUSY) {
		txn_retry_guarded(&c->retry);
		change_lost(c);
	} else if (step->status && step->status != -ENOENT) {
		change_give_up(c, step->status);
	} else {
		c->got(c, step->status, step->result);
	}
}

void change_read(struct change *c, char letter, struct bytes topic, struct bytes more)
{
	c->read = (struct txn_step){ .done = read_done, .ctx = c, .kind = TXN_READ };
	c->read.key = pubsub_key(c->key[CHANGE_KEYS], letter, topic, more);
	xassert(c->txn);
	if (txn_do(c->txn, &c->read))
		change_stall(c);
}

uint8_t *change_key(struct change *c)
{
	xassert(c->n < CHANGE_KEYS);
	return c->key[c->n];
}

/* A lone publisher does not enter the wait queue. */
static void change_guard(struct change *c)
{
	const struct dht_loser loser = { .age = c->retry.age,
					 .tries = c->retry.lost,
					 .keys = c->steps.n,
					 .writes = true,
					 .unqueued = true,
					 .list = c->guards,
					 .ctx = c->ctx };

	if (c->guards && !MUTANT(pubsub_change_starves))
		dht_guard_lost(c->p->home.dht, &c->guard, &loser);
}

void change_lost(struct change *c)
{
	change_drop(c);
	c->p->count.conflicts++;
	if (txn_retry_lost(&c->retry, change_attempt))
		change_guard(c);
	else
		change_over(c, -ECANCELED);
}

static void committed(struct txn_commit *commit)
{
	struct change *c = commit->ctx;

	xassert(c->txn);
	c->txn = NULL;
	if (commit->status != -ECANCELED || MUTANT(pubsub_lost_is_done)) {
		change_over(c, MUTANT(pubsub_lost_is_done) ? 0 : commit->status);
		return;
	}
	c->retry.deadline_ns += commit->queued_ns;
	change_lost(c);
}

static void step_done(struct txn_step *step);

static void steps_start(struct change *c)
{
	struct change_steps *s = &c->steps;

	for (; s->started < s->n; s->started++) {
		s->step[s->started].done = step_done;
		s->step[s->started].ctx = c;
		if (txn_do(c->txn, &s->step[s->started]))
			break;
	}
	if (s->ended == s->n)
		s->then(c);
	else if (s->ended == s->started)
		change_stall(c);
}

static void step_done(struct txn_step *step)
{
	struct change *c = step->ctx;
	struct change_steps *s = &c->steps;
	int err = step->status;

	s->ended++;
	if (step->kind == TXN_READ && (!err || err == -ENOENT))
		err = s->each(c, (uint32_t)(step - s->step), err ? NULL : &step->result);
	if (err == -EBUSY)
		txn_retry_guarded(&c->retry);
	if (err == -EBUSY || (err == -ECANCELED && step->kind == TXN_EXPECT))
		change_lost(c);
	else if (err)
		change_give_up(c, err);
	else
		steps_start(c);
}

void change_steps(struct change *c, struct txn_step *step, uint32_t n, change_each_fn each,
		  void (*then)(struct change *c))
{
	c->steps = (struct change_steps){ .step = step, .n = n, .each = each, .then = then };
	steps_start(c);
}

static void commit_start(struct change *c)
{
	c->commit = (struct txn_commit){ .done = committed, .ctx = c };
	xassert(!txn_commit(c->txn, &c->commit));
}

void change_commit_steps(struct change *c, struct txn_step *step, uint32_t n)
{
	if (n)
		change_steps(c, step, n, NULL, commit_start);
	else
		change_give_up(c, 0);
}

struct txn_step change_step(struct bytes key, struct bytes value)
{
	return (struct txn_step){ .kind = value.data ? TXN_WRITE : TXN_DELETE,
				  .key = key,
				  .value = value };
}

bool change_fits(uint32_t topics, size_t names_len)
{
	const size_t key_cost = BATCH_KEY_EXTRA + 16;

	return topics <= CHANGE_TOPICS_MAX &&
	       2 * (topics * key_cost + names_len) <= TXN_SMALL_KEY_BYTES;
}

void change_write(struct change *c, struct bytes key, struct bytes value)
{
	xassert(c->n < CHANGE_KEYS);
	c->write[c->n++] = change_step(key, value);
}

void change_commit(struct change *c)
{
	xassert(c->txn && c->n);
	change_commit_steps(c, c->write, c->n);
}
