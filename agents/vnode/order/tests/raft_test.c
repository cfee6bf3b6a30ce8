// SPDX-License-Identifier: GPL-2.0-or-later
/* Directed scenarios for the rules of Raft (Documentation/design/order.rst). */
#include "raft_rig.h"

#include <errno.h>

/* --- elections ------------------------------------------------------------------- */

static void test_vote_waits_for_sync(void **state)
{
	start(3);
	rig.disk_stalled = true;
	assert_false(request_vote(2, 1, 0, 0));
	rig.disk_stalled = false;
	pass(SOON_MS);
	assert_int_equal(rig.votes_granted, 1);
}

static void test_one_vote_per_term(void **state)
{
	start(3);
	assert_true(request_vote(2, 1, 0, 0));
	assert_false(request_vote(3, 1, 0, 0));
	restart();
	assert_false(request_vote(3, 1, 0, 0));
	assert_true(request_vote(3, 2, 0, 0));
}

static void test_no_vote_for_stale_log(void **state)
{
	start(3);
	append(2, 0, 0, "a");
	append(2, 1, 2, "b");
	assert_false(request_vote(2, 3, 1, 2));
	assert_false(request_vote(2, 4, 9, 1));
	assert_true(request_vote(2, 5, 2, 2));
}

static void test_isolated_member_keeps_term(void **state)
{
	start(3);
	heartbeat(1, 0);
	pass(LONG_MS);
	assert_int_equal(info().term, 1);
	assert_true(rig.pre_votes_requested);
}

static void test_leader_without_quorum_steps_down(void **state)
{
	start_leading(3);
	pass(LONG_MS);
	assert_int_equal(info().role, ORDER_LEADER);
	rig.alive = 0;
	pass(LONG_MS);
	assert_int_not_equal(info().role, ORDER_LEADER);
}

/* --- replication ----------------------------------------------------------------- */

static void test_acknowledgement_waits_for_sync(void **state)
{
	start(3);
	append(1, 0, 0, "a");
	rig.disk_stalled = true;
	append(1, 1, 1, "b");
	assert_int_equal(rig.acknowledged, 1);
	rig.disk_stalled = false;
	pass(SOON_MS);
	assert_int_equal(rig.acknowledged, 2);
}

static void test_leader_counts_itself_after_sync(void **state)
{
	struct call c;

	start_leading(3);
	rig.disk_stalled = true;
	assert_int_equal(propose(&c, (struct order_request){ .data = bytes_str("a") }), ORDER_OK);
	acknowledge(2, info().last);
	assert_true(info().commit < info().last);
	rig.disk_stalled = false;
	pass(SOON_MS);
	assert_true(c.succeeded);
}

/* Figure 8 of the Raft paper: member 3 may hold an entry of term 2 at index 1, and still win. */
static void test_old_term_is_not_committed_by_count(void **state)
{
	start(3);
	append(1, 0, 0, "a");
	assert_false(request_vote(3, 2, 0, 0));
	win_election();
	acknowledge(2, 1);
	assert_int_equal(info().commit, 0);
	acknowledge(2, 2);
	assert_string_equal(rig.applied, "a");
}

static void test_heartbeat_commits_only_matched_entries(void **state)
{
	start(3);
	append(1, 0, 0, "lost");
	heartbeat(2, 1);
	assert_string_equal(rig.applied, "");
}

static void test_conflicting_entry_is_replaced(void **state)
{
	start(3);
	append(1, 0, 0, "lost");
	append(2, 0, 0, "kept");
	heartbeat(2, 1);
	assert_string_equal(rig.applied, "kept");
}

static void test_append_after_mismatch_is_refused(void **state)
{
	start(3);
	append(1, 0, 0, "lost");
	append(2, 1, 2, "b");
	heartbeat(2, 2);
	assert_string_equal(rig.applied, "");
}

/* --- membership ------------------------------------------------------------------ */

/* Members 3 to 5 are a majority of the old voters, and could elect another leader. */
static void test_change_needs_old_majority(void **state)
{
	struct order_members want = voters(SELF, 2);
	uint64_t before;
	struct call c;

	start_leading(5);
	before = info().commit;
	assert_int_equal(order_change(rig.g, &want, op_of(&c)), ORDER_OK);
	pass(SOON_MS);
	acknowledge(2, before + 1);
	assert_int_equal(info().commit, before);
	acknowledge(3, before + 1);
	assert_int_equal(info().commit, before + 1);
}

/* Until then, the group cannot do without either of the first two. */
static void test_new_voter_counts_when_change_ends(void **state)
{
	struct order_members want = voters(SELF, 3);
	struct order_info now;
	struct call c;

	start_leading(2);
	want.v[2].roles = 0;
	assert_int_equal(order_change(rig.g, &want, op_of(&c)), ORDER_OK);
	pass(SOON_MS);
	acknowledge(2, info().last);
	acknowledge(3, info().last);
	want.v[2].roles = ORDER_VOTER;
	assert_int_equal(order_change(rig.g, &want, op_of(&c)), ORDER_OK);
	pass(SOON_MS);
	acknowledge(3, info().last);
	now = info();
	assert_int_equal(order_voters(&now.members), 2);
	acknowledge(2, now.last);
	now = info();
	assert_int_equal(order_voters(&now.members), 3);
}

/* It alone has the entry that removes it, so it would refuse its vote to the only other member. */
static void test_leaving_voter_still_campaigns(void **state)
{
	struct order_members want = voters(2, 2);
	struct call c;

	start_leading(2);
	assert_int_equal(order_change(rig.g, &want, op_of(&c)), ORDER_OK);
	pass(SOON_MS);
	acknowledge(2, info().last);
	assert_int_equal(info().members.n, 1);
	restart();
	rig.pre_votes_requested = 0;
	pass(LONG_MS);
	assert_true(rig.pre_votes_requested);
}

/* The joint membership would list the node twice, and no replica could decode that entry. */
static void test_voter_is_not_replaced_on_its_node(void **state)
{
	struct order_members want = voters(SELF, 3);
	uint64_t last;
	struct call c;

	start_leading(3);
	last = info().last;
	want.v[2].tag = 4;
	want.v[2].roles = 0;
	assert_int_equal(order_change(rig.g, &want, op_of(&c)), ORDER_BAD);
	pass(SOON_MS);
	restart();
	assert_int_equal(info().last, last);
}

/* A learner whose log has entry 1 of term 1, which is committed, and entries 2 and 3 of term 2. */
static void start_learner(void)
{
	rig.members = voters(SELF, 4);
	rig.members.v[0].roles = 0;
	assert_int_equal(order_group_create(rig.order, GROUP, SELF, &rig.members, &service, NULL,
					    &rig.g),
			 ORDER_OK);
	append(1, 0, 0, "a");
	append(2, 1, 1, "b");
	append(2, 2, 2, "c");
	heartbeat(2, 1);
	pass(LONG_MS);
}

/* Return: true if the member campaigns after this pre-vote request from member 2. */
static bool campaigns_after_pre_vote(uint64_t last_index, uint64_t last_term)
{
	struct wire_order_vote m = { head(2, 3), last_index, last_term, .pre = true };

	rig.pre_votes_requested = 0;
	receive(2, &wire_order_vote_msg, &m);
	pass(LONG_MS);
	return rig.pre_votes_requested;
}

/*
 * Member 2 led term 1 and alone has the entry that promotes the learner. Member 3 led term 2 and is
 * lost. Member 2 needs the learner's vote and refuses its own to member 4, which lags.
 */
static void test_learner_that_blocks_election_campaigns(void **state)
{
	start_learner();
	assert_true(campaigns_after_pre_vote(2, 1));
	assert_int_equal(rig.votes_granted, 0);
	win_election();
	acknowledge(2, info().last);
	assert_int_equal(info().role, ORDER_LEADER);
	acknowledge(4, info().last);
	assert_string_equal(rig.applied, "abc");
	assert_int_equal(rig.transfers, 1);
	rig.pre_votes_requested = 0;
	pass(LONG_MS);
	assert_int_equal(info().role, ORDER_FOLLOWER);
	assert_int_equal(rig.pre_votes_requested, 0);
}

static void test_learner_campaigns_only_when_needed(void **state)
{
	start_learner();
	assert_int_equal(rig.pre_votes_requested, 0);
	/* These candidates only lag, or get the vote. */
	assert_false(campaigns_after_pre_vote(0, 0));
	assert_false(campaigns_after_pre_vote(1, 1));
	assert_false(campaigns_after_pre_vote(2, 2));
	assert_false(campaigns_after_pre_vote(4, 2));
	assert_true(campaigns_after_pre_vote(4, 1));
	heartbeat(2, 1);
	rig.pre_votes_requested = 0;
	pass(LONG_MS);
	assert_int_equal(rig.pre_votes_requested, 0);
}

static void test_no_snapshot_before_members_are_known(void **state)
{
	assert_int_equal(order_group_join(rig.order, GROUP, SELF, &service, NULL, &rig.g),
			 ORDER_OK);
	append(1, 0, 0, "a");
	heartbeat(1, 1);
	assert_string_equal(rig.applied, "a");
	assert_int_equal(order_snapshot_begin(rig.g), ORDER_BAD);
}

/* --- reads ----------------------------------------------------------------------- */

static void test_read_confirms_leadership(void **state)
{
	struct call c;

	start_leading(3);
	rig.alive = 0;
	assert_int_equal(order_read(rig.g, op_of(&c)), ORDER_OK);
	pass(SOON_MS);
	assert_false(c.succeeded);
	rig.alive = 1 << 2;
	pass(100);
	assert_true(c.succeeded);
}

/* The previous leader may have committed and acknowledged "a". */
static void test_read_waits_for_first_commit_of_term(void **state)
{
	struct call c;

	start(3);
	append(1, 0, 0, "a");
	win_election();
	assert_int_equal(order_read(rig.g, op_of(&c)), ORDER_OK);
	pass(100);
	assert_false(c.succeeded);
	acknowledge(2, info().last);
	assert_true(c.succeeded);
	assert_string_equal(rig.applied, "a");
}

/* --- snapshot transfer ----------------------------------------------------------- */

/* Member @term + 1 leads in @term, and sends one chunk of a snapshot with the state "abc". */
static void send_chunk(uint8_t term, uint32_t number)
{
	struct osnap s = { .id = 9, .index = 20, .term = 1, .members = rig.members };
	struct wire_order_install m = { head(term + 1, term), .chunks = 3, .number = number };
	struct wire_order_member v[ORDER_MEMBERS_MAX];
	uint8_t mem[3][64];

	snap_to_wire(&s, v, &m.base);
	for (uint32_t i = 0; i < m.chunks; i++) {
		struct wire_order_chunk c = { s.id, i, .has_data = true };
		struct buf b = buf_of(mem[i], sizeof(mem[i]));

		c.data = bytes_of(&"abc"[i], 1);
		assert_int_equal(wire_order_chunk_encode(&c, &b), 0);
		m.crc = crc32c(m.crc, b.data, b.len);
		if (i == number)
			m.chunk = buf_bytes(&b);
	}
	receive(term + 1, &wire_order_install_msg, &m);
	pass(SOON_MS);
}

/* Leading ends the transfer. The next leader sends the same snapshot before the store syncs. */
static void expect_clean_second_transfer(void)
{
	win_election();
	send_chunk(3, 0);
	store_mem_sync(rig.store, 1);
	pass(SOON_MS);
	assert_int_equal(rig.chunks_acknowledged, 0);
	rig.store_stalled = false;
	send_chunk(3, 1);
	send_chunk(3, 2);
	assert_string_equal(rig.applied, "abc");
	assert_int_equal(info().applied, 20);
}

static void test_chunk_of_aborted_transfer_is_not_counted(void **state)
{
	start(5);
	rig.store_stalled = true;
	send_chunk(1, 0);
	expect_clean_second_transfer();
}

static void test_descriptor_of_aborted_transfer_installs_nothing(void **state)
{
	start(5);
	rig.store_stalled = true;
	for (uint32_t i = 0; i < 3; i++)
		send_chunk(1, i);
	store_mem_sync(rig.store, STORE_MEM_ALL);
	pass(SOON_MS);
	expect_clean_second_transfer();
}

/* --- state machine --------------------------------------------------------------- */

static void test_diverged_replica_stops_applying(void **state)
{
	start(3);
	append(1, 0, 0, "a");
	append(1, 1, 1, "b");
	heartbeat(1, 1);
	order_rebuild(rig.g);
	heartbeat(1, 2);
	assert_string_equal(rig.applied, "a");
}

constexpr uint64_t OWNER = 7;

static uint64_t open_session(void)
{
	struct call c;

	assert_int_equal(order_session_open(rig.g, OWNER, op_of(&c)), ORDER_OK);
	pass(SOON_MS);
	assert_true(c.succeeded);
	return c.index;
}

static void request(uint64_t session, const char *data)
{
	struct order_request r = { .session = session, .seq = 1, .data = bytes_str(data) };
	struct call c;

	assert_int_equal(propose(&c, r), ORDER_OK);
	assert_true(c.succeeded);
}

static void test_repeated_request_applies_once(void **state)
{
	struct order_request r = { .seq = 1, .data = bytes_str("a") };
	struct call first;

	start_leading(1);
	r.session = open_session();
	assert_int_equal(order_propose(rig.g, &r, op_of(&first)), ORDER_OK);
	request(r.session, "a");
	assert_true(first.succeeded);
	assert_string_equal(rig.applied, "a");
}

static void restart_from_snapshot()
{
	size_t taken;

	assert_int_equal(order_snapshot_begin(rig.g), ORDER_OK);
	assert_int_equal(order_snapshot_write(rig.g, bytes_str(rig.applied), &taken), ORDER_OK);
	order_snapshot_end(rig.g);
	pass(SOON_MS);
	restart();
	win_election();
}

static void test_request_key_survives_snapshot(void **state)
{
	start_leading(1);
	request(ORDER_KEY | 5, "a");
	restart_from_snapshot();
	request(ORDER_KEY | 5, "a");
	assert_string_equal(rig.applied, "a");
}

static enum order_status outcome(struct order_request r)
{
	struct call c;

	return propose(&c, r) ?: c.status;
}

static void check_refusals(struct order_request a, struct order_request b)
{
	assert_int_equal(outcome(a), ORDER_OK);
	assert_int_equal(outcome(b), ORDER_REUSED);
	a.ident.owner++;
	assert_int_equal(outcome(a), ORDER_NOT_OWNER);
	a.seq++;
	assert_int_equal(outcome(a), ORDER_NOT_OWNER);
	assert_string_equal(rig.applied, "a");
}

static void test_session_refuses_other_requests(void **state)
{
	struct order_request a = { .seq = 1, .data = bytes_str("a"), .ident = { OWNER, 'a' } };
	struct order_request b = { .seq = 1, .data = bytes_str("b"), .ident = { OWNER, 'b' } };
	struct call first;

	start_leading(1);
	a.session = b.session = open_session();
	/* Both are in the log before either is applied. */
	assert_int_equal(order_propose(rig.g, &a, op_of(&first)), ORDER_OK);
	assert_int_equal(outcome(b), ORDER_REUSED);
	assert_true(first.succeeded);
	check_refusals(a, b);
	restart();
	win_election();
	check_refusals(a, b);
	restart_from_snapshot();
	check_refusals(a, b);
	b.seq++;
	assert_int_equal(outcome(b), ORDER_OK);
	assert_string_equal(rig.applied, "ab");
}

/* All replicas must evict the same session, so the log alone decides: the least recently used. */
static void test_eviction_follows_log(void **state)
{
	uint64_t session[8 * SESSIONS];

	start_leading(1);
	for (uint32_t i = 0; i < 8 * SESSIONS; i++) {
		session[i] = open_session();
		assert_int_equal(rig.evicted, i < SESSIONS ? 0 : session[i - SESSIONS]);
	}
}

/* No snapshot can be made until running requests end, and they need entries for that. */
static void test_full_log_keeps_reserve(void **state)
{
	struct order_request r = { .data = bytes_str("a") };
	struct call c;

	start_leading(1);
	for (uint32_t n = 0; propose(&c, r) == ORDER_OK; n++)
		assert_true(n < config.log_entries);
	r.room = ORDER_ROOM_INNER;
	assert_int_equal(propose(&c, r), ORDER_OK);
	assert_true(c.succeeded);
}

/* --- invalid input --------------------------------------------------------------- */

static void test_second_leader_is_dropped(void **state)
{
	start_leading(3);
	heartbeat(1, 1);
	append(1, 1, 1, "a");
	send_chunk(1, 0);
	assert_int_equal(order_stats(rig.order)->second_leader, 3);
	assert_int_equal(rig.responses_to_leader, 0);
	assert_int_equal(info().role, ORDER_LEADER);
	assert_int_equal(info().last, 1);
	heartbeat(2, 1);
	assert_int_equal(info().role, ORDER_FOLLOWER);
	assert_int_equal(rig.responses_to_leader, 1);
}

/* The disk fills while the pre-vote is in flight. */
static void test_pre_vote_of_read_only_member_ends(void **state)
{
	struct wire_order_vote_answer m = { head(2, 1), .pre = true, .granted = true };

	start(3);
	while (info().role != ORDER_ASKING)
		pass(SOON_MS);
	order_read_only(rig.order, true);
	receive(2, &wire_order_vote_answer_msg, &m);
	assert_int_equal(info().role, ORDER_FOLLOWER);
	assert_int_equal(info().term, 0);
}

/* Leader 3 of term 2 has sent entries 1 to 3, and then contradicts itself. */
static void test_replaced_entries_are_not_committed(void **state)
{
	struct wire_order_entry e = { .kind = WIRE_ORDER_KIND_DATA, .term = 1 };
	struct wire_order_append m = { head(3, 2), .entries = { .v = &e, .n = 1 } };

	start(3);
	for (uint64_t i = 0; i < 3; i++)
		append(2, i, i ? 2 : 0, "a");
	receive(3, &wire_order_append_msg, &m);
	heartbeat(2, 3);
	assert_true(info().commit <= info().last);
}

static void test_snapshot_with_impossible_index_is_dropped(void **state)
{
	struct osnap s = { .id = 9, .index = UINT64_MAX, .members = voters(SELF, 3) };
	struct wire_order_install m = { head(2, 1), .chunks = 1 };
	struct wire_order_member v[ORDER_MEMBERS_MAX];

	start(3);
	snap_to_wire(&s, v, &m.base);
	receive(2, &wire_order_install_msg, &m);
	assert_int_equal(order_stats(rig.order)->strange, 1);
	assert_false(rig.g->get.active);
}

static void store_invalid_membership(void)
{
	struct oentry e = { .kind = WIRE_ORDER_KIND_MEMBERS, .term = 1 };

	start(3);
	append(1, 0, 0, "a");
	olog_push(&rig.g->log, &e, bytes_str("invalid"));
	rig.g->members_index = 2;
	order_touch(rig.g);
	pass(SOON_MS);
	assert_int_equal(rig.g->disk.stable, 2);
}

static void test_invalid_membership_fails_replay(void **state)
{
	store_invalid_membership();
	store_mem_log_crash(rig.log, 0, 0);
	assert_int_equal(try_boot(), -EPROTO);
}

static void test_replaced_membership_is_not_validated(void **state)
{
	store_invalid_membership();
	append(2, 1, 1, "b");
	restart();
	assert_int_equal(info().last, 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_vote_waits_for_sync),
		SCENARIO(test_one_vote_per_term),
		SCENARIO(test_no_vote_for_stale_log),
		SCENARIO(test_isolated_member_keeps_term),
		SCENARIO(test_leader_without_quorum_steps_down),
		SCENARIO(test_acknowledgement_waits_for_sync),
		SCENARIO(test_leader_counts_itself_after_sync),
		SCENARIO(test_old_term_is_not_committed_by_count),
		SCENARIO(test_heartbeat_commits_only_matched_entries),
		SCENARIO(test_conflicting_entry_is_replaced),
		SCENARIO(test_append_after_mismatch_is_refused),
		SCENARIO(test_change_needs_old_majority),
		SCENARIO(test_new_voter_counts_when_change_ends),
		SCENARIO(test_leaving_voter_still_campaigns),
		SCENARIO(test_voter_is_not_replaced_on_its_node),
		SCENARIO(test_learner_that_blocks_election_campaigns),
		SCENARIO(test_learner_campaigns_only_when_needed),
		SCENARIO(test_no_snapshot_before_members_are_known),
		SCENARIO(test_read_confirms_leadership),
		SCENARIO(test_read_waits_for_first_commit_of_term),
		SCENARIO(test_chunk_of_aborted_transfer_is_not_counted),
		SCENARIO(test_descriptor_of_aborted_transfer_installs_nothing),
		SCENARIO(test_diverged_replica_stops_applying),
		SCENARIO(test_repeated_request_applies_once),
		SCENARIO(test_request_key_survives_snapshot),
		SCENARIO(test_session_refuses_other_requests),
		SCENARIO(test_eviction_follows_log),
		SCENARIO(test_full_log_keeps_reserve),
		SCENARIO(test_second_leader_is_dropped),
		SCENARIO(test_pre_vote_of_read_only_member_ends),
		SCENARIO(test_replaced_entries_are_not_committed),
		SCENARIO(test_snapshot_with_impossible_index_is_dropped),
		SCENARIO(test_invalid_membership_fails_replay),
		SCENARIO(test_replaced_membership_is_not_validated),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
