/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The reader of the item table. The table is memory of the agent, which changes it at any time
 * and without a system call, so nothing in it is trusted. Also compiled into the simulator.
 */
#ifndef _XOS_LOOKUP_ITEMS_H
#define _XOS_LOOKUP_ITEMS_H

#include <linux/types.h>

#include <linux/xos_lookup_read.h>

/**
 * struct xosl_items - an item table
 * @table: the shared memory
 * @sets: its sets, a power of two
 * @clock_offset_ns: CLOCK_BOOTTIME of the agent's time namespace minus that of the kernel
 */
struct xosl_items {
	struct xos_lookup_items *table;
	u32 sets;
	s64 clock_offset_ns;
};

/**
 * xosl_items_read() - copy the data of an item that is valid at one instant during the call
 * @items: table
 * @id: id of the item
 * @value: copy all data, not only the head
 * @out: buffer; may be overwritten on failure too
 * @size: its bytes
 *
 * Return: bytes copied; -ENOENT without a valid item, -ETIME when the lease has expired,
 * -EMSGSIZE when @out is too small.
 */
int xosl_items_read(const struct xosl_items *items, const u64 id[2], bool value, u8 *out, u32 size);

/**
 * xosl_items_lease_ns() - remaining time of the table's lease
 * @items: table
 *
 * Return: nanoseconds, 0 when it has expired.
 */
u64 xosl_items_lease_ns(const struct xosl_items *items);

#endif
