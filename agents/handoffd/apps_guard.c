// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The agent keeps a descriptor of every copied connection. When the program dies, the kernel
 * therefore sends no FIN, and the backup can resume the connection as after the loss of a machine.
 */
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "apps_impl.h"
#include "repair.h"

/**
 * struct guard - the socket of a copied connection
 * @by_conn: in struct apps
 * @node: in @app
 * @app: the program
 * @conn: the connection
 * @fd: duplicate of the program's descriptor
 */
struct guard {
	struct index_node by_conn;
	struct cds_list_head node;
	struct app *app;
	struct dserver_conn conn;
	int fd;
};

static void guard_free(struct guard *g)
{
	index_del(&g->app->all->guarded, &g->by_conn);
	cds_list_del(&g->node);
	close(g->fd);
	free(g);
}

void guard_del(struct apps *a, const struct dserver_conn *conn)
{
	struct guard *g;

	index_for_each_hash(g, &a->guarded, dserver_conn_hash(conn), by_conn) {
		if (dserver_conn_eq(&g->conn, conn)) {
			guard_free(g);
			return;
		}
	}
}

/* Without memory or descriptors the connection is protected only against the loss of the machine. */
void guard_add(struct app *app, const struct dserver_conn *conn, int fd)
{
	struct guard *g = malloc(sizeof(*g));

	guard_del(app->all, conn);
	if (g)
		*g = (struct guard){ .app = app,
				     .conn = *conn,
				     .fd = fcntl(fd, F_DUPFD_CLOEXEC, 0) };
	if (!g || g->fd < 0) {
		app->all->refused++;
		free(g);
		return;
	}
	index_add(&app->all->guarded, &g->by_conn, dserver_conn_hash(conn));
	cds_list_add(&g->node, &app->guards);
}

/* The program has @died, or else this agent ends and the program keeps its connections. */
void guards_end(struct app *app, bool died)
{
	struct apps *a = app->all;
	struct guard *g, *next;

	cds_list_for_each_entry_safe(g, next, &app->guards, node) {
		if (died && !repair_sending(g->fd))
			dserver_uncopy(a->core, &g->conn);
		else if (died && dserver_abandon(a->core, &g->conn))
			repair_discard(g->fd);
		guard_free(g);
	}
}
