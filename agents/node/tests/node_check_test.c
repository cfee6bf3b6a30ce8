// SPDX-License-Identifier: GPL-2.0-or-later
/* Checks of the versions that were read from the node's own replica. */
#include <common/tests/script_rig.h>

#include <kv/api/check.h>

constexpr uint32_t KEYS = 4;
constexpr uint64_t ALL_KEYS = (1 << KEYS) - 1;

/* The last one is never written. */
static const char *const names[KEYS] = { "b", "a", "c", "absent" };

static void start_with_keys(uint32_t nodes)
{
	start(nodes);
	for (uint32_t i = 0; i + 1 < KEYS; i++)
		put_settled(0, names[i], "old");
	assert_reads(1, "a", "old");
}

static void check_done(struct dht_check *check)
{
	*(bool *)check->ctx = true;
}

/* Node 1 checks what its replica has. Return: the keys that hold. */
static uint64_t check_own()
{
	struct dht *dht = node_dht(node_at(1));
	struct dht_check_key keys[KEYS];
	bool done = false;
	struct dht_check check = { .done = check_done, .ctx = &done };

	for (uint32_t i = 0; i < KEYS; i++) {
		const struct wire_dht_stored s = record_at(1, names[i]);

		keys[i] = (struct dht_check_key){ bytes_str(names[i]), { s.counter, s.writer } };
	}
	if (!dht_check_start(dht, &check, keys, KEYS))
		return 0;
	WAIT_UNTIL(done);
	return check.holds;
}

static void test_one_request(void **state)
{
	const struct dht_counters *count;
	uint64_t entries;

	start_with_keys(3);
	count = dht_counters(node_dht(node_at(1)));
	entries = count->batch_entries;
	assert_int_equal(check_own(), ALL_KEYS);
	assert_int_equal(count->batch_entries - entries, 1);
}

static void test_lagging_replica(void **state)
{
	start_with_keys(3);
	drop(ALL, ALL, WIRE_DHT_COMPARE);
	drop(ALL, NODE(1), TXN(PREPARE));
	drop(ALL, NODE(1), TXN(ACCEPT));
	drop(ALL, NODE(1), TXN(DECIDE));
	put(0, "a", "new");
	put(0, "absent", "new");
	pass(50 * ENV_MS);
	assert_int_equal(check_own(), 0b0101);
}

/* The write is acknowledged, and each replica still has the old item. */
static void test_undecided_write(void **state)
{
	start_with_keys(3);
	drop(ALL, ALL, TXN(DECIDE));
	drop(NODE(0), NODE(1), TXN(PREPARE));
	drop(NODE(0), NODE(1), TXN(ACCEPT));
	put(0, "c", "new");
	assert_int_equal(check_own(), 0b1011);
}

/* The other replica has heard that the arc of node 1 was taken over. */
static void raise_epoch(const struct letter *l)
{
	uint8_t *data = (uint8_t *)(uintptr_t)l->data;
	struct wire_kv_check_answer a;

	if (wire_kv_check_answer_decode(letter_bytes(l), &a))
		return;
	data[a.epochs.data - l->data + 8 * (size_t)class_of(1)]++;
	wire_header_encode(WIRE_KV_CHECK_ANSWER, 0, data, l->len);
}

static void test_other_epochs(void **state)
{
	start_with_keys(3);
	script.tap = raise_epoch;
	assert_int_equal(check_own(), 0);
}

static void test_silent_replica(void **state)
{
	start_with_keys(3);
	drop(NODE(1), class_of(2) == (class_of(1) + 1) % 3 ? NODE(2) : NODE(0), ANY);
	assert_int_equal(check_own(), 0);
	pass(2 * ENV_MS);
	assert_reads(1, "a", "old");
	assert_int_equal(check_own(), ALL_KEYS);
}

/* Two of five are no majority. */
static void test_five_replicas(void **state)
{
	script.g->replicas = 5;
	start_with_keys(5);
	assert_int_equal(check_own(), ALL_KEYS);
	for (uint32_t i = 0; i < 5; i++) {
		if (class_of(i) == (class_of(1) + 2) % 5)
			drop(NODE(i), NODE(1), WIRE_KV_CHECK_ANSWER);
	}
	assert_int_equal(check_own(), 0);
}

int main()
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_one_request),	SCENARIO(test_lagging_replica),
		SCENARIO(test_undecided_write), SCENARIO(test_other_epochs),
		SCENARIO(test_silent_replica),	SCENARIO(test_five_replicas),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
