// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * txn-ask and dht-read, which are one entry each. Release 0.3.0 sends them to a node that has been silent
 * for a second. Results have the encoding of their request.
 */
#include <kv/rpc/rpc_priv.h>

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

static bool grid_matches(const struct rpc *rpc, uint64_t grid)
{
	return !grid || grid == ring_grid(rpc->dht->ring);
}

bool legacy_recv(struct rpc *rpc, const struct env_peer *from, const struct wire_header *h)
{
	const struct replica_origin origin = { .peer = *from, .sink = &single_sink, .ctx = rpc };
	struct wire_dht_read read;
	struct wire_txn_ask ask;

	switch (h->type) {
	case WIRE_TXN_ASK:
		if (wire_txn_ask_body_decode(h, &ask) || !replica_ask_valid(&ask))
			rpc->client.count->strange++;
		else if (grid_matches(rpc, ask.grid))
			replica_serve(rpc->dht->replica, &origin, &ask, 1);
		break;
	case WIRE_DHT_READ:
		if (wire_dht_read_body_decode(h, &read))
			rpc->dht->count.strange++;
		else if (grid_matches(rpc, read.grid))
			replica_read(rpc->dht, &origin, &read, 1);
		break;
	default:
		return false;
	}
	rpc->dht->count.legacy_requests++;
	return true;
}
