// SPDX-License-Identifier: GPL-2.0-or-later
#include "dispatch.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/daemon/control_accounts.h>
#include <common/wire/generated/control.h>

/* Requests that wait for xosd; further ones are refused. */
#define WAITING_MAX 64

/* A request of an operator. xosd is checking the first one in &dispatcher.waiting. */
struct waiting {
	struct cds_list_head node;
	struct control_client *client;
	const struct dispatch_row *row;
	struct bytes msg;
	uint8_t data[];
};

const struct dispatch_row *dispatch_find(const struct dispatch_table *table, uint16_t type)
{
	for (const struct dispatch_row *row = table->rows; row->msg; row++) {
		if (row->msg->type == type)
			return row;
	}
	return NULL;
}

bool dispatch_target(const struct dispatch_row *row, struct bytes msg, struct dispatch_target *out)
{
	_Alignas(max_align_t) uint8_t m[DISPATCH_DECODED_MAX];

	if (wire_decode(row->msg, msg, m))
		return false;
	*out = row->target(m);
	return true;
}

void dispatch_unsupported(struct dispatcher *d, struct control_client *client, struct bytes msg)
{
	struct wire_header h;

	if (wire_header_decode(msg, &h))
		h.type = 0;
	control_done(
		client, control_number(msg), -EOPNOTSUPP,
		d->table->ebadmsg ?
			"%s does not know requests of type 0x%04x; it may be older than this client" :
			"%s does not know, or cannot decode, requests of type 0x%04x",
		d->table->agent, h.type);
}

static void refuse_malformed(struct dispatcher *d, struct control_client *client, struct bytes msg)
{
	if (d->table->ebadmsg)
		control_undecoded(client, msg);
	else
		dispatch_unsupported(d, client, msg);
}

void dispatch_run(struct dispatcher *d, struct control_client *client,
		  const struct dispatch_row *row, struct bytes msg)
{
	if (!row->handle(d->ctx, client, msg))
		refuse_malformed(d, client, msg);
}

void dispatch_admit(struct dispatcher *d, struct control_client *client,
		    const struct dispatch_row *row, struct bytes msg)
{
	if (row->queue)
		d->table->enqueue(d->ctx, client, row, msg);
	else
		dispatch_run(d, client, row, msg);
}

static struct waiting *first(struct dispatcher *d)
{
	return cds_list_first_entry(&d->waiting, struct waiting, node);
}

static void waiting_free(struct dispatcher *d, struct waiting *w)
{
	cds_list_del(&w->node);
	d->count--;
	control_client_put(w->client);
	free(w);
}

static void waiting_refuse(struct dispatcher *d, struct waiting *w, int err, struct bytes text)
{
	struct dispatch_target t;
	char what[64];

	xassert(dispatch_target(w->row, w->msg, &t));
	snprintf(what, sizeof(what), "right to %s", d->table->right);
	control_audit(d->env, w->client, what, t.name, false);
	control_done(w->client, control_number(w->msg), err, "%s%.*s",
		     err == -EPERM ? "" : "cannot check the permission with this machine's xosd: ",
		     (int)text.len, text.len ? (const char *)text.data : "");
}

static int query_send(struct dispatcher *d, const struct waiting *w)
{
	struct wire_ctl_may m = { .seq = 1, .right = bytes_str(d->table->right) };
	uint8_t data[512];
	struct buf b = buf_of(data, sizeof(data));
	struct dispatch_target t;
	pid_t pid;

	xassert(dispatch_target(w->row, w->msg, &t));
	m.object = t.name;
	control_client_who(w->client, &m.user, &pid);
	xassert(!wire_ctl_may_encode(&m, &b));
	return ask_begin(&d->ask, d->run_dir, buf_bytes(&b));
}

static void query_next(struct dispatcher *d)
{
	struct waiting *w, *next;

	cds_list_for_each_entry_safe(w, next, &d->waiting, node) {
		int err = query_send(d, w);

		if (!err)
			return;
		waiting_refuse(d, w, err, bytes_str(strerror(-err)));
		waiting_free(d, w);
	}
}

static void query_done(void *ctx, int err, struct bytes text)
{
	struct dispatcher *d = ctx;
	struct waiting *w = first(d);

	if (err)
		waiting_refuse(d, w, err, text);
	else if (control_client_open(w->client))
		dispatch_admit(d, w->client, w->row, w->msg);
	waiting_free(d, w);
	query_next(d);
}

static void check_rule(struct dispatcher *d, struct control_client *client,
		       const struct dispatch_row *row, struct bytes msg)
{
	struct waiting *w = d->count < WAITING_MAX ? malloc(sizeof(*w) + msg.len) : NULL;

	if (!w) {
		control_done(client, control_number(msg), -ENOBUFS,
			     "too many permission checks are waiting for xosd; try again");
		return;
	}
	w->client = control_client_get(client);
	w->row = row;
	w->msg = bytes_of(memcpy(w->data, msg.data, msg.len), msg.len);
	cds_list_add_tail(&w->node, &d->waiting);
	if (!d->count++)
		query_next(d);
}

/* @row is NULL for an unknown message. */
static void check_call(struct dispatcher *d, struct control_client *client,
		       const struct dispatch_row *row, struct bytes msg)
{
	const struct control_accounts *accounts = control_client_mapped(client);
	const char *user = control_client_user(client)->name;
	char text[CONTROL_TEXT_MAX];
	struct dispatch_target t;

	if (row && row->permission == ALLOW_USERS && dispatch_target(row, msg, &t) &&
	    accounts->may_call(accounts->ctx, user, t.name)) {
		dispatch_admit(d, client, row, msg);
		return;
	}
	snprintf(
		text, sizeof(text),
		"user %s may only call the virtual nodes that 'xosctl user show' lists for it, and only while xosd reaches the grid",
		user);
	ratelimit_refused(&d->refusals, d->env, "audit: request", text);
	control_done(client, control_number(msg), -EACCES, "%s", text);
}

static void check_admin(struct dispatcher *d, struct control_client *client,
			const struct dispatch_row *row, struct bytes msg)
{
	if (control_client_admin(client))
		dispatch_admit(d, client, row, msg);
	else
		control_done(client, control_number(msg), -EPERM,
			     "only root and the agent's own user may do this");
}

/* For ALLOW_ADMINS_AUDITED and ALLOW_BY_RULE. */
static void check_target(struct dispatcher *d, struct control_client *client,
			 const struct dispatch_row *row, struct bytes msg)
{
	bool admin = control_client_admin(client);
	struct dispatch_target t;

	if (!dispatch_target(row, msg, &t)) {
		refuse_malformed(d, client, msg);
	} else if (row->permission == ALLOW_ADMINS_AUDITED) {
		control_audit(d->env, client, t.audit ?: row->msg->name, t.name, admin);
		d->denied += !admin;
		check_admin(d, client, row, msg);
	} else if (admin || t.exempt) {
		dispatch_admit(d, client, row, msg);
	} else {
		check_rule(d, client, row, msg);
	}
}

void dispatch_request(void *dispatcher, struct control_client *client, uint16_t type,
		      struct bytes msg, int fd)
{
	struct dispatcher *d = dispatcher;
	const struct dispatch_row *row = dispatch_find(d->table, type);
	bool user = control_client_mapped(client) && !(row && row->permission == ALLOW_ALL);

	if (fd >= 0)
		close(fd);
	if (row && row->permission == ALLOW_ADMINS)
		check_admin(d, client, row, msg);
	else if (user && d->table->check_user)
		d->table->check_user(d->ctx, client, type, msg);
	else if (user)
		check_call(d, client, row, msg);
	else if (!row)
		dispatch_unsupported(d, client, msg);
	else if (row->permission == ALLOW_ADMINS_AUDITED || row->permission == ALLOW_BY_RULE)
		check_target(d, client, row, msg);
	else
		dispatch_admit(d, client, row, msg);
}

void dispatcher_init(struct dispatcher *d, const struct dispatch_table *table, struct env_uv *env,
		     const char *run_dir, void *ctx)
{
	d->table = table;
	d->env = env_uv_env(env);
	d->run_dir = run_dir;
	d->ctx = ctx;
	d->ask.env = env;
	d->ask.done = query_done;
	d->ask.ctx = d;
	CDS_INIT_LIST_HEAD(&d->waiting);
}

void dispatcher_exit(struct dispatcher *d)
{
	struct waiting *w, *next;

	ask_end(&d->ask);
	if (!d->count)
		return;
	cds_list_for_each_entry_safe(w, next, &d->waiting, node)
		waiting_free(d, w);
}
