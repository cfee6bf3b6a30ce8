// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A transaction's way through bulk requests. It is a member of one request for each of its shards, and
 * continues when all of them have ended: in bulk if all owners have done all keys, and otherwise with
 * single requests for the rest.
 */
#include <kv/coordinator/bulk/request.h>

#include <kv/coordinator/thrifty/thrifty.h>

/* A node counts as busy for this long after 1/32 of its slots were in use. */
#define BUSY_NS	     (100 * ENV_MS)
/* Otherwise a small transaction needs this many keys, and no conflict in a request for this long. */
#define KEYS_MIN     4
#define CONTENDED_NS (100 * ENV_MS)
/* Pause while the node has no free slots for single requests. */
#define RETRY_NS     (2 * ENV_MS)

static bool bulks_available(struct txns *t, uint32_t n)
{
	t->count.bulks_full += t->bulks->free_n < n;
	return t->bulks->free_n >= n;
}

static void members_enter(struct txn *txn, uint8_t what, const struct bulk_shard *shards,
			  uint32_t n)
{
	struct bulk_member **link = &txn->members;

	xassert(!txn->part->leg[0]);
	txn->bulks_awaited = n;
	for (uint32_t i = 0; i < n; i++) {
		*link = bulk_enter(txn, what, &shards[i], (uint8_t)i);
		link = &(*link)->next;
	}
}

/* Return: false without free slots. */
static bool singles_start(struct txn *txn)
{
	const struct bulk_member *members = txn->members;
	uint8_t what = bulk_single_what(members->bulk->what);
	uint32_t classes = ring_replicas(txn->txns->ring), entry[BULK_SHARDS_MAX];
	const struct bulk_request *of[BULK_SHARDS_MAX];
	uint64_t now = env_now(txn->txns->env);

	if (txn_legs_get(txn)) {
		if (now < txn->deadline_ns)
			return false;
		if (txn->batching)
			txn_large_late(txn);
		else
			txn_end(txn, -ETIMEDOUT);
		return true;
	}
	for (const struct bulk_member *m = members; m; m = m->next) {
		of[m->shard] = m->bulk;
		entry[m->shard] = m->first;
		if (m->bulk->late)
			txn->grace_ns = now;
	}
	for (struct txn_part *p = txn->part; p < txn->part + txn->part_n; p++) {
		const struct bulk_request *b = of[p->shard];

		for (uint32_t c = 0; c < classes; c++) {
			p->leg[c]->sent = what == WIRE_TXN_WHAT_PREPARE;
			if (b->thrifty && !(b->asked >> c & 1))
				txn_leg_skip(p->leg[c]);
			else if (bulk_bit(&b->owner[c].done, entry[p->shard]))
				txn_leg_adopt(p->leg[c], what, &b->owner[c].peer,
					      &b->said[c].epochs);
			else
				txn_leg_ask(p->leg[c], what);
		}
		entry[p->shard]++;
	}
	txn_step_on(txn);
	return true;
}

/* The shards of the requests that have just ended. Return: how many, or 0 without free requests. */
static uint32_t shards_again(const struct txn *txn, struct bulk_shard *shards)
{
	uint32_t classes = ring_replicas(txn->txns->ring), n = 0;

	for (const struct bulk_member *m = txn->members; m; m = m->next, n++) {
		for (uint32_t c = 0; c < classes; c++) {
			shards[n].peer[c] = &m->bulk->owner[c].peer;
			shards[n].epoch[c] = m->bulk->owner[c].epoch;
		}
		shards[n].asked = m->bulk->asked;
		shards[n].thrifty = false;
		shards[n].keys = m->keys;
		shards[n].len = m->len;
	}
	return bulks_available(txn->txns, n) ? n : 0;
}

/* All owners have done @what for all keys of a small transaction. Return: false if it cannot go on in bulk. */
static bool small_continue(struct txn *txn, uint8_t what)
{
	struct bulk_shard shards[BULK_SHARDS_MAX];
	uint32_t n = txn->part_n > 1 ? shards_again(txn, shards) : 0;

	if (!n)
		return false;
	if (what == WIRE_TXN_BULK_WHAT_COMMIT) {
		txn_phase_set(txn, TXN_DECIDE);
		members_enter(txn, WIRE_TXN_BULK_WHAT_FORGET, shards, n);
		return true;
	}
	txn_decision_set(txn, false);
	txn->lazy = true;
	members_enter(txn, WIRE_TXN_BULK_WHAT_COMMIT, shards, n);
	txn_tell(txn, 0);
	return true;
}

static bool members_done(const struct txn *txn)
{
	for (const struct bulk_member *m = txn->members; m; m = m->next) {
		if (!m->done && !(MUTANT(txn_bulk_first_shard) && m->shard))
			return false;
	}
	return true;
}

static bool takes_final(const struct bulk_member *m)
{
	return m->done && bulk_member_txn(m) && m->txn->part_n == 1 && !m->txn->batching;
}

/* All requests of the transaction have ended. @finals: see finals_send(). */
static void txn_continue(struct txn *txn, bool finals)
{
	struct bulk_member *members = txn->members;
	uint8_t what = members->bulk->what;
	bool done = members_done(txn);

	if (what == WIRE_TXN_BULK_WHAT_FORGET)
		txn_put(txn);
	else if (done && txn->batching)
		txn_large_all_done(txn);
	else if (finals && takes_final(members))
		txn_final_sent(txn);
	else if (!(done && small_continue(txn, what)) && !singles_start(txn))
		return;
	for (struct bulk_member *m = members; m; m = m->next) {
		m->txn = NULL;
		if (m->bulk->state == BULK_HELD)
			bulk_release(m->bulk);
	}
}

/* Have the necessary owners answered, with epochs that agree? @all: result, the entries that all have done. */
static bool answers_agree(const struct bulk_request *b, struct bulk_bits *all)
{
	uint32_t needed = b->thrifty ? b->asked : (1u << ring_replicas(b->txns->ring)) - 1, n = 0;
	struct ring_said said[RING_CLASSES_MAX];

	memset(all, 0xff, sizeof(*all));
	if (b->answered != needed)
		return false;
	for (uint32_t c = 0; needed >> c; c++) {
		if (!(needed >> c & 1))
			continue;
		said[n++] = b->said[c];
		for (size_t i = 0; i < sizeof(all->byte); i++)
			all->byte[i] &= b->owner[c].done.byte[i];
	}
	return ring_agreed(said, n, n) || MUTANT(txn_bulk_any_epoch);
}

static void members_judge(struct bulk_request *b)
{
	struct txn_counters *count = &b->txns->count;
	struct bulk_bits all;
	bool agreed = answers_agree(b, &all);

	for (struct bulk_member *m = b->member; m < b->member + b->member_n; m++) {
		if (!bulk_member_txn(m))
			continue;
		m->txn->bulks_awaited--;
		m->done = agreed;
		for (uint32_t i = 0; i < m->keys && !MUTANT(txn_bulk_any_answer); i++)
			m->done &= bulk_bit(&all, m->first + i);
		if (agreed && !m->done)
			b->txns->bulks->contended_until_ns = env_now(b->txns->env) + CONTENDED_NS;
		if (!bulk_silent(b->what))
			*(m->done ? &count->bulk_keys : &count->bulk_retries) += m->keys;
	}
}

/* Send @what for the members that take a final decision. Return: false if it was not sent. */
static bool results_send(const struct bulk_request *b, uint32_t classes, uint8_t what)
{
	struct buf entries = buf_of(b->txns->bulks->entries, WIRE_TXN_BULK_LEN);

	for (const struct bulk_member *m = b->member; m < b->member + b->member_n; m++) {
		if (takes_final(m))
			bulk_entries_put(m->txn, 0, what, &entries);
	}
	return entries.len && bulk_transmit(b, classes, what, true, buf_bytes(&entries));
}

/* The owners that were no voters do not answer, so only their silence or the voters show a change. */
static void installs_send(const struct bulk_request *b)
{
	struct txns *t = b->txns;
	uint32_t others = ((1u << ring_replicas(t->ring)) - 1) & ~b->asked;
	const struct ring_epochs *known = &b->said[__builtin_ctz(b->asked)].epochs;
	const struct bulk_member *m = b->member;

	results_send(b, others, WIRE_TXN_BULK_WHAT_INSTALL);
	while (!takes_final(m))
		m++;
	for (uint8_t c = 0; others >> c; c++) {
		if (others >> c & 1 && (known->v[c] > b->owner[c].epoch ||
					!ring_link_accepts(t->link, &b->owner[c].peer.id)))
			thrifty_owner_doubt(t, c, m->txn->part->key);
	}
}

/* The decisions must precede the next requests of their clients. Return: false if they were not sent. */
static bool finals_send(const struct bulk_request *b)
{
	if (!results_send(b, b->asked, WIRE_TXN_BULK_WHAT_FINAL))
		return false;
	if (b->thrifty)
		installs_send(b);
	return true;
}

/* The clients of the members may begin and abort other transactions meanwhile. */
void bulk_end(struct bulk_request *b)
{
	bool finals = false;

	if (b->state == BULK_ASKED) {
		members_judge(b);
		if (b->gathered)
			bulk_gather_answered(b);
		finals = finals_send(b);
	}
	b->state = BULK_ENDING;
	for (struct bulk_member *m = b->member; m < b->member + b->member_n; m++) {
		struct txn *txn = bulk_member_txn(m);

		if (txn && !txn->bulks_awaited)
			txn_continue(txn, finals);
	}
	b->state = BULK_HELD;
	bulk_release(b);
	if (b->state == BULK_HELD)
		env_timer_set(b->txns->env, &b->timer, RETRY_NS);
}

/* Is it likely to need no more than bulk requests, and can it wait for them? */
static bool txn_suits(const struct txn *txn, uint8_t what, uint64_t now)
{
	if (what == WIRE_TXN_WHAT_CHECK || txn->settler || txn->abort || txn->again ||
	    txn->reads_first || txn->piece_n || txn->chunked ||
	    txn->deadline_ns <= now + BULK_WAIT_NS)
		return false;
	for (uint32_t i = 0; i < txn->part_n; i++) {
		const struct txn_part *p = &txn->part[i];

		if (p->value.len > BULK_VALUE_MAX || (!p->read && !p->write))
			return false;
	}
	return true;
}

/* Does it save enough to risk a further round trip after a conflict? */
static bool bulk_pays(const struct txn *txn, uint64_t now)
{
	struct txns *t = txn->txns;

	if (t->cfg.txns_max - t->spare_n >= t->cfg.txns_max / 32)
		t->bulks->busy_until_ns = now + BUSY_NS;
	return t->link->flags && now >= t->bulks->refused_until_ns &&
	       (txn->batching || now < t->bulks->busy_until_ns ||
		(txn->part_n >= KEYS_MIN && now >= t->bulks->contended_until_ns));
}

bool txn_bulk_join(struct txn *txn, uint8_t what)
{
	struct bulk_shard shards[BULK_SHARDS_MAX];
	struct txns *t = txn->txns;
	uint64_t now = env_now(t->env);
	uint32_t n = bulk_pays(txn, now) && txn_suits(txn, what, now) ?
			     bulk_shards_find(txn, shards) :
			     0;
	uint32_t voters;

	if (!n || !bulks_available(t, n)) {
		bulk_decisions_send(t);
		return false;
	}
	voters = what == WIRE_TXN_WHAT_PREPARE ? thrifty_begin(txn, shards->asked) : 0;
	if (voters) {
		shards->asked = voters;
		shards->thrifty = true;
	}
	env_timer_cancel(t->env, &txn->timer);
	members_enter(txn,
		      what == WIRE_TXN_WHAT_PREPARE ? WIRE_TXN_BULK_WHAT_PREPARE :
						      WIRE_TXN_BULK_WHAT_RELEASE,
		      shards, n);
	if (!txn->batching)
		bulk_gather_add(t, now);
	return true;
}
