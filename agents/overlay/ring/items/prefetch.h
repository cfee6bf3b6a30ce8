/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Collects the store keys of items that are about to be read, for store_prefetch(). */
#ifndef _XOS_OVERLAY_PREFETCH_H
#define _XOS_OVERLAY_PREFETCH_H

#include <overlay/ring/transfer/page.h>

struct page_prefetch {
	uint32_t n;
	size_t used;
	struct bytes key[STORE_PREFETCH_MAX];
	uint8_t mem[2 * PAGE_KEY_MAX];
};

static inline void page_prefetch_init(struct page_prefetch *p)
{
	p->n = 0;
	p->used = 0;
}

/* A key that does not fit is left out. */
static inline void page_prefetch_add(struct page_prefetch *p, uint8_t class, struct bytes key)
{
	if (p->n == STORE_PREFETCH_MAX || p->used > sizeof(p->mem) - PAGE_KEY_MAX)
		return;
	p->key[p->n] = page_key(class, key, p->mem + p->used);
	p->used += p->key[p->n++].len;
}

static inline void page_prefetch_run(const struct page_prefetch *p, struct store *store)
{
	if (p->n > 1)
		store_prefetch(store, p->key, p->n);
}

#endif
