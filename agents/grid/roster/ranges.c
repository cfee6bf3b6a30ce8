// SPDX-License-Identifier: GPL-2.0-or-later
#include "ranges.h"

static int key_cmp(const struct ring_key *a, const struct ring_key *b)
{
	return bytes_cmp(ring_key_bytes(a), ring_key_bytes(b));
}

/* From the current position up to @end, or with NULL to the end of the class. */
static void add_gap(struct ranges *r, const struct ring_key *end)
{
	if (r->gaps_n == RANGES_MAX) {
		r->truncated = true;
		return;
	}
	r->gaps[r->gaps_n] = (struct ring_arc){ .class = r->class, .open = !end, .start = r->key };
	if (end)
		r->gaps[r->gaps_n].end = *end;
	r->gaps_n++;
}

static void skip_to_class(struct ranges *r, uint8_t class)
{
	for (; r->class < class; r->class ++) {
		add_gap(r, NULL);
		r->key.len = 0;
	}
}

void ranges_add(struct ranges *r, const struct ring_arc *arc)
{
	/* During a transfer, arcs that were read at different times can overlap. */
	if (arc->class < r->class)
		return;
	skip_to_class(r, arc->class);
	if (key_cmp(&arc->start, &r->key) > 0)
		add_gap(r, &arc->start);
	if (arc->open) {
		r->class ++;
		r->key.len = 0;
	} else if (key_cmp(&arc->end, &r->key) > 0) {
		r->key = arc->end;
	}
}

/* The first start or end of a gap above @key, or NULL. */
static const struct ring_key *next_boundary(const struct ranges *r, const struct ring_key *key)
{
	const struct ring_key *next = NULL;

	for (const struct ring_arc *gap = r->gaps; gap < r->gaps + r->gaps_n; gap++) {
		const struct ring_key *k = key_cmp(&gap->start, key) > 0 ? &gap->start : &gap->end;

		if (key_cmp(k, key) > 0 && (!next || key_cmp(k, next) < 0))
			next = k;
	}
	return next;
}

static void add_range(struct ranges *r, const struct ring_key *start, const struct ring_key *end,
		      uint8_t up)
{
	struct range *last = r->n ? &r->v[r->n - 1] : NULL;

	if (!last || last->up != up || key_cmp(&last->keys.end, start) != 0) {
		if (r->n == RANGES_MAX) {
			r->truncated = true;
			return;
		}
		last = &r->v[r->n++];
		last->keys.start = *start;
		last->up = up;
	}
	last->keys.open = !end;
	ring_key_set(&last->keys.end, end ? ring_key_bytes(end) : bytes_of(NULL, 0));
}

void ranges_end(struct ranges *r, uint8_t replicas)
{
	static const struct ring_key first;
	const struct ring_key *end;

	skip_to_class(r, replicas);
	for (const struct ring_key *key = &first; key; key = end) {
		uint8_t missing = 0;

		end = next_boundary(r, key);
		for (uint32_t i = 0; i < r->gaps_n; i++)
			missing += ring_arc_has(&r->gaps[i], ring_key_bytes(key));
		if (missing && missing <= replicas)
			add_range(r, key, end, replicas - missing);
	}
}

const struct range *ranges_worst(const struct ranges *r)
{
	const struct range *worst = NULL;

	for (uint32_t i = 0; i < r->n; i++) {
		if (!worst || r->v[i].up < worst->up)
			worst = &r->v[i];
	}
	return worst;
}
