/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The read path of xos_lookup, compiled into a test. The test defines ktime_get_boottime_ns(). */
#ifndef _XOS_SHIM_LOOKUP_READS_H
#define _XOS_SHIM_LOOKUP_READS_H

/* NOLINTBEGIN(bugprone-suspicious-include) */
#include "kernel/lookup/aead.c"
#include "kernel/lookup/items.c"
#include "kernel/lookup/read.c"
#include "kernel/lookup/session.c"
#include "kernel/lookup/table.c"
/* NOLINTEND(bugprone-suspicious-include) */

#endif
