// SPDX-License-Identifier: GPL-2.0-or-later
#include "rights.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/list.h>
#include <common/daemon/ask.h>
#include <common/daemon/control_accounts.h>
#include <common/env/ratelimit.h>
#include <common/wire/generated/control.h>

/**
 * struct waiting - a request that waits
 * @node: in struct rights; the first one is being asked about
 * @client: who asks
 * @type: message type
 * @msg_len: bytes of @msg
 * @msg: message
 */
struct waiting {
	struct cds_list_head node;
	struct control_client *client;
	uint16_t type;
	size_t msg_len;
	uint8_t msg[];
};

/**
 * struct rights - requests between a control socket and their handler
 * @config: from rights_create()
 * @ask: question to xosd
 * @waiting: requests, the oldest first
 * @count: how many
 * @refusals: limits the log lines about mapped accounts
 */
struct rights {
	struct rights_config config;
	struct ask ask;
	struct cds_list_head waiting;
	uint32_t count;
	struct ratelimit refusals;
};

static struct waiting *first(struct rights *r)
{
	return cds_list_first_entry(&r->waiting, struct waiting, node);
}

static void forget(struct rights *r, struct waiting *w)
{
	cds_list_del(&w->node);
	r->count--;
	control_client_put(w->client);
	free(w);
}

static void need_of(struct rights *r, const struct waiting *w, struct rights_need *need)
{
	xassert(r->config.need(w->type, bytes_of(w->msg, w->msg_len), need));
}

static void refuse(struct rights *r, struct waiting *w, int err, struct bytes text)
{
	struct rights_need need;
	char what[64];

	need_of(r, w, &need);
	snprintf(what, sizeof(what), "right to %s", need.right);
	control_audit(env_uv_env(r->config.env), w->client, what, need.object, false);
	if (err == -EPERM)
		control_done(w->client, need.seq, err, "%.*s", (int)text.len,
			     text.len ? (const char *)text.data : "");
	else
		control_done(w->client, need.seq, err,
			     "cannot check the permission with this machine's xosd: %.*s",
			     (int)text.len, text.len ? (const char *)text.data : "");
}

/* Ask about the first one. */
static int ask_next(struct rights *r)
{
	struct waiting *w = first(r);
	struct wire_ctl_may m = { .seq = 1 };
	uint8_t room[512];
	struct buf b = buf_of(room, sizeof(room));
	struct rights_need need;
	pid_t pid;

	need_of(r, w, &need);
	m.right = bytes_str(need.right);
	m.object = need.object;
	control_client_who(w->client, &m.user, &pid);
	xassert(!wire_ctl_may_encode(&m, &b));
	return ask_begin(&r->ask, r->config.run_dir, buf_bytes(&b));
}

/* Go on with the oldest request for which xosd can be asked. */
static void go_on(struct rights *r)
{
	while (!cds_list_empty(&r->waiting)) {
		int err = ask_next(r);

		if (!err)
			return;
		refuse(r, first(r), err, bytes_str(strerror(-err)));
		forget(r, first(r));
	}
}

static void answered(void *ctx, int err, struct bytes text)
{
	struct rights *r = ctx;
	struct waiting *w = first(r);

	if (err)
		refuse(r, w, err, text);
	else if (control_client_open(w->client))
		r->config.handle(r->config.ctx, w->client, w->type, bytes_of(w->msg, w->msg_len),
				 -1);
	forget(r, w);
	go_on(r);
}

static bool refuse_mapped(struct rights *r, struct control_client *client, uint16_t type,
			  struct bytes msg)
{
	const struct control_accounts *accounts = control_client_mapped(client);
	const char *user = control_client_user(client)->name;
	char text[CONTROL_TEXT_MAX];

	if (!accounts || accounts->permits(accounts->ctx, user, type, msg))
		return false;
	snprintf(text, sizeof(text),
		 "user %s may only call the virtual nodes that 'xosctl user show' lists for it",
		 user);
	ratelimit_refused(&r->refusals, env_uv_env(r->config.env), "audit: request", text);
	control_done(client, control_number(msg), -EACCES, "%s", text);
	return true;
}

void rights_request(void *ctx, struct control_client *client, uint16_t type, struct bytes msg,
		    int fd)
{
	struct rights_need need;
	struct rights *r = ctx;
	struct waiting *w;

	if (refuse_mapped(r, client, type, msg)) {
		if (fd >= 0)
			close(fd);
		return;
	}
	if (control_client_admin(client) || !r->config.need(type, msg, &need)) {
		r->config.handle(r->config.ctx, client, type, msg, fd);
		return;
	}
	if (fd >= 0)
		close(fd);
	w = r->count < RIGHTS_WAITING_MAX ? malloc(sizeof(*w) + msg.len) : NULL;
	if (!w) {
		control_done(client, need.seq, -ENOBUFS,
			     "too many permission checks are waiting for xosd; try again");
		return;
	}
	w->client = control_client_get(client);
	w->type = type;
	w->msg_len = msg.len;
	memcpy(w->msg, msg.data, msg.len);
	cds_list_add_tail(&w->node, &r->waiting);
	if (!r->count++)
		go_on(r);
}

struct rights *rights_create(const struct rights_config *config)
{
	struct rights *r = calloc(1, sizeof(*r));

	if (!r)
		return NULL;
	r->config = *config;
	r->ask.env = config->env;
	r->ask.done = answered;
	r->ask.ctx = r;
	CDS_INIT_LIST_HEAD(&r->waiting);
	return r;
}

void rights_destroy(struct rights *r)
{
	if (!r)
		return;
	ask_end(&r->ask);
	while (!cds_list_empty(&r->waiting))
		forget(r, first(r));
	free(r);
}
