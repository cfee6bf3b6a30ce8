// SPDX-License-Identifier: GPL-2.0-or-later
/* Calls between a log, a container and another vnoded that all do what the test says. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/tests/test_env.h>
#include <vnode/lifecycle/lifecycle.h>

#define GROUP	   9
#define TIMERS_MAX 64
#define KEYS_MAX   100

static struct world {
	union {
		struct env env;
		struct test_env test;
	};
	uint64_t now_ns;
	uint64_t dice;
	struct timers timers;
	struct timers_entry slots[TIMERS_MAX + 1];
	struct vnoded d;
	struct replica r;
	uint64_t applied;
	/* The index after which keys have a lifetime. */
	uint64_t revised;
	bool revising;
	/* With members, there is no replica here. */
	struct place place;
	struct order_member leader;
	bool leads;
	bool led;
	/* the last proposal */
	struct order_op *op;
	struct order_keep keep;
	struct order_ident ident;
	uint32_t proposals;
	uint32_t changes;
	/* the last call that was sent to another vnoded */
	uint64_t ticket;
	uint32_t calls;
	uint32_t checks;
	uint32_t answers;
	struct wire_vn_answer answer;
	uint32_t done;
	enum wire_vn_result result;
} w;

/* --- environment ----------------------------------------------------------------- */

static uint64_t env_dice(struct env *env)
{
	return w.dice += 2;
}

static int env_post(struct env *env, const struct xos_addr *to, enum env_channel channel,
		    struct bytes msg)
{
	struct wire_vn_call call;
	struct wire_header h;

	assert_int_equal(wire_header_decode(msg, &h), 0);
	if (h.type == WIRE_VN_CALL) {
		assert_int_equal(wire_vn_call_body_decode(&h, &call), 0);
		w.ticket = call.ticket;
		w.calls++;
	}
	w.checks += h.type == WIRE_VN_CHECK;
	if (h.type == WIRE_VN_ANSWER) {
		assert_int_equal(wire_vn_answer_body_decode(&h, &w.answer), 0);
		w.answers++;
	}
	return 0;
}

struct env *env_uv_env(struct env_uv *e)
{
	return &w.env;
}

static void pass(uint64_t ns)
{
	timers_pass(&w.timers, &w.now_ns, ns);
}

/* --- the log, the container, the others -------------------------------------------- */

enum order_status order_propose(struct order_group *g, const struct order_request *r,
				struct order_op *op)
{
	if (!w.leads)
		return ORDER_NOT_LEADER;
	w.proposals++;
	w.op = op;
	w.keep = r->keep;
	w.ident = r->ident;
	return ORDER_OK;
}

enum order_status order_session_open(struct order_group *g, uint64_t owner, struct order_op *op)
{
	return ORDER_NOT_LEADER;
}

enum order_status order_read(struct order_group *g, struct order_op *op)
{
	return ORDER_NOT_LEADER;
}

void order_cancel(struct order_op *op)
{
	w.op = NULL;
}

bool order_leader(const struct order_group *g, struct order_member *out)
{
	*out = w.leader;
	return w.led;
}

bool vnode_admit(struct vnode *v)
{
	return true;
}

bool vnode_read_only(const struct vnode *v, struct bytes operation, bool get)
{
	return false;
}

bool vnode_keyed(const struct vnode *v)
{
	return true;
}

const struct vnode_about *vnode_about(const struct vnode *v)
{
	return NULL;
}

bool vnode_described(const struct vnode *v)
{
	return true;
}

bool vnode_reads(const struct vnode *v, struct bytes operation, bool get)
{
	return false;
}

bool vnode_read(struct vnode *v, uint64_t ticket, struct bytes operation, bool get)
{
	return false;
}

void hostio_hurry(struct hostio *h)
{
}

struct replica *replica_by_id(struct vnoded *d, uint64_t id)
{
	return w.place.n ? NULL : &w.r;
}

bool leader_refuses(struct replica *r, const struct call_request *q, struct wire_vn_answer *a)
{
	return false;
}

bool absence_holds(struct replica *r)
{
	return false;
}

bool replica_current(const struct replica *r)
{
	return true;
}

bool revision_pending(const struct replica *r)
{
	return w.revising;
}

bool revision_keeps_keys(const struct replica *r, uint64_t index)
{
	return w.revised <= index;
}

bool replica_propose(struct replica *r, struct bytes entry, enum order_room room)
{
	return false;
}

uint64_t replica_applied(const struct replica *r)
{
	return w.applied;
}

struct place *place_by_group(struct vnoded *d, uint64_t group)
{
	return w.place.n ? &w.place : NULL;
}

struct place *place_by_name(struct vnoded *d, struct bytes name)
{
	return place_by_group(d, GROUP);
}

bool place_registered(struct vnoded *d, struct bytes name)
{
	return false;
}

uint32_t place_ask(struct vnoded *d, struct bytes name, uint64_t ticket)
{
	return 0;
}

bool place_choose(struct place *p, uint64_t since_ns)
{
	p->at = p->heard_ns[0] < since_ns;
	return p->heard_ns[p->at] >= since_ns;
}

void change_begin(struct replica *r, uint64_t ticket, const struct wire_vn_change *m)
{
	w.changes++;
}

struct control_client *control_client_get(struct control_client *c)
{
	return c;
}

void control_client_put(struct control_client *c)
{
}

int control_send(struct control_client *c, struct bytes msg)
{
	return 0;
}

void control_done(struct control_client *c, uint32_t seq, int err, const char *fmt, ...)
{
}

/* --- helpers --------------------------------------------------------------------- */

static void role(bool leads, uint8_t leader)
{
	w.leads = leads;
	w.led = leader != 0;
	w.leader.addr.ip[15] = leader;
	w.r.role = leads ? ORDER_LEADER : ORDER_FOLLOWER;
}

static int setup(void **state)
{
	memset(&w, 0, sizeof(w));
	test_env_init(&w.test, &w.now_ns, &w.timers, NULL);
	w.test.ops.random = env_dice;
	w.test.ops.send = env_post;
	w.now_ns = ENV_SEC;
	w.dice = 1001;
	timers_init(&w.timers, w.slots, TIMERS_MAX);
	CDS_INIT_LIST_HEAD(&w.d.calls);
	w.d.config.keys_max = KEYS_MAX;
	w.d.config.idempotency_minutes = 2;
	w.revised = UINT64_MAX;
	w.r.id = GROUP;
	return 0;
}

static int teardown(void **state)
{
	calls_end(&w.d, 0);
	return 0;
}

static void done(void *ctx, const struct wire_vn_answer *a)
{
	w.done++;
	w.result = a->result;
}

static void ask(uint64_t key)
{
	struct call_request q = { .kind = CALL_REQUEST,
				  .group = GROUP,
				  .session = key ? ORDER_KEY | key : 0,
				  .number = key,
				  .operation = bytes_str("add"),
				  .args = bytes_str("1") };

	call_begin(&w.d, &q, done, NULL);
}

/* What the other vnoded says to the call that was sent to it. */
static void answered(enum wire_vn_result result)
{
	struct wire_vn_answer a = { .ticket = w.ticket, .result = result };

	call_answered(&w.d, &a);
}

static void log_says(enum order_status status)
{
	struct order_op *op = w.op;

	w.op = NULL;
	op->done(op, status, 7, bytes_of(NULL, 0));
}

static void from_peer(uint64_t ticket)
{
	struct env_peer peer = { .id.b = { 1 } };
	struct wire_vn_call m = { .ticket = ticket,
				  .group = GROUP,
				  .session = ORDER_KEY | 3,
				  .number = 1,
				  .operation = bytes_str("add"),
				  .args = bytes_str("1") };

	call_from_peer(&w.d, &peer, &m);
}

static void check(uint64_t ticket)
{
	struct env_peer peer = { .id.b = { 1 } };
	struct wire_vn_check m = { .ticket = ticket };

	call_check(&w.d, &peer, &m);
}

/* --- tests ----------------------------------------------------------------------- */

/* While a call is being done it is not begun again, however often it is sent. */
static void test_sent_again(void **state)
{
	role(true, 1);
	from_peer(5);
	from_peer(5);
	check(5);
	assert_int_equal(w.proposals, 1);
	assert_int_equal(w.d.by_ticket.n, 1);
	assert_int_equal(w.answers, 0);
	from_peer(6);
	assert_int_equal(w.proposals, 2);
	log_says(ORDER_OK);
	assert_int_equal(w.answers, 1);
	check(6);
	assert_int_equal(w.answers, 2);
	assert_int_equal(w.answer.ticket, 6);
	assert_int_equal(w.answer.result, WIRE_VN_RESULT_UNKNOWN);
	from_peer(6);
	assert_int_equal(w.proposals, 3);
}

/* A request that was sent to a leader may be done, whatever later tries come to. */
static void test_maybe(void **state)
{
	role(false, 2);
	ask(3);
	assert_int_equal(w.calls, 1);
	role(false, 0);
	pass(30 * ENV_SEC);
	assert_int_equal(w.done, 1);
	assert_int_equal(w.result, WIRE_VN_RESULT_UNKNOWN);
}

/* Nor when that leader is gone, and who is asked next has no replica any more. */
static void test_maybe_closed(void **state)
{
	role(false, 2);
	ask(3);
	role(false, 3);
	pass(ENV_SEC);
	answered(WIRE_VN_RESULT_NO_GROUP);
	pass(30 * ENV_SEC);
	answered(WIRE_VN_RESULT_NO_GROUP);
	assert_int_equal(w.done, 1);
	assert_int_equal(w.result, WIRE_VN_RESULT_UNKNOWN);
}

/* Where each try said that nothing was done, nothing was. */
static void test_not_done(void **state)
{
	role(false, 2);
	ask(3);
	answered(WIRE_VN_RESULT_BUSY);
	role(false, 0);
	pass(30 * ENV_SEC);
	assert_int_equal(w.done, 1);
	assert_int_equal(w.result, WIRE_VN_RESULT_NOT_LEADER);
}

/* When the log may have forgotten the key the request is not sent again. */
static void test_key_forgotten(void **state)
{
	role(false, 2);
	ask(3);
	pass(600 * ENV_MS);
	assert_int_equal(w.calls, 2);
	w.applied = KEYS_MAX / 2;
	pass(ENV_SEC);
	assert_int_equal(w.calls, 2);
	assert_true(w.checks > 0);
	assert_int_equal(w.done, 0);
	role(false, 3);
	pass(ENV_SEC);
	assert_int_equal(w.calls, 2);
	assert_int_equal(w.done, 1);
	assert_int_equal(w.result, WIRE_VN_RESULT_UNKNOWN);
}

static void test_key_with_lifetime_is_sent_again(void **state)
{
	w.revised = 0;
	role(false, 2);
	ask(3);
	w.applied = 100ULL * KEYS_MAX;
	role(false, 3);
	pass(600 * ENV_MS);
	assert_int_equal(w.calls, 2);
	assert_int_equal(w.done, 0);
}

static void test_only_client_keys_get_a_lifetime(void **state)
{
	struct call_request own = { .kind = CALL_REQUEST,
				    .group = GROUP,
				    .session = ORDER_KEY | 4,
				    .number = 1,
				    .own_key = true,
				    .operation = bytes_str("add") };

	role(true, 1);
	w.revising = true;
	ask(3);
	assert_int_equal(w.proposals, 0);
	w.revising = false;
	w.revised = 0;
	pass(100 * ENV_MS);
	assert_int_equal(w.keep.seconds, 120);
	log_says(ORDER_KEYS_FULL);
	assert_int_equal(w.done, 1);
	assert_int_equal(w.result, WIRE_VN_RESULT_BUSY);
	call_begin(&w.d, &own, done, NULL);
	assert_int_equal(w.proposals, 2);
	assert_int_equal(w.keep.seconds, 0);
}

static void test_sessions_are_checked_from_revision_5(void **state)
{
	struct call_request q = { .kind = CALL_REQUEST,
				  .group = GROUP,
				  .session = 4,
				  .number = 1,
				  .owner = 7,
				  .operation = bytes_str("add") };

	role(true, 1);
	w.revised = UINT64_MAX;
	call_begin(&w.d, &q, done, NULL);
	assert_int_equal(w.proposals, 1);
	assert_true(!w.ident.owner && !w.ident.print);
	w.revised = 0;
	call_begin(&w.d, &q, done, NULL);
	assert_true(w.ident.owner == 7 && w.ident.print);
}

/* Call through the first of two members. Only the second one responds afterwards. */
static void relay_and_lose_member(uint64_t key)
{
	struct call_request q = { .kind = CALL_REQUEST,
				  .name = bytes_str("test"),
				  .session = key ? ORDER_KEY | key : 0,
				  .number = key,
				  .operation = bytes_str("add") };

	w.place = (struct place){ .group = GROUP, .n = 2, .heard_ns = { w.now_ns, w.now_ns } };
	assert_int_equal(xos_addr_parse("127.0.0.1", 1, &w.place.member[0]), 0);
	assert_int_equal(xos_addr_parse("127.0.0.2", 1, &w.place.member[1]), 0);
	call_begin(&w.d, &q, done, NULL);
	assert_int_equal(w.calls, 1);
	for (int i = 0; i < 6; i++) {
		pass(200 * ENV_MS);
		w.place.heard_ns[1] = w.now_ns;
	}
}

static void test_relay_without_key_waits(void **state)
{
	relay_and_lose_member(0);
	assert_int_equal(w.calls, 1);
	assert_int_equal(w.done, 0);
}

static void test_relay_with_key_moves_on(void **state)
{
	relay_and_lose_member(3);
	assert_int_equal(w.calls, 2);
	/* Once the log may have evicted the key, no member will take the call. */
	w.place.applied = KEYS_MAX / 2;
	answered(WIRE_VN_RESULT_UNKNOWN);
	assert_int_equal(w.done, 1);
	assert_int_equal(w.result, WIRE_VN_RESULT_UNKNOWN);
}

static void test_index_of_a_deleted_group_ignored(void **state)
{
	struct wire_vn_answer a = { .result = WIRE_VN_RESULT_OK, .index = 100 };

	relay_and_lose_member(3);
	w.place.group++;
	a.ticket = w.ticket;
	call_answered(&w.d, &a);
	assert_int_equal(w.done, 1);
	assert_int_equal(w.place.applied, 0);
}

static void test_one_key_admits_a_current_copy(void **state)
{
	w.d.config.keys_max = 1;
	assert_true(call_key_kept(&w.d, 10, 10));
	assert_false(call_key_kept(&w.d, 10, 11));
}

/* The sender may have had the call executed elsewhere while this copy waited in a hung relay. */
static void test_late_copy_refused(void **state)
{
	struct env_peer peer = { .id.b = { 1 } };
	struct wire_vn_call m = { .ticket = 5,
				  .group = GROUP,
				  .session = ORDER_KEY | 3,
				  .number = 1,
				  .operation = bytes_str("add"),
				  .first = 10,
				  .relay = 10 };

	role(true, 1);
	w.applied = 10 + KEYS_MAX / 2;
	for (uint32_t forwarded = 0; forwarded < 2; forwarded++) {
		m.has_first = forwarded;
		m.has_relay = !forwarded;
		call_from_peer(&w.d, &peer, &m);
		assert_int_equal(w.proposals, 0);
		assert_int_equal(w.answers, forwarded + 1);
		assert_int_equal(w.answer.result, WIRE_VN_RESULT_NOT_LEADER);
		assert_int_equal(w.answer.index, w.applied);
	}
	m.first = w.answer.index;
	call_from_peer(&w.d, &peer, &m);
	assert_int_equal(w.proposals, 1);
}

/* A replica that had the request says nothing any more: a key finds out elsewhere. */
static void test_lost(void **state)
{
	role(true, 1);
	ask(0);
	log_says(ORDER_OK);
	ask(3);
	assert_int_equal(w.done, 0);
	role(false, 2);
	calls_lost(&w.d, GROUP);
	assert_int_equal(w.done, 0);
	pass(100 * ENV_MS);
	assert_int_equal(w.done, 1);
	assert_int_equal(w.result, WIRE_VN_RESULT_UNKNOWN);
	assert_int_equal(w.calls, 1);
	answered(WIRE_VN_RESULT_OK);
	assert_int_equal(w.done, 2);
	assert_int_equal(w.result, WIRE_VN_RESULT_OK);
}

static void ask_change(void)
{
	struct wire_vn_change m = { .add = { .ip[15] = 4, .port = 7430 }, .has_add = true };
	uint8_t room[128];
	struct buf b = buf_of(room, sizeof(room));
	struct call_request q = { .kind = CALL_CHANGE, .group = GROUP };

	assert_int_equal(wire_vn_change_encode(&m, &b), 0);
	q.args = buf_bytes(&b);
	call_begin(&w.d, &q, done, NULL);
}

/* A change of the members goes where the leadership goes; all that ask for it hear its end. */
static void test_change(void **state)
{
	struct wire_vn_answer a = { .result = WIRE_VN_RESULT_NOT_LEADER };

	role(false, 2);
	ask_change();
	assert_int_equal(w.calls, 1);
	role(true, 1);
	calls_again(&w.d, GROUP);
	pass(100 * ENV_MS);
	assert_int_equal(w.changes, 1);
	answered(WIRE_VN_RESULT_NOT_LEADER);
	calls_again(&w.d, GROUP);
	ask_change();
	pass(ENV_SEC);
	assert_int_equal(w.changes, 2);
	assert_int_equal(w.done, 0);
	pass(60 * ENV_SEC);
	role(false, 3);
	calls_changed(&w.d, GROUP, &a);
	pass(100 * ENV_MS);
	assert_int_equal(w.done, 0);
	assert_int_equal(w.calls, 3);
	pass(60 * ENV_SEC);
	answered(WIRE_VN_RESULT_NOT_LEADER);
	assert_int_equal(w.done, 0);
	role(true, 1);
	calls_again(&w.d, GROUP);
	pass(100 * ENV_MS);
	a.result = WIRE_VN_RESULT_OK;
	calls_changed(&w.d, GROUP, &a);
	assert_int_equal(w.done, 2);
	assert_int_equal(w.result, WIRE_VN_RESULT_OK);
}

/* The leader that was asked is the one that goes. */
static void test_change_of_leader(void **state)
{
	role(false, 3);
	ask_change();
	answered(WIRE_VN_RESULT_UNKNOWN);
	pass(100 * ENV_MS);
	answered(WIRE_VN_RESULT_NO_GROUP);
	assert_int_equal(w.done, 0);
	role(false, 2);
	pass(100 * ENV_MS);
	answered(WIRE_VN_RESULT_OK);
	assert_int_equal(w.done, 1);
	assert_int_equal(w.result, WIRE_VN_RESULT_OK);
}

static void test_calls_max(void **state)
{
	role(true, 1);
	for (uint32_t round = 1; round <= 2; round++) {
		for (uint32_t i = 0; i <= VNODED_CALLS_MAX; i++)
			ask(0);
		assert_int_equal(w.d.calls_full, round);
		calls_end(&w.d, 0);
		assert_null(w.d.by_ticket.bucket);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_sent_again, setup, teardown),
		cmocka_unit_test_setup_teardown(test_maybe, setup, teardown),
		cmocka_unit_test_setup_teardown(test_maybe_closed, setup, teardown),
		cmocka_unit_test_setup_teardown(test_not_done, setup, teardown),
		cmocka_unit_test_setup_teardown(test_key_forgotten, setup, teardown),
		cmocka_unit_test_setup_teardown(test_key_with_lifetime_is_sent_again, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_only_client_keys_get_a_lifetime, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_sessions_are_checked_from_revision_5, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_relay_without_key_waits, setup, teardown),
		cmocka_unit_test_setup_teardown(test_relay_with_key_moves_on, setup, teardown),
		cmocka_unit_test_setup_teardown(test_index_of_a_deleted_group_ignored, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_one_key_admits_a_current_copy, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_late_copy_refused, setup, teardown),
		cmocka_unit_test_setup_teardown(test_lost, setup, teardown),
		cmocka_unit_test_setup_teardown(test_change, setup, teardown),
		cmocka_unit_test_setup_teardown(test_change_of_leader, setup, teardown),
		cmocka_unit_test_setup_teardown(test_calls_max, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
