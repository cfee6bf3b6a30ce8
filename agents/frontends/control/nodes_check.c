// SPDX-License-Identifier: GPL-2.0-or-later
#include "nodes_check.h"

#include <errno.h>

#include <common/base/assert.h>

#define POLL_NS (5 * ENV_MS)

static void check(void *ctx)
{
	struct nodes_check *c = ctx;
	struct requests *all = c->req->all;
	int err = directory_may_read(all->directory, bytes_str(DIR_NODES), bytes_str(c->user),
				     c->since_ns);

	if (!err)
		c->allowed(c->req);
	else if (err == -EAGAIN)
		env_timer_set(env_uv_env(all->env), &c->timer, POLL_NS);
	else if (err == -EACCES)
		request_end(
			c->req, err,
			"'where' reads the namespace nodes, which does not list this user as a reader or writer (xosctl dir namespace)");
	else
		request_end(
			c->req, err,
			"the readers of the namespace nodes are unknown, because the key store does not respond; try again, or see 'xosctl status'");
}

void nodes_check_start(struct nodes_check *c, struct request *req, struct bytes user,
		       void (*allowed)(struct request *req))
{
	if (!user.len) {
		allowed(req);
		return;
	}
	*c = (struct nodes_check){ .req = req,
				   .allowed = allowed,
				   .since_ns = env_now(env_uv_env(req->all->env)),
				   .timer = { .fire = check, .ctx = c } };
	xassert(user.len < sizeof(c->user));
	memcpy(c->user, user.data, user.len);
	check(c);
}

void nodes_check_query(struct nodes_check *c, struct request *req, struct bytes text,
		       struct bytes user, void (*allowed)(struct request *req))
{
	struct query_error why;
	struct query q;

	/* A text that does not parse reads nothing; the caller reports the error. */
	if (!user.len || query_parse(text, &q, &why) || !q.dynamic)
		allowed(req);
	else
		nodes_check_start(c, req, user, allowed);
}

void nodes_check_stop(struct nodes_check *c)
{
	if (c->req)
		env_timer_cancel(env_uv_env(c->req->all->env), &c->timer);
}
