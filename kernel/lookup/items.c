// SPDX-License-Identifier: GPL-2.0-only
#include "items.h"

#include <asm/barrier.h>
#include <linux/errno.h>
#include <linux/ktime.h>
#include <linux/string.h>

u64 xosl_items_lease_ns(const struct xosl_items *items)
{
	/* Pairs with the agent's release: a new lease is not seen with an old generation. */
	u64 end = smp_load_acquire(&items->table->lease_end_ns);
	u64 now = ktime_get_boottime_ns() + items->clock_offset_ns;

	return end > now ? end - now : 0;
}

static int item_copy(const struct xosl_items *items, const struct xos_lookup_item *item,
		     const u64 id[2], bool value, u8 *out, u32 size)
{
	/* Pairs with the agent's release at the end of an update. */
	u32 seq = smp_load_acquire(&item->seq);
	u32 len = value ? READ_ONCE(item->len) : READ_ONCE(item->head_len);

	if (seq & 1 || READ_ONCE(item->id[0]) != id[0] || READ_ONCE(item->id[1]) != id[1] ||
	    len > XOS_LOOKUP_DATA_MAX)
		return -ENOENT;
	if (len > size)
		return -EMSGSIZE;
	memcpy(out, item->data, len);
	if (!xosl_items_lease_ns(items))
		return -ETIME;
	if (READ_ONCE(item->generation) != READ_ONCE(items->table->generation))
		return -ENOENT;
	/* Pairs with the agent's fence at the start of an update. There is no retry. */
	smp_rmb();
	return READ_ONCE(item->seq) == seq ? (int)len : -ENOENT;
}

int xosl_items_read(const struct xosl_items *items, const u64 id[2], bool value, u8 *out, u32 size)
{
	struct xos_lookup_set *set = &items->table->set[id[0] & (items->sets - 1)];
	int way, len;
	u8 uses;

	for (way = 0; way < XOS_LOOKUP_WAYS; way++) {
		if (READ_ONCE(set->tag[way]) != id[0])
			continue;
		len = item_copy(items, &set->item[way], id, value, out, size);
		uses = READ_ONCE(set->uses[way]);
		if (len >= 0 && uses < XOS_LOOKUP_USES_MAX)
			WRITE_ONCE(set->uses[way], uses + 1);
		return len;
	}
	return -ENOENT;
}
