// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/crc32c.h>

#include <string.h>
#if defined(__aarch64__)
#include <arm_acle.h>
#include <endian.h>
#include <sys/auxv.h>
#endif

#define POLY 0x82f63b78u /* reflected 0x1edc6f41 */

static uint32_t crc32c_soft(uint32_t crc, const uint8_t *p, size_t len)
{
	while (len--) {
		crc ^= *p++;
		for (int k = 0; k < 8; k++)
			crc = (crc >> 1) ^ (POLY & -(crc & 1));
	}
	return crc;
}

#if defined(__x86_64__)
__attribute__((target("sse4.2"))) static uint32_t crc32c_hard(uint32_t crc, const uint8_t *p,
							      size_t len)
{
	uint64_t c = crc, v;
	uint32_t half;

	for (; len >= 4 * sizeof(v); len -= 4 * sizeof(v)) {
#pragma GCC unroll 4
		for (int i = 0; i < 4; i++, p += sizeof(v)) {
			memcpy(&v, p, sizeof(v));
			c = __builtin_ia32_crc32di(c, v);
		}
	}
	for (; len >= sizeof(v); len -= sizeof(v), p += sizeof(v)) {
		memcpy(&v, p, sizeof(v));
		c = __builtin_ia32_crc32di(c, v);
	}
	crc = (uint32_t)c;
	if (len >= sizeof(half)) {
		memcpy(&half, p, sizeof(half));
		crc = __builtin_ia32_crc32si(crc, half);
		len -= sizeof(half);
		p += sizeof(half);
	}
	while (len--)
		crc = __builtin_ia32_crc32qi(crc, *p++);
	return crc;
}
#elif defined(__aarch64__)
__attribute__((target("+crc"))) static uint32_t crc32c_hard(uint32_t crc, const uint8_t *p,
							    size_t len)
{
	uint64_t v;

	for (; len >= sizeof(v); len -= sizeof(v), p += sizeof(v)) {
		memcpy(&v, p, sizeof(v));
		crc = __crc32cd(crc, le64toh(v));
	}
	while (len--)
		crc = __crc32cb(crc, *p++);
	return crc;
}
#endif

uint32_t crc32c(uint32_t crc, const void *data, size_t len)
{
	crc = ~crc;
#if defined(__x86_64__)
	if (__builtin_cpu_supports("sse4.2"))
		return ~crc32c_hard(crc, data, len);
#elif defined(__aarch64__)
	if (getauxval(AT_HWCAP) & HWCAP_CRC32)
		return ~crc32c_hard(crc, data, len);
#endif
	return ~crc32c_soft(crc, data, len);
}
