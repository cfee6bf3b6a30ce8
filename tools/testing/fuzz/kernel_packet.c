// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The parser that xos_handoff runs on every packet of an address. Whatever
 * comes: it ends, it reads nothing behind the packet, and what it finds lies in
 * the packet.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "kernel/handoff/packet.c"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* A kind that promises a tuple has the addresses of the header, this way or the other. */
static void check(const struct xosh_packet *p, const uint8_t *ip, size_t len, bool out)
{
	const struct in6_addr *from = out ? &p->tuple.addr : &p->tuple.client;
	const struct in6_addr *to = out ? &p->tuple.client : &p->tuple.addr;
	bool v4 = ip[0] >> 4 == 4;
	size_t at = v4 ? offsetof(struct iphdr, saddr) : offsetof(struct ipv6hdr, saddr);
	size_t n = v4 ? 4 : 16;

	if (p->kind != XOSH_KIND_TCP)
		return;
	if (p->thoff < at + 2 * n || len < p->thoff + sizeof(struct tcphdr) ||
	    ipv6_addr_v4mapped(from) != v4 || ipv6_addr_v4mapped(to) != v4 ||
	    memcmp(from->s6_addr + 16 - n, ip + at, n) ||
	    memcmp(to->s6_addr + 16 - n, ip + at + n, n))
		abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	/* a block of exactly this size, so that a read beyond it is seen */
	uint8_t *copy = size ? malloc(size) : NULL;
	struct sk_buff skb = { .data = copy, .len = (unsigned int)size };
	struct xosh_packet p;

	if (!copy)
		return 0;
	memcpy(copy, data, size);
	/* Else one input in eight gets behind the first check. */
	copy[0] = 0x40 | (copy[0] & 0x2f);
	xosh_packet_parse(&skb, 0, &p);
	check(&p, copy, size, false);
	xosh_packet_parse_out(&skb, 0, &p);
	check(&p, copy, size, true);
	free(copy);
	return 0;
}
