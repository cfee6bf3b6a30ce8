// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The encodings of releases 0.1.0 and 0.2.0. Both understand txn-ask and dht-read, which are one entry each.
 * A coordinator of 0.2.0 also sends dht-versions and txn-bulk (legacy_bulk.c). Results have the encoding of
 * their request.
 */
#include <kv/rpc/rpc_priv.h>

#include <common/base/be.h>

/* Keys of a dht-versions; each has a bit in a word. */
#define VERSIONS_KEYS 64
/* In its response, the length that stands for no value. */
#define NO_VALUE      UINT32_MAX

_Static_assert(WIRE_GROUP_VALUES_LEN <= WIRE_KV_ENTRIES_LEN, "values fit into rpc.long_entry");

void legacy_ask_complete(struct wire_txn_ask *m)
{
	m->has_age = m->what < WIRE_TXN_WHAT_DECIDE;
	m->has_want_counter = m->has_want_writer = m->read;
	m->has_digest = m->range;
	m->has_round = m->round;
	m->has_proposer = m->proposer;
	m->has_nonce = m->nonce;
	m->has_delta_head = m->has_delta_tail = m->has_delta_sum = m->has_delta;
	m->has_except = m->has_spared;
	/* Release 0.1.0 ignores the condition. It then votes only for a key that was never written. */
	m->read |= m->has_spared;
}

void legacy_read_complete(struct wire_dht_read *m)
{
	m->has_at = m->at;
	m->has_age = m->age;
	m->has_turn_us = m->turn_us;
	m->chunks = true;
}

int legacy_request(struct rpc *rpc, const struct env_peer *to, enum entry_kind kind, const void *q)
{
	struct dht *dht = rpc->dht;
	struct wire_dht_read read;
	struct wire_txn_ask ask;

	dht->count.legacy_requests++;
	if (kind == ENTRY_READ) {
		read = *(const struct wire_dht_read *)q;
		read.grid = ring_grid(dht->ring);
		legacy_read_complete(&read);
		return ring_link_send(dht->link, &wire_dht_read_msg, &read, to, true);
	}
	ask = *(const struct wire_txn_ask *)q;
	ask.grid = ring_grid(dht->ring);
	legacy_ask_complete(&ask);
	return ring_link_send(dht->link, &wire_txn_ask_msg, &ask, to, true);
}

static void txn_result(const struct replica_origin *to, const struct wire_txn_answer *a,
		       enum replica_wait wait)
{
	const struct rpc *rpc = to->ctx;

	ring_link_send(rpc->dht->link, &wire_txn_answer_msg, a, &to->peer, true);
}

static void read_result(const struct replica_origin *to, const struct wire_dht_read_answer *a,
			enum replica_wait wait)
{
	const struct rpc *rpc = to->ctx;

	ring_link_send(rpc->dht->link, &wire_dht_read_answer_msg, a, &to->peer, true);
}

static const struct replica_sink single_sink = { .txn = txn_result, .read = read_result };

/* The response to a dht-versions while it is filled. */
struct versions {
	struct wire_dht_versions_answer m;
	struct buf values;
	uint8_t version[16 * VERSIONS_KEYS];
	uint8_t epochs[RING_EPOCHS_LEN];
};

/* The response has no reasons: the coordinator reads a key singly unless its bit is set. */
static void version_add(const struct replica_origin *to, const struct wire_dht_read_answer *a,
			enum replica_wait wait)
{
	struct versions *v = to->ctx;
	bool settled = !a->status && (!a->in_doubt || MUTANT(dht_group_ignores_doubt)) &&
		       !a->given_up && !a->unsynced;
	bool found = v->m.has_values && a->has_record && !a->record.tombstone;
	size_t needed = a->record.value.len + 4 * (VERSIONS_KEYS - a->op);
	bool fits = found && needed <= v->values.cap - v->values.len;

	if (settled && !v->m.epochs.len)
		v->m.epochs =
			bytes_of(memcpy(v->epochs, a->epochs.data, a->epochs.len), a->epochs.len);
	if (settled && bytes_eq(v->m.epochs, a->epochs) &&
	    (fits || !found || MUTANT(dht_group_omits_value)))
		v->m.settled |= 1ULL << a->op;
	be64_store(v->version + 16 * a->op, a->record.counter);
	be64_store(v->version + 16 * a->op + 8, a->record.writer);
	be32_store(buf_reserve(&v->values, 4), fits ? (uint32_t)a->record.value.len : NO_VALUE);
	if (fits)
		buf_append(&v->values, a->record.value.data, a->record.value.len);
}

static void versions_serve(struct rpc *rpc, const struct env_peer *from,
			   const struct wire_dht_versions *m)
{
	static const struct replica_sink sink = { .read = version_add };
	struct versions v = { .m = { .op = m->op, .class = m->class, .has_values = m->with_values },
			      .values = buf_of(rpc->long_entry, WIRE_GROUP_VALUES_LEN) };
	struct wire_dht_read q = { .class = m->class, .epoch = m->epoch, .chunks = true };
	const struct replica_origin origin = { .peer = *from, .sink = &sink, .ctx = &v };
	size_t pos = 0;

	/* These reads do not wait, so each has its result at once. */
	for (; q.op < VERSIONS_KEYS && wire_bytes_list_next(&m->keys, &pos, &q.key); q.op++)
		replica_read(rpc->dht, &origin, &q, 1);
	v.m.versions = bytes_of(v.version, 16 * q.op);
	v.m.values = buf_bytes(&v.values);
	ring_link_send(rpc->dht->link, &wire_dht_versions_answer_msg, &v.m, from, true);
}

static bool grid_matches(const struct rpc *rpc, uint64_t grid)
{
	return !grid || grid == ring_grid(rpc->dht->ring);
}

static bool request_recv(struct rpc *rpc, const struct env_peer *from, const struct wire_header *h)
{
	const struct replica_origin origin = { .peer = *from, .sink = &single_sink, .ctx = rpc };
	struct wire_dht_versions versions;
	struct wire_dht_read read;
	struct wire_txn_ask ask;

	switch (h->type) {
	case WIRE_TXN_ASK:
		if (wire_txn_ask_body_decode(h, &ask) || !replica_ask_valid(&ask))
			rpc->client.count->strange++;
		else if (grid_matches(rpc, ask.grid))
			replica_serve(rpc->dht->replica, &origin, &ask, 1);
		return true;
	case WIRE_DHT_READ:
		if (wire_dht_read_body_decode(h, &read))
			rpc->dht->count.strange++;
		else if (grid_matches(rpc, read.grid))
			replica_read(rpc->dht, &origin, &read, 1);
		return true;
	case WIRE_DHT_VERSIONS:
		if (wire_dht_versions_body_decode(h, &versions))
			rpc->dht->count.strange++;
		else if (versions.grid == ring_grid(rpc->dht->ring))
			versions_serve(rpc, from, &versions);
		return true;
	case WIRE_TXN_BULK:
		legacy_bulk_serve(rpc, &origin, h);
		return true;
	default:
		return false;
	}
}

bool legacy_recv(struct rpc *rpc, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_dht_read_answer item;
	struct wire_txn_answer answer;

	if (h->type != WIRE_TXN_ANSWER && h->type != WIRE_DHT_READ_ANSWER)
		return request_recv(rpc, from, h);
	rpc_peer_answered(rpc, from, 0, 0);
	if (!wire_txn_answer_body_decode(h, &answer))
		rpc->client.txn(rpc->client.txns, from, &answer);
	else if (!wire_dht_read_answer_body_decode(h, &item))
		rpc->client.read(rpc->dht, from, &item);
	else
		rpc->client.count->strange++;
	return true;
}
