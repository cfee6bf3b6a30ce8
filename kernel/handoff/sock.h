/* SPDX-License-Identifier: GPL-2.0-only */
/* The TCP sockets of a vip. */
#ifndef _XOS_HANDOFF_SOCK_H
#define _XOS_HANDOFF_SOCK_H

#include <linux/types.h>

struct net;
struct sk_buff;
struct sock;
struct xosh_packet;
struct xosh_tuple;

struct sock *xosh_sock_find(struct net *net, const struct xosh_tuple *t);
bool xosh_sock_exists(struct net *net, const struct xosh_tuple *t);
bool xosh_sock_listens(struct net *net, const struct sk_buff *skb, const struct xosh_tuple *t);
bool xosh_sock_expects(struct net *net, const struct sk_buff *skb, const struct xosh_packet *p);
void xosh_sock_assign(struct net *net, struct sk_buff *skb, const struct xosh_tuple *t);

#endif /* _XOS_HANDOFF_SOCK_H */
