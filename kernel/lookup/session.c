// SPDX-License-Identifier: GPL-2.0-only
#include "session.h"

#include <linux/errno.h>
#include <linux/ktime.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "../compat/bytes.h"

#define WINDOW 64

void xosl_session_set(struct xosl_session *s, const u8 *secret, u32 lifetime_ms)
{
	size_t i;

	spin_lock_bh(&s->lock);
	for (i = 0; i < XOS_READ_CIPHER_LEN / 4; i++)
		s->cipher[i] = get_unaligned_le32(secret + 4 * i);
	s->mac.key[0] = get_unaligned_le64(secret + XOS_READ_CIPHER_LEN);
	s->mac.key[1] = get_unaligned_le64(secret + XOS_READ_CIPHER_LEN + 8);
	s->top = 0;
	s->seen = 1;
	WRITE_ONCE(s->end_ns, ktime_get_boottime_ns() + (u64)lifetime_ms * NSEC_PER_MSEC);
	spin_unlock_bh(&s->lock);
}

/* A second reply to one counter would reuse its key stream. */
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

static void stream_xor(struct xosl_exchange *x, u8 *data, u32 len)
{
	while (len) {
		const u8 *stream;
		u32 n, i;

		if (x->used == CHACHA_BLOCK_SIZE) {
			xos_chacha20_block(&x->state, x->stream);
			x->used = 0;
		}
		stream = x->stream + x->used;
		n = min_t(u32, len, CHACHA_BLOCK_SIZE - x->used);
		for (i = 0; i + 8 <= n; i += 8)
			put_unaligned_le64(get_unaligned_le64(data + i) ^
						   get_unaligned_le64(stream + i),
					   data + i);
		for (; i < n; i++)
			data[i] ^= stream[i];
		x->used += n;
		data += n;
		len -= n;
	}
}

int xosl_session_open(struct xosl_session *s, u8 *data, u32 body_len, struct xosl_exchange *x)
{
	u32 counter = get_unaligned_be32(data + XOS_READ_OFF_COUNTER);
	u32 len = XOS_READ_OFF_BODY + body_len;
	int err = 0;

	spin_lock_bh(&s->lock);
	if (ktime_get_boottime_ns() >= s->end_ns ||
	    siphash(data, len, &s->mac) != get_unaligned_be64(data + len)) {
		err = -EACCES;
	} else if (!counter_accept(s, counter)) {
		err = -EALREADY;
	} else {
		xos_chacha_init(&x->state, s->cipher, counter);
		x->mac = s->mac;
	}
	spin_unlock_bh(&s->lock);
	if (err)
		return err;
	x->used = CHACHA_BLOCK_SIZE;
	stream_xor(x, data + XOS_READ_OFF_BODY, body_len);
	return 0;
}

u32 xosl_session_seal(struct xosl_exchange *x, u8 *data, u32 body_len)
{
	u16 kind = get_unaligned_be16(data + XOS_READ_OFF_KIND);
	u32 len = XOS_READ_OFF_BODY + body_len;

	put_unaligned_be16(kind | XOS_READ_REPLY, data + XOS_READ_OFF_KIND);
	put_unaligned_be16(body_len, data + XOS_READ_OFF_LEN);
	stream_xor(x, data + XOS_READ_OFF_BODY, body_len);
	put_unaligned_be64(siphash(data, len, &x->mac), data + len);
	memzero_explicit(x, sizeof(*x));
	return len + XOS_READ_TAG_LEN;
}
