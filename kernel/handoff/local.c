// SPDX-License-Identifier: GPL-2.0-only
#include "local.h"

#include <linux/tcp.h>
#include <net/checksum.h>

#include "conntrack.h"
#include "ip.h"
#include "member.h"
#include "net.h"
#include "packet.h"
#include "sock.h"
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
const struct in6_addr *xosh_local_source(const struct xosh_net *xn, const struct xosh_packet *p)
{
	const struct xosh_vip *vip = xosh_vip_find(xn, &p->tuple.addr, ntohs(p->tuple.port));
	const struct xosh_set *set;

	if (p->kind != XOSH_KIND_TCP || !vip ||
	    !(READ_ONCE(vip->flags) & XOS_HANDOFF_VIP_FLAGS_MEMBER))
		return NULL;
	set = rcu_dereference(vip->set);
	return ipv6_addr_any(&set->source) ? NULL : &set->source;
}

/* A health check uses a hop limit of 1 to reach the server of its own machine. */
bool xosh_local_stays(const struct sk_buff *skb)
{
	return xosh_ip_ttl(skb) <= 1 || xosh_conntrack_skb_is_dnat(skb);
}

/**
 * xosh_local_request() - prepare a segment of a client on this machine for steering
 * @xn: network namespace
 * @skb: packet to a vip on the loopback device
 * @p: the parsed packet; its client address is updated
 *
 * Under RCU.
 *
 * Return: 1 to steer the packet, 0 to leave it alone, or -ENOMEM.
 */
int xosh_local_request(struct xosh_net *xn, struct sk_buff *skb, struct xosh_packet *p)
{
	const struct in6_addr *source = xosh_local_source(xn, p);
	struct xosh_tuple *t = &p->tuple;

	if (!source || xosh_local_stays(skb))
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
	source = xosh_local_source(xn, &p);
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
