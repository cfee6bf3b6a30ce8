// SPDX-License-Identifier: GPL-2.0-or-later
/* Replicas compare their whole state (audit.c), and long arguments come in pieces (piece.c). */
#include "vnode_rig.h"

static void ready(void)
{
	static const struct wire_vh_operation get = { .name = { (const uint8_t *)"get", 3 },
						      .read_only = true };

	HOST_SAYS(vh_ready, .name = bytes_str("test"), .operations = { .v = &get, .n = 1 });
}

static void begin_as(bool leader)
{
	static const uint8_t secret[WIRE_VH_SECRET_LEN];

	begin(WIRE_VN_POLICY_ACTIVE);
	assert_true(APPLY(vn_secret, .secret = bytes_of(secret, sizeof(secret))));
	vnode_role(w.v, leader);
	ready();
}

static uint64_t audit(void)
{
	assert_true(APPLY(vn_audit, .unused = 0));
	return w.index;
}

static void hashes(uint64_t index, uint64_t mine, uint64_t theirs)
{
	HOST_SAYS(vh_state, .index = index, .hash = mine, .has_hash = true, .canonical = true);
	assert_true(APPLY(vn_state, .index = index, .hash = theirs, .has_hash = true));
	pass(100 * ENV_MS);
}

static void rebuilt(void)
{
	vnode_forget(w.v);
	vnode_restored(w.v, w.index);
	ready();
}

static void test_difference_is_repaired(void **state)
{
	begin_as(false);
	hashes(audit(), 1, 1);
	assert_int_equal(vnode_stats(w.v)->states_compared, 1);
	assert_int_equal(w.rebuilds, 0);
	hashes(audit(), 1, 2);
	assert_int_equal(w.rebuilds, 1);
	assert_int_equal(vnode_stats(w.v)->diverged, 1);
	rebuilt();
	assert_true(vnode_reads(w.v, bytes_str("get"), false));
	end();
}

static void test_repeated_difference_forwards_reads(void **state)
{
	begin_as(false);
	hashes(audit(), 1, 2);
	rebuilt();
	hashes(audit(), 3, 4);
	assert_int_equal(w.rebuilds, 1);
	assert_false(vnode_reads(w.v, bytes_str("get"), false));
	pass(ENV_SEC);
	assert_int_equal(w.rebuilds, 2);
	rebuilt();
	assert_false(vnode_reads(w.v, bytes_str("get"), false));
	hashes(audit(), 5, 5);
	assert_true(vnode_reads(w.v, bytes_str("get"), false));
	end();
}

static void test_skip_voids_comparison(void **state)
{
	uint64_t bad, index;

	begin_as(false);
	bad = request();
	host_did(bad, "a", 1);
	index = audit();
	HOST_SAYS(vh_state, .index = index, .hash = 1, .has_hash = true);
	assert_true(APPLY(vn_skip, .index = bad));
	hashes(index, 1, 2);
	assert_int_equal(vnode_stats(w.v)->states_differed, 0);
	end();
}

static void test_later_requests_wait(void **state)
{
	uint64_t first, index;

	begin_as(false);
	first = request();
	index = audit();
	request();
	assert_int_equal(w.requests, 1);
	host_did(first, "a", 1);
	assert_int_equal(w.requests, 2);
	leader_did(first, "a", 1);
	hashes(index, 1, 1);
	assert_int_equal(vnode_stats(w.v)->states_compared, 1);
	end();
}

/* The running request may be waiting for the next one. */
static void test_audit_does_not_block(void **state)
{
	struct wire_vn_state told;

	begin_as(true);
	own_request();
	w.mine = true;
	audit();
	own_request();
	assert_int_equal(w.requests, 1);
	pass(60 * ENV_MS);
	assert_int_equal(w.requests, 2);
	pass(40 * ENV_MS);
	assert_int_equal(wire_vn_state_decode(bytes_of(w.proposal, w.proposed), &told), 0);
	assert_false(told.has_hash);
	end();
}

/* After a restart the log has a request and two audits, of which only the first has a hash. */
static uint64_t replay_as(bool leader)
{
	uint64_t first, index;

	begin(WIRE_VN_POLICY_ACTIVE);
	vnode_role(w.v, leader);
	first = request();
	leader_did(first, "a", 1);
	index = audit();
	assert_true(APPLY(vn_state, .index = index, .hash = 1, .has_hash = true));
	audit();
	request();
	ready();
	assert_int_equal(w.requests, 1);
	host_did(first, "a", 1);
	return index;
}

static void host_hashed(uint64_t index, uint64_t hash)
{
	HOST_SAYS(vh_state, .index = index, .hash = hash, .has_hash = true, .canonical = true);
}

static void test_replay_with_other_state_stops(void **state)
{
	for (int leader = 0; leader < 2; leader++) {
		host_hashed(replay_as(leader), 2);
		pass(60 * ENV_SEC);
		assert_int_equal(vnode_host_state(w.v), VNODE_HOST_BROKEN);
		assert_non_null(strstr(vnode_failure(w.v), "'xosctl vnode resume test'"));
		end();
	}
}

static void test_unverified_state_is_not_used(void **state)
{
	uint64_t index = replay_as(true);

	host_did(w.index, "b", 1);
	leader_did(w.index, "b", 1);
	vnode_snapshot_wanted(w.v);
	assert_false(vnode_reads(w.v, bytes_str("get"), false));
	assert_int_equal(w.snapshots, 0);
	host_hashed(index, 1);
	assert_true(vnode_reads(w.v, bytes_str("get"), false));
	assert_int_equal(w.snapshots, 1);
	end();
}

static void test_wrong_state_does_not_lead(void **state)
{
	begin_as(false);
	host_hashed(audit(), 1);
	assert_true(APPLY(vn_state, .index = w.index, .hash = 2, .has_hash = true));
	vnode_role(w.v, true);
	assert_true(vnode_diverged(w.v));
	end();
}

static void test_resume_covers_only_earlier_entries(void **state)
{
	uint64_t index;

	begin_as(true);
	index = request();
	leader_did(index, "old", 1);
	host_did(index, "new", 1);
	assert_true(vnode_diverged(w.v));
	assert_true(APPLY(vn_resume, .unused = 0));
	pass(250 * ENV_MS);
	ready();
	host_did(index, "new", 1);
	assert_int_equal(w.snapshots, 1);
	HOST_SAYS(vh_chunk, .last = true);
	index = request();
	leader_did(index, "old", 1);
	host_did(index, "new", 1);
	pass(60 * ENV_SEC);
	assert_true(vnode_diverged(w.v));
	end();
}

static void test_new_wait_in_replay_stops(void **state)
{
	for (int variant = 0; variant < 4; variant++) {
		uint64_t index;

		begin(WIRE_VN_POLICY_ACTIVE);
		vnode_role(w.v, variant & 1);
		index = request();
		leader_did(index, "a", 1);
		if (variant & 2) {
			audit();
			assert_true(APPLY(vn_state, .index = w.index, .hash = 1, .has_hash = true));
		}
		ready();
		/* A host that is only slow has not diverged. */
		pass(10 * ENV_SEC);
		assert_false(vnode_diverged(w.v));
		w.idle = true;
		pass(3 * ENV_SEC);
		assert_int_equal(vnode_host_state(w.v), VNODE_HOST_BROKEN);
		assert_non_null(strstr(vnode_failure(w.v), "'xosctl vnode resume test'"));
		assert_true(APPLY(vn_resume, .unused = 0));
		pass(250 * ENV_MS);
		ready();
		pass(10 * ENV_SEC);
		host_did(index, "a", 2);
		assert_int_equal(w.answered, index);
		end();
	}
}

static void test_decisions_may_follow_the_audit(void **state)
{
	begin(WIRE_VN_POLICY_SEMI_ACTIVE);
	leader_did(request(), "a", 1);
	audit();
	assert_true(APPLY(vn_state, .index = w.index, .hash = 1, .has_hash = true));
	request();
	ready();
	assert_int_equal(w.requests, 1);
	w.idle = true;
	pass(10 * ENV_SEC);
	assert_int_equal(w.requests, 2);
	assert_false(vnode_diverged(w.v));
	end();
}

static void test_first_execution_may_wait(void **state)
{
	begin_as(false);
	request();
	audit();
	w.idle = true;
	pass(60 * ENV_SEC);
	assert_false(vnode_diverged(w.v));
	end();
}

static void test_varying_replies_leave_the_digest(void **state)
{
	begin(WIRE_VN_POLICY_ACTIVE);
	HOST_SAYS(vh_ready, .name = bytes_str("test"), .replies_vary = true);
	for (uint64_t digest = 1; digest <= 2; digest++) {
		uint64_t index = request();

		leader_did(index, "old", 1);
		host_did(index, "new", digest);
		assert_int_equal(vnode_diverged(w.v), digest != 1);
	}
	end();
}

static void piece(uint64_t upload, uint32_t offset)
{
	static const uint8_t data[1000];

	assert_true(APPLY(vn_piece, .upload = upload, .offset = offset,
			  .data = bytes_of(data, sizeof(data))));
}

/* Return: the number of pieces that the host gets with the request. */
static size_t claim(uint64_t upload)
{
	w.taken = 0;
	assert_true(APPLY(vn_request, .operation = bytes_str("put"), .upload = upload,
			  .has_upload = true));
	return w.taken / 1000;
}

static void test_upload_outlives_snapshot(void **state)
{
	begin_as(false);
	piece(7, 0);
	piece(8, 0);
	piece(7, 1000);
	piece(8, 1000);
	vnode_snapshot_wanted(w.v);
	HOST_SAYS(vh_chunk, .last = true);
	assert_int_equal(vnode_stats(w.v)->snapshots, 1);
	piece(8, 2000);
	assert_int_equal(claim(7), 0);
	assert_int_equal(claim(8), 3);
	assert_int_equal(claim(8), 0);
	end();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_difference_is_repaired),
		cmocka_unit_test(test_repeated_difference_forwards_reads),
		cmocka_unit_test(test_skip_voids_comparison),
		cmocka_unit_test(test_later_requests_wait),
		cmocka_unit_test(test_audit_does_not_block),
		cmocka_unit_test(test_replay_with_other_state_stops),
		cmocka_unit_test(test_unverified_state_is_not_used),
		cmocka_unit_test(test_wrong_state_does_not_lead),
		cmocka_unit_test(test_resume_covers_only_earlier_entries),
		cmocka_unit_test(test_new_wait_in_replay_stops),
		cmocka_unit_test(test_decisions_may_follow_the_audit),
		cmocka_unit_test(test_first_execution_may_wait),
		cmocka_unit_test(test_varying_replies_leave_the_digest),
		cmocka_unit_test(test_upload_outlives_snapshot),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
