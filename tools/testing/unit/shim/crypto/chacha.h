/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What kernel sources expect of this header, in userspace. */
#ifndef _XOS_SHIM_CHACHA_H
#define _XOS_SHIM_CHACHA_H

#include <linux/types.h>
#include <nettle/chacha.h>

#define CHACHA_IV_SIZE 16

struct chacha_state {
	struct chacha_ctx ctx;
};

/* The words of the key are in host order, which is little-endian on the supported machines. */
static inline void chacha_init(struct chacha_state *state, const u32 *key, const u8 *iv)
{
	chacha_set_key(&state->ctx, (const u8 *)key);
	chacha_set_nonce96(&state->ctx, iv + CHACHA_COUNTER32_SIZE);
	chacha_set_counter32(&state->ctx, iv);
}

static inline void chacha20_crypt(struct chacha_state *state, u8 *dst, const u8 *src, u32 len)
{
	chacha_crypt32(&state->ctx, len, dst, src);
}

#endif
