/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Renewal of the leases that the regular pass is late for. Private to the ring. */
#ifndef _XOS_OVERLAY_OVERDUE_H
#define _XOS_OVERLAY_OVERDUE_H

#include <overlay/ring/transfer/pass.h>

/* Checks in one lease period. */
#define OVERDUE_ROUNDS 12

/**
 * struct ring_overdue - the requests of the last lease period
 * @timer: next check
 * @arc: what they asked for
 * @next: index of the next round
 * @round: all requests of one check share their id and time; id 0: unused
 */
struct ring_overdue {
	struct env_timer timer;
	struct ring_arc arc;
	uint32_t next;
	struct {
		uint64_t id;
		uint64_t sent_ns;
	} round[OVERDUE_ROUNDS];
};

/* The arc or the epochs have changed: ignore the responses to earlier requests. */
void ring_overdue_restart(struct ring *ring);

/* Return: true if @a responds to one of these requests. */
bool ring_overdue_recv(struct ring *ring, const struct env_peer *from,
		       const struct wire_ring_renew_answer *a);

#endif
