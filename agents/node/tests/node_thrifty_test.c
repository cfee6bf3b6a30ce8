// SPDX-License-Identifier: GPL-2.0-or-later
/* Recovery of the thrifty writes of release 0.2.0. The test acts as their manager. */
#include "bulk_rig.h"

#include <kv/api/snapshot.h>

#define MANAGER	 0
#define NO_REPLY UINT8_MAX

/* The other voter of MANAGER's writes, and the owner that is none. */
static uint32_t partner, third;

static uint32_t owner_in(uint32_t class)
{
	uint32_t i = 0;

	while (!serves(i, (uint8_t) class, "a"))
		i++;
	return i;
}

static void start_thrifty(uint32_t nodes)
{
	uint32_t classes = script.g->replicas ?: 3;

	start(nodes);
	for (uint32_t i = 0; i < 3; i++)
		put_settled(MANAGER, "a", "old");
	partner = owner_in((class_of(MANAGER) + 1u) % classes);
	third = owner_in((class_of(MANAGER) + classes - 1) % classes);
}

/* The nodes of the class that has two; @lost owns the key. */
static void pair_find(uint32_t *lost, uint32_t *successor)
{
	uint32_t other = 0;

	while (class_of(other) != class_of(3))
		other++;
	*lost = owner_in(class_of(3));
	*successor = *lost == 3 ? other : 3;
}

/* A thrifty write of "a". */
struct write {
	uint64_t counter;
	const char *value;
	uint8_t scope[THRIFTY_SCOPE_HEAD + 3];
};

static struct wire_txn_answer reply;

/* It spares values that start with '#'. */
static struct write write_by(uint32_t voter, uint32_t other, const char *value)
{
	pass(ENV_MS);
	return (struct write){
		.counter = txn_now(node_txns(node_at(voter))),
		.value = value,
		.scope = { THRIFTY_MARK, (uint8_t)(1u << class_of(voter) | 1u << class_of(other)),
			   1, '#', '#', '#' },
	};
}

static void note_reply(const struct letter *l)
{
	struct wire_txn_answer a;

	if (!wire_txn_answer_decode(letter_bytes(l), &a) && a.op == 1)
		reply = a;
}

/* Return: enum wire_txn_state, or NO_REPLY. */
static uint8_t request(uint32_t to, const struct write *w, struct wire_txn_ask m)
{
	m.grid = ring_grid(node_ring(node_at(to)));
	m.op = m.writer = 1;
	m.class = class_of(to);
	m.counter = w->counter;
	m.key = bytes_str("a");
	m.scope = m.has_scope ? m.scope : bytes_of(w->scope, sizeof(w->scope));
	m.has_scope = true;
	m.value = bytes_str(w->value);
	m.has_value = m.write;
	m.proposer = m.round;
	m.has_round = m.has_proposer = m.round != 0;
	m.has_nonce = m.nonce != 0;
	reply.state = NO_REPLY;
	script.tap = note_reply;
	inject(to == MANAGER ? third : MANAGER, to, &wire_txn_ask_msg, &m);
	pass(10 * ENV_MS);
	return reply.state;
}

#define REQUEST(to, w, kind, ...) \
	request(to, w, (struct wire_txn_ask){ .what = WIRE_TXN_WHAT_##kind, __VA_ARGS__ })

static void vote(uint32_t at, const struct write *w)
{
	assert_int_equal(REQUEST(at, w, PREPARE, .write = true), WIRE_TXN_STATE_PREPARED);
}

static void install(uint32_t at, const struct write *w)
{
	REQUEST(at, w, DECIDE, .write = true);
	assert_true(stores(at, "a", w->value));
}

/* Return: the nonce of the third owner. */
static uint64_t nonce_get(const struct write *w)
{
	REQUEST(third, w, PROMISE, .round = 2);
	assert_int_equal(REQUEST(third, w, PROMISE, .round = 2), WIRE_TXN_STATE_NONE);
	assert_true(reply.nonce);
	return reply.nonce;
}

static bool votes_late(const struct write *w, uint64_t nonce)
{
	return REQUEST(third, w, PROMISE, .round = 2, .nonce = nonce, .write = true) ==
	       WIRE_TXN_STATE_PREPARED;
}

static void test_late_vote_disregards_the_watermark(void **state)
{
	struct write w, later;

	start_thrifty(3);
	w = write_by(MANAGER, partner, "new");
	later = write_by(MANAGER, partner, "aborted");
	vote(MANAGER, &w);
	vote(partner, &w);
	REQUEST(third, &later, DECIDE, .abort = true, .round = 1);
	assert_true(record_at(third, "a").floor > w.counter);
	crash(script.g, partner, 0);
	assert_reads(third, "a", "new");
}

static void test_voter_without_vote_aborts(void **state)
{
	struct write w;

	start_thrifty(3);
	w = write_by(MANAGER, partner, "new");
	vote(MANAGER, &w);
	crash(script.g, third, 0);
	assert_reads(partner, "a", "old");
}

static void test_accepted_abort_is_stored(void **state)
{
	struct write w;

	start_thrifty(3);
	w = write_by(MANAGER, partner, "new");
	vote(MANAGER, &w);
	assert_int_equal(REQUEST(partner, &w, ACCEPT, .round = 1, .abort = true),
			 WIRE_TXN_STATE_DONE);
	assert_int_equal(REQUEST(third, &w, ACCEPT, .round = 1, .abort = true),
			 WIRE_TXN_STATE_DONE);
	crash(script.g, partner, 0);
	assert_reads(third, "a", "old");
}

static void test_no_late_vote_after_a_forgotten_abort(void **state)
{
	struct write w;
	uint64_t nonce;

	start_thrifty(3);
	w = write_by(MANAGER, partner, "new");
	nonce = nonce_get(&w);
	REQUEST(third, &w, DECIDE, .abort = true, .round = 3);
	REQUEST(third, &w, FORGET, .round = 0);
	assert_int_equal(voter_at(third, "a"), 0);
	assert_false(votes_late(&w, nonce));
	assert_false(votes_late(&w, nonce));
	assert_true(votes_late(&w, nonce_get(&w)));
}

static void test_late_vote_waits_for_a_lock(void **state)
{
	struct write w, other;

	start_thrifty(3);
	other = write_by(MANAGER, partner, "other");
	w = write_by(MANAGER, partner, "new");
	assert_int_equal(REQUEST(third, &other, PREPARE, .write = true, .has_scope = true,
				 .scope = bytes_str("ordinary")),
			 WIRE_TXN_STATE_PREPARED);
	assert_false(votes_late(&w, nonce_get(&w)));
	REQUEST(third, &other, DECIDE, .abort = true);
	assert_true(votes_late(&w, nonce_get(&w)));
}

/* Only the lost owner knows which of the two was committed. */
static void test_later_of_two_writes_wins(void **state)
{
	struct write first, second;

	start_thrifty(3);
	first = write_by(MANAGER, partner, "first");
	second = write_by(third, partner, "second");
	vote(MANAGER, &first);
	vote(third, &second);
	crash(script.g, partner, 0);
	WAIT_UNTIL(stores(MANAGER, "a", "second"));
	assert_reads(MANAGER, "a", "second");
}

static uint8_t vote_state(uint32_t at)
{
	struct wire_dht_stored record = record_at(at, "a");
	struct wire_dht_vote v = { 0 };
	size_t pos = 0;

	wire_dht_vote_list_next(&record.votes, &pos, &v);
	return v.state;
}

/* Its manager would acknowledge a write that no client can ever read. */
static void test_overtaken_write_is_aborted(void **state)
{
	struct write w, later;

	start_thrifty(3);
	w = write_by(MANAGER, partner, "new");
	later = write_by(third, partner, "later");
	vote(MANAGER, &w);
	install(third, &later);
	crash(script.g, partner, 0);
	WAIT_UNTIL(vote_state(MANAGER) != WIRE_DHT_VOTE_STATE_PREPARED);
	assert_int_equal(vote_state(MANAGER), WIRE_DHT_VOTE_STATE_ABORTED);
}

/* The voter has missed the value that the write must not replace. */
static void test_recovery_spares_the_latest_value(void **state)
{
	struct write spared, w;

	start_thrifty(3);
	spared = write_by(third, partner, "#spared");
	w = write_by(MANAGER, partner, "new");
	install(third, &spared);
	vote(MANAGER, &w);
	crash(script.g, partner, 0);
	assert_reads(third, "a", "#spared");
}

/* The third owner has missed that this value was replaced. */
static void test_recovery_replaces_an_outdated_spared_value(void **state)
{
	struct write spared, between, w;

	start_thrifty(3);
	spared = write_by(third, partner, "#spared");
	between = write_by(MANAGER, partner, "between");
	w = write_by(MANAGER, partner, "new");
	install(third, &spared);
	install(MANAGER, &between);
	vote(MANAGER, &w);
	crash(script.g, partner, 0);
	assert_reads(third, "a", "new");
}

static void test_successor_of_a_voter_votes_late(void **state)
{
	uint32_t lost, successor, voter;
	struct write w;

	start_thrifty(4);
	pair_find(&lost, &successor);
	voter = owner_in((class_of(lost) + 1u) % 3);
	third = owner_in((class_of(lost) + 2u) % 3);
	w = write_by(voter, lost, "new");
	vote(voter, &w);
	vote(lost, &w);
	crash(script.g, lost, 0);
	drop(ALL, ALL, WIRE_TXN_ASK);
	WAIT_UNTIL(serves(successor, class_of(successor), "a"));
	assert_int_equal(vote_state(successor), WIRE_DHT_VOTE_STATE_HELD);
	heal();
	drop(ALL, NODE(third), WIRE_TXN_ASK);
	drop(NODE(third), ALL, WIRE_TXN_ASK);
	WAIT_UNTIL(vote_state(voter) != WIRE_DHT_VOTE_STATE_PREPARED);
	assert_reads(voter, "a", "new");
}

static void on_pinned(struct dht_snapshot *s)
{
	s->ctx = s;
}

/* Only the partner has applied the write before it was replaced. Neither of the others can tell. */
static void snapshot_of_a_replaced_write(bool abort_later)
{
	struct dht_snapshot s = { .done = on_pinned };
	struct dht_op get = { .kind = DHT_GET, .key = bytes_str("a") };
	struct write w, later;

	start_thrifty(3);
	w = write_by(MANAGER, partner, "new");
	vote(MANAGER, &w);
	install(partner, &w);
	assert_int_equal(dht_snapshot_start(node_dht(node_at(MANAGER)), &s), 0);
	WAIT_UNTIL(s.ctx);
	later = write_by(third, partner, "later");
	install(partner, &later);
	install(third, &later);
	WAIT_UNTIL(vote_state(MANAGER) != WIRE_DHT_VOTE_STATE_PREPARED);
	if (abort_later) {
		later = write_by(MANAGER, partner, "aborted");
		REQUEST(MANAGER, &later, PREPARE, .write = true, .has_scope = true,
			.scope = bytes_str("ordinary"));
		REQUEST(MANAGER, &later, DECIDE, .abort = true, .round = 2, .has_scope = true,
			.scope = bytes_str("ordinary"));
		assert_int_equal(record_at(MANAGER, "a").given_up, later.counter);
	}
	get.at = s.at;
	assert_string_equal(ask_op(script.g, MANAGER, get).value, "new");
	partition(NODE(partner), ALL);
	assert_int_not_equal(ask_op(script.g, MANAGER, get).op.status, 0);
}

static void test_snapshot_does_not_omit_a_replaced_write(void **state)
{
	snapshot_of_a_replaced_write(false);
}

/* A record keeps only the time of the last write that recovery has aborted. */
static void test_later_abort_does_not_hide_a_replaced_write(void **state)
{
	snapshot_of_a_replaced_write(true);
}

/* The reader of the snapshot waits for the write too, and renews its pins meanwhile. */
static void test_snapshot_does_not_block_a_late_vote(void **state)
{
	struct dht_snapshot s = { .done = on_pinned };
	struct dht_op get = { .kind = DHT_GET, .key = bytes_str("b") };
	struct write w;

	start_thrifty(3);
	w = write_by(MANAGER, partner, "new");
	assert_int_equal(dht_snapshot_start(node_dht(node_at(MANAGER)), &s), 0);
	vote(MANAGER, &w);
	vote(partner, &w);
	WAIT_UNTIL(s.ctx);
	crash(script.g, partner, 0);
	get.at = s.at;
	assert_int_equal(ask_op(script.g, third, get).op.status, -ENOENT);
	assert_true(dht_pins_fence(node_dht(node_at(third)), w.counter));
	get.key = bytes_str("a");
	assert_string_equal(ask_op(script.g, third, get).value, "new");
	assert_int_equal(dht_counters(node_dht(node_at(third)))->pins_lost, 1);
}

static void start_acknowledged(void)
{
	struct write w;

	start_thrifty(3);
	w = write_by(MANAGER, partner, "new");
	vote(MANAGER, &w);
	vote(partner, &w);
}

static void test_acknowledged_write_survives_its_manager(void **state)
{
	start_acknowledged();
	crash(script.g, MANAGER, 0);
	assert_reads(third, "a", "new");
	assert_int_equal(counters_of(third)->late_votes, 1);
}

static void test_power_loss_and_one_node_stays_down(void **state)
{
	start_acknowledged();
	crash(script.g, partner, 0);
	restart(MANAGER);
	restart(third);
	WAIT_UNTIL(stores(third, "a", "new") && stores(MANAGER, "a", "new"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_late_vote_disregards_the_watermark),
		SCENARIO(test_voter_without_vote_aborts),
		SCENARIO(test_accepted_abort_is_stored),
		SCENARIO(test_no_late_vote_after_a_forgotten_abort),
		SCENARIO(test_late_vote_waits_for_a_lock),
		SCENARIO(test_later_of_two_writes_wins),
		SCENARIO(test_overtaken_write_is_aborted),
		SCENARIO(test_recovery_spares_the_latest_value),
		SCENARIO(test_recovery_replaces_an_outdated_spared_value),
		SCENARIO(test_successor_of_a_voter_votes_late),
		SCENARIO(test_snapshot_does_not_omit_a_replaced_write),
		SCENARIO(test_later_abort_does_not_hide_a_replaced_write),
		SCENARIO(test_snapshot_does_not_block_a_late_vote),
		SCENARIO(test_acknowledged_write_survives_its_manager),
		SCENARIO(test_power_loss_and_one_node_stays_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
