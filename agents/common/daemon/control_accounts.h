/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How a control socket finds the Unix accounts that are mapped to users of the grid. */
#ifndef _XOS_DAEMON_CONTROL_ACCOUNTS_H
#define _XOS_DAEMON_CONTROL_ACCOUNTS_H

#include <sys/types.h>

#include <common/base/bytes.h>
#include <common/base/user.h>

/* @user is empty if the account is not mapped. */
struct account_mapping {
	char user[USER_NAME_MAX + 1];
	bool revoked;
};

/**
 * struct control_accounts - the mappings, for one socket
 * @find: the mapping of an account
 * @any: is there a mapping that is not revoked?
 * @may_call: may @user call this virtual node?
 * @ctx: their argument
 * @server: the socket, while it exists
 */
struct control_accounts {
	struct account_mapping (*find)(void *ctx, uid_t uid);
	bool (*any)(void *ctx);
	bool (*may_call)(void *ctx, const char *user, struct bytes vnode);
	void *ctx;
	struct control_server *server;
};

/* Update the socket's mode, and disconnect the clients whose mapping has changed. */
void control_accounts_changed(const struct control_accounts *accounts);

#endif
