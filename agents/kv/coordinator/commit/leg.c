// SPDX-License-Identifier: GPL-2.0-or-later
/* The requests of a transaction to the owners of its keys, and their replies. */
#include <common/base/prefetch.h>
#include <kv/coordinator/txn_priv.h>
#include <kv/api/hot.h>

/* Give every key a leg in every class. Return: 0 or -ENOBUFS. */
int txn_legs_get(struct txn *txn)
{
	struct txns *t = txn->txns;
	uint32_t classes = ring_replicas(t->ring);

	xassert(classes && classes <= RING_CLASSES_MAX);
	txn->classes = classes;
	txn->majority = MUTANT(txn_majority_of_one) ? 1 : quorum_majority(classes);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		for (uint32_t c = 0; c < classes; c++) {
			if (txn->part[i].leg[c])
				continue;
			txn->part[i].leg[c] = pool_get(&t->legs);
			if (!txn->part[i].leg[c]) {
				txn_legs_put(txn);
				return -ENOBUFS;
			}
			txn->part[i].leg[c]->txn = txn;
			txn->part[i].leg[c]->rpc.user = &t->rpcs;
			txn->part[i].leg[c]->part = (uint16_t)i;
			txn->part[i].leg[c]->rpc.class = (uint8_t)c;
		}
	}
	return 0;
}

void txn_legs_put(struct txn *txn)
{
	xassert(txn->part_n <= TXN_BATCH_KEYS);
	for (uint32_t i = 0; i < txn->part_n; i++) {
		for (uint32_t c = 0; c < txn->classes; c++) {
			struct txn_leg *leg = txn->part[i].leg[c];

			if (!leg)
				continue;
			dht_rpc_release(&leg->rpc);
			pool_put(&txn->txns->legs, leg);
			txn->part[i].leg[c] = NULL;
		}
	}
}

/* What an owner is told of its part. */
static void ask_part(struct txns *t, struct wire_txn_ask *m, const struct txn_part *p)
{
	xassert(m->counter);
	m->read = p->read;
	m->want_counter = p->want.counter;
	m->want_writer = p->want.writer;
	m->write = p->write;
	m->tombstone = p->tombstone;
	m->value = txn_part_item(t, p);
	m->clears = p->clears;
	m->has_clears = p->write;
	m->has_value = p->write && !p->tombstone;
	m->range = p->range;
	m->end = p->end;
	m->has_end = p->range && p->end.len;
	m->digest = p->digest;
	if (!p->spared || p->read)
		return;
	m->spared = p->spared->prefix;
	m->except = p->spared->except;
	m->has_spared = true;
}

/* An owner that has voted has the value. Votes for batches are not remembered: the owner reports it. */
static bool leg_lacks_value(const struct txn_leg *leg)
{
	if (leg->txn->vote.batching)
		return leg->vote == WIRE_TXN_STATE_BEHIND;
	return leg->vote != WIRE_TXN_STATE_PREPARED || leg->vote_epoch != leg->rpc.epoch;
}

/* A repeated request has the whole value. */
static bool leg_takes_delta(const struct txn_leg *leg)
{
	const struct txn_delta *d = &leg->txn->part[leg->part].delta;

	return (d->head || d->tail) && leg->what == WIRE_TXN_WHAT_PREPARE && leg->rpc.tries == 1 &&
	       !xos_id_eq(&leg->txn->txns->link->self.id, &leg->rpc.owner.id);
}

static enum rpc_when leg_when(const struct txn_leg *leg, bool final)
{
	const struct txn *txn = leg->txn;

	if (leg->what == WIRE_TXN_WHAT_PREPARE && txn->vote.lazy)
		return RPC_DECISIONS;
	if (leg->what != WIRE_TXN_WHAT_DECIDE)
		return txn->vote.in_wave ? RPC_VOTES : RPC_NOW;
	/* Only a commit whose client has its reply can wait, and only if no other one waits for the key. */
	if (txn->vote.abort || txn_recovers(txn) || (txn->large && !final) || txn_contended(txn))
		return RPC_NOW;
	return RPC_DECISIONS;
}

/* Repeating the nonce of a promise shows that this node has held the key since; see floor_nonce(). */
static void nonce_repeat(const struct txn_leg *leg, struct wire_txn_ask *m)
{
	const struct txn *txn = leg->txn;
	bool thrifty = thrifty_voters(txn->vote.scope);

	if (thrifty && leg->what == WIRE_TXN_WHAT_PROMISE)
		thrifty_offer(leg, m);
	else if (!thrifty && leg->what == WIRE_TXN_WHAT_ACCEPT && !m->abort &&
		 (replica_own_vote(txn->txns->dht->replica, m->key, &txn->id) ||
		  MUTANT(txn_nonce_without_vote)))
		m->nonce = leg->nonce;
}

static int leg_send(struct txn_leg *leg, bool final)
{
	struct txn *txn = leg->txn;
	const struct txn_part *p = &txn->part[leg->part];
	struct wire_txn_ask m = {
		.op = txn->op,
		.part = leg->part,
		.class = leg->rpc.class,
		.epoch = leg->rpc.epoch,
		.what = leg->what,
		.counter = txn->id.counter,
		.writer = txn->id.writer,
		.key = p->key,
		.age = txn->age,
		.abort = txn->vote.abort,
		.final = final,
		.lazy = txn->vote.lazy,
	};

	xassert(leg->rpc.owner.addr.port);
	if (leg->what == WIRE_TXN_WHAT_CHECK || leg->what == WIRE_TXN_WHAT_PREPARE)
		ask_part(txn->txns, &m, p);
	if (leg_takes_delta(leg)) {
		txn_delta_put(&p->delta, &m);
		txn->txns->count.deltas++;
	}
	if (leg->what == WIRE_TXN_WHAT_DECIDE) {
		m.write = p->write;
		m.round = txn->vote.abort && p->balloted ? txn->recovery.round : 0;
		m.barren = txn->vote.abort && txn->recovery.barren;
		m.managed = !txn_recovers(txn) && !final;
		m.release = txn->vote.batching;
		/* An abort by recovery may hit a commit that is forgotten; see dht_given_up(). */
		if (txn->vote.batching && txn->vote.abort && txn_recovers(txn))
			m.round = txn->recovery.round;
		if (!txn->vote.abort && p->write && !txn_recovers(txn) && leg_lacks_value(leg)) {
			m.tombstone = p->tombstone;
			m.value = txn_part_item(txn->txns, p);
			m.has_value = !p->tombstone;
		}
	}
	if (leg->what == WIRE_TXN_WHAT_PROMISE || leg->what == WIRE_TXN_WHAT_ACCEPT) {
		m.round = txn->recovery.round;
		m.proposer = txn->recovery.proposer;
	}
	if (leg->nonce)
		nonce_repeat(leg, &m);
	if (leg->what != WIRE_TXN_WHAT_CHECK && leg->what < WIRE_TXN_WHAT_DECIDE) {
		m.scope = txn->vote.scope;
		m.has_scope = true;
		leg->sent = true;
	}
	leg->open_votes += leg->what == WIRE_TXN_WHAT_PREPARE;
	return rpc_ask(txn->txns->dht->rpc, &leg->rpc.owner, &m, leg_when(leg, final));
}

/* Tell an owner that is prepared the decision, with nothing to follow. Return: 0, or it was not sent. */
int txn_leg_final(struct txn_leg *leg)
{
	xassert(leg->txn->large || (leg->rpc.state == RPC_DONE && leg->takes_final));
	leg->what = WIRE_TXN_WHAT_DECIDE;
	return leg_send(leg, true);
}

/* The owner may delete its vote, in any epoch. */
void txn_leg_forget(const struct txn_leg *leg)
{
	const struct txn *txn = leg->txn;
	const struct wire_txn_ask m = { .op = txn->op,
					.part = leg->part,
					.class = leg->rpc.class,
					.what = WIRE_TXN_WHAT_FORGET,
					.counter = txn->id.counter,
					.writer = txn->id.writer,
					.key = txn->part[leg->part].key };

	rpc_ask(txn->txns->dht->rpc, &leg->rpc.owner, &m, RPC_LATER);
}

static void leg_ask_owner(struct txn_leg *leg)
{
	xassert(leg->txn->used);
	dht_rpc_sending(&leg->rpc);
	dht_rpc_sent(&leg->rpc, leg_send(leg, false));
}

static void leg_found(struct dht_rpc *rpc, bool searched)
{
	struct txn_leg *leg = caa_container_of(rpc, struct txn_leg, rpc);
	struct txn *txn = leg->txn;

	if (txn->phase == TXN_LOCATE)
		rpc->state = RPC_DONE;
	else
		leg_ask_owner(leg);
	if (!searched)
		return;
	txn_owner_present(txn->txns, rpc->class, &(struct xos_id){ 0 });
	if (txn->phase == TXN_LOCATE)
		txn_step_on(txn);
	else
		txn_arm(txn);
}

static void leg_rearm(struct dht_rpc *rpc)
{
	txn_arm(caa_container_of(rpc, struct txn_leg, rpc)->txn);
}

void txn_legs_setup(struct txns *t, struct arena *arena)
{
	t->rpcs = (struct dht_rpc_user){
		.dht = t->dht, .found = leg_found, .rearm = leg_rearm, .uncached = hot_owner_find
	};
	pool_init(&t->rpcs.routes, arena, sizeof(struct ring_route), t->cfg.legs_max);
}

/* Begin to ask; what was asked before no longer counts. */
void txn_leg_ask(struct txn_leg *leg, uint8_t what)
{
	xassert(leg->txn->used);
	leg->what = what;
	leg->rpc.tries = 0;
	leg->locked = 0;
	leg->txn->vote.awaited++;
	leg->txn->part[leg->part].balloted |= what == WIRE_TXN_WHAT_PROMISE ||
					      what == WIRE_TXN_WHAT_ACCEPT;
	dht_rpc_start(&leg->rpc, leg->txn->part[leg->part].key);
}

/* The leg that an answer belongs to, NULL when nobody waits for it. */
static struct txn_leg *leg_find(struct txns *t, const struct env_peer *from,
				const struct wire_txn_answer *a)
{
	uint32_t slot = (uint32_t)(a->op & 0xffff);
	struct txn_leg *leg;
	struct txn *txn;

	xassert(from);
	if (slot >= t->cfg.txns_max)
		return NULL;
	txn = &t->txn[slot];
	if (!txn->used || txn->op != a->op || a->part >= txn->part_n)
		return NULL;
	leg = txn->part[a->part].leg[a->class];
	return leg && leg->what == a->what && dht_rpc_awaits(&leg->rpc, from) ? leg : NULL;
}

static bool holds_votes(const struct txn *txn)
{
	for (uint32_t i = 0; i < txn->part_n && !txn->large; i++) {
		for (uint32_t c = 0; c < txn->classes; c++) {
			if (txn->part[i].leg[c]->vote == WIRE_TXN_STATE_PREPARED)
				return true;
		}
	}
	return txn->large;
}

/* Older transactions wait for younger ones, never the other way: so nobody waits in a circle. */
static bool leg_waits(const struct txn_leg *leg, const struct wire_txn_answer *a)
{
	const struct txn *txn = leg->txn;

	xassert(a->state == WIRE_TXN_STATE_LOCKED);
	/* Writers can keep a range locked for ever, and each of their commits changes it. */
	if (txn->part[leg->part].range && leg->locked >= TXN_LOCKED_MAX)
		return false;
	if (txn->phase == TXN_CHECK)
		return true;
	/*
	 * An abort would raise the key's watermark above the transaction that it is kept for. So this one
	 * waits, unless that one may need its locks or its slot.
	 */
	if (a->holder_writer == TXN_RESERVED)
		return txn->txns->spare_n > txn->txns->cfg.txns_max / 2 && !holds_votes(txn);
	if (txn->age != a->holder_age)
		return txn->age < a->holder_age;
	return txn->id.writer < a->holder_writer;
}

/* The owner lacks something that the manager can supply. Return: true if the request was repeated. */
static bool leg_behind(struct txn_leg *leg, const struct wire_txn_answer *a)
{
	struct txn *txn = leg->txn;
	struct txn_part *p = &txn->part[leg->part];

	if (a->has_chunks && a->chunks > p->old_chunks && a->chunks <= DHT_CHUNKS_MAX) {
		p->old_chunks = a->chunks;
		txn->vote.regrow = true;
	}
	if (!txn->vote.batching || txn_recovers(txn) || leg->what != WIRE_TXN_WHAT_DECIDE ||
	    leg_lacks_value(leg))
		return false;
	leg->vote = WIRE_TXN_STATE_BEHIND;
	leg_ask_owner(leg);
	return true;
}

static void promise_note(struct txn_leg *leg, const struct wire_txn_answer *a)
{
	leg->accepted_round = a->has_accepted_round ? a->accepted_round : 0;
	leg->accepted_proposer = a->accepted_proposer;
	leg->abort = a->abort;
	leg->shut = a->shut;
	leg->unvoted = a->unvoted;
	leg->votes_late = a->has_nonce;
	leg->nonce = a->nonce;
	leg->superseded = a->superseded;
	leg->spares = a->spares;
	leg->latest = a->latest;
}

/* Results come in the order of the keys, whose requests have left the CPU cache meanwhile. */
static inline __attribute__((always_inline)) void next_keys_prefetch(const struct txn *txn,
								     uint32_t part)
{
	for (uint32_t c = 0; part + 1 < txn->part_n && c < txn->classes; c++)
		prefetch_range(txn->part[part + 1].leg[c], sizeof(struct txn_leg));
	if (part + 2 < txn->part_n)
		prefetch_range(txn->part[part + 2].leg, sizeof(txn->part->leg));
}

/* A request that the owner has declined, or has found locked, has left no vote. */
static void vote_response_note(struct txn_leg *leg, const struct wire_txn_answer *a)
{
	leg->disk_full = a->disk_full;
	leg->txn->vote.disk_full |= a->disk_full;
	if (leg->open_votes &&
	    (a->status != WIRE_DHT_STATUS_OK || a->state == WIRE_TXN_STATE_LOCKED))
		leg->open_votes--;
}

void txn_leg_answer(struct txns *t, const struct env_peer *from, const struct wire_txn_answer *a)
{
	struct txn_leg *leg = leg_find(t, from, a);
	struct txn *txn;
	bool full, usual;

	txn_owner_present(t, a->class, &from->id);
	if (!leg) {
		t->count.late++;
		return;
	}
	txn = leg->txn;
	next_keys_prefetch(txn, a->part);
	if (a->has_seen && a->seen > txn->seen)
		txn->seen = a->seen;
	/* The next transaction of this node begins where this one might have come too late. */
	if (a->has_seen)
		txn_clock_learn(t, a->seen);
	if (a->crowded)
		txn_admit_crowded(txn, txn->part[a->part].key);
	if (leg->what == WIRE_TXN_WHAT_PREPARE)
		vote_response_note(leg, a);
	/* One without room for a ballot may still have said enough. */
	full = a->status == WIRE_DHT_STATUS_BUSY && a->unvoted;
	if (a->status != WIRE_DHT_STATUS_OK && !full) {
		txn_leave_wave(txn, false);
		dht_rpc_refused(&leg->rpc, a->status, a->has_hint ? &a->hint : NULL);
		txn_arm(txn);
		if (a->disk_full)
			txn_replied(txn, false);
		return;
	}
	if (a->state == WIRE_TXN_STATE_BEHIND && leg_behind(leg, a)) {
		txn_replied(txn, false);
		return;
	}
	txn->vote.conflict |= a->state == WIRE_TXN_STATE_LOCKED;
	if (a->state == WIRE_TXN_STATE_LOCKED && a->holder_writer == TXN_RESERVED)
		txn->vote.guarded = txn->part[leg->part].key;
	if (a->state == WIRE_TXN_STATE_LOCKED && leg_waits(leg, a)) {
		dht_rpc_pause(&leg->rpc, TXN_LOCKED_NS << (leg->locked < 5 ? leg->locked : 5));
		leg->locked++;
		txn_replied(txn, false);
		return;
	}
	leg->rpc.state = RPC_DONE;
	leg->answer = full ? WIRE_TXN_STATE_REFUSED : a->state;
	ring_epochs_get(&leg->rpc.epochs, a->epochs);
	txn->vote.recheck |= a->given_up && !leg->given_up;
	leg->given_up |= a->given_up;
	if (leg->what == WIRE_TXN_WHAT_PREPARE || leg->what == WIRE_TXN_WHAT_PROMISE) {
		leg->vote = a->state;
		leg->vote_epoch = a->epoch;
		leg->takes_final = a->takes_final;
	}
	usual = !txn_disagreed(leg) && !full && !a->given_up;
	if (leg->what == WIRE_TXN_WHAT_PROMISE)
		promise_note(leg, a);
	if (a->state == WIRE_TXN_STATE_OVERTAKEN && a->has_round && a->round > txn->recovery.round)
		txn->recovery.round = a->round;
	txn->vote.awaited--;
	txn_replied(txn, usual && (leg->what <= WIRE_TXN_WHAT_PREPARE ?
					   a->state == WIRE_TXN_STATE_PREPARED :
					   leg->what == WIRE_TXN_WHAT_DECIDE));
}
