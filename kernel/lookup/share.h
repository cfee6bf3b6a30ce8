/* SPDX-License-Identifier: GPL-2.0-only */
/* Maps the agent's item table into the kernel. */
#ifndef _XOS_LOOKUP_SHARE_H
#define _XOS_LOOKUP_SHARE_H

#include <linux/skbuff.h>

#include "read.h"

struct netlink_ext_ack;

/**
 * struct xosl_share - an item table that an agent shares, and the sessions that read it
 * @pages: the pinned pages of the table
 * @n_pages: their number
 * @charge: their charge against the user's RLIMIT_MEMLOCK
 * @mm: address space whose VmPin includes them
 * @reads: the mapping and the sessions
 */
struct xosl_share {
	struct page **pages;
	u32 n_pages;
	struct mmpin charge;
	struct mm_struct *mm;
	struct xosl_reads reads;
};

/**
 * xosl_share_create() - account, pin and map memory of the calling process; sleeps
 * @addr: page-aligned address of a struct xos_lookup_items
 * @sets: its sets, a power of two
 * @extack: receives the reason for a failure
 *
 * Return: the share; ERR_PTR() of -EFAULT or -ENOMEM.
 */
struct xosl_share *xosl_share_create(unsigned long addr, u32 sets, struct netlink_ext_ack *extack);

/**
 * xosl_share_destroy() - release a share that no reader can see, and wipe its keys; sleeps
 * @share: share; NULL is ignored
 */
void xosl_share_destroy(struct xosl_share *share);

#endif
