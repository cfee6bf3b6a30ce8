// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/rpc/request.h>

#include <kv/rpc/rpc_priv.h>

/* The pause after a refusal grows by DHT_AGAIN_NS with each attempt, up to this many times. */
#define BACKOFF_STEPS 8
/* First pause while the ring changes, which usually takes milliseconds. It doubles with each attempt. */
#define SOON_NS	      (4 * ENV_MS)
/* Attempts that follow a wrong owner without a pause. */
#define REDIRECTS_MAX 3
/* Pause while others search for the owner. It has no jitter, so the keys of a batch share one wake-up. */
#define DEFER_NS      (20 * ENV_MS)

void dht_rpc_pause(struct dht_rpc *rpc, uint64_t ns)
{
	struct env *env = rpc->user->dht->env;

	xassert(rpc->state != RPC_ROUTING);
	rpc->state = RPC_WAIT;
	rpc->due_ns = env_now(env) + ns / 2 + env_random_below(env, ns);
}

static uint64_t backoff_ns(const struct dht_rpc *rpc)
{
	return DHT_AGAIN_NS * (rpc->tries < BACKOFF_STEPS ? rpc->tries + 1 : BACKOFF_STEPS);
}

void dht_rpc_backoff(struct dht_rpc *rpc)
{
	dht_rpc_pause(rpc, backoff_ns(rpc));
}

void dht_rpc_retry_soon(struct dht_rpc *rpc)
{
	uint64_t ns = SOON_NS << (rpc->tries < BACKOFF_STEPS ? rpc->tries : BACKOFF_STEPS);

	dht_rpc_pause(rpc, ns < backoff_ns(rpc) ? ns : backoff_ns(rpc));
}

void dht_rpc_sending(struct dht_rpc *rpc)
{
	const struct dht *dht = rpc->user->dht;

	xassert(rpc->state != RPC_ROUTING);
	rpc->state = RPC_ASKED;
	rpc->sent_ns = env_now(dht->env);
	rpc->due_ns = rpc->sent_ns + dht->cfg.ask_ns;
	rpc->tries++;
}

void dht_rpc_sent(struct dht_rpc *rpc, int err)
{
	if (err)
		rpc->sent_ns = 0;
	/* A full queue drains soon, and says nothing about the owner. */
	if (err == -ENOBUFS)
		dht_rpc_backoff(rpc);
	else if (err == -EHOSTUNREACH)
		rpc->due_ns = env_now(rpc->user->dht->env) + backoff_ns(rpc);
}

bool dht_rpc_unreachable(struct dht_rpc *rpc, const struct env_peer *node)
{
	uint64_t due_ns = env_now(rpc->user->dht->env) + backoff_ns(rpc);

	if (!dht_rpc_awaits(rpc, node) || rpc->due_ns <= due_ns)
		return false;
	rpc->sent_ns = 0;
	rpc->due_ns = due_ns;
	return true;
}

static void routed(struct ring_route *route, int status, const struct env_peer *from,
		   const struct wire_ring_find_answer *a)
{
	struct dht_rpc *rpc = route->ctx;

	xassert(rpc->state == RPC_ROUTING);
	rpc->state = RPC_IDLE;
	if (status) {
		rpc->tries++;
		dht_rpc_retry_soon(rpc);
		rpc->user->rearm(rpc);
		return;
	}
	dht_cache_add(rpc->user->dht, from, &a->arc);
	rpc->owner = *from;
	rpc->epoch = a->arc.epoch;
	rpc->user->found(rpc, true);
}

/* @through: a node that is said to be nearer to the owner, or NULL. */
static void search(struct dht_rpc *rpc, const struct xos_addr *through)
{
	if (!rpc->route) {
		rpc->route = pool_get(&rpc->user->routes);
		ring_route_init(rpc->route, rpc->user->dht->ring, routed, rpc);
	}
	rpc->state = RPC_ROUTING;
	ring_route_start(rpc->route, rpc->class, rpc->key, false, through);
}

void dht_rpc_search(struct dht_rpc *rpc, struct bytes key)
{
	dht_rpc_stop(rpc);
	rpc->key = key;
	search(rpc, NULL);
}

static void search_or_defer(struct dht_rpc *rpc, struct bytes key)
{
	struct dht *dht = rpc->user->dht;

	dht_rpc_stop(rpc);
	rpc->key = key;
	if (!dht_cache_may_search(dht, rpc->class, key)) {
		rpc->state = RPC_WAIT;
		rpc->due_ns = env_now(dht->env) + DEFER_NS;
		return;
	}
	if (!rpc->tries)
		rpc->user->uncached(dht, rpc->class, key);
	search(rpc, NULL);
}

void dht_rpc_start(struct dht_rpc *rpc, struct bytes key)
{
	const struct dht_cached *c = dht_cache_find(rpc->user->dht, rpc->class, key);

	if (c)
		dht_rpc_start_at(rpc, key, c);
	else
		search_or_defer(rpc, key);
}

void dht_rpc_start_at(struct dht_rpc *rpc, struct bytes key, const struct dht_cached *c)
{
	dht_rpc_stop(rpc);
	rpc->key = key;
	rpc->owner = c->owner;
	rpc->epoch = c->arc.epoch;
	rpc->user->found(rpc, false);
}

/* The node no longer owns the key, or its arc has changed. */
static void redirect(struct dht_rpc *rpc, const struct wire_ring_peer *hint)
{
	if (rpc->tries >= REDIRECTS_MAX)
		dht_rpc_retry_soon(rpc);
	else if (hint)
		search(rpc, &hint->addr);
	else
		dht_rpc_start(rpc, rpc->key);
}

void dht_rpc_refused(struct dht_rpc *rpc, uint8_t status, const struct wire_ring_peer *hint)
{
	xassert(rpc->state == RPC_ASKED && status != WIRE_DHT_STATUS_OK);
	switch (status) {
	case WIRE_DHT_STATUS_NOT_OWNER:
	case WIRE_DHT_STATUS_STALE:
		dht_cache_drop(rpc->user->dht, &rpc->owner.id);
		redirect(rpc, hint);
		break;
	case WIRE_DHT_STATUS_NO_LEASE:
		/* The node may have been replaced by now. */
		dht_cache_drop(rpc->user->dht, &rpc->owner.id);
		dht_rpc_retry_soon(rpc);
		break;
	case WIRE_DHT_STATUS_MOVING:
		dht_rpc_retry_soon(rpc);
		break;
	default:
		dht_rpc_backoff(rpc);
	}
}

/* A stream keeps the order. While results of earlier requests arrive, a copy would only lengthen its queue. */
uint64_t dht_rpc_expected_ns(const struct dht_rpc *rpc)
{
	const struct dht *dht = rpc->user->dht;
	uint64_t progress_ns;

	if (rpc->state != RPC_ASKED || !rpc->sent_ns)
		return 0;
	progress_ns = rpc_peer_progress_ns(dht->rpc, &rpc->owner, rpc->sent_ns + HOLD_MAX_NS);
	return max_u64(rpc->sent_ns, progress_ns) + dht->cfg.ask_ns +
	       RPC_RETRY_ROUND_TRIPS * dht_distance_ns(dht, &rpc->owner);
}

void dht_rpc_due(struct dht_rpc *rpc)
{
	xassert(dht_rpc_timed(rpc));
	rpc->due_ns = dht_rpc_expected_ns(rpc);
	if (rpc->due_ns > env_now(rpc->user->dht->env))
		return;
	/* An owner that is only slow stays cached: searching for it again would add to the load. */
	if (rpc->state == RPC_ASKED && !rpc_peer_responds(rpc->user->dht->rpc, &rpc->owner))
		dht_owner_silent(rpc->user->dht, &rpc->owner.id, rpc->class, rpc->key);
	dht_rpc_start(rpc, rpc->key);
}

void dht_rpc_stop(struct dht_rpc *rpc)
{
	if (rpc->state == RPC_ROUTING)
		ring_route_stop(rpc->route);
	rpc->state = RPC_IDLE;
}

void dht_rpc_release(struct dht_rpc *rpc)
{
	dht_rpc_stop(rpc);
	if (rpc->route)
		pool_put(&rpc->user->routes, rpc->route);
	rpc->route = NULL;
}
