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

void env_addr_to_sock(const struct xos_addr *a, struct sockaddr_in6 *out)
{
	*out = (struct sockaddr_in6){ .sin6_family = AF_INET6, .sin6_port = htons(a->port) };
	memcpy(&out->sin6_addr, a->ip, sizeof(a->ip));
}

void env_addr_from_sock(const struct sockaddr *sa, struct xos_addr *out)
{
	struct sockaddr_in6 sin6;

	xassert(sa->sa_family == AF_INET6);
	memcpy(&sin6, sa, sizeof(sin6));
	memcpy(out->ip, &sin6.sin6_addr, sizeof(out->ip));
	out->port = ntohs(sin6.sin6_port);
}

int env_uv_source(const struct xos_addr *to, struct xos_addr *out)
{
	int fd = socket_dual_stack(SOCK_DGRAM), err = 0;
	struct sockaddr_in6 sin;
	socklen_t len = sizeof(sin);

	if (fd < 0)
		return -errno;
	env_addr_to_sock(to, &sin);
	if (connect(fd, (struct sockaddr *)&sin, sizeof(sin)) ||
	    getsockname(fd, (struct sockaddr *)&sin, &len))
		err = -errno;
	close(fd);
	if (err)
		return err;
	env_addr_from_sock((struct sockaddr *)&sin, out);
	out->port = 0;
	return 0;
}

void env_net_log(struct env_uv *e, enum env_level level, const struct xos_addr *addr,
		 const char *what, int err)
{
	env_net_log_by(&e->limit, e, level, addr, what, err);
}

void env_net_log_by(struct ratelimit *limit, struct env_uv *e, enum env_level level,
		    const struct xos_addr *addr, const char *what, int err)
{
	char text[XOS_ADDR_STR_MAX];
	uint32_t suppressed;

	if (level > e->env.log_level[ENV_SUB_NET])
		return;
	if (!ratelimit_ok(limit, env_now(&e->env), &suppressed))
		return;
	if (suppressed)
		env_log(&e->env, level, ENV_SUB_NET, "%u messages about peers were suppressed",
			suppressed);
	env_log(&e->env, level, ENV_SUB_NET, "%s: %s%s%s", xos_addr_format(addr, text), what,
		err ? ": " : "", err ? strerror(-err) : "");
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
	env_addr_from_sock(sa, &from.addr);
	err = e->guard->ops->open(e->guard, bytes_of(buf->base, (size_t)len), &from.id, &msg);
	if (err == -ENOKEY)
		env_stream_meet(e, &from.addr);
	if (err)
		return;
	env_stream_heard(e, &from.addr);
	env_uv_deliver(e, &from, ENV_DGRAM, msg);
}

/*
 * Peers take the source of a datagram for the sender's address. On a wildcard socket it must
 * therefore be the advertised address, unless NAT provides that one.
 */
static void choose_source(struct env_uv *e)
{
	struct xos_addr advertised = e->config.advertise;
	struct sockaddr_in6 sa;
	int fd;

	e->source = e->config.listen;
	if (!socket_is_wildcard(&e->source) || socket_is_wildcard(&advertised))
		return;
	advertised.port = 0;
	env_addr_to_sock(&advertised, &sa);
	fd = socket_dual_stack(SOCK_DGRAM);
	if (fd < 0)
		return;
	if (!bind(fd, (struct sockaddr *)&sa, sizeof(sa)))
		e->source = advertised;
	close(fd);
}

/* Return: as uv_udp_try_send(). */
static int send_from_source(struct env_uv *e, struct sockaddr_in6 *to, const uv_buf_t *buf)
{
	union {
		struct cmsghdr head;
		uint8_t mem[CMSG_SPACE(sizeof(struct in6_pktinfo))];
	} control = { .head = { .cmsg_len = CMSG_LEN(sizeof(struct in6_pktinfo)),
				.cmsg_level = IPPROTO_IPV6,
				.cmsg_type = IPV6_PKTINFO } };
	struct iovec iov = { buf->base, buf->len };
	const struct msghdr msg = { .msg_name = to,
				    .msg_namelen = sizeof(*to),
				    .msg_iov = &iov,
				    .msg_iovlen = 1,
				    .msg_control = &control,
				    .msg_controllen = sizeof(control) };
	struct in6_pktinfo info = { .ipi6_ifindex = 0 };
	int fd = -1;

	memcpy(&info.ipi6_addr, e->source.ip, sizeof(e->source.ip));
	/* A peer of the other address family cannot be reached from that address. */
	if (!IN6_IS_ADDR_V4MAPPED(&info.ipi6_addr) != !IN6_IS_ADDR_V4MAPPED(&to->sin6_addr))
		return uv_udp_try_send(&e->udp, buf, 1, (struct sockaddr *)to);
	memcpy(CMSG_DATA(&control.head), &info, sizeof(info));
	uv_fileno((uv_handle_t *)&e->udp, &fd);
	return sendmsg(fd, &msg, MSG_DONTWAIT) < 0 ? -errno : 0;
}

int env_dgram_open(struct env_uv *e, const struct xos_addr *addr)
{
	int err, fd = -1, room = ENV_DGRAM_ROOM;
	struct sockaddr_in6 sa;

	choose_source(e);
	env_addr_to_sock(addr, &sa);
	err = uv_udp_init_ex(&e->loop, &e->udp, AF_INET6);
	if (err)
		return err;
	e->udp.data = e;
	uv_fileno((uv_handle_t *)&e->udp, &fd);
	socket_allow_v4(fd);
	err = uv_udp_bind(&e->udp, (struct sockaddr *)&sa, 0);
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
	struct sockaddr_in6 sa;
	int ret;

	env_addr_to_sock(to, &sa);
	if (xos_addr_eq(&e->source, &e->config.listen))
		ret = uv_udp_try_send(&e->udp, &buf, 1, (struct sockaddr *)&sa);
	else
		ret = send_from_source(e, &sa, &buf);
	if (ret >= 0) {
		e->counters.dgrams_out++;
		return 0;
	}
	e->counters.dgrams_dropped++;
	return ret == UV_EAGAIN || ret == UV_ENOBUFS ? -ENOBUFS : -EHOSTUNREACH;
}
