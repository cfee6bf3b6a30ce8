// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Replicas that come and go while the virtual node serves. The leader does it:
 * it has the new node make an empty replica (vn-join, vn-joined), makes that a
 * learner, which the log fills, and in one step a voter in the place of the one
 * that goes. Each step looks at the members as they are, so whatever was begun by
 * a leader that died is gone on with when the client asks again.
 */
#include "vnoded.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/daemon/log.h>
#include <grid/desired/machines.h>
#include <vnode/lifecycle/core/plan.h>
#include <vnoded/service/service.h>

#define STEP_NS	   (100 * ENV_MS)
/* The new node is asked so often, for so long. */
#define JOIN_NS	   (500 * ENV_MS)
#define SILENCE_NS (4 * ENV_SEC)
/* A change that is not through after this is given up; a learner stays one. */
#define GIVE_UP_NS (600 * ENV_SEC)
/* A learner whose service fails, or that is silent, for this long is removed again. */
#define UNFIT_NS   (15 * ENV_SEC)

/**
 * struct change - a change of the members under way; at the leader
 * @r: replica
 * @unasked: no call asked for it: it is logged
 * @add: node that gets a replica, when @has_add
 * @remove: node that loses its replica, when @has_remove
 * @op: at the log
 * @ordered: @op is under way
 * @left: the replica that goes, 0 while it is not known
 * @left_silent: it does not respond
 * @since_ns: when it began
 * @join: requests an empty replica from the new node
 * @heard: the new node has answered
 * @moved: the replica stays, at a new address
 * @survey: of the new node
 * @file: the service file that it needs
 * @fit_ns: when it last responded without a failure
 * @failure: why it is being removed again, or empty
 * @timer: next step
 */
struct change {
	struct replica *r;
	bool unasked;
	struct xos_addr add;
	struct xos_addr remove;
	bool has_add;
	bool has_remove;
	struct order_op op;
	bool ordered;
	struct order_member left;
	bool left_silent;
	uint64_t since_ns;
	struct retry join;
	bool heard;
	bool moved;
	struct survey survey;
	char file[WIRE_VH_PATH_MAX + 1];
	uint64_t fit_ns;
	char failure[WIRE_DEPLOY_TEXT_MAX];
	struct env_timer timer;
};

static struct env *env_of(const struct change *c)
{
	return env_uv_env(c->r->d->agent.env);
}

static int member_at(const struct order_members *m, const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < m->n; i++) {
		if (xos_addr_eq(&m->v[i].addr, addr) && !(m->v[i].roles & ORDER_LEAVING))
			return (int)i;
	}
	return -1;
}

static void change_free(struct change *c)
{
	env_timer_cancel(env_of(c), &c->timer);
	if (c->ordered)
		order_cancel(&c->op);
	retry_stop(&c->join);
	survey_stop(&c->survey);
	c->r->change = NULL;
	free(c);
}

static void change_end(struct change *c, enum wire_vn_result result, int err, const char *text)
{
	char copy[sizeof(c->failure)];
	struct wire_vn_answer a = { .result = result, .error = (uint32_t)err };
	struct vnoded *d = c->r->d;
	uint64_t group = c->r->id;

	if (c->unasked && err)
		string_set(c->r->grid.problem, sizeof(c->r->grid.problem), bytes_str(text));
	if (c->unasked)
		log_say(result == WIRE_VN_RESULT_OK && !err ? ENV_INFO : ENV_WARN,
			"%s: the replica is %s%s%s%s", replica_name(c->r),
			result == WIRE_VN_RESULT_OK && !err ? "" : "not ",
			!c->has_add   ? "removed" :
			c->has_remove ? "replaced" :
					"added",
			*text ? ": " : "", text);
	string_set(copy, sizeof(copy), bytes_str(text));
	a.data = bytes_str(copy);
	change_free(c);
	calls_changed(d, group, &a);
}

void change_abandon(struct replica *r)
{
	if (r->change)
		change_free(r->change);
}

/* The change that removed the replica here is committed. */
static void replica_leave(struct replica *r)
{
	struct order_info info;

	log_say(ENV_INFO, "%s: the replica here was removed", replica_name(r));
	order_group_info(r->group, &info);
	place_note(r->d, bytes_str(replica_name(r)), r->id, &info.members);
	replica_close(r, true);
}

/* --- the steps --------------------------------------------------------------------------- */

static void leave_send(struct vnoded *d, uint64_t group, uint64_t tag, const struct xos_addr *to)
{
	VNODED_SEND(d, to, vn_leave, .group = group, .tag = tag);
}

static void leave_done(struct change *c)
{
	struct order_member left = c->left;
	/* It may be fenced with requests that the others have lost, so retire.c decides there. */
	bool spared = c->unasked && c->left_silent;
	struct replica *r = c->r;

	change_end(c, WIRE_VN_RESULT_OK, 0, "");
	if (xos_addr_eq(&left.addr, &env_uv_self(r->d->agent.env)->addr))
		replica_leave(r);
	else if (!spared)
		leave_send(r->d, r->id, left.tag, &left.addr);
}

static void ordered(struct order_op *op, enum order_status status, uint64_t index,
		    struct bytes reply)
{
	struct change *c = op->ctx;

	c->ordered = false;
	env_timer_set(env_of(c), &c->timer, 0);
}

static void order_it(struct change *c, const struct order_members *want)
{
	enum order_status s;

	retry_stop(&c->join);
	memset(&c->op, 0, sizeof(c->op));
	c->op.done = ordered;
	c->op.ctx = c;
	s = order_change(c->r->group, want, &c->op);
	c->ordered = s == ORDER_OK;
	if (s == ORDER_BAD || s == ORDER_CLOSED)
		change_end(c, WIRE_VN_RESULT_OK, EINVAL, order_status_name(s));
	else if (!c->ordered)
		env_timer_set(env_of(c), &c->timer, STEP_NS);
}

static void note_failure(struct change *c, const char *why)
{
	char addr[PLACE_TEXT_MAX];

	snprintf(c->failure, sizeof(c->failure), "%s cannot take a replica: %.300s",
		 desired_place(desired_current(c->r->d->agent.desired), &c->add, addr), why);
}

/* A learner becomes a voter only if it can run the service, provided that the leader can. */
static bool learner_fit(struct change *c, const struct order_info *info, bool replacement)
{
	const struct survey_peer *p = c->survey.peers;
	bool silent = survey_silent(&c->survey, p);
	uint64_t now = env_now(env_of(c));
	const char *failure;

	if (!p->heard_ns)
		return silent;
	if (c->unasked && !plan_may_promote(info, replacement, p->status.drained))
		note_failure(c, "it is drained");
	if (!c->fit_ns || (!silent && !*p->failure))
		c->fit_ns = now;
	if (now - c->fit_ns > UNFIT_NS)
		note_failure(c, silent ? "it has stopped responding" : p->failure);
	return !silent && !*c->failure && !p->status.broken &&
	       (p->status.started || !replica_started(c->r, &failure));
}

static void send_join(void *ctx)
{
	struct change *c = ctx;

	VNODED_SEND(c->r->d, &c->add, vn_join, .group = c->r->id,
		    .name = bytes_str(replica_name(c->r)));
}

/* Have the new node make an empty replica, until it answers. */
static void ask_new(struct change *c)
{
	const struct survey_peer *p = c->survey.peers;
	bool has_file = p->heard_ns && !p->status.file_error;

	if (p->status.file_error && p->status.file_error != EINPROGRESS) {
		note_failure(c, p->failure);
		change_end(c, WIRE_VN_RESULT_OK, ENOEXEC, c->failure);
		return;
	}
	if (!c->heard && retry_expired(&c->survey.retry, &c->add, p->heard_ns, SILENCE_NS)) {
		change_end(
			c, WIRE_VN_RESULT_OK, ETIMEDOUT,
			"the new node does not respond; check that its vnoded is running and reachable");
		return;
	}
	if (!has_file)
		retry_stop(&c->join);
	else if (!retry_active(&c->join))
		retry_start(&c->join, c->r->d, JOIN_NS, send_join, c);
	env_timer_set(env_of(c), &c->timer, STEP_NS);
}

/* One change of the voters: the new one comes when the old one goes. */
static void swap(struct change *c, struct order_members *m, int add, int remove)
{
	if (add >= 0)
		m->v[add].roles = ORDER_VOTER;
	if (remove >= 0)
		m->v[remove] = m->v[--m->n];
	order_it(c, m);
}

static void move(struct change *c, struct order_members *m, int member)
{
	c->moved = true;
	m->v[member].addr = c->add;
	order_it(c, m);
}

/* A program stops in order before its replica is removed; the next leader completes the change. */
static bool program_leaves(struct change *c, uint64_t self)
{
	return c->r->program && c->left.tag == self && replica_transfer(c->r, 0) == ORDER_OK;
}

static void step(void *ctx)
{
	struct change *c = ctx;
	struct order_info info;
	int add, remove;

	order_group_info(c->r->group, &info);
	add = c->has_add ? member_at(&info.members, &c->add) : -1;
	remove = c->has_remove ? member_at(&info.members, &c->remove) : -1;
	if (remove >= 0) {
		c->left = info.members.v[remove];
		c->left_silent = info.heard_ns[remove] >= PLAN_SILENCE_NS;
	}
	if ((!c->has_add || (add >= 0 && info.members.v[add].roles & ORDER_VOTER)) && remove < 0 &&
	    !info.changing) {
		if (c->left.tag && !c->moved)
			leave_done(c);
		else
			change_end(c, WIRE_VN_RESULT_OK, 0, "");
	} else if (c->r->role != ORDER_LEADER) {
		change_end(c, WIRE_VN_RESULT_NOT_LEADER, 0, "");
	} else if (env_now(env_of(c)) - c->since_ns > GIVE_UP_NS) {
		change_end(
			c, WIRE_VN_RESULT_OK, ETIMEDOUT,
			"the new replica has not caught up within 10 minutes; raise log-scale or reduce the load");
	} else if (info.changing) {
		env_timer_set(env_of(c), &c->timer, STEP_NS);
	} else if (*c->failure && add >= 0) {
		swap(c, &info.members, -1, add);
	} else if (*c->failure) {
		change_end(c, WIRE_VN_RESULT_OK, ENOEXEC, c->failure);
	} else if (c->has_remove && !c->left.tag && add < 0) {
		change_end(c, WIRE_VN_RESULT_OK, ENOENT,
			   "the old node has no replica; see 'xosctl vnode show all'");
	} else if (!c->has_add && info.members.n == 1) {
		change_end(c, WIRE_VN_RESULT_OK, EINVAL,
			   "it is the last replica: delete the virtual node");
	} else if (!c->has_add && !plan_may_remove(&info, (uint32_t)remove)) {
		change_end(
			c, WIRE_VN_RESULT_OK, EBUSY,
			"the other replicas would have no majority; first remove those that are down");
	} else if (c->has_add && add < 0 && remove >= 0 && c->left.tag == info.tag &&
		   xos_addr_eq(&c->add, &env_uv_self(c->r->d->agent.env)->addr)) {
		move(c, &info.members, remove);
	} else if (c->has_add && add < 0) {
		ask_new(c);
	} else if ((c->has_add && !info.members.v[add].roles &&
		    !learner_fit(c, &info, remove >= 0)) ||
		   program_leaves(c, info.tag)) {
		env_timer_set(env_of(c), &c->timer, STEP_NS);
	} else {
		swap(c, &info.members, add, remove);
	}
}

void change_begin(struct replica *r, uint64_t ticket, const struct wire_vn_change *m)
{
	struct vnode_answer busy = {
		.ticket = ticket,
		.error = EBUSY,
		.data = bytes_str("another change of the replicas is in progress"),
	};
	struct change *c = r->change;

	if (c && (c->has_add != m->has_add || c->has_remove != m->has_remove ||
		  (c->has_add && !xos_addr_eq(&c->add, &m->add)) ||
		  (c->has_remove && !xos_addr_eq(&c->remove, &m->remove)))) {
		call_replied(r->d, &busy);
		return;
	}
	/* whoever asks for the same waits with the others */
	if (c)
		return;
	c = calloc(1, sizeof(*c));
	if (!c) {
		busy.error = ENOMEM;
		busy.data = bytes_str("out of memory");
		call_replied(r->d, &busy);
		return;
	}
	*c = (struct change){ .r = r,
			      .unasked = !ticket,
			      .add = m->add,
			      .remove = m->remove,
			      .has_add = m->has_add,
			      .has_remove = m->has_remove,
			      .since_ns = env_now(env_uv_env(r->d->agent.env)) };
	c->timer.fire = step;
	c->timer.ctx = c;
	r->change = c;
	string_set(c->file, sizeof(c->file), bytes_str(service_file(r)));
	c->survey.query = (struct wire_deploy_query){ .group = r->id, .file = bytes_str(c->file) };
	if (c->has_add)
		survey_start(r->d, &c->survey, &c->add, 1);
	env_timer_set(env_of(c), &c->timer, 0);
}

/* --- what others say --------------------------------------------------------------------- */

/*
 * A replica that has never been a member is taken; one that knows members is not
 * touched: whoever asks may be a leader that was deposed and does not know it.
 */
static void take_join(struct vnoded *d, const struct env_peer *from, const struct wire_vn_join *m)
{
	struct replica *r = replica_by_id(d, m->group), *other = replica_by_name(d, m->name);
	struct wire_vn_joined answer = { .group = m->group,
					 .has_revision = true,
					 .revision = WIRE_VN_REVISION_MAX };
	struct order_info info;
	int err = other && other != r ? -EEXIST : 0;

	repair_allow(d, m->group);
	if (!r && desired_retiring(d->agent.desired))
		err = -ESHUTDOWN;
	if (!r && !err && !storage_renew(d))
		err = -EIO;
	if (!r && !err)
		err = replica_join(d, m->group, env_random(env_uv_env(d->agent.env)) | 1, m->name);
	r = replica_by_id(d, m->group);
	if (r && !err) {
		order_group_info(r->group, &info);
		answer.tag = info.tag;
		err = info.members.n ? -EEXIST : 0;
	}
	answer.error = (uint32_t)-err;
	vnoded_send(d, &from->addr, &wire_vn_joined_msg, &answer);
}

/*
 * The new node may be a member at its old address. If it still has that replica, only the address
 * changes. Otherwise the old one is removed first, because a node cannot be a member twice.
 * Return: false if it is no member.
 */
static bool known_node(struct change *c, struct order_members *members, const struct env_peer *from,
		       const struct wire_vn_joined *m)
{
	char text[XOS_ADDR_STR_MAX + 128], addr[XOS_ADDR_STR_MAX];
	uint32_t i = 0;

	while (i < members->n && !xos_id_eq(&members->v[i].id, &from->id))
		i++;
	if (i == members->n)
		return false;
	if (!c->has_remove || !xos_addr_eq(&members->v[i].addr, &c->remove)) {
		snprintf(text, sizeof(text),
			 "that node is a member at %s; use 'replica replace' to change its address",
			 xos_addr_format(&members->v[i].addr, addr));
		change_end(c, WIRE_VN_RESULT_OK, EEXIST, text);
	} else if (m->tag == members->v[i].tag) {
		move(c, members, (int)i);
	} else if (!m->error) {
		swap(c, members, -1, (int)i);
	} else {
		return false;
	}
	return true;
}

static void take_joined(struct vnoded *d, const struct env_peer *from,
			const struct wire_vn_joined *m)
{
	struct replica *r = replica_by_id(d, m->group);
	struct change *c = r ? r->change : NULL;
	struct order_info info;

	if (!c || !c->has_add || c->ordered || !xos_addr_eq(&c->add, &from->addr))
		return;
	c->heard = true;
	order_group_info(r->group, &info);
	if (info.changing || member_at(&info.members, &c->add) >= 0)
		return;
	if (!revision_admits(r, m->revision)) {
		change_end(c, WIRE_VN_RESULT_OK, EPROTO,
			   "the new node runs an earlier release; upgrade it first");
		return;
	}
	if (known_node(c, &info.members, from, m))
		return;
	if (m->error || info.members.n == ORDER_MEMBERS_MAX) {
		change_end(
			c, WIRE_VN_RESULT_OK, m->error ? (int)m->error : ENOSPC,
			m->error == ESHUTDOWN ?
				"the new node's machine is being retired" :
			m->error == EEXIST ?
				"the new node has an old replica, or one of that name: delete it there" :
				"the new node has reached its groups-max, or the group has too many members");
		return;
	}
	info.members.v[info.members.n++] =
		(struct order_member){ .id = from->id, .addr = from->addr, .tag = m->tag };
	order_it(c, &info.members);
}

static void take_leave(struct vnoded *d, const struct wire_vn_leave *m)
{
	struct replica *r = replica_by_id(d, m->group);
	struct order_info info;

	if (!r)
		return;
	order_group_info(r->group, &info);
	if (info.tag == m->tag)
		replica_leave(r);
}

bool member_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_vn_join join;
		struct wire_vn_joined joined;
		struct wire_vn_leave leave;
	} m;

	if (h->type == WIRE_VN_JOIN && !wire_vn_join_body_decode(h, &m.join))
		take_join(d, from, &m.join);
	else if (h->type == WIRE_VN_JOINED && !wire_vn_joined_body_decode(h, &m.joined))
		take_joined(d, from, &m.joined);
	else if (h->type == WIRE_VN_LEAVE && !wire_vn_leave_body_decode(h, &m.leave))
		take_leave(d, &m.leave);
	else
		return false;
	return true;
}
