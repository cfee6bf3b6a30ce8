/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_CHACHA_H
#define _XOS_SHIM_CHACHA_H

#include <linux/types.h>
#include <nettle/chacha.h>
#include <string.h>

#define CHACHA_CONSTANT_EXPA 0x61707865U
#define CHACHA_CONSTANT_ND_3 0x3320646eU
#define CHACHA_CONSTANT_2_BY 0x79622d32U
#define CHACHA_CONSTANT_TE_K 0x6b206574U

static inline void chacha20_block(u32 *state, u8 *stream)
{
	static const u8 zero[CHACHA_BLOCK_SIZE];
	struct chacha_ctx ctx;

	memcpy(ctx.state, state, sizeof(ctx.state));
	chacha_crypt(&ctx, sizeof(zero), stream, zero);
	state[12]++;
}

#endif
