// SPDX-License-Identifier: GPL-2.0-or-later
#include "plan.h"

#include <string.h>

static bool votes(const struct order_info *info, uint32_t i)
{
	return info->members.v[i].roles & ORDER_VOTER;
}

static bool responds(const struct order_info *info, uint32_t i)
{
	return info->members.v[i].tag == info->tag || info->heard_ns[i] < PLAN_SILENCE_NS;
}

uint32_t plan_voters(const struct order_members *members)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < members->n; i++)
		n += (members->v[i].roles & ORDER_VOTER) != 0;
	return n;
}

bool plan_may_remove(const struct order_info *info, uint32_t member)
{
	uint32_t voters = 0, responding = 0;

	for (uint32_t i = 0; i < info->members.n; i++) {
		if (i == member || !votes(info, i))
			continue;
		voters++;
		responding += responds(info, i);
	}
	return responding > voters / 2;
}

/* Lost voters go first, then misplaced ones, silent ones, those that share a site or rack, and followers. */
static uint32_t least_useful(const struct order_info *info, const struct plan_member *facts)
{
	uint32_t worst = 0, worst_score = 0;

	for (uint32_t i = 0; i < info->members.n; i++) {
		uint32_t score = facts[i].lost << 18 | facts[i].misplaced << 17 |
				 !responds(info, i) << 16 | (info->members.v[i].tag != info->tag);

		for (uint32_t j = 0; j < info->members.n; j++) {
			if (votes(info, j) && !strcmp(facts[i].site, facts[j].site))
				score += 1 << 8 | !strcmp(facts[i].rack, facts[j].rack) << 1;
		}
		if (votes(info, i) && score > worst_score) {
			worst = i;
			worst_score = score;
		}
	}
	return worst;
}

struct plan plan_next(const struct order_info *info, const struct plan_member *facts,
		      uint32_t wanted)
{
	uint32_t voters = plan_voters(&info->members), worst = least_useful(info, facts);
	const struct plan nothing = { PLAN_NONE, PLAN_NONE };
	int add = PLAN_NEW;

	/* A learner is being repaired, or is left from a change whose leader has failed. */
	for (uint32_t i = 0; i < info->members.n; i++) {
		if (votes(info, i))
			continue;
		if (facts[i].lost || facts[i].misplaced)
			return (struct plan){ PLAN_NONE, (int)i };
		if (!responds(info, i))
			return nothing;
		add = (int)i;
	}
	if (voters > wanted)
		return plan_may_remove(info, worst) ? (struct plan){ PLAN_NONE, (int)worst } :
						      nothing;
	if (facts[worst].lost || facts[worst].misplaced)
		return (struct plan){ add, (int)worst };
	if (voters < wanted)
		return (struct plan){ add, PLAN_NONE };
	return add == PLAN_NEW ? nothing : (struct plan){ PLAN_NONE, add };
}

bool plan_may_retire(const struct order_info *info, const struct wire_deploy_orphan *m)
{
	if (info->role != ORDER_LEADER || info->changing)
		return false;
	for (uint32_t i = 0; i < info->members.n; i++) {
		const struct order_member *member = &info->members.v[i];

		/* A node that is a member with another tag is being repaired. */
		if (member->tag == m->replica.tag || xos_id_eq(&member->id, &m->replica.id))
			return false;
	}
	/* A deposed leader does not know the members that were added after its term. */
	return info->term >= m->term || (m->has_last && info->commit >= m->last);
}
