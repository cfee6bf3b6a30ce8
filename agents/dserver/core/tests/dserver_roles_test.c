// SPDX-License-Identifier: GPL-2.0-or-later
/* Pairs that the grid replaces, handovers between contact node and standby, and drains. */
#include "dserver_rig.h"

static struct xos_addr address;

static const struct group *group(void)
{
	return dserver_group(rig.d, &address);
}

static void set_roles(uint64_t generation, uint32_t contact, uint32_t standby)
{
	const struct dserver_roles r = { generation, agent(contact), agent(standby) };

	assert_int_equal(dserver_roles_set(rig.d, &address, &r), 0);
	pass(2 * ENV_MS);
}

/* In generation 5, agent 0 is the contact node and agent 1 its standby. */
static void boot(uint32_t self)
{
	struct wire_ds_join join;

	address = vip(0);
	rig.generation = 5;
	start(self, 0, NULL);
	set_roles(5, 0, 1);
	if (!self)
		return;
	LATEST(join, WIRE_DS_JOIN, &join);
	rig.boot = join.boot;
	say_group(10, 1, 4, 0);
}

static void set_members(uint32_t n)
{
	struct group_member list[4];

	for (uint32_t i = 0; i < n; i++)
		list[i] = (struct group_member){
			.name = { 'n', '0' + i }, .name_len = 2, .addr = agent(i), .weight = 1
		};
	dserver_members_set(rig.d, &address, list, n);
}

static void boot_contact(void)
{
	boot(0);
	SAY(1, join, .vip = address, .name = bytes_str("n1"), .standby = true);
	set_members(3);
}

static void report(uint32_t from, bool drain)
{
	SAY(from, join, .vip = address, .name = bytes_str("n"), .drain = drain);
}

static bool gets_clients(uint32_t i)
{
	return group_given(group(), &group()->member[i]) == WIRE_DS_MEMBER_STATE_ACTIVE;
}

static void test_replaced_standby_does_not_take_over(void **state)
{
	boot(1);
	SAY(2, roles, .vip = address, .generation = 6, .contact = agent(2));
	/* Its own copy of the desired state is still the old one. */
	set_roles(5, 0, 1);
	pass_with_router(10 * ENV_SEC);
	assert_false(group()->self_contact);
}

static void test_removed_node_is_told_the_pair(void **state)
{
	boot(2);
	SAY(7, probe, .vip = address);
	assert_int_equal(latest(WIRE_DS_ROLES, NULL)->to, 7);
	SAY(6, group, .vip = address, .version = 99);
	assert_int_equal(latest(WIRE_DS_ROLES, NULL)->to, 6);
	assert_int_equal(group()->version, 10);
}

static void test_contact_node_stays_until_it_is_replaced(void **state)
{
	boot_contact();
	set_roles(6, 0, 2);
	assert_true(rig.front && group()->self_contact);
	assert_int_equal(group()->generation, 6);
	set_roles(7, 2, 1);
	pass_with_router(10 * ENV_SEC);
	assert_false(rig.front || group()->self_contact);
}

static void test_member_replaces_a_lost_pair(void **state)
{
	boot(2);
	rig.conns = 1;
	set_roles(6, 2, 3);
	SAY(3, join, .vip = address, .name = bytes_str("n3"), .version = 10, .standby = true);
	assert_true(group()->self_contact);
	/* It has no client table, so the members report their connections first. */
	assert_int_equal(rig.steered_to, 3);
	assert_false(rig.front);
	pass_with_router(DSERVER_REPORT_NS);
	assert_true(rig.front);
}

static void test_only_the_same_pair_grants(void **state)
{
	const struct dserver_kept none = { .exclusive = true };
	struct dserver_conn c = conn(0);
	struct wire_ds_claimed reply;
	struct wire_ds_claim claim;

	/* The backup of an exclusive connection of the contact node claims it. */
	boot(2);
	dserver_copy(rig.d, &c, 1, bytes_str("record"), bytes_str(""), &none);
	pass(ENV_MS);
	SAY(0, copy, CONN(conn(1)), .version = 10, .record = bytes_str("record"),
	    .authority = rig.kept.authority, .has_authority = true);
	say_group(11, 1, 4, 1);
	pass(DSERVER_BEAT_NS);
	LATEST(claim, WIRE_DS_CLAIM, &claim);

	for (uint64_t generation = 4; generation <= 5; generation++) {
		teardown(state);
		setup(state);
		start(1, 0, NULL);
		set_roles(generation, 0, 1);
		say_group(11, 1, 4, 1);
		pass_with_router(4 * ENV_SEC);
		SAY(2, claim, CONN(conn(1)), .owner = 1, .version = 10,
		    .authority = claim.authority, .has_authority = claim.has_authority);
		LATEST(claimed, WIRE_DS_CLAIMED, &reply);
		assert_int_equal(reply.error, generation == 5 ? 0 : ESTALE);
	}
}

static bool relieves(uint32_t fitness)
{
	SAY(0, here, .vip = address, .version = 10, .fitness = fitness, .has_fitness = true);
	return group()->self_contact;
}

static void test_handover_waits_for_the_table(void **state)
{
	boot(1);
	assert_false(relieves(WIRE_DS_FITNESS_LEAVING));
	SAY(0, clients, .vip = address, .first = true);
	assert_false(relieves(WIRE_DS_FITNESS_FIT));
	assert_true(relieves(WIRE_DS_FITNESS_LEAVING));
	assert_true(rig.front);
}

static void test_drained_standby_relieves_only_a_broken_contact_node(void **state)
{
	boot(1);
	SAY(0, clients, .vip = address, .first = true);
	dserver_health_set(rig.d, &address,
			   &(struct group_health){ .fitness = WIRE_DS_FITNESS_LEAVING });
	assert_false(relieves(WIRE_DS_FITNESS_LEAVING));
	assert_true(relieves(WIRE_DS_FITNESS_NO_UPLINK));
}

static void test_member_needs_a_report_and_a_path(void **state)
{
	boot_contact();
	assert_false(gets_clients(2));
	report(2, false);
	assert_true(gets_clients(2));
	dserver_path_set(rig.d, &address, 3, false, NULL);
	assert_false(gets_clients(2));
	dserver_path_set(rig.d, &address, 3, true, NULL);
	assert_true(gets_clients(2));
	set_members(2);
	assert_int_equal(group()->n, 2);
}

/* @down lists those of the ports 25, 80 and 99 whose server fails. */
static void report_down(uint32_t from, const uint16_t *down)
{
	static const uint8_t ports[] = { 0, 25, 0, 80, 0, 99 };
	const struct bytes all = bytes_of(ports, sizeof(ports));
	uint8_t mem[WIRE_DS_SERVED_MAX];

	SAY(from, join, .vip = address, .name = bytes_str("n"), .listening = all,
	    .has_listening = true, .served = all, .has_served = true,
	    .down = group_ports_encode(down, GROUP_SERVED_MAX, mem), .has_down = true);
}

#define PORTS(...) ((const uint16_t[GROUP_SERVED_MAX]){ __VA_ARGS__ })

static bool gets_port(uint32_t i, uint16_t port)
{
	return gets_clients(i) && !group_ports_have(group()->member[i].closed, port);
}

static void test_ports_are_judged_separately(void **state)
{
	boot_contact();
	dserver_health_set(rig.d, &address, &(struct group_health){ .failing = true });
	report_down(1, PORTS(99));
	report_down(2, PORTS(99));
	assert_true(group_can_keep(&group()->member[1]) && group_can_keep(&group()->member[2]));
	report_down(2, PORTS(80, 99));
	dserver_path_set(rig.d, &address, 2, true, PORTS(25));
	assert_true(gets_port(1, 80) && !gets_port(2, 80));
	assert_true(!gets_port(1, 25) && gets_port(2, 25));
	assert_false(gets_clients(0));
	report_down(2, PORTS(25, 80, 99));
	assert_true(gets_port(1, 25) && !gets_clients(2));
}

static void test_requested_drain_keeps_the_vip_served(void **state)
{
	boot_contact();
	dserver_health_set(rig.d, &address, &(struct group_health){ .drain = true });
	assert_true(gets_clients(0));
	report(1, false);
	report(2, true);
	set_members(3);
	assert_true(!gets_clients(0) && gets_clients(1) && !gets_clients(2));
	report(2, false);
	assert_true(gets_clients(2));
}

static void test_request_does_not_undo_an_administrators_drain(void **state)
{
	struct group_member m;

	boot_contact();
	report(2, true);
	m = group()->member[2];
	m.self_drained = false;
	assert_int_equal(dserver_member_set(rig.d, &address, &m, GROUP_SET_STATE), 0);
	report(2, false);
	assert_false(gets_clients(2));
}

static void test_deadline_closes_what_cannot_move(void **state)
{
	rig.conns = 1;
	rig.relayed = 2;
	rig.no_program = true;
	rig.deadline_s = 10;
	boot(2);
	pass(9 * ENV_SEC);
	assert_int_equal(dserver_drain(rig.d, &address)->left, 3);
	pass(3 * ENV_SEC);
	assert_int_equal(dserver_drain(rig.d, &address)->left, 0);
	assert_int_equal(dserver_stats(rig.d)->closed, 1);
}

static void test_deleted_vip_leaves_no_group(void **state)
{
	boot(2);
	assert_int_equal(dserver_vip_del(rig.d, &address), 0);
	pass(ENV_MS);
	set_roles(9, 0, 1);
	assert_int_equal(group()->version, 0);
}

static void move_here(const struct xos_id *tx)
{
	SAY(2, prepare, .tx = *tx, CONN(conn(0)));
	pass(ENV_MS);
	SAY(2, state, .tx = *tx, .record = bytes_str("record"));
	dserver_parked(rig.d, tx, 0);
	pass(ENV_MS);
}

static void test_move_to_the_standby_finishes(void **state)
{
	const struct xos_id tx = { .b = { 1 } };

	boot(1);
	move_here(&tx);
	assert_int_equal(latest(WIRE_DS_REPOINT, NULL)->to, 0);
	assert_null(latest(WIRE_DS_FINISH, NULL));
	SAY(0, repoint, .tx = tx, CONN(conn(0)), .member = 2, .reply_to = agent(1),
	    .has_reply_to = true);
	assert_non_null(latest(WIRE_DS_FINISH, NULL));
}

static void test_move_to_the_contact_node_reaches_the_standby(void **state)
{
	const struct xos_id tx = { .b = { 1 } };

	boot_contact();
	move_here(&tx);
	assert_non_null(latest(WIRE_DS_REPOINT, NULL));
	assert_int_equal(latest(WIRE_DS_REPOINT, NULL)->to, 1);
	assert_null(latest(WIRE_DS_FINISH, NULL));
	SAY(1, repointed, .tx = tx);
	assert_non_null(latest(WIRE_DS_FINISH, NULL));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_replaced_standby_does_not_take_over),
		TEST(test_removed_node_is_told_the_pair),
		TEST(test_contact_node_stays_until_it_is_replaced),
		TEST(test_member_replaces_a_lost_pair),
		TEST(test_only_the_same_pair_grants),
		TEST(test_handover_waits_for_the_table),
		TEST(test_drained_standby_relieves_only_a_broken_contact_node),
		TEST(test_member_needs_a_report_and_a_path),
		TEST(test_ports_are_judged_separately),
		TEST(test_requested_drain_keeps_the_vip_served),
		TEST(test_request_does_not_undo_an_administrators_drain),
		TEST(test_deadline_closes_what_cannot_move),
		TEST(test_deleted_vip_leaves_no_group),
		TEST(test_move_to_the_standby_finishes),
		TEST(test_move_to_the_contact_node_reaches_the_standby),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
