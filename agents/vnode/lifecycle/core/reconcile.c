// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The leader of each group keeps its entry in the registry up to date, and changes the members
 * until they are as the entry says. A majority follows the leader, so it is not the one that is cut
 * off. Groups take turns, and a turn makes at most one change:
 *
 * 1. Register the name, or store the voters if they have changed.
 * 2. Query xosd for the members' machines, for the roster and for eligible machines.
 * 3. Start the change that plan.c proposes. If the group shrinks, store the remaining voters first.
 *    A leader that the shrink would remove transfers the leadership instead.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/base/mutant.h>
#include <common/daemon/health_summary.h>
#include <common/daemon/place.h>
#include <common/wire/generated/control.h>
#include <grid/desired/claims.h>
#include <grid/desired/maintenance.h>
#include <grid/host/host.h>

#include "reconcile_priv.h"

/* Pauses of a group after a turn: that changed something, and that could not. */
#define NEXT_NS		 (500 * ENV_MS)
#define AGAIN_NS	 (3 * ENV_SEC)
/* A silent replica that nothing will replace is reported after this. */
#define REPORT_NS	 (20 * ENV_SEC)
/* A member without xosd or without keys is never found, so these lookups back off. */
#define LOOKUP_DOUBLINGS 8

/* Time between transfers of the leadership after PLAN_HAND_OVERS. A transfer stops a program's primary. */
#define HAND_OVER_BACKOFF_NS (30 * ENV_SEC)

#define SET_PROBLEM(r, ...) snprintf((r)->grid->problem, sizeof((r)->grid->problem), __VA_ARGS__)

static bool next_group(const struct reconciler *c, struct reconcile_group *r)
{
	return c->config.ops->next(c->config.ctx, r);
}

/* The replica whose turn it is may have been closed during a request. */
static bool turn_group(const struct reconciler *c, struct reconcile_group *r)
{
	xassert(c->busy);
	for (r->grid = NULL; next_group(c, r);) {
		if (r->info.id == c->group)
			return true;
	}
	return false;
}

static void turn_end(struct reconciler *c, uint64_t pause_ns)
{
	struct reconcile_group r;

	if (turn_group(c, &r))
		r.grid->turn_ns = env_now(c->host->env) + pause_ns;
	c->busy = false;
	c->leaving = PLAN_NONE;
}

static void store(struct reconciler *c)
{
	bool guarded = c->leaving != PLAN_NONE && !MUTANT(place_shrinks_unguarded);
	bool observes = c->group && !c->new_spec;

	if (observes ? listing_observe(c->config.desired, &c->update, &c->listing, guarded) :
		       listing_update(c->config.desired, &c->update, &c->listing, 0))
		turn_end(c, AGAIN_NS);
}

static bool may_change(const struct reconcile_group *r)
{
	return r->leads && !r->info.changing && !r->occupied && *r->name && !*r->grid->alias;
}

static bool is_retiring(const struct reconciler *c, const char *machine)
{
	return machine_retiring(desired_current(c->config.desired), machine) &&
	       !MUTANT(retire_keeps_replicas);
}

static bool is_silent(const struct order_info *info, uint32_t i)
{
	return info->members.v[i].tag != info->tag && info->heard_ns[i] >= PLAN_SILENCE_NS;
}

/* --- 3: the change ---------------------------------------------------------------------- */

static bool placed_by_hand(const struct reconciler *c)
{
	return !c->listing.replicas;
}

static bool is_lost(struct reconciler *c, const struct order_info *info, uint32_t i, bool returns)
{
	const struct listing_member *m = listing_member(&c->listing, &c->addrs[i]);

	if (!is_silent(info, i))
		return false;
	if (m && m->in_roster && c->roster_known && !c->in_roster[m - c->listing.members])
		return true;
	if (placed_by_hand(c))
		return info->heard_ns[i] >= REPORT_NS;
	if (returns && info->heard_ns[i] < *c->config.replace_drained_after_s * ENV_SEC)
		return false;
	/* A machine that is only slow, or briefly away, must not cost a transfer of all state. */
	return info->heard_ns[i] >= *c->config.replace_after_s * ENV_SEC &&
	       !c->config.ops->suspected(c->config.ctx, &info->members.v[i].id);
}

static const struct placement_machine *machine_at(const struct placement *p,
						  const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < p->n; i++) {
		if (xos_addr_eq(&p->machines[i].addr, addr))
			return &p->machines[i];
	}
	return NULL;
}

/* The racks of all members that stay count, also of those that do not match the query. */
static bool choose(const struct reconciler *c, int leaving, uint32_t attempt, struct xos_addr *out)
{
	static struct placement_machine v[ORDER_MEMBERS_MAX + PLACEMENT_MAX];
	const struct desired_state *state = desired_current(c->config.desired);
	struct wire_prog_claim claim;
	uint32_t n = 0, staying;

	for (uint32_t i = 0; i < c->members.n; i++) {
		if ((int)i == leaving)
			continue;
		v[n] = (struct placement_machine){ .used = true };
		memcpy(v[n].site, c->sites[i], sizeof(c->sites[i]));
		memcpy(v[n++].rack, c->racks[i], sizeof(c->racks[i]));
	}
	staying = n;
	for (uint32_t i = 0; i < c->placement.n; i++) {
		if (!c->placement.machines[i].used)
			v[n++] = c->placement.machines[i];
	}
	if (n == staying)
		return false;
	if (!c->placement.ranked && claim_find(state, c->listing.name, &claim))
		claims_rank(state, &claim, v, n);
	placement_spread(v, n);
	*out = v[staying + attempt % (n - staying)].addr;
	return true;
}

/* Return: whether a change has begun. */
static bool carry_out(struct reconciler *c, const struct reconcile_group *r, struct plan plan,
		      bool lost)
{
	struct wire_vn_change m = { .has_add = plan.add != PLAN_NONE,
				    .has_remove = plan.remove != PLAN_NONE };
	char old[PLACE_TEXT_MAX], new[PLACE_TEXT_MAX];
	const struct placement_machine *added;

	if (m.has_remove)
		m.remove = c->addrs[plan.remove];
	if (plan.add >= 0)
		m.add = c->addrs[plan.add];
	place_text(m.has_remove ? c->machines[plan.remove] : "", &m.remove, old);
	if (lost && placed_by_hand(c)) {
		SET_PROBLEM(r,
			    "the replica at %.100s is down; to have it replaced, run 'xosctl vnode"
			    " place %s replicas %u'",
			    old, c->listing.name, c->listing.n);
		return false;
	}
	if (plan.add == PLAN_NEW && !choose(c, plan.remove, r->grid->attempts++, &m.add)) {
		SET_PROBLEM(r, "no machine can take %s%.100s; %s 'xosctl vnode place'",
			    m.has_remove ? "the replica of " : "a further replica",
			    m.has_remove ? old : "",
			    c->placement.ambiguous ? PLACEMENT_AMBIGUOUS " with" :
						     "add one, or see");
		r->grid->attempts = 0;
		return false;
	}
	if (plan.add == PLAN_NEW && c->placement.ambiguous)
		env_log(c->host->env, ENV_WARN, ENV_SUB_MAIN,
			"%s: the new replica may not be on the best machine: %s", c->listing.name,
			PLACEMENT_AMBIGUOUS);
	added = machine_at(&c->placement, &m.add);
	place_text(added ? added->name : "", &m.add, new);
	if (lost && m.has_add)
		env_log(c->host->env, ENV_WARN, ENV_SUB_MAIN,
			"%s: %s has been silent for %llu s; replacing its replica with one at %s",
			c->listing.name, old,
			(unsigned long long)(r->info.heard_ns[plan.remove] / ENV_SEC), new);
	else
		env_log(c->host->env, ENV_INFO, ENV_SUB_MAIN,
			"%s: changing the replicas: add %s, remove %s", c->listing.name,
			m.has_add ? new : "none", m.has_remove ? old : "none");
	if (r->grid->attempts <= 1)
		r->grid->problem[0] = '\0';
	for (uint32_t i = 0; plan.add == PLAN_NEW && i < c->members.n; i++)
		xassert(!xos_addr_eq(&m.add, &c->addrs[i]));
	c->config.ops->change(c->config.ctx, r->grid, &m, lost && m.has_add);
	return true;
}

static bool same_members(const struct reconciler *c, const struct order_info *info)
{
	for (uint32_t i = 0; i < info->members.n; i++) {
		if (info->members.v[i].tag != c->members.v[i].tag ||
		    info->members.v[i].roles != c->members.v[i].roles)
			return false;
	}
	return info->members.n == c->members.n;
}

static void stored(void *ctx, int err, struct bytes why)
{
	struct reconciler *c = ctx;
	struct reconcile_group r;

	if (!err && c->leaving != PLAN_NONE && turn_group(c, &r) && may_change(&r) &&
	    same_members(c, &r.info))
		carry_out(c, &r, (struct plan){ PLAN_NONE, c->leaving }, false);
	turn_end(c, err && err != -EEXIST ? AGAIN_NS : NEXT_NS);
}

static bool shrinks(const struct reconcile_group *r, struct plan plan)
{
	return plan.add == PLAN_NONE && plan.remove != PLAN_NONE &&
	       r->info.members.v[plan.remove].roles & ORDER_VOTER;
}

/* Clients locate the leader through the stored voters, so only its successor may remove it. */
static void hand_over(struct reconciler *c, const struct reconcile_group *r,
		      const struct plan_member *facts)
{
	int next = plan_successor(&r->info, facts, r->grid->attempts);
	bool stuck = r->grid->attempts >= PLAN_HAND_OVERS;
	uint64_t now = env_now(c->host->env);

	if (stuck)
		SET_PROBLEM(
			r,
			"the leader's replica must be removed, but no other has become the leader;"
			" see 'xosctl vnode show all'");
	if (stuck && now - r->grid->hand_over_ns < HAND_OVER_BACKOFF_NS)
		return;
	r->grid->hand_over_ns = now;
	if (!r->grid->attempts++)
		env_log(c->host->env, ENV_INFO, ENV_SUB_MAIN,
			"%s: transferring the leadership, so that this replica can be removed",
			c->listing.name);
	if (next != PLAN_NONE)
		c->config.ops->hand_over(c->config.ctx, r->grid, r->info.members.v[next].tag);
}

/*
 * A drain is checked against the stored voters. Either it sees the smaller group, or this update
 * fails and the next turn sees the drain. If the change fails, that turn stores the voters again.
 */
static void shrink(struct reconciler *c, int leaving)
{
	struct order_members rest = c->members;

	rest.v[leaving].roles = 0;
	listing_set_members(&c->listing, &rest);
	c->leaving = leaving;
	store(c);
}

/* Have the members and the entry stayed the same during the queries? */
static bool turn_valid(const struct reconciler *c, const struct order_info *info)
{
	struct listing now;

	listing_find(c->config.desired, bytes_str(c->listing.name), &now);
	return same_members(c, info) && now.version == c->listing.version &&
	       now.replicas == c->listing.replicas && !strcmp(now.where, c->listing.where);
}

/* A group without a spec changes only for a member that is lost or retiring. */
static bool step_allowed(const struct reconciler *c, struct plan plan,
			 const struct plan_member *facts)
{
	if (plan.remove == PLAN_NONE)
		return plan.add != PLAN_NONE && c->listing.replicas;
	if (facts[plan.remove].lost)
		return true;
	/* An old copy of the desired state may ask for fewer replicas than are wanted now. */
	if (!desired_fresh(c->config.desired) && !MUTANT(place_follows_stale_spec))
		return false;
	return c->listing.replicas || facts[plan.remove].misplaced;
}

static void decide(void *ctx, int err, struct bytes why)
{
	struct reconciler *c = ctx;
	const struct desired_state *state = desired_current(c->config.desired);
	struct plan_member facts[ORDER_MEMBERS_MAX] = { 0 };
	bool misplaced = false, begun = false, lost;
	struct reconcile_group group, *r = &group;
	struct plan plan;

	if (!turn_group(c, r) || !may_change(r) || !turn_valid(c, &r->info)) {
		turn_end(c, NEXT_NS);
		return;
	}
	/* An incomplete result has usable machines, but does not show that a member is misplaced. */
	for (uint32_t i = 0; i < c->members.n; i++) {
		bool retiring = is_retiring(c, c->machines[i]);

		facts[i].drained = desired_find(state, DESIRED_DRAIN, c->machines[i]);
		/* A silent learner blocks other changes, so it gets no extra time. */
		facts[i].lost = is_lost(c, &r->info, i,
					facts[i].drained && !retiring &&
						c->members.v[i].roles & ORDER_VOTER);
		facts[i].found = c->found[i];
		facts[i].misplaced = c->listing.moving && !err &&
				     !machine_at(&c->placement, &c->addrs[i]);
		misplaced |= facts[i].misplaced;
		facts[i].misplaced |= retiring;
		facts[i].site = c->sites[i];
		facts[i].rack = c->racks[i];
	}
	plan = plan_next(&r->info, facts, c->listing.replicas ?: c->listing.n);
	lost = plan.remove >= 0 && facts[plan.remove].lost;
	if (!step_allowed(c, plan, facts)) {
		r->grid->problem[0] = '\0';
	} else if (!lost && shrinks(r, plan)) {
		if (c->members.v[plan.remove].tag == r->info.tag && !MUTANT(place_unlists_leader)) {
			hand_over(c, r, facts);
			turn_end(c, AGAIN_NS);
		} else {
			shrink(c, plan.remove);
		}
		return;
	} else {
		begun = carry_out(c, r, plan, lost);
	}
	if (c->listing.moving && !err && !misplaced) {
		c->listing.moving = false;
		c->dirty = true;
	}
	if (c->dirty && desired_fresh(c->config.desired))
		store(c);
	else
		turn_end(c, begun && r->grid->attempts <= 1 ? NEXT_NS : AGAIN_NS);
}

/* --- 2: queries to xosd ----------------------------------------------------------------- */

static void find_machines(struct reconciler *c, const char *query,
			  void (*done)(void *ctx, int err, struct bytes why))
{
	c->placement.done = done;
	if (placement_start(c->config.desired, &c->placement, bytes_str(query)))
		turn_end(c, AGAIN_NS);
}

static void roster_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct reconciler *c = ctx;
	struct wire_ctl_ring_node node;

	if (type != WIRE_CTL_RING_NODE || wire_ctl_ring_node_decode(msg, &node))
		return;
	for (uint32_t i = 0; i < c->listing.n; i++)
		c->in_roster[i] |= bytes_eq(node.machine, bytes_str(c->listing.members[i].machine));
}

/* A machine that owns no keys is never in the roster, so only leaving it shows a removal. */
static void roster_done(void *ctx, int err, struct bytes why)
{
	struct reconciler *c = ctx;

	c->roster_known = !err;
	for (uint32_t i = 0; i < c->listing.n && !err; i++) {
		struct listing_member *m = &c->listing.members[i];

		if (!*m->machine || m->in_roster || (m->checked && !c->in_roster[i]))
			continue;
		/* One that is in neither list was removed before this first check. */
		m->in_roster = c->in_roster[i] || !machine_at(&c->placement, &m->addr);
		m->checked = c->dirty = true;
	}
	find_machines(c, c->listing.where, decide);
}

static void members_found(void *ctx, int err, struct bytes why)
{
	uint8_t memory[WIRE_CTL_RING_SHOW_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	struct reconciler *c = ctx;

	for (uint32_t i = 0; i < c->members.n; i++) {
		const struct placement_machine *found = machine_at(&c->placement, &c->addrs[i]);
		struct listing_member *m = listing_member(&c->listing, &c->addrs[i]);

		c->found[i] = found;
		string_set(c->machines[i], sizeof(c->machines[i]),
			   bytes_str(found ? found->name :
				     m	   ? m->machine :
					     ""));
		string_set(c->sites[i], sizeof(c->sites[i]), bytes_str(found ? found->site : ""));
		string_set(c->racks[i], sizeof(c->racks[i]), bytes_str(found ? found->rack : ""));
		if (found && m && strcmp(m->machine, found->name)) {
			*m = (struct listing_member){ .addr = found->addr };
			memcpy(m->machine, found->name, sizeof(m->machine));
		}
	}
	memset(c->in_roster, 0, sizeof(c->in_roster));
	if (wire_ctl_ring_show_encode(&(struct wire_ctl_ring_show){ .seq = 1, .all = true }, &b) ||
	    host_ask_begin(c->host, &c->roster, buf_bytes(&b)))
		turn_end(c, AGAIN_NS);
}

/* --- 1: the entry ----------------------------------------------------------------------- */

void reconciler_claimed(struct reconciler *c, int err)
{
	struct reconcile_group r;

	if (turn_group(c, &r) && err == -EEXIST)
		SET_PROBLEM(
			&r,
			"the grid routes this name to another virtual node; back up one of them,"
			" and delete it on a machine that has a replica of it");
	turn_end(c, AGAIN_NS);
}

static bool needs_change(const struct reconciler *c, const struct order_info *info)
{
	const struct listing *l = &c->listing;

	for (uint32_t i = 0; i < l->n; i++) {
		if (is_retiring(c, l->members[i].machine))
			return true;
	}
	for (uint32_t i = 0; i < info->members.n; i++) {
		if (is_silent(info, i))
			return true;
	}
	return l->replicas && (l->moving || l->n != l->replicas || info->members.n != l->n);
}

/* A machine that was outside the roster at its first check may join later. */
static bool lookup_due(const struct reconcile_group *r, const struct listing *l, uint64_t now)
{
	bool all_found = true;

	for (uint32_t i = 0; i < l->n; i++)
		all_found &= l->members[i].in_roster;
	if (all_found || now < r->grid->lookup_ns)
		return false;
	r->grid->lookup_ns = now + (ENV_SEC << r->grid->lookups);
	r->grid->lookups += r->grid->lookups < LOOKUP_DOUBLINGS;
	return true;
}

static void turn_begin(struct reconciler *c, const struct reconcile_group *r)
{
	const struct order_info *info = &r->info;
	const struct desired *desired = c->config.desired;
	struct listing *l = &c->listing;
	bool listed = listing_find(c->config.desired, bytes_str(r->name), l);
	bool contested = listed && l->group != info->id;

	xassert(!c->busy && may_change(r));
	c->busy = true;
	c->group = l->group = info->id;
	c->dirty = listing_set_members(l, &info->members) || l->outdated ||
		   l->origin != desired_current(desired)->origin;
	if (!listed)
		l->creator = c->config.self;
	else if (!contested)
		r->grid->unregistered = false;
	c->new_spec = r->grid->unregistered;
	if (c->new_spec) {
		l->replicas = r->grid->restored.replicas;
		memcpy(l->where, r->grid->restored.where, sizeof(l->where));
		l->moving = *l->where;
	}
	if (contested) {
		c->config.ops->claim(c->config.ctx, l);
	} else if (c->dirty && desired_fresh(desired)) {
		r->grid->attempts = r->grid->lookups = 0;
		r->grid->lookup_ns = 0;
		store(c);
	} else if (needs_change(c, info) || lookup_due(r, l, env_now(c->host->env))) {
		c->members = info->members;
		for (uint32_t i = 0; i < c->members.n; i++)
			c->addrs[i] = c->members.v[i].addr;
		c->placement.used_n = c->members.n;
		c->placement.seed = crc32c(0, l->name, strlen(l->name));
		find_machines(c, "", members_found);
	} else {
		r->grid->problem[0] = '\0';
		turn_end(c, NEXT_NS);
	}
}

/* Remove an entry whose group has a tombstone. */
static void sweep(struct reconciler *c)
{
	const struct desired_state *state = desired_current(c->config.desired);

	if (c->swept == state->version || !desired_fresh(c->config.desired))
		return;
	c->swept = state->version;
	desired_for_each(e, state, VNODE_KIND) {
		if (listing_find(c->config.desired, bytes_str(e->name), &c->listing) ||
		    !c->listing.ended)
			continue;
		c->busy = true;
		c->group = 0;
		store(c);
		return;
	}
}

static void report_problems(struct reconciler *c)
{
	struct reconcile_group r = { .grid = NULL };
	struct health_summary s = { 0 };

	while (next_group(c, &r)) {
		if (!r.leads && !*r.grid->alias)
			r.grid->problem[0] = '\0';
		if (*r.grid->problem && !MUTANT(place_hides_shortage))
			health_summary_add(&s, r.name, "virtual node %s: %s", r.name,
					   r.grid->problem);
	}
	if (*s.text)
		health_set(c->host->health, HEALTH_vnode_placement, HEALTH_WARNING, "%s", s.text);
	else
		health_unset(c->host->health, HEALTH_vnode_placement,
			     "no virtual node that is led here has a placement problem");
}

/* The group that has waited longest. */
static bool next_due(const struct reconciler *c, uint64_t now, struct reconcile_group *next)
{
	struct reconcile_group r = { .grid = NULL };

	for (next->grid = NULL; next_group(c, &r);) {
		if (r.grid->turn_ns <= (next->grid ? next->grid->turn_ns : now) && may_change(&r))
			*next = r;
	}
	return next->grid;
}

void reconciler_poll(struct reconciler *c)
{
	uint64_t now = env_now(c->host->env);
	struct reconcile_group r;

	report_problems(c);
	if (!c->busy)
		sweep(c);
	while (!c->busy && *desired_machine(c->config.desired) && next_due(c, now, &r))
		turn_begin(c, &r);
}

struct reconciler *reconciler_create(const struct reconcile_config *config)
{
	struct reconciler *c = calloc(1, sizeof(*c));

	if (!c)
		return NULL;
	c->config = *config;
	c->leaving = PLAN_NONE;
	c->host = desired_host(config->desired);
	c->placement.agent = "vnoded";
	c->placement.used = c->addrs;
	c->roster.item = roster_item;
	c->roster.done = roster_done;
	c->update.done = stored;
	c->placement.ctx = c->roster.ctx = c->update.ctx = c;
	return c;
}

void reconciler_destroy(struct reconciler *c)
{
	if (!c)
		return;
	placement_cancel(&c->placement);
	host_ask_end(c->host, &c->roster);
	desired_update_cancel(&c->update);
	free(c);
}
