// SPDX-License-Identifier: GPL-2.0-or-later
/* A replica that has lost synced data never counts (rollback.c); and groups that cannot replay. */
#include "raft_rig.h"

#include <vnode/order/backup.h>
#include <vnode/order/replay.h>

#define PEER_MARK 40

static uint64_t own_mark(void)
{
	return order_head(rig.g, 0).mark;
}

/* From a peer that has seen @lost records more than the member has. */
static struct wire_order_head marked(uint8_t from, uint64_t term, uint64_t lost)
{
	struct wire_order_head h = head(from, term);

	h.mark = PEER_MARK;
	h.known = own_mark() + lost;
	h.has_mark = h.has_known = true;
	return h;
}

static bool votes_for(struct wire_order_head h, uint64_t last_index)
{
	struct wire_order_vote m = { h, last_index, .last_term = 1, .force = true };

	rig.votes_granted = 0;
	receive(h.from, &wire_order_vote_msg, &m);
	pass(SOON_MS);
	return rig.votes_granted;
}

static void expect_excluded(enum order_fence why)
{
	uint64_t last = info().last;

	assert_int_equal(info().fence, why);
	assert_false(votes_for(marked(3, 9, 0), 99));
	append(2, last, olog_last_term(&rig.g->log), "x");
	assert_int_equal(info().last, last);
	rig.pre_votes_requested = 0;
	pass(LONG_MS);
	assert_int_equal(rig.pre_votes_requested, 0);
}

static void test_rolled_back_replica_does_not_vote(void **state)
{
	start(3);
	assert_true(votes_for(marked(2, 1, 0), 1));
	assert_false(votes_for(marked(2, 2, 1), 1));
	expect_excluded(ORDER_ROLLED_BACK);
}

/* As after a virtual machine is reverted with its memory: there is no restart. */
static void test_rolled_back_leader_does_not_commit(void **state)
{
	struct wire_order_append_answer ack;
	struct call c;

	start_leading(3);
	assert_int_equal(propose(&c, (struct order_request){ .data = bytes_str("a") }), ORDER_OK);
	ack = (struct wire_order_append_answer){ marked(2, info().term, 1), .match = info().last };
	receive(2, &wire_order_append_answer_msg, &ack);
	acknowledge(3, info().last);
	assert_false(c.succeeded);
	expect_excluded(ORDER_ROLLED_BACK);
}

static void test_heartbeat_reveals_rollback(void **state)
{
	struct wire_order_beat_item item;

	start(3);
	item = (struct wire_order_beat_item){ marked(2, 1, 1), .round = 1 };
	receive(2, &wire_order_beat_msg,
		&(struct wire_order_beat){ .beats = { .v = &item, .n = 1 } });
	expect_excluded(ORDER_ROLLED_BACK);
}

static void test_fence_survives_restart(void **state)
{
	start(3);
	assert_false(votes_for(marked(2, 1, 1), 1));
	restart();
	expect_excluded(ORDER_ROLLED_BACK);
}

/* Member 3 lags and knows of no loss; member 2 does, but responds later. */
static void test_restart_waits_for_all_members(void **state)
{
	start(3);
	restart_unchecked();
	respond_to_check(3, (struct wire_order_check){ .head = marked(3, 0, 0) });
	assert_false(votes_for(marked(3, 1, 0), 1));
	respond_to_check(2, (struct wire_order_check){ .head = marked(2, 0, 1) });
	expect_excluded(ORDER_ROLLED_BACK);
}

static void test_restart_does_not_wait_forever(void **state)
{
	start(3);
	restart_unchecked();
	pass(CHECK_MS + 100);
	assert_true(votes_for(marked(3, 1, 0), 1));
}

static void test_restart_prefers_longest_log(void **state)
{
	start(3);
	restart_unchecked();
	respond_to_check(2, (struct wire_order_check){ .last_index = 5, .last_term = 1 });
	respond_to_check(3, (struct wire_order_check){ .last_index = 4, .last_term = 1 });
	assert_false(votes_for(marked(3, 2, 0), 4));
	assert_true(votes_for(marked(2, 3, 0), 5));
	pass(2 * CHECK_MS);
	assert_true(votes_for(marked(3, 4, 0), 4));
}

static void test_marks_survive_restart(void **state)
{
	start(3);
	respond_to_check(2, (struct wire_order_check){ .head = marked(2, 0, 0) });
	pass(LONG_MS);
	restart_unchecked();
	assert_int_equal(rig.check[2].head.known, PEER_MARK);
}

static void test_followers_exchange_marks(void **state)
{
	start(3);
	append(1, 0, 0, "a");
	pass(LONG_MS);
	assert_int_equal(rig.check[3].head.mark, own_mark());
}

static void test_forked_leader_is_refused(void **state)
{
	start(3);
	append(1, 0, 0, "a");
	append(1, 0, 0, "b");
	append(1, 1, 1, "c");
	assert_int_equal(info().last, 1);
	assert_int_equal(rig.check[2].head.known, UINT64_MAX);
}

/* The others were rolled back and have elected a leader while this member was down. */
static void test_committed_entry_is_kept(void **state)
{
	struct order_backup about;
	struct bytes chunk;

	start(3);
	append(1, 0, 0, "a");
	heartbeat(1, 1);
	pass(LONG_MS);
	restart();
	append(2, 0, 0, "b");
	expect_excluded(ORDER_CONFLICT);
	assert_string_equal(rig.applied, "a");
	assert_int_equal(order_backup_chunk(rig.g, 0, true, &about, &chunk), ORDER_OK);
}

static void pass_with_diverged(uint8_t last)
{
	for (uint32_t ms = 0; ms < LONG_MS; ms += SOON_MS) {
		for (uint8_t tag = SELF + 1; tag <= last; tag++)
			receive(tag, &wire_order_rebuild_msg,
				&(struct wire_order_rebuild){ head(tag, info().term), 1 });
		pass(SOON_MS);
	}
}

static void test_diverged_group_keeps_its_leader(void **state)
{
	start_leading(3);
	order_rebuild(rig.g);
	pass_with_diverged(3);
	assert_int_equal(rig.transfers, 0);
	assert_true(order_rebuild_stuck(rig.g));
	pass_with_diverged(2);
	assert_true(rig.transfers);
	assert_false(order_rebuild_stuck(rig.g));
}

static void test_forced_replica_commits_its_whole_log(void **state)
{
	const struct xos_addr addr = member(1).addr;
	uint64_t last;

	start(3);
	append(2, 0, 0, "x");
	pass(SOON_MS);
	last = info().last;
	assert_true(info().commit < last);
	assert_false(votes_for(marked(2, 3, 1), last));
	assert_int_equal(info().fence, ORDER_ROLLED_BACK);
	order_group_close(rig.g);
	for (int i = 0; i < 2; i++)
		assert_int_equal(order_force_alone(rig.g, &addr), ORDER_OK);
	assert_int_equal(info().last, last + 1);
	assert_false(order_durable(rig.g->o));
	pass(SOON_MS);
	assert_true(order_durable(rig.g->o));
	restart_unchecked();
	pass(LONG_MS);
	assert_int_equal(info().role, ORDER_LEADER);
	assert_true(info().applied > last);
}

static void test_closed_replica_keeps_its_commit_index(void **state)
{
	uint64_t last;

	start(3);
	append(2, 0, 0, "x");
	pass(SOON_MS);
	last = info().last;
	heartbeat(2, last);
	assert_int_equal(info().commit, last);
	order_group_close(rig.g);
	pass(SOON_MS);
	restart_unchecked();
	assert_int_equal(info().commit, last);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_rolled_back_replica_does_not_vote),
		SCENARIO(test_forced_replica_commits_its_whole_log),
		SCENARIO(test_rolled_back_leader_does_not_commit),
		SCENARIO(test_heartbeat_reveals_rollback),
		SCENARIO(test_fence_survives_restart),
		SCENARIO(test_restart_waits_for_all_members),
		SCENARIO(test_restart_does_not_wait_forever),
		SCENARIO(test_restart_prefers_longest_log),
		SCENARIO(test_marks_survive_restart),
		SCENARIO(test_followers_exchange_marks),
		SCENARIO(test_closed_replica_keeps_its_commit_index),
		SCENARIO(test_forked_leader_is_refused),
		SCENARIO(test_committed_entry_is_kept),
		SCENARIO(test_diverged_group_keeps_its_leader),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
