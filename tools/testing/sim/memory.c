// SPDX-License-Identifier: GPL-2.0-or-later
#include "memory.h"

#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <common/base/assert.h>

#ifdef __SANITIZE_ADDRESS__
/* Who uses a node after its end is found. */
void *memory_begin(struct memory *m, size_t size)
{
	*m = (struct memory){ .at = calloc(1, size), .size = size };
	xassert(m->at);
	return m->at;
}

void memory_end(struct memory *m)
{
	free(m->at);
	m->at = NULL;
}

void memory_exit(struct memory *m)
{
	memory_end(m);
}
#else
#define PAGE	  ((size_t)4096)
#define PAGES_MAX 4096
/* Of an entry of /proc/self/pagemap: the page is there, or was written out. */
#define TOUCHED	  (3ULL << 62)

static void clean(uint8_t *at, size_t size)
{
	int map = open("/proc/self/pagemap", O_RDONLY | O_CLOEXEC);
	uint64_t page[PAGES_MAX];

	xassert(map >= 0);
	while (size) {
		size_t part = size < PAGES_MAX * PAGE ? size : PAGES_MAX * PAGE;
		ssize_t len = (ssize_t)(part / PAGE * sizeof(page[0]));

		xassert(pread(map, page, (size_t)len, (off_t)((uintptr_t)at / PAGE * 8)) == len);
		for (size_t i = 0; i < part / PAGE; i++) {
			if (page[i] & TOUCHED)
				memset(at + i * PAGE, 0, PAGE);
		}
		at += part;
		size -= part;
	}
	close(map);
}

void *memory_begin(struct memory *m, size_t size)
{
	size = (size + PAGE - 1) / PAGE * PAGE;
	if (m->at) {
		xassert(size == m->size);
		clean(m->at, size);
		return m->at;
	}
	m->size = size;
	m->at = mmap(NULL, size, PROT_READ | PROT_WRITE,
		     MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	xassert(m->at != MAP_FAILED);
	return m->at;
}

void memory_end(struct memory *m)
{
	xassert(!m->at || m->size);
}

void memory_exit(struct memory *m)
{
	if (m->at)
		munmap(m->at, m->size);
	m->at = NULL;
}
#endif
