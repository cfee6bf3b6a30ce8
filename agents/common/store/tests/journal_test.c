// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include <common/base/rng.h>
#include <common/store/journal.h>
#include <common/store/map.h>
#include <common/tests/store_mem.h>

#define KEYS 40

static struct store_mem *base;
static struct store_mem_log *log_disk;
static struct store_journal *journal;
static struct store *s;

static int try_open(void)
{
	struct store_journal_config c = { .base = store_mem_store(base),
					  .log = store_mem_log(log_disk),
					  .move_bytes = 2048,
					  .table_max = 16384 };
	int err = store_journal_open(&c, &journal);

	s = err ? NULL : store_journal_store(journal);
	return err;
}

static int setup(void **state)
{
	base = store_mem_create(NULL);
	log_disk = store_mem_log_create(NULL);
	return try_open();
}

static int teardown(void **state)
{
	store_journal_close(journal);
	store_mem_destroy(base);
	store_mem_log_destroy(log_disk);
	return 0;
}

/* The process ends; so many unsynced batches of the log and of the base survive. */
static int crash(uint32_t keep_log, uint32_t keep_base, size_t torn)
{
	store_journal_close(journal);
	journal = NULL;
	store_mem_log_crash(log_disk, keep_log, torn);
	store_mem_crash(base, keep_base);
	return try_open();
}

static void ignore(void *ctx, int status)
{
}

static struct store_ticket nobody = { .done = ignore };

static int submit(const char *key, const char *value, struct store_ticket *ticket)
{
	struct store_op op = { .key = bytes_str(key), .del = !value };

	if (value)
		op.value = bytes_str(value);
	return store_submit(s, &op, 1, ticket);
}

static void sync_all(void)
{
	while (store_mem_log_pending(log_disk) || store_mem_pending(base)) {
		store_mem_log_sync(log_disk, STORE_MEM_ALL);
		store_mem_sync(base, STORE_MEM_ALL);
	}
}

static void assert_value(const char *key, const char *want)
{
	uint8_t mem[256];
	struct buf b = buf_of(mem, sizeof(mem));
	int err = store_get(s, bytes_str(key), &b);

	assert_int_equal(err, want ? 0 : -ENOENT);
	if (want) {
		assert_int_equal(b.len, strlen(want));
		assert_memory_equal(mem, want, b.len);
	}
}

/* Enough writes of other keys that everything before is moved to the base. */
static void push(void)
{
	struct store_journal_stats before, now;
	char value[101];

	memset(value, 'v', 100);
	value[100] = 0;
	store_journal_stats(journal, &before);
	do {
		for (int i = 0; i < 20; i++) {
			char key[16];

			snprintf(key, sizeof(key), "z%d", i);
			assert_int_equal(submit(key, value, &nobody), 0);
		}
		sync_all();
		store_journal_stats(journal, &now);
	} while (now.moves < before.moves + 2);
}

struct probe {
	int status;
	bool done;
};

static void probe_done(void *ctx, int status)
{
	struct probe *p = ctx;

	assert_false(p->done);
	*p = (struct probe){ .status = status, .done = true };
}

static void test_write_and_move(void **state)
{
	struct probe p = { 0 };
	struct store_ticket ticket = { .done = probe_done, .ctx = &p };

	assert_int_equal(submit("a", "1", &ticket), 0);
	assert_value("a", "1");
	assert_false(p.done);
	assert_int_equal(store_mem_pending(base), 0);
	store_mem_log_sync(log_disk, STORE_MEM_ALL);
	assert_true(p.done);
	assert_int_equal(p.status, 0);
	assert_int_equal(submit("b", "2", &nobody), 0);
	assert_int_equal(submit("c", "3", &nobody), 0);
	push();
	assert_int_equal(
		store_mem_durable_get(base, bytes_str("b"),
				      &(struct buf){ .data = (uint8_t[8]){ 0 }, .cap = 8 }),
		0);
	assert_int_equal(submit("b", NULL, &nobody), 0);
	assert_value("b", NULL);
	push();
	assert_value("a", "1");
	assert_value("b", NULL);
	sync_all();
	assert_int_equal(crash(0, 0, 0), 0);
	assert_value("a", "1");
	assert_value("b", NULL);
	assert_value("c", "3");
}

/* Nothing may be in the base that the log could still lose. */
static void test_move_waits_for_log(void **state)
{
	char value[200];

	memset(value, 'v', sizeof(value) - 1);
	value[sizeof(value) - 1] = 0;
	for (int i = 0; i < 30; i++) {
		char key[16];

		snprintf(key, sizeof(key), "k%d", i);
		assert_int_equal(submit(key, value, &nobody), 0);
	}
	assert_int_equal(store_mem_pending(base), 0);
	store_mem_log_sync(log_disk, 5);
	assert_int_equal(store_mem_pending(base), 0);
	store_mem_log_sync(log_disk, STORE_MEM_ALL);
	assert_int_not_equal(store_mem_pending(base), 0);
}

/* The log of a move that did not reach the base is still there. */
static void test_trim_waits_for_base(void **state)
{
	char value[200];

	memset(value, 'v', sizeof(value) - 1);
	value[sizeof(value) - 1] = 0;
	assert_int_equal(submit("a", "1", &nobody), 0);
	for (int i = 0; i < 30; i++)
		assert_int_equal(submit("b", value, &nobody), 0);
	for (int i = 0; i < 100; i++)
		assert_int_equal(submit("c", value, &nobody), 0);
	store_mem_log_sync(log_disk, STORE_MEM_ALL);
	assert_int_not_equal(store_mem_pending(base), 0);
	assert_int_equal(crash(0, 0, 0), 0);
	assert_value("a", "1");
	assert_value("b", value);
}

static void test_torn_tail(void **state)
{
	assert_int_equal(submit("a", "1", &nobody), 0);
	store_mem_log_sync(log_disk, STORE_MEM_ALL);
	assert_int_equal(submit("a", "2", &nobody), 0);
	assert_int_equal(submit("b", "2", &nobody), 0);
	assert_int_equal(crash(0, 0, 20), 0);
	assert_value("a", "1");
	assert_value("b", NULL);
	assert_int_equal(submit("a", "3", &nobody), 0);
	store_mem_log_sync(log_disk, STORE_MEM_ALL);
	assert_int_equal(crash(0, 0, 0), 0);
	assert_value("a", "3");
}

/* What is durable and damaged is never taken for the end of the log, nor a lost log for an empty one. */
static void test_damage(void **state)
{
	for (int i = 0; i < 9; i++)
		assert_int_equal(submit("a", "1", &nobody), 0);
	sync_all();
	assert_int_equal(store_mem_log_flip(log_disk, 300), 0);
	assert_int_equal(crash(0, 0, 0), -EBADMSG);
}

static void test_lost_log(void **state)
{
	assert_int_equal(submit("a", "1", &nobody), 0);
	push();
	store_mem_log_destroy(log_disk);
	log_disk = store_mem_log_create(NULL);
	store_journal_close(journal);
	journal = NULL;
	assert_int_equal(try_open(), -EBADMSG);
}

static void test_lost_base(void **state)
{
	assert_int_equal(submit("a", "1", &nobody), 0);
	push();
	store_mem_destroy(base);
	base = store_mem_create(NULL);
	assert_int_equal(crash(0, 0, 0), -EBADMSG);
}

/* What was in the base before there was a log is there. */
static void test_old_base(void **state)
{
	struct store_op op = { .key = bytes_str("old"), .value = bytes_str("data") };

	assert_int_equal(store_submit(store_mem_store(base), &op, 1, &nobody), 0);
	store_mem_sync(base, STORE_MEM_ALL);
	assert_int_equal(crash(0, 0, 0), 0);
	assert_value("old", "data");
}

static void test_limits(void **state)
{
	static uint8_t big[STORE_VALUE_MAX];
	struct store_op op = { .key = bytes_str("k"), .value = bytes_of(big, sizeof(big)) };
	struct store_journal_stats stats;
	int err = 0;

	assert_int_equal(store_submit(s, &op, 1, &nobody), -EINVAL);
	assert_int_equal(store_submit(s, &op, 0, &nobody), -EINVAL);
	/* The base does not sync: the table fills. */
	op.value.len = 1000;
	for (int i = 0; i < 100 && !err; i++) {
		op.key = bytes_of(&i, sizeof(i));
		err = store_submit(s, &op, 1, &nobody);
		store_mem_log_sync(log_disk, STORE_MEM_ALL);
	}
	assert_int_equal(err, -ENOSPC);
	sync_all();
	store_journal_stats(journal, &stats);
	assert_int_equal(stats.refused, 3);
	op.key = bytes_str("k");
	assert_int_equal(store_submit(s, &op, 1, &nobody), 0);
	store_journal_shut(journal, true);
	assert_int_equal(store_submit(s, &op, 1, &nobody), -ENOSPC);
	store_journal_exempt(journal, op.key);
	assert_int_equal(store_submit(s, &op, 1, &nobody), 0);
	op.key = bytes_str("other");
	assert_int_equal(store_submit(s, &op, 1, &nobody), -ENOSPC);
	store_journal_shut(journal, false);
	assert_int_equal(store_submit(s, &op, 1, &nobody), 0);
}

/* The table is too small for a move to begin, and too large for the batch. */
static void test_large_batch_begins_a_move(void **state)
{
	static uint8_t big[15500];
	struct store_op op = { .key = bytes_str("small"), .value = bytes_of(big, 1000) };

	assert_int_equal(store_submit(s, &op, 1, &nobody), 0);
	sync_all();
	op = (struct store_op){ .key = bytes_str("large"), .value = bytes_of(big, sizeof(big)) };
	assert_int_equal(store_submit(s, &op, 1, &nobody), -ENOSPC);
	assert_int_equal(store_submit(s, &op, 1, &nobody), 0);
}

/* Write new keys, each after the report of the last, until one is durable but not reported. */
static void write_until_throttled(struct store_ticket *ticket, struct probe *p)
{
	static unsigned int keys;
	char key[16];

	do {
		*p = (struct probe){ 0 };
		*ticket = (struct store_ticket){ .done = probe_done, .ctx = p };
		snprintf(key, sizeof(key), "t%u", keys++);
		assert_int_equal(submit(key, "value", ticket), 0);
		store_mem_log_sync(log_disk, STORE_MEM_ALL);
	} while (p->done);
}

static void test_slow_move_delays_writers(void **state)
{
	struct store_journal_stats stats;
	struct store_ticket ticket;
	struct probe p;

	write_until_throttled(&ticket, &p);
	store_journal_stats(journal, &stats);
	assert_int_equal(stats.throttled, 1);
	assert_in_range(stats.bytes, 2048, 2 * 2048);
	store_mem_sync(base, STORE_MEM_ALL);
	assert_true(p.done && !p.status);
}

static void test_stalled_move_does_not_keep_reports(void **state)
{
	struct store_ticket ticket;
	struct probe p;

	write_until_throttled(&ticket, &p);
	store_journal_unthrottle(journal);
	assert_true(p.done && !p.status);
}

static const struct store_ops *base_ops;
static bool moved_lazily;

static int submit_spy(struct store *store, const struct store_op *ops, uint32_t n,
		      struct store_ticket *ticket)
{
	moved_lazily = ticket->lazy;
	return base_ops->submit(store, ops, n, ticket);
}

/* Return: whether a move pauses when clients write @keys new keys after it has begun. */
static bool move_pauses(unsigned int keys)
{
	char key[16];

	assert_int_equal(submit("first", "value", &nobody), 0);
	store_journal_move(journal);
	for (unsigned int i = 0; i < keys; i++) {
		snprintf(key, sizeof(key), "p%u", i);
		assert_int_equal(submit(key, "value", &nobody), 0);
	}
	sync_all();
	return moved_lazily;
}

static void test_move_pauses_only_while_ahead_of_writers(void **state)
{
	static struct store_ops spy;

	base_ops = store_mem_store(base)->ops;
	spy = *base_ops;
	spy.submit = submit_spy;
	store_mem_store(base)->ops = &spy;
	assert_false(move_pauses(0));
	assert_true(move_pauses(1));
	assert_false(move_pauses(10));
}

/* A log that is full before anything else begins a move; what was moved before a crash counts, too. */
static void test_full_log(void **state)
{
	struct store_mem_config small = { .bytes_max = 1500 };
	char value[200];

	memset(value, 'v', sizeof(value) - 1);
	value[sizeof(value) - 1] = 0;
	store_mem_log_destroy(log_disk);
	log_disk = store_mem_log_create(&small);
	assert_int_equal(crash(0, 0, 0), 0);
	for (int round = 0; round < 5; round++) {
		while (!submit("k", value, &nobody))
			;
		/* Its records are on their way: there is nothing to do but to wait for them. */
		assert_int_equal(store_mem_pending(base), 0);
		store_mem_log_sync(log_disk, STORE_MEM_ALL);
		assert_int_equal(submit("k", value, &nobody), -ENOSPC);
		assert_int_not_equal(store_mem_pending(base), 0);
		if (round % 2) {
			assert_int_equal(crash(0, STORE_MEM_ALL, 0), 0);
			assert_int_equal(submit("k", value, &nobody), -ENOSPC);
		}
		sync_all();
		assert_int_equal(submit("k", value, &nobody), 0);
		sync_all();
	}
}

static void test_failures(void **state)
{
	struct probe p = { 0 };
	struct store_ticket ticket = { .done = probe_done, .ctx = &p };
	struct buf b = { 0 };

	assert_int_equal(submit("a", "1", &ticket), 0);
	store_mem_log_fail_sync(log_disk);
	store_mem_log_sync(log_disk, STORE_MEM_ALL);
	assert_true(p.done);
	assert_int_equal(p.status, -EIO);
	assert_int_equal(submit("a", "2", &nobody), -EIO);
	assert_int_equal(store_get(s, bytes_str("a"), &b), -EIO);
}

struct seen {
	const struct store_map *want;
	struct store_place at;
	uint32_t n;
	uint32_t limit;
};

static bool see(void *ctx, struct bytes key, struct bytes value)
{
	struct seen *seen = ctx;
	struct store_item *item = store_map_at(seen->want, seen->at);

	assert_non_null(item);
	assert_true(bytes_eq(key, store_item_key(item)));
	assert_true(bytes_eq(value, store_item_value(item)));
	store_map_next(seen->want, &seen->at);
	return ++seen->n < seen->limit;
}

static void compare(const struct store_map *want, struct bytes from, uint32_t limit)
{
	struct seen seen = { .want = want, .at = store_map_find(want, from, NULL), .limit = limit };

	assert_int_equal(store_scan(s, from, bytes_of(NULL, 0), see, &seen), 0);
	if (seen.n < limit)
		assert_null(store_map_at(want, seen.at));
}

static void write_random(struct rng *rng, struct store_map *want, int i)
{
	struct store_place at;
	struct store_item *item;
	char key[16], value[80];
	bool found;

	snprintf(key, sizeof(key), "key%llu", (unsigned long long)rng_below(rng, KEYS));
	if (rng_below(rng, 4) == 0) {
		assert_int_equal(submit(key, NULL, &nobody), 0);
		at = store_map_find(want, bytes_str(key), &found);
		if (found)
			store_map_remove(want, at);
		return;
	}
	/* What was just read may be written where it is, when it is not much shorter. */
	if (rng_below(rng, 2))
		store_get(s, bytes_str(key),
			  &(struct buf){ .data = (uint8_t *)value, .cap = sizeof(value) });
	snprintf(value, sizeof(value), "%0*d", 40 + (int)rng_below(rng, 31), i);
	assert_int_equal(submit(key, value, &nobody), 0);
	item = store_item_alloc(bytes_str(key), bytes_str(value), false, 0);
	assert_int_equal(store_map_reserve(want, 1), 0);
	store_map_set(want, item);
	store_item_put(item);
}

/* Reopen with a table that is large enough not to be flushed. */
static void open_large(void)
{
	struct store_journal_config c = { .base = store_mem_store(base),
					  .log = store_mem_log(log_disk),
					  .move_bytes = 1 << 30 };

	store_journal_close(journal);
	store_mem_log_crash(log_disk, 0, 0);
	assert_int_equal(store_journal_open(&c, &journal), 0);
	s = store_journal_store(journal);
}

static uint8_t noise[20000];

/* A value that starts at a position of its own, so that no two are likely to be equal. */
static struct store_op noise_op(struct rng *rng, const uint8_t *key, size_t len)
{
	return (struct store_op){ .key = bytes_of(key, 1),
				  .value = bytes_of(noise + rng_below(rng, 1000), len) };
}

/* Values outgrow their items and shrink again, also several times within a batch. */
static void test_values_change_their_size(void **state)
{
	static const uint8_t keys[] = "abcd";
	static const size_t lens[] = { 1, 40, 41, 300, 3900, 3990, 4100, 9000, 19000 };
	static uint8_t mem[sizeof(noise)];
	struct bytes want[4] = { 0 };
	struct store_op ops[3];
	struct rng rng;

	rng_seed(&rng, 3);
	for (size_t i = 0; i < sizeof(noise); i++)
		noise[i] = (uint8_t)rng_next(&rng);
	open_large();
	for (uint32_t i = 0; i < 1000; i++) {
		uint32_t n = 1 + (uint32_t)rng_below(&rng, 3);

		for (uint32_t o = 0; o < n; o++) {
			size_t k = rng_below(&rng, 4);

			ops[o] = noise_op(&rng, &keys[k], lens[rng_below(&rng, 9)]);
			ops[o].later_len = (uint32_t)rng_below(&rng, 100);
			ops[o].del = !rng_below(&rng, 8);
			want[k] = ops[o].del ? bytes_of(NULL, 0) : ops[o].value;
		}
		assert_int_equal(store_submit(s, ops, n, &nobody), 0);
		store_mem_log_sync(log_disk, STORE_MEM_ALL);
		if (i % 100 == 99)
			store_journal_move(journal);
		sync_all();
		for (size_t k = 0; k < 4; k++) {
			struct buf b = buf_of(mem, sizeof(mem));

			assert_int_equal(store_get(s, bytes_of(&keys[k], 1), &b),
					 want[k].data ? 0 : -ENOENT);
			assert_true(bytes_eq(buf_bytes(&b), want[k]));
		}
	}
}

/* The keys are in the table, in the table that was moved, in the base, or nowhere. */
static void test_batch_after_read(void **state)
{
	static const uint8_t keys[] = "abcdefghijkl";
	static const size_t lens[] = { 1, 40, 300, 4100, 9000 };
	static uint8_t mem[3 * sizeof(noise)];
	struct bytes want[sizeof(keys)] = { 0 };
	struct store_read reads[3];
	struct store_op ops[3];
	struct rng rng;

	rng_seed(&rng, 4);
	for (size_t i = 0; i < sizeof(noise); i++)
		noise[i] = (uint8_t)rng_next(&rng);
	open_large();
	for (uint32_t i = 0; i < 1000; i++) {
		struct buf copies = buf_of(mem, sizeof(mem));
		size_t first = rng_below(&rng, sizeof(keys) - 3);

		for (size_t o = 0; o < 3; o++)
			reads[o].key = bytes_of(&keys[first + o], 1);
		store_read(s, reads, 3, &copies);
		for (size_t o = 0, k = first; o < 3; o++, k++) {
			assert_int_equal(reads[o].err, want[k].data ? 0 : -ENOENT);
			assert_true(bytes_eq(reads[o].value, want[k]));
			ops[o] = noise_op(&rng, &keys[k], lens[rng_below(&rng, 5)]);
			ops[o].del = !rng_below(&rng, 8);
			ops[o].read = &reads[o];
			want[k] = ops[o].del ? bytes_of(NULL, 0) : ops[o].value;
		}
		assert_int_equal(store_submit(s, ops, 3, &nobody), 0);
		store_mem_log_sync(log_disk, STORE_MEM_ALL);
		if (!rng_below(&rng, 4))
			store_journal_move(journal);
		sync_all();
	}
}

static void test_memo_goes_with_its_value(void **state)
{
	struct store_read read = { .key = bytes_str("k") };
	struct store_op op = { .key = read.key, .value = bytes_str("v") };
	struct buf copies = buf_of(noise, sizeof(noise));

	open_large();
	for (uint32_t i = 0; i < 3; i++) {
		store_read(s, &read, 1, &copies);
		assert_int_equal(read.memo, i);
		read.next_memo = i + 1;
		op.read = i < 2 ? &read : NULL;
		assert_int_equal(store_submit(s, &op, 1, &nobody), 0);
		store_mem_log_sync(log_disk, STORE_MEM_ALL);
	}
	store_read(s, &read, 1, &copies);
	assert_int_equal(read.memo, 0);
}

/* A vote makes a record larger for a moment. The table keeps only the memory of the lasting one. */
static void test_passing_values_take_no_memory(void **state)
{
	struct store_journal_stats stats;
	struct rng rng;

	rng_seed(&rng, 3);
	open_large();
	for (uint32_t i = 0; i < 4 * 256; i++) {
		uint8_t key = (uint8_t)(i / 4);
		struct store_op op = noise_op(&rng, &key, i % 2 ? 100 : 2000);

		op.later_len = 100;
		assert_int_equal(store_submit(s, &op, 1, &nobody), 0);
		sync_all();
	}
	store_journal_stats(journal, &stats);
	assert_in_range(stats.bytes, 256 * 100, 256 * 250);
}

/* Writes, scans, moves and crashes, with all that was synced still there. */
static void test_random(void **state)
{
	struct store_journal_stats stats;
	struct store_map want = { 0 };
	uint64_t moves = 0;
	struct rng rng;
	char from[16];

	rng_seed(&rng, 7);
	for (int i = 0; i < 20000; i++) {
		write_random(&rng, &want, i);
		if (rng_below(&rng, 8) == 0)
			store_mem_log_sync(log_disk, (uint32_t)rng_below(&rng, 8));
		if (rng_below(&rng, 20) == 0)
			store_mem_sync(base, (uint32_t)rng_below(&rng, 3));
		snprintf(from, sizeof(from), "key%llu", (unsigned long long)rng_below(&rng, KEYS));
		if (i % 16 == 0)
			compare(&want, bytes_str(from), (uint32_t)rng_below(&rng, KEYS) + 1);
		if (rng_below(&rng, 200) == 0) {
			store_mem_log_sync(log_disk, STORE_MEM_ALL);
			store_journal_stats(journal, &stats);
			moves += stats.moves;
			assert_int_equal(
				crash(0, (uint32_t)rng_below(&rng, store_mem_pending(base) + 1), 0),
				0);
			compare(&want, bytes_of(NULL, 0), UINT32_MAX);
		}
	}
	assert_true(moves > 20);
	store_map_clear(&want);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_write_and_move, setup, teardown),
		cmocka_unit_test_setup_teardown(test_move_waits_for_log, setup, teardown),
		cmocka_unit_test_setup_teardown(test_values_change_their_size, setup, teardown),
		cmocka_unit_test_setup_teardown(test_batch_after_read, setup, teardown),
		cmocka_unit_test_setup_teardown(test_memo_goes_with_its_value, setup, teardown),
		cmocka_unit_test_setup_teardown(test_passing_values_take_no_memory, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_trim_waits_for_base, setup, teardown),
		cmocka_unit_test_setup_teardown(test_torn_tail, setup, teardown),
		cmocka_unit_test_setup_teardown(test_damage, setup, teardown),
		cmocka_unit_test_setup_teardown(test_lost_log, setup, teardown),
		cmocka_unit_test_setup_teardown(test_lost_base, setup, teardown),
		cmocka_unit_test_setup_teardown(test_old_base, setup, teardown),
		cmocka_unit_test_setup_teardown(test_limits, setup, teardown),
		cmocka_unit_test_setup_teardown(test_large_batch_begins_a_move, setup, teardown),
		cmocka_unit_test_setup_teardown(test_slow_move_delays_writers, setup, teardown),
		cmocka_unit_test_setup_teardown(test_stalled_move_does_not_keep_reports, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_move_pauses_only_while_ahead_of_writers, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_full_log, setup, teardown),
		cmocka_unit_test_setup_teardown(test_failures, setup, teardown),
		cmocka_unit_test_setup_teardown(test_random, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
