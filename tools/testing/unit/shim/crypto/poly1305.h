/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_POLY1305_H
#define _XOS_SHIM_POLY1305_H

#include <linux/types.h>
#include <string.h>

/* Nettle exports Poly1305 only together with a cipher. This is RFC 8439, 2.5, on little-endian. */
#define POLY1305_BLOCK_SIZE  16
#define POLY1305_DIGEST_SIZE 16

typedef unsigned _BitInt(256) poly1305_number;

struct poly1305_desc_ctx {
	poly1305_number sum;
	unsigned __int128 r;
	unsigned __int128 s;
	u8 block[POLY1305_BLOCK_SIZE];
	u32 filled;
};

static inline void poly1305_init(struct poly1305_desc_ctx *p, const u8 *key)
{
	*p = (struct poly1305_desc_ctx){};
	memcpy(&p->r, key, sizeof(p->r));
	memcpy(&p->s, key + sizeof(p->r), sizeof(p->s));
	p->r &= 0x0ffffffc0ffffffc0ffffffc0fffffffuwb;
}

/* The result is below twice the modulus 2^130 - 5. */
static inline poly1305_number poly1305_fold(poly1305_number n)
{
	return (n & (((poly1305_number)1 << 130) - 1)) + 5 * (n >> 130);
}

static inline void poly1305_block(struct poly1305_desc_ctx *p)
{
	unsigned __int128 block = 0;

	memcpy(&block, p->block, p->filled);
	p->sum = poly1305_fold((p->sum + block + ((poly1305_number)1 << 8 * p->filled)) * p->r);
	p->filled = 0;
}

static inline void poly1305_update(struct poly1305_desc_ctx *p, const u8 *data, u32 len)
{
	for (u32 i = 0; i < len; i++) {
		p->block[p->filled++] = data[i];
		if (p->filled == POLY1305_BLOCK_SIZE)
			poly1305_block(p);
	}
}

static inline void poly1305_final(struct poly1305_desc_ctx *p, u8 *tag)
{
	const poly1305_number modulus = ((poly1305_number)1 << 130) - 5;

	if (p->filled)
		poly1305_block(p);
	p->s += (unsigned __int128)(p->sum < modulus ? p->sum : p->sum - modulus);
	memcpy(tag, &p->s, POLY1305_DIGEST_SIZE);
}

#endif
