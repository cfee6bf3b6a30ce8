/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Damaged stores in scripted scenarios. */
#ifndef _XOS_NODE_LOSS_RIG_H
#define _XOS_NODE_LOSS_RIG_H

#include <common/tests/script_rig.h>

#include <common/store/repair/gap.h>

static inline void on_stored(void *ctx, int status)
{
	assert_int_equal(status, 0);
}

/* Restart a node with the store that a rebuild leaves. */
static inline void lose_in_class(uint32_t i, uint8_t class, const char *from, const char *to)
{
	uint8_t first[PAGE_KEY_MAX], end[PAGE_KEY_MAX], keys[2 * STORE_KEY_MAX], mem[STORE_GAP_MAX];
	struct store_gap gap = { page_key(class, bytes_str(from), first),
				 page_key(class, bytes_str(to), end) };
	struct store *store = store_mem_store(script.g->peer[i].disk);
	struct store_ticket ticket = { .done = on_stored };
	struct store_op ops[PAGE_REMOVALS_MAX];
	int n;

	crash(script.g, i, STORE_MEM_ALL);
	n = page_removals(store, gap.from, gap.to, buf_of(keys, sizeof(keys)), ops, NULL);
	assert_in_range(n, 0, PAGE_REMOVALS_MAX - 1);
	ops[n] = store_gap_encode(gap, rng_next(&script.g->rng), mem);
	assert_int_equal(store_submit(store, ops, (uint32_t)n + 1, &ticket), 0);
	store_mem_sync(script.g->peer[i].disk, STORE_MEM_ALL);
	boot(script.g, i);
}

static inline void lose(uint32_t i, const char *from, const char *to)
{
	lose_in_class(i, class_of(i), from, to);
}

#endif
