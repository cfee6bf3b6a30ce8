// SPDX-License-Identifier: GPL-2.0-or-later
#include "xos_service.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "run_dir.h"
#include "service_attach.h"
#include "service_impl.h"

#include <common/env/socket.h>

#define BACKLOG_DEFAULT 1024
/* Bytes that a connection may hold that TCP has not sent yet. */
#define UNSENT_MAX	65536

_Static_assert(XOS_SERVICE_LATER == -EINPROGRESS, "documented value");
_Static_assert(XOS_SERVICE_COPY_MAX == WIRE_SVC_BYTES_MAX, "documented value");
_Static_assert(XOS_SERVICE_COPY_STATE_MAX == WIRE_SVC_STATE_MAX, "documented value");
_Static_assert(XOS_SERVICE_STATE_MAX == WIRE_DS_APP_MAX, "documented value");

static int open_listener(struct xos_service *s)
{
	int one = 1, backlog = s->config.backlog ? s->config.backlog : BACKLOG_DEFAULT;
	struct xos_addr at = s->server;

	at.port = s->config.port;
	s->listener = socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK);
	if (s->listener < 0 ||
	    setsockopt(s->listener, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one)) ||
	    (!socket_is_v4(&at) && socket_family(s->listener) == AF_INET6 &&
	     setsockopt(s->listener, IPPROTO_IPV6, IPV6_V6ONLY, &one, sizeof(one))) ||
	    socket_bind(s->listener, &at) || listen(s->listener, backlog))
		return -errno;
	return 0;
}

static int watch(struct xos_service *s, int fd)
{
	struct epoll_event ev = { .events = EPOLLIN, .data.fd = fd };

	return fd < 0 || epoll_ctl(s->epoll, EPOLL_CTL_ADD, fd, &ev) ? -errno : 0;
}

static int open_events(struct xos_service *s)
{
	int err;

	s->epoll = epoll_create1(EPOLL_CLOEXEC);
	if (s->epoll < 0)
		return -errno;
	s->timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
	err = watch(s, s->timer);
	if (err)
		return err;
	s->wake = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
	return s->wake < 0 ? -errno : 0;
}

static int service_open(const struct xos_service_config *config, bool exclusive, bool listens,
			struct xos_service **out)
{
	struct xos_service *s;
	int err;

	s = calloc(1, sizeof(*s));
	if (!s)
		return -ENOMEM;
	s->config = *config;
	s->exclusive = exclusive;
	s->drain = -EINPROGRESS;
	s->listener = s->epoll = s->agent = s->timer = s->wake = -1;
	pthread_mutex_init(&s->lock, NULL);
	index_init(&s->by_client, s->bucket, SERVICE_BUCKETS);
	CDS_INIT_LIST_HEAD(&s->moving);
	snprintf(s->name, sizeof(s->name), "%s", config->name ? config->name : "");
	err = -ENAMETOOLONG;
	if (snprintf(s->path, sizeof(s->path), "%s/handoff-app.sock",
		     run_dir_of(config->run_dir)) >= (int)sizeof(s->path))
		goto err_close;
	err = -EINVAL;
	if (xos_addr_parse(config->address, 0, &s->server) || s->server.port)
		goto err_close;
	s->server.port = config->port;
	err = listens ? open_listener(s) : 0;
	if (!err)
		err = open_events(s);
	if (err)
		goto err_close;
	pthread_mutex_lock(&s->lock);
	service_connect(s);
	pthread_mutex_unlock(&s->lock);
	*out = s;
	return 0;

err_close:
	xos_service_close(s);
	return err;
}

int xos_service_listen(const struct xos_service_config *config, struct xos_service **out)
{
	return service_open(config, false, true, out);
}

int xos_service_listen_exclusive(const struct xos_service_config *config, struct xos_service **out)
{
	return service_open(config, true, true, out);
}

int service_attach(const struct xos_service_config *config, struct xos_service **out)
{
	return service_open(config, false, false, out);
}

int xos_service_listener(const struct xos_service *s)
{
	return s->listener;
}

int xos_service_fd(const struct xos_service *s)
{
	return s->epoll;
}

int xos_service_connected(const struct xos_service *s)
{
	return s->welcome;
}

void xos_service_dispatch(struct xos_service *s)
{
	struct epoll_event ev[4];
	uint64_t ticks;
	int n;

	n = epoll_wait(s->epoll, ev, 4, 0);
	for (int i = 0; i < n; i++) {
		if (ev[i].data.fd == s->timer) {
			if (read(s->timer, &ticks, sizeof(ticks)) < 0)
				continue;
			pthread_mutex_lock(&s->lock);
			if (s->agent < 0)
				service_connect(s);
			pthread_mutex_unlock(&s->lock);
		} else if (ev[i].data.fd == s->agent) {
			service_input(s);
		}
	}
}

static void *thread_main(void *arg)
{
	struct xos_service *s = arg;
	struct pollfd p[2] = { { .fd = s->epoll, .events = POLLIN },
			       { .fd = s->wake, .events = POLLIN } };

	while (poll(p, 2, -1) >= 0 || errno == EINTR) {
		if (p[1].revents)
			break;
		xos_service_dispatch(s);
	}
	return NULL;
}

int xos_service_start(struct xos_service *s)
{
	int err;

	if (s->threaded)
		return 0;
	err = pthread_create(&s->thread, NULL, thread_main, s);
	s->threaded = !err;
	return -err;
}

int xos_service_add(struct xos_service *s, int fd, void *data)
{
	struct xos_addr client;
	int unsent = UNSENT_MAX, err = -ENOMEM;
	struct service_conn *c;

	if (socket_peer(fd, &client))
		return -errno;
	/* Unsent bytes would have to move; the program can hold them as well. */
	setsockopt(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent, sizeof(unsent));
	pthread_mutex_lock(&s->lock);
	c = service_conn_by_client(s, &client);
	if (c) {
		err = -EEXIST;
	} else {
		c = service_conn_add(s, fd, &client);
		if (c) {
			c->data = data;
			err = 0;
		}
	}
	pthread_mutex_unlock(&s->lock);
	return err;
}

int xos_service_remove(struct xos_service *s, int fd)
{
	struct service_conn *c;
	int err = 0;

	pthread_mutex_lock(&s->lock);
	c = service_conn_by_fd(s, fd);
	if (!c) {
		err = -ENOENT;
	} else if (c->state == CONN_PARKED) {
		err = -EBUSY;
	} else {
		if (c->state == CONN_ASKED)
			service_released(s, c, -ENOTCONN);
		service_uncopy(s, c);
		service_conn_del(s, c);
	}
	pthread_mutex_unlock(&s->lock);
	return err;
}

int xos_service_release(struct xos_service *s, int fd, const void *state, size_t len)
{
	struct service_conn *c;
	int err = -ENOENT;

	pthread_mutex_lock(&s->lock);
	c = service_conn_by_fd(s, fd);
	if (c && c->state == CONN_ASKED) {
		err = len <= XOS_SERVICE_STATE_MAX ? service_conn_park(s, c, state, len) :
						     -EMSGSIZE;
		/* A program that keeps the connection may wait for its copy. */
		if (!err)
			service_uncopy(s, c);
		service_released(s, c, err);
	}
	pthread_mutex_unlock(&s->lock);
	return err;
}

int xos_service_keep(struct xos_service *s, int fd, int why)
{
	struct service_conn *c;
	int err = -ENOENT;

	pthread_mutex_lock(&s->lock);
	c = service_conn_by_fd(s, fd);
	if (c && c->state == CONN_ASKED) {
		service_released(s, c, why < 0 ? why : -EBUSY);
		err = 0;
	}
	pthread_mutex_unlock(&s->lock);
	return err;
}

void xos_service_set_move_ops(struct xos_service *s, const struct xos_service_move_ops *ops)
{
	s->move_ops = *ops;
}

int xos_service_confirm(struct xos_service *s, int fd, int err)
{
	/* To the donor, ENOENT means that the outcome of the move is unknown. */
	struct wire_svc_parked m = { .error = err > 0 || err == -ENOENT ? ECANCELED :
									  (uint32_t)-err };
	struct service_conn *c;
	bool offered;

	pthread_mutex_lock(&s->lock);
	c = service_conn_by_fd(s, fd);
	offered = c && c->offered;
	if (offered) {
		c->offered = false;
		m.tx = c->tx;
		service_send(s, &wire_svc_parked_msg, &m, -1);
	}
	pthread_mutex_unlock(&s->lock);
	return offered ? 0 : -ENOENT;
}

int xos_service_drain(struct xos_service *s)
{
	static const struct wire_svc_drain m;
	int err;

	pthread_mutex_lock(&s->lock);
	/* One request at a time, so that a stopped agent cannot block the program. */
	if (!s->drain_asked)
		s->drain_asked = !service_send(s, &wire_svc_drain_msg, &m, -1);
	err = s->drain_asked ? s->drain : -ENOTCONN;
	pthread_mutex_unlock(&s->lock);
	return err;
}

static void service_free(struct xos_service *s)
{
	const int fds[] = { s->listener, s->agent, s->timer, s->wake, s->epoll };
	struct service_conn *c;

	if (s->threaded) {
		eventfd_write(s->wake, 1);
		pthread_join(s->thread, NULL);
	}
	for (int i = 0; i < SERVICE_BUCKETS; i++) {
		while ((c = index_entry(s->bucket[i], struct service_conn, node))) {
			if (c->state == CONN_PARKED)
				close(c->fd);
			service_conn_del(s, c);
		}
	}
	for (size_t i = 0; i < sizeof(fds) / sizeof(*fds); i++) {
		if (fds[i] >= 0)
			close(fds[i]);
	}
	free(s->by_fd);
	pthread_mutex_destroy(&s->lock);
	free(s);
}

void xos_service_close(struct xos_service *s)
{
	if (s)
		service_free(s);
}
