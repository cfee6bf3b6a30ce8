// SPDX-License-Identifier: GPL-2.0-or-later
#include <node/node.h>

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/wire/generated/overlay.h>
#include <common/base/mutant.h>
#include <common/suspect/suspect.h>
#include <kv/replica/repair/repair.h>
#include <kv/api/changes.h>
#include <kv/gc/retention.h>
#include <kv/api/node_txn.h>
#include <kv/runner/forward/forward.h>
#include <kv/runner/runner.h>
#include <node/node_priv.h>
#include <node/tune.h>
#include <overlay/ring/repair/repair.h>
#include <overlay/ring/transfer/balance.h>
#include <pubsub/retain.h>
#include <overlay/ring/reconfigure/reconfigure.h>

/* Defaults of struct node_config. */
#define OPS_MAX	     128
#define KNOWN_MAX    256
#define PING_NS	     (250 * ENV_MS)
#define STABILIZE_NS (500 * ENV_MS)
#define OP_NS	     (5 * ENV_SEC)
/* Half of what the log of an owner buffers. */
#define COMMIT_BYTES (1024 * 1024)
#define CHUNK_MAX    (160 * 1024)
/* Votes of a node that are kept in memory; with fewer than OPS_MAX operations. */
#define VOTES_MAX    8192
#define VOTES_FEW    1024
/* Shortest timeout of a request; distant nodes get more. */
#define HOP_NS	     (400 * ENV_MS)
#define LEASE_NS     (3 * ENV_SEC)
#define LEASE_MIN_NS (100 * ENV_MS)
#define DRIFT_PPM    1000
#define DRIFT_LIMIT  100000
#define BALANCE_MIN  64
#define ASK_NS	     (1000 * ENV_MS)
#define REPAIR_NS    (3600 * ENV_SEC)
#define REPAIR_RATE  (4 * 1024 * 1024)
#define COLLECT_NS   (30 * ENV_SEC)
#define FENCE_TIMES  10
#define IDS_NS	     (3 * 86400 * ENV_SEC)
#define IDS_SHARE    10000000
/* Zones of the zone map: small configurations get few. */
#define ZONES_SMALL  128
#define ZONES_LARGE  4096

static void ring_config_fill(struct ring_config *out, const struct node_config *cfg)
{
	memset(out, 0, sizeof(*out));
	out->addr = cfg->addr;
	memcpy(out->grid, cfg->grid, sizeof(out->grid) - 1);
	memcpy(out->machine, cfg->machine, sizeof(out->machine) - 1);
	memcpy(out->rack, cfg->rack, sizeof(out->rack) - 1);
	memcpy(out->site, cfg->site, sizeof(out->site) - 1);
	out->replicas = cfg->replicas ? cfg->replicas : 3;
	out->create = cfg->create;
	out->client = cfg->client;
	out->seeds_n = cfg->seeds_n;
	xassert(cfg->seeds_n <= RING_SEEDS_MAX);
	memcpy(out->seeds, cfg->seeds, cfg->seeds_n * sizeof(out->seeds[0]));
	out->known_max = cfg->known_max ? cfg->known_max : KNOWN_MAX;
	out->stabilize_ns = cfg->stabilize_ns ? cfg->stabilize_ns : STABILIZE_NS;
	out->hop_ns = HOP_NS;
	out->move_rate = cfg->move_rate;
	out->chunk_max = cfg->chunk_max ? cfg->chunk_max : CHUNK_MAX;
	out->lease_ns = cfg->lease_ns ? cfg->lease_ns : LEASE_NS;
	out->drift_ppm = cfg->drift_ppm ? cfg->drift_ppm : DRIFT_PPM;
	out->balance_load = cfg->balance_load;
	out->balance_min = cfg->balance_off ? 0 : cfg->balance_min ? cfg->balance_min : BALANCE_MIN;
}

/* Range slots that are added for topics, so that their readers do not take those of clients. */
static uint32_t topic_ranges(uint32_t ops)
{
	return dht_range_slots(ops) / 4;
}

static struct dht_config dht_config_fill(const struct node_config *cfg)
{
	uint32_t ops = cfg->ops_max ? cfg->ops_max : OPS_MAX;

	xassert(cfg);
	return (struct dht_config){
		.ops_max = ops,
		.ranges_max = dht_range_slots(ops) + topic_ranges(ops),
		.writes_max = ops * 8 < 64 ? 64 : ops * 8,
		.cache_max = cfg->known_max ? cfg->known_max : KNOWN_MAX,
		.op_ns = cfg->op_timeout_ns ? cfg->op_timeout_ns : OP_NS,
		.ask_ns = ASK_NS,
		.repair_every_ns = cfg->repair_every_ns ? cfg->repair_every_ns : REPAIR_NS,
		.repair_rate = cfg->repair_off	? 0 :
			       cfg->repair_rate ? cfg->repair_rate :
						  REPAIR_RATE,
		.heap_bytes = cfg->large_bytes ?:
						 NODE_LARGE_PER_OP * (ops < OPS_MAX ? ops : OPS_MAX),
		.discard = cfg->discard,
	};
}

/* A large grid spreads the commits in flight over many peers, and needs more of them to fill its messages. */
static uint32_t txn_slots(uint32_t ops)
{
	return (uint32_t)max_u64(ops, ops < OPS_MAX ? 16 : 2 * OPS_MAX);
}

static struct txn_config txn_config_fill(const struct node_config *cfg)
{
	uint32_t ops = cfg->ops_max ? cfg->ops_max : OPS_MAX;

	xassert(cfg);
	return (struct txn_config){
		.txns_max = txn_slots(ops),
		.steps_max = ops * 8,
		.legs_max = ops < OPS_MAX ? (ops < 8 ? 512 : ops * 64) : ops * 256,
		.votes_max = ops < OPS_MAX ? VOTES_FEW : VOTES_MAX,
		.writes_max = ops < OPS_MAX ? (ops < 8 ? 64 : ops * 8) : ops * 32,
		.commit_bytes = ops < OPS_MAX ? COMMIT_BYTES / OPS_MAX / 4 * ops : COMMIT_BYTES,
		.txn_ns = cfg->op_timeout_ns ? cfg->op_timeout_ns : OP_NS,
		.ask_ns = ASK_NS,
	};
}

static struct pubsub_config pubsub_config_fill(const struct node_config *cfg)
{
	uint32_t ops = cfg->ops_max ? cfg->ops_max : OPS_MAX;

	xassert(cfg);
	return (struct pubsub_config){
		.outboxes_max = ops < OPS_MAX ? (uint32_t)max_u64(ops / 4, 4) : OPS_MAX / 2,
		.memory = dht_config_fill(cfg).heap_bytes / 2,
		.discard = cfg->discard,
		.leases_max = ops < OPS_MAX ? ops * 2 : OPS_MAX * 2,
		.quiet_max = ops < OPS_MAX ? ops * 32 : ops * 512,
		.cursors_max = ops < 16 ? 8 : ops / 2,
		.ranges_max = 1 + topic_ranges(ops),
		.keep = cfg->keep_messages ? cfg->keep_messages : PUBSUB_KEEP_MESSAGES,
		.keep_bytes = cfg->keep_bytes ? cfg->keep_bytes : PUBSUB_KEEP_BYTES,
		.keep_ns = cfg->keep_ns ? cfg->keep_ns : PUBSUB_KEEP_NS,
	};
}

static struct gc_config gc_config_fill(const struct node_config *cfg)
{
	uint64_t grace_ns = cfg->collect_ns ? cfg->collect_ns : COLLECT_NS;

	return (struct gc_config){
		.zones_max = cfg->ops_max && cfg->ops_max <= 32 ? ZONES_SMALL : ZONES_LARGE,
		.grace_ns = cfg->collect_off ? 0 : grace_ns,
		.fence_ns = cfg->fence_ns ? cfg->fence_ns : FENCE_TIMES * grace_ns,
		.fence_always = cfg->fence_ns,
		.ids_ns = cfg->ids_ns ? cfg->ids_ns : IDS_NS,
		.expiry = cfg->expiry,
	};
}

size_t node_arena_size(const struct node_config *cfg)
{
	struct pubsub_config pubsub = pubsub_config_fill(cfg);
	struct dht_config dht = dht_config_fill(cfg);
	struct txn_config txn = txn_config_fill(cfg);
	struct gc_config gc = gc_config_fill(cfg);
	struct ring_config ring;

	ring_config_fill(&ring, cfg);
	xassert(ring.known_max);
	return sizeof(struct node) + SUSPECT_WATCH_MAX * sizeof(struct suspect_watch) +
	       RING_LINK_ARENA_SIZE + ring_arena_size(&ring) + dht_arena_size(&dht) +
	       txn_arena_size(&txn) + runner_arena_size(&txn) + pubsub_arena_size(&pubsub) +
	       witness_arena_size() + gc_arena_size(&gc) + hot_arena_size() + 256;
}

static bool name_ok(const char *name)
{
	for (uint32_t i = 0; i < RING_NAME_MAX; i++) {
		if (!name[i])
			return true;
	}
	return false;
}

static int config_check(const struct node_config *cfg)
{
	xassert(cfg);
	if (!cfg->addr.port || cfg->replicas > RING_CLASSES_MAX || cfg->seeds_n > RING_SEEDS_MAX ||
	    cfg->ops_max > UINT16_MAX || cfg->known_max > NODE_KNOWN_MAX ||
	    (cfg->lease_ns && cfg->lease_ns < LEASE_MIN_NS) || cfg->drift_ppm > DRIFT_LIMIT)
		return -EINVAL;
	if (!name_ok(cfg->grid) || !name_ok(cfg->machine) || !name_ok(cfg->rack) ||
	    !name_ok(cfg->site))
		return -EINVAL;
	return 0;
}

/* These services form no quorums, so the generation of the sender does not matter. */
static bool service_recv(struct node *node, const struct env_peer *from,
			 const struct wire_header *h)
{
	return suspect_recv(&node->suspect, from, h) || pubsub_recv(node->pubsub, from, h) ||
	       forwarder_recv(txns_forwarder(node->txns), from, h) ||
	       hot_recv(node->hot, from, h) ||
	       (node->frontend && node->frontend(node->frontend_ctx, from, h));
}

/* @current: see reconfigure_heard(). */
static void node_dispatch(struct node *node, const struct env_peer *from,
			  const struct wire_header *h, bool current)
{
	if (!current) {
		if (!service_recv(node, from, h))
			reconfigure_outdated(node->ring, from, h);
		witness_received(node->witness, from);
		return;
	}
	/* Each has messages of its own: those that come most are asked for first. */
	if (txns_recv(node->txns, from, h) || dht_recv(node->dht, from, h))
		return;
	/* It may have a notice, which also concerns the records that the front ends keep. */
	if (h->type == WIRE_RING_DESCRIBE && node->frontend)
		node->frontend(node->frontend_ctx, from, h);
	if (ring_recv(node->ring, from, h))
		witness_received(node->witness, from);
	else if (!gc_recv(node->gc, from, h) && !dht_changes_recv(node->dht, from, h) &&
		 !service_recv(node, from, h))
		node->unknown++;
}

static void node_heard(struct node *node, const struct env_peer *from)
{
	suspect_heard(&node->suspect, &from->id);
	ring_heard(node->ring, &from->id);
}

static void batch_recv(struct node *node, const struct env_peer *from, struct bytes messages,
		       bool current)
{
	struct wire_header h = { .version = WIRE_VERSION };
	bool heard = false;
	size_t pos = 0;

	while (ring_batch_next(messages, &pos, &h)) {
		node->received++;
		if (witness_recv(node->witness, from, ENV_STREAM, &h))
			continue;
		if (!heard)
			node_heard(node, from);
		heard = true;
		node_dispatch(node, from, &h, current);
	}
	node->refused += pos < messages.len;
}

static void loop_recv(void *ctx, const struct env_peer *from, struct bytes messages)
{
	batch_recv(ctx, from, messages, true);
}

static void peer_unreachable(void *ctx, const struct env_peer *to)
{
	const struct node *node = ctx;

	txns_unreachable(node->txns, to);
}

static void services_start(void *ctx)
{
	struct node *node = ctx;

	txns_start(node->txns);
	pubsub_start(node->pubsub);
	dht_start(node->dht);
	gc_start(node->gc);
}

static uint64_t node_writes(void *ctx)
{
	const struct node *node = ctx;

	return txns_counters(node->txns)->votes + dht_counters(node->dht)->replica_writes;
}

int node_init(struct arena *arena, struct env *env, struct store *store,
	      const struct node_config *cfg, struct node **out)
{
	struct env_peer self = { .addr = cfg->addr };
	struct witness_config witness = { .listen_ns = cfg->listen_ns,
					  .accept_copy = cfg->accept_copy,
					  .started = services_start,
					  .writes = node_writes };
	struct gc_config gc = gc_config_fill(cfg);
	struct dht_config dht;
	struct txn_config txn;
	struct pubsub_config pubsub;
	struct pubsub_home topics;
	struct ring_config ring;
	struct txn_home home;
	struct node *node;
	int err;

	xassert(arena && env && store && out);
	err = config_check(cfg);
	if (!err)
		err = ring_identity(store, env, &cfg->id, &self.id);
	if (err)
		return err;
	ring_config_fill(&ring, cfg);
	ring.id = self.id;
	dht = dht_config_fill(cfg);
	node = arena_alloc(arena, sizeof(*node));
	node->env = env;
	node->gc = gc_init(arena, &store, &gc);
	suspect_init(&node->suspect, arena, env, cfg->ping_ns ? cfg->ping_ns : PING_NS,
		     SUSPECT_WATCH_MAX);
	/* An idle neighbour gets every third ping, and a silent one six before it counts as failed. */
	node->suspect.quiet_ns = node->suspect.ping_ns * 5 / 2;
	ring_link_init(&node->link, arena, env, &self);
	node->link.deliver = loop_recv;
	node->link.on_unreachable = peer_unreachable;
	if (cfg->unbatched)
		node->link.flags &= ~WIRE_FLAG_BATCHES;
	node->link.ctx = node;
	err = ring_init(arena, env, store, &node->link, &node->suspect, &ring, &node->ring);
	if (err)
		return err;
	witness.ctx = node;
	node->witness = witness_init(arena, node->ring, &witness);
	node->dht = dht_init(arena, env, store, node->ring, &node->link, &dht);
	node->hot = hot_init(arena, node->dht, &cfg->hot);
	home = (struct txn_home){ env, store, node->ring, &node->link, node->dht };
	txn = txn_config_fill(cfg);
	node->txns = txns_init(arena, &home, &txn);
	runner_init(arena, &home, &txn, node->txns);
	runner_ids_set(node->txns, cfg->ids_share ?: IDS_SHARE, cfg->ids_ns ?: IDS_NS);
	gc_attach(node->gc, &home, node->txns);
	topics = (struct pubsub_home){ env, node->ring, &node->link, node->dht, node->txns };
	pubsub = pubsub_config_fill(cfg);
	node->pubsub = pubsub_init(arena, &topics, &pubsub);
	*out = node;
	return 0;
}

void node_tune(struct node *node, const struct node_config *cfg, bool keep_all)
{
	struct pubsub_config pubsub = pubsub_config_fill(cfg);
	struct dht_config dht = dht_config_fill(cfg);
	struct gc_config gc = gc_config_fill(cfg);
	struct ring_config ring;

	ring_config_fill(&ring, cfg);
	ring_balance_configure(node->ring, &ring);
	repair_configure(node->dht, &dht);
	runner_ids_set(node->txns, cfg->ids_share ?: IDS_SHARE, gc.ids_ns);
	gc_retention_set(node->gc, &gc, keep_all && !MUTANT(gc_unknown_retention));
	pubsub_retention_set(node->pubsub, &pubsub, keep_all && !MUTANT(pubsub_unknown_retention));
}

const struct xos_id *node_id(const struct node *node)
{
	xassert(node);
	return &node->link.self.id;
}

int node_start(struct node *node)
{
	struct ring_view view;

	witness_start(node->witness);
	ring_view_get(node->ring, &view);
	return view.state == RING_FAILED ? -EIO : 0;
}

void node_recv(struct node *node, const struct env_peer *from, enum env_channel channel,
	       struct bytes msg)
{
	struct wire_ring_batch batch;
	struct wire_header h;
	bool current = false;
	int err;

	xassert(from);
	err = wire_header_decode(msg, &h);
	if (!err) {
		witness_stamp_check(node->witness, from, channel, &h);
		current = reconfigure_heard(node->ring, &h);
	}
	if (err || (h.type == WIRE_RING_BATCH &&
		    (wire_ring_batch_body_decode(&h, &batch) || channel != ENV_STREAM))) {
		node->received++;
		node->refused++;
		return;
	}
	ring_link_heard(&node->link, from, &h);
	if (h.type == WIRE_RING_BATCH) {
		batch_recv(node, from, batch.messages, current);
		return;
	}
	node->received++;
	if (witness_recv(node->witness, from, channel, &h))
		return;
	node_heard(node, from);
	node_dispatch(node, from, &h, current);
}

struct ring_link *node_link(struct node *node)
{
	return &node->link;
}

void node_frontend_set(struct node *node, node_recv_fn recv, void *ctx)
{
	node->frontend = recv;
	node->frontend_ctx = ctx;
}

void node_view(const struct node *node, struct ring_view *out)
{
	xassert(out);
	ring_view_get(node->ring, out);
}

bool node_serving(const struct node *node)
{
	xassert(node);
	return ring_arc(node->ring) && ring_complete(node->ring) && ring_leased(node->ring) &&
	       !ring_repair_status(node->ring)->lost.n;
}

bool node_leased(const struct node *node)
{
	xassert(node);
	return ring_leased(node->ring);
}

bool node_serves(const struct node *node, uint8_t class, struct bytes key)
{
	uint64_t epoch;

	xassert(node);
	return ring_access(node->ring, class, key, false, &epoch) == RING_ACCESS_OK;
}

uint64_t node_items(const struct node *node)
{
	xassert(node);
	return ring_items(node->ring);
}

bool node_known_pick(const struct node *node, struct env_peer *out)
{
	return ring_known_pick(node->ring, out);
}

bool node_serves_alone(const struct node *node)
{
	struct ring_view view;

	ring_view_get(node->ring, &view);
	return view.state == RING_OWNER && !view.known_n;
}

int node_leave(struct node *node)
{
	xassert(node);
	return ring_leave(node->ring);
}

bool node_has_left(const struct node *node)
{
	struct ring_view view;

	ring_view_get(node->ring, &view);
	return (view.state == RING_LEFT && !view.leaving) ||
	       (view.moving && view.leaving && MUTANT(ring_left_early));
}

int node_walk(struct node *node, struct ring_walk *walk)
{
	xassert(walk);
	return ring_walk_start(node->ring, walk);
}

void node_walk_cancel(struct node *node, struct ring_walk *walk)
{
	xassert(walk);
	ring_walk_stop(node->ring, walk);
}

int node_op(struct node *node, struct dht_op *op)
{
	xassert(op);
	if (op->kind == DHT_PUT || op->kind == DHT_DEL)
		return txn_put_start(node->txns, op);
	return dht_op_start(node->dht, op);
}

void node_op_cancel(struct node *node, struct dht_op *op)
{
	xassert(op);
	if (op->kind == DHT_PUT || op->kind == DHT_DEL)
		txn_put_stop(node->txns, op);
	else
		dht_op_stop(node->dht, op);
}

int node_lookup(struct node *node, struct dht_lookup *lookup)
{
	xassert(lookup);
	return dht_lookup_start(node->dht, lookup);
}

void node_lookup_cancel(struct node *node, struct dht_lookup *lookup)
{
	xassert(lookup);
	dht_lookup_stop(node->dht, lookup);
}

struct txns *node_txns(struct node *node)
{
	xassert(node);
	return node->txns;
}

struct hot *node_hot(struct node *node)
{
	return node->hot;
}

struct gc *node_gc(struct node *node)
{
	return node->gc;
}

struct ring *node_ring(const struct node *node)
{
	xassert(node);
	return node->ring;
}

const struct witness *node_witness(const struct node *node)
{
	return node->witness;
}

struct dht *node_dht(struct node *node)
{
	xassert(node);
	return node->dht;
}

struct pubsub *node_pubsub(struct node *node)
{
	xassert(node);
	return node->pubsub;
}
