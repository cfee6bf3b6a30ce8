/* SPDX-License-Identifier: GPL-2.0-or-later */
/* For a cache that answers reads in the node's place, and so cannot call ring_access() each time. */
#ifndef _XOS_OVERLAY_SERVING_H
#define _XOS_OVERLAY_SERVING_H

#include <overlay/ring/ring.h>

/*
 * @revoked: results of ring_access() and ring_epochs() may no longer hold. The call comes before
 * the node stores or sends anything that depends on the change, and may come in the middle of it.
 * Otherwise only ring_serving_until() may have changed.
 */
typedef void (*ring_serving_fn)(void *ctx, bool revoked);

/* Set the one receiver of these notifications. */
void ring_serving_watch(struct ring *ring, ring_serving_fn changed, void *ctx);

/* The env_now() before which the node has a lease for its whole arc; 0 if it serves nothing. */
uint64_t ring_serving_until(const struct ring *ring);

#endif
