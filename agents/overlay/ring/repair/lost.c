// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/repair/lost.h>

#include <overlay/ring/epochs.h>

static int key_cmp(const struct ring_key *a, const struct ring_key *b)
{
	return bytes_cmp(ring_key_bytes(a), ring_key_bytes(b));
}

static void entry_insert(struct ring_lost *set, uint32_t i, const struct ring_arc *range)
{
	xassert(set->n <= RING_LOST_MAX);
	memmove(&set->v[i + 1], &set->v[i], (set->n++ - i) * sizeof(*range));
	set->v[i] = *range;
}

static void entry_delete(struct ring_lost *set, uint32_t i)
{
	memmove(&set->v[i], &set->v[i + 1], (--set->n - i) * sizeof(*set->v));
}

static bool ends_after(const struct ring_arc *a, const struct ring_arc *b)
{
	return !b->open && (a->open || key_cmp(&a->end, &b->end) > 0);
}

static void join_next(struct ring_lost *set, uint32_t i)
{
	if (ends_after(&set->v[i + 1], &set->v[i])) {
		set->v[i].open = set->v[i + 1].open;
		set->v[i].end = set->v[i + 1].end;
	}
	entry_delete(set, i + 1);
}

/* The longer the common prefix of its boundaries, the fewer keys the gap after range @i has. */
static uint32_t gap_prefix(const struct ring_lost *set, uint32_t i)
{
	const struct ring_key *a = &set->v[i].end, *b = &set->v[i + 1].start;
	uint32_t len = 0;

	while (len < a->len && len < b->len && a->b[len] == b->b[len])
		len++;
	return len;
}

static bool over_limit(const struct ring_lost *set)
{
	size_t bytes = 0;

	for (uint32_t i = 0; i < set->n; i++)
		bytes += (size_t)set->v[i].start.len + set->v[i].end.len;
	return set->n > RING_LOST_MAX || bytes > RING_LOST_BYTES;
}

static void limit_apply(struct ring_lost *set)
{
	while (over_limit(set)) {
		uint32_t best = 0;

		for (uint32_t i = 1; i + 1 < set->n; i++)
			best = gap_prefix(set, i) > gap_prefix(set, best) ? i : best;
		join_next(set, best);
		set->merged++;
	}
}

void ring_lost_add(struct ring_lost *set, const struct ring_arc *range)
{
	uint32_t i = 0;

	if (!range->open && key_cmp(&range->start, &range->end) >= 0)
		return;
	while (i < set->n && key_cmp(&set->v[i].start, &range->start) < 0)
		i++;
	entry_insert(set, i, range);
	for (i = 0; i + 1 < set->n;) {
		if (set->v[i].open || key_cmp(&set->v[i].end, &set->v[i + 1].start) >= 0)
			join_next(set, i);
		else
			i++;
	}
	limit_apply(set);
}

void ring_lost_remove(struct ring_lost *set, const struct ring_arc *range)
{
	for (uint32_t i = set->n; i--;) {
		struct ring_arc rest = set->v[i], both;

		if (!ring_arc_cut(&rest, range, &both))
			continue;
		if (ends_after(&rest, range)) {
			rest.start = range->end;
			entry_insert(set, i + 1, &rest);
		}
		set->v[i].open = false;
		set->v[i].end = range->start;
		if (key_cmp(&set->v[i].start, &range->start) >= 0)
			entry_delete(set, i);
	}
	limit_apply(set);
}

void ring_lost_clip(struct ring_lost *set, const struct ring_arc *range)
{
	for (uint32_t i = set->n; i--;) {
		struct ring_arc both;

		if (ring_arc_cut(&set->v[i], range, &both))
			set->v[i] = both;
		else
			entry_delete(set, i);
	}
	limit_apply(set);
}

const struct ring_arc *ring_lost_from(const struct ring_lost *set, struct bytes key)
{
	for (const struct ring_arc *r = set->v; r < set->v + set->n; r++) {
		if (r->open || bytes_cmp(key, ring_key_bytes(&r->end)) < 0)
			return r;
	}
	return NULL;
}

bool ring_lost_within(const struct ring_lost *set, struct bytes from, struct bytes to)
{
	const struct ring_arc *range = ring_lost_from(set, from);

	return range && (!to.len || bytes_cmp(ring_key_bytes(&range->start), to) < 0);
}
