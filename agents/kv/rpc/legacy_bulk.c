// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * txn-bulk, which a coordinator of release 0.2.0 sends; Documentation/wire/txn.yaml gives its format. The
 * entries are served like any others. The response has a bit for each that has succeeded, and the
 * coordinator repeats the rest as txn-ask.
 */
#include <kv/rpc/rpc_priv.h>

#include <kv/rpc/fields.h>

#define BULK_ENTRIES_MAX 256

enum bulk_flag {
	BULK_FIRST = 1,
	BULK_READ = 2,
	BULK_WRITE = 4,
	BULK_TOMBSTONE = 8,
	BULK_DELTA = 16,
	BULK_SPARED = 32,
};

/* A response that still lacks @awaited results. */
struct bulk_reply {
	struct rpc *rpc;
	uint32_t awaited;
	struct wire_txn_bulk_answer m;
	uint8_t done[BULK_ENTRIES_MAX / 8];
	uint8_t epochs[RING_EPOCHS_LEN];
};

static void reply_send(struct bulk_reply *r, const struct env_peer *to)
{
	r->m.done = bytes_of(r->done, sizeof(r->done));
	ring_link_send(r->rpc->dht->link, &wire_txn_bulk_answer_msg, &r->m, to, true);
}

static void reply_add(const struct replica_origin *to, const struct wire_txn_answer *a,
		      enum replica_wait wait)
{
	bool done = a->state == WIRE_TXN_STATE_PREPARED || a->state == WIRE_TXN_STATE_DONE;
	struct bulk_reply *r = to->ctx;

	if (!a->status && !r->m.epochs.len)
		r->m.epochs =
			bytes_of(memcpy(r->epochs, a->epochs.data, a->epochs.len), a->epochs.len);
	if ((done || MUTANT(txn_bulk_any_answer)) && !a->status && !a->given_up &&
	    bytes_eq(r->m.epochs, a->epochs))
		r->done[a->part / 8] |= (uint8_t)(1u << a->part % 8);
	if (--r->awaited)
		return;
	reply_send(r, &to->peer);
	pool_put(&r->rpc->bulks, r);
}

/* The fields that all entries of @m share. */
static struct wire_txn_ask ask_of(const struct wire_txn_bulk *m)
{
	struct wire_txn_ask q = { .class = m->class,
				  .epoch = m->epoch,
				  .what = WIRE_TXN_WHAT_DECIDE,
				  .final = m->what == WIRE_TXN_BULK_WHAT_FINAL,
				  .install = m->what == WIRE_TXN_BULK_WHAT_INSTALL,
				  .release = m->what == WIRE_TXN_BULK_WHAT_RELEASE,
				  .managed = m->what == WIRE_TXN_BULK_WHAT_COMMIT,
				  .lazy = m->lazy };

	if (m->what == WIRE_TXN_BULK_WHAT_PREPARE) {
		q.what = WIRE_TXN_WHAT_PREPARE;
		q.has_scope = true;
	} else if (m->what == WIRE_TXN_BULK_WHAT_FORGET) {
		q.what = WIRE_TXN_WHAT_FORGET;
		q.epoch = 0;
	}
	return q;
}

static void prepare_take(struct entry_reader *in, uint8_t flags, struct wire_txn_ask *q)
{
	q->read = flags & BULK_READ;
	q->has_spared = flags & BULK_SPARED;
	q->has_delta = flags & BULK_DELTA;
	q->has_clears = q->write;
	if (flags & BULK_FIRST) {
		q->age = take64(in);
		q->scope = take_string(in, WIRE_DHT_SCOPE_LEN);
	}
	q->want_counter = q->read ? take64(in) : 0;
	q->want_writer = q->read ? take64(in) : 0;
	if (q->has_spared)
		take_spared(in, q);
	if (q->has_delta) {
		take_delta_bounds(in, q);
		q->delta = take_string(in, UINT16_MAX);
	}
}

/* Change @q from the previous entry into the next one. Return: false if that is malformed. */
static bool bulk_take(struct entry_reader *all, struct wire_txn_ask *q)
{
	struct entry_reader in = { .rest = take_string(all, UINT16_MAX) };
	uint8_t flags;

	q->key = take_string(&in, RING_KEY_MAX);
	flags = *take(&in, 1);
	q->write = flags & BULK_WRITE;
	if (flags & BULK_FIRST) {
		q->counter = take64(&in);
		q->writer = take64(&in);
	}
	if (q->what == WIRE_TXN_WHAT_PREPARE)
		prepare_take(&in, flags, q);
	if (q->what == WIRE_TXN_WHAT_PREPARE || q->install) {
		q->tombstone = flags & BULK_TOMBSTONE;
		q->has_value = q->write && !q->tombstone && !q->has_delta;
		q->value = q->has_value ? take_string(&in, UINT16_MAX) : bytes_of(NULL, 0);
	}
	return !in.bad && !in.rest.len && q->key.len && flags < 2 * BULK_SPARED &&
	       replica_ask_valid(q);
}

/* Return: the number of entries, or 0 if any is malformed. */
static uint32_t entries_count(const struct wire_txn_bulk *m)
{
	struct entry_reader in = { .rest = m->entries };
	struct wire_txn_ask q = ask_of(m);
	uint32_t n = 0;

	for (; in.rest.len; n++) {
		if (n == BULK_ENTRIES_MAX || !bulk_take(&in, &q))
			return 0;
	}
	return m->what <= WIRE_TXN_BULK_WHAT_INSTALL ? n : 0;
}

static void entries_serve(struct rpc *rpc, const struct replica_origin *from,
			  const struct wire_txn_bulk *m)
{
	struct wire_txn_ask q[REPLICA_ROUND_MAX], next = ask_of(m);
	struct entry_reader in = { .rest = m->entries };

	for (uint32_t n = 0; in.rest.len && bulk_take(&in, &next); next.part++) {
		q[n++] = next;
		if (n < REPLICA_ROUND_MAX && in.rest.len)
			continue;
		replica_serve(rpc->dht->replica, from, q, n);
		n = 0;
	}
}

void legacy_bulk_serve(struct rpc *rpc, const struct replica_origin *single,
		       const struct wire_header *h)
{
	static const struct replica_sink sink = { .txn = reply_add };
	struct replica_origin origin = { .peer = single->peer, .sink = &sink };
	struct bulk_reply reply = { .rpc = rpc };
	struct wire_txn_ask shared;
	struct wire_txn_bulk m;

	reply.awaited = wire_txn_bulk_body_decode(h, &m) ? 0 : entries_count(&m);
	rpc->client.count->strange += !reply.awaited;
	if (!reply.awaited || m.grid != ring_grid(rpc->dht->ring))
		return;
	shared = ask_of(&m);
	if (txn_ask_silent(&shared)) {
		entries_serve(rpc, single, &m);
		return;
	}
	reply.m = (struct wire_txn_bulk_answer){ .op = m.op, .class = m.class };
	origin.ctx = pool_get(&rpc->bulks);
	if (!origin.ctx) {
		rpc->client.count->bulks_full++;
		reply_send(&reply, &origin.peer);
		return;
	}
	*(struct bulk_reply *)origin.ctx = reply;
	entries_serve(rpc, &origin, &m);
}

static uint32_t replies_max(const struct txn_config *cfg)
{
	return cfg->writes_max / 4 + 1;
}

size_t legacy_bulk_size(const struct txn_config *cfg)
{
	return replies_max(cfg) * (sizeof(struct bulk_reply) + 16) + 16;
}

void legacy_bulk_init(struct rpc *rpc, struct arena *arena, const struct txn_config *cfg)
{
	pool_init(&rpc->bulks, arena, sizeof(struct bulk_reply), replies_max(cfg));
}
