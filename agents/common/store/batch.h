/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Batches of the stores: their limits, and how one lies in a record of the
 * append log.
 *
 *	u8 kind, u16 key length, u32 value length, key, value; and so on	(big-endian)
 *
 * Kind 0 sets the value, and 1 removes the key. With kind 2 a patch (patch.h) is in place of the value.
 */
#ifndef _XOS_STORE_BATCH_H
#define _XOS_STORE_BATCH_H

#include <common/store/store.h>

/* Bytes of an operation in a record besides key and value. */
#define STORE_BATCH_OP_HDR 7

/**
 * store_batch_check() - are all limits of store.h kept?
 * @ops: operations
 * @n: how many
 * @bytes: result: keys and values
 *
 * Return: 0 or -EINVAL.
 */
int store_batch_check(const struct store_op *ops, uint32_t n, uint64_t *bytes);

/**
 * store_batch_encode() - write a batch
 * @ops: operations, within the limits
 * @n: how many
 * @old: NULL, or for each operation the value that a patch may refer to, which may be empty
 * @out: appended to
 *
 * Return: 0 or -EMSGSIZE.
 */
[[nodiscard]] int store_batch_encode(const struct store_op *ops, uint32_t n,
				     const struct bytes *old, struct buf *out);

/**
 * store_batch_next() - read the next operation
 * @in: rest of the record; moved on
 * @op: result, borrowed from @in
 * @patch: result: the value of @op is a patch
 *
 * Return: 0, -ENODATA at the end, -EBADMSG when it is no batch.
 */
[[nodiscard]] int store_batch_next(struct bytes *in, struct store_op *op, bool *patch);

#endif
