// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include <common/base/be.h>
#include <common/base/rng.h>
#include <common/store/map.h>

#define KEYS 20000

static void set(struct store_map *map, uint32_t key, uint8_t value)
{
	struct store_item *item;
	uint8_t k[4];

	be32_store(k, key);
	item = store_item_alloc(bytes_of(k, 4), bytes_of(&value, 1), false, 0);
	assert_int_equal(store_map_reserve(map, 1), 0);
	store_map_set(map, item);
	store_item_put(item);
}

/* The map has exactly the keys whose value is not 0, in order. */
static void check(const struct store_map *map, const uint8_t *want)
{
	struct store_place at = { 0 }, found;
	struct store_item *item;
	size_t n = 0;
	bool same;

	for (uint32_t key = 0; key < KEYS; key++) {
		uint8_t k[4];

		be32_store(k, key);
		found = store_map_find(map, bytes_of(k, 4), &same);
		assert_int_equal(found.block, at.block);
		assert_int_equal(found.at, at.at);
		assert_int_equal(same, want[key] != 0);
		if (!want[key])
			continue;
		item = store_map_at(map, at);
		assert_non_null(item);
		assert_int_equal(be32_load(store_item_key(item).data), key);
		assert_int_equal(store_item_value(item).data[0], want[key]);
		store_map_next(map, &at);
		n++;
	}
	assert_null(store_map_at(map, at));
	assert_int_equal(map->n, n);
	assert_int_equal(map->bytes, 5 * n);
}

static void test_random(void **state)
{
	static uint8_t want[KEYS];
	struct store_map map = { 0 }, copy = { 0 };
	struct rng rng;

	rng_seed(&rng, 1);
	/* First it grows, then it shrinks. */
	for (uint32_t i = 0; i < 400000; i++) {
		uint32_t key = (uint32_t)rng_below(&rng, KEYS);
		bool same, grow = rng_below(&rng, 10) < (i < 200000 ? 8 : 1);
		struct store_item *got;
		struct store_place at;
		uint8_t k[4];

		be32_store(k, key);
		at = store_map_find(&map, bytes_of(k, 4), &same);
		/* The index knows the same as the order. */
		got = store_map_get(&map, bytes_of(k, 4));
		assert_ptr_equal(got, same ? store_map_at(&map, at) : NULL);
		if (grow)
			set(&map, key, want[key] = (uint8_t)(1 + i % 255));
		else if (same)
			store_map_remove(&map, at);
		if (!grow)
			want[key] = 0;
		if (i % 50000 == 0)
			check(&map, want);
	}
	check(&map, want);
	assert_int_equal(store_map_copy(&copy, &map), 0);
	store_map_clear(&map);
	check(&copy, want);
	store_map_clear(&copy);
}

/* What comes in order fills the blocks; one reservation is enough for many insertions anywhere. */
static void test_in_order(void **state)
{
	static uint8_t want[KEYS];
	struct store_map map = { 0 };
	uint8_t k[4];

	for (uint32_t key = 0; key < KEYS; key += 2)
		set(&map, key, want[key] = 7);
	assert_int_equal(map.blocks, (KEYS / 2 + STORE_BLOCK_ITEMS - 1) / STORE_BLOCK_ITEMS);
	assert_int_equal(store_map_reserve(&map, KEYS / 2), 0);
	for (uint32_t key = 1; key < KEYS; key += 2) {
		struct store_item *item;

		be32_store(k, key);
		item = store_item_alloc(bytes_of(k, 4), bytes_of("\7", 1), false, 0);
		store_map_set(&map, item);
		store_item_put(item);
		want[key] = 7;
	}
	check(&map, want);
	store_map_clear(&map);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_random),
		cmocka_unit_test(test_in_order),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
