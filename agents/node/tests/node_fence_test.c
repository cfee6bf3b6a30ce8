// SPDX-License-Identifier: GPL-2.0-or-later
/* Garbage collection without a dead replica (Documentation/design/gc.rst). */
#define NODES_MAX 7
#include <common/tests/script_rig.h>

#include <common/wire/generated/gc.h>
#include <kv/gc/gc.h>
#include <overlay/ring/arc_wire.h>
#include <overlay/ring/items/fence.h>
#include <overlay/ring/ring_priv.h>

#define FENCE_NS (10 * ENV_SEC)
#define KEYS	 26

static uint32_t machines;

static void configure(struct node_config *cfg, uint32_t i)
{
	cfg->collect_ns = FENCE_NS / 10;
	cfg->ids_ns = 5 * ENV_SEC;
	cfg->keep_ns = 5 * ENV_SEC;
	cfg->seeds[cfg->seeds_n++] = addr_of(1);
	snprintf(cfg->machine, sizeof(cfg->machine), "m%u", i % machines);
}

/* No machine is spare, so nothing replaces a dead one. */
static void start_grid(uint8_t replicas)
{
	machines = script.g->replicas = replicas;
	script.g->configure = configure;
	start(replicas);
	put_settled(0, "k", "old");
	put_settled(0, "kept", "1");
}

static void del(uint32_t via, const char *key)
{
	assert_int_equal(op_run(via, DHT_DEL, key, NULL).op.status, 0);
	pass(50 * ENV_MS);
}

static uint32_t fenced_at(uint32_t i)
{
	return ring_classes_fenced(node_ring(node_at(i)));
}

static void never_fenced(void)
{
	assert_int_equal(fenced_at(0), 0);
}

static void never_revived(void)
{
	for (uint32_t i = 0; i < NODES_MAX; i++)
		assert_false(node_at(i) && serves(i, class_of(i), "k") && stores(i, "k", "old"));
}

static void wait_collected(void)
{
	WAIT_UNTIL(!record_at(0, "k").counter);
	script.invariant = never_revived;
	WAIT_UNTIL(!record_at(1, "k").counter);
}

static void kill_and_delete(void)
{
	start_grid(3);
	crash(script.g, 2, STORE_MEM_ALL);
	del(0, "k");
}

static void assert_returns(uint32_t i)
{
	WAIT_UNTIL(node_serving(node_at(i)));
	pass(2 * ENV_SEC);
	assert_int_equal(op_run(i, DHT_GET, "k", NULL).op.status, -ENOENT);
	assert_true(stores(i, "kept", "1"));
}

static void minority_dies_and_returns(uint8_t replicas)
{
	uint32_t alive = replicas / 2U + 1;

	start_grid(replicas);
	for (uint32_t i = alive; i < replicas; i++)
		crash(script.g, i, STORE_MEM_ALL);
	del(0, "k");
	wait_collected();
	for (uint32_t i = alive; i < replicas; i++)
		boot(script.g, i);
	for (uint32_t i = alive; i < replicas; i++)
		assert_returns(i);
	never_fenced();
	del(0, "kept");
	WAIT_UNTIL(!node_items(node_at(alive)));
}

static void test_collects_without_dead_node(void **state)
{
	minority_dies_and_returns(3);
}

static void test_one_of_four(void **state)
{
	minority_dies_and_returns(4);
}

static void test_two_of_five(void **state)
{
	minority_dies_and_returns(5);
}

static void test_three_of_seven(void **state)
{
	minority_dies_and_returns(7);
}

static uint64_t items_of_grid(void)
{
	uint64_t items = 0;

	for (uint32_t i = 0; i < NODES_MAX; i++)
		items += node_at(i) ? node_items(node_at(i)) : 0;
	return items;
}

/* The classes are split at different keys, and the dead machine has two nodes. */
static void test_different_arcs(void **state)
{
	char key[32];

	start_grid(3);
	for (uint32_t i = 3; i < 6; i++) {
		fill(script.g, KEYS * (i - 2) / 3);
		boot(script.g, i);
		settle(script.g, i + 1);
	}
	pass(5 * ENV_SEC);
	crash(script.g, 2, STORE_MEM_ALL);
	crash(script.g, 5, STORE_MEM_ALL);
	del(0, "k");
	for (uint32_t i = 0; i < KEYS; i++) {
		key_name(key, sizeof(key), i);
		del(0, key);
	}
	WAIT_UNTIL(items_of_grid() == 2);
	script.invariant = never_revived;
	boot(script.g, 2);
	boot(script.g, 5);
	WAIT_UNTIL(node_serving(node_at(2)) && node_serving(node_at(5)) && items_of_grid() == 3);
	assert_reads(2, "kept", "1");
}

/* --- when to fence ----------------------------------------------------------------- */

static void test_nothing_to_collect(void **state)
{
	start_grid(3);
	crash(script.g, 2, 0);
	put(0, "k", "new");
	pass(3 * FENCE_NS);
	never_fenced();
}

static void test_reboot_is_not_fenced(void **state)
{
	kill_and_delete();
	script.invariant = never_fenced;
	pass(FENCE_NS);
	boot(script.g, 2);
	wait_collected();
}

static bool drop_takeovers(const struct letter *l)
{
	struct wire_ring_renew q;

	return !wire_ring_renew_decode(letter_bytes(l), &q) && (q.claim || q.probe);
}

static bool key_fenced(const char *key)
{
	return ring_classes_at(node_ring(node_at(0)), bytes_str(key), RING_FENCED);
}

/* Nodes 2 and 5 share a class. Node 5 cannot take over, and fails long after node 2. */
static void test_each_node_gets_the_full_time(void **state)
{
	start_grid(3);
	fill(script.g, KEYS);
	boot(script.g, 5);
	settle(script.g, 4);
	pass(5 * ENV_SEC);
	assert_true(serves(2, class_of(2), "a") && serves(5, class_of(2), "z"));
	script.g->lost = drop_takeovers;
	crash(script.g, 2, STORE_MEM_ALL);
	pass(2 * FENCE_NS);
	crash(script.g, 5, STORE_MEM_ALL);
	pass(4 * ENV_SEC);
	del(0, "a");
	del(0, "z");
	pass(FENCE_NS / 2);
	assert_true(key_fenced("a"));
	assert_false(key_fenced("z"));
	WAIT_UNTIL(key_fenced("z"));
}

static void test_outage_does_not_count(void **state)
{
	uint64_t failed;

	kill_and_delete();
	crash(script.g, 1, 0);
	pass(2 * FENCE_NS);
	failed = gc_counters(node_gc(node_at(0)))->rounds_failed;
	boot(script.g, 1);
	WAIT_UNTIL(node_serving(node_at(0)));
	pass(FENCE_NS / 2);
	never_fenced();
	/* Nor has node 0 proposed a fence. */
	assert_int_equal(gc_counters(node_gc(node_at(0)))->rounds_failed, failed);
	wait_collected();
}

static void test_reachable_node_is_not_fenced(void **state)
{
	start_grid(3);
	partition(NODE(0), NODE(2));
	pass(2 * FENCE_NS);
	del(0, "k");
	script.invariant = never_fenced;
	pass(3 * FENCE_NS);
	assert_true(node_serving(node_at(2)));
}

/* A new node takes the fenced class over, and waits for its pages for longer than FENCE_NS. */
static void test_slow_takeover_is_not_fenced(void **state)
{
	kill_and_delete();
	wait_collected();
	boot(script.g, 5);
	WAIT_UNTIL(!fenced_at(0));
	drop(ALL, ALL, WIRE_RING_FETCH_ANSWER);
	WAIT_UNTIL(script.caught);
	del(0, "other");
	script.invariant = never_fenced;
	pass(2 * FENCE_NS);
	heal();
	assert_returns(5);
}

/* --- returning --------------------------------------------------------------------- */

static void test_cut_off_node_returns(void **state)
{
	start_grid(3);
	partition(NODE(2), ALL);
	del(0, "k");
	wait_collected();
	heal();
	assert_returns(2);
}

static int held_phase;

static bool hold_phase(const struct letter *l)
{
	struct wire_gc_collect q;

	if (wire_gc_collect_decode(letter_bytes(l), &q) || q.phase != held_phase)
		return script_lost(l);
	letter_copy_to(&script.delayed, l);
	return true;
}

/* One survivor has served a phase, and the other gets it only after the node has returned. */
static void test_return_in_each_phase(void **state)
{
	start_grid(3);
	for (held_phase = 0; held_phase <= WIRE_GC_PHASE_EXCLUDE; held_phase++) {
		script.invariant = NULL;
		put_settled(0, "k", "old");
		crash(script.g, 2, STORE_MEM_ALL);
		pass(4 * ENV_SEC);
		del(0, "k");
		script.g->lost = hold_phase;
		WAIT_UNTIL(script.delayed);
		boot(script.g, 2);
		WAIT_UNTIL(node_serving(node_at(2)));
		script.g->lost = script_lost;
		deliver_delayed();
		wait_collected();
		assert_returns(2);
	}
}

static void test_return_while_another_is_down(void **state)
{
	kill_and_delete();
	wait_collected();
	crash(script.g, 1, 0);
	restart(0);
	/* Discard the history. With its seal, one source would be enough (node_seal_test.c). */
	node_ring(node_at(0))->history.kept = false;
	boot(script.g, 2);
	pass(3 * FENCE_NS);
	assert_true(ring_superseded(node_ring(node_at(2))));
	assert_int_not_equal(op_run(2, DHT_GET, "k", NULL).op.status, 0);
	assert_true(stores(2, "kept", "1"));
	boot(script.g, 1);
	assert_returns(2);
}

/* Node 2 dies with a vote for the value, which the others commit, delete and collect. */
static void test_old_vote_is_discarded(void **state)
{
	start_grid(3);
	drop(ALL, NODE(2), TXN(DECIDE));
	put_settled(0, "k", "old");
	assert_int_equal(record_at(2, "k").votes.n, 1);
	crash(script.g, 2, STORE_MEM_ALL);
	heal();
	del(0, "k");
	wait_collected();
	boot(script.g, 2);
	WAIT_UNTIL(node_serving(node_at(2)));
	assert_int_equal(record_at(2, "k").votes.n, 0);
	assert_returns(2);
}

/* --- confirmations ----------------------------------------------------------------- */

static struct ring_arc dead_arc;
static int status;

static void status_tap(const struct letter *l)
{
	struct wire_gc_collected a;

	if (!wire_gc_collected_decode(letter_bytes(l), &a))
		status = a.status;
}

/* Does node 0 answer the check of a round without the dead class? */
static bool confirms(void)
{
	struct wire_gc_collect q = { .grid = ring_grid(node_ring(node_at(0))),
				     .class = class_of(0),
				     .from = bytes_str("k"),
				     .absent = (uint8_t)(1U << dead_arc.class),
				     .has_absent = true };

	WAIT_UNTIL(node_serving(node_at(0)));
	script.tap = status_tap;
	for (q.phase = WIRE_GC_PHASE_FENCE; q.phase <= (uint8_t)WIRE_GC_PHASE_CHECK; q.phase++) {
		status = -1;
		inject(1, 0, &wire_gc_collect_msg, &q);
		WAIT_UNTIL(status >= 0);
	}
	return status == WIRE_DHT_STATUS_OK;
}

static void start_with_dead_node(void)
{
	start_grid(3);
	dead_arc = view_of(2).arc;
	crash(script.g, 2, 0);
}

/* A confirmation also needs a seal, whose absence would hide the other conditions. */
static void start_sealed(void)
{
	struct ring_arc all;

	start_with_dead_node();
	all = (struct ring_arc){ .class = dead_arc.class, .open = true, .epoch = 100ULL << 32 };
	ring_history_seal(node_ring(node_at(0)), &all);
	ring_save_misc(node_ring(node_at(0)));
}

static bool knows_fence(void)
{
	struct ring_epochs epochs;

	ring_epochs(node_ring(node_at(0)), bytes_str("k"), &epochs);
	return epochs.v[dead_arc.class] == dead_arc.epoch;
}

/* Put the next higher fence into the map of node 1, from which node 0 learns it. */
static void learn_fence(void)
{
	struct wire_ring_renew q = { .query_id = 1, .level = FEATURE_LEVEL_MAX, .has_level = true };

	dead_arc.epoch = (dead_arc.epoch + 1) | UINT32_MAX;
	q.arc = ring_arc_wire(&dead_arc);
	inject(0, 1, &wire_ring_renew_msg, &q);
	WAIT_UNTIL(knows_fence());
}

static void test_confirmation_needs_fence(void **state)
{
	start_sealed();
	pass(2 * FENCE_NS);
	assert_false(confirms());
}

static void test_confirmation_waits_for_lease(void **state)
{
	start_sealed();
	learn_fence();
	pass(700 * ENV_MS);
	assert_false(confirms());
	pass(3 * ENV_SEC);
	assert_true(confirms());
}

static void test_confirmation_waits_after_restart(void **state)
{
	start_sealed();
	learn_fence();
	pass(700 * ENV_MS);
	restart(0);
	assert_false(confirms());
	pass(4 * ENV_SEC);
	assert_true(confirms());
}

/* A learned epoch is saved by the next maintenance round, which may come first by chance. */
static void test_confirmation_waits_for_sync(void **state)
{
	start_sealed();
	for (int i = 0; i < 4; i++) {
		pass(5 * ENV_SEC);
		learn_fence();
		WAIT_UNTIL(confirms());
		restart(0);
		assert_true(knows_fence());
	}
}

static bool omit_absent;

static void falsify(const struct letter *l)
{
	struct wire_gc_collected a;

	if (wire_gc_collected_decode(letter_bytes(l), &a) || !a.confirmed.len)
		return;
	a.has_absent = !omit_absent;
	if (!omit_absent)
		((uint8_t *)a.epochs.data)[8 * dead_arc.class + 3]++;
	letter_rewrite(l, &wire_gc_collected_msg, &a);
}

static void assert_falsified_is_refused(bool omit)
{
	start_with_dead_node();
	omit_absent = omit;
	script.tap = falsify;
	del(0, "k");
	pass(3 * FENCE_NS);
	assert_true(record_at(0, "k").tombstone);
	script.tap = NULL;
	wait_collected();
}

static void test_fences_must_agree(void **state)
{
	assert_falsified_is_refused(false);
}

static void test_old_release_cannot_confirm(void **state)
{
	assert_falsified_is_refused(true);
}

/* --- other garbage ----------------------------------------------------------------- */

/* The manager dies when only node 0 has voted, so recovery aborts the write. */
static void test_aborted_markers_go(void **state)
{
	struct asked write;

	start_grid(3);
	drop(NODE(2), NODE(1), ANY);
	op_start(&write, 2, DHT_PUT, "aborted", "1");
	WAIT_UNTIL(record_at(0, "aborted").votes.n);
	crash(script.g, 2, 0);
	del(0, "k");
	pass(5 * ENV_SEC);
	assert_int_equal(record_at(1, "aborted").votes.n, 1);
	WAIT_UNTIL(items_of_grid() == 2);
}

static void on_run(struct txn_run *run)
{
	run->ctx = run;
}

/* Class 0 is the one that usually acts first. */
static void test_idempotency_record_goes(void **state)
{
	struct txn_step step = { .kind = TXN_DELETE, .key = bytes_str("k") };
	struct txn_run run = {
		.done = on_run, .options.id = bytes_str("id"), .steps = &step, .steps_n = 1
	};

	start_grid(3);
	crash(script.g, 0, 0);
	assert_int_equal(txn_run_start(node_txns(node_at(1)), &run), 0);
	WAIT_UNTIL(run.ctx);
	assert_int_equal(items_of_grid(), 6);
	WAIT_UNTIL(gc_counters(node_gc(node_at(1)))->ids_forgotten ||
		   gc_counters(node_gc(node_at(2)))->ids_forgotten);
	/* Each also has the time up to which records were deleted. */
	WAIT_UNTIL(items_of_grid() == 4);
}

static void on_posted(struct pubsub_post *post)
{
	post->ctx = post;
}

static void test_idle_topic_goes(void **state)
{
	struct pubsub_post post = { .done = on_posted,
				    .topic = bytes_str("t"),
				    .data = bytes_str("news") };

	start_grid(3);
	crash(script.g, 0, 0);
	assert_int_equal(pubsub_publish(node_pubsub(node_at(1)), &post), 0);
	WAIT_UNTIL(post.ctx);
	assert_true(items_of_grid() > 4);
	WAIT_UNTIL(items_of_grid() == 4);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_collects_without_dead_node),
		SCENARIO(test_one_of_four),
		SCENARIO(test_two_of_five),
		SCENARIO(test_three_of_seven),
		SCENARIO(test_different_arcs),
		SCENARIO(test_nothing_to_collect),
		SCENARIO(test_reboot_is_not_fenced),
		SCENARIO(test_each_node_gets_the_full_time),
		SCENARIO(test_outage_does_not_count),
		SCENARIO(test_reachable_node_is_not_fenced),
		SCENARIO(test_slow_takeover_is_not_fenced),
		SCENARIO(test_cut_off_node_returns),
		SCENARIO(test_return_in_each_phase),
		SCENARIO(test_return_while_another_is_down),
		SCENARIO(test_old_vote_is_discarded),
		SCENARIO(test_confirmation_needs_fence),
		SCENARIO(test_confirmation_waits_for_lease),
		SCENARIO(test_confirmation_waits_after_restart),
		SCENARIO(test_confirmation_waits_for_sync),
		SCENARIO(test_fences_must_agree),
		SCENARIO(test_old_release_cannot_confirm),
		SCENARIO(test_aborted_markers_go),
		SCENARIO(test_idempotency_record_goes),
		SCENARIO(test_idle_topic_goes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
