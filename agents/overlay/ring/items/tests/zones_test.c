// SPDX-License-Identifier: GPL-2.0-or-later
/* The zone map gives the same answers as a scan, and reads much less. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include <common/base/rng.h>
#include <common/tests/store_mem.h>
#include <overlay/ring/items/zones.h>

#define KEYS	40000
#define BATCH	64
#define KEY_LEN (PAGE_KEY_MAX + 1)
#define DUE_US	100

/* A record is one byte: 'v' for a value, 'L' for one of 60 KiB, 't' for a tombstone, 'x' for a vote. */
static struct {
	struct store_mem *disk;
	struct store *store;
	void *memory;
	int padding;
	char record[KEYS];
	uint64_t reads;
	struct rng rng;
} t;

static void classify(void *ctx, struct bytes key, struct bytes record, struct zone_facts *out)
{
	t.reads++;
	out->size = record.data[0] == 'L' ? 60 * 1024 : 0;
	if (record.data[0] == 'x')
		out->kinds |= 1U << ZONE_VOTES;
	if (record.data[0] != 't')
		out->kinds |= 1U << ZONE_VISIBLE | 1U << ZONE_LIVE;
	else
		out->due_us[ZONE_COLLECT] = DUE_US;
}

static struct bytes name(uint32_t i, char *mem)
{
	return bytes_of(mem, (size_t)snprintf(mem, KEY_LEN, "i0%0*u", t.padding, i));
}

static void nothing(void *ctx)
{
}

static void stored(void *ctx, int status)
{
	assert_int_equal(status, 0);
}

static void load(void)
{
	size_t size = zones_arena_size(ZONES_MIN);
	struct arena arena;

	free(t.memory);
	t.memory = calloc(1, size);
	arena_init(&arena, t.memory, size);
	t.store = zones_init(&arena, store_mem_store(t.disk), ZONES_MIN, classify, NULL);
	assert_int_equal(zones_load(t.store), 0);
}

static int setup(void **state)
{
	memset(&t, 0, sizeof(t));
	t.disk = store_mem_create(&(struct store_mem_config){ .wakeup = nothing });
	t.padding = 6;
	rng_seed(&t.rng, 1);
	load();
	return 0;
}

static int teardown(void **state)
{
	store_mem_destroy(t.disk);
	free(t.memory);
	return 0;
}

/* Write the keys from @first on, or as many random ones, with records drawn from @what; '-' removes. */
static void write_keys(uint32_t first, uint32_t n, bool random, const char *what)
{
	struct store_ticket ticket = { .done = stored };
	char mem[BATCH][KEY_LEN];
	struct store_op ops[BATCH];
	uint32_t used = 0;

	for (uint32_t i = 0; i < n; i++) {
		uint32_t key = first + (random ? (uint32_t)rng_below(&t.rng, n) : i);
		const char *record = what + rng_below(&t.rng, strlen(what));

		t.record[key] = *record;
		ops[used] = (struct store_op){ .key = name(key, mem[used]),
					       .value = bytes_of(record, 1),
					       .del = *record == '-' };
		if (++used < BATCH && i + 1 < n)
			continue;
		assert_int_equal(store_submit(t.store, ops, used, &ticket), 0);
		store_mem_sync(t.disk, UINT32_MAX);
		used = 0;
	}
}

static bool count_value(void *ctx, struct bytes key, struct bytes record)
{
	*(uint64_t *)ctx += record.data[0] == 'v';
	return true;
}

static bool count_any(void *ctx, struct bytes key, struct bytes record)
{
	++*(uint64_t *)ctx;
	return true;
}

static void check_range(uint32_t first, uint32_t end)
{
	uint64_t n[ZONE_KINDS], values = 0, records = 0, seen = 0, passed;
	char a[KEY_LEN], b[KEY_LEN];
	struct bytes from = name(first, a), to = name(end, b), at = from;

	for (uint32_t i = first; i < end; i++) {
		values += t.record[i] == 'v';
		records += t.record[i] == 'v' || t.record[i] == 't';
	}
	assert_int_equal(zones_count(t.store, from, to, n), 0);
	assert_int_equal(n[ZONE_LIVE], values);
	assert_int_equal(n[ZONE_ANY], records);
	assert_int_equal(
		store_scan(zones_view(t.store, ZONE_VISIBLE), from, to, count_value, &seen), 0);
	assert_int_equal(seen, values);
	passed = zones_skip(t.store, &at, records / 2);
	assert_true(passed <= records / 2);
	seen = 0;
	assert_int_equal(store_scan(t.store, from, at, count_any, &seen), 0);
	assert_int_equal(seen, passed);
}

static void check_ranges(void)
{
	check_range(0, KEYS);
	for (int i = 0; i < 10; i++) {
		uint32_t first = (uint32_t)rng_below(&t.rng, KEYS - 3000);

		check_range(first, first + 1 + (uint32_t)rng_below(&t.rng, 3000));
	}
}

static void test_matches_scan(void **state)
{
	static const char *const mixes[] = { "v", "vt-", "tttttttttttttttttttttttttttttttv",
					     "--t" };

	for (int round = 0; round < 24; round++) {
		uint32_t n = 1 + (uint32_t)rng_below(&t.rng, round % 4 ? 300 : KEYS / 2);

		write_keys((uint32_t)rng_below(&t.rng, KEYS - n), n, round % 3,
			   mixes[rng_below(&t.rng, 4)]);
		check_ranges();
	}
	load();
	check_ranges();
}

static void test_tracked_weight(void **state)
{
	char a[KEY_LEN], b[KEY_LEN];
	uint64_t records, weight;

	write_keys(0, 3000, true, "vL");
	assert_int_equal(zones_track(t.store, name(1000, a), name(2000, b), &records), 0);
	for (int round = 0; round < 8; round++) {
		uint64_t surplus = 0;

		write_keys(0, 3000, true, "vLt-");
		records = 0;
		for (uint32_t i = 1000; i < 2000; i++) {
			records += t.record[i] && t.record[i] != '-';
			surplus += t.record[i] == 'L' ? 60 : 0;
		}
		assert_int_equal(zones_surplus(t.store), surplus);
		assert_int_equal(zones_weigh(t.store, name(1000, a), name(2000, b), &weight), 0);
		assert_int_equal(weight, records + surplus);
	}
}

/* A write that brings its read along bypasses the summaries of recent records. */
static void test_writes_after_read(void **state)
{
	for (uint32_t i = 0; i < 2000; i++) {
		uint32_t key = (uint32_t)rng_below(&t.rng, 20);
		struct store_ticket ticket = { .done = stored };
		const char *record = &"vt-"[rng_below(&t.rng, 3)];
		char mem[KEY_LEN], old[1];
		struct store_read read = { .key = name(key, mem) };
		struct store_op op = { .key = read.key,
				       .value = bytes_of(record, 1),
				       .del = *record == '-',
				       .read = &read };
		struct buf copies = buf_of(old, sizeof(old));

		store_read(t.store, &read, 1, &copies);
		t.record[key] = *record;
		assert_int_equal(store_submit(t.store, &op, 1, &ticket), 0);
		store_mem_sync(t.disk, UINT32_MAX);
		write_keys(key, 1, false, "vt-");
	}
	check_range(0, KEYS);
}

/* More runs of tombstones than there are zones. */
static void test_zones_run_out(void **state)
{
	write_keys(0, KEYS, false, "t");
	for (uint32_t i = 0; i < KEYS; i += 50)
		write_keys(i, 1, false, "v");
	for (int i = 0; i < 8; i++)
		check_ranges();
	load();
	check_ranges();
}

static void test_reads_little(void **state)
{
	struct bytes from = bytes_str("i"), to = bytes_str("j");
	uint64_t seen = 0, n[ZONE_KINDS];

	write_keys(0, KEYS, false, "v");
	write_keys(0, KEYS - 1, false, "t");
	t.reads = 0;
	store_scan(zones_view(t.store, ZONE_VISIBLE), from, to, count_any, &seen);
	assert_true(t.reads < KEYS / 10);
	t.reads = 0;
	store_scan(zones_view(t.store, ZONE_VISIBLE), from, to, count_any, &seen);
	zones_count(t.store, from, to, n);
	assert_int_equal(seen, 2);
	assert_int_equal(n[ZONE_ANY], KEYS);
	assert_true(t.reads < 32);
}

static uint64_t sweep(uint64_t now_us)
{
	uint64_t seen = 0;
	struct zone_sweep s = { .job = ZONE_COLLECT, .visit = count_any, .ctx = &seen };

	t.reads = 0;
	do
		assert_int_equal(zones_sweep(t.store, &s, now_us, now_us + 10), 0);
	while (s.len);
	return seen;
}

static void test_sweep_reads_due_zones(void **state)
{
	write_keys(0, KEYS, false, "v");
	write_keys(777, 3, false, "t");
	write_keys(KEYS - 1, 1, false, "t");
	assert_int_equal(sweep(DUE_US - 1), 0);
	assert_int_equal(t.reads, 0);
	assert_int_equal(sweep(DUE_US), 4);
	assert_true(t.reads < KEYS / 10);
	assert_int_equal(sweep(DUE_US + 9), 0);
	write_keys(777, 3, false, "-");
	assert_int_equal(sweep(DUE_US + 10), 1);
}

static void test_long_common_prefix(void **state)
{
	t.padding = PAGE_KEY_MAX - 2;
	write_keys(0, 4000, false, "vt");
	assert_true(t.reads < 5 * 4000ULL);
	check_range(0, KEYS);
	check_range(100, 200);
}

static void test_long_common_prefix_reads_little(void **state)
{
	t.padding = PAGE_KEY_MAX - 2;
	test_sweep_reads_due_zones(state);
	test_reads_little(state);
	test_zones_run_out(state);
}

static void test_long_values_have_small_zones(void **state)
{
	write_keys(0, 400, false, "v");
	for (uint32_t i = 0; i < 400; i++)
		write_keys(i, 1, false, "L");
	write_keys(200, 1, false, "t");
	assert_int_equal(sweep(DUE_US), 1);
	assert_in_range(t.reads, 1, 30);
	load();
	assert_int_equal(sweep(DUE_US), 1);
	assert_in_range(t.reads, 1, 30);
}

static bool is_vote(void *ctx, struct bytes key, struct bytes record)
{
	return record.data[0] == 'x';
}

static void test_search_among_long_values_can_stop(void **state)
{
	write_keys(0, 4000, false, "LLLx");
	t.reads = 0;
	store_scan(zones_view(t.store, ZONE_VOTES), bytes_str("i"), bytes_str("j"), is_vote, NULL);
	assert_in_range(t.reads, 200, 500);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_matches_scan),
		TEST(test_tracked_weight),
		TEST(test_zones_run_out),
		TEST(test_writes_after_read),
		TEST(test_long_values_have_small_zones),
		TEST(test_long_common_prefix),
		TEST(test_long_common_prefix_reads_little),
		TEST(test_reads_little),
		TEST(test_sweep_reads_due_zones),
		TEST(test_search_among_long_values_can_stop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
