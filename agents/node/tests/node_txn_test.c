// SPDX-License-Identifier: GPL-2.0-or-later
/* Transactions of whole nodes: many at once, limits, clocks that are wrong. */
#include <common/tests/node_rig.h>

#include <errno.h>

#include <kv/replica/line.h>
#include <kv/api/txn.h>

#define CROWD 60

struct ran {
	struct txn_run run;
	struct txn_step step[2];
	char key[32];
	bool done;
};

static void on_ran(struct txn_run *run)
{
	struct ran *r = run->ctx;

	r->done = true;
}

static void run_begin(struct grid *g, uint32_t i, struct ran *r, uint32_t steps)
{
	r->done = false;
	r->run.done = on_ran;
	r->run.ctx = r;
	r->run.steps = r->run.steps ? r->run.steps : r->step;
	r->run.steps_n = steps;
	assert_int_equal(txn_run_start(node_txns(g->peer[i].node), &r->run), 0);
}

static int run_wait(struct grid *g, uint32_t i, struct ran *r, uint32_t steps)
{
	run_begin(g, i, r, steps);
	while (!r->done)
		step(g);
	return r->run.status;
}

static struct grid *grid_of_three(uint64_t seed)
{
	struct grid *g = grid_new(seed);

	g->ops_max = 64;
	boot_settled(g, 3);
	return g;
}

static struct ran crowd[3 * CROWD];

/* More transactions than a record has room for votes read one key at each node, and write others. */
static struct grid *crowd_begin(uint64_t seed)
{
	struct grid *g = grid_of_three(seed);

	assert_int_equal(ask(g, 0, DHT_PUT, "cfg", "1").op.status, 0);
	run(g, ENV_SEC);
	for (uint32_t n = 0; n < 3 * CROWD; n++) {
		struct ran *r = &crowd[n];

		*r = (struct ran){ 0 };
		snprintf(r->key, sizeof(r->key), "own-%u", n);
		r->step[0] = (struct txn_step){ .kind = TXN_READ, .key = bytes_str("cfg") };
		r->step[1] = (struct txn_step){ .kind = TXN_WRITE, .key = bytes_str(r->key) };
		run_begin(g, n % 3, r, 2);
	}
	return g;
}

/* All of them are committed, and the key can be written. */
static void test_crowd(void **state)
{
	struct grid *g = crowd_begin(21);
	uint32_t left = 3 * CROWD;

	while (left) {
		step(g);
		left = 0;
		for (uint32_t n = 0; n < 3 * CROWD; n++)
			left += !crowd[n].done;
	}
	for (uint32_t n = 0; n < 3 * CROWD; n++)
		assert_int_equal(crowd[n].run.status, 0);
	assert_int_equal(ask(g, 1, DHT_PUT, "cfg", "2").op.status, 0);
	grid_free(g);
}

/*
 * All nodes lose power at any moment. One comes back later than the others: then at the latest what
 * nobody manages any more is ended by the owners, and the key can be written.
 */
static void test_crowd_dies(void **state)
{
	for (uint32_t i = 0; i < 12; i++) {
		struct grid *g = crowd_begin(100 + i);

		run(g, (i + 1) * ENV_MS);
		for (uint32_t n = 0; n < 3; n++)
			crash(g, n, 0);
		boot(g, i % 3);
		boot(g, (i + 1) % 3);
		run(g, 10 * ENV_SEC);
		boot(g, (i + 2) % 3);
		settle(g, 3);
		run(g, 10 * ENV_SEC);
		assert_int_equal(ask(g, 1, DHT_PUT, "cfg", "2").op.status, 0);
		grid_free(g);
	}
}

#define BIG_TXNS 18
#define BIG_KEYS 100

/*
 * A few transactions of many keys are more than a node keeps votes in memory, and their votes more
 * than fit into the record of the key that all of them read.
 */
static void test_big_crowd(void **state)
{
	static char key[BIG_TXNS][BIG_KEYS][128];
	static struct txn_step steps[BIG_TXNS][BIG_KEYS];
	struct grid *g = grid_new(28);
	uint32_t left = BIG_TXNS;

	g->ops_max = 256;
	boot_settled(g, 3);
	for (uint32_t n = 0; n < BIG_TXNS; n++) {
		struct ran *r = &crowd[n];

		*r = (struct ran){ 0 };
		for (uint32_t k = 0; k < BIG_KEYS; k++) {
			snprintf(key[n][k], sizeof(key[n][k]), "%0100u-%u", k, n);
			steps[n][k] = (struct txn_step){ .kind = k ? TXN_WRITE : TXN_READ };
			steps[n][k].key = bytes_str(k ? key[n][k] : "cfg");
		}
		r->run.steps = steps[n];
		run_begin(g, n % 3, r, BIG_KEYS);
	}
	while (left) {
		step(g);
		left = 0;
		for (uint32_t n = 0; n < BIG_TXNS; n++)
			left += !crowd[n].done;
	}
	for (uint32_t n = 0; n < BIG_TXNS; n++)
		assert_int_equal(crowd[n].run.status, 0);
	assert_int_equal(ask(g, 1, DHT_PUT, "cfg", "2").op.status, 0);
	grid_free(g);
}

/*
 * A run that was committed comes again with its id, because its client did not hear of it. Its step
 * meets what it has written itself.
 */
static void test_id_again(void **state)
{
	struct grid *g = grid_of_three(22);
	struct ran r = { .run = { .strict = true } };

	for (uint32_t i = 0; i < 3; i++) {
		r.run.options.id = bytes_str(i < 2 ? "one" : "two");
		r.step[0] = (struct txn_step){ .kind = TXN_TEST_SET, .absent = true };
		r.step[0].key = bytes_str("k");
		assert_int_equal(run_wait(g, i, &r, 1), i < 2 ? 0 : -EEXIST);
		assert_int_equal(r.run.repeated, i == 1);
	}
	/* Given up at any moment, nothing of it is left. */
	for (uint32_t i = 0; i < 12; i++) {
		run_begin(g, 0, &r, 1);
		run(g, i * DELAY_NS / 2);
		txn_run_stop(node_txns(g->peer[0].node), &r.run);
	}
	run(g, ENV_SEC);
	grid_free(g);
}

/* The client is told at once, not when its time is over; and what it invents does no harm. */
static void test_expect(void **state)
{
	static const uint64_t wrong[] = { 1, UINT64_MAX - 1, UINT64_MAX };
	struct grid *g = grid_of_three(23);
	struct ran r = { 0 };
	uint64_t begun;

	assert_int_equal(ask(g, 0, DHT_PUT, "k", "1").op.status, 0);
	for (uint32_t i = 0; i < 3; i++) {
		r.step[0] = (struct txn_step){ .kind = TXN_EXPECT, .version = { wrong[i], 1 } };
		r.step[0].key = bytes_str("k");
		r.step[1] = (struct txn_step){ .kind = TXN_WRITE, .key = bytes_str("other") };
		begun = g->now_ns;
		assert_int_equal(run_wait(g, 1, &r, 2), -ECANCELED);
		assert_true(g->now_ns - begun < 500 * ENV_MS);
		assert_int_equal(ask(g, 1, DHT_PUT, "k", "2").op.status, 0);
		assert_int_equal(ask(g, 1, DHT_PUT, "other", "2").op.status, 0);
	}
	r.step[0] = (struct txn_step){ .kind = TXN_READ, .key = bytes_str("k") };
	assert_int_equal(run_wait(g, 0, &r, 1), 0);
	assert_true(r.step[0].version.counter <= g->now_ns / 1000);
	r.step[0].kind = TXN_EXPECT;
	assert_int_equal(run_wait(g, 2, &r, 2), 0);
	grid_free(g);
}

/*
 * All clocks were years ahead. What was written then can be read, expected and written, and no node
 * takes that time for its own.
 */
static void test_clock_ahead(void **state)
{
	struct grid *g = grid_of_three(24);
	struct ran r = { 0 };
	uint64_t now;

	for (uint32_t i = 0; i < 3; i++)
		g->peer[i].ahead_ns = 10 * 365 * 86400 * ENV_SEC;
	run(g, RING_CLOCK_HOLD_US * 1000 + 10 * ENV_SEC);
	assert_true(ask(g, 2, DHT_PUT, "k", "1").op.version.counter > g->peer[2].ahead_ns / 1000);
	for (uint32_t i = 0; i < 3; i++)
		g->peer[i].ahead_ns = 0;
	run(g, 2 * ENV_SEC);
	for (uint32_t i = 0; i < 3; i++) {
		r.step[0] = (struct txn_step){ .kind = TXN_ADD, .key = bytes_str("k") };
		assert_int_equal(run_wait(g, i % 2, &r, 1), 0);
		r.step[0].kind = TXN_EXPECT;
		r.step[0].version = r.run.version;
		r.step[1] = (struct txn_step){ .kind = TXN_WRITE, .key = bytes_str("k") };
		r.step[1].value = bytes_str("5");
		assert_int_equal(run_wait(g, i % 2, &r, 2), 0);
		now = txn_now(node_txns(g->peer[i % 2].node));
		assert_true(now < g->now_ns / 1000 + 301 * 1000000);
	}
	assert_true(txn_now(node_txns(g->peer[2].node)) < g->now_ns / 1000 + 301 * 1000000);
	grid_free(g);
}

static void on_committed(struct txn_commit *commit)
{
	*(bool *)commit->ctx = true;
}

static void on_step(struct txn_step *step)
{
	*(bool *)step->ctx = true;
}

/* A node whose clock is behind loses once, then its next transaction is no older than the others'. */
static void test_clock_behind(void **state)
{
	struct grid *g = grid_of_three(25);

	g->peer[1].ahead_ns = g->peer[2].ahead_ns = ENV_SEC;
	assert_int_equal(ask(g, 1, DHT_PUT, "k", "1").op.status, 0);
	for (uint32_t i = 0; i < 2; i++) {
		bool stepped = false, committed = false;
		struct txn_step s = { .done = on_step, .ctx = &stepped, .kind = TXN_WRITE };
		struct txn_commit c = { .done = on_committed, .ctx = &committed };
		struct txn *txn;

		s.key = bytes_str("k");
		assert_int_equal(txn_begin(node_txns(g->peer[0].node), NULL, &txn), 0);
		assert_int_equal(txn_do(txn, &s), 0);
		while (!stepped)
			step(g);
		assert_int_equal(txn_commit(txn, &c), 0);
		while (!committed)
			step(g);
		assert_int_equal(c.status, i ? 0 : -ECANCELED);
	}
	grid_free(g);
}

static bool lost_stuck(const struct letter *l)
{
	struct wire_dht_read m;
	struct wire_header h;

	return !wire_header_decode(bytes_of(l->data, l->len), &h) && h.type == WIRE_DHT_READ &&
	       !wire_dht_read_body_decode(&h, &m) && bytes_eq(m.key, bytes_str("stuck"));
}

/* A range meets a key that is just being written, and the node has as many reads as it takes. */
static void test_range_busy(void **state)
{
	struct grid *g = grid_new(26);
	struct asked stuck[7] = { 0 }, put = { 0 }, range;

	boot_settled(g, 3);
	/* The writer knows the owners, so its votes precede the range. */
	assert_int_equal(ask(g, 1, DHT_GET, "k", NULL).op.status, -ENOENT);
	run(g, ENV_SEC);
	g->lost = lost_stuck;
	for (uint32_t i = 0; i < 7; i++) {
		stuck[i].op = (struct dht_op){ .done = on_done, .ctx = &stuck[i] };
		stuck[i].op.kind = DHT_GET;
		stuck[i].op.key = bytes_str("stuck");
		assert_int_equal(node_op(g->peer[0].node, &stuck[i].op), 0);
	}
	put.op = (struct dht_op){ .done = on_done, .ctx = &put, .kind = DHT_PUT };
	put.op.key = bytes_str("k");
	assert_int_equal(node_op(g->peer[1].node, &put.op), 0);
	run(g, 2 * DELAY_NS);
	range = ask(g, 0, DHT_RANGE, "", NULL);
	assert_int_equal(range.op.status, 0);
	assert_int_equal(range.items, 1);
	for (uint32_t i = 0; i < 7; i++)
		node_op_cancel(g->peer[0].node, &stuck[i].op);
	run(g, ENV_SEC);
	grid_free(g);
}

static const struct store_ops *disk_ops;
static uint32_t scans;

static int count_scan(struct store *store, struct bytes from, struct bytes to, store_visit_fn visit,
		      void *ctx)
{
	scans++;
	return disk_ops->scan(store, from, to, visit, ctx);
}

/* The disk of an owner stands still. What it has to refuse costs it no walk over all its keys. */
static void test_disk_stalls(void **state)
{
	struct grid *g = grid_of_three(27);
	struct store *disk = store_mem_store(g->peer[2].disk);
	struct store_ops counting = *disk->ops;
	char key[32];

	/* Until the first repair passes, which scan too, are over. */
	run(g, 30 * ENV_SEC);
	disk_ops = disk->ops;
	counting.scan = count_scan;
	disk->ops = &counting;
	for (uint32_t i = 0; i < 600; i++) {
		struct asked put = { .op = { .done = on_done, .kind = DHT_PUT } };

		key_name(key, sizeof(key), i);
		put.op.ctx = &put;
		put.op.key = bytes_str(key);
		assert_int_equal(node_op(g->peer[0].node, &put.op), 0);
		while (!put.done) {
			g->peer[2].sync_ns = UINT64_MAX;
			step(g);
		}
		assert_int_equal(put.op.status, 0);
		/* By then it has no room for more that waits. */
		if (i == 500)
			scans = 0;
	}
	assert_true(scans < 20);
	disk->ops = disk_ops;
	grid_free(g);
}

/* For each node, bits of the questions of node 0 about "k" that do not reach it. */
static uint32_t unheard[3];
/* Bits of the nodes that scans and checks do not reach; reads do not reach node 0. */
static uint32_t unread;

static bool lost_unheard(const struct letter *l)
{
	struct bytes msg = bytes_of(l->data, l->len);
	struct wire_dht_read read;
	struct wire_dht_scan scan;
	struct wire_txn_ask q;

	if (!wire_dht_read_decode(msg, &read))
		return l->to == 0;
	if (!wire_dht_scan_decode(msg, &scan))
		return unread >> l->to & 1;
	if (wire_txn_ask_decode(msg, &q) || !bytes_eq(q.key, bytes_str("k")))
		return false;
	if (q.what == WIRE_TXN_WHAT_CHECK)
		return unread >> l->to & 1;
	return l->from == 0 && unheard[l->to] >> q.what & 1;
}

static struct grid *grid_with_stale(void)
{
	struct grid *g = grid_new(1);

	boot_settled(g, 3);
	for (uint32_t i = 0; i < 3; i++)
		assert_int_equal(ask(g, i, DHT_PUT, "k", "stale").op.status, 0);
	run(g, ENV_SEC);
	return g;
}

/* A write is prepared at nodes 0 and 2. Node 1 has not heard the decision yet; node 2 never will. */
static void write_past_second(struct grid *g)
{
	g->lost = lost_unheard;
	unread = 1 << 0 | 1 << 2;
	unheard[1] = 1 << WIRE_TXN_WHAT_PREPARE;
	unheard[2] = ~unheard[1];
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "acknowledged").op.status, 0);
}

/* Node 1 has answered a reader. Node 2 does when the write is forgotten and it has given up its vote. */
static void forget_write(struct grid *g, const bool *answered)
{
	struct asked doubt = {
		.op = { .done = on_done, .ctx = &doubt, .kind = DHT_GET, .key = bytes_str("k") }
	};

	assert_int_equal(node_op(g->peer[1].node, &doubt.op), 0);
	run(g, 50 * ENV_MS);
	unheard[1] = 0;
	unheard[2] = UINT32_MAX;
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "later").op.status, 0);
	while (!doubt.done)
		step(g);
	unread = 1 << 0;
	while (!*answered)
		step(g);
}

static void across_forgetting(enum dht_kind kind)
{
	struct asked a = {
		.op = { .done = on_done, .ctx = &a, .kind = kind, .key = bytes_str("k") }
	};
	struct grid *g = grid_with_stale();

	write_past_second(g);
	assert_int_equal(node_op(g->peer[1].node, &a.op), 0);
	forget_write(g, &a.done);
	assert_string_equal(a.value, "later");
	grid_free(g);
}

static void test_read_across_forgetting(void **state)
{
	across_forgetting(DHT_GET);
}

static void test_range_across_forgetting(void **state)
{
	across_forgetting(DHT_RANGE);
}

static void on_commit(struct txn_commit *c)
{
	*(bool *)c->ctx = true;
}

/* What a transaction has read must still be there when it commits, also when it writes nothing. */
static void test_check_across_forgetting(void **state)
{
	bool read = false, ended = false;
	struct txn_step s = {
		.done = on_step, .ctx = &read, .kind = TXN_READ, .key = bytes_str("k")
	};
	struct txn_commit c = { .done = on_commit, .ctx = &ended };
	struct grid *g = grid_with_stale();
	struct txn *txn;

	assert_int_equal(txn_begin(node_txns(g->peer[1].node), &(struct txn_options){ 0 }, &txn),
			 0);
	assert_int_equal(txn_do(txn, &s), 0);
	run(g, 50 * ENV_MS);
	assert_true(read);
	s.key = bytes_str("other");
	assert_int_equal(txn_do(txn, &s), 0);
	run(g, 50 * ENV_MS);
	write_past_second(g);
	assert_int_equal(txn_commit(txn, &c), 0);
	forget_write(g, &ended);
	assert_int_equal(c.status, -ECANCELED);
	grid_free(g);
}

/* A client that does the same again as soon as it has ended. */
struct eager {
	struct ran ran;
	uint32_t ended;
	uint64_t begun_ns;
	uint64_t longest_ns;
};

/* A client at each of three nodes does one kind of step on one key, for 5 seconds. */
static void contend(struct grid *g, const enum txn_kind *kinds, struct eager *e)
{
	uint64_t end = g->now_ns + 5 * ENV_SEC;
	uint32_t busy = 0;

	do {
		for (uint32_t i = 0; i < 3; i++) {
			if (e[i].ran.done) {
				assert_int_equal(e[i].ran.run.status, 0);
				if (g->now_ns - e[i].begun_ns > e[i].longest_ns)
					e[i].longest_ns = g->now_ns - e[i].begun_ns;
				e[i].ran.done = false;
				e[i].ended++;
				busy &= ~(1u << i);
			}
			if (busy >> i & 1 || g->now_ns >= end)
				continue;
			e[i].ran.step[0] = (struct txn_step){ .kind = kinds[i], .number = 1 };
			e[i].ran.step[0].key = bytes_str("hot");
			e[i].ran.step[0].value = bytes_str("0");
			e[i].begun_ns = g->now_ns;
			run_begin(g, i, &e[i].ran, 1);
			busy |= 1u << i;
		}
		step(g);
	} while (busy);
}

/* No node keeps a hot key for itself. A commit takes 1.4 ms here. */
static void test_hot_key_is_shared(void **state)
{
	static const enum txn_kind kinds[][3] = {
		{ TXN_ADD, TXN_ADD, TXN_ADD },	   { TXN_WRITE, TXN_WRITE, TXN_WRITE },
		{ TXN_WRITE, TXN_ADD, TXN_ADD },   { TXN_WRITE, TXN_WRITE, TXN_ADD },
		{ TXN_WRITE, TXN_READ, TXN_READ }, { TXN_ADD, TXN_ADD, TXN_READ },
	};

	for (uint32_t k = 0; k < sizeof(kinds) / sizeof(kinds[0]); k++) {
		struct grid *g = grid_of_three(70 + k);
		struct eager e[3] = { 0 };

		contend(g, kinds[k], e);
		for (uint32_t i = 0; i < 3; i++) {
			assert_in_range(e[i].ended, 700, 6000);
			assert_in_range(e[i].longest_ns, 0, 50 * ENV_MS);
		}
		grid_free(g);
	}
}

/* Who finds another value than it expects does not write in its turn: that ends by itself. */
static void test_turn_unused(void **state)
{
	static const enum txn_kind kinds[] = { TXN_ADD, TXN_TEST_SET, TXN_TEST_SET };
	struct grid *g = grid_of_three(80);
	struct eager e[3] = { 0 };
	const struct dht_counters *c = dht_counters(node_dht(g->peer[0].node));
	uint64_t waits;

	contend(g, kinds, e);
	assert_true(c->turns_unused);
	for (uint32_t i = 0; i < 3; i++)
		assert_in_range(e[i].longest_ns, 0, 3 * DHT_TURN_NS);

	/* Without a writer nobody waits for anybody. */
	run(g, ENV_SEC);
	waits = c->line_waits;
	contend(g, (const enum txn_kind[]){ TXN_TEST_SET, TXN_TEST_SET, TXN_TEST_SET }, e);
	assert_int_equal(c->line_waits, waits);
	grid_free(g);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_read_across_forgetting),
		cmocka_unit_test(test_range_across_forgetting),
		cmocka_unit_test(test_check_across_forgetting),
		cmocka_unit_test(test_crowd),
		cmocka_unit_test(test_crowd_dies),
		cmocka_unit_test(test_big_crowd),
		cmocka_unit_test(test_id_again),
		cmocka_unit_test(test_expect),
		cmocka_unit_test(test_clock_ahead),
		cmocka_unit_test(test_clock_behind),
		cmocka_unit_test(test_range_busy),
		cmocka_unit_test(test_disk_stalls),
		cmocka_unit_test(test_hot_key_is_shared),
		cmocka_unit_test(test_turn_unused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
