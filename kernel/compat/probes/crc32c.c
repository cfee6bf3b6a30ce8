// SPDX-License-Identifier: GPL-2.0-only
#include <linux/crc32.h>

#if !PROBE_NEW
/* Conflicts with the function. */
extern int crc32c;
#endif

static u32 __maybe_unused probe(const u8 *data)
{
#if PROBE_NEW
	return crc32c(0, data, 1);
#else
	return __crc32c_le(0, data, 1);
#endif
}
