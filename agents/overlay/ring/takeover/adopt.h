/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Takeovers without a majority, on an administrator's request (Documentation/design/recovery.rst). */
#ifndef _XOS_RING_ADOPT_H
#define _XOS_RING_ADOPT_H

#include <overlay/ring/arc_wire.h>
#include <overlay/ring/ring.h>

/*
 * Ask the owner @by to extend its arc over @keys, and to copy what is left of them. Their owner must
 * be gone for good. Nothing reports a refusal, so repeat this until the arc has changed.
 */
void ring_adopt_request(struct ring *ring, const struct env_peer *by,
			const struct wire_ring_arc *keys);

#endif
