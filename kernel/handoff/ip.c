// SPDX-License-Identifier: GPL-2.0-only
#include "ip.h"

#include <linux/icmpv6.h>
#include <linux/netfilter_ipv4.h>
#include <net/addrconf.h>
#include <net/dst_cache.h>
#include <net/gso.h>
#include <net/icmp.h>
#include <net/inet_dscp.h>
#include <net/ip6_route.h>
#include <net/route.h>
#include <net/xfrm.h>

#include "packet.h"

/**
 * xosh_ip_is_routable() - test for a unicast address that is valid beyond one link
 * @addr: address
 *
 * Return: whether a vip, a member or a client can have it.
 */
bool xosh_ip_is_routable(const struct in6_addr *addr)
{
	__be32 v4 = addr->s6_addr32[3];
	int type;

	if (ipv6_addr_v4mapped(addr))
		return !ipv4_is_zeronet(v4) && !ipv4_is_loopback(v4) && !ipv4_is_multicast(v4) &&
		       !ipv4_is_lbcast(v4);
	type = ipv6_addr_type(addr);
	return type & IPV6_ADDR_UNICAST && !(type & (IPV6_ADDR_LOOPBACK | IPV6_ADDR_LINKLOCAL));
}

/**
 * xosh_ip_is_local() - test for an address of this host
 * @net: network namespace
 * @addr: address
 * @dev: the VRF to search, or NULL
 *
 * Return: whether it is one.
 */
bool xosh_ip_is_local(struct net *net, const struct in6_addr *addr, const struct net_device *dev)
{
	if (ipv6_addr_v4mapped(addr))
		return inet_addr_type_dev_table(net, dev, addr->s6_addr32[3]) == RTN_LOCAL;
	return ipv6_chk_addr(net, addr, dev, 0);
}

static struct dst_entry *route_v4(struct net *net, __be32 daddr, u8 proto)
{
	struct flowi4 fl4 = { .daddr = daddr, .flowi4_proto = proto };
	struct rtable *rt = __ip_route_output_key(net, &fl4);

	return IS_ERR(rt) ? NULL : &rt->dst;
}

/* Complete @fl with the addresses and route it. Return: as xosh_ip_route(). */
static struct dst_entry *route_flow(struct net *net, const struct in6_addr *saddr,
				    const struct in6_addr *daddr, struct flowi *fl)
{
	struct dst_entry *dst;
	struct rtable *rt;

	if (ipv6_addr_v4mapped(daddr)) {
		fl->u.ip4.saddr = saddr->s6_addr32[3];
		fl->u.ip4.daddr = daddr->s6_addr32[3];
		fl->flowi_flags = FLOWI_FLAG_ANYSRC;
		rt = __ip_route_output_key(net, &fl->u.ip4);
		dst = IS_ERR(rt) ? NULL : &rt->dst;
	} else {
		fl->u.ip6.saddr = *saddr;
		fl->u.ip6.daddr = *daddr;
		dst = ip6_route_output(net, NULL, &fl->u.ip6);
	}
	if (dst && !dst->error && !(dst->dev->flags & IFF_LOOPBACK))
		return dst;
	dst_release(dst);
	return NULL;
}

/**
 * xosh_ip_route() - find out where another host is; to send, use xosh_ip_route_output()
 * @net: network namespace
 * @saddr: source address
 * @daddr: destination address, of the same family
 *
 * Return: a reference to the route; NULL if there is none or @daddr is local.
 */
struct dst_entry *xosh_ip_route(struct net *net, const struct in6_addr *saddr,
				const struct in6_addr *daddr)
{
	struct flowi fl;

	memset(&fl, 0, sizeof(fl));
	return route_flow(net, saddr, daddr, &fl);
}

/* The device of that route, valid under RCU, or NULL. */
struct net_device *xosh_ip_route_dev(struct net *net, const struct in6_addr *saddr,
				     const struct in6_addr *daddr)
{
	struct dst_entry *dst = xosh_ip_route(net, saddr, daddr);
	struct net_device *dev = dst ? dst->dev : NULL;

	dst_release(dst);
	return dev;
}

/**
 * xosh_ip_route_output() - look up the route and the IPsec transformations to another host
 * @net: network namespace
 * @saddr: source address
 * @daddr: destination address, of the same family
 * @proto: IP protocol
 * @sport: source port, or 0
 * @dport: destination port, or 0
 *
 * Return: as xosh_ip_route(); also NULL if a policy blocks the flow or still lacks its state.
 */
struct dst_entry *xosh_ip_route_output(struct net *net, const struct in6_addr *saddr,
				       const struct in6_addr *daddr, u8 proto, __be16 sport,
				       __be16 dport)
{
	struct dst_entry *dst;
	union flowi_uli *uli;
	struct flowi fl;

	memset(&fl, 0, sizeof(fl));
	fl.flowi_proto = proto;
	uli = ipv6_addr_v4mapped(daddr) ? &fl.u.ip4.uli : &fl.u.ip6.uli;
	uli->ports.sport = sport;
	uli->ports.dport = dport;
	dst = route_flow(net, saddr, daddr, &fl);
	if (!dst)
		return NULL;
	fl.flowi_oif = dst->dev->ifindex;
	dst = xfrm_lookup(net, dst, &fl, NULL, 0);
	return IS_ERR(dst) ? NULL : dst;
}

/* Cache a route unless it is NULL. Softirqs are off. */
void xosh_ip_route_cache(struct dst_cache *cache, struct dst_entry *dst,
			 const struct in6_addr *saddr)
{
	if (dst && ipv6_addr_v4mapped(saddr))
		dst_cache_set_ip4(cache, dst, saddr->s6_addr32[3]);
	else if (dst)
		dst_cache_set_ip6(cache, dst, saddr);
}

/* Do the replies of a connection use a security association of this host? */
bool xosh_ip_uses_ipsec(struct net *net, const struct xosh_tuple *t)
{
	struct dst_entry *dst;
	bool uses;

	dst = xosh_ip_route_output(net, &t->addr, &t->client, IPPROTO_TCP, t->port, t->client_port);
	uses = dst && dst_xfrm(dst);
	dst_release(dst);
	return uses;
}

/**
 * xosh_ip_fits() - compare a packet, or each segment of a GSO packet, with an MTU
 * @skb: packet
 * @mtu: MTU
 *
 * Return: whether it needs no fragmentation.
 */
bool xosh_ip_fits(const struct sk_buff *skb, unsigned int mtu)
{
	return skb_is_gso(skb) ? skb_gso_validate_network_len(skb, mtu) : skb->len <= mtu;
}

/**
 * xosh_ip_too_big() - decide between an ICMP error and fragmentation
 * @skb: packet
 * @mtu: MTU of the path
 *
 * A packet that arrived in fragments may leave in fragments, and so may one that does not
 * exceed the minimum MTU (RFC 2473, section 7).
 *
 * Return: whether the sender has to reduce its packet size.
 */
bool xosh_ip_too_big(const struct sk_buff *skb, unsigned int mtu)
{
	bool v4 = xosh_ip_is_v4(skb);
	unsigned int frag_max = v4 ? IPCB(skb)->frag_max_size : IP6CB(skb)->frag_max_size;

	if (v4 && !(ip_hdr(skb)->frag_off & htons(IP_DF)))
		return false;
	mtu = max(mtu, xosh_ip_min_mtu(skb));
	return frag_max ? frag_max > mtu : !xosh_ip_fits(skb, mtu);
}

/* icmp_send() needs a route, which a packet in PRE_ROUTING does not have yet. */
static void send_error_v4(struct net *net, struct sk_buff *skb, int type, int code, u32 info)
{
	skb_dst_drop(skb);
	skb_dst_set(skb, route_v4(net, ip_hdr(skb)->daddr, IPPROTO_ICMP));
	icmp_send(skb, type, code, htonl(info));
}

/**
 * xosh_ip_send_too_big() - report the MTU of the path to a sender
 * @net: network namespace
 * @skb: packet that the caller is about to drop
 * @mtu: MTU of the path
 */
void xosh_ip_send_too_big(struct net *net, struct sk_buff *skb, unsigned int mtu)
{
	mtu = max(mtu, xosh_ip_min_mtu(skb));
	if (xosh_ip_is_v4(skb))
		send_error_v4(net, skb, ICMP_DEST_UNREACH, ICMP_FRAG_NEEDED, mtu);
	else
		icmpv6_send(skb, ICMPV6_PKT_TOOBIG, 0, mtu);
}

/**
 * xosh_ip_send_time_exceeded() - report an exhausted hop limit to a sender
 * @net: network namespace
 * @skb: packet that the caller is about to drop
 */
void xosh_ip_send_time_exceeded(struct net *net, struct sk_buff *skb)
{
	if (xosh_ip_is_v4(skb))
		send_error_v4(net, skb, ICMP_TIME_EXCEEDED, ICMP_EXC_TTL, 0);
	else
		icmpv6_send(skb, ICMPV6_TIME_EXCEED, ICMPV6_EXC_HOPLIMIT, 0);
}

/**
 * xosh_ip_send_port_unreachable() - report a closed port to a sender
 * @net: network namespace
 * @skb: packet that the caller is about to drop
 */
void xosh_ip_send_port_unreachable(struct net *net, struct sk_buff *skb)
{
	if (xosh_ip_is_v4(skb))
		send_error_v4(net, skb, ICMP_DEST_UNREACH, ICMP_PORT_UNREACH, 0);
	else
		icmpv6_send(skb, ICMPV6_DEST_UNREACH, ICMPV6_PORT_UNREACH, 0);
}

/**
 * xosh_ip_validate() - do the work of ip_rcv_core() or ip6_rcv_core() after decapsulation
 * @skb: packet whose data start with the inner header, which need not be linear
 *
 * Jumbograms are not supported.
 *
 * Return: 0 or a negative error.
 */
int xosh_ip_validate(struct sk_buff *skb)
{
	unsigned int len;

	skb_reset_network_header(skb);
	if (!pskb_may_pull(skb, sizeof(struct iphdr)) || !pskb_may_pull(skb, xosh_ip_hlen(skb)))
		return -EINVAL;
	memset(skb->cb, 0, sizeof(skb->cb));
	if (xosh_ip_is_v4(skb)) {
		const struct iphdr *iph = ip_hdr(skb);

		if (iph->version != 4 || iph->ihl < 5 || ip_fast_csum(iph, iph->ihl))
			return -EINVAL;
		len = ntohs(iph->tot_len);
	} else {
		if (ipv6_hdr(skb)->version != 6)
			return -EINVAL;
		len = sizeof(struct ipv6hdr) + ntohs(ipv6_hdr(skb)->payload_len);
		IP6CB(skb)->nhoff = offsetof(struct ipv6hdr, nexthdr);
	}
	if (len > skb->len || len <= xosh_ip_hlen(skb))
		return -EINVAL;
	xosh_ip_set_dev(skb, skb->dev);
	skb_set_transport_header(skb, xosh_ip_hlen(skb));
	return pskb_trim_rcsum(skb, len);
}

/**
 * xosh_ip_has_own_source() - test for a source address that input routing would reject
 * @net: network namespace
 * @skb: packet
 *
 * Return: true for an IPv4 packet from an address of this host.
 */
bool xosh_ip_has_own_source(struct net *net, const struct sk_buff *skb)
{
	return xosh_ip_is_v4(skb) && inet_addr_type(net, ip_hdr(skb)->saddr) == RTN_LOCAL;
}

/* The packet may come from br_netfilter or xfrm, which leave some of this to their callbacks. */
static void input_prepare(struct sk_buff *skb)
{
	skb->pkt_type = PACKET_HOST;
	skb_dst_drop(skb);
	skb_set_transport_header(skb, xosh_ip_hlen(skb));
	xosh_ip_set_dev(skb, skb->dev);
}

static int input_drop(struct sk_buff *skb)
{
	kfree_skb_reason(skb, SKB_DROP_REASON_IP_INNOROUTES);
	return NET_RX_DROP;
}

static int input_v4(struct sk_buff *skb)
{
	const struct iphdr *iph = ip_hdr(skb);

	if (ip_route_input_noref(skb, iph->daddr, iph->saddr, inet_dsfield_to_dscp(iph->tos),
				 skb->dev))
		return input_drop(skb);
	return dst_input(skb);
}

static int input_v6(struct net *net, struct sk_buff *skb)
{
	const struct ipv6hdr *ip6 = ipv6_hdr(skb);
	struct flowi6 fl6 = {
		.flowi6_iif = skb->dev->ifindex,
		.flowi6_mark = skb->mark,
		.flowi6_proto = ip6->nexthdr,
		.flowlabel = ip6_flowinfo(ip6),
		.daddr = ip6->daddr,
		.saddr = ip6->saddr,
	};

	IP6CB(skb)->nhoff = offsetof(struct ipv6hdr, nexthdr);
	skb_dst_set(skb, ip6_route_input_lookup(net, skb->dev, &fl6, skb, RT6_LOOKUP_F_HAS_SADDR));
	return dst_input(skb);
}

/**
 * xosh_ip_input() - route and deliver a packet after PRE_ROUTING
 * @net: network namespace
 * @sk: unused
 * @skb: packet, consumed
 *
 * Takes the place of ip_rcv_finish() and ip6_rcv_finish(), which modules cannot call.
 *
 * Return: the result of the delivery.
 */
int xosh_ip_input(struct net *net, struct sock *sk, struct sk_buff *skb)
{
	input_prepare(skb);
	return xosh_ip_is_v4(skb) ? input_v4(skb) : input_v6(net, skb);
}

/**
 * xosh_ip_input_own() - xosh_ip_input() for a packet from an address of this host
 * @net: network namespace
 * @sk: unused
 * @skb: packet, consumed
 *
 * IPv4 input routing would reject that source, so the packet is routed as if this host had sent it.
 *
 * Return: the result of the delivery.
 */
int xosh_ip_input_own(struct net *net, struct sock *sk, struct sk_buff *skb)
{
	input_prepare(skb);
	if (!xosh_ip_is_v4(skb))
		return input_v6(net, skb);
	skb_dst_set(skb, route_v4(net, ip_hdr(skb)->daddr, ip_hdr(skb)->protocol));
	if (!skb_dst(skb))
		return input_drop(skb);
	if (skb_rtable(skb)->rt_flags & RTCF_LOCAL)
		return dst_input(skb);
	/* DNAT has redirected it, to a container for example. IPsec policies apply to that flow. */
	if (ip_route_me_harder(net, NULL, skb, RTN_LOCAL))
		return input_drop(skb);
	skb_forward_csum(skb);
	skb_clear_tstamp(skb);
	return dst_output(net, NULL, skb);
}
