// SPDX-License-Identifier: GPL-2.0-or-later
#include "link.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static void readable(void *ctx, int events)
{
	uint8_t msg[WIRE_RUN_FAILED_SIZE_MAX];
	struct runner_link *l = ctx;
	int fd;
	ssize_t len = runner_receive(l->fd, msg, sizeof(msg), &fd);

	if (len > 0) {
		l->received(l->ctx, bytes_of(msg, (size_t)len), fd);
	} else if (!len || errno != EAGAIN) {
		runner_link_close(l);
		l->closed(l->ctx);
	}
}

int runner_connect(const char *path)
{
	struct sockaddr_un addr = { .sun_family = AF_UNIX };
	int fd, err;

	if (strlen(path) >= sizeof(addr.sun_path))
		return -ENAMETOOLONG;
	memcpy(addr.sun_path, path, strlen(path));
	fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -errno;
	if (!connect(fd, (struct sockaddr *)&addr, sizeof(addr)))
		return fd;
	err = -errno;
	close(fd);
	return err;
}

int runner_link_open(struct runner_link *l, struct env_uv *env, const char *path,
		     const struct wire_run_start *m)
{
	int err;

	l->fd = runner_connect(path);
	if (l->fd < 0)
		return l->fd;
	err = env_uv_poll_add(env, l->fd, ENV_UV_READ, readable, l, &l->poll);
	if (err)
		close(l->fd);
	else
		runner_link_send(l, &wire_run_start_msg, m);
	return err;
}

void runner_link_send(struct runner_link *l, const struct wire_msg *type, const void *m)
{
	static uint8_t memory[WIRE_RUN_START_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));

	if (l->poll && (wire_encode(type, m, &b) || send(l->fd, b.data, b.len, MSG_NOSIGNAL) < 0))
		shutdown(l->fd, SHUT_RDWR);
}

void runner_link_close(struct runner_link *l)
{
	if (!l->poll)
		return;
	env_uv_poll_del(l->poll);
	l->poll = NULL;
	close(l->fd);
}
