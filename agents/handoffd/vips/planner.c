// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Maintains the placement of a vip of the grid. The contact node does that; other agents write
 * only if there is no placement or its contact node is gone. Every write is conditional and needs
 * the store's quorum, so a machine that is cut off changes nothing.
 */
#include "local.h"

#include <stdlib.h>

#include <common/base/crc32c.h>
#include <grid/desired/placement.h>
#include <common/daemon/log.h>
#include <common/net/resolve.h>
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

/**
 * struct tracked - a member of the placement
 * @addr: its agent
 * @down_ns: (contact node) since when it has been down; 0 if it is not
 * @missing_ns: since when searches have not found its agent; 0 if they have
 * @rejections: consecutive searches in which it ran but was not eligible
 */
struct tracked {
	struct xos_addr addr;
	uint64_t down_ns;
	uint64_t missing_ns;
	uint32_t rejections;
};

/* A search has two steps: all machines that run handoffd, then those that match the query. */
enum search_step { SEARCH_IDLE, SEARCH_RUNNING, SEARCH_MATCHING };

/**
 * struct planner - this agent's part in the placement of one vip
 * @step: of the search
 * @in_flight: @search has not ended
 * @err: its result
 * @search_version: version of the spec at the start of the search
 * @searched: the same for the last complete search
 * @searched_ns: when that ended
 * @search_ns: when the next one may start
 * @machines: that run handoffd
 * @writing: @update has not ended
 * @write_ns: when the next one may start
 * @tracked: in the order of the placement
 * @used: their addresses at the start of the search
 * @candidates_n: eligible machines
 * @candidates: these
 * @names: their names
 * @search: request to the selection service
 * @update: request to the store
 */
struct planner {
	enum search_step step;
	bool in_flight;
	int err;
	uint64_t search_version;
	uint64_t searched;
	uint64_t searched_ns;
	uint64_t search_ns;
	uint32_t machines;
	bool writing;
	uint64_t write_ns;
	struct tracked tracked[VIP_MEMBERS_MAX];
	struct xos_addr used[VIP_MEMBERS_MAX];
	uint32_t candidates_n;
	struct wire_vip_member candidates[VIP_MEMBERS_MAX];
	char names[VIP_MEMBERS_MAX][PLACEMENT_NAME_MAX];
	struct placement search;
	struct desired_update update;
};

static bool is_contact(const struct local_vip *v)
{
	return local_serves(v) && v->group->self_contact;
}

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
	p->err = err;
}

static void search_start(struct local_vip *v, enum search_step step, struct bytes query)
{
	struct planner *p = v->planner;

	for (uint32_t i = 0; i < v->placement.n; i++)
		p->used[i] = v->placement.members[i].addr;
	p->search.used_n = v->placement.n;
	p->step = step;
	p->err = placement_start(v->all->agent->desired, &p->search, query);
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

static void take_running(struct local_vip *v, uint64_t now)
{
	struct planner *p = v->planner;

	p->machines = p->search.n;
	for (struct tracked *t = p->tracked; t < p->tracked + v->placement.n; t++)
		t->missing_ns = search_found(p, &t->addr) ? 0 : t->missing_ns ?: now;
}

/* The members of a vip need addresses of one family that the others can reach. */
static bool can_tunnel(const struct local_vip *v, const struct xos_addr *addr)
{
	const struct xos_addr *model = v->placement.n ? &v->placement.contact :
							&v->all->kernel->self;

	return !xos_addr_is_loopback(addr) && resolve_is_v4(addr) == resolve_is_v4(model);
}

static void take_matching(struct local_vip *v, uint64_t now)
{
	struct planner *p = v->planner;
	bool doubt = false;

	p->candidates_n = 0;
	for (uint32_t i = 0; i < p->search.n && p->candidates_n < VIP_MEMBERS_MAX; i++) {
		const struct placement_machine *m = &p->search.machines[i];
		char *name = memcpy(p->names[p->candidates_n], m->name, sizeof(m->name));

		if (*name && vip_spec_allows(&v->spec, bytes_str(name), &m->addr) &&
		    can_tunnel(v, &m->addr))
			p->candidates[p->candidates_n++] =
				(struct wire_vip_member){ .name = bytes_str(name),
							  .addr = m->addr };
	}
	for (uint32_t i = 0; i < v->placement.n; i++) {
		struct tracked *t = &p->tracked[i];

		if (search_found(p, &t->addr))
			t->rejections = 0;
		else if (!t->missing_ns && t->rejections < REJECTIONS)
			doubt |= ++t->rejections < REJECTIONS;
	}
	p->step = SEARCH_IDLE;
	p->searched = doubt ? 0 : p->search_version;
	p->searched_ns = now;
	p->search_ns =
		now + SEARCH_NS * (local_serves(v) ? 1 : 1 + p->machines / OUTSIDE_SEARCHERS);
}

static void search_advance(struct local_vip *v, uint64_t now)
{
	struct planner *p = v->planner;

	if (p->in_flight)
		return;
	if (p->step == SEARCH_IDLE) {
		if (now < p->search_ns && (p->err || p->searched == v->spec_version))
			return;
		p->search_version = v->spec_version;
		search_start(v, SEARCH_RUNNING, bytes_str(""));
		return;
	}
	if (p->err) {
		p->step = SEARCH_IDLE;
		p->search_ns = now + ENV_SEC;
		return;
	}
	if (p->step == SEARCH_RUNNING)
		take_running(v, now);
	if (p->step == SEARCH_RUNNING && v->spec.query.len)
		search_start(v, SEARCH_MATCHING, v->spec.query);
	else
		take_matching(v, now);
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

static void apply_members(struct local_vip *v)
{
	struct group_member list[VIP_MEMBERS_MAX];

	for (uint32_t i = 0; i < v->placement.n; i++) {
		const struct wire_vip_member *m = &v->placement.members[i];
		const struct wire_vip_override o = vip_spec_override(&v->spec, m->name);

		list[i] = (struct group_member){
			.name_len = (uint8_t)m->name.len,
			.addr = m->addr,
			.weight = o.weight,
			.state = o.drain || m->leaving ? WIRE_DS_MEMBER_STATE_DRAINING :
							 WIRE_DS_MEMBER_STATE_ACTIVE,
			.deadline_s = o.has_deadline_s ? o.deadline_s : v->spec.deadline_s,
		};
		memcpy(list[i].name, m->name.data, m->name.len);
	}
	dserver_members_set(v->all->core, &v->addr, list, v->placement.n);
}

static uint32_t member_state(const struct local_vip *v, const struct group_member *m)
{
	if (!m || (!m->boot && m->life != WIRE_DS_MEMBER_LIFE_FAILED))
		return WIRE_VIP_STATE_STARTING;
	if (m->life != WIRE_DS_MEMBER_LIFE_ALIVE)
		return WIRE_VIP_STATE_DOWN;
	if (m->state == WIRE_DS_MEMBER_STATE_DRAINING)
		return m->has_left && !m->left ? WIRE_VIP_STATE_DRAINED : WIRE_VIP_STATE_DRAINING;
	if (local_member_fault(v, m))
		return WIRE_VIP_STATE_UNHEALTHY;
	return m->reported && paths_state(v, m->number) != PATH_PENDING ? WIRE_VIP_STATE_SERVING :
									  WIRE_VIP_STATE_STARTING;
}

static void observe_group(struct local_vip *v, struct vip_plan *plan, uint64_t now)
{
	struct vip_placement *next = &plan->placement;

	if (!xos_addr_eq(&next->contact, &v->group->contact))
		next->standby = next->contact;
	next->contact = v->group->contact;
	next->announced = v->uplink.held && !*v->uplink.fault;
	next->applied = v->spec_version;
	for (uint32_t i = 0; i < next->n; i++) {
		struct tracked *t = &v->planner->tracked[i];
		const struct group_member *m = group_find_addr(v->group, &t->addr);
		bool failed = !m || m->life == WIRE_DS_MEMBER_LIFE_FAILED;
		uint64_t down;

		t->down_ns = m && m->life == WIRE_DS_MEMBER_LIFE_ALIVE ? 0 : t->down_ns ?: now;
		down = t->down_ns ? now - t->down_ns : 0;
		next->members[i].state = member_state(v, m);
		plan->facts[i].lost = down >= LOST_NS;
		plan->facts[i].expired = down >= (failed ? EXPIRED_NS : 10 * EXPIRED_NS);
		plan->facts[i].fitness = m ? m->health.fitness : 0;
	}
}

/* --- the other agents -------------------------------------------------------------------- */

bool planner_found_none(const struct local_vip *v)
{
	return v->planner && v->planner->searched && !v->planner->candidates_n;
}

bool planner_abandoned(const struct local_vip *v)
{
	const struct planner *p = v->planner;

	for (uint32_t i = 0; p && i < v->placement.n; i++) {
		if (!p->tracked[i].missing_ns ||
		    p->searched_ns < p->tracked[i].missing_ns + LOST_NS)
			return false;
	}
	return p && p->searched;
}

/* Return: whether the vip needs a new contact node. Members decide that as long as one runs. */
static bool observe_searches(struct local_vip *v, struct vip_plan *plan)
{
	struct vip_placement *next = &plan->placement;

	for (uint32_t i = 0; i < next->n; i++) {
		plan->facts[i].lost = v->planner->tracked[i].missing_ns;
		if (plan->facts[i].lost)
			next->members[i].state = WIRE_VIP_STATE_DOWN;
		else if (xos_addr_eq(&next->members[i].addr, &next->contact))
			return false;
	}
	next->announced = false;
	return local_serves(v) || planner_abandoned(v);
}

/* --- writing ----------------------------------------------------------------------------- */

static void write_done(void *ctx, int err, struct bytes why)
{
	struct local_vip *v = ctx;

	v->planner->writing = false;
	v->planner->write_ns = env_now(v->all->env) + WRITE_NS;
	if (err && err != -EEXIST)
		log_say(ENV_WARN, "cannot store the placement of vip %s, retrying: %s", v->name,
			strerror(-err));
}

static void write_placement(struct local_vip *v, const struct vip_placement *next)
{
	struct desired *d = v->all->agent->desired;
	const struct desired_entry *old =
		desired_find(desired_current(d), VIP_PLACEMENT_KIND, v->name);
	struct desired_change change = { .kind = VIP_PLACEMENT_KIND,
					 .name = v->name,
					 .conditional = true,
					 .expected = v->placement_version };
	uint8_t mem[WIRE_VIP_PLACEMENT_SIZE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	struct planner *p = v->planner;

	if (p->writing || env_now(v->all->env) < p->write_ns || vip_placement_encode(next, &b))
		return;
	change.value = buf_bytes(&b);
	if (!old || !bytes_eq(old->value, change.value))
		p->writing = !desired_update(d, &p->update, &change, 1);
}

/* The clock keeps generations rising when a vip is deleted and added again. */
static uint64_t generation_after(const struct local_vip *v, uint64_t generation)
{
	uint64_t ms = env_wall(v->all->env) / ENV_MS;

	return ms > generation ? ms : generation + 1;
}

static bool machine_drained(const struct local_vip *v, struct bytes machine)
{
	char name[WIRE_VIP_NAME_MAX + 1] = "";

	memcpy(name, machine.data, machine.len);
	return desired_find(desired_current(v->all->agent->desired), DESIRED_DRAIN, name);
}

static void replan(struct local_vip *v, uint64_t now)
{
	const struct planner *p = v->planner;
	struct vip_plan plan = { .placement = v->placement,
				 .wanted = v->spec.members,
				 .candidates = p->candidates,
				 .candidates_n = p->candidates_n,
				 .generation = generation_after(v, v->placement.generation) };

	for (uint32_t i = 0; i < v->placement.n; i++) {
		const struct wire_vip_member *m = &v->placement.members[i];

		plan.facts[i].drained = machine_drained(v, m->name);
		plan.facts[i].rejected = p->tracked[i].rejections == REJECTIONS ||
					 !vip_spec_allows(&v->spec, m->name, &m->addr);
	}
	if (is_contact(v))
		observe_group(v, &plan, now);
	else if (!observe_searches(v, &plan))
		return;
	/* Without a successor, the states still show that the vip is down. */
	if (vip_plan_next(&plan) || plan.placement.n)
		write_placement(v, &plan.placement);
}

static struct planner *planner_create(struct local_vip *v)
{
	struct planner *p = calloc(1, sizeof(*p));

	if (!p)
		return NULL;
	p->search.agent = "handoffd";
	p->search.used = p->used;
	p->search.seed = crc32c(0, v->addr.ip, sizeof(v->addr.ip));
	p->search.done = search_done;
	p->search.ctx = p;
	p->update.done = write_done;
	p->update.ctx = v;
	return p;
}

void planner_run(struct local_vip *v)
{
	struct dserver_view view = { .silent_ns = VIP_ORPHANED_NS };
	uint64_t now = env_now(v->all->env);

	v->planner = v->planner ?: planner_create(v);
	if (!v->planner)
		return;
	if (local_serves(v))
		view = dserver_view(v->all->core, &v->addr);
	if (!desired_fresh(v->all->agent->desired) ||
	    (!is_contact(v) && view.silent_ns < VIP_ORPHANED_NS)) {
		search_reset(v->planner);
		return;
	}
	/* Either this copy lags and the write fails, or an old backup has been restored. */
	if (view.roles.generation > v->placement.generation) {
		struct vip_placement next = v->placement;

		next.generation = generation_after(v, view.roles.generation);
		write_placement(v, &next);
		return;
	}
	if (is_contact(v))
		apply_members(v);
	track_placement(v->planner, &v->placement);
	search_advance(v, now);
	if (v->planner->searched == v->spec_version)
		replan(v, now);
}

void planner_close(struct local_vip *v)
{
	if (!v->planner)
		return;
	placement_cancel(&v->planner->search);
	desired_update_cancel(&v->planner->update);
	free(v->planner);
}
