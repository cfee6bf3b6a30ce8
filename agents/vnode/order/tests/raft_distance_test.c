// SPDX-License-Identifier: GPL-2.0-or-later
/* A leader whose other members are 200 ms away. */
#include "raft_rig.h"

#define RTT_MS 200

static void start_distant(void)
{
	static struct rtt_table rtts;
	const struct xos_addr peer = member(2).addr;

	start_leading(3);
	rtt_table_add(&rtts, &peer, rig.now_ns - RTT_MS * ENV_MS, rig.now_ns);
	order_use_rtts(rig.order, &rtts);
	pass(RTT_MS);
}

static void test_leader_waits_longer_for_its_majority(void **state)
{
	start_distant();
	rig.alive = 0;
	pass(4 * RTT_MS);
	assert_int_equal(info().role, ORDER_LEADER);
	pass(4 * RTT_MS);
	assert_int_not_equal(info().role, ORDER_LEADER);
}

static void test_slow_stream_gets_few_duplicates(void **state)
{
	uint64_t before;

	start_distant();
	assert_true(order_append(rig.g, bytes_str("x")));
	pass(SOON_MS);
	before = order_stats(rig.order)->appends;
	pass(10000);
	/* To each of two members after 1, 2.8 and 6.2 s. */
	assert_int_equal(order_stats(rig.order)->appends - before, 6);
}

/* Return: the result of promoting a learner that has lacked 80 entries for @ms. */
static enum order_status promote_after(uint32_t ms)
{
	static struct call add, promote;
	struct order_members m = voters(SELF, 4);

	start_distant();
	m.v[3].roles = 0;
	assert_int_equal(order_change(rig.g, &m, op_of(&add)), ORDER_OK);
	rig.members = m;
	pass(SOON_MS);
	for (uint8_t tag = 2; tag <= 4; tag++)
		acknowledge(tag, info().last);
	for (int i = 0; i < 80; i++)
		assert_true(order_append(rig.g, bytes_str("x")));
	pass(ms);
	m.v[3].roles = ORDER_VOTER;
	return order_change(rig.g, &m, op_of(&promote));
}

static void test_entries_in_flight_allow_promotion(void **state)
{
	assert_int_equal(promote_after(RTT_MS), ORDER_OK);
}

static void test_lagging_learner_is_not_promoted(void **state)
{
	assert_int_equal(promote_after(3 * RTT_MS), ORDER_BEHIND);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_leader_waits_longer_for_its_majority),
		SCENARIO(test_slow_stream_gets_few_duplicates),
		SCENARIO(test_entries_in_flight_allow_promotion),
		SCENARIO(test_lagging_learner_is_not_promoted),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
