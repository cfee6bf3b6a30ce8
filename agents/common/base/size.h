/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Sizes that are computed from input. An overflow gives SIZE_MAX, which every allocator refuses. */
#ifndef _XOS_BASE_SIZE_H
#define _XOS_BASE_SIZE_H

#include <stdckdint.h>
#include <stddef.h>
#include <stdint.h>

static inline size_t size_add(size_t a, size_t b)
{
	size_t sum;

	return ckd_add(&sum, a, b) ? SIZE_MAX : sum;
}

static inline size_t size_mul(size_t a, size_t b)
{
	size_t product;

	return ckd_mul(&product, a, b) ? SIZE_MAX : product;
}

/* The size of *@p with @n elements in its flexible array @member. */
#define struct_size(p, member, n) size_add(sizeof(*(p)), size_mul(n, sizeof((p)->member[0])))

#endif
