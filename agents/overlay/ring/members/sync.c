// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Anti-entropy of the member table: a node pulls the buckets in which a peer's table differs. In a
 * large grid most pulls cover only recent changes, so that their size does not depend on the table's.
 */
#include <overlay/ring/members/members_priv.h>

#include <common/base/be.h>
#include <common/base/minmax.h>

#define PULL_NS	       (3 * ENV_SEC)
/* Bytes of names, keys and summaries after which a response ends. */
#define RESPONSE_BYTES (64 * 1024UL)
#define ENTRIES_MAX    WIRE_MEMBERS_ENTRIES_ENTRIES_COUNT_MAX
/* A table up to this size is always pulled in full, and at once. */
#define SMALL_TABLE    32

/* The first other member from @rank on that gossips, or NULL. */
static const struct member *peer_from(const struct ring *ring, uint64_t rank)
{
	const struct member_table *t = &ring->members->table;
	uint32_t first = member_table_seek(t, rank);

	for (uint32_t i = 0; i < t->n; i++) {
		const struct member *m = t->by_rank[(first + i) % t->n];

		if (members_alive(ring, m) && !xos_id_eq(&m->peer.id, &ring->hard.id))
			return m;
	}
	return NULL;
}

/* The members at halving distances in rank. The set changes little under churn, so streams last. */
uint32_t members_peers(const struct ring *ring, struct env_peer out[MEMBERS_PEERS_MAX])
{
	uint64_t self = member_rank(&ring->hard.id);
	const struct member *nearest = peer_from(ring, self), *last = NULL;
	uint32_t n = 0;

	if (!nearest)
		return 0;
	for (uint64_t distance = 1ULL << 63;
	     distance > nearest->rank - self && n < MEMBERS_PEERS_MAX - 1; distance /= 2) {
		const struct member *m = peer_from(ring, self + distance);

		if (m != last && m != nearest)
			out[n++] = m->peer;
		last = m;
	}
	out[n++] = nearest->peer;
	return n;
}

/* Store a change that this node has made, and send it to its gossip peers. */
void members_spread(struct ring *ring, const struct wire_members_entry *e)
{
	struct wire_members_entry stored;
	struct wire_members_entries m = { .grid = ring->members->table.grid,
					  .entries = { .v = &stored, .n = 1 } };
	struct env_peer peers[MEMBERS_PEERS_MAX];

	if (!member_table_merge(ring, e))
		return;
	stored = member_entry(members_by_id(ring, &e->member.peer.id));
	for (uint32_t n = members_peers(ring, peers); n--;)
		ring_link_send(ring->link, &wire_members_entries_msg, &m, &peers[n], true);
}

/* The hash of bucket @i if there were only 2^@bits of them. */
static uint32_t bucket_hash(const struct member_table *t, uint32_t bits, uint32_t i)
{
	uint32_t width = MEMBERS_BUCKETS >> bits, hash = 0;

	for (uint32_t k = i * width; k < (i + 1) * width; k++)
		hash ^= t->bucket[k];
	return hash;
}

static void pull_send(struct ring *ring, const struct env_peer *to, uint64_t from)
{
	const struct ring_members *s = ring->members;
	const struct member_table *t = &s->table;
	struct wire_members_pull m = { .grid = t->grid, .from = from, .recent = s->pull_recent };
	uint32_t buckets = min_u64(2ULL * t->n, m.recent ? 4ULL * s->recent : UINT32_MAX);
	uint8_t hashes[4 * MEMBERS_BUCKETS];
	uint32_t bits = 3;

	while (bits < MEMBERS_BUCKET_BITS && 1U << bits < buckets)
		bits++;
	for (size_t i = 0; i < 1U << bits; i++)
		be32_store(hashes + 4 * i, bucket_hash(t, bits, i));
	m.buckets = bytes_of(hashes, 4U << bits);
	m.query_id = ring_call_start(&ring->members->pull, WIRE_MEMBERS_ENTRIES, PULL_NS);
	ring->members->count.pulls++;
	if (ring_link_send(ring->link, &wire_members_pull_msg, &m, to, true))
		ring_call_stop(&ring->members->pull);
}

static void pulled(struct ring_call *call, const struct env_peer *from, const void *answer)
{
	const struct wire_members_entries *a = answer;

	if (a && a->has_next)
		pull_send(call->ring, from, a->next);
	else if (a && a->ready)
		call->ring->members->ready = true;
}

uint64_t ring_members_digest(const struct ring *ring)
{
	return ring->members->table.digest;
}

/* A member of @grid has sent the digest of its table. */
void ring_members_compare(struct ring *ring, const struct env_peer *from, uint64_t grid,
			  uint64_t digest)
{
	struct ring_members *s = ring->members;
	bool large = s->table.n > SMALL_TABLE;
	uint64_t now = env_now(ring->env);

	if (!grid || grid != s->table.grid || !digest || xos_id_eq(&from->id, &ring->hard.id))
		return;
	if (digest == s->table.digest || s->pull.active || (large && now < s->pull_ns))
		return;
	s->pull_ns = now + ring->cfg.stabilize_ns * 3 / 4;
	s->pull_recent = large && s->ready && s->rounds < s->full_pull_round;
	if (!s->pull_recent)
		s->full_pull_round = s->rounds + MEMBERS_RECENT_ROUNDS;
	pull_send(ring, from, 0);
}

static void pull_serve(struct ring *ring, const struct env_peer *from,
		       const struct wire_members_pull *q)
{
	const struct member_table *t = &ring->members->table;
	struct wire_members_entry entries[ENTRIES_MAX];
	struct wire_members_entries a = { .grid = t->grid,
					  .query_id = q->query_id,
					  .has_query_id = true,
					  .entries.v = entries,
					  .ready = ring->members->ready };
	uint32_t bits = (uint32_t)__builtin_ctzl(q->buckets.len / 4), shift = 64 - bits;
	size_t bytes = 0;

	for (uint64_t b = q->from >> shift; b < 1U << bits && !a.has_next; b++) {
		if (bucket_hash(t, bits, b) == be32_load(q->buckets.data + 4 * b))
			continue;
		for (uint32_t i = member_table_seek(t, b << shift > q->from ? b << shift : q->from);
		     i < t->n && t->by_rank[i]->rank >> shift == b; i++) {
			if (q->recent && t->by_rank[i]->recent_until <= ring->members->rounds)
				continue;
			a.next = t->by_rank[i]->rank;
			a.has_next = a.entries.n == ENTRIES_MAX || bytes >= RESPONSE_BYTES;
			if (a.has_next)
				break;
			entries[a.entries.n++] = member_entry(t->by_rank[i]);
			bytes += t->by_rank[i]->offset[MEMBER_FIELDS];
		}
	}
	ring_link_send(ring->link, &wire_members_entries_msg, &a, from, true);
}

static void entries_merge(struct ring *ring, const struct env_peer *from,
			  const struct wire_members_entries *m)
{
	struct wire_members_entry e;
	size_t pos = 0;

	while (wire_members_entry_list_next(&m->entries, &pos, &e)) {
		if (!member_table_merge(ring, &e) ||
		    !xos_addr_eq(&e.member.peer.addr, &ring->cfg.addr))
			continue;
		/* A machine that was reinstalled has a new identity at its old address. */
		members_retire(ring, &e.member.peer.id);
	}
	members_publish(ring);
	if (m->has_query_id)
		ring_call_answer(ring, m->query_id, WIRE_MEMBERS_ENTRIES, from, m);
}

bool ring_members_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	uint64_t grid = ring->members->table.grid;
	struct wire_members_entries entries;
	struct wire_members_pull pull;

	switch (h->type) {
	case WIRE_RING_DESCRIBE_ANSWER:
		member_query_recv(ring, from, h);
		return true;
	case WIRE_MEMBERS_PULL:
		if (wire_members_pull_body_decode(h, &pull) || pull.buckets.len < 8 ||
		    pull.buckets.len & (pull.buckets.len - 1))
			ring->count.strange++;
		else if (ring_grid_ok(ring, pull.grid) && pull.grid == grid)
			pull_serve(ring, from, &pull);
		return true;
	case WIRE_MEMBERS_ENTRIES:
		if (wire_members_entries_body_decode(h, &entries))
			ring->count.strange++;
		else if (ring_grid_ok(ring, entries.grid) && grid && entries.grid == grid)
			entries_merge(ring, from, &entries);
		return true;
	default:
		return false;
	}
}

void members_sync_init(struct ring *ring)
{
	ring_call_init(&ring->members->pull, ring, pulled, NULL);
}
