// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The steps of a takeover that need no agreement: the node narrows the range to what fits on its
 * disk, and copies that into its basis. The owner still counts, and its return ends the copy.
 */
#include <overlay/ring/ring_priv.h>

/* The bytes of the next slice: three quarters of the free space. A basis counts as free. */
uint64_t claim_budget(struct ring *ring)
{
	uint64_t size = ring_arc_size(ring), basis = ring_basis_size(ring);
	struct ring_disk d = ring->disk;

	if (!d.capacity || MUTANT(takeover_ignores_space))
		return UINT64_MAX;
	if (!ring->hard.has_arc)
		return space_below(&(struct ring_disk){ .capacity = d.capacity }, SPACE_SHORT);
	if (basis)
		d.used = space_scale(d.used, size, size + basis);
	return space_below(&d, SPACE_PLANNED) ? (d.capacity - d.used) / 4 * 3 : 0;
}

/* At a source: narrow @part to its first @limit bytes. Return: its bytes. */
uint64_t claim_measure_serve(struct ring *ring, struct ring_arc *part, uint64_t limit)
{
	uint64_t all = ring_arc_size(ring);
	uint64_t from = ring_arc_rank(ring, ring_key_bytes(&part->start));
	uint64_t to = part->open ? all : ring_arc_rank(ring, ring_key_bytes(&part->end));
	uint64_t bytes = usage_bytes_of(ring, to - min_u64(from, to));
	struct ring_key cut;

	if (bytes <= limit ||
	    !ring_arc_cut_at(ring, from + usage_size_of(ring, limit) + 1, true, &cut) ||
	    !ring_arc_has(part, ring_key_bytes(&cut)))
		return bytes;
	part->open = false;
	part->end = cut;
	return limit;
}

void claim_measured(struct ring_pass *p, const struct wire_ring_fetch_answer *a)
{
	struct claim_measure *m = &p->cover->ring->claim.measure;

	if (a->status != WIRE_RING_STATUS_OK ||
	    (a->has_next && bytes_cmp(a->next, ring_key_bytes(&p->at)) <= 0)) {
		ring_pass_end(p, false);
		return;
	}
	m->bytes += min_u64(a->bytes, m->limit - m->bytes);
	ring_key_set(&p->next, a->has_next ? a->next : bytes_of(NULL, 0));
	if (m->bytes == m->limit && a->has_next && ring_arc_has(&p->cover->arc, a->next))
		m->cut = p->next;
	ring_pass_on(p, !a->has_next || m->cut.len, &p->next);
}

static void measure_start(struct ring *ring, uint8_t source, uint64_t limit)
{
	struct ring_claim *c = &ring->claim;

	claim_enter(ring, CLAIM_MEASURE);
	c->measure = (struct claim_measure){ .source = source, .limit = limit };
	ring_cover_start(&c->cover, COVER_FETCH, &c->arc, 1U << source);
}

static void basis_start(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;
	const struct ring_arc sum = claim_sum(ring);

	claim_enter(ring, CLAIM_BASIS);
	env_log(ring->env, ENV_INFO, ENV_SUB_OVERLAY,
		"copying the keys of a failed node in class %u", c->arc.class);
	ring_basis_keep(ring, &sum);
	c->attempt = env_random(ring->env) | 1;
	ring_cover_start(&c->cover, COVER_FETCH, &c->arc, ring_classes_beside(ring, &c->arc));
}

/* The slice must adjoin the node's arc. A pass goes forward, so the last slice takes two. */
static bool takes_last_slice(const struct ring *ring)
{
	return ring->hard.has_arc && bytes_cmp(ring_key_bytes(&ring->claim.arc.start),
					       ring_key_bytes(&ring->hard.arc.start)) < 0;
}

static void measure_done(struct ring *ring, uint64_t budget)
{
	struct ring_claim *c = &ring->claim;
	const struct claim_measure *m = &c->measure;

	if (m->limit == UINT64_MAX && m->bytes > budget) {
		measure_start(ring, m->source, m->bytes - budget);
		return;
	}
	if (m->cut.len && takes_last_slice(ring)) {
		c->arc.start = m->cut;
	} else if (m->cut.len) {
		c->arc.open = false;
		c->arc.end = m->cut;
	}
	basis_start(ring);
}

/* The request of a phase has ended. Return: 0 the next one runs, 1 the basis is complete, or -1. */
int claim_prepare(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;
	uint32_t agreed = ring_cover_agreed(&c->cover);
	uint64_t budget = claim_budget(ring);

	xassert(!c->own && !c->arc.epoch);
	if (c->phase == CLAIM_BASIS)
		return agreed ? 1 : -1;
	if (!agreed || !budget)
		return -1;
	if (c->phase == CLAIM_MEASURE)
		measure_done(ring, budget);
	else if (budget == UINT64_MAX)
		basis_start(ring);
	else
		measure_start(ring, (uint8_t)__builtin_ctz(agreed),
			      takes_last_slice(ring) ? UINT64_MAX : budget);
	return 0;
}
