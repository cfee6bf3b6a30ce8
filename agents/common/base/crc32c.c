// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/crc32c.h>

#include <string.h>
#if defined(__x86_64__)
#include <immintrin.h>
#elif defined(__aarch64__)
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
/* Bytes of a lane, and x^(8 n - 33) mod POLY for n = LANE and 2 LANE. */
#define LANE	((size_t)128)
#define SHIFT_1 0x0d3b6092
#define SHIFT_2 0xb9e02b86

/*
 * The CRC instruction takes three cycles but can start in each, so three lanes run side by side.
 * A carry-less multiplication then moves the sums of the first two to the end of the third.
 */
__attribute__((target("sse4.2,pclmul"))) static uint32_t crc32c_lanes(uint32_t crc,
								      const uint8_t *p)
{
	const __m128i shift = _mm_set_epi64x(SHIFT_1, SHIFT_2);
	uint64_t a = crc, b = 0, c = 0, v[3];
	__m128i sums;

#pragma GCC unroll 16
	for (size_t at = 0; at < LANE; at += sizeof(*v)) {
		memcpy(&v[0], p + at, sizeof(*v));
		memcpy(&v[1], p + LANE + at, sizeof(*v));
		memcpy(&v[2], p + 2 * LANE + at, sizeof(*v));
		a = _mm_crc32_u64(a, v[0]);
		b = _mm_crc32_u64(b, v[1]);
		c = _mm_crc32_u64(c, v[2]);
	}
	sums = _mm_set_epi64x((long long)b, (long long)a);
	sums = _mm_clmulepi64_si128(sums, shift, 0x00) ^ _mm_clmulepi64_si128(sums, shift, 0x11);
	return (uint32_t)(c ^ _mm_crc32_u64(0, (uint64_t)_mm_cvtsi128_si64(sums)));
}

__attribute__((target("sse4.2"))) static uint32_t crc32c_hard(uint32_t crc, const uint8_t *p,
							      size_t len)
{
	uint64_t c = crc, v;
	uint32_t half;

	for (; len >= 3 * LANE && __builtin_cpu_supports("pclmul"); len -= 3 * LANE, p += 3 * LANE)
		c = crc32c_lanes((uint32_t)c, p);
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
