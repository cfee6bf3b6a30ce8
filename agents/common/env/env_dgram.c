// SPDX-License-Identifier: GPL-2.0-or-later
/* Datagrams of the libuv environment, and what datagrams and streams share. */
#include <common/env/env_uv_impl.h>

#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/env/socket.h>

/*
 * Bytes of datagrams that wait to be read. A node that falls back for a moment must not lose
 * them: each one lost costs its sender the time of a retry, which is a second.
 */
#define ENV_DGRAM_ROOM (4 * 1024 * 1024)
/* Datagrams that are read between two slices. */
#define DRAIN_MAX      256

int env_tcp_open(uv_tcp_t *tcp)
{
	int fd = socket_dual_stack(SOCK_STREAM), err;

	if (fd < 0)
		return -errno;
	err = uv_tcp_open(tcp, fd);
	if (err)
		close(fd);
	return err ?: fd;
}

int env_uv_source(const struct xos_addr *to, struct xos_addr *out)
{
	int fd = socket_dual_stack(SOCK_DGRAM), err = 0;

	if (fd < 0)
		return -errno;
	if (socket_connect(fd, to) || socket_local(fd, out))
		err = -errno;
	close(fd);
	if (err)
		return err;
	out->port = 0;
	return 0;
}

void env_net_log(struct env_uv *e, enum env_level level, const struct xos_addr *addr,
		 const char *what, int err)
{
	env_net_log_by(&e->limit, e, level, addr, what, err);
}

bool env_net_log_by(struct ratelimit *limit, struct env_uv *e, enum env_level level,
		    const struct xos_addr *addr, const char *what, int err)
{
	char text[XOS_ADDR_STR_MAX];
	uint32_t suppressed;

	if (level > e->env.log_level[ENV_SUB_NET] ||
	    !ratelimit_ok(limit, env_now(&e->env), &suppressed))
		return false;
	if (suppressed)
		env_log(&e->env, level, ENV_SUB_NET, "%u messages about peers were suppressed",
			suppressed);
	env_log(&e->env, level, ENV_SUB_NET, "%s: %s%s%s", xos_addr_format(addr, text), what,
		err ? ": " : "", err ? socket_strerror(addr, err) : "");
	return true;
}

static void dgram_alloc(uv_handle_t *handle, size_t suggested, uv_buf_t *buf)
{
	struct env_uv *e = handle->data;

	*buf = uv_buf_init((char *)e->read_buf, sizeof(e->read_buf));
}

static void dgram_recv(uv_udp_t *udp, ssize_t len, const uv_buf_t *buf, const struct sockaddr *sa,
		       unsigned int flags)
{
	struct env_uv *e = udp->data;
	struct env_peer from;
	struct bytes msg;
	int err;

	if (len <= 0 || !sa || (flags & UV_UDP_PARTIAL))
		return;
	e->counters.dgrams_in++;
	if (e->raw.recv && len >= 4 && be32_load((const uint8_t *)buf->base) == e->raw.magic) {
		env_uv_event(e, true);
		e->raw.recv(e->raw.ctx, bytes_of(buf->base, (size_t)len));
		env_uv_event(e, false);
		return;
	}
	from.addr = socket_addr_decode(sa);
	err = e->guard->ops->open(e->guard, bytes_of(buf->base, (size_t)len), &from.id, &msg);
	if (err == -ENOKEY)
		env_stream_meet(e, &from.addr);
	if (err)
		return;
	env_stream_heard(e, &from.addr);
	env_uv_deliver(e, &from, ENV_DGRAM, msg);
}

void env_dgram_drain(struct env_uv *e)
{
	const uv_buf_t buf = uv_buf_init((char *)e->read_buf, sizeof(e->read_buf));
	int fd = env_uv_dgram_fd(e);

	for (uint32_t i = 0; fd >= 0 && i < DRAIN_MAX; i++) {
		union socket_addr from;
		socklen_t from_len = sizeof(from);
		ssize_t len = recvfrom(fd, buf.base, buf.len, MSG_DONTWAIT, &from.any, &from_len);

		if (len < 0)
			return;
		dgram_recv(&e->udp, len, &buf, &from.any, 0);
	}
}

/*
 * Peers take the source of a datagram for the sender's address. On a wildcard socket it must
 * therefore be the advertised address, unless NAT provides that one.
 */
static void choose_source(struct env_uv *e)
{
	struct xos_addr advertised = e->config.advertise;
	int fd;

	e->source = e->config.listen;
	if (!socket_is_wildcard(&e->source) || socket_is_wildcard(&advertised))
		return;
	advertised.port = 0;
	fd = socket_dual_stack(SOCK_DGRAM);
	if (fd < 0)
		return;
	if (!socket_bind(fd, &advertised))
		e->source = advertised;
	close(fd);
}

static void set_control(struct msghdr *msg, int level, int type, const void *data, size_t len)
{
	struct cmsghdr *head = msg->msg_control;

	*head = (struct cmsghdr){ .cmsg_len = CMSG_LEN(len),
				  .cmsg_level = level,
				  .cmsg_type = type };
	memcpy(CMSG_DATA(head), data, len);
	msg->msg_controllen = CMSG_SPACE(len);
}

/* Return: as uv_udp_try_send(). */
static int send_from_source(struct env_uv *e, union socket_addr *to, const uv_buf_t *buf)
{
	_Alignas(struct cmsghdr) uint8_t control[CMSG_SPACE(sizeof(struct in6_pktinfo))] = { 0 };
	const union socket_addr from = socket_addr_encode(e->udp_family, &e->source);
	struct iovec iov = { buf->base, buf->len };
	struct msghdr msg = { .msg_name = to,
			      .msg_namelen = sizeof(*to),
			      .msg_iov = &iov,
			      .msg_iovlen = 1,
			      .msg_control = control };
	int fd = -1;

	if (e->udp_family == AF_INET) {
		const struct in_pktinfo info = { .ipi_spec_dst = from.v4.sin_addr };

		set_control(&msg, IPPROTO_IP, IP_PKTINFO, &info, sizeof(info));
	} else {
		const struct in6_pktinfo info = { .ipi6_addr = from.v6.sin6_addr };

		set_control(&msg, IPPROTO_IPV6, IPV6_PKTINFO, &info, sizeof(info));
	}
	uv_fileno((uv_handle_t *)&e->udp, &fd);
	return sendmsg(fd, &msg, MSG_DONTWAIT) < 0 ? -errno : 0;
}

/* uv_udp_open() sets SO_REUSEADDR, with which a second process could bind the same port. */
static int udp_bind(struct env_uv *e, const struct xos_addr *addr)
{
	int fd = socket_dual_stack(SOCK_DGRAM), err;
	const int off = 0;

	if (fd < 0)
		return -errno;
	err = uv_udp_open(&e->udp, fd);
	if (err) {
		close(fd);
		return err;
	}
	e->udp_family = socket_family(fd);
	if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &off, sizeof(off)) || socket_bind(fd, addr))
		return -errno;
	return 0;
}

int env_dgram_open(struct env_uv *e, const struct xos_addr *addr)
{
	int err, room = ENV_DGRAM_ROOM;

	choose_source(e);
	err = uv_udp_init(&e->loop, &e->udp);
	if (err)
		return err;
	e->udp.data = e;
	err = udp_bind(e, addr);
	/* The kernel gives what it allows; less is no error. */
	if (!err)
		uv_recv_buffer_size((uv_handle_t *)&e->udp, &room);
	if (!err)
		err = uv_udp_recv_start(&e->udp, dgram_alloc, dgram_recv);
	if (err)
		uv_close((uv_handle_t *)&e->udp, NULL);
	return err;
}

int env_dgram_send(struct env_uv *e, const struct env_peer *to, struct bytes msg)
{
	uint8_t mem[ENV_DGRAM_MSG_MAX + ENV_GUARD_DGRAM_MAX];
	struct buf out = buf_of(mem, sizeof(mem));
	int ret;

	ret = e->guard->ops->seal(e->guard, to, msg, &out);
	if (ret == -ENOKEY)
		return env_stream_send(e, to, msg);
	return ret ?: env_uv_raw_send(e, &to->addr, buf_bytes(&out));
}

void env_uv_raw_set(struct env_uv *e, const struct env_uv_raw *raw)
{
	e->raw = *raw;
}

int env_uv_raw_send(struct env_uv *e, const struct xos_addr *to, struct bytes dgram)
{
	uv_buf_t buf = uv_buf_init((char *)dgram.data, (unsigned int)dgram.len);
	union socket_addr sa = socket_addr_encode(e->udp_family, to);
	int ret;

	/* A peer of the other address family cannot be reached from the advertised address. */
	if (xos_addr_eq(&e->source, &e->config.listen) ||
	    socket_is_v4(&e->source) != socket_is_v4(to))
		ret = uv_udp_try_send(&e->udp, &buf, 1, &sa.any);
	else
		ret = send_from_source(e, &sa, &buf);
	if (ret >= 0) {
		e->counters.dgrams_out++;
		return 0;
	}
	e->counters.dgrams_dropped++;
	return ret == UV_EAGAIN || ret == UV_ENOBUFS ? -ENOBUFS : -EHOSTUNREACH;
}
