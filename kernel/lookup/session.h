/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Sessions authenticate and encrypt reads (linux/xos_lookup_read.h). The agent creates one for each
 * requester and sends it the secret. Also compiled into the simulator.
 */
#ifndef _XOS_LOOKUP_SESSION_H
#define _XOS_LOOKUP_SESSION_H

#include <linux/siphash.h>
#include <linux/spinlock.h>
#include <linux/types.h>

#include <linux/xos_lookup.h>
#include <linux/xos_lookup_read.h>

#include "../compat/chacha.h"

/**
 * struct xosl_session - keys and replay window of one requester
 * @lock: guards the rest
 * @top: highest counter accepted
 * @seen: bit n: counter @top - n was accepted
 * @end_ns: CLOCK_BOOTTIME at which the session expires
 * @cipher: ChaCha20 key
 * @mac: SipHash key
 */
struct xosl_session {
	spinlock_t lock;
	u32 top;
	u64 seen;
	u64 end_ns;
	u32 cipher[XOS_READ_CIPHER_LEN / 4];
	siphash_key_t mac;
};

/**
 * struct xosl_exchange - cipher state between a request and its reply
 * @state: ChaCha20 state
 * @stream: current block of the key stream
 * @used: bytes of @stream that are spent
 * @mac: SipHash key
 */
struct xosl_exchange {
	struct xos_chacha state;
	u8 stream[CHACHA_BLOCK_SIZE];
	u32 used;
	siphash_key_t mac;
};

/**
 * xosl_session_set() - start a session, replacing the previous one in its slot
 * @s: session whose lock is initialised
 * @secret: XOS_LOOKUP_SECRET_LEN bytes, never used before
 * @lifetime_ms: how long it lasts
 */
void xosl_session_set(struct xosl_session *s, const u8 *secret, u32 lifetime_ms);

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
