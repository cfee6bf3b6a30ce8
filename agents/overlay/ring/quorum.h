/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The quorum sizes of a grid with @replicas replica classes. No other file computes them. */
#ifndef _XOS_OVERLAY_QUORUM_H
#define _XOS_OVERLAY_QUORUM_H

#include <overlay/ring/key.h>

/* The greatest result of quorum_majority(), for the sizes of arrays. */
#define QUORUM_MAX (RING_CLASSES_MAX / 2 + 1)

/* Any two sets of this many classes intersect. */
uint32_t quorum_majority(uint32_t replicas);

/* The fewest classes that leave the others no majority. With an even count that is half of them. */
uint32_t quorum_veto(uint32_t replicas);

/* The other classes that make a majority with a node's own, and so must grant its lease. */
uint32_t quorum_others(uint32_t replicas);

#endif
