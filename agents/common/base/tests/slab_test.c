// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/slab.h>

#include <cmocka.h>

#define SIZE (32 * HEAP_UNIT)

/* Each size fills the slab in turn, so the memory has to pass from one class to the next. */
static void test_memory_is_reused(void **state)
{
	static const size_t lens[] = { 1, 65, 5000, HEAP_UNIT, 1 };
	static uint8_t *object[SIZE / 64];
	void *mem = calloc(1, heap_arena_size(SIZE));
	struct arena arena;
	struct slab s;

	arena_init(&arena, mem, heap_arena_size(SIZE));
	slab_init(&s, &arena, SIZE, NULL);
	for (const size_t *len = lens; len < lens + sizeof(lens) / sizeof(*lens); len++) {
		size_t n = 0;

		for (; (object[n] = slab_alloc_within(&s, *len, SIZE / 2)); n++) {
			assert_int_equal(object[n][0] | object[n][*len - 1], 0);
			memset(object[n], (int)n, *len);
		}
		assert_int_equal(s.heap.used, SIZE / 2);
		assert_true(n * (*len + 64) > SIZE / 4);
		while (n--) {
			assert_int_equal(object[n][*len - 1], (uint8_t)n);
			slab_free(&s, object[n]);
		}
	}
	free(mem);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_memory_is_reused) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
