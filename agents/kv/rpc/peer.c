// SPDX-License-Identifier: GPL-2.0-or-later
/* The nodes that this one exchanges entries with, and their round-trip times. No invariant depends on these. */
#include <kv/rpc/rpc_priv.h>

#include <common/base/be.h>

/* Slots of the table for a small and a default configuration, and those that one node may take. */
#define PEERS_FEW      128
#define PEERS_MAX      1024
#define PEER_PROBES    8
/* A distance is the shortest round trip in two such windows. Older estimates are discarded. */
#define WINDOW_NS      (2 * ENV_SEC)
/* A silent node is tried again after this time without a request. */
#define RETRY_NS       ENV_SEC
/* Half of the time after which a request is repeated, without the part that distance adds. */
#define TIMEOUT_MAX_NS (500 * ENV_MS)

static struct rpc_peer *peer_slot(const struct rpc *rpc, const struct env_peer *node, uint32_t i)
{
	return &rpc->peer[(be32_load(node->id.b + XOS_ID_LEN - 4) + i) & rpc->peer_mask];
}

static inline struct rpc_peer *peer_find(const struct rpc *rpc, const struct env_peer *node)
{
	for (uint32_t i = 0; i < PEER_PROBES; i++) {
		struct rpc_peer *p = peer_slot(rpc, node, i);

		if (xos_id_eq(&p->node.id, &node->id) && xos_addr_eq(&p->node.addr, &node->addr))
			return p;
	}
	return NULL;
}

static struct rpc_peer *peer_add(struct rpc *rpc, const struct env_peer *node)
{
	struct rpc_peer *p = peer_slot(rpc, node, 0);

	for (uint32_t i = 1; i < PEER_PROBES; i++) {
		if (peer_slot(rpc, node, i)->used_ns < p->used_ns)
			p = peer_slot(rpc, node, i);
	}
	for (uint32_t i = 0; i < RPC_DIRECTIONS; i++) {
		if (p->batch[i])
			rpc_batch_evict(rpc, p->batch[i]);
	}
	*p = (struct rpc_peer){ .node = *node, .used_ns = env_now(rpc->env) };
	return p;
}

struct rpc_peer *rpc_peer_get(struct rpc *rpc, const struct env_peer *node)
{
	return peer_find(rpc, node) ?: peer_add(rpc, node);
}

void rpc_peer_asked(struct rpc_peer *p, uint64_t now)
{
	p->asked_ns = p->used_ns = now;
	if (!p->awaited_ns)
		p->awaited_ns = now;
}

static bool rtt_known(const struct rpc_rtt *r, uint64_t now)
{
	return r->window_ns && now - r->window_ns < 2 * WINDOW_NS;
}

static uint64_t rtt_distance(const struct rpc_rtt *r)
{
	return min_u64(r->least_ns[0], r->least_ns[1]);
}

static uint64_t rtt_limit(const struct rpc_rtt *r, uint64_t now)
{
	return rtt_known(r, now) ? rtt_bound_ns(&r->smoothed) : 0;
}

static void rtt_sample(struct rpc *rpc, struct rpc_peer *p, enum rpc_when wave, uint64_t sent_ns)
{
	uint64_t now = env_now(rpc->env), ns = now - sent_ns;
	struct rpc_rtt *r = &p->rtt[wave];

	/* The request is from an earlier incarnation of this node. */
	if (sent_ns > now)
		return;
	p->echoed_ns = max_u64(p->echoed_ns, sent_ns);
	/* The node has stalled, which does not predict the next round trip. */
	if (ns > rpc->dht->cfg.ask_ns &&
	    ns > rpc->dht->cfg.ask_ns + RPC_RETRY_ROUND_TRIPS * dht_distance_ns(rpc->dht, &p->node))
		return;
	if (!rtt_known(r, now))
		*r = (struct rpc_rtt){ .least_ns = { ns, ns }, .window_ns = now };
	if (now - r->window_ns >= WINDOW_NS) {
		r->least_ns[1] = r->least_ns[0];
		r->least_ns[0] = ns;
		r->window_ns = now;
	}
	r->least_ns[0] = min_u64(r->least_ns[0], ns);
	rtt_add(&r->smoothed, ns);
	rpc_wave_sample(&rpc->wave[wave], ns, rtt_distance(r));
}

void rpc_peer_answered(struct rpc *rpc, const struct env_peer *node, uint64_t served_ns,
		       uint64_t synced_ns)
{
	struct rpc_peer *p = peer_find(rpc, node);

	if (!p)
		return;
	p->awaited_ns = 0;
	p->answered_ns = env_now(rpc->env);
	if (served_ns)
		rtt_sample(rpc, p, RPC_READS, served_ns);
	if (synced_ns)
		rtt_sample(rpc, p, RPC_VOTES, synced_ns);
}

bool rpc_peer_responds(const struct rpc *rpc, const struct env_peer *node)
{
	const struct rpc_peer *p = peer_find(rpc, node);

	return p && p->answered_ns && env_now(rpc->env) - p->answered_ns < rpc->dht->cfg.ask_ns / 2;
}

uint64_t rpc_peer_progress_ns(const struct rpc *rpc, const struct env_peer *node, uint64_t sent_ns)
{
	const struct rpc_peer *p = peer_find(rpc, node);

	return p && p->echoed_ns && p->echoed_ns <= sent_ns ? p->answered_ns : 0;
}

static uint64_t peer_distance_ns(const struct rpc *rpc, const struct rpc_peer *p,
				 const struct env_peer *node, uint64_t now)
{
	for (uint32_t wave = 0; p && wave < RPC_WAVES; wave++) {
		if (rtt_known(&p->rtt[wave], now) && rtt_distance(&p->rtt[wave]) < DHT_DISTANT_NS)
			return 0;
	}
	return xos_id_eq(&node->id, &rpc->dht->link->self.id) ? 0 : dht_distance_ns(rpc->dht, node);
}

uint64_t rpc_distance_ns(struct rpc *rpc, const struct env_peer *node)
{
	return peer_distance_ns(rpc, peer_find(rpc, node), node, env_now(rpc->env));
}

struct rpc_estimate rpc_estimate(struct rpc *rpc, const struct env_peer *node, enum rpc_when wave,
				 uint64_t now)
{
	const struct rpc_peer *p = peer_find(rpc, node);
	struct rpc_estimate e = { 0 };

	if (!p)
		return e;
	if (rtt_known(&p->rtt[wave], now)) {
		e.distance_ns = rtt_distance(&p->rtt[wave]);
		e.usual_ns = p->rtt[wave].smoothed.mean_ns;
		e.timeout_ns =
			min_u64(rtt_limit(&p->rtt[wave], now) + rpc_wave_hold_ns(&rpc->wave[wave]),
				TIMEOUT_MAX_NS + 2 * e.distance_ns);
	} else {
		e.distance_ns = e.usual_ns = peer_distance_ns(rpc, p, node, now);
		e.timeout_ns = e.distance_ns * 3 / 2;
	}
	/* The oldest request may be one that waits for a sync. */
	if (p->awaited_ns && now >= p->awaited_ns + RPC_NEAR_NS + e.timeout_ns &&
	    now >= p->awaited_ns + rtt_limit(&p->rtt[RPC_VOTES], now) &&
	    now < p->asked_ns + RETRY_NS)
		e.silent_ns = now - p->awaited_ns;
	return e;
}

static uint32_t peers_max(const struct txn_config *cfg)
{
	return cfg->txns_max <= PEERS_FEW / 4 ? PEERS_FEW : PEERS_MAX;
}

size_t rpc_peers_size(const struct txn_config *cfg)
{
	return peers_max(cfg) * sizeof(struct rpc_peer) + 16;
}

void rpc_peers_init(struct rpc *rpc, struct arena *arena, const struct txn_config *cfg)
{
	rpc->peer = arena_alloc(arena, peers_max(cfg) * sizeof(*rpc->peer));
	rpc->peer_mask = peers_max(cfg) - 1;
}
