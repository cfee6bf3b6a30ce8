// SPDX-License-Identifier: GPL-2.0-or-later
/* Patches, alone and in the log of a journal. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include <common/base/rng.h>
#include <common/store/journal.h>
#include <common/store/patch.h>
#include <common/tests/store_mem.h>

#define LEN 8000

static struct {
	struct store_mem *base;
	struct store_mem_log *log;
	struct store_journal *journal;
	bool allowed;
	struct rng rng;
	/* The values of the tests are parts of this. */
	uint8_t text[4 * LEN];
} t;

static const struct store_kept no_hint;

static bool may_patch(void *ctx)
{
	return t.allowed;
}

static int count_bytes(void *ctx, uint64_t seq, struct bytes record)
{
	*(size_t *)ctx += record.len;
	return 0;
}

/* The log is synced and the base is not. Return: the bytes in the log. */
static size_t crash(void)
{
	struct store_journal_config c = { .base = store_mem_store(t.base),
					  .log = store_mem_log(t.log),
					  .may_patch = may_patch };
	size_t bytes = 0;

	store_mem_log_sync(t.log, STORE_MEM_ALL);
	store_journal_close(t.journal);
	t.journal = NULL;
	store_mem_crash(t.base, 0);
	store_mem_log_crash(t.log, 0, 0);
	assert_int_equal(store_log_replay(c.log, count_bytes, &bytes), 0);
	store_mem_log_crash(t.log, 0, 0);
	assert_int_equal(store_journal_open(&c, &t.journal), 0);
	return bytes;
}

static void text_fill(uint64_t zeros)
{
	for (size_t i = 0; i < sizeof(t.text); i++)
		t.text[i] = rng_below(&t.rng, zeros + 1) ? 0 : (uint8_t)rng_below(&t.rng, 256);
}

static int setup(void **state)
{
	t.base = store_mem_create(NULL);
	t.log = store_mem_log_create(NULL);
	t.journal = NULL;
	t.allowed = true;
	rng_seed(&t.rng, 1);
	text_fill(0);
	crash();
	return 0;
}

static int teardown(void **state)
{
	store_journal_close(t.journal);
	store_mem_destroy(t.base);
	store_mem_log_destroy(t.log);
	return 0;
}

static void stored(void *ctx, int status)
{
	assert_int_equal(status, 0);
}

static struct store_op op_at(size_t at)
{
	return (struct store_op){ .key = bytes_str("k"), .value = bytes_of(t.text + at, LEN) };
}

static void submit(const struct store_op *ops, uint32_t n)
{
	static struct store_ticket ticket = { .done = stored };

	assert_int_equal(store_submit(store_journal_store(t.journal), ops, n, &ticket), 0);
}

static void set(size_t at)
{
	struct store_op op = op_at(at);

	submit(&op, 1);
}

static void assert_value(size_t at)
{
	static uint8_t mem[LEN];
	struct buf b = buf_of(mem, LEN);

	assert_int_equal(store_get(store_journal_store(t.journal), bytes_str("k"), &b), 0);
	assert_true(bytes_eq(buf_bytes(&b), op_at(at).value));
}

static struct bytes random_part(size_t most)
{
	size_t at = rng_below(&t.rng, LEN);

	return bytes_of(t.text + at, 1 + rng_below(&t.rng, most));
}

static void test_round_trip(void **state)
{
	static uint8_t mem[2][LEN];
	uint32_t patches = 0;

	for (uint32_t i = 0; i < 4000; i++) {
		struct buf value = buf_of(mem[0], LEN), back = buf_of(mem[1], LEN);
		struct bytes old = random_part(LEN), part = random_part(LEN);
		uint8_t *patch = malloc(LEN);
		size_t len;

		if (i % 200 == 0)
			text_fill(i);
		while (!buf_append(&value, part.data, part.len))
			part = random_part(LEN >> i % 8);
		len = store_patch_encode(old, buf_bytes(&value), &no_hint, patch);
		assert_true(len < value.len);
		assert_int_equal(store_patch_apply(old, bytes_of(patch, len), &back), 0);
		assert_true(!len || bytes_eq(buf_bytes(&back), buf_bytes(&value)));
		patches += len != 0;
		free(patch);
	}
	assert_true(patches > 2000);
}

static void test_malformed(void **state)
{
	static uint8_t patch[LEN], mem[LEN];
	size_t len = store_patch_encode(op_at(0).value, op_at(50).value, &no_hint, patch);
	/* Bytes that the old value, the patch and the result lack. */
	static const size_t lacks[][3] = {
		{ 1, 0, 0 }, { LEN - 1, 0, 0 }, { 0, 1, 0 }, { 0, 55, 0 }, { 0, 0, 1 }
	};

	for (size_t i = 0; i < sizeof(lacks) / sizeof(*lacks); i++) {
		struct buf out = buf_of(mem, LEN - lacks[i][2]);

		assert_int_equal(store_patch_apply(bytes_of(t.text, LEN - lacks[i][0]),
						   bytes_of(patch, len - lacks[i][1]), &out),
				 -EBADMSG);
	}
}

/* A hint that is wrong, too short or out of bounds makes no patch. */
static void test_hints(void **state)
{
	static const struct {
		struct store_kept kept;
		size_t patch_len;
	} cases[] = {
		{ { 50, 0, 150 }, 62 },
		{ { 60, 10, 100 }, 124 },
		{ { 50, 0, 64 }, 160 },
		{ { 50, 0, 63 }, 0 },
		{ { 50, 1, 100 }, 0 },
		{ { 50, 0, 151 }, 0 },
		{ { 40, UINT32_MAX - 9, 70 }, 0 },
		{ { UINT32_MAX, 0, 70 }, 0 },
	};
	struct bytes old = bytes_of(t.text + 50, 200), value = bytes_of(t.text, 200);
	uint8_t patch[200], mem[200];

	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		size_t len = store_patch_encode(old, value, &cases[i].kept, patch);
		struct buf back = buf_of(mem, sizeof(mem));

		assert_int_equal(len, cases[i].patch_len);
		assert_int_equal(store_patch_apply(old, bytes_of(patch, len), &back), 0);
		assert_true(!len || bytes_eq(buf_bytes(&back), value));
	}
	old.len = 149;
	assert_int_equal(store_patch_encode(old, value, &cases[0].kept, patch), 0);
}

static void test_value_is_logged_once(void **state)
{
	set(100);
	set(0);
	crash();
	set(200);
	assert_in_range(crash(), LEN, LEN + 500);
	assert_value(200);
}

static void test_older_format_has_no_patches(void **state)
{
	t.allowed = false;
	set(0);
	set(1);
	assert_true(crash() > 2UL * LEN);
}

static void test_no_reference_across_a_move(void **state)
{
	for (size_t completes = 0; completes < 2; completes++) {
		set(0);
		store_journal_move(t.journal);
		set(10);
		set(20);
		store_mem_log_sync(t.log, STORE_MEM_ALL);
		if (completes)
			store_mem_sync(t.base, STORE_MEM_ALL);
		crash();
		assert_value(20);
	}
}

static void test_key_twice_in_a_batch(void **state)
{
	struct store_op ops[] = { op_at(10), op_at(20) };

	set(0);
	submit(ops, 2);
	crash();
	assert_value(20);
}

static void test_after_removal(void **state)
{
	struct store_op op = op_at(0);

	set(0);
	op.del = true;
	submit(&op, 1);
	set(10);
	crash();
	assert_value(10);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_round_trip),
		TEST(test_malformed),
		TEST(test_hints),
		TEST(test_value_is_logged_once),
		TEST(test_older_format_has_no_patches),
		TEST(test_no_reference_across_a_move),
		TEST(test_key_twice_in_a_batch),
		TEST(test_after_removal),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
