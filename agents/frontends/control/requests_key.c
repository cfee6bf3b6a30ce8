// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests for keys: get, put, del, range. */
#include "requests_impl.h"

#include <errno.h>
#include <stdio.h>

#include <kv/api/dht.h>
#include <kv/api/snapshot.h>

#include "system_keys.h"
#include "write_order.h"

#define PAGE_ITEMS    256
/* How long somebody waits while there is no room for one more operation, and how often he looks. */
#define ROOM_NS	      (3 * ENV_SEC)
#define ROOM_AGAIN_NS (5 * ENV_MS)

/*
 * The key, the end of a range and the value are copied into @copies: operations borrow them. With @stored
 * the client gets the stored form. With @types a range also has the keys that hold no string.
 */
struct key_request {
	struct request req;
	struct dht_op op;
	struct env_timer room;
	uint64_t room_ns;
	uint64_t left;
	bool limited;
	bool omits;
	bool stored;
	bool types;
	int64_t bytes_left;
	uint16_t to_len;
	uint16_t resume_len;
	uint8_t *key;
	uint8_t *to;
	uint8_t *resume;
	uint8_t copies[];
};

const char *request_key_text(int status)
{
	switch (status) {
	case -ENOENT:
		return "there is no such key";
	case -EAGAIN:
		return "the grid does not serve yet: it needs one machine for each replica; join more machines, or run \"xosctl config set replicas 1\"";
	case -EHOSTUNREACH:
		return "no majority of the key's replicas responds, or a transaction without a majority has locked the key; see 'xosctl status'";
	case -ETIME:
		return "the clock of this node is wrong; nothing was done; correct it or use another node";
	case -ETIMEDOUT:
		return "timed out; a write may or may not take effect";
	case -EINVAL:
		return "the key is empty or starts with a reserved prefix";
	case -EMSGSIZE:
		return "the key or the value is too long: the limits are 1024 bytes and 16 MiB";
	case -ENOSPC:
	case -ENOSTR:
	case -EIO:
		return request_txn_text(status);
	case -ESTALE:
		return "too few replicas have kept the snapshot";
	case -ENOBUFS:
		return "the node has too many operations in flight, or limits.large-mib is used up";
	default:
		return NULL;
	}
}

static void key_end(struct key_request *k, int status)
{
	request_end(&k->req, status,
		    status == -EINVAL && k->op.kind == DHT_RANGE ?
			    "the range ends before it begins" :
			    request_key_text(status));
}

static void cancel_key(struct request *req)
{
	struct key_request *k = (struct key_request *)req;

	env_timer_cancel(env_uv_env(req->all->env), &k->room);
	if (k->op.state)
		node_op_cancel(req->all->node, &k->op);
}

/* One for a single key takes no more room than it needs: there are many. */
static struct key_request *key_start(struct requests *all, struct control_client *client,
				     uint32_t seq, struct bytes key, struct bytes value, bool range)
{
	size_t room = range ? 3 * DHT_KEY_MAX : key.len + value_stored_len(key, value);
	struct key_request *k;

	k = request_start(all, client, seq, sizeof(*k) + room, cancel_key);
	if (!k)
		return NULL;
	k->key = k->copies;
	if (range) {
		k->to = k->key + DHT_KEY_MAX;
		k->resume = k->to + DHT_KEY_MAX;
	}
	if (key.len)
		memcpy(k->key, key.data, key.len);
	k->op.ctx = k;
	k->op.key = bytes_of(k->key, key.len);
	k->op.value = value_encode(key, value, k->key + key.len);
	return k;
}

/* A read waits for its slot in the node, but a write may find all runs in use. */
static void key_try(void *ctx)
{
	struct key_request *k = ctx;
	struct env *env = env_uv_env(k->req.all->env);
	bool wanted = k->req.ordered || control_client_open(k->req.client);
	int err = wanted ? node_op(k->req.all->node, &k->op) : -ECONNRESET;

	if (err == -ENOBUFS && env_now(env) < k->room_ns)
		env_timer_set(env, &k->room, ROOM_AGAIN_NS);
	else if (err)
		key_end(k, err);
}

static void key_submit(void *ctx)
{
	struct key_request *k = ctx;

	k->room = (struct env_timer){ .fire = key_try, .ctx = k };
	k->room_ns = env_now(env_uv_env(k->req.all->env)) + ROOM_NS;
	key_try(k);
}

/* Only a string has a whole version for expect steps; see &txn_step.codec. */
static void say_item(struct key_request *k, const struct dht_item *item, const char *type)
{
	bool expectable = !k->stored && !type;

	REQUEST_SAY(&k->req, ctl_key_item, .key = item->key,
		    .value = type ? bytes_of(NULL, 0) : item->value,
		    .version = item->version.counter, .counter = item->version.counter,
		    .has_counter = expectable, .writer = item->version.writer,
		    .has_writer = expectable, .type = bytes_str(type ?: ""), .has_type = type);
}

static void end_no_string(struct key_request *k, const char *type)
{
	char text[CONTROL_TEXT_MAX];

	snprintf(text, sizeof(text), "the key holds a Redis %s, not a string; use the Redis port",
		 type);
	request_end(&k->req, -ENOSTR, text);
}

static void op_done(struct dht_op *op)
{
	struct key_request *k = op->ctx;

	if (!op->status && op->brief && op->len > op->value.len) {
		op->brief = false;
		op->value = bytes_of(NULL, 0);
		request_read_long(&k->req, op->len, key_submit);
		return;
	}
	if (!op->status && op->kind == DHT_GET) {
		struct dht_item item = { .key = op->key,
					 .value = op->value,
					 .version = op->version };

		if (!k->stored)
			op->status = value_decode(k->req.all, item.key, &item.value);
		if (op->status == -ENOSTR) {
			end_no_string(k, value_type(item.value));
			return;
		}
		if (!op->status)
			say_item(k, &item, NULL);
	}
	request_end(&k->req, op->status, request_key_text(op->status));
}

void handle_key_get(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_ctl_key_get m;
	struct key_request *k;

	if (wire_ctl_key_get_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	if (system_key_secret(m.key)) {
		control_done(
			client, m.seq, -EACCES,
			"this key has the grid's secrets; 'xosctl export' shows the configuration");
		return;
	}
	k = key_start(all, client, m.seq, m.key, bytes_of(NULL, 0), false);
	if (!k)
		return;
	k->op.kind = DHT_GET;
	/* The length decides which queue the value is read in. */
	k->op.brief = true;
	k->stored = m.stored;
	k->op.done = op_done;
	key_submit(k);
}

void handle_key_put(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_ctl_key_put m;
	struct key_request *k;

	if (wire_ctl_key_put_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	if (!request_may_write(all, client, m.seq, m.key))
		return;
	k = key_start(all, client, m.seq, m.key, m.value, false);
	if (!k)
		return;
	k->op.kind = DHT_PUT;
	k->op.done = op_done;
	write_order_enter(&k->req, false);
	key_submit(k);
}

void handle_key_del(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_ctl_key_del m;
	struct key_request *k;

	if (wire_ctl_key_del_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	if (!request_may_write(all, client, m.seq, m.key))
		return;
	k = key_start(all, client, m.seq, m.key, bytes_of(NULL, 0), false);
	if (!k)
		return;
	k->op.kind = DHT_DEL;
	k->op.done = op_done;
	write_order_enter(&k->req, false);
	key_submit(k);
}

static void range_page(struct key_request *k)
{
	k->op.limit = PAGE_ITEMS;
	/* A page of reserved keys or of collections may contain any number that are not shown. */
	if (k->limited && k->left < PAGE_ITEMS && !k->omits)
		k->op.limit = (uint32_t)k->left;
	key_submit(k);
}

/* The page before was taken: the next one. */
static void range_drained(void *ctx)
{
	struct key_request *k = ctx;

	memcpy(k->key, k->resume, k->resume_len);
	k->op.key = bytes_of(k->key, k->resume_len);
	k->op.value = bytes_of(NULL, 0);
	range_page(k);
}

/* The HTTP API has a default limit, so its clients need to be told that a range goes on. */
static void say_resume(struct key_request *k, size_t pos)
{
	struct dht_item next;

	if (dht_op_item(&k->op, &pos, &next))
		REQUEST_SAY(&k->req, ctl_key_resume, .resume = next.key);
	else if (k->op.more)
		REQUEST_SAY(&k->req, ctl_key_resume, .resume = k->op.resume);
}

static void range_done(struct dht_op *op)
{
	struct key_request *k = op->ctx;
	bool admin = control_client_user(k->req.client)->admin;
	struct dht_item item;
	size_t pos = 0;

	if (op->status) {
		key_end(k, op->status);
		return;
	}
	while ((!k->limited || k->left) && k->bytes_left > 0 && dht_op_item(op, &pos, &item)) {
		int err = k->stored ? 0 : value_decode(k->req.all, item.key, &item.value);
		const char *type = NULL;

		if (err == -ENOSTR && k->types) {
			type = value_type(item.value);
			err = 0;
		}
		k->omits |= err != 0;
		if (!key_in_backup(item.key, admin) || err == -ENOENT || err == -ENOSTR)
			continue;
		if (err) {
			key_end(k, err);
			return;
		}
		say_item(k, &item, type);
		k->left -= k->limited;
		k->bytes_left -= (int64_t)(item.key.len + item.value.len);
	}
	if (k->limited && !k->left && control_client_local(k->req.client))
		say_resume(k, pos);
	if (!op->more || (k->limited && !k->left) || k->bytes_left <= 0) {
		request_end(&k->req, 0, NULL);
		return;
	}
	k->resume_len = (uint16_t)op->resume.len;
	memcpy(k->resume, op->resume.data, op->resume.len);
	op->state = NULL;
	request_next_page(&k->req, QUEUE_RANGE, range_drained);
}

void handle_key_range(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_ctl_key_range m;
	struct key_request *k;

	if (wire_ctl_key_range_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	/* Such a client would leave the messages of topics out of its backup. */
	if (m.system && !m.subkeys) {
		control_done(
			client, m.seq, -EPROTONOSUPPORT,
			"this xosctl is too old to back up or restore the grid; use the xosctl of the agent's release");
		return;
	}
	k = key_start(all, client, m.seq, m.from, bytes_of(NULL, 0), true);
	if (!k)
		return;
	if (m.to.len)
		memcpy(k->to, m.to.data, m.to.len);
	k->op.to = bytes_of(k->to, m.to.len);
	k->op.kind = DHT_RANGE;
	k->op.at = m.at;
	k->op.own = m.system;
	k->omits = m.system;
	k->stored = m.subkeys;
	k->types = m.types;
	k->op.done = range_done;
	k->limited = m.limit;
	k->left = m.limit;
	k->bytes_left = m.bytes ? m.bytes : INT64_MAX;
	request_may_dismiss(&k->req, DISMISS_OUTAGE);
	range_page(k);
}

/* --- snapshots ------------------------------------------------------------------------------ */

struct pin_request {
	struct request req;
	struct dht_snapshot snapshot;
};

static void cancel_pin(struct request *req)
{
	dht_snapshot_stop(&((struct pin_request *)req)->snapshot);
}

static void pinned(struct dht_snapshot *s)
{
	struct request *req = s->ctx;

	if (!s->status)
		REQUEST_SAY(req, ctl_key_pinned, .at = s->at);
	request_end(req, s->status, NULL);
}

void handle_key_pin(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_ctl_key_pin m;
	struct pin_request *p;
	int err;

	if (wire_ctl_key_pin_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	p = request_start(all, client, m.seq, sizeof(*p), cancel_pin);
	if (!p)
		return;
	p->snapshot = (struct dht_snapshot){ .done = pinned, .ctx = p, .at = m.at };
	err = dht_snapshot_start(node_dht(all->node), &p->snapshot);
	if (err)
		request_end(&p->req, err, request_key_text(err));
}

/* --- what each replica has ------------------------------------------------------------------ */

struct trace_request {
	struct request req;
	struct dht_lookup lookup;
	uint8_t key[DHT_KEY_MAX];
};

static void cancel_trace(struct request *req)
{
	struct trace_request *t = (struct trace_request *)req;

	if (t->lookup.state)
		node_lookup_cancel(req->all->node, &t->lookup);
}

static const char *copy_state(const struct dht_copy *c)
{
	if (c->status)
		return c->status == -EAGAIN ? "refused" : "silent";
	if (!c->any)
		return "nothing";
	return c->tombstone ? "deleted" : "value";
}

static void traced(struct dht_lookup *l)
{
	struct trace_request *t = l->ctx;

	for (uint32_t i = 0; i < l->n && !l->status; i++) {
		const struct ring_owner *o = &l->owners[i];
		const struct dht_copy *c = &l->copy[i];

		REQUEST_SAY(&t->req, ctl_key_copy, .class = (uint8_t)i, .addr = o->addr,
			    .has_addr = !o->status, .epoch = o->arc.epoch, .has_epoch = !o->status,
			    .state = bytes_str(copy_state(c)), .version = c->version.counter,
			    .has_version = c->any, .bytes = c->len,
			    .has_bytes = c->any && !c->tombstone, .unsynced = c->unsynced,
			    .in_doubt = c->in_doubt);
	}
	request_end(&t->req, l->status, l->status ? request_key_text(l->status) : NULL);
}

void handle_key_trace(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_ctl_key_trace m;
	struct trace_request *t;
	int err;

	if (wire_ctl_key_trace_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	t = request_start(all, client, m.seq, sizeof(*t), cancel_trace);
	if (!t)
		return;
	memcpy(t->key, m.key.data, m.key.len);
	t->lookup = (struct dht_lookup){
		.done = traced, .ctx = t, .key = bytes_of(t->key, m.key.len), .copies = true
	};
	err = node_lookup(all->node, &t->lookup);
	if (err)
		request_end(&t->req, err, request_key_text(err));
}
