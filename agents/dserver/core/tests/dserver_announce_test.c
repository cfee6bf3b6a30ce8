// SPDX-License-Identifier: GPL-2.0-or-later
/* Who announces the address during a partition, and the standby's fast failure detector. */
#include "dserver_rig.h"

#define STEP_NS (25 * ENV_MS)

/* What this node, the standby 1 of the contact node 0, receives. */
enum {
	CONTACT_AGENT = 1 << 0,
	CONTACT_HOST = 1 << 1,
	ADDRESS = 1 << 2,
	THIRD = 1 << 3,
	ROUTER = 1 << 4,
	BEACON = 1 << 5,
	COPIES = 1 << 6,
};

static struct xos_addr address;
static struct wire_ds_beacon rival;

static const struct group *group(void)
{
	return dserver_group(rig.d, &address);
}

static void run(uint64_t ms, unsigned int heard)
{
	const struct xos_addr contact = agent(0), third = agent(2);

	for (uint64_t ns = 0; ns < ms * ENV_MS; ns += STEP_NS) {
		struct buf out = buf_of(room, sizeof(room));

		pass(STEP_NS);
		if (heard & BEACON && !wire_ds_beacon_encode(&rival, &out))
			dserver_beacon_recv(rig.d, buf_bytes(&out));
		if (heard & CONTACT_AGENT)
			SAY(0, here, .vip = address, .version = 10);
		if (heard & CONTACT_HOST)
			dserver_host_answers(rig.d, contact.ip);
		if (heard & ADDRESS)
			dserver_address_answers(rig.d, &address);
		if (heard & ROUTER)
			dserver_host_answers(rig.d, NULL);
		if (!(heard & THIRD))
			continue;
		dserver_host_answers(rig.d, third.ip);
		SAY(2, join, .vip = address, .name = bytes_str("n2"), .copies = 1,
		    .has_copies = heard & COPIES);
	}
}

#define HEALTH(...)                         \
	dserver_health_set(rig.d, &address, \
			   &(struct group_health){ .served = { PORT }, __VA_ARGS__ })

static void boot(uint32_t members, unsigned int heard)
{
	address = vip(0);
	rival = (struct wire_ds_beacon){ .vip = address,
					 .holds = true,
					 .serves = true,
					 .quorum = true,
					 .reached = 2,
					 .generation = 5,
					 .sender = agent(0) };
	rig.probe_ns = DSERVER_PROBE_NS;
	rig.contact_serves = true;
	start(1, 0, NULL);
	dserver_roles_set(rig.d, &address, &(struct dserver_roles){ 5, agent(0), agent(1) });
	say_group(10, 1, members, 0);
	SAY(0, clients, .vip = address, .first = true);
	HEALTH();
	run(1025, CONTACT_AGENT | heard);
}

static void test_dead_machine_is_replaced_within_a_second(void **state)
{
	boot(2, CONTACT_HOST);
	rig.probes = 0;
	run(5000, CONTACT_AGENT);
	assert_int_equal(rig.probes, 0);
	run(875, ROUTER);
	assert_true(rig.front);
	assert_int_equal(dserver_stats(rig.d)->failed, 0);
	run(300, ROUTER);
	assert_int_equal(dserver_stats(rig.d)->failed, 1);
}

static void test_copied_connections_fail_over_instead(void **state)
{
	boot(3, CONTACT_HOST);
	run(2000, THIRD | COPIES);
	assert_int_equal(dserver_stats(rig.d)->failovers, 1);
	assert_int_equal(dserver_stats(rig.d)->failed, 0);
}

static void test_no_fast_takeover_in_doubt(void **state)
{
	/* A busy agent; the grid's network fails; this node is cut off; its own link fails. */
	static const unsigned int cases[] = { CONTACT_HOST | THIRD, ADDRESS | THIRD, ROUTER, 0 };

	boot(3, 0);
	/* Echo requests are filtered. */
	run(2500, THIRD);
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		run(1000, CONTACT_AGENT | CONTACT_HOST);
		run(2500, cases[i]);
	}
	run(1000, CONTACT_AGENT);
	run(600, 0);
	oversleep(10 * ENV_SEC);
	run(500, CONTACT_HOST | THIRD);
	assert_int_equal(dserver_stats(rig.d)->takeovers, 0);
}

static void test_standby_leaves_the_address_to_a_side_that_serves(void **state)
{
	boot(3, CONTACT_HOST);
	run(10000, BEACON | ROUTER);
	assert_false(group()->self_contact);
	rival.serves = false;
	run(5000, BEACON | ROUTER);
	assert_true(rig.front);
}

static void test_standby_without_clients_takes_over_for_the_majority(void **state)
{
	struct group_member *member;

	boot(3, CONTACT_HOST);
	member = (struct group_member *)group()->member;
	member[1].weight = 0;
	member[2].unhealthy = true;
	rival.reached = 1;
	run(10000, BEACON | ADDRESS | THIRD);
	assert_false(group()->self_contact);
	member[2].unhealthy = false;
	run(500, BEACON | ADDRESS | THIRD);
	assert_true(group()->self_contact);
}

static void test_lesser_side_yields(void **state)
{
	boot(3, CONTACT_HOST);
	run(20000, ROUTER);
	assert_true(rig.front && rig.beacon.holds);
	run(500, BEACON);
	assert_false(rig.front || rig.beacon.holds);
	/* Never to a side that cannot serve, however large, or that has withdrawn. */
	rival.serves = false;
	run(500, BEACON);
	assert_true(rig.front);
	HEALTH(.down = { PORT });
	run(500, BEACON);
	assert_false(rig.front);
	rival.holds = false;
	run(500, BEACON);
	assert_true(rig.front);
	/* Equal sides. */
	rival = rig.beacon;
	rival.sender = agent(2);
	run(500, BEACON);
	assert_true(rig.front);
	rival.sender = agent(0);
	run(500, BEACON);
	assert_false(rig.front);
	/* The store's quorum counts for more than the number of members. */
	rival.quorum = false;
	rival.reached = 2;
	run(500, BEACON);
	assert_true(rig.front);
	/* The last machine keeps a vip of plain servers, even without quorum or health. */
	HEALTH(.failing = true, .no_quorum = true);
	run(2500, ROUTER);
	assert_true(rig.front);
}

static void test_minority_withdraws_the_vip_of_a_program(void **state)
{
	boot(3, CONTACT_HOST);
	HEALTH(.program = true, .leaderless = true);
	run(10000, ROUTER);
	assert_true(group()->self_contact && !rig.steers_at_front);
	run(1000, THIRD);
	assert_true(rig.front);
	run(3000, ROUTER);
	assert_false(rig.front);
	HEALTH(.program = true);
	run(500, ROUTER);
	assert_true(rig.front);
}

static void test_restarted_node_releases_the_address(void **state)
{
	boot(3, CONTACT_HOST);
	run(10000, ROUTER);
	start(1, 0, NULL);
	dserver_roles_set(rig.d, &address, &(struct dserver_roles){ 5, agent(0), agent(1) });
	assert_true(rig.front);
	run(4000, BEACON);
	assert_false(rig.front);
}

static void test_isolation_leaves_no_member_reached(void **state)
{
	boot(3, CONTACT_HOST);
	run(2000, THIRD | ROUTER);
	run(5000, 0);
	run(500, BEACON);
	assert_int_equal(rig.beacon.reached, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_dead_machine_is_replaced_within_a_second),
		TEST(test_copied_connections_fail_over_instead),
		TEST(test_no_fast_takeover_in_doubt),
		TEST(test_standby_leaves_the_address_to_a_side_that_serves),
		TEST(test_standby_without_clients_takes_over_for_the_majority),
		TEST(test_lesser_side_yields),
		TEST(test_minority_withdraws_the_vip_of_a_program),
		TEST(test_restarted_node_releases_the_address),
		TEST(test_isolation_leaves_no_member_reached),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
