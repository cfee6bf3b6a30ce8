// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * How a virtual node goes: the vnoded that is asked checks that a majority responds, has the other
 * members delete their replicas (vn-delete, vn-deleted), and then deletes its own. One that does not
 * answer keeps its replica open until it sees the tombstone; without xosd the client is told.
 * A replica that was removed from the group long ago, and does not know it,
 * is refused by the others: it has no say about them.
 */
#include "vnoded.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/daemon/log.h>
#include <common/secure/file_batch.h>
#include <vnode/lifecycle/core/plan.h>
#include <vnode/lifecycle/trash.h>
#include <vnode/lifecycle/names.h>
#include <grid/desired/machines.h>

/* The others are asked so often, for so long. */
#define ASK_NS	   (500 * ENV_MS)
#define SILENCE_NS (3 * ENV_SEC)

/**
 * struct removal - a virtual node that is being deleted
 * @d: the agent
 * @r: its replica here, until that is deleted
 * @client: who asked
 * @seq: number of its request
 * @tag: identity of @r
 * @gone: its entry, for the tombstone
 * @survey: finds the majority
 * @others: members that have a replica still
 * @retry: repeats the delete request
 */
struct removal {
	struct vnoded *d;
	struct replica *r;
	struct control_client *client;
	uint32_t seq;
	uint64_t tag;
	struct listing gone;
	struct survey survey;
	struct order_members others;
	struct retry retry;
};

static void removal_free(struct removal *x)
{
	survey_stop(&x->survey);
	retry_stop(&x->retry);
	control_client_put(x->client);
	free(x);
}

void removal_abandon(struct replica *r)
{
	struct removal *x = r->removal;

	if (!x)
		return;
	control_done(x->client, x->seq, -ECANCELED, "the replica here was deleted meanwhile");
	r->removal = NULL;
	removal_free(x);
}

/* The name under which the replicas are kept, or none if they are erased. */
static struct bytes kept_name(const struct removal *x)
{
	return bytes_str(x->gone.deleted_s ? x->gone.name : "");
}

bool delete_replica(struct vnoded *d, uint64_t group, struct bytes keep)
{
	struct replica *r = replica_by_id(d, group);

	if (keep.len)
		return trash_add(d, group, keep);
	if (r) {
		log_say(ENV_INFO, "%s: the virtual node was deleted", replica_name(r));
		replica_close(r, true);
	} else {
		trash_erase(d, group);
	}
	return true;
}

static void removal_report(void *ctx, int err, const char *reason)
{
	struct removal *x = ctx;
	char text[CONTROL_TEXT_MAX + ORDER_MEMBERS_MAX * PLACE_TEXT_MAX] =
		"deleted, except for the replicas that do not respond; if the virtual node remains when they return, repeat the command at:";
	char addr[PLACE_TEXT_MAX];
	size_t len = strlen(text);
	struct vnoded *d = x->d;
	uint32_t silent = 0;

	for (uint32_t i = 0; i < x->others.n; i++) {
		len += (size_t)snprintf(text + len, sizeof(text) - len, " %s",
					desired_place(desired_current(d->agent.desired),
						      &x->others.v[i].addr, addr));
		silent += listing_member(&x->gone, &x->others.v[i].addr) != NULL;
	}
	name_release(d, &x->gone, x->client, x->seq, x->others.n ? text : NULL,
		     2 * silent > x->gone.n);
	removal_free(x);
}

/* The client gets its reply when the deletion here is durable. */
static void removal_end(struct removal *x)
{
	survey_stop(&x->survey);
	retry_stop(&x->retry);
	x->r->removal = NULL;
	delete_replica(x->d, x->r->id, kept_name(x));
	file_batch_submit(file_batch_new(), removal_report, x);
}

static void ask(void *ctx)
{
	struct removal *x = ctx;

	if (!x->others.n || retry_expired(&x->retry, NULL, 0, SILENCE_NS)) {
		removal_end(x);
		return;
	}
	for (uint32_t i = 0; i < x->others.n; i++)
		VNODED_SEND(x->r->d, &x->others.v[i].addr, vn_delete, .group = x->r->id,
			    .tag = x->tag, .keep = kept_name(x), .has_keep = kept_name(x).len);
}

/* The replica here or the entry may be outdated, so the voters of both count. */
static void await_majority(void *ctx)
{
	struct removal *x = ctx;
	struct listing l;

	if (plan_may_delete(x->gone.n, name_silent_voters(&x->survey, &x->gone)) &&
	    (!registry_of(x->r, &l) || plan_may_delete(l.n, name_silent_voters(&x->survey, &l)))) {
		survey_stop(&x->survey);
		retry_start(&x->retry, x->r->d, ASK_NS, ask, x);
	} else if (survey_complete(&x->survey)) {
		control_done(x->client, x->seq, -EHOSTUNREACH, NAME_NO_MAJORITY);
		x->r->removal = NULL;
		removal_free(x);
	}
}

/* A superseded replica is kept under the name that it had. */
static void describe(const struct replica *r, const struct order_members *members, bool purge,
		     struct listing *out, struct peer_set *voters)
{
	const struct vnode_about *a = vnode_about(r->core);

	if (!registry_of(r, out))
		*out = (struct listing){ .group = r->id };
	for (uint32_t i = 0; i < out->n; i++)
		peer_set_add(voters, &out->members[i].addr);
	if (members->n)
		listing_set_members(out, members);
	for (uint32_t i = 0; i < out->n; i++)
		peer_set_add(voters, &out->members[i].addr);
	string_set(out->name, sizeof(out->name), bytes_str(a ? a->name : replica_name(r)));
	out->origin = 0;
	out->deleted_s = purge || !*out->name ? 0 : env_wall(vnoded_env(r->d)) / ENV_SEC;
}

void delete_from_client(struct replica *r, struct control_client *client,
			const struct wire_vctl_delete *m)
{
	struct peer_set voters = { .n = 0 };
	struct order_info info;
	struct removal *x;

	if (r->removal) {
		control_done(client, m->seq, -EBUSY, "it is being deleted");
		return;
	}
	order_group_info(r->group, &info);
	x = calloc(1, sizeof(*x));
	xassert(x);
	x->d = r->d;
	x->r = r;
	x->client = control_client_get(client);
	x->seq = m->seq;
	x->tag = info.tag;
	for (uint32_t i = 0; i < info.members.n; i++) {
		if (info.members.v[i].tag != info.tag)
			x->others.v[x->others.n++] = info.members.v[i];
	}
	r->removal = x;
	describe(r, &info.members, m->purge, &x->gone, &voters);
	x->survey = (struct survey){ .query.group = r->id, .poll = await_majority, .ctx = x };
	if (m->force)
		retry_start(&x->retry, r->d, ASK_NS, ask, x);
	else
		survey_start(r->d, &x->survey, voters.v, voters.n);
}

/* --- what others say --------------------------------------------------------------------- */

static bool may_ask(const struct replica *r, uint64_t tag)
{
	struct order_info info;
	bool member;

	order_group_info(r->group, &info);
	member = tag && !info.members.n;
	for (uint32_t i = 0; i < info.members.n; i++)
		member = member || info.members.v[i].tag == tag;
	return member;
}

/* A request whose response waits until the replica is durably marked as deleted. */
struct confirmation {
	struct vnoded *d;
	struct xos_addr to;
	uint64_t group;
};

/* After a failure, the requester asks again. */
static void confirm(void *ctx, int err, const char *reason)
{
	struct confirmation *c = ctx;
	const struct trashed *k = trash_find(c->d, c->group);

	if (k && k->durable)
		VNODED_SEND(c->d, &c->to, vn_deleted, .group = c->group);
	free(c);
}

static void confirm_later(struct vnoded *d, const struct env_peer *to, uint64_t group)
{
	struct confirmation *c = malloc(sizeof(*c));

	xassert(c);
	*c = (struct confirmation){ d, to->addr, group };
	file_batch_submit(file_batch_new(), confirm, c);
}

static void take_delete(struct vnoded *d, const struct env_peer *from,
			const struct wire_vn_delete *m)
{
	const struct replica *r = replica_by_id(d, m->group);

	if (r && !may_ask(r, m->tag))
		VNODED_SEND(d, &from->addr, vn_deleted, .group = m->group, .error = EPERM);
	else if (delete_replica(d, m->group, m->keep))
		VNODED_SEND(d, &from->addr, vn_deleted, .group = m->group);
	else if (r)
		confirm_later(d, from, m->group);
}

static void take_deleted(struct vnoded *d, const struct env_peer *from,
			 const struct wire_vn_deleted *m)
{
	struct replica *r = replica_by_id(d, m->group);
	struct removal *x = r ? r->removal : NULL;
	char addr[PLACE_TEXT_MAX];
	uint32_t i = 0;

	while (x && i < x->others.n && !xos_addr_eq(&x->others.v[i].addr, &from->addr))
		i++;
	if (!x || i == x->others.n)
		return;
	if (m->error) {
		control_done(
			x->client, x->seq, -(int)m->error,
			"%s reports that the local replica is no longer a member; add 'here' to delete only it",
			desired_place(desired_current(x->r->d->agent.desired), &from->addr, addr));
		r->removal = NULL;
		removal_free(x);
		return;
	}
	x->others.v[i] = x->others.v[--x->others.n];
	if (!x->others.n)
		removal_end(x);
}

bool delete_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_vn_delete delete;
		struct wire_vn_deleted deleted;
	} m;

	if (h->type == WIRE_VN_DELETE && !wire_vn_delete_body_decode(h, &m.delete))
		take_delete(d, from, &m.delete);
	else if (h->type == WIRE_VN_DELETED && !wire_vn_deleted_body_decode(h, &m.deleted))
		take_deleted(d, from, &m.deleted);
	else
		return false;
	return true;
}
