// SPDX-License-Identifier: GPL-2.0-only
#include "encap.h"

#include <linux/jhash.h>
#include <net/gre.h>
#include <net/inet_ecn.h>
#include <net/ip6_checksum.h>
#include <net/ip6_route.h>
#include <net/ip_tunnels.h>
#include <net/route.h>
#include <net/udp.h>

#include <linux/xos_handoff.h>

#include "ip.h"
#include "packet.h"

/* The source port has these bits set and 14 bits of entropy (RFC 8086, section 3.2.1). */
#define ENCAP_PORT_BASE 0xc000

struct encap_gre {
	struct gre_base_hdr base;
	__be32 key;
};

struct encap_udp {
	struct udphdr udp;
	struct encap_gre gre;
};

/**
 * xosh_encap_init() - choose the headers for a tunnel
 * @e: result, with label 0
 * @saddr: care-of address of this node
 * @daddr: care-of address of the receiver
 * @udp: use UDP even over IPv6
 */
void xosh_encap_init(struct xosh_encap *e, const struct in6_addr *saddr,
		     const struct in6_addr *daddr, bool udp)
{
	bool v4 = ipv6_addr_v4mapped(daddr);

	e->saddr = *saddr;
	e->daddr = *daddr;
	e->label = 0;
	e->udp = udp || v4;
	e->hlen = (v4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr)) +
		  (e->udp ? sizeof(struct encap_udp) : 0);
}

/**
 * xosh_encap_prepare() - reserve headroom and set up offloads
 * @e: headers
 * @skb: inner packet; its IP header is writable afterwards
 * @dst: route to the receiver
 *
 * Return: 0 or -ENOMEM.
 */
int xosh_encap_prepare(const struct xosh_encap *e, struct sk_buff *skb, const struct dst_entry *dst)
{
	int gso = SKB_GSO_IPXIP6;

	if (e->udp)
		gso = ipv6_addr_v4mapped(&e->daddr) ? SKB_GSO_UDP_TUNNEL : SKB_GSO_UDP_TUNNEL_CSUM;
	if (skb_cow_head(skb, e->hlen + LL_RESERVED_SPACE(dst->dev) + dst->header_len))
		return -ENOMEM;
	skb_clear_tstamp(skb);
	if (iptunnel_handle_offloads(skb, gso))
		return -ENOMEM;
	skb_set_inner_mac_header(skb, skb_inner_network_offset(skb));
	return 0;
}

static void encap_push_udp(const struct xosh_encap *e, struct sk_buff *skb,
			   const struct xosh_tuple *flow)
{
	u32 hash = jhash_3words(ipv6_addr_hash(&flow->client), (__force u32)flow->client_port,
				(__force u32)flow->port, 0);
	struct encap_udp *h = __skb_push(skb, sizeof(*h));

	skb_reset_transport_header(skb);
	skb_set_inner_protocol(skb, skb->protocol);
	h->gre.base.flags = GRE_KEY;
	h->gre.base.protocol = skb->protocol;
	h->gre.key = htonl(e->label);
	h->udp.source = htons((u16)hash | ENCAP_PORT_BASE);
	h->udp.dest = htons(XOS_HANDOFF_UDP_PORT);
	h->udp.len = htons(skb->len);
	h->udp.check = 0;
	if (!ipv6_addr_v4mapped(&e->daddr))
		udp6_set_csum(false, skb, &e->saddr, &e->daddr, skb->len);
}

static void encap_send_ip4(const struct xosh_encap *e, struct sk_buff *skb, u8 dsfield, bool fits)
{
	struct iphdr *iph = __skb_push(skb, sizeof(*iph));
	const struct dst_entry *dst = skb_dst(skb);
	struct net *net = dev_net(skb->dev);

	skb_reset_network_header(skb);
	memset(IPCB(skb), 0, sizeof(*IPCB(skb)));
	iph->version = 4;
	iph->ihl = sizeof(*iph) / 4;
	iph->tos = dsfield;
	iph->frag_off = fits && !ip_mtu_locked(dst) ? htons(IP_DF) : 0;
	iph->ttl = ip4_dst_hoplimit(dst);
	iph->protocol = IPPROTO_UDP;
	iph->saddr = e->saddr.s6_addr32[3];
	iph->daddr = e->daddr.s6_addr32[3];
	ip_select_ident_segs(net, skb, NULL, skb_shinfo(skb)->gso_segs ?: 1);
	ip_local_out(net, NULL, skb);
}

static void encap_send_ip6(const struct xosh_encap *e, struct sk_buff *skb, u8 dsfield)
{
	struct ipv6hdr *ip6 = __skb_push(skb, sizeof(*ip6));

	skb_reset_network_header(skb);
	memset(IP6CB(skb), 0, sizeof(*IP6CB(skb)));
	ip6_flow_hdr(ip6, dsfield, e->udp ? 0 : htonl(e->label));
	ip6->nexthdr = e->udp ? IPPROTO_UDP : skb->inner_ipproto;
	ip6->hop_limit = ip6_dst_hoplimit(skb_dst(skb));
	ip6->saddr = e->saddr;
	ip6->daddr = e->daddr;
	skb->ignore_df = 1;
	ip6_local_out(dev_net(skb->dev), NULL, skb);
}

/**
 * xosh_encap_send() - add the outer headers and send the packet, with softirqs off
 * @e: headers
 * @skb: packet after xosh_encap_prepare(), consumed
 * @dst: route to the receiver; the reference is consumed
 * @flow: connection of the packet, which determines the UDP source port
 * @fits: the outer packet needs no fragmentation
 *
 * The kernel's helpers for tunnels need a tunnel device, so this builds the headers as IPVS does.
 */
void xosh_encap_send(const struct xosh_encap *e, struct sk_buff *skb, struct dst_entry *dst,
		     const struct xosh_tuple *flow, bool fits)
{
	u8 dsfield = xosh_ip_dsfield(skb);

	dsfield = INET_ECN_encapsulate(dsfield, dsfield);
	skb_scrub_packet(skb, false);
	skb_clear_hash_if_not_l4(skb);
	skb_dst_set(skb, dst);
	skb->dev = dst->dev;
	if (e->udp) {
		encap_push_udp(e, skb, flow);
	} else {
		skb_set_inner_ipproto(skb, xosh_ip_is_v4(skb) ? IPPROTO_IPIP : IPPROTO_IPV6);
		skb_reset_transport_header(skb);
	}
	if (ipv6_addr_v4mapped(&e->daddr))
		encap_send_ip4(e, skb, dsfield, fits);
	else
		encap_send_ip6(e, skb, dsfield);
}

static bool encap_parse_udp(struct xosh_encap *e, const struct sk_buff *skb, unsigned int offset)
{
	const struct encap_udp *h;
	struct encap_udp _h;

	h = skb_header_pointer(skb, offset + e->hlen, sizeof(h->udp), &_h);
	if (!h || h->udp.dest != htons(XOS_HANDOFF_UDP_PORT))
		return false;
	/* The quote in an ICMP error may end after the UDP header. */
	if (offset)
		return true;
	h = skb_header_pointer(skb, e->hlen, sizeof(*h), &_h);
	if (!h || h->gre.base.flags != GRE_KEY)
		return false;
	e->hlen += sizeof(*h);
	e->label = ntohl(h->gre.key);
	e->inner = h->gre.base.protocol;
	return e->inner == htons(ETH_P_IP) || e->inner == htons(ETH_P_IPV6);
}

/**
 * xosh_encap_parse() - recognise the outer headers
 * @e: result; for a quoted packet, only the addresses and the length of its IP header
 * @skb: packet
 * @offset: 0, or the offset of the packet that an ICMP error quotes
 *
 * Return: whether the packet has one of the two formats.
 */
bool xosh_encap_parse(struct xosh_encap *e, const struct sk_buff *skb, unsigned int offset)
{
	struct xosh_packet_ip ip;

	if (!xosh_packet_ip(skb, offset, &ip) || ip.v4 != xosh_ip_is_v4(skb))
		return false;
	e->saddr = ip.saddr;
	e->daddr = ip.daddr;
	e->hlen = ip.hlen;
	e->udp = ip.proto == IPPROTO_UDP;
	if (e->udp)
		return encap_parse_udp(e, skb, offset);
	if (ip.v4 || (ip.proto != IPPROTO_IPIP && ip.proto != IPPROTO_IPV6))
		return false;
	e->label = ntohl(ip6_flowlabel(ipv6_hdr(skb)));
	e->inner = ip.proto == IPPROTO_IPIP ? htons(ETH_P_IP) : htons(ETH_P_IPV6);
	return true;
}

/* The data start with the UDP header. */
static bool encap_udp_is_valid(struct sk_buff *skb)
{
	const struct udphdr *uh = (const struct udphdr *)skb->data;

	if (ntohs(uh->len) != skb->len || skb_shinfo(skb)->gso_type & SKB_GSO_UDP_L4)
		return false;
	if (xosh_ip_is_v4(skb))
		return !skb_checksum_validate_zero_check(skb, IPPROTO_UDP, uh->check,
							 inet_compute_pseudo);
	return !skb_checksum_validate(skb, IPPROTO_UDP, ip6_compute_pseudo);
}

/**
 * xosh_encap_pull() - remove the outer headers
 * @e: result of xosh_encap_parse()
 * @skb: packet; afterwards it looks as if it had arrived without a tunnel
 *
 * Return: 0, or a negative error if the caller has to drop the packet.
 */
int xosh_encap_pull(const struct xosh_encap *e, struct sk_buff *skb)
{
	u8 dsfield = xosh_ip_dsfield(skb);

	if (!pskb_may_pull(skb, e->hlen))
		return -ENOMEM;
	skb_pull_rcsum(skb, xosh_ip_hlen(skb));
	if (e->udp && !encap_udp_is_valid(skb))
		return -EINVAL;
	skb->csum_valid = 0;
	if (iptunnel_pull_header(skb, e->udp ? sizeof(struct encap_udp) : 0, e->inner, false))
		return -ENOMEM;
	if (xosh_ip_validate(skb) || INET_ECN_decapsulate(skb, dsfield, xosh_ip_dsfield(skb)) > 1)
		return -EINVAL;
	return 0;
}
