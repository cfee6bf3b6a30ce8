/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ChaCha20-Poly1305 (RFC 8439) for the datagrams of linux/xos_lookup_read.h, in place. The header
 * is the associated data, and the tag follows the body. Also compiled into the simulator.
 */
#ifndef _XOS_LOOKUP_AEAD_H
#define _XOS_LOOKUP_AEAD_H

#include <linux/types.h>

/**
 * xosl_aead_seal() - encrypt the body of a datagram and append the tag
 * @data: datagram
 * @len: bytes of its body
 * @nonce: the last 64 bits of the nonce; the others are 0
 * @key: XOS_LOOKUP_AEAD_KEY_LEN bytes
 */
void xosl_aead_seal(u8 *data, u32 len, u64 nonce, const u8 *key);

/**
 * xosl_aead_open() - verify the tag of a datagram and decrypt its body
 * @data: datagram; unchanged if the tag is wrong
 * @len: bytes of its body
 * @nonce: as for xosl_aead_seal()
 * @key: as for xosl_aead_seal()
 *
 * Return: whether the tag is right.
 */
bool xosl_aead_open(u8 *data, u32 len, u64 nonce, const u8 *key);

#endif
