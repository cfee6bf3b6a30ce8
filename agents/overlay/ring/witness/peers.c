// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The witnesses of this node: members chosen at random and kept as long as they respond, so that
 * the nodes that know its latest generation are the ones it reports to after a restart.
 */
#include <overlay/ring/witness/witness_priv.h>

/* Wall clocks beyond the year 2500 or so are rejected, so that differences cannot overflow. */
#define WALL_MAX_US   (UINT64_MAX / 1000)
/* In a large grid, one witness is replaced once in this many rounds on average. */
#define ROTATE_ROUNDS 32

static struct witness_peer *peer_at(struct witness *w, const struct xos_addr *addr)
{
	for (struct witness_peer *p = w->peer; p < w->peer + WITNESS_PEERS; p++) {
		if (p->place.addr.port && xos_addr_eq(&p->place.addr, addr))
			return p;
	}
	return NULL;
}

/* A free slot, or else that of the witness that has been silent for longest. */
static struct witness_peer *slot_to_fill(struct witness *w)
{
	struct witness_peer *worst = w->peer;

	for (struct witness_peer *p = w->peer; p < w->peer + WITNESS_PEERS; p++) {
		if (!p->place.addr.port)
			return p;
		if (p->misses > worst->misses)
			worst = p;
	}
	return worst->misses >= WITNESS_MISSES_MAX ? worst : NULL;
}

/* Return: the slot; NULL if the address is this node's or a witness's, or no slot is available. */
struct witness_peer *witness_peer_add(struct witness *w, const struct xos_addr *addr)
{
	struct witness_peer *p = slot_to_fill(w);

	if (!p || !addr->port || xos_addr_eq(addr, &w->self.place.addr) || peer_at(w, addr))
		return NULL;
	w->replaced |= p->place.addr.port != 0;
	*p = (struct witness_peer){ .place.addr = *addr, .since_ns = env_now(w->env) };
	return p;
}

static void peer_report(struct witness *w, struct witness_peer *p)
{
	p->misses++;
	witness_request(w, &p->place.addr, (uint32_t)(p - w->peer), NULL);
}

/* A node that is known to be up, offered while this one urgently needs a response. */
void witness_peer_offer(struct witness *w, const struct xos_addr *addr)
{
	struct witness_peer *p = witness_peer_add(w, addr);

	if (p)
		peer_report(w, p);
}

static void peers_fill(struct witness *w)
{
	struct ring *ring = w->ring;
	bool isolated = true;
	uint32_t first;

	if (!slot_to_fill(w))
		return;
	for (const struct witness_peer *p = w->peer; p < w->peer + WITNESS_PEERS; p++)
		isolated &= !p->answered || p->misses >= WITNESS_MISSES_MAX;
	/* Seeds only as a last resort: all nodes have the same ones. */
	if (isolated && ring->cfg.seeds_n) {
		first = (uint32_t)env_random_below(w->env, ring->cfg.seeds_n);
		for (uint32_t i = 0; i < ring->cfg.seeds_n && i < WITNESS_PEERS / 2; i++)
			witness_peer_add(w, &ring->cfg.seeds[(first + i) % ring->cfg.seeds_n]);
	}
	first = members_known(ring) ? (uint32_t)env_random_below(w->env, members_known(ring)) : 0;
	for (uint32_t i = 0; i < members_known(ring) && slot_to_fill(w); i++)
		witness_peer_add(
			w, &members_record_at(ring, (first + i) % members_known(ring))->peer.addr);
}

bool witness_is_seed(const struct ring *ring, const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < ring->cfg.seeds_n; i++) {
		if (xos_addr_eq(&ring->cfg.seeds[i], addr))
			return true;
	}
	return false;
}

/* In a large grid, keep the seeds and the oldest members from being everyone's witnesses. */
static void peers_spread(struct witness *w)
{
	uint64_t slot;

	if (w->phase != WITNESS_RUNNING || w->stepped_ns ||
	    members_known(w->ring) <= 2 * WITNESS_PEERS)
		return;
	slot = env_random_below(w->env, (uint64_t)WITNESS_PEERS * ROTATE_ROUNDS);
	for (uint32_t i = 0; i < WITNESS_PEERS; i++) {
		if (i == slot || witness_is_seed(w->ring, &w->peer[i].place.addr))
			w->peer[i] = (struct witness_peer){ 0 };
	}
}

/* Begin a round. */
void witness_peers_report(struct witness *w)
{
	peers_spread(w);
	peers_fill(w);
	w->round_ns = env_now(w->env);
	w->round_open = true;
	for (struct witness_peer *p = w->peer; p < w->peer + WITNESS_PEERS; p++) {
		if (p->place.addr.port)
			peer_report(w, p);
	}
}

static void sample_take(struct witness *w, struct witness_peer *p, uint64_t sent_ns,
			uint64_t wall_us, uint64_t time_us, uint8_t rank)
{
	int64_t half_us = (int64_t)((env_now(w->env) - sent_ns) / 2000);

	if (wall_us > WALL_MAX_US || time_us > WALL_MAX_US || sent_ns < p->sample_ns)
		return;
	p->sample_ns = sent_ns;
	p->sample = (struct ring_clock_vote){
		.base_us = (int64_t)wall_us - (int64_t)(sent_ns / 1000) - half_us,
		.error_us = half_us,
		.correction_us = (int64_t)time_us - (int64_t)wall_us,
		.rank = rank,
	};
}

/* Return: false if the response does not count. */
bool witness_peer_answered(struct witness *w, struct witness_peer *p, const struct env_peer *from,
			   uint64_t sent_ns, const struct wire_ring_describe_answer *a)
{
	const struct wire_ring_place place = { .addr = from->addr,
					       .machine = a->report.self.place.machine };

	if (!p->place.addr.port || sent_ns < p->since_ns)
		return false;
	if (a->report.client) {
		*p = (struct witness_peer){ 0 };
		return false;
	}
	/* One slot for each node, also after it has moved or was reached under another address. */
	for (struct witness_peer *o = w->peer; o < w->peer + WITNESS_PEERS; o++) {
		if (o != p &&
		    (xos_id_eq(&o->id, &from->id) || xos_addr_eq(&o->place.addr, &from->addr)))
			*o = (struct witness_peer){ 0 };
	}
	w->dirty |= !xos_id_eq(&p->id, &from->id);
	p->id = from->id;
	p->misses = 0;
	p->answered = true;
	p->verdict = a->has_verdict ? a->verdict : WIRE_RING_VERDICT_UNKNOWN;
	sample_take(w, p, sent_ns, a->report.wall, a->report.time, a->report.rank);
	witness_place_get(&p->place, &place);
	return true;
}

/* Has every witness responded to the last report? */
bool witness_peers_answered(const struct witness *w)
{
	for (const struct witness_peer *p = w->peer; p < w->peer + WITNESS_PEERS; p++) {
		if (p->place.addr.port && p->misses)
			return false;
	}
	return true;
}
