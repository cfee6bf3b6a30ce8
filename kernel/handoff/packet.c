// SPDX-License-Identifier: GPL-2.0-only
#include "packet.h"

#include <linux/icmp.h>
#include <linux/icmpv6.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/skbuff.h>
#include <linux/tcp.h>
#include <net/ip.h>
#include <net/ipv6.h>

/* Extension headers looked at in one packet. */
#define PACKET_EXTHDRS_MAX 6

struct packet_ports {
	__be16 source;
	__be16 dest;
};

/*
 * Walk over destination options, routing headers and atomic fragments.
 * Return the protocol behind them with @offset at its header, or -1 for what
 * cannot be walked: true fragments (defragmentation comes before us), hop-by-hop
 * options, which only the first look at a packet handles, and endless chains.
 */
static int packet_walk(const struct sk_buff *skb, u8 nexthdr, unsigned int *offset)
{
	struct ipv6_opt_hdr _hdr;
	const struct ipv6_opt_hdr *hdr;
	struct frag_hdr _frag;
	const struct frag_hdr *frag;
	int i;

	for (i = 0; i < PACKET_EXTHDRS_MAX; i++) {
		switch (nexthdr) {
		case NEXTHDR_DEST:
		case NEXTHDR_ROUTING:
			hdr = skb_header_pointer(skb, *offset, sizeof(_hdr), &_hdr);
			if (!hdr)
				return -1;
			nexthdr = hdr->nexthdr;
			*offset += (hdr->hdrlen + 1) * 8;
			break;
		case NEXTHDR_FRAGMENT:
			frag = skb_header_pointer(skb, *offset, sizeof(_frag), &_frag);
			if (!frag || frag->frag_off & htons(IP6_OFFSET | IP6_MF))
				return -1;
			nexthdr = frag->nexthdr;
			*offset += sizeof(*frag);
			break;
		case NEXTHDR_HOP:
			return -1;
		default:
			return nexthdr;
		}
	}
	return -1;
}

/**
 * xosh_packet_ip() - read an IP header of either family
 * @skb: the packet; may be paged and shared, is not changed
 * @offset: of the header from the data pointer
 * @ip: result
 *
 * Return: false if there is no valid header. IPv4-mapped addresses are invalid in IPv6.
 */
bool xosh_packet_ip(const struct sk_buff *skb, unsigned int offset, struct xosh_packet_ip *ip)
{
	const struct ipv6hdr *ip6;
	const struct iphdr *ip4;
	struct ipv6hdr _ip6;
	struct iphdr _ip4;

	ip4 = skb_header_pointer(skb, offset, sizeof(_ip4), &_ip4);
	if (!ip4)
		return false;
	ip->v4 = ip4->version == 4;
	if (ip->v4) {
		ipv6_addr_set_v4mapped(ip4->saddr, &ip->saddr);
		ipv6_addr_set_v4mapped(ip4->daddr, &ip->daddr);
		ip->hlen = ip4->ihl * 4;
		ip->proto = ip_is_fragment(ip4) ? NEXTHDR_FRAGMENT : ip4->protocol;
		return ip->hlen >= sizeof(*ip4);
	}
	ip6 = skb_header_pointer(skb, offset, sizeof(_ip6), &_ip6);
	if (!ip6 || ip6->version != 6)
		return false;
	ip->saddr = ip6->saddr;
	ip->daddr = ip6->daddr;
	ip->hlen = sizeof(*ip6);
	ip->proto = ip6->nexthdr;
	return !ipv6_addr_v4mapped(&ip->saddr) && !ipv6_addr_v4mapped(&ip->daddr);
}

/* Advance @offset from the IP header to the transport header. Return: as packet_walk(). */
static int packet_transport(const struct sk_buff *skb, const struct xosh_packet_ip *ip,
			    unsigned int *offset)
{
	*offset += ip->hlen;
	if (ip->v4)
		return ip->proto == NEXTHDR_FRAGMENT ? -1 : ip->proto;
	return packet_walk(skb, ip->proto, offset);
}

/* The packet that an error quotes went from the vip to the client. */
static enum xosh_kind packet_quote(const struct sk_buff *skb, unsigned int offset,
				   struct xosh_packet *p)
{
	const struct packet_ports *ports;
	struct packet_ports _ports;
	struct xosh_packet_ip ip;
	int proto;

	if (!xosh_packet_ip(skb, offset, &ip))
		return XOSH_KIND_MALFORMED;
	if (!ipv6_addr_equal(&ip.saddr, &p->tuple.addr))
		return XOSH_KIND_OTHER;
	p->tuple.client = ip.daddr;
	proto = packet_transport(skb, &ip, &offset);
	if (proto < 0)
		return XOSH_KIND_MALFORMED;
	if (proto != IPPROTO_TCP)
		return XOSH_KIND_OTHER;
	ports = skb_header_pointer(skb, offset, sizeof(_ports), &_ports);
	if (!ports)
		return XOSH_KIND_MALFORMED;
	p->tuple.port = ports->source;
	p->tuple.client_port = ports->dest;
	return XOSH_KIND_ICMP;
}

static bool packet_tcp(const struct sk_buff *skb, unsigned int offset, bool out,
		       struct xosh_packet *p)
{
	const struct tcphdr *th;
	struct tcphdr _th;

	th = skb_header_pointer(skb, offset, sizeof(_th), &_th);
	if (!th)
		return false;
	p->tuple.port = out ? th->source : th->dest;
	p->tuple.client_port = out ? th->dest : th->source;
	if (th->syn)
		p->tcp |= th->ack ? XOSH_TCP_SYNACK : XOSH_TCP_SYN;
	if (th->fin || th->rst)
		p->tcp |= XOSH_TCP_END;
	return true;
}

static bool packet_is_error(bool v4, u8 type)
{
	if (!v4)
		return !(type & ICMPV6_INFOMSG_MASK);
	return type == ICMP_DEST_UNREACH || type == ICMP_TIME_EXCEEDED ||
	       type == ICMP_PARAMETERPROB;
}

static enum xosh_kind packet_kind(const struct sk_buff *skb, unsigned int start,
				  struct xosh_packet *p)
{
	unsigned int offset = start;
	const struct icmphdr *icmp;
	struct xosh_packet_ip ip;
	struct icmphdr _icmp;
	int proto;

	if (!xosh_packet_ip(skb, offset, &ip))
		return XOSH_KIND_MALFORMED;
	p->tuple.addr = ip.daddr;
	p->tuple.client = ip.saddr;
	proto = packet_transport(skb, &ip, &offset);
	if (proto < 0)
		return XOSH_KIND_MALFORMED;
	p->thoff = offset - start;
	p->proto = proto;
	if (proto == IPPROTO_TCP)
		return packet_tcp(skb, offset, false, p) ? XOSH_KIND_TCP : XOSH_KIND_MALFORMED;
	if (proto != (ip.v4 ? IPPROTO_ICMP : IPPROTO_ICMPV6))
		return XOSH_KIND_OTHER;
	/* The header of ICMPv6 has the same length, and its type in the same place. */
	icmp = skb_header_pointer(skb, offset, sizeof(_icmp), &_icmp);
	if (!icmp)
		return XOSH_KIND_MALFORMED;
	if (!packet_is_error(ip.v4, icmp->type))
		return XOSH_KIND_OTHER;
	return packet_quote(skb, offset + sizeof(*icmp), p);
}

/**
 * xosh_packet_parse() - see what a packet is
 * @skb: the packet; may be paged and shared, is not changed
 * @offset: of the IP header from the data pointer
 * @p: what was found; tuple is complete for XOSH_KIND_TCP and XOSH_KIND_ICMP,
 *     and its addresses are set whenever there is an IP header
 *
 * Takes packets as if they were on their way to a vip: the caller knows whether
 * tuple.addr is one.
 */
void xosh_packet_parse(const struct sk_buff *skb, unsigned int offset, struct xosh_packet *p)
{
	memset(p, 0, sizeof(*p));
	p->kind = packet_kind(skb, offset, p);
}

/**
 * xosh_packet_parse_out() - see what a packet that leaves a vip is
 * @skb: the packet; may be paged and shared, is not changed
 * @offset: of the IP header from the data pointer
 * @p: what was found; tuple is complete for XOSH_KIND_TCP, the only kind besides
 *     XOSH_KIND_OTHER
 */
void xosh_packet_parse_out(const struct sk_buff *skb, unsigned int offset, struct xosh_packet *p)
{
	const struct ipv6_opt_hdr *hop;
	unsigned int start = offset;
	struct ipv6_opt_hdr _hop;
	struct xosh_packet_ip ip;

	memset(p, 0, sizeof(*p));
	p->kind = XOSH_KIND_OTHER;
	if (!xosh_packet_ip(skb, offset, &ip))
		return;
	p->tuple.addr = ip.saddr;
	p->tuple.client = ip.daddr;
	/* A segment of more than 64 KiB has one until it is cut up. */
	if (!ip.v4 && ip.proto == NEXTHDR_HOP) {
		hop = skb_header_pointer(skb, offset + ip.hlen, sizeof(_hop), &_hop);
		if (!hop)
			return;
		ip.proto = hop->nexthdr;
		ip.hlen += (hop->hdrlen + 1) * 8;
	}
	if (packet_transport(skb, &ip, &offset) != IPPROTO_TCP || !packet_tcp(skb, offset, true, p))
		return;
	p->thoff = offset - start;
	p->kind = XOSH_KIND_TCP;
}
