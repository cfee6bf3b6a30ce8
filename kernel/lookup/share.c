// SPDX-License-Identifier: GPL-2.0-only
#include "share.h"

#include <linux/mm.h>
#include <linux/overflow.h>
#include <linux/slab.h>
#include <linux/time_namespace.h>
#include <linux/vmalloc.h>

static s64 caller_clock_offset_ns(void)
{
	struct timespec64 offset = {};

	timens_add_boottime(&offset);
	return timespec64_to_ns(&offset);
}

struct xosl_share *xosl_share_create(unsigned long addr, u32 sets)
{
	struct xosl_items items = { .sets = sets, .clock_offset_ns = caller_clock_offset_ns() };
	int wanted = DIV_ROUND_UP(struct_size(items.table, set, sets), PAGE_SIZE);
	struct xosl_share *share = kvzalloc(sizeof(*share), GFP_KERNEL_ACCOUNT);
	int pinned, err = -ENOMEM;

	if (!share)
		return ERR_PTR(-ENOMEM);
	share->pages = kvmalloc_array(wanted, sizeof(*share->pages), GFP_KERNEL_ACCOUNT);
	if (!share->pages)
		goto err_destroy;
	pinned = pin_user_pages_fast(addr, wanted, FOLL_WRITE | FOLL_LONGTERM, share->pages);
	share->n_pages = max(pinned, 0);
	if (pinned != wanted) {
		err = pinned == -ENOMEM ? -ENOMEM : -EFAULT;
		goto err_destroy;
	}
	items.table = vmap(share->pages, wanted, VM_MAP, PAGE_KERNEL);
	if (!items.table)
		goto err_destroy;
	xosl_reads_init(&share->reads, &items);
	return share;

err_destroy:
	xosl_share_destroy(share);
	return ERR_PTR(err);
}

void xosl_share_destroy(struct xosl_share *share)
{
	if (!share)
		return;
	if (share->reads.items.table)
		vunmap(share->reads.items.table);
	unpin_user_pages_dirty_lock(share->pages, share->n_pages, true);
	kvfree(share->pages);
	kvfree_sensitive(share, sizeof(*share));
}
