// SPDX-License-Identifier: GPL-2.0-or-later
/* The filter must never hide a key, and must answer most reads of absent keys. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/base/be.h>
#include <common/store/filter.h>

#define KEYS_MAX (1 << 20)

/* A store of numbers whose scans fail while @error is set. */
static struct {
	struct store store;
	int error;
	uint64_t scanned;
	bool exists[KEYS_MAX];
} model;

static struct store_filter *filter;

static int model_get(struct store *store, struct bytes key, struct buf *value)
{
	return model.exists[be32_load(key.data)] ? 0 : -ENOENT;
}

static int model_scan(struct store *store, struct bytes from, struct bytes to, store_visit_fn visit,
		      void *ctx)
{
	uint8_t key[4];

	for (uint32_t i = from.len ? be32_load(from.data) : 0; i < KEYS_MAX && !model.error; i++) {
		be32_store(key, i);
		model.scanned += model.exists[i];
		if (model.exists[i] && !visit(ctx, bytes_of(key, sizeof(key)), bytes_of(NULL, 0)))
			break;
	}
	return model.error;
}

static int model_submit(struct store *store, const struct store_op *ops, uint32_t n,
			struct store_ticket *ticket)
{
	model.exists[be32_load(ops->key.data)] = !ops->del;
	return 0;
}

static const struct store_ops model_ops = { .get = model_get,
					    .scan = model_scan,
					    .submit = model_submit };

static void set(uint32_t number, bool del)
{
	uint8_t key[4] = { 0 };
	struct store_op op = { .key = bytes_of(key, sizeof(key)), .del = del };

	be32_store(key, number);
	assert_int_equal(store_submit(store_filter_store(filter), &op, 1, NULL), 0);
}

/* Read all keys. Return: the per cent of the absent ones that the filter has answered. */
static uint64_t read_all(void)
{
	uint64_t before = store_filter_answered(filter), absent = 0;
	uint8_t key[4];

	for (uint32_t i = 0; i < KEYS_MAX; i++) {
		be32_store(key, i);
		assert_int_equal(store_get(store_filter_store(filter), bytes_of(key, 4), NULL),
				 model.exists[i] ? 0 : -ENOENT);
		absent += !model.exists[i];
	}
	return 100 * (store_filter_answered(filter) - before) / absent;
}

static void steps(uint32_t n)
{
	while (n--)
		store_filter_step(filter, 1000);
}

static int setup(void **state)
{
	memset(&model, 0, sizeof(model));
	model.store.ops = &model_ops;
	filter = store_filter_open(&model.store, (size_t)256 * 1024, 0);
	return !filter;
}

static int teardown(void **state)
{
	store_filter_close(filter);
	return 0;
}

static void test_keys_written_during_the_scan(void **state)
{
	for (uint32_t i = 0; i < 20000; i += 2)
		model.exists[i] = true;
	steps(5);
	assert_int_equal(read_all(), 0);
	set(1, false);
	set(19999, false);
	steps(6);
	assert_in_range(read_all(), 99, 100);
}

static void test_failed_scan_is_not_used(void **state)
{
	model.exists[7] = true;
	model.error = -EIO;
	steps(3);
	assert_int_equal(read_all(), 0);
	model.error = 0;
	steps(1);
	assert_in_range(read_all(), 99, 100);
}

static void test_filter_grows(void **state)
{
	for (uint32_t i = 0; i < 200000; i++) {
		set(i, false);
		steps(i % 100 == 0);
	}
	assert_in_range(read_all(), 95, 100);
}

static void test_full_store_is_scanned_once(void **state)
{
	for (uint32_t i = 0; i < 200000; i++)
		model.exists[i] = true;
	store_filter_close(filter);
	filter = store_filter_open(&model.store, (size_t)256 * 1024, 100000);
	steps(500);
	assert_in_range(model.scanned, 200000, 201000);
	assert_in_range(read_all(), 95, 100);
}

static void test_deleted_keys_are_dropped(void **state)
{
	for (uint32_t i = 0; i < KEYS_MAX - 1000; i++) {
		set(i + 1000, false);
		set(i, true);
		steps(i % 10000 == 0);
	}
	assert_in_range(read_all(), 70, 100);
}

static void test_large_store_is_not_scanned_all_the_time(void **state)
{
	memset(model.exists, true, KEYS_MAX / 2);
	steps(3000);
	for (uint32_t i = 0; i < KEYS_MAX; i++)
		set(i / 2, false);
	steps(3000);
	assert_in_range(model.scanned, KEYS_MAX / 2, KEYS_MAX + 3000);
	assert_in_range(read_all(), 50, 100);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_keys_written_during_the_scan, setup, teardown),
		cmocka_unit_test_setup_teardown(test_failed_scan_is_not_used, setup, teardown),
		cmocka_unit_test_setup_teardown(test_filter_grows, setup, teardown),
		cmocka_unit_test_setup_teardown(test_full_store_is_scanned_once, setup, teardown),
		cmocka_unit_test_setup_teardown(test_deleted_keys_are_dropped, setup, teardown),
		cmocka_unit_test_setup_teardown(test_large_store_is_not_scanned_all_the_time, setup,
						teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
