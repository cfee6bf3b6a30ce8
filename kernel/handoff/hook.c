// SPDX-License-Identifier: GPL-2.0-only
#include "hook.h"

#include <linux/hash.h>
#include <linux/netdevice.h>
#include <linux/netfilter.h>
#include <linux/netfilter_ipv6.h>
#include <linux/skbuff.h>
#include <net/ipv6.h>
#include <net/netfilter/ipv6/nf_defrag_ipv6.h>

#include <linux/xos_handoff.h>

#include "binding.h"
#include "../compat/compat.h"
#include "gate.h"
#include "header.h"
#include "member.h"
#include "net.h"
#include "packet.h"
#include "steer.h"
#include "tunnel.h"
#include "vip.h"

#define HOOK_ROLES (XOS_HANDOFF_VIP_FLAGS_CONTACT | XOS_HANDOFF_VIP_FLAGS_MEMBER)

/* An address that no client can have: what is from it is a mistake or an attack. */
static bool hook_is_martian(const struct xosh_tuple *t)
{
	int type = ipv6_addr_type(&t->client);

	return type == IPV6_ADDR_ANY ||
	       type & (IPV6_ADDR_MULTICAST | IPV6_ADDR_LOOPBACK | IPV6_ADDR_LINKLOCAL) ||
	       ipv6_addr_equal(&t->client, &t->addr);
}

/* How a packet came: sent to the vip, in a tunnel, or directly with a routing header. */
enum hook_way { HOOK_PLAIN, HOOK_TUNNELLED, HOOK_ROUTED };

/* Header of a segment whose data begin with the IPv6 header, or NULL. */
static const struct tcphdr *hook_tcp(const struct sk_buff *skb, struct tcphdr *_th)
{
	u8 nexthdr = ipv6_hdr(skb)->nexthdr;
	__be16 frag_off;
	int offset;

	offset = ipv6_skip_exthdr(skb, sizeof(struct ipv6hdr), &nexthdr, &frag_off);
	return offset < 0 ? NULL : skb_header_pointer(skb, offset, sizeof(*_th), _th);
}

/* Does the segment end a handshake by a SYN cookie of ours? There is no socket for it yet. */
static bool hook_is_cookie(const struct xosh_net *xn, const struct sk_buff *skb,
			   const struct xosh_tuple *t)
{
	const struct tcphdr *th;
	struct tcphdr _th;
	struct sock *sk;

	sk = inet6_lookup_listener(xn->net, NULL, 0, &t->client, t->client_port, &t->addr,
				   ntohs(t->port), skb->dev->ifindex, 0);
	if (!sk || tcp_synq_no_recent_overflow(sk))
		return false;
	th = hook_tcp(skb, &_th);
	return th && th->ack && !th->rst && xos_tcp_cookie_check(ipv6_hdr(skb), th);
}

/*
 * Is the segment for this socket? One that waits for the end of a handshake may belong to a SYN that
 * the client had repeated, and the segment to the answer of another member: TCP would reset it.
 */
static bool hook_fits(const struct sock *sk, const struct sk_buff *skb)
{
	const struct tcphdr *th;
	struct tcphdr _th;

	if (sk->sk_state != TCP_NEW_SYN_RECV)
		return true;
	th = hook_tcp(skb, &_th);
	return !th || !th->ack || ntohl(th->ack_seq) == tcp_rsk(inet_reqsk(sk))->snt_isn + 1;
}

/* Has TCP here something for the packet, if only a socket that waits? */
static bool hook_has_socket(const struct xosh_net *xn, const struct sk_buff *skb,
			    const struct xosh_tuple *t)
{
	struct sock *sk;
	bool fits;

	sk = __inet6_lookup_established(xn->net, &t->client, t->client_port, &t->addr,
					ntohs(t->port), skb->dev->ifindex, 0);
	if (!sk)
		return hook_is_cookie(xn, skb, t);
	fits = hook_fits(sk, skb);
	sock_gen_put(sk);
	return fits;
}

/* Is the segment for a connection that this node has, or is about to get? */
static bool hook_is_known(const struct xosh_net *xn, const struct sk_buff *skb,
			  const struct xosh_packet *p)
{
	if (READ_ONCE(xn->gates_n) && xosh_gate_find(xn, &p->tuple))
		return true;
	return hook_has_socket(xn, skb, &p->tuple);
}

/* Does a packet of another member, or of a client that knows our own address, belong here? */
static bool hook_is_mine(const struct xosh_net *xn, const struct xosh_vip *vip,
			 const struct sk_buff *skb, const struct xosh_packet *p)
{
	const struct xosh_set *set = rcu_dereference(vip->set);

	if (p->kind != XOSH_KIND_TCP || hook_is_known(xn, skb, p))
		return true;
	/* What a client begins on its own path is welcome here, unless this node drains. */
	return p->tcp & XOSH_TCP_SYN && !(READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_CONTACT) &&
	       set->local && READ_ONCE(set->local->state) == XOS_HANDOFF_MEMBER_STATE_ACTIVE;
}

/* Record the ports that clients use, so that the agent knows which listeners matter. */
static void hook_note_served(const struct xosh_net *xn, struct xosh_vip *vip,
			     const struct sk_buff *skb, const struct xosh_tuple *t)
{
	__be16 *slot = &vip->served[hash_32(ntohs(t->port), XOSH_SERVED_BITS)];

	if (READ_ONCE(*slot) != t->port &&
	    inet6_lookup_listener(xn->net, NULL, 0, &t->client, t->client_port, &t->addr,
				  ntohs(t->port), skb->dev->ifindex, 0))
		WRITE_ONCE(*slot, t->port);
}

/* The packet is for this node: what remains is the gate of its connection. */
static unsigned int hook_local(struct xosh_net *xn, struct xosh_vip *vip, struct sk_buff *skb,
			       const struct xosh_packet *p, const struct nf_hook_state *state)
{
	if (!xosh_gate_in(xn, skb, &p->tuple, state))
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
		m = xosh_set_choose_other(set, &p->tuple.client, other);
	if (!m)
		return hook_local(xn, vip, skb, p, state);
	xosh_count(xn->counters, XOSH_STAT_PASSED_ON, 1);
	xosh_tunnel_xmit(xn, set, m, skb, XOSH_TUNNEL_LAST);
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
	xosh_tunnel_xmit(xn, set, m, skb, xosh_tunnel_label(other));
	return NF_STOLEN;
}

/*
 * A packet that another member, or the client itself, sent to this node's own address.
 * What is not for a connection of ours the contact node knows where to send: to TCP it
 * would be a reason for a reset. From there it comes by the tunnel.
 */
static unsigned int hook_direct(struct xosh_net *xn, struct xosh_vip *vip, struct sk_buff *skb,
				const struct xosh_packet *p, enum hook_way way,
				const struct nf_hook_state *state)
{
	bool contact = READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_CONTACT;
	const struct xosh_set *set = rcu_dereference(vip->set);
	struct xosh_member *m = NULL;

	if (p->label == XOSH_TUNNEL_LAST)
		return hook_local(xn, vip, skb, p, state);
	if (way == HOOK_TUNNELLED && !contact)
		return hook_steered(xn, vip, skb, p, p->label, state);
	if (hook_is_mine(xn, vip, skb, p))
		return hook_local(xn, vip, skb, p, state);
	if (!contact)
		m = xosh_set_find(set, READ_ONCE(vip->contact_id));
	if (!contact && (!m || m->local))
		return hook_local(xn, vip, skb, p, state);
	xosh_count(xn->counters, XOSH_STAT_RELAYED, 1);
	if (contact)
		return hook_contact(xn, vip, skb, p, state);
	xosh_tunnel_xmit(xn, set, m, skb, false);
	return NF_STOLEN;
}

/* A packet whose destination is the address of a vip. */
static unsigned int hook_vip(struct xosh_net *xn, struct sk_buff *skb, const struct xosh_packet *p,
			     enum hook_way way, const struct nf_hook_state *state)
{
	struct xosh_vip *vip;
	u32 roles;

	vip = xosh_vip_find(xn, &p->tuple.addr, ntohs(p->tuple.port));
	if (!vip)
		return NF_ACCEPT;
	roles = READ_ONCE(vip->flags) & HOOK_ROLES;
	if (!roles && way == HOOK_PLAIN)
		return NF_ACCEPT;
	if (p->kind == XOSH_KIND_MALFORMED) {
		xosh_drop(xn, skb, XOSH_DROP_MALFORMED);
		return NF_STOLEN;
	}
	if (hook_is_martian(&p->tuple)) {
		xosh_drop(xn, skb, XOSH_DROP_MARTIAN);
		return NF_STOLEN;
	}
	if (p->kind == XOSH_KIND_TCP)
		xosh_binding_in(xn, &p->tuple, way == HOOK_ROUTED);
	if (way != HOOK_PLAIN && !(roles & XOS_HANDOFF_VIP_FLAGS_MEMBER)) {
		xosh_drop(xn, skb, XOSH_DROP_NO_MEMBER);
		return NF_STOLEN;
	}
	if (way != HOOK_PLAIN)
		return hook_direct(xn, vip, skb, p, way, state);
	if (roles & XOS_HANDOFF_VIP_FLAGS_CONTACT)
		return hook_contact(xn, vip, skb, p, state);
	return hook_local(xn, vip, skb, p, state);
}

/*
 * What a host sends to itself stays there, but for errors about packets that the contact node
 * sends on for its members: they are for the member.
 */
static unsigned int hook_loopback(struct xosh_net *xn, struct sk_buff *skb,
				  const struct nf_hook_state *state)
{
	const struct xosh_vip *vip;
	struct xosh_packet p;

	if (ipv6_hdr(skb)->nexthdr != IPPROTO_ICMPV6)
		return NF_ACCEPT;
	vip = xosh_vip_find_addr(xn, &ipv6_hdr(skb)->daddr);
	if (!vip || !(READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_CONTACT))
		return NF_ACCEPT;
	xosh_packet_parse(skb, 0, &p);
	return p.kind == XOSH_KIND_ICMP ? hook_vip(xn, skb, &p, HOOK_PLAIN, state) : NF_ACCEPT;
}

static unsigned int hook_pre(void *priv, struct sk_buff *skb, const struct nf_hook_state *state)
{
	struct xosh_net *xn = xosh_net_get(state->net);
	const struct ipv6hdr *ip6 = ipv6_hdr(skb);
	enum hook_way way = HOOK_PLAIN;
	struct xosh_packet p;

	if (state->in->flags & IFF_LOOPBACK)
		return hook_loopback(xn, skb, state);
	/* A VRF has addresses of its own. */
	if (netif_is_l3_slave(state->in) || netif_is_l3_master(state->in))
		return NF_ACCEPT;
	if (ip6->nexthdr == IPPROTO_IPV6) {
		switch (xosh_tunnel_recv(xn, skb, &p)) {
		case 0:
			return NF_ACCEPT;
		case 1:
			return hook_vip(xn, skb, &p, HOOK_TUNNELLED, state);
		default:
			return NF_STOLEN;
		}
	}
	if (ip6->nexthdr == NEXTHDR_ROUTING) {
		switch (xosh_header_pull_routing(xn, skb)) {
		case 0:
			break;
		case 1:
			way = HOOK_ROUTED;
			break;
		default:
			return NF_STOLEN;
		}
	} else if (ip6->nexthdr == IPPROTO_ICMPV6 && xosh_header_translate(xn, skb)) {
		way = HOOK_ROUTED;
	}
	ip6 = ipv6_hdr(skb);
	if (!xosh_vip_find_addr(xn, &ip6->daddr)) {
		if (ip6->nexthdr == IPPROTO_ICMPV6)
			xosh_tunnel_pmtu(xn, skb);
		return NF_ACCEPT;
	}
	xosh_packet_parse(skb, 0, &p);
	if (p.kind == XOSH_KIND_OTHER)
		return NF_ACCEPT;
	return hook_vip(xn, skb, &p, way, state);
}

static unsigned int hook_post(void *priv, struct sk_buff *skb, const struct nf_hook_state *state)
{
	struct xosh_net *xn = xosh_net_get(state->net);
	const struct xosh_vip *vip;
	struct xosh_packet p;

	if (!READ_ONCE(xn->gates_n) && !READ_ONCE(xn->bindings_n) && !READ_ONCE(xn->reverse))
		return NF_ACCEPT;
	vip = xosh_vip_find_addr(xn, &ipv6_hdr(skb)->saddr);
	if (!vip || state->out->flags & IFF_LOOPBACK || IP6CB(skb)->flags & IP6SKB_FORWARDED)
		return NF_ACCEPT;
	xosh_packet_parse_out(skb, skb_network_offset(skb), &p);
	if (p.kind == XOSH_KIND_TCP) {
		if (!xosh_gate_out(xn, &p.tuple))
			return NF_DROP;
		if (xosh_binding_out(xn, skb, &p.tuple))
			return NF_ACCEPT;
		vip = xosh_vip_find(xn, &p.tuple.addr, ntohs(p.tuple.port));
	}
	if (vip && READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_REVERSE &&
	    xosh_tunnel_reverse(xn, vip, skb))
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
		.pf = NFPROTO_IPV6,
		.hooknum = NF_INET_PRE_ROUTING,
		.priority = NF_IP6_PRI_CONNTRACK_DEFRAG + 1,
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

	err = nf_defrag_ipv6_enable(xn->net);
	if (err)
		return err;
	err = nf_register_net_hooks(xn->net, hook_ops, ARRAY_SIZE(hook_ops));
	if (err)
		nf_defrag_ipv6_disable(xn->net);
	else
		xn->hooked = true;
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
	synchronize_net();
}

/**
 * struct hook_cb - what a held packet needs to go on
 * @ip6: what IPv6 has noted; iif tells the device
 * @okfn: what follows when all hooks have accepted the packet
 */
struct hook_cb {
	struct inet6_skb_parm ip6;
	int (*okfn)(struct net *net, struct sock *sk, struct sk_buff *skb);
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
	skb_dst_force(skb);
	hook_cb(skb)->okfn = state->okfn;
	hook_cb(skb)->ip6.iif = skb->dev->ifindex;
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
	skb->dev = dev_get_by_index_rcu(net, hook_cb(skb)->ip6.iif);
	return skb->dev;
}

/**
 * xosh_hook_resume() - let a packet go on behind the hook that took it
 * @net: network namespace
 * @skb: a packet from xosh_hook_restore(), consumed
 *
 * Under RCU with softirqs off. On return TCP has the packet.
 */
void xosh_hook_resume(struct net *net, struct sk_buff *skb)
{
	int (*okfn)(struct net * net, struct sock * sk, struct sk_buff * skb) = hook_cb(skb)->okfn;
	const struct nf_hook_entries *e = rcu_dereference(net->nf.hooks_ipv6[NF_INET_PRE_ROUTING]);
	struct nf_hook_state state;
	unsigned int i = 0;

	hook_cb(skb)->okfn = NULL;
	nf_hook_state_init(&state, NF_INET_PRE_ROUTING, NFPROTO_IPV6, skb->dev, NULL, NULL, net,
			   okfn);
	while (e && i < e->num_hook_entries && e->hooks[i].hook != hook_pre)
		i++;
	if (!e || nf_hook_slow(skb, &state, e, i + 1) == 1)
		okfn(net, NULL, skb);
}
