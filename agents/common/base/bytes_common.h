/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How many bytes two values share at their start or end, up to a limit. */
#ifndef _XOS_BASE_BYTES_COMMON_H
#define _XOS_BASE_BYTES_COMMON_H

#include <common/base/bytes.h>

/* Bytes that are compared at a time. */
#define BYTES_STRIDE 32

static inline size_t bytes_common_head(const uint8_t *a, const uint8_t *b, size_t most)
{
	size_t n = 0;

	while (n + BYTES_STRIDE <= most && !memcmp(a + n, b + n, BYTES_STRIDE))
		n += BYTES_STRIDE;
	while (n < most && a[n] == b[n])
		n++;
	return n;
}

/* @a and @b point to the ends of the values. */
static inline size_t bytes_common_tail(const uint8_t *a, const uint8_t *b, size_t most)
{
	size_t n = 0;

	while (n + BYTES_STRIDE <= most &&
	       !memcmp(a - n - BYTES_STRIDE, b - n - BYTES_STRIDE, BYTES_STRIDE))
		n += BYTES_STRIDE;
	while (n < most && *(a - n - 1) == *(b - n - 1))
		n++;
	return n;
}

#endif
