// SPDX-License-Identifier: GPL-2.0-or-later
/* Directed scenarios for garbage collection (Documentation/design/gc.rst). */
#include <common/tests/script_rig.h>

#include <common/wire/generated/gc.h>
#include <kv/api/snapshot.h>
#include <kv/gc/gc.h>
#include <node/tune.h>
#include <overlay/ring/items/horizon.h>

#define GRACE_NS ENV_SEC

static struct dht_version old;

static void configure(struct node_config *cfg, uint32_t i)
{
	cfg->collect_ns = GRACE_NS;
	cfg->ids_ns = 20 * ENV_SEC;
}

static void start_with_key(uint32_t n)
{
	script.g->configure = configure;
	start(n);
	old = op_run(0, DHT_PUT, "k", "old").op.version;
	pass(50 * ENV_MS);
	assert_true(old.counter);
}

static void del(uint32_t via, const char *key)
{
	assert_int_equal(op_run(via, DHT_DEL, key, NULL).op.status, 0);
}

static bool collected(const char *key)
{
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		if (node_at(i) && serves(i, class_of(i), key) && record_at(i, key).counter)
			return false;
	}
	return true;
}

static void del_and_collect(void)
{
	del(0, "k");
	pass(50 * ENV_MS);
	WAIT_UNTIL(collected("k"));
	pass(50 * ENV_MS);
}

static void assert_gone(void)
{
	pass(5 * ENV_SEC);
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		if (!node_at(i))
			continue;
		assert_false(serves(i, class_of(i), "k") && stores(i, "k", "old"));
		assert_int_equal(op_run(i, DHT_GET, "k", NULL).op.status, -ENOENT);
	}
}

static void write_back_old(uint32_t from, uint32_t to)
{
	struct wire_dht_write m = {
		.class = class_of(to),
		.key = bytes_str("k"),
		.record = { old.counter, old.writer, .value = bytes_str("old"), .has_value = true },
	};

	inject(from, to, &wire_dht_write_msg, &m);
}

static void test_tombstones_go(void **state)
{
	char key[32];

	start_with_key(5);
	fill(script.g, 104);
	for (uint32_t i = 0; i < 104; i++) {
		key_name(key, sizeof(key), i);
		del(i % 5, key);
	}
	del(0, "k");
	for (uint32_t i = 0; i < 5; i++)
		WAIT_UNTIL(!node_items(node_at(i)));
	assert_true(op_run(0, DHT_PUT, "k", "new").op.version.counter > old.counter);
	assert_reads(1, "k", "new");
}

/* Node 2 misses the delete, and gets no repair. */
static void test_lagging_replica_gets_tombstone(void **state)
{
	start_with_key(3);
	drop(ALL, NODE(2), WIRE_TXN_ASK);
	drop(ALL, ALL, WIRE_DHT_COMPARE);
	del(0, "k");
	pass(50 * ENV_MS);
	assert_true(stores(2, "k", "old"));
	WAIT_UNTIL(!record_at(0, "k").counter);
	assert_false(stores(2, "k", "old"));
	heal();
	assert_gone();
}

/* A node of an older release drops the messages that it does not know. */
static void test_silent_replica_stops_collection(void **state)
{
	start_with_key(3);
	drop(ALL, NODE(2), WIRE_GC_COLLECT);
	drop(NODE(2), ALL, WIRE_GC_COLLECT);
	del(0, "k");
	pass(30 * ENV_SEC);
	for (uint32_t i = 0; i < 3; i++)
		assert_true(record_at(i, "k").tombstone);
	heal();
	WAIT_UNTIL(collected("k"));
}

static void test_open_vote_survives(void **state)
{
	struct asked write;

	start_with_key(3);
	del(0, "k");
	pass(50 * ENV_MS);
	for (uint32_t kind = TXN(PROMISE); kind <= TXN(DECIDE); kind++)
		drop(ALL, ALL, kind);
	drop(ALL, ALL, TXN(PREPARE));
	op_start(&write, 1, DHT_PUT, "k", "new");
	pass(10 * ENV_SEC);
	assert_int_equal(record_at(1, "k").votes.n, 1);
	assert_true(record_at(0, "k").tombstone);
	assert_true(write.done);
}

static void test_late_write_back(void **state)
{
	start_with_key(3);
	del_and_collect();
	write_back_old(0, 1);
	assert_gone();
}

/* One reply to the read shows the deleted value; the others are sent after its collection. */
static void read_across_collection(struct asked *read)
{
	start_with_key(3);
	drop(ALL, NODE(2), WIRE_TXN_ASK);
	drop(ALL, ALL, WIRE_DHT_COMPARE);
	del(0, "k");
	pass(50 * ENV_MS);
	assert_true(stores(2, "k", "old"));
	delay(NODE(2), ALL, WIRE_DHT_READ);
	op_start(read, 2, DHT_GET, "k", NULL);
	WAIT_UNTIL(collected("k"));
	heal();
}

static void test_read_across_collection_ends(void **state)
{
	struct asked read;

	read_across_collection(&read);
	deliver_delayed();
	WAIT_UNTIL(read.done);
	assert_int_equal(read.op.status, -ENOENT);
}

static void test_read_across_collection_and_write(void **state)
{
	struct asked read;

	read_across_collection(&read);
	delay(NODE(2), ALL, WIRE_DHT_WRITE);
	deliver_delayed();
	WAIT_UNTIL(script.delayed);
	put(0, "k", "new");
	pass(5 * ENV_MS);
	heal();
	deliver_delayed();
	WAIT_UNTIL(read.done);
	assert_string_equal(read.value, "new");
}

static void test_late_write_back_after_restart(void **state)
{
	start_with_key(3);
	del_and_collect();
	restart(1);
	WAIT_UNTIL(serves(1, class_of(1), "k"));
	write_back_old(0, 1);
	assert_gone();
}

static void test_late_write_back_after_join(void **state)
{
	start_with_key(3);
	del_and_collect();
	put_settled(0, "a", "1");
	put_settled(0, "b", "1");
	boot(script.g, 3);
	WAIT_UNTIL(serves(3, class_of(3), "k"));
	write_back_old(0, 3);
	assert_gone();
}

static void test_late_write_back_after_takeover(void **state)
{
	uint8_t class;

	start_with_key(3);
	del_and_collect();
	class = class_of(2);
	crash(script.g, 2, 0);
	boot(script.g, 3);
	WAIT_UNTIL(serves(3, class, "k"));
	write_back_old(0, 3);
	assert_gone();
}

static struct letter *recorded;
static uint32_t recorded_kind;

static void record_letter(const struct letter *l)
{
	if (letter_is(l, recorded_kind))
		letter_copy_to(&recorded, l);
}

/* Node 2 gets no vote request, so its decision carries the value. Deliver duplicates much later. */
static void replay_after_collection(uint32_t kind, bool lagging)
{
	script.g->configure = configure;
	start(3);
	put_settled(0, "other", "1");
	if (lagging)
		drop(ALL, NODE(2), TXN(PREPARE));
	recorded_kind = kind;
	script.tap = record_letter;
	put(0, "k", "old");
	pass(ENV_SEC);
	script.tap = NULL;
	heal();
	del_and_collect();
	assert_non_null(recorded);
	script.delayed = recorded;
	recorded = NULL;
	deliver_delayed();
	pass(50 * ENV_MS);
	for (uint32_t i = 0; i < 3; i++)
		assert_int_equal(record_at(i, "k").votes.n, 0);
	assert_gone();
}

static void test_late_decision(void **state)
{
	replay_after_collection(TXN(DECIDE), true);
}

static void test_late_vote_request(void **state)
{
	replay_after_collection(TXN(PREPARE), false);
}

/* Node 2 has missed a write that the horizon then passes. It must still be able to get it. */
static void miss_write_below_horizon(void)
{
	script.g->configure = configure;
	start(3);
	drop(ALL, NODE(2), WIRE_TXN_ASK);
	old = op_run(0, DHT_PUT, "k", "old").op.version;
	pass(6 * ENV_SEC);
	heal();
	drop(ALL, ALL, WIRE_DHT_COMPARE);
	del(0, "other");
	WAIT_UNTIL(ring_horizon(node_ring(node_at(2)))->floor > old.counter);
	assert_false(stores(2, "k", "old"));
}

static void test_missed_write_is_read(void **state)
{
	miss_write_below_horizon();
	crash(script.g, 1, 0);
	assert_reads(0, "k", "old");
	assert_true(stores(2, "k", "old"));
}

static void test_missed_write_is_repaired(void **state)
{
	miss_write_below_horizon();
	heal();
	restart(2);
	WAIT_UNTIL(stores(2, "k", "old"));
}

/* The answer to a fetch has the value, and arrives after the key was deleted and collected. */
static void test_late_fetch(void **state)
{
	miss_write_below_horizon();
	delay(ALL, NODE(2), WIRE_DHT_NEWER_ANSWER);
	drop(ALL, ALL, WIRE_GC_COLLECT);
	write_back_old(0, 2);
	WAIT_UNTIL(script.delayed);
	script.rule_n--;
	del(0, "k");
	pass(10 * ENV_MS);
	for (int phase = WIRE_GC_PHASE_FENCE; phase <= WIRE_GC_PHASE_REMOVE; phase++) {
		struct wire_dht_stored at = record_at(0, "k");
		struct wire_dht_seen seen = { bytes_str("k"), at.counter, at.writer };
		struct wire_gc_collect m = { .grid = ring_grid(node_ring(node_at(0))),
					     .class = class_of(2),
					     .phase = (uint8_t)phase,
					     .horizon = at.counter,
					     .from = seen.key,
					     .records = { .v = &seen, .n = 1 } };

		pass(phase ? 10 * ENV_MS : GRACE_NS / 2 + 10 * ENV_MS);
		inject(0, 2, &wire_gc_collect_msg, &m);
	}
	pass(10 * ENV_MS);
	assert_true(ring_horizon(node_ring(node_at(2)))->floor >= record_at(0, "k").counter);
	heal();
	deliver_delayed();
	pass(10 * ENV_MS);
	assert_false(stores(2, "k", "old"));
}

/* Change a field of an answer in place, and compute the checksum again. */
static void falsify(const struct letter *l, bool epochs)
{
	struct wire_gc_collected a;

	if (wire_gc_collected_decode(letter_bytes(l), &a) || !a.confirmed.len)
		return;
	if (epochs)
		((uint8_t *)a.epochs.data)[8 * class_of(l->to) + 7]++;
	else
		((uint8_t *)a.confirmed.data)[0] = 0;
	letter_rewrite(l, &wire_gc_collected_msg, &a);
}

static void falsify_epochs(const struct letter *l)
{
	falsify(l, true);
}

static void falsify_confirmed(const struct letter *l)
{
	falsify(l, false);
}

static void assert_not_collected(void (*tap)(const struct letter *l))
{
	start_with_key(3);
	script.tap = tap;
	del(0, "k");
	pass(50 * ENV_MS);
	for (uint64_t end_ns = script.g->now_ns + 20 * ENV_SEC; script.g->now_ns < end_ns;
	     script_step())
		assert_true(record_at(0, "k").tombstone);
	script.tap = NULL;
	WAIT_UNTIL(collected("k"));
}

/* Each collector hears that another node has taken its place. */
static void test_confirmations_must_agree_on_epochs(void **state)
{
	assert_not_collected(falsify_epochs);
}

static void test_every_owner_must_confirm(void **state)
{
	assert_not_collected(falsify_confirmed);
}

/* Node 2 is replaced, the key is collected, the replacement dies, and node 2 returns with its disk. */
static void test_stale_disk_returns(void **state)
{
	uint8_t class;

	start_with_key(3);
	put_settled(0, "kept", "1");
	class = class_of(2);
	crash(script.g, 2, 0);
	boot(script.g, 3);
	WAIT_UNTIL(serves(3, class, "k"));
	del_and_collect();
	crash(script.g, 3, 0);
	pass(10 * ENV_SEC);
	boot(script.g, 2);
	WAIT_UNTIL(serves(2, class, "k"));
	assert_gone();
	assert_true(stores(2, "kept", "1"));
}

static void on_pinned(struct dht_snapshot *s)
{
	s->ctx = s;
}

static struct asked read_at(enum dht_kind kind, uint64_t at)
{
	return ask_op(script.g, 0,
		      (struct dht_op){ .kind = kind, .key = bytes_str("k"), .at = at });
}

static void test_snapshot_keeps_tombstone(void **state)
{
	struct dht_snapshot s = { .done = on_pinned };

	start_with_key(3);
	assert_int_equal(dht_snapshot_start(node_dht(node_at(0)), &s), 0);
	WAIT_UNTIL(s.ctx);
	pass(ENV_SEC);
	del(0, "k");
	pass(15 * ENV_SEC);
	assert_string_equal(read_at(DHT_GET, s.at).value, "old");
	assert_int_equal(read_at(DHT_RANGE, s.at).items, 1);
	/* Once the pin has lapsed the snapshot fails; it does not lack the key. */
	WAIT_UNTIL(collected("k"));
	assert_int_equal(read_at(DHT_GET, s.at).op.status, -ESTALE);
	assert_int_not_equal(read_at(DHT_RANGE, s.at).op.status, 0);
}

static void on_run(struct txn_run *run)
{
	run->ctx = run;
}

/* Node 1 keeps a committed vote until another key of the transaction has been collected. */
static void test_committed_vote_outlives_key(void **state)
{
	struct txn_step steps[] = { { .kind = TXN_DELETE, .key = bytes_str("k") },
				    { .kind = TXN_DELETE, .key = bytes_str("l") } };
	struct txn_run run = { .done = on_run, .steps = steps, .steps_n = 2 };
	struct wire_txn_ask forget = { .what = WIRE_TXN_WHAT_FORGET, .key = steps[0].key };

	start_with_key(3);
	drop(ALL, NODE(1), TXN(FORGET));
	assert_int_equal(txn_run_start(node_txns(node_at(0)), &run), 0);
	WAIT_UNTIL(run.ctx);
	pass(100 * ENV_MS);
	heal();
	forget.grid = ring_grid(node_ring(node_at(1)));
	forget.class = class_of(1);
	forget.counter = run.version.counter;
	forget.writer = run.version.writer;
	inject(0, 1, &wire_txn_ask_msg, &forget);
	WAIT_UNTIL(collected("k"));
	assert_int_equal(record_at(1, "l").votes.n, 1);
	WAIT_UNTIL(collected("l"));
}

static bool run_repeated(void)
{
	struct txn_step step = { .kind = TXN_ADD, .key = bytes_str("n"), .number = 1 };
	struct txn_run run = {
		.done = on_run, .options.id = bytes_str("id"), .steps = &step, .steps_n = 1
	};

	assert_int_equal(txn_run_start(node_txns(node_at(1)), &run), 0);
	WAIT_UNTIL(run.ctx);
	assert_int_equal(run.status, 0);
	return run.repeated;
}

static void test_idempotency_record_goes(void **state)
{
	start_with_key(3);
	assert_false(run_repeated());
	pass(15 * ENV_SEC);
	assert_true(run_repeated());
	assert_int_equal(node_items(node_at(0)), 3);
	WAIT_UNTIL(gc_counters(node_gc(node_at(0)))->ids_forgotten);
	/* The time up to which records were deleted takes its place. */
	for (uint32_t i = 0; i < 3; i++)
		WAIT_UNTIL(node_items(node_at(i)) == 3);
	assert_reads(0, "n", "1");
}

static void tune_all(uint64_t retention_ns, bool keep_all)
{
	const struct node_config cfg = { .collect_ns = retention_ns, .ids_ns = retention_ns };

	for (uint32_t i = 0; i < 3; i++)
		node_tune(node_at(i), &cfg, keep_all);
}

static void test_unknown_retention_keeps_records(void **state)
{
	start_with_key(3);
	tune_all(GRACE_NS, true);
	assert_false(run_repeated());
	del(0, "k");
	pass(20 * ENV_SEC);
	/* The records are overdue by the old value, but not by the one that the nodes now learn. */
	tune_all(86400 * ENV_SEC, false);
	pass(20 * ENV_SEC);
	assert_false(collected("k"));
	assert_true(run_repeated());
	tune_all(GRACE_NS, false);
	WAIT_UNTIL(collected("k") && gc_counters(node_gc(node_at(0)))->ids_forgotten);
}

static void test_clocks_set_back(void **state)
{
	for (uint32_t i = 0; i < 3; i++)
		script.g->peer[i].ahead_ns = 86400 * ENV_SEC;
	start_with_key(3);
	del_and_collect();
	for (uint32_t i = 0; i < 3; i++)
		script.g->peer[i].ahead_ns = 0;
	pass(60 * ENV_SEC);
	put(0, "fresh", "1");
}

static void on_counted(struct gc_count *count)
{
	count->ctx = count;
}

static int64_t count_keys(uint32_t via)
{
	struct gc_count count = { .done = on_counted, .to = bytes_str("\xff") };

	gc_count_start(node_gc(node_at(via)), &count);
	WAIT_UNTIL(count.ctx);
	return count.status ? count.status : (int64_t)count.keys;
}

static void test_count(void **state)
{
	start_with_key(5);
	fill(script.g, 52);
	assert_int_equal(count_keys(4), 53);
	run_repeated();
	del(0, "k");
	del(0, "n");
	assert_int_equal(count_keys(1), 52);
	crash(script.g, 2, 0);
	put(0, "k", "again");
	assert_int_equal(count_keys(0), 53);
}

/* With one class down and another behind, no majority agrees, and the caller must read the keys. */
static void test_count_reports_disagreement(void **state)
{
	miss_write_below_horizon();
	assert_int_equal(count_keys(2), 1);
	crash(script.g, 1, 0);
	assert_int_equal(count_keys(0), -EAGAIN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_tombstones_go),
		SCENARIO(test_lagging_replica_gets_tombstone),
		SCENARIO(test_silent_replica_stops_collection),
		SCENARIO(test_open_vote_survives),
		SCENARIO(test_late_write_back),
		SCENARIO(test_read_across_collection_ends),
		SCENARIO(test_read_across_collection_and_write),
		SCENARIO(test_late_write_back_after_restart),
		SCENARIO(test_late_write_back_after_join),
		SCENARIO(test_late_write_back_after_takeover),
		SCENARIO(test_late_decision),
		SCENARIO(test_late_vote_request),
		SCENARIO(test_missed_write_is_read),
		SCENARIO(test_missed_write_is_repaired),
		SCENARIO(test_late_fetch),
		SCENARIO(test_confirmations_must_agree_on_epochs),
		SCENARIO(test_every_owner_must_confirm),
		SCENARIO(test_committed_vote_outlives_key),
		SCENARIO(test_stale_disk_returns),
		SCENARIO(test_snapshot_keeps_tombstone),
		SCENARIO(test_idempotency_record_goes),
		SCENARIO(test_unknown_retention_keeps_records),
		SCENARIO(test_clocks_set_back),
		SCENARIO(test_count),
		SCENARIO(test_count_reports_disagreement),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
