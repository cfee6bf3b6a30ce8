/* SPDX-License-Identifier: GPL-2.0-or-later */
/* An arc in a message. */
#ifndef _XOS_OVERLAY_ARC_WIRE_H
#define _XOS_OVERLAY_ARC_WIRE_H

#include <common/wire/generated/overlay.h>
#include <overlay/ring/key.h>

struct wire_ring_arc ring_arc_wire(const struct ring_arc *a);
void ring_arc_get(struct ring_arc *out, const struct wire_ring_arc *in);

#endif
