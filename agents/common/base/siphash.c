// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/base/siphash.h>

#include <stdbool.h>
#include <string.h>

#define ROTL(x, b) (((x) << (b)) | ((x) >> (64 - (b))))

static inline __attribute__((always_inline)) void sip_round(uint64_t v[4])
{
	v[0] += v[1];
	v[1] = ROTL(v[1], 13) ^ v[0];
	v[0] = ROTL(v[0], 32);
	v[2] += v[3];
	v[3] = ROTL(v[3], 16) ^ v[2];
	v[0] += v[3];
	v[3] = ROTL(v[3], 21) ^ v[0];
	v[2] += v[1];
	v[1] = ROTL(v[1], 17) ^ v[2];
	v[2] = ROTL(v[2], 32);
}

static inline __attribute__((always_inline)) uint64_t sip(const uint64_t key[2], const void *data,
							  size_t len, bool strong)
{
	uint64_t v[4] = { key[0] ^ 0x736f6d6570736575ULL, key[1] ^ 0x646f72616e646f6dULL,
			  key[0] ^ 0x6c7967656e657261ULL, key[1] ^ 0x7465646279746573ULL };
	uint64_t m, tail = (uint64_t)len << 56;
	const uint8_t *p = data;
	size_t left = len;

	for (; left >= 8; left -= 8, p += 8) {
		memcpy(&m, p, 8);
		v[3] ^= m;
		sip_round(v);
		if (strong)
			sip_round(v);
		v[0] ^= m;
	}
	if (left && len >= 8) {
		memcpy(&m, p + left - 8, 8);
		tail |= m >> (64 - 8 * left);
	} else {
		for (size_t i = 0; i < left; i++)
			tail |= (uint64_t)p[i] << (8 * i);
	}
	v[3] ^= tail;
	sip_round(v);
	if (strong)
		sip_round(v);
	v[0] ^= tail;
	v[2] ^= 0xff;
	sip_round(v);
	sip_round(v);
	sip_round(v);
	if (strong)
		sip_round(v);
	return v[0] ^ v[1] ^ v[2] ^ v[3];
}

uint64_t siphash(const uint64_t key[2], const void *data, size_t len)
{
	return sip(key, data, len, true);
}

uint64_t siphash13(const uint64_t key[2], const void *data, size_t len)
{
	return sip(key, data, len, false);
}
