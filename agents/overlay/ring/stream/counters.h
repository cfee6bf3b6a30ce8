/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_RING_STREAM_COUNTERS_H
#define _XOS_RING_STREAM_COUNTERS_H

#include <stdint.h>

struct ring;

/**
 * struct copy_counters - events since the start
 * @received_bytes: Bytes of records and digests received in transfers, takeovers and repairs.
 * @items_matched: Items that a copy did not transfer because this node had them already.
 * @ranges_fetched: Key ranges that a copy has requested because their digests differed.
 * @rewinds: Times that a copy has continued from its last stored key after a lost message or a full buffer.
 * @buffer_full: Times that a copy had no space for a received page or for a range to request.
 * @cursors_evicted: Copies from this node that were interrupted because too many ran at once.
 */
struct copy_counters {
	uint64_t received_bytes;
	uint64_t items_matched;
	uint64_t ranges_fetched;
	uint64_t rewinds;
	uint64_t buffer_full;
	uint64_t cursors_evicted;
};

const struct copy_counters *copy_counters(const struct ring *ring);

#endif
