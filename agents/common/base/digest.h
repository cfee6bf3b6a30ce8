/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The last step of Nettle's hashes and MACs, whose arguments differ between Nettle 3 and 4. */
#ifndef _XOS_BASE_DIGEST_H
#define _XOS_BASE_DIGEST_H

#include <nettle/chacha-poly1305.h>
#include <nettle/hmac.h>
#include <nettle/sha1.h>
#include <nettle/sha2.h>
#include <nettle/version.h>

#include <common/base/assert.h>
#include <common/base/bytes.h>

#if NETTLE_VERSION_MAJOR < 4
#define DIGEST_WHOLE(name, ctx, whole) name##_digest(ctx, sizeof(whole), whole)
#else
#define DIGEST_WHOLE(name, ctx, whole) name##_digest(ctx, whole)
#endif

/* NAME_finish(ctx, out, len) writes the first @len bytes of the digest to @out. */
#define DIGEST_DEFINE(name, size)                                                       \
	static inline void name##_finish(struct name##_ctx *ctx, void *out, size_t len) \
	{                                                                               \
		uint8_t whole[size];                                                    \
                                                                                        \
		xassert(len <= sizeof(whole));                                          \
		DIGEST_WHOLE(name, ctx, whole);                                         \
		memcpy(out, whole, len);                                                \
	}

DIGEST_DEFINE(sha1, SHA1_DIGEST_SIZE)
DIGEST_DEFINE(sha256, SHA256_DIGEST_SIZE)
DIGEST_DEFINE(hmac_sha1, SHA1_DIGEST_SIZE)
DIGEST_DEFINE(hmac_sha256, SHA256_DIGEST_SIZE)
DIGEST_DEFINE(chacha_poly1305, CHACHA_POLY1305_DIGEST_SIZE)

/* Write the first @len bytes of the SHA-256 of @data to @out. */
static inline void sha256_of(struct bytes data, void *out, size_t len)
{
	struct sha256_ctx ctx;

	sha256_init(&ctx);
	if (data.len)
		sha256_update(&ctx, data.len, data.data);
	sha256_finish(&ctx, out, len);
}

#endif
