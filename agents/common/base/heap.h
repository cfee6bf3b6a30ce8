/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Large buffers of any size, first fit, from a fixed part of an arena. */
#ifndef _XOS_BASE_HEAP_H
#define _XOS_BASE_HEAP_H

#include <common/base/arena.h>

/* Sizes and addresses are rounded up to this. */
#define HEAP_UNIT     ((size_t)64 * 1024)
/* The start of the heap is reused all the time, so it is never discarded. */
#define HEAP_RESIDENT ((size_t)8 * 1024 * 1024)

/**
 * typedef heap_discard_fn - return freed memory to the system
 * @mem: aligned to HEAP_UNIT; its contents no longer matter
 * @len: a multiple of HEAP_UNIT
 */
typedef void (*heap_discard_fn)(void *mem, size_t len);

/**
 * struct heap - the allocator
 * @base: first unit
 * @units: number of units
 * @length: for the first unit of each buffer its number of units, else 0
 * @discard: may be NULL
 * @used: bytes allocated
 * @refused: allocations that failed
 */
struct heap {
	uint8_t *base;
	uint32_t units;
	uint32_t *length;
	heap_discard_fn discard;
	uint64_t used;
	uint64_t refused;
};

/**
 * heap_arena_size() - memory that heap_init() takes
 * @size: capacity in bytes
 *
 * Return: bytes.
 */
size_t heap_arena_size(size_t size);

/**
 * heap_init() - set up an empty heap
 * @h: heap
 * @arena: memory
 * @size: capacity in bytes
 * @discard: called for freed buffers; may be NULL
 */
void heap_init(struct heap *h, struct arena *arena, size_t size, heap_discard_fn discard);

/**
 * heap_alloc() - allocate a buffer
 * @h: heap
 * @len: bytes, above 0
 *
 * Return: uninitialised memory, or NULL if no free extent is large enough.
 */
void *heap_alloc(struct heap *h, size_t len);

/**
 * heap_free() - free a buffer
 * @h: heap
 * @mem: from heap_alloc(); NULL is ignored
 */
void heap_free(struct heap *h, void *mem);

#endif
