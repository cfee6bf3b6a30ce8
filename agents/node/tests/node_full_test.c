// SPDX-License-Identifier: GPL-2.0-or-later
/* Writes to replicas whose disks are full ("Full disks" in Documentation/design/txn.rst). */
#include <common/tests/script_rig.h>

/* Sets of nodes whose disks accept no new data, and nothing at all. */
static uint32_t full, exhausted;
static const struct store_ops *plain;
static struct store_ops limited;

static int submit_limited(struct store *store, const struct store_op *ops, uint32_t n,
			  struct store_ticket *ticket)
{
	uint32_t i = 0;

	while (store_mem_store(script.g->peer[i].disk) != store)
		i++;
	ticket->disk_full = exhausted & NODE(i) || (ticket->grows && full & NODE(i));
	return ticket->disk_full ? -ENOSPC : plain->submit(store, ops, n, ticket);
}

static void start_limited(void)
{
	full = exhausted = 0;
	start(3);
	put_settled(0, "old", "value");
	plain = store_mem_store(script.g->peer[0].disk)->ops;
	limited = *plain;
	limited.submit = submit_limited;
	for (uint32_t i = 0; i < 3; i++)
		store_mem_store(script.g->peer[i].disk)->ops = &limited;
}

static void assert_refused(enum dht_kind kind, const char *key, const char *value,
			   uint64_t within_ns)
{
	uint64_t began_ns = script.g->now_ns;

	assert_int_equal(op_run(0, kind, key, value).op.status, -ENOSPC);
	assert_true(script.g->now_ns - began_ns < within_ns);
}

static void assert_absent(const char *key)
{
	assert_int_equal(op_run(0, DHT_GET, key, NULL).op.status, -ENOENT);
}

static void test_majority_decides(void **state)
{
	static char large[3 * DHT_INLINE_MAX];

	start_limited();
	full = NODE(2);
	put(0, "a", "1");
	full = NODE(1) | NODE(2);
	assert_refused(DHT_PUT, "b", "1", 50 * ENV_MS);
	assert_refused(DHT_PUT, "old", "longer value", 50 * ENV_MS);
	assert_refused(DHT_PUT, "c", memset(large, 'v', sizeof(large) - 1), 50 * ENV_MS);
	put(0, "old", "short");
	pass(10 * ENV_SEC);
	/* A refusal uses none of the space that is reserved for deletions. */
	for (uint32_t i = 0; i < 3; i++)
		assert_int_equal(record_at(i, "b").floor, 0);
	assert_absent("b");
	assert_absent("c");
}

static void test_exhausted_disks_refuse_deletions(void **state)
{
	start_limited();
	exhausted = ALL;
	assert_refused(DHT_DEL, "old", NULL, 50 * ENV_MS);
	exhausted = 0;
	assert_reads(0, "old", "value");
}

static void test_full_disk_and_lost_replica(void **state)
{
	start_limited();
	full = NODE(1);
	drop(ALL, NODE(2), TXN(PREPARE));
	assert_refused(DHT_PUT, "a", "1", 3 * ENV_SEC);
}

/* Replicas write the requests that arrive together in one batch. */
static void test_deletion_beside_refused_write(void **state)
{
	struct asked write, deletion;

	start_limited();
	full = ALL;
	op_start(&write, 0, DHT_PUT, "new", "1");
	op_start(&deletion, 0, DHT_DEL, "old", NULL);
	WAIT_UNTIL(write.done && deletion.done);
	assert_int_equal(write.op.status, -ENOSPC);
	assert_int_equal(deletion.op.status, 0);
}

/* The owners refuse a repeated request, and get the first one when they have space again. */
static void test_refusal_outlasts_a_late_request(void **state)
{
	struct asked write;

	start_limited();
	full = ALL;
	exhausted = NODE(0);
	delay(NODE(0), ALL, TXN(PREPARE));
	op_start(&write, 0, DHT_PUT, "a", "1");
	WAIT_UNTIL(script.caught == 2);
	heal();
	WAIT_UNTIL(write.done);
	assert_int_equal(write.op.status, -ENOSPC);
	pass(100 * ENV_MS);
	full = exhausted = 0;
	deliver_delayed();
	pass(10 * ENV_SEC);
	assert_absent("a");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_majority_decides),
		SCENARIO(test_exhausted_disks_refuse_deletions),
		SCENARIO(test_full_disk_and_lost_replica),
		SCENARIO(test_deletion_beside_refused_write),
		SCENARIO(test_refusal_outlasts_a_late_request),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
