// SPDX-License-Identifier: GPL-2.0-or-later
/* The revision, the entropy and the time that the container gives its host. */
#include "vnode_rig.h"

#include <vnode/container/vnode_impl.h>

#define GROUP_NS (1000 * ENV_SEC)

/* The latest message of each kind to the host, and the head of the latest snapshot. */
static struct sent {
	struct wire_vh_revise revise;
	struct wire_vh_begin begin;
	struct wire_vh_request request;
	/* One letter for each request, empty request and switch. */
	char order[16];
	uint8_t spec[1024];
	size_t spec_len;
} sent;

static void record_send(void *ctx, struct bytes msg)
{
	struct wire_header h;

	assert_int_equal(wire_header_decode(msg, &h), 0);
	if (h.type == WIRE_VH_REQUEST || h.type == WIRE_VH_NOOP || h.type == WIRE_VH_SCHEDULE)
		sent.order[strlen(sent.order) % (sizeof(sent.order) - 1)] =
			h.type == WIRE_VH_REQUEST ? 'r' :
			h.type == WIRE_VH_NOOP	  ? 'e' :
						    's';
	if (h.type == WIRE_VH_REVISE)
		assert_int_equal(wire_vh_revise_body_decode(&h, &sent.revise), 0);
	if (h.type == WIRE_VH_BEGIN)
		assert_int_equal(wire_vh_begin_body_decode(&h, &sent.begin), 0);
	if (h.type == WIRE_VH_REQUEST)
		assert_int_equal(wire_vh_request_body_decode(&h, &sent.request), 0);
}

static void record_image(void *ctx, struct bytes msg)
{
	if (sent.spec_len)
		return;
	assert_true(msg.len <= sizeof(sent.spec));
	memcpy(sent.spec, msg.data, msg.len);
	sent.spec_len = msg.len;
}

static struct bytes recorded_image(void *ctx, uint64_t *pos)
{
	return bytes_of(sent.spec, (*pos)++ ? 0 : sent.spec_len);
}

static uint64_t group_time(void *ctx)
{
	return GROUP_NS;
}

/* A group that has just moved from revision 1 to revision 3. */
static void begin_revised(uint32_t policy)
{
	static const uint8_t secret[WIRE_VH_SECRET_LEN];
	static struct vnode_ops recording;

	begin(policy);
	sent = (struct sent){ .spec_len = 0 };
	recording = ops;
	recording.host_send = record_send;
	recording.image_write = record_image;
	recording.image_read = recording.carry_read = recorded_image;
	recording.carry_begin = op_nothing;
	recording.carry_write = op_take;
	recording.time = group_time;
	w.v->ops = &recording;
	HOST_SAYS(vh_ready, .name = bytes_str("test"));
	assert_true(APPLY(vn_secret, .secret = bytes_of(secret, sizeof(secret))));
	assert_true(APPLY(vn_revise, .revision = REVISION_STREAMS));
}

static void switch_to_fresh(uint32_t policy)
{
	assert_true(
		APPLY(vn_switch, .policy = policy, .fresh_entropy = 1, .has_fresh_entropy = true));
}

static void test_revision_survives_snapshot(void **state)
{
	uint64_t since, index;

	begin_revised(WIRE_VN_POLICY_ACTIVE);
	since = w.index;
	/* A leader repeats its proposal until it has applied one. */
	assert_true(APPLY(vn_revise, .revision = REVISION_STREAMS));
	index = request();
	assert_int_equal(sent.revise.since, since);
	host_did(index, "done", 1);
	leader_did(index, "done", 1);
	vnode_snapshot_wanted(w.v);
	HOST_SAYS(vh_chunk, .last = true);
	vnode_forget(w.v);
	sent.revise.since = 0;
	vnode_restored(w.v, w.index);
	assert_int_equal(sent.revise.since, since);
	assert_false(sent.revise.has_revision4_since);
	end();
}

static void test_each_revision_keeps_its_index(void **state)
{
	uint64_t third, fourth, index;

	begin_revised(WIRE_VN_POLICY_ACTIVE);
	third = w.index;
	index = request();
	host_did(index, "done", 1);
	leader_did(index, "done", 1);
	assert_true(APPLY(vn_revise, .revision = REVISION_SQLITE));
	fourth = w.index;
	for (uint32_t revision = 0; revision <= WIRE_VN_REVISION_MAX + 1; revision++)
		assert_true(APPLY(vn_revise, .revision = revision));
	index = request();
	assert_int_equal(sent.revise.revision4_since, fourth);
	host_did(index, "done", 1);
	leader_did(index, "done", 1);
	vnode_snapshot_wanted(w.v);
	HOST_SAYS(vh_chunk, .last = true);
	vnode_forget(w.v);
	sent.revise = (struct wire_vh_revise){ .since = 0 };
	vnode_restored(w.v, w.index);
	assert_int_equal(sent.revise.since, third);
	assert_int_equal(sent.revise.revision4_since, fourth);
	assert_true(sent.revise.revision5_since > fourth);
	assert_int_equal(vnode_revision_since(w.v, REVISION_KEYS), sent.revise.revision5_since);
	end();
}

/* Two administrators can order switches that are each valid when they are checked. */
static void test_fresh_entropy_needs_hot(void **state)
{
	begin_revised(WIRE_VN_POLICY_HOT);
	switch_to_fresh(WIRE_VN_POLICY_WARM);
	assert_false(vnode_about(w.v)->fresh_entropy);
	switch_to_fresh(WIRE_VN_POLICY_HOT);
	assert_true(vnode_about(w.v)->fresh_entropy);
	assert_true(APPLY(vn_switch, .policy = WIRE_VN_POLICY_ACTIVE));
	assert_int_equal(vnode_about(w.v)->policy, WIRE_VN_POLICY_HOT);
	end();
}

static void test_replay_keeps_fixed_entropy(void **state)
{
	begin_revised(WIRE_VN_POLICY_ACTIVE);
	switch_to_fresh(WIRE_VN_POLICY_HOT);
	HOST_SAYS(vh_chunk, .last = true);
	assert_true(sent.begin.fresh_entropy);
	host_restart(w.v);
	assert_false(sent.begin.fresh_entropy);
	end();
}

/* A request that another replica has executed under hot. */
static void foreign_update(void)
{
	const struct wire_vh_outcome outcome = { .index = request() };

	assert_true(
		APPLY(vn_update, .maker = 1, .last = true, .outcomes = { .v = &outcome, .n = 1 }));
}

static void test_restarted_service_gets_new_host(void **state)
{
	for (int applies = 0; applies < 2; applies++) {
		begin_revised(WIRE_VN_POLICY_HOT);
		HOST_SAYS(vh_ready, .name = bytes_str("test"), .applies = applies);
		foreign_update();
		assert_true(
			APPLY(vn_switch, .scheduler = VSCHED_LSA, .policy = WIRE_VN_POLICY_HOT));
		assert_int_equal(w.v->host.state, VNODE_HOST_READY);
		assert_true(
			APPLY(vn_switch, .scheduler = VSCHED_LSA, .policy = WIRE_VN_POLICY_ACTIVE));
		if (!applies) {
			assert_int_equal(w.v->host.state, VNODE_HOST_CHANGING);
			HOST_SAYS(vh_chunk, .last = true);
			assert_true(sent.begin.restore && !sent.begin.changes);
			HOST_SAYS(vh_ready, .name = bytes_str("test"));
		}
		assert_true(APPLY(vn_switch, .policy = WIRE_VN_POLICY_ACTIVE));
		assert_int_equal(w.v->host.state, VNODE_HOST_READY);
		end();
	}
}

static void test_deciding_host_gets_group_time(void **state)
{
	begin_revised(WIRE_VN_POLICY_SEMI_ACTIVE);
	vnode_role(w.v, true);
	own_request();
	assert_int_equal(sent.request.now_ns, GROUP_NS);
	end();
}

static void test_noop_passes_switch_to_hot(void **state)
{
	for (uint32_t revision = REVISION_STREAMS; revision <= REVISION_SQLITE; revision++) {
		begin_revised(WIRE_VN_POLICY_ACTIVE);
		assert_true(APPLY(vn_revise, .revision = revision));
		request();
		assert_true(
			APPLY(vn_switch, .scheduler = VSCHED_PDS, .policy = WIRE_VN_POLICY_HOT));
		assert_true(APPLY(vn_noop, .since = 0, .count = 3));
		assert_string_equal(sent.order, "re");
		end();
	}
}

/* The rounds after a switch must not depend on when the host finishes the requests before it. */
static void test_late_noop_keeps_its_place(void **state)
{
	for (int slow = 0; slow < 2; slow++) {
		uint64_t before;

		begin_revised(WIRE_VN_POLICY_ACTIVE);
		assert_true(APPLY(vn_revise, .revision = REVISION_SQLITE));
		before = request();
		if (!slow)
			host_did(before, "done", 1);
		assert_true(
			APPLY(vn_switch, .scheduler = VSCHED_PDS, .policy = WIRE_VN_POLICY_ACTIVE));
		request();
		assert_true(APPLY(vn_noop, .since = 0, .count = 3));
		request();
		if (slow)
			host_did(before, "done", 1);
		assert_string_equal(sent.order, slow ? "resrer" : "rsrer");
		end();
	}
}

static void test_noop_passes_each_switch(void **state)
{
	uint64_t first, second;

	begin_revised(WIRE_VN_POLICY_ACTIVE);
	assert_true(APPLY(vn_revise, .revision = REVISION_SQLITE));
	first = request();
	assert_true(APPLY(vn_switch, .scheduler = VSCHED_PDS, .policy = WIRE_VN_POLICY_ACTIVE));
	second = request();
	assert_true(APPLY(vn_switch, .scheduler = VSCHED_SAT, .policy = WIRE_VN_POLICY_ACTIVE));
	assert_true(APPLY(vn_noop, .since = 0, .count = 3));
	host_did(first, "done", 1);
	host_did(second, "done", 1);
	assert_string_equal(sent.order, "resrese");
	end();
}

static void test_overlapping_switches_both_count(void **state)
{
	begin_revised(WIRE_VN_POLICY_ACTIVE);
	assert_true(APPLY(vn_switch, .scheduler = VSCHED_PDS, .policy = WIRE_VN_POLICY_ACTIVE,
			  .keeps_policy = true));
	assert_true(APPLY(vn_switch, .scheduler = VSCHED_SAT, .policy = WIRE_VN_POLICY_SEMI_ACTIVE,
			  .keeps_scheduler = true));
	assert_int_equal(vnode_about(w.v)->scheduler, VSCHED_PDS);
	assert_int_equal(w.v->host.scheduler, VSCHED_PDS);
	assert_true(APPLY(vn_switch, .scheduler = VSCHED_MAT, .policy = WIRE_VN_POLICY_ACTIVE,
			  .keeps_policy = true));
	assert_int_equal(vnode_about(w.v)->policy, WIRE_VN_POLICY_SEMI_ACTIVE);
	end();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_revision_survives_snapshot),
		cmocka_unit_test(test_each_revision_keeps_its_index),
		cmocka_unit_test(test_noop_passes_switch_to_hot),
		cmocka_unit_test(test_late_noop_keeps_its_place),
		cmocka_unit_test(test_noop_passes_each_switch),
		cmocka_unit_test(test_overlapping_switches_both_count),
		cmocka_unit_test(test_fresh_entropy_needs_hot),
		cmocka_unit_test(test_replay_keeps_fixed_entropy),
		cmocka_unit_test(test_restarted_service_gets_new_host),
		cmocka_unit_test(test_deciding_host_gets_group_time),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
