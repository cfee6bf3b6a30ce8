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
#include <kv/acl/acl.h>
#include <pubsub/group.h>
#include <pubsub/retain.h>

#define WAIT_MAX_MS    30000
#define ACK_DEFAULT_MS 30000
/* Attempts to remove a group that its consumers keep changing. */
#define DELETE_TRIES   100
/* The permission to write this prefix followed by a topic admits a user to all its groups. */
#define SHARE_PREFIX   "group/"

_Static_assert(WIRE_SCTL_FETCH_MAX == GROUP_FETCH_MAX && WIRE_SCTL_GROUP_MAX == GROUP_NAME_MAX,
	       "limits of a call");

/* A fetch or an acknowledgement. */
struct call_request {
	struct request req;
	struct group_call call;
	void *large;
	uint64_t numbers[GROUP_FETCH_MAX];
	uint8_t topic[PUBSUB_TOPIC_MAX];
	uint8_t name[GROUP_NAME_MAX];
};

/* @op reads the topic into @head, then the groups page by page. */
struct list_request {
	struct request req;
	struct dht_op op;
	struct wire_pubsub_topic head;
	size_t prefix_len;
	size_t from_len;
	uint8_t topic[PUBSUB_KEY_MAX];
	uint8_t from[DHT_KEY_MAX];
	uint8_t to[PUBSUB_KEY_MAX];
};

struct delete_request {
	struct request req;
	struct txn_run run;
	struct txn_step step[2];
	bool shares;
	uint32_t tries;
	uint8_t key[PUBSUB_KEY_MAX];
};

/* Operators, and consumers who may also publish, could delete all messages of the topic anyway. */
struct pubsub_user request_consumer(const struct request *req, struct bytes topic)
{
	const struct xos_user *u = control_client_user(req->client);
	uint8_t key[sizeof(SHARE_PREFIX) + PUBSUB_TOPIC_MAX];
	bool shares = u->admin || user_is_local(u);
	struct buf b = buf_of(key, sizeof(key));
	const struct acl *acl = req->all->acl;

	if (!shares && acl) {
		buf_append(&b, SHARE_PREFIX, strlen(SHARE_PREFIX));
		buf_append(&b, topic.data, topic.len);
		shares = acl_allows(acl, u->name, ACL_PUBLISH, topic) ||
			 acl_allows(acl, u->name, ACL_WRITE, buf_bytes(&b));
	}
	return (struct pubsub_user){ bytes_str(u->name), shares };
}

static void call_free(struct call_request *r)
{
	free(r->call.mem);
	free(r->large);
}

static void cancel_call(struct request *req)
{
	struct call_request *r = (struct call_request *)req;

	group_call_stop(&r->call);
	call_free(r);
}

static void call_end(struct call_request *r, int status, const char *text)
{
	call_free(r);
	request_end(&r->req, status, text);
}

static void call_start(struct call_request *r, struct bytes topic, struct bytes name)
{
	struct group_call *c = &r->call;

	xassert(topic.len <= sizeof(r->topic) && name.len <= sizeof(r->name));
	c->ctx = r;
	c->user = request_consumer(&r->req, topic);
	c->topic = bytes_of(memcpy(r->topic, topic.data, topic.len), topic.len);
	c->name = bytes_of(memcpy(r->name, name.data, name.len), name.len);
	c->mem = malloc(sizeof(*c->mem));
	if (!c->mem)
		call_end(r, -ENOBUFS, "xosd is out of memory");
	else if (group_call_start(node_pubsub(r->req.all->node), c))
		call_end(r, -EINVAL, "one fetch takes at most 256 messages");
}

static void *fetch_buffer(struct group_call *c, size_t len)
{
	struct call_request *r = c->ctx;

	free(r->large);
	r->large = malloc(len);
	return r->large;
}

static bool consumer_there(const struct group_call *c)
{
	const struct request *req = c->ctx;

	return control_client_open(req->client);
}

static void fetched(struct group_call *c)
{
	struct request *req = c->ctx;

	for (const struct group_message *v = c->mem->v; v < c->mem->v + c->n; v++)
		REQUEST_SAY(req, sctl_group_message, .number = v->m.number, .time = v->m.time_us,
			    .deliveries = v->deliveries, .message = v->m.data);
	if (!c->status)
		REQUEST_SAY(req, sctl_group_fetched, .lost = c->lost);
	call_end(c->ctx, c->status, request_txn_text(c->status));
}

void handle_group_fetch(struct requests *all, struct control_client *client,
			const struct wire_sctl_group_fetch *m)
{
	struct call_request *r;

	r = request_start(all, client, m->seq, sizeof(*r), cancel_call);
	if (!r)
		return;
	r->call = (struct group_call){
		.done = fetched,
		.wanted = consumer_there,
		.buffer = fetch_buffer,
		.latest = m->latest,
		.count = m->count ? m->count : 1,
		.wait_ns = (m->wait_ms < WAIT_MAX_MS ? m->wait_ms : WAIT_MAX_MS) * ENV_MS,
		.ack_ns = (m->ack_ms ? m->ack_ms : ACK_DEFAULT_MS) * ENV_MS,
	};
	if (m->wait_ms)
		request_may_dismiss(&r->req, DISMISS_GRACEFUL);
	call_start(r, m->topic, m->group);
}

static void acked(struct group_call *c)
{
	const char *text = request_txn_text(c->status);
	char which[CONTROL_TEXT_MAX];

	if (c->status == -EALREADY) {
		snprintf(which, sizeof(which), "message %" PRIu64 ": %s", c->missing, text);
		text = which;
	}
	call_end(c->ctx, c->status, text);
}

void handle_group_ack(struct requests *all, struct control_client *client,
		      const struct wire_sctl_group_ack *m)
{
	struct call_request *r;
	size_t pos = 0;
	uint64_t number;

	r = request_start(all, client, m->seq, sizeof(*r), cancel_call);
	if (!r)
		return;
	r->call = (struct group_call){ .done = acked,
				       .numbers = r->numbers,
				       .retry = m->has_retry_ms,
				       .ack_ns = m->retry_ms * ENV_MS };
	while (wire_u64_list_next(&m->numbers, &pos, &number))
		r->numbers[r->call.count++] = number;
	call_start(r, m->topic, m->group);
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
		    .pending = g.has_packed ? g.packed_count : g.pending.n,
		    /* The next fetch stores this loss. */
		    .losses = g.losses + (g.next < r->head.first),
		    .abandoned = group_oldest(item->value) < r->head.first &&
				 pubsub_group_idle(node_pubsub(r->req.all->node),
						   item->version.counter));
}

static void groups_read(struct dht_op *op);

static void list_page(void *ctx)
{
	struct list_request *r = ctx;

	list_read(r, (struct dht_op){ .done = groups_read,
				      .kind = DHT_RANGE,
				      .own = true,
				      .key = bytes_of(r->from, r->from_len),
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
	r->from_len = op->resume.len;
	request_next_page(&r->req, QUEUE_RANGE, list_page);
}

static void topic_read(struct dht_op *op)
{
	struct list_request *r = op->ctx;
	int err = op->status ? op->status :
			       wire_set_decode(&wire_pubsub_topic_set, op->value, &r->head);

	if (err && err != -ENOENT)
		request_end(&r->req, err, request_txn_text(err));
	else
		list_page(r);
}

void handle_group_list(struct requests *all, struct control_client *client,
		       const struct wire_sctl_group_list *m)
{
	const struct bytes none = bytes_of(NULL, 0);
	struct list_request *r;

	r = request_start(all, client, m->seq, sizeof(*r), cancel_list);
	if (!r)
		return;
	r->from_len = r->prefix_len = group_key(r->from, m->topic, none).len;
	memcpy(r->to, r->from, r->prefix_len);
	r->to[r->prefix_len - 1]++;
	list_read(r, (struct dht_op){ .done = topic_read,
				      .kind = DHT_GET,
				      .key = pubsub_key(r->topic, 't', m->topic, none) });
}

static void cancel_delete(struct request *req)
{
	txn_run_stop(node_txns(req->all->node), &((struct delete_request *)req)->run);
}

static void delete_run(struct delete_request *r, uint32_t steps_n,
		       void (*done)(struct txn_run *run))
{
	int err;

	r->run = (struct txn_run){
		.done = done, .ctx = r, .steps = r->step, .steps_n = steps_n, .strict = true
	};
	err = txn_own_start(node_txns(r->req.all->node), &r->run);
	if (err)
		request_end(&r->req, err, request_txn_text(err));
}

static void owner_read(struct txn_run *run);

static void deleted(struct txn_run *run)
{
	struct delete_request *r = run->ctx;

	if (run->status == -ECANCELED && ++r->tries < DELETE_TRIES) {
		r->step[0] = (struct txn_step){ .kind = TXN_READ, .key = r->step->key };
		delete_run(r, 1, owner_read);
	} else {
		request_end(&r->req, run->status, request_txn_text(run->status));
	}
}

static bool may_delete(const struct delete_request *r, struct bytes stored)
{
	const struct xos_user *u = control_client_user(r->req.client);
	struct wire_pubsub_cursor g;

	if (u->admin || wire_set_decode(&wire_pubsub_cursor_set, stored, &g) || !g.has_owner)
		return r->shares;
	return bytes_eq(g.owner, bytes_str(u->name));
}

static void owner_read(struct txn_run *run)
{
	struct delete_request *r = run->ctx;
	const struct txn_step read = r->step[0];

	if (run->status) {
		request_end(&r->req, run->status, request_txn_text(run->status));
	} else if (read.status) {
		request_end(&r->req, -ENOENT, "the topic has no such consumer group");
	} else if (!may_delete(r, read.result)) {
		request_end(&r->req, PUBSUB_FOREIGN,
			    "only its owner or an administrator may remove this consumer group");
	} else {
		r->step[0] = (struct txn_step){ .kind = TXN_EXPECT,
						.key = read.key,
						.version = read.version };
		r->step[1] = (struct txn_step){ .kind = TXN_DELETE, .key = read.key };
		delete_run(r, 2, deleted);
	}
}

void handle_group_delete(struct requests *all, struct control_client *client,
			 const struct wire_sctl_group_delete *m)
{
	struct delete_request *r;

	r = request_start(all, client, m->seq, sizeof(*r), cancel_delete);
	if (!r)
		return;
	r->step[0] =
		(struct txn_step){ .kind = TXN_READ, .key = group_key(r->key, m->topic, m->group) };
	r->shares = request_consumer(&r->req, m->topic).shares;
	delete_run(r, 1, owner_read);
}
