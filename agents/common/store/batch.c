// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/batch.h>

#include <errno.h>

#include <common/base/be.h>
#include <common/store/patch.h>

enum op_kind { OP_SET, OP_DEL, OP_PATCH };

int store_batch_check(const struct store_op *ops, uint32_t n, uint64_t *bytes)
{
	*bytes = 0;
	if (!n || n > STORE_BATCH_MAX)
		return -EINVAL;
	for (uint32_t i = 0; i < n; i++) {
		if (ops[i].key.len > STORE_KEY_MAX ||
		    (!ops[i].del && ops[i].value.len > STORE_VALUE_MAX))
			return -EINVAL;
		*bytes += ops[i].key.len + (ops[i].del ? 0 : ops[i].value.len);
	}
	return 0;
}

int store_batch_encode(const struct store_op *ops, uint32_t n, const struct bytes *old,
		       struct buf *out)
{
	for (uint32_t i = 0; i < n; i++) {
		const struct store_op *op = &ops[i];
		size_t len = op->del ? 0 : op->value.len;
		uint8_t *at = buf_reserve(out, STORE_BATCH_OP_HDR + op->key.len + len);
		size_t patch = 0;

		if (!at)
			return -EMSGSIZE;
		if (old && old[i].len && len)
			patch = store_patch_encode(old[i], op->value, &op->kept,
						   at + STORE_BATCH_OP_HDR + op->key.len);
		*at = patch ? OP_PATCH : op->del ? OP_DEL : OP_SET;
		be16_store(at + 1, (uint16_t)op->key.len);
		be32_store(at + 3, (uint32_t)(patch ?: len));
		at += STORE_BATCH_OP_HDR;
		if (op->key.len)
			memcpy(at, op->key.data, op->key.len);
		if (patch)
			out->len -= len - patch;
		else if (len)
			memcpy(at + op->key.len, op->value.data, len);
	}
	return 0;
}

int store_batch_next(struct bytes *in, struct store_op *op, bool *patch)
{
	size_t key, value;

	if (!in->len)
		return -ENODATA;
	if (in->len < STORE_BATCH_OP_HDR || in->data[0] > OP_PATCH)
		return -EBADMSG;
	key = be16_load(in->data + 1);
	value = be32_load(in->data + 3);
	if (key > STORE_KEY_MAX || value > STORE_VALUE_MAX ||
	    in->len - STORE_BATCH_OP_HDR < key + value)
		return -EBADMSG;
	*op = (struct store_op){
		.key = bytes_of(in->data + STORE_BATCH_OP_HDR, key),
		.value = bytes_of(in->data + STORE_BATCH_OP_HDR + key, value),
		.del = in->data[0] == OP_DEL,
	};
	*patch = in->data[0] == OP_PATCH;
	*in = bytes_of(in->data + STORE_BATCH_OP_HDR + key + value,
		       in->len - STORE_BATCH_OP_HDR - key - value);
	return 0;
}
