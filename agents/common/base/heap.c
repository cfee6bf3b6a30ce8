// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/heap.h>

#include <common/base/assert.h>

size_t heap_arena_size(size_t size)
{
	return size + HEAP_UNIT + size / HEAP_UNIT * sizeof(uint32_t) + 32;
}

void heap_init(struct heap *h, struct arena *arena, size_t size, heap_discard_fn discard)
{
	uint8_t *mem = arena_alloc(arena, size + HEAP_UNIT);

	*h = (struct heap){ .units = (uint32_t)(size / HEAP_UNIT), .discard = discard };
	h->base = mem + (HEAP_UNIT - (uintptr_t)mem % HEAP_UNIT) % HEAP_UNIT;
	h->length = arena_alloc(arena, h->units * sizeof(*h->length));
}

void *heap_alloc(struct heap *h, size_t len)
{
	size_t want = (len + HEAP_UNIT - 1) / HEAP_UNIT;
	uint32_t start = 0, at = 0;

	xassert(len);
	while (at < h->units) {
		if (h->length[at]) {
			at += h->length[at];
			start = at;
		} else if (++at - start == want) {
			h->length[start] = (uint32_t)want;
			h->used += want * HEAP_UNIT;
			return h->base + start * HEAP_UNIT;
		}
	}
	h->refused++;
	return NULL;
}

void heap_free(struct heap *h, void *mem)
{
	size_t from, to;

	if (!mem)
		return;
	from = (size_t)((uint8_t *)mem - h->base);
	xassert(from % HEAP_UNIT == 0 && from / HEAP_UNIT < h->units &&
		h->length[from / HEAP_UNIT]);
	to = from + h->length[from / HEAP_UNIT] * HEAP_UNIT;
	h->length[from / HEAP_UNIT] = 0;
	h->used -= to - from;
	if (from < HEAP_RESIDENT)
		from = HEAP_RESIDENT;
	if (h->discard && from < to)
		h->discard(h->base + from, to - from);
}
