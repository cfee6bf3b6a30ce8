// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests about topics. */
#include "requests_impl.h"

#include <errno.h>
#include <string.h>

#include <pubsub/pubsub.h>
#include <pubsub/retain.h>
#include <common/wire/generated/pubsub.h>

/* Topics read at once. */
#define PAGE_ITEMS 64
/* Longest wait for a message in one request. */
#define WAIT_MS	   30000

/**
 * struct topic_request - one of the requests
 * @req: request
 * @post: publish
 * @deletion: delete
 * @op: list: reads topics
 * @from: list: key that @op begins with
 * @to: list: and the one behind the last
 * @msg: the message that asks, copied
 */
struct topic_request {
	struct request req;
	struct pubsub_post post;
	struct pubsub_user_removal deletion;
	struct dht_op op;
	uint8_t from[DHT_KEY_MAX];
	uint8_t to[PUBSUB_KEY_MAX];
	uint8_t msg[];
};

static void cancel_topic(struct request *req)
{
	struct topic_request *t = (struct topic_request *)req;
	struct pubsub *p = node_pubsub(req->all->node);

	pubsub_publish_stop(p, &t->post);
	pubsub_delete_stop(p, &t->deletion.removal);
	if (t->op.state)
		dht_op_stop(node_dht(req->all->node), &t->op);
}

static struct topic_request *topic_start(struct requests *all, struct control_client *client,
					 uint32_t seq, struct bytes msg)
{
	struct topic_request *t;

	t = request_start(all, client, seq, sizeof(*t) + msg.len, cancel_topic);
	if (t)
		memcpy(t->msg, msg.data, msg.len);
	return t;
}

static void refuse(struct topic_request *t, int err)
{
	request_end(&t->req, err,
		    err == -ENOBUFS ? "too many operations are in flight; try again" : NULL);
}

static void published(struct pubsub_post *post)
{
	struct topic_request *t = post->ctx;

	if (!post->status)
		REQUEST_SAY(&t->req, ctl_topic_published, .number = post->number,
			    .receivers = post->receivers);
	request_end(&t->req, post->status, request_txn_text(post->status));
}

void handle_topic_publish(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_ctl_topic_publish m;
	struct topic_request *t;
	int err;

	if (wire_ctl_topic_publish_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	t = topic_start(all, client, m.seq, msg);
	if (!t || wire_ctl_topic_publish_decode(bytes_of(t->msg, msg.len), &m))
		return;
	t->post = (struct pubsub_post){
		.done = published, .ctx = t, .topic = m.topic, .data = m.message
	};
	t->post.place.user = fair_user(control_client_user(client)->name);
	t->post.sender = (uintptr_t)client;
	err = pubsub_publish(node_pubsub(all->node), &t->post);
	if (err == PUBSUB_FULL)
		request_end(&t->req, err, request_txn_text(err));
	else if (err)
		refuse(t, err);
}

/* These wait for long, so only the memory for subscriptions limits their number. */
struct read_request {
	struct request req;
	struct pubsub_read read;
	uint8_t names[];
};

static void cancel_read(struct request *req)
{
	pubsub_read_stop(node_pubsub(req->all->node), &((struct read_request *)req)->read);
}

static void has_read(struct pubsub_read *read)
{
	struct read_request *t = read->ctx;
	struct pubsub_read_pos pos = { 0 };
	struct pubsub_message m;

	while (pubsub_read_next(read, &pos, &m))
		REQUEST_SAY(&t->req, ctl_topic_message, .number = m.number, .time = m.time_us,
			    .message = m.data);
	if (!read->status)
		REQUEST_SAY(&t->req, ctl_topic_next, .next = read->next, .lost = read->lost,
			    .lossy = read->unheld);
	request_end(&t->req, read->status,
		    !read->status && read->unheld ? REQUEST_UNHELD :
						    request_txn_text(read->status));
}

void handle_topic_read(struct requests *all, struct control_client *client, struct bytes msg)
{
	const struct xos_user *user = control_client_user(client);
	struct wire_ctl_topic_read m;
	struct read_request *t;
	struct buf names;
	int err;

	if (wire_ctl_topic_read_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	t = request_new(all, client, m.seq, sizeof(*t) + m.topic.len + m.name.len, cancel_read,
			false);
	if (!t)
		return;
	names = buf_of(t->names, m.topic.len + m.name.len);
	buf_append(&names, m.topic.data, m.topic.len);
	buf_append(&names, m.name.data, m.name.len);
	t->read = (struct pubsub_read){
		.done = has_read,
		.ctx = t,
		.topic = bytes_of(t->names, m.topic.len),
		.name = bytes_of(t->names + m.topic.len, m.name.len),
		.user = { bytes_str(user->name), user->admin },
		.may_hold = request_consumer(&t->req, m.topic).shares,
		.oldest = m.oldest,
		.confirm = m.confirm,
		.wait_ns = (m.wait_ms < WAIT_MS ? m.wait_ms : WAIT_MS) * ENV_MS,
	};
	if (m.wait_ms)
		request_may_dismiss(&t->req, DISMISS_GRACEFUL);
	err = pubsub_read(node_pubsub(all->node), &t->read);
	if (err == -EINVAL)
		request_end(&t->req, err,
			    "the topic is empty, or the name has the reserved prefix \\x00g");
	else if (err)
		request_end(&t->req, err,
			    err == -ENOBUFS ?
				    "no memory for more subscribers; raise limits.large-mib" :
				    NULL);
}

static void list_page(void *ctx);

static void list_read(struct dht_op *op)
{
	struct topic_request *t = op->ctx;
	struct wire_pubsub_topic head;
	struct dht_item item;
	size_t pos = 0;

	while (!op->status && dht_op_item(op, &pos, &item)) {
		if (wire_set_decode(&wire_pubsub_topic_set, item.value, &head))
			continue;
		REQUEST_SAY(&t->req, ctl_topic_item, .topic = pubsub_topic_of(item.key),
			    .first = head.first, .next = head.next, .bytes = head.bytes,
			    .time = head.time);
	}
	if (op->status || !op->more) {
		request_end(&t->req, op->status, request_txn_text(op->status));
		return;
	}
	memcpy(t->from, op->resume.data, op->resume.len);
	op->key = bytes_of(t->from, op->resume.len);
	op->state = NULL;
	request_next_page(&t->req, QUEUE_RANGE, list_page);
}

static void list_page(void *ctx)
{
	struct topic_request *t = ctx;
	int err;

	t->op = (struct dht_op){ .done = list_read,
				 .ctx = t,
				 .kind = DHT_RANGE,
				 .own = true,
				 .shallow = true,
				 .key = t->op.key,
				 .to = t->op.to,
				 .limit = PAGE_ITEMS };
	err = dht_op_start(node_dht(t->req.all->node), &t->op);
	if (err)
		refuse(t, err);
}

void handle_topic_list(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_ctl_topic_list m;
	struct topic_request *t;

	if (wire_ctl_topic_list_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	t = topic_start(all, client, m.seq, msg);
	if (!t)
		return;
	t->op.key = pubsub_key(t->from, 't', m.topic, bytes_of(NULL, 0));
	/* One topic, or all. */
	if (m.topic.len)
		t->op.to = pubsub_key(t->to, 't', m.topic, bytes_of("", 1));
	else
		t->op.to = pubsub_key(t->to, 't' + 1, m.topic, bytes_of(NULL, 0));
	list_page(t);
}

static void deleted(struct pubsub_removal *r, int status)
{
	const char *text = request_txn_text(status);

	if (status == PUBSUB_FOREIGN)
		text = "a group or subscriber of another user awaits messages of this topic; wait until it has acknowledged them, or ask its owner or an administrator";
	request_end(r->ctx, status, text);
}

void handle_topic_delete(struct requests *all, struct control_client *client, struct bytes msg)
{
	const struct xos_user *user = control_client_user(client);
	struct pubsub *p = node_pubsub(all->node);
	struct wire_ctl_topic_delete m;
	struct topic_request *t;
	int err;

	if (wire_ctl_topic_delete_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	t = topic_start(all, client, m.seq, msg);
	if (!t || wire_ctl_topic_delete_decode(bytes_of(t->msg, msg.len), &m))
		return;
	t->deletion = (struct pubsub_user_removal){
		.removal = { .done = deleted, .ctx = t, .topic = m.topic },
		.user = bytes_str(user->name),
	};
	err = user->admin ? pubsub_delete(p, &t->deletion.removal) :
			    pubsub_delete_as(p, &t->deletion);
	if (err)
		refuse(t, err);
}
