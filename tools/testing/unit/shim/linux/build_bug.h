/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_BUILD_BUG_H
#define _XOS_SHIM_BUILD_BUG_H

/* static_assert is a keyword of C23. */

#endif
