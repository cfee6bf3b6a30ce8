// SPDX-License-Identifier: GPL-2.0-only
#include "reply.h"

#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/security.h>
#include <linux/skbuff.h>
#include <linux/udp.h>
#include <net/addrconf.h>
#include <net/ip.h>
#include <net/ip6_checksum.h>
#include <net/ip6_route.h>
#include <net/ipv6.h>
#include <net/route.h>
#include <net/udp.h>

#include "route.h"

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

/* Describe the reply as the socket would describe a datagram of its own. */
static void reply_flow(struct flowi *fl, struct sock *sk, const struct sk_buff *skb, bool v4)
{
	union flowi_uli *uli = v4 ? &fl->u.ip4.uli : &fl->u.ip6.uli;

	memset(fl, 0, sizeof(*fl));
	fl->flowi_oif = READ_ONCE(sk->sk_bound_dev_if);
	fl->flowi_mark = READ_ONCE(sk->sk_mark);
	fl->flowi_uid = sock_net_uid(sock_net(sk), sk);
	fl->flowi_proto = IPPROTO_UDP;
	uli->ports.sport = udp_hdr(skb)->dest;
	uli->ports.dport = udp_hdr(skb)->source;
	if (v4) {
		fl->u.ip4.saddr = ip_hdr(skb)->daddr;
		fl->u.ip4.daddr = ip_hdr(skb)->saddr;
	} else {
		fl->u.ip6.saddr = ipv6_hdr(skb)->daddr;
		fl->u.ip6.daddr = ipv6_hdr(skb)->saddr;
		if (ipv6_addr_type(&fl->u.ip6.daddr) & IPV6_ADDR_LINKLOCAL)
			fl->flowi_oif = inet6_iif(skb);
	}
	security_sk_classify_flow(sk, &fl->u.__fl_common);
}

/* Prepare the packet for output and swap its ports. */
static void turn_udp(struct sk_buff *skb, struct dst_entry *dst, u32 mark)
{
	struct udphdr *uh = udp_hdr(skb);

	skb_orphan(skb);
	skb_scrub_packet(skb, false);
	/* The time of arrival would be taken for the earliest time of departure. */
	skb_clear_tstamp(skb);
	skb_dst_set(skb, dst);
	skb->dev = dst->dev;
	skb->mark = mark;
	skb->ip_summed = CHECKSUM_NONE;
	skb->encapsulation = 0;
	memset(skb->cb, 0, sizeof(skb->cb));
	swap(uh->source, uh->dest);
	uh->len = htons(skb->len);
}

static int send_ipv6(struct sock *sk, struct sk_buff *skb, const struct flowi6 *fl6)
{
	struct ipv6hdr *ip6 = ipv6_hdr(skb);
	u32 len = skb->len;

	udp6_set_csum(false, skb, &fl6->saddr, &fl6->daddr, len);
	skb_push(skb, sizeof(*ip6));
	ip6_flow_hdr(ip6, 0, 0);
	ip6->payload_len = htons(len);
	ip6->nexthdr = IPPROTO_UDP;
	ip6->hop_limit = ip6_dst_hoplimit(skb_dst(skb));
	ip6->saddr = fl6->saddr;
	ip6->daddr = fl6->daddr;
	return ip6_local_out(sock_net(sk), sk, skb);
}

static int send_ipv4(struct sock *sk, struct sk_buff *skb, const struct flowi4 *fl4)
{
	struct iphdr *ip = ip_hdr(skb);

	udp_set_csum(false, skb, fl4->saddr, fl4->daddr, skb->len);
	skb_push(skb, sizeof(*ip));
	ip->tos = 0;
	/* A packet that is never fragmented needs no identification (RFC 6864). */
	ip->id = 0;
	ip->frag_off = htons(IP_DF);
	ip->ttl = ip4_dst_hoplimit(skb_dst(skb));
	ip->saddr = fl4->saddr;
	ip->daddr = fl4->daddr;
	return ip_local_out(sock_net(sk), sk, skb);
}

int xosl_reply_send(struct sock *sk, struct xosl_routes *routes, struct sk_buff *skb, u32 len)
{
	bool v4 = skb->protocol == htons(ETH_P_IP);
	struct dst_entry *dst;
	struct flowi fl;
	int err;

	reply_flow(&fl, sk, skb, v4);
	dst = xosl_route_get(routes, sk, &fl, v4);
	if (!dst) {
		kfree_skb_reason(skb, SKB_DROP_REASON_IP_OUTNOROUTES);
		return -EHOSTUNREACH;
	}
	skb_trim(skb, sizeof(struct udphdr) + len);
	turn_udp(skb, dst, fl.flowi_mark);
	err = v4 ? send_ipv4(sk, skb, &fl.u.ip4) : send_ipv6(sk, skb, &fl.u.ip6);
	return net_xmit_eval(err);
}
