// SPDX-License-Identifier: GPL-2.0-or-later
/* What a basis contains does not matter: every copy that extends an arc replaces the local records. */
#include <overlay/ring/ring_priv.h>

/* Time after the last incoming transfer for load balancing to return the rest of the range. */
#define LINGER_NS (60 * ENV_SEC)

const struct ring_arc *ring_basis(const struct ring *ring)
{
	return ring->basis.kept ? &ring->basis.range : NULL;
}

/* Extend @a to include the basis, if the two overlap. */
static void basis_include(const struct ring *ring, struct ring_arc *a)
{
	const struct ring_arc *b = ring_basis(ring);
	struct ring_arc both;

	if (!b || a->class != b->class || !ring_arc_cut(a, b, &both))
		return;
	if (ring_arc_has(b, ring_key_bytes(&a->start)))
		a->start = b->start;
	if (!a->open && ring_arc_has(b, ring_key_bytes(&a->end))) {
		a->open = b->open;
		a->end = b->end;
	}
}

void ring_basis_keep(struct ring *ring, const struct ring_arc *range)
{
	struct ring_arc all = *range;

	basis_include(ring, &all);
	ring->basis = (struct ring_basis){ .kept = true, .range = all };
	ring->misc_dirty = true;
}

bool ring_basis_spared(const struct ring *ring, struct ring_arc *out)
{
	*out = ring->hard.has_arc ? ring->hard.arc : ring->basis.range;
	basis_include(ring, out);
	return ring->hard.has_arc || ring->basis.kept;
}

void ring_basis_tick(struct ring *ring)
{
	struct ring_basis *b = &ring->basis;
	uint64_t now = env_now(ring->env);
	struct ring_arc spared;

	if (!b->kept)
		return;
	/* A purge would also delete the items that are arriving. */
	if (!b->until_ns || (!MUTANT(copy_basis_expires_in_transfer) &&
			     (ring->take.phase != TAKE_NONE || ring->hard.has_taken ||
			      ring->claim.phase != CLAIM_NONE))) {
		b->until_ns = now + LINGER_NS;
		return;
	}
	ring_basis_spared(ring, &spared);
	if (now < b->until_ns && !ring_arc_same(&spared, &ring->hard.arc))
		return;
	b->kept = false;
	ring->misc_dirty = true;
	ring_purge_start(ring, NULL);
}

/* The size of the local items in @a; 0 if they are unreadable. */
static uint64_t range_size(struct ring *ring, const struct ring_arc *a)
{
	uint8_t from[PAGE_KEY_MAX], to[PAGE_KEY_MAX];
	uint64_t size;

	zones_load(ring->store);
	if (zones_weigh(ring->store, page_key(a->class, ring_key_bytes(&a->start), from),
			ring_items_end(a, to), &size))
		return 0;
	return size;
}

uint64_t ring_basis_size(struct ring *ring)
{
	struct ring_arc spared;
	uint64_t size = ring->basis.kept && ring_basis_spared(ring, &spared) ?
				range_size(ring, &spared) :
				0;

	return size - min_u64(size, ring_arc_size(ring));
}

void ring_basis_consider(struct ring *ring, const struct ring_member *m)
{
	struct ring_basis *b = &ring->basis;
	struct ring_arc both;
	uint64_t size;

	if (!b->kept || m->arc.class != b->range.class || !ring_arc_cut(&b->range, &m->arc, &both))
		return;
	size = range_size(ring, &both);
	if (size > b->shared) {
		b->shared = size;
		b->source = (struct env_peer){ .id = m->id, .addr = m->addr };
	}
}

void ring_basis_source(const struct ring *ring, uint8_t class, struct env_peer *source)
{
	const struct ring_basis *b = &ring->basis;

	if (b->kept && b->shared && b->range.class == class)
		*source = b->source;
}

bool ring_basis_part(struct ring *ring, const struct ring_arc *basis, struct ring_arc *out)
{
	const struct ring_arc *mine = &ring->hard.arc;
	struct ring_arc lower, upper = *mine;

	if (basis->class != mine->class || !ring_arc_cut(mine, basis, &lower) ||
	    ring_arc_same(&lower, mine))
		return false;
	upper.start = lower.start;
	lower.start = mine->start;
	/* The rest must be one range, so a basis in the middle goes with the smaller side. */
	if (ring_arc_same(&upper, mine) ||
	    (!ring_arc_same(&lower, mine) && range_size(ring, &lower) < range_size(ring, &upper)))
		*out = lower;
	else
		*out = upper;
	return true;
}
