// SPDX-License-Identifier: GPL-2.0-or-later
#include "plan.h"

#include <string.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

static bool votes(const struct order_info *info, uint32_t i)
{
	return info->members.v[i].roles & ORDER_VOTER;
}

static bool responds(const struct order_info *info, uint32_t i)
{
	return info->members.v[i].tag == info->tag || info->heard_ns[i] < PLAN_SILENCE_NS;
}

/* With @facts, drained members do not count. */
static bool majority_without(const struct order_info *info, const struct plan_member *facts,
			     uint32_t member)
{
	uint32_t voters = 0, responding = 0;

	for (uint32_t i = 0; i < info->members.n; i++) {
		if (i == member || !votes(info, i))
			continue;
		voters++;
		responding += responds(info, i) && !(facts && facts[i].drained);
	}
	return responding > voters / 2;
}

bool plan_may_remove(const struct order_info *info, uint32_t member)
{
	return majority_without(info, NULL, member);
}

/* One more voter beside an even number does not raise the majority. */
bool plan_may_promote(const struct order_info *info, bool replacement, bool drained)
{
	return !drained || (!replacement && order_count(&info->members, ORDER_VOTER) % 2 == 0) ||
	       MUTANT(place_promotes_drained);
}

/* The group must not come to depend on a machine that was reported as safe to stop. */
static bool may_shrink(const struct order_info *info, const struct plan_member *facts, uint32_t i)
{
	/* A silent member may return before the drained one stops. */
	bool useful = !facts[i].drained;

	return majority_without(info, useful && !MUTANT(place_relies_on_drained) ? facts : NULL, i);
}

/* First go lost voters, then misplaced, silent and drained ones, those that share a site or rack, and followers. */
static uint32_t least_useful(const struct order_info *info, const struct plan_member *facts)
{
	uint32_t worst = 0, worst_score = 0;

	for (uint32_t i = 0; i < info->members.n; i++) {
		uint32_t score = facts[i].lost << 18 | facts[i].misplaced << 17 |
				 !responds(info, i) << 16 | facts[i].drained << 15 |
				 (info->members.v[i].tag != info->tag);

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

static struct plan next_step(const struct order_info *info, const struct plan_member *facts,
			     uint32_t wanted)
{
	uint32_t voters = order_count(&info->members, ORDER_VOTER),
		 worst = least_useful(info, facts);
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
		return may_shrink(info, facts, worst) ? (struct plan){ PLAN_NONE, (int)worst } :
							nothing;
	if (facts[worst].lost || facts[worst].misplaced)
		return (struct plan){ add, (int)worst };
	if (voters < wanted)
		return (struct plan){ add, PLAN_NONE };
	return add == PLAN_NEW ? nothing : (struct plan){ PLAN_NONE, add };
}

struct plan plan_next(const struct order_info *info, const struct plan_member *facts,
		      uint32_t wanted)
{
	struct plan plan = next_step(info, facts, wanted);
	uint32_t before = order_count(&info->members, ORDER_VOTER);
	uint32_t after = before + (plan.add != PLAN_NONE) -
			 (plan.remove >= 0 && votes(info, (uint32_t)plan.remove));

	/* The number of voters only moves towards @wanted, and a smaller group can commit. */
	xassert(after <= before || after <= wanted);
	xassert(after >= before ||
		(after >= wanted && plan_may_remove(info, (uint32_t)plan.remove)));
	xassert(plan.add < 0 || (plan.add != plan.remove && !votes(info, (uint32_t)plan.add)));
	return plan;
}

int plan_successor(const struct order_info *info, const struct plan_member *facts, uint32_t attempt)
{
	uint32_t best[ORDER_MEMBERS_MAX], best_score = 0, n = 0;

	for (uint32_t i = 0; i < info->members.n; i++) {
		uint32_t score = !facts[i].drained << 2 | facts[i].found << 1 |
				 (attempt < PLAN_HAND_OVERS && !facts[i].misplaced);

		if (info->members.v[i].tag == info->tag || !votes(info, i) || !responds(info, i) ||
		    score < best_score)
			continue;
		if (score > best_score)
			n = 0;
		best_score = score;
		best[n++] = i;
	}
	return n ? (int)best[attempt % n] : PLAN_NONE;
}

enum plan_claim plan_claim(uint32_t voters, uint32_t silent, bool recovery)
{
	xassert(silent <= voters);
	if (!silent)
		return PLAN_TAKE;
	return recovery && silent < voters ? PLAN_SUPERSEDE : PLAN_REFUSE;
}

bool plan_may_delete(uint32_t voters, uint32_t silent)
{
	xassert(silent <= voters);
	return !silent || 2 * silent < voters;
}

const char *plan_drain_obstacle(const struct order_info *info, uint32_t successors)
{
	uint32_t voters = order_count(&info->members, ORDER_VOTER);

	xassert(successors <= voters);
	if (!voters)
		return NULL;
	if (successors <= voters / 2)
		return "would lose its majority";
	/* A learner may be about to replace one of the successors. */
	if (info->changing || (voters < info->members.n && successors - 1 <= voters / 2))
		return "is changing its replicas";
	return info->role == ORDER_LEADER || !info->leader ? "is changing its leader" : NULL;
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
