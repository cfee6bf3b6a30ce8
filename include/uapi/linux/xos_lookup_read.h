/* SPDX-License-Identifier: (GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause */
/*
 * Reads answered by xos_lookup: the item table that an agent shares with the module, and the
 * datagrams that query it. See Documentation/design/lookup.rst.
 */
#ifndef _UAPI_LINUX_XOS_LOOKUP_READ_H
#define _UAPI_LINUX_XOS_LOOKUP_READ_H

#include <linux/types.h>

/* Items in one set of the table. */
#define XOS_LOOKUP_WAYS	    4
/* Bytes of data in an item. */
#define XOS_LOOKUP_DATA_MAX 1120
/* The module stops counting the uses of an item here. */
#define XOS_LOOKUP_USES_MAX 15

/**
 * struct xos_lookup_item - the reply to a read of one key; written by the agent
 * @seq: sequence lock: odd while the other fields are invalid, and changed by every update
 * @head_len: bytes of @data that reply to XOS_READ_VERSION
 * @len: bytes of @data that reply to XOS_READ_VALUE
 * @generation: the item is valid only while the table has this generation
 * @id: keyed hash of the key
 * @data: opaque to the module
 */
struct xos_lookup_item {
	__u32 seq;
	__u16 head_len;
	__u16 len;
	__u64 generation;
	__u64 id[2];
	__u8 data[XOS_LOOKUP_DATA_MAX];
};

/**
 * struct xos_lookup_set - the items whose id[0], modulo the number of sets, is the set's index
 * @tag: id[0] of each item
 * @uses: raised by the module for each hit, lowered by the agent; updates may be lost
 * @reserved: zero
 * @item: the items
 */
struct xos_lookup_set {
	__u64 tag[XOS_LOOKUP_WAYS];
	__u8 uses[XOS_LOOKUP_WAYS];
	__u8 reserved[28];
	struct xos_lookup_item item[XOS_LOOKUP_WAYS];
};

/**
 * struct xos_lookup_items - the item table; page-aligned memory of the agent, in host byte order
 * @generation: the agent raises it to invalidate all items
 * @lease_end_ns: CLOCK_BOOTTIME of the agent from which no item is valid
 * @count: valid items, for display
 * @reserved: zero
 * @set: a power of two of sets
 */
struct xos_lookup_items {
	__u64 generation;
	__u64 lease_end_ns;
	__u32 count;
	__u8 reserved[44];
	struct xos_lookup_set set[];
};

/*
 * A datagram is a header, an encrypted body, a tag and, in a request, padding. Numbers are
 * big-endian. A reply repeats the header with XOS_READ_REPLY and its own body length, and is
 * never longer than the request.
 *
 * The body is encrypted with ChaCha20-Poly1305 (RFC 8439) under the session's aead-key, with the
 * header as associated data. The nonce is three little-endian 32-bit words: 0, the counter, and 0
 * in a request or 1 in a reply.
 */
#define XOS_READ_MAGIC	     0x584f5352 /* "XOSR" */
#define XOS_READ_OFF_SESSION 4 /* u16 */
#define XOS_READ_OFF_COOKIE  6 /* u16, chosen by the requester */
#define XOS_READ_OFF_KIND    8 /* u16, enum xos_read_kind */
#define XOS_READ_OFF_LEN     10 /* u16, bytes of the body */
#define XOS_READ_OFF_COUNTER 12 /* u32, from 1, used once in a session */
#define XOS_READ_OFF_BODY    16
#define XOS_READ_TAG_LEN     16
#define XOS_READ_OVERHEAD    (XOS_READ_OFF_BODY + XOS_READ_TAG_LEN)
#define XOS_READ_BODY_MAX    (1 + XOS_LOOKUP_DATA_MAX)
#define XOS_READ_CIPHER_LEN  32
#define XOS_READ_ID_LEN	     16

/**
 * enum xos_read_kind - what a datagram requests
 * @XOS_READ_VERSION: the head of an item; the body is its id
 * @XOS_READ_VALUE: all data of an item; the body is its id
 * @XOS_READ_OWNER: the arc that contains a key; the body is a class (u8) and the key
 * @XOS_READ_REPLY: added to the kind in a reply, whose body is 0 for a miss, or 1 and the result
 */
enum xos_read_kind {
	XOS_READ_VERSION = 1,
	XOS_READ_VALUE = 2,
	XOS_READ_OWNER = 3,
	XOS_READ_REPLY = 0x8000,
};

/* The result of XOS_READ_OWNER. The end of the last arc of a class is empty. */
#define XOS_READ_ARC_EPOCH     0 /* u64 */
#define XOS_READ_ARC_ID	       8 /* 16 bytes */
#define XOS_READ_ARC_ADDR      24 /* 16 bytes */
#define XOS_READ_ARC_PORT      40 /* u16 */
#define XOS_READ_ARC_START_LEN 42 /* u16 */
#define XOS_READ_ARC_KEYS      44 /* the start, then the end */

#endif /* _UAPI_LINUX_XOS_LOOKUP_READ_H */
