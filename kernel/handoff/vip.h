/* SPDX-License-Identifier: GPL-2.0-only */
/* Addresses of distributed servers that this network namespace takes part in. */
#ifndef _XOS_HANDOFF_VIP_H
#define _XOS_HANDOFF_VIP_H

#include <linux/bitops.h>
#include <linux/in6.h>
#include <linux/list.h>
#include <linux/siphash.h>
#include <linux/types.h>

#include "stats.h"

struct net_device;
struct netlink_ext_ack;
struct xosh_net;
struct xosh_set;

#define XOSH_CLIENT_TIMEOUT_DEFAULT_S 7440
#define XOSH_SERVED_BITS	      4
#define XOSH_PORTS		      65536

/**
 * struct xosh_vip - a distributed server's address, seen from this namespace
 * @node: in xosh_net.vips
 * @id: number in this namespace, never used twice
 * @addr: the address
 * @port: TCP port in host byte order; 0 for all
 * @flags: XOS_HANDOFF_VIP_FLAGS_*; changed under xosh_net.lock, read anywhere
 * @client_timeout_s: after which an idle client is forgotten; like @flags
 * @moved_timeout_s: the same for a connection that the agent has set, if longer
 * @source: address of clients on this machine (local.h), or all zero; like @seed
 * @seed: hash key of the group; changed under xosh_net.lock, which rebuilds @set
 * @members: struct xosh_member, ordered by care-of address; under xosh_net.lock
 * @set: snapshot of the members that packets see; RCU
 * @clients_n: entries in the client table
 * @gates_n: gates; under xosh_net.lock
 * @bindings_n: bindings; under xosh_net.lock
 * @contact_id: number of the member that is the contact node, or 0; like @flags
 * @ifindex: the uplink, on which clients' packets arrive, or 0; like @flags
 * @ingress_label: the members use XOSH_TUNNEL_INSIDE; like @flags
 * @served: ports on which a SYN has reached a listener, by hash; written without a lock
 * @counters: enum xosh_vip_stat
 * @open: the TCP ports that are open; port 0 opens all ports and protocols; like @flags
 *
 * Made and freed under xosh_net.lock; freed after a grace period and when
 * nothing in the client table, no gate and no binding points here any more.
 */
struct xosh_vip {
	struct hlist_node node;
	u32 id;
	struct in6_addr addr;
	u16 port;
	u32 flags;
	u32 client_timeout_s;
	u32 moved_timeout_s;
	struct in6_addr source;
	siphash_key_t seed;
	struct list_head members;
	struct xosh_set __rcu *set;
	atomic_t clients_n;
	unsigned int gates_n;
	unsigned int bindings_n;
	u32 contact_id;
	int ifindex;
	bool ingress_label;
	__be16 served[1 << XOSH_SERVED_BITS];
	struct xosh_counters __percpu *counters;
	DECLARE_BITMAP(open, XOSH_PORTS);
};

static inline bool xosh_vip_is_open(const struct xosh_vip *vip, u16 port)
{
	return test_bit(port, vip->open) || test_bit(0, vip->open);
}

struct xosh_vip *xosh_vip_find(const struct xosh_net *xn, const struct in6_addr *addr, u16 port);
struct xosh_vip *xosh_vip_find_exact(const struct xosh_net *xn, const struct in6_addr *addr,
				     u16 port);
struct xosh_vip *xosh_vip_find_addr(const struct xosh_net *xn, const struct in6_addr *addr);
const struct xosh_vip *xosh_vip_find_opening(const struct xosh_net *xn, const struct in6_addr *addr,
					     u16 port);
struct net_device *xosh_vip_uplink(const struct xosh_net *xn, const struct xosh_vip *vip);
struct xosh_vip *xosh_vip_add(struct xosh_net *xn, const struct in6_addr *addr, u16 port,
			      struct netlink_ext_ack *extack);
int xosh_vip_del(struct xosh_net *xn, struct xosh_vip *vip, struct netlink_ext_ack *extack);
void xosh_vip_purge(struct xosh_net *xn);

#endif /* _XOS_HANDOFF_VIP_H */
