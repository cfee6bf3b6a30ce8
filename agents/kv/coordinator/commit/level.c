// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Do all nodes understand chunks and anchored transactions? A survey finds out, when a
 * transaction first needs them. A member that is down counts with its last level until it is removed.
 * The member table may lack one. The formats are safe with such an older node, which merely cannot
 * read large values or recover anchored votes.
 */
#include <kv/coordinator/txn_priv.h>

#include <overlay/ring/members/members.h>

/* How long the result is used before the next survey. */
#define LEVEL_OK_NS  (60 * ENV_SEC)
#define LEVEL_OLD_NS (1 * ENV_SEC)

static void level_member(struct ring_walk *walk, const struct ring_member *m)
{
	struct txn_level *l = &((struct txns *)walk->ctx)->level;

	if (m->reachable && m->level < l->met)
		l->met = m->level;
}

static void level_done(struct ring_walk *walk)
{
	struct txns *txns = walk->ctx;
	struct txn_level *l = &txns->level;

	for (uint32_t i = 0; i < members_count(txns->ring); i++) {
		const struct member *m = members_at(txns->ring, i);

		if (m->state != MEMBER_RETIRED && !members_alive(txns->ring, m) &&
		    m->level < l->met)
			l->met = m->level;
	}
	l->lowest = l->met;
	l->status = l->met ? 0 : -EPROTONOSUPPORT;
	l->ended_ns = env_now(l->env);
	l->until_ns = l->ended_ns + (!l->met || walk->status ? LEVEL_OLD_NS : LEVEL_OK_NS);
}

int txn_level_status(struct txns *txns, uint32_t level)
{
	struct txn_level *l = &txns->level;
	bool reached = l->until_ns && l->lowest >= level;

	if (l->until_ns &&
	    env_now(txns->env) < (reached ? l->until_ns : l->ended_ns + LEVEL_OLD_NS))
		return reached ? 0 : -EPROTONOSUPPORT;
	if (!l->walk.state && ring_complete(txns->ring)) {
		l->env = txns->env;
		l->met = RING_LEVEL;
		l->walk = (struct ring_walk){ .member = level_member,
					      .done = level_done,
					      .ctx = txns,
					      .sample = RING_SAMPLE_MAX };
		/* If too many walks are in flight, the next call tries again. */
		ring_walk_start(txns->ring, &l->walk);
	}
	return reached ? 0 : -EINPROGRESS;
}

int txn_large_status(struct txns *txns)
{
	return txn_level_status(txns, 1);
}

bool txn_large_known(struct txns *t)
{
	const struct txn_level *l = &t->level;

	return (!l->status || env_now(t->env) >= l->until_ns + LEVEL_OK_NS) && !txn_large_status(t);
}
