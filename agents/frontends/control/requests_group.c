// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests about consumer groups. */
#include "requests_impl.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/wire/generated/pubsub.h>
#include <common/wire/generated/sctl.h>
#include <pubsub/atomic.h>

#define WAIT_MAX_MS    30000
#define ACK_DEFAULT_MS 30000

struct fetch_request {
	struct request req;
	struct group_fetch fetch;
	void *large;
	uint8_t msg[];
};

struct ack_request {
	struct request req;
	struct txn_run run;
	struct pubsub_txn txn;
	struct pubsub_action actions[];
};

/* @op reads the topic into @head, then the groups page by page. */
struct list_request {
	struct request req;
	struct dht_op op;
	struct wire_pubsub_topic head;
	size_t prefix_len;
	uint8_t topic[PUBSUB_KEY_MAX];
	uint8_t from[DHT_KEY_MAX];
	uint8_t to[PUBSUB_KEY_MAX];
};

struct delete_request {
	struct request req;
	struct txn_run run;
	struct txn_step step[2];
	uint8_t key[PUBSUB_KEY_MAX];
};

static void cancel_fetch(struct request *req)
{
	struct fetch_request *r = (struct fetch_request *)req;

	group_fetch_stop(&r->fetch);
	free(r->large);
}

static void *fetch_buffer(struct group_fetch *f, size_t len)
{
	struct fetch_request *r = f->ctx;

	free(r->large);
	r->large = malloc(len);
	return r->large;
}

static bool consumer_there(const struct group_fetch *f)
{
	const struct request *req = f->ctx;

	return control_client_open(req->client);
}

static void fetched(struct group_fetch *f)
{
	struct request *req = f->ctx;

	for (const struct group_message *v = f->v; v < f->v + f->n; v++)
		REQUEST_SAY(req, sctl_group_message, .number = v->m.number, .time = v->m.time_us,
			    .deliveries = v->deliveries, .message = v->m.data);
	if (!f->status)
		REQUEST_SAY(req, sctl_group_fetched, .lost = f->lost);
	free(((struct fetch_request *)req)->large);
	request_end(req, f->status, request_txn_text(f->status));
}

void handle_group_fetch(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_sctl_group_fetch m;
	struct fetch_request *r;
	struct group_fetch *f;

	if (wire_sctl_group_fetch_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	r = request_start(all, client, m.seq, sizeof(*r) + msg.len, cancel_fetch);
	if (!r)
		return;
	memcpy(r->msg, msg.data, msg.len);
	xassert(!wire_sctl_group_fetch_decode(bytes_of(r->msg, msg.len), &m));
	f = &r->fetch;
	f->done = fetched;
	f->wanted = consumer_there;
	f->buffer = fetch_buffer;
	f->ctx = r;
	f->topic = m.topic;
	f->name = m.group;
	f->latest = m.latest;
	f->count = m.count ? m.count : 1;
	f->wait_ns = (m.wait_ms < WAIT_MAX_MS ? m.wait_ms : WAIT_MAX_MS) * ENV_MS;
	f->ack_ns = (m.ack_ms ? m.ack_ms : ACK_DEFAULT_MS) * ENV_MS;
	if (group_fetch_start(node_pubsub(all->node), f))
		request_end(&r->req, -EINVAL, "one fetch takes at most 256 messages");
}

static void cancel_ack(struct request *req)
{
	struct ack_request *r = (struct ack_request *)req;

	pubsub_txn_stop(&r->txn);
	free(r->txn.mem);
}

static void ack_end(struct ack_request *r, int status)
{
	const char *text = request_txn_text(status);
	char which[CONTROL_TEXT_MAX];

	for (uint32_t i = 0; i < r->txn.actions_n; i++) {
		if (!status || r->actions[i].status != status)
			continue;
		snprintf(which, sizeof(which), "message %" PRIu64 ": %s", r->actions[i].number,
			 request_txn_text(status));
		text = which;
	}
	free(r->txn.mem);
	request_end(&r->req, status, text);
}

static void acked(struct txn_run *run)
{
	ack_end(run->ctx, run->status);
}

void handle_group_ack(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_sctl_group_ack m;
	struct ack_request *r;
	size_t pos = 0, size;
	uint64_t number;
	int err;

	if (wire_sctl_group_ack_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	size = sizeof(*r) + m.numbers.n * sizeof(*r->actions);
	r = request_start(all, client, m.seq, size + msg.len, cancel_ack);
	if (!r)
		return;
	msg.data = memcpy((uint8_t *)r + size, msg.data, msg.len);
	xassert(!wire_sctl_group_ack_decode(msg, &m));
	r->run = (struct txn_run){ .done = acked, .ctx = r, .strict = true };
	r->txn = (struct pubsub_txn){ .run = &r->run, .actions = r->actions };
	while (wire_u64_list_next(&m.numbers, &pos, &number))
		r->actions[r->txn.actions_n++] =
			(struct pubsub_action){ .verb = m.has_retry_ms ? PUBSUB_RETRY : PUBSUB_ACK,
						.topic = m.topic,
						.data = m.group,
						.number = number,
						.retry_ns = m.retry_ms * ENV_MS };
	r->txn.mem = malloc(pubsub_txn_size(&r->txn));
	err = r->txn.mem ? pubsub_txn_start(node_pubsub(all->node), &r->txn) : -ENOBUFS;
	if (err)
		ack_end(r, err);
}

static void cancel_list(struct request *req)
{
	dht_op_stop(node_dht(req->all->node), &((struct list_request *)req)->op);
}

static void list_read(struct list_request *r, struct dht_op op)
{
	int err;

	r->op = op;
	r->op.ctx = r;
	err = dht_op_start(node_dht(r->req.all->node), &r->op);
	if (err)
		request_end(&r->req, err, request_txn_text(err));
}

static void say_group(struct list_request *r, const struct dht_item *item)
{
	struct wire_pubsub_cursor g;
	uint64_t from;

	if (wire_set_decode(&wire_pubsub_cursor_set, item->value, &g))
		return;
	from = g.next > r->head.first ? g.next : r->head.first;
	REQUEST_SAY(&r->req, sctl_group,
		    .group =
			    bytes_of(item->key.data + r->prefix_len, item->key.len - r->prefix_len),
		    .waiting = r->head.next > from ? r->head.next - from : 0,
		    .pending = g.pending.n, .losses = g.losses);
}

static void groups_read(struct dht_op *op);

static void list_page(struct list_request *r, size_t from_len)
{
	list_read(r, (struct dht_op){ .done = groups_read,
				      .kind = DHT_RANGE,
				      .own = true,
				      .key = bytes_of(r->from, from_len),
				      .to = bytes_of(r->to, r->prefix_len) });
}

static void groups_read(struct dht_op *op)
{
	struct list_request *r = op->ctx;
	struct dht_item item;
	size_t pos = 0;

	while (!op->status && dht_op_item(op, &pos, &item))
		say_group(r, &item);
	if (op->status || !op->more) {
		request_end(&r->req, op->status, request_txn_text(op->status));
		return;
	}
	memmove(r->from, op->resume.data, op->resume.len);
	list_page(r, op->resume.len);
}

static void topic_read(struct dht_op *op)
{
	struct list_request *r = op->ctx;
	int err = op->status ? op->status :
			       wire_set_decode(&wire_pubsub_topic_set, op->value, &r->head);

	if (err && err != -ENOENT)
		request_end(&r->req, err, request_txn_text(err));
	else
		list_page(r, r->prefix_len);
}

void handle_group_list(struct requests *all, struct control_client *client, struct bytes msg)
{
	const struct bytes none = bytes_of(NULL, 0);
	struct wire_sctl_group_list m;
	struct list_request *r;

	if (wire_sctl_group_list_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	r = request_start(all, client, m.seq, sizeof(*r), cancel_list);
	if (!r)
		return;
	r->prefix_len = group_key(r->from, m.topic, none).len;
	memcpy(r->to, r->from, r->prefix_len);
	r->to[r->prefix_len - 1]++;
	list_read(r, (struct dht_op){ .done = topic_read,
				      .kind = DHT_GET,
				      .key = pubsub_key(r->topic, 't', m.topic, none) });
}

static void cancel_delete(struct request *req)
{
	txn_run_stop(node_txns(req->all->node), &((struct delete_request *)req)->run);
}

static void deleted(struct txn_run *run)
{
	if (!run->status && run->steps->status)
		request_end(run->ctx, -ENOENT, "the topic has no such consumer group");
	else
		request_end(run->ctx, run->status, request_txn_text(run->status));
}

void handle_group_delete(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_sctl_group_delete m;
	struct delete_request *r;
	int err;

	if (wire_sctl_group_delete_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	r = request_start(all, client, m.seq, sizeof(*r), cancel_delete);
	if (!r)
		return;
	r->step[0] =
		(struct txn_step){ .kind = TXN_READ, .key = group_key(r->key, m.topic, m.group) };
	r->step[1] = (struct txn_step){ .kind = TXN_DELETE, .key = r->step->key };
	r->run = (struct txn_run){
		.done = deleted, .ctx = r, .steps = r->step, .steps_n = 2, .strict = true
	};
	err = txn_own_start(node_txns(all->node), &r->run);
	if (err)
		request_end(&r->req, err, request_txn_text(err));
}
