// SPDX-License-Identifier: GPL-2.0-or-later
#include "scratch.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/crc32c.h>

#include "xosctl.h"

static struct block {
	struct block *next;
	void *memory;
} * blocks;

void *scratch_adopt(void *memory)
{
	struct block *b = memory ? malloc(sizeof(*b)) : NULL;

	if (!b)
		exit(fail(EXIT_REFUSED, "out of memory"));
	*b = (struct block){ blocks, memory };
	blocks = b;
	return memory;
}

void *scratch_alloc(size_t size)
{
	return scratch_adopt(calloc(1, size ?: 1));
}

struct buf scratch_buf(size_t size)
{
	return buf_of(scratch_alloc(size), size);
}

char *scratch_text(struct bytes value)
{
	char *text = scratch_alloc(value.len + 1);

	return value.len ? memcpy(text, value.data, value.len) : text;
}

struct bytes scratch_copy(struct bytes value)
{
	return bytes_of(scratch_text(value), value.len);
}

char *scratch_printf(const char *fmt, ...)
{
	va_list args;
	char *text;
	int len;

	va_start(args, fmt);
	len = vasprintf(&text, fmt, args);
	va_end(args);
	return scratch_adopt(len < 0 ? NULL : text);
}

void scratch_release(void)
{
	while (blocks) {
		struct block *b = blocks;

		blocks = b->next;
		free(b->memory);
		free(b);
	}
}

/* The capacity is the next power of two. */
void *scratch_grow(void *v, uint32_t n, size_t size)
{
	if (!n)
		return scratch_alloc(size);
	return n & (n - 1) ? v : memcpy(scratch_alloc(2 * size * n), v, size * n);
}

struct name_entry {
	struct index_node node;
	const char *name;
};

bool name_set_add(struct name_set *set, const char *name)
{
	uint32_t hash = crc32c(0, name, strlen(name)), n = set->index.n;
	struct name_entry *e;

	index_for_each_hash(e, &set->index, hash, node) {
		if (strcmp(e->name, name) == 0)
			return false;
	}
	if (n >= INDEX_SMALL && !(n & (n - 1)))
		index_rehash(&set->index, scratch_alloc(sizeof(struct index_node *) * 2 * n),
			     2 * n);
	e = scratch_alloc(sizeof(*e));
	e->name = name;
	index_link(&set->index, &e->node, hash);
	return true;
}
