/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Clients on the group's own machines. The vip is a local address there, so their packets take the
 * loopback device and usually have the vip as their source too. That source is replaced with an
 * address that other members can reply to. The client's socket is the only state.
 */
#ifndef _XOS_HANDOFF_LOCAL_H
#define _XOS_HANDOFF_LOCAL_H

#include <linux/types.h>

struct in6_addr;
struct sk_buff;
struct xosh_net;
struct xosh_packet;

const struct in6_addr *xosh_local_source(const struct xosh_net *xn, const struct xosh_packet *p);
bool xosh_local_stays(const struct sk_buff *skb);
int xosh_local_request(struct xosh_net *xn, struct sk_buff *skb, struct xosh_packet *p);
int xosh_local_reply(struct xosh_net *xn, struct sk_buff *skb);

#endif /* _XOS_HANDOFF_LOCAL_H */
