/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Objects of any size from a heap. Small objects of one size class share a unit of the heap,
 * which is returned when the last of them is freed.
 */
#ifndef _XOS_BASE_SLAB_H
#define _XOS_BASE_SLAB_H

#include <common/base/heap.h>
#include <common/base/list.h>

/* The size classes are 64, 96, 128, 192, ... 12,288 bytes. */
#define SLAB_CLASSES 16

/* @partial: for each size class, the units that have a free object. */
struct slab {
	struct heap heap;
	struct cds_list_head partial[SLAB_CLASSES];
};

/* Takes heap_arena_size(@size) bytes of @arena. @discard may be NULL. */
void slab_init(struct slab *s, struct arena *arena, size_t size, heap_discard_fn discard);
/* Return: zeroed memory, aligned to 16, or NULL. */
void *slab_alloc(struct slab *s, size_t len);
/* The same, but it does not let the heap grow beyond @limit bytes. */
void *slab_alloc_within(struct slab *s, size_t len, size_t limit);
/* NULL is ignored. */
void slab_free(struct slab *s, void *object);

#endif
