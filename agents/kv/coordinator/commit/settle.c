// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Ballots: the vote of each key is a value, prepared or aborted, that its
 * owners choose by Paxos. The manager owns ballot 1, for which it needs no
 * promises (the votes of the first round are as good); anybody else, and a
 * manager that was overtaken, asks for promises of a higher ballot first.
 *
 * Which value a ballot may propose for a key:
 *  - what was accepted in the highest ballot, when anything was;
 *  - else prepared, when a majority is; it must be, when all who promise are,
 *    because the manager may have seen all of them so;
 *  - else to abort.
 * One key whose vote is to abort aborts the whole; so a ballot that has one
 * goes through with that key only.
 */
#include <kv/coordinator/txn_priv.h>

/* Shares of the node's transactions that may recover small and anchored ones. */
#define SMALL_SHARE    2
#define ANCHORED_SHARE 4

/* Does somebody know the decision, or a higher ballot? Return: true when that ended the phase. */
static bool ballot_over(struct txn *txn)
{
	bool aborted = false, overtaken = false;

	xassert(txn->phase == TXN_PROMISE || txn->phase == TXN_ACCEPT);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		for (uint32_t c = 0; c < txn->classes; c++) {
			const struct txn_leg *leg = txn->part[i].leg[c];

			if (leg->rpc.state != RPC_DONE)
				continue;
			if (leg->answer == WIRE_TXN_STATE_COMMITTED) {
				txn_decide(txn, false);
				return true;
			}
			aborted |= leg->answer == WIRE_TXN_STATE_ABORTED;
			overtaken |= leg->answer == WIRE_TXN_STATE_OVERTAKEN;
		}
	}
	if (aborted) {
		txn_decide(txn, true);
		return true;
	}
	if (!overtaken)
		return false;
	/* Somebody else is at it: give way for a while, then go above. */
	if (txn_recovers(txn)) {
		txn_put(txn);
		return true;
	}
	txn_promise(txn, txn->recovery.round + 1);
	return true;
}

/* Let a majority of the owners accept; @part: of that key only, to abort. */
void txn_accept(struct txn *txn, bool abort, uint32_t part)
{
	xassert(!abort || part < txn->part_n);
	if (txn->phase == TXN_PREPARE) {
		txn->recovery.round = 1;
		txn->recovery.proposer = txn->id.writer;
	}
	txn->vote.abort = abort;
	txn->txns->count.second_rounds++;
	for (uint32_t i = 0; i < txn->part_n; i++) {
		uint32_t prepared = txn_agreed_count(txn, i, WIRE_TXN_STATE_PREPARED);

		/* The first round has chosen what all are prepared for; nobody else saw it. */
		txn->part[i].chosen = abort ? i != part :
					      txn->phase == TXN_PREPARE && prepared == txn->classes;
	}
	txn_phase_set(txn, TXN_ACCEPT);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		for (uint32_t c = 0; c < txn->classes; c++) {
			struct txn_leg *leg = txn->part[i].leg[c];

			dht_rpc_stop(&leg->rpc);
			if (!txn->part[i].chosen)
				txn_leg_ask(leg, WIRE_TXN_WHAT_ACCEPT);
		}
	}
	txn_arm(txn);
}

/*
 * The manager's ballot has committed an anchor without its distant owners. An acceptor has either its vote
 * or the anchor itself until all keys are released, so the decision needs no round of its own.
 * Return: true if a final decision was sent to every owner.
 */
static bool anchor_finalize(struct txn *txn)
{
	bool final = txn->large && !txn->vote.abort && !txn_recovers(txn) &&
		     txn->recovery.round == 1;

	for (uint32_t c = 0; final && c < txn->classes; c++) {
		const struct txn_leg *leg = txn->part->leg[c];

		if (leg->rpc.state == RPC_DONE)
			final = leg->takes_final && leg->vote_epoch == leg->rpc.epoch;
		else
			final = leg->rpc.state == RPC_ASKED &&
				rpc_distance_ns(txn->txns->dht->rpc, &leg->rpc.owner);
	}
	for (uint32_t c = 0; final && c < txn->classes; c++)
		final = !txn_leg_final(txn->part->leg[c]);
	return final;
}

void txn_accept_step(struct txn *txn)
{
	bool all = true;

	xassert(txn->phase == TXN_ACCEPT);
	if (ballot_over(txn))
		return;
	for (uint32_t i = 0; i < txn->part_n; i++) {
		uint32_t done = txn_agreed_count(txn, i, WIRE_TXN_STATE_DONE);

		/* They can no longer be brought to commit: let them accept to abort. */
		if (txn_agreed_count(txn, i, WIRE_TXN_STATE_REFUSED) >= quorum_veto(txn->classes)) {
			txn->part[i].refused = true;
			txn_promise(txn, txn->recovery.round + 1);
			return;
		}
		all &= txn->part[i].chosen || done >= txn->majority;
	}
	if (all && anchor_finalize(txn)) {
		txn_large_release(txn, 0);
	} else if (all || MUTANT(txn_accept_not_awaited)) {
		txn->recovery.barren = txn->vote.abort && txn->recovery.round == 1;
		txn_decide(txn, txn->vote.abort);
	} else {
		txn_arm(txn);
	}
}

/* Ask for promises of a ballot that nobody has used. */
void txn_promise(struct txn *txn, uint64_t round)
{
	xassert(txn->vote.scope.len);
	txn->recovery.round = round < 2 ? 2 : round;
	txn->recovery.proposer = env_random(txn->txns->env) | 1;
	txn_phase_set(txn, TXN_PROMISE);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		for (uint32_t c = 0; c < txn->classes; c++)
			txn_leg_ask(txn->part[i].leg[c], WIRE_TXN_WHAT_PROMISE);
	}
	txn_arm(txn);
}

/* An owner has no nonce for its first promise, so repeat that. Return: true if there is such an owner. */
static bool nonces_request(struct txn *txn, uint32_t part)
{
	bool any = false;

	for (uint32_t c = 0; c < txn->classes; c++) {
		struct txn_leg *leg = txn->part[part].leg[c];

		if (leg->rpc.state == RPC_DONE && leg->votes_late && !leg->nonce &&
		    !leg->nonce_requested) {
			dht_rpc_retry_soon(&leg->rpc);
			any = leg->nonce_requested = true;
		}
	}
	return any;
}

/* What a ballot may propose for a key. Return: 1 prepared, 0 to abort, -1 not known yet. */
static int promise_value(struct txn *txn, uint32_t part)
{
	uint32_t set = txn_agreed(txn, part, TXN_PROMISED), prepared = 0, shut = 0;
	struct dht_version best = { 0 };
	bool abort = false;

	xassert(part < txn->part_n);
	for (uint32_t c = 0; c < txn->classes; c++) {
		const struct txn_leg *leg = txn->part[part].leg[c];
		struct dht_version accepted = { leg->accepted_round, leg->accepted_proposer };

		if (leg->rpc.state != RPC_DONE)
			continue;
		/* To be a majority they must agree; what was accepted counts from whomever. */
		shut += set >> c & 1 && leg->shut;
		prepared += set >> c & 1 && leg->answer == WIRE_TXN_STATE_PREPARED;
		if (dht_version_cmp(&accepted, &best) > 0) {
			best = accepted;
			abort = leg->abort;
		}
	}
	if (ring_bits(set) < txn->majority)
		return -1;
	/* Every majority includes one of these, and none of them has accepted to commit. */
	if (shut >= quorum_veto(txn->classes))
		return 0;
	if (txn->part[part].refused && ring_bits(set) < txn->classes)
		return -1;
	if (thrifty_voters(txn->vote.scope))
		return thrifty_value(txn, set, best.counter ? !abort : -1);
	if (best.counter && !MUTANT(txn_accepted_ignored))
		return !abort && nonces_request(txn, part) ? -1 : !abort;
	if (MUTANT(txn_takeover_aborts))
		return 0;
	if (MUTANT(txn_takeover_commits))
		return prepared != 0;
	return prepared >= txn->majority;
}

/*
 * Some owners have no room for a ballot. But when so many have not voted, nor ever will, that the others
 * are no majority, nobody has ever proposed to commit: then it is aborted without one.
 */
static bool promise_full(const struct txn *txn)
{
	xassert(txn->part_n);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		if (txn_agreed(txn, i, WIRE_TXN_STATE_REFUSED) &&
		    txn_agreed_count(txn, i, TXN_UNVOTED) >= quorum_veto(txn->classes))
			return true;
	}
	return false;
}

void txn_promise_step(struct txn *txn)
{
	uint32_t part = UINT32_MAX;

	xassert(txn->phase == TXN_PROMISE);
	if (ballot_over(txn))
		return;
	if (promise_full(txn)) {
		txn_decide(txn, true);
		return;
	}
	for (uint32_t i = 0; i < txn->part_n; i++) {
		int value = promise_value(txn, i);

		if (value < 0) {
			txn_arm(txn);
			return;
		}
		if (!value && part == UINT32_MAX)
			part = i;
	}
	txn_accept(txn, part != UINT32_MAX, part);
}

/* The scope of a thrifty transaction does not name its only key. */
static int thrifty_part(struct txn *txn, struct bytes key)
{
	txn->part[0] = (struct txn_part){ .write = true, .balloted = true };
	txn->part_n = 1;
	return txn_copy(txn, key, &txn->part->key) ?: txn_legs_get(txn);
}

static int settle_parts(struct txn *txn, struct bytes key, const struct wire_dht_vote *v)
{
	struct wire_txn_scope scope;
	struct wire_txn_part part;
	uint8_t *mem = buf_reserve(&txn->table.mem, v->scope.len);
	size_t pos = 0;

	xassert(txn_recovers(txn));
	if (!mem)
		return -EMSGSIZE;
	memcpy(mem, v->scope.data, v->scope.len);
	txn->vote.scope = bytes_of(mem, v->scope.len);
	if (thrifty_voters(txn->vote.scope))
		return thrifty_part(txn, key);
	if (wire_set_decode(&wire_txn_scope_set, txn->vote.scope, &scope))
		return -EBADMSG;
	while (txn->part_n < TXN_SMALL_KEYS && wire_txn_part_list_next(&scope.parts, &pos, &part)) {
		struct txn_part *p = &txn->part[txn->part_n++];

		*p = (struct txn_part){ .key = part.key, .write = part.write, .balloted = true };
	}
	return txn->part_n ? txn_legs_get(txn) : -EBADMSG;
}

/* Recovery of many transactions at once would take the clients' slots, and overload the owners. */
static bool recovery_fits(void *ctx, enum replica_backlog kind)
{
	struct txns *t = ctx;
	bool anchored = kind == REPLICA_ANCHORED;
	bool fits = t->settlers[anchored] * (anchored ? ANCHORED_SHARE : SMALL_SHARE) <
		    t->cfg.txns_max;

	if (kind == REPLICA_AWAITED)
		return t->spare_n;
	t->count.refused += !fits;
	return fits;
}

/* A slot to recover a transaction in. Return: NULL if this node is working on it already, or has none. */
static struct txn *txn_settler_get(struct txns *t, const struct dht_version *id, uint64_t age,
				   enum txn_role role)
{
	struct txn *txn = txn_find(t, id) ? NULL : txn_get(t, role);

	if (!txn)
		return NULL;
	txn->id = *id;
	txn->age = age;
	txn->deadline_ns = env_now(t->env) + TXN_CLAIM_NS;
	return txn;
}

/* Settle the transaction that a vote of this node belongs to, if nobody else does. */
static void recover_small(void *ctx, struct bytes key, const struct wire_dht_vote *v)
{
	struct txn *txn = txn_settler_get(
		ctx, &(struct dht_version){ v->counter, v->writer }, v->age,
		v->state == WIRE_DHT_VOTE_STATE_COMMITTED ? TXN_CLEANS_UP : TXN_RECOVERS);

	if (!txn)
		return;
	if (settle_parts(txn, key, v)) {
		txn_put(txn);
		return;
	}
	xassert(txn->part_n);
	txn->recovery.round = v->round ? v->round : 1;
	if (v->state == WIRE_DHT_VOTE_STATE_COMMITTED)
		txn_decide(txn, false);
	else if (v->state == WIRE_DHT_VOTE_STATE_ABORTED)
		txn_decide(txn, true);
	else
		txn_promise(txn, v->round + 1);
}

static void recover_anchored(void *ctx, const struct dht_version *id, uint64_t age)
{
	struct txn *txn = txn_settler_get(ctx, id, age, TXN_RECOVERS_ANCHORED);

	if (txn)
		txn_large_settle(txn);
}

struct replica_recovery txn_recovery_of(struct txns *t)
{
	return (struct replica_recovery){ .ctx = t,
					  .fits = recovery_fits,
					  .small = recover_small,
					  .anchored = recover_anchored };
}

void txn_probe_recv(struct txns *t, const struct env_peer *from, const struct wire_txn_probe *q)
{
	const struct txn *txn = txn_find(t, &(struct dht_version){ q->counter, q->writer });
	struct wire_txn_probe_answer a = { .counter = q->counter,
					   .writer = q->writer,
					   .active = txn && !txn_recovers(txn) };

	txn_probe_send(t->dht, &wire_txn_probe_answer_msg, &a, from);
}
