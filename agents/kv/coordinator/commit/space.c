// SPDX-License-Identifier: GPL-2.0-or-later
/* Aborts of transactions for which the owners of a key lack the disk space. */
#include <kv/coordinator/txn_priv.h>

static uint32_t veto(const struct txn *txn)
{
	return MUTANT(txn_full_minority_refuses) ? 1 : quorum_veto(txn->classes);
}

/* Owners of a key whose latest response reported a full disk. @settled: with no request in flight. */
static uint32_t full_owners(const struct txn *txn, uint32_t part, bool settled)
{
	uint32_t n = 0;

	for (uint32_t c = 0; c < txn->classes; c++) {
		const struct txn_leg *leg = txn->part[part].leg[c];

		n += leg->disk_full && (!settled || leg->rpc.state == RPC_WAIT);
	}
	return n;
}

/* Do full disks leave a key without a majority? If so, it is key @bad, and the abort has this cause. */
bool txn_space_refused(struct txn *txn, uint32_t *bad)
{
	for (uint32_t i = 0; txn->vote.disk_full && i < txn->part_n; i++) {
		if (full_owners(txn, i, true) < veto(txn))
			continue;
		txn->vote.no_space = true;
		*bad = i;
		return true;
	}
	return false;
}

/*
 * Can the key never get a prepared majority, if the manager stops asking? Then the abort needs no ballot,
 * which would use the space that the owners reserve for deletions. An owner votes only on the manager's
 * request, and a stream delivers a request at most once.
 */
bool txn_space_final(const struct txn *txn, uint32_t part)
{
	uint32_t never = 0;

	for (uint32_t c = 0; c < txn->classes; c++) {
		const struct txn_leg *leg = txn->part[part].leg[c];

		never += leg->disk_full && (!leg->open_votes || MUTANT(txn_full_ignores_lost_vote));
	}
	return never >= veto(txn);
}

/* The wait for the votes of a key is over. Without a conflict, a full disk has cost it the majority. */
void txn_space_blame(struct txn *txn, uint32_t part)
{
	txn->vote.no_space |= full_owners(txn, part, false) && !txn_tally(txn, part).against;
}
