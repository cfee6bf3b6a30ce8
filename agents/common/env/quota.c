// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/env/quota.h>

#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/base/rate.h>

/**
 * struct quota_user - somebody with connections, or who has lately had some
 * @node: in struct quota_users
 * @connections: how many
 * @requests_ns: of requests, see rate_take()
 * @bytes_ns: the same of bytes
 * @name: name
 */
struct quota_user {
	struct cds_list_head node;
	uint32_t connections;
	uint64_t requests_ns;
	uint64_t bytes_ns;
	char name[QUOTA_NAME_MAX];
};

void quota_init(struct quota_users *users, struct env *env, const struct quota *quota,
		struct ratelimit *limit, uint64_t *refused)
{
	*users = (struct quota_users){
		.env = env, .quota = *quota, .limit = limit, .refused = refused
	};
	CDS_INIT_LIST_HEAD(&users->list);
}

/* What somebody took is remembered as long as it is ahead, or it would come back for more. */
static void forget(struct quota_users *users, uint64_t now_ns)
{
	struct quota_user *u, *next;

	cds_list_for_each_entry_safe(u, next, &users->list, node) {
		if (u->connections || u->requests_ns > now_ns || u->bytes_ns > now_ns)
			continue;
		cds_list_del(&u->node);
		free(u);
	}
}

void quota_exit(struct quota_users *users)
{
	if (users->env)
		forget(users, UINT64_MAX);
}

static struct quota_user *find(const struct quota_users *users, const char *name)
{
	struct quota_user *u;

	cds_list_for_each_entry(u, &users->list, node) {
		if (!strcmp(u->name, name))
			return u;
	}
	return NULL;
}

struct quota_user *quota_get(struct quota_users *users, const char *name)
{
	struct quota_user *u = find(users, name);
	size_t len = strlen(name);

	if (u && users->quota.connections && u->connections >= users->quota.connections) {
		(*users->refused)++;
		ratelimit_refused(users->limit, users->env, name,
				  "it has as many connections as its quota allows");
		return NULL;
	}
	if (!u) {
		xassert(len < sizeof(u->name));
		u = calloc(1, sizeof(*u));
		if (!u)
			return NULL;
		memcpy(u->name, name, len);
		cds_list_add(&u->node, &users->list);
	}
	u->connections++;
	return u;
}

void quota_put(struct quota_users *users, struct quota_user *user)
{
	if (user && !--user->connections)
		forget(users, env_now(users->env));
}

uint64_t quota_wait_ns(const struct quota_users *users, const struct quota_user *user)
{
	if (!user)
		return 0;
	return rate_wait_ns(user->requests_ns > user->bytes_ns ? user->requests_ns : user->bytes_ns,
			    env_now(users->env));
}

void quota_spend(const struct quota_users *users, struct quota_user *user, uint32_t requests,
		 size_t bytes)
{
	uint64_t now_ns;

	if (!user)
		return;
	now_ns = env_now(users->env);
	rate_take(&user->requests_ns, now_ns, requests, users->quota.requests);
	rate_take(&user->bytes_ns, now_ns, bytes, users->quota.bytes);
}
