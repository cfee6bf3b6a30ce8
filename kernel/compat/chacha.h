/* SPDX-License-Identifier: GPL-2.0-only */
/* The ChaCha20 block function, which every kernel has built in. Userspace tests include this. */
#ifndef _XOS_COMPAT_CHACHA_H
#define _XOS_COMPAT_CHACHA_H

#include <crypto/chacha.h>
#include <linux/string.h>
#include <linux/version.h>

/**
 * struct xos_chacha - state of the cipher
 * @x: its words
 * @state: the same, as kernels from 6.16 on take it
 */
struct xos_chacha {
	union {
		u32 x[16];
#if defined(__KERNEL__) && LINUX_VERSION_CODE >= KERNEL_VERSION(6, 16, 0)
		struct chacha_state state;
#else
		u32 state[16];
#endif
	};
};

/* The original layout: a 64-bit block counter and a 64-bit nonce. */
static inline void xos_chacha_init(struct xos_chacha *c, const u32 key[8], u32 nonce)
{
	c->x[0] = CHACHA_CONSTANT_EXPA;
	c->x[1] = CHACHA_CONSTANT_ND_3;
	c->x[2] = CHACHA_CONSTANT_2_BY;
	c->x[3] = CHACHA_CONSTANT_TE_K;
	memcpy(&c->x[4], key, 8 * sizeof(u32));
	c->x[12] = 0;
	c->x[13] = 0;
	c->x[14] = nonce;
	c->x[15] = 0;
}

static inline void xos_chacha20_block(struct xos_chacha *c, u8 out[CHACHA_BLOCK_SIZE])
{
#if defined(__KERNEL__) && LINUX_VERSION_CODE >= KERNEL_VERSION(6, 16, 0)
	chacha20_block(&c->state, out);
#else
	chacha20_block(c->state, out);
#endif
}

#endif /* _XOS_COMPAT_CHACHA_H */
