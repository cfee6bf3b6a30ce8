// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/slab.h>

#include <string.h>

/* The start of a unit. Only objects without a size class are therefore aligned to HEAP_UNIT. */
struct slab_unit {
	struct cds_list_head node;
	struct pool objects;
	uint32_t size_class;
};

static size_t class_size(uint32_t size_class)
{
	return (size_t)(size_class % 2 ? 96 : 64) << size_class / 2;
}

void slab_init(struct slab *s, struct arena *arena, size_t size, heap_discard_fn discard)
{
	heap_init(&s->heap, arena, size, discard);
	for (uint32_t i = 0; i < SLAB_CLASSES; i++)
		CDS_INIT_LIST_HEAD(&s->partial[i]);
}

static struct slab_unit *unit_get(struct slab *s, uint32_t size_class)
{
	size_t size = class_size(size_class);
	struct slab_unit *u;
	struct arena arena;

	if (!cds_list_empty(&s->partial[size_class]))
		return cds_list_first_entry(&s->partial[size_class], struct slab_unit, node);
	u = heap_alloc(&s->heap, HEAP_UNIT);
	if (!u)
		return NULL;
	arena_init(&arena, u, HEAP_UNIT);
	arena_alloc(&arena, sizeof(*u));
	pool_init(&u->objects, &arena, size, (uint32_t)((arena.size - arena.used) / size));
	u->objects.zeroed = 0;
	u->size_class = size_class;
	cds_list_add(&u->node, &s->partial[size_class]);
	return u;
}

static void *small_alloc(struct slab *s, uint32_t size_class)
{
	struct slab_unit *u = unit_get(s, size_class);

	if (!u)
		return NULL;
	if (u->objects.used + 1 == u->objects.limit)
		cds_list_del(&u->node);
	return pool_get(&u->objects);
}

void *slab_alloc_within(struct slab *s, size_t len, size_t limit)
{
	uint32_t size_class = 0;
	void *object;

	while (size_class < SLAB_CLASSES && class_size(size_class) < len)
		size_class++;
	if (s->heap.used + len > limit &&
	    (size_class == SLAB_CLASSES || cds_list_empty(&s->partial[size_class])))
		return NULL;
	object = size_class < SLAB_CLASSES ? small_alloc(s, size_class) : heap_alloc(&s->heap, len);
	return object ? memset(object, 0, len) : NULL;
}

void *slab_alloc(struct slab *s, size_t len)
{
	return slab_alloc_within(s, len, SIZE_MAX);
}

void slab_free(struct slab *s, void *object)
{
	size_t offset = (uintptr_t)object % HEAP_UNIT;
	struct slab_unit *u;

	if (!offset) {
		heap_free(&s->heap, object);
		return;
	}
	u = (void *)((uint8_t *)object - offset);
	if (u->objects.used == u->objects.limit)
		cds_list_add(&u->node, &s->partial[u->size_class]);
	pool_put(&u->objects, object);
	/* A class keeps its last unit, or a single object would map and discard it repeatedly. */
	if (u->objects.used || u->node.next == u->node.prev)
		return;
	cds_list_del(&u->node);
	heap_free(&s->heap, u);
}
