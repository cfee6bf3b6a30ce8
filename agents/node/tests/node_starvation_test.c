// SPDX-License-Identifier: GPL-2.0-or-later
/* Transactions beside clients that never pause: reservations for writers, crowded keys, and guards. */
#include "large_rig.h"

#include <kv/api/guard.h>

#define KEYS	    600
#define LAST_KEY    "k0599"
#define CLIENTS_MAX 150

/* A client that repeats one run. Its second step, if any, writes a key of its own. */
struct client {
	struct txn_run run;
	struct txn_step step[2];
	uint32_t via;
	char own[8];
};

static struct client clients[CLIENTS_MAX];
static uint32_t commits;
static struct bulk bulk;

static const struct txn_counters *counters_of(uint32_t i)
{
	return txns_counters(node_txns(node_at(i)));
}

static void grid_start(void)
{
	script.g->ops_max = 128;
	start(3);
	bulk_write(0, KEYS, "0");
	pass(100 * ENV_MS);
	commits = 0;
}

static void client_run(struct txn_run *run)
{
	struct client *c = run->ctx;

	assert_int_equal(run->status, 0);
	commits++;
	assert_int_equal(txn_run_start(node_txns(node_at(c->via)), run), 0);
}

static void clients_start(uint32_t n, enum txn_kind kind, uint32_t steps)
{
	for (uint32_t i = 0; i < n; i++) {
		struct client *c = &clients[i];

		*c = (struct client){ .via = i % 3 };
		snprintf(c->own, sizeof(c->own), "c%03u", i % CLIENTS_MAX);
		c->step[0] = (struct txn_step){ .kind = kind, .value = bytes_str("1") };
		c->step[0].key = bytes_str(kind == TXN_RANGE ? "k0590" : LAST_KEY);
		c->step[1] = (struct txn_step){ .kind = TXN_WRITE, .key = bytes_str(c->own) };
		c->step[1].value = bytes_str("1");
		c->run = (struct txn_run){
			.done = client_run, .ctx = c, .steps = c->step, .steps_n = steps
		};
		client_run(&c->run);
		pass(ENV_MS / 3);
	}
	WAIT_UNTIL(commits > 3 * n);
}

/* The run in @bulk commits within a second, and the clients continue at once. */
static void assert_commits_soon(void)
{
	uint32_t before;

	bulk.run.options.timeout_ns = ENV_SEC;
	assert_int_equal(bulk_run(&bulk, 1), 0);
	before = commits;
	pass(200 * ENV_MS);
	assert_true(commits > before);
}

/* --- shared read locks ------------------------------------------------------------ */

static void write_beside(enum txn_kind readers)
{
	grid_start();
	clients_start(15, readers, 2);
	bulk_make(&bulk, TXN_WRITE, 1, "new");
	bulk.step[0].key = bytes_str(LAST_KEY);
	assert_commits_soon();
}

static void test_writer_beside_readers_of_its_key(void **state)
{
	write_beside(TXN_READ);
}

static void test_writer_beside_readers_of_a_range(void **state)
{
	write_beside(TXN_RANGE);
}

static void test_reservation_ends_without_its_writer(void **state)
{
	struct asked write;

	grid_start();
	clients_start(15, TXN_READ, 2);
	op_start(&write, 1, DHT_PUT, LAST_KEY, "new");
	WAIT_UNTIL(counters_of(0)->readers_deferred);
	node_op_cancel(node_at(1), &write.op);
	pass(600 * ENV_MS);
	commits = 0;
	pass(100 * ENV_MS);
	assert_true(commits > 15);
	assert_reads(0, LAST_KEY, "0");
}

static void test_readers_of_one_key_rarely_abort(void **state)
{
	struct txn_counters before;

	grid_start();
	clients_start(CLIENTS_MAX, TXN_READ, 2);
	before = *counters_of(0);
	WAIT_UNTIL(counters_of(0)->committed > before.committed + 500);
	assert_in_range(counters_of(0)->conflicts - before.conflicts, 0, 50);
}

/* --- large transactions ----------------------------------------------------------- */

static void large_write_beside(uint32_t n, enum txn_kind kind, uint32_t steps)
{
	grid_start();
	clients_start(n, kind, steps);
	bulk_make(&bulk, TXN_WRITE, KEYS, "2");
	assert_commits_soon();
}

static void test_large_write_beside_writers(void **state)
{
	large_write_beside(3, TXN_WRITE, 1);
}

static void test_large_update_beside_writers(void **state)
{
	grid_start();
	clients_start(3, TXN_ADD, 1);
	bulk_make(&bulk, TXN_ADD, KEYS - 1, "");
	bulk.step[0].key = bytes_str(LAST_KEY);
	assert_commits_soon();
}

static void test_large_write_beside_blind_transactions(void **state)
{
	large_write_beside(30, TXN_WRITE, 2);
}

static void test_large_write_beside_readers(void **state)
{
	large_write_beside(15, TXN_READ, 2);
}

static void test_range_and_write_beside_writers(void **state)
{
	static char keys[30][8];

	grid_start();
	clients_start(30, TXN_WRITE, 2);
	for (uint32_t i = 0; i < 30; i++) {
		snprintf(keys[i], sizeof(keys[i]), "d%02u", i);
		clients[i].step[0].key = bytes_str(keys[i]);
	}
	pass(300 * ENV_MS);
	bulk_make(&bulk, TXN_WRITE, 2, "sum");
	bulk.step[0] =
		(struct txn_step){ .kind = TXN_RANGE, .key = bytes_str("d"), .to = bytes_str("e") };
	assert_commits_soon();
}

/* --- guards ----------------------------------------------------------------------- */

static void list_key_and_range(void *ctx, struct dht_guard_list *list)
{
	dht_guard_key(list, bytes_str(LAST_KEY));
	dht_guard_range(list, bytes_str("r1"), bytes_str("r3"));
}

/* A reader at node 2 has lost this often. Its age is @ahead_us after that of new writers. */
static struct dht_guard *guard_set(uint32_t tries, uint64_t ahead_us)
{
	const struct dht_loser loser = { .age = txn_age(node_txns(node_at(2))) + ahead_us,
					 .tries = tries,
					 .ranges = true,
					 .list = list_key_and_range };
	struct dht_guard *guard = NULL;

	put(2, "a", "all owners are cached");
	assert_true(dht_guard_lost(node_dht(node_at(2)), &guard, &loser));
	pass(10 * ENV_MS);
	return guard;
}

static bool write_waits(struct asked *write, const char *key)
{
	op_start(write, 0, DHT_PUT, key, "new");
	pass(100 * ENV_MS);
	return !write->done;
}

static void test_guard_delays_only_writers_of_its_keys(void **state)
{
	struct asked key, range, other;
	struct dht_guard *guard;

	grid_start();
	guard = guard_set(1, 0);
	assert_true(write_waits(&key, LAST_KEY));
	assert_true(write_waits(&range, "r2"));
	assert_false(write_waits(&other, "k0598"));
	assert_false(write_waits(&other, "r3"));
	assert_reads(0, LAST_KEY, "0");
	/* An abort would have raised the watermark of the key. */
	assert_int_equal(counters_of(0)->conflicts, 0);
	dht_guard_end(&guard);
	pass(100 * ENV_MS);
	assert_true(key.done && !key.op.status && range.done && !range.op.status);
}

static void test_blind_transaction_aborts_once(void **state)
{
	struct dht_guard *guard;

	grid_start();
	guard = guard_set(1, 0);
	bulk_make(&bulk, TXN_WRITE, 2, "new");
	bulk.step[1].key = bytes_str(LAST_KEY);
	bulk_start(&bulk, 0);
	pass(ENV_SEC);
	assert_int_equal(counters_of(0)->conflicts, 1);
	dht_guard_end(&guard);
	WAIT_UNTIL(bulk.done);
	assert_int_equal(bulk.run.status, 0);
}

static void test_older_writer_passes_until_a_reader_starves(void **state)
{
	struct asked write;

	grid_start();
	guard_set(1, 60000000);
	assert_false(write_waits(&write, LAST_KEY));
	guard_set(3, 60000000);
	assert_true(write_waits(&write, LAST_KEY));
}

/* The writer does not wait for the vote of the lost node for as long as it has waited for the guard. */
static void test_guard_expires_without_renewal(void **state)
{
	struct asked write;

	grid_start();
	guard_set(1, 0);
	partition(NODE(2), NODE(0) | NODE(1));
	assert_true(write_waits(&write, LAST_KEY));
	pass(DHT_GUARD_NS + 100 * ENV_MS);
	assert_true(write.done && !write.op.status);
}

static void test_waiting_for_guards_is_no_timeout(void **state)
{
	struct asked write, queued;

	grid_start();
	guard_set(3, 0);
	assert_true(write_waits(&write, LAST_KEY));
	assert_true(write_waits(&queued, LAST_KEY));
	pass(3 * ENV_SEC);
	guard_set(3, 0);
	pass(3 * ENV_SEC);
	assert_false(write.done);
	WAIT_UNTIL(write.done && queued.done);
	assert_int_equal(write.op.status, 0);
	assert_int_equal(queued.op.status, 0);
}

static void test_waiting_writers_leave_slots(void **state)
{
	static struct asked writes[200], other;
	static char keys[200][8];

	grid_start();
	guard_set(1, 0);
	for (uint32_t i = 0; i < 200; i++) {
		snprintf(keys[i], sizeof(keys[i]), "r2%03u", i);
		op_start(&writes[i], 0, DHT_PUT, keys[i], "new");
	}
	pass(200 * ENV_MS);
	assert_false(write_waits(&other, "r3"));
}

static void test_blind_transaction_beside_increments(void **state)
{
	grid_start();
	clients_start(12, TXN_ADD, 1);
	for (uint32_t i = 0; i < 10; i++) {
		uint64_t since_ns = script.g->now_ns;

		bulk_make(&bulk, TXN_WRITE, 2, "0");
		bulk.step[1].key = bytes_str(LAST_KEY);
		assert_int_equal(bulk_run(&bulk, 1), 0);
		assert_in_range(script.g->now_ns - since_ns, 0, 100 * ENV_MS);
	}
}

static void test_readers_that_begin_to_write_do_not_deadlock(void **state)
{
	struct dht_loser loser = { .tries = 3, .list = list_key_and_range };
	struct dht_guard *guard[2] = { NULL };

	start(3);
	put(2, "a", "all owners are cached");
	for (uint32_t i = 0; i < 2; i++) {
		loser.age = 100 + i;
		assert_true(dht_guard_lost(node_dht(node_at(2)), &guard[i], &loser));
	}
	pass(10 * ENV_MS);
	assert_int_equal(dht_guarded(node_dht(node_at(0)), bytes_str(LAST_KEY), 100), 0);
	assert_int_equal(dht_guarded(node_dht(node_at(0)), bytes_str(LAST_KEY), 101), 100);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_writer_beside_readers_of_its_key),
		SCENARIO(test_writer_beside_readers_of_a_range),
		SCENARIO(test_reservation_ends_without_its_writer),
		SCENARIO(test_readers_of_one_key_rarely_abort),
		SCENARIO(test_large_write_beside_writers),
		SCENARIO(test_large_update_beside_writers),
		SCENARIO(test_large_write_beside_blind_transactions),
		SCENARIO(test_large_write_beside_readers),
		SCENARIO(test_range_and_write_beside_writers),
		SCENARIO(test_guard_delays_only_writers_of_its_keys),
		SCENARIO(test_blind_transaction_aborts_once),
		SCENARIO(test_older_writer_passes_until_a_reader_starves),
		SCENARIO(test_guard_expires_without_renewal),
		SCENARIO(test_waiting_for_guards_is_no_timeout),
		SCENARIO(test_waiting_writers_leave_slots),
		SCENARIO(test_blind_transaction_beside_increments),
		SCENARIO(test_readers_that_begin_to_write_do_not_deadlock),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
