/* SPDX-License-Identifier: GPL-2.0-only */
/* MSS clamping: clients send segments that fit the tunnel, even if ICMP is filtered. */
#ifndef _XOS_HANDOFF_MSS_H
#define _XOS_HANDOFF_MSS_H

struct sk_buff;
struct xosh_net;
struct xosh_vip;

void xosh_mss_clamp(struct xosh_net *xn, const struct xosh_vip *vip, struct sk_buff *skb,
		    unsigned int thoff);

#endif /* _XOS_HANDOFF_MSS_H */
