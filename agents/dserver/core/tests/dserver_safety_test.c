// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Directed scenarios for the safety rules of connection moves and takeovers
 * (Documentation/design/dserver.rst). Agent 0 is the contact node.
 */
#include "dserver_rig.h"

#define SELF 1
#define PEER 2

static const struct xos_id move_id = { .b = { 1 } };

static void boot(void)
{
	start(SELF, 1, NULL);
	say_group(10, 1, 3, 0);
}

static bool sent(uint16_t type)
{
	return latest(type, NULL);
}

static void assert_gate_closed(void)
{
	assert_true(rig.gate[0].here);
	assert_int_not_equal(rig.gate[0].in, DSERVER_LOCAL);
}

/* --- acceptor -------------------------------------------------------------------- */

static void accept_until_ready(void)
{
	struct dserver_conn c = conn(0);

	boot();
	SAY(PEER, prepare, .tx = move_id, .vip = c.vip, .server = c.server, .client = c.client);
	pass(ENV_MS);
	assert_true(sent(WIRE_DS_READY));
}

/* The commit record is submitted and not synced. */
static void accept_until_commit(void)
{
	accept_until_ready();
	SAY(PEER, state, .tx = move_id, .record = bytes_str("record"));
	dserver_parked(rig.d, &move_id, 0);
	assert_true(store_mem_pending(rig.disk));
}

static void test_acceptor_queues_before_ready(void **state)
{
	accept_until_ready();
	assert_true(rig.gate[0].here);
	assert_int_equal(rig.gate[0].in, DSERVER_HOLD);
}

static void test_thaw_waits_for_commit_record(void **state)
{
	accept_until_commit();
	assert_false(rig.thawed || sent(WIRE_DS_COMMITTED));
	pass(ENV_MS);
	assert_true(rig.thawed && sent(WIRE_DS_COMMITTED));
}

static void test_no_abort_while_committing(void **state)
{
	accept_until_commit();
	SAY(PEER, query, .tx = move_id);
	pass(ENV_MS);
	assert_false(sent(WIRE_DS_ABORT));
	assert_true(sent(WIRE_DS_COMMITTED));
}

static void test_finish_waits_for_contact_node(void **state)
{
	accept_until_commit();
	pass(3 * DSERVER_RETRY_NS);
	assert_false(sent(WIRE_DS_FINISH));
	SAY(0, repointed, .tx = move_id);
	assert_true(sent(WIRE_DS_FINISH));
}

static void test_restart_restores_committed_socket(void **state)
{
	struct dserver_conn c = conn(0);

	accept_until_commit();
	boot();
	dserver_service_up(rig.d, &c.server);
	pass(ENV_MS);
	assert_int_equal(rig.restored, 2);
}

/* A packet that reached TCP here would be answered with a reset. */
static void test_aborted_move_keeps_gate_closed(void **state)
{
	accept_until_ready();
	SAY(PEER, aborted, .tx = move_id);
	assert_int_equal(rig.gate[0].in, DSERVER_DIVERT);
}

static void test_restarted_acceptor_keeps_gate_closed(void **state)
{
	accept_until_ready();
	boot();
	assert_true(sent(WIRE_DS_ABORT));
	assert_gate_closed();
}

/* --- donor ----------------------------------------------------------------------- */

/* The acceptor has the state and may have committed; its reply is lost. */
static struct xos_id donate_until_in_doubt(void)
{
	struct dserver_conn c = conn(0);
	struct xos_id tx;

	boot();
	assert_int_equal(dserver_move(rig.d, &c, bytes_str("n2"), &tx), 0);
	SAY(PEER, ready, .tx = tx);
	pass(ENV_MS);
	dserver_released(rig.d, &tx, 0, bytes_of(NULL, 0), 0);
	pass(ENV_MS);
	assert_true(sent(WIRE_DS_STATE));
	return tx;
}

/* The new contact node would steer to the frozen socket, which is about to be closed. */
static void test_donor_does_not_claim_what_has_left(void **state)
{
	const struct xos_id tx = donate_until_in_doubt();
	const struct xos_addr standby = agent(3);
	struct wire_ds_member members[] = {
		{ .number = SELF + 1, .name = bytes_str("self"), .addr = agent(SELF) },
		{ .number = 4, .name = bytes_str("n3"), .addr = standby, .contact = true },
	};
	struct wire_ds_clients report;
	struct wire_ds_client entry;
	const struct message *m;
	size_t pos = 0;

	SAY(PEER, committed, .tx = tx);
	pass(ENV_MS);
	start(SELF, 1, &standby);
	rig.conns = 1;
	SAY(3, group, .vip = vip(0), .version = 20, .next_number = 5,
	    .members = { .v = members, .n = 2 });
	pass(2 * DSERVER_CLIENTS_NS);
	m = latest(WIRE_DS_CLIENTS, NULL);
	assert_non_null(m);
	assert_int_equal(wire_ds_clients_decode(bytes_of(m->data, m->len), &report), 0);
	assert_true(wire_ds_client_list_next(&report.clients, &pos, &entry));
	assert_true(entry.doubt);
}

static void test_gate_closes_before_dump(void **state)
{
	donate_until_in_doubt();
	assert_true(rig.gated_at_dump);
}

/* Otherwise the donor, as the acceptor's backup, would fence the only live socket. */
static void test_acceptor_outranks_copy_made_during_move(void **state)
{
	struct dserver_conn c = conn(0);
	struct wire_ds_prepare prepare;
	struct wire_ds_copy copy;
	const struct message *m;
	struct xos_id tx;

	start(SELF, 1, NULL);
	say_group(10, 1, 4, 0);
	assert_int_equal(dserver_move(rig.d, &c, bytes_str("n2"), &tx), 0);
	assert_int_equal(dserver_copy(rig.d, &c, 1, bytes_str("record"), bytes_str(""), &rig.kept),
			 0);
	m = latest(WIRE_DS_PREPARE, NULL);
	assert_int_equal(wire_ds_prepare_decode(bytes_of(m->data, m->len), &prepare), 0);
	m = latest(WIRE_DS_COPY, NULL);
	assert_int_equal(wire_ds_copy_decode(bytes_of(m->data, m->len), &copy), 0);
	assert_true(prepare.term > copy.term);
}

static void test_first_copy_after_move_voids_older_ones(void **state)
{
	struct dserver_kept last = { .keeper = 3, .term = 2 };
	struct dserver_conn c = conn(0);
	const struct message *m;

	start(SELF, 1, NULL);
	say_group(10, 1, 4, 0);
	assert_int_equal(dserver_copy(rig.d, &c, 1, bytes_str("record"), bytes_str(""), &last), 0);
	assert_int_equal(latest(WIRE_DS_COPY, NULL)->to, 2);
	m = latest(WIRE_DS_UNCOPY, NULL);
	assert_non_null(m);
	assert_int_equal(m->to, 3);
}

/* Packets that the contact node steered here earlier may still be on their way. */
static void test_donor_diverts_after_finish(void **state)
{
	struct xos_id tx = donate_until_in_doubt();

	SAY(PEER, committed, .tx = tx);
	pass(ENV_MS);
	SAY(PEER, finish, .tx = tx);
	pass(DSERVER_LINGER_NS / 2);
	assert_gate_closed();
	pass(DSERVER_LINGER_NS);
	assert_false(rig.gate[0].here);
}

static void assert_donor_keeps_asking(void)
{
	pass(3 * DSERVER_LINGER_NS);
	assert_gate_closed();
	rig.sent_n = 0;
	pass(DSERVER_ASK_NS);
	assert_true(sent(WIRE_DS_QUERY));
}

static void test_donor_in_doubt_has_no_timeout(void **state)
{
	donate_until_in_doubt();
	assert_donor_keeps_asking();
}

static void test_restarted_donor_stays_in_doubt(void **state)
{
	donate_until_in_doubt();
	boot();
	assert_donor_keeps_asking();
}

/* --- copies and takeovers -------------------------------------------------------- */

static void test_copy_is_safe_after_reply(void **state)
{
	const struct dserver_kept last = { .keeper = PEER + 1 };
	struct dserver_conn c = conn(0);

	boot();
	rig.copied = -EINPROGRESS;
	assert_int_equal(dserver_copy(rig.d, &c, 1, bytes_str("record"), bytes_str("app"), &last),
			 0);
	pass(ENV_MS);
	assert_int_equal(rig.copied, -EINPROGRESS);
	SAY(PEER, copied, .vip = c.vip, .server = c.server, .client = c.client, .number = 1);
	assert_int_equal(rig.copied, 0);
}

static void test_takeover_waits_for_client(void **state)
{
	struct dserver_conn c = conn(0);
	struct wire_ds_copied answer;

	boot();
	assert_int_equal(copy_from(PEER, 1, &answer), 0);
	say_group(11, 1, 3, PEER + 1);
	pass(ENV_MS);
	SAY(0, claimed, .vip = c.vip, .server = c.server, .client = c.client);
	pass(100 * ENV_MS);
	assert_int_equal(rig.rescued, 0);
	rig.client_replied = true;
	pass(100 * ENV_MS);
	assert_int_equal(rig.rescued, 1);
}

/* Return: the version of the group afterwards. */
static uint64_t join(uint32_t from, const char *name, uint64_t incarnation)
{
	struct xos_addr v = vip(0);

	SAY(from, join, .vip = v, .name = bytes_str(name), .version = 1, .boot = incarnation,
	    .has_boot = true);
	return dserver_group(rig.d, &v)->version;
}

/* Agent 2 claims a connection of agent 1, member 2. Return: the positive errno of the reply. */
static uint32_t claim(uint64_t copy_version)
{
	struct dserver_conn c = conn(0);
	struct wire_ds_claimed reply;
	const struct message *m;

	rig.sent_n = 0;
	SAY(2, claim, .vip = c.vip, .server = c.server, .client = c.client, .owner = 2,
	    .version = copy_version);
	m = latest(WIRE_DS_CLAIMED, NULL);
	assert_non_null(m);
	assert_int_equal(wire_ds_claimed_decode(bytes_of(m->data, m->len), &reply), 0);
	return reply.error;
}

/* The contact node, with two members. Return: the version of the group. */
static uint64_t boot_contact_node(void)
{
	struct group_member owner = { .name = "n1", .name_len = 2, .addr = agent(1), .weight = 1 };
	struct group_member backup = { .name = "n2", .name_len = 2, .addr = agent(2), .weight = 1 };
	struct xos_addr v = vip(0);

	start(0, 1, NULL);
	assert_int_equal(dserver_member_set(rig.d, &v, &owner, GROUP_SET_ADDR), 0);
	assert_int_equal(dserver_member_set(rig.d, &v, &backup, GROUP_SET_ADDR), 0);
	join(1, "n1", 1);
	return join(2, "n2", 1);
}

static void test_contact_node_steers_before_reply(void **state)
{
	struct dserver_conn c = conn(0);

	boot_contact_node();
	SAY(2, repoint, .tx = move_id, .vip = c.vip, .server = c.server, .client = c.client,
	    .member = 3);
	assert_true(sent(WIRE_DS_REPOINTED));
	assert_int_equal(rig.steered_to, 3);
}

/* The connections of a member live on while only its agent is down. */
static void test_silent_agent_is_not_a_failed_host(void **state)
{
	boot_contact_node();
	for (uint64_t ns = 0; ns < 2 * DSERVER_FAIL_NS; ns += DSERVER_BEAT_NS) {
		pass(DSERVER_BEAT_NS);
		dserver_host_answers(rig.d, agent(1).ip);
		dserver_host_answers(rig.d, agent(2).ip);
	}
	assert_int_equal(dserver_stats(rig.d)->suspected, 2);
	assert_int_equal(dserver_stats(rig.d)->failed, 0);
}

/* While a member was suspected, the owner may have sent newer copies to another one. */
static void test_copy_from_before_suspicion_is_refused(void **state)
{
	uint64_t before = boot_contact_node(), after;

	pass_with_router(DSERVER_SUSPECT_NS + 2 * DSERVER_BEAT_NS);
	after = join(2, "n2", 1);
	for (uint64_t ns = 0; ns < DSERVER_FAIL_NS; ns += DSERVER_BEAT_NS) {
		pass(DSERVER_BEAT_NS);
		join(2, "n2", 1);
	}
	assert_int_equal(claim(before), ESTALE);
	assert_int_equal(claim(after), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_acceptor_queues_before_ready),
		TEST(test_thaw_waits_for_commit_record),
		TEST(test_no_abort_while_committing),
		TEST(test_finish_waits_for_contact_node),
		TEST(test_restart_restores_committed_socket),
		TEST(test_aborted_move_keeps_gate_closed),
		TEST(test_restarted_acceptor_keeps_gate_closed),
		TEST(test_donor_does_not_claim_what_has_left),
		TEST(test_gate_closes_before_dump),
		TEST(test_donor_diverts_after_finish),
		TEST(test_donor_in_doubt_has_no_timeout),
		TEST(test_restarted_donor_stays_in_doubt),
		TEST(test_copy_is_safe_after_reply),
		TEST(test_takeover_waits_for_client),
		TEST(test_contact_node_steers_before_reply),
		TEST(test_acceptor_outranks_copy_made_during_move),
		TEST(test_first_copy_after_move_voids_older_ones),
		TEST(test_silent_agent_is_not_a_failed_host),
		TEST(test_copy_from_before_suspicion_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
