// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests about the ring: status, ring show, lookup, monitor. */
#include "requests_impl.h"

#include <errno.h>
#include <stdio.h>

#include <grid/roster/tolerance.h>
#include <overlay/ring/members/members.h>
#include <overlay/ring/placement/placement.h>
#include <overlay/ring/space/classes.h>
#include <overlay/ring/takeover/adopt.h>
#include <grid/machines/departure.h>

/* Walks that requests leave to the node's own tasks, and how often a waiting request tries. */
#define WALKS_RESERVED 3
#define WALK_RETRY_NS  (20 * ENV_MS)

static const char *const state_names[] = {
	[RING_IDLE] = "starting",   [RING_SEEKING] = "seeking", [RING_COPYING] = "joining",
	[RING_PENDING] = "joining", [RING_OWNER] = "serving",	[RING_FAILED] = "failed",
	[RING_LEFT] = "left",
};

/**
 * struct walk_request - a request that walks the ring
 * @req: request
 * @walk: the walk
 * @retry: starts it
 */
struct walk_request {
	struct request req;
	struct ring_walk walk;
	struct env_timer retry;
};

bool requests_walk_waits(const struct requests *all, struct env_timer *retry)
{
	if (members_walks_free(node_ring(all->node)) > WALKS_RESERVED + all->roster->pausing)
		return false;
	env_timer_set(env_uv_env(all->env), retry, WALK_RETRY_NS);
	return true;
}

static void cancel_walk(struct request *req)
{
	struct walk_request *w = (struct walk_request *)req;

	env_timer_cancel(env_uv_env(req->all->env), &w->retry);
	if (w->walk.state)
		node_walk_cancel(req->all->node, &w->walk);
}

static void walk_try(void *ctx)
{
	struct walk_request *w = ctx;
	int err = control_client_open(w->req.client) ? 0 : -ECONNRESET;

	if (!err && !requests_walk_waits(w->req.all, &w->retry))
		err = node_walk(w->req.all->node, &w->walk);
	if (err)
		request_end(&w->req, err, NULL);
}

static void walk_start(struct requests *all, struct control_client *client, uint32_t seq,
		       void (*member)(struct ring_walk *walk, const struct ring_member *m),
		       void (*done)(struct ring_walk *walk))
{
	struct walk_request *w = request_start(all, client, seq, sizeof(*w), cancel_walk);

	if (!w)
		return;
	w->walk = (struct ring_walk){ .member = member, .done = done, .ctx = w };
	w->retry = (struct env_timer){ .fire = walk_try, .ctx = w };
	walk_try(w);
}

/* A walk tells who is up; a node that has not joined yet has nobody to walk to. */
void requests_status(const struct requests *all, const struct ring_walk *walk,
		     struct wire_ctl_status_item *out)
{
	const struct cert_who *who = secure_who(all->secure);
	struct class_space space;
	struct ring_view view;
	uint64_t now = env_now(env_uv_env(all->env));
	const char *state;
	uint32_t known, up = walk->count ? walk->count : 1;

	node_view(all->node, &view);
	known = all->roster->n - roster_count(all->roster, PRESENCE_RETIRED);
	state = state_names[view.state];
	if (view.state == RING_OWNER && !view.complete)
		state = "waiting for machines";
	else if (view.state == RING_OWNER && !node_leased(all->node))
		state = "waiting for a lease";
	else if (view.state == RING_LEFT && all->config->client)
		state = "client";
	if (view.leaving)
		state = "leaving";
	if (view.state != RING_OWNER && view.state != RING_FAILED &&
	    placement_target(node_ring(all->node)) != PLAN_NO_CLASS)
		state = "changing class";
	if (store_disk_full(all->store))
		state = view.state == RING_OWNER ? "read-only, the disk is full" :
						   "waiting, the disk is full";
	*out = (struct wire_ctl_status_item){ .program = bytes_str("xosd"),
					      .version = bytes_str(XOS_VERSION),
					      .grid = bytes_str(all->config->grid),
					      .id = *node_id(all->node),
					      .addr = env_uv_self(all->env)->addr,
					      .machine = bytes_str(all->config->machine),
					      .state = bytes_str(state),
					      .replicas = view.replicas,
					      .class = view.arc.class,
					      .uptime_ms = (now - all->started_ns) / ENV_MS,
					      .nodes_known = known > up ? known : up,
					      .nodes_up = up,
					      .items = node_items(all->node),
					      .kernel_lookup = all->kernel->sock != NULL,
					      .insecure = !who,
					      .credentials_until = who ? (uint64_t)who->not_after :
									 0,
					      .has_credentials_until = who };
	if (!view.replicas)
		return;
	space = class_space_get(node_ring(all->node));
	out->has_survives = out->has_planned = true;
	out->survives = tolerance_now(all->roster->members, all->roster->n, view.replicas);
	out->planned = tolerance_planned(all->roster->members, all->roster->n, view.replicas,
					 class_space_needed(&space));
}

struct wire_ctl_ring_node requests_ring_node(const struct requests *all,
					     const struct ring_member *m,
					     const struct roster_member *listed)
{
	const struct ring_member *names = listed ? &listed->ring : m;
	bool joining = listed && listed->state == PRESENCE_JOINING;
	bool suspect = joining || (listed && listed->state == PRESENCE_SUSPECT);

	if (m->reachable)
		names = m;
	return (struct wire_ctl_ring_node){ .id = m->id,
					    .addr = m->addr,
					    .machine = bytes_str(names->machine),
					    .rack = bytes_str(names->rack),
					    .site = bytes_str(names->site),
					    .has_site = true,
					    .class = m->arc.class,
					    .level = m->reachable ? 0 :
						     suspect	  ? 1 :
								    2,
					    .self = xos_id_eq(&m->id, node_id(all->node)),
					    .start = ring_key_bytes(&m->arc.start),
					    .has_start = m->arc.start.len,
					    .end = ring_key_bytes(&m->arc.end),
					    .has_end = m->reachable && !m->arc.open,
					    .epoch = m->arc.epoch,
					    .items = m->items,
					    .requests = m->requests,
					    .has_requests = m->reachable,
					    .size = m->size,
					    .has_size = m->reachable,
					    .no_lease = m->reachable && !m->leased,
					    .claiming = m->reachable && m->claiming,
					    .behind = m->reachable && m->behind,
					    .missing = listed ? listed->missing_s : 0,
					    .has_missing = !m->reachable && listed &&
							   listed->missing_s,
					    .joining = joining && !m->reachable,
					    .detail = m->detail,
					    .has_detail = m->detail.len,
					    .capacity = m->disk.capacity,
					    .has_capacity = m->disk.capacity,
					    .used = m->disk.used,
					    .has_used = m->disk.capacity,
					    .current = m->current_s,
					    .has_current = m->current_s };
}

/* The memory of a node's description for a mapped account. */
struct redacted_node {
	char start[sizeof("hidden-4294967295")];
	char end[sizeof("hidden-4294967295")];
	uint8_t detail[ROSTER_DETAIL_MAX];
};

/* A range boundary is the beginning of some user's key. Its rank still shows which ranges overlap. */
static struct bytes boundary_redact(const struct roster *r, struct bytes key, char *text,
				    size_t size)
{
	uint32_t rank = 0;

	if (!key.len)
		return key;
	for (uint32_t i = 0; i < r->n; i++) {
		const struct ring_arc *arc = &r->members[i]->ring.arc;

		rank += bytes_cmp(ring_key_bytes(&arc->start), key) < 0;
		rank += bytes_cmp(ring_key_bytes(&arc->end), key) < 0;
	}
	snprintf(text, size, "hidden-%06u", rank);
	return bytes_str(text);
}

static void node_redact(const struct roster *r, struct wire_ctl_ring_node *node,
			struct redacted_node *mem)
{
	node->start = boundary_redact(r, node->start, mem->start, sizeof(mem->start));
	node->end = boundary_redact(r, node->end, mem->end, sizeof(mem->end));
	node->detail = roster_detail_redact(node->detail, mem->detail);
	node->has_detail = node->detail.len;
}

void request_say_node(struct request *req, const struct ring_member *m,
		      const struct roster_member *listed)
{
	struct wire_ctl_ring_node node = requests_ring_node(req->all, m, listed);
	struct buf b = control_room();
	struct redacted_node redacted;

	node.seq = req->seq;
	if (control_client_mapped(req->client))
		node_redact(req->all->roster, &node, &redacted);
	if (!wire_ctl_ring_node_encode(&node, &b))
		control_send(req->client, buf_bytes(&b));
}

static void member_shown(struct ring_walk *walk, const struct ring_member *m)
{
	struct walk_request *w = walk->ctx;

	request_say_node(&w->req, m, m->reachable ? NULL : roster_find(w->req.all->roster, &m->id));
}

const char *request_walk_text(int status)
{
	return status == -EHOSTUNREACH ?
		       "this node cannot reach all other nodes of its grid; see \"xosctl status\"" :
		       NULL;
}

static void ring_shown(struct ring_walk *walk)
{
	struct walk_request *w = walk->ctx;

	if (!walk->status)
		REQUEST_SAY(&w->req, ctl_ring_summary, .nodes = walk->count,
			    .replicas = walk->replicas, .complete = walk->complete);
	request_end(&w->req, walk->status, request_walk_text(walk->status));
}

void handle_ring_show(struct requests *all, struct control_client *client,
		      const struct wire_ctl_ring_show *m)
{
	if (m->all)
		request_members(all, client, m->seq);
	else
		walk_start(all, client, m->seq, member_shown, ring_shown);
}

/* A lookup, by this node itself or by asking another over the network. */
struct lookup_request {
	struct request req;
	struct lookup_ask ask;
	struct dht_lookup own;
	uint8_t key[RING_KEY_MAX];
};

static void cancel_lookup(struct request *req)
{
	struct lookup_request *l = (struct lookup_request *)req;

	if (l->own.state)
		node_lookup_cancel(req->all->node, &l->own);
	if (l->ask.service)
		lookup_ask_cancel(&l->ask);
}

static void asked(struct lookup_ask *ask)
{
	struct lookup_request *l = ask->ctx;

	for (uint32_t i = 0; i < ask->owners_n; i++)
		REQUEST_SAY(&l->req, ctl_lookup_owner, .class = ask->owners[i].class,
			    .id = ask->owners[i].id, .addr = ask->owners[i].addr,
			    .epoch = ask->epoch);
	request_end(&l->req, ask->status, ask->status ? "the node does not respond" : NULL);
}

static void looked_up(struct dht_lookup *own)
{
	struct lookup_request *l = own->ctx;
	uint64_t epoch = 0;

	for (uint32_t i = 0; i < own->n; i++) {
		if (!own->owners[i].status && own->owners[i].arc.epoch > epoch)
			epoch = own->owners[i].arc.epoch;
	}
	for (uint32_t i = 0; i < own->n; i++) {
		if (!own->owners[i].status)
			REQUEST_SAY(&l->req, ctl_lookup_owner, .class = own->owners[i].class,
				    .id = own->owners[i].id, .addr = own->owners[i].addr,
				    .epoch = epoch);
	}
	request_end(&l->req, own->status, NULL);
}

void handle_lookup(struct requests *all, struct control_client *client,
		   const struct wire_ctl_lookup *m)
{
	struct lookup_request *l;
	int err;

	l = request_start(all, client, m->seq, sizeof(*l), cancel_lookup);
	if (!l)
		return;
	memcpy(l->key, m->key.data, m->key.len);
	if (m->has_via) {
		l->ask = (struct lookup_ask){
			.done = asked, .ctx = l, .via = m->via, .key = bytes_of(l->key, m->key.len)
		};
		err = lookup_ask(all->lookup, &l->ask);
	} else {
		l->own.done = looked_up;
		l->own.ctx = l;
		l->own.key = bytes_of(l->key, m->key.len);
		err = node_lookup(all->node, &l->own);
	}
	if (err)
		request_end(&l->req, err, NULL);
}

void handle_ring_leave(struct requests *all, struct control_client *client,
		       const struct wire_ctl_ring_leave *m)
{
	struct ring_view view;
	struct request *req;
	int err;

	/* The client repeats the request to see the progress, which is not worth an audit line. */
	node_view(all->node, &view);
	if (!((view.leaving || view.state == RING_LEFT) && control_client_admin(client)) &&
	    !request_admin(all, client, m->seq, "ring-leave"))
		return;
	req = request_start(all, client, m->seq, sizeof(*req), NULL);
	if (!req)
		return;
	err = departure_leave(all->departure);
	node_view(all->node, &view);
	if (!err)
		REQUEST_SAY(req, ctl_ring_leaving, .items = node_items(all->node),
			    .sent = view.sent, .left = departure_complete(all->departure));
	request_end(req, err, err ? all->departure->text : NULL);
}

void handle_ring_adopt(struct requests *all, struct control_client *client,
		       const struct wire_ctl_ring_adopt *m)
{
	const struct wire_ring_arc keys = {
		.class = m->class, .start = m->start, .end = m->end, .has_end = m->has_end
	};

	ring_adopt_request(node_ring(all->node), &(struct env_peer){ m->id, m->addr }, &keys);
	control_done(client, m->seq, 0, NULL);
}

void handle_leave_cancel(struct requests *all, struct control_client *client, struct bytes msg)
{
	uint32_t seq = control_number(msg);
	int err;

	if (!request_admin(all, client, seq, "ring-leave-cancel"))
		return;
	err = departure_cancel(all->departure);
	control_done(client, seq, err, "%s", err ? all->departure->text : "");
}
