// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Do all nodes understand chunks and anchored transactions? A walk of the ring finds out, when a
 * transaction first needs them. A node that does not respond is not waited for: the formats are safe
 * with an older node, which merely cannot read large values or recover anchored votes.
 */
#include <kv/coordinator/txn_priv.h>

/* How long the result is used before the ring is walked again. */
#define LEVEL_OK_NS  (60 * ENV_SEC)
#define LEVEL_OLD_NS (1 * ENV_SEC)

static void level_member(struct ring_walk *walk, const struct ring_member *m)
{
	struct txn_level *l = walk->ctx;

	l->met_old |= m->reachable && !m->level;
}

static void level_done(struct ring_walk *walk)
{
	struct txn_level *l = walk->ctx;

	l->status = l->met_old ? -EPROTONOSUPPORT : 0;
	l->until_ns = env_now(l->env) + (l->met_old || walk->status ? LEVEL_OLD_NS : LEVEL_OK_NS);
}

int txn_large_status(struct txns *txns)
{
	struct txn_level *l = &txns->level;

	if (l->until_ns && env_now(txns->env) < l->until_ns)
		return l->status;
	if (!l->walk.state && ring_complete(txns->ring)) {
		l->env = txns->env;
		l->met_old = false;
		l->walk =
			(struct ring_walk){ .member = level_member, .done = level_done, .ctx = l };
		/* If too many walks are in flight, the next call tries again. */
		ring_walk_start(txns->ring, &l->walk);
	}
	return l->until_ns && !l->status ? 0 : -EINPROGRESS;
}

bool txn_large_known(struct txns *t)
{
	const struct txn_level *l = &t->level;

	return (!l->status || env_now(t->env) >= l->until_ns + LEVEL_OK_NS) && !txn_large_status(t);
}
