// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Lets any machine manage any virtual node. The vnoded of the client checks the permission, finds
 * a replica and sends it the request, once. There it runs as the request of a local client. Both
 * sides give up when keepalives stop.
 */
#include <errno.h>
#include <stdlib.h>

#include <common/base/bounds.h>
#include <common/daemon/log.h>
#include <common/wire/generated/control.h>
#include <grid/desired/machines.h>

#include "core/plan.h"
#include "names.h"

#define KEEPALIVE_NS (500 * ENV_MS)
#define SILENCE_NS   (4 * ENV_SEC)
/* How long a replica may take to catch up, and how often it asks for the commit index meanwhile. */
#define CATCH_UP_NS  (20 * ENV_SEC)
#define REREAD_NS    (20 * ENV_MS)

/**
 * struct command - one side of a forwarded request, or one that waits for the local replica
 * @node: in &lifecycle.forwarded or &lifecycle.accepted
 * @d: daemon
 * @client: the real client, or the local one that stands for it
 * @peer: the other side
 * @ticket: 0 until the request is sent
 * @heard_ns: last message from @peer, or the start of the wait
 * @timer: keepalive, expiry, or the next step of the wait
 * @group: of the local replica; its name is unknown while it loads a snapshot
 * @read: ends when the local replica has caught up
 * @reading: @read is in progress
 * @current: it has succeeded
 * @survey: finds a replica
 * @version: of the registry entry on which @survey is based
 * @row: of @request
 * @seq: its number
 * @target: its target
 * @len: of @request
 * @request: not at the receiver
 */
struct command {
	struct cds_list_head node;
	struct vnoded *d;
	struct control_client *client;
	struct xos_addr peer;
	uint64_t ticket;
	uint64_t heard_ns;
	struct env_timer timer;
	uint64_t group;
	struct order_op read;
	bool reading;
	bool current;
	struct survey survey;
	uint64_t version;
	const struct dispatch_row *row;
	uint32_t seq;
	struct dispatch_target target;
	size_t len;
	uint8_t request[] counted_by(len);
};

static struct command *command_find(struct cds_list_head *list, const struct env_peer *from,
				    uint64_t ticket)
{
	struct command *c;

	cds_list_for_each_entry(c, list, node) {
		if (ticket && c->ticket == ticket && xos_addr_eq(&c->peer, &from->addr))
			return c;
	}
	return NULL;
}

static void command_free(struct command *c)
{
	env_timer_cancel(vnoded_env(c->d), &c->timer);
	order_cancel(&c->read);
	survey_stop(&c->survey);
	control_client_put(c->client);
	cds_list_del(&c->node);
	free(c);
}

static bool is_last(struct bytes msg)
{
	struct wire_header h;

	return !wire_header_decode(msg, &h) && h.type == WIRE_CTL_DONE;
}

/* Return: NULL after refusing the request. */
static struct command *command_new(struct vnoded *d, struct control_client *client,
				   const struct dispatch_row *row, struct bytes msg)
{
	struct command *c = lifecycle_full(d, &d->lifecycle->forwarded) ?
				    NULL :
				    calloc(1, sizeof(*c) + msg.len);

	if (!c) {
		control_done(client, control_number(msg), -EBUSY,
			     "too many commands are in progress; try again");
		return NULL;
	}
	c->d = d;
	c->client = control_client_get(client);
	c->row = row;
	c->seq = control_number(msg);
	c->len = msg.len;
	memcpy(c->request, msg.data, msg.len);
	dispatch_target(row, bytes_of(c->request, c->len), &c->target);
	cds_list_add(&c->node, &d->lifecycle->forwarded);
	return c;
}

/* --- at the replica --------------------------------------------------------------------- */

static void read_done(struct order_op *op, enum order_status status, uint64_t index,
		      struct bytes reply)
{
	struct command *c = op->ctx;

	c->reading = false;
	c->current = status == ORDER_OK;
	env_timer_set(vnoded_env(c->d), &c->timer, c->current ? 0 : REREAD_NS);
}

/* A change repeats the settings that it keeps, so an outdated replica would undo earlier ones. */
static void catch_up(void *ctx)
{
	struct command *c = ctx;
	struct replica *r = replica_by_id(c->d, c->group);

	if (!control_client_open(c->client)) {
		command_free(c);
	} else if (r && vnode_diverged(r->core)) {
		/* It applies no entries. */
		control_done(c->client, c->seq, -ENOTRECOVERABLE, "%s", vnode_failure(r->core));
		command_free(c);
	} else if (!r || c->current) {
		dispatch_run(&c->d->dispatcher, c->client, c->row, bytes_of(c->request, c->len));
		command_free(c);
	} else if (vnoded_now(c->d) - c->heard_ns > CATCH_UP_NS) {
		control_done(
			c->client, c->seq, -EHOSTUNREACH,
			"the replica has no leader, or lags behind it; nothing was changed; see 'xosctl vnode show all'");
		command_free(c);
	} else {
		if (!c->reading) {
			c->read = (struct order_op){ .done = read_done, .ctx = c };
			c->reading = order_read(r->group, &c->read) == ORDER_OK;
		}
		env_timer_set(vnoded_env(c->d), &c->timer, REREAD_NS);
	}
}

static void run_here(struct vnoded *d, struct control_client *client,
		     const struct dispatch_row *row, struct bytes msg)
{
	bool waits = row->queue == VCTL_CURRENT_REPLICA || row->queue == VCTL_CURRENT_LEADER;
	struct dispatch_target t;
	struct replica *r = waits && dispatch_target(row, msg, &t) ? replica_by_name(d, t.name) :
								     NULL;
	struct command *c;

	if (!r || r->program) {
		dispatch_run(&d->dispatcher, client, row, msg);
		return;
	}
	c = command_new(d, client, row, msg);
	if (!c)
		return;
	c->group = r->id;
	c->heard_ns = vnoded_now(d);
	c->timer = (struct env_timer){ .fire = catch_up, .ctx = c };
	catch_up(c);
}

/* --- the sender ------------------------------------------------------------------------- */

static void keepalive(void *ctx)
{
	struct command *c = ctx;
	char addr[PLACE_TEXT_MAX];

	if (control_client_open(c->client) && vnoded_now(c->d) - c->heard_ns < SILENCE_NS) {
		VNODED_SEND(c->d, &c->peer, deploy_command, .ticket = c->ticket);
		env_timer_set(vnoded_env(c->d), &c->timer, KEEPALIVE_NS);
		return;
	}
	control_done(
		c->client, c->seq, -ETIMEDOUT,
		"the replica at %s stopped responding, so the outcome is unknown; see 'xosctl vnode show all'",
		desired_place(desired_current(c->d->agent.desired), &c->peer, addr));
	command_free(c);
}

static void send_request(struct command *c, struct xos_addr to)
{
	survey_stop(&c->survey);
	c->peer = to;
	c->ticket = env_random(vnoded_env(c->d)) | 1;
	c->heard_ns = vnoded_now(c->d);
	c->timer = (struct env_timer){ .fire = keepalive, .ctx = c };
	env_timer_set(vnoded_env(c->d), &c->timer, KEEPALIVE_NS);
	VNODED_SEND(c->d, &to, deploy_command, .ticket = c->ticket,
		    .request = bytes_of(c->request, c->len), .has_request = true);
}

static void locate(struct command *c)
{
	struct peer_set peers;
	struct listing l;

	registry_find(c->d, c->target.name, &l);
	c->version = l.version;
	c->survey.query.name = c->target.name;
	place_peers(c->d, c->target.name, &peers);
	survey_start(c->d, &c->survey, peers.v, peers.n);
}

static void delete_unreached(struct command *c, struct listing *l, const struct wire_vctl_delete *m)
{
	bool majority = plan_may_delete(l->n, name_silent_voters(&c->survey, l));

	l->deleted_s = m->purge ? 0 : env_wall(vnoded_env(c->d)) / ENV_SEC;
	if (m->has_group && m->group != l->group)
		control_done(c->client, c->seq, -EIDRM, VNODED_REPLACED);
	else if (!majority && !m->force)
		control_done(c->client, c->seq, -EHOSTUNREACH, NAME_NO_MAJORITY);
	else
		name_release(
			c->d, l, c->client, c->seq,
			"no replica responds, and the grid's store is unavailable; see 'xosctl status'",
			!majority);
}

static void no_replica(struct command *c, struct listing *l)
{
	struct wire_vctl_delete m;

	if (!l->group)
		control_done(c->client, c->seq, -ENOENT, VNODED_NOT_FOUND);
	else if (!wire_vctl_delete_decode(bytes_of(c->request, c->len), &m))
		delete_unreached(c, l, &m);
	else
		control_done(
			c->client, c->seq, -EHOSTUNREACH,
			"no replica of that virtual node responds; start its machines, or restore it from a backup");
}

/* The leader, or else the most recent replica. @group: 0 for any group of that name. */
static const struct survey_peer *best_replica(const struct survey *s, uint64_t group)
{
	const struct survey_peer *best = NULL;

	for (const struct survey_peer *p = s->peers; p < s->peers + s->n; p++) {
		if (!p->status.group || (group && p->status.group != group) ||
		    xos_addr_eq(&p->addr, vnoded_addr(s->d)))
			continue;
		if (p->status.leader)
			return p;
		if (!best || p->status.applied > best->status.applied)
			best = p;
	}
	return best;
}

static void located(void *ctx)
{
	struct command *c = ctx;
	const struct replica *local = replica_by_name(c->d, c->target.name);
	/* After a restore across a partition, another group may have the same name. */
	uint64_t group = local && c->row->queue == VCTL_CURRENT_LEADER ? local->id : 0;
	const struct survey_peer *best = best_replica(&c->survey, group);
	/* An election may be in progress, or the copy of the registry may lag. */
	bool patient = vnoded_now(c->d) - c->survey.retry.since_ns < SURVEY_SILENCE_NS &&
		       (best || registry_in_use(c->d) || !survey_complete(&c->survey));
	struct listing l;

	registry_find(c->d, c->target.name, &l);
	if (!control_client_open(c->client)) {
		command_free(c);
	} else if (best && (best->status.leader || (!patient && !local))) {
		send_request(c, best->addr);
	} else if (l.version != c->version) {
		locate(c);
	} else if (!patient) {
		if (local)
			run_here(c->d, c->client, c->row, bytes_of(c->request, c->len));
		else
			no_replica(c, &l);
		command_free(c);
	}
}

static bool runs_here(struct vnoded *d, enum vctl_route route, const struct dispatch_target *t)
{
	struct replica *r = replica_by_name(d, t->name);
	struct order_member leader;

	if (route == VCTL_AT)
		return false;
	if (!r)
		return place_uncertain(d, t->name);
	return (route != VCTL_LEADER && route != VCTL_CURRENT_LEADER) || r->role == ORDER_LEADER ||
	       !order_leader(r->group, &leader);
}

void forward_request(void *ctx, struct control_client *client, const struct dispatch_row *row,
		     struct bytes msg)
{
	struct dispatch_target t;
	struct vnoded *d = ctx;
	struct command *c;

	if (!dispatch_target(row, msg, &t) || t.here || runs_here(d, row->queue, &t)) {
		run_here(d, client, row, msg);
		return;
	}
	c = command_new(d, client, row, msg);
	if (!c)
		return;
	if (t.audit)
		control_audit(vnoded_env(d), client, t.audit, t.name, true);
	c->survey.poll = located;
	c->survey.ctx = c;
	if (row->queue == VCTL_AT)
		send_request(c, t.at);
	else
		locate(c);
}

static void take_response(struct vnoded *d, const struct env_peer *from,
			  const struct wire_deploy_response *m)
{
	struct command *c = command_find(&d->lifecycle->forwarded, from, m->ticket);

	if (!c)
		return;
	c->heard_ns = vnoded_now(d);
	if (m->message.len && (control_send(c->client, m->message) || is_last(m->message)))
		command_free(c);
}

/* --- the receiver ----------------------------------------------------------------------- */

static void expire(void *ctx)
{
	struct command *c = ctx;

	control_local_close(control_client_get(c->client));
	vctl_closed(c->d, c->client);
	command_free(c);
}

static void respond(void *ctx, struct bytes msg)
{
	struct command *c = ctx;

	VNODED_SEND(c->d, &c->peer, deploy_response, .ticket = c->ticket, .message = msg,
		    .has_message = true);
	if (!is_last(msg))
		return;
	c->ticket = 0;
	env_timer_set(vnoded_env(c->d), &c->timer, 0);
}

static void take_command(struct vnoded *d, const struct env_peer *from,
			 const struct wire_deploy_command *m)
{
	struct command *c = command_find(&d->lifecycle->accepted, from, m->ticket);
	char addr[PLACE_TEXT_MAX];
	const struct dispatch_row *row;
	struct dispatch_target t;
	struct wire_header h;

	if (c) {
		env_timer_set(vnoded_env(d), &c->timer, SILENCE_NS);
		VNODED_SEND(d, &c->peer, deploy_response, .ticket = c->ticket);
		return;
	}
	row = wire_header_decode(m->request, &h) ? NULL : dispatch_find(&vctl_table, h.type);
	if (!row || row->queue == VCTL_HERE || !dispatch_target(row, m->request, &t) || t.here ||
	    lifecycle_full(d, &d->lifecycle->accepted))
		return;
	c = calloc(1, sizeof(*c));
	if (c)
		c->client = control_local_open(d->control, NULL, respond, c);
	if (!c || !c->client) {
		free(c);
		return;
	}
	if (t.audit)
		log_say(ENV_INFO, "audit: %s forwards a request to %s",
			desired_place(desired_current(d->agent.desired), &from->addr, addr),
			t.audit);
	c->d = d;
	c->peer = from->addr;
	c->ticket = m->ticket;
	c->timer = (struct env_timer){ .fire = expire, .ctx = c };
	env_timer_set(vnoded_env(d), &c->timer, SILENCE_NS);
	cds_list_add(&c->node, &d->lifecycle->accepted);
	run_here(d, c->client, row, m->request);
}

const struct xos_addr *forward_origin(struct vnoded *d, const struct control_client *client)
{
	struct command *c;

	cds_list_for_each_entry(c, &d->lifecycle->accepted, node) {
		if (c->client == client)
			return &c->peer;
	}
	return NULL;
}

bool forward_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_deploy_response response;
	struct wire_deploy_command command;

	if (h->type == WIRE_DEPLOY_COMMAND && !wire_deploy_command_body_decode(h, &command))
		take_command(d, from, &command);
	else if (h->type == WIRE_DEPLOY_RESPONSE && !wire_deploy_response_body_decode(h, &response))
		take_response(d, from, &response);
	else
		return false;
	return true;
}

void forwards_end(struct vnoded *d)
{
	struct command *c, *next;

	cds_list_for_each_entry_safe(c, next, &d->lifecycle->forwarded, node)
		command_free(c);
	cds_list_for_each_entry_safe(c, next, &d->lifecycle->accepted, node)
		expire(c);
}
