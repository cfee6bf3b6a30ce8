// SPDX-License-Identifier: GPL-2.0-or-later
/* Copies over distant, slow and lossy links (Documentation/design/copy.rst). */
#include "copy_rig.h"

#include <overlay/ring/ring_priv.h>

#define TARGET 3
#define KBIT   125ULL
#define MBIT   (1000 * KBIT)

static uint64_t received(void)
{
	return copy_counters(ring_at(TARGET))->received_bytes;
}

/* TARGET has begun to copy. With @rebuild it gets all keys from two classes, else half from one. */
static void begin(bool rebuild, uint32_t keys, size_t len, struct far_link link)
{
	plant_all(keys, len);
	if (rebuild)
		crash(script.g, 2, 0);
	boot(script.g, TARGET);
	link.node = TARGET;
	far_set(link);
	WAIT_UNTIL(received());
}

/* Return: the share of the link's bandwidth that the rest of the copy has used, in percent. */
static uint64_t finish(void)
{
	uint64_t start_ns = script.g->now_ns, ns = 0, bytes = 0;
	bool copied = false;

	/* The later steps of a takeover only take round trips. */
	while (view_of(TARGET).state <= RING_COPYING) {
		assert_true(script.g->now_ns - start_ns < 600 * ENV_SEC);
		step(script.g);
		copied |= ring_at(TARGET)->claim.phase > CLAIM_BASIS;
		if (copied)
			continue;
		ns = script.g->now_ns - start_ns;
		bytes = received();
	}
	assert_exact_copy(TARGET);
	assert_true(ns > 0);
	return 100 * bytes / (ns * far.rate / ENV_SEC);
}

static void fills_link(bool rebuild)
{
	copy_start(3);
	begin(rebuild, rebuild ? 2000 : 4000, 4000,
	      (struct far_link){ .rtt_ns = 80 * ENV_MS, .rate = 20 * MBIT });
	assert_in_range(finish(), 80, 101);
	assert_in_range(far.bytes, 8000000, 8400000);
	assert_in_range(far.wait_ns, 0, 200 * ENV_MS);
}

static void test_rebuild_fills_link(void **state)
{
	fills_link(true);
}

static void test_join_fills_link(void **state)
{
	fills_link(false);
}

static void test_window_shrinks_with_link(void **state)
{
	copy_start(3);
	begin(true, 2000, 1000, (struct far_link){ .rtt_ns = 80 * ENV_MS, .rate = 4 * MBIT });
	pass(2 * ENV_SEC);
	far.rate = 256 * KBIT;
	pass(25 * ENV_SEC);
	far.wait_ns = 0;
	finish();
	assert_in_range(far.wait_ns, 1, 300 * ENV_MS);
}

static void test_window_recovers_from_longer_path(void **state)
{
	copy_start(3);
	begin(false, 4000, 2000, (struct far_link){ .rtt_ns = 2 * ENV_MS, .rate = 2 * MBIT });
	pass(ENV_SEC);
	far.rtt_ns = 200 * ENV_MS;
	assert_in_range(finish(), 60, 110);
}

static const struct far_link bad = { .rtt_ns = 300 * ENV_MS,
				     .rate = 256 * KBIT,
				     .loss_percent = 5 };

static void test_rebuild_on_bad_link(void **state)
{
	copy_start(3);
	begin(true, 4000, 100, bad);
	assert_in_range(finish(), 30, 110);
}

/* One record takes longer than any fixed timeout, and is still sent only once. */
static void test_long_values_on_slow_link(void **state)
{
	copy_start(3);
	begin(false, 12, 64000, (struct far_link){ .rtt_ns = 300 * ENV_MS, .rate = 40 * KBIT });
	finish();
	for (uint32_t i = 0; i < TARGET; i++)
		assert_int_equal(ring_counters(ring_at(i))->items_sent,
				 class_of(i) == class_of(TARGET) ? 6 : 0);
}

static void test_leave_on_bad_link_under_writes(void **state)
{
	uint32_t writes = 0;

	script.g->replicas = 1;
	copy_start(2);
	plant_all(4000, 100);
	far_set(bad);
	assert_int_equal(node_leave(node_at(1)), 0);
	WAIT_UNTIL(view_of(1).sent);
	while (!ring_at(1)->give.live.frozen) {
		assert_true(writes < 2000);
		put(1, key_of(2000 + writes++, 4000), "changed");
		pass(20 * ENV_MS);
	}
	WAIT_UNTIL(node_has_left(node_at(1)));
	assert_int_equal(node_items(node_at(0)), 4000);
	assert_true(writes > 100);
	while (writes--)
		assert_true(stores(0, key_of(2000 + writes, 4000), "changed"));
}

static void clients_request(void)
{
	for (uint32_t i = 0; i < 2 * 20; i++)
		ring_requested(ring_at(i % 2), bytes_str("k"));
}

static void test_pause_excludes_round_trip(void **state)
{
	copy_start(3);
	script.invariant = clients_request;
	begin(true, 2000, 2000, (struct far_link){ .rtt_ns = 80 * ENV_MS, .rate = 20 * MBIT });
	assert_true(ring_busy(ring_at(0)));
	assert_in_range(finish(), 70, 101);
}

static void test_store_stalls(void **state)
{
	copy_start(3);
	begin(false, 2000, 8000, (struct far_link){ .rtt_ns = 80 * ENV_MS, .rate = 1000 * MBIT });
	script.stalled = NODE(TARGET);
	pass(20 * ENV_SEC);
	assert_in_range(received(), 1, 6000000);
	script.stalled = 0;
	script.g->peer[TARGET].sync_ns = script.g->now_ns;
	finish();
	assert_in_range(far.bytes, 8000000, 8400000);
}

static void target_set_full(bool full)
{
	struct store *store = store_mem_store(script.g->peer[TARGET].disk);
	static const struct store_ops *working;
	static struct store_ops refusing;

	if (full || !working)
		working = store->ops;
	refusing = *working;
	refusing.submit = full_submit;
	store->ops = full ? &refusing : working;
}

static void target_disk_fails(bool full)
{
	const struct ring *source;

	copy_start(3);
	begin(false, 200, 500, (struct far_link){ .rtt_ns = 80 * ENV_MS, .rate = MBIT });
	source = ring_at(ring_at(TARGET)->take.t.peer.addr.ip[15] - 1U);
	if (full)
		target_set_full(true);
	else
		script.stalled = NODE(TARGET);
	WAIT_UNTIL(source->give.live.closed);
	WAIT_UNTIL(!source->give.active);
	assert_int_equal(source->count.transfers_aborted, 1);
	if (full)
		target_set_full(false);
	script.stalled = 0;
	on_wakeup(&script.g->peer[TARGET]);
	script.g->peer[TARGET].sync_ns = script.g->now_ns;
	assert_exact_copy(TARGET);
}

static void test_hung_target_releases_source(void **state)
{
	target_disk_fails(false);
}

static void test_full_target_releases_source(void **state)
{
	target_disk_fails(true);
}

static void test_refused_horizon_ends_takeover(void **state)
{
	copy_start(3);
	begin(true, 200, 500, (struct far_link){ .rtt_ns = 80 * ENV_MS, .rate = MBIT });
	target_set_full(true);
	for (uint32_t i = 0; i < 2; i++)
		assert_int_equal(
			ring_horizon_raise(ring_at(i), &(struct ring_horizon){ .floor = 1 }), 0);
	WAIT_UNTIL(ring_at(TARGET)->claim.phase == CLAIM_NONE);
	target_set_full(false);
	assert_exact_copy(TARGET);
}

/* Node 2 lacks this version, which is below its floor. */
static void write_back(void)
{
	struct wire_dht_write m = { .grid = ring_grid(ring_at(2)),
				    .op = 0xffff,
				    .class = class_of(2),
				    .key = bytes_str("k"),
				    .record = { .counter = 1, .writer = 1 } };

	inject(0, 2, &wire_dht_write_msg, &m);
}

static void miss_long_value(void)
{
	copy_start(3);
	put_settled(2, "other", "1");
	plant(NODE(0) | NODE(1), "k", 1, 60000);
	assert_int_equal(ring_horizon_raise(ring_at(2), &(struct ring_horizon){ .floor = 1 }), 0);
	pass(ENV_SEC);
}

static void test_fetch_on_slow_link(void **state)
{
	miss_long_value();
	far_set((struct far_link){ .node = 2, .rtt_ns = 80 * ENV_MS, .rate = 64 * KBIT });
	for (uint32_t i = 0; i < 85; i++) {
		write_back();
		pass(100 * ENV_MS);
	}
	assert_int_equal(record_at(2, "k").counter, 1);
	assert_in_range(dht_counters(node_dht(node_at(2)))->repair_demands, 1, 3);
}

static void test_late_fetch_after_collection(void **state)
{
	miss_long_value();
	delay(ALL, NODE(2), WIRE_DHT_NEWER_ANSWER);
	write_back();
	WAIT_UNTIL(script.caught == 2);
	heal();
	assert_int_equal(op_run(0, DHT_DEL, "k", NULL).op.status, 0);
	WAIT_UNTIL(record_at(2, "k").tombstone);
	pass(60 * ENV_SEC);
	deliver_delayed();
	pass(ENV_SEC);
	assert_int_equal(record_at(2, "k").counter, 0);
}

static void test_leader_fails(void **state)
{
	const struct ring_cover *cover;
	uint32_t leader = 0;

	script.g->replicas = 5;
	copy_start(5);
	plant_all(2000, 500);
	crash(script.g, 4, 0);
	boot(script.g, 5);
	far_set((struct far_link){ .node = 5, .rtt_ns = 20 * ENV_MS, .rate = 10 * MBIT });
	WAIT_UNTIL(ring_counters(ring_at(5))->claim_items > 1000);
	cover = &ring_at(5)->claim.cover;
	while (class_of(leader) != cover->leader->class)
		leader++;
	crash(script.g, leader, 0);
	WAIT_UNTIL(node_serving(node_at(5)));
	assert_int_equal(node_items(node_at(5)), 2000);
	assert_int_equal(ring_counters(ring_at(5))->claim_items, 2000);
}

/* The next page in sequence comes from a cursor that is elsewhere. */
static void test_page_at_wrong_position(void **state)
{
	struct wire_copy_page page = { .from = bytes_str("zz"), .last = true };
	struct wire_ring_chunk chunk = { .has_stream = true };
	const struct copy_stream *s;
	uint8_t mem[128];
	struct buf b = buf_of(mem, sizeof(mem));

	copy_start(3);
	begin(false, 1000, 100, (struct far_link){ .rtt_ns = 80 * ENV_MS, .rate = MBIT });
	s = stream_at(ring_at(TARGET), STREAM_TRANSFER);
	page.sequence = s->now.received;
	assert_int_equal(wire_set_encode(&wire_copy_page_set, &page, &b), 0);
	chunk.query_id = s->now.id;
	chunk.transfer = ring_at(TARGET)->take.t.id;
	chunk.stream = buf_bytes(&b);
	inject(s->task.source.addr.ip[15] - 1U, TARGET, &wire_ring_chunk_msg, &chunk);
	finish();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_rebuild_fills_link),
		SCENARIO(test_join_fills_link),
		SCENARIO(test_window_shrinks_with_link),
		SCENARIO(test_window_recovers_from_longer_path),
		SCENARIO(test_rebuild_on_bad_link),
		SCENARIO(test_long_values_on_slow_link),
		SCENARIO(test_leave_on_bad_link_under_writes),
		SCENARIO(test_pause_excludes_round_trip),
		SCENARIO(test_store_stalls),
		SCENARIO(test_hung_target_releases_source),
		SCENARIO(test_full_target_releases_source),
		SCENARIO(test_refused_horizon_ends_takeover),
		SCENARIO(test_fetch_on_slow_link),
		SCENARIO(test_late_fetch_after_collection),
		SCENARIO(test_leader_fails),
		SCENARIO(test_page_at_wrong_position),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
