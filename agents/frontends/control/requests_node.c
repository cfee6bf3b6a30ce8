// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests that the roster answers: status, node show and node remove. */
#include "requests_impl.h"

#include <errno.h>
#include <frontends/control/status_space.h>
#include <grid/roster/level.h>
#include <stdio.h>

struct roster_request {
	struct request req;
	struct roster_walk walk;
	struct env_timer retry;
	char name[WIRE_CTL_NAME_MAX + 1];
};

static void cancel(struct request *req)
{
	struct roster_request *r = (struct roster_request *)req;

	env_timer_cancel(env_uv_env(req->all->env), &r->retry);
	roster_walk_cancel(&r->walk);
}

static void walk_try(void *ctx)
{
	struct roster_request *r = ctx;
	/* A removal is completed without its client. */
	int err = *r->name || control_client_open(r->req.client) ? 0 : -ECONNRESET;

	if (!err && !requests_walk_waits(r->req.all, &r->retry))
		err = roster_walk_start(r->req.all->roster, &r->walk);
	if (err)
		request_end(&r->req, err, NULL);
}

static void walk_then(struct roster_request *r, void (*done)(struct roster_walk *walk))
{
	r->walk.done = done;
	r->walk.ctx = r;
	r->retry = (struct env_timer){ .fire = walk_try, .ctx = r };
	walk_try(r);
}

static void status_walked(struct roster_walk *walk)
{
	struct roster_request *r = walk->ctx;
	struct wire_ctl_level_holder holders[LEVEL_HOLDERS_MAX];
	struct wire_ctl_status_item m;
	struct buf b = control_room();

	requests_status(r->req.all, &walk->ring, &m);
	roster_level_status(r->req.all->roster, holders, &m);
	status_space(node_ring(r->req.all->node), &m);
	m.seq = r->req.seq;
	if (!wire_ctl_status_item_encode(&m, &b))
		control_send(r->req.client, buf_bytes(&b));
	request_end(&r->req, 0, NULL);
}

void handle_status(struct requests *all, struct control_client *client,
		   const struct wire_ctl_status *m)
{
	struct roster_request *r;

	r = request_start(all, client, m->seq, sizeof(*r), cancel);
	if (!r)
		return;
	r->walk.steady = true;
	walk_then(r, status_walked);
}

static void members_walked(struct roster_walk *walk)
{
	struct roster_request *r = walk->ctx;
	const struct roster *roster = r->req.all->roster;

	for (uint32_t i = 0; i < roster->n; i++) {
		if (roster->members[i]->state != PRESENCE_RETIRED)
			request_say_node(&r->req, &roster->members[i]->ring, roster->members[i]);
	}
	if (roster->n)
		request_end(&r->req, 0, NULL);
	else
		request_end(&r->req, walk->ring.status, request_walk_text(walk->ring.status));
}

void request_members(struct requests *all, struct control_client *client, uint32_t seq)
{
	struct roster_request *r = request_start(all, client, seq, sizeof(*r), cancel);

	if (!r)
		return;
	r->walk.services = true;
	walk_then(r, members_walked);
}

static void removal_spread(struct roster_walk *walk)
{
	struct roster_request *r = walk->ctx;

	request_end(&r->req, 0, NULL);
}

static void removal_checked(struct roster_walk *walk)
{
	struct roster_request *r = walk->ctx;
	int err = roster_remove(r->req.all->roster, r->name);

	if (!err)
		walk_then(r, removal_spread);
	else if (err == -EBUSY)
		request_end(&r->req, err, "that node is running; use \"xosctl node retire\"");
	else if (err == -ENOTUNIQ)
		request_end(&r->req, err,
			    "several nodes match; give the identity from \"xosctl node show\"");
	else
		request_end(&r->req, err, "the grid has no such node; see \"xosctl node show\"");
}

void handle_node_remove(struct requests *all, struct control_client *client,
			const struct wire_ctl_node_remove *m)
{
	struct roster_request *r;

	r = request_start(all, client, m->seq, sizeof(*r), cancel);
	if (!r)
		return;
	if (m->node.len)
		memcpy(r->name, m->node.data, m->node.len);
	walk_then(r, removal_checked);
}
