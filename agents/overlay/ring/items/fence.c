// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/items/fence.h>

#include <overlay/ring/quorum.h>
#include <overlay/ring/ring_priv.h>

/* The entry of the epoch map for @key. */
static struct ring_arc map_entry(const struct ring_map *m, uint8_t class, struct bytes key)
{
	struct ring_arc entry = { .class = class, .open = true };

	for (const struct ring_seg *s = m->seg; s < m->seg + m->n && entry.open; s++) {
		if (s->class != class)
			continue;
		if (bytes_cmp(ring_key_bytes(&s->start), key) <= 0) {
			entry.start = s->start;
			entry.epoch = s->epoch;
		} else {
			entry.end = s->start;
			entry.open = false;
		}
	}
	return entry;
}

/* The entry for a probe has no epoch. */
static bool promise_binds(const struct ring *ring, const struct ring_lease *l)
{
	return l->arc.epoch && l->until_ns > env_now(ring->env) &&
	       !(l->claim && MUTANT(fence_stops_takeover));
}

static bool lease_valid(const struct ring *ring, const struct ring_lease *l)
{
	return ring_lease_counts(ring, l) && l->until_ns > env_now(ring->env);
}

static const struct ring_lease *lease_at(const struct ring *ring, const struct ring_leases *t,
					 uint8_t class, struct bytes key)
{
	for (const struct ring_lease *l = t->v; l < t->v + t->n; l++) {
		if (l->class == class && ring_arc_has(&l->arc, key) &&
		    (t == &ring->lease.held ? lease_valid(ring, l) : promise_binds(ring, l)))
			return l;
	}
	return NULL;
}

/* Does @class meet @presence at @key? @extent: keys around it for which the same reason applies. */
static bool present_at(const struct ring *ring, uint8_t class, struct bytes key, uint32_t presence,
		       struct ring_arc *extent)
{
	const struct ring_lease *l = NULL;

	if (ring->state != RING_OWNER || class == ring->hard.arc.class)
		return false;
	if (presence & RING_GRANTS)
		l = lease_at(ring, &ring->lease.held, class, key);
	if (!l && presence & RING_HOLDS)
		l = lease_at(ring, &ring->grantor.given, class, key);
	*extent = l ? l->arc : map_entry(&ring->map, class, key);
	return l || (presence & RING_FENCED && ring_is_fence(extent->epoch));
}

uint32_t ring_classes_at(const struct ring *ring, struct bytes key, uint32_t presence)
{
	struct ring_arc extent;
	uint32_t classes = 0;

	for (uint8_t c = 0; c < ring->hard.replicas; c++)
		classes |= (uint32_t)present_at(ring, c, key, presence, &extent) << c;
	return classes;
}

static bool present_in_arc(const struct ring *ring, uint8_t class, uint32_t presence)
{
	struct ring_arc rest = ring->hard.arc, extent;

	while (present_at(ring, class, ring_key_bytes(&rest.start), presence, &extent)) {
		if (!ring_arc_after(&rest, &extent))
			return true;
	}
	return false;
}

uint32_t ring_classes_present(const struct ring *ring, uint32_t presence)
{
	uint32_t classes = 0;

	for (uint8_t c = 0; c < ring->hard.replicas; c++)
		classes |= (uint32_t)present_in_arc(ring, c, presence) << c;
	return classes;
}

uint32_t ring_classes_fenced(const struct ring *ring)
{
	struct bytes at = ring_key_bytes(&ring->hard.arc.start);
	uint32_t classes = 0;

	do
		classes |= ring_classes_at(ring, at, RING_FENCED);
	while (ring_map_next(&ring->map, -1, at, &at) && ring_arc_has(&ring->hard.arc, at));
	return classes;
}

/* Narrow @range to the side of @other on which @key lies. Return: false if @other contains @key. */
static bool range_avoid(struct ring_arc *range, struct bytes key, const struct ring_arc *other)
{
	struct ring_arc both;

	if (!ring_arc_cut(range, other, &both))
		return true;
	if (ring_arc_has(&both, key))
		return false;
	if (bytes_cmp(key, ring_key_bytes(&both.start)) < 0) {
		range->open = false;
		range->end = both.start;
	} else {
		range->start = both.end;
	}
	return true;
}

bool ring_silent_range(const struct ring *ring, uint8_t class, struct ring_arc *range)
{
	const struct ring_leases *given = &ring->grantor.given;
	const struct ring_lease *l;

	while ((l = lease_at(ring, given, class, ring_key_bytes(&range->start)))) {
		if (!ring_arc_after(range, &l->arc))
			return false;
	}
	for (l = given->v; l < given->v + given->n; l++) {
		if (l->class == class && promise_binds(ring, l))
			range_avoid(range, ring_key_bytes(&range->start), &l->arc);
	}
	return true;
}

static bool majority_remains(const struct ring *ring, uint32_t classes)
{
	return !(classes >> ring->hard.replicas) && !(classes >> ring->hard.arc.class & 1) &&
	       ring->hard.replicas - ring_bits(classes) >= quorum_majority(ring->hard.replicas);
}

bool ring_fence_range(const struct ring *ring, uint32_t classes, struct bytes key,
		      struct ring_arc *out)
{
	const struct ring_leases *given = &ring->grantor.given;

	*out = ring->hard.arc;
	/* The repair of a lost range may need the dead owner. */
	if (ring->state != RING_OWNER || !ring_arc_has(out, key) || ring->repair.status.lost.n ||
	    !majority_remains(ring, classes) || env_now(ring->env) < ring->grantor.claims_ns)
		return false;
	for (uint8_t c = 0; c < ring->hard.replicas; c++) {
		struct ring_arc so_far = *out, extent = *out;

		if (classes >> c & 1)
			extent = map_entry(&ring->map, c, key);
		else if (c != out->class && !present_at(ring, c, key, RING_GRANTS, &extent))
			return false;
		if (!extent.epoch || !ring_arc_cut(&so_far, &extent, out))
			return false;
	}
	/* A new epoch would also restart the copy of a takeover in any other class. */
	for (const struct ring_lease *l = given->v; l < given->v + given->n; l++) {
		if ((classes >> l->class & 1 || l->claim) && promise_binds(ring, l) &&
		    !range_avoid(out, key, &l->arc))
			return false;
	}
	return true;
}

int ring_fence_record(struct ring *ring, uint32_t classes, const struct ring_arc *range)
{
	for (uint8_t c = 0; c < ring->hard.replicas; c++) {
		uint64_t epoch = ring_map_get(&ring->map, c, ring_key_bytes(&range->start));

		if (!(classes >> c & 1) || ring_is_fence(epoch))
			continue;
		if (ring_map_note(&ring->map, c, range, ring_fence_of(epoch)) < 0) {
			ring->count.lease_room++;
			return -ENOBUFS;
		}
		env_log(ring->env, ENV_WARN, ENV_SUB_OVERLAY,
			"fencing the replica in class %u, which is down, "
			"to collect deleted keys without it",
			c);
		ring_map_changed(ring);
	}
	ring_save_misc(ring);
	return 0;
}

bool ring_fence_holds(const struct ring *ring, uint32_t classes, const struct ring_arc *range)
{
	const struct ring_leases *given = &ring->grantor.given;
	struct ring_arc both;

	if (classes & ~ring_classes_at(ring, ring_key_bytes(&range->start), RING_FENCED) &&
	    !MUTANT(fence_not_checked))
		return false;
	/* The fence may come from another node's map, and an earlier owner or run may have promised. */
	if (env_now(ring->env) < ring->grantor.claims_ns && !MUTANT(fence_no_wait_after_restart))
		return false;
	for (const struct ring_lease *l = given->v; l < given->v + given->n; l++) {
		if (classes >> l->class & 1 && promise_binds(ring, l) &&
		    ring_arc_cut(&l->arc, range, &both) && !MUTANT(fence_over_lease))
			return false;
	}
	return majority_remains(ring, classes) && ring->history.synced == ring->history.ver &&
	       (ring->map_synced == ring->map_ver || MUTANT(fence_unsynced));
}

/* An owner cannot resume with a node that counts its fence as confirmed, so that needs no seal. */
bool ring_seal_needed(const struct ring *ring, uint32_t classes, const struct ring_arc *range)
{
	uint64_t confirmed;

	for (uint8_t c = 0; c < ring->hard.replicas; c++) {
		const struct ring_arc fence = ring_map_first(&ring->map, c, range);

		ring_map_range(ring_history_confirmed(ring), c, range, &confirmed);
		if (classes >> c & 1 &&
		    max_u64(confirmed, ring_history_sealed(ring, &fence)) < fence.epoch)
			return true;
	}
	return false;
}

void ring_seal(struct ring *ring, uint32_t classes, const struct ring_arc *range)
{
	for (uint8_t c = 0; c < ring->hard.replicas; c++) {
		const struct ring_arc fence = ring_map_first(&ring->map, c, range);

		if (classes >> c & 1) {
			xassert(ring_is_fence(fence.epoch) && ring_arc_same(&fence, range));
			ring_history_seal(ring, &fence);
		}
	}
	ring_save_misc(ring);
}

bool ring_superseded(const struct ring *ring)
{
	return ring->state == RING_OWNER && ring->claim.phase < CLAIM_COPY && !ring_leased(ring) &&
	       ring->lease.passed_ns &&
	       env_now(ring->env) - ring->lease.passed_ns < ring->cfg.lease_ns;
}
