// SPDX-License-Identifier: GPL-2.0-or-later
#include "fin.h"

#include <errno.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/base/be.h>

#define IP6_LEN	 40
#define TCP_LEN	 20
#define FLAG_FIN 0x01
#define FLAG_SYN 0x02
#define FLAG_ACK 0x10

/* Ones' complement sum (RFC 1071) of an even number of bytes. */
static uint32_t sum16(uint32_t sum, const uint8_t *p, size_t len)
{
	for (size_t i = 0; i < len; i += 2)
		sum += be16_load(p + i);
	return sum;
}

/* A segment without data; @seq, @ack and @window as they go into the header. */
static void segment_build(const struct xos_addr *from, const struct xos_addr *to, uint8_t flags,
			  uint32_t seq, uint32_t ack, uint16_t window, uint8_t *packet)
{
	uint8_t *tcp = packet + IP6_LEN;
	uint32_t sum = TCP_LEN + IPPROTO_TCP;

	memset(packet, 0, FIN_PACKET_LEN);
	packet[0] = 0x60;
	be16_store(packet + 4, TCP_LEN);
	packet[6] = IPPROTO_TCP;
	packet[7] = 64;
	memcpy(packet + 8, from->ip, 16);
	memcpy(packet + 24, to->ip, 16);

	be16_store(tcp, from->port);
	be16_store(tcp + 2, to->port);
	be32_store(tcp + 4, seq);
	be32_store(tcp + 8, ack);
	tcp[12] = (TCP_LEN / 4) << 4;
	tcp[13] = flags;
	be16_store(tcp + 14, window);
	sum = sum16(sum, packet + 8, 32);
	sum = sum16(sum, tcp, TCP_LEN);
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	be16_store(tcp + 16, (uint16_t)~sum);
}

static int segment_send(const uint8_t *packet)
{
	struct sockaddr_in6 to = { .sin6_family = AF_INET6 };
	int fd, err = 0;
	ssize_t n;

	memcpy(&to.sin6_addr, packet + 24, 16);
	/* IPPROTO_RAW: the packet brings its own header. */
	fd = socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_RAW);
	if (fd < 0)
		return -errno;
	n = sendto(fd, packet, FIN_PACKET_LEN, MSG_DONTWAIT, (struct sockaddr *)&to, sizeof(to));
	if (n != FIN_PACKET_LEN)
		err = n < 0 ? -errno : -EIO;
	close(fd);
	return err;
}

void fin_build(const struct wire_ds_tcp *r, uint8_t *packet)
{
	uint32_t window = r->snd_wnd >> r->snd_wscale;

	/* Acknowledges nothing new: the oldest byte that is still unacknowledged. */
	segment_build(&r->client, &r->server, FLAG_FIN | FLAG_ACK,
		      r->rcv_seq + (uint32_t)r->rcv_queue.len, r->snd_seq,
		      (uint16_t)(window > UINT16_MAX ? UINT16_MAX : window), packet);
}

int fin_replay(const struct wire_ds_tcp *r)
{
	uint8_t packet[FIN_PACKET_LEN];

	fin_build(r, packet);
	return segment_send(packet);
}

int fin_challenge(const struct xos_addr *server, const struct xos_addr *client)
{
	uint8_t packet[FIN_PACKET_LEN];

	segment_build(server, client, FLAG_SYN | FLAG_ACK, 0, 0, 0, packet);
	return segment_send(packet);
}
