// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Deltas. An owner votes for a key that was read only if it has the version that was read, so it has
 * the old value too. The request can then omit the bytes that both values share at their start and
 * end. The owner stores the whole value, so a delta exists only in that one message.
 */
#include <kv/coordinator/txn_priv.h>

#include <common/base/bytes_common.h>
#include <common/base/crc32c.h>

/* Bytes that a delta must save. */
#define SAVED_MIN 64

/* Set the delta of a part, if one is worth sending. Call it before the value is split into chunks. */
void txn_delta_find(struct txn_part *p)
{
	size_t most = p->old.len < p->value.len ? p->old.len : p->value.len, head, tail;

	if (most < SAVED_MIN || !p->read || p->split || dht_value_chunked(p->old) ||
	    dht_value_chunked(p->value))
		return;
	head = bytes_common_head(p->old.data, p->value.data, most);
	tail = bytes_common_tail(p->old.data + p->old.len, p->value.data + p->value.len,
				 most - head);
	if (head + tail >= SAVED_MIN)
		p->delta = (struct txn_delta){ .head = (uint32_t)head,
					       .tail = (uint32_t)tail,
					       .sum = crc32c(0, p->value.data, p->value.len) };
}

/* Replace the value in a request for a vote with its delta. */
void txn_delta_put(const struct txn_delta *d, struct wire_txn_ask *m)
{
	xassert(m->has_value && (size_t)d->head + d->tail <= m->value.len);
	m->delta = bytes_of(m->value.data + d->head, m->value.len - d->head - d->tail);
	m->delta_head = d->head;
	m->delta_tail = d->tail;
	m->delta_sum = d->sum;
	m->has_delta = true;
	m->has_value = false;
}
