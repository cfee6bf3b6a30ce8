// SPDX-License-Identifier: GPL-2.0-only
/* Requests about a socket that is going to move, or that TCP_REPAIR has restored. */
#include "netlink.h"

#include <net/dst.h>
#include <net/tcp.h>

#include "conntrack.h"
#include "guest.h"
#include "ip.h"
#include "net.h"
#include "packet.h"
#include "sock.h"
#include "vip.h"

/**
 * struct sock_tune - what is set, and what came of it
 * @cwnd: congestion window, in segments; 0 leaves it
 * @ssthresh: slow start threshold, in segments; 0 leaves it
 * @ecn: the connection had negotiated ECN
 * @mss: segment size now, in bytes
 * @mtu: path MTU that it comes from, in bytes
 */
struct sock_tune {
	u32 cwnd;
	u32 ssthresh;
	bool ecn;
	u32 mss;
	u32 mtu;
};

static_assert((int)XOS_HANDOFF_A_SOCK_ADDR == XOS_HANDOFF_A_GATE_ADDR);
static_assert((int)XOS_HANDOFF_A_SOCK_PORT == XOS_HANDOFF_A_GATE_PORT);
static_assert((int)XOS_HANDOFF_A_SOCK_CLIENT_ADDR == XOS_HANDOFF_A_GATE_CLIENT_ADDR);
static_assert((int)XOS_HANDOFF_A_SOCK_CLIENT_PORT == XOS_HANDOFF_A_GATE_CLIENT_PORT);

/* Read the connection that a request names. Return: its vip, or ERR_PTR. */
static struct xosh_vip *sock_vip(const struct genl_info *info, struct xosh_tuple *t)
{
	int err = xosh_nl_tuple(info, t);

	if (err)
		return ERR_PTR(err);
	return xosh_vip_find(xosh_nl_net(info), &t->addr, ntohs(t->port)) ?:
		       ERR_PTR(xosh_nl_refuse(info, XOS_HANDOFF_A_SOCK_ADDR, -ENOENT,
					      "no vip has this address and port"));
}

/*
 * In repair mode tcp_v6_connect() leaves an mss_cache of 1208 bytes that stands
 * until the path MTU changes; computing it anew from the MTU of the route gives
 * the connection the segments that it had before it moved.
 */
static int sock_apply(struct sock *sk, struct sock_tune *t)
{
	struct tcp_sock *tp = tcp_sk(sk);
	struct dst_entry *dst;
	int err = -ENOTCONN;

	lock_sock(sk);
	if (sk->sk_state == TCP_CLOSE || sk->sk_state == TCP_LISTEN)
		goto out_release;
	err = -EHOSTUNREACH;
	dst = __sk_dst_get(sk);
	if (!dst)
		goto out_release;
	t->mtu = dst_mtu(dst);
	t->mss = inet_csk(sk)->icsk_sync_mss(sk, t->mtu);
	if (t->cwnd)
		tcp_snd_cwnd_set(tp, min(t->cwnd, tp->snd_cwnd_clamp));
	if (t->ssthresh)
		tp->snd_ssthresh = t->ssthresh;
	if (t->ecn)
		tp->ecn_flags |= TCP_ECN_MODE_RFC3168;
	err = 0;
out_release:
	release_sock(sk);
	return err;
}

static int sock_fill(struct sk_buff *skb, const void *arg)
{
	const struct sock_tune *t = arg;

	if (nla_put_u32(skb, XOS_HANDOFF_A_SOCK_MSS, t->mss) ||
	    nla_put_u32(skb, XOS_HANDOFF_A_SOCK_MTU, t->mtu))
		return -EMSGSIZE;
	return 0;
}

int xosh_nl_sock_tune_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct xosh_net *xn = xosh_nl_net(info);
	struct nlattr **a = info->attrs;
	struct sock_tune t = {};
	struct xosh_tuple tuple;
	struct sock *sk;
	int err;

	err = PTR_ERR_OR_ZERO(sock_vip(info, &tuple));
	if (err)
		return err;
	if (a[XOS_HANDOFF_A_SOCK_CWND])
		t.cwnd = nla_get_u32(a[XOS_HANDOFF_A_SOCK_CWND]);
	if (a[XOS_HANDOFF_A_SOCK_SSTHRESH])
		t.ssthresh = nla_get_u32(a[XOS_HANDOFF_A_SOCK_SSTHRESH]);
	t.ecn = nla_get_flag(a[XOS_HANDOFF_A_SOCK_ECN]);
	sk = xosh_sock_find(xn->net, &tuple);
	if (!sk)
		return xosh_nl_refuse(info, XOS_HANDOFF_A_SOCK_CLIENT_ADDR, -ENOENT,
				      "there is no such connection");
	err = sock_apply(sk, &t);
	sock_put(sk);
	if (err)
		return xosh_nl_refuse(info, XOS_HANDOFF_A_SOCK_CLIENT_ADDR, err,
				      "the connection has ended, or has no route");
	return xosh_nl_reply(info, XOS_HANDOFF_CMD_SOCK_TUNE, sock_fill, &t);
}

static int sock_fill_tied(struct sk_buff *skb, const void *arg)
{
	return *(const bool *)arg ? nla_put_flag(skb, XOS_HANDOFF_A_SOCK_TIED) : 0;
}

int xosh_nl_sock_get_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct xosh_net *xn = xosh_nl_net(info);
	struct xosh_packet p = {};
	struct xosh_tuple *t = &p.tuple;
	struct xosh_vip *vip;
	bool tied;

	vip = sock_vip(info, t);
	if (IS_ERR(vip))
		return PTR_ERR(vip);
	rcu_read_lock();
	tied = !xosh_ip_is_routable(&t->client) || xosh_vip_find_addr(xn, &t->client) ||
	       xosh_conntrack_is_dnat_target(xn->net, t) || xosh_guest_match(xn, vip, &p, NULL) ||
	       xosh_ip_uses_ipsec(xn->net, t);
	rcu_read_unlock();
	return xosh_nl_reply(info, XOS_HANDOFF_CMD_SOCK_GET, sock_fill_tied, &tied);
}
