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
 * @node: in its bucket
 * @app: the program
 * @conn: the connection
 * @fd: duplicate of the program's descriptor
 */
struct guard {
	struct cds_list_head node;
	struct app *app;
	struct dserver_conn conn;
	int fd;
};

static struct cds_list_head *bucket_of(struct apps *a, const struct dserver_conn *conn)
{
	uint32_t hash = conn->client.port;

	for (size_t i = 0; i < sizeof(conn->client.ip); i++)
		hash = hash * 31 + conn->client.ip[i];
	return &a->guarded[hash % APPS_BUCKETS];
}

static void guard_free(struct guard *g)
{
	cds_list_del(&g->node);
	close(g->fd);
	free(g);
}

void guard_del(struct apps *a, const struct dserver_conn *conn)
{
	struct guard *g;

	cds_list_for_each_entry(g, bucket_of(a, conn), node) {
		if (xos_addr_eq(&g->conn.client, &conn->client) &&
		    xos_addr_eq(&g->conn.server, &conn->server)) {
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
	cds_list_add(&g->node, bucket_of(app->all, conn));
}

/* The program has @died, or else this agent ends and the program keeps its connections. */
void guards_end(struct app *app, bool died)
{
	struct apps *a = app->all;
	struct guard *g, *next;

	for (int i = 0; i < APPS_BUCKETS; i++) {
		cds_list_for_each_entry_safe(g, next, &a->guarded[i], node) {
			if (g->app != app)
				continue;
			if (died && !repair_sending(g->fd))
				dserver_uncopy(a->core, &g->conn);
			else if (died && dserver_abandon(a->core, &g->conn))
				repair_discard(g->fd);
			guard_free(g);
		}
	}
}
