/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Decisions about the members of a group, as pure functions. */
#ifndef _XOS_VNODED_PLAN_H
#define _XOS_VNODED_PLAN_H

#include <common/wire/generated/deploy.h>
#include <vnode/order/order.h>

/* A member that has not responded to its leader for this long is not counted on. */
#define PLAN_SILENCE_NS (2 * ENV_SEC)
/* Transfers of the leadership after which the leader reports a problem, and also tries misplaced voters. */
#define PLAN_HAND_OVERS 20
#define PLAN_NONE	(-1)
#define PLAN_NEW	(-2)

/**
 * struct plan_member - what the grid knows about a member
 * @lost: its machine has been silent for too long, or was removed
 * @misplaced: its machine does not match a changed query, or is being retired
 * @rack: name of its rack
 * @site: name of its site
 * @drained: its machine may stop at any time
 * @found: the selection service has found its machine, so it could continue the change
 */
struct plan_member {
	bool lost;
	bool misplaced;
	const char *rack;
	const char *site;
	bool drained;
	bool found;
};

/* Indexes of members, or PLAN_NONE. @add is a learner, or PLAN_NEW for a further machine. */
struct plan {
	int add;
	int remove;
};

/* The leader's next step towards @wanted voters. @facts has an entry for each member. */
struct plan plan_next(const struct order_info *info, const struct plan_member *facts,
		      uint32_t wanted);

/* The voter that should take over from a leader that leaves, or PLAN_NONE. Attempts rotate among equals. */
int plan_successor(const struct order_info *info, const struct plan_member *facts,
		   uint32_t attempt);

/* At the leader: would a majority of the remaining voters respond? */
bool plan_may_remove(const struct order_info *info, uint32_t member);

/*
 * At the leader: may a learner become a voter, in addition or as the @replacement of one? Its machine
 * may have been @drained since it was chosen, and reported as safe to stop before the learner was there.
 */
bool plan_may_promote(const struct order_info *info, bool replacement, bool drained);

/* Can the replica with @info be sure that the sender of @m has been removed from the group? */
bool plan_may_retire(const struct order_info *info, const struct wire_deploy_orphan *m);

/* What a claim does to a registered name if no vnoded that responds has its group. */
enum plan_claim { PLAN_TAKE, PLAN_SUPERSEDE, PLAN_REFUSE };

/* @silent of the registered @voters have not responded. @recovery: the new group has data. */
enum plan_claim plan_claim(uint32_t voters, uint32_t silent, bool recovery);

/* Can a deletion stop the group, if @silent of its @voters do not respond? No voters need no majority. */
bool plan_may_delete(uint32_t voters, uint32_t silent);

/*
 * What keeps the drained machine of a replica from stopping, as the end of a sentence; or NULL.
 * @successors: the other voters that have caught up, on machines that are not drained.
 */
const char *plan_drain_obstacle(const struct order_info *info, uint32_t successors);

#endif
