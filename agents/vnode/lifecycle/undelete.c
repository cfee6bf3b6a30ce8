// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The control requests that list, bring back and purge deleted virtual nodes. Bringing one back has
 * three steps, and can be repeated: find its data, claim its name, which removes the tombstone, and
 * have the replicas opened. The leader later repairs a replica that has missed this. If too many have
 * missed it to elect one, a repetition finds the name in use, and does only the last step.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <grid/desired/machines.h>
#include <vnode/order/backup.h>

#include "trash.h"
#include "names.h"

static constexpr uint64_t LEADER_NS = 10 * ENV_SEC;

#define NOT_DELETED "no deleted virtual node has that name; see 'xosctl vnode deleted'"
#define NO_STORE    "the grid's store is unavailable, so nothing was changed; see 'xosctl status'"

/*
 * @claim.listing is the virtual node to bring back. While that is the one that has the name now,
 * @deleted is the other candidate. @purge is active only for that command.
 */
struct undeletion {
	struct cds_list_head node;
	struct vnoded *d;
	struct control_client *client;
	uint32_t seq;
	bool shared;
	struct survey survey;
	struct listing deleted;
	struct name_claim claim;
	struct desired_update purge;
};

/* --- which there are -------------------------------------------------------------------- */

typedef void deleted_fn(void *ctx, const struct listing *l);

static void stored_members(struct vnoded *d, uint64_t group, struct listing *out)
{
	struct order_info info;

	if (!trash_find(d, group) || !replica_is_closed(d, group))
		return;
	order_group_info(order_group_stored(d->order, group), &info);
	if (info.members.n)
		listing_set_members(out, &info.members);
}

/* A deletion without the store has no tombstone. */
static void deleted_for_each(struct vnoded *d, deleted_fn *fn, void *ctx)
{
	struct listing l;
	struct trashed *k;

	desired_for_each(e, desired_current(d->agent.desired), TOMBSTONE_KIND) {
		uint64_t group = strtoull(e->name, NULL, 16);

		if (listing_find_deleted(d->agent.desired, group, &l) &&
		    (!trash_expired(d, l.deleted_s) || trash_find(d, group)))
			fn(ctx, &l);
	}
	cds_list_for_each_entry(k, &d->lifecycle->trash, node) {
		if (registry_fate(d, k->group) != REGISTRY_LIVE)
			continue;
		l = (struct listing){ .group = k->group, .deleted_s = k->deleted_s };
		memcpy(l.name, k->name, sizeof(l.name));
		stored_members(d, k->group, &l);
		fn(ctx, &l);
	}
}

struct recipient {
	struct control_client *client;
	uint32_t seq;
};

static void send_deleted(void *ctx, const struct listing *l)
{
	const struct recipient *to = ctx;

	CONTROL_SAY(to->client, to->seq, deploy_deleted, .name = bytes_str(l->name),
		    .group = l->group, .time = l->deleted_s);
}

void lifecycle_list_deleted(struct vnoded *d, struct control_client *client,
			    const struct wire_deploy_list_deleted *m)
{
	deleted_for_each(d, send_deleted, &(struct recipient){ client, m->seq });
	control_done(client, m->seq, 0, NULL);
}

/* --- the commands ----------------------------------------------------------------------- */

static void undeletion_end(struct undeletion *u, int err, const char *why)
{
	if (err)
		control_done(u->client, u->seq, err, "%s", why);
	else
		control_done(u->client, u->seq, 0, NULL);
	survey_stop(&u->survey);
	name_claim_end(&u->claim, false);
	desired_update_cancel(&u->purge);
	control_client_put(u->client);
	cds_list_del(&u->node);
	free(u);
}

struct choice {
	const struct wire_deploy_undelete *m;
	struct listing *newest;
};

static void choose(void *ctx, const struct listing *l)
{
	const struct choice *c = ctx;

	if (!bytes_eq(bytes_str(l->name), c->m->name) ||
	    (c->m->has_group && c->m->group != l->group))
		return;
	/* Two deletions can be in the same second. */
	if (l->deleted_s > c->newest->deleted_s ||
	    (l->deleted_s == c->newest->deleted_s && l->version > c->newest->version))
		*c->newest = *l;
}

static void survey_members(struct undeletion *u, void (*poll)(void *ctx))
{
	struct listing here = { .n = 0 };
	const struct listing *l = &u->claim.listing;
	struct peer_set peers = { .n = 0 };

	/* "xosctl recover" changes the members, but not the tombstone. */
	stored_members(u->d, l->group, &here);
	for (uint32_t i = 0; i < here.n; i++)
		peer_set_add(&peers, &here.members[i].addr);
	for (uint32_t i = 0; i < l->n; i++)
		peer_set_add(&peers, &l->members[i].addr);
	u->survey.query.group = l->group;
	u->survey.poll = poll;
	u->survey.ctx = u;
	survey_start(u->d, &u->survey, peers.v, peers.n);
}

static void take_reopen(struct vnoded *d, const struct wire_deploy_reopen *m)
{
	struct trashed *k = trash_find(d, m->group);

	/* With an older copy of the desired state, it could still meet the tombstone. */
	if (!k || (registry_in_use(d) && desired_current(d->agent.desired)->version < m->version))
		return;
	if (registry_fate(d, m->group) == REGISTRY_LIVE && !replica_by_name(d, bytes_str(k->name)))
		trash_reopen(d, k);
}

bool undelete_recv(struct vnoded *d, const struct wire_header *h)
{
	struct wire_deploy_reopen m;

	if (h->type != WIRE_DEPLOY_REOPEN || wire_deploy_reopen_body_decode(h, &m))
		return false;
	take_reopen(d, &m);
	return true;
}

/* Release 0.4.0 erases a deleted replica at once. Return: true if those that are left are no majority. */
static bool majority_erased(const struct undeletion *u)
{
	const struct listing *l = &u->claim.listing;
	uint32_t erased = 0;

	for (uint32_t i = 0; i < l->n; i++) {
		const struct survey_peer *p = survey_find(&u->survey, &l->members[i].addr);

		erased += p && p->heard_ns && !p->status.kept && !p->status.group;
	}
	return erased && 2 * erased >= l->n;
}

static void report_no_leader(struct undeletion *u)
{
	const char *name = u->claim.listing.name;
	char text[2 * CONTROL_TEXT_MAX], place[PLACE_TEXT_MAX] = "";

	if (!majority_erased(u)) {
		undeletion_end(
			u, -ETIMEDOUT,
			"it exists, but without a majority; start its other machines, and repeat the command");
		return;
	}
	for (uint32_t i = 0; i < u->survey.n; i++) {
		if (u->survey.peers[i].status.group)
			desired_place(desired_current(u->d->agent.desired),
				      &u->survey.peers[i].addr, place);
	}
	snprintf(
		text, sizeof(text),
		"too many replicas were erased, so it cannot serve; on %s, run 'xosctl vnode backup %s FILE partial', then 'vnode delete' with 'here', and 'vnode restore' with 'partial'",
		place, name);
	undeletion_end(u, -ENODATA, text);
}

static void await_leader(void *ctx)
{
	struct undeletion *u = ctx;
	const struct wire_deploy_reopen m = { .group = u->claim.listing.group,
					      .version = u->claim.update.version };
	bool leads = false, closed = false, expired;

	take_reopen(u->d, &m);
	for (const struct survey_peer *p = u->survey.peers; p < u->survey.peers + u->survey.n;
	     p++) {
		leads |= p->status.leader;
		closed |= p->status.kept;
		if (p->status.kept && !xos_addr_eq(&p->addr, vnoded_addr(u->d)))
			vnoded_send(u->d, &p->addr, &wire_deploy_reopen_msg, &m);
	}
	expired = retry_expired(&u->survey.retry, NULL, 0, LEADER_NS);
	if (leads && (expired || (!closed && survey_complete(&u->survey))))
		undeletion_end(u, 0, NULL);
	else if (expired)
		report_no_leader(u);
}

static void claimed(void *ctx, int err, const char *why)
{
	if (err)
		undeletion_end(ctx, err, why);
	else
		survey_members(ctx, await_leader);
}

static void find_data(void *ctx)
{
	struct undeletion *u = ctx;
	const char *obstacle =
		listing_undelete_obstacle(u->d->agent.desired, u->claim.listing.group);
	bool found = false;

	for (uint32_t i = 0; i < u->survey.n; i++)
		found |= u->survey.peers[i].status.kept || u->survey.peers[i].status.group;
	if (obstacle && !u->shared) {
		undeletion_end(u, -EADDRINUSE, obstacle);
	} else if (found) {
		survey_stop(&u->survey);
		u->claim.done = claimed;
		u->claim.ctx = u;
		name_claim(u->d, &u->claim);
	} else if (survey_complete(&u->survey)) {
		undeletion_end(u, -EHOSTUNREACH,
			       "no machine that responds has its data, so nothing was changed");
	}
}

static void bring_back(struct undeletion *u)
{
	if (u->claim.listing.group)
		survey_members(u, find_data);
	else
		undeletion_end(u, -ENOENT, NOT_DELETED);
}

/* Has an earlier command left the virtual node that has the name without a majority? */
static void check_holder(void *ctx)
{
	struct undeletion *u = ctx;
	bool leads = false, closed = false, silent = false;

	for (const struct survey_peer *p = u->survey.peers; p < u->survey.peers + u->survey.n;
	     p++) {
		leads |= p->status.leader;
		closed |= p->status.kept;
		silent |= !p->heard_ns;
	}
	if (!leads && !survey_complete(&u->survey))
		return;
	if (!leads && closed) {
		u->claim.update.version = desired_current(u->d->agent.desired)->version;
		survey_members(u, await_leader);
	} else if (!leads && silent) {
		report_no_leader(u);
	} else {
		u->claim.listing = u->deleted;
		bring_back(u);
	}
}

/* Return: true if a virtual node has the name, and it may be the one that @m means. */
static bool find_holder(struct vnoded *d, const struct wire_deploy_undelete *m, struct listing *out)
{
	const struct replica *r = replica_by_name(d, m->name);
	struct order_info info;

	if (!registry_find(d, m->name, out) && r) {
		order_group_info(r->group, &info);
		listing_set_members(out, &info.members);
		out->group = r->id;
	}
	return out->group && (!m->has_group || m->group == out->group);
}

/* A member without xosd sees no tombstone. The tag 0 cannot delete a replica that is open. */
static void purged(void *ctx, int err, struct bytes why)
{
	struct undeletion *u = ctx;
	const struct listing *l = &u->claim.listing;

	for (uint32_t i = 0; i < l->n && !err; i++) {
		if (!xos_addr_eq(&l->members[i].addr, vnoded_addr(u->d)))
			VNODED_SEND(u->d, &l->members[i].addr, vn_delete, .group = l->group);
	}
	if (!err)
		trash_erase(u->d, l->group);
	undeletion_end(u, err,
		       err == -EEXIST ? "another command has changed it meanwhile" : NO_STORE);
}

static void purge(struct undeletion *u)
{
	const struct listing *l = &u->claim.listing;
	int err;

	u->purge.done = purged;
	u->purge.ctx = u;
	err = l->version ? listing_purge(u->d->agent.desired, &u->purge, l) : 0;
	if (err || !l->version)
		purged(u, err, bytes_of(NULL, 0));
}

void lifecycle_undelete(struct vnoded *d, struct control_client *client,
			const struct wire_deploy_undelete *m)
{
	struct listing holder;
	struct undeletion *u;
	bool held;

	if (lifecycle_full(d, &d->lifecycle->undeletions)) {
		control_done(client, m->seq, -EBUSY,
			     "too many commands are in progress; try again");
		return;
	}
	control_audit(vnoded_env(d), client,
		      m->purge ? "purge virtual node" : "undelete virtual node", m->name, true);
	u = calloc(1, sizeof(*u));
	xassert(u);
	u->d = d;
	u->client = control_client_get(client);
	u->seq = m->seq;
	u->shared = m->shared;
	cds_list_add(&u->node, &d->lifecycle->undeletions);
	deleted_for_each(d, choose, &(struct choice){ m, &u->claim.listing });
	held = !m->purge && find_holder(d, m, &holder) && holder.group != u->claim.listing.group;
	if (!u->claim.listing.group && !held) {
		undeletion_end(u, -ENOENT, NOT_DELETED);
	} else if (m->purge) {
		purge(u);
	} else if (registry_in_use(d) && !desired_fresh(d->agent.desired)) {
		undeletion_end(u, -EAGAIN, NO_STORE);
	} else if (held) {
		u->deleted = u->claim.listing;
		u->claim.listing = holder;
		survey_members(u, check_holder);
	} else {
		bring_back(u);
	}
}

void undeletions_end(struct vnoded *d)
{
	struct undeletion *u, *next;

	cds_list_for_each_entry_safe(u, next, &d->lifecycle->undeletions, node)
		undeletion_end(u, -ESHUTDOWN, "vnoded is stopping");
}
