// SPDX-License-Identifier: GPL-2.0-or-later
#include "coverage.h"

#include <errno.h>
#include <stdlib.h>

#include <overlay/ring/items/horizon.h>

static int add_arc(struct coverage *c, const struct ring_arc *arc)
{
	struct backup_range *r = realloc(c->ranges, (c->n + 1) * sizeof(*r));

	if (!r)
		return -ENOMEM;
	c->ranges = r;
	r += c->n++;
	backup_key_set(&r->from, ring_key_bytes(&arc->start));
	backup_key_set(&r->to, arc->open ? bytes_of(NULL, 0) : ring_key_bytes(&arc->end));
	return 0;
}

static void add_horizon(struct coverage *c, struct store *store)
{
	struct ring_horizon h;

	if (ring_horizon_read(store, &h))
		return;
	for (uint32_t i = 0; i < RING_CLASSES_MAX; i++) {
		if (h.epoch[i] > c->collected[i])
			c->collected[i] = h.epoch[i];
	}
}

/* The node's own horizon counts too: it adopts that of its sources before it replaces a record. */
bool coverage_outdated(const struct coverage *c, const struct ring_stored *stored)
{
	return stored->arcs_n && c->collected[stored->arcs[0].class] > stored->arcs[0].epoch;
}

bool coverage_in_basis(const struct ring_stored *stored, uint8_t class, struct bytes key)
{
	for (uint32_t i = 0; i < stored->arcs_n; i++) {
		if (stored->arcs[i].class == class && ring_arc_has(&stored->arcs[i], key))
			return false;
	}
	return stored->has_basis && stored->basis.class == class &&
	       ring_arc_has(&stored->basis, key);
}

bool coverage_has(const struct coverage *c, struct bytes key)
{
	for (size_t i = 0; i < c->n; i++) {
		const struct backup_range *r = &c->ranges[i];

		if (bytes_cmp(key, backup_key_of(&r->from)) >= 0 &&
		    (!r->to.len || bytes_cmp(key, backup_key_of(&r->to)) < 0))
			return true;
	}
	return false;
}

int coverage_add(struct coverage *c, struct store *store, struct ring_stored *stored)
{
	int err = ring_stored_read(store, stored);

	/* The node never joined. */
	if (err == -ENOENT || (!err && !stored->grid))
		return 0;
	if (err)
		return err;
	if (c->grid && c->grid != stored->grid)
		return -EXDEV;
	c->grid = stored->grid;
	add_horizon(c, store);
	for (uint32_t i = 0; i < stored->arcs_n && !stored->damaged && !err; i++)
		err = add_arc(c, &stored->arcs[i]);
	return err;
}

static int by_start(const void *a, const void *b)
{
	const struct backup_range *x = a, *y = b;

	return bytes_cmp(backup_key_of(&x->from), backup_key_of(&y->from));
}

/* Every replica class spans all keys, so an arc of any class covers its range. */
int coverage_gaps(struct coverage *c, struct backup_header *h)
{
	struct backup_key covered = { .len = 0 };

	if (c->n >= BACKUP_GAPS_MAX)
		return -E2BIG;
	h->gaps = calloc(c->n + 1, sizeof(*h->gaps));
	if (!h->gaps)
		return -ENOMEM;
	if (c->n)
		qsort(c->ranges, c->n, sizeof(*c->ranges), by_start);
	for (size_t i = 0; i < c->n; i++) {
		const struct backup_range *r = &c->ranges[i];

		if (bytes_cmp(backup_key_of(&r->from), backup_key_of(&covered)) > 0)
			h->gaps[h->gaps_n++] = (struct backup_range){ covered, r->from };
		if (!r->to.len)
			return 0;
		if (bytes_cmp(backup_key_of(&r->to), backup_key_of(&covered)) > 0)
			covered = r->to;
	}
	h->gaps[h->gaps_n++] = (struct backup_range){ .from = covered };
	return 0;
}
