/* SPDX-License-Identifier: GPL-2.0-only */
/* Keeps TCP segments small enough for the headers that the module adds, without ICMP. */
#ifndef _XOS_HANDOFF_MSS_H
#define _XOS_HANDOFF_MSS_H

#include <linux/types.h>

struct sk_buff;
struct xosh_net;
struct xosh_packet;
struct xosh_vip;

void xosh_mss_clamp(struct xosh_net *xn, const struct xosh_vip *vip, struct sk_buff *skb,
		    unsigned int thoff);
bool xosh_mss_fit(struct sk_buff *skb, const struct xosh_packet *p, unsigned int mtu);

#endif /* _XOS_HANDOFF_MSS_H */
