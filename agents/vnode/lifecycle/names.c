// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A claim first asks every vnoded that may know the name, which is all that can be done without
 * xosd. In a grid it then writes the entry with a compare-and-swap. An existing entry holds the
 * name only while its group may exist: it can be left by a crash, or come from a backup.
 */
#include "names.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <grid/desired/machines.h>

#include "core/plan.h"

#define CLAIM_NS   (8 * ENV_SEC)
#define RELEASE_NS (2 * ENV_SEC)

struct release {
	struct cds_list_head node;
	struct vnoded *d;
	struct desired_update update;
	struct env_timer retry;
	struct survey survey;
	struct listing gone;
	struct control_client *client;
	uint32_t seq;
	char otherwise[CONTROL_TEXT_MAX];
	bool may_serve;
};

static void claim_done(struct name_claim *c, int err, const char *why)
{
	survey_stop(&c->survey);
	c->done(c->ctx, err, why);
}

static void ask_peers(struct name_claim *c)
{
	struct bytes name = bytes_str(c->listing.name);
	struct listing holder;
	struct peer_set peers;

	place_peers(c->d, name, &peers);
	peer_set_add(&peers, vnoded_addr(c->d));
	if (registry_find(c->d, name, &holder) &&
	    !listing_foreign(c->d->agent.desired, holder.origin))
		peer_set_add(&peers, &holder.creator);
	c->listing.version = holder.version;
	c->survey.query = (struct wire_deploy_query){ .group = holder.group, .name = name };
	survey_start(c->d, &c->survey, peers.v, peers.n);
}

/* Return: a vnoded that uses the name for another group, or NULL. */
static const struct xos_addr *find_rival(const struct name_claim *c)
{
	uint64_t own = c->listing.group;

	for (uint32_t i = 0; i < c->survey.n; i++) {
		const struct wire_deploy_status *s = &c->survey.peers[i].status;

		if ((s->group && s->group != own) || (s->claiming && s->claiming != own))
			return &c->survey.peers[i].addr;
	}
	return NULL;
}

uint32_t name_silent_voters(const struct survey *s, const struct listing *holder)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < holder->n && !listing_foreign(s->d->agent.desired, holder->origin);
	     i++) {
		const struct survey_peer *p = survey_find(s, &holder->members[i].addr);

		n += !p || !p->heard_ns;
	}
	return n;
}

/* A restore and a group that is placed by hand also work while xosd or the store is down. */
static bool may_register_later(const struct name_claim *c)
{
	return c->recovery || !c->listing.replicas;
}

static void stored(void *ctx, int err, struct bytes why)
{
	struct name_claim *c = ctx;
	char text[CONTROL_TEXT_MAX], reason[200];

	if (err == -EEXIST) {
		c->written = c->exclusive = false;
		ask_peers(c);
		c->outdated = true;
	} else if (!err || may_register_later(c) || !registry_in_use(c->d)) {
		claim_done(c, 0, "");
	} else {
		string_set(reason, sizeof(reason), why.len ? why : bytes_str(strerror(-err)));
		snprintf(text, sizeof(text),
			 "cannot register the name with xosd, so nothing was created: %s%s", reason,
			 strstr(reason, "xosctl") ? "" : "; see 'xosctl status'");
		claim_done(c, err, text);
	}
}

static void store(struct name_claim *c, uint64_t superseded)
{
	int err = -EAGAIN;

	survey_stop(&c->survey);
	c->exclusive = true;
	c->basis = desired_current(c->d->agent.desired)->version;
	if (!may_register_later(c))
		err = listing_deploy(c->d->agent.desired, &c->update, &c->listing);
	else if (desired_fresh(c->d->agent.desired))
		err = listing_update(c->d->agent.desired, &c->update, &c->listing, superseded);
	c->written = !err;
	if (err)
		stored(c, err, bytes_of(NULL, 0));
}

static void claim_poll(void *ctx)
{
	struct name_claim *c = ctx;
	const struct xos_addr *rival = find_rival(c);
	char text[CONTROL_TEXT_MAX], addr[PLACE_TEXT_MAX];
	struct listing holder;
	enum plan_claim plan;

	registry_find(c->d, bytes_str(c->listing.name), &holder);
	plan = plan_claim(holder.n, name_silent_voters(&c->survey, &holder), c->recovery);
	c->outdated &= desired_current(c->d->agent.desired)->version == c->basis;
	if (holder.group == c->listing.group) {
		claim_done(c, 0, "");
	} else if (c->listing.deleted_s && listing_purged(c->d->agent.desired, c->listing.group)) {
		claim_done(c, -ENOENT, "another command has purged it meanwhile");
	} else if (!may_register_later(c) && listing_drained(c->d->agent.desired, &c->listing)) {
		c->drained = true;
		claim_done(c, -EAGAIN, "a selected machine has been drained");
	} else if (desired_retiring(c->d->agent.desired) &&
		   listing_member(&c->listing, vnoded_addr(c->d))) {
		claim_done(
			c, -EBUSY,
			"this machine is being retired, so it takes no replica; use another one");
	} else if (rival) {
		snprintf(text, sizeof(text),
			 "a virtual node of that name exists already, with a replica at %s",
			 desired_place(desired_current(c->d->agent.desired), rival, addr));
		claim_done(c, -EEXIST, text);
	} else if (retry_expired(&c->survey.retry, NULL, c->since_ns, CLAIM_NS)) {
		claim_done(c, -EAGAIN, "another command is changing that name; try again");
	} else if (holder.version != c->listing.version) {
		ask_peers(c);
	} else if (c->outdated || !survey_complete(&c->survey)) {
		return;
	} else if (plan == PLAN_REFUSE) {
		snprintf(
			text, sizeof(text),
			"a virtual node of that name exists, but its replicas do not respond; if they"
			" are lost for good, run 'xosctl vnode delete %s force' first",
			holder.name);
		claim_done(c, -EEXIST, text);
	} else {
		store(c, plan == PLAN_SUPERSEDE ? holder.group : 0);
	}
}

void name_claim(struct vnoded *d, struct name_claim *c)
{
	c->d = d;
	c->listing.creator = *vnoded_addr(d);
	c->written = c->outdated = false;
	/* Without a store to pick the winner, two simultaneous claims may both fail. */
	c->exclusive = !desired_fresh(d->agent.desired);
	c->since_ns = vnoded_now(d);
	c->survey.poll = claim_poll;
	c->survey.ctx = c;
	c->update.done = stored;
	c->update.ctx = c;
	cds_list_add_tail(&c->node, &d->lifecycle->claims);
	ask_peers(c);
}

void name_claim_end(struct name_claim *c, bool abandon)
{
	if (!c->d)
		return;
	survey_stop(&c->survey);
	desired_update_cancel(&c->update);
	cds_list_del(&c->node);
	if (abandon && c->written)
		name_release(c->d, &c->listing, NULL, 0, NULL, false);
	c->d = NULL;
}

uint64_t name_claimed_for(struct vnoded *d, struct bytes name)
{
	struct name_claim *c;

	cds_list_for_each_entry(c, &d->lifecycle->claims, node) {
		if (c->exclusive && bytes_eq(bytes_str(c->listing.name), name))
			return c->listing.group;
	}
	return 0;
}

static void release_free(struct release *x)
{
	env_timer_cancel(vnoded_env(x->d), &x->retry);
	desired_update_cancel(&x->update);
	survey_stop(&x->survey);
	cds_list_del(&x->node);
	free(x);
}

static bool release_find(const struct release *x, struct listing *out)
{
	return registry_find(x->d, bytes_str(listing_name(x->d->agent.desired, x->gone.group)),
			     out);
}

static void recheck_later(void *ctx, int err, struct bytes why)
{
	struct release *x = ctx;

	env_timer_set(vnoded_env(x->d), &x->retry, RELEASE_NS);
}

static void recheck_poll(void *ctx)
{
	struct release *x = ctx;
	struct listing l;
	bool gone, leads = false;

	if (!survey_complete(&x->survey))
		return;
	gone = release_find(x, &l);
	for (uint32_t i = 0; i < l.n; i++) {
		const struct survey_peer *p = survey_find(&x->survey, &l.members[i].addr);

		gone &= p && p->heard_ns && !p->status.group;
		leads |= p && p->status.leader;
	}
	survey_stop(&x->survey);
	l.group = 0;
	if (leads)
		release_free(x);
	else if (!gone || listing_delete(x->d->agent.desired, &x->update, &l, &x->gone))
		recheck_later(x, 0, bytes_of(NULL, 0));
}

/*
 * The deletion has failed, but the silent replicas may still execute it. They may also be a majority
 * that continues to serve, so the tombstone is retried only when all of them are gone.
 */
static void recheck(void *ctx)
{
	struct xos_addr voters[WIRE_VN_MEMBERS_MAX];
	struct release *x = ctx;
	struct listing l;

	if (!release_find(x, &l)) {
		release_free(x);
		return;
	}
	x->update.done = recheck_later;
	if (!desired_fresh(x->d->agent.desired)) {
		recheck_later(x, 0, bytes_of(NULL, 0));
		return;
	}
	for (uint32_t i = 0; i < l.n; i++)
		voters[i] = l.members[i].addr;
	x->survey = (struct survey){ .query.group = x->gone.group, .poll = recheck_poll, .ctx = x };
	survey_start(x->d, &x->survey, voters, l.n);
}

static void released(void *ctx, int err, struct bytes why)
{
	struct release *x = ctx;
	bool failed = err && *x->otherwise;

	/* The tombstone is enough; reconcile.c removes an entry that it has made obsolete. */
	if (err == -EEXIST && !listing_delete(x->d->agent.desired, &x->update, NULL, &x->gone))
		return;
	if (x->client) {
		if (failed)
			control_done(x->client, x->seq, -ETIMEDOUT, "%s", x->otherwise);
		else if (x->may_serve)
			control_done(
				x->client, x->seq, 0,
				"a majority of the replicas does not respond; they are deleted when they reach the grid, and may serve their own clients until then");
		else
			control_done(x->client, x->seq, 0, NULL);
		control_client_put(x->client);
		x->client = NULL;
	}
	if (failed)
		x->retry.fire = recheck;
	/* The entry has to follow the replicas when the store is back. */
	if (err && err != -ESHUTDOWN && registry_in_use(x->d))
		env_timer_set(vnoded_env(x->d), &x->retry, RELEASE_NS);
	else
		release_free(x);
}

static void release_store(void *ctx)
{
	struct release *x = ctx;
	struct listing l;
	bool listed = release_find(x, &l);

	l.group = 0;
	if (!desired_fresh(x->d->agent.desired) ||
	    listing_delete(x->d->agent.desired, &x->update, listed ? &l : NULL, &x->gone))
		released(x, -EAGAIN, bytes_of(NULL, 0));
}

void name_release(struct vnoded *d, const struct listing *gone, struct control_client *client,
		  uint32_t seq, const char *otherwise, bool may_serve)
{
	struct release *x = calloc(1, sizeof(*x));

	xassert(x);
	x->d = d;
	x->gone = *gone;
	x->client = client ? control_client_get(client) : NULL;
	x->seq = seq;
	x->may_serve = may_serve;
	string_set(x->otherwise, sizeof(x->otherwise), bytes_str(otherwise ?: ""));
	x->update.done = released;
	x->update.ctx = x;
	cds_list_add(&x->node, &d->lifecycle->releases);
	x->retry = (struct env_timer){ .fire = release_store, .ctx = x };
	release_store(x);
}

void names_end(struct vnoded *d)
{
	struct name_claim *c, *next_claim;
	struct release *x, *next;

	cds_list_for_each_entry_safe(c, next_claim, &d->lifecycle->claims, node)
		claim_done(c, -ESHUTDOWN, "vnoded is stopping");
	cds_list_for_each_entry_safe(x, next, &d->lifecycle->releases, node)
		released(x, -ESHUTDOWN, bytes_of(NULL, 0));
}
