// SPDX-License-Identifier: GPL-2.0-or-later
#include "fin.h"

#include <unistd.h>

#include "raw.h"

#define IP4_LEN	  20
#define IP6_LEN	  40
#define TCP_LEN	  20
#define HOP_LIMIT 64
#define FLAG_FIN  0x01
#define FLAG_SYN  0x02
#define FLAG_ACK  0x10

/* The kernel fills in the length and checksum of an IPv4 header. */
static void header_build(const struct xos_addr *from, const struct xos_addr *to, uint8_t *packet)
{
	if (resolve_is_v4(to)) {
		packet[0] = 0x40 | IP4_LEN / 4;
		packet[8] = HOP_LIMIT;
		packet[9] = IPPROTO_TCP;
		memcpy(packet + 12, from->ip + RAW_V4_AT, 4);
		memcpy(packet + 16, to->ip + RAW_V4_AT, 4);
		return;
	}
	packet[0] = 0x60;
	be16_store(packet + 4, TCP_LEN);
	packet[6] = IPPROTO_TCP;
	packet[7] = HOP_LIMIT;
	memcpy(packet + 8, from->ip, 16);
	memcpy(packet + 24, to->ip, 16);
}

/* A segment without data; @seq, @ack and @window as they go into the header. */
static int segment_send(const struct xos_addr *from, const struct xos_addr *to, uint8_t flags,
			uint32_t seq, uint32_t ack, uint16_t window)
{
	bool v4 = resolve_is_v4(to);
	size_t header = v4 ? IP4_LEN : IP6_LEN, addresses = v4 ? 8 : 32;
	uint8_t packet[IP6_LEN + TCP_LEN] = { 0 }, *tcp = packet + header;
	int fd, err;

	header_build(from, to, packet);
	be16_store(tcp, from->port);
	be16_store(tcp + 2, to->port);
	be32_store(tcp + 4, seq);
	be32_store(tcp + 8, ack);
	tcp[12] = (TCP_LEN / 4) << 4;
	tcp[13] = flags;
	be16_store(tcp + 14, window);
	/* The IP header ends with the two addresses in both families. */
	be16_store(tcp + 16,
		   raw_checksum(TCP_LEN + IPPROTO_TCP, tcp - addresses, addresses + TCP_LEN));

	/* IPPROTO_RAW: the packet brings its own header. */
	fd = socket(v4 ? AF_INET : AF_INET6, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_RAW);
	if (fd < 0)
		return -errno;
	err = raw_send(fd, to, 0, packet, header + TCP_LEN);
	close(fd);
	return err;
}

int fin_replay(const struct wire_ds_tcp *r)
{
	uint32_t window = r->snd_wnd >> r->snd_wscale;

	/* Acknowledges nothing new: the oldest byte that is still unacknowledged. */
	return segment_send(&r->client, &r->server, FLAG_FIN | FLAG_ACK,
			    r->rcv_seq + (uint32_t)r->rcv_queue.len, r->snd_seq,
			    (uint16_t)(window > UINT16_MAX ? UINT16_MAX : window));
}

int fin_challenge(const struct xos_addr *server, const struct xos_addr *client)
{
	return segment_send(server, client, FLAG_SYN | FLAG_ACK, 0, 0, 0);
}
