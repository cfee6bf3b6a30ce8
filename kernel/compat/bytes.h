/* SPDX-License-Identifier: GPL-2.0-only */
/* Unaligned access and CRC32C. Separate from compat.h because userspace tests include it. */
#ifndef _XOS_COMPAT_BYTES_H
#define _XOS_COMPAT_BYTES_H

#include <linux/crc32.h>
#include <linux/version.h>

#if defined(__KERNEL__) && LINUX_VERSION_CODE >= KERNEL_VERSION(6, 12, 0)
#include <linux/unaligned.h>
#else
#include <asm/unaligned.h>
#endif

#if defined(__KERNEL__) && LINUX_VERSION_CODE >= KERNEL_VERSION(6, 15, 0)
#define xos_crc32c crc32c
#else
#define xos_crc32c __crc32c_le
#endif

#endif /* _XOS_COMPAT_BYTES_H */
