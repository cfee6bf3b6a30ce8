// SPDX-License-Identifier: GPL-2.0-or-later
/* An upgrade whose file does not run is rolled back, unless that could change a reply. */
#include "vnode_rig.h"

static uint64_t switch_to(const char *file)
{
	assert_true(APPLY(vn_switch, .path = bytes_str(file), .has_path = true));
	return w.index;
}

/* Return: the index of a switch whose file is being loaded. */
static uint64_t begin_upgrade(bool leader)
{
	static const uint8_t secret[WIRE_VH_SECRET_LEN];

	begin(WIRE_VN_POLICY_ACTIVE);
	assert_true(APPLY(vn_secret, .secret = bytes_of(secret, sizeof(secret))));
	assert_true(APPLY(vn_revise, .revision = REVISION_STREAMS));
	vnode_role(w.v, leader);
	HOST_SAYS(vh_ready, .name = bytes_str("test"));
	switch_to("bad.so");
	HOST_SAYS(vh_chunk, .last = true);
	assert_int_equal(vnode_host_state(w.v), VNODE_HOST_STARTING);
	return w.index;
}

static void load_fails(void)
{
	HOST_SAYS(vh_failed, .text = bytes_str("cannot restore"));
	pass(ENV_SEC);
}

static void test_rolled_back(void **state)
{
	uint64_t change = begin_upgrade(true), waiting = own_request();

	load_fails();
	assert_int_equal(w.skip, change);
	assert_true(APPLY(vn_skip, .index = change, .checked = true));
	HOST_SAYS(vh_ready, .name = bytes_str("test"));
	assert_true(vnode_runs_file(w.v, bytes_str("test.so")));
	host_did(waiting, "a", 1);
	leader_did(waiting, "a", 1);
	assert_int_equal(w.answered, waiting);
	end();
}

/* An earlier leader ordered the request, and may have replied with the new file. */
static void test_acknowledged_not_cancelled(void **state)
{
	begin_upgrade(true);
	request();
	load_fails();
	assert_int_equal(w.skip, 0);
	end();
}

static void test_follower_skips_superseded_file(void **state)
{
	begin_upgrade(false);
	load_fails();
	assert_int_equal(w.rebuilds, 0);
	switch_to("test.so");
	pass(ENV_SEC);
	assert_int_equal(w.rebuilds, 1);
	end();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_rolled_back),
		cmocka_unit_test(test_acknowledged_not_cancelled),
		cmocka_unit_test(test_follower_skips_superseded_file),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
