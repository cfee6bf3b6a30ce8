// SPDX-License-Identifier: GPL-2.0-only
#include "sock.h"

#include <net/inet6_hashtables.h>
#include <net/tcp.h>

#include "ip.h"
#include "packet.h"

/* Return: a reference to a full, request or time-wait socket, or NULL. */
static struct sock *sock_lookup(struct net *net, const struct xosh_tuple *t, int ifindex)
{
	struct sock *sk;

	rcu_read_lock();
	if (ipv6_addr_v4mapped(&t->addr))
		sk = __inet_lookup_established(net, t->client.s6_addr32[3], t->client_port,
					       t->addr.s6_addr32[3], ntohs(t->port), ifindex, 0);
	else
		sk = __inet6_lookup_established(net, &t->client, t->client_port, &t->addr,
						ntohs(t->port), ifindex, 0);
	rcu_read_unlock();
	return sk;
}

/* Under RCU; takes no reference. */
static struct sock *sock_listener(struct net *net, const struct xosh_tuple *t, int ifindex)
{
	if (ipv6_addr_v4mapped(&t->addr))
		return __inet_lookup_listener(net, NULL, 0, t->client.s6_addr32[3], t->client_port,
					      t->addr.s6_addr32[3], ntohs(t->port), ifindex, 0);
	return inet6_lookup_listener(net, NULL, 0, &t->client, t->client_port, &t->addr,
				     ntohs(t->port), ifindex, 0);
}

/**
 * xosh_sock_find() - look up the full socket of a connection
 * @net: network namespace
 * @t: connection
 *
 * Return: a reference to the socket, or NULL.
 */
struct sock *xosh_sock_find(struct net *net, const struct xosh_tuple *t)
{
	struct sock *sk = sock_lookup(net, t, 0);

	if (!sk || sk_fullsock(sk))
		return sk;
	sock_gen_put(sk);
	return NULL;
}

/**
 * xosh_sock_exists() - test for the socket of a connection, in any state
 * @net: network namespace
 * @t: connection
 *
 * Return: whether there is one.
 */
bool xosh_sock_exists(struct net *net, const struct xosh_tuple *t)
{
	struct sock *sk = sock_lookup(net, t, 0);

	if (!sk)
		return false;
	sock_gen_put(sk);
	return true;
}

/**
 * xosh_sock_listens() - test whether a SYN will reach a listener
 * @net: network namespace
 * @skb: the SYN; under RCU
 * @t: its connection
 *
 * Return: whether it will.
 */
bool xosh_sock_listens(struct net *net, const struct sk_buff *skb, const struct xosh_tuple *t)
{
	return sock_listener(net, t, skb->dev->ifindex);
}

/* Does the segment end a handshake by a SYN cookie of ours? There is no socket for it yet. */
static bool sock_is_cookie(struct net *net, const struct sk_buff *skb, const struct xosh_tuple *t,
			   const struct tcphdr *th)
{
	struct sock *sk = sock_listener(net, t, skb->dev->ifindex);

	if (!sk || tcp_synq_no_recent_overflow(sk) || !th->ack || th->rst)
		return false;
	return xosh_ip_is_v4(skb) ? __cookie_v4_check(ip_hdr(skb), th) :
				    __cookie_v6_check(ipv6_hdr(skb), th);
}

/**
 * xosh_sock_expects() - test whether a segment belongs to a connection of this host's TCP
 * @net: network namespace
 * @skb: segment whose data begin with the IP header; under RCU
 * @p: the parsed segment
 *
 * Return: whether it does.
 */
bool xosh_sock_expects(struct net *net, const struct sk_buff *skb, const struct xosh_packet *p)
{
	const struct tcphdr *th;
	bool expects = true;
	struct tcphdr _th;
	struct sock *sk;

	th = skb_header_pointer(skb, p->thoff, sizeof(_th), &_th);
	if (!th)
		return false;
	sk = sock_lookup(net, &p->tuple, skb->dev->ifindex);
	if (!sk)
		return sock_is_cookie(net, skb, &p->tuple, th);
	/* After a retransmitted SYN, the client may be acknowledging another member's SYN-ACK. */
	if (sk->sk_state == TCP_NEW_SYN_RECV && th->ack)
		expects = ntohl(th->ack_seq) == tcp_rsk(inet_reqsk(sk))->snt_isn + 1;
	else if (sk->sk_state == TCP_TIME_WAIT)
		expects = !(p->tcp & XOSH_TCP_SYN);
	sock_gen_put(sk);
	return expects;
}

/**
 * xosh_sock_assign() - deliver a segment to the socket that its connection has now
 * @net: network namespace
 * @skb: segment in PRE_ROUTING
 * @t: its connection
 */
void xosh_sock_assign(struct net *net, struct sk_buff *skb, const struct xosh_tuple *t)
{
	struct sock *sk = xosh_sock_find(net, t);

	if (!sk)
		return;
	skb_orphan(skb);
	skb->sk = sk;
	skb->destructor = sock_edemux;
}
