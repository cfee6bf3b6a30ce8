// SPDX-License-Identifier: GPL-2.0-or-later
#include <vnode/order/key.h>

#include <common/base/be.h>
#include <common/base/digest.h>

static void hash_text(struct sha256_ctx *h, struct bytes text)
{
	uint8_t len[8];

	be64_store(len, text.len);
	sha256_update(h, sizeof(len), len);
	if (text.len)
		sha256_update(h, text.len, text.data);
}

static uint64_t hash_two(struct bytes a, struct bytes b)
{
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct sha256_ctx h;

	sha256_init(&h);
	hash_text(&h, a);
	hash_text(&h, b);
	sha256_finish(&h, digest, sizeof(digest));
	return be64_load(digest);
}

uint64_t order_key(struct bytes who, struct bytes word)
{
	return ORDER_KEY | hash_two(who, word);
}

uint64_t order_print(struct bytes operation, struct bytes args)
{
	return hash_two(operation, args) | 1;
}

uint16_t order_caller(struct bytes user)
{
	return (uint16_t)hash_two(user, bytes_of(NULL, 0));
}

uint64_t order_owner(struct bytes user)
{
	return hash_two(user, bytes_of(NULL, 0)) | 1;
}
