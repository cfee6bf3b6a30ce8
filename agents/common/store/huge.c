// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/huge.h>

#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>

static size_t whole_pages(size_t len)
{
	return (len + HUGE_PAGE - 1) & ~(HUGE_PAGE - 1);
}

void *huge_alloc(size_t len)
{
	size_t size = whole_pages(len), front;
	uint8_t *mem;

	if (len < HUGE_PAGE)
		return calloc(1, len);
	mem = mmap(NULL, size + HUGE_PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1,
		   0);
	if (mem == MAP_FAILED)
		return NULL;
	front = whole_pages((uintptr_t)mem) - (uintptr_t)mem;
	if (front)
		munmap(mem, front);
	munmap(mem + front + size, HUGE_PAGE - front);
	return mem + front;
}

void huge_free(void *mem, size_t len)
{
	if (len < HUGE_PAGE)
		free(mem);
	else if (mem)
		munmap(mem, whole_pages(len));
}

void huge_advise(void *mem, size_t len)
{
	if (len >= HUGE_PAGE)
		madvise(mem, whole_pages(len), MADV_HUGEPAGE);
}
