/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A connection to xos-runner. */
#ifndef _XOS_VNODE_PROGRAM_LINK_H
#define _XOS_VNODE_PROGRAM_LINK_H

#include <sys/types.h>

#include <common/env/env_uv.h>
#include <common/wire/generated/program.h>
#include <common/wire/receive_fd.h>

/**
 * struct runner_link - the owner sets the first three members
 * @received: takes a message, and the descriptor that came with it or -1
 * @closed: the runner has closed the connection
 * @ctx: their argument
 * @poll: NULL while there is no connection
 * @fd: the socket
 */
struct runner_link {
	void (*received)(void *ctx, struct bytes msg, int fd);
	void (*closed)(void *ctx);
	void *ctx;
	struct env_uv_poll *poll;
	int fd;
};

/* Return: a connected socket, or a negative errno. */
int runner_connect(const char *path);

int runner_link_open(struct runner_link *l, struct env_uv *env, const char *path,
		     const struct wire_run_start *m);
/* A failure shows as a closed connection. */
void runner_link_send(struct runner_link *l, const struct wire_msg *type, const void *m);
void runner_link_close(struct runner_link *l);

#endif
