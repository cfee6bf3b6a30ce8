// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Maintains the placement of a vip of the grid. The contact node does that; other agents write
 * only if there is no placement or its contact node is gone. Every write is conditional and needs
 * the store's quorum, so a machine that is cut off changes nothing.
 */
#include "planner_priv.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/base/mutant.h>
#include <grid/desired/maintenance.h>
#include <grid/host/host.h>
#include <dserver/grid/plan.h>

#define SEARCH_NS	  (5 * ENV_SEC)
#define WRITE_NS	  (500 * ENV_MS)
/* A member that is down is replaced after this time ... */
#define LOST_NS		  (10 * ENV_SEC)
/* ... and removed after this, or ten times this if its host responds and may have connections. */
#define EXPIRED_NS	  (60 * ENV_SEC)
/* One search may miss a machine. */
#define REJECTIONS	  2
/* However large the grid is, about this many other machines search in each interval. */
#define OUTSIDE_SEARCHERS 8

static void track_placement(struct planner *p, const struct vip_placement *placement)
{
	struct tracked next[VIP_MEMBERS_MAX] = { 0 };

	for (uint32_t i = 0; i < placement->n; i++) {
		next[i].addr = placement->members[i].addr;
		for (uint32_t j = 0; j < VIP_MEMBERS_MAX; j++) {
			if (xos_addr_eq(&p->tracked[j].addr, &next[i].addr))
				next[i] = p->tracked[j];
		}
	}
	memcpy(p->tracked, next, sizeof(next));
}

/* --- searching --------------------------------------------------------------------------- */

static void search_done(void *ctx, int err, struct bytes why)
{
	struct planner *p = ctx;

	p->in_flight = false;
	p->err = err == -EDOM ? 0 : err;
}

static void search_start(struct planner *p, const struct planner_view *v, enum search_step step,
			 struct bytes query)
{
	for (uint32_t i = 0; i < v->placement->n; i++)
		p->used[i] = v->placement->members[i].addr;
	p->search.used_n = v->placement->n;
	p->step = step;
	p->err = placement_start(p->desired, &p->search, query);
	p->in_flight = !p->err;
}

static bool search_found(const struct planner *p, const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < p->search.n; i++) {
		if (xos_addr_eq(&p->search.machines[i].addr, addr))
			return true;
	}
	return false;
}

static void take_running(struct planner *p, const struct planner_view *v, uint64_t now)
{
	p->machines = p->search.n;
	for (struct tracked *t = p->tracked; t < p->tracked + v->placement->n; t++)
		t->missing_ns = search_found(p, &t->addr) ? 0 : t->missing_ns ?: now;
}

static bool is_v4(const struct xos_addr *addr)
{
	static const uint8_t mapped[] = { [10] = 0xff, 0xff };

	return !memcmp(addr->ip, mapped, sizeof(mapped));
}

/* The members of a vip need addresses of one family that the others can reach. */
static bool can_tunnel(const struct planner_view *v, const struct xos_addr *addr)
{
	const struct xos_addr *model = v->placement->n ? &v->placement->contact : &v->self;

	return !xos_addr_is_loopback(addr) && is_v4(addr) == is_v4(model);
}

static void set_machine(struct wire_vip_member *m, const char *machine)
{
	m->machine = bytes_str(machine);
	m->has_machine = !bytes_eq(m->name, m->machine);
}

/* The weight and the drain of a member are stored under its name, so it returns under that. */
static struct wire_vip_member candidate_of(const struct planner *p, const struct vip_spec *spec,
					   uint32_t i)
{
	struct wire_vip_member m = p->candidates[i];

	for (uint32_t j = 0; j < spec->overrides_n; j++) {
		if (spec->overrides[j].has_addr && xos_addr_eq(&spec->overrides[j].addr, &m.addr))
			m.name = spec->overrides[j].name;
	}
	set_machine(&m, p->names[i]);
	return m;
}

static void take_matching(struct planner *p, const struct planner_view *v, uint64_t now)
{
	bool doubt = false;

	p->ambiguous = p->search.ambiguous;
	p->candidates_n = 0;
	for (uint32_t i = 0; i < p->search.n && p->candidates_n < VIP_MEMBERS_MAX; i++) {
		const struct placement_machine *m = &p->search.machines[i];
		char *name = memcpy(p->names[p->candidates_n], m->name, sizeof(m->name));

		if (*name && vip_spec_allows(v->spec, bytes_str(name), &m->addr) &&
		    can_tunnel(v, &m->addr))
			p->candidates[p->candidates_n++] =
				(struct wire_vip_member){ .name = bytes_str(name),
							  .addr = m->addr };
	}
	for (uint32_t i = 0; i < v->placement->n; i++) {
		struct tracked *t = &p->tracked[i];

		/* An ambiguous result has usable machines, but does not show that a member is misplaced. */
		if (p->ambiguous || search_found(p, &t->addr))
			t->rejections = 0;
		else if (!t->missing_ns && t->rejections < REJECTIONS)
			doubt |= ++t->rejections < REJECTIONS;
	}
	p->step = SEARCH_IDLE;
	p->searched = doubt ? 0 : p->search_version;
	p->searched_ns = now;
	p->search_ns = now + SEARCH_NS * (v->serves ? 1 : 1 + p->machines / OUTSIDE_SEARCHERS);
}

static void search_advance(struct planner *p, const struct planner_view *v, uint64_t now)
{
	if (p->in_flight)
		return;
	if (p->step == SEARCH_IDLE) {
		if (now < p->search_ns && (p->err || p->searched == v->spec_version))
			return;
		p->search_version = v->spec_version;
		search_start(p, v, SEARCH_RUNNING, bytes_str(""));
		return;
	}
	if (p->err) {
		p->step = SEARCH_IDLE;
		p->search_ns = now + ENV_SEC;
		return;
	}
	if (p->step == SEARCH_RUNNING)
		take_running(p, v, now);
	if (p->step == SEARCH_RUNNING && v->spec->query.len)
		search_start(p, v, SEARCH_MATCHING, v->spec->query);
	else
		take_matching(p, v, now);
}

/* Results are discarded while this agent has no use for them, so that none is old when it has. */
static void search_reset(struct planner *p)
{
	placement_cancel(&p->search);
	memset(p->tracked, 0, sizeof(p->tracked));
	p->in_flight = false;
	p->step = SEARCH_IDLE;
	p->searched = 0;
}

/* --- the contact node -------------------------------------------------------------------- */

static void observe_group(struct planner *p, const struct planner_view *v, struct vip_plan *plan,
			  uint64_t now)
{
	struct vip_placement *next = &plan->placement;

	if (!xos_addr_eq(&next->contact, &v->self))
		next->standby = next->contact;
	next->contact = v->self;
	next->announced = v->announced;
	next->applied = v->spec_version;
	for (uint32_t i = 0; i < next->n; i++) {
		struct tracked *t = &p->tracked[i];
		const struct planner_member *m = &v->members[i];
		uint64_t down;

		t->down_ns = m->alive ? 0 : t->down_ns ?: now;
		down = t->down_ns ? now - t->down_ns : 0;
		next->members[i].state = m->state;
		plan->facts[i].lost = down >= LOST_NS;
		plan->facts[i].expired = down >= (m->failed ? EXPIRED_NS : 10 * EXPIRED_NS);
		plan->facts[i].fitness = m->fitness;
	}
}

/* --- the other agents -------------------------------------------------------------------- */

bool planner_found_none(const struct planner *p)
{
	return p && p->searched && !p->candidates_n;
}

bool planner_ambiguous(const struct planner *p)
{
	return p && p->searched && p->ambiguous;
}

bool planner_abandoned(const struct planner *p, const struct vip_placement *placement)
{
	for (uint32_t i = 0; p && i < placement->n; i++) {
		if (!p->tracked[i].missing_ns ||
		    p->searched_ns < p->tracked[i].missing_ns + LOST_NS)
			return false;
	}
	return p && p->searched;
}

/* Return: whether the vip needs a new contact node. Members decide that as long as one runs. */
static bool observe_searches(struct planner *p, const struct planner_view *v, struct vip_plan *plan)
{
	struct vip_placement *next = &plan->placement;

	for (uint32_t i = 0; i < next->n; i++) {
		plan->facts[i].lost = p->tracked[i].missing_ns;
		if (plan->facts[i].lost)
			next->members[i].state = WIRE_VIP_STATE_DOWN;
		else if (xos_addr_eq(&next->members[i].addr, &next->contact))
			return false;
	}
	next->announced = false;
	return v->serves || planner_abandoned(p, v->placement);
}

/* --- writing ----------------------------------------------------------------------------- */

static void write_done(void *ctx, int err, struct bytes why)
{
	struct planner *p = ctx;

	p->writing = false;
	p->write_ns = env_now(p->env) + WRITE_NS;
	if (err && err != -EEXIST)
		env_log(p->env, ENV_WARN, ENV_SUB_MAIN,
			"cannot store the placement of vip %s, retrying: %s", p->name,
			strerror(-err));
}

static void write_placement(struct planner *p, const struct planner_view *v,
			    const struct vip_placement *next)
{
	struct desired *d = p->desired;
	const struct desired_entry *old =
		desired_find(desired_current(d), VIP_PLACEMENT_KIND, p->name);
	struct desired_change change = { .kind = VIP_PLACEMENT_KIND,
					 .name = p->name,
					 .conditional = true,
					 .expected = v->placement_version };
	uint8_t mem[WIRE_VIP_PLACEMENT_SIZE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));

	/* Members follow only the highest generation, so a lower one would be ignored for good. */
	xassert(next->generation >= v->placement->generation && next->generation >= v->generation);
	if (p->writing || env_now(p->env) < p->write_ns || vip_placement_encode(next, &b))
		return;
	change.value = buf_bytes(&b);
	if (!old || !bytes_eq(old->value, change.value))
		p->writing = !desired_update(d, &p->update, &change, 1);
}

/* The clock keeps generations rising when a vip is deleted and added again. */
static uint64_t generation_after(const struct planner *p, uint64_t generation)
{
	uint64_t ms = env_wall(p->env) / ENV_MS;

	return ms > generation ? ms : generation + 1;
}

/* Imported vips of one port may share their address. Does one of the others lack this member? */
static bool is_partial(const struct planner *p, const struct desired_state *state,
		       const struct xos_addr *member)
{
	struct vip_placement other;
	struct xos_addr vip, addr;

	xos_addr_parse(p->name, 0, &vip);
	desired_for_each(e, state, VIP_PLACEMENT_KIND) {
		if (!xos_addr_parse(e->name, 0, &addr) && addr.port != vip.port &&
		    !memcmp(addr.ip, vip.ip, sizeof(vip.ip)) &&
		    !vip_placement_decode(e->value, &other) && !vip_placement_find(&other, member))
			return true;
	}
	return false;
}

static void replan(struct planner *p, const struct planner_view *v, uint64_t now)
{
	const struct desired_state *state = desired_current(p->desired);
	struct wire_vip_member candidates[VIP_MEMBERS_MAX];
	struct vip_plan plan = { .placement = *v->placement,
				 .wanted = v->spec->members,
				 .candidates = candidates,
				 .generation = generation_after(p, v->placement->generation) };

	/* A search lists drained members too, and is some seconds old. */
	for (uint32_t i = 0; i < p->candidates_n; i++) {
		if (!machine_drained(state, p->names[i]))
			candidates[plan.candidates_n++] = candidate_of(p, v->spec, i);
	}
	for (uint32_t i = 0; i < v->placement->n; i++) {
		struct wire_vip_member *m = &plan.placement.members[i];
		char name[WIRE_VIP_NAME_MAX + 1] = "";

		for (uint32_t j = 0; j < p->candidates_n; j++) {
			if (xos_addr_eq(&p->candidates[j].addr, &m->addr))
				set_machine(m, p->names[j]);
		}
		memcpy(name, vip_member_machine(m).data, vip_member_machine(m).len);
		plan.facts[i].drained = machine_drained(state, name);
		plan.facts[i].partial = is_partial(p, state, &m->addr);
		plan.facts[i].rejected =
			(machine_retiring(state, name) && !MUTANT(retire_keeps_vip)) ||
			p->tracked[i].rejections == REJECTIONS ||
			(!vip_spec_allows(v->spec, m->name, &m->addr) &&
			 !vip_spec_allows(v->spec, bytes_str(name), &m->addr));
	}
	plan.placement.had_ports |= v->spec->ports_n > 0;
	if (v->contact)
		observe_group(p, v, &plan, now);
	else if (!observe_searches(p, v, &plan))
		return;
	/* Without a successor, the states still show that the vip is down. */
	if (vip_plan_next(&plan) || plan.placement.n)
		write_placement(p, v, &plan.placement);
}

/* A search would still find the old pair. The member whose write succeeds picks a standby later. */
static void replace_pair(struct planner *p, const struct planner_view *v)
{
	struct vip_placement next = *v->placement;

	next.contact = v->self;
	next.standby = (struct xos_addr){ .port = 0 };
	next.announced = false;
	next.generation = generation_after(p, v->generation);
	write_placement(p, v, &next);
}

struct planner *planner_create(struct desired *desired, const struct xos_addr *vip)
{
	struct planner *p = calloc(1, sizeof(*p));

	if (!p)
		return NULL;
	p->desired = desired;
	p->env = desired_host(desired)->env;
	xos_addr_format(vip, p->name);
	p->search.agent = "handoffd";
	p->search.used = p->used;
	p->search.seed = crc32c(0, vip->ip, sizeof(vip->ip));
	p->search.done = search_done;
	p->search.ctx = p;
	p->update.done = write_done;
	p->update.ctx = p;
	return p;
}

void planner_step(struct planner *p, const struct planner_view *v)
{
	uint64_t now = env_now(p->env);

	xassert(v->spec_version && (v->serves || !v->contact));
	if (v->pair_lost && v->generation == v->placement->generation) {
		replace_pair(p, v);
		return;
	}
	if (!desired_fresh(p->desired) || (!v->contact && !v->orphaned)) {
		search_reset(p);
		return;
	}
	/* Either this copy lags and the write fails, or an old backup has been restored. */
	if (v->generation > v->placement->generation) {
		struct vip_placement next = *v->placement;

		next.generation = generation_after(p, v->generation);
		write_placement(p, v, &next);
		return;
	}
	track_placement(p, v->placement);
	search_advance(p, v, now);
	if (p->searched == v->spec_version)
		replan(p, v, now);
}

void planner_destroy(struct planner *p)
{
	if (!p)
		return;
	placement_cancel(&p->search);
	desired_update_cancel(&p->update);
	free(p);
}
