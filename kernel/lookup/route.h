/* SPDX-License-Identifier: GPL-2.0-only */
/* Routes of replies. A cached route is valid for as long as that of a connected socket would be. */
#ifndef _XOS_LOOKUP_ROUTE_H
#define _XOS_LOOKUP_ROUTE_H

#include <linux/spinlock.h>
#include <net/flow.h>

#define XOSL_ROUTE_BITS 7

struct dst_entry;
struct sock;

/**
 * struct xosl_route - the last route of the requesters that hash to one slot
 * @lock: guards the rest
 * @cookie: for dst_check()
 * @dst: counted reference, or NULL
 * @flow: what was looked up
 */
struct xosl_route {
	spinlock_t lock; /* taken in softirq only */
	u32 cookie;
	struct dst_entry *dst;
	struct flowi flow;
};

/**
 * struct xosl_routes - route cache of one socket; a collision only costs a lookup
 * @slot: indexed by a hash of the requester's address and port
 */
struct xosl_routes {
	struct xosl_route slot[1 << XOSL_ROUTE_BITS];
};

/* Prepare zeroed memory. */
void xosl_routes_init(struct xosl_routes *routes);

/* Release the routes, when no packet can use the cache any more. */
void xosl_routes_destroy(struct xosl_routes *routes);

/**
 * xosl_route_get() - find the route and the IPsec transformations of a reply; in softirq
 * @routes: cache
 * @sk: socket that the reply is from
 * @flow: the reply's flow, with all other bytes zeroed
 * @v4: whether that is IPv4
 *
 * Return: a reference, or NULL if there is no route or a policy blocks the flow.
 */
struct dst_entry *xosl_route_get(struct xosl_routes *routes, struct sock *sk,
				 const struct flowi *flow, bool v4);

#endif
