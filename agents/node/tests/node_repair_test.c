// SPDX-License-Identifier: GPL-2.0-or-later
/* Replicas that have lost the records of some key ranges. */
#include "loss_rig.h"

#include <overlay/ring/repair/repair.h>
#include <overlay/ring/ring_priv.h>

/* Two for each letter. */
#define KEYS 52

static const struct ring_repair_status *status_of(uint32_t i)
{
	return ring_repair_status(node_ring(node_at(i)));
}

static void no_anti_entropy(struct node_config *cfg, uint32_t i)
{
	cfg->repair_off = true;
	if (i == 5)
		snprintf(cfg->machine, sizeof(cfg->machine), "m2");
}

static void start_filled(uint32_t nodes)
{
	script.g->configure = no_anti_entropy;
	start(nodes);
	fill(script.g, KEYS);
	pass(ENV_SEC);
}

static void assert_whole(uint32_t i)
{
	char key[32], value[32];

	WAIT_UNTIL(node_serving(node_at(i)));
	for (uint32_t k = 0; k < KEYS; k++) {
		key_name(key, sizeof(key), k);
		snprintf(value, sizeof(value), "value-%u", k);
		assert_true(!serves(i, class_of(i), key) || stores(i, key, value));
	}
}

static void test_each_node_loses_other_keys(void **state)
{
	start_filled(3);
	lose(0, "a", "c");
	lose(0, "x", "y");
	lose(1, "c", "f");
	lose(2, "m", "p");
	for (uint32_t i = 0; i < 3; i++) {
		assert_whole(i);
		assert_in_range(ring_counters(node_ring(node_at(i)))->claim_items, 6, KEYS / 2);
		assert_int_equal(node_items(node_at(i)), KEYS);
	}
	check_all(script.g, 0, KEYS);
}

static void test_range_spans_several_sources(void **state)
{
	start_filled(5);
	for (uint32_t i = 0; i < 5; i++) {
		lose(i, "", "y");
		assert_whole(i);
		settle(script.g, 5);
	}
}

/* The only other replica of the write is down. */
static void test_lost_range_does_not_count(void **state)
{
	struct asked all;

	start_filled(3);
	crash(script.g, 1, 0);
	put_settled(0, "m", "v");
	crash(script.g, 0, 0);
	lose(2, "m", "n");
	boot(script.g, 1);
	pass(10 * ENV_SEC);
	restart(2);
	pass(10 * ENV_SEC);
	assert_reads(1, "z-key-25", "value-25");
	put(1, "a", "v");
	assert_false(serves(2, class_of(2), "m"));
	assert_true(status_of(2)->waiting);
	all = ask_op(
		script.g, 1,
		(struct dht_op){ .kind = DHT_RANGE, .key = bytes_str("l"), .to = bytes_str("m-") });
	assert_true(all.op.status || all.op.more);
	boot(script.g, 0);
	assert_whole(2);
	assert_reads(1, "m", "v");
}

static void test_no_vote_under_a_lost_lock(void **state)
{
	start_filled(3);
	crash(script.g, 0, 0);
	lose(2, "m", "n");
	pass(10 * ENV_SEC);
	put(1, "l", "v");
	assert_int_not_equal(op_run(1, DHT_PUT, "o", "v").op.status, 0);
}

static void client_3(struct node_config *cfg, uint32_t i)
{
	cfg->client = i == 3;
	cfg->op_timeout_ns = 60 * ENV_SEC;
}

/* Node 2 votes, loses the vote, and is repaired before node 0 gets the request. */
static void test_lost_vote_forms_no_quorum(void **state)
{
	struct asked write;

	script.g->configure = client_3;
	start(3);
	boot(script.g, 3);
	pass(5 * ENV_SEC);
	put_settled(3, "k", "old");
	drop(ALL, NODE(0) | NODE(1), WIRE_TXN_ASK);
	op_start(&write, 3, DHT_PUT, "k", "new");
	pass(20 * ENV_MS);
	assert_true(record_at(2, "k").votes.n);
	drop(ALL, NODE(2), WIRE_TXN_ASK);
	lose(2, "k", "l");
	WAIT_UNTIL(node_serving(node_at(2)));
	assert_false(write.done);
	heal();
	drop(ALL, NODE(1) | NODE(2), TXN(PREPARE));
	drop(ALL, ALL, TXN(PROMISE));
	WAIT_UNTIL(write.done);
	assert_int_not_equal(write.op.status, 0);
}

static void test_overlapping_losses(void **state)
{
	start_filled(3);
	lose(1, "c", "n");
	lose(2, "m", "t");
	pass(20 * ENV_SEC);
	for (uint32_t i = 1; i < 3; i++) {
		const struct ring_lost *lost = &status_of(i)->lost;

		assert_int_equal(lost->n, 1);
		assert_true(bytes_eq(ring_key_bytes(&lost->v[0].start), bytes_str("m")));
		assert_true(bytes_eq(ring_key_bytes(&lost->v[0].end), bytes_str("n")));
	}
	ring_repair_accept_loss(node_ring(node_at(1)));
	assert_whole(1);
	assert_whole(2);
}

static void collect_soon(struct node_config *cfg, uint32_t i)
{
	cfg->collect_ns = ENV_SEC;
}

/* Node 2 cannot return before node 1 is repaired, so the administrator must be able to end the wait. */
static void test_fenced_node_is_no_source(void **state)
{
	script.g->configure = collect_soon;
	start(3);
	fill(script.g, KEYS);
	put_settled(0, "d", "old");
	crash(script.g, 2, STORE_MEM_ALL);
	assert_int_equal(op_run(0, DHT_DEL, "d", NULL).op.status, 0);
	WAIT_UNTIL(!record_at(1, "d").counter);
	lose(1, "c", "n");
	/* Discard the history. With its seal, one source would be enough for node 2. */
	for (uint32_t i = 0; i < 2; i++)
		node_ring(node_at(i))->history.kept = false;
	boot(script.g, 2);
	pass(20 * ENV_SEC);
	assert_true(status_of(1)->waiting);
	ring_repair_accept_loss(node_ring(node_at(1)));
	assert_whole(1);
	assert_whole(2);
	assert_false(stores(1, "d", "old") || stores(2, "d", "old"));
}

static void test_lost_range_is_not_transferred(void **state)
{
	start_filled(3);
	drop(ALL, ALL, WIRE_RING_FETCH);
	lose(2, "w", "y");
	boot(script.g, 5);
	pass(20 * ENV_SEC);
	heal();
	assert_whole(5);
	assert_true(serves(5, class_of(2), "w"));
}

/* The set may gain keys at its limits, but never drops one. */
static void test_set_of_ranges(void **state)
{
	enum { SPACE = 250 };
	static struct ring_lost set;
	bool expected[SPACE + 3] = { false };

	for (int i = 0; i < 3000; i++) {
		uint8_t from = (uint8_t)rng_below(&script.g->rng, SPACE);
		uint8_t to = (uint8_t)(from + 1 + !rng_below(&script.g->rng, 16) * 2);
		struct ring_arc range = { .start = { 1, { from } }, .end = { 1, { to } } };

		(i % 2 ? ring_lost_add : ring_lost_remove)(&set, &range);
		memset(expected + from, i % 2, (size_t)to - from);
		assert_true(set.n <= RING_LOST_MAX);
		for (uint8_t key = 0; key < (uint8_t)SPACE; key++) {
			if (expected[key] || !set.merged)
				assert_int_equal(ring_lost_has(&set, bytes_of(&key, 1)),
						 expected[key]);
		}
	}
	assert_true(set.merged);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_each_node_loses_other_keys),
		SCENARIO(test_range_spans_several_sources),
		SCENARIO(test_lost_range_does_not_count),
		SCENARIO(test_no_vote_under_a_lost_lock),
		SCENARIO(test_lost_vote_forms_no_quorum),
		SCENARIO(test_overlapping_losses),
		SCENARIO(test_fenced_node_is_no_source),
		SCENARIO(test_lost_range_is_not_transferred),
		SCENARIO(test_set_of_ranges),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
