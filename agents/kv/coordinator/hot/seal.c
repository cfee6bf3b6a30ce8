// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/coordinator/hot/seal.h>

#include <endian.h>
#include <nettle/memops.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/digest.h>
#include <common/base/mutant.h>

void hot_keys_set(struct hot_keys *keys, uint16_t number, const uint8_t *secret)
{
	keys->number = number;
	memcpy(keys->cipher, secret, sizeof(keys->cipher));
}

/* The header of a datagram determines the nonce, and is the associated data. */
static void aead_init(struct chacha_poly1305_ctx *ctx, const struct hot_keys *keys,
		      const uint8_t *header)
{
	bool reply = be16_load(header + XOS_READ_OFF_KIND) & XOS_READ_REPLY;
	const uint32_t nonce[] = { 0, htole32(be32_load(header + XOS_READ_OFF_COUNTER)),
				   htole32(reply) };

	chacha_poly1305_set_key(ctx, keys->cipher);
	chacha_poly1305_set_nonce(ctx, (const uint8_t *)nonce);
	chacha_poly1305_update(ctx, XOS_READ_OFF_BODY, header);
}

struct bytes hot_request_seal(const struct hot_keys *keys, const struct hot_request *q,
			      uint8_t *out)
{
	size_t pad = q->result_max < q->body.len ? 0 : 1 + q->result_max - q->body.len;
	size_t tag_at = XOS_READ_OFF_BODY + q->body.len;
	struct chacha_poly1305_ctx ctx;

	xassert(q->body.len && q->body.len + pad <= XOS_READ_BODY_MAX);
	be32_store(out, XOS_READ_MAGIC);
	be16_store(out + XOS_READ_OFF_SESSION, keys->number);
	be16_store(out + XOS_READ_OFF_COOKIE, q->cookie);
	be16_store(out + XOS_READ_OFF_KIND, q->kind);
	be16_store(out + XOS_READ_OFF_LEN, (uint16_t)q->body.len);
	be32_store(out + XOS_READ_OFF_COUNTER, q->counter);
	aead_init(&ctx, keys, out);
	chacha_poly1305_encrypt(&ctx, q->body.len, out + XOS_READ_OFF_BODY, q->body.data);
	chacha_poly1305_finish(&ctx, out + tag_at, XOS_READ_TAG_LEN);
	memset(out + tag_at + XOS_READ_TAG_LEN, 0, pad);
	return bytes_of(out, tag_at + XOS_READ_TAG_LEN + pad);
}

bool hot_reply_plausible(struct bytes dgram)
{
	return dgram.len > XOS_READ_OVERHEAD && dgram.len <= HOT_DGRAM_MAX &&
	       be16_load(dgram.data + XOS_READ_OFF_KIND) & XOS_READ_REPLY;
}

bool hot_reply_open(const struct hot_keys *keys, struct bytes dgram, struct hot_reply *out)
{
	const uint8_t *body = dgram.data + XOS_READ_OFF_BODY;
	size_t len = dgram.len - XOS_READ_OVERHEAD;
	struct chacha_poly1305_ctx ctx;
	uint8_t tag[XOS_READ_TAG_LEN];

	aead_init(&ctx, keys, dgram.data);
	chacha_poly1305_decrypt(&ctx, len, out->body, body);
	chacha_poly1305_finish(&ctx, tag, sizeof(tag));
	if (!memeql_sec(tag, body + len, sizeof(tag)) && !MUTANT(hot_tag_unchecked))
		return false;
	out->result = bytes_of(out->body + 1, out->body[0] ? len - 1 : 0);
	return true;
}
