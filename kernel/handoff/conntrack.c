// SPDX-License-Identifier: GPL-2.0-only
#include "conntrack.h"

#include <net/netfilter/nf_conntrack.h>
#include <net/netfilter/nf_conntrack_core.h>
#include <net/netfilter/nf_conntrack_l4proto.h>
#include <net/netfilter/nf_conntrack_zones.h>
#include <net/tcp.h>

#include "net.h"
#include "packet.h"
#include "sock.h"
#include "vip.h"

/* Seconds from a move to the first sweep, and between sweeps. */
#define CONNTRACK_SWEEP_FIRST_S 5
#define CONNTRACK_SWEEP_S	60

/* The original direction is from the client to the vip. */
static void conntrack_tuple(struct nf_conntrack_tuple *out, const struct xosh_tuple *t,
			    enum ip_conntrack_dir dir)
{
	memset(out, 0, sizeof(*out));
	if (ipv6_addr_v4mapped(&t->addr)) {
		out->src.l3num = NFPROTO_IPV4;
		out->src.u3.ip = t->client.s6_addr32[3];
		out->dst.u3.ip = t->addr.s6_addr32[3];
	} else {
		out->src.l3num = NFPROTO_IPV6;
		out->src.u3.in6 = t->client;
		out->dst.u3.in6 = t->addr;
	}
	out->src.u.tcp.port = t->client_port;
	out->dst.u.tcp.port = t->port;
	out->dst.protonum = IPPROTO_TCP;
	out->dst.dir = dir;
	if (dir == IP_CT_DIR_REPLY) {
		swap(out->src.u3, out->dst.u3);
		swap(out->src.u.tcp.port, out->dst.u.tcp.port);
	}
}

/* Return: a reference to the entry, or NULL. */
static struct nf_conn *conntrack_find(struct net *net, const struct nf_conntrack_zone *zone,
				      const struct xosh_tuple *t, enum ip_conntrack_dir dir)
{
	struct nf_conntrack_tuple_hash *h;
	struct nf_conntrack_tuple tuple;

	conntrack_tuple(&tuple, t, dir);
	rcu_read_lock();
	h = nf_conntrack_find_get(net, zone, &tuple);
	rcu_read_unlock();
	return h ? nf_ct_tuplehash_to_ctrack(h) : NULL;
}

/* Does @zone have an entry for the client's packets or, with @reply, for the server's? */
bool xosh_conntrack_exists(struct net *net, const struct nf_conntrack_zone *zone,
			   const struct xosh_tuple *t, bool reply)
{
	struct nf_conn *ct =
		conntrack_find(net, zone, t, reply ? IP_CT_DIR_REPLY : IP_CT_DIR_ORIGINAL);

	if (!ct)
		return false;
	nf_ct_put(ct);
	return true;
}

static void conntrack_connection(struct xosh_tuple *t, const struct nf_conn *ct)
{
	const struct nf_conntrack_tuple *orig = &ct->tuplehash[IP_CT_DIR_ORIGINAL].tuple;

	if (nf_ct_l3num(ct) == NFPROTO_IPV4) {
		ipv6_addr_set_v4mapped(orig->src.u3.ip, &t->client);
		ipv6_addr_set_v4mapped(orig->dst.u3.ip, &t->addr);
	} else {
		t->client = orig->src.u3.in6;
		t->addr = orig->dst.u3.in6;
	}
	t->client_port = orig->src.u.tcp.port;
	t->port = orig->dst.u.tcp.port;
}

/* Is the entry still as xosh_conntrack_add() left it? Any segment would have set a window. */
static bool conntrack_is_unused(const struct nf_conn *ct)
{
	const struct ip_ct_tcp *tcp = &ct->proto.tcp;

	return nf_ct_protonum(ct) == IPPROTO_TCP && nf_ct_zone(ct)->id == NF_CT_DEFAULT_ZONE_ID &&
	       READ_ONCE(tcp->state) == TCP_CONNTRACK_ESTABLISHED &&
	       !READ_ONCE(tcp->seen[IP_CT_DIR_ORIGINAL].td_maxwin) &&
	       !READ_ONCE(tcp->seen[IP_CT_DIR_REPLY].td_maxwin);
}

static int conntrack_is_orphan(struct nf_conn *ct, void *data)
{
	struct xosh_net *xn = data;
	struct xosh_tuple t;
	bool ours;

	if (!conntrack_is_unused(ct))
		return false;
	conntrack_connection(&t, ct);
	rcu_read_lock();
	ours = xosh_vip_find(xn, &t.addr, ntohs(t.port));
	rcu_read_unlock();
	if (!ours || !xosh_sock_exists(xn->net, &t))
		return ours;
	queue_delayed_work(system_power_efficient_wq, &xn->conntrack_gc, CONNTRACK_SWEEP_S * HZ);
	return false;
}

/*
 * Conntrack sees packets only while a rule needs it, and has no interface that tells whether it
 * does. On a host that tracks nothing, an added entry would thus outlive its connection by days.
 */
static void conntrack_sweep(struct work_struct *work)
{
	struct xosh_net *xn = container_of(work, struct xosh_net, conntrack_gc.work);
	const struct nf_ct_iter_data iter = { .net = xn->net, .data = xn };

	nf_ct_iterate_cleanup_net(conntrack_is_orphan, &iter);
}

void xosh_conntrack_setup(struct xosh_net *xn)
{
	INIT_DELAYED_WORK(&xn->conntrack_gc, conntrack_sweep);
}

void xosh_conntrack_teardown(struct xosh_net *xn)
{
	cancel_delayed_work_sync(&xn->conntrack_gc);
}

/**
 * xosh_conntrack_del() - remove the entry of a connection, if there is one
 * @net: network namespace
 * @t: connection
 */
void xosh_conntrack_del(struct net *net, const struct xosh_tuple *t)
{
	struct nf_conn *ct = conntrack_find(net, &nf_ct_zone_dflt, t, IP_CT_DIR_ORIGINAL);

	if (!ct)
		return;
	nf_ct_kill(ct);
	nf_ct_put(ct);
}

/**
 * xosh_conntrack_add() - track a connection that has moved here as established
 * @xn: network namespace
 * @t: connection; its gate passes no packets yet
 *
 * Otherwise a firewall would see a new connection without a SYN or, if the connection has been
 * here before, segments outside the window. May sleep.
 *
 * Return: 0 or a negative error.
 */
int xosh_conntrack_add(struct xosh_net *xn, const struct xosh_tuple *t)
{
	struct nf_conntrack_tuple orig, reply;
	struct net *net = xn->net;
	struct nf_conn *ct;
	int dir, err;

	conntrack_tuple(&orig, t, IP_CT_DIR_ORIGINAL);
	conntrack_tuple(&reply, t, IP_CT_DIR_REPLY);
	xosh_conntrack_del(net, t);
	ct = nf_conntrack_alloc(net, &nf_ct_zone_dflt, &orig, &reply, GFP_KERNEL);
	if (IS_ERR(ct))
		return PTR_ERR(ct);
	memset(&ct->proto, 0, sizeof(ct->proto));
	ct->proto.tcp.state = TCP_CONNTRACK_ESTABLISHED;
	for (dir = 0; dir < IP_CT_DIR_MAX; dir++) {
		/* As for any connection picked up in mid-stream, only TCP checks the window. */
		ct->proto.tcp.seen[dir].flags = IP_CT_TCP_FLAG_SACK_PERM |
						IP_CT_TCP_FLAG_BE_LIBERAL;
		ct->proto.tcp.seen[dir].td_scale = TCP_MAX_WSCALE;
	}
	ct->status = IPS_CONFIRMED | IPS_SEEN_REPLY;
	ct->timeout = nfct_time_stamp + nf_tcp_pernet(net)->timeouts[TCP_CONNTRACK_ESTABLISHED];
	rcu_read_lock();
	err = nf_conntrack_hash_check_insert(ct);
	rcu_read_unlock();
	if (err) {
		nf_conntrack_free(ct);
		return err;
	}
	nf_ct_put(ct);
	queue_delayed_work(system_power_efficient_wq, &xn->conntrack_gc,
			   CONNTRACK_SWEEP_FIRST_S * HZ);
	return 0;
}

/**
 * xosh_conntrack_will_dnat() - test whether a segment belongs to a redirected connection
 * @net: network namespace
 * @p: segment that conntrack has not seen yet
 *
 * Return: true if this host serves the connection at another address or port.
 */
bool xosh_conntrack_will_dnat(struct net *net, const struct xosh_packet *p)
{
	struct nf_conn *ct = conntrack_find(net, &nf_ct_zone_dflt, &p->tuple, IP_CT_DIR_ORIGINAL);
	bool dnat;

	if (!ct)
		return false;
	dnat = test_bit(IPS_DST_NAT_BIT, &ct->status);
	/* A SYN after the end starts another connection. */
	if (p->tcp & XOSH_TCP_SYN && READ_ONCE(ct->proto.tcp.state) > TCP_CONNTRACK_ESTABLISHED)
		dnat = false;
	nf_ct_put(ct);
	return dnat;
}

/**
 * xosh_conntrack_is_dnat_target() - test whether a socket is the target of a redirection
 * @net: network namespace
 * @t: addresses and ports of the socket
 *
 * Return: true if the client uses another address or port.
 */
bool xosh_conntrack_is_dnat_target(struct net *net, const struct xosh_tuple *t)
{
	struct nf_conn *ct = conntrack_find(net, &nf_ct_zone_dflt, t, IP_CT_DIR_REPLY);
	bool dnat;

	if (!ct)
		return false;
	dnat = test_bit(IPS_DST_NAT_BIT, &ct->status);
	nf_ct_put(ct);
	return dnat;
}

/**
 * xosh_conntrack_skb_is_dnat() - test whether this host has redirected a packet's connection
 * @skb: packet in either direction that conntrack has seen
 *
 * Return: whether it has.
 */
bool xosh_conntrack_skb_is_dnat(const struct sk_buff *skb)
{
	enum ip_conntrack_info info;
	const struct nf_conn *ct = nf_ct_get(skb, &info);

	return ct && test_bit(IPS_DST_NAT_BIT, &ct->status);
}
