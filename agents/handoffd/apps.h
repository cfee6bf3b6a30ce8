/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The programs of this machine that serve an address through libxos
 * (Documentation/wire/service.rst), and the sockets on their way from and to them.
 */
#ifndef _XOS_HANDOFFD_APPS_H
#define _XOS_HANDOFFD_APPS_H

#include <common/base/index.h>
#include <common/daemon/control.h>
#include <dserver/core/dserver.h>

/* Programs at once. */
#define APPS_MAX	64
/* After a program has registered: time to offer what it had parked. */
#define APPS_REOFFER_NS (200 * ENV_MS)

/**
 * struct apps - programs and sockets
 * @env: event loop
 * @core: who moves connections; set before the first event
 * @control: their socket
 * @name: name of this node
 * @list: of struct app
 * @count: its length
 * @socks: of struct app_sock: sockets that belong to a move
 * @guarded: the sockets of copied connections
 * @scratch: room for a dump
 * @record: room for a record
 * @refused: programs refused, too many
 * @opened_ns: since when programs can register
 */
struct apps {
	struct env_uv *env;
	struct dserver *core;
	struct control_server *control;
	const char *name;
	struct cds_list_head list;
	uint32_t count;
	struct cds_list_head socks;
	struct index guarded;
	uint8_t *scratch;
	uint8_t *record;
	uint64_t refused;
	uint64_t opened_ns;
};

/**
 * apps_open() - begin to listen
 * @a: @env and @name are set
 * @path: of the socket
 * @gid: group that may connect, (gid_t)-1 for none
 *
 * Return: 0 or a negative errno.
 */
int apps_open(struct apps *a, const char *path, gid_t gid);

/**
 * apps_close() - stop; sockets that are parked stay open at the programs
 * @a: apps
 */
void apps_close(struct apps *a);

/* Does a program that serves @vip want this member drained? */
bool apps_draining(struct apps *a, const struct xos_addr *vip);

/* Has the frontd at @server stopped responding? */
bool apps_hung(struct apps *a, const struct xos_addr *server);

/* Has no program registered for @server, although one could have? */
bool apps_absent(struct apps *a, const struct xos_addr *server);

/* See struct dserver_ops for the meaning of these; @ctx is struct apps. */
bool apps_serves(struct apps *a, const struct xos_addr *server);
int apps_release(struct apps *a, const struct xos_id *tx, const struct dserver_conn *conn,
		 const struct xos_addr *peer);
int apps_dump(struct apps *a, const struct xos_id *tx, struct buf *out, struct dserver_why *why);
void apps_undo(struct apps *a, const struct xos_id *tx);
int apps_restore(struct apps *a, const struct xos_id *tx, struct bytes record,
		 struct dserver_why *why);
int apps_park(struct apps *a, const struct xos_id *tx, const struct dserver_conn *conn,
	      const struct xos_addr *peer, struct bytes app);
int apps_thaw(struct apps *a, const struct xos_id *tx, struct bytes record,
	      struct dserver_why *why);
bool apps_frozen(struct apps *a, const struct xos_id *tx);
void apps_go(struct apps *a, const struct xos_id *tx, uint32_t term);
void apps_drop(struct apps *a, const struct xos_id *tx);
void apps_copied(struct apps *a, const struct dserver_conn *conn, uint64_t number, int err,
		 const struct dserver_kept *kept);
bool apps_rescues(struct apps *a, const struct xos_addr *server);
bool apps_exclusive(struct apps *a, const struct xos_addr *server);
int apps_revive(struct apps *a, const struct xos_id *tx, struct bytes record, uint64_t age_ns,
		struct dserver_why *why);
int apps_where(struct apps *a, const struct xos_id *tx, bool ask, struct dserver_where *out);
int apps_remake(struct apps *a, const struct xos_id *tx, uint32_t missing, struct buf *out,
		struct dserver_why *why);
int apps_rescue(struct apps *a, const struct xos_id *tx, const struct dserver_conn *conn,
		const struct xos_addr *peer, struct bytes app, uint32_t missing);

#endif
