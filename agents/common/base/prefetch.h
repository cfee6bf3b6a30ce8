/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_COMMON_BASE_PREFETCH_H
#define _XOS_COMMON_BASE_PREFETCH_H

#include <stddef.h>

/* Start loading @len bytes into the CPU cache. @at may be NULL or stale. */
static inline __attribute__((always_inline)) void prefetch_range(const void *at, size_t len)
{
	for (size_t i = 0; at && i < len; i += 64)
		__builtin_prefetch((const char *)at + i);
}

#endif
