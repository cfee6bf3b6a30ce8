/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_CRC32_H
#define _XOS_SHIM_CRC32_H

#include <common/base/crc32c.h>
#include <linux/types.h>

/* The kernel neither inverts before nor after. */
#define crc32c(crc, data, len) (~crc32c(~(crc), data, len))

#endif
