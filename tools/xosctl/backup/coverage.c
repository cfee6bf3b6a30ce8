// SPDX-License-Identifier: GPL-2.0-or-later
#include "coverage.h"

#include <errno.h>
#include <stdlib.h>

#include <overlay/ring/items/fence.h>
#include <overlay/ring/items/horizon.h>
#include <overlay/ring/stored.h>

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

static void add_epochs(struct coverage *c, const char *dir, struct store *store,
		       const struct ring_arc *arc)
{
	struct coverage_class *own = &c->class[arc->class];
	struct ring_horizon h;

	if (!own->dir || arc->epoch < own->epoch) {
		own->dir = dir;
		own->epoch = arc->epoch;
	}
	if (ring_horizon_read(store, &h))
		return;
	for (uint32_t i = 0; i < RING_CLASSES_MAX; i++) {
		if (ring_is_fence(h.epoch[i]) && h.epoch[i] > c->class[i].fence)
			c->class[i].fence = h.epoch[i];
	}
}

const char *coverage_fenced(const struct coverage *c, uint32_t class)
{
	return c->class[class].fence > c->class[class].epoch ? c->class[class].dir : NULL;
}

int coverage_add(struct coverage *c, const char *dir, struct store *store)
{
	struct ring_stored stored;
	int err = ring_stored_read(store, &stored);

	/* The node never joined. */
	if (err == -ENOENT || (!err && !stored.grid))
		return 0;
	if (err)
		return err;
	if (c->grid && c->grid != stored.grid)
		return -EXDEV;
	c->grid = stored.grid;
	if (stored.arcs_n)
		add_epochs(c, dir, store, stored.arcs);
	for (uint32_t i = 0; i < stored.arcs_n && !err; i++)
		err = add_arc(c, &stored.arcs[i]);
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
