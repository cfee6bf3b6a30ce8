// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The arenas of transactions. Their chunks have sizes that are powers of two, and are reused in
 * last-in, first-out order, which keeps malloc() off the path of a command.
 */
#include <frontends/redis/redis_priv.h>

#include <common/base/poison.h>

#define CHUNK_FIRST	  1024UL
#define CHUNK_LAST	  (CHUNK_FIRST << (CHUNK_CLASSES - 1))
/* Free chunks that the node keeps. */
#define CHUNKS_SPARE_SIZE (4UL * 1024 * 1024)

/* The free list for chunks of at least @size bytes, which is at most CHUNK_LAST. */
static unsigned int class_of(size_t size)
{
	unsigned int class = 0;

	while (CHUNK_FIRST << class < size)
		class ++;
	return class;
}

static struct chunk *chunk_get(struct chunk_cache *cache, size_t size)
{
	struct chunk **spare = size <= CHUNK_LAST ? &cache->spare[class_of(size)] : NULL, *c;

	if (!spare || !*spare)
		return malloc(sizeof(*c) + size);
	c = *spare;
	*spare = c->next;
	cache->size -= size;
	ASAN_UNPOISON_MEMORY_REGION(c->data, size);
	return c;
}

static void chunk_put(struct chunk_cache *cache, struct chunk *c)
{
	struct chunk **spare;

	if (c->size > CHUNK_LAST || cache->size + c->size > CHUNKS_SPARE_SIZE) {
		free(c);
		return;
	}
	spare = &cache->spare[class_of(c->size)];
	c->next = *spare;
	*spare = c;
	cache->size += c->size;
	ASAN_POISON_MEMORY_REGION(c->data, c->size);
}

void chunks_free(struct chunk_cache *cache)
{
	for (unsigned int class = 0; class < CHUNK_CLASSES; class ++) {
		while (cache->spare[class])
			free(chunk_get(cache, CHUNK_FIRST << class));
	}
}

/* Each chunk of an arena is at least twice as large as the one before, up to CHUNK_LAST. */
static struct chunk *arena_grow(struct work *w, struct chunk **mem, size_t len)
{
	size_t size = !*mem ? CHUNK_FIRST : 2 * (*mem)->size;
	struct chunk *c = NULL;

	if (size > CHUNK_LAST)
		size = CHUNK_LAST;
	if (len > size)
		size = len > CHUNK_LAST ? len : CHUNK_FIRST << class_of(len);
	if (w->mem_used + size <= WORK_MEM_MAX)
		c = chunk_get(&w->r->chunks, size);
	if (!c) {
		w->status = -E2BIG;
		return NULL;
	}
	*c = (struct chunk){ .next = *mem, .size = size };
	w->mem_used += size;
	*mem = c;
	return c;
}

void *work_mem(struct work *w, struct chunk **mem, size_t len)
{
	struct chunk *c = *mem;

	len = (len + 7) & ~(size_t)7;
	if (!c || len > c->size - c->used)
		c = arena_grow(w, mem, len);
	if (!c)
		return NULL;
	c->used += len;
	return c->data + c->used - len;
}

bool work_copy(struct work *w, struct chunk **mem, struct bytes from, struct bytes *to)
{
	uint8_t *p = work_mem(w, mem, from.len);

	if (!p)
		return false;
	if (from.len)
		memcpy(p, from.data, from.len);
	*to = bytes_of(p, from.len);
	return true;
}

void work_mem_free(struct work *w, struct chunk **mem)
{
	struct chunk *c;

	while ((c = *mem)) {
		*mem = c->next;
		w->mem_used -= c->size;
		chunk_put(&w->r->chunks, c);
	}
}
