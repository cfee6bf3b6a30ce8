// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include <grid/roster/ranges.h>

static struct ranges r;

/* Arcs and ranges are three characters each: class or replicas, start, end; '-' is no bound. */
static const char *ranges_of(const char *arcs, uint8_t replicas)
{
	static char text[4 * RANGES_MAX + 1];

	memset(&r, 0, sizeof(r));
	for (; *arcs; arcs += arcs[3] ? 4 : 3) {
		struct ring_arc arc = { .class = (uint8_t)(arcs[0] - '0'), .open = arcs[2] == '-' };

		ring_key_set(&arc.start, bytes_of(arcs + 1, arcs[1] != '-'));
		ring_key_set(&arc.end, bytes_of(arcs + 2, arcs[2] != '-'));
		ranges_add(&r, &arc);
	}
	ranges_end(&r, replicas);
	*text = 0;
	for (const struct range *v = r.v; v < r.v + r.n; v++)
		snprintf(text + strlen(text), 5, "%s%c%c%c", *text ? " " : "", '0' + v->up,
			 v->keys.start.len ? v->keys.start.b[0] : '-',
			 v->keys.open ? '-' : v->keys.end.b[0]);
	return text;
}

static void test_complete(void **state)
{
	assert_string_equal(ranges_of("0-- 1-m 1m- 2--", 3), "");
	assert_string_equal(ranges_of("0-p 0m- 0t- 1-t 1c-", 2), "");
}

static void test_vacant_classes(void **state)
{
	assert_string_equal(ranges_of("1-- 2--", 3), "2--");
	assert_string_equal(ranges_of("1--", 3), "1--");
}

static void test_overlapping_gaps(void **state)
{
	assert_string_equal(ranges_of("0-c 0m- 1-f 1t- 2--", 3), "2cf 1fm 2mt");
	assert_string_equal(ranges_of("0c- 1-t 2--", 3), "2-c 2t-");
	assert_string_equal(ranges_of("0m- 1-m 2--", 3), "2--");
}

static void test_too_many_gaps(void **state)
{
	char arcs[4 * (RANGES_MAX + 4) + 1];

	for (size_t i = 0; i < RANGES_MAX + 4; i++)
		snprintf(arcs + 4 * i, 5, "0%c%c ", (int)('0' + 2 * i), (int)('1' + 2 * i));
	ranges_of(arcs, 1);
	assert_true(r.truncated);
	assert_int_equal(r.n, RANGES_MAX);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_complete),
		cmocka_unit_test(test_vacant_classes),
		cmocka_unit_test(test_overlapping_gaps),
		cmocka_unit_test(test_too_many_gaps),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
