// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The DNS server on arbitrary messages, and on arbitrary labels inside its domain. A response must
 * parse, fit its transport, carry the query's ID and offer no recursion.
 */
#include <common/net/dns/answer.h>

#include <ldns/ldns.h>

#include <common/base/assert.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* The name decides the result and the number of hosts. */
static enum dns_result lookup(void *ctx, struct dns_lookup *l)
{
	for (; l->n < (uint8_t)l->name[0] % (DNS_HOSTS_MAX + 1U); l->n++) {
		struct dns_host *h = &l->hosts[l->n];

		h->machine = l->n % 7 ? "m" : "not..valid";
		xassert(!xos_addr_parse(l->n % 2 ? "192.0.2.0" : "2001:db8::", l->n % 5, &h->addr));
		h->addr.ip[15] = (uint8_t)l->n;
	}
	return strlen(l->name) % (DNS_PENDING + 1);
}

static void check(struct bytes query, bool tcp)
{
	static struct dns_zone zone = { .domain = "x", .machine = "m", .ttl = 5, .lookup = lookup };
	static uint8_t response[DNS_MESSAGE_MAX];
	struct buf out = buf_of(response, sizeof(response));
	ldns_status status;
	ldns_pkt *packet;

	if (!dns_answer(&zone, query, tcp, &out) || !out.len)
		return;
	xassert(tcp || out.len <= (LDNS_ARCOUNT(query.data) ? DNS_UDP_MAX : 512));
	status = ldns_wire2pkt(&packet, response, out.len);
	xassert(status == LDNS_STATUS_OK && !memcmp(response, query.data, 2));
	xassert(ldns_pkt_qr(packet) && !ldns_pkt_ra(packet) && !(tcp && ldns_pkt_tc(packet)));
	ldns_pkt_free(packet);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t query[512] = { [5] = 1 }, tail[] = { 1, 'x', 0, 0, size ? data[0] : 0, 0, 1 };

	check(bytes_of(data, size), false);
	if (size < 2 || size > 300)
		return 0;
	memcpy(query + LDNS_HEADER_SIZE, data + 2, size - 2);
	memcpy(query + LDNS_HEADER_SIZE + size - 2, tail, sizeof(tail));
	check(bytes_of(query, LDNS_HEADER_SIZE + size - 2 + sizeof(tail)), data[1] & 1);
	return 0;
}
