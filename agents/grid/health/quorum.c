// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * An idle node reads one key of its own range each second. When that read is late, it reads
 * ranges of other members too: the loss of one range is no reason to send all clients away.
 */
#include "probes.h"

#include <common/base/minmax.h>
#include <common/daemon/health.h>
#include <common/daemon/probe/padding.h>
#include <kv/api/node_txn.h>

#define PERIOD_TICKS	PROBE_TICKS(ENV_SEC)
#define OTHER_RANGES	8
#define PATIENCE_MIN_NS (4 * ENV_SEC)
/* The other ranges are read in the second half of that time, and at least for this long. */
#define OTHER_RANGES_NS (3 * ENV_SEC)
/* The first read on a new connection can succeed without padding. */
#define RECOVERY_READS	3
/* With this much input in a tick, a probe is queued behind data rather than lost. */
#define BUSY_BYTES	((uint64_t)64 * 1024)
#define KEY_SUFFIX	"\0\0probe"
#define KEY_SUFFIX_LEN	(sizeof(KEY_SUFFIX) - 1)

struct bytes probe_key(struct probe_read *r, const struct ring_arc *arc)
{
	size_t len = arc ? arc->start.len : 0;
	size_t suffix = min_u64(KEY_SUFFIX_LEN, sizeof(r->key) - len);

	if (len)
		memcpy(r->key, arc->start.b, len);
	memcpy(r->key + len, KEY_SUFFIX, suffix);
	return bytes_of(r->key, len + suffix);
}

/* Longer than a lease, for which a failover can interrupt requests. */
static uint64_t patience_ns(const struct quorum_probe *q)
{
	uint64_t ns = q->all->config->lease_ns + ENV_SEC;

	return ns > PATIENCE_MIN_NS ? ns : PATIENCE_MIN_NS;
}

static void pad_streams(struct quorum_probe *q, struct bytes key)
{
	struct env *env = env_uv_env(q->all->env);
	struct node *node = q->all->node;

	if (!q->failing && env_now(env) - q->padded_ns < PADDING_PERIOD_NS)
		return;
	q->padded_ns = env_now(env);
	for (uint8_t i = 0; i < ring_replicas(node_ring(node)); i++) {
		const struct env_peer *owner = dht_owner_find(node_dht(node), i, key, NULL);

		if (owner && !xos_id_eq(&owner->id, node_id(node)))
			padding_send(env, owner);
	}
}

static void read_done(struct dht_op *op);

static void read_start(struct quorum_probe *q, struct dht_op *op, struct bytes key, bool reserved)
{
	pad_streams(q, key);
	*op = (struct dht_op){ .done = read_done,
			       .ctx = q,
			       .kind = DHT_GET,
			       .key = key,
			       .own = reserved,
			       .brief = true,
			       .timeout_ns = QUORUM_READS * PROBE_TICK_NS };
	if (reserved)
		op->timeout_ns = patience_ns(q);
	q->all->count->probes++;
	dht_op_start(node_dht(q->all->node), op);
}

static void read_done(struct dht_op *op)
{
	struct quorum_probe *q = op->ctx;

	if (!probe_read_succeeded(op)) {
		q->all->count->probes_failed++;
		return;
	}
	q->silent = 0;
	if (!q->failing)
		return;
	/* Only reads that start after this one count as further successes. */
	quorum_probe_stop(q);
	if (++q->successes < RECOVERY_READS) {
		read_start(q, op, op->key, true);
		return;
	}
	q->failing = false;
	health_clear(HEALTH_requests_failing, "requests through this node succeed again");
}

/* The member that is up and is the nearest in the order of hashes, at @distance from this node or more. */
static const struct roster_member *member_from(const struct quorum_probe *q, uint64_t *distance)
{
	const struct roster *roster = q->all->roster;
	uint64_t self = roster_hash(node_id(q->all->node)), least = *distance;
	const struct roster_member *found = NULL;

	for (uint32_t i = 0; i < roster->n; i++) {
		const struct roster_member *m = roster->members[i];
		uint64_t d = roster_hash(&m->ring.id) - self;

		/* The arcs of absent members are out of date, or unknown. */
		if (m->state == PRESENCE_UP && d >= least && (!found || d < *distance)) {
			found = m;
			*distance = d;
		}
	}
	return found;
}

/*
 * Each node cycles through the ranges of its own few members, which stay the same when others come
 * and go. An overloaded grid thus gets neither ever more connections nor all probes at one member.
 */
static const struct ring_arc *other_range(struct quorum_probe *q)
{
	const struct roster_member *m = q->next++ % OTHER_RANGES ? member_from(q, &q->distance) :
								   NULL;

	if (!m) {
		q->distance = 1;
		m = member_from(q, &q->distance);
	}
	q->distance++;
	return m ? &m->ring.arc : NULL;
}

static void read_next(struct quorum_probe *q)
{
	uint64_t own_ns = min_u64(patience_ns(q) / 2, patience_ns(q) - OTHER_RANGES_NS);
	const struct ring_arc *arc = dht_arc(node_dht(q->all->node));
	struct probe_read *r = q->reads;

	while (r < q->reads + QUORUM_READS && r->op.state)
		r++;
	if (r == q->reads + QUORUM_READS)
		return;
	if (!arc || q->silent > PROBE_TICKS(own_ns))
		arc = other_range(q) ?: arc;
	read_start(q, &r->op, probe_key(r, arc), r == q->reads);
}

/* Under load a probe may wait for long, but the clients' requests show that the node serves. */
static bool clients_progress(struct quorum_probe *q)
{
	uint64_t completed = txns_counters(node_txns(q->all->node))->committed +
			     dht_counters(node_dht(q->all->node))->grouped_reads;
	uint64_t received = env_uv_counters(q->all->env)->bytes_in;
	bool progress = completed != q->completed || received - q->received >= BUSY_BYTES;

	q->completed = completed;
	q->received = received;
	return progress;
}

static void report(struct quorum_probe *q)
{
	q->failing = true;
	q->successes = 0;
	health_report(HEALTH_requests_failing, HEALTH_CRITICAL,
		      "requests for keys and topics fail on this node; %s",
		      node_leased(q->all->node) ?
			      "heartbeats arrive, so check the MTU and the firewall for TCP" :
			      "it reaches no majority of the replicas, so check the network and "
			      "the other nodes. If they are lost, see \"xosctl recover help\"");
}

static bool is_member(const struct probe_targets *all)
{
	struct ring_view view;

	node_view(all->node, &view);
	return view.complete && (view.state == RING_OWNER || view.state == RING_LEFT);
}

void quorum_probe_tick(struct quorum_probe *q)
{
	uint64_t now = env_now(env_uv_env(q->all->env));

	q->active = q->active || is_member(q->all);
	if (!q->active)
		return;
	if (clients_progress(q) && !q->failing)
		q->silent = 0;
	if (++q->silent >= PERIOD_TICKS || now - q->padded_ns >= PADDING_PERIOD_NS)
		read_next(q);
	if (q->silent >= PROBE_TICKS(patience_ns(q)))
		report(q);
}

void quorum_probe_stop(struct quorum_probe *q)
{
	for (struct probe_read *r = q->reads; r < q->reads + QUORUM_READS; r++) {
		if (r->op.state)
			dht_op_stop(node_dht(q->all->node), &r->op);
	}
}
