/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The two tunnel formats: IP in IPv6 (RFC 2473), and GRE in UDP (RFC 8086) over either family.
 * Both carry a label, in the flow label and in the GRE key respectively. An IPv4 header has no
 * such field, so members with IPv4 addresses always use UDP.
 */
#ifndef _XOS_HANDOFF_ENCAP_H
#define _XOS_HANDOFF_ENCAP_H

#include <linux/in6.h>
#include <linux/types.h>

struct dst_entry;
struct sk_buff;
struct xosh_tuple;

/**
 * struct xosh_encap - the outer headers of a packet
 * @saddr: care-of address of the sender
 * @daddr: care-of address of the receiver
 * @label: see XOSH_TUNNEL_LAST
 * @hlen: length of the headers
 * @inner: Ethernet type of the inner packet; only set by xosh_encap_parse()
 * @udp: the format is GRE in UDP
 */
struct xosh_encap {
	struct in6_addr saddr;
	struct in6_addr daddr;
	u32 label;
	unsigned int hlen;
	__be16 inner;
	bool udp;
};

void xosh_encap_init(struct xosh_encap *e, const struct in6_addr *saddr,
		     const struct in6_addr *daddr, bool udp);
int xosh_encap_prepare(const struct xosh_encap *e, struct sk_buff *skb,
		       const struct dst_entry *dst);
void xosh_encap_send(const struct xosh_encap *e, struct sk_buff *skb, struct dst_entry *dst,
		     const struct xosh_tuple *flow, bool fits);

bool xosh_encap_parse(struct xosh_encap *e, const struct sk_buff *skb, unsigned int offset);
int xosh_encap_pull(const struct xosh_encap *e, struct sk_buff *skb);

#endif /* _XOS_HANDOFF_ENCAP_H */
