// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/listener.h>

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/env/descriptors.h>
#include <common/env/socket.h>

#define BACKLOG 4096
/* Clients taken at once, so that others have their turn. */
#define ACCEPTS 64

/* An idle client is probed after 30 s, and dropped 30 s later if its machine does not respond. */
#define KEEPALIVE_IDLE_S     30
#define KEEPALIVE_INTERVAL_S 5
#define KEEPALIVE_PROBES     6

/* TCP_USER_TIMEOUT is not set: it would also drop a live client that pauses its reads. */
static void socket_keepalive(int fd)
{
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &(int){ KEEPALIVE_IDLE_S }, sizeof(int));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &(int){ KEEPALIVE_INTERVAL_S }, sizeof(int));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &(int){ KEEPALIVE_PROBES }, sizeof(int));
	setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &(int){ 1 }, sizeof(int));
}

static void watch(struct listener *l, int events)
{
	for (int i = 0; i < 2; i++) {
		if (l->at[i].poll)
			env_uv_poll_events(l->at[i].poll, events);
	}
}

static void listen_again(void *ctx)
{
	watch(ctx, ENV_UV_READ);
}

static void rest(struct listener *l)
{
	(*l->failed)++;
	watch(l, 0);
	env_timer_set(env_uv_env(l->env), &l->again, LISTENER_PAUSE_NS);
}

static void ready(void *ctx, int events)
{
	struct listener_socket *at = ctx;
	struct listener *l = at->l;

	for (int i = 0; i < ACCEPTS && !env_timer_armed(&l->again); i++) {
		union socket_addr sin = { 0 };
		socklen_t len = sizeof(sin);
		struct xos_addr from;
		int fd = -1;

		if (descriptors_admit(at->fd, DESCRIPTORS_CLIENT))
			fd = accept4(at->fd, &sin.any, &len, SOCK_NONBLOCK | SOCK_CLOEXEC);
		if (fd < 0 && (errno == EINTR || errno == ECONNABORTED))
			continue;
		if (fd < 0) {
			if (errno != EAGAIN)
				rest(l);
			return;
		}
		from = socket_addr_decode(&sin);
		if (listener_probe_accepted(&at->probe, &from)) {
			close(fd);
			continue;
		}
		socket_keepalive(fd);
		l->accepted(l->ctx, fd, &from, at == &l->at[1]);
	}
}

void listener_init(struct listener *l, struct env_uv *env,
		   void (*accepted)(void *ctx, int fd, const struct xos_addr *from, bool tls),
		   void *ctx, uint64_t *failed)
{
	*l = (struct listener){ .env = env, .accepted = accepted, .ctx = ctx, .failed = failed };
	l->again = (struct env_timer){ .fire = listen_again, .ctx = l };
	for (int i = 0; i < 2; i++)
		l->at[i] = (struct listener_socket){ .l = l, .fd = -1 };
}

static int open_socket(struct listener_socket *at, const struct xos_addr *addr)
{
	int one = 1;

	xassert(at->fd < 0);
	at->fd = socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK);
	if (at->fd < 0)
		return -errno;
	setsockopt(at->fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
	if (socket_bind(at->fd, addr) || listen(at->fd, BACKLOG))
		return -errno;
	listener_probe_add(&at->probe, addr);
	return env_uv_poll_add(at->l->env, at->fd, ENV_UV_READ, ready, at, &at->poll);
}

static void close_socket(struct listener_socket *at)
{
	listener_probe_remove(&at->probe);
	env_uv_poll_del(at->poll);
	at->poll = NULL;
	if (at->fd >= 0)
		close(at->fd);
	at->fd = -1;
}

int listener_move(struct listener *l, bool tls, const struct xos_addr *addr)
{
	int err;

	close_socket(&l->at[tls]);
	err = addr->port ? open_socket(&l->at[tls], addr) : 0;
	if (err)
		close_socket(&l->at[tls]);
	return err;
}

int listener_take(struct listener *l, int fd)
{
	struct listener_socket *at = &l->at[0];

	xassert(at->fd < 0);
	at->fd = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	return at->fd < 0 ? -errno :
			    env_uv_poll_add(l->env, at->fd, ENV_UV_READ, ready, at, &at->poll);
}

void listener_close(struct listener *l)
{
	env_timer_cancel(env_uv_env(l->env), &l->again);
	for (int i = 0; i < 2; i++)
		close_socket(&l->at[i]);
}
