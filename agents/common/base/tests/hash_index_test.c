// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>

#include <common/base/index.h>

#include <cmocka.h>

#define ENTRIES 1000

static struct entry {
	uint64_t value;
	struct index_node node;
} entry[ENTRIES];

static uint64_t sum_of(const struct index *x, uint64_t hash)
{
	const struct entry *e;
	uint64_t sum = 0;

	index_for_each_hash(e, x, hash, node)
		sum += e->value;
	return sum;
}

static void test_growth_keeps_entries(void **state)
{
	struct index x = { 0 };

	for (uint64_t i = 0; i < ENTRIES; i++) {
		entry[i].value = i;
		index_add(&x, &entry[i].node, i / 2);
	}
	assert_int_equal(x.n, ENTRIES);
	assert_true(x.mask >= ENTRIES - 1);
	for (uint64_t i = 0; i < ENTRIES; i += 2) {
		assert_int_equal(sum_of(&x, i / 2), 2 * i + 1);
		index_del(&x, &entry[i].node);
		assert_int_equal(sum_of(&x, i / 2), i + 1);
	}
	index_clear(&x);
	assert_null(index_find(&x, 1, NULL));
}

static void test_fixed_buckets_find_newest_first(void **state)
{
	struct index_node *bucket[2] = { 0 };
	struct index x;

	index_init(&x, bucket, 2);
	for (uint64_t i = 0; i < ENTRIES; i++)
		index_link(&x, &entry[i].node, i % 5);
	assert_null(index_find(&x, 5, NULL));
	for (uint64_t i = ENTRIES; i--;) {
		assert_ptr_equal(index_find(&x, i % 5, NULL), &entry[i].node);
		index_del(&x, &entry[i].node);
	}
	assert_int_equal(x.n, 0);
}

static void test_rehash_uses_the_callers_buckets(void **state)
{
	struct index_node *few[2] = { 0 }, *many[256] = { 0 };
	struct index x = { 0 };

	for (uint64_t i = 0; i < ENTRIES; i++) {
		if (i == 10)
			index_rehash(&x, few, 2);
		entry[i].value = i;
		index_link(&x, &entry[i].node, i / 2);
	}
	index_rehash(&x, many, 256);
	assert_ptr_equal(x.bucket, many);
	assert_int_equal(x.n, ENTRIES);
	for (uint64_t i = 0; i < ENTRIES; i += 2)
		assert_int_equal(sum_of(&x, i / 2), 2 * i + 1);
}

static void test_a_moved_entry_keeps_its_place(void **state)
{
	for (uint32_t moved = 0; moved < 3; moved++) {
		const struct index_node *node = NULL;
		struct index x = { 0 };

		for (uint32_t i = 0; i < 3; i++)
			index_link(&x, &entry[i].node, 7);
		index_move(&x, &entry[moved].node, &entry[3].node);
		entry[moved].node = (struct index_node){ 0 };
		for (uint32_t i = 3; i--;) {
			node = index_find(&x, 7, node);
			assert_ptr_equal(node, &entry[i == moved ? 3 : i].node);
		}
		assert_null(index_find(&x, 7, node));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_growth_keeps_entries),
		cmocka_unit_test(test_fixed_buckets_find_newest_first),
		cmocka_unit_test(test_rehash_uses_the_callers_buckets),
		cmocka_unit_test(test_a_moved_entry_keeps_its_place),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
