/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_CRYPTO_UTILS_H
#define _XOS_SHIM_CRYPTO_UTILS_H

#include <nettle/memops.h>

#define crypto_xor		 memxor
#define crypto_memneq(a, b, len) (!memeql_sec(a, b, len))

#endif
