/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The user on whose behalf a request runs, and who owns what it creates. */
#ifndef _XOS_BASE_USER_H
#define _XOS_BASE_USER_H

#include <stdbool.h>

#define USER_NAME_MAX 63
/* Root and the agent's own user, whose UID differs between machines. */
#define USER_ROOT     "@0"

/**
 * struct xos_user - a user
 * @name: the name in a certificate, "default", or "@UID" for a local user
 * @admin: may change what other users own
 */
struct xos_user {
	char name[USER_NAME_MAX + 1];
	bool admin;
};

static inline bool user_is_local(const struct xos_user *u)
{
	return u->name[0] == '@';
}

#endif
