// SPDX-License-Identifier: GPL-2.0-only
#include "reply.h"

#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/skbuff.h>
#include <linux/udp.h>
#include <net/addrconf.h>
#include <net/ip.h>
#include <net/ip6_checksum.h>
#include <net/ip6_route.h>
#include <net/ipv6.h>
#include <net/route.h>

bool xosl_reply_possible(const struct sk_buff *skb)
{
	if (skb_is_gso(skb))
		return false;
	if (skb->protocol == htons(ETH_P_IP))
		return skb_network_header_len(skb) == sizeof(struct iphdr) &&
		       !ipv4_is_multicast(ip_hdr(skb)->daddr);
	return skb->protocol == htons(ETH_P_IPV6) &&
	       skb_network_header_len(skb) == sizeof(struct ipv6hdr) &&
	       !ipv6_addr_is_multicast(&ipv6_hdr(skb)->daddr);
}

/* Prepare the packet for output and swap its ports. Return: the sum of header and payload. */
static __wsum turn_udp(struct sk_buff *skb, struct dst_entry *dst)
{
	struct udphdr *uh = udp_hdr(skb);

	skb_orphan(skb);
	skb_scrub_packet(skb, false);
	/* The time of arrival would be taken for the earliest time of departure. */
	skb_clear_tstamp(skb);
	skb_dst_set(skb, dst);
	skb->dev = dst->dev;
	skb->ip_summed = CHECKSUM_NONE;
	memset(skb->cb, 0, sizeof(skb->cb));
	swap(uh->source, uh->dest);
	uh->len = htons(skb->len);
	uh->check = 0;
	return csum_partial(uh, skb->len, 0);
}

static int send_ipv6(struct net *net, struct sk_buff *skb)
{
	struct ipv6hdr *ip6 = ipv6_hdr(skb);
	struct udphdr *uh = udp_hdr(skb);
	struct flowi6 fl6 = {
		.flowi6_proto = IPPROTO_UDP,
		.saddr = ip6->daddr,
		.daddr = ip6->saddr,
		.fl6_sport = uh->dest,
		.fl6_dport = uh->source,
	};
	struct dst_entry *dst;
	u32 len = skb->len;
	__wsum sum;

	if (ipv6_addr_type(&fl6.daddr) & IPV6_ADDR_LINKLOCAL)
		fl6.flowi6_oif = inet6_iif(skb);
	dst = ip6_route_output(net, NULL, &fl6);
	if (dst->error) {
		dst_release(dst);
		kfree_skb(skb);
		return -EHOSTUNREACH;
	}
	sum = turn_udp(skb, dst);
	uh->check = csum_ipv6_magic(&fl6.saddr, &fl6.daddr, len, IPPROTO_UDP, sum) ?:
										     CSUM_MANGLED_0;
	skb_push(skb, sizeof(*ip6));
	ip6_flow_hdr(ip6, 0, 0);
	ip6->payload_len = htons(len);
	ip6->nexthdr = IPPROTO_UDP;
	ip6->hop_limit = ip6_dst_hoplimit(dst);
	ip6->saddr = fl6.saddr;
	ip6->daddr = fl6.daddr;
	return ip6_local_out(net, NULL, skb);
}

static int send_ipv4(struct net *net, struct sk_buff *skb)
{
	struct udphdr *uh = udp_hdr(skb);
	struct iphdr *ip = ip_hdr(skb);
	struct flowi4 fl4 = {
		.flowi4_proto = IPPROTO_UDP,
		.saddr = ip->daddr,
		.daddr = ip->saddr,
		.fl4_sport = uh->dest,
		.fl4_dport = uh->source,
	};
	struct rtable *rt = ip_route_output_key(net, &fl4);
	__wsum sum;

	if (IS_ERR(rt)) {
		kfree_skb(skb);
		return -EHOSTUNREACH;
	}
	sum = turn_udp(skb, &rt->dst);
	uh->check = csum_tcpudp_magic(fl4.saddr, fl4.daddr, skb->len, IPPROTO_UDP, sum) ?:
			    CSUM_MANGLED_0;
	skb_push(skb, sizeof(*ip));
	ip->tos = 0;
	/* A packet that is never fragmented needs no identification (RFC 6864). */
	ip->id = 0;
	ip->frag_off = htons(IP_DF);
	ip->ttl = ip4_dst_hoplimit(&rt->dst);
	ip->saddr = fl4.saddr;
	ip->daddr = fl4.daddr;
	return ip_local_out(net, NULL, skb);
}

int xosl_reply_send(struct net *net, struct sk_buff *skb, u32 payload_len)
{
	int err;

	skb_trim(skb, sizeof(struct udphdr) + payload_len);
	err = skb->protocol == htons(ETH_P_IP) ? send_ipv4(net, skb) : send_ipv6(net, skb);
	return net_xmit_eval(err);
}
