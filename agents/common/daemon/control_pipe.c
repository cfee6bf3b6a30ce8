// SPDX-License-Identifier: GPL-2.0-or-later
/* The pipes that clients add to their connections. control.c reads and writes them. */
#include <common/daemon/control_priv.h>

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

static int pipe_check(struct control_server *s, int fd, int events)
{
	int mode = events == ENV_UV_READ ? O_RDONLY : O_WRONLY;
	struct stat st;

	if (fstat(fd, &st) || !S_ISFIFO(st.st_mode) || (fcntl(fd, F_GETFL) & O_ACCMODE) != mode)
		return -EBADF;
	if (s->pipes < CONTROL_PIPES_MAX)
		return 0;
	s->counters.pipes_refused++;
	return -ENOBUFS;
}

int control_pipe_open(struct control_client *c, struct control_pipe *p, int fd, int events,
		      void (*ready)(void *client, int events))
{
	struct control_server *s = c->server;
	int err = fd < 0 ? -EBADF : p->poll ? -EEXIST : pipe_check(s, fd, events);

	/* A client could make the shared pipe blocking, and stop the agent with it. */
	if (!err && c->mapped)
		err = -EPERM;
	/* This also makes the descriptor non-blocking. */
	if (!err)
		err = env_uv_poll_add(s->env, fd, 0, ready, c, &p->poll);
	if (err) {
		if (fd >= 0)
			close(fd);
		return err;
	}
	p->fd = fd;
	s->pipes++;
	s->counters.pipes++;
	return 0;
}

void control_pipe_close(struct control_client *c, struct control_pipe *p)
{
	if (!p->poll)
		return;
	env_uv_poll_del(p->poll);
	close(p->fd);
	p->poll = NULL;
	c->server->pipes--;
}
