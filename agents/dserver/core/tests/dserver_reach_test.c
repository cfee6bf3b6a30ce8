// SPDX-License-Identifier: GPL-2.0-or-later
/* Partitions of the contact node and its standby, and the health of members. */
#include "dserver_rig.h"

#define STANDBY 3
#define TERM(n) ((uint64_t)(n) << 40)

static const struct group *group(void)
{
	struct xos_addr v = vip(0);

	return dserver_group(rig.d, &v);
}

static void host_answers(uint32_t i)
{
	struct xos_addr a = agent(i);

	dserver_host_answers(rig.d, a.ip);
}

static void start_standby(void)
{
	struct xos_addr standby = agent(STANDBY);

	start(STANDBY, 1, &standby);
	say_group(10, 1, 4, 0);
}

static void start_contact(void)
{
	struct xos_addr standby = agent(STANDBY), v = vip(0);

	start(0, 1, &standby);
	pass(DSERVER_TAKEOVER_NS + DSERVER_STANDBY_NS);
	for (uint32_t i = 1; i <= STANDBY; i++) {
		struct group_member m = { .name = { 'n', '0' + i },
					  .name_len = 2,
					  .addr = agent(i),
					  .weight = i != STANDBY };

		assert_int_equal(dserver_member_set(rig.d, &v, &m, ~0U), 0);
	}
}

/* Let @seconds pass while the host of @answering responds, if it is not negative. */
static void pass_hearing(uint32_t seconds, int answering)
{
	for (uint32_t i = 0; i < 2 * seconds; i++) {
		if (answering >= 0)
			host_answers((uint32_t)answering);
		pass(ENV_SEC / 2);
	}
}

static void test_isolated_standby_does_not_take_over(void **state)
{
	start_standby();
	pass_hearing(15, -1);
	assert_false(rig.front);
	/* The link is back, and the connection to the contact node is still in backoff. */
	pass_hearing(12, 0);
	assert_false(rig.front);
	assert_int_equal(dserver_stats(rig.d)->isolated, 1);
	pass_hearing(12, 0);
	assert_true(rig.front);
}

static void test_standby_takes_over_when_it_hears_a_member(void **state)
{
	start_standby();
	pass_hearing(4, 1);
	assert_true(group()->self_contact);
}

static void test_router_is_a_witness_for_a_pair(void **state)
{
	struct xos_addr standby = agent(1);

	start(1, 1, &standby);
	say_group(10, 1, 2, 0);
	dserver_host_answers(rig.d, NULL);
	pass_hearing(10, -1);
	assert_false(group()->self_contact);
	pass_with_router(4 * ENV_SEC);
	assert_true(group()->self_contact);
}

static void test_standby_waits_while_members_reach_contact(void **state)
{
	start_standby();
	for (int i = 0; i < 10; i++) {
		pass(ENV_SEC);
		SAY(1, alive, .vip = vip(0), .contact = true);
	}
	assert_non_null(latest(WIRE_DS_PROBE, NULL));
	assert_false(group()->self_contact);
}

static void test_isolated_contact_node_fails_no_member(void **state)
{
	start_contact();
	pass_hearing(15, -1);
	assert_int_equal(dserver_stats(rig.d)->failed, 0);
	pass_hearing(7, 1);
	assert_int_equal(dserver_stats(rig.d)->failed, 2);
}

static void test_replaced_contact_node_steps_down(void **state)
{
	start_contact();
	pass_hearing(15, -1);
	SAY(1, join, .vip = vip(0), .name = bytes_str("n1"), .version = TERM(1) + 5);
	assert_false(group()->self_contact);
	assert_false(rig.front);
	/* It takes the role back if the other one has failed as well. */
	pass_hearing(4, 1);
	assert_true(rig.front);
}

static void test_doubt_does_not_override_inherited_table(void **state)
{
	struct dserver_conn c = conn(0);
	struct wire_ds_client entry = { .client = c.client, .server = c.server, .member = 3 };

	start_standby();
	SAY(0, clients, .vip = c.vip, .first = true, .clients = { .v = &entry, .n = 1 });
	pass_hearing(4, 1);
	entry.member = 2;
	entry.doubt = true;
	SAY(1, clients, .vip = c.vip, .clients = { .v = &entry, .n = 1 });
	assert_int_equal(rig.steered_to, 3);
}

#define PORTS(...) \
	bytes_of((const uint8_t[]){ __VA_ARGS__ }, sizeof((const uint8_t[]){ __VA_ARGS__ }))
#define SSH   0, 22
#define HTTP  0, 80
#define DEBUG 0, 99

static void report(uint32_t from, struct bytes listening, struct bytes served, bool failing)
{
	SAY(from, join, .vip = vip(0), .name = bytes_str("n"), .version = group()->version,
	    .listening = listening, .has_listening = true, .served = served, .has_served = true,
	    .failing = failing);
}

static bool gets_clients(uint32_t i)
{
	return group_given(group(), &group()->member[i]) == WIRE_DS_MEMBER_STATE_ACTIVE;
}

static void test_member_without_listener_gets_no_clients(void **state)
{
	start_contact();
	report(1, PORTS(SSH, HTTP), PORTS(HTTP), false);
	report(2, PORTS(SSH), PORTS(HTTP), false);
	assert_true(gets_clients(1) && !gets_clients(2));
	report(2, PORTS(SSH, HTTP), PORTS(HTTP), false);
	assert_true(gets_clients(1) && gets_clients(2));
	report(1, PORTS(SSH), PORTS(HTTP), false);
	assert_true(!gets_clients(1) && gets_clients(2));
}

static void test_other_ports_do_not_count(void **state)
{
	start_contact();
	report(1, PORTS(SSH, HTTP, DEBUG), PORTS(HTTP, DEBUG), false);
	report(2, PORTS(HTTP), PORTS(HTTP), false);
	assert_true(gets_clients(1) && gets_clients(2));
	report(1, PORTS(HTTP), PORTS(HTTP, DEBUG), false);
	assert_true(gets_clients(1) && gets_clients(2));
}

static void test_clients_are_served_when_all_checks_fail(void **state)
{
	start_contact();
	report(1, PORTS(HTTP), PORTS(HTTP), true);
	assert_true(!gets_clients(1) && gets_clients(2));
	report(2, PORTS(HTTP), PORTS(HTTP), true);
	assert_true(gets_clients(1) && gets_clients(2));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_isolated_standby_does_not_take_over),
		TEST(test_standby_takes_over_when_it_hears_a_member),
		TEST(test_router_is_a_witness_for_a_pair),
		TEST(test_standby_waits_while_members_reach_contact),
		TEST(test_isolated_contact_node_fails_no_member),
		TEST(test_replaced_contact_node_steps_down),
		TEST(test_doubt_does_not_override_inherited_table),
		TEST(test_member_without_listener_gets_no_clients),
		TEST(test_other_ports_do_not_count),
		TEST(test_clients_are_served_when_all_checks_fail),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
