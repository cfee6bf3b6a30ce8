// SPDX-License-Identifier: GPL-2.0-only
#include "share.h"

#include <linux/mm.h>
#include <linux/netlink.h>
#include <linux/overflow.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <linux/time_namespace.h>
#include <linux/vmalloc.h>

static s64 caller_clock_offset_ns(void)
{
	struct timespec64 offset = {};

	timens_add_boottime(&offset);
	return timespec64_to_ns(&offset);
}

struct xosl_share *xosl_share_create(unsigned long addr, u32 sets, struct netlink_ext_ack *extack)
{
	struct xosl_items items = { .sets = sets, .clock_offset_ns = caller_clock_offset_ns() };
	struct xosl_share *share = kvzalloc_obj(*share, GFP_KERNEL_ACCOUNT);
	size_t size = struct_size(items.table, set, sets);
	int wanted = DIV_ROUND_UP(size, PAGE_SIZE);
	int pinned, err = -ENOMEM;

	if (!share)
		return ERR_PTR(-ENOMEM);
	share->mm = current->mm;
	mmgrab(share->mm);
	if (mm_account_pinned_pages(&share->charge, size)) {
		NL_SET_ERR_MSG_MOD(extack, "the item table exceeds RLIMIT_MEMLOCK");
		goto err_destroy;
	}
	share->pages = kvmalloc_objs(*share->pages, wanted, GFP_KERNEL_ACCOUNT);
	if (!share->pages)
		goto err_destroy;
	pinned = pin_user_pages_fast(addr, wanted, FOLL_WRITE | FOLL_LONGTERM, share->pages);
	share->n_pages = max(pinned, 0);
	atomic64_add(share->n_pages, &share->mm->pinned_vm);
	if (pinned != wanted) {
		NL_SET_ERR_MSG_MOD(extack, "cannot pin the item table");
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
	atomic64_sub(share->n_pages, &share->mm->pinned_vm);
	mmdrop(share->mm);
	mm_unaccount_pinned_pages(&share->charge);
	kvfree(share->pages);
	kvfree_sensitive(share, sizeof(*share));
}
