/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_BARRIER_H
#define _XOS_SHIM_BARRIER_H

#include <linux/kernel.h>

#define smp_load_acquire(p) __atomic_load_n(p, __ATOMIC_ACQUIRE)
#define smp_rmb()	    __atomic_thread_fence(__ATOMIC_ACQUIRE)

#endif
