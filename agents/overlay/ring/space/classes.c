// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/space/classes.h>

#include <overlay/ring/placement/placement_priv.h>

/* A class has less while it is rebuilt and more during a transfer, so the median counts. */
static uint64_t median_used(const uint64_t used[RING_CLASSES_MAX])
{
	uint64_t sorted[RING_CLASSES_MAX] = { 0 };
	uint32_t n = 0, at;

	for (int c = 0; c < RING_CLASSES_MAX; c++) {
		if (!used[c])
			continue;
		for (at = n++; at && sorted[at - 1] > used[c]; at--)
			sorted[at] = sorted[at - 1];
		sorted[at] = used[c];
	}
	return sorted[n / 2];
}

struct class_space class_space_get(const struct ring *ring)
{
	const struct member *smallest[RING_CLASSES_MAX] = { NULL };
	uint64_t used[RING_CLASSES_MAX] = { 0 };
	struct class_space space = { 0 };

	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *m = members_at(ring, i);

		if (m->state == MEMBER_JOINING || placement_member_lost(ring, m))
			continue;
		if (!m->disk.capacity)
			return (struct class_space){ 0 };
		space.capacity[m->class] += m->disk.capacity;
		used[m->class] += m->disk.used;
		if (!smallest[m->class] || m->disk.capacity < smallest[m->class]->disk.capacity)
			smallest[m->class] = m;
	}
	for (int c = 0; c < ring->hard.replicas; c++) {
		if (smallest[c] &&
		    (!space.limit || space.capacity[c] < space.capacity[space.limit->class]))
			space.limit = smallest[c];
	}
	space.known = space.limit;
	space.data = median_used(used);
	return space;
}

uint64_t class_space_needed(const struct class_space *space)
{
	return space->data / SPACE_PLANNED * SPACE_MARKS;
}
