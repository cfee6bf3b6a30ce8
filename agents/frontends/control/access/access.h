/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks the requests of mapped Unix accounts, and caches the rules for them and the HTTP API. */
#ifndef _XOS_CONTROL_ACCESS_H
#define _XOS_CONTROL_ACCESS_H

#include <grid/users/users.h>
#include <common/env/ratelimit.h>
#include <frontends/control/requests.h>
#include <kv/acl/acl.h>

/**
 * struct access - &requests.access
 * @acl: the rules
 * @ready: set by the HTTP API: as &acl_config.ready
 * @ctx: its argument
 * @requests: private, as are the remaining fields
 * @memory: of @acl
 * @watch: for changes of users
 * @waiting: requests that wait for the rules, at most one of each client
 * @refusals: limits the audit lines
 */
struct access {
	struct acl *acl;
	void (*ready)(void *ctx);
	void *ctx;
	struct requests *requests;
	void *memory;
	struct desired_watch watch;
	struct cds_list_head waiting;
	struct ratelimit refusals;
};

/* Return: 0 or -ENOMEM. */
int access_init(struct access *a, struct requests *requests, struct users *users);
/* After the control socket was closed. Harmless for a zeroed @a. */
void access_exit(struct access *a);

/* See &dispatch_table.check_user. */
void access_request(void *requests, struct control_client *client, uint16_t type, struct bytes msg);

#endif
