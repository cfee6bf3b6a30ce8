// SPDX-License-Identifier: GPL-2.0-only
#include "route.h"

#include <linux/hash.h>
#include <net/ip6_fib.h>
#include <net/ipv6.h>
#include <net/route.h>
#include <net/xfrm.h>

void xosl_routes_init(struct xosl_routes *routes)
{
	int i;

	for (i = 0; i < ARRAY_SIZE(routes->slot); i++)
		spin_lock_init(&routes->slot[i].lock);
}

void xosl_routes_destroy(struct xosl_routes *routes)
{
	int i;

	for (i = 0; i < ARRAY_SIZE(routes->slot); i++)
		dst_release(routes->slot[i].dst);
}

/* Both functions apply the IPsec policies, unlike ip6_route_output(). */
static struct dst_entry *route_lookup(struct sock *sk, const struct flowi *flow, bool v4)
{
	struct flowi fl = *flow;
	struct dst_entry *dst;
	struct rtable *rt;

	if (v4) {
		rt = ip_route_output_flow(sock_net(sk), &fl.u.ip4, sk);
		return IS_ERR(rt) ? NULL : &rt->dst;
	}
	dst = ip6_dst_lookup_flow(sock_net(sk), sk, &fl.u.ip6, NULL);
	return IS_ERR(dst) ? NULL : dst;
}

/* A new policy of the namespace invalidates all routes, but one of a socket does not. */
static bool sock_has_policy(const struct sock *sk)
{
#ifdef CONFIG_XFRM
	return rcu_access_pointer(sk->sk_policy[XFRM_POLICY_OUT]);
#else
	return false;
#endif
}

static u32 flow_hash(const struct flowi *flow, bool v4)
{
	u32 addr = v4 ? (__force u32)flow->u.ip4.daddr : ipv6_addr_hash(&flow->u.ip6.daddr);
	__be16 port = v4 ? flow->u.ip4.fl4_dport : flow->u.ip6.fl6_dport;

	return hash_32(addr ^ (__force u32)port, XOSL_ROUTE_BITS);
}

struct dst_entry *xosl_route_get(struct xosl_routes *routes, struct sock *sk,
				 const struct flowi *flow, bool v4)
{
	struct xosl_route *route = &routes->slot[flow_hash(flow, v4)];
	unsigned short family = v4 ? AF_INET : AF_INET6;
	struct dst_entry *dst, *old;

	if (sock_has_policy(sk))
		return route_lookup(sk, flow, v4);

	spin_lock(&route->lock);
	dst = route->dst;
	if (dst && dst->ops->family == family && !memcmp(&route->flow, flow, sizeof(*flow)))
		dst = dst_clone(dst_check(dst, route->cookie));
	else
		dst = NULL;
	spin_unlock(&route->lock);
	if (dst)
		return dst;

	dst = route_lookup(sk, flow, v4);
	/*
	 * An idle slot must not keep a security association alive. The queue of a policy that
	 * awaits its keys would pass dst_check() for ever.
	 */
	if (!dst || dst_xfrm(dst) || dst->flags & DST_XFRM_QUEUE)
		return dst;

	spin_lock(&route->lock);
	old = route->dst;
	route->dst = dst_clone(dst);
	route->cookie = v4 ? 0 : rt6_get_cookie(container_of(dst, struct rt6_info, dst));
	memcpy(&route->flow, flow, sizeof(*flow));
	spin_unlock(&route->lock);
	dst_release(old);
	return dst;
}
