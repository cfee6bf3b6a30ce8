/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_KTIME_H
#define _XOS_SHIM_KTIME_H

#include <linux/kernel.h>

#define NSEC_PER_MSEC 1000000ULL

/* The test provides the clock. */
u64 ktime_get_boottime_ns(void);

#endif
