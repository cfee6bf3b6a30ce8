// SPDX-License-Identifier: GPL-2.0-only
#include "read.h"

#include <linux/errno.h>
#include <linux/kernel.h>
#include <linux/minmax.h>
#include <linux/nospec.h>
#include <linux/string.h>
#include <linux/unaligned.h>

void xosl_reads_init(struct xosl_reads *reads, const struct xosl_items *items)
{
	int i;

	reads->items = *items;
	for (i = 0; i < XOS_LOOKUP_SESSIONS_MAX; i++)
		spin_lock_init(&reads->session[i].lock);
}

bool xosl_read_is_request(const u8 *data, u32 len)
{
	return len > XOS_READ_OVERHEAD && get_unaligned_be32(data) == XOS_READ_MAGIC &&
	       !(get_unaligned_be16(data + XOS_READ_OFF_KIND) & XOS_READ_REPLY);
}

/* The result overwrites the request from @body + 1 on. Return: as xosl_items_read(). */
static int find_item(const struct xosl_reads *reads, u16 kind, u8 *body, u32 len, u32 size)
{
	u64 id[2];

	if (len != XOS_READ_ID_LEN || (kind != XOS_READ_VERSION && kind != XOS_READ_VALUE))
		return -ENOENT;
	id[0] = get_unaligned_be64(body);
	id[1] = get_unaligned_be64(body + 8);
	return xosl_items_read(&reads->items, id, kind == XOS_READ_VALUE, body + 1, size);
}

static int find_arc(const struct xosl_table *arcs, u8 *body, u32 len, u32 size)
{
	const struct xosl_owner *owner;
	const struct xosl_arc *arc;
	u32 class = body[0], end_len;
	u8 *out = body + 1;

	if (!arcs || !len || class >= arcs->classes)
		return -ENOENT;
	owner = xosl_table_find(arcs, class, body + 1, len - 1);
	if (owner->vacant)
		return -ENOENT;
	arc = container_of(owner, struct xosl_arc, owner);
	end_len = arc + 1 < arcs->arc + arcs->first[class + 1] ? arc[1].start_len : 0;
	if (XOS_READ_ARC_KEYS + arc->start_len + end_len > size)
		return -EMSGSIZE;
	put_unaligned_be64(owner->epoch, out + XOS_READ_ARC_EPOCH);
	memcpy(out + XOS_READ_ARC_ID, owner->id, XOS_LOOKUP_ID_LEN);
	memcpy(out + XOS_READ_ARC_ADDR, owner->addr, XOS_LOOKUP_ADDR_LEN);
	put_unaligned_be16(owner->port, out + XOS_READ_ARC_PORT);
	put_unaligned_be16(arc->start_len, out + XOS_READ_ARC_START_LEN);
	out += XOS_READ_ARC_KEYS;
	if (arc->start_len)
		memcpy(out, arcs->bytes + arc->start, arc->start_len);
	if (end_len)
		memcpy(out + arc->start_len, arcs->bytes + arc[1].start, end_len);
	return (int)(XOS_READ_ARC_KEYS + arc->start_len + end_len);
}

static enum xosl_read_result result_of(u16 kind, int found)
{
	if (found == -EMSGSIZE)
		return XOSL_READ_MISS_PAD;
	if (kind == XOS_READ_OWNER)
		return found < 0 ? XOSL_READ_OWNER_MISS : XOSL_READ_OWNER_HIT;
	if (found == -ETIME)
		return XOSL_READ_MISS_LEASE;
	return found < 0 ? XOSL_READ_MISS : XOSL_READ_HIT;
}

enum xosl_read_result xosl_read_answer(struct xosl_reads *reads, const struct xosl_table *arcs,
				       u8 *data, u32 *len)
{
	u32 space = min_t(u32, *len - XOS_READ_OVERHEAD, XOS_READ_BODY_MAX);
	u32 session = get_unaligned_be16(data + XOS_READ_OFF_SESSION);
	u32 body_len = get_unaligned_be16(data + XOS_READ_OFF_LEN);
	u16 kind = get_unaligned_be16(data + XOS_READ_OFF_KIND);
	u8 *body = data + XOS_READ_OFF_BODY;
	struct xosl_exchange x;
	int found, err;

	*len = 0;
	if (session >= XOS_LOOKUP_SESSIONS_MAX || body_len > space)
		return XOSL_READ_DROP_AUTH;
	session = array_index_nospec(session, XOS_LOOKUP_SESSIONS_MAX);
	err = xosl_session_open(&reads->session[session], data, body_len, &x);
	if (err)
		return err == -EALREADY ? XOSL_READ_DROP_REPLAY : XOSL_READ_DROP_AUTH;
	if (kind == XOS_READ_OWNER)
		found = find_arc(arcs, body, body_len, space - 1);
	else
		found = find_item(reads, kind, body, body_len, space - 1);
	body[0] = found >= 0;
	*len = xosl_session_seal(&x, data, found < 0 ? 1 : 1 + found);
	return result_of(kind, found);
}
