// SPDX-License-Identifier: GPL-2.0-or-later
/* The cache must be invisible: every read equals that of the store behind it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <common/base/rng.h>
#include <common/store/cache.h>

#define KEYS	  500
#define VALUE_MAX (STORE_CACHE_VALUE_MAX + 100)

/* A store of KEYS keys, "0" and up, that fails with @error if that is set. */
static struct model {
	struct store store;
	int error;
	bool exists[KEYS];
	size_t len[KEYS];
	uint8_t value[KEYS][VALUE_MAX];
} model;

static uint32_t number_of(struct bytes key)
{
	uint32_t n = 0;

	for (size_t i = 0; i < key.len; i++)
		n = 10 * n + key.data[i] - '0';
	return n;
}

static int model_get(struct store *store, struct bytes key, struct buf *value)
{
	uint32_t k = number_of(key);

	if (model.error)
		return model.error;
	return model.exists[k] ? buf_append(value, model.value[k], model.len[k]) : -ENOENT;
}

static int model_submit(struct store *store, const struct store_op *ops, uint32_t n,
			struct store_ticket *ticket)
{
	for (uint32_t i = 0; i < n && !model.error; i++) {
		uint32_t k = number_of(ops[i].key);

		model.exists[k] = !ops[i].del;
		model.len[k] = ops[i].value.len;
		memcpy(model.value[k], ops[i].value.data, ops[i].value.len);
	}
	return model.error;
}

static const struct store_ops model_ops = { .get = model_get, .submit = model_submit };

static void assert_same(struct store *cached, struct bytes key)
{
	static uint8_t mem[2][VALUE_MAX];
	struct buf got = buf_of(mem[0], VALUE_MAX), want = buf_of(mem[1], VALUE_MAX);

	assert_int_equal(store_get(cached, key, &got), model_get(NULL, key, &want));
	assert_true(bytes_eq(buf_bytes(&got), buf_bytes(&want)));
}

/* Return: the hit rate in per cent. */
static uint64_t random_operations(size_t bytes)
{
	struct store_cache *c = store_cache_open(&model.store, bytes);
	struct store *cached = store_cache_store(c);
	static uint8_t value[VALUE_MAX];
	struct store_cache_counters stats;
	struct rng rng;
	char name[8];

	model.store.ops = &model_ops;
	rng_seed(&rng, bytes);
	for (uint32_t i = 0; i < 200000; i++) {
		struct buf ignored = buf_of(value, rng_below(&rng, 100));
		struct store_op op = { .del = !rng_below(&rng, 4) };

		snprintf(name, sizeof(name), "%u", (uint32_t)rng_below(&rng, KEYS));
		op.key = bytes_str(name);
		op.value = bytes_of(value, rng_below(&rng, 50) ? rng_below(&rng, 40) :
								 VALUE_MAX - rng_below(&rng, 200));
		memset(value, (int)i, op.value.len);
		model.error = rng_below(&rng, 20) ? 0 : -EIO;
		if (i % 3 == 0)
			assert_int_equal(store_submit(cached, &op, 1, NULL), model.error);
		else if (i % 3 == 1)
			store_get(cached, op.key, &ignored);
		model.error = 0;
		assert_same(cached, op.key);
	}
	stats = store_cache_counters(c);
	store_cache_close(c);
	return 100 * stats.hits / (stats.hits + stats.misses);
}

static void test_evicting_all_the_time(void **state)
{
	assert_in_range(random_operations(0), 10, 80);
}

static void test_all_keys_fit(void **state)
{
	assert_in_range(random_operations(1 << 20), 90, 100);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_evicting_all_the_time),
		cmocka_unit_test(test_all_keys_fit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
