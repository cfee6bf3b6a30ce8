/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_CHACHA20POLY1305_H
#define _XOS_SHIM_CHACHA20POLY1305_H

#include <endian.h>
#include <linux/types.h>
#include <string.h>

#include <common/base/digest.h>

#define CHACHA20POLY1305_KEY_SIZE     CHACHA_POLY1305_KEY_SIZE
#define CHACHA20POLY1305_AUTHTAG_SIZE CHACHA_POLY1305_DIGEST_SIZE

static inline void shim_aead_init(struct chacha_poly1305_ctx *ctx, const u8 *ad, size_t ad_len,
				  u64 nonce, const u8 *key)
{
	const u32 iv[] = { 0, htole32((u32)nonce), htole32((u32)(nonce >> 32)) };

	chacha_poly1305_set_key(ctx, key);
	chacha_poly1305_set_nonce(ctx, (const u8 *)iv);
	chacha_poly1305_update(ctx, ad_len, ad);
}

static inline void chacha20poly1305_encrypt(u8 *dst, const u8 *src, size_t len, const u8 *ad,
					    size_t ad_len, u64 nonce, const u8 *key)
{
	struct chacha_poly1305_ctx ctx;

	shim_aead_init(&ctx, ad, ad_len, nonce, key);
	chacha_poly1305_encrypt(&ctx, len, dst, src);
	chacha_poly1305_finish(&ctx, dst + len, CHACHA20POLY1305_AUTHTAG_SIZE);
}

/* @len includes the tag. */
static inline bool chacha20poly1305_decrypt(u8 *dst, const u8 *src, size_t len, const u8 *ad,
					    size_t ad_len, u64 nonce, const u8 *key)
{
	u8 tag[CHACHA20POLY1305_AUTHTAG_SIZE];
	struct chacha_poly1305_ctx ctx;

	if (len < sizeof(tag))
		return false;
	len -= sizeof(tag);
	shim_aead_init(&ctx, ad, ad_len, nonce, key);
	chacha_poly1305_decrypt(&ctx, len, dst, src);
	chacha_poly1305_finish(&ctx, tag, sizeof(tag));
	return !memcmp(tag, src + len, sizeof(tag));
}

#endif
