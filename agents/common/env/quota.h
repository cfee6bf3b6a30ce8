/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What one user may take of a service: connections, and requests and bytes a second. Who
 * has had its share waits; the others do not notice. Time and log come from env.h.
 */
#ifndef _XOS_ENV_QUOTA_H
#define _XOS_ENV_QUOTA_H

#include <stddef.h>
#include <stdint.h>

#include <common/base/list.h>
#include <common/env/env.h>
#include <common/env/ratelimit.h>

/* Longest name of a user, terminator included. */
#define QUOTA_NAME_MAX 64

/**
 * struct quota - what each user may take; 0: no limit. The role admin has none
 * @connections: at once; one more is refused
 * @requests: a second; who wants more waits
 * @bytes: of requests and replies a second; who wants more waits
 */
struct quota {
	uint32_t connections;
	uint64_t requests;
	uint64_t bytes;
};

/**
 * struct quota_users - users of a service
 * @env: clock and log
 * @quota: what each may take
 * @limit: for lines about connections that are refused
 * @refused: counts them
 * @list: of struct quota_user
 */
struct quota_users {
	struct env *env;
	struct quota quota;
	struct ratelimit *limit;
	uint64_t *refused;
	struct cds_list_head list;
};

struct quota_user;

/**
 * quota_init() - nobody has taken anything
 * @users: result
 * @env: clock and log
 * @quota: copied
 * @limit: for lines about connections that are refused
 * @refused: counts them
 */
void quota_init(struct quota_users *users, struct env *env, const struct quota *quota,
		struct ratelimit *limit, uint64_t *refused);

/**
 * quota_exit() - forget all users
 * @users: nobody has a connection; harmless when it is zeroed
 */
void quota_exit(struct quota_users *users);

/**
 * quota_get() - a user has one connection more
 * @users: users
 * @name: of the user, shorter than QUOTA_NAME_MAX
 *
 * Return: the user, until quota_put(); NULL when its quota allows no more, which is counted and
 * logged, or without memory.
 */
struct quota_user *quota_get(struct quota_users *users, const char *name);

/**
 * quota_put() - a connection has ended
 * @users: users
 * @user: whose; NULL is ignored
 */
void quota_put(struct quota_users *users, struct quota_user *user);

/**
 * quota_wait_ns() - how long until a user may begin something
 * @users: users
 * @user: user; NULL: somebody without quota
 *
 * Return: nanoseconds, 0: now.
 */
uint64_t quota_wait_ns(const struct quota_users *users, const struct quota_user *user);

/**
 * quota_spend() - a user has taken something
 * @users: users
 * @user: user; NULL is ignored
 * @requests: requests
 * @bytes: bytes
 */
void quota_spend(const struct quota_users *users, struct quota_user *user, uint32_t requests,
		 size_t bytes);

#endif
