/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Messages in the network of node_rig.h. The filters of a test see each entry of a batch as a letter of its
 * own, as a txn-ask, a dht-read or their response.
 */
#ifndef _XOS_NODE_LETTER_H
#define _XOS_NODE_LETTER_H

#include <stdlib.h>

#include <common/wire/generated/overlay.h>
#include <kv/rpc/rpc_priv.h>
#include <kv/rpc/tests/entry_fields.h>

struct letter {
	struct letter *next;
	uint64_t due_ns;
	uint32_t from;
	uint32_t to;
	enum env_channel channel;
	/* If not 0, it is delivered as a batch of one entry of this kind, with these attributes. */
	enum entry_kind kind;
	struct wire_kv_requests requests;
	struct wire_kv_results results;
	size_t len;
	uint8_t data[];
};

union letter_entry {
	struct wire_txn_ask ask;
	struct wire_dht_read read;
	struct wire_txn_answer answer;
	struct wire_dht_read_answer item;
	struct wire_kv_check check;
	struct wire_kv_check_answer check_answer;
};

static inline const struct wire_msg *letter_type(enum entry_kind kind)
{
	static const struct wire_msg *const types[] = {
		[ENTRY_ASK] = &wire_txn_ask_msg,
		[ENTRY_READ] = &wire_dht_read_msg,
		[ENTRY_ANSWER] = &wire_txn_answer_msg,
		[ENTRY_READ_ANSWER] = &wire_dht_read_answer_msg,
		[ENTRY_CHECK] = &wire_kv_check_msg,
		[ENTRY_CHECK_ANSWER] = &wire_kv_check_answer_msg,
	};

	return types[kind];
}

static inline struct bytes letter_bytes(const struct letter *l)
{
	return bytes_of(l->data, l->len);
}

/* A letter that is addressed as @like. */
static inline struct letter *letter_new(const struct letter *like, uint16_t type, uint8_t flags,
					struct bytes body)
{
	struct letter *l = malloc(sizeof(*l) + WIRE_HEADER_LEN + body.len);

	xassert(l);
	*l = *like;
	l->next = NULL;
	l->len = WIRE_HEADER_LEN + body.len;
	memcpy(l->data + WIRE_HEADER_LEN, body.data, body.len);
	wire_header_encode(type, flags & ~(WIRE_FLAG_STAMP | WIRE_FLAG_RECORD), l->data, l->len);
	return l;
}

static inline struct letter *letter_encode(const struct letter *like, const struct wire_msg *type,
					   uint8_t flags, const void *m)
{
	static uint8_t mem[RING_LINK_MSG_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	int err = wire_set_encode(type->set, m, &b);

	xassert(!err);
	return letter_new(like, type->type, flags, buf_bytes(&b));
}

static inline void letter_entry_complete(const struct letter *l, union letter_entry *e)
{
	struct wire_txn_answer *a = &e->answer;

	if (l->kind == ENTRY_ASK) {
		e->ask.grid = l->requests.grid;
		entry_ask_complete(&e->ask);
	} else if (l->kind == ENTRY_READ) {
		e->read.grid = l->requests.grid;
		entry_read_complete(&e->read);
	} else if (l->kind == ENTRY_ANSWER) {
		a->has_epochs = a->epochs.len;
		a->has_holder_age = a->has_holder_writer = a->holder_age;
		a->has_accepted_proposer = a->has_accepted_round;
		a->has_latest = a->latest;
	} else if (l->kind == ENTRY_READ_ANSWER) {
		e->item.has_epochs = e->item.epochs.len;
	}
}

/* Append the letters for one message to the list that ends at @tail. Return: its new end. */
static inline struct letter **letter_parts_add(struct letter **tail, const struct letter *whole,
					       const struct wire_header *h)
{
	struct entry_reader in = { 0 };
	struct letter like = *whole;
	union letter_entry e;

	if (!wire_kv_requests_body_decode(h, &like.requests)) {
		in.rest = like.requests.entries;
	} else if (!wire_kv_results_body_decode(h, &like.results)) {
		in.rest = like.results.entries;
	} else {
		*tail = letter_new(whole, h->type, h->flags, h->body);
		return &(*tail)->next;
	}
	for (; (like.kind = entry_next(&in)) && entry_take(&in, &e); tail = &(*tail)->next) {
		letter_entry_complete(&like, &e);
		*tail = letter_encode(&like, letter_type(like.kind), h->flags, &e);
	}
	return tail;
}

/* Return: a list of the messages and entries of a batch, or NULL if @l is no batch. */
static inline struct letter *letter_split(const struct letter *l)
{
	struct letter *parts = NULL, **tail = &parts;
	struct wire_ring_batch batch;
	struct wire_header h;
	size_t pos = 0;

	if (l->channel != ENV_STREAM || wire_header_decode(letter_bytes(l), &h))
		return NULL;
	if (h.type == WIRE_KV_REQUESTS || h.type == WIRE_KV_RESULTS) {
		letter_parts_add(tail, l, &h);
	} else if (!wire_ring_batch_body_decode(&h, &batch)) {
		while (ring_batch_next(batch.messages, &pos, &h))
			tail = letter_parts_add(tail, l, &h);
	}
	return parts;
}

/* The batch that carries a letter with a kind. */
static inline struct letter *letter_pack(const struct letter *l)
{
	static uint8_t mem[WIRE_KV_ENTRIES_LEN];
	struct buf b = buf_of(mem, sizeof(mem));
	struct letter like = *l;
	union letter_entry e;
	struct wire_header h;
	int err = wire_header_decode(letter_bytes(l), &h) ?:
			  wire_set_decode(letter_type(l->kind)->set, h.body, &e);

	xassert(!err);
	entry_put(&b, &(struct entry_context){ 0 }, l->kind, &e);
	like.requests.entries = like.results.entries = buf_bytes(&b);
	if (l->kind == ENTRY_ASK || l->kind == ENTRY_READ || l->kind == ENTRY_CHECK)
		return letter_encode(&like, &wire_kv_requests_msg, h.flags, &like.requests);
	return letter_encode(&like, &wire_kv_results_msg, h.flags, &like.results);
}

#endif
