// SPDX-License-Identifier: GPL-2.0-or-later
/* Topics and consumer groups of libxos. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/siphash.h>
#include <common/wire/generated/sctl.h>

#include "xos_impl.h"

/* The latest redeliveries that a handle retains; as many as a group can have pending. */
constexpr size_t REDELIVERIES_MAX = 16384;

/* A ring of the messages that a handle got with a delivery count above 1. @n counts all so far. */
struct xos_redeliveries {
	size_t n;
	struct redelivery {
		uint64_t group;
		uint64_t number;
		uint32_t delivery;
	} v[REDELIVERIES_MAX];
};

/* What a call does with the items of its response; it sets only what applies. */
struct receiver {
	xos_message_fn message;
	xos_topic_fn topic;
	xos_group_fn group;
	void *ctx;
	uint64_t *number;
	int *lost;
	struct xos *fetcher;
	uint64_t group_hash;
};

/* @stopped: what a callback of the caller has returned. */
struct topic_op {
	struct xos_op op;
	struct receiver to;
	int stopped;
};

static uint64_t group_hash(const struct xos_consumer *c)
{
	uint64_t key[2] = { 0 };

	key[0] = siphash(key, c->topic, strlen(c->topic));
	return siphash(key, c->group, strlen(c->group));
}

/* Without memory, xos_group_retry() later fails with -EALREADY. */
static void redelivery_add(struct xos *x, struct redelivery r)
{
	if (!x->redeliveries)
		x->redeliveries = calloc(1, sizeof(*x->redeliveries));
	if (x->redeliveries)
		x->redeliveries->v[x->redeliveries->n++ % REDELIVERIES_MAX] = r;
}

/* Return: the latest delivery of a message to this handle. */
static uint32_t delivery_of(const struct xos *x, uint64_t group, uint64_t number)
{
	const struct xos_redeliveries *all = x->redeliveries;

	for (size_t back = 1; all && back <= all->n && back <= REDELIVERIES_MAX; back++) {
		const struct redelivery *r = &all->v[(all->n - back) % REDELIVERIES_MAX];

		if (r->number == number && r->group == group)
			return r->delivery;
	}
	return 1;
}

static int take_message(struct topic_op *t, const struct xos_message *m)
{
	t->stopped = t->to.message ? t->to.message(t->to.ctx, m) : 0;
	return t->stopped ? -ECANCELED : 0;
}

static int read_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_topic_message m;
	struct wire_ctl_topic_next end;
	struct topic_op *t = ctx;

	if (!wire_ctl_topic_message_decode(msg, &m))
		return take_message(t, &(struct xos_message){ m.number, m.time, 0, m.message.data,
							      m.message.len });
	if (wire_ctl_topic_next_decode(msg, &end))
		return -EPROTO;
	*t->to.number = end.next;
	*t->to.lost = end.lost;
	return 0;
}

static int fetch_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_sctl_group_fetched end;
	struct wire_sctl_group_message m;
	struct topic_op *t = ctx;

	if (!wire_sctl_group_message_decode(msg, &m)) {
		if (m.deliveries > 1)
			redelivery_add(t->to.fetcher,
				       (struct redelivery){ t->to.group_hash, m.number,
							    m.deliveries });
		return take_message(t, &(struct xos_message){ m.number, m.time, m.deliveries,
							      m.message.data, m.message.len });
	}
	if (wire_sctl_group_fetched_decode(msg, &end))
		return -EPROTO;
	*t->to.lost = end.lost;
	return 0;
}

static int published_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_topic_published m;
	struct topic_op *t = ctx;

	if (wire_ctl_topic_published_decode(msg, &m))
		return -EPROTO;
	if (t->to.number)
		*t->to.number = m.number;
	return 0;
}

static int list_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_topic_item topic;
	char name[CLIENT_TEXT_MAX + 1];
	struct wire_sctl_group group;
	struct topic_op *t = ctx;

	if (t->to.topic && !wire_ctl_topic_item_decode(msg, &topic)) {
		snprintf(name, sizeof(name), "%.*s", (int)topic.topic.len,
			 (const char *)topic.topic.data);
		t->stopped = t->to.topic(t->to.ctx, &(struct xos_topic){ name, topic.first,
									 topic.next, topic.bytes });
	} else if (t->to.group && !wire_sctl_group_decode(msg, &group)) {
		snprintf(name, sizeof(name), "%.*s", (int)group.group.len,
			 (const char *)group.group.data);
		t->stopped =
			t->to.group(t->to.ctx, &(struct xos_group){ name, group.waiting,
								    group.pending, group.losses });
	}
	return t->stopped ? -ECANCELED : 0;
}

static int verdict(const struct xos_op *op, int err)
{
	const struct topic_op *t = (const struct topic_op *)op;

	return t->stopped ? t->stopped : err;
}

static int begin(struct xos *x, const struct wire_msg *type, const void *m, client_item_fn item,
		 struct receiver to, xos_done_fn done, void *ctx)
{
	struct topic_op *t = xos_op_new(sizeof(*t), item, done, ctx);
	struct buf b = buf_of(x->request, sizeof(x->request));

	if (!t)
		return -ENOMEM;
	t->op.verdict = verdict;
	t->to = to;
	return xos_op_begin(x, &t->op, wire_encode(type, m, &b), &b);
}

static int call(struct xos *x, const struct wire_msg *type, const void *m, struct receiver to)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, begin(x, type, m, list_item, to, xos_waited_done, &w), &w);
}

/* The agent is silent while it waits, and must respond before the handle gives up. */
static uint32_t wait_of(const struct xos *x, unsigned int wait_ms)
{
	uint32_t most = (uint32_t)x->client.timeout_ms / 2;

	return wait_ms < most ? wait_ms : most;
}

int xos_publish_async(struct xos *x, const char *topic, const void *data, size_t len,
		      uint64_t *number, xos_done_fn done, void *ctx)
{
	const struct wire_ctl_topic_publish m = { .seq = client_next_seq(&x->client),
						  .topic = bytes_str(topic),
						  .message = bytes_of(data, len) };

	return begin(x, &wire_ctl_topic_publish_msg, &m, published_item,
		     (struct receiver){ .number = number }, done, ctx);
}

int xos_publish(struct xos *x, const char *topic, const void *data, size_t len, uint64_t *number)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, xos_publish_async(x, topic, data, len, number, xos_waited_done, &w), &w);
}

static int read_begin(struct xos *x, struct xos_subscriber *s, xos_message_fn message,
		      void *message_ctx, xos_done_fn done, void *ctx)
{
	const struct wire_ctl_topic_read m = { .seq = client_next_seq(&x->client),
					       .topic = bytes_str(s->topic),
					       .name = bytes_str(s->name ? s->name : ""),
					       .has_name = s->name,
					       .confirm = s->next,
					       .has_confirm = s->next,
					       .oldest = s->oldest,
					       .wait_ms = wait_of(x, s->wait_ms) };
	const struct receiver to = {
		.message = message, .ctx = message_ctx, .number = &s->next, .lost = &s->lost
	};

	s->lost = 0;
	return begin(x, &wire_ctl_topic_read_msg, &m, read_item, to, done, ctx);
}

int xos_topic_read_async(struct xos *x, struct xos_subscriber *s, xos_message_fn message,
			 xos_done_fn done, void *ctx)
{
	return read_begin(x, s, message, ctx, done, ctx);
}

int xos_topic_read(struct xos *x, struct xos_subscriber *s, xos_message_fn message, void *ctx)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, read_begin(x, s, message, ctx, xos_waited_done, &w), &w);
}

int xos_topic_list(struct xos *x, xos_topic_fn topic, void *ctx)
{
	const struct wire_ctl_topic_list m = { .seq = client_next_seq(&x->client) };

	return call(x, &wire_ctl_topic_list_msg, &m,
		    (struct receiver){ .topic = topic, .ctx = ctx });
}

int xos_topic_delete(struct xos *x, const char *topic)
{
	const struct wire_ctl_topic_delete m = { .seq = client_next_seq(&x->client),
						 .topic = bytes_str(topic) };

	return call(x, &wire_ctl_topic_delete_msg, &m, (struct receiver){ .ctx = NULL });
}

int xos_topic_unsubscribe(struct xos *x, const char *topic, const char *name)
{
	const struct wire_sctl_subscriber_delete m = { .seq = client_next_seq(&x->client),
						       .topic = bytes_str(topic),
						       .name = bytes_str(name) };

	return call(x, &wire_sctl_subscriber_delete_msg, &m, (struct receiver){ .ctx = NULL });
}

int xos_topic_subscriber_create(struct xos *x, const struct xos_subscriber *s, int lossy)
{
	const struct wire_sctl_subscriber_create m = { .seq = client_next_seq(&x->client),
						       .topic = bytes_str(s->topic),
						       .name = bytes_str(s->name ? s->name : ""),
						       .oldest = s->oldest,
						       .lossy = lossy };

	return call(x, &wire_sctl_subscriber_create_msg, &m, (struct receiver){ .ctx = NULL });
}

int xos_group_create(struct xos *x, struct xos_consumer *c, int lossy, int attempts)
{
	const struct wire_sctl_group_create m = { .seq = client_next_seq(&x->client),
						  .topic = bytes_str(c->topic),
						  .group = bytes_str(c->group),
						  .latest = c->latest,
						  .lossy = lossy,
						  .attempts = (uint32_t)attempts,
						  .has_attempts = attempts >= 0 };
	const struct receiver to = { .lost = &c->lost, .fetcher = x };
	struct xos_waited w = { 0 };

	c->lost = 0;
	return xos_wait(
		x, begin(x, &wire_sctl_group_create_msg, &m, fetch_item, to, xos_waited_done, &w),
		&w);
}

static int fetch_begin(struct xos *x, struct xos_consumer *c, xos_message_fn message,
		       void *message_ctx, xos_done_fn done, void *ctx)
{
	const struct wire_sctl_group_fetch m = { .seq = client_next_seq(&x->client),
						 .topic = bytes_str(c->topic),
						 .group = bytes_str(c->group),
						 .count = c->count,
						 .has_count = true,
						 .wait_ms = wait_of(x, c->wait_ms),
						 .has_wait_ms = true,
						 .ack_ms = c->ack_ms,
						 .has_ack_ms = true,
						 .latest = c->latest };
	const struct receiver to = { .message = message,
				     .ctx = message_ctx,
				     .lost = &c->lost,
				     .fetcher = x,
				     .group_hash = group_hash(c) };

	c->lost = 0;
	return begin(x, &wire_sctl_group_fetch_msg, &m, fetch_item, to, done, ctx);
}

int xos_group_fetch_async(struct xos *x, struct xos_consumer *c, xos_message_fn message,
			  xos_done_fn done, void *ctx)
{
	return fetch_begin(x, c, message, ctx, done, ctx);
}

int xos_group_fetch(struct xos *x, struct xos_consumer *c, xos_message_fn message, void *ctx)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, fetch_begin(x, c, message, ctx, xos_waited_done, &w), &w);
}

static struct wire_sctl_group_ack ack_of(struct xos *x, const struct xos_consumer *c,
					 const uint64_t *numbers, size_t n)
{
	return (struct wire_sctl_group_ack){
		.seq = client_next_seq(&x->client),
		.topic = bytes_str(c->topic),
		.group = bytes_str(c->group),
		.numbers = { .v = numbers, .n = n < UINT32_MAX ? (uint32_t)n : UINT32_MAX },
	};
}

int xos_group_ack_async(struct xos *x, const struct xos_consumer *c, const uint64_t *numbers,
			size_t n, xos_done_fn done, void *ctx)
{
	const struct wire_sctl_group_ack m = ack_of(x, c, numbers, n);

	return begin(x, &wire_sctl_group_ack_msg, &m, NULL, (struct receiver){ .ctx = NULL }, done,
		     ctx);
}

int xos_group_ack(struct xos *x, const struct xos_consumer *c, const uint64_t *numbers, size_t n)
{
	struct xos_waited w = { 0 };

	return xos_wait(x, xos_group_ack_async(x, c, numbers, n, xos_waited_done, &w), &w);
}

int xos_group_retry_deliveries(struct xos *x, const struct xos_consumer *c, const uint64_t *numbers,
			       const uint32_t *deliveries, size_t n, unsigned int after_ms)
{
	struct wire_sctl_group_ack m = ack_of(x, c, numbers, n);

	m.deliveries = (struct wire_u32_list){ .v = deliveries, .n = m.numbers.n };
	m.retry_ms = after_ms;
	m.has_retry_ms = true;
	return call(x, &wire_sctl_group_ack_msg, &m, (struct receiver){ .ctx = NULL });
}

int xos_group_retry(struct xos *x, const struct xos_consumer *c, const uint64_t *numbers, size_t n,
		    unsigned int after_ms)
{
	uint32_t deliveries[WIRE_SCTL_FETCH_MAX];
	uint64_t group = group_hash(c);

	if (n > WIRE_SCTL_FETCH_MAX)
		return -EMSGSIZE;
	for (size_t i = 0; i < n; i++)
		deliveries[i] = delivery_of(x, group, numbers[i]);
	return xos_group_retry_deliveries(x, c, numbers, deliveries, n, after_ms);
}

int xos_group_list(struct xos *x, const char *topic, xos_group_fn group, void *ctx)
{
	const struct wire_sctl_group_list m = { .seq = client_next_seq(&x->client),
						.topic = bytes_str(topic) };

	return call(x, &wire_sctl_group_list_msg, &m,
		    (struct receiver){ .group = group, .ctx = ctx });
}

int xos_group_delete(struct xos *x, const char *topic, const char *group)
{
	const struct wire_sctl_group_delete m = { .seq = client_next_seq(&x->client),
						  .topic = bytes_str(topic),
						  .group = bytes_str(group) };

	return call(x, &wire_sctl_group_delete_msg, &m, (struct receiver){ .ctx = NULL });
}
