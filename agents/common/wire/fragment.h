/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Messages that are longer than a packet of the control socket travel as ctl-fragment messages. */
#ifndef _XOS_WIRE_FRAGMENT_H
#define _XOS_WIRE_FRAGMENT_H

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/wire/generated/control.h>

/* Longest encoded fragment. */
#define FRAGMENT_LEN_MAX (WIRE_CTL_FRAGMENT_MAX + 128)

/**
 * fragment_encode() - the next fragment of a message
 * @msg: whole message
 * @offset: 0 at first; advanced, and equal to the length of @msg after the last fragment
 * @mem: FRAGMENT_LEN_MAX bytes
 *
 * Return: the fragment, in @mem.
 */
static inline struct bytes fragment_encode(struct bytes msg, size_t *offset, uint8_t *mem)
{
	size_t left = msg.len - *offset;
	struct buf b = buf_of(mem, FRAGMENT_LEN_MAX);
	struct wire_ctl_fragment m = {
		.seq = wire_seq(bytes_of(msg.data + WIRE_HEADER_LEN, msg.len - WIRE_HEADER_LEN)),
		.total = (uint32_t)msg.len,
		.offset = (uint32_t)*offset,
		.data = bytes_of(msg.data + *offset,
				 left < WIRE_CTL_FRAGMENT_MAX ? left : WIRE_CTL_FRAGMENT_MAX),
	};

	*offset += m.data.len;
	xassert(!wire_ctl_fragment_encode(&m, &b));
	return buf_bytes(&b);
}

static inline void fragments_drop(struct buf *whole)
{
	free(whole->data);
	*whole = (struct buf){ 0 };
}

/**
 * fragment_add() - add a fragment to the message that is being received
 * @whole: zero at first; the caller ends each message with fragments_drop()
 * @m: fragment; a first one replaces a message that its sender did not finish
 *
 * Return: 1 the message is complete, 0 more follows, -ENOMEM, -EBADMSG.
 */
static inline int fragment_add(struct buf *whole, const struct wire_ctl_fragment *m)
{
	if (!m->offset) {
		uint8_t *mem;

		fragments_drop(whole);
		if (m->total < WIRE_HEADER_LEN || m->total > WIRE_CTL_MESSAGE_MAX)
			return -EBADMSG;
		mem = malloc(m->total);
		if (!mem)
			return -ENOMEM;
		*whole = buf_of(mem, m->total);
	}
	if (!whole->data || m->offset != whole->len || m->total != whole->cap ||
	    buf_append(whole, m->data.data, m->data.len))
		return -EBADMSG;
	return whole->len == whole->cap;
}

#endif
