/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Sessions authenticate and encrypt reads (linux/xos_lookup_read.h). The agent creates one for each
 * requester and sends it the key. Also compiled into the simulator.
 */
#ifndef _XOS_LOOKUP_SESSION_H
#define _XOS_LOOKUP_SESSION_H

#include <linux/spinlock.h>
#include <linux/types.h>

#include <linux/xos_lookup.h>
#include <linux/xos_lookup_read.h>

/**
 * struct xosl_session - key and replay window of one requester
 * @lock: guards the rest
 * @top: highest counter accepted
 * @seen: bit n: counter @top - n was accepted
 * @end_ns: CLOCK_BOOTTIME at which the session expires
 * @key: ChaCha20-Poly1305 key
 */
struct xosl_session {
	spinlock_t lock; /* also taken in softirq */
	u32 top;
	u64 seen;
	u64 end_ns;
	u8 key[XOS_LOOKUP_AEAD_KEY_LEN];
};

/**
 * struct xosl_exchange - cipher state between a request and its reply
 * @key: copy of the session's key, because the session may be replaced in between
 */
struct xosl_exchange {
	u8 key[XOS_LOOKUP_AEAD_KEY_LEN];
};

/**
 * xosl_session_set() - start a session, replacing the previous one in its slot
 * @s: session whose lock is initialised
 * @key: XOS_LOOKUP_AEAD_KEY_LEN bytes, never used before
 * @lifetime_ms: how long it lasts
 */
void xosl_session_set(struct xosl_session *s, const u8 *key, u32 lifetime_ms);

/**
 * xosl_session_open() - authenticate a request and decrypt its body in place
 * @s: session that the header names
 * @data: datagram
 * @body_len: bytes of its body; the tag follows
 * @x: result, for xosl_session_seal()
 *
 * Return: 0; -EACCES for a wrong tag or an expired session; -EALREADY for a replay.
 */
int xosl_session_open(struct xosl_session *s, u8 *data, u32 body_len, struct xosl_exchange *x);

/**
 * xosl_session_seal() - turn the datagram into the reply: header, encryption and tag
 * @x: from xosl_session_open(); wiped
 * @data: datagram with the body of the reply
 * @body_len: bytes of that body
 *
 * Return: bytes of the reply.
 */
u32 xosl_session_seal(struct xosl_exchange *x, u8 *data, u32 body_len);

#endif
