// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Directed scenarios for exclusive connections (Documentation/design/dserver.rst). Agent 0 is the
 * contact node; a new rig.contact_boot stands for its restart.
 */
#include "dserver_rig.h"

#define SELF 1
#define PEER 2

#define RECORD	  "record"
#define NO_RECORD ""

static uint64_t number;

static int copy_once(const char *record)
{
	struct dserver_kept last = rig.kept;
	struct dserver_conn c = conn(0);
	int err;

	last.exclusive = true;
	rig.copied = -EINPROGRESS;
	err = dserver_copy(rig.d, &c, ++number, bytes_str(record), bytes_str(""), &last);
	pass(ENV_MS);
	return err ? err : rig.copied;
}

/* As a program does. Return: the result, or -EINPROGRESS while the program has to wait. */
static int copy(const char *record)
{
	int err = -EAGAIN;

	for (int i = 0; i < 4 && err == -EAGAIN; i++)
		err = copy_once(record);
	return err;
}

static void boot(uint64_t version)
{
	struct wire_ds_join join;

	rig.exclusive = true;
	start(SELF, 1, NULL);
	LATEST(join, WIRE_DS_JOIN, &join);
	rig.boot = join.boot;
	rig.contact_boot = 1;
	if (version)
		say_group(version, 1, 3, 0);
}

static void copy_to_peer(void)
{
	assert_int_equal(copy(RECORD), -EINPROGRESS);
	SAY(PEER, copied, CONN(conn(0)), .number = number);
	assert_int_equal(rig.copied, 0);
	rig.sent_n = 0;
}

static void peer_confirms(void)
{
	struct wire_ds_uncopy request;

	LATEST(uncopy, WIRE_DS_UNCOPY, &request);
	SAY(PEER, copied, CONN(conn(0)), .number = request.number, .voided = true);
	pass(ENV_MS);
}

static void assert_waits_for_peer(void)
{
	assert_int_equal(copy(NO_RECORD), -EINPROGRESS);
	pass(10 * ENV_SEC);
	assert_int_equal(rig.copied, -EINPROGRESS);
	peer_confirms();
	assert_int_equal(rig.copied, -EAGAIN);
	assert_int_equal(rig.kept.keeper, 0);
}

/* --- the owner ------------------------------------------------------------------- */

static void test_long_output_waits_for_revocation(void **state)
{
	boot(10);
	copy_to_peer();
	assert_waits_for_peer();
	assert_int_equal(copy(NO_RECORD), -ENOSPC);
	copy_to_peer();
}

static void test_program_records_backup_first(void **state)
{
	boot(10);
	assert_int_equal(copy_once(RECORD), -EAGAIN);
	assert_int_equal(rig.kept.keeper, PEER + 1);
	assert_null(latest(WIRE_DS_COPY, NULL));
}

/* The agent dies before the backup has replied to the first copy. */
static void test_restarted_owner_revokes(void **state)
{
	boot(10);
	assert_int_equal(copy(RECORD), -EINPROGRESS);
	boot(11);
	assert_waits_for_peer();
}

static void test_failed_backup_is_ruled_out(void **state)
{
	boot(10);
	copy_to_peer();
	say_group(11, 1, 3, PEER + 1);
	assert_int_equal(copy(RECORD), -EHOSTDOWN);
	assert_int_equal(rig.kept.keeper, 0);
}

static void test_later_contact_node_rules_nothing_out(void **state)
{
	boot(10);
	copy_to_peer();
	rig.contact_boot++;
	say_group(11, 1, 3, PEER + 1);
	assert_waits_for_peer();
}

static void test_backup_without_group_proves_nothing(void **state)
{
	boot(10);
	copy_to_peer();
	assert_int_equal(copy(RECORD), -EINPROGRESS);
	SAY(PEER, copied, CONN(conn(0)), .number = number, .error = ENOENT, .has_error = true);
	assert_waits_for_peer();
}

/* --- the backup ------------------------------------------------------------------ */

static bool confirms(uint64_t authority)
{
	rig.sent_n = 0;
	SAY(PEER, uncopy, CONN(conn(1)), .has_number = true, .authority = authority,
	    .has_authority = true);
	return latest(WIRE_DS_COPIED, NULL);
}

static void test_backup_confirms_only_what_it_knows(void **state)
{
	uint64_t authority;

	boot(10);
	copy_to_peer();
	authority = rig.kept.authority;
	assert_true(confirms(authority));
	boot(0);
	assert_false(confirms(authority));
	say_group(11, 1, 3, 0);
	assert_true(confirms(authority));

	SAY(PEER, copy, CONN(conn(1)), .version = 11, .record = bytes_str(RECORD),
	    .authority = authority, .has_authority = true);
	rig.contact_boot++;
	say_group(12, 1, 3, 0);
	/* The unused copy is the proof; without it there is none. */
	assert_true(confirms(authority));
	assert_false(confirms(authority));
}

static uint32_t copies_after(uint64_t sender_boot, uint64_t sequence)
{
	SAY(PEER, copy, CONN(conn(1)), .version = 10, .record = bytes_str(RECORD),
	    .boot = sender_boot, .has_boot = true, .sequence = sequence, .has_sequence = true);
	return dserver_copies(rig.d);
}

static void test_delayed_copy_is_refused(void **state)
{
	boot(10);
	SAY(PEER, uncopy, CONN(conn(1)), .has_number = true, .boot = rig.boot, .has_boot = true,
	    .sequence = 2, .has_sequence = true);
	assert_int_equal(copies_after(rig.boot, 1), 0);
	assert_int_equal(copies_after(rig.boot - 1, 9), 0);
	assert_int_equal(copies_after(rig.boot, 3), 1);
}

/* --- the contact node ------------------------------------------------------------ */

static const struct group *group(void)
{
	struct xos_addr v = vip(0);

	return dserver_group(rig.d, &v);
}

static void set_weight(uint32_t index, uint32_t weight)
{
	struct group_member m = { .name = { 'n', (uint8_t)('0' + index) },
				  .name_len = 2,
				  .addr = agent(index),
				  .weight = weight };

	assert_int_equal(
		dserver_member_set(rig.d, &group()->vip, &m, GROUP_SET_ADDR | GROUP_SET_WEIGHT), 0);
}

static void standby_has(uint64_t version, bool stored)
{
	SAY(1, join, .vip = vip(0), .name = bytes_str("n1"), .version = version, .standby = true,
	    .stored = stored);
}

static void boot_contact_node(const struct xos_addr *standby)
{
	start(0, 1, standby);
	if (standby)
		standby_has(0, true);
	set_weight(1, 0);
	set_weight(PEER, 1);
	copy_to_peer();
}

static void test_contact_node_waits_for_standby(void **state)
{
	struct xos_addr standby = agent(1);

	boot_contact_node(&standby);
	set_weight(PEER, 0);
	standby_has(group()->version, false);
	assert_int_equal(copy(RECORD), -EINPROGRESS);
	pass(DSERVER_BEAT_NS);
	assert_int_equal(rig.copied, -EINPROGRESS);
	standby_has(group()->version, true);
	pass(DSERVER_BEAT_NS);
	assert_int_equal(copy(RECORD), -EHOSTDOWN);
}

static uint32_t claim(void)
{
	struct wire_ds_claimed reply;

	SAY(PEER, claim, CONN(conn(1)), .owner = 2, .version = rig.kept.version,
	    .authority = rig.kept.authority, .has_authority = true);
	LATEST(claimed, WIRE_DS_CLAIMED, &reply);
	return reply.error;
}

static void test_later_contact_node_grants_nothing(void **state)
{
	boot_contact_node(NULL);
	SAY(1, join, .vip = vip(0), .name = bytes_str("n1"), .has_abandoned = true);
	pass(ENV_MS);
	assert_int_equal(claim(), 0);
	start(0, 1, NULL);
	assert_int_equal(claim(), ESTALE);
}

/* --- moves ----------------------------------------------------------------------- */

static void test_stored_state_is_not_used_again(void **state)
{
	const struct xos_id tx = { .b = { 1 } };
	struct dserver_conn c = conn(0);

	boot(10);
	SAY(PEER, prepare, .tx = tx, CONN(c));
	pass(ENV_MS);
	SAY(PEER, state, .tx = tx, .record = bytes_str(RECORD));
	dserver_parked(rig.d, &tx, 0);
	store_mem_sync(rig.disk, 1);
	assert_int_equal(rig.resumed, 1);
	/* The power fails before the record "live" is durable. */
	assert_true(store_mem_pending(rig.disk));
	store_mem_crash(rig.disk, 0);
	boot(11);
	dserver_service_up(rig.d, &c.server);
	dserver_parked(rig.d, &tx, 0);
	assert_int_equal(rig.resumed, 1);
	assert_int_equal(rig.gate[0].in, DSERVER_LOCAL);
}

static void move_and_abort(uint32_t error)
{
	struct dserver_conn c = conn(0);
	struct xos_id tx;

	copy_to_peer();
	assert_int_equal(dserver_move(rig.d, &c, bytes_str("n2"), &tx), 0);
	SAY(PEER, ready, .tx = tx);
	pass(ENV_MS);
	assert_false(xos_id_eq(&rig.released, &tx));
	peer_confirms();
	assert_true(xos_id_eq(&rig.released, &tx));
	dserver_uncopy(rig.d, &c);
	rig.kept.keeper = 0;
	dserver_released(rig.d, &tx, 0, bytes_str(""), 0);
	SAY(PEER, abort, .tx = tx, .error = error, .has_error = true);
	pass(ENV_MS);
}

static void test_unknown_move_ends_connection(void **state)
{
	boot(10);
	move_and_abort(ECANCELED);
	assert_int_equal(rig.resumed, 1);
	move_and_abort(ENOENT);
	assert_int_equal(rig.resumed, 1);
	assert_false(rig.gate[0].here);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_long_output_waits_for_revocation),
		TEST(test_program_records_backup_first),
		TEST(test_restarted_owner_revokes),
		TEST(test_failed_backup_is_ruled_out),
		TEST(test_later_contact_node_rules_nothing_out),
		TEST(test_backup_without_group_proves_nothing),
		TEST(test_backup_confirms_only_what_it_knows),
		TEST(test_delayed_copy_is_refused),
		TEST(test_contact_node_waits_for_standby),
		TEST(test_later_contact_node_grants_nothing),
		TEST(test_stored_state_is_not_used_again),
		TEST(test_unknown_move_ends_connection),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
