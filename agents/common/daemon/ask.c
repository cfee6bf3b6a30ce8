// SPDX-License-Identifier: GPL-2.0-or-later
#include "ask.h"

#include <errno.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <common/wire/generated/control.h>

void ask_end(struct ask *a)
{
	if (!a->poll)
		return;
	env_uv_poll_del(a->poll);
	a->poll = NULL;
	close(a->fd);
	env_timer_cancel(env_uv_env(a->env), &a->timer);
}

static void answered(struct ask *a, int err, struct bytes text)
{
	ask_end(a);
	a->done(a->ctx, err, text);
}

static void too_late(void *ctx)
{
	answered(ctx, -ETIMEDOUT, bytes_str("xosd does not respond"));
}

static void answer_ready(void *ctx, int events)
{
	struct wire_ctl_done m;
	struct wire_header h;
	struct ask *a = ctx;
	struct bytes msg;
	ssize_t n = recv(a->fd, a->message, sizeof(a->message), MSG_DONTWAIT);

	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	msg = bytes_of(a->message, n > 0 ? (size_t)n : 0);
	if (n <= 0 || wire_header_decode(msg, &h))
		answered(a, -ECONNRESET, bytes_str("xosd closed the connection"));
	else if (h.type == WIRE_CTL_DONE && !wire_ctl_done_decode(msg, &m))
		answered(a, -(int)m.error, m.text);
	else if (a->item)
		a->item(a->ctx, h.type, msg);
}

static int connect_to(const char *run_dir, const char *agent)
{
	struct sockaddr_un sun = { .sun_family = AF_UNIX };
	int fd, err;

	if (snprintf(sun.sun_path, sizeof(sun.sun_path), "%s/%s.sock", run_dir, agent) >=
	    (int)sizeof(sun.sun_path))
		return -ENAMETOOLONG;
	fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return -errno;
	if (!connect(fd, (struct sockaddr *)&sun, sizeof(sun)))
		return fd;
	err = -errno;
	close(fd);
	return err;
}

int ask_begin(struct ask *a, const char *run_dir, struct bytes request)
{
	int err = 0;

	a->fd = connect_to(run_dir, a->agent ? a->agent : "xosd");
	if (a->fd < 0)
		return a->fd;
	if (send(a->fd, request.data, request.len, MSG_NOSIGNAL) < 0)
		err = -errno;
	else
		err = env_uv_poll_add(a->env, a->fd, ENV_UV_READ, answer_ready, a, &a->poll);
	if (err) {
		close(a->fd);
		return err;
	}
	a->timer = (struct env_timer){ .fire = too_late, .ctx = a };
	env_timer_set(env_uv_env(a->env), &a->timer, ASK_ANSWER_NS);
	return 0;
}
