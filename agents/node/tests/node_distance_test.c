// SPDX-License-Identifier: GPL-2.0-or-later
/* Two replicas are side by side and the third is distant. All times are virtual. */
#include "large_rig.h"

#define FAR    2
#define RTT_NS (80 * ENV_MS)

/* Afterwards each node has measured its round trips. */
static void start_distant(void)
{
	script.g->ops_max = 128;
	start(3);
	bulk_write(0, 200, "old");
	script.g->peer[FAR].distance_ns = RTT_NS / 2;
	pass(5 * ENV_SEC);
	for (uint32_t i = 0; i < 6; i++) {
		put(i % 3, "a", "old");
		pass(2 * RTT_NS);
		assert_reads(i % 3, "a", "old");
	}
}

static void test_nearest_majority_serves(void **state)
{
	start_distant();
	for (uint32_t i = 0; i < 30; i++) {
		uint64_t since_ns = script.g->now_ns;

		put(i % 2, "a", "new");
		assert_in_range(script.g->now_ns - since_ns, 0, 4 * ENV_MS);
		assert_reads(!(i % 2), "a", "new");
		/* Until it has been measured, a read may try the distant replica for RPC_NEAR_NS. */
		assert_in_range(script.g->now_ns - since_ns, 0, (i < 14 ? 10 : 5) * ENV_MS);
		pass(10 * ENV_MS);
	}
	pass(RTT_NS);
	assert_true(stores(FAR, "a", "new"));
	assert_int_equal(census_of(FAR).votes, 0);
}

static void test_anchored_commit_does_not_wait(void **state)
{
	uint64_t since_ns;

	start_distant();
	since_ns = script.g->now_ns;
	bulk_write(0, 600, "new");
	assert_in_range(script.g->now_ns - since_ns, 0, RTT_NS / 2);
	pass(2 * RTT_NS);
	assert_true(stores(FAR, "k0599", "new"));
}

static void test_distant_coordinator_needs_one_round_trip(void **state)
{
	uint64_t since_ns;

	start_distant();
	since_ns = script.g->now_ns;
	put(FAR, "a", "new");
	assert_in_range(script.g->now_ns - since_ns, RTT_NS, RTT_NS + 5 * ENV_MS);
}

/* A client at each node increments one key, with a pause of at most 5 ms. */
static void test_hot_key_is_shared(void **state)
{
	static struct bulk client[3];
	uint32_t done[3] = { 0 };

	start_distant();
	for (uint32_t tick = 0; tick < 1000; tick++) {
		for (uint32_t i = 0; i < 3; i++) {
			if (tick && !client[i].done)
				continue;
			assert_int_equal(client[i].run.status, 0);
			done[i]++;
			bulk_make(&client[i], TXN_ADD, 1, "");
			client[i].step->key = bytes_str("counter");
			client[i].step->number = 1;
			bulk_start(&client[i], i);
		}
		pass(5 * ENV_MS);
	}
	for (uint32_t i = 0; i < 3; i++)
		assert_in_range(done[i], 10, 1000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_nearest_majority_serves),
		SCENARIO(test_anchored_commit_does_not_wait),
		SCENARIO(test_distant_coordinator_needs_one_round_trip),
		SCENARIO(test_hot_key_is_shared),
	};

	/* Only the current encoding measures round trips. */
	return cmocka_run_group_tests(tests, NULL, NULL);
}
