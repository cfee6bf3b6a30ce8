// SPDX-License-Identifier: GPL-2.0-only
#include "session.h"

#include <linux/bits.h>
#include <linux/errno.h>
#include <linux/ktime.h>
#include <linux/string.h>
#include <linux/unaligned.h>

#include "aead.h"

#define WINDOW	    64
/* Separates the nonce of a reply from that of its request. */
#define NONCE_REPLY BIT_ULL(32)

void xosl_session_set(struct xosl_session *s, const u8 *key, u32 lifetime_ms)
{
	spin_lock_bh(&s->lock);
	memcpy(s->key, key, sizeof(s->key));
	s->top = 0;
	s->seen = 1;
	WRITE_ONCE(s->end_ns, ktime_get_boottime_ns() + (u64)lifetime_ms * NSEC_PER_MSEC);
	spin_unlock_bh(&s->lock);
}

/* A second reply to one counter would reuse its nonce. */
static bool counter_accept(struct xosl_session *s, u32 counter)
{
	if (counter > s->top) {
		s->seen = counter - s->top < WINDOW ? s->seen << (counter - s->top) : 0;
		s->top = counter;
	}
	if (s->top - counter >= WINDOW || s->seen >> (s->top - counter) & 1)
		return false;
	s->seen |= 1ULL << (s->top - counter);
	return true;
}

int xosl_session_open(struct xosl_session *s, u8 *data, u32 body_len, struct xosl_exchange *x)
{
	u32 counter = get_unaligned_be32(data + XOS_READ_OFF_COUNTER);
	int err = 0;

	spin_lock_bh(&s->lock);
	if (ktime_get_boottime_ns() >= s->end_ns ||
	    !xosl_aead_open(data, body_len, counter, s->key))
		err = -EACCES;
	else if (!counter_accept(s, counter))
		err = -EALREADY;
	else
		memcpy(x->key, s->key, sizeof(x->key));
	spin_unlock_bh(&s->lock);
	return err;
}

u32 xosl_session_seal(struct xosl_exchange *x, u8 *data, u32 body_len)
{
	u64 nonce = NONCE_REPLY | get_unaligned_be32(data + XOS_READ_OFF_COUNTER);
	u16 kind = get_unaligned_be16(data + XOS_READ_OFF_KIND);

	put_unaligned_be16(kind | XOS_READ_REPLY, data + XOS_READ_OFF_KIND);
	put_unaligned_be16(body_len, data + XOS_READ_OFF_LEN);
	xosl_aead_seal(data, body_len, nonce, x->key);
	memzero_explicit(x, sizeof(*x));
	return XOS_READ_OVERHEAD + body_len;
}
