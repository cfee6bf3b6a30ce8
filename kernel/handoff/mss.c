// SPDX-License-Identifier: GPL-2.0-only
#include "mss.h"

#include <net/tcp.h>

#include "ip.h"
#include "packet.h"
#include "tunnel.h"
#include "vip.h"

/* TCP stacks align the option. Return: its value, or NULL if it is missing or unaligned. */
static __be16 *mss_find(struct tcphdr *th, unsigned int len)
{
	unsigned int i = sizeof(*th);
	u8 *opt = (u8 *)th;

	while (i + TCPOLEN_MSS <= len && opt[i] != TCPOPT_EOL) {
		if (opt[i] == TCPOPT_MSS && opt[i + 1] == TCPOLEN_MSS)
			return i % 2 ? NULL : (__be16 *)&opt[i + 2];
		i += opt[i] == TCPOPT_NOP ? 1 : max_t(u8, opt[i + 1], 2);
	}
	return NULL;
}

/**
 * xosh_mss_clamp() - lower the MSS in a SYN-ACK to what the tunnel carries
 * @xn: network namespace
 * @vip: the vip
 * @skb: SYN-ACK from the vip; its data begin with the IP header
 * @thoff: offset of the TCP header
 *
 * Also applies to a connection that uses no tunnel yet, because it may move. Under RCU.
 */
void xosh_mss_clamp(struct xosh_net *xn, const struct xosh_vip *vip, struct sk_buff *skb,
		    unsigned int thoff)
{
	unsigned int mtu, limit;
	struct dst_entry *dst;
	struct tcphdr *th;
	__be16 *mss;

	dst = xosh_tunnel_path(xn, vip, &mtu);
	if (!dst)
		return;
	dst_release(dst);
	if (skb_ensure_writable(skb, skb->len))
		return;
	limit = max(mtu, xosh_ip_min_mtu(skb)) - xosh_ip_hlen(skb) - sizeof(*th);
	th = (struct tcphdr *)(skb->data + thoff);
	mss = mss_find(th, min(__tcp_hdrlen(th), skb->len - thoff));
	if (!mss || ntohs(*mss) <= limit)
		return;
	inet_proto_csum_replace2(&th->check, skb, *mss, htons(limit), false);
	*mss = htons(limit);
	xosh_count(vip->counters, XOSH_VIP_MSS_CLAMPED, 1);
}

/* TCP turns GSO off for a socket whose segments must stay whole, such as signed ones. */
static bool mss_may_split(const struct sk_buff *skb)
{
	const struct sock *sk = skb->sk;

	if (skb->ip_summed != CHECKSUM_PARTIAL || skb_has_frag_list(skb))
		return false;
	return skb_is_gso(skb) || (sk && sk_fullsock(sk) && sk_is_tcp(sk) && sk_can_gso(sk));
}

/**
 * xosh_mss_fit() - have GSO split a packet into TCP segments that leave space for another header
 * @skb: packet in POST_ROUTING; its data begin with the IP header
 * @p: the parsed packet
 * @mtu: size limit of a segment with its present headers
 *
 * bpf_skb_adjust_room() lowers gso_size for the same reason. The socket is not changed.
 *
 * Return: whether the packet, or each of its segments, is now within @mtu.
 */
bool xosh_mss_fit(struct sk_buff *skb, const struct xosh_packet *p, unsigned int mtu)
{
	struct skb_shared_info *shinfo;
	const struct tcphdr *th;
	struct tcphdr _th;
	unsigned int hlen;

	if (xosh_ip_fits(skb, mtu))
		return true;
	if (p->kind != XOSH_KIND_TCP || !mss_may_split(skb))
		return false;
	th = skb_header_pointer(skb, p->thoff, sizeof(_th), &_th);
	if (!th || th->syn || th->urg)
		return false;
	hlen = p->thoff + __tcp_hdrlen(th);
	/* TCP's retransmission queue shares the GSO fields with this clone. */
	if (mtu < hlen + TCP_MIN_MSS || skb_unclone(skb, GFP_ATOMIC))
		return false;
	shinfo = skb_shinfo(skb);
	shinfo->gso_type |= xosh_ip_is_v4(skb) ? SKB_GSO_TCPV4 : SKB_GSO_TCPV6;
	shinfo->gso_size = mtu - hlen;
	shinfo->gso_segs = DIV_ROUND_UP(skb->len - hlen, shinfo->gso_size);
	return true;
}
