// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/arena.h>

#include <string.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/base/prefetch.h>

#define ARENA_ALIGN	  16
#define POOL_PREFETCH_MAX 320

void arena_init(struct arena *a, void *mem, size_t size)
{
	xassert(!((uintptr_t)mem % ARENA_ALIGN));
	*a = (struct arena){ .base = mem, .size = size };
}

void *arena_alloc(struct arena *a, size_t size)
{
	void *p;

	size = (size + ARENA_ALIGN - 1) & ~(size_t)(ARENA_ALIGN - 1);
	xassert(size <= a->size - a->used);
	p = a->base + a->used;
	a->used += size;
	return p;
}

void pool_init(struct pool *p, struct arena *a, size_t size, uint32_t limit)
{
	xassert(limit);
	size = (size + ARENA_ALIGN - 1) & ~(size_t)(ARENA_ALIGN - 1);
	*p = (struct pool){ .size = size, .zeroed = size, .limit = limit };
	p->pieces = arena_alloc(a, size * limit);
}

void *pool_get(struct pool *p)
{
	void *piece = p->free;

	if (piece) {
		memcpy(&p->free, piece, sizeof(void *));
		/* Pieces are often taken in a row, long after their last use. */
		prefetch_range(p->free, min_u64(p->zeroed, POOL_PREFETCH_MAX));
		memset(piece, 0, p->zeroed);
	} else if (p->made < p->limit) {
		piece = p->pieces + p->size * p->made++;
	} else {
		p->refused++;
		return NULL;
	}
	p->used++;
	return piece;
}

void pool_put(struct pool *p, void *piece)
{
	if (!piece)
		return;
	xassert(p->used);
	memcpy(piece, &p->free, sizeof(void *));
	p->free = piece;
	p->used--;
}
