// SPDX-License-Identifier: GPL-2.0-or-later
/* Received batches: requests go to the replica, and results to the coordinator. */
#include <kv/rpc/rpc_priv.h>

static void asks_serve(struct rpc *rpc, const struct replica_origin *from, struct entry_reader *in)
{
	struct wire_txn_ask q[REPLICA_ROUND_MAX];
	uint32_t n = 0;

	while (n < REPLICA_ROUND_MAX && entry_next(in) == ENTRY_ASK && entry_take(in, &q[n])) {
		if (replica_ask_valid(&q[n]))
			n++;
		else
			rpc->client.count->strange++;
	}
	rpc->client.count->bulk_keys += n;
	if (n)
		replica_serve(rpc->dht->replica, from, q, n);
}

static void reads_serve(struct rpc *rpc, const struct replica_origin *from, struct entry_reader *in)
{
	struct wire_dht_read q[REPLICA_ROUND_MAX];
	uint32_t n = 0;

	while (n < REPLICA_ROUND_MAX && entry_next(in) == ENTRY_READ && entry_take(in, &q[n]))
		n++;
	if (n)
		replica_read(rpc->dht, from, q, n);
}

static void check_serve(struct rpc *rpc, const struct replica_origin *from, struct entry_reader *in)
{
	struct dht_check_key keys[DHT_CHECK_KEYS_MAX];
	uint8_t mem[RING_EPOCHS_LEN];
	struct wire_kv_check_answer a;
	struct ring_epochs epochs;
	struct wire_kv_check q;

	if (!entry_take(in, &q))
		return;
	a = (struct wire_kv_check_answer){ .op = q.op, .class = q.class };
	a.holds = replica_confirm(rpc->dht, q.class, keys, check_keys_take(q.keys, keys), &epochs);
	a.epochs = ring_epochs_put(&epochs, mem);
	rpc_check_result(from, &a);
}

/* Return: false if the message is malformed. The entries before the error have been served. */
static bool requests_recv(struct rpc *rpc, const struct env_peer *from, const struct wire_header *h)
{
	struct replica_origin origin = { .peer = *from, .sink = &rpc_batch_sink, .ctx = rpc };
	struct entry_reader in = { 0 };
	struct wire_kv_requests m;
	bool plugged;

	if (wire_kv_requests_body_decode(h, &m))
		return false;
	if (m.grid != ring_grid(rpc->dht->ring))
		return true;
	if (!xos_id_eq(&from->id, &rpc->dht->link->self.id))
		rpc_wave_shared(rpc);
	origin.sent_ns = m.sent;
	plugged = rpc_plug(rpc);
	for (in.rest = m.entries; in.rest.len;) {
		if (entry_next(&in) == ENTRY_ASK)
			asks_serve(rpc, &origin, &in);
		else if (entry_next(&in) == ENTRY_READ)
			reads_serve(rpc, &origin, &in);
		else if (entry_next(&in) == ENTRY_CHECK)
			check_serve(rpc, &origin, &in);
		else
			break;
	}
	if (plugged)
		rpc_unplug(rpc);
	return !in.bad && !in.rest.len;
}

static bool results_recv(struct rpc *rpc, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_kv_check_answer check;
	struct wire_dht_read_answer item;
	struct entry_reader in = { 0 };
	struct wire_txn_answer answer;
	struct wire_kv_results m;

	if (wire_kv_results_body_decode(h, &m))
		return false;
	rpc_peer_answered(rpc, from, m.served, m.synced);
	for (in.rest = m.entries; in.rest.len;) {
		if (entry_next(&in) == ENTRY_ANSWER && entry_take(&in, &answer))
			rpc->client.txn(rpc->client.txns, from, &answer);
		else if (entry_next(&in) == ENTRY_READ_ANSWER && entry_take(&in, &item))
			rpc->client.read(rpc->dht, from, &item);
		else if (entry_next(&in) == ENTRY_CHECK_ANSWER && entry_take(&in, &check))
			rpc->client.check(rpc->dht, from, &check);
		else
			return false;
	}
	return true;
}

/* Anything but a plain result may start further requests, so it waits for the event loop. */
static void local_result(const struct replica_origin *to, const struct wire_dht_read_answer *a,
			 enum replica_wait wait)
{
	struct rpc *rpc = to->ctx;

	if (wait == REPLICA_AT_ONCE && a->status == WIRE_DHT_STATUS_OK && !a->in_doubt)
		rpc->client.read(rpc->dht, &to->peer, a);
	else
		rpc_batch_sink.read(to, a, wait);
}

void rpc_read_local(struct rpc *rpc, const struct wire_dht_read *q)
{
	static const struct replica_sink sink = { .read = local_result };
	const struct replica_origin self = { .peer = rpc->dht->link->self,
					     .sink = &sink,
					     .ctx = rpc };

	replica_read_one(rpc->dht, &self, q, REPLICA_AT_ONCE);
}

bool rpc_recv(struct rpc *rpc, const struct env_peer *from, const struct wire_header *h)
{
	bool valid;

	if (h->type == WIRE_KV_REQUESTS)
		valid = requests_recv(rpc, from, h);
	else if (h->type == WIRE_KV_RESULTS)
		valid = results_recv(rpc, from, h);
	else
		return false;
	rpc->client.count->strange += !valid;
	return true;
}

size_t rpc_size(const struct txn_config *cfg)
{
	return sizeof(struct rpc) + 16 + rpc_peers_size(cfg) + rpc_batches_size(cfg);
}

void rpc_init(struct dht *dht, struct arena *arena, const struct txn_config *cfg,
	      const struct rpc_client *client)
{
	struct rpc *rpc = arena_alloc(arena, sizeof(*rpc));

	dht->rpc = rpc;
	rpc->dht = dht;
	rpc->env = dht->env;
	rpc->client = *client;
	rpc_peers_init(rpc, arena, cfg);
	rpc_batches_init(rpc, arena, cfg);
	rpc_waves_init(rpc);
}
