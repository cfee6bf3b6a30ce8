/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The grid's users in an agent (&agent.users). Passes the revocations and certificates in the
 * desired state to the guard, and notifies the servers whose clients have no certificate.
 */
#ifndef _XOS_USERS_H
#define _XOS_USERS_H

#include <grid/desired/desired.h>
#include <grid/users/entries.h>

struct agent;
struct users;

/* With this file in its data directory, a vnoded without an xosd lets every client call its services. */
#define USERS_OPEN_CALLS "open-calls"

/* After the agent's guard was created. Return: NULL without memory. */
struct users *users_create(struct agent *a);
/* Before the event loop is destroyed. NULL is ignored. */
void users_destroy(struct users *u);

/* Valid until the caller returns to the event loop. */
struct user_view users_view(const struct users *u);

/* As desired_watch(), but also for revocations that come from peers. Ends with desired_unwatch(). */
void users_watch(struct users *u, struct desired_watch *w);

/* Was a user of this name deleted? For acl_deleted_set(); @users is a struct users. */
bool users_deleted(void *users, const char *name);

/* For &acl_config.insecure. */
bool users_insecure(const struct users *u);

/*
 * An agent that would miss a withdrawal honours no permission for a virtual node that is not public.
 * Return: whether that is so for @vnode now.
 */
bool users_outdated(const struct users *u, struct bytes vnode);

/* Is a name that has the permission for @vnode refused for that reason? */
bool users_locked_out(const struct users *u, struct bytes vnode);

#define USERS_OUTDATED_TEXT \
	"this machine's xosd is down or cut off from the grid, so its permissions may be outdated"

/* May @user, who is no administrator, call this virtual node? @users is a struct users. */
bool users_may_call(void *users, const char *user, struct bytes vnode);

/* For &control_config.accounts. */
struct control_accounts *users_accounts(struct users *u);

#endif
