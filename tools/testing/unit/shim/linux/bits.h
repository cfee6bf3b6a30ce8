/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_BITS_H
#define _XOS_SHIM_BITS_H

#define BIT_ULL(n) (1ULL << (n))

#endif
