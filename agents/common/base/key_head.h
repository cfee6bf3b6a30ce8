/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The first bytes of a key as integers, padded with zeros. A binary search over an array of these
 * follows a pointer to a key only when two heads are equal.
 */
#ifndef _XOS_BASE_KEY_HEAD_H
#define _XOS_BASE_KEY_HEAD_H

#include <common/base/be.h>
#include <common/base/bytes.h>

#define KEY_HEAD_WORDS_MAX 8

/* @n: words of @head, at most KEY_HEAD_WORDS_MAX. */
static inline void key_head_set(uint64_t *head, size_t n, struct bytes key)
{
	uint8_t padded[8 * KEY_HEAD_WORDS_MAX] = { 0 };

	if (key.len)
		memcpy(padded, key.data, key.len < 8 * n ? key.len : 8 * n);
#pragma GCC unroll 8
	for (size_t i = 0; i < n; i++)
		head[i] = be64_load(padded + 8 * i);
}

/* Return: the order of the keys as from bytes_cmp(), or 0 if their heads do not decide it. */
static inline int key_head_cmp(const uint64_t *a, const uint64_t *b, size_t n)
{
#pragma GCC unroll 8
	for (size_t i = 0; i < n; i++) {
		if (a[i] != b[i])
			return a[i] > b[i] ? 1 : -1;
	}
	return 0;
}

#endif
