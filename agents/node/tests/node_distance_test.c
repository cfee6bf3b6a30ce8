// SPDX-License-Identifier: GPL-2.0-or-later
/* One replica is distant, or all are. All times are virtual. */
#include "large_rig.h"

#include <common/env/level.h>
#include <kv/runner/forward/forward_priv.h>
#include <kv/runner/run.h>

#define FAR    2
#define RTT_NS (80 * ENV_MS)

/* Afterwards each node has measured its round trips. */
static void start_distant(void)
{
	script.g->ops_max = 128;
	start(3);
	bulk_write(0, 200, "old");
	script.g->peer[FAR].distance_ns = RTT_NS / 2;
	pass(5 * ENV_SEC);
	for (uint32_t i = 0; i < 6; i++) {
		put(i % 3, "a", "old");
		pass(2 * RTT_NS);
		assert_reads(i % 3, "a", "old");
	}
}

static void test_nearest_majority_serves(void **state)
{
	start_distant();
	for (uint32_t i = 0; i < 30; i++) {
		uint64_t since_ns = script.g->now_ns;

		put(i % 2, "a", "new");
		assert_in_range(script.g->now_ns - since_ns, 0, 4 * ENV_MS);
		assert_reads(!(i % 2), "a", "new");
		/* Until it has been measured, a read may try the distant replica for RPC_NEAR_NS. */
		assert_in_range(script.g->now_ns - since_ns, 0, (i < 14 ? 10 : 5) * ENV_MS);
		pass(10 * ENV_MS);
	}
	pass(RTT_NS);
	assert_true(stores(FAR, "a", "new"));
	assert_int_equal(census_of(FAR).votes, 0);
}

static void test_anchored_commit_does_not_wait(void **state)
{
	uint64_t since_ns;

	start_distant();
	since_ns = script.g->now_ns;
	bulk_write(0, 600, "new");
	assert_in_range(script.g->now_ns - since_ns, 0, RTT_NS / 2);
	pass(2 * RTT_NS);
	assert_true(stores(FAR, "k0599", "new"));
	assert_int_equal(census_of(FAR).votes, 0);
}

static void test_distant_coordinator_needs_one_round_trip(void **state)
{
	uint64_t since_ns;

	start_distant();
	since_ns = script.g->now_ns;
	put(FAR, "a", "new");
	assert_in_range(script.g->now_ns - since_ns, RTT_NS, RTT_NS + 5 * ENV_MS);
}

static void short_retention(struct node_config *cfg, uint32_t i)
{
	cfg->collect_ns = 10 * ENV_SEC;
	cfg->ids_ns = 60 * ENV_SEC;
}

static void start_apart(uint64_t rtt_ns)
{
	script.g->ops_max = 128;
	script.g->configure = short_retention;
	start(3);
	for (uint32_t i = 0; i < 3; i++) {
		bulk_write(i, 200, "old");
		script.g->peer[i].distance_ns = rtt_ns / 4;
	}
	pass(15 * ENV_SEC);
}

/* --- a shared counter ------------------------------------------------------------ */

#define CLIENTS 12
#define SUM_MAX 32768

/* Client i uses node i % 3. */
static struct counter {
	struct txn_run run[CLIENTS];
	struct txn_step step[CLIENTS];
	uint32_t done[3];
	bool seen[SUM_MAX];
} counter;

static void added(struct txn_run *run)
{
	int64_t sum = run->steps->number;

	if (run->status)
		return;
	assert_in_range(sum, 1, SUM_MAX - 1);
	assert_false(counter.seen[sum]);
	counter.seen[sum] = true;
	counter.done[(run - counter.run) % 3]++;
}

static void add_start(uint32_t i, uint64_t timeout_ns)
{
	counter.step[i] = (struct txn_step){ .kind = TXN_ADD, .key = bytes_str("n"), .number = 1 };
	counter.run[i] = (struct txn_run){ .done = added, .steps = &counter.step[i], .steps_n = 1 };
	counter.run[i].options.timeout_ns = timeout_ns;
	assert_int_equal(txn_run_start(node_txns(node_at(i % 3)), &counter.run[i]), 0);
}

static void add_finish(uint32_t i)
{
	WAIT_UNTIL(!counter.run[i].state);
	assert_int_equal(counter.run[i].status, 0);
}

/* The clients of @nodes increment the counter, with pauses of at most 4 ms. */
static void count_for(uint32_t nodes, uint64_t ns)
{
	for (uint64_t end = script.g->now_ns + ns; script.g->now_ns < end; pass(4 * ENV_MS)) {
		for (uint32_t i = 0; i < CLIENTS; i++) {
			assert_int_equal(counter.run[i].status, 0);
			if (nodes & NODE(i % 3) && !counter.run[i].state)
				add_start(i, 0);
		}
	}
	for (uint32_t i = 0; i < CLIENTS; i++)
		add_finish(i);
}

/* The counter has the acknowledged increments, and @unknown more. */
static void assert_sum(uint32_t via, uint32_t unknown)
{
	char sum[16];

	snprintf(sum, sizeof(sum), "%u",
		 counter.done[0] + counter.done[1] + counter.done[2] + unknown);
	assert_reads(via, "n", sum);
}

static const struct forwarder_counters *forwards(uint32_t i)
{
	return forward_counters(txns_forwarder(node_txns(node_at(i))));
}

/* Return: a node that forwards the counter's writes to the node after it. */
static uint32_t start_forwarding(void)
{
	uint32_t delegate = 0;

	counter = (struct counter){ 0 };
	start_apart(RTT_NS);
	count_for(ALL, 3 * ENV_SEC);
	for (uint32_t i = 1; i < 3; i++)
		delegate = forwards(i)->served > forwards(delegate)->served ? i : delegate;
	assert_int_not_equal(forwards(delegate)->served, 0);
	return (delegate + 2) % 3;
}

static void test_hot_key_is_shared(void **state)
{
	counter = (struct counter){ 0 };
	start_distant();
	count_for(ALL, 40 * RTT_NS);
	for (uint32_t i = 0; i < 3; i++)
		assert_in_range(counter.done[i], CLIENTS / 3 * (i == FAR ? 25 : 150), SUM_MAX);
	assert_sum(FAR, 0);
}

/* Each client needs little more than two round trips. */
static void test_hot_key_has_one_coordinator(void **state)
{
	uint32_t origin = start_forwarding(), before[3];

	memcpy(before, counter.done, sizeof(before));
	count_for(ALL, 100 * RTT_NS);
	for (uint32_t i = 0; i < 3; i++)
		assert_in_range(counter.done[i] - before[i], CLIENTS / 3 * 40, SUM_MAX);
	assert_sum(origin, 0);
}

static void test_sole_writer_stops_forwarding(void **state)
{
	uint32_t origin = start_forwarding();
	uint64_t sent;

	count_for(NODE(origin), 10 * ENV_SEC);
	sent = forwards(origin)->sent;
	count_for(NODE(origin), ENV_SEC);
	assert_int_equal(forwards(origin)->sent, sent);
}

/* Its requests for votes are in flight. */
static void test_delegate_crashes(void **state)
{
	uint32_t origin = start_forwarding(), delegate = (origin + 1) % 3;

	add_start(origin, 0);
	pass(RTT_NS * 3 / 4);
	crash(script.g, delegate, 0);
	count_for(~NODE(delegate), 8 * ENV_SEC);
	assert_sum(origin, 0);
}

static void test_forwarded_response_is_lost(void **state)
{
	uint32_t origin = start_forwarding();

	drop(ALL, ALL, WIRE_FORWARD_RESPONSE);
	add_start(origin, 0);
	add_finish(origin);
	assert_sum(origin, 0);
	assert_int_equal(forwards(origin)->recovered, 1);
}

/* The same, and the next job gets a receipt that does not exist yet. */
static uint32_t start_with_new_receipt(void)
{
	uint32_t origin = start_forwarding();

	forward_route_find(txns_forwarder(node_txns(node_at(origin))),
			   forward_hash(FORWARD_STEPS, bytes_str("n")))
		->spare.id = 0;
	return origin;
}

/* The abandoned job commits, and its results must not be taken for those of the next. */
static void test_abandoned_job_keeps_its_receipt(void **state)
{
	uint32_t origin = start_forwarding();

	add_start(origin, 0);
	pass(RTT_NS / 2);
	txn_run_stop(node_txns(node_at(origin)), &counter.run[origin]);
	pass(4 * RTT_NS);
	add_start(origin, 0);
	add_finish(origin);
	assert_sum(origin, 1);
}

static void request_arrives_after(uint64_t ns)
{
	uint32_t origin = start_with_new_receipt();

	delay(ALL, ALL, WIRE_FORWARD_REQUEST);
	/* With this timeout, the request is still valid after its revocation. */
	add_start(origin, 10 * ENV_SEC);
	add_finish(origin);
	assert_int_equal(script.caught, 1);
	heal();
	pass(ns);
	deliver_delayed();
	/* A client of the delegate does not fail with it. */
	count_for(NODE((origin + 1) % 3), ENV_SEC);
	assert_sum(origin, 0);
}

static void test_forwarded_request_is_late(void **state)
{
	request_arrives_after(ENV_SEC);
}

static void test_forwarded_request_outlives_receipt(void **state)
{
	request_arrives_after(180 * ENV_SEC);
}

/* The origin cannot read the receipt until it has been deleted. */
static void test_origin_outlives_receipt(void **state)
{
	uint32_t origin = start_with_new_receipt();

	drop(ALL, ALL, WIRE_FORWARD_RESPONSE);
	drop(NODE(origin), ALL, WIRE_DHT_READ);
	add_start(origin, 600 * ENV_SEC);
	pass(180 * ENV_SEC);
	heal();
	WAIT_UNTIL(!counter.run[origin].state);
	assert_int_equal(counter.run[origin].status, -ETIMEDOUT);
	assert_sum(origin, 1);
}

/* Client @i gets a timeout and writes again. Its first request then reaches the delegate. */
static void assert_next_write_stays(uint32_t i)
{
	WAIT_UNTIL(!counter.run[i].state);
	assert_int_equal(counter.run[i].status, -ETIMEDOUT);
	for (uint32_t other = 0; other < CLIENTS; other++)
		txn_run_stop(node_txns(node_at(other % 3)), &counter.run[other]);
	heal();
	put(i % 3, "n", "0");
	deliver_delayed();
	pass(ENV_SEC);
	assert_reads(i % 3, "n", "0");
}

/* Return: an origin whose requests are delayed, and that cannot revoke them. */
static uint32_t start_without_revocation(void)
{
	uint32_t origin = start_forwarding();

	pass(RTT_NS);
	delay(ALL, ALL, WIRE_FORWARD_REQUEST);
	drop(NODE(origin), ALL, WIRE_DHT_READ);
	return origin;
}

static void test_request_expires_before_timeout(void **state)
{
	uint32_t origin = start_without_revocation();

	add_start(origin, 3 * ENV_SEC);
	assert_next_write_stays(origin);
}

static void test_request_expires_with_first_client(void **state)
{
	uint32_t origin = start_without_revocation();

	/* The first job is stopped once the two others wait to share the next. */
	add_start(origin + 6, 0);
	add_start(origin, 60 * ENV_SEC);
	add_start(origin + 3, 3 * ENV_SEC);
	txn_run_stop(node_txns(node_at(origin)), &counter.run[origin + 6]);
	assert_next_write_stays(origin + 3);
}

static void test_full_origin_waits_for_expiry(void **state)
{
	uint32_t origin = start_without_revocation();
	struct runner *runner = txns_runner(node_txns(node_at(origin)));
	struct run_request *r, *next;
	CDS_LIST_HEAD(taken);

	add_start(origin, 8 * ENV_SEC);
	while ((r = run_new(runner)))
		cds_list_add(&r->request.node, &taken);
	WAIT_UNTIL(!counter.run[origin].state);
	cds_list_for_each_entry_safe(r, next, &taken, request.node)
		pool_put(&runner->requests, r);
	assert_next_write_stays(origin);
}

/* Return: how many requests were sent, and lost, for an increment that has succeeded. */
static uint32_t requests_lost_within(uint64_t timeout_ns)
{
	uint32_t origin = start_forwarding();

	drop(ALL, ALL, WIRE_FORWARD_REQUEST);
	add_start(origin, timeout_ns);
	add_finish(origin);
	assert_sum(origin, 0);
	return script.caught;
}

static void test_short_timeout_is_not_forwarded(void **state)
{
	assert_int_equal(requests_lost_within(8 * RTT_NS), 0);
}

static void test_timeout_leaves_time_to_revoke(void **state)
{
	assert_int_equal(requests_lost_within(30 * RTT_NS), 1);
}

static void test_receipts_are_few_and_collected(void **state)
{
	uint32_t origin = start_forwarding();
	uint64_t collected = 0;

	assert_in_range(forwards(origin)->sent, 5, SUM_MAX);
	pass(180 * ENV_SEC);
	for (uint32_t i = 0; i < 3; i++)
		collected += gc_counters(node_gc(node_at(i)))->ids_forgotten;
	assert_in_range(collected, 2, 4);
}

static bool owns_ids(uint32_t i)
{
	return node_serves(node_at(i), class_of(i), bytes_of(TXN_OWN_ID, sizeof(TXN_OWN_ID) - 1));
}

static void test_forwarding_needs_no_other_range(void **state)
{
	uint32_t writer[3], n = 0;
	static struct bulk b[3];
	uint64_t served = 0;
	const char *key;

	start(6);
	pass(15 * ENV_SEC);
	for (uint32_t i = 0; i < 6; i++) {
		if (!owns_ids(i))
			writer[n++] = i;
	}
	key = serves(*writer, class_of(*writer), "!") ? "!" : "\xf0";
	for (uint32_t i = 0; i < 6; i++) {
		if (class_of(i) && owns_ids(i))
			crash(script.g, i, 0);
	}
	pass(20 * ENV_SEC);
	for (uint32_t round = 0; round < 20; round++) {
		for (uint32_t i = 0; i < n; i++) {
			bulk_make(&b[i], TXN_ADD, 1, "");
			b[i].step->key = bytes_str(key);
			b[i].step->number = 1;
			bulk_start(&b[i], writer[i]);
		}
		WAIT_UNTIL(b[0].done && b[1].done && b[2].done);
	}
	for (uint32_t i = 0; i < n; i++)
		served += forwards(writer[i])->served;
	assert_in_range(served, 10, 40);
	assert_reads(*writer, key, "60");
}

/* --- the estimate of the distance ------------------------------------------------ */

static void test_short_delay_is_not_distance(void **state)
{
	struct dht *dht;

	start(3);
	dht = txns_runner(node_txns(node_at(0)))->dht;
	script.g->peer[FAR].distance_ns = RTT_NS;
	WAIT_UNTIL(dht_distance_ns(dht, NULL));
	script.g->peer[FAR].distance_ns = 0;
	for (uint32_t i = 0; i < 60; i++, pass(100 * ENV_MS))
		assert_int_equal(dht->farthest_ns, 0);
	script.g->peer[FAR].distance_ns = RTT_NS;
	WAIT_UNTIL(dht->farthest_ns);
}

/* --- large values ---------------------------------------------------------------- */

#define MB ((size_t)1000 * 1000)

static void large_start(struct bulk *b, const char *key, size_t len)
{
	static uint8_t value[MB];

	bulk_make(b, TXN_WRITE, 1, "");
	b->step->key = bytes_str(key);
	b->step->value = bytes_of(value, len);
	bulk_start(b, 0);
}

static void test_large_write_takes_two_round_trips(void **state)
{
	static struct bulk b;

	start_apart(RTT_NS);
	for (uint32_t i = 0; i < 3; i++) {
		uint64_t since_ns = script.g->now_ns;

		large_start(&b, "large", MB);
		WAIT_UNTIL(b.done);
		assert_int_equal(b.run.status, 0);
		assert_in_range(script.g->now_ns - since_ns, 0, RTT_NS * 5 / 2);
	}
}

/* At 1 Mbit/s, the first batch takes longer than every fixed timeout. */
static void test_slow_link_carries_each_value_once(void **state)
{
	const uint64_t byte_ns = 8000;
	static struct bulk b;
	uint64_t since_ns;

	start_apart(200 * ENV_MS);
	script.g->peer[0].byte_ns = byte_ns;
	since_ns = script.g->now_ns;
	large_start(&b, "large", MB);
	WAIT_UNTIL(b.done);
	assert_int_equal(b.run.status, 0);
	assert_in_range(script.g->now_ns - since_ns, MB * byte_ns, MB * byte_ns * 5 / 4);
}

static void test_reader_does_not_abort_distant_writer(void **state)
{
	static struct bulk b;

	start_apart(400 * ENV_MS);
	bulk_make(&b, TXN_WRITE, 100, "new");
	bulk_start(&b, 0);
	pass(250 * ENV_MS);
	assert_reads(1, "k0000", "new");
	assert_true(b.done);
	for (uint32_t i = 0; i < 3; i++)
		assert_int_equal(txns_counters(node_txns(node_at(i)))->settled, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_nearest_majority_serves),
		SCENARIO(test_anchored_commit_does_not_wait),
		SCENARIO(test_distant_coordinator_needs_one_round_trip),
		SCENARIO(test_hot_key_is_shared),
		SCENARIO(test_hot_key_has_one_coordinator),
		SCENARIO(test_sole_writer_stops_forwarding),
		SCENARIO(test_delegate_crashes),
		SCENARIO(test_forwarded_response_is_lost),
		SCENARIO(test_forwarded_request_is_late),
		SCENARIO(test_forwarded_request_outlives_receipt),
		SCENARIO(test_origin_outlives_receipt),
		SCENARIO(test_request_expires_before_timeout),
		SCENARIO(test_request_expires_with_first_client),
		SCENARIO(test_full_origin_waits_for_expiry),
		SCENARIO(test_short_timeout_is_not_forwarded),
		SCENARIO(test_timeout_leaves_time_to_revoke),
		SCENARIO(test_abandoned_job_keeps_its_receipt),
		SCENARIO(test_receipts_are_few_and_collected),
		SCENARIO(test_forwarding_needs_no_other_range),
		SCENARIO(test_short_delay_is_not_distance),
		SCENARIO(test_large_write_takes_two_round_trips),
		SCENARIO(test_slow_link_carries_each_value_once),
		SCENARIO(test_reader_does_not_abort_distant_writer),
	};

	/* Only the current encoding measures round trips. */
	return cmocka_run_group_tests(tests, NULL, NULL);
}
