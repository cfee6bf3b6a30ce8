/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The items of a page in a compact form. Each item consists of
 *
 *  - a header as a delta: the bytes that its key shares with the previous key (2 bytes), the
 *    length of its key (2) and of its record (4);
 *  - the rest of its key;
 *  - up to 40 bytes of its record, which hold the version, as a delta;
 *  - the rest of its record.
 *
 * For each 8 bytes a delta has a bit mask of those that differ from the previous item, followed by
 * these bytes.
 */
#ifndef _XOS_RING_STREAM_PACK_H
#define _XOS_RING_STREAM_PACK_H

#include <overlay/ring/transfer/page.h>

/* Greatest number of bytes that an item needs beyond its key and record. */
#define PACK_OVERHEAD 14

/* Append the items of @p to @out, which must have space for them. */
void page_pack(const struct page *p, struct buf *out);

/* Replace the items of @p. Return: 0, or -EBADMSG if @in is malformed or exceeds a page. */
int page_unpack(struct page *p, struct bytes in);

#endif
