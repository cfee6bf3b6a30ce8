// SPDX-License-Identifier: GPL-2.0-or-later
/* A fenced replica returns although another one has failed meanwhile (Documentation/design/gc.rst). */
#include "takeover_rig.h"

#include <common/wire/generated/gc.h>
#include <kv/gc/gc.h>
#include <overlay/ring/items/fence.h>

enum { SURVIVOR, OTHER, FENCED };

static void configure(struct node_config *cfg, uint32_t i)
{
	machines_share(cfg, i);
	cfg->collect_ns = ENV_SEC;
}

static void start_grid(uint8_t replicas)
{
	script.g->configure = configure;
	start_current(replicas);
	put_settled(0, "k", "old");
	put_settled(0, "kept", "1");
}

static void never_revived(void)
{
	assert_false(node_at(FENCED) && serves(FENCED, class_of(FENCED), "k") &&
		     stores(FENCED, "k", "old"));
}

static void stop_and_delete(void)
{
	stop(FENCED);
	assert_int_equal(op_run(SURVIVOR, DHT_DEL, "k", NULL).op.status, 0);
}

static void wait_fenced(void)
{
	WAIT_UNTIL(ring_classes_fenced(ring_at(SURVIVOR)));
}

static void wait_collected(void)
{
	WAIT_UNTIL(!record_at(SURVIVOR, "k").counter);
	script.invariant = never_revived;
}

static void return_without_other(void)
{
	stop(OTHER);
	heal();
	boot(script.g, FENCED);
	WAIT_UNTIL(node_serving(node_at(FENCED)) && node_serving(node_at(SURVIVOR)));
	assert_int_equal(op_run(FENCED, DHT_GET, "k", NULL).op.status, -ENOENT);
	assert_reads(FENCED, "kept", "1");
	put(FENCED, "kept", "2");
}

static void test_no_fence_while_space_is_ample(void **state)
{
	struct ring_disk disk = { .capacity = 1 << 30 };

	start_grid(3);
	ring_disk_set(ring_at(SURVIVOR), &disk);
	ring_disk_set(ring_at(OTHER), &disk);
	stop_and_delete();
	pass(60 * ENV_SEC);
	assert_int_equal(ring_classes_fenced(ring_at(SURVIVOR)), 0);
	assert_true(gc_overdue(node_gc(node_at(SURVIVOR))));
	disk.used = disk.capacity - 1000;
	ring_disk_set(ring_at(OTHER), &disk);
	wait_collected();
}

static void test_fenced_node_serves_with_one_survivor(void **state)
{
	start_grid(3);
	stop_and_delete();
	wait_collected();
	put_settled(OTHER, "later", "1");
	restart(SURVIVOR);
	return_without_other();
	assert_true(stores(FENCED, "later", "1"));
}

static void test_three_of_five(void **state)
{
	start_grid(5);
	stop_and_delete();
	wait_collected();
	stop(4);
	return_without_other();
}

static void test_two_fenced_of_five(void **state)
{
	start_grid(5);
	stop(3);
	stop_and_delete();
	wait_collected();
	stop(4);
	boot(script.g, 3);
	return_without_other();
}

static void test_return_continues_after_crash(void **state)
{
	start_grid(3);
	stop_and_delete();
	wait_collected();
	boot(script.g, FENCED);
	WAIT_UNTIL(ring_at(FENCED)->repair.phase == REPAIR_COPY);
	stop(FENCED);
	return_without_other();
}

static void test_write_after_return_survives_crash(void **state)
{
	start_grid(3);
	stop_and_delete();
	wait_collected();
	boot(script.g, FENCED);
	WAIT_UNTIL(ring_at(FENCED)->repair.phase == REPAIR_COPY && !ring_at(FENCED)->misc.busy);
	/* As if another write of the hard state were in flight. */
	ring_at(FENCED)->misc.busy = true;
	WAIT_UNTIL(node_serving(node_at(FENCED)));
	partition(NODE(SURVIVOR), ALL);
	put_settled(OTHER, "missed", "1");
	stop(FENCED);
	return_without_other();
	assert_reads(SURVIVOR, "missed", "1");
}

static void test_seal_waits_for_missed_writes(void **state)
{
	start_grid(3);
	drop(NODE(OTHER), NODE(SURVIVOR), ANY);
	put_settled(OTHER, "missed", "1");
	heal();
	drop(NODE(SURVIVOR), ALL, WIRE_DHT_COMPARE);
	stop_and_delete();
	wait_fenced();
	pass(20 * ENV_SEC);
	assert_false(stores(SURVIVOR, "missed", "1"));
	return_without_other();
	assert_reads(SURVIVOR, "missed", "1");
}

static bool ballots_lost(const struct letter *l)
{
	struct wire_txn_ask ask;

	return !wire_txn_ask_decode(letter_bytes(l), &ask) &&
	       bytes_eq(ask.key, bytes_str("voted")) &&
	       (l->to == SURVIVOR || ask.what == WIRE_TXN_WHAT_DECIDE);
}

/* The write is committed, but apart from the fenced node only one vote has its value. */
static void test_seal_waits_for_votes(void **state)
{
	start_grid(3);
	script.g->lost = ballots_lost;
	put_settled(FENCED, "voted", "1");
	stop_and_delete();
	wait_fenced();
	pass(20 * ENV_SEC);
	assert_int_equal(record_at(OTHER, "voted").votes.n, 1);
	script.g->lost = script_lost;
	return_without_other();
	assert_reads(SURVIVOR, "voted", "1");
}

/* The survivor must refuse a transaction that the two others have aborted without it. */
static void test_seal_covers_missed_aborts(void **state)
{
	struct asked write;
	uint64_t counter;

	start_grid(3);
	drop(ALL, ALL, WIRE_GC_COLLECT);
	assert_int_equal(op_run(SURVIVOR, DHT_DEL, "k", NULL).op.status, 0);
	pass(ENV_SEC);
	partition(NODE(SURVIVOR), ALL);
	op_start(&write, FENCED, DHT_PUT, "kept", "aborted");
	WAIT_UNTIL(record_at(OTHER, "kept").votes.n);
	restart(FENCED);
	WAIT_UNTIL(record_at(OTHER, "kept").floor || record_at(OTHER, "kept").given_up);
	counter = max_u64(record_at(OTHER, "kept").floor, record_at(OTHER, "kept").given_up);
	stop(FENCED);
	heal();
	wait_collected();
	return_without_other();
	assert_true(ring_horizon(ring_at(FENCED))->floor >= counter);
}

static void test_damage_voids_the_seal(void **state)
{
	start_grid(3);
	stop_and_delete();
	wait_collected();
	stop(OTHER);
	boot(script.g, FENCED);
	WAIT_UNTIL(ring_at(FENCED)->repair.phase == REPAIR_COPY);
	lose(FENCED, "a", "b");
	pass(20 * ENV_SEC);
	assert_false(serves(FENCED, class_of(FENCED), "a"));
	boot(script.g, OTHER);
	WAIT_UNTIL(node_serving(node_at(FENCED)));
}

static int owned;

static void owned_tap(const struct letter *l)
{
	struct wire_ring_renew_answer a;

	if (!wire_ring_renew_answer_decode(letter_bytes(l), &a) &&
	    a.status == WIRE_RING_STATUS_PASSED)
		owned = a.owned;
}

/*
 * A node has merged two arcs and was fenced in the first, and another one now owns the second. Unless
 * it learns that, it can neither resume nor take its arc back.
 */
static void test_merged_owner_learns_of_successor(void **state)
{
	struct wire_ring_renew q = {
		.query_id = 1, .has_was = true, .level = FEATURE_LEVEL_MAX, .has_level = true
	};
	struct ring_leases *given;
	struct ring_arc arc;

	start_grid(3);
	given = &ring_at(SURVIVOR)->grantor.given;
	for (struct ring_lease *l = given->v; l < given->v + given->n; l++)
		ring_key_set(&l->arc.start, bytes_str("m"));
	arc = view_of(FENCED).arc;
	q.arc = q.was = ring_arc_wire(&arc);
	q.arc.epoch -= 1;
	q.was.epoch -= 2;
	q.was.end = bytes_str("m");
	q.was.has_end = true;
	owned = -1;
	script.tap = owned_tap;
	inject(OTHER, SURVIVOR, &wire_ring_renew_msg, &q);
	WAIT_UNTIL(owned >= 0);
	assert_true(owned);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_no_fence_while_space_is_ample),
		SCENARIO(test_fenced_node_serves_with_one_survivor),
		SCENARIO(test_three_of_five),
		SCENARIO(test_two_fenced_of_five),
		SCENARIO(test_return_continues_after_crash),
		SCENARIO(test_write_after_return_survives_crash),
		SCENARIO(test_seal_waits_for_missed_writes),
		SCENARIO(test_seal_waits_for_votes),
		SCENARIO(test_seal_covers_missed_aborts),
		SCENARIO(test_damage_voids_the_seal),
		SCENARIO(test_merged_owner_learns_of_successor),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
