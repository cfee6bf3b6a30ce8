// SPDX-License-Identifier: GPL-2.0-or-later
/* What queries test is counted: axes by what is left of them, attributes that might become some. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdio.h>

#include <common/env/env.h>
#include <select/space/boxes.h>
#include <select/space/demand.h>

static struct attr_set set;

static void put(const char *name, const char *value)
{
	struct attr a;

	assert_int_equal(attr_parse(bytes_str(name), bytes_str(value), &a), 0);
	assert_int_equal(attr_set_put(&set, &a), 0);
}

static void begin(struct demand *d)
{
	*d = (struct demand){ .set = &set };
	attr_set_init(&set);
	put("gpus", "2");
	put("model", "xt5");
	put("load", "int:0.25");
	put("driver", "version:6.1");
	put("disk-free", "100GiB");
}

static void ask(struct demand *d, const char *text)
{
	static struct query q;
	struct query_error err;
	struct boxes boxes;
	struct space s;

	space_default(&s);
	assert_int_equal(query_parse(bytes_str(text), &q, &err), 0);
	boxes_of_query(&s, &q, &boxes);
	space_place_boxes(&s, &boxes);
	demand_boxes(d, &s, &boxes);
	demand_query(d, &s, &q);
}

static const struct demand_of *find(const struct demand *d, const char *name)
{
	for (uint32_t i = 0; i < d->n; i++) {
		if (!strcmp(d->v[i].name, name))
			return &d->v[i];
	}
	return NULL;
}

static void test_axes_by_what_is_left(void **state)
{
	struct demand d;

	begin(&d);
	ask(&d, "rack == r1");
	assert_int_equal(d.n, 1);
	/* One value of many: the smallest cells are of use. */
	assert_int_equal(find(&d, "rack")->n[DEMAND_LEVELS - 1], 1);
	ask(&d, "memory >= 1");
	ask(&d, "rack != r1");
	ask(&d, "true");
	assert_int_equal(d.n, 1);
	assert_int_equal(demand_sum(find(&d, "rack")), 1);
}

static void test_attributes_that_might_be_axes(void **state)
{
	struct demand d;

	begin(&d);
	ask(&d, "gpus >= 1 and model == xt5 and bogomips > 4000 and site in (north, south)");
	assert_int_equal(d.n, 4);
	assert_int_equal(find(&d, "gpus")->kind, SPACE_LOG);
	assert_int_equal(find(&d, "gpus")->code, space_code(SPACE_LOG, 2));
	assert_int_equal(find(&d, "model")->kind, SPACE_NAME);
	/* This machine has neither; the value says what it would be. */
	assert_int_equal(find(&d, "bogomips")->kind, SPACE_LOG);
	assert_int_equal(find(&d, "site")->kind, SPACE_NAME);
	assert_int_equal(find(&d, "site")->code, 0);
	/* What no axis would help, or what none can be made of. */
	begin(&d);
	ask(&d, "gpus != 2 and load < 0.5 and driver >= 6 and model starts with x and has site");
	ask(&d, "gpus == 2 or model == xt5");
	ask(&d, "gpus / 2 >= 1 and not gpus == 7");
	assert_int_equal(d.n, 0);
}

static void test_changing_is_told(void **state)
{
	struct demand d;

	begin(&d);
	ask(&d, "disk-free >= 50GiB and gpus >= 1");
	demand_read(&d, ENV_SEC);
	assert_false(find(&d, "disk-free")->restless);
	put("disk-free", "70GiB");
	demand_read(&d, 2 * ENV_SEC);
	assert_true(find(&d, "disk-free")->restless);
	assert_false(find(&d, "gpus")->restless);
	/* An hour later it may have come to rest. */
	ask(&d, "disk-free >= 50GiB");
	demand_read(&d, 2 * 3600 * ENV_SEC);
	assert_false(find(&d, "disk-free")->restless);
	assert_int_equal(demand_sum(find(&d, "disk-free")), 1);
	assert_null(find(&d, "gpus"));
}

/* However many are asked for once, what is asked for again and again is still there. */
static void test_frequent_ones_stay(void **state)
{
	struct demand d;
	char text[64];

	begin(&d);
	for (uint32_t i = 0; i < 2000; i++) {
		ask(&d, "gpus >= 1");
		snprintf(text, sizeof(text), "a%u == 1", i);
		ask(&d, text);
		assert_true(d.n <= DEMAND_MAX);
	}
	assert_non_null(find(&d, "gpus"));
	assert_true(demand_sum(find(&d, "gpus")) > 1000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_axes_by_what_is_left),
		cmocka_unit_test(test_attributes_that_might_be_axes),
		cmocka_unit_test(test_changing_is_told),
		cmocka_unit_test(test_frequent_ones_stay),
	};

	return cmocka_run_group_tests_name("demand", tests, NULL, NULL);
}
