// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/dht/hot/seal.h>

#include <endian.h>
#include <nettle/chacha.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/mutant.h>
#include <common/base/siphash.h>

void hot_keys_set(struct hot_keys *keys, uint16_t number, const uint8_t *secret)
{
	keys->number = number;
	memcpy(keys->cipher, secret, sizeof(keys->cipher));
	memcpy(keys->mac, secret + sizeof(keys->cipher), sizeof(keys->mac));
	for (size_t i = 0; i < 2; i++)
		keys->mac[i] = le64toh(keys->mac[i]);
}

/* Encrypt or decrypt from the start of the key stream of a request. */
static void stream_xor(const struct hot_keys *keys, uint32_t counter, uint8_t *data, size_t len)
{
	uint64_t nonce = htole64(counter);
	struct chacha_ctx ctx;

	chacha_set_key(&ctx, keys->cipher);
	chacha_set_nonce(&ctx, (const uint8_t *)&nonce);
	chacha_crypt(&ctx, len, data, data);
}

struct bytes hot_request_seal(const struct hot_keys *keys, const struct hot_request *q,
			      uint8_t *out)
{
	size_t pad = q->result_max < q->body.len ? 0 : 1 + q->result_max - q->body.len;
	size_t tag_at = XOS_READ_OFF_BODY + q->body.len;

	xassert(q->body.len && q->body.len + pad <= XOS_READ_BODY_MAX);
	be32_store(out, XOS_READ_MAGIC);
	be16_store(out + XOS_READ_OFF_SESSION, keys->number);
	be16_store(out + XOS_READ_OFF_COOKIE, q->cookie);
	be16_store(out + XOS_READ_OFF_KIND, q->kind);
	be16_store(out + XOS_READ_OFF_LEN, (uint16_t)q->body.len);
	be32_store(out + XOS_READ_OFF_COUNTER, q->counter);
	memcpy(out + XOS_READ_OFF_BODY, q->body.data, q->body.len);
	stream_xor(keys, q->counter, out + XOS_READ_OFF_BODY, q->body.len);
	be64_store(out + tag_at, siphash(keys->mac, out, tag_at));
	memset(out + tag_at + XOS_READ_TAG_LEN, 0, pad);
	return bytes_of(out, tag_at + XOS_READ_TAG_LEN + pad);
}

bool hot_reply_plausible(struct bytes dgram)
{
	return dgram.len > XOS_READ_OVERHEAD && dgram.len <= HOT_DGRAM_MAX &&
	       be16_load(dgram.data + XOS_READ_OFF_KIND) & XOS_READ_REPLY;
}

bool hot_reply_authentic(const struct hot_keys *keys, struct bytes reply)
{
	size_t tag_at = reply.len - XOS_READ_TAG_LEN;

	return siphash(keys->mac, reply.data, tag_at) == be64_load(reply.data + tag_at) ||
	       MUTANT(hot_tag_unchecked);
}

struct bytes hot_reply_open(const struct hot_keys *keys, size_t request_len, struct bytes reply,
			    uint8_t *out)
{
	size_t len = reply.len - XOS_READ_OVERHEAD;
	uint8_t *body = out + request_len;

	memset(out, 0, request_len);
	memcpy(body, reply.data + XOS_READ_OFF_BODY, len);
	stream_xor(keys, be32_load(reply.data + XOS_READ_OFF_COUNTER), out, request_len + len);
	return bytes_of(body + 1, body[0] ? len - 1 : 0);
}
