/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_SPINLOCK_H
#define _XOS_SHIM_SPINLOCK_H

#include <common/base/assert.h>

typedef int spinlock_t;

static inline void spin_lock_init(spinlock_t *lock)
{
	*lock = 0;
}

static inline void spin_lock_bh(spinlock_t *lock)
{
	xassert(!*lock);
	*lock = 1;
}

static inline void spin_unlock_bh(spinlock_t *lock)
{
	xassert(*lock);
	*lock = 0;
}

#endif
