// SPDX-License-Identifier: GPL-2.0-or-later
#include "padding.h"

#include <unistd.h>

#include <common/base/minmax.h>
#include <common/env/socket.h>
#include <common/wire/generated/health.h>

/* The path MTU as the kernel believes it to be. Connecting a UDP socket sends nothing. */
static size_t packet_size(const struct xos_addr *to)
{
	int fd = socket_dual_stack(SOCK_DGRAM), mtu = WIRE_HEALTH_PADDING_MAX;
	socklen_t len = sizeof(mtu);

	if (fd < 0)
		return WIRE_HEALTH_PADDING_MAX;
	if (!socket_connect(fd, to) && getsockopt(fd, IPPROTO_IPV6, IPV6_MTU, &mtu, &len))
		getsockopt(fd, IPPROTO_IP, IP_MTU, &mtu, &len);
	close(fd);
	return min_u64((uint64_t)mtu, WIRE_HEALTH_PADDING_MAX);
}

static void send_zeros(struct env *env, const struct env_peer *to, size_t len, bool echo)
{
	static const uint8_t zeros[WIRE_HEALTH_PADDING_MAX];
	const struct wire_health_padding m = { .data = bytes_of(zeros, len), .echo = echo };
	uint8_t mem[WIRE_HEALTH_PADDING_SIZE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));

	if (!wire_health_padding_encode(&m, &b))
		env_send_peer(env, to, ENV_STREAM, buf_bytes(&b));
}

void padding_send(struct env *env, const struct env_peer *to)
{
	send_zeros(env, to, packet_size(&to->addr), true);
}

bool padding_recv(struct env *env, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_health_padding m;

	if (h->type != WIRE_HEALTH_PADDING)
		return false;
	if (!wire_health_padding_body_decode(h, &m) && m.echo)
		send_zeros(env, from, m.data.len, false);
	return true;
}
