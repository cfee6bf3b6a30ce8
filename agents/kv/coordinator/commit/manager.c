// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The manager of a transaction: gets the votes, decides, and tells everybody.
 *
 * It alone learns the result of the first round, in which each owner votes for
 * itself: when all owners of every key are prepared, the transaction is
 * committed, and whoever looks later comes to the same end. For a key of which
 * only a majority is prepared it adds a second round (ballot 1, which is
 * its own): see settle.c.
 */
#include <kv/coordinator/txn_priv.h>

#include <kv/api/receipt.h>
#include <overlay/ring/reconfigure/reconfigure.h>

/* With more keys than this, replies are evaluated together, when all have come or after this time. */
#define EAGER_KEYS	  8
#define REPLIES_NS	  (1 * ENV_MS)
/* Pause while the replica count changes. */
#define PAUSED_NS	  (5 * ENV_MS)
/* With more than EAGER_KEYS, and more bytes of key lists in the votes of a class, it is anchored. */
#define SCOPES_MAX	  (4 * 1024)
/* The same with receipts. Their key is contended, and an anchor would keep it locked for another round. */
#define SCOPES_HOT_MAX	  (16 * 1024)
#define ANCHORS		  bytes_of(TXN_ANCHOR, sizeof(TXN_ANCHOR) - 1)
/* How long the last owners of a range are searched for; they may be down. */
#define LOCATE_NS	  (50 * ENV_MS)
/* Time that the last owners get when they may defer their sync. */
#define LAZY_NS		  (50 * ENV_MS)
/* Round trips that a distant majority gets after another owner has declined. */
#define SPLIT_ROUND_TRIPS 2
/* The longest wait for the votes of a small transaction. */
#define PATIENCE_MAX_NS	  (TXN_CLAIM_NS - ENV_SEC)
/* Votes that are granted later than this no longer extend the wait for a batch, which holds locks. */
#define LATE_VOTE_MAX_NS  (20 * ENV_SEC)

uint64_t txn_slack_ns(const struct txn *txn)
{
	return txn->vote.lazy && txn->vote.slack_ns < LAZY_NS ? LAZY_NS : txn->vote.slack_ns;
}

bool txn_votes_overdue(const struct txn *txn)
{
	return env_now(txn->txns->env) >= txn->vote.phase_ns + txn->vote.patience_ns;
}

/* Its first round trip is over. @returns: see rpc_wave_leave(). */
void txn_leave_wave(struct txn *txn, bool returns)
{
	if (txn->vote.in_wave)
		rpc_wave_leave(txn->txns->dht->rpc, RPC_VOTES, returns);
	txn->vote.in_wave = false;
}

#define TO(phase) (1u << TXN_##phase)

/* The phases that may follow each one. The batches of a large transaction repeat theirs, with pauses. */
static const uint32_t successors[] = {
	[TXN_OPEN] = TO(OPEN) | TO(PAUSED) | TO(LOCATE) | TO(CHECK) | TO(PREPARE) | TO(PROMISE) |
		     TO(DECIDE) | TO(DEAD),
	[TXN_PAUSED] = TO(OPEN) | TO(PAUSED) | TO(CHECK) | TO(PREPARE) | TO(DECIDE),
	[TXN_LOCATE] = TO(PAUSED) | TO(LOCATE) | TO(CHECK) | TO(PREPARE) | TO(DEAD),
	[TXN_CHECK] = TO(PAUSED) | TO(CHECK) | TO(DEAD),
	[TXN_PREPARE] = TO(PAUSED) | TO(PREPARE) | TO(ACCEPT) | TO(PROMISE) | TO(DECIDE) | TO(DEAD),
	[TXN_ACCEPT] = TO(PROMISE) | TO(DECIDE),
	[TXN_PROMISE] = TO(ACCEPT) | TO(PROMISE) | TO(DECIDE),
	[TXN_DECIDE] = TO(OPEN) | TO(PAUSED) | TO(DECIDE),
	[TXN_DEAD] = 0,
};

/* Begin a phase: answers to what was asked before no longer count. */
void txn_phase_set(struct txn *txn, enum txn_phase phase)
{
	struct txns *t = txn->txns;

	xassert(txn->used && successors[txn->phase] >> phase & 1);
	/* Only the manager requests votes, and it neither proposes nor decides before it has done so. */
	xassert(txn_recovers(txn) ?
			phase != TXN_PREPARE :
			txn->phase != TXN_OPEN || (phase != TXN_PROMISE && phase != TXN_DECIDE));
	if (txn->admit.queue && txn->phase == TXN_PREPARE)
		txn_admit_voted(txn);
	txn_leave_wave(txn, !txn->large);
	txn->phase = phase;
	txn->op = ++t->gen << 16 | txn->slot;
	txn->vote.phase_ns = env_now(t->env);
	txn->vote.grace_ns = 0;
	txn->vote.soon_ns = 0;
	txn->vote.awaited = 0;
}

void txn_ask_all(struct txn *txn, uint8_t what)
{
	xassert(txn->part_n);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		for (uint32_t c = 0; c < txn->classes; c++)
			txn_leg_ask(txn->part[i].leg[c], what);
	}
}

/* Send the first requests for @txn->part. Return: 0, or -ENOBUFS if none was sent. */
int txn_ask(struct txn *txn, uint8_t what)
{
	if (txn_legs_get(txn))
		return -ENOBUFS;
	/* A batch of keys fills messages by itself, and a contended key must not stay locked for longer. */
	txn->vote.in_wave = what == WIRE_TXN_WHAT_PREPARE && !txn->vote.batching &&
			    !txn->vote.lazy && !txn_contended(txn);
	if (txn->vote.in_wave)
		rpc_wave_join(txn->txns->dht->rpc, RPC_VOTES);
	txn_ask_all(txn, what);
	txn_arm(txn);
	return 0;
}

/* Arm the timer for what is due first. */
void txn_arm(struct txn *txn)
{
	uint64_t now = env_now(txn->txns->env), due = txn->deadline_ns;
	uint32_t replicas = txn->classes;

	xassert(txn->used);
	if (txn->vote.grace_ns && txn->vote.grace_ns < due)
		due = txn->vote.grace_ns;
	if (txn->vote.soon_ns && txn->vote.soon_ns < due)
		due = txn->vote.soon_ns;
	if (txn->phase == TXN_PREPARE && txn->vote.phase_ns + txn->vote.patience_ns < due)
		due = txn->vote.phase_ns + txn->vote.patience_ns;
	for (uint32_t i = 0; txn->phase != TXN_OPEN && i < txn->part_n; i++) {
		for (uint32_t c = 0; c < replicas; c++) {
			const struct txn_leg *leg = txn->part[i].leg[c];

			if (leg && dht_rpc_timed(&leg->rpc) && leg->rpc.due_ns < due)
				due = leg->rpc.due_ns;
		}
	}
	env_timer_set(txn->txns->env, &txn->timer, due > now ? due - now : 0);
}

/*
 * That it was committed may be forgotten when enough owners have it; that it was
 * aborted, after ballots, only of a key whose owners all know, and agree.
 */
static bool may_forget(const struct txn *txn, uint32_t part)
{
	xassert(txn->phase == TXN_DECIDE);
	if (!txn->vote.abort)
		return !txn_recovers(txn) || txn->recovery.role == TXN_CLEANS_UP;
	return txn->part[part].balloted && txn_tally(txn, part).done == txn->classes;
}

static void send_forget(struct txn *txn)
{
	for (uint32_t i = 0; i < txn->part_n; i++) {
		if (!may_forget(txn, i))
			continue;
		for (uint32_t c = 0; c < txn->classes; c++) {
			const struct txn_leg *leg = txn->part[i].leg[c];

			/*
			 * Who has not confirmed yet has the decision before this; and who
			 * could not take it, having no lease, may have got it in a copy.
			 */
			if (leg->rpc.state == RPC_DONE || leg->rpc.state == RPC_ASKED ||
			    (leg->rpc.state == RPC_WAIT && leg->rpc.owner.addr.port))
				txn_leg_forget(leg);
		}
	}
}

/* Commit again, under a new identity, and also delete the chunks that owners have reported. */
static void commit_again(struct txn *txn)
{
	txn_legs_put(txn);
	for (uint32_t i = 0; i < txn->part_n; i++)
		txn->part[i].chosen = txn->part[i].balloted = txn->part[i].refused = false;
	txn->vote.abort = txn->recovery.barren = txn->vote.regrow = false;
	txn->recovery.round = 0;
	txn->deadline_ns = txn->vote.limit_ns;
	txn_phase_set(txn, TXN_OPEN);
	txn_commit_on(txn);
}

/* The owners have the decision, or are no longer waited for. */
static void decide_end(struct txn *txn)
{
	if (txn->large)
		txn_large_release(txn, txn->status);
	else if (txn->commit)
		commit_again(txn);
	else
		txn_put(txn);
}

static bool own_replica_pending(const struct txn *txn)
{
	const struct ring_arc *arc = ring_arc(txn->txns->ring);

	for (uint32_t i = 0; arc && i < txn->part_n; i++) {
		if (ring_arc_has(arc, txn->part[i].key) &&
		    txn->part[i].leg[arc->class]->rpc.state != RPC_DONE)
			return true;
	}
	return false;
}

/*
 * Recovery is repeated until this node has the decision, even if the cache names a former owner of its
 * arc. The markers of an abort are removed only if all owners reply. Otherwise a majority suffices.
 */
static uint64_t decide_slack_ns(const struct txn *txn)
{
	if (!txn_recovers(txn))
		return txn_slack_ns(txn);
	if (own_replica_pending(txn) || (txn->vote.abort && !txn->large))
		return TXN_PATIENCE_NS;
	return txn->large ? txn_slack_ns(txn) : LOCATE_NS + LAZY_NS;
}

static void decide_step(struct txn *txn)
{
	uint64_t now = env_now(txn->txns->env);
	bool all = true, enough = true;

	xassert(txn->phase == TXN_DECIDE);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		/* To abort is to forget: it does not matter who knew what when. */
		bool any = txn->vote.abort || (txn->vote.batching && txn_recovers(txn));
		uint32_t done = any ? txn_answered(txn, i) : txn_tally(txn, i).done;

		/* A majority had the vote or the value. If one has neither, the key was collected. */
		if (txn_recovers(txn) && !txn->vote.abort &&
		    txn_agreed_count(txn, i, WIRE_TXN_STATE_BEHIND) >= txn->majority)
			done = txn_answered(txn, i);
		all &= done == txn->classes;
		enough &= done >= txn->majority;
	}
	if (!enough)
		txn->vote.grace_ns = 0;
	else if (!txn->vote.grace_ns)
		txn->vote.grace_ns = now + 2 * (now - txn->vote.phase_ns) + decide_slack_ns(txn);
	if (!all && !(MUTANT(txn_forgets_early) && !txn->vote.abort) &&
	    !(enough && (txn_recovers(txn) ? now >= txn->vote.grace_ns : txn_grace_over(txn)))) {
		txn_arm(txn);
		return;
	}
	if (txn->vote.batching) {
		txn_large_batch_done(txn);
		return;
	}
	/* Enough owners of every key have it: the others find it there. */
	send_forget(txn);
	decide_end(txn);
}

/* Begin the phase of the decision; @txn->status is then the result for the client. */
static void txn_decision_set(struct txn *txn, bool abort)
{
	struct txns *t = txn->txns;
	uint64_t now = env_now(t->env);
	int status = 0;

	if (abort)
		status = txn->vote.no_space ? -ENOSPC : -ECANCELED;
	if (abort && !txn_recovers(txn) && now - txn->vote.prepare_ns > TXN_CLAIM_NS)
		status = -ETIMEDOUT;
	txn->vote.abort = abort;
	t->count.settled += txn_recovers(txn);
	txn_phase_set(txn, TXN_DECIDE);
	txn->status = status;
	txn->vote.limit_ns = txn->deadline_ns;
	txn->deadline_ns = now + TXN_DECIDE_NS;
}

/* The decision: tell the client, then the owners, until enough of them have it. */
void txn_decide(struct txn *txn, bool abort)
{
	bool repeats = abort && txn->vote.regrow;

	txn_decision_set(txn, abort);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		for (uint32_t c = 0; c < txn->classes; c++) {
			struct txn_leg *leg = txn->part[i].leg[c];

			if (abort && !leg->sent && !txn_recovers(txn)) {
				/* It was never asked for anything. */
				dht_rpc_stop(&leg->rpc);
				leg->rpc.state = RPC_DONE;
				leg->answer = WIRE_TXN_STATE_DONE;
				txn->part[i].epochs_differ = true;
				continue;
			}
			txn_leg_ask(leg, WIRE_TXN_WHAT_DECIDE);
		}
	}
	txn_arm(txn);
	if (!txn->large && !(repeats && txn->status == -ECANCELED))
		txn_tell(txn, txn->status);
	if (txn->used && txn->phase == TXN_DECIDE && abort)
		decide_step(txn);
}

/* A wait for a lock says nothing about the speed of the owners. Only the last one's pause may remain of it. */
static uint64_t votes_took_ns(const struct txn *txn, uint64_t now)
{
	uint64_t ns = now - txn->vote.phase_ns, pause_ns = TXN_LOCKED_NS << TXN_LOCKED_MAX;

	return txn->vote.conflict && ns > pause_ns ? pause_ns : ns;
}

/* A near owner that has the key locked says nothing about the votes of a distant majority. */
static uint64_t majority_due_ns(const struct txn *txn, uint32_t part)
{
	uint64_t due_ns = 0;
	uint32_t distant = 0;

	for (uint32_t c = 0; c < txn->classes; c++) {
		const struct dht_rpc *rpc = &txn->part[part].leg[c]->rpc;
		uint64_t ns = rpc_distance_ns(txn->txns->dht->rpc, &rpc->owner);

		distant += ns != 0;
		due_ns = max_u64(due_ns, txn->vote.phase_ns + SPLIT_ROUND_TRIPS * ns);
	}
	return distant >= quorum_veto(txn->classes) ? due_ns : 0;
}

/*
 * Not all owners are prepared. Are there keys that can no longer become so,
 * or majorities for all? Return: true when there is nothing to wait for.
 */
static bool prepare_short(struct txn *txn, uint32_t *bad)
{
	uint64_t now = env_now(txn->txns->env);
	bool late = txn_votes_overdue(txn), enough = true, last = true;
	bool split = false;
	uint32_t least = UINT32_MAX;

	if (txn_space_refused(txn, bad))
		return true;
	for (uint32_t i = 0; i < txn->part_n; i++) {
		struct txn_tally n = txn_tally(txn, i);

		if (n.prepared < least) {
			least = n.prepared;
			*bad = i;
		}
		enough &= n.prepared >= txn->majority;
		split |= n.prepared < txn->majority && n.against;
		last &= n.prepared + n.against == txn->classes;
		if (n.against >= quorum_veto(txn->classes)) {
			*bad = i;
			return true;
		}
	}
	xassert(least <= txn->classes);
	/*
	 * Two transactions that each hold a key at one owner may both need the word of a third one that
	 * is gone: it is not waited for much longer than the others were.
	 */
	if (!enough && !split) {
		/* Some may be asked again: what was waited for then is over. */
		txn->vote.grace_ns = 0;
		if (late)
			txn_space_blame(txn, *bad);
		return late;
	}
	if (!txn->vote.grace_ns)
		txn->vote.grace_ns = now + votes_took_ns(txn, now) + txn_slack_ns(txn);
	if (enough)
		*bad = UINT32_MAX;
	else if (txn->txns->dht->farthest_ns)
		txn->vote.grace_ns = max_u64(txn->vote.grace_ns, majority_due_ns(txn, *bad));
	return last || late || (enough ? txn_grace_over(txn) : now >= txn->vote.grace_ns);
}

/*
 * All owners of all keys are prepared. When there is but one key, they need no more than the decision:
 * nobody else has to learn of it, so nothing must be remembered until others have it.
 */
static void prepared_all(struct txn *txn)
{
	bool final = txn->part_n == 1;

	xassert(txn->phase == TXN_PREPARE && !txn->vote.abort);
	for (uint32_t c = 0; c < txn->classes && final; c++) {
		const struct txn_leg *leg = txn->part->leg[c];

		final = leg->rpc.state == RPC_DONE && leg->takes_final &&
			leg->vote_epoch == leg->rpc.epoch;
	}
	for (uint32_t c = 0; c < txn->classes && final; c++)
		final = !txn_leg_final(txn->part->leg[c]);
	if (final && txn->large)
		txn_large_release(txn, 0);
	else if (final)
		txn_end(txn, 0);
	else
		txn_decide(txn, false);
}

/* The keys of a batch need only be locked at a majority: no ballot is ever held about them. */
static void lock_step(struct txn *txn)
{
	uint32_t bad = 0;

	if (!prepare_short(txn, &bad))
		txn_arm(txn);
	else if (bad == UINT32_MAX)
		txn_large_batch_done(txn);
	else
		txn_large_refused(txn, bad);
}

static void prepare_step(struct txn *txn)
{
	bool all = true, overtaken = false, aborted = false;
	uint32_t bad = 0;

	xassert(txn->phase == TXN_PREPARE);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		struct txn_tally n = txn_tally(txn, i);

		if (n.committed) {
			txn_decide(txn, false);
			return;
		}
		/* They are prepared for something else already, for ever: no round is needed. */
		if (n.refused >= txn->majority) {
			txn_decide(txn, true);
			return;
		}
		overtaken |= n.overtaken;
		aborted |= n.aborted;
		all &= n.prepared == txn->classes ||
		       (MUTANT(txn_decides_on_majority) && n.prepared >= txn->majority) ||
		       (MUTANT(txn_first_key_decides) && i);
	}
	if (aborted)
		txn_decide(txn, true);
	else if (all)
		prepared_all(txn);
	else if (overtaken)
		txn_promise(txn, txn->recovery.round + 1);
	else if (!prepare_short(txn, &bad))
		txn_arm(txn);
	else if (txn->vote.no_space && txn_space_final(txn, bad))
		txn_decide(txn, true);
	else
		txn_accept(txn, bad != UINT32_MAX, bad);
}

/* A run that only reads does not wait long for a key that writers pass to each other: it gets a guard. */
static bool check_starves(const struct txn *txn, uint32_t part)
{
	bool starves = false;

	for (uint32_t c = 0; c < txn->classes; c++)
		starves |= txn->part[part].leg[c]->locked >= TXN_LOCKED_MAX;
	return starves && txn->exec.reads_only;
}

static void check_step(struct txn *txn)
{
	bool all = true;

	xassert(txn->phase == TXN_CHECK);
	for (uint32_t i = 0; i < txn->part_n && !MUTANT(txn_reads_unchecked); i++) {
		struct txn_tally n = txn_tally(txn, i);

		if (n.refused || n.against >= quorum_veto(txn->classes) ||
		    (n.prepared < txn->majority && check_starves(txn, i))) {
			txn_end(txn, -ECANCELED);
			return;
		}
		all &= n.prepared >= txn->majority;
	}
	if (all && txn->vote.recheck) {
		txn->vote.recheck = all = false;
		txn_phase_set(txn, TXN_CHECK);
		txn_ask_all(txn, WIRE_TXN_WHAT_CHECK);
	}
	if (all && txn->vote.batching)
		txn_large_batch_done(txn);
	else if (all)
		txn_end(txn, 0);
	else
		txn_arm(txn);
}

static size_t scopes_len(const struct txn *txn)
{
	return txn->table.key_n * (txn->table.key_bytes + 16 * (size_t)txn->table.key_n);
}

static bool scopes_are_long(struct txn *txn)
{
	size_t len = scopes_len(txn);

	if (txn->table.key_n <= EAGER_KEYS || len <= SCOPES_MAX)
		return false;
	for (uint32_t i = 0; len <= SCOPES_HOT_MAX && i < txn->table.key_n; i++) {
		if (dht_key_receipt(txn_part_at(txn, i)->key))
			return false;
	}
	return true;
}

/*
 * Each vote of a small transaction lists all keys, which soon costs more than an anchor's round trips.
 * One that deletes long values is also better sent in batches.
 */
static bool prefers_anchor(struct txn *txn)
{
	return !txn->table.piece_n &&
	       (scopes_are_long(txn) || txn->table.write_bytes > TXN_SMALL_BYTES) &&
	       !dht_key_lost(txn->txns->dht, ANCHORS);
}

/* Bytes of the key lists in the votes of one class, if it began to commit its writes now. */
size_t txn_scopes_bytes(struct txn *txn)
{
	return txn_is_small(txn) && !prefers_anchor(txn) ? scopes_len(txn) : 0;
}

/* Return: 0, -E2BIG or -ENOBUFS. */
static int small_start(struct txn *txn, bool writes)
{
	int err = txn_scope_make(txn);

	if (err)
		return err;
	txn_phase_set(txn, writes ? TXN_PREPARE : TXN_CHECK);
	txn->vote.prepare_ns = txn->vote.phase_ns;
	return txn_ask(txn, writes ? WIRE_TXN_WHAT_PREPARE : WIRE_TXN_WHAT_CHECK);
}

/* Such a commit cannot be decided, so its other keys would stay locked until the range is back. */
static bool needs_lost_range(struct txn *txn, bool writes, bool small)
{
	struct dht *dht = txn->txns->dht;
	bool patient = txn->table.key_n == 1;

	if (!dht_outage_possible(dht))
		return false;
	for (uint32_t i = 0; i < txn->table.key_n; i++) {
		struct bytes key = txn_part_at(txn, i)->key;

		if ((writes ? dht_outage_refuses_votes : dht_outage_refuses)(dht, key, patient))
			return true;
	}
	return writes && !small && dht_outage_refuses_votes(dht, ANCHORS, false);
}

static void begin_votes(struct txn *txn)
{
	bool writes = txn_writes(txn), small = txn_is_small(txn);
	int err;

	if (writes && small && prefers_anchor(txn))
		small = false;
	if (writes && reconfigure_reached(txn->txns->ring, WIRE_RECONFIGURE_STEP_PAUSE)) {
		txn_legs_put(txn);
		txn_phase_set(txn, TXN_PAUSED);
		env_timer_set(txn->txns->env, &txn->timer, PAUSED_NS);
		return;
	}
	if (needs_lost_range(txn, writes, small))
		err = -EHOSTUNREACH;
	else if (!small)
		err = txn_large_start(txn, writes);
	else
		err = small_start(txn, writes);
	if (err)
		txn_end_soon(txn, txn_mem_status(txn, err));
}

/* Where do the arcs of a range's owners end? Cut it there, so that each part has one owner a class. */
static void locate_step(struct txn *txn)
{
	uint64_t now = env_now(txn->txns->env);
	uint32_t least = txn->classes;

	xassert(txn->phase == TXN_LOCATE);
	for (uint32_t i = 0; i < txn->part_n; i++)
		least = txn_answered(txn, i) < least ? txn_answered(txn, i) : least;
	if (least >= txn->majority && !txn->vote.grace_ns)
		txn->vote.grace_ns = now + 2 * (now - txn->vote.phase_ns) + LOCATE_NS;
	if (least < txn->classes && (!txn->vote.grace_ns || now < txn->vote.grace_ns)) {
		txn_arm(txn);
		return;
	}
	if (!txn_ranges_cut(txn) || !txn_is_small(txn)) {
		/* Pieces of two ranges may have met only now, and not agree. */
		if (txn->exec.doomed)
			txn_end_soon(txn, -ECANCELED);
		else
			begin_votes(txn);
		return;
	}
	if (txn_legs_get(txn)) {
		txn_end_soon(txn, -ENOBUFS);
		return;
	}
	txn_locate(txn);
}

/* Find the owners of all parts. */
void txn_locate(struct txn *txn)
{
	xassert(txn->part_n);
	txn_phase_set(txn, TXN_LOCATE);
	txn_ask_all(txn, WIRE_TXN_WHAT_CHECK);
	locate_step(txn);
}

/* Commit: the transaction has its identity from here on. */
void txn_manage(struct txn *txn)
{
	struct txns *t = txn->txns;
	bool ranges;

	xassert(txn->phase == TXN_OPEN && txn->table.key_n);
	/* The limits are for the client's keys, not for the pieces that ranges are cut into. */
	txn->table.keys_max = UINT32_MAX;
	txn->table.bytes_max = SIZE_MAX;
	ranges = txn->table.piece_n && txn_is_small(txn);
	txn->id.counter = txn->seen < UINT64_MAX ? txn_clock(t, txn->seen) : 0;
	txn->id.writer = env_random(t->env) | 1;
	/* Nothing is above the greatest counter there is. */
	if (!txn->id.counter ||
	    (txn->until && txn->id.counter >= txn->until && !MUTANT(txn_until_ignored)))
		txn_end_soon(txn, -ECANCELED);
	/* A single key that was read was true when it was read. */
	else if (txn->table.key_n == 1 && txn->part->seen && !txn->part->write && !ranges)
		txn_end_soon(txn, 0);
	else if (ranges && txn_legs_get(txn))
		txn_end_soon(txn, -ENOBUFS);
	else if (ranges)
		txn_locate(txn);
	else
		begin_votes(txn);
	xassert(t->count.begun);
}

/* Something has come in. */
void txn_step_on(struct txn *txn)
{
	xassert(txn->used);
	switch (txn->phase) {
	case TXN_LOCATE:
		locate_step(txn);
		break;
	case TXN_CHECK:
		check_step(txn);
		break;
	case TXN_PREPARE:
		if (txn->vote.batching)
			lock_step(txn);
		else
			prepare_step(txn);
		break;
	case TXN_ACCEPT:
		txn_accept_step(txn);
		break;
	case TXN_PROMISE:
		txn_promise_step(txn);
		break;
	case TXN_DECIDE:
		decide_step(txn);
		break;
	default:
		break;
	}
}

/*
 * An owner has replied. Evaluating looks at every key, so with many keys it is not done each time.
 * @usual: the reply can matter only together with those of a majority for each key.
 */
void txn_replied(struct txn *txn, bool usual)
{
	int32_t minority = (int32_t)(txn->part_n * (txn->classes - txn->majority));

	if (!usual)
		txn_leave_wave(txn, false);
	if (usual && !MUTANT(txn_first_key_decides) && !MUTANT(txn_forgets_early) &&
	    txn->vote.awaited > minority)
		return;
	/* The replies that remain may all be those of distant owners. */
	if (txn->part_n <= EAGER_KEYS || txn->vote.awaited <= 0 ||
	    (usual && txn->vote.awaited == minority && txn->txns->dht->farthest_ns)) {
		txn_step_on(txn);
	} else if (!txn->vote.soon_ns) {
		txn->vote.soon_ns = env_now(txn->txns->env) + REPLIES_NS;
		env_timer_set(txn->txns->env, &txn->timer, REPLIES_NS);
	}
}

/* The time is over: what can be said to the client? */
static void manager_late(struct txn *txn)
{
	bool sent = false, answered = false;

	xassert(txn->phase != TXN_OPEN && txn->phase != TXN_DEAD);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		for (uint32_t c = 0; c < txn->classes; c++) {
			const struct txn_leg *leg = txn->part[i].leg[c];

			answered |= leg->rpc.state == RPC_DONE;
			sent |= leg->sent;
		}
	}
	/* What no owner was asked to store cannot be committed by anybody. */
	txn_tell(txn, sent || answered ? -ETIMEDOUT : -EHOSTUNREACH);
	if (sent)
		txn_abandon(txn);
	else
		txn_put(txn);
}

/* A busy owner refuses votes until it has space. */
static bool voted_on_retry(const struct txn *txn, const struct txn_leg *leg)
{
	return txn->phase == TXN_PREPARE && leg->rpc.state == RPC_DONE && !leg->locked &&
	       !txn->part[leg->part].epochs_differ &&
	       leg->rpc.sent_ns < txn->vote.phase_ns + LATE_VOTE_MAX_NS;
}

/*
 * Requests that a slow link is still delivering have not failed. A batch waits for them as long as the
 * link makes progress, and any other commit while an abort would still be definite.
 */
static void patience_extend(struct txn *txn)
{
	uint64_t end_ns = txn->vote.phase_ns + txn->vote.patience_ns;

	for (uint32_t i = 0; i < txn->part_n * txn->classes; i++) {
		const struct txn_leg *leg = txn->part[i / txn->classes].leg[i % txn->classes];

		if (leg && leg->rpc.tries == 1)
			end_ns = max_u64(end_ns, dht_rpc_expected_ns(&leg->rpc));
		else if (leg && txn->vote.batching && voted_on_retry(txn, leg))
			end_ns = max_u64(end_ns, leg->rpc.sent_ns + txn->txns->cfg.txn_ns);
	}
	if (txn->vote.batching)
		txn->deadline_ns = max_u64(txn->deadline_ns, end_ns);
	else
		end_ns = min_u64(end_ns, txn->vote.phase_ns + PATIENCE_MAX_NS);
	txn->vote.patience_ns = end_ns - txn->vote.phase_ns;
}

void txn_fire(void *ctx)
{
	struct txn *txn = ctx;
	uint64_t now = env_now(txn->txns->env), op = txn->op;

	if (txn->admit.queue && txn->phase != TXN_PAUSED)
		txn_admit_waits(txn);
	xassert(txn->used);
	if (txn->phase == TXN_DEAD) {
		txn_end(txn, txn->status);
		return;
	}
	if (txn->phase == TXN_PAUSED && txn->large) {
		txn_large_resume(txn);
		return;
	}
	if (txn->phase == TXN_PAUSED) {
		txn_phase_set(txn, TXN_OPEN);
		txn_commit_on(txn);
		return;
	}
	txn->vote.soon_ns = 0;
	if (txn->vote.patience_ns && now - txn->vote.phase_ns >= txn->txns->cfg.ask_ns)
		patience_extend(txn);
	if (now >= txn->deadline_ns) {
		if (txn->vote.batching)
			txn_large_late(txn);
		else if (txn->phase == TXN_DECIDE)
			decide_end(txn);
		else if (txn_recovers(txn))
			txn_put(txn);
		else
			manager_late(txn);
		return;
	}
	for (uint32_t i = 0; i < txn->part_n; i++) {
		for (uint32_t c = 0; c < txn->classes; c++) {
			struct txn_leg *leg = txn->part[i].leg[c];

			if (leg && dht_rpc_timed(&leg->rpc) && leg->rpc.due_ns <= now)
				dht_rpc_due(&leg->rpc);
		}
	}
	xassert(txn->used && txn->op == op);
	txn_step_on(txn);
}
