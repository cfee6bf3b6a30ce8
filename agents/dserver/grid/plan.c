// SPDX-License-Identifier: GPL-2.0-or-later
#include "plan.h"

/* Ranks for the pair, after those of enum wire_ds_fitness. */
#define RANK_PARTIAL 7
#define RANK_SILENT 8
#define RANK_LOST   9

static void choose_members(struct vip_plan *p)
{
	uint32_t wanted = p->wanted ? p->wanted : VIP_MEMBERS_MAX, good = 0;
	struct vip_placement *v = &p->placement;
	bool successor = false;

	for (uint32_t i = 0; i < v->n; i++) {
		struct wire_vip_member *m = &v->members[i];
		bool counts = !p->facts[i].lost && !p->facts[i].drained;

		m->leaving = p->facts[i].rejected || (counts && good == wanted);
		good += counts && !m->leaving;
		successor |= !m->leaving && m->state == WIRE_VIP_STATE_SERVING;
	}
	for (uint32_t i = 0; i < p->candidates_n && good < wanted && v->n < VIP_MEMBERS_MAX; i++) {
		if (vip_placement_find(v, &p->candidates[i].addr))
			continue;
		v->members[v->n++] = p->candidates[i];
		good++;
	}
	/* A mistaken query must not end the service. */
	for (uint32_t i = 0; i < v->n && !successor; i++)
		v->members[i].leaving &= good && v->members[i].state != WIRE_VIP_STATE_SERVING;
}

static void remove_members(struct vip_plan *p)
{
	struct vip_placement *v = &p->placement;
	uint32_t n = 0;

	for (uint32_t i = 0; i < v->n; i++) {
		const struct wire_vip_member *m = &v->members[i];
		bool done = m->leaving && (m->state == WIRE_VIP_STATE_DRAINED || p->facts[i].lost);

		if ((done || p->facts[i].expired) && !xos_addr_eq(&m->addr, &v->contact))
			continue;
		p->facts[n] = p->facts[i];
		v->members[n++] = *m;
	}
	v->n = n;
}

static uint32_t rank(const struct vip_plan *p, const struct wire_vip_member *m)
{
	const struct vip_plan_facts *f = m ? &p->facts[m - p->placement.members] : NULL;

	if (!f || f->lost)
		return RANK_LOST;
	/* A standby keeps its role while it restarts. */
	if ((m->state == WIRE_VIP_STATE_STARTING || m->state == WIRE_VIP_STATE_DOWN) &&
	    !xos_addr_eq(&m->addr, &p->placement.standby))
		return RANK_SILENT;
	/* With the address, it would refuse the other vip's clients. */
	if (f->partial)
		return RANK_PARTIAL;
	if (!f->fitness && (m->leaving || f->drained))
		return WIRE_DS_FITNESS_LEAVING;
	return f->fitness;
}

/* The best member besides the contact node; the standby if none is better. May be NULL. */
static const struct wire_vip_member *best_other(const struct vip_plan *p)
{
	const struct vip_placement *v = &p->placement;
	const struct wire_vip_member *best = vip_placement_find(v, &v->standby);

	for (const struct wire_vip_member *m = v->members; m < v->members + v->n; m++) {
		if (!xos_addr_eq(&m->addr, &v->contact) && rank(p, m) < rank(p, best))
			best = m;
	}
	return best;
}

/* A working contact node is never replaced here: it hands its role to the standby first. */
bool vip_plan_next(struct vip_plan *p)
{
	struct vip_placement *v = &p->placement;
	const struct xos_addr none = { .port = 0 };
	const struct wire_vip_member *m;

	choose_members(p);
	remove_members(p);
	if (rank(p, vip_placement_find(v, &v->contact)) == RANK_LOST) {
		m = best_other(p);
		if (!m || rank(p, m) == RANK_LOST)
			return false;
		v->contact = m->addr;
		v->standby = none;
		v->generation = p->generation;
	}
	m = best_other(p);
	if (!xos_addr_eq(&v->standby, m ? &m->addr : &none))
		v->generation = p->generation;
	v->standby = m ? m->addr : none;
	return true;
}
