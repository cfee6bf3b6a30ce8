// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The periodic queries for the member table. Each owner monitors the members that follow it in
 * rank, up to the next owner that does the same. Ranks are independent of position, so the nodes of
 * a failed rack or site are found by many monitors at once.
 */
#include <overlay/ring/members/members_priv.h>

#include <common/base/minmax.h>
#include <overlay/ring/members/locate.h>

/* Entries of the table for each of limits.members, and their upper limit. */
#define ENTRIES_PER_KNOWN 64ULL
#define ENTRIES_MAX	  65536
/* Unanswered queries in a row after which a member is down. */
#define PROBE_TRIES	  5
/* Members that are monitored in one round. */
#define MONITORED_MAX	  3
/* Rounds without a new member after which the table counts as filled. */
#define QUIET_ROUNDS	  4
/* Rounds between two queries of a member that is down, and between two searches for expired entries. */
#define DOWN_ROUNDS	  8
#define EXPIRE_ROUNDS	  64

/* A node that has lost all its successors would otherwise step backwards round the ring. */
static void successor_offer(struct ring *ring, const struct wire_ring_peer *owner)
{
	const struct member *next = members_successor(ring);
	struct ring_peer p;

	if (!next || !xos_id_eq(&next->peer.id, &owner->id))
		return;
	ring_peer_get(&p, owner);
	ring_offer(ring, &p, true);
}

static void probe_done(struct member_query *q, const struct wire_ring_describe_answer *a)
{
	struct ring *ring = q->call.ring;
	const struct member *m = members_by_id(ring, &q->peer.id);

	if (a && a->has_member && ring->state == RING_OWNER)
		successor_offer(ring, &a->member.peer);
	/* A member that has changed its state during the probe may have just started. */
	if (m && !members_alive(ring, m) && m->since_ns <= q->started_ns &&
	    xos_addr_eq(&m->peer.addr, &q->peer.addr))
		members_declare_down(ring, &q->peer.id);
}

/* If all queries are in flight, a later round catches up. Return: true if @peer is overdue. */
static bool probe(struct ring *ring, const struct env_peer *peer)
{
	struct member_query *all = ring->members->probe, *unused = NULL;

	if (xos_id_eq(&peer->id, &ring->hard.id) || xos_addr_eq(&peer->addr, &ring->cfg.addr))
		return false;
	for (struct member_query *q = all; q < all + MEMBERS_PROBES; q++) {
		if (!q->call.active)
			unused = q;
		else if (xos_id_eq(&q->peer.id, &peer->id))
			return q->tries < PROBE_TRIES - 1;
	}
	if (!unused)
		return false;
	*unused = (struct member_query){
		.peer = *peer, .request.has_members = true, .tries = PROBE_TRIES, .done = probe_done
	};
	member_query_start(ring, unused);
	return false;
}

/* Query those of another node's successors that the table lacks. */
void members_discover(struct ring *ring, const struct wire_ring_peer_list *peers)
{
	struct wire_ring_peer p;
	size_t pos = 0;

	while (!ring->members->count.full && wire_ring_peer_list_next(peers, &pos, &p)) {
		if (!members_by_id(ring, &p.id))
			probe(ring, &(struct env_peer){ p.id, p.addr });
	}
}

/* The ring's own maintenance finds the other nodes after a restart or a partition. */
static void check_successor(struct ring *ring)
{
	const struct ring_peer *p = &ring->near.succ[ring->members->rounds % ring->near.succ_n];
	const struct member *m = members_by_id(ring, &p->id);

	if (!m || m->state != MEMBER_OWNER || !members_alive(ring, m))
		probe(ring, &(struct env_peer){ p->id, p->addr });
}

static void find_successor(struct ring *ring)
{
	const struct member *m = members_successor(ring);

	if (m && (!ring->near.succ_n || !xos_id_eq(&ring->near.succ[0].id, &m->peer.id)))
		probe(ring, &m->peer);
}

static void monitor(struct ring *ring)
{
	struct ring_members *s = ring->members;
	const struct member_table *t = &s->table;
	uint64_t self = member_rank(&ring->hard.id);
	uint32_t first = member_table_seek(t, self + s->monitored + 1), probed = 0;

	for (uint32_t i = 0; i < t->n; i++) {
		const struct member *m = t->by_rank[(first + i) % t->n];

		if (m->rank == self)
			break;
		if (m->state == MEMBER_RETIRED ||
		    (m->state == MEMBER_DOWN && env_random_below(ring->env, DOWN_ROUNDS)))
			continue;
		if (!probe(ring, &m->peer) && m->state == MEMBER_OWNER && m->leased &&
		    members_alive(ring, m))
			break;
		s->monitored = m->rank - self;
		if (++probed == MONITORED_MAX)
			return;
	}
	s->monitored = 0;
}

static void gossip(struct ring *ring)
{
	struct env_peer peers[MEMBERS_PEERS_MAX];
	uint32_t n = members_peers(ring, peers);

	if (n)
		probe(ring, &peers[ring->members->rounds % n]);
	else if (ring->hard.grid && ring_known_pick(ring, peers))
		probe(ring, peers);
}

/* After a restart of the whole grid, no node has a table that the others could copy. */
static bool has_stopped_growing(const struct ring *ring)
{
	const struct member_table *t = &ring->members->table;
	bool isolated = t->n == 1 && ring->state == RING_OWNER && ring->hard.replicas > 1;

	return t->n && !isolated && !ring->members->pull.active &&
	       env_now(ring->env) - t->grown_ns >= QUIET_ROUNDS * ring->cfg.stabilize_ns;
}

void ring_members_tick(struct ring *ring)
{
	struct ring_members *s = ring->members;
	uint64_t now = env_now(ring->env);

	members_publish(ring);
	if (now < s->round_ns)
		return;
	s->round_ns = now + ring->cfg.stabilize_ns / 2;
	s->ready |= has_stopped_growing(ring);
	s->recent = s->recent * (MEMBERS_RECENT_ROUNDS - 1) / MEMBERS_RECENT_ROUNDS;
	if (++s->rounds % EXPIRE_ROUNDS == 0)
		member_table_expire(ring);
	gossip(ring);
	member_presence_tick(ring);
	level_tick(ring);
	if (ring->state != RING_OWNER)
		return;
	if (ring->near.succ_n)
		check_successor(ring);
	find_successor(ring);
	monitor(ring);
}

uint32_t members_max(const struct ring_config *cfg)
{
	return (uint32_t)min_u64(cfg->known_max * ENTRIES_PER_KNOWN, ENTRIES_MAX);
}

size_t ring_members_size(const struct ring_config *cfg)
{
	return sizeof(struct ring_members) + member_table_size(members_max(cfg)) +
	       member_records_size(cfg) + RING_WALKS_MAX * (sizeof(struct walk) + 16) + 32;
}

void ring_members_init(struct ring *ring, struct arena *arena)
{
	struct ring_members *s = arena_alloc(arena, sizeof(*s));

	ring->members = s;
	member_table_init(&s->table, arena, members_max(&ring->cfg));
	member_records_init(ring, arena);
	pool_init(&s->walks, arena, sizeof(struct walk), RING_WALKS_MAX);
	s->walks.zeroed = offsetof(struct walk, next);
	members_sync_init(ring);
}
