// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Directed scenarios for the rules of Raft (Documentation/design/order.rst). One real member, tag 1,
 * runs in virtual time; the test writes the messages of all others. XOS_SEED changes the random
 * numbers that the member draws; no scenario may depend on them.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include <common/base/crc32c.h>
#include <common/base/rng.h>
#include <common/env/timers.h>
#include <common/store/store_mem.h>
#include <common/wire/generated/order.h>
#include <vnode/order/key.h>
#include <vnode/order/order_priv.h>

#define GROUP	   77
#define SELF	   1
#define TIMERS_MAX 8
#define SESSIONS   4
/* Time for a sync and a reply; far less than an election timeout. */
#define SOON_MS	   10
/* Many election timeouts. */
#define LONG_MS	   3000

static const struct order_config config = {
	.groups_max = 1,
	.log_entries = 256,
	.log_bytes = 1024 * 1024,
	.sessions_max = SESSIONS,
};

static struct rig {
	struct env env;
	uint64_t now_ns;
	struct rng rng;
	struct timers timers;
	struct timers_entry slots[TIMERS_MAX + 1];
	struct store_mem_log *log;
	struct store_mem *store;
	void *memory;
	struct order *order;
	struct order_group *g;
	struct order_members members;
	bool disk_stalled;
	bool store_stalled;
	/* Bits, by tag, of the members that reply to heartbeats. */
	uint32_t alive;
	/* What the member has sent. */
	uint32_t votes_granted;
	uint32_t pre_votes_requested;
	uint64_t acknowledged;
	uint32_t chunks_acknowledged;
	uint64_t round;
	/* What its service has seen. */
	char applied[512];
	uint64_t evicted;
} rig;

/* --- environment and service ----------------------------------------------------- */

static uint64_t rig_now(struct env *env)
{
	return rig.now_ns;
}

static uint64_t rig_random(struct env *env)
{
	return rng_next(&rig.rng);
}

static void rig_timer_set(struct env *env, struct env_timer *timer, uint64_t delay_ns)
{
	timers_set(&rig.timers, timer, rig.now_ns + delay_ns);
}

static void rig_timer_cancel(struct env *env, struct env_timer *timer)
{
	timers_cancel(&rig.timers, timer);
}

static int rig_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
		    struct bytes msg)
{
	struct wire_order_install_answer chunks;
	struct wire_order_append_answer ack;
	struct wire_order_vote_answer vote;
	struct wire_order_beat_item item;
	struct wire_order_vote request;
	struct wire_order_beat beat;
	size_t pos = 0;

	if (!wire_order_vote_answer_decode(msg, &vote))
		rig.votes_granted += vote.granted;
	else if (!wire_order_vote_decode(msg, &request))
		rig.pre_votes_requested += request.pre;
	else if (!wire_order_append_answer_decode(msg, &ack))
		rig.acknowledged = ack.match;
	else if (!wire_order_install_answer_decode(msg, &chunks))
		rig.chunks_acknowledged = chunks.next;
	else if (!wire_order_beat_decode(msg, &beat) &&
		 wire_order_beat_item_list_next(&beat.beats, &pos, &item))
		rig.round = item.round;
	return 0;
}

static void rig_log(struct env *env, enum env_level level, enum env_subsys subsys, const char *fmt,
		    va_list args)
{
}

static const struct env_ops rig_ops = {
	.now = rig_now,
	.wall = rig_now,
	.random = rig_random,
	.timer_set = rig_timer_set,
	.timer_cancel = rig_timer_cancel,
	.send = rig_send,
	.log = rig_log,
};

static bool service_restore_data(void *ctx, struct bytes data)
{
	size_t len = strlen(rig.applied);

	assert_true(len + data.len < sizeof(rig.applied));
	memcpy(rig.applied + len, data.data, data.len);
	return true;
}

static bool service_apply(void *ctx, const struct order_entry *e)
{
	service_restore_data(ctx, e->data);
	order_reply(rig.g, e->session, e->seq, bytes_str("done"));
	return true;
}

static void service_restore_begin(void *ctx, uint64_t index)
{
	memset(rig.applied, 0, sizeof(rig.applied));
}

static void service_restore_end(void *ctx)
{
}

static void service_evicted(void *ctx, uint64_t session)
{
	rig.evicted = session;
}

static const struct order_service service = {
	.apply = service_apply,
	.restore_begin = service_restore_begin,
	.restore_data = service_restore_data,
	.restore_end = service_restore_end,
	.evicted = service_evicted,
};

/* --- the member ------------------------------------------------------------------ */

static struct order_member member(uint8_t tag)
{
	return (struct order_member){
		.id.b = { tag }, .addr.port = tag, .tag = tag, .roles = ORDER_VOTER
	};
}

static struct order_members voters(uint8_t first, uint8_t last)
{
	struct order_members m = { 0 };

	for (uint8_t tag = first; tag <= last; tag++)
		m.v[m.n++] = member(tag);
	return m;
}

static void boot(void)
{
	size_t size = order_arena_size(&config);
	struct xos_id id = member(SELF).id;
	struct arena arena;

	free(rig.memory);
	rig.memory = calloc(1, size);
	assert_non_null(rig.memory);
	arena_init(&arena, rig.memory, size);
	timers_init(&rig.timers, rig.slots, TIMERS_MAX);
	memset(rig.applied, 0, sizeof(rig.applied));
	rig.order = order_init(&arena, &rig.env, store_mem_log(rig.log), store_mem_store(rig.store),
			       &id, &config);
	assert_int_equal(order_start(rig.order), 0);
}

static int setup(void **state)
{
	const char *seed = getenv("XOS_SEED");

	rig = (struct rig){ .env.ops = &rig_ops, .now_ns = ENV_SEC };
	rng_seed(&rig.rng, seed ? strtoull(seed, NULL, 0) : 1);
	rig.log = store_mem_log_create(NULL);
	rig.store = store_mem_create(NULL);
	boot();
	return 0;
}

static int teardown(void **state)
{
	store_mem_log_destroy(rig.log);
	store_mem_destroy(rig.store);
	free(rig.memory);
	return 0;
}

#define SCENARIO(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

static struct order_info info(void)
{
	struct order_info i;

	order_group_info(rig.g, &i);
	return i;
}

/* --- the others ------------------------------------------------------------------ */

static struct wire_order_head head(uint8_t from, uint64_t term)
{
	return (struct wire_order_head){ .group = GROUP, .to = SELF, .from = from, .term = term };
}

static void receive(uint8_t from, const struct wire_msg *type, const void *m)
{
	struct env_peer peer = { .id = member(from).id, .addr = member(from).addr };
	uint8_t mem[2048];
	struct buf b = buf_of(mem, sizeof(mem));
	struct wire_header h;

	assert_int_equal(wire_encode(type, m, &b), 0);
	assert_int_equal(wire_header_decode(buf_bytes(&b), &h), 0);
	assert_true(order_recv(rig.order, &peer, &h));
}

static void reply_to_heartbeat(void)
{
	for (uint8_t tag = SELF + 1; tag <= rig.members.n && rig.round; tag++) {
		struct wire_order_beat_reply r = { head(tag, info().term), .round = rig.round };
		struct wire_order_beat_answer m = { .replies = { .v = &r, .n = 1 } };

		if (rig.alive >> tag & 1)
			receive(tag, &wire_order_beat_answer_msg, &m);
	}
	rig.round = 0;
}

static void pass(uint32_t ms)
{
	while (ms--) {
		struct env_timer *timer;

		rig.now_ns += ENV_MS;
		while ((timer = timers_pop(&rig.timers, rig.now_ns)))
			timer->fire(timer->ctx);
		if (!rig.disk_stalled)
			store_mem_log_sync(rig.log, STORE_MEM_ALL);
		if (!rig.store_stalled)
			store_mem_sync(rig.store, STORE_MEM_ALL);
		reply_to_heartbeat();
	}
}

static void start(uint8_t n)
{
	rig.members = voters(SELF, n);
	assert_int_equal(order_group_create(rig.order, GROUP, SELF, &rig.members, &service, NULL,
					    &rig.g),
			 ORDER_OK);
	pass(SOON_MS);
}

static void restart(void)
{
	store_mem_log_crash(rig.log, 0, 0);
	store_mem_crash(rig.store, 0);
	boot();
	assert_int_equal(order_group_open(rig.order, GROUP, &service, NULL, &rig.g), ORDER_OK);
	pass(SOON_MS);
}

/* Return: true if the vote is granted. */
static bool request_vote(uint8_t from, uint64_t term, uint64_t last_index, uint64_t last_term)
{
	struct wire_order_vote m = { head(from, term), last_index, last_term, .force = true };

	rig.votes_granted = 0;
	receive(from, &wire_order_vote_msg, &m);
	pass(SOON_MS);
	return rig.votes_granted;
}

/* Member @term + 1 leads in @term, and sends one entry of that term. */
static void append(uint8_t term, uint64_t prev_index, uint64_t prev_term, const char *data)
{
	struct wire_order_entry e = { .kind = WIRE_ORDER_KIND_DATA, .term = term };
	struct wire_order_append m = { head(term + 1, term), prev_index, prev_term,
				       .entries = { .v = &e, .n = 1 } };

	e.data = bytes_str(data);
	receive(term + 1, &wire_order_append_msg, &m);
	pass(SOON_MS);
}

static void heartbeat(uint8_t term, uint64_t commit)
{
	struct wire_order_beat_item item = { head(term + 1, term), .commit = commit, .round = 1 };
	struct wire_order_beat m = { .beats = { .v = &item, .n = 1 } };

	receive(term + 1, &wire_order_beat_msg, &m);
	pass(SOON_MS);
}

/* All others vote for the member, and from then on reply to its heartbeats. */
static void win_election(void)
{
	for (uint32_t ms = 0; info().role != ORDER_LEADER; ms += SOON_MS) {
		bool pre = info().role == ORDER_ASKING;
		uint64_t term = info().term + pre;

		assert_true(ms < LONG_MS);
		for (uint32_t tag = SELF + 1; tag <= rig.members.n; tag++) {
			struct wire_order_vote_answer m = { head(tag, term), pre, .granted = true };

			receive(tag, &wire_order_vote_answer_msg, &m);
		}
		pass(SOON_MS);
	}
	rig.alive = UINT32_MAX;
	pass(SOON_MS);
}

static void acknowledge(uint8_t from, uint64_t index)
{
	struct wire_order_append_answer m = { head(from, info().term), .match = index };

	receive(from, &wire_order_append_answer_msg, &m);
	pass(SOON_MS);
}

/* A leader of @n whose first entry is committed. */
static void start_leading(uint8_t n)
{
	start(n);
	win_election();
	for (uint8_t tag = SELF + 1; tag <= n; tag++)
		acknowledge(tag, info().last);
	assert_int_equal(info().commit, info().last);
}

/* --- clients --------------------------------------------------------------------- */

struct call {
	struct order_op op;
	bool succeeded;
	uint64_t index;
};

static void on_done(struct order_op *op, enum order_status status, uint64_t index,
		    struct bytes reply)
{
	struct call *c = op->ctx;

	c->succeeded = status == ORDER_OK;
	c->index = index;
}

static struct order_op *op_of(struct call *c)
{
	*c = (struct call){ .op = { .done = on_done, .ctx = c } };
	return &c->op;
}

static enum order_status propose(struct call *c, struct order_request r)
{
	enum order_status status = order_propose(rig.g, &r, op_of(c));

	pass(SOON_MS);
	return status;
}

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

static uint64_t open_session(void)
{
	struct call c;

	assert_int_equal(order_session_open(rig.g, op_of(&c)), ORDER_OK);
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

static void test_request_key_survives_snapshot(void **state)
{
	size_t taken;

	start_leading(1);
	request(ORDER_KEY | 5, "a");
	assert_int_equal(order_snapshot_begin(rig.g), ORDER_OK);
	assert_int_equal(order_snapshot_write(rig.g, bytes_str(rig.applied), &taken), ORDER_OK);
	order_snapshot_end(rig.g);
	pass(SOON_MS);
	restart();
	win_election();
	request(ORDER_KEY | 5, "a");
	assert_string_equal(rig.applied, "a");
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
		SCENARIO(test_leaving_voter_still_campaigns),
		SCENARIO(test_no_snapshot_before_members_are_known),
		SCENARIO(test_read_confirms_leadership),
		SCENARIO(test_read_waits_for_first_commit_of_term),
		SCENARIO(test_chunk_of_aborted_transfer_is_not_counted),
		SCENARIO(test_descriptor_of_aborted_transfer_installs_nothing),
		SCENARIO(test_diverged_replica_stops_applying),
		SCENARIO(test_repeated_request_applies_once),
		SCENARIO(test_request_key_survives_snapshot),
		SCENARIO(test_eviction_follows_log),
		SCENARIO(test_full_log_keeps_reserve),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
