// SPDX-License-Identifier: GPL-2.0-or-later
/* Which undecided transactions a salvage commits. Each one writes the keys "a" and "b" in three classes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "tools/xosctl/recover/votes.c" /* NOLINT(bugprone-suspicious-include) */

constexpr uint32_t ALL = 7;
constexpr uint64_t COUNTER = 100;
static const char anchor[] = DHT_ANCHOR "0123456789abcdef";

enum key { A, B, ANCHOR, KEYS };

/* @present: the classes that have a directory. @version: the counter of each item. */
static struct disks {
	struct votes votes;
	uint32_t present[KEYS];
	uint64_t version[KEYS];
	uint32_t lost;
	struct bytes scope;
} disks;

static struct bytes name_of(enum key key)
{
	return key == ANCHOR ? bytes_of(anchor, sizeof(anchor) - 1) : bytes_of(&"ab"[key], 1);
}

static enum key key_of(struct bytes name)
{
	return name.len > 1 ? ANCHOR : (enum key)(name.data[0] - 'a');
}

static uint32_t classes(void *ctx, struct bytes key, uint32_t *all)
{
	*all = ALL;
	return disks.present[key_of(key)];
}

static int version(void *ctx, struct bytes key, struct dht_version *out)
{
	*out = (struct dht_version){ .counter = disks.version[key_of(key)] };
	return 0;
}

static int apply(void *ctx, struct bytes key, const struct wire_dht_stored *item)
{
	assert_true(bytes_eq(item->value, key));
	if (item->counter > disks.version[key_of(key)])
		disks.version[key_of(key)] = item->counter;
	return 0;
}

static void lost(void *ctx, struct bytes key)
{
	disks.lost++;
}

static void begin(uint32_t present, bool anchored)
{
	static uint8_t memory[256];
	const struct wire_txn_part parts[] = { { .key = name_of(anchored ? ANCHOR : A),
						 .write = true },
					       { .key = name_of(B), .write = true } };
	const struct wire_txn_scope scope = { .parts = { .v = parts, .n = anchored ? 1 : 2 } };
	struct buf b = buf_of(memory, sizeof(memory));

	assert_int_equal(wire_set_encode(&wire_txn_scope_set, &scope, &b), 0);
	disks = (struct disks){ .present = { present, present, present }, .scope = buf_bytes(&b) };
}

static void store(enum key key, uint32_t in, struct wire_dht_vote v)
{
	v.counter = COUNTER;
	v.write = true;
	v.value = name_of(key);
	v.scope = disks.scope;
	for (uint8_t class = 0; in >> class; class++) {
		if (in >> class & 1)
			assert_int_equal(vote_add(&disks.votes, class, name_of(key), v), 0);
	}
}

static void prepared(enum key key, uint32_t in)
{
	store(key, in, (struct wire_dht_vote){ .state = WIRE_DHT_VOTE_STATE_PREPARED });
}

static void accepted(enum key key, uint32_t in, uint64_t round, bool abort)
{
	store(key, in,
	      (struct wire_dht_vote){
		      .accepted_round = round, .has_accepted_round = true, .abort = abort });
}

/* Return: how many of the two keys have the transaction's value. */
static int decide(void)
{
	const struct votes_grid grid = { 2, classes, version, apply, lost, NULL };
	uint64_t aborted = 0;

	assert_int_equal(votes_decide(&disks.votes, &grid, &aborted), 0);
	votes_free(&disks.votes);
	return (disks.version[A] == COUNTER) + (disks.version[B] == COUNTER);
}

static void test_every_key_needs_a_majority(void **state)
{
	for (uint32_t a = 0; a <= ALL; a++) {
		for (uint32_t b = 0; b <= ALL; b++) {
			begin(ALL, false);
			prepared(A, a);
			prepared(B, b);
			assert_int_equal(decide(), ring_bits(a) > 1 && ring_bits(b) > 1 ? 2 : 0);
		}
	}
}

static void test_highest_ballot_decides(void **state)
{
	for (uint32_t abort_round = 1; abort_round <= 3; abort_round += 2) {
		begin(ALL, false);
		prepared(A, ALL);
		prepared(B, 3);
		accepted(B, 1, 2, false);
		accepted(B, 4, abort_round, true);
		assert_int_equal(decide(), abort_round > 2 ? 0 : 2);
	}
}

/* With the missing owner, the one that has accepted the commit may have been a majority. */
static void test_two_of_three_directories(void **state)
{
	for (uint32_t accept = 0; accept < 2; accept++) {
		begin(3, false);
		prepared(A, 3);
		prepared(B, 1);
		accepted(B, accept, 1, false);
		assert_int_equal(decide(), 2 * accept);
	}
}

static void test_single_survivor(void **state)
{
	for (uint32_t b = 0; b < 2; b++) {
		begin(1, false);
		prepared(A, 1);
		prepared(B, b);
		assert_int_equal(decide(), 2 * b);
		assert_int_equal(disks.lost, 0);
	}
}

static void test_stored_decision_wins(void **state)
{
	begin(ALL, false);
	disks.version[A] = COUNTER;
	prepared(B, 1);
	assert_int_equal(decide(), 2);
	begin(ALL, false);
	prepared(A, ALL);
	prepared(B, 3);
	store(B, 4, (struct wire_dht_vote){ .state = WIRE_DHT_VOTE_STATE_ABORTED });
	assert_int_equal(decide(), 0);
}

/* A fenced node still has its vote for "b", which the others have since deleted and collected. */
static void test_superseded_vote_writes_nothing(void **state)
{
	for (uint64_t collected = COUNTER - 1; collected <= COUNTER; collected++) {
		struct wire_dht_vote vote = { .counter = COUNTER,
					      .state = WIRE_DHT_VOTE_STATE_PREPARED,
					      .write = true,
					      .value = name_of(B) };
		const struct wire_dht_stored record = { .votes = { .v = &vote, .n = 1 } };

		begin(ALL, false);
		vote.scope = disks.scope;
		disks.version[A] = COUNTER;
		assert_int_equal(votes_add(&disks.votes, 0, name_of(B), &record, collected), 0);
		assert_int_equal(decide(), collected < COUNTER ? 2 : 1);
	}
}

static void test_missing_value_is_reported(void **state)
{
	begin(1, false);
	disks.version[A] = COUNTER;
	store(A, 1, (struct wire_dht_vote){ .state = WIRE_DHT_VOTE_STATE_COMMITTED });
	assert_int_equal(decide(), 1);
	assert_int_equal(disks.lost, 1);
}

static void test_anchor_decides(void **state)
{
	enum { UNWRITTEN, UNCOVERED, VOTED, DELETED };

	for (int anchor_is = UNWRITTEN; anchor_is <= DELETED; anchor_is++) {
		begin(ALL, true);
		prepared(A, ALL);
		prepared(B, ALL);
		disks.present[ANCHOR] = anchor_is == UNCOVERED ? 0 : ALL;
		prepared(ANCHOR, anchor_is == VOTED ? ALL : 0);
		disks.version[ANCHOR] = anchor_is == DELETED ? COUNTER + 1 : 0;
		assert_int_equal(decide(), anchor_is >= VOTED ? 2 : 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_every_key_needs_a_majority),
		cmocka_unit_test(test_highest_ballot_decides),
		cmocka_unit_test(test_two_of_three_directories),
		cmocka_unit_test(test_single_survivor),
		cmocka_unit_test(test_stored_decision_wins),
		cmocka_unit_test(test_superseded_vote_writes_nothing),
		cmocka_unit_test(test_missing_value_is_reported),
		cmocka_unit_test(test_anchor_decides),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
