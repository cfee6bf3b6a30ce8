// SPDX-License-Identifier: GPL-2.0-or-later
/* On a drained machine: hand over leaderships, and find out whether each group can do without it. */
#include <stdio.h>
#include <stdlib.h>

#include <grid/desired/maintenance.h>

#include "core/plan.h"
#include "survey.h"

/* A failed transfer stalls proposals for an election timeout, so it is not repeated at once. */
#define TRANSFER_NS (2 * ENV_SEC)

/**
 * struct drain - of one replica
 * @survey: of the voters
 * @commit: a voter has caught up when it has applied this index
 * @transfer_ns: earliest time of the next transfer
 */
struct drain {
	struct survey survey;
	uint64_t commit;
	uint64_t transfer_ns;
};

void drain_forget(struct replica *r)
{
	if (r->grid.drain)
		survey_stop(&r->grid.drain->survey);
	free(r->grid.drain);
	r->grid.drain = NULL;
}

/* Other drained machines do not count, or two of them could both be reported as safe to stop. */
static bool carries_on(const struct replica *r, const struct order_member *m)
{
	const struct drain *x = r->grid.drain;
	const struct survey_peer *p = survey_find(&x->survey, &m->addr);

	if (!p || !(m->roles & ORDER_VOTER) || xos_id_eq(&m->id, &r->d->agent.id) ||
	    detector_state(r->d, &m->id) != SUSPECT_UP)
		return false;
	return p->heard_ns && !survey_silent(&x->survey, p) && p->status.counts &&
	       !p->status.broken && !p->status.drained && p->status.applied >= x->commit;
}

/* Return: how many other voters can serve; their tags are in @tags. */
static uint32_t successors(const struct replica *r, const struct order_info *info, uint64_t *tags)
{
	uint32_t n = 0;

	for (uint32_t i = 0; r->grid.drain && i < info->members.n; i++) {
		if (carries_on(r, &info->members.v[i]))
			tags[n++] = info->members.v[i].tag;
	}
	return n;
}

static bool covers_voters(const struct survey *s, const struct order_members *members)
{
	for (uint32_t i = 0; i < members->n; i++) {
		if (members->v[i].roles & ORDER_VOTER && !survey_find(s, &members->v[i].addr))
			return false;
	}
	return true;
}

void drain_poll(struct replica *r)
{
	uint64_t now = vnoded_now(r->d), tags[ORDER_MEMBERS_MAX];
	struct order_info info;
	struct drain *x;
	uint32_t n;

	if (!desired_drained(r->d->agent.desired)) {
		drain_forget(r);
		return;
	}
	x = r->grid.drain = r->grid.drain ?: calloc(1, sizeof(*x));
	if (!x)
		return;
	order_group_info(r->group, &info);
	if (!covers_voters(&x->survey, &info.members)) {
		x->commit = info.commit;
		survey_voters(r, &x->survey);
	}
	n = successors(r, &info, tags);
	if (r->role != ORDER_LEADER || !n || now < x->transfer_ns)
		return;
	x->transfer_ns = now + TRANSFER_NS;
	replica_transfer(r, tags[env_random_below(vnoded_env(r->d), n)]);
}

bool drain_busy(void *ctx, char why[DESIRED_BUSY_MAX])
{
	uint64_t tags[ORDER_MEMBERS_MAX];
	struct vnoded *d = ctx;
	struct order_info info;
	struct replica *r;

	why[0] = '\0';
	cds_list_for_each_entry(r, &d->replicas, node) {
		const char *obstacle = NULL;

		order_group_info(r->group, &info);
		if (desired_retiring(d->agent.desired))
			obstacle = *r->grid.alias ? "was superseded and is not deleted" :
						    "has a replica here";
		else if (!*r->grid.alias)
			obstacle = plan_drain_obstacle(&info, successors(r, &info, tags));
		if (obstacle)
			reason_add(why, DESIRED_BUSY_MAX, "%s%s %s", *why ? "" : "virtual node ",
				   replica_name(r), obstacle);
	}
	return *why;
}
