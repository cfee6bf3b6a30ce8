/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shared by control.c (connections), control_listen.c (the listening socket) and control_pipe.c. */
#ifndef _XOS_DAEMON_CONTROL_PRIV_H
#define _XOS_DAEMON_CONTROL_PRIV_H

#include <sys/socket.h>

#include <common/daemon/control.h>
#include <common/daemon/control_accounts.h>
#include <common/env/ratelimit.h>
#include <common/env/slots.h>

/* A pipe that carries one direction of a connection. @fd is valid if @poll is not NULL. */
struct control_pipe {
	struct env_uv_poll *poll;
	int fd;
};

struct control_client {
	struct cds_list_head node;
	struct control_server *server;
	struct env_uv_poll *poll;
	struct cds_list_head queue;
	size_t queued;
	struct cds_list_head waits;
	struct cds_list_head holds;
	unsigned int refs;
	struct ucred cred;
	struct xos_user user;
	bool mapped;
	int fd;
	struct control_pipe requests;
	struct control_pipe replies;
	uint32_t unanswered;
	bool packs;
	struct env_timer turn;
	size_t packed;
	uint8_t *pack;
	bool large;
	struct buf arriving;
	struct budget_claim memory;
	struct account account;
	struct account *local_account;
	struct env_timer closing;
	struct slot slot;
	bool local;
	void (*sink)(void *ctx, struct bytes msg);
	void *sink_ctx;
	_Alignas(uint64_t) uint8_t state[CONTROL_STATE_BYTES];
};

struct control_server {
	struct env_uv *env;
	struct control_config config;
	struct env_uv_poll *poll;
	struct env_uv_async *wake;
	struct env_timer again;
	struct cds_list_head clients;
	struct control_counters counters;
	struct ratelimit limit;
	struct slots slots;
	unsigned int pipes;
	int fd;
	uint8_t room[CONTROL_MSG_MAX];
};

/* control.c. @user is the one that the account is mapped to, or empty. */
int control_client_create(struct control_server *s, int fd, const struct ucred *cred,
			  const char *user);
void control_client_close(struct control_client *c);
void control_wake_drained(void *server);

/*
 * control_pipe.c. control_pipe_open() takes over @fd, which is -1 if the client sent none. @events says
 * which end it must be. Return: 0, -EBADF for any other descriptor, -EEXIST, -ENOBUFS or -ENOMEM.
 */
int control_pipe_open(struct control_client *c, struct control_pipe *p, int fd, int events,
		      void (*ready)(void *client, int events));
void control_pipe_close(struct control_client *c, struct control_pipe *p);

#endif
