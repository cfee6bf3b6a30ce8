// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Counts the memory that a request has allocated and not freed. A block that grows counts with
 * its growth only, because its earlier size depends on the snapshot that the host started from.
 * Not in builds with a sanitizer, which has an allocator of its own.
 */
#include "runtime.h"

#include <errno.h>
#include <malloc.h>
#include <stdlib.h>

#include <common/base/size.h>

#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)

/* The C library's own allocator under its other names (stable since GLIBC_2.2.5). */
void *__libc_malloc(size_t size);
void *__libc_calloc(size_t n, size_t size);
void *__libc_realloc(void *old, size_t size);
void *__libc_memalign(size_t alignment, size_t size);
void __libc_free(void *block);

/* The request that the calling thread's allocations count for, or NULL. */
static struct vn_request *limited(void)
{
	struct vn_thread *self = vn_self;

	if (!self || (self->solo && !self->request->read) || vn_inside || !runtime.memory_max ||
	    self->initialising)
		return NULL;
	return self->request->final ? NULL : self->request;
}

static void count(size_t n, size_t size)
{
	struct vn_request *rq = limited();
	size_t bytes = size_mul(n, size);

	if (!rq)
		return;
	if (bytes <= runtime.memory_max &&
	    atomic_fetch_add(&rq->allocated, (int64_t)bytes) + (int64_t)bytes <=
		    (int64_t)runtime.memory_max)
		return;
	vn_inside++;
	runtime_die("request %llu (%s) allocates more than %llu bytes (memory-max)",
		    (unsigned long long)rq->call.index, rq->operation,
		    (unsigned long long)runtime.memory_max);
}

/* Count the allocator's rounding too, because free() returns it. */
static void *rounded(void *block, size_t size)
{
	struct vn_request *rq = limited();

	if (rq)
		atomic_fetch_add(&rq->allocated,
				 (int64_t)malloc_usable_size(block) - (int64_t)size);
	return block;
}

static void uncount(void *block)
{
	struct vn_request *rq = block ? limited() : NULL;

	if (rq)
		atomic_fetch_sub(&rq->allocated, (int64_t)malloc_usable_size(block));
}

void *malloc(size_t size)
{
	count(1, size);
	return rounded(__libc_malloc(size), size);
}

void *calloc(size_t n, size_t size)
{
	count(n, size);
	return rounded(__libc_calloc(n, size), n * size);
}

void *realloc(void *old, size_t size)
{
	size_t before = malloc_usable_size(old), growth = size > before ? size - before : 0;

	count(1, growth);
	return rounded(__libc_realloc(old, size), before + growth);
}

void *aligned_alloc(size_t alignment, size_t size)
{
	count(1, size);
	return rounded(__libc_memalign(alignment, size), size);
}

int posix_memalign(void **out, size_t alignment, size_t size)
{
	void *block;

	if (alignment < sizeof(void *) || alignment & (alignment - 1))
		return EINVAL;
	block = aligned_alloc(alignment, size);
	if (!block)
		return ENOMEM;
	*out = block;
	return 0;
}

void free(void *block)
{
	uncount(block);
	__libc_free(block);
}

#endif
