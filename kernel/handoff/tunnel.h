/* SPDX-License-Identifier: GPL-2.0-only */
/* Tunnels between the members of a vip; encap.h has their formats. */
#ifndef _XOS_HANDOFF_TUNNEL_H
#define _XOS_HANDOFF_TUNNEL_H

#include <linux/types.h>

struct dst_entry;
struct sk_buff;
struct xosh_member;
struct xosh_net;
struct xosh_packet;
struct xosh_tuple;
struct xosh_vip;

/*
 * Label of a packet that stays with whoever gets it. Other labels are the number of another
 * member that may know it, or 0. Nobody on the way changes a label that is not 0
 * (RFC 6437, section 2).
 */
#define XOSH_TUNNEL_LAST 0x6c617

/* Flag in a label: the packet came from the network of its source, which is not the uplink. */
#define XOSH_TUNNEL_INSIDE 0x80000

/* Label that names a member; the few numbers that do not fit are not told. */
static inline u32 xosh_tunnel_label(u32 id)
{
	return id < XOSH_TUNNEL_LAST ? id : 0;
}

enum xosh_tunnel_result {
	XOSH_TUNNEL_FOREIGN, /* not one of our tunnels; unchanged */
	XOSH_TUNNEL_CONSUMED, /* forwarded or dropped */
	XOSH_TUNNEL_REQUEST, /* decapsulated, to a vip */
	XOSH_TUNNEL_REPLY, /* decapsulated, from a vip, and without a route to another host */
};

void xosh_tunnel_xmit(struct xosh_net *xn, const struct xosh_vip *vip, struct xosh_member *to,
		      struct sk_buff *skb, const struct xosh_tuple *tuple, u32 label);
struct dst_entry *xosh_tunnel_path(struct xosh_net *xn, const struct xosh_vip *vip,
				   unsigned int *mtu);
bool xosh_tunnel_reverse(struct xosh_net *xn, const struct xosh_vip *vip, struct sk_buff *skb,
			 const struct xosh_packet *p);
enum xosh_tunnel_result xosh_tunnel_recv(struct xosh_net *xn, struct sk_buff *skb,
					 struct xosh_packet *p);
void xosh_tunnel_pmtu(struct xosh_net *xn, struct sk_buff *skb);

#endif /* _XOS_HANDOFF_TUNNEL_H */
