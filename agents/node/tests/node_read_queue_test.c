// SPDX-License-Identifier: GPL-2.0-or-later
/* More reads than a node has slots for: they wait in order, and fail only if none succeeds. */
#include "large_rig.h"

#define SLOTS	    8
#define SHORT_SLOTS 64
#define READS	    (30 * SLOTS)

static struct asked reads[READS];

static void grid_start(void)
{
	start(3);
	put_settled(0, "k", "old");
}

static void reads_start(enum dht_kind kind, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++)
		op_start(&reads[i], 0, kind, "k", NULL);
}

static void reads_finish(uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		WAIT_UNTIL(reads[i].done);
		assert_int_equal(reads[i].op.status, 0);
	}
}

static void reads_delay(void)
{
	delay(ALL, ALL, WIRE_DHT_READ);
}

/* For 9 seconds, each read takes 0.9 of them. */
static void replicas_respond_slowly(void)
{
	for (uint32_t i = 0; i < 10; i++) {
		reads_delay();
		pass(900 * ENV_MS);
		heal();
		deliver_delayed();
		WAIT_UNTIL(reads[SHORT_SLOTS + (size_t)i * SLOTS].done);
	}
}

static void test_ranges_wait_in_order(void **state)
{
	grid_start();
	reads_start(DHT_RANGE, READS);
	for (uint32_t i = 0; i + 1 < READS; i++) {
		WAIT_UNTIL(reads[i].done);
		assert_int_equal(reads[i].op.count, 1);
		assert_false(reads[i + 1].done);
	}
	reads_finish(READS);
}

static void test_range_passes_waiting_gets(void **state)
{
	grid_start();
	reads_delay();
	reads_start(DHT_GET, READS);
	assert_int_equal(ask(script.g, 0, DHT_RANGE, "k", NULL).op.count, 1);
	assert_false(reads[0].done);
}

static void test_waiting_is_no_timeout(void **state)
{
	grid_start();
	reads_start(DHT_GET, READS);
	replicas_respond_slowly();
	assert_true(dht_op_waits(&reads[READS - 1].op));
	reads_finish(READS);
}

static void lookup_done(struct dht_lookup *lookup)
{
	*(bool *)lookup->ctx = true;
}

static void lookup_start(struct dht_lookup *lookup, bool *done)
{
	*done = false;
	*lookup = (struct dht_lookup){ .done = lookup_done, .ctx = done, .key = bytes_str("k") };
	assert_int_equal(node_lookup(node_at(0), lookup), 0);
}

static void test_lookups_wait_and_can_be_cancelled(void **state)
{
	struct dht_lookup lookup[2];
	bool done[2];

	grid_start();
	reads_start(DHT_GET, READS);
	lookup_start(&lookup[0], &done[0]);
	lookup_start(&lookup[1], &done[1]);
	dht_lookup_stop(node_dht(node_at(0)), &lookup[0]);
	WAIT_UNTIL(done[1]);
	assert_int_equal(lookup[1].status, 0);
	pass(10 * ENV_SEC);
	assert_false(done[0]);
}

static void test_queue_fails_without_a_majority(void **state)
{
	struct dht_lookup lookup;
	bool done;

	grid_start();
	partition(NODE(0), NODE(1) | NODE(2));
	reads_start(DHT_GET, READS);
	lookup_start(&lookup, &done);
	pass(5100 * ENV_MS);
	for (uint32_t i = 0; i < READS; i++)
		assert_int_equal(reads[i].op.status, -EHOSTUNREACH);
	assert_true(done);
	assert_true(dht_counters(node_dht(node_at(0)))->ops_refused > 0);
}

static void test_transaction_has_one_place(void **state)
{
	static struct bulk b;

	grid_start();
	reads_delay();
	bulk_make(&b, TXN_ADD, 100, "");
	bulk_start(&b, 0);
	pass(100 * ENV_MS);
	assert_int_equal(dht_counters(node_dht(node_at(0)))->slot_waits, 1);
	heal();
	deliver_delayed();
	WAIT_UNTIL(b.done);
	assert_int_equal(b.run.status, 0);
}

static void test_waiting_is_no_timeout_for_a_transaction(void **state)
{
	static struct bulk b;

	grid_start();
	reads_start(DHT_GET, READS);
	bulk_make(&b, TXN_READ, 3, "");
	bulk_start(&b, 0);
	replicas_respond_slowly();
	assert_false(b.done);
	WAIT_UNTIL(b.done);
	assert_int_equal(b.run.status, 0);
}

/* Steps on 500 keys, whose reads take 0.9 seconds each for a while. Return: the status. */
static int slow_reads_run(uint64_t timeout_ns)
{
	static struct bulk b;

	script.g->ops_max = 128;
	grid_start();
	bulk_make(&b, TXN_ADD, 500, "");
	b.run.options.timeout_ns = timeout_ns;
	bulk_start(&b, 0);
	for (uint32_t i = 0; i < 10; i++) {
		reads_delay();
		pass(900 * ENV_MS);
		heal();
		deliver_delayed();
		pass(DELAY_NS);
	}
	WAIT_UNTIL(b.done);
	return b.run.status;
}

static void test_successful_reads_postpone_the_deadline(void **state)
{
	assert_int_equal(slow_reads_run(0), 0);
}

static void test_reads_keep_a_timeout_of_the_client(void **state)
{
	assert_int_not_equal(slow_reads_run(5 * ENV_SEC), 0);
}

static void validation_start(struct asked *a, const struct dht_version *known)
{
	*a = (struct asked){ .op = { .done = on_done, .ctx = a, .kind = DHT_GET, .known = known } };
	a->op.key = bytes_str("k");
	assert_int_equal(node_op(node_at(0), &a->op), 0);
	assert_false(a->done);
}

static void test_validation_needs_more_than_the_local_replica(void **state)
{
	struct dht_version known;

	grid_start();
	known = op_run(0, DHT_GET, "k", NULL).op.version;
	reads_delay();
	validation_start(reads, &known);
	pass(100 * ENV_MS);
	assert_false(reads->done);
	heal();
	deliver_delayed();
	reads_finish(1);
	put_settled(1, "k", "newer");
	validation_start(reads, &known);
	reads_finish(1);
	assert_int_equal(reads->op.len, 5);
}

static void test_validation_with_one_replica_ends_after_its_start(void **state)
{
	struct dht_version known;

	script.g->replicas = 1;
	start(1);
	put(0, "k", "old");
	known = op_run(0, DHT_GET, "k", NULL).op.version;
	validation_start(reads, &known);
	reads_finish(1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_ranges_wait_in_order),
		SCENARIO(test_range_passes_waiting_gets),
		SCENARIO(test_waiting_is_no_timeout),
		SCENARIO(test_lookups_wait_and_can_be_cancelled),
		SCENARIO(test_queue_fails_without_a_majority),
		SCENARIO(test_transaction_has_one_place),
		SCENARIO(test_waiting_is_no_timeout_for_a_transaction),
		SCENARIO(test_successful_reads_postpone_the_deadline),
		SCENARIO(test_reads_keep_a_timeout_of_the_client),
		SCENARIO(test_validation_needs_more_than_the_local_replica),
		SCENARIO(test_validation_with_one_replica_ends_after_its_start),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
