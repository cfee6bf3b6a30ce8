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

static const char **slot_of(const struct name_set *set, const char *name)
{
	uint32_t at = crc32c(0, name, strlen(name)) % set->size;

	while (set->slots[at] && strcmp(set->slots[at], name) != 0)
		at = (at + 1) % set->size;
	return &set->slots[at];
}

bool name_set_add(struct name_set *set, const char *name)
{
	const struct name_set old = *set;
	const char **slot;

	if (set->n >= set->size / 2) {
		set->size = 2 * old.size + 15;
		set->slots = scratch_alloc(set->size * sizeof(*set->slots));
		for (uint32_t i = 0; i < old.size; i++) {
			if (old.slots[i])
				*slot_of(set, old.slots[i]) = old.slots[i];
		}
	}
	slot = slot_of(set, name);
	if (*slot)
		return false;
	*slot = name;
	set->n++;
	return true;
}
