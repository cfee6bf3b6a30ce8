/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Pipes beside a control socket. A message through a pipe takes half the CPU time of one through the
 * socket. A busy client sends short requests through a pipe by itself. Replies take one only on
 * request, because the program then has to poll another descriptor.
 */
#ifndef _XOS_LIBXOS_CLIENT_PIPE_H
#define _XOS_LIBXOS_CLIENT_PIPE_H

#include <stdbool.h>
#include <stdint.h>

#include <common/base/bytes.h>

/* A client is busy while its requests are less than this far apart. It offers a pipe after this many. */
#define CLIENT_PIPE_BUSY_MS  50
#define CLIENT_PIPE_REQUESTS 64

enum client_pipe_state {
	CLIENT_PIPE_NONE,
	CLIENT_PIPE_OFFERED,
	CLIENT_PIPE_OPEN,
	CLIENT_PIPE_REFUSED
};

/**
 * struct client_pipe - the pipe for requests; zero at first
 * @state: how far it is
 * @fd: both ends, from CLIENT_PIPE_OFFERED on. With the read end open, a write never raises SIGPIPE
 * @requests: busy requests before the offer
 * @socket_seq: the last request on the socket
 * @socket_unread: the agent may not have read that one, which a request in the pipe would then pass
 * @sent_ms: time of the last request
 */
struct client_pipe {
	enum client_pipe_state state;
	int fd[2];
	uint32_t requests;
	uint32_t socket_seq;
	bool socket_unread;
	uint64_t sent_ms;
};

/* Send request @seq through the pipe. Return: false if the caller must send it on @sock. */
bool client_pipe_send(struct client_pipe *p, int sock, uint32_t seq, struct bytes msg,
		      uint64_t now_ms);
/* The agent has sent @msg in response to request @seq. */
void client_pipe_answered(struct client_pipe *p, uint32_t seq, struct bytes msg);
void client_pipe_close(struct client_pipe *p);

/* Send a ctl-reply-pipe. Return: the read end, or a negative errno. */
int client_reply_pipe_offer(int sock, uint32_t seq);

#endif
