// SPDX-License-Identifier: GPL-2.0-only
#include "local.h"

#include <linux/tcp.h>
#include <net/checksum.h>
#include <net/ip6_route.h>

#include "conntrack.h"
#include "ip.h"
#include "member.h"
#include "net.h"
#include "packet.h"
#include "sock.h"
#include "tunnel.h"
#include "vip.h"

/* Replace the source or the destination address of a segment. Return: 1 or -ENOMEM. */
static int local_translate(struct sk_buff *skb, unsigned int thoff, bool source,
			   const struct in6_addr *to)
{
	struct tcphdr *th;

	if (skb_ensure_writable(skb, thoff + sizeof(*th)))
		return -ENOMEM;
	th = (struct tcphdr *)(skb->data + thoff);
	if (xosh_ip_is_v4(skb)) {
		__be32 *addr = source ? &ip_hdr(skb)->saddr : &ip_hdr(skb)->daddr;

		inet_proto_csum_replace4(&th->check, skb, *addr, to->s6_addr32[3], true);
		csum_replace4(&ip_hdr(skb)->check, *addr, to->s6_addr32[3]);
		*addr = to->s6_addr32[3];
	} else {
		struct in6_addr *addr = source ? &ipv6_hdr(skb)->saddr : &ipv6_hdr(skb)->daddr;

		inet_proto_csum_replace16(&th->check, skb, addr->s6_addr32, to->s6_addr32, true);
		*addr = *to;
	}
	nf_reset_ct(skb);
	return 1;
}

/* The address of this machine's clients, or NULL if their packets are not steered. */
static const struct in6_addr *local_source(const struct xosh_net *xn, const struct xosh_packet *p)
{
	const struct xosh_vip *vip = xosh_vip_find(xn, &p->tuple.addr, ntohs(p->tuple.port));
	const struct xosh_set *set;

	if (p->kind != XOSH_KIND_TCP || !vip ||
	    !(READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_MEMBER))
		return NULL;
	set = rcu_dereference(vip->set);
	return ipv6_addr_any(&set->source) ? NULL : &set->source;
}

/**
 * xosh_local_request() - prepare a segment of a client on this machine for steering
 * @xn: network namespace
 * @skb: packet to a vip on the loopback device
 * @p: the parsed packet; its client address is updated
 *
 * A program such as a health check reaches the server of its own machine with a hop limit of 1.
 * Under RCU.
 *
 * Return: 1 to steer the packet, 0 to leave it alone, or -ENOMEM.
 */
int xosh_local_request(struct xosh_net *xn, struct sk_buff *skb, struct xosh_packet *p)
{
	const struct in6_addr *source = local_source(xn, p);
	struct xosh_tuple *t = &p->tuple;

	if (!source || xosh_ip_ttl(skb) <= 1 || xosh_conntrack_skb_is_dnat(skb))
		return 0;
	if (!ipv6_addr_equal(&t->client, &t->addr))
		return xosh_ip_is_routable(&t->client) && !xosh_vip_find_addr(xn, &t->client) &&
		       xosh_ip_is_local(xn->net, &t->client, NULL);
	/* Either direction of a connection that was not steered when it began. */
	if (xosh_sock_expects(xn->net, skb, p))
		return 0;
	t->client = *source;
	return local_translate(skb, p->thoff, true, source);
}

/**
 * xosh_local_reply() - prepare a segment for a client on this machine for delivery
 * @xn: network namespace
 * @skb: packet from a vip in PRE_ROUTING
 *
 * Under RCU.
 *
 * Return: 1 if it is such a segment, 0 if not, or -ENOMEM.
 */
int xosh_local_reply(struct xosh_net *xn, struct sk_buff *skb)
{
	const struct in6_addr *source;
	struct xosh_tuple socket;
	struct xosh_packet p;

	xosh_packet_parse_out(skb, 0, &p);
	source = local_source(xn, &p);
	if (!source || p.tcp & XOSH_TCP_SYN)
		return 0;
	socket.addr = p.tuple.addr;
	socket.port = p.tuple.client_port;
	socket.client = p.tuple.addr;
	socket.client_port = p.tuple.port;
	if (ipv6_addr_equal(&p.tuple.client, source) && xosh_sock_exists(xn->net, &socket))
		return local_translate(skb, p.thoff, false, &p.tuple.addr);
	return xosh_ip_is_routable(&p.tuple.client) &&
	       xosh_ip_is_local(xn->net, &p.tuple.client, NULL);
}

static bool local_has_gateway(const struct dst_entry *dst)
{
	if (dst->ops->family == AF_INET)
		return container_of(dst, struct rtable, dst)->rt_uses_gateway;
	return container_of(dst, struct rt6_info, dst)->rt6i_flags & RTF_GATEWAY;
}

/**
 * xosh_local_is_guest() - test for a client in a container or virtual machine of this host
 * @xn: network namespace
 * @vip: the vip
 * @t: connection
 *
 * Return: true if the client is on a bridge that does not lead to the other members.
 */
bool xosh_local_is_guest(struct xosh_net *xn, const struct xosh_vip *vip,
			 const struct xosh_tuple *t)
{
	struct dst_entry *client, *group;
	unsigned int mtu;
	bool guest;

	rcu_read_lock();
	client = xosh_ip_route(xn->net, &t->addr, &t->client, IPPROTO_TCP);
	group = xosh_tunnel_path(xn, vip, &mtu);
	guest = client && group && client->dev != group->dev &&
		netif_is_bridge_master(client->dev) && !local_has_gateway(client);
	rcu_read_unlock();
	dst_release(group);
	dst_release(client);
	return guest;
}
