/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The differences between IPv4 and IPv6. All tables store IPv4 addresses in their IPv4-mapped
 * form. Packets passed to these functions have skb->protocol set and a linear IP header.
 */
#ifndef _XOS_HANDOFF_IP_H
#define _XOS_HANDOFF_IP_H

#include <linux/skbuff.h>
#include <net/dsfield.h>
#include <net/ip.h>
#include <net/ipv6.h>

struct dst_cache;
struct xosh_tuple;

static inline bool xosh_ip_is_v4(const struct sk_buff *skb)
{
	return skb->protocol == htons(ETH_P_IP);
}

static inline u8 xosh_ip_family(const struct sk_buff *skb)
{
	return xosh_ip_is_v4(skb) ? NFPROTO_IPV4 : NFPROTO_IPV6;
}

/* With IPv4 options, but without IPv6 extension headers. */
static inline unsigned int xosh_ip_hlen(const struct sk_buff *skb)
{
	return xosh_ip_is_v4(skb) ? ip_hdrlen(skb) : sizeof(struct ipv6hdr);
}

static inline u8 xosh_ip_proto(const struct sk_buff *skb)
{
	return xosh_ip_is_v4(skb) ? ip_hdr(skb)->protocol : ipv6_hdr(skb)->nexthdr;
}

static inline bool xosh_ip_is_icmp(const struct sk_buff *skb)
{
	return xosh_ip_proto(skb) == (xosh_ip_is_v4(skb) ? IPPROTO_ICMP : IPPROTO_ICMPV6);
}

static inline u8 xosh_ip_dsfield(const struct sk_buff *skb)
{
	return xosh_ip_is_v4(skb) ? ipv4_get_dsfield(ip_hdr(skb)) : ipv6_get_dsfield(ipv6_hdr(skb));
}

static inline u8 xosh_ip_ttl(const struct sk_buff *skb)
{
	return xosh_ip_is_v4(skb) ? ip_hdr(skb)->ttl : ipv6_hdr(skb)->hop_limit;
}

static inline void xosh_ip_decrease_ttl(struct sk_buff *skb)
{
	if (xosh_ip_is_v4(skb))
		ip_decrease_ttl(ip_hdr(skb));
	else
		ipv6_hdr(skb)->hop_limit--;
}

/* The packet size that every host accepts (RFC 791, RFC 8200). */
static inline unsigned int xosh_ip_min_mtu(const struct sk_buff *skb)
{
	return xosh_ip_is_v4(skb) ? 576 : IPV6_MIN_MTU;
}

static inline bool xosh_ip_is_forwarded(const struct sk_buff *skb)
{
	return xosh_ip_is_v4(skb) ? IPCB(skb)->flags & IPSKB_FORWARDED :
				    IP6CB(skb)->flags & IP6SKB_FORWARDED;
}

static inline void xosh_ip_set_forwarded(struct sk_buff *skb)
{
	if (xosh_ip_is_v4(skb))
		IPCB(skb)->flags |= IPSKB_FORWARDED;
	else
		IP6CB(skb)->flags |= IP6SKB_FORWARDED;
}

/* Make @dev the device on which the packet has arrived. */
static inline void xosh_ip_set_dev(struct sk_buff *skb, struct net_device *dev)
{
	skb->dev = dev;
	skb->skb_iif = dev->ifindex;
	if (xosh_ip_is_v4(skb))
		IPCB(skb)->iif = dev->ifindex;
	else
		IP6CB(skb)->iif = dev->ifindex;
}

/* Return: false for an IPv6 packet with an IPv4-mapped address, which must match no table. */
static inline bool xosh_ip_addrs(const struct sk_buff *skb, struct in6_addr *saddr,
				 struct in6_addr *daddr)
{
	if (xosh_ip_is_v4(skb)) {
		ipv6_addr_set_v4mapped(ip_hdr(skb)->saddr, saddr);
		ipv6_addr_set_v4mapped(ip_hdr(skb)->daddr, daddr);
		return true;
	}
	*saddr = ipv6_hdr(skb)->saddr;
	*daddr = ipv6_hdr(skb)->daddr;
	return !ipv6_addr_v4mapped(saddr) && !ipv6_addr_v4mapped(daddr);
}

bool xosh_ip_is_routable(const struct in6_addr *addr);
bool xosh_ip_is_local(struct net *net, const struct in6_addr *addr, const struct net_device *dev);
struct dst_entry *xosh_ip_route(struct net *net, const struct in6_addr *saddr,
				const struct in6_addr *daddr);
struct net_device *xosh_ip_route_dev(struct net *net, const struct in6_addr *saddr,
				     const struct in6_addr *daddr);
struct dst_entry *xosh_ip_route_output(struct net *net, const struct in6_addr *saddr,
				       const struct in6_addr *daddr, u8 proto, __be16 sport,
				       __be16 dport);
void xosh_ip_route_cache(struct dst_cache *cache, struct dst_entry *dst,
			 const struct in6_addr *saddr);
bool xosh_ip_uses_ipsec(struct net *net, const struct xosh_tuple *t);

bool xosh_ip_fits(const struct sk_buff *skb, unsigned int mtu);
bool xosh_ip_too_big(const struct sk_buff *skb, unsigned int mtu);
void xosh_ip_send_too_big(struct net *net, struct sk_buff *skb, unsigned int mtu);
void xosh_ip_send_time_exceeded(struct net *net, struct sk_buff *skb);
void xosh_ip_send_port_unreachable(struct net *net, struct sk_buff *skb);

int xosh_ip_validate(struct sk_buff *skb);
bool xosh_ip_has_own_source(struct net *net, const struct sk_buff *skb);
int xosh_ip_input(struct net *net, struct sock *sk, struct sk_buff *skb);
int xosh_ip_input_own(struct net *net, struct sock *sk, struct sk_buff *skb);

#endif /* _XOS_HANDOFF_IP_H */
