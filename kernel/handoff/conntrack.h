/* SPDX-License-Identifier: GPL-2.0-only */
/* Keeps the host's connection tracking (default zone) in step with connections that move. */
#ifndef _XOS_HANDOFF_CONNTRACK_H
#define _XOS_HANDOFF_CONNTRACK_H

#include <linux/types.h>

struct net;
struct nf_conntrack_zone;
struct sk_buff;
struct xosh_net;
struct xosh_packet;
struct xosh_tuple;

void xosh_conntrack_setup(struct xosh_net *xn);
void xosh_conntrack_teardown(struct xosh_net *xn);

int xosh_conntrack_add(struct xosh_net *xn, const struct xosh_tuple *t);
void xosh_conntrack_del(struct net *net, const struct xosh_tuple *t);

bool xosh_conntrack_exists(struct net *net, const struct nf_conntrack_zone *zone,
			   const struct xosh_tuple *t, bool reply);
bool xosh_conntrack_will_dnat(struct net *net, const struct xosh_packet *p);
bool xosh_conntrack_is_dnat_target(struct net *net, const struct xosh_tuple *t);
bool xosh_conntrack_skb_is_dnat(const struct sk_buff *skb);

#endif /* _XOS_HANDOFF_CONNTRACK_H */
