/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_SIPHASH_H
#define _XOS_SHIM_SIPHASH_H

#include <common/base/siphash.h>

typedef struct {
	uint64_t key[2];
} siphash_key_t;

/* The agents' function has the same name and another order of arguments. */
#define siphash(data, len, k) (siphash)((k)->key, data, len)

#endif
