/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A value, encoded by reference to the one that it replaces. The steps of a transaction change a few
 * bytes around a key's value, and a patch keeps the log from repeating that value at each step.
 *
 *	u32 length, that many bytes, u32 offset and u32 length of a part of the old value; repeated
 *
 * The numbers are big-endian.
 */
#ifndef _XOS_STORE_PATCH_H
#define _XOS_STORE_PATCH_H

#include <common/store/store.h>

/**
 * store_patch_encode() - find the parts that two values share
 * @old: the value before
 * @value: the value after
 * @kept: a hint. Short values are not worth a search, so they get no other part
 * @out: memory for @value.len bytes
 *
 * Return: the length of the patch in @out, which is less than that of @value; 0 if there is none.
 */
size_t store_patch_encode(struct bytes old, struct bytes value, const struct store_kept *kept,
			  uint8_t *out);

/* Append the value that @patch makes of @old to @out. Return: 0 or -EBADMSG. */
[[nodiscard]] int store_patch_apply(struct bytes old, struct bytes patch, struct buf *out);

#endif
