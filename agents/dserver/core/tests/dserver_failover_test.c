// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Directed scenarios for the fast failure detector and for the rules that keep a copied connection
 * at one member (Documentation/design/dserver.rst). Agent 0 is the contact node.
 */
#include "dserver_rig.h"

#define SELF 1
#define PEER 2

/* --- owner and backup ------------------------------------------------------------ */

static int copy(uint64_t number)
{
	struct dserver_conn c = conn(0);

	rig.copied = -EINPROGRESS;
	return dserver_copy(rig.d, &c, number, bytes_str("record"), bytes_str(""), &rig.kept);
}

/* This member owns connection 0, and PEER has its copy. */
static void own_connection(void)
{
	start(SELF, 1, NULL);
	say_group(10, 1, 3, 0);
	assert_int_equal(copy(1), 0);
	SAY(PEER, copied, CONN(conn(0)), .number = 1);
	assert_int_equal(rig.copied, 0);
	rig.sent_n = 0;
}

static struct xos_id prepare_move(void)
{
	struct dserver_conn c = conn(0);
	struct xos_id tx;

	assert_int_equal(dserver_move(rig.d, &c, bytes_str("n2"), &tx), 0);
	SAY(PEER, ready, .tx = tx);
	return tx;
}

static void test_move_waits_until_copy_is_void(void **state)
{
	struct wire_ds_uncopy request;
	struct xos_id tx;
	uint32_t n;

	own_connection();
	tx = prepare_move();
	pass(ENV_SEC);
	assert_true(xos_id_is_zero(&rig.released));
	latest(WIRE_DS_UNCOPY, &n);
	assert_true(n > 1);
	LATEST(uncopy, WIRE_DS_UNCOPY, &request);
	SAY(PEER, copied, CONN(conn(0)), .number = request.number, .voided = true);
	pass(ENV_MS);
	assert_true(xos_id_eq(&rig.released, &tx));
	assert_int_equal(copy(2), -EBUSY);

	dserver_released(rig.d, &tx, -EBUSY, bytes_str(""), 0);
	assert_int_equal(rig.copied, -EAGAIN);
	assert_int_equal(copy(3), 0);
}

static void test_drain_does_not_count_a_busy_program(void **state)
{
	static const int errors[] = { -EAGAIN, -EIO };
	struct xos_addr v = vip(0);
	struct wire_ds_prepare prepare;

	start(SELF, 1, NULL);
	rig.conns = 1;
	say_group(10, 1, 3, 0);
	for (uint32_t i = 0; i < 2; i++) {
		pass(DSERVER_RETRY_NS);
		LATEST(prepare, WIRE_DS_PREPARE, &prepare);
		SAY(PEER, ready, .tx = prepare.tx);
		pass(ENV_MS);
		assert_true(xos_id_eq(&rig.released, &prepare.tx));
		dserver_released(rig.d, &prepare.tx, errors[i], bytes_str(""), 0);
		assert_int_equal(dserver_drain(rig.d, &v)->failed, i);
	}
}

static void test_backup_confirms_only_in_the_owners_epoch(void **state)
{
	struct wire_ds_copied reply;

	start(SELF, 1, NULL);
	say_group(10, 1, 3, 0);
	SAY(PEER, uncopy, CONN(conn(0)), .number = 7, .has_number = true);
	LATEST(copied, WIRE_DS_COPIED, &reply);
	assert_true(reply.voided && reply.number == 7);
	say_group(11, 1, 3, PEER + 1);
	rig.sent_n = 0;
	SAY(PEER, uncopy, CONN(conn(0)), .number = 8, .has_number = true);
	assert_null(latest(WIRE_DS_COPIED, NULL));
}

static void be_suspected(void)
{
	struct wire_ds_claim claim;

	own_connection();
	rig.back = true;
	say_group(11, 1, 3, SELF + 1);
	pass(ENV_MS);
	assert_int_equal(copy(2), 0);
	assert_null(latest(WIRE_DS_COPY, NULL));
	LATEST(claim, WIRE_DS_CLAIM, &claim);
	assert_true(claim.retain);
}

static void test_suspected_owner_asks_to_retain(void **state)
{
	be_suspected();
	SAY(0, claimed, CONN(conn(0)), .has_retained = true);
	assert_int_equal(rig.copied, -EAGAIN);
	assert_false(rig.gate[0].here);
	assert_int_equal(copy(3), 0);
	assert_non_null(latest(WIRE_DS_COPY, NULL));
}

static void test_retaining_survives_a_group_change(void **state)
{
	be_suspected();
	say_group(12, 1, SELF, 0);
	say_group(13, 1, 3, SELF + 1);
	rig.sent_n = 0;
	pass(ENV_SEC);
	assert_non_null(latest(WIRE_DS_CLAIM, NULL));
}

static void test_move_survives_a_group_change(void **state)
{
	struct wire_ds_uncopy request;
	struct xos_id tx;

	own_connection();
	tx = prepare_move();
	pass(ENV_MS);
	LATEST(uncopy, WIRE_DS_UNCOPY, &request);
	SAY(PEER, copied, CONN(conn(0)), .number = request.number, .voided = true);
	say_group(11, 1, 3, PEER + 1);
	pass(ENV_MS);
	assert_true(xos_id_eq(&rig.released, &tx));
}

static void test_move_ends_a_postponed_copy(void **state)
{
	struct wire_ds_uncopy request;

	own_connection();
	assert_int_equal(copy(2), 0);
	SAY(PEER, copied, CONN(conn(0)), .number = 2, .error = EAGAIN, .has_error = true);
	prepare_move();
	pass(ENV_MS);
	LATEST(uncopy, WIRE_DS_UNCOPY, &request);
	SAY(PEER, copied, CONN(conn(0)), .number = request.number, .voided = true);
	pass(ENV_MS);
	assert_int_equal(rig.copied, -EAGAIN);
}

static void test_leaving_ends_a_pending_copy(void **state)
{
	struct xos_addr v = vip(0);

	own_connection();
	assert_int_equal(copy(2), 0);
	assert_int_equal(dserver_vip_del(rig.d, &v), 0);
	assert_int_equal(rig.copied, -EAGAIN);
	assert_int_equal(copy(3), -ENOENT);
}

/* The acceptor was told a term that the retained connection has reached since. */
static void test_retaining_cancels_a_prepared_move(void **state)
{
	own_connection();
	prepare_move();
	rig.back = true;
	say_group(11, 1, 3, SELF + 1);
	pass(ENV_MS);
	SAY(0, claimed, CONN(conn(0)), .has_retained = true);
	assert_non_null(latest(WIRE_DS_ABORTED, NULL));
	assert_true(xos_id_is_zero(&rig.released));
}

static void test_backups_that_refused_are_tried_again(void **state)
{
	own_connection();
	assert_int_equal(copy(2), 0);
	SAY(PEER, copied, CONN(conn(0)), .number = 2, .error = ESRCH, .has_error = true);
	assert_int_equal(copy(3), -EHOSTDOWN);
	pass(DSERVER_ASK_NS);
	assert_int_equal(rig.copied, -EAGAIN);
	assert_int_equal(copy(4), 0);
}

static void test_connection_does_not_return_before_the_fence(void **state)
{
	be_suspected();
	SAY(PEER, prepare, .tx = { .b = { 1 } }, CONN(conn(0)));
	pass(ENV_MS);
	assert_non_null(latest(WIRE_DS_ABORT, NULL));
	assert_false(rig.gate[0].here);
}

static void test_restarted_owner_still_asks_to_retain(void **state)
{
	own_connection();
	start(SELF, 1, NULL);
	rig.back = true;
	say_group(11, 1, 3, SELF + 1);
	assert_int_equal(copy(2), 0);
	pass(ENV_MS);
	assert_null(latest(WIRE_DS_COPY, NULL));
	assert_non_null(latest(WIRE_DS_CLAIM, NULL));
}

static void test_owner_that_loses_is_fenced(void **state)
{
	be_suspected();
	SAY(0, claimed, CONN(conn(0)), .has_retained = true, .error = EALREADY, .has_error = true);
	assert_int_equal(rig.copied, -ESTALE);
	assert_int_equal(rig.gate[0].in, DSERVER_DROP);
}

static void test_dead_program_yields_to_backup(void **state)
{
	struct dserver_conn c = conn(0), uncopied = conn(1);
	struct wire_ds_join beat;

	own_connection();
	assert_false(dserver_abandon(rig.d, &uncopied));
	assert_true(dserver_abandon(rig.d, &c));
	assert_int_equal(rig.gate[0].in, DSERVER_DROP);
	pass(ENV_MS);
	LATEST(join, WIRE_DS_JOIN, &beat);
	assert_true(beat.has_abandoned);
	rig.back = true;
	say_group(11, 1, 3, SELF + 1);
	pass(DSERVER_LINGER_NS);
	LATEST(join, WIRE_DS_JOIN, &beat);
	assert_false(beat.has_abandoned);
	assert_false(rig.gate[0].here);
	assert_int_equal(rig.notified, 1);
}

static void keep_copy(void)
{
	struct wire_ds_copied reply;

	start(SELF, 1, NULL);
	say_group(10, 1, 3, 0);
	assert_int_equal(copy_from(PEER, 1, &reply), 0);
	assert_int_equal(dserver_copies(rig.d), 1);
}

static void test_refused_copy_voids_the_previous_one(void **state)
{
	struct wire_ds_copied reply;

	keep_copy();
	rig.no_program = true;
	assert_int_equal(copy_from(PEER, 1, &reply), ESRCH);
	assert_int_equal(dserver_copies(rig.d), 0);
}

/* Otherwise a failure of the donor would set a gate over the live connection. */
static void test_arrival_voids_the_local_copy(void **state)
{
	const struct xos_id tx = { .b = { 1 } };

	keep_copy();
	SAY(PEER, prepare, .tx = tx, CONN(conn(0)));
	pass(ENV_MS);
	SAY(PEER, state, .tx = tx, .record = bytes_str("record"));
	dserver_parked(rig.d, &tx, 0);
	pass(ENV_MS);
	say_group(11, 1, 3, PEER + 1);
	pass(ENV_MS);
	assert_int_equal(rig.gate[0].in, DSERVER_LOCAL);
}

/* The donor's agent has restarted, and learns the term from the backup while the move begins. */
static void test_donor_sends_the_term_learned_during_the_move(void **state)
{
	struct dserver_conn c = conn(0);
	struct wire_ds_uncopy request;
	struct wire_ds_state sent;
	struct xos_id tx;

	own_connection();
	assert_int_equal(dserver_move(rig.d, &c, bytes_str("n2"), &tx), 0);
	assert_int_equal(copy(2), 0);
	SAY(PEER, copied, CONN(c), .number = 2, .term = 7, .has_term = true);
	SAY(PEER, ready, .tx = tx);
	pass(ENV_MS);
	LATEST(uncopy, WIRE_DS_UNCOPY, &request);
	SAY(PEER, copied, CONN(c), .number = request.number, .voided = true);
	pass(ENV_MS);
	dserver_released(rig.d, &tx, 0, bytes_str(""), 0);
	LATEST(state, WIRE_DS_STATE, &sent);
	assert_int_equal(sent.term, 8);
}

/* The agent has restarted, and the connection moves before its next copy. */
static void test_donor_sends_the_term_of_the_program(void **state)
{
	struct wire_ds_state sent;
	struct xos_id tx;

	start(SELF, 1, NULL);
	say_group(10, 1, 3, 0);
	tx = prepare_move();
	pass(ENV_MS);
	dserver_released(rig.d, &tx, 0, bytes_str(""), 7);
	LATEST(state, WIRE_DS_STATE, &sent);
	assert_int_equal(sent.term, 8);
}

static void test_acceptor_takes_the_later_term(void **state)
{
	const struct xos_id tx = { .b = { 1 } };
	struct wire_ds_copy first;

	start(SELF, 1, NULL);
	say_group(10, 1, 3, 0);
	SAY(PEER, prepare, .tx = tx, CONN(conn(0)), .term = 1, .has_term = true);
	pass(ENV_MS);
	SAY(PEER, state, .tx = tx, .record = bytes_str("record"), .term = 8, .has_term = true);
	dserver_parked(rig.d, &tx, 0);
	pass(ENV_MS);
	assert_int_equal(copy(1), 0);
	LATEST(copy, WIRE_DS_COPY, &first);
	assert_int_equal(first.term, 8);
}

/* The program is slower than the end of the move, and its first attempt is too long for a copy. */
static void test_term_outlives_the_move(void **state)
{
	const struct xos_id tx = { .b = { 1 } };
	struct dserver_conn c = conn(0);
	struct wire_ds_copy first;

	start(SELF, 1, NULL);
	say_group(10, 1, 3, 0);
	SAY(PEER, prepare, .tx = tx, CONN(c), .term = 3, .has_term = true);
	pass(ENV_MS);
	SAY(PEER, state, .tx = tx, .record = bytes_str("record"));
	dserver_parked(rig.d, &tx, 0);
	pass(ENV_MS);
	SAY(0, repointed, .tx = tx);
	SAY(PEER, finished, .tx = tx);
	pass(ENV_SEC);
	assert_false(rig.gate[0].here);
	assert_int_equal(rig.go_term, 3);
	dserver_uncopy(rig.d, &c);
	assert_int_equal(copy(1), 0);
	LATEST(copy, WIRE_DS_COPY, &first);
	assert_int_equal(first.term, 3);
}

/* The owner of connection 0 fails, and this node offers its copy to the application. */
static void begin_rescue(void)
{
	struct dserver_conn c = conn(0);
	struct wire_ds_copied reply;

	start(SELF, 1, NULL);
	say_group(10, 1, 4, 0);
	assert_int_equal(copy_from(PEER, 1, &reply), 0);
	say_group(11, 1, 4, PEER + 1);
	pass(ENV_MS);
	rig.client_replied = true;
	SAY(0, claimed, CONN(c));
}

static void test_rescue_waits_for_a_slow_application(void **state)
{
	begin_rescue();
	pass(3 * DSERVER_PREPARE_NS);
	assert_int_equal(rig.go_term, 0);
	dserver_parked(rig.d, &rig.rescue_tx, 0);
	assert_int_not_equal(rig.go_term, 0);
}

/* The move is prepared while the failover's gate expires, and is then cancelled. */
static void test_cancelled_move_leaves_no_failover_gate(void **state)
{
	struct dserver_conn c = conn(0);
	struct xos_id tx;

	begin_rescue();
	dserver_parked(rig.d, &rig.rescue_tx, 0);
	assert_int_equal(dserver_move(rig.d, &c, bytes_str("n3"), &tx), 0);
	pass(2 * DSERVER_PREPARE_NS);
	assert_false(rig.gate[0].here);
}

static void test_backup_fences_nobody_before_its_claim_is_granted(void **state)
{
	struct wire_ds_copied reply;

	keep_copy();
	rig.back = true;
	say_group(11, 1, 3, PEER + 1);
	pass(ENV_MS);
	assert_int_equal(copy_from(PEER, 1, &reply), EAGAIN);
	SAY(0, claimed, CONN(conn(0)));
	assert_int_equal(copy_from(PEER, 1, &reply), ESTALE);
}

static void test_lost_input_is_given_up_soon(void **state)
{
	keep_copy();
	rig.back = true;
	say_group(11, 1, 3, PEER + 1);
	pass(ENV_MS);
	rig.client_replied = true;
	rig.client_ahead = 100;
	SAY(0, claimed, CONN(conn(0)));
	pass(DSERVER_PROBES * DSERVER_PROBE_NS + 200 * ENV_MS);
	assert_int_equal(rig.rescued, 0);
	pass(500 * ENV_MS);
	assert_int_equal(rig.rescued, 1);
}

/* --- contact node ---------------------------------------------------------------- */

static const struct group_member *member(uint32_t index)
{
	struct xos_addr v = vip(0), addr = agent(index);

	return group_find_addr(dserver_group(rig.d, &v), &addr);
}

static void beat(uint32_t from)
{
	SAY(from, join, .vip = vip(0), .name = group_member_name(member(from)), .version = 1,
	    .boot = 1, .has_boot = true, .copies = 1, .has_copies = true);
}

/* Bit i of @hosts: the host of agent i answers. */
static void pass_probes(uint32_t probes, uint32_t hosts)
{
	while (probes--) {
		pass(DSERVER_PROBE_NS);
		for (uint32_t i = 1; i <= 2; i++) {
			if (hosts & 1U << i)
				dserver_host_answers(rig.d, agent(i).ip);
		}
	}
}

/* Agent 1 owns connections, and agent 2 is their backup. */
static void boot_contact_node(void)
{
	struct xos_addr v = vip(0);

	rig.probe_ns = DSERVER_PROBE_NS;
	start(0, 1, NULL);
	for (uint32_t i = 1; i <= 2; i++) {
		struct group_member m = { .name = { 'n', (uint8_t)('0' + i) },
					  .name_len = 2,
					  .addr = agent(i),
					  .weight = 1 };

		assert_int_equal(dserver_member_set(rig.d, &v, &m, GROUP_SET_ADDR), 0);
		beat(i);
	}
}

static void suspect_owner(void)
{
	boot_contact_node();
	pass_probes(2, 1U << 1 | 1U << 2);
	pass_probes(DSERVER_PROBES, 1U << 2);
	assert_int_equal(member(1)->epoch, 0);
	pass_probes(1, 1U << 2);
	assert_int_equal(member(1)->epoch, 1);
}

/* Return: the positive errno of the reply. */
static uint32_t claim(uint32_t from, uint32_t index)
{
	struct wire_ds_claimed reply;

	rig.sent_n = 0;
	SAY(from, claim, CONN(conn(index)), .owner = 2, .retain = from == 1,
	    .version = from == 1 ? 0 : member(from)->since);
	LATEST(claimed, WIRE_DS_CLAIMED, &reply);
	return reply.error;
}

static void test_fast_detector_keeps_the_member(void **state)
{
	struct xos_addr v = vip(0);

	suspect_owner();
	pass_probes(4 * DSERVER_PROBES, 1U << 2);
	assert_int_equal(member(1)->epoch, 1);
	assert_int_equal(group_given(dserver_group(rig.d, &v), member(1)),
			 WIRE_DS_MEMBER_STATE_DRAINING);
	assert_int_equal(dserver_stats(rig.d)->failed, 0);
}

/* The round trip rises to 200 ms, and the first probe after that is lost. */
static void test_fast_detector_tolerates_distance(void **state)
{
	boot_contact_node();
	pass_probes(2, 1U << 1 | 1U << 2);
	pass_probes(200 * ENV_MS / DSERVER_PROBE_NS + 1, 1U << 2);
	pass_probes(2 * DSERVER_PROBES, 1U << 1 | 1U << 2);
	assert_int_equal(dserver_stats(rig.d)->failovers, 0);
}

static void test_fast_detector_needs_a_working_probe(void **state)
{
	boot_contact_node();
	pass_probes(3 * DSERVER_PROBES, 1U << 2);
	assert_int_equal(dserver_stats(rig.d)->failovers, 0);
}

static void test_isolated_contact_node_starts_no_failover(void **state)
{
	boot_contact_node();
	pass_probes(2, 1U << 1 | 1U << 2);
	pass_probes(3 * DSERVER_PROBES, 0);
	assert_int_equal(dserver_stats(rig.d)->failovers, 0);
}

static void test_connection_is_granted_once(void **state)
{
	suspect_owner();
	assert_int_equal(claim(2, 0), 0);
	assert_int_equal(claim(1, 0), EALREADY);
	assert_int_equal(claim(1, 1), 0);
	assert_int_equal(claim(2, 1), EALREADY);
}

static void test_failed_owner_retains_nothing(void **state)
{
	suspect_owner();
	pass_probes(DSERVER_FAIL_NS / DSERVER_PROBE_NS + 10, 1U << 2);
	beat(1);
	assert_int_equal(claim(1, 0), ESTALE);
}

/* The owner has turned to another backup. */
static void test_draining_backup_is_refused(void **state)
{
	struct group_member m = { .name = "n2",
				  .name_len = 2,
				  .state = WIRE_DS_MEMBER_STATE_DRAINING };
	struct xos_addr v = vip(0);

	suspect_owner();
	assert_int_equal(dserver_member_set(rig.d, &v, &m, GROUP_SET_STATE), 0);
	assert_int_equal(claim(2, 0), ESTALE);
}

static void report(uint32_t from, uint32_t n)
{
	struct wire_ds_client c[4];

	for (uint32_t i = 0; i < n; i++)
		c[i] = (struct wire_ds_client){ .client = conn(i).client,
						.server = conn(i).server };
	SAY(from, conns, .vip = vip(0), .first = true, .clients = { .v = c, .n = n });
}

static void test_clients_of_failed_member_are_notified(void **state)
{
	boot_contact_node();
	report(1, 4);
	report(2, 3);
	report(1, 2);
	pass_probes(DSERVER_FAIL_NS / DSERVER_PROBE_NS, 1U << 2);
	assert_int_equal(rig.notified, 0);
	pass_probes(2 * DSERVER_FAIL_NS / DSERVER_PROBE_NS, 1U << 2);
	assert_int_equal(rig.notified, 2 * 3);
}

/* A pause of the agent is excused once. With one excuse per vip it would hide real silence. */
static void test_pause_is_excused_once_for_all_vips(void **state)
{
	struct group_member m = { .name = "n1", .name_len = 2, .addr = agent(1), .weight = 1 };
	struct xos_addr v = vip(0);

	start(0, 3, NULL);
	assert_int_equal(dserver_member_set(rig.d, &v, &m, GROUP_SET_ADDR), 0);
	dserver_host_answers(rig.d, NULL);
	pass(DSERVER_SUSPECT_NS - DSERVER_BEAT_NS);
	oversleep(10 * ENV_SEC);
	pass(DSERVER_BEAT_NS);
	assert_int_equal(dserver_stats(rig.d)->isolated, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_move_waits_until_copy_is_void),
		TEST(test_drain_does_not_count_a_busy_program),
		TEST(test_backup_confirms_only_in_the_owners_epoch),
		TEST(test_suspected_owner_asks_to_retain),
		TEST(test_retaining_survives_a_group_change),
		TEST(test_move_survives_a_group_change),
		TEST(test_move_ends_a_postponed_copy),
		TEST(test_leaving_ends_a_pending_copy),
		TEST(test_retaining_cancels_a_prepared_move),
		TEST(test_backups_that_refused_are_tried_again),
		TEST(test_connection_does_not_return_before_the_fence),
		TEST(test_restarted_owner_still_asks_to_retain),
		TEST(test_owner_that_loses_is_fenced),
		TEST(test_dead_program_yields_to_backup),
		TEST(test_refused_copy_voids_the_previous_one),
		TEST(test_arrival_voids_the_local_copy),
		TEST(test_term_outlives_the_move),
		TEST(test_donor_sends_the_term_learned_during_the_move),
		TEST(test_donor_sends_the_term_of_the_program),
		TEST(test_acceptor_takes_the_later_term),
		TEST(test_rescue_waits_for_a_slow_application),
		TEST(test_cancelled_move_leaves_no_failover_gate),
		TEST(test_backup_fences_nobody_before_its_claim_is_granted),
		TEST(test_lost_input_is_given_up_soon),
		TEST(test_fast_detector_keeps_the_member),
		TEST(test_fast_detector_tolerates_distance),
		TEST(test_fast_detector_needs_a_working_probe),
		TEST(test_isolated_contact_node_starts_no_failover),
		TEST(test_connection_is_granted_once),
		TEST(test_failed_owner_retains_nothing),
		TEST(test_draining_backup_is_refused),
		TEST(test_clients_of_failed_member_are_notified),
		TEST(test_pause_is_excused_once_for_all_vips),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
