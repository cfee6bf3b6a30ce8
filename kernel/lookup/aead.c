// SPDX-License-Identifier: GPL-2.0-only
/*
 * chacha20poly1305_encrypt() computes the block for the Poly1305 key on its own, and a single block
 * never uses SIMD. For short messages that is a large part of the cost. Here that block and the
 * first blocks of the key stream come from one call. The output is the same.
 */
#include "aead.h"

#include <crypto/chacha.h>
#include <crypto/poly1305.h>
#include <crypto/utils.h>
#include <linux/build_bug.h>
#include <linux/minmax.h>
#include <linux/string.h>
#include <linux/unaligned.h>

#include <linux/xos_lookup.h>
#include <linux/xos_lookup_read.h>

/* With the block for the key these are four blocks, which 128-bit SIMD computes together. */
#define AEAD_HEAD_LEN (3U * CHACHA_BLOCK_SIZE)

static_assert(XOS_LOOKUP_AEAD_KEY_LEN == CHACHA_KEY_SIZE, "wrong key length");
static_assert(XOS_READ_TAG_LEN == POLY1305_DIGEST_SIZE, "wrong tag length");
static_assert(XOS_READ_OFF_BODY % POLY1305_BLOCK_SIZE == 0, "the header would need padding");

/**
 * struct aead - cipher state for one datagram
 * @chacha: continues after @stream
 * @key: the key as words
 * @stream: the block that starts with the Poly1305 key, then the key stream for the body's head
 */
struct aead {
	struct chacha_state chacha;
	u32 key[CHACHA_KEY_SIZE / sizeof(u32)];
	u8 stream[CHACHA_BLOCK_SIZE + AEAD_HEAD_LEN];
};

static void aead_init(struct aead *a, u32 len, u64 nonce, const u8 *key)
{
	u32 blocks = 1 + (min(len, AEAD_HEAD_LEN) + CHACHA_BLOCK_SIZE - 1) / CHACHA_BLOCK_SIZE;
	u8 iv[CHACHA_IV_SIZE] = {};
	u32 i;

	for (i = 0; i < CHACHA_KEY_SIZE / sizeof(u32); i++)
		a->key[i] = get_unaligned_le32(key + i * sizeof(u32));
	put_unaligned_le64(nonce, iv + CHACHA_IV_SIZE - sizeof(nonce));
	chacha_init(&a->chacha, a->key, iv);
	memset(a->stream, 0, sizeof(a->stream));
	chacha20_crypt(&a->chacha, a->stream, a->stream, blocks * CHACHA_BLOCK_SIZE);
}

static void aead_crypt(struct aead *a, u8 *body, u32 len)
{
	u32 head = min(len, AEAD_HEAD_LEN);

	crypto_xor(body, a->stream + CHACHA_BLOCK_SIZE, head);
	if (len > head)
		chacha20_crypt(&a->chacha, body + head, body + head, len - head);
}

static void aead_tag(const struct aead *a, const u8 *data, u32 len, u8 *tag)
{
	u8 trailer[2 * POLY1305_BLOCK_SIZE] = {};
	u32 pad = -len % POLY1305_BLOCK_SIZE;
	struct poly1305_desc_ctx poly;

	put_unaligned_le64(XOS_READ_OFF_BODY, trailer + pad);
	put_unaligned_le64(len, trailer + pad + sizeof(u64));
	poly1305_init(&poly, a->stream);
	poly1305_update(&poly, data, XOS_READ_OFF_BODY + len);
	poly1305_update(&poly, trailer, pad + 2 * sizeof(u64));
	poly1305_final(&poly, tag);
}

void xosl_aead_seal(u8 *data, u32 len, u64 nonce, const u8 *key)
{
	u8 *body = data + XOS_READ_OFF_BODY;
	struct aead a;

	aead_init(&a, len, nonce, key);
	aead_crypt(&a, body, len);
	aead_tag(&a, data, len, body + len);
	memzero_explicit(&a, sizeof(a));
}

bool xosl_aead_open(u8 *data, u32 len, u64 nonce, const u8 *key)
{
	u8 *body = data + XOS_READ_OFF_BODY;
	u8 tag[XOS_READ_TAG_LEN];
	struct aead a;
	bool valid;

	aead_init(&a, len, nonce, key);
	aead_tag(&a, data, len, tag);
	valid = !crypto_memneq(tag, body + len, sizeof(tag));
	if (valid)
		aead_crypt(&a, body, len);
	memzero_explicit(&a, sizeof(a));
	memzero_explicit(tag, sizeof(tag));
	return valid;
}
