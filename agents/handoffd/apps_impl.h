/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What apps.c, apps_copy.c and apps_guard.c share. */
#ifndef _XOS_HANDOFFD_APPS_IMPL_H
#define _XOS_HANDOFFD_APPS_IMPL_H

#include <common/wire/generated/service.h>

#include "apps.h"

/**
 * struct app - a program that registered
 * @node: in struct apps
 * @all: the programs
 * @client: its connection
 * @server: address and port that it serves
 * @timer: it had the time to offer what it kept; the next probe is due; or it is gone
 * @guards: the sockets of its copied connections
 * @rescues: it can go on with connections of members that died
 * @exclusive: its connections must never be continued twice
 * @draining: it is about to exit, and has requested a drain
 * @probed: it is a frontd
 * @unanswered: probes since its last message
 */
struct app {
	struct cds_list_head node;
	struct apps *all;
	struct control_client *client;
	struct xos_addr server;
	struct env_timer timer;
	struct cds_list_head guards;
	bool rescues;
	bool exclusive;
	bool draining;
	bool probed;
	uint32_t unanswered;
};

/**
 * struct app_sock - a socket of a move
 * @node: in struct apps
 * @all: the programs
 * @tx: move
 * @fd: socket, -1 while the program has not given it yet
 * @app: program; NULL when it is gone
 * @waits: the program was asked, and has not answered
 * @arriving: it came from another node
 * @drain: looks whether little enough is queued
 * @drain_until_ns: then it moves, or not, as it is
 * @state: of the program, while @drain is armed; from malloc()
 * @state_len: its bytes
 * @term: of the connection, as the program knows it
 * @answered: (rescued) the client has said where it is
 * @client_seq: the next byte that it will send
 * @half_closed: (rescued) it had sent its FIN when the copy was made
 */
struct app_sock {
	struct cds_list_head node;
	struct apps *all;
	struct xos_id tx;
	int fd;
	struct app *app;
	bool waits;
	bool arriving;
	struct env_timer drain;
	uint64_t drain_until_ns;
	uint8_t *state;
	size_t state_len;
	uint32_t term;
	bool answered;
	uint32_t client_seq;
	bool half_closed;
};

/* apps.c */
struct app *app_serving(struct apps *a, const struct xos_addr *server);
struct app_sock *app_sock_find(struct apps *a, const struct xos_id *tx);
struct app_sock *app_sock_get(struct apps *a, const struct xos_id *tx);
void app_sock_forget(struct app_sock *s);
int app_tell(struct app *app, const struct wire_msg *msg, const void *m, int fd);

/* apps_probe.c: probe the struct app now and periodically */
void app_probe(void *ctx);

/* apps_drain.c */
void app_drain(struct app *app);

/* apps_copy.c: what a program says about copies of its connections */
void app_copy(struct app *app, const struct wire_svc_copy *m, int fd);
void app_uncopy(struct app *app, const struct wire_svc_uncopy *m);

/* apps_guard.c: sockets of copied connections, which outlive their program */
void guard_add(struct app *app, const struct dserver_conn *conn, int fd);
void guard_del(struct apps *a, const struct dserver_conn *conn);
void guards_end(struct app *app, bool died);

#endif
