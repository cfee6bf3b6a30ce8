// SPDX-License-Identifier: GPL-2.0-or-later
#include "client_pipe.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sys/resource.h>
#include <unistd.h>

#include <common/wire/generated/control.h>
#include <common/wire/send_fd.h>

/* Pipes take only descriptors below this fraction of the program's limit. */
#define FILES_SHARE 4
/* The number of a ctl-request-pipe, for which no caller waits. */
#define OFFER_SEQ   0

/* Programs count on one descriptor for each handle, so pipes must leave them enough. */
static bool pipe_make(int fd[2], int flags)
{
	struct rlimit files;

	if (getrlimit(RLIMIT_NOFILE, &files) || pipe2(fd, flags | O_CLOEXEC | O_NONBLOCK))
		return false;
	if ((rlim_t)fd[1] < files.rlim_cur / FILES_SHARE)
		return true;
	close(fd[0]);
	close(fd[1]);
	return false;
}

static int offer_send(int sock, const struct wire_msg *type, const void *offer, int fd)
{
	uint8_t mem[64];
	struct buf b = buf_of(mem, sizeof(mem));

	return wire_encode(type, offer, &b) ?: wire_send_fd(sock, buf_bytes(&b), fd, MSG_DONTWAIT);
}

static void request_pipe_offer(struct client_pipe *p, int sock)
{
	const struct wire_ctl_request_pipe offer = { .seq = OFFER_SEQ };

	/* O_DIRECT keeps the requests apart, so the agent can read one at a time. */
	if (!pipe_make(p->fd, O_DIRECT)) {
		p->state = CLIENT_PIPE_REFUSED;
		return;
	}
	p->state = CLIENT_PIPE_OFFERED;
	if (offer_send(sock, &wire_ctl_request_pipe_msg, &offer, p->fd[0]))
		client_pipe_close(p);
}

bool client_pipe_send(struct client_pipe *p, int sock, uint32_t seq, struct bytes msg,
		      uint64_t now_ms)
{
	/* After a pause the socket is used, because it reports at once if the agent has gone meanwhile. */
	bool busy = now_ms - p->sent_ms < CLIENT_PIPE_BUSY_MS;

	p->sent_ms = now_ms;
	if (busy && msg.len <= PIPE_BUF) {
		if (p->state == CLIENT_PIPE_NONE && ++p->requests == CLIENT_PIPE_REQUESTS)
			request_pipe_offer(p, sock);
		if (p->state == CLIENT_PIPE_OPEN && !p->socket_unread &&
		    write(p->fd[1], msg.data, msg.len) > 0)
			return true;
	}
	p->socket_seq = seq;
	p->socket_unread = true;
	return false;
}

void client_pipe_answered(struct client_pipe *p, uint32_t seq, struct bytes msg)
{
	struct wire_ctl_done done;

	if (seq == p->socket_seq)
		p->socket_unread = false;
	if (seq != OFFER_SEQ || p->state != CLIENT_PIPE_OFFERED || wire_ctl_done_decode(msg, &done))
		return;
	if (done.error)
		client_pipe_close(p);
	else
		p->state = CLIENT_PIPE_OPEN;
}

void client_pipe_close(struct client_pipe *p)
{
	if (p->state == CLIENT_PIPE_OFFERED || p->state == CLIENT_PIPE_OPEN) {
		close(p->fd[0]);
		close(p->fd[1]);
	}
	p->state = CLIENT_PIPE_REFUSED;
}

int client_reply_pipe_offer(int sock, uint32_t seq)
{
	const struct wire_ctl_reply_pipe offer = { .seq = seq };
	int fd[2], err;

	if (!pipe_make(fd, 0))
		return -EMFILE;
	err = offer_send(sock, &wire_ctl_reply_pipe_msg, &offer, fd[1]);
	close(fd[1]);
	if (err)
		close(fd[0]);
	return err ?: fd[0];
}
