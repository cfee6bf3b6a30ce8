// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A fetch reads the group, reads the log from the first message that may be delivered, and
 * commits the messages as pending if the group is unchanged. Only then does the consumer get
 * them, so two consumers never hold a message at the same time.
 */
#include <pubsub/group.h>

#include <pubsub/pubsub_priv.h>

/* Pause while the group has GROUP_PENDING_MAX messages and none is overdue. */
#define FULL_NS (250 * ENV_MS)

static void read_group(void *ctx);

static struct env *env_of(const struct group_fetch *f)
{
	return f->priv.p->home.env;
}

static void fetch_end(struct group_fetch *f, int status)
{
	f->status = status;
	if (status) {
		f->n = 0;
		f->lost = false;
	}
	f->done(f);
}

static void again(struct group_fetch *f, uint64_t pause_ns)
{
	f->priv.timer = (struct env_timer){ .fire = read_group, .ctx = f };
	env_timer_set(env_of(f), &f->priv.timer, pause_ns);
}

static void wait_or_end(struct group_fetch *f, uint64_t pause_ns)
{
	if (env_now(env_of(f)) >= f->priv.until_ns)
		fetch_end(f, 0);
	else
		again(f, pause_ns);
}

/* Retry after a conflict with another consumer, or when the node is busy. */
static void failed(struct group_fetch *f, int status)
{
	uint32_t shift = f->priv.tries < 6 ? f->priv.tries : 6;

	if ((status != -ECANCELED && status != -ENOBUFS) ||
	    env_now(env_of(f)) >= f->priv.until_ns + CHANGE_NS) {
		fetch_end(f, status);
		return;
	}
	f->priv.tries++;
	f->priv.p->count.conflicts += status == -ECANCELED;
	again(f, 1 + env_random_below(env_of(f), CHANGE_LOST_NS << shift));
}

static void run(struct group_fetch *f, uint32_t steps_n, void (*done)(struct txn_run *run))
{
	int err;

	f->priv.run = (struct txn_run){
		.done = done, .ctx = f, .steps = f->priv.step, .steps_n = steps_n, .strict = true
	};
	err = txn_own_start(f->priv.p->home.txns, &f->priv.run);
	if (err)
		failed(f, err);
}

static void committed(struct txn_run *r)
{
	struct group_fetch *f = r->ctx;

	if (r->status)
		failed(f, r->status);
	else if (f->n || f->lost)
		fetch_end(f, 0);
	else
		wait_or_end(f, 0);
}

static void commit(struct group_fetch *f)
{
	struct buf mem = buf_of(f->priv.item, sizeof(f->priv.item));
	struct bytes key = group_key(f->priv.key, f->topic, f->name);

	f->priv.step[0] =
		(struct txn_step){ .kind = TXN_EXPECT, .key = key, .version = f->priv.version };
	f->priv.step[1] = (struct txn_step){ .kind = TXN_WRITE,
					     .key = key,
					     .value = group_encode(&f->priv.group, &mem) };
	run(f, 2, committed);
}

/* The log begins at @first. A message that a consumer still holds may yet be acknowledged. */
static void skip_lost(struct group_fetch *f, uint64_t first, uint64_t now_us)
{
	struct group *g = &f->priv.group;

	f->lost = g->next < first;
	if (f->lost)
		g->next = first;
	for (uint32_t i = g->n; i--;) {
		if (g->pending[i].number >= first || g->pending[i].until_us > now_us)
			continue;
		group_remove(g, &g->pending[i]);
		f->lost = true;
	}
	g->losses += f->lost;
}

/* Return: the entry of a message that may be delivered now, or NULL. */
static struct group_pending *deliverable(struct group *g, uint64_t number, uint64_t now_us)
{
	struct group_pending *p;

	if (number != g->next) {
		p = group_find(g, number);
		return p && p->until_us <= now_us ? p : NULL;
	}
	if (g->n == GROUP_PENDING_MAX)
		return NULL;
	g->pending[g->n] = (struct group_pending){ .number = g->next++ };
	return &g->pending[g->n++];
}

static void take(struct group_fetch *f, struct buf data, uint64_t now_us)
{
	struct pubsub_read_pos pos = { 0 };
	struct pubsub_message m;

	while (f->n < f->count && pubsub_read_next(&f->priv.read, &pos, &m) &&
	       m.data.len <= data.cap - data.len) {
		struct group_pending *p = deliverable(&f->priv.group, m.number, now_us);

		if (!p)
			continue;
		p->until_us = now_us + f->ack_ns / 1000;
		p->deliveries++;
		if (m.data.len)
			memcpy(data.data + data.len, m.data.data, m.data.len);
		m.data.data = data.data + data.len;
		data.len += m.data.len;
		f->v[f->n++] = (struct group_message){ m, p->deliveries };
	}
}

static void log_read(struct pubsub_read *read)
{
	struct group_fetch *f = read->ctx;
	uint64_t now_us = txn_now(f->priv.p->home.txns), first = read->next;
	int err = read->status ? read->status : txn_time_status(f->priv.p->home.txns);
	struct buf data = buf_of(f->priv.data, sizeof(f->priv.data));
	struct pubsub_read_pos pos = { 0 };
	struct pubsub_message m = { 0 };

	if (!err && f->wanted && !f->wanted(f))
		err = -ECONNRESET;
	if (err) {
		failed(f, err);
		return;
	}
	if (pubsub_read_next(read, &pos, &m))
		first = m.number;
	if (m.data.len > data.cap) {
		void *large = f->buffer ? f->buffer(f, m.data.len) : NULL;

		if (!large) {
			fetch_end(f, -ENOMEM);
			return;
		}
		data = buf_of(large, m.data.len);
	}
	if (f->priv.is_new)
		f->priv.group.next = first;
	else if (read->lost)
		skip_lost(f, first, now_us);
	take(f, data, now_us);
	if (f->n || f->lost || f->priv.is_new)
		commit(f);
	else
		wait_or_end(f, 0);
}

/* Wait at most until a message becomes overdue, and notice changes by other consumers. */
static void read_log(struct group_fetch *f)
{
	uint64_t now = env_now(env_of(f)), now_us = txn_now(f->priv.p->home.txns);
	uint64_t wait_ns = now < f->priv.until_ns && !f->priv.is_new ? f->priv.until_ns - now : 0;
	const struct group *g = &f->priv.group;
	uint64_t from = g->next;
	int err;

	for (const struct group_pending *p = g->pending; p < g->pending + g->n; p++) {
		if (p->until_us <= now_us)
			from = p->number < from ? p->number : from;
		else if (p->until_us - now_us < wait_ns / 1000)
			wait_ns = (p->until_us - now_us) * 1000;
	}
	if (from == g->next && g->n == GROUP_PENDING_MAX) {
		wait_or_end(f, FULL_NS);
		return;
	}
	f->priv.read = (struct pubsub_read){ .done = log_read,
					     .ctx = f,
					     .topic = f->topic,
					     .oldest = !f->latest,
					     .confirm = from,
					     .wait_ns = wait_ns < POLL_NS ? wait_ns : POLL_NS };
	err = pubsub_read(f->priv.p, &f->priv.read);
	if (err)
		failed(f, err);
}

static void group_read(struct txn_run *r)
{
	struct group_fetch *f = r->ctx;
	const struct txn_step *step = r->steps;
	struct group *g = &f->priv.group;
	int err = r->status;

	f->priv.is_new = step->status == -ENOENT;
	f->priv.version = step->version;
	g->next = g->losses = g->n = 0;
	if (!err && !f->priv.is_new)
		err = group_decode(g, step->result);
	if (err)
		failed(f, err);
	else
		read_log(f);
}

static void read_group(void *ctx)
{
	struct group_fetch *f = ctx;

	f->n = 0;
	f->lost = false;
	f->priv.step[0] = (struct txn_step){ .kind = TXN_READ,
					     .key = group_key(f->priv.key, f->topic, f->name) };
	run(f, 1, group_read);
}

int group_fetch_start(struct pubsub *p, struct group_fetch *f)
{
	if (!f->topic.len || f->topic.len > PUBSUB_TOPIC_MAX || !f->name.len ||
	    f->name.len > GROUP_NAME_MAX || !f->count || f->count > GROUP_FETCH_MAX)
		return -EINVAL;
	f->priv.p = p;
	f->priv.tries = 0;
	f->priv.run.state = NULL;
	f->priv.read.state = NULL;
	f->priv.until_ns = env_now(p->home.env) + f->wait_ns;
	again(f, 0);
	return 0;
}

void group_fetch_stop(struct group_fetch *f)
{
	env_timer_cancel(env_of(f), &f->priv.timer);
	txn_run_stop(f->priv.p->home.txns, &f->priv.run);
	pubsub_read_stop(f->priv.p, &f->priv.read);
}
