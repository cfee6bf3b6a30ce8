// SPDX-License-Identifier: GPL-2.0-or-later
/* Fetches and acknowledgements of consumer groups. */
#include "requests_impl.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/wire/generated/sctl.h>
#include <kv/acl/acl.h>
#include <kv/acl/topic.h>
#include <pubsub/group.h>

#define WAIT_MAX_MS    30000
#define ACK_DEFAULT_MS 30000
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
	uint32_t deliveries[GROUP_FETCH_MAX];
	uint8_t topic[PUBSUB_TOPIC_MAX];
	uint8_t name[GROUP_NAME_MAX];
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
		topic = acl_topic(topic);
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
		REQUEST_SAY(req, sctl_group_fetched, .lost = c->lost, .lossy = c->unheld);
	call_end(c->ctx, c->status,
		 !c->status && c->unheld ? REQUEST_UNHELD : request_txn_text(c->status));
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

	if (c->status == -ESTALE) {
		c->status = -EALREADY;
		text = c->deliveries ?
			       "that is not its latest delivery, so another consumer may have it; nothing was done" :
			       "it has been delivered again; name your delivery (NUMBER:DELIVERY, or 'deliveries'); nothing was done";
	}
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
	pos = 0;
	for (uint32_t i = 0; i < m->deliveries.n; i++)
		wire_u32_list_next(&m->deliveries, &pos, &r->deliveries[i]);
	r->call.deliveries = m->deliveries.n ? r->deliveries : NULL;
	if (m->deliveries.n && m->deliveries.n != m->numbers.n)
		call_end(r, -EINVAL, "'deliveries' needs one entry for each message");
	else
		call_start(r, m->topic, m->group);
}
