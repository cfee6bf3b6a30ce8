// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The system range for the backups of an xosctl that does not know subkeys (releases 0.2.0 and 0.3.0).
 * Every batch of a topic appears under its BATCH_SEPARATE key, and in the order of those keys: by the
 * length of the topic's name, then by the name, then by number.
 */
#include "backup_view.h"

#include <errno.h>

#include <common/wire/generated/pubsub.h>
#include <pubsub/batches.h>

#include "system_keys.h"

#define PAGE_ITEMS 256
/* The next topic is usually among the first few. */
#define PAGE_HEADS 32

#define LETTER_KEY(letter) bytes_of(PUBSUB_PREFIX letter, PUBSUB_PREFIX_LEN + 1)
#define BATCHES_BEGIN	   LETTER_KEY("b")
#define BATCHES_END	   LETTER_KEY("c")
#define HEADS_BEGIN	   LETTER_KEY("t")
#define HEADS_END	   LETTER_KEY("u")

/**
 * struct backup_view - a request
 * @req: the common part
 * @op: the current read
 * @search: of a read of batches
 * @at: the snapshot, or 0
 * @left: items that may still be sent
 * @from: the keys before this one have been sent
 * @to: the end of the range; empty if there is none
 * @head: in a search for the next topic: where the scan of the topics continues
 * @best: and the least key of a batch after @from so far
 * @wrapped: that scan has reached the last topic, and has started again at the first
 * @keys: for @search
 */
struct backup_view {
	struct request req;
	struct dht_op op;
	struct batch_search search;
	uint64_t at;
	uint64_t left;
	struct ring_key from;
	struct ring_key to;
	struct ring_key head;
	struct ring_key best;
	bool wrapped;
	uint8_t keys[2 * PUBSUB_KEY_MAX];
};

static void view_step(void *ctx);

static void view_cancel(struct request *req)
{
	struct backup_view *v = (struct backup_view *)req;

	if (v->op.state)
		node_op_cancel(req->all->node, &v->op);
}

static bool ends_with_error(struct backup_view *v, int err)
{
	if (err)
		request_end(&v->req, err, request_key_text(err));
	return err;
}

static void read_start(struct backup_view *v, const struct dht_op *op)
{
	v->op = *op;
	v->op.ctx = v;
	v->op.kind = DHT_RANGE;
	v->op.own = true;
	v->op.at = v->at;
	ends_with_error(v, dht_op_start(node_dht(v->req.all->node), &v->op));
}

static bool is_wanted(const struct backup_view *v, struct bytes key)
{
	return v->left && (!v->to.len || bytes_cmp(key, ring_key_bytes(&v->to)) < 0);
}

static void item_send(struct backup_view *v, struct bytes key, const struct dht_item *item)
{
	if (!is_wanted(v, key) || !key_in_backup(key, control_client_user(v->req.client)->admin))
		return;
	REQUEST_SAY(&v->req, ctl_key_item, .key = key, .value = item->value,
		    .version = item->version.counter);
	v->left--;
}

static void resume_at(struct backup_view *v, struct bytes key)
{
	ring_key_set(&v->from, key);
	v->op.state = NULL;
	request_next_page(&v->req, QUEUE_RANGE, view_step);
}

static void items_read(struct dht_op *op)
{
	struct backup_view *v = op->ctx;
	struct dht_item item;

	if (ends_with_error(v, op->status))
		return;
	for (size_t pos = 0; dht_op_item(op, &pos, &item);)
		item_send(v, item.key, &item);
	if (op->more || op->to.len)
		resume_at(v, op->more ? op->resume : op->to);
	else
		request_end(&v->req, 0, NULL);
}

/* Return: empty unless @key is that of a batch, or follows it by further bytes. */
static struct bytes topic_of(const struct ring_key *key)
{
	struct bytes topic, more;

	if (!pubsub_key_split(ring_key_bytes(key), &topic, &more) || more.len < sizeof(uint64_t))
		return bytes_of(NULL, 0);
	return topic;
}

static void head_consider(struct backup_view *v, const struct dht_item *item)
{
	struct bytes key, topic = pubsub_topic_of(item->key);
	struct wire_pubsub_topic head;

	if (!topic.len || topic.len > PUBSUB_TOPIC_MAX ||
	    wire_set_decode(&wire_pubsub_topic_set, item->value, &head) || head.first == head.next)
		return;
	key = batch_key(v->keys, BATCH_SEPARATE, topic, head.first);
	if (bytes_cmp(key, ring_key_bytes(&v->from)) > 0 &&
	    bytes_cmp(key, ring_key_bytes(&v->best)) < 0)
		ring_key_set(&v->best, key);
}

static void heads_scan(struct backup_view *v, struct bytes from);

/* A later name of the same length comes next. Only the first name of a length needs a scan of all. */
static void heads_read(struct dht_op *op)
{
	struct backup_view *v = op->ctx;
	size_t len = topic_of(&v->from).len;
	struct dht_item item;

	if (ends_with_error(v, op->status))
		return;
	for (size_t pos = 0; dht_op_item(op, &pos, &item);)
		head_consider(v, &item);
	if ((len && topic_of(&v->best).len == len) || (!op->more && v->wrapped)) {
		resume_at(v, ring_key_bytes(&v->best));
		return;
	}
	v->wrapped |= !op->more;
	heads_scan(v, op->more ? op->resume : HEADS_BEGIN);
}

static void heads_scan(struct backup_view *v, struct bytes from)
{
	ring_key_set(&v->head, from);
	read_start(v, &(struct dht_op){ .done = heads_read,
					.key = ring_key_bytes(&v->head),
					.to = HEADS_END,
					.limit = v->wrapped ? PAGE_ITEMS : PAGE_HEADS,
					.shallow = true });
}

static void batches_read(struct dht_op *op)
{
	struct backup_view *v = op->ctx;
	uint64_t number = v->search.number;
	uint8_t key[PUBSUB_KEY_MAX];
	struct dht_item item;
	struct dht_op next;

	if (ends_with_error(v, op->status))
		return;
	if (batch_search_next(&v->search, op, &next)) {
		read_start(v, &next);
		return;
	}
	for (size_t pos = 0, n = 0; dht_op_item(op, &pos, &item); n++) {
		if (n && batch_first(&item) != number)
			break;
		number = batch_key_last(item.key);
		item_send(v, batch_key(key, BATCH_SEPARATE, v->search.topic, number++), &item);
	}
	resume_at(v, batch_key(key, BATCH_SEPARATE, v->search.topic,
			       op->count || op->more ? number : UINT64_MAX));
}

static void batches_step(struct backup_view *v)
{
	struct dht_op op = { .done = batches_read, .limit = PAGE_ITEMS };
	struct bytes topic = topic_of(&v->from);
	uint64_t number = topic.len ? be64_load(topic.data + topic.len) : UINT64_MAX;

	if (number >= UINT64_MAX - 1) {
		ring_key_set(&v->best, BATCHES_END);
		v->wrapped = !topic.len;
		heads_scan(v, pubsub_key(v->keys, TOPIC_HEAD, topic, bytes_of(NULL, 0)));
		return;
	}
	number += v->from.b + v->from.len > topic.data + topic.len + sizeof(number);
	v->search = (struct batch_search){
		.topic = topic, .number = number, .keys = v->keys, .layout = BATCH_SUBKEY
	};
	batch_search_first(&v->search, &op);
	read_start(v, &op);
}

static void view_step(void *ctx)
{
	struct backup_view *v = ctx;
	struct dht_op op = { .done = items_read,
			     .key = ring_key_bytes(&v->from),
			     .to = ring_key_bytes(&v->to),
			     .limit = PAGE_ITEMS,
			     .shallow = true };

	if (bytes_cmp(op.key, BATCHES_BEGIN) < 0 && is_wanted(v, BATCHES_BEGIN))
		op.to = BATCHES_BEGIN;
	if (!is_wanted(v, op.key))
		request_end(&v->req, 0, NULL);
	else if (!control_client_open(v->req.client))
		request_end(&v->req, -ECONNRESET, NULL);
	else if (bytes_has_prefix(op.key, BATCHES_BEGIN))
		batches_step(v);
	else
		read_start(v, &op);
}

void backup_view_start(struct requests *all, struct control_client *client,
		       const struct wire_ctl_key_range *m)
{
	struct backup_view *v = request_start(all, client, m->seq, sizeof(*v), view_cancel);

	if (!v)
		return;
	v->at = m->at;
	v->left = m->limit ?: UINT64_MAX;
	ring_key_set(&v->from, m->from);
	ring_key_set(&v->to, m->to);
	request_may_dismiss(&v->req, DISMISS_OUTAGE);
	view_step(v);
}
