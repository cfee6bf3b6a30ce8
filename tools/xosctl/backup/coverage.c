// SPDX-License-Identifier: GPL-2.0-or-later
#include "coverage.h"

#include <errno.h>
#include <stdlib.h>

#include <overlay/ring/items/horizon.h>
#include <overlay/ring/quorum.h>

static int add_arc(struct coverage *c, const struct ring_arc *arc)
{
	struct coverage_range *r = realloc(c->ranges, (c->n + 1) * sizeof(*r));

	if (!r)
		return -ENOMEM;
	c->ranges = r;
	r += c->n++;
	r->class = arc->class;
	backup_key_set(&r->keys.from, ring_key_bytes(&arc->start));
	backup_key_set(&r->keys.to, arc->open ? bytes_of(NULL, 0) : ring_key_bytes(&arc->end));
	return 0;
}

static void add_horizon(struct coverage *c, struct store *store)
{
	struct ring_horizon h;

	if (ring_horizon_read(store, &h))
		return;
	if (h.removed > c->removed)
		c->removed = h.removed;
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

bool coverage_owns(const struct ring_stored *stored, uint8_t class, struct bytes key)
{
	for (uint32_t i = 0; i < stored->arcs_n; i++) {
		if (stored->arcs[i].class == class && ring_arc_has(&stored->arcs[i], key))
			return true;
	}
	return false;
}

bool coverage_in_basis(const struct ring_stored *stored, uint8_t class, struct bytes key)
{
	return !coverage_owns(stored, class, key) && stored->has_basis &&
	       stored->basis.class == class && ring_arc_has(&stored->basis, key);
}

uint32_t coverage_classes(const struct coverage *c, struct bytes key)
{
	uint32_t classes = 0;

	for (size_t i = 0; i < c->n; i++) {
		const struct backup_range *r = &c->ranges[i].keys;

		if (bytes_cmp(key, backup_key_of(&r->from)) >= 0 &&
		    (!r->to.len || bytes_cmp(key, backup_key_of(&r->to)) < 0))
			classes |= 1U << c->ranges[i].class;
	}
	return classes;
}

static bool minority_at(const struct coverage *c, const struct backup_key *key)
{
	uint32_t n = ring_bits(coverage_classes(c, backup_key_of(key)));

	return n && n < quorum_majority(c->replicas);
}

/* The classes change only where a range begins or ends. */
bool coverage_minority(const struct coverage *c)
{
	for (size_t i = 0; i < c->n; i++) {
		if (minority_at(c, &c->ranges[i].keys.from) ||
		    minority_at(c, &c->ranges[i].keys.to))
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
	if (stored->replicas > c->replicas)
		c->replicas = stored->replicas;
	add_horizon(c, store);
	for (uint32_t i = 0; i < stored->arcs_n && !stored->damaged && !err; i++)
		err = add_arc(c, &stored->arcs[i]);
	return err;
}

static int by_start(const void *a, const void *b)
{
	const struct coverage_range *x = a, *y = b;

	return bytes_cmp(backup_key_of(&x->keys.from), backup_key_of(&y->keys.from));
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
		const struct backup_range *r = &c->ranges[i].keys;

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
