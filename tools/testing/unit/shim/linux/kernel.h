/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_KERNEL_H
#define _XOS_SHIM_KERNEL_H

#include <linux/minmax.h>

#include <linux/types.h>

#define READ_ONCE(x)		      (*(const volatile __typeof__(x) *)&(x))
#define WRITE_ONCE(x, value)	      (*(volatile __typeof__(x) *)&(x) = (value))
#define container_of(p, type, member) ((type *)((const char *)(p)-offsetof(type, member)))

#endif
