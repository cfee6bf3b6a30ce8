// SPDX-License-Identifier: GPL-2.0-or-later
/* The order of the writes of a session, on five whole nodes. The test is the front end. */
#include <common/tests/node_rig.h>

#include <kv/runner/session.h>

#define NODES	   5
#define SESSIONS   4
#define WRITES_MAX 2048
#define PENDING	   1

struct write {
	struct kv_write w;
	struct txn_run run;
	struct txn_step step;
	struct env_timer slot;
	char key[16];
	char value[16];
	int status;
	bool started;
	uint32_t rank;
};

/* @slot_ns: the longest wait for a slot. @no_slots: none is granted. */
static struct {
	struct grid *g;
	struct env *env;
	struct kv_sessions all;
	struct kv_session session[SESSIONS];
	bool full[SESSIONS];
	struct write write[WRITES_MAX];
	uint32_t writes;
	uint32_t ended;
	int pins;
	uint64_t slot_ns;
	bool no_slots;
} t;

static struct write *write_of(struct kv_write *w)
{
	return caa_container_of(w, struct write, w);
}

static void on_slot(void *ctx)
{
	kv_session_admitted(ctx);
}

static void on_admit(struct kv_write *w, size_t batch_bytes)
{
	write_of(w)->slot = (struct env_timer){ .fire = on_slot, .ctx = w };
	if (t.slot_ns)
		env_timer_set(t.env, &write_of(w)->slot, env_random_below(t.env, t.slot_ns));
	else if (!t.no_slots)
		kv_session_admitted(w);
}

static void on_release(struct kv_write *w)
{
	env_timer_cancel(t.env, &write_of(w)->slot);
}

static void on_end(struct kv_write *w, int status, bool started)
{
	struct write *x = write_of(w);

	assert_int_equal(x->status, PENDING);
	x->status = status;
	x->started = started;
	x->rank = t.ended++;
}

static void on_run(struct txn_run *run)
{
	struct kv_write *w = run->ctx;

	kv_session_failed(w->session, run->status);
	kv_session_leave(w->session);
	on_end(w, run->status, true);
}

static void on_start(struct kv_write *w)
{
	struct write *x = write_of(w);

	x->step = (struct txn_step){ .kind = w->value.len ? TXN_WRITE : TXN_DELETE,
				     .key = w->key,
				     .value = w->value };
	x->run = (struct txn_run){
		.done = on_run, .ctx = w, .steps = &x->step, .steps_n = 1, .strict = true
	};
	kv_session_enter(w->session, w->kind == KV_TXN);
	assert_int_equal(txn_run_start(t.all.txns, &x->run), 0);
}

static void on_full(struct kv_session *s, bool full)
{
	assert_int_not_equal(t.full[s - t.session], full);
	t.full[s - t.session] = full;
}

static void on_pin(struct kv_session *s, bool pinned)
{
	t.pins += pinned ? 1 : -1;
}

/* The value is the number of the write. */
static struct write *submit(uint32_t session, enum kv_write_kind kind, const char *key)
{
	struct write *x = &t.write[t.writes];

	assert_true(t.writes < WRITES_MAX);
	snprintf(x->key, sizeof(x->key), "%s", key);
	if (kind != KV_DELETE)
		snprintf(x->value, sizeof(x->value), "%u", t.writes);
	t.writes++;
	x->status = PENDING;
	x->w = (struct kv_write){
		.kind = kind, .key = bytes_str(x->key), .value = bytes_str(x->value), .bytes = 64
	};
	kv_session_submit(&t.all, &t.session[session], &x->w);
	return x;
}

static void finish(void)
{
	for (uint64_t end = t.g->now_ns + 60 * ENV_SEC; t.ended < t.writes; step(t.g))
		assert_true(t.g->now_ns < end);
}

/* An empty @value stands for an absent key. */
static void expect_stored(const char *key, const char *value)
{
	struct asked a = ask(t.g, 1, DHT_GET, key, NULL);

	assert_int_equal(a.op.status, *value ? 0 : -ENOENT);
	assert_string_equal(a.value, value);
}

static void test_last_write_of_each_key_wins(void **state)
{
	const struct write *last[SESSIONS][4] = { 0 }, *previous[SESSIONS] = { 0 };

	t.slot_ns = 3 * ENV_MS;
	while (t.writes < WRITES_MAX - 1) {
		uint32_t s = (uint32_t)env_random_below(t.env, SESSIONS),
			 k = (uint32_t)env_random_below(t.env, 4);
		uint64_t draw = env_random_below(t.env, 20);
		const char key[] = { (char)('a' + 7 * k), (char)('0' + s), 0 };

		last[s][k] = submit(s, draw <= KV_TXN ? (enum kv_write_kind)draw : KV_PUT, key);
		/* It also separates transactions, which would be concurrent. */
		submit(s, KV_PUT, "shared");
		run(t.g, env_random_below(t.env, ENV_MS));
	}
	finish();
	for (const struct write *x = t.write; x < t.write + t.writes; x++) {
		const struct write **before = &previous[x->w.session - t.session];

		assert_int_equal(x->status, 0);
		assert_true(!*before || (*before)->rank < x->rank);
		*before = x;
	}
	for (uint32_t i = 0; i < SESSIONS * 4; i++)
		expect_stored(last[i / 4][i % 4]->key, last[i / 4][i % 4]->value);
	assert_true(t.all.batched > WRITES_MAX / 2 && t.all.batches_waited);
}

static void test_transaction_waits_for_a_put(void **state)
{
	struct write *put = submit(0, KV_PUT, "k"), *txn;

	t.no_slots = true;
	run(t.g, ENV_MS);
	t.no_slots = false;
	txn = submit(0, KV_TXN, "k");
	run(t.g, ENV_SEC);
	kv_session_admitted(&put->w);
	finish();
	expect_stored("k", txn->value);
}

static void test_split_batch_keeps_its_place(void **state)
{
	struct write *first = submit(0, KV_PUT, "k"), *invalid = submit(0, KV_PUT, "");
	struct write *later = submit(0, KV_ALONE, "k");

	finish();
	assert_int_equal(t.all.batches_split, 1);
	assert_int_equal(first->status, 0);
	assert_int_equal(invalid->status, -EINVAL);
	expect_stored("k", later->value);
}

static void test_no_write_follows_a_dropped_one(void **state)
{
	struct write *dropped = submit(0, KV_PUT, "a"), *later = submit(0, KV_PUT, "b");

	t.no_slots = true;
	run(t.g, ENV_MS);
	t.no_slots = false;
	kv_session_cancel(&dropped->w);
	t.ended++;
	finish();
	expect_stored("b", "");
	assert_int_equal(later->status, -ECONNRESET);
}

static void test_batch_does_not_wait_for_a_stalled_one(void **state)
{
	struct write *stalled = submit(0, KV_PUT, "k"), *other;

	submit(0, KV_PUT, "a");
	t.no_slots = true;
	run(t.g, ENV_MS);
	t.no_slots = false;
	submit(1, KV_PUT, "k");
	other = submit(1, KV_PUT, "b");
	run(t.g, 100 * ENV_MS);
	assert_int_equal(other->status, PENDING);
	run(t.g, ENV_SEC);
	assert_int_equal(other->status, 0);
	kv_session_admitted(&stalled->w);
	finish();
	expect_stored("k", stalled->value);
}

static void test_outage_fails_the_queue_at_once(void **state)
{
	for (uint32_t i = 0; i < NODES - 1; i++)
		crash(t.g, i, 0);
	while (!t.full[0])
		submit(0, KV_ALONE, "k");
	assert_int_equal(t.writes, WRITE_QUEUE_MAX);
	finish();
	assert_false(t.full[0] || t.write[t.writes - 1].started);
	assert_true(t.all.abandoned > WRITE_QUEUE_MAX / 2);
}

static int setup(void **state)
{
	static const struct kv_session_ops ops = { on_admit, on_release, on_start, on_end,
						   on_full,  on_pin,	 calloc,   free };

	memset(&t, 0, sizeof(t));
	t.g = grid_new(1);
	t.g->ops_max = 32;
	boot_settled(t.g, NODES);
	t.env = &t.g->peer[NODES - 1].env;
	kv_sessions_init(&t.all, t.env, node_txns(t.g->peer[NODES - 1].node), &ops);
	return 0;
}

static int teardown(void **state)
{
	grid_free(t.g);
	assert_int_equal(t.pins, 0);
	assert_int_equal(t.all.combiner.reserved.n, 0);
	for (uint32_t i = 0; i < SESSIONS; i++)
		assert_true(kv_session_ready(&t.session[i], false));
	return 0;
}

#define SESSION_TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		SESSION_TEST(test_last_write_of_each_key_wins),
		SESSION_TEST(test_transaction_waits_for_a_put),
		SESSION_TEST(test_split_batch_keeps_its_place),
		SESSION_TEST(test_no_write_follows_a_dropped_one),
		SESSION_TEST(test_batch_does_not_wait_for_a_stalled_one),
		SESSION_TEST(test_outage_fails_the_queue_at_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
