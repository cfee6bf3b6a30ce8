// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests that create, list and remove consumer groups and named subscribers. */
#include "requests_impl.h"

#include <errno.h>
#include <string.h>

#include <common/env/level.h>
#include <common/wire/generated/sctl.h>
#include <pubsub/group.h>
#include <pubsub/key_kinds.h>
#include <pubsub/retain.h>

/* Attempts to remove a reader that its users keep changing. */
#define DELETE_TRIES 100

/* @denied: the reader would have to hold messages, and the client may not. */
struct create_request {
	struct request req;
	struct pubsub_read read;
	bool lossy;
	bool has_attempts;
	uint8_t attempts;
	bool denied;
	uint8_t topic[PUBSUB_TOPIC_MAX];
	uint8_t key[PUBSUB_KEY_MAX];
};

/* @op reads the item of @topic into @head, then its readers page by page. */
struct list_request {
	struct request req;
	struct dht_op op;
	struct wire_pubsub_topic head;
	struct bytes topic;
	bool groups;
	size_t from_len;
	size_t to_len;
	uint8_t topic_key[PUBSUB_KEY_MAX];
	uint8_t from[DHT_KEY_MAX];
	uint8_t to[PUBSUB_KEY_MAX];
};

struct delete_request {
	struct request req;
	struct txn_run run;
	struct txn_step step[2];
	bool may_hold;
	bool group;
	uint32_t tries;
	struct bytes topic;
	uint8_t topic_mem[PUBSUB_TOPIC_MAX];
	uint8_t key[PUBSUB_KEY_MAX];
};

/* Return: empty if @name is reserved. */
static struct bytes reader_key(uint8_t *mem, struct bytes topic, struct bytes name, bool group)
{
	if (group)
		return group_key(mem, topic, name);
	return reader_is_group(name) ? bytes_of(NULL, 0) :
				       pubsub_key(mem, TOPIC_CURSOR, topic, name);
}

static void cancel_create(struct request *req)
{
	pubsub_read_stop(node_pubsub(req->all->node), &((struct create_request *)req)->read);
}

static bool options_set(struct pubsub_read *read, struct wire_pubsub_cursor *cursor, bool is_new)
{
	struct create_request *r = read->ctx;

	r->denied = !r->lossy && !read->may_hold;
	/* An administrator may let the reader of another user hold. */
	cursor->blocks |= !r->lossy;
	cursor->lossy = r->lossy;
	if (r->has_attempts)
		cursor->attempts = r->attempts;
	return !r->denied;
}

static void created(struct pubsub_read *read)
{
	struct create_request *r = read->ctx;

	if (!read->status && r->denied) {
		request_end(
			&r->req, -EACCES,
			"holding messages needs 'publish' on the topic or 'write' on group/TOPIC; get one of them, or add the option lossy");
		return;
	}
	if (!read->status && reader_is_group(read->name))
		REQUEST_SAY(&r->req, sctl_group_fetched, .lost = read->lost);
	request_end(&r->req, read->status, request_txn_text(read->status));
}

static void create_start(struct create_request *r, struct bytes topic, struct bytes name,
			 bool group)
{
	struct pubsub_user user = request_consumer(&r->req, topic);
	struct bytes key = reader_key(r->key, topic, name, group);
	struct node *node = r->req.all->node;
	int err = -EINVAL;

	if (!feature_level_reached(env_uv_env(r->req.all->env), FEATURE_LEVEL_0_5)) {
		request_end(&r->req, -EOPNOTSUPP,
			    "this needs feature level 4; upgrade the other machines first");
		return;
	}
	if (!r->lossy && topic_of_events(topic)) {
		request_end(&r->req, -EINVAL,
			    "no reader can hold keyspace events; add the option lossy");
		return;
	}
	r->read.done = created;
	r->read.setup = options_set;
	r->read.ctx = r;
	r->read.topic = bytes_of(memcpy(r->topic, topic.data, topic.len), topic.len);
	r->read.may_hold = user.shares;
	/* Other consumers may join a group, but only its owner may change it. */
	r->read.user = (struct pubsub_user){ user.name, control_client_user(r->req.client)->admin };
	if (key.len) {
		r->read.name = reader_of_key(key, topic);
		err = pubsub_read(node_pubsub(node), &r->read);
	}
	if (err)
		request_end(&r->req, err,
			    err == -EINVAL ? "the topic or the name is reserved" :
					     request_txn_text(err));
}

void handle_group_create(struct requests *all, struct control_client *client,
			 const struct wire_sctl_group_create *m)
{
	struct create_request *r = request_start(all, client, m->seq, sizeof(*r), cancel_create);

	if (!r)
		return;
	if (m->attempts > GROUP_ATTEMPTS_MAX) {
		request_end(&r->req, -EINVAL, "'attempts' is at most 100, or 0 for no limit");
		return;
	}
	r->lossy = m->lossy;
	r->has_attempts = m->has_attempts;
	r->attempts = (uint8_t)m->attempts;
	r->read.oldest = !m->latest;
	create_start(r, m->topic, m->group, true);
}

void handle_subscriber_create(struct requests *all, struct control_client *client,
			      const struct wire_sctl_subscriber_create *m)
{
	struct create_request *r = request_start(all, client, m->seq, sizeof(*r), cancel_create);

	if (!r)
		return;
	r->lossy = m->lossy;
	r->read.oldest = m->oldest;
	create_start(r, m->topic, m->name, false);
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

static void reader_send(struct list_request *r, const struct dht_item *item)
{
	struct bytes name = reader_of_key(item->key, r->topic);
	const struct pubsub *p = node_pubsub(r->req.all->node);
	struct wire_pubsub_cursor c;
	uint64_t waiting;
	bool holds, abandoned;

	if (reader_is_group(name) != r->groups || reader_decode(item->value, r->groups, &c))
		return;
	waiting = r->head.next - min_u64(r->head.next, max_u64(c.next, r->head.first));
	holds = reader_holds(r->topic, &c);
	abandoned = holds && group_oldest(&c) < r->head.next &&
		    pubsub_long_ago(p, max_u64(item->version.counter, r->head.since));
	if (!r->groups) {
		REQUEST_SAY(&r->req, sctl_subscriber, .name = name, .waiting = waiting,
			    .abandoned = abandoned, .lossy = !holds);
		return;
	}
	REQUEST_SAY(&r->req, sctl_group, .group = reader_name(name), .waiting = waiting,
		    .pending = c.has_packed ? c.packed_count : c.pending.n,
		    /* The next fetch stores this loss. */
		    .losses = c.losses + (c.next < r->head.first), .abandoned = abandoned,
		    .lossy = !holds, .attempts = holds ? c.attempts : 0, .has_attempts = true);
}

static void readers_listed(struct dht_op *op);

static void list_page(void *ctx)
{
	struct list_request *r = ctx;

	list_read(r, (struct dht_op){ .done = readers_listed,
				      .kind = DHT_RANGE,
				      .own = true,
				      .key = bytes_of(r->from, r->from_len),
				      .to = bytes_of(r->to, r->to_len) });
}

static void readers_listed(struct dht_op *op)
{
	struct list_request *r = op->ctx;
	struct dht_item item;
	size_t pos = 0;

	while (!op->status && dht_op_item(op, &pos, &item))
		reader_send(r, &item);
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

static void list_start(struct requests *all, struct control_client *client, uint32_t seq,
		       struct bytes topic, bool groups)
{
	struct list_request *r = request_start(all, client, seq, sizeof(*r), cancel_list);
	const struct bytes none = bytes_of(NULL, 0);
	struct bytes key;

	if (!r)
		return;
	r->groups = groups;
	r->from_len = reader_key(r->from, topic, none, groups).len;
	r->to_len = key_after(r->to, bytes_of(r->from, r->from_len)).len;
	key = pubsub_key(r->topic_key, TOPIC_HEAD, topic, none);
	r->topic = pubsub_topic_of(key);
	list_read(r, (struct dht_op){ .done = topic_read, .kind = DHT_GET, .key = key });
}

void handle_group_list(struct requests *all, struct control_client *client,
		       const struct wire_sctl_group_list *m)
{
	list_start(all, client, m->seq, m->topic, true);
}

void handle_subscriber_list(struct requests *all, struct control_client *client,
			    const struct wire_sctl_subscriber_list *m)
{
	list_start(all, client, m->seq, m->topic, false);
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
	const struct pubsub_user user = { bytes_str(u->name), u->admin };
	struct wire_pubsub_cursor c;

	if (reader_decode(stored, r->group, &c) || !c.has_owner)
		return r->may_hold;
	return reader_admits(&user, r->may_hold, c.owner, reader_holds(r->topic, &c));
}

static void owner_read(struct txn_run *run)
{
	struct delete_request *r = run->ctx;
	const struct txn_step read = r->step[0];

	if (run->status) {
		request_end(&r->req, run->status, request_txn_text(run->status));
	} else if (read.status) {
		request_end(&r->req, -ENOENT,
			    r->group ? "the topic has no such consumer group" :
				       "the topic has no such subscriber");
	} else if (!may_delete(r, read.result)) {
		request_end(
			&r->req, PUBSUB_FOREIGN,
			"only its owner or an administrator may remove this group or subscriber; if it holds messages, the owner needs 'publish' on the topic or 'write' on group/TOPIC");
	} else {
		r->step[0] = (struct txn_step){ .kind = TXN_EXPECT,
						.key = read.key,
						.version = read.version };
		r->step[1] = (struct txn_step){ .kind = TXN_DELETE, .key = read.key };
		delete_run(r, 2, deleted);
	}
}

static void delete_start(struct requests *all, struct control_client *client, uint32_t seq,
			 struct bytes topic, struct bytes name, bool group)
{
	struct delete_request *r = request_start(all, client, seq, sizeof(*r), cancel_delete);

	if (!r)
		return;
	r->step[0] = (struct txn_step){ .kind = TXN_READ,
					.key = reader_key(r->key, topic, name, group) };
	r->topic = bytes_of(memcpy(r->topic_mem, topic.data, topic.len), topic.len);
	r->may_hold = request_consumer(&r->req, topic).shares;
	r->group = group;
	if (r->step->key.len)
		delete_run(r, 1, owner_read);
	else
		request_end(&r->req, -EINVAL, "the name has the reserved prefix \\x00g");
}

void handle_group_delete(struct requests *all, struct control_client *client,
			 const struct wire_sctl_group_delete *m)
{
	delete_start(all, client, m->seq, m->topic, m->group, true);
}

void handle_subscriber_delete(struct requests *all, struct control_client *client,
			      const struct wire_sctl_subscriber_delete *m)
{
	delete_start(all, client, m->seq, m->topic, m->name, false);
}
