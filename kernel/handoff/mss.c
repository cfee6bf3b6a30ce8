// SPDX-License-Identifier: GPL-2.0-only
#include "mss.h"

#include <net/tcp.h>

#include "ip.h"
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
