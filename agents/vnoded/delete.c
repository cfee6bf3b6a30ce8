// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * How a virtual node goes: the vnoded that is asked has the other members delete their replicas
 * (vn-delete, vn-deleted), then deletes its own. One that does not answer keeps its replica until
 * it sees the tombstone; without xosd the client is told.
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
#include <vnode/lifecycle/names.h>
#include <grid/desired/machines.h>

/* The others are asked so often, for so long. */
#define ASK_NS	   (500 * ENV_MS)
#define SILENCE_NS (3 * ENV_SEC)

/**
 * struct removal - a virtual node that is being deleted
 * @r: its replica here
 * @client: who asked
 * @seq: number of its request
 * @tag: identity of @r
 * @others: members that have a replica still
 * @retry: repeats the delete request
 */
struct removal {
	struct replica *r;
	struct control_client *client;
	uint32_t seq;
	uint64_t tag;
	struct order_members others;
	struct retry retry;
};

static void removal_free(struct removal *x)
{
	retry_stop(&x->retry);
	control_client_put(x->client);
	x->r->removal = NULL;
	free(x);
}

void removal_abandon(struct replica *r)
{
	struct removal *x = r->removal;

	if (!x)
		return;
	control_done(x->client, x->seq, -ECANCELED, "the replica here was deleted meanwhile");
	removal_free(x);
}

static void removal_end(struct removal *x)
{
	char text[CONTROL_TEXT_MAX + ORDER_MEMBERS_MAX * PLACE_TEXT_MAX] =
		"deleted, except for the replicas that do not respond; if the virtual node remains when they return, repeat the command at:";
	char addr[PLACE_TEXT_MAX];
	struct replica *r = x->r;
	size_t len = strlen(text);
	struct order_info info;

	for (uint32_t i = 0; i < x->others.n; i++)
		len += (size_t)snprintf(text + len, sizeof(text) - len, " %s",
					desired_place(desired_current(r->d->agent.desired),
						      &x->others.v[i].addr, addr));
	order_group_info(r->group, &info);
	name_release(r->d, r->id, x->client, x->seq, x->others.n ? text : NULL,
		     2 * x->others.n > info.members.n);
	removal_free(x);
	replica_close(r, true);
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
			    .tag = x->tag);
}

void delete_from_client(struct replica *r, struct control_client *client, uint32_t seq)
{
	struct order_info info;
	struct removal *x;

	if (r->removal) {
		control_done(client, seq, -EBUSY, "it is being deleted");
		return;
	}
	order_group_info(r->group, &info);
	x = calloc(1, sizeof(*x));
	xassert(x);
	x->r = r;
	x->client = control_client_get(client);
	x->seq = seq;
	x->tag = info.tag;
	for (uint32_t i = 0; i < info.members.n; i++) {
		if (info.members.v[i].tag != info.tag)
			x->others.v[x->others.n++] = info.members.v[i];
	}
	r->removal = x;
	retry_start(&x->retry, r->d, ASK_NS, ask, x);
}

/* --- what others say --------------------------------------------------------------------- */

static int delete_here(struct vnoded *d, const struct wire_vn_delete *m)
{
	struct replica *r = replica_by_id(d, m->group);
	struct order_info info;
	bool member;

	if (!r) {
		/* it may be damaged */
		replica_drop(d, m->group);
		return 0;
	}
	order_group_info(r->group, &info);
	member = !info.members.n;
	for (uint32_t i = 0; i < info.members.n; i++)
		member = member || info.members.v[i].tag == m->tag;
	if (!member)
		return -EPERM;
	log_say(ENV_INFO, "%s: the virtual node was deleted", replica_name(r));
	replica_close(r, true);
	return 0;
}

static void take_delete(struct vnoded *d, const struct env_peer *from,
			const struct wire_vn_delete *m)
{
	VNODED_SEND(d, &from->addr, vn_deleted, .group = m->group,
		    .error = (uint32_t)-delete_here(d, m));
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
