// SPDX-License-Identifier: GPL-2.0-or-later
/* Talking to handoffd. */
#include "service_impl.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <unistd.h>

#include <common/wire/send_fd.h>

/* Send a message, with a descriptor unless @fd is -1. The lock is held. */
int service_send(struct xos_service *s, const struct wire_msg *msg, const void *m, int fd)
{
	struct buf out = buf_of(s->out, sizeof(s->out));
	int err;

	if (s->agent < 0)
		return -ENOTCONN;
	err = wire_encode(msg, m, &out);
	if (err)
		return err;
	/* May wait for the agent to read: it reads all the time. */
	return wire_send_fd(s->agent, buf_bytes(&out), fd, 0);
}

static void tick(struct xos_service *s, bool on)
{
	long ns = on ? SERVICE_RETRY_MS * 1000000L : 0;
	struct itimerspec t = { .it_value.tv_nsec = ns, .it_interval.tv_nsec = ns };

	timerfd_settime(s->timer, 0, &t, NULL);
}

/* The lock is held. */
void service_lost(struct xos_service *s)
{
	struct service_conn *c, *next;

	if (s->agent >= 0)
		close(s->agent);
	s->agent = -1;
	s->welcome = false;
	s->drain_asked = false;
	s->drain = -EINPROGRESS;
	/* Nobody waits for an answer any more. */
	cds_list_for_each_entry_safe(c, next, &s->moving, moving) {
		if (c->state == CONN_ASKED)
			service_conn_state(s, c, CONN_OURS);
	}
	tick(s, true);
}

static int reoffer(struct xos_service *s, struct service_conn *c)
{
	struct wire_svc_reoffer m = {
		.tx = c->tx,
		.client = c->client,
		.peer = c->peer,
		.arriving = c->arriving,
		.app = bytes_of(c->app, c->app_len),
		.has_app = c->app_len > 0,
	};

	return service_send(s, &wire_svc_reoffer_msg, &m, c->fd);
}

/* Look for the agent; what was parked when it went away is offered again. The lock is held. */
void service_connect(struct xos_service *s)
{
	struct sockaddr_un sun = { .sun_family = AF_UNIX };
	struct epoll_event ev = { .events = EPOLLIN };
	struct wire_svc_listen m = { .server = s->server,
				     .rescues = s->config.ops->rescue != NULL,
				     .exclusive = s->exclusive };
	struct service_conn *c;
	int err;

	m.name = bytes_str(s->name);
	m.has_name = m.name.len > 0;
	memcpy(sun.sun_path, s->path, sizeof(s->path));
	s->agent = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
	if (s->agent < 0 || connect(s->agent, (struct sockaddr *)&sun, sizeof(sun))) {
		service_lost(s);
		return;
	}
	ev.data.fd = s->agent;
	err = epoll_ctl(s->epoll, EPOLL_CTL_ADD, s->agent, &ev) ? -errno : 0;
	if (!err)
		err = service_send(s, &wire_svc_listen_msg, &m, -1);
	cds_list_for_each_entry(c, &s->moving, moving) {
		if (c->state == CONN_PARKED && !err)
			err = reoffer(s, c);
	}
	if (err)
		service_lost(s);
	else
		tick(s, false);
}

/* Tell the agent about a connection that it asked for. The lock is held. */
void service_released(struct xos_service *s, struct service_conn *c, int err)
{
	struct wire_svc_released m = { .tx = c->tx, .error = (uint32_t)-err };

	if (err) {
		service_conn_state(s, c, CONN_OURS);
	} else {
		m.app = bytes_of(c->app, c->app_len);
		m.has_app = c->app_len > 0;
		m.term = c->term;
		m.has_term = c->term > 0;
	}
	/* When it cannot be sent, the agent is gone, and it is offered again later. */
	service_send(s, &wire_svc_released_msg, &m, err ? -1 : c->fd);
}

/* The copy of a connection that ends, or moves, is void. The lock is held. */
void service_uncopy(struct xos_service *s, struct service_conn *c)
{
	struct wire_svc_uncopy m = { .client = c->client };

	if (c->copied)
		service_send(s, &wire_svc_uncopy_msg, &m, -1);
	c->copied = false;
	c->next_epoch = 0;
}

/* Could a backup resume the connection, so that the program must not write without a copy? */
static bool resumable(const struct xos_service *s, const struct service_conn *c)
{
	return s->exclusive && c->keeper;
}

int xos_service_copy(struct xos_service *s, int fd, const struct xos_service_copy *copy)
{
	struct wire_svc_copy m = {
		.number = copy->number,
		.in = bytes_of(copy->in, copy->in_len),
		.has_in = copy->in_len > 0,
		.out = bytes_of(copy->out, copy->out_len),
		.has_out = copy->out_len > 0,
		.app = bytes_of(copy->state, copy->state_len),
		.has_app = copy->state_len > 0,
	};
	struct service_conn *c;
	int err = -ENOENT;

	pthread_mutex_lock(&s->lock);
	c = service_conn_by_fd(s, fd);
	if (c && c->state != CONN_PARKED) {
		c->copies = true;
		c->number = copy->number;
		m.client = c->client;
		m.keeper = c->keeper;
		m.has_keeper = c->keeper != 0;
		m.term = c->term;
		m.has_term = c->term != 0;
		m.next_epoch = c->next_epoch;
		m.has_next_epoch = c->next_epoch != 0;
		m.version = c->version;
		m.authority = c->authority;
		m.has_version = m.has_authority = resumable(s, c);
		err = -EMSGSIZE;
		if (copy->in_len + copy->out_len <= XOS_SERVICE_COPY_MAX &&
		    copy->state_len <= XOS_SERVICE_COPY_STATE_MAX)
			err = service_send(s, &wire_svc_copy_msg, &m, fd);
		if (err && resumable(s, c)) {
			/* Revoke the last copy. Without an agent, copy_anew() will ask again. */
			m.has_in = m.has_out = m.has_app = false;
			service_send(s, &wire_svc_copy_msg, &m, -1);
			err = 0;
		}
		if (err)
			service_uncopy(s, c);
		c->copied = !err;
	}
	pthread_mutex_unlock(&s->lock);
	return err;
}

static void on_copied(struct xos_service *s, const struct wire_svc_copied *m)
{
	struct service_conn *c;
	int fd = -1, err = -(int)m->error;
	void *data = NULL;

	pthread_mutex_lock(&s->lock);
	c = service_conn_by_client(s, &m->client);
	/* A connection that had to go on without a copy may be asked for one again. */
	if (c && (c->copied || (c->copies && m->error == EAGAIN)) && c->state != CONN_PARKED) {
		fd = c->fd;
		data = c->data;
		/* A later copy may be on its way, and then the agent holds the socket. */
		if (m->number == c->number || m->error == ESTALE)
			c->copied = !m->error || m->error == EAGAIN;
		/* Without a copy no backup can have taken over, whatever the epoch. */
		if (!c->copied)
			c->next_epoch = 0;
		/* A request in flight may still rely on the backup that it names. */
		if (s->exclusive ? m->has_keeper && m->number == c->number : !err) {
			c->keeper = m->keeper;
			c->term = m->term;
			c->next_epoch = m->next_epoch;
			c->version = m->version;
			c->authority = m->authority;
			c->unannounced = false;
		}
		if (err && err != -EAGAIN && m->number == c->number && resumable(s, c))
			err = -ESTALE;
	}
	pthread_mutex_unlock(&s->lock);
	if (fd >= 0 && s->config.ops->copied)
		s->config.ops->copied(s->config.ctx, fd, data, m->number, err);
}

/* An agent that has just started knows of no copies: neither who has them, nor that they are needed. */
static void copy_anew(struct xos_service *s)
{
	uint64_t number = 0;
	void *data = NULL;
	bool more = true;

	for (int fd = 0; more && s->config.ops->copied; fd++) {
		struct service_conn *c;
		bool copies;

		pthread_mutex_lock(&s->lock);
		more = (size_t)fd < s->by_fd_n;
		c = service_conn_by_fd(s, fd);
		copies = c && c->copies && c->state != CONN_PARKED;
		if (copies) {
			data = c->data;
			number = c->number;
			c->unannounced = resumable(s, c);
		}
		pthread_mutex_unlock(&s->lock);
		if (copies)
			s->config.ops->copied(s->config.ctx, fd, data, number, -EAGAIN);
	}
}

static void refuse_release(struct xos_service *s, const struct xos_id *tx, int err)
{
	struct wire_svc_released m = { .tx = *tx, .error = (uint32_t)-err };

	service_send(s, &wire_svc_released_msg, &m, -1);
}

static void on_release(struct xos_service *s, const struct wire_svc_release *m)
{
	struct service_conn *c;
	ssize_t len;
	void *data;
	int fd;

	pthread_mutex_lock(&s->lock);
	c = service_conn_by_client(s, &m->client);
	/* An agent that does not know of the backup has not revoked its copy. */
	if (!c || c->state != CONN_OURS || c->unannounced) {
		refuse_release(s, &m->tx, c ? -EBUSY : -ENOENT);
		pthread_mutex_unlock(&s->lock);
		return;
	}
	service_conn_state(s, c, CONN_ASKED);
	c->arriving = false;
	c->tx = m->tx;
	c->peer = m->peer;
	fd = c->fd;
	data = c->data;
	pthread_mutex_unlock(&s->lock);

	len = s->config.ops->release(s->config.ctx, fd, data, s->state, sizeof(s->state));
	if (len == XOS_SERVICE_LATER)
		return;
	if (len >= 0)
		xos_service_release(s, fd, s->state, (size_t)len);
	else
		xos_service_keep(s, fd, (int)len);
}

static void on_park(struct xos_service *s, const struct wire_svc_park *m, int fd)
{
	struct wire_svc_parked answer = { .tx = m->tx };
	struct service_conn *c = NULL;
	int err = -EBADF;

	pthread_mutex_lock(&s->lock);
	if (fd >= 0) {
		/* A leftover of a connection that ended without a word. */
		c = service_conn_by_client(s, &m->client);
		err = c && c->state != CONN_OURS ? -EBUSY : 0;
		if (c && !err)
			service_conn_del(s, c);
		c = err ? NULL : service_conn_add(s, fd, &m->client);
		if (!err)
			err = c ? service_conn_park(s, c, m->app.data, m->app.len) : -ENOMEM;
	}
	if (!err) {
		c->arriving = true;
		c->offered = true;
		c->tx = m->tx;
		c->peer = m->peer;
		c->rescued = m->rescued;
		c->missing = m->missing;
	} else {
		if (c)
			service_conn_del(s, c);
		if (fd >= 0)
			close(fd);
		answer.error = (uint32_t)-err;
		service_send(s, &wire_svc_parked_msg, &answer, -1);
	}
	pthread_mutex_unlock(&s->lock);
	if (err)
		return;
	if (s->move_ops.offer && !m->rescued && !m->committed)
		err = s->move_ops.offer(s->config.ctx, fd, m->app.data, m->app.len);
	if (err != XOS_SERVICE_LATER)
		xos_service_confirm(s, fd, err);
}

static void on_draining(struct xos_service *s, const struct wire_svc_draining *m)
{
	pthread_mutex_lock(&s->lock);
	s->drain = -(int)m->error;
	s->drain_asked = false;
	pthread_mutex_unlock(&s->lock);
}

static int give(struct xos_service *s, int fd, const struct service_conn *c)
{
	const struct xos_service_ops *ops = s->config.ops;

	if (!c->rescued)
		return ops->adopt(s->config.ctx, fd, c->app, c->app_len);
	return ops->rescue ? ops->rescue(s->config.ctx, fd, c->app, c->app_len, c->missing) :
			     -EOPNOTSUPP;
}

/* The program gets a parked connection, or it is closed. */
static void on_end(struct xos_service *s, const struct xos_id *tx, bool go, uint32_t term)
{
	struct service_conn *c, it = { .fd = -1 };

	pthread_mutex_lock(&s->lock);
	c = service_conn_by_tx(s, tx);
	if (c && c->state == CONN_PARKED) {
		it = *c;
		c->app = NULL;
		service_conn_del(s, c);
		/* An agent that restarts before the next copy learns the term only from here. */
		s->by_fd[it.fd].client = it.client;
		s->by_fd[it.fd].term = term > it.term ? term : it.term;
	}
	pthread_mutex_unlock(&s->lock);
	if (it.fd >= 0 && !go && s->move_ops.dropped)
		s->move_ops.dropped(s->config.ctx, it.fd);
	if (it.fd >= 0 && (!go || give(s, it.fd, &it)))
		close(it.fd);
	free(it.app);
}

static void on_message(struct xos_service *s, struct bytes in, int fd)
{
	struct wire_svc_draining draining;
	struct wire_svc_welcome welcome;
	struct wire_svc_release release;
	struct wire_svc_copied copied;
	struct wire_svc_park park;
	struct wire_svc_drop drop;
	struct wire_header h;
	struct wire_svc_go go;

	if (wire_header_decode(in, &h))
		return;
	switch (h.type) {
	case WIRE_SVC_WELCOME:
		if (wire_svc_welcome_body_decode(&h, &welcome))
			break;
		s->welcome = !welcome.error;
		if (s->welcome)
			copy_anew(s);
		break;
	case WIRE_SVC_RELEASE:
		if (!wire_svc_release_body_decode(&h, &release))
			on_release(s, &release);
		break;
	case WIRE_SVC_PARK:
		if (!wire_svc_park_body_decode(&h, &park)) {
			on_park(s, &park, fd);
			fd = -1;
		}
		break;
	case WIRE_SVC_GO:
		if (!wire_svc_go_body_decode(&h, &go))
			on_end(s, &go.tx, true, go.term);
		break;
	case WIRE_SVC_DROP:
		if (!wire_svc_drop_body_decode(&h, &drop))
			on_end(s, &drop.tx, false, 0);
		break;
	case WIRE_SVC_COPIED:
		if (!wire_svc_copied_body_decode(&h, &copied))
			on_copied(s, &copied);
		break;
	case WIRE_SVC_DRAINING:
		if (!wire_svc_draining_body_decode(&h, &draining))
			on_draining(s, &draining);
		break;
	default:
		break;
	}
	if (fd >= 0)
		close(fd);
}

/* Read all messages that have come; only the dispatching thread does. */
void service_input(struct xos_service *s)
{
	union {
		char buf[CMSG_SPACE(sizeof(int))];
		struct cmsghdr align;
	} control;
	struct cmsghdr *cm;
	struct iovec iov;
	struct msghdr mh;
	ssize_t n;
	int fd;

	while (s->agent >= 0) {
		iov = (struct iovec){ .iov_base = s->in, .iov_len = sizeof(s->in) };
		mh = (struct msghdr){ .msg_iov = &iov,
				      .msg_iovlen = 1,
				      .msg_control = control.buf,
				      .msg_controllen = CMSG_LEN(sizeof(int)) };
		n = recvmsg(s->agent, &mh, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
		if (n < 0 && (errno == EAGAIN || errno == EINTR))
			return;
		if (n <= 0) {
			pthread_mutex_lock(&s->lock);
			service_lost(s);
			pthread_mutex_unlock(&s->lock);
			return;
		}
		fd = -1;
		cm = CMSG_FIRSTHDR(&mh);
		if (cm && cm->cmsg_level == SOL_SOCKET && cm->cmsg_type == SCM_RIGHTS)
			memcpy(&fd, CMSG_DATA(cm), sizeof(fd));
		on_message(s, bytes_of(s->in, (size_t)n), fd);
	}
}
