/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A query with "where" makes each machine evaluate its records in the namespace "nodes". The
 * machines do not know the user, so the node that starts the query checks the readers.
 */
#ifndef _XOS_CONTROL_NODES_CHECK_H
#define _XOS_CONTROL_NODES_CHECK_H

#include "requests_impl.h"

/**
 * struct nodes_check - in memory of the request
 * @req: the request
 * @allowed: continues it
 * @user: whose permission is checked; empty for an administrator
 * @since_ns: when the check began
 * @timer: repeats it while the namespaces are being read
 */
struct nodes_check {
	struct request *req;
	void (*allowed)(struct request *req);
	char user[DIR_USER_MAX + 1];
	uint64_t since_ns;
	struct env_timer timer;
};

/* Call @allowed, perhaps at once, if @user may read the namespace. Otherwise end the request. */
void nodes_check_start(struct nodes_check *c, struct request *req, struct bytes user,
		       void (*allowed)(struct request *req));

/* The same, but the query @text needs no permission unless it has a "where". */
void nodes_check_query(struct nodes_check *c, struct request *req, struct bytes text,
		       struct bytes user, void (*allowed)(struct request *req));

/* Harmless if it is not running. */
void nodes_check_stop(struct nodes_check *c);

#endif
