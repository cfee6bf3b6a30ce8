// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The writes of a connection take effect in the order sent. A connection has in flight either one put or
 * delete, or one batch of them, or any number of transactions. Other writes wait here, before admission.
 * Consecutive short puts and deletes that have waited commit as one transaction, a batch.
 *
 * Batches that share keys would abort each other, so those of one node take turns. A batch that waits too
 * long for its turn, or cannot commit, is split into single writes, which kv/runner/combine.c merges by key.
 */
#include "write_order.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/crc32c.h>
#include <kv/api/txn.h>

/* What a key adds to its length toward TXN_SMALL_KEY_BYTES. */
#define KEY_OVERHEAD   16
/* When a write fails because of an outage, so do those that have waited this long. */
#define OUTAGE_WAIT_NS ENV_SEC
/* A batch is split when it has waited this long for its turn. */
#define TURN_WAIT_NS   (250 * ENV_MS)

_Static_assert(WRITE_BATCH_MAX <= TXN_SMALL_KEYS && WRITE_BATCH_BYTES <= TXN_SMALL_BYTES,
	       "nodes of older releases must accept a batch");

/**
 * struct write_order - the writes of one connection; zero at first
 * @running: requests in flight; a batch counts as one
 * @txns: those are transactions
 * @failed: an error that ends writes of @queue too, or 0
 * @count: instances of struct queued_write. The fields below are valid while there is one
 * @bytes: sum of their costs
 * @queue: those that have not started
 * @batch: the batch in flight, or NULL
 * @timer: starts writes of @queue
 * @hold: keeps the connection from being read while @count or @bytes is at its limit
 */
struct write_order {
	uint32_t running;
	bool txns;
	int failed;
	uint32_t count;
	size_t bytes;
	struct cds_list_head queue;
	struct write_batch *batch;
	struct env_timer timer;
	struct control_wait hold;
};

_Static_assert(sizeof(struct write_order) <= CONTROL_STATE_BYTES, "it is the client's state");

/* A write that its handler has not seen. @key and @value are valid if it is @batchable. */
struct queued_write {
	struct request req;
	struct cds_list_head node;
	request_handler_fn handle;
	uint64_t since_ns;
	uint16_t type;
	bool batchable;
	struct bytes key;
	struct bytes value;
	size_t len;
	uint8_t msg[];
};

/**
 * struct write_batch - puts and deletes that commit together
 * @writes: the request of the first one has the admission, and counts as running
 * @bytes: of their requests
 * @turn: its claim on struct requests.batch_turn, if it shares keys with another batch
 * @timer: ends the wait for @turn
 * @hashes: of the keys of @steps
 * @counted: the key is counted in struct requests.batch_keys; false if another key has the entry
 * @run: the transaction
 * @steps: the last write of each key
 */
struct write_batch {
	struct cds_list_head writes;
	size_t bytes;
	struct budget_claim turn;
	struct env_timer timer;
	uint32_t hashes[WRITE_BATCH_MAX];
	bool counted[WRITE_BATCH_MAX];
	struct txn_run run;
	struct txn_step steps[];
};

static struct write_order *order_of(struct control_client *client)
{
	return control_client_state(client);
}

static struct queued_write *first_of(struct cds_list_head *list)
{
	return cds_list_first_entry(list, struct queued_write, node);
}

static bool is_outage(int status)
{
	return status == -ETIMEDOUT || status == -EHOSTUNREACH || status == -EAGAIN ||
	       status == -ETIME;
}

static bool may_start(const struct write_order *o, uint16_t type)
{
	return !o->running || (o->txns && type == WIRE_CTL_TXN);
}

static bool is_full(const struct write_order *o)
{
	return o->count >= WRITE_QUEUE_MAX || o->bytes >= WRITE_QUEUE_BYTES;
}

/* A request that came in fragments fills the queue: the hold keeps its claim on the server's memory. */
static size_t cost_of(const struct queued_write *w)
{
	return w->len > CONTROL_MSG_MAX ? WRITE_QUEUE_BYTES : w->len;
}

static void schedule(struct requests *all, struct write_order *o)
{
	if (o->count && !env_timer_armed(&o->timer))
		env_timer_set(env_uv_env(all->env), &o->timer, 0);
}

/* The caller then ends or frees the request. */
static void write_remove(struct queued_write *w)
{
	struct write_order *o = order_of(w->req.client);

	cds_list_del(&w->node);
	o->count--;
	o->bytes -= cost_of(w);
	if (o->hold.node.next && !is_full(o))
		control_release(w->req.client, &o->hold);
	if (!o->count)
		env_timer_cancel(env_uv_env(w->req.all->env), &o->timer);
}

static void write_end(struct queued_write *w, int status, const char *text)
{
	write_remove(w);
	request_end(&w->req, status, text);
}

/* Count the batch as a user of its keys. Return: whether another batch writes one of them. */
static bool keys_enter(struct requests *all, struct write_batch *b)
{
	bool shared = false;

	for (uint32_t i = 0; i < b->run.steps_n; i++) {
		struct batch_key *k = &all->batch_keys[b->hashes[i] % REQUEST_KEY_HASHES];

		if (k->users && k->hash != b->hashes[i])
			continue;
		shared |= k->users != 0;
		k->hash = b->hashes[i];
		k->users++;
		b->counted[i] = true;
	}
	return shared;
}

/* Release the keys and the turn of a batch. */
static void keys_leave(struct requests *all, struct write_batch *b)
{
	for (uint32_t i = 0; i < b->run.steps_n; i++)
		all->batch_keys[b->hashes[i] % REQUEST_KEY_HASHES].users -= b->counted[i];
	env_timer_cancel(env_uv_env(all->env), &b->timer);
	budget_return(&b->turn);
}

/* Return the writes of the batch to the head of the queue. */
static void batch_dissolve(struct requests *all, struct write_order *o)
{
	keys_leave(all, o->batch);
	cds_list_splice(&o->batch->writes, &o->queue);
	free(o->batch);
	o->batch = NULL;
}

/* A write is cancelled only at shutdown, or while it or its batch waits for admission. */
static void cancel_write(struct request *req)
{
	struct write_order *o = order_of(req->client);

	if (o->batch) {
		txn_run_stop(node_txns(req->all->node), &o->batch->run);
		batch_dissolve(req->all, o);
	}
	write_remove((struct queued_write *)req);
}

/* The batch has changed nothing. Each write runs alone, and gets its own result. */
static void batch_split(void *ctx)
{
	struct request *first = ctx;
	struct write_order *o = order_of(first->client);
	struct queued_write *w;

	first->all->batches_split++;
	cds_list_for_each_entry(w, &o->batch->writes, node)
		w->batchable = false;
	batch_dissolve(first->all, o);
	budget_return(&first->claim);
	write_order_leave(first);
}

static void batch_done(struct txn_run *run)
{
	struct request *first = run->ctx;
	struct write_order *o = order_of(first->client);
	struct write_batch *b = o->batch;
	struct requests *all = first->all;
	struct queued_write *w, *next;

	if (run->status && !is_outage(run->status)) {
		batch_split(first);
		return;
	}
	keys_leave(all, b);
	o->batch = NULL;
	cds_list_for_each_entry_safe(w, next, &b->writes, node) {
		all->batched += !run->status;
		write_end(w, run->status, request_key_text(run->status));
	}
	free(b);
}

static void batch_admitted(void *ctx)
{
	struct request *first = ctx;

	if (txn_run_start(node_txns(first->all->node), &order_of(first->client)->batch->run))
		batch_split(first);
}

static void batch_admit(void *ctx)
{
	struct request *first = ctx;
	struct write_batch *b = order_of(first->client)->batch;

	env_timer_cancel(env_uv_env(first->all->env), &b->timer);
	request_move(first, request_queue_of(QUEUE_WRITE, b->bytes), 1, batch_admitted);
}

/* A write replaces an earlier one of its key, which no reader could see. */
static void batch_add(struct write_batch *b, struct queued_write *w)
{
	uint32_t hash = crc32c(0, w->key.data, w->key.len);
	uint32_t i = 0;

	while (i < b->run.steps_n && (b->hashes[i] != hash || !bytes_eq(b->steps[i].key, w->key)))
		i++;
	if (i == b->run.steps_n)
		b->run.steps_n++;
	b->hashes[i] = hash;
	b->steps[i].kind = w->type == WIRE_CTL_KEY_PUT ? TXN_WRITE : TXN_DELETE;
	b->steps[i].key = w->key;
	b->steps[i].value = w->value;
	b->bytes += w->len;
	cds_list_del(&w->node);
	cds_list_add_tail(&w->node, &b->writes);
}

/* Return: how many writes at the head of the queue fit into a batch. */
static uint32_t batch_measure(struct write_order *o)
{
	struct queued_write *w;
	size_t bytes = 0, key_bytes = 0;
	uint32_t n = 0;

	cds_list_for_each_entry(w, &o->queue, node) {
		bytes += w->len;
		key_bytes += w->key.len + KEY_OVERHEAD;
		if (!w->batchable || n == WRITE_BATCH_MAX || key_bytes > TXN_SMALL_KEY_BYTES ||
		    bytes > WRITE_BATCH_BYTES)
			break;
		n++;
	}
	return n;
}

/* Return: false if the first write of the queue has to run alone. */
static bool batch_start(struct write_order *o)
{
	struct request *first = &first_of(&o->queue)->req;
	struct requests *all = first->all;
	uint32_t n = batch_measure(o);
	struct write_batch *b;

	b = n > 1 ? calloc(1, sizeof(*b) + n * sizeof(*b->steps)) : NULL;
	if (!b)
		return false;
	CDS_INIT_LIST_HEAD(&b->writes);
	b->run = (struct txn_run){
		.done = batch_done, .ctx = first, .steps = b->steps, .strict = true
	};
	b->turn = (struct budget_claim){ .granted = batch_admit, .ctx = first };
	b->timer = (struct env_timer){ .fire = batch_split, .ctx = first };
	for (uint32_t i = 0; i < n; i++)
		batch_add(b, first_of(&o->queue));
	o->batch = b;
	write_order_enter(first, false);
	if (!keys_enter(all, b) || budget_take(&all->batch_turn, &b->turn, 1))
		batch_admit(first);
	else
		env_timer_set(env_uv_env(all->env), &b->timer, TURN_WAIT_NS);
	return true;
}

static void single_admitted(void *ctx)
{
	struct queued_write *w = ctx;

	write_remove(w);
	request_dispatch(&w->req, w->handle, bytes_of(w->msg, w->len));
}

static void single_start(struct queued_write *w)
{
	cds_list_del_init(&w->node);
	write_order_enter(&w->req, w->type == WIRE_CTL_TXN);
	request_move(&w->req, request_queue_of(QUEUE_WRITE, w->len), 1, single_admitted);
}

/* Otherwise each write of the queue would take a timeout of its own, one after the other. */
static void queue_fail(struct write_order *o)
{
	int status = o->failed;

	o->failed = 0;
	while (!cds_list_empty(&o->queue)) {
		struct queued_write *w = first_of(&o->queue);
		struct requests *all = w->req.all;

		if (is_outage(status) &&
		    env_now(env_uv_env(all->env)) - w->since_ns < OUTAGE_WAIT_NS)
			return;
		all->abandoned++;
		write_end(
			w, status,
			"an earlier write of this connection failed while this one waited for it; "
			"nothing was done; see 'xosctl status'");
	}
}

static void queue_run(void *ctx)
{
	struct control_client *client = control_client_get(ctx);
	struct write_order *o = order_of(client);

	while (!cds_list_empty(&o->queue)) {
		struct queued_write *w = first_of(&o->queue);

		if (o->failed)
			queue_fail(o);
		else if (!may_start(o, w->type))
			break;
		else if (!batch_start(o))
			single_start(w);
	}
	o->failed = 0;
	control_client_put(client);
}

/* A full queue is dropped with its client, because nothing accounts for its memory any more. */
static void closed_while_full(void *ctx)
{
	struct write_order *o = order_of(ctx);

	o->failed = -ECONNRESET;
	if (!cds_list_empty(&o->queue))
		schedule(first_of(&o->queue)->req.all, o);
}

/* A write that its handler would refuse is not batchable, so that it fails alone. */
static bool decode_batchable(struct queued_write *w)
{
	struct bytes msg = bytes_of(w->msg, w->len);
	struct wire_ctl_key_put put;
	struct wire_ctl_key_del del;

	if (w->type == WIRE_CTL_KEY_PUT && !wire_ctl_key_put_decode(msg, &put)) {
		w->key = put.key;
		w->value = put.value;
	} else if (w->type == WIRE_CTL_KEY_DEL && !wire_ctl_key_del_decode(msg, &del)) {
		w->key = del.key;
	}
	return w->key.len && w->value.len <= DHT_INLINE_MAX && !dht_key_reserved(w->key) &&
	       !request_write_denied(w->req.client, w->key, w->value);
}

static void queue_add(struct write_order *o, struct queued_write *w)
{
	struct control_client *client = w->req.client;

	if (!o->count) {
		CDS_INIT_LIST_HEAD(&o->queue);
		o->failed = 0;
		o->timer = (struct env_timer){ .fire = queue_run, .ctx = client };
		o->hold = (struct control_wait){ .drained = closed_while_full, .ctx = client };
	}
	cds_list_add_tail(&w->node, &o->queue);
	o->count++;
	o->bytes += cost_of(w);
	if (is_full(o) && !o->hold.node.next)
		control_hold(client, &o->hold);
}

void write_order_init(struct requests *all)
{
	budget_init(&all->batch_turn, env_uv_env(all->env), 1, &all->batches_waited);
}

void write_order_admit(struct requests *all, struct control_client *client, uint16_t type,
		       request_handler_fn handle, struct bytes msg)
{
	struct write_order *o = order_of(client);
	struct queued_write *w;

	/* If it waits for admission, the connection is not read, so no later write can pass it. */
	if ((!o->count && may_start(o, type)) ||
	    (type == WIRE_CTL_TXN && !request_txn_writes(msg))) {
		request_admit(all, client, QUEUE_WRITE, handle, msg);
		return;
	}
	w = request_new(all, client, control_number(msg), sizeof(*w) + msg.len, cancel_write,
			false);
	if (!w)
		return;
	w->handle = handle;
	w->since_ns = env_now(env_uv_env(all->env));
	w->type = type;
	w->len = msg.len;
	memcpy(w->msg, msg.data, msg.len);
	w->batchable = decode_batchable(w);
	queue_add(o, w);
	if (may_start(o, type))
		schedule(all, o);
}

void write_order_enter(struct request *req, bool txn)
{
	struct write_order *o = order_of(req->client);

	req->ordered = true;
	o->running++;
	o->txns = txn;
}

void write_order_failed(struct request *req, int status)
{
	struct write_order *o = order_of(req->client);

	/* After a write was dropped with its client, no later one may take effect. */
	if (status == -ECONNRESET || (is_outage(status) && !o->failed)) {
		o->failed = status;
		schedule(req->all, o);
	}
}

void write_order_leave(struct request *req)
{
	struct write_order *o = order_of(req->client);

	req->ordered = false;
	if (!--o->running)
		schedule(req->all, o);
}
