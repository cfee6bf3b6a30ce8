// SPDX-License-Identifier: GPL-2.0-only
#include "hook.h"

#include <linux/hash.h>
#include <linux/netdevice.h>
#include <linux/netfilter.h>
#include <linux/netfilter_ipv4.h>
#include <linux/netfilter_ipv6.h>
#include <linux/skbuff.h>
#include <net/ipv6.h>
#include <net/netfilter/ipv4/nf_defrag_ipv4.h>
#include <net/netfilter/ipv6/nf_defrag_ipv6.h>
#include <net/xfrm.h>

#include <linux/xos_handoff.h>

#include "binding.h"
#include "conntrack.h"
#include "gate.h"
#include "guest.h"
#include "header.h"
#include "ip.h"
#include "local.h"
#include "member.h"
#include "mss.h"
#include "net.h"
#include "packet.h"
#include "sock.h"
#include "steer.h"
#include "tunnel.h"
#include "vip.h"

#define HOOK_ROLES (XOS_HANDOFF_VIP_FLAGS_CONTACT | XOS_HANDOFF_VIP_FLAGS_MEMBER)

/* An address that no client can have: what is from it is a mistake or an attack. */
static bool hook_is_martian(const struct xosh_tuple *t)
{
	return !xosh_ip_is_routable(&t->client) || ipv6_addr_equal(&t->client, &t->addr);
}

/* Would other members take this packet from the uplink for one from a private network? */
static bool hook_is_forged(const struct xosh_net *xn, const struct xosh_vip *vip,
			   const struct sk_buff *skb, const struct xosh_packet *p)
{
	const struct xosh_set *set = rcu_dereference(vip->set);

	if (skb->dev->ifindex != READ_ONCE(vip->ifindex) || p->kind != XOSH_KIND_TCP)
		return false;
	if (!set->local || !xosh_set_find_addr(set, &p->tuple.client))
		return false;
	return xosh_ip_route_dev(xn->net, &set->local->care_of, &p->tuple.client) != skb->dev;
}

enum hook_way {
	HOOK_PLAIN, /* sent to the vip */
	HOOK_TUNNELLED, /* from another member */
	HOOK_ROUTED, /* sent to the care-of address, with a routing header */
	HOOK_LOOPBACK, /* from a client on this machine */
};

/* Is the segment for a connection that this node has, or is about to get? */
static bool hook_is_known(const struct xosh_net *xn, const struct sk_buff *skb,
			  const struct xosh_packet *p)
{
	if (READ_ONCE(xn->gates_n) && xosh_gate_find(xn, &p->tuple))
		return true;
	return xosh_sock_expects(xn->net, skb, p) || xosh_conntrack_will_dnat(xn->net, p);
}

/* No other member has the security associations of a client whose IPsec peer is this host. */
static bool hook_is_ipsec_peer(const struct xosh_net *xn, const struct sk_buff *skb,
			       const struct xosh_packet *p)
{
	if (!secpath_exists(skb) || p->kind != XOSH_KIND_TCP)
		return false;
	if (!hook_is_known(xn, skb, p) &&
	    !(p->tcp & XOSH_TCP_SYN && xosh_sock_listens(xn->net, skb, &p->tuple)))
		return false;
	return xosh_ip_uses_ipsec(xn->net, &p->tuple);
}

/* Record the ports that clients use, so that the agent knows which listeners matter. */
static void hook_note_served(const struct xosh_net *xn, struct xosh_vip *vip,
			     const struct sk_buff *skb, const struct xosh_tuple *t)
{
	__be16 *slot = &vip->served[hash_32(ntohs(t->port), XOSH_SERVED_BITS)];

	if (READ_ONCE(*slot) != t->port && xosh_sock_listens(xn->net, skb, t))
		WRITE_ONCE(*slot, t->port);
}

/* The packet is for this node: what remains is the gate of its connection. */
static unsigned int hook_local(struct xosh_net *xn, struct xosh_vip *vip, struct sk_buff *skb,
			       const struct xosh_packet *p, const struct nf_hook_state *state)
{
	if (!xosh_gate_in(xn, skb, p, state))
		return NF_STOLEN;
	if (p->kind == XOSH_KIND_TCP && p->tcp & XOSH_TCP_SYN)
		hook_note_served(xn, vip, skb, &p->tuple);
	xosh_count(vip->counters, XOSH_VIP_LOCAL_PACKETS, 1);
	return NF_ACCEPT;
}

/*
 * The packet was steered to this node. What the contact node does not remember it steers
 * by the table of new clients, which may have changed since the connection began: before
 * TCP answers a segment that it knows nothing of with a reset, the member that had the client
 * before gets it, once. That is @other, if the contact node has named one; then a new SYN goes
 * there, too.
 */
static unsigned int hook_steered(struct xosh_net *xn, struct xosh_vip *vip, struct sk_buff *skb,
				 const struct xosh_packet *p, u32 other,
				 const struct nf_hook_state *state)
{
	const struct xosh_set *set = rcu_dereference(vip->set);
	struct xosh_member *m = NULL;

	if (p->kind == XOSH_KIND_TCP && (other || !(p->tcp & XOSH_TCP_SYN)) &&
	    !hook_is_known(xn, skb, p))
		m = xosh_set_choose_other(set, xosh_steer_slot(vip, set, &p->tuple), other);
	if (!m)
		return hook_local(xn, vip, skb, p, state);
	xosh_count(xn->counters, XOSH_STAT_PASSED_ON, 1);
	xosh_tunnel_xmit(xn, vip, m, skb, &p->tuple, XOSH_TUNNEL_LAST);
	return NF_STOLEN;
}

/* The packet is for the member that the contact node finds. */
static unsigned int hook_contact(struct xosh_net *xn, struct xosh_vip *vip, struct sk_buff *skb,
				 const struct xosh_packet *p, const struct nf_hook_state *state)
{
	const struct xosh_set *set = rcu_dereference(vip->set);
	struct xosh_member *m;
	u32 other;

	m = xosh_steer(xn, vip, set, p, &other);
	if (!m) {
		xosh_drop(xn, skb, XOSH_DROP_NO_MEMBER);
		return NF_STOLEN;
	}
	xosh_count(vip->counters, XOSH_VIP_STEERED_PACKETS, 1);
	xosh_count(vip->counters, XOSH_VIP_STEERED_BYTES, skb->len);
	if (p->kind == XOSH_KIND_ICMP)
		xosh_count(vip->counters, XOSH_VIP_ICMP_STEERED, 1);
	if (p->tcp & XOSH_TCP_SYN)
		xosh_count(m->counters, XOSH_MEMBER_CONN_NEW, 1);
	if (m->local) {
		xosh_count(m->counters, XOSH_MEMBER_TX_PACKETS, 1);
		xosh_count(m->counters, XOSH_MEMBER_TX_BYTES, skb->len);
		return hook_steered(xn, vip, skb, p, other, state);
	}
	xosh_tunnel_xmit(xn, vip, m, skb, &p->tuple, xosh_tunnel_label(other));
	return NF_STOLEN;
}

/*
 * A packet that another member, or the client itself, sent to this node's own address.
 * What is not for a connection of ours the contact node knows where to send: to TCP it
 * would be a reason for a reset. From there it comes by the tunnel.
 */
static unsigned int hook_direct(struct xosh_net *xn, struct xosh_vip *vip, struct sk_buff *skb,
				struct xosh_packet *p, enum hook_way way,
				const struct nf_hook_state *state)
{
	bool contact = READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_CONTACT;
	const struct xosh_set *set = rcu_dereference(vip->set);
	struct xosh_member *m = NULL;

	if (p->label == XOSH_TUNNEL_LAST)
		return hook_local(xn, vip, skb, p, state);
	if (way == HOOK_TUNNELLED && !contact)
		return hook_steered(xn, vip, skb, p, p->label, state);
	if (p->kind != XOSH_KIND_TCP || hook_is_known(xn, skb, p))
		return hook_local(xn, vip, skb, p, state);
	/*
	 * A client's new connections stay with the member that has its binding. A contact node that
	 * steers per connection has to see the SYN, to find the connection after the binding ends.
	 */
	if (way == HOOK_ROUTED && p->tcp & XOSH_TCP_SYN && set->local &&
	    READ_ONCE(set->local->state) == XOS_HANDOFF_MEMBER_STATE_ACTIVE) {
		if (READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_PER_CONNECTION)
			p->label = xosh_tunnel_label(set->local->id);
		else if (!contact)
			return hook_local(xn, vip, skb, p, state);
	}
	if (!contact)
		m = xosh_set_find(set, READ_ONCE(vip->contact_id));
	if (!contact && (!m || m->local))
		return hook_local(xn, vip, skb, p, state);
	xosh_count(xn->counters, XOSH_STAT_RELAYED, 1);
	if (contact)
		return hook_contact(xn, vip, skb, p, state);
	xosh_tunnel_xmit(xn, vip, m, skb, &p->tuple, p->label);
	return NF_STOLEN;
}

/*
 * Consume a packet for a port or a protocol that its address does not offer. @vip is the vip of
 * the packet's port, or NULL if there is none. Return: whether the packet was consumed.
 */
static bool hook_refuse(struct xosh_net *xn, const struct xosh_vip *vip, struct sk_buff *skb,
			const struct xosh_packet *p)
{
	u16 port = ntohs(p->tuple.port);

	vip = vip ?: xosh_vip_find_opening(xn, &p->tuple.addr, port);
	if (!vip || xosh_vip_is_open(vip, port))
		return false;
	switch (p->proto) {
	case IPPROTO_ICMP:
	case IPPROTO_ICMPV6:
	case IPPROTO_MH:
	/* The decapsulated packet passes this hook again. */
	case IPPROTO_AH:
	case IPPROTO_ESP:
		return false;
	}
	xosh_count(vip->counters, XOSH_VIP_REFUSED, 1);
	xosh_ip_send_port_unreachable(xn->net, skb);
	kfree_skb_reason(skb, SKB_DROP_REASON_NETFILTER_DROP);
	return true;
}

/* A packet whose destination is the address of a vip. */
static unsigned int hook_vip(struct xosh_net *xn, struct sk_buff *skb, struct xosh_packet *p,
			     enum hook_way way, const struct nf_hook_state *state)
{
	struct xosh_vip *vip;
	u32 roles;

	vip = xosh_vip_find(xn, &p->tuple.addr, ntohs(p->tuple.port));
	if (hook_refuse(xn, vip, skb, p))
		return NF_STOLEN;
	if (!vip || p->kind == XOSH_KIND_OTHER)
		return NF_ACCEPT;
	roles = READ_ONCE(vip->flags) & HOOK_ROLES;
	if (!roles && way == HOOK_PLAIN)
		return NF_ACCEPT;
	if (p->kind == XOSH_KIND_MALFORMED) {
		xosh_drop(xn, skb, XOSH_DROP_MALFORMED);
		return NF_STOLEN;
	}
	if (hook_is_martian(&p->tuple) || (way == HOOK_PLAIN && hook_is_forged(xn, vip, skb, p))) {
		xosh_drop(xn, skb, XOSH_DROP_MARTIAN);
		return NF_STOLEN;
	}
	/* A tunnelled SYN may be one that hook_direct() has sent to the contact node. */
	if (p->kind == XOSH_KIND_TCP && !(way == HOOK_TUNNELLED && p->tcp & XOSH_TCP_SYN))
		xosh_binding_in(xn, &p->tuple, way == HOOK_ROUTED);
	if (way != HOOK_PLAIN && !(roles & XOS_HANDOFF_VIP_FLAGS_MEMBER)) {
		xosh_drop(xn, skb, XOSH_DROP_NO_MEMBER);
		return NF_STOLEN;
	}
	if (way != HOOK_PLAIN)
		return hook_direct(xn, vip, skb, p, way, state);
	/* A guest's packet is steered after xosh_guest_hook() has translated it. */
	if (roles & XOS_HANDOFF_VIP_FLAGS_MEMBER &&
	    (xosh_guest_match(xn, vip, p, skb->dev) || hook_is_ipsec_peer(xn, skb, p)))
		return hook_local(xn, vip, skb, p, state);
	if (roles & XOS_HANDOFF_VIP_FLAGS_CONTACT)
		return hook_contact(xn, vip, skb, p, state);
	/* After a handover, routers send to the former contact node for a while. */
	return hook_direct(xn, vip, skb, p, way, state);
}

/*
 * Send a packet through PRE_ROUTING again, as a VRF does. @own selects xosh_ip_input_own().
 * Unlike netif_rx(), this lets no later packet overtake it.
 */
static void hook_reinject(struct net *net, struct sk_buff *skb, bool own)
{
	NF_HOOK(xosh_ip_family(skb), NF_INET_PRE_ROUTING, net, NULL, skb, skb->dev, NULL,
		own ? xosh_ip_input_own : xosh_ip_input);
}

/* The state identifies such a packet, even after an earlier hook has queued it to userspace. */
static bool hook_is_reinjected(const struct nf_hook_state *state)
{
	return state->okfn == xosh_ip_input || state->okfn == xosh_ip_input_own;
}

/*
 * A Bloom filter of the addresses that local clients have used, in any namespace. It saves the
 * segments of other clients a FIB lookup.
 */
#define HOOK_SOURCES_BITS 10
static DECLARE_BITMAP(hook_sources, 1 << HOOK_SOURCES_BITS) __read_mostly;

/* A local client's segment passes here as HOOK_LOOPBACK before a tunnel can return it. */
static bool hook_has_own_source(struct net *net, const struct sk_buff *skb,
				const struct xosh_packet *p, enum hook_way way)
{
	u32 bit;

	if (!xosh_ip_is_v4(skb))
		return false;
	bit = hash_32(ntohl(ip_hdr(skb)->saddr), HOOK_SOURCES_BITS);
	if (p && p->kind == XOSH_KIND_TCP && !test_bit(bit, hook_sources)) {
		if (way != HOOK_LOOPBACK)
			return false;
		set_bit(bit, hook_sources);
	}
	return xosh_ip_has_own_source(net, skb);
}

/*
 * Handle a packet that was decapsulated or translated: @p if it is for a vip, or a reply to a
 * local client if @p is NULL. The caller of the hook cannot always deliver such a packet,
 * and never one that is @detached from the state that the caller has left in it.
 */
static unsigned int hook_rewritten(struct xosh_net *xn, struct sk_buff *skb, struct xosh_packet *p,
				   enum hook_way way, bool detached,
				   const struct nf_hook_state *state)
{
	bool own = hook_has_own_source(xn->net, skb, p, way);
	struct nf_hook_state inner;

	if (!own && !detached && xosh_ip_family(skb) == state->pf && skb->dev == state->in)
		return p ? hook_vip(xn, skb, p, way, state) : NF_ACCEPT;
	nf_hook_state_init(&inner, NF_INET_PRE_ROUTING, xosh_ip_family(skb), skb->dev, NULL, NULL,
			   xn->net, own ? xosh_ip_input_own : xosh_ip_input);
	if (!p || hook_vip(xn, skb, p, way, &inner) == NF_ACCEPT)
		hook_reinject(xn->net, skb, own);
	return NF_STOLEN;
}

/* A packet whose source is the address of a vip. */
static unsigned int hook_reply(struct xosh_net *xn, struct sk_buff *skb, enum hook_way way,
			       const struct nf_hook_state *state)
{
	int ret = xosh_local_reply(xn, skb);

	if (ret > 0)
		return hook_rewritten(xn, skb, NULL, way, way == HOOK_TUNNELLED, state);
	if (!ret && way != HOOK_TUNNELLED)
		return NF_ACCEPT;
	xosh_drop(xn, skb, ret ? XOSH_DROP_MEMORY : XOSH_DROP_NO_ROUTE);
	return NF_STOLEN;
}

/* A packet that this host sends to the address of @vip. */
static unsigned int hook_loopback(struct xosh_net *xn, const struct xosh_vip *vip,
				  struct sk_buff *skb, struct xosh_packet *p,
				  const struct nf_hook_state *state)
{
	struct net_device *uplink;
	int ret;

	/* Errors about packets that the contact node forwards for a member are for that member. */
	if (p->kind == XOSH_KIND_ICMP && READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_CONTACT &&
	    !ipv6_addr_equal(&p->tuple.client, &p->tuple.addr))
		return hook_vip(xn, skb, p, HOOK_PLAIN, state);
	/* After the translation of its source, the error would not match the client's socket. */
	if (p->tcp & XOSH_TCP_SYN && !xosh_local_stays(skb) &&
	    hook_refuse(xn, xosh_vip_find(xn, &p->tuple.addr, ntohs(p->tuple.port)), skb, p))
		return NF_STOLEN;
	ret = xosh_local_request(xn, skb, p);
	if (ret < 0) {
		xosh_drop(xn, skb, XOSH_DROP_MEMORY);
		return NF_STOLEN;
	}
	if (!ret)
		return NF_ACCEPT;
	uplink = skb->priority == XOS_HANDOFF_PROBE_PRIORITY ? xosh_vip_uplink(xn, vip) : NULL;
	if (uplink) {
		xosh_ip_set_dev(skb, uplink);
		/* Netfilter's reverse path filters would otherwise reject the local source. */
		skb->pkt_type = PACKET_LOOPBACK;
	}
	return hook_rewritten(xn, skb, p, HOOK_LOOPBACK, !!uplink, state);
}

/* A packet that has no tunnel or Mobile IPv6 header, or no longer has one. */
static unsigned int hook_bare(struct xosh_net *xn, struct sk_buff *skb, enum hook_way way,
			      const struct nf_hook_state *state)
{
	struct in6_addr saddr, daddr;
	const struct xosh_vip *vip;
	struct xosh_packet p;

	if (!xosh_ip_addrs(skb, &saddr, &daddr)) {
		/* IPv6 delivers UDP from an IPv4-mapped source, which would bypass closed ports. */
		if (ipv6_addr_v4mapped(&daddr) || !xosh_vip_find_addr(xn, &daddr))
			return NF_ACCEPT;
		xosh_drop(xn, skb, XOSH_DROP_MARTIAN);
		return NF_STOLEN;
	}
	vip = xosh_vip_find_addr(xn, &daddr);
	if (!vip) {
		if (xosh_ip_is_icmp(skb))
			xosh_tunnel_pmtu(xn, skb);
		else if (xosh_vip_find_addr(xn, &saddr))
			return hook_reply(xn, skb, way, state);
		return NF_ACCEPT;
	}
	xosh_packet_parse(skb, 0, &p);
	if (way == HOOK_LOOPBACK)
		return hook_loopback(xn, vip, skb, &p, state);
	return hook_vip(xn, skb, &p, way, state);
}

static unsigned int hook_tunnel(struct xosh_net *xn, struct sk_buff *skb,
				const struct nf_hook_state *state)
{
	/* The caller may be br_netfilter or xfrm, whose extensions decapsulation removes. */
	bool detached = skb_has_extensions(skb);
	struct xosh_packet p;

	switch (xosh_tunnel_recv(xn, skb, &p)) {
	case XOSH_TUNNEL_FOREIGN:
		return hook_bare(xn, skb, HOOK_PLAIN, state);
	case XOSH_TUNNEL_REQUEST:
		return hook_rewritten(xn, skb, &p, HOOK_TUNNELLED, detached, state);
	case XOSH_TUNNEL_REPLY:
		return hook_reply(xn, skb, HOOK_TUNNELLED, state);
	default:
		return NF_STOLEN;
	}
}

static unsigned int hook_pre(void *priv, struct sk_buff *skb, const struct nf_hook_state *state)
{
	struct xosh_net *xn = xosh_net_get(state->net);
	u8 proto = xosh_ip_proto(skb);
	int routed = 0;

	if (hook_is_reinjected(state))
		return NF_ACCEPT;
	if (state->in->flags & IFF_LOOPBACK)
		return hook_bare(xn, skb, HOOK_LOOPBACK, state);
	/* A VRF has addresses of its own. */
	if (netif_is_l3_slave(state->in) || netif_is_l3_master(state->in))
		return NF_ACCEPT;
	if (proto == IPPROTO_UDP || proto == IPPROTO_IPV6 || proto == IPPROTO_IPIP)
		return hook_tunnel(xn, skb, state);
	if (state->pf == NFPROTO_IPV6 && proto == NEXTHDR_ROUTING)
		routed = xosh_header_pull_routing(xn, skb);
	else if (state->pf == NFPROTO_IPV6 && proto == IPPROTO_ICMPV6)
		routed = xosh_header_translate(xn, skb);
	if (routed < 0)
		return NF_STOLEN;
	return hook_bare(xn, skb, routed ? HOOK_ROUTED : HOOK_PLAIN, state);
}

static unsigned int hook_post(void *priv, struct sk_buff *skb, const struct nf_hook_state *state)
{
	struct xosh_net *xn = xosh_net_get(state->net);
	struct in6_addr saddr, daddr;
	const struct xosh_vip *vip;
	struct xosh_packet p;

	if (!xosh_ip_addrs(skb, &saddr, &daddr))
		return NF_ACCEPT;
	vip = xosh_vip_find_addr(xn, &saddr);
	/* The replies of a container behind DNAT are forwarded, but are this member's own. */
	if (!vip || (xosh_ip_is_forwarded(skb) && !xosh_conntrack_skb_is_dnat(skb)))
		return NF_ACCEPT;
	xosh_packet_parse_out(skb, 0, &p);
	/* A raw socket can send a header of the wrong version. */
	if (!ipv6_addr_equal(&p.tuple.addr, &saddr))
		return NF_ACCEPT;
	if (p.kind == XOSH_KIND_TCP) {
		if (!xosh_gate_out(xn, &p.tuple))
			return NF_DROP;
		vip = xosh_vip_find(xn, &saddr, ntohs(p.tuple.port));
		if (vip && p.tcp & XOSH_TCP_SYNACK)
			xosh_mss_clamp(xn, vip, skb, p.thoff);
	}
	/* A packet that IPsec is about to transform passes this hook again afterwards. */
	if (state->out->flags & IFF_LOOPBACK || (skb_dst(skb) && dst_xfrm(skb_dst(skb))))
		return NF_ACCEPT;
	if (p.kind == XOSH_KIND_TCP && xosh_binding_out(xn, skb, &p))
		return NF_ACCEPT;
	if (vip && READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_REVERSE &&
	    !xosh_guest_match(xn, vip, &p, state->out) && xosh_tunnel_reverse(xn, vip, skb, &p))
		return NF_STOLEN;
	return NF_ACCEPT;
}

/*
 * Behind defragmentation, so that fragments follow their connection; before
 * raw tables and connection tracking, which see packets without tunnels and do
 * not see what only passes. What leaves is seen last of all.
 */
static const struct nf_hook_ops hook_ops[] = {
	{
		.hook = hook_pre,
		.pf = NFPROTO_IPV4,
		.hooknum = NF_INET_PRE_ROUTING,
		.priority = NF_IP_PRI_CONNTRACK_DEFRAG + 1,
	},
	{
		.hook = xosh_guest_hook,
		.pf = NFPROTO_IPV4,
		.hooknum = NF_INET_LOCAL_IN,
		.priority = NF_IP_PRI_LAST - 1,
	},
	{
		.hook = hook_post,
		.pf = NFPROTO_IPV4,
		.hooknum = NF_INET_POST_ROUTING,
		.priority = NF_IP_PRI_LAST,
	},
	{
		.hook = hook_pre,
		.pf = NFPROTO_IPV6,
		.hooknum = NF_INET_PRE_ROUTING,
		.priority = NF_IP6_PRI_CONNTRACK_DEFRAG + 1,
	},
	{
		.hook = xosh_guest_hook,
		.pf = NFPROTO_IPV6,
		.hooknum = NF_INET_LOCAL_IN,
		.priority = NF_IP6_PRI_LAST - 1,
	},
	{
		.hook = hook_post,
		.pf = NFPROTO_IPV6,
		.hooknum = NF_INET_POST_ROUTING,
		.priority = NF_IP6_PRI_LAST,
	},
};

/**
 * xosh_hook_setup() - begin to see the packets of a network namespace
 * @xn: network namespace with its tables; its lock is held
 *
 * Return: 0 or a negative error.
 */
int xosh_hook_setup(struct xosh_net *xn)
{
	int err;

	err = xosh_guest_setup(xn);
	if (err)
		return err;
	err = nf_defrag_ipv4_enable(xn->net);
	if (err)
		goto err_guest_teardown;
	err = nf_defrag_ipv6_enable(xn->net);
	if (err)
		goto err_disable_ipv4;
	err = nf_register_net_hooks(xn->net, hook_ops, ARRAY_SIZE(hook_ops));
	if (err)
		goto err_disable_ipv6;
	xn->hooked = true;
	return 0;

err_disable_ipv6:
	nf_defrag_ipv6_disable(xn->net);
err_disable_ipv4:
	nf_defrag_ipv4_disable(xn->net);
err_guest_teardown:
	xosh_guest_teardown(xn);
	return err;
}

/**
 * xosh_hook_teardown() - see no packets any more
 * @xn: network namespace; its lock is held
 *
 * Sleeps until no CPU is in a hook. Does nothing the second time.
 */
void xosh_hook_teardown(struct xosh_net *xn)
{
	if (!xn->hooked)
		return;
	xn->hooked = false;
	nf_unregister_net_hooks(xn->net, hook_ops, ARRAY_SIZE(hook_ops));
	nf_defrag_ipv6_disable(xn->net);
	nf_defrag_ipv4_disable(xn->net);
	synchronize_net();
	xosh_guest_teardown(xn);
}

/**
 * struct hook_cb - what a held packet needs to go on
 * @ip4: control block of IPv4
 * @ip6: control block of IPv6
 * @ifindex: the device on which the packet arrived
 * @own: its source may be an address of this host
 */
struct hook_cb {
	union {
		struct inet_skb_parm ip4;
		struct inet6_skb_parm ip6;
	};
	int ifindex;
	bool own;
};

static struct hook_cb *hook_cb(struct sk_buff *skb)
{
	BUILD_BUG_ON(sizeof(struct hook_cb) > sizeof(skb->cb));
	return (struct hook_cb *)skb->cb;
}

/**
 * xosh_hook_suspend() - make a packet fit for a queue
 * @skb: the packet
 * @state: of the hook that it came by
 *
 * A queued packet holds no device: what it came by may go away meanwhile.
 */
void xosh_hook_suspend(struct sk_buff *skb, const struct nf_hook_state *state)
{
	skb_orphan(skb);
	skb_dst_drop(skb);
	hook_cb(skb)->own = state->okfn == xosh_ip_input_own || skb->dev->flags & IFF_LOOPBACK;
	hook_cb(skb)->ifindex = skb->dev->ifindex;
	skb->dev = NULL;
}

/**
 * xosh_hook_restore() - take a packet that comes from a queue
 * @net: network namespace
 * @skb: the packet
 *
 * Under RCU.
 *
 * Return: false when the device that it came by is gone; the packet is still
 * the caller's.
 */
bool xosh_hook_restore(struct net *net, struct sk_buff *skb)
{
	skb->dev = dev_get_by_index_rcu(net, hook_cb(skb)->ifindex);
	return skb->dev;
}

/**
 * xosh_hook_resume() - deliver a packet that was held
 * @net: network namespace
 * @skb: a packet from xosh_hook_restore(), consumed
 *
 * Under RCU with softirqs off. On return TCP has the packet.
 */
void xosh_hook_resume(struct net *net, struct sk_buff *skb)
{
	hook_reinject(net, skb, hook_cb(skb)->own);
}
