// SPDX-License-Identifier: GPL-2.0-only
#include "tunnel.h"

#include <linux/icmp.h>
#include <linux/icmpv6.h>
#include <linux/netfilter.h>
#include <net/dst_cache.h>
#include <net/ip6_route.h>
#include <net/route.h>
#include <net/xfrm.h>

#include "encap.h"
#include "ingress.h"
#include "ip.h"
#include "member.h"
#include "mss.h"
#include "net.h"
#include "packet.h"
#include "vip.h"

/* Set up @e and return a reference to the route to a member, or NULL. Softirqs are off. */
static struct dst_entry *tunnel_open(struct xosh_net *xn, const struct xosh_vip *vip,
				     const struct xosh_member *from, struct xosh_member *to,
				     struct xosh_encap *e)
{
	struct dst_entry *dst = dst_cache_get(&to->dst_cache);
	u8 proto;

	xosh_encap_init(e, &from->care_of, &to->care_of,
			READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_UDP);
	if (dst)
		return dst;
	proto = ipv6_addr_v4mapped(&vip->addr) ? IPPROTO_IPIP : IPPROTO_IPV6;
	dst = xosh_ip_route_output(xn->net, &e->saddr, &e->daddr, e->udp ? IPPROTO_UDP : proto, 0,
				   e->udp ? htons(XOS_HANDOFF_UDP_PORT) : 0);
	xosh_ip_route_cache(&to->dst_cache, dst, &e->saddr);
	return dst;
}

/**
 * xosh_tunnel_xmit() - send a packet to a member through a tunnel
 * @xn: network namespace
 * @vip: the vip
 * @to: one of its members, not this node
 * @skb: the packet, consumed; its data begin with the IP header
 * @tuple: its connection
 * @label: XOSH_TUNNEL_LAST, or xosh_tunnel_label() of another member that may know the packet, or 0
 *
 * Under RCU with softirqs off. GSO packets stay whole. What cannot be sent is
 * dropped and counted, and the sender told where ICMP has a message for it.
 */
void xosh_tunnel_xmit(struct xosh_net *xn, const struct xosh_vip *vip, struct xosh_member *to,
		      struct sk_buff *skb, const struct xosh_tuple *tuple, u32 label)
{
	const struct xosh_set *set = rcu_dereference(vip->set);
	enum xosh_stat reason = XOSH_DROP_NO_LOCAL;
	struct dst_entry *dst;
	struct xosh_encap e;
	unsigned int mtu;
	bool fits;

	if (!set->local)
		goto drop;
	reason = XOSH_DROP_MALFORMED;
	if (skb_warn_if_lro(skb))
		goto drop;
	reason = xosh_ingress_check(xn, vip, skb, &label);
	if (reason != XOSH_STATS_N)
		goto drop;
	reason = XOSH_DROP_NO_ROUTE;
	dst = tunnel_open(xn, vip, set->local, to, &e);
	if (!dst)
		goto drop;
	reason = XOSH_DROP_HOP_LIMIT;
	if (xosh_ip_ttl(skb) <= 1) {
		xosh_ip_send_time_exceeded(xn->net, skb);
		goto drop_dst;
	}
	reason = XOSH_DROP_TOO_BIG;
	mtu = dst_mtu(dst) - e.hlen;
	fits = xosh_ip_fits(skb, mtu);
	/* An error would not match the socket of a client whose address local.c has replaced. */
	if (!fits && xosh_ip_too_big(skb, mtu) && !(skb->dev->flags & IFF_LOOPBACK) &&
	    !xosh_set_find_addr(set, &tuple->client)) {
		xosh_ip_send_too_big(xn->net, skb, mtu);
		goto drop_dst;
	}
	reason = XOSH_DROP_MEMORY;
	if (xosh_encap_prepare(&e, skb, dst))
		goto drop_dst;
	xosh_ip_decrease_ttl(skb);
	xosh_count(xn->counters, XOSH_STAT_TUNNELLED, 1);
	xosh_count(to->counters, XOSH_MEMBER_TX_PACKETS, 1);
	xosh_count(to->counters, XOSH_MEMBER_TX_BYTES, skb->len);
	e.label = label;
	xosh_encap_send(&e, skb, dst, tuple, fits);
	return;

drop_dst:
	dst_release(dst);
drop:
	xosh_count(to->counters, XOSH_MEMBER_TX_DROPPED, 1);
	xosh_drop(xn, skb, reason);
}

/**
 * xosh_tunnel_path() - the route from this node to the rest of the group
 * @xn: network namespace
 * @vip: the vip
 * @mtu: result: the largest packet that the tunnel carries on this route
 *
 * Uses the route to the contact node or, on that node, to another member. Under RCU.
 *
 * Return: a reference to the route, or NULL.
 */
struct dst_entry *xosh_tunnel_path(struct xosh_net *xn, const struct xosh_vip *vip,
				   unsigned int *mtu)
{
	const struct xosh_set *set = rcu_dereference(vip->set);
	struct xosh_member *to = xosh_set_find(set, READ_ONCE(vip->contact_id));
	struct dst_entry *dst;
	struct xosh_encap e;

	if (!set->local || set->n < 2)
		return NULL;
	if (!to || to->local)
		to = set->member[set->member[0]->local ? 1 : 0];
	local_bh_disable();
	dst = tunnel_open(xn, vip, set->local, to, &e);
	local_bh_enable();
	if (dst)
		*mtu = dst_mtu(dst) - e.hlen;
	return dst;
}

/**
 * xosh_tunnel_reverse() - send what leaves from a vip through the contact node
 * @xn: network namespace
 * @vip: the vip
 * @skb: packet in POST_ROUTING, from this node, its data begin with the IP header; may be GSO.
 *	Consumed, unless false is returned
 * @p: the parsed packet
 *
 * Under RCU. The reverse tunnel of RFC 6275, section 11.3.1, with the contact node as the home
 * agent. The outer packet is fragmented only if the inner one cannot be segmented to fit.
 *
 * Return: false when there is no other contact node, or no route to it: the packet is
 * unchanged.
 */
bool xosh_tunnel_reverse(struct xosh_net *xn, const struct xosh_vip *vip, struct sk_buff *skb,
			 const struct xosh_packet *p)
{
	const struct xosh_set *set = rcu_dereference(vip->set);
	struct xosh_member *to = xosh_set_find(set, READ_ONCE(vip->contact_id));
	struct dst_entry *dst;
	struct xosh_encap e;
	bool fits;

	if (!set->local || !to || to->local)
		return false;
	local_bh_disable();
	dst = tunnel_open(xn, vip, set->local, to, &e);
	local_bh_enable();
	if (!dst)
		return false;
	fits = xosh_mss_fit(skb, p, dst_mtu(dst) - e.hlen);
	if (xosh_encap_prepare(&e, skb, dst)) {
		dst_release(dst);
		xosh_drop(xn, skb, XOSH_DROP_MEMORY);
		return true;
	}
	xosh_count(vip->counters, XOSH_VIP_REVERSED, 1);
	local_bh_disable();
	xosh_encap_send(&e, skb, dst, &p->tuple, fits);
	local_bh_enable();
	return true;
}

/*
 * Send a packet on that a member took to the contact node, from PRE_ROUTING; its sender is told
 * what a router would tell. This node need not forward packets of others.
 */
static enum xosh_stat tunnel_forward(struct xosh_net *xn, struct sk_buff *skb,
				     const struct xosh_packet_ip *ip)
{
	enum xosh_stat reason = XOSH_DROP_HOP_LIMIT;
	struct dst_entry *dst;
	struct xosh_packet p;

	xosh_packet_parse_out(skb, 0, &p);
	dst = xosh_ip_route_output(xn->net, &ip->saddr, &ip->daddr, ip->proto, p.tuple.port,
				   p.tuple.client_port);
	if (!dst)
		return XOSH_DROP_NO_ROUTE;
	if (xosh_ip_ttl(skb) <= 1) {
		xosh_ip_send_time_exceeded(xn->net, skb);
		goto drop;
	}
	reason = XOSH_DROP_TOO_BIG;
	if (xosh_ip_too_big(skb, dst_mtu(dst))) {
		xosh_ip_send_too_big(xn->net, skb, dst_mtu(dst));
		goto drop;
	}
	reason = XOSH_DROP_MEMORY;
	if (skb_cow_head(skb, LL_RESERVED_SPACE(dst->dev) + dst->header_len))
		goto drop;
	xosh_ip_decrease_ttl(skb);
	skb_scrub_packet(skb, false);
	skb_clear_tstamp(skb);
	skb_forward_csum(skb);
	skb_dst_set(skb, dst);
	/* The hook for what leaves has seen it at the member. */
	xosh_ip_set_forwarded(skb);
	dst_output(xn->net, NULL, skb);
	return XOSH_STATS_N;

drop:
	dst_release(dst);
	return reason;
}

/* The other member, if a tunnel connects it with this node; otherwise NULL. */
static struct xosh_member *tunnel_peer(const struct xosh_vip *vip, const struct in6_addr *here,
				       const struct in6_addr *there)
{
	const struct xosh_set *set = rcu_dereference(vip->set);
	struct xosh_member *m;

	if (!set->local || !ipv6_addr_equal(here, &set->local->care_of))
		return NULL;
	m = xosh_set_find_addr(set, there);
	return m && !m->local ? m : NULL;
}

/* The member that has sent a tunnel packet, if the inbound IPsec policy admits it; or NULL. */
static struct xosh_member *tunnel_sender(const struct xosh_vip *vip, struct sk_buff *skb,
					 const struct xosh_encap *e)
{
	struct xosh_member *m = tunnel_peer(vip, &e->daddr, &e->saddr);

	return m && xfrm_policy_check(NULL, XFRM_POLICY_IN, skb, xosh_ip_family(skb)) ? m : NULL;
}

/* Drop a tunnel packet that is not from a member, unless it is only in transit. */
static enum xosh_tunnel_result tunnel_reject(struct xosh_net *xn, struct sk_buff *skb,
					     const struct xosh_encap *e)
{
	if (!xosh_ip_is_local(xn->net, &e->daddr, NULL))
		return XOSH_TUNNEL_FOREIGN;
	xosh_drop(xn, skb, XOSH_DROP_SOURCE);
	return XOSH_TUNNEL_CONSUMED;
}

/* Handle a packet that a member sends from a vip through this node, the contact node. */
static enum xosh_tunnel_result tunnel_return(struct xosh_net *xn, struct sk_buff *skb,
					     const struct xosh_encap *e)
{
	struct xosh_packet_ip ip;
	enum xosh_stat reason;
	struct xosh_vip *vip;

	if (!xosh_packet_ip(skb, e->hlen, &ip))
		return XOSH_TUNNEL_FOREIGN;
	vip = xosh_vip_find_addr(xn, &ip.saddr);
	if (!vip || !(READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_CONTACT))
		return XOSH_TUNNEL_FOREIGN;
	if (!tunnel_sender(vip, skb, e))
		return tunnel_reject(xn, skb, e);
	if (!xosh_ip_is_routable(&ip.daddr))
		reason = XOSH_DROP_MARTIAN;
	else
		reason = xosh_encap_pull(e, skb) ? XOSH_DROP_MALFORMED :
						   tunnel_forward(xn, skb, &ip);
	/* xosh_ip_route() has no route to a client on this machine. */
	if (reason == XOSH_DROP_NO_ROUTE)
		return XOSH_TUNNEL_REPLY;
	if (reason == XOSH_STATS_N)
		xosh_count(vip->counters, XOSH_VIP_RETURNED, 1);
	else
		xosh_drop(xn, skb, reason);
	return XOSH_TUNNEL_CONSUMED;
}

/**
 * xosh_tunnel_recv() - take a packet out of a tunnel that ends here
 * @xn: network namespace
 * @skb: any packet in PRE_ROUTING
 * @p: the inner packet, for XOSH_TUNNEL_REQUEST
 *
 * Tunnels to a vip are accepted from its members only, and at the contact node what a member sends
 * from it. Tunnels that are not for a vip, or pass through, are not ours.
 *
 * Return: what became of the packet.
 */
enum xosh_tunnel_result xosh_tunnel_recv(struct xosh_net *xn, struct sk_buff *skb,
					 struct xosh_packet *p)
{
	struct xosh_member *from;
	struct xosh_vip *vip;
	struct xosh_encap e;

	if (!xosh_encap_parse(&e, skb, 0))
		return XOSH_TUNNEL_FOREIGN;
	xosh_packet_parse(skb, e.hlen, p);
	vip = xosh_vip_find(xn, &p->tuple.addr, ntohs(p->tuple.port));
	if (!vip)
		vip = xosh_vip_find_addr(xn, &p->tuple.addr);
	if (!vip)
		return tunnel_return(xn, skb, &e);
	from = tunnel_sender(vip, skb, &e);
	if (!from)
		return tunnel_reject(xn, skb, &e);
	p->label = e.label & ~XOSH_TUNNEL_INSIDE;
	if ((p->kind != XOSH_KIND_TCP && p->kind != XOSH_KIND_ICMP) || xosh_encap_pull(&e, skb)) {
		xosh_drop(xn, skb, XOSH_DROP_MALFORMED);
		return XOSH_TUNNEL_CONSUMED;
	}
	xosh_ip_set_dev(skb, xosh_ingress_dev(xn, vip, skb, e.label));
	/* Whatever that device is, the packet is not from a guest of this machine. */
	xosh_ip_set_forwarded(skb);
	xosh_count(xn->counters, XOSH_STAT_UNTUNNELLED, 1);
	xosh_count(from->counters, XOSH_MEMBER_RX_PACKETS, 1);
	xosh_count(from->counters, XOSH_MEMBER_RX_BYTES, skb->len);
	return XOSH_TUNNEL_REQUEST;
}

/* An ICMP error need not quote the inner packet, so try each vip. */
static bool tunnel_is_ours(const struct xosh_net *xn, const struct xosh_encap *e)
{
	const struct xosh_vip *vip;
	unsigned int i;

	for (i = 0; i < XOSH_VIP_BUCKETS; i++)
		hlist_for_each_entry_rcu(vip, &xn->vips[i], node)
			if (tunnel_peer(vip, &e->saddr, &e->daddr))
				return true;
	return false;
}

/**
 * xosh_tunnel_pmtu() - learn the path MTU from an ICMP error about one of our tunnels
 * @xn: network namespace
 * @skb: ICMP or ICMPv6 packet directly behind an IP header; not changed
 *
 * ICMP has no handler for our tunnels, so the MTU of the path is noted here;
 * the client is told when its next packet comes that is too large.
 */
void xosh_tunnel_pmtu(struct xosh_net *xn, struct sk_buff *skb)
{
	unsigned int hlen = xosh_ip_hlen(skb), offset = hlen + sizeof(struct icmphdr);
	bool v4 = xosh_ip_is_v4(skb);
	struct xosh_encap e;
	union {
		struct icmphdr v4;
		struct icmp6hdr v6;
	} icmp;

	if (skb_copy_bits(skb, hlen, &icmp, sizeof(icmp)))
		return;
	if (v4 ? icmp.v4.type != ICMP_DEST_UNREACH || icmp.v4.code != ICMP_FRAG_NEEDED :
		 icmp.v6.icmp6_type != ICMPV6_PKT_TOOBIG)
		return;
	if (!xosh_encap_parse(&e, skb, offset) || !tunnel_is_ours(xn, &e) ||
	    !pskb_may_pull(skb, offset + e.hlen) ||
	    nf_checksum(skb, NF_INET_PRE_ROUTING, hlen, xosh_ip_proto(skb), xosh_ip_family(skb)))
		return;
	__skb_pull(skb, offset);
	if (v4)
		ipv4_update_pmtu(skb, xn->net, ntohs(icmp.v4.un.frag.mtu), 0, IPPROTO_UDP);
	else
		ip6_update_pmtu(skb, xn->net, icmp.v6.icmp6_mtu, 0, 0, GLOBAL_ROOT_UID);
	__skb_push(skb, offset);
}
