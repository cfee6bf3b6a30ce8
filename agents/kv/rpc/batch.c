// SPDX-License-Identifier: GPL-2.0-or-later
/* The entries that are queued for a node: one batch of requests and one of results. */
#include <kv/rpc/rpc_priv.h>

/* A full batch is sent at once. It leaves space for other messages in the same ring-batch. */
#define BATCH_BYTES (RING_LINK_BATCH_MAX - 4096)
/* Batches of a node, at most. Without a free one the oldest is sent early. */
#define BATCHES_MAX 512

static bool is_alive(const struct rpc *rpc, const struct env_peer *to)
{
	struct ring_link *link = rpc->dht->link;

	return xos_id_eq(&to->id, &link->self.id) || ring_link_accepts(link, &to->id);
}

static int batch_transmit(struct rpc *rpc, const struct rpc_batch *b)
{
	struct dht *dht = rpc->dht;
	struct wire_kv_requests requests = { .grid = ring_grid(dht->ring),
					     .sent = env_now(rpc->env),
					     .entries = buf_bytes(&b->entries) };
	struct wire_kv_results results = { .served = b->echo_ns[REPLICA_AT_ONCE],
					   .synced = b->echo_ns[REPLICA_SYNCED],
					   .entries = requests.entries };
	int err;

	b->peer->used_ns = requests.sent;
	if (b->direction == RPC_RESULTS)
		return ring_link_send(dht->link, &wire_kv_results_msg, &results, &b->peer->node,
				      true);
	if (b->awaits)
		rpc_peer_asked(b->peer, requests.sent);
	err = ring_link_send(dht->link, &wire_kv_requests_msg, &requests, &b->peer->node, true);
	dht->count.batches += !err;
	dht->count.batch_entries += err ? 0 : b->n;
	return err;
}

static void batch_free(struct rpc *rpc, struct rpc_batch *b)
{
	b->peer->batch[b->direction] = NULL;
	cds_list_del(&b->node);
	pool_put(&rpc->batches, b);
}

/*
 * A full link keeps the batch queued for as long as its destination is alive. After any other error
 * it is lost, as in the network. Return: 0 or -ENOBUFS.
 */
static int batch_send(struct rpc *rpc, struct rpc_batch *b)
{
	if (batch_transmit(rpc, b) != -ENOBUFS || !is_alive(rpc, &b->peer->node)) {
		batch_free(rpc, b);
		return 0;
	}
	b->when = 1u << RPC_LATER;
	cds_list_move(&b->node, &rpc->waiting);
	rpc_wave_queued(rpc, RPC_LATER);
	return -ENOBUFS;
}

void rpc_batch_evict(struct rpc *rpc, struct rpc_batch *b)
{
	rpc->dht->count.batches_full++;
	batch_transmit(rpc, b);
	batch_free(rpc, b);
}

void rpc_discard(struct rpc *rpc)
{
	struct rpc_batch *b, *next;

	cds_list_for_each_entry_safe(b, next, &rpc->waiting, node)
		batch_free(rpc, b);
	cds_list_for_each_entry_safe(b, next, &rpc->urgent, node)
		batch_free(rpc, b);
}

void rpc_batches_send(struct rpc *rpc, uint32_t due)
{
	struct rpc_batch *b, *next;

	if (due & ~(1u << RPC_NOW)) {
		cds_list_for_each_entry_safe(b, next, &rpc->waiting, node) {
			if (b->when & due)
				batch_send(rpc, b);
		}
	}
	cds_list_for_each_entry_safe(b, next, &rpc->urgent, node)
		batch_send(rpc, b);
}

static struct rpc_batch *batch_open(struct rpc *rpc, struct rpc_peer *p,
				    enum rpc_direction direction)
{
	struct cds_list_head *list = cds_list_empty(&rpc->urgent) ? &rpc->waiting : &rpc->urgent;
	struct rpc_batch *b;

	if (rpc->batches.used == rpc->batches.limit)
		rpc_batch_evict(rpc, cds_list_first_entry(list, struct rpc_batch, node));
	b = pool_get(&rpc->batches);
	b->peer = p;
	b->direction = direction;
	b->entries = buf_of(b + 1, BATCH_BYTES);
	cds_list_add_tail(&b->node, &rpc->waiting);
	p->batch[direction] = b;
	return b;
}

/* For an entry that is longer than a batch, or whose sender must see the error of a silent node. */
static int entry_send_now(struct rpc *rpc, struct rpc_peer *p, enum rpc_direction direction,
			  enum entry_kind kind, const void *entry)
{
	struct rpc_batch b = { .peer = p,
			       .direction = direction,
			       .n = 1,
			       .entries = buf_of(rpc->long_entry, WIRE_KV_ENTRIES_LEN) };

	entry_put(&b.entries, &b.last, kind, entry);
	return batch_transmit(rpc, &b);
}

static inline int batch_add(struct rpc *rpc, struct rpc_peer *p, enum rpc_direction direction,
			    enum entry_kind kind, const void *entry, enum rpc_when when)
{
	struct rpc_batch *b = p->batch[direction];
	size_t len = entry_len(kind, entry);

	if (b && len > b->entries.cap - b->entries.len && batch_send(rpc, b))
		return -ENOBUFS;
	if (len > BATCH_BYTES)
		return entry_send_now(rpc, p, direction, kind, entry);
	b = p->batch[direction] ?: batch_open(rpc, p, direction);
	entry_put(&b->entries, &b->last, kind, entry);
	b->n++;
	if (b->when >> when & 1)
		return 0;
	b->when |= 1u << when;
	if (when == RPC_NOW) {
		cds_list_del(&b->node);
		cds_list_add_tail(&b->node, &rpc->urgent);
	}
	rpc_wave_queued(rpc, when);
	return 0;
}

static inline int request_add(struct rpc *rpc, const struct env_peer *to, enum entry_kind kind,
			      const void *q, enum rpc_when when, bool awaits)
{
	struct rpc_peer *p = rpc_peer_get(rpc, to);
	int err = p->batch[RPC_REQUESTS] || is_alive(rpc, to) ?
			  batch_add(rpc, p, RPC_REQUESTS, kind, q, when) :
			  entry_send_now(rpc, p, RPC_REQUESTS, kind, q);

	if (p->batch[RPC_REQUESTS])
		p->batch[RPC_REQUESTS]->awaits |= awaits;
	else if (awaits)
		rpc_peer_asked(p, env_now(rpc->env));
	return err;
}

int rpc_ask(struct rpc *rpc, const struct env_peer *to, const struct wire_txn_ask *q,
	    enum rpc_when when)
{
	return request_add(rpc, to, ENTRY_ASK, q, when, !txn_ask_silent(q));
}

int rpc_read(struct rpc *rpc, const struct env_peer *to, const struct wire_dht_read *q,
	     enum rpc_when when)
{
	return request_add(rpc, to, ENTRY_READ, q, when, true);
}

int rpc_ask_check(struct rpc *rpc, const struct env_peer *to, const struct wire_kv_check *q)
{
	return request_add(rpc, to, ENTRY_CHECK, q, RPC_READS, true);
}

int rpc_send(struct rpc *rpc, const struct env_peer *to, const struct wire_msg *msg, const void *m)
{
	struct rpc_batch *b = rpc_peer_get(rpc, to)->batch[RPC_REQUESTS];

	if (b && batch_send(rpc, b))
		return -ENOBUFS;
	return ring_link_send(rpc->dht->link, msg, m, to, true);
}

/* A result that finds the link full is lost, and the coordinator repeats its request. */
static inline void result_add(const struct replica_origin *to, enum entry_kind kind, const void *a,
			      enum replica_wait wait)
{
	struct rpc_peer *p = rpc_peer_get(to->ctx, &to->peer);
	struct rpc_batch *b;

	batch_add(to->ctx, p, RPC_RESULTS, kind, a, RPC_NOW);
	b = p->batch[RPC_RESULTS];
	if (b && !b->echo_ns[wait])
		b->echo_ns[wait] = to->sent_ns;
}

static void txn_result(const struct replica_origin *to, const struct wire_txn_answer *a,
		       enum replica_wait wait)
{
	result_add(to, ENTRY_ANSWER, a, wait);
}

static void read_result(const struct replica_origin *to, const struct wire_dht_read_answer *a,
			enum replica_wait wait)
{
	result_add(to, ENTRY_READ_ANSWER, a, wait);
}

void rpc_check_result(const struct replica_origin *to, const struct wire_kv_check_answer *a)
{
	result_add(to, ENTRY_CHECK_ANSWER, a, REPLICA_AT_ONCE);
}

const struct replica_sink rpc_batch_sink = { .txn = txn_result, .read = read_result };

static uint32_t batches_max(const struct txn_config *cfg)
{
	return (uint32_t)min_u64(2 * (uint64_t)cfg->txns_max, BATCHES_MAX);
}

size_t rpc_batches_size(const struct txn_config *cfg)
{
	return batches_max(cfg) * (sizeof(struct rpc_batch) + BATCH_BYTES + 16) +
	       WIRE_KV_ENTRIES_LEN + 32;
}

void rpc_batches_init(struct rpc *rpc, struct arena *arena, const struct txn_config *cfg)
{
	pool_init(&rpc->batches, arena, sizeof(struct rpc_batch) + BATCH_BYTES, batches_max(cfg));
	rpc->batches.zeroed = sizeof(struct rpc_batch);
	rpc->long_entry = arena_alloc(arena, WIRE_KV_ENTRIES_LEN);
	CDS_INIT_LIST_HEAD(&rpc->urgent);
	CDS_INIT_LIST_HEAD(&rpc->waiting);
}
