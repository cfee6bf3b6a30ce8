/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * One real member of a group, tag 1, in virtual time; the test writes the messages of all others.
 * XOS_SEED changes the random numbers that the member draws; no scenario may depend on them.
 */
#ifndef _XOS_ORDER_TESTS_RAFT_RIG_H
#define _XOS_ORDER_TESTS_RAFT_RIG_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include <common/base/crc32c.h>
#include <common/tests/store_mem.h>
#include <common/tests/test_env.h>
#include <common/wire/generated/order.h>
#include <vnode/order/key.h>
#include <vnode/order/order_priv.h>
#include <vnode/order/tests/invariants.h>

#define GROUP	   77
#define SELF	   1
#define TIMERS_MAX 8
#define SESSIONS   4
/* Time for a sync and a reply; far less than an election timeout. */
#define SOON_MS	   10
/* How long the member waits for the others after a restart. */
#define CHECK_MS   1000
/* Many election timeouts. */
#define LONG_MS	   3000

static const struct order_config config = {
	.groups_max = 1,
	.check_ns = CHECK_MS * ENV_MS,
	.log_entries = 256,
	.log_bytes = 1024 * 1024,
	.sessions_max = SESSIONS,
	.chunk_bytes = 2048,
	.keytab = { .capacity = 2000,
		    .reply_bytes = 2048,
		    .page_bytes = 256,
		    .alloc = calloc,
		    .free = free },
};

static struct rig {
	union {
		struct env env;
		struct test_env test;
	};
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
	/* Wall clocks minus @now_ns, by tag. */
	uint64_t wall_ns[ORDER_MEMBERS_MAX + 1];
	/* What the member has sent. */
	uint32_t responses_to_leader;
	uint32_t votes_granted;
	uint32_t pre_votes_requested;
	uint64_t acknowledged;
	uint32_t chunks_acknowledged;
	uint64_t round;
	uint32_t transfers;
	/* The latest one to each tag. */
	struct wire_order_check check[ORDER_VOTERS_MAX + 1];
	/* What its service has seen. */
	char applied[512];
	uint64_t evicted;
	uint32_t requests;
	bool service_busy;
} rig;

/* --- environment and service ----------------------------------------------------- */

static uint64_t wall_of(uint32_t tag)
{
	return rig.now_ns + rig.wall_ns[tag];
}

static uint64_t rig_wall(struct env *env)
{
	return wall_of(SELF);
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
	struct wire_order_check check;
	struct wire_order_lead lead;
	struct wire_header h;
	size_t pos = 0;

	assert_int_equal(wire_header_decode(msg, &h), 0);
	rig.responses_to_leader += h.type == WIRE_ORDER_BEAT_ANSWER ||
				   h.type == WIRE_ORDER_APPEND_ANSWER ||
				   h.type == WIRE_ORDER_INSTALL_ANSWER;
	if (!wire_order_vote_answer_decode(msg, &vote))
		rig.votes_granted += vote.granted;
	else if (!wire_order_vote_decode(msg, &request))
		rig.pre_votes_requested += request.pre;
	else if (!wire_order_append_answer_decode(msg, &ack))
		rig.acknowledged = ack.match;
	else if (!wire_order_install_answer_decode(msg, &chunks))
		rig.chunks_acknowledged = chunks.next;
	else if (!wire_order_check_decode(msg, &check))
		rig.check[check.head.to] = check;
	else if (!wire_order_lead_decode(msg, &lead))
		rig.transfers++;
	else if (!wire_order_beat_decode(msg, &beat) &&
		 wire_order_beat_item_list_next(&beat.beats, &pos, &item))
		rig.round = item.round;
	return 0;
}

static bool service_restore_data(void *ctx, struct bytes data)
{
	size_t len = strlen(rig.applied);

	assert_true(len + data.len < sizeof(rig.applied));
	memcpy(rig.applied + len, data.data, data.len);
	return true;
}

static bool service_apply(void *ctx, const struct order_entry *e)
{
	if (rig.service_busy)
		return false;
	rig.requests++;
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

static inline struct order_member member(uint8_t tag)
{
	return (struct order_member){
		.id.b = { tag }, .addr.port = tag, .tag = tag, .roles = ORDER_VOTER
	};
}

static inline struct order_members voters(uint8_t first, uint8_t last)
{
	struct order_members m = { 0 };

	for (uint8_t tag = first; tag <= last; tag++)
		m.v[m.n++] = member(tag);
	return m;
}

static inline void memory_free(void)
{
	if (rig.order)
		keytab_clear(&rig.order->group[0].keytab);
	free(rig.memory);
}

static inline int try_boot(void)
{
	size_t size = order_arena_size(&config);
	struct xos_id id = member(SELF).id;
	struct arena arena;

	memory_free();
	rig.memory = calloc(1, size);
	assert_non_null(rig.memory);
	arena_init(&arena, rig.memory, size);
	timers_init(&rig.timers, rig.slots, TIMERS_MAX);
	memset(rig.applied, 0, sizeof(rig.applied));
	rig.order = order_init(&arena, &rig.env, store_mem_log(rig.log), store_mem_store(rig.store),
			       &id, &config);
	return order_start(rig.order);
}

static inline void boot(void)
{
	assert_int_equal(try_boot(), 0);
}

static inline int setup(void **state)
{
	const char *seed = getenv("XOS_SEED");

	rig = (struct rig){ .now_ns = ENV_SEC };
	test_env_init(&rig.test, &rig.now_ns, &rig.timers, &rig.rng);
	rig.test.ops.wall = rig_wall;
	rig.test.ops.send = rig_send;
	rng_seed(&rig.rng, seed ? strtoull(seed, NULL, 0) : 1);
	rig.log = store_mem_log_create(NULL);
	rig.store = store_mem_create(NULL);
	boot();
	return 0;
}

static inline int teardown(void **state)
{
	store_mem_log_destroy(rig.log);
	store_mem_destroy(rig.store);
	memory_free();
	return 0;
}

#define SCENARIO(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

static inline struct order_info info(void)
{
	struct order_info i;

	order_group_info(rig.g, &i);
	return i;
}

/* --- the others ------------------------------------------------------------------ */

static inline struct wire_order_head head(uint8_t from, uint64_t term)
{
	return (struct wire_order_head){ .group = GROUP, .to = SELF, .from = from, .term = term };
}

static inline void receive(uint8_t from, const struct wire_msg *type, const void *m)
{
	struct env_peer peer = { .id = member(from).id, .addr = member(from).addr };
	uint8_t mem[2048];
	struct buf b = buf_of(mem, sizeof(mem));
	struct wire_header h;

	assert_int_equal(wire_encode(type, m, &b), 0);
	assert_int_equal(wire_header_decode(buf_bytes(&b), &h), 0);
	assert_true(order_recv(rig.order, &peer, &h));
	order_check(rig.order);
}

static inline void reply_to_heartbeat(void)
{
	for (uint8_t tag = SELF + 1; tag <= rig.members.n && rig.round; tag++) {
		struct wire_order_beat_reply r = { head(tag, info().term), .round = rig.round };
		struct wire_order_beat_answer m = { .replies = { .v = &r, .n = 1 } };

		m.wall_ns = wall_of(tag);
		m.has_wall_ns = true;
		if (rig.alive >> tag & 1)
			receive(tag, &wire_order_beat_answer_msg, &m);
	}
	rig.round = 0;
}

static inline void pass(uint32_t ms)
{
	while (ms--) {
		rig.now_ns += ENV_MS;
		timers_pass(&rig.timers, &rig.now_ns, 0);
		if (!rig.disk_stalled)
			store_mem_log_sync(rig.log, STORE_MEM_ALL);
		if (!rig.store_stalled)
			store_mem_sync(rig.store, STORE_MEM_ALL);
		reply_to_heartbeat();
		order_check(rig.order);
	}
}

static inline void start(uint8_t n)
{
	rig.members = voters(SELF, n);
	assert_int_equal(order_group_create(rig.order, GROUP, SELF, &rig.members, &service, NULL,
					    &rig.g),
			 ORDER_OK);
	pass(SOON_MS);
}

static inline void restart_unchecked(void)
{
	store_mem_log_crash(rig.log, 0, 0);
	store_mem_crash(rig.store, 0);
	boot();
	assert_int_equal(order_group_open(rig.order, GROUP, &service, NULL, &rig.g), ORDER_OK);
	pass(SOON_MS);
}

static inline void respond_to_check(uint8_t from, struct wire_order_check m)
{
	m.head = m.head.from ? m.head : head(from, 0);
	m.response = rig.check[from].request;
	receive(from, &wire_order_check_msg, &m);
}

static inline void restart(void)
{
	restart_unchecked();
	for (uint32_t tag = SELF + 1; tag <= rig.members.n; tag++)
		respond_to_check(tag, (struct wire_order_check){ 0 });
}

/* Return: true if the vote is granted. */
static inline bool request_vote(uint8_t from, uint64_t term, uint64_t last_index,
				uint64_t last_term)
{
	struct wire_order_vote m = { head(from, term), last_index, last_term, .force = true };

	rig.votes_granted = 0;
	receive(from, &wire_order_vote_msg, &m);
	pass(SOON_MS);
	return rig.votes_granted;
}

/* Member @term + 1 leads in @term, and sends one entry of that term. */
static inline void append(uint8_t term, uint64_t prev_index, uint64_t prev_term, const char *data)
{
	struct wire_order_entry e = { .kind = WIRE_ORDER_KIND_DATA, .term = term };
	struct wire_order_append m = { head(term + 1, term), prev_index, prev_term,
				       .entries = { .v = &e, .n = 1 } };

	e.data = bytes_str(data);
	receive(term + 1, &wire_order_append_msg, &m);
	pass(SOON_MS);
}

static inline void heartbeat(uint8_t term, uint64_t commit)
{
	struct wire_order_beat_item item = { head(term + 1, term), .commit = commit, .round = 1 };
	struct wire_order_beat m = { .beats = { .v = &item, .n = 1 } };

	receive(term + 1, &wire_order_beat_msg, &m);
	pass(SOON_MS);
}

/* All others vote for the member, and from then on reply to its heartbeats. */
static inline void win_election(void)
{
	for (uint32_t ms = 0; info().role != ORDER_LEADER; ms += SOON_MS) {
		bool pre = info().role == ORDER_ASKING;
		uint64_t term = info().term + pre;

		assert_true(ms < LONG_MS);
		for (uint32_t tag = SELF + 1; tag <= rig.members.n; tag++) {
			struct wire_order_vote_answer m = { head(tag, term), pre, .granted = true };

			m.wall_ns = wall_of(tag);
			m.has_wall_ns = true;
			receive(tag, &wire_order_vote_answer_msg, &m);
		}
		pass(SOON_MS);
	}
	rig.alive = UINT32_MAX;
	pass(SOON_MS);
}

static inline void acknowledge(uint8_t from, uint64_t index)
{
	struct wire_order_append_answer m = { head(from, info().term), .match = index };

	receive(from, &wire_order_append_answer_msg, &m);
	pass(SOON_MS);
}

/* A leader of @n whose first entry is committed. */
static inline void start_leading(uint8_t n)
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
	enum order_status status;
	uint64_t index;
};

static inline void on_done(struct order_op *op, enum order_status status, uint64_t index,
			   struct bytes reply)
{
	struct call *c = op->ctx;

	c->succeeded = status == ORDER_OK;
	c->status = status;
	c->index = index;
}

static inline struct order_op *op_of(struct call *c)
{
	*c = (struct call){ .op = { .done = on_done, .ctx = c } };
	return &c->op;
}

static inline enum order_status propose(struct call *c, struct order_request r)
{
	enum order_status status = order_propose(rig.g, &r, op_of(c));

	pass(SOON_MS);
	return status;
}

#endif
