// SPDX-License-Identifier: GPL-2.0-or-later
#include "frame.h"

#include <arpa/inet.h>
#include <net/ethernet.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/wire/program_net.h>
#include <common/wire/program_spec.h>

constexpr size_t PORT_LEN = 2;
constexpr size_t TCP_OFFSET_AT = 12;
constexpr uint8_t TCP_OPENS_OR_ENDS = TH_SYN | TH_FIN | TH_RST;

/**
 * struct packet - the IP packet in a frame, with positions from the start of the frame
 * @source: its source address, which the destination follows
 * @address_len: of each
 * @transport: the TCP or UDP header
 * @end: of the packet
 * @protocol: IPPROTO_FRAGMENT for a fragment, which may lack the ports
 */
struct packet {
	size_t source;
	size_t address_len;
	size_t transport;
	size_t end;
	uint8_t protocol;
};

bool local_ports_parse(const char *text, struct local_ports *out)
{
	bool any = out->all = !strcmp(text, SPEC_ALL_LOCAL_PORTS);

	for (char *end; *text; text = end + (*end != '\0')) {
		unsigned long port = strtoul(text, &end, 10);

		if (port && port <= UINT16_MAX)
			any = out->listed[port] = true;
	}
	return any;
}

static uint16_t frame_type(const uint8_t *frame)
{
	return be16_load(frame + offsetof(struct ether_header, ether_type));
}

static bool parse(const uint8_t *frame, size_t len, struct packet *p)
{
	const uint8_t *ip = frame + ETH_HLEN;

	if (frame_type(frame) == ETHERTYPE_IP && len >= ETH_HLEN + sizeof(struct ip)) {
		bool fragment = be16_load(ip + offsetof(struct ip, ip_off)) & (IP_MF | IP_OFFMASK);

		*p = (struct packet){
			.source = ETH_HLEN + offsetof(struct ip, ip_src),
			.address_len = sizeof(struct in_addr),
			.transport = ETH_HLEN + (*ip & 0xfUL) * 4,
			.end = ETH_HLEN + be16_load(ip + offsetof(struct ip, ip_len)),
			.protocol = fragment ? IPPROTO_FRAGMENT : ip[offsetof(struct ip, ip_p)],
		};
	} else if (frame_type(frame) == ETHERTYPE_IPV6 &&
		   len >= ETH_HLEN + sizeof(struct ip6_hdr)) {
		*p = (struct packet){
			.source = ETH_HLEN + offsetof(struct ip6_hdr, ip6_src),
			.address_len = sizeof(struct in6_addr),
			.transport = ETH_HLEN + sizeof(struct ip6_hdr),
			.protocol = ip[offsetof(struct ip6_hdr, ip6_nxt)],
		};
		p->end = p->transport + be16_load(ip + offsetof(struct ip6_hdr, ip6_plen));
	} else {
		return false;
	}
	if (p->protocol == IPPROTO_TCP && p->transport + sizeof(struct tcphdr) > p->end)
		return false;
	if (p->protocol == IPPROTO_UDP && p->transport + sizeof(struct udphdr) > p->end)
		return false;
	return p->end <= len;
}

/* libslirp would connect to 0/8, 127/8 and ::/64 in the machine's network. */
static bool is_loopback(const uint8_t *to, size_t len)
{
	return len == sizeof(struct in6_addr) ? !be64_load(to) : !*to || *to == IN_LOOPBACKNET;
}

/* libslirp replaces addresses of the program's own network, and broadcasts, with the loopback. */
static bool is_machine(const uint8_t *to, size_t len)
{
	uint8_t own[sizeof(struct in6_addr)];

	if (len == sizeof(struct in6_addr)) {
		inet_pton(AF_INET6, NET_MACHINE6, own);
		return be64_load(to) == be64_load(own) || be16_load(to) == 0xff02;
	}
	inet_pton(AF_INET, NET_MACHINE, own);
	return be32_load(to) >> 8 == be32_load(own) >> 8 || be32_load(to) == INADDR_BROADCAST;
}

static uint16_t destination_port(const uint8_t *frame, const struct packet *p)
{
	return be16_load(frame + p->transport + PORT_LEN);
}

static bool is_allowed(const uint8_t *frame, const struct packet *p,
		       const struct local_ports *ports)
{
	bool has_port = p->protocol == IPPROTO_TCP || p->protocol == IPPROTO_UDP;

	return ports->all || (has_port && ports->listed[destination_port(frame, p)]);
}

static uint8_t tcp_flags(const uint8_t *frame, const struct packet *p)
{
	return frame[p->transport + offsetof(struct tcphdr, th_flags)];
}

static bool tcp_has_data(const uint8_t *frame, const struct packet *p)
{
	return p->transport + (frame[p->transport + TCP_OFFSET_AT] >> 4) * 4UL < p->end;
}

enum frame_kind frame_classify(const uint8_t *frame, size_t len, const struct local_ports *ports)
{
	const uint8_t *to;
	struct packet p;
	bool tcp;

	if (len >= ETH_HLEN && frame_type(frame) == ETHERTYPE_ARP)
		return FRAME_CONTROL;
	if (len < ETH_HLEN || !parse(frame, len, &p))
		return FRAME_DROPPED;
	to = frame + p.source + p.address_len;
	tcp = p.protocol == IPPROTO_TCP;
	if (is_loopback(to, p.address_len))
		return FRAME_DROPPED;
	if (p.protocol == IPPROTO_ICMPV6)
		return FRAME_CONTROL;
	if (is_machine(to, p.address_len) && !is_allowed(frame, &p, ports))
		return tcp && (tcp_flags(frame, &p) & (TH_SYN | TH_ACK)) == TH_SYN ? FRAME_REFUSED :
										     FRAME_DROPPED;
	if (tcp && !(tcp_flags(frame, &p) & TCP_OPENS_OR_ENDS) && !tcp_has_data(frame, &p))
		return FRAME_CONTROL;
	return FRAME_OUTPUT;
}

static void swap_neighbours(uint8_t *first, size_t len)
{
	uint8_t saved[sizeof(struct in6_addr)];

	memcpy(saved, first, len);
	memcpy(first, first + len, len);
	memcpy(first + len, saved, len);
}

/* Change a 16-bit word of a TCP header, and update the checksum as in RFC 1624. */
static void tcp_set(uint8_t *tcp, size_t at, uint16_t value)
{
	uint8_t *check = tcp + offsetof(struct tcphdr, th_sum);
	uint32_t sum = (uint16_t)~be16_load(check) + (uint16_t)~be16_load(tcp + at) + value;

	sum = (sum & UINT16_MAX) + (sum >> 16);
	be16_store(check, (uint16_t)~(sum + (sum >> 16)));
	be16_store(tcp + at, value);
}

uint16_t frame_refuse(uint8_t *frame, size_t len)
{
	struct packet p = { 0 };
	bool valid = parse(frame, len, &p);
	uint8_t *tcp = frame + p.transport;
	uint32_t ack;

	xassert(valid && p.protocol == IPPROTO_TCP);
	ack = be32_load(tcp + offsetof(struct tcphdr, th_seq)) + 1;
	/* An exchange of two fields leaves the checksums as they are. */
	swap_neighbours(frame, ETH_ALEN);
	swap_neighbours(frame + p.source, p.address_len);
	swap_neighbours(tcp, PORT_LEN);
	tcp_set(tcp, offsetof(struct tcphdr, th_ack), (uint16_t)(ack >> 16));
	tcp_set(tcp, offsetof(struct tcphdr, th_ack) + 2, (uint16_t)ack);
	tcp_set(tcp, TCP_OFFSET_AT, (uint16_t)(tcp[TCP_OFFSET_AT] << 8 | TH_RST | TH_ACK));
	return be16_load(tcp);
}
