// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * New borders follow the machines, axes and their turns what queries want; neither is wanted where it
 * would change nothing.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdio.h>

#include <common/base/rng.h>
#include <select/space/survey.h>

#define AXES	 4
/* Pieces that are looked at, and machines; one piece has at most twice as many as it should. */
#define CELLS	 8
#define MACHINES 20000
#define NODES	 100000
#define FULL	 (2 * MACHINES / CELLS)

/* Uniform; around one value; one of three values; always the same one. */
static void draw(struct rng *r, bool skewed, struct space_point *out)
{
	static const uint16_t arch[] = { 700, 40000, 65000 };
	uint32_t sum = 0;

	for (uint32_t i = 0; i < 8; i++)
		sum += (uint32_t)rng_below(r, 600);
	for (uint32_t k = 0; k < AXES; k++)
		out->c[k] = (uint16_t)rng_below(r, 65536);
	if (!skewed)
		return;
	out->c[1] = (uint16_t)(34000 + sum);
	out->c[2] = arch[rng_below(r, 3)];
	out->c[3] = 12345;
}

static void begin(struct space *s)
{
	*s = (struct space){ .axes = AXES };
	for (uint32_t k = 0; k < AXES; k++)
		s->axis[k] = (struct space_axis){ .name = { (char)('a' + k) }, .kind = SPACE_CODE };
	space_init(s);
}

/* Where machines lie; nothing is known of queries. */
static void look(struct survey *v, struct rng *r, bool skewed, const struct space *old)
{
	bool full = false;

	survey_begin(v, old->id, SURVEY_MAX);
	while (!full) {
		struct xos_id id = { .b = { 1 } };
		struct space_point at;
		struct trie_key key;

		draw(r, skewed, &at);
		space_key(old, &at, &id, &key);
		full = survey_add(v, &key);
	}
}

static float take(struct rng *r, bool skewed, const struct space *old, struct space *out)
{
	static struct survey v;

	look(&v, r, skewed, old);
	return survey_space(&v, old, NODES, out).even;
}

/* Machines in the fullest piece of an axis. */
static uint32_t fullest(struct rng *r, const struct space *s, uint32_t axis)
{
	uint32_t cell[CELLS] = { 0 }, max = 0;

	for (uint32_t i = 0; i < MACHINES; i++) {
		struct space_point at;

		draw(r, true, &at);
		cell[space_place(&s->axis[axis], at.c[axis]) * CELLS / 65536]++;
	}
	for (uint32_t i = 0; i < CELLS; i++)
		max = cell[i] > max ? cell[i] : max;
	return max;
}

static void test_uniform_stays(void **state)
{
	struct space s, next;
	struct rng r;

	rng_seed(&r, 1);
	begin(&s);
	for (uint32_t i = 0; i < 50; i++)
		assert_true(take(&r, false, &s, &next) < 1.5f);
}

static void test_skewed_is_cut(void **state)
{
	struct space s, next, again;
	struct rng r;

	rng_seed(&r, 2);
	begin(&s);
	assert_true(fullest(&r, &s, 1) == MACHINES);
	assert_true(take(&r, true, &s, &next) > 8);
	assert_int_equal(next.epoch, s.epoch + 1);
	assert_true(next.id > s.id);
	assert_true(fullest(&r, &next, 0) < FULL);
	assert_true(fullest(&r, &next, 1) < FULL);
	/* A third of the machines has each value. */
	assert_true(fullest(&r, &next, 2) < MACHINES / 2);
	/* What is right already is found to be, by keys of the new space. */
	assert_true(take(&r, true, &next, &again) < 1.5f);
}

/* So many nodes say that tests of an attribute left 2 to the minus @levels of the machines. */
static void want(struct survey *v, struct rng *r, const char *name, uint32_t nodes, uint32_t levels,
		 uint16_t tests, bool restless)
{
	for (uint32_t i = 0; i < nodes; i++) {
		struct demand_of of = { .kind = SPACE_CODE, .restless = restless };

		snprintf(of.name, sizeof(of.name), "%s", name);
		of.code = (uint16_t)rng_below(r, 65536);
		of.n[levels - 1] = tests;
		survey_wants(v, &of, 1);
	}
}

/* Levels of an axis that are cut before any other axis is cut once more. */
static uint32_t first_levels(const struct space *s, uint32_t axis)
{
	uint32_t i = 0;

	while (i < s->bits && s->turn[i] == axis)
		i++;
	return i;
}

static void test_wanted_axis_comes_first(void **state)
{
	static struct survey v;
	struct space s, next, again;
	struct survey_gain gain;
	struct rng r;

	rng_seed(&r, 3);
	begin(&s);
	look(&v, &r, false, &s);
	want(&v, &r, "c", 50, 6, 20, false);
	gain = survey_space(&v, &s, NODES, &next);
	assert_true(gain.met > 4);
	assert_true(first_levels(&next, 2) >= 4);
	/* What is wanted by all is not changed again. */
	look(&v, &r, false, &next);
	want(&v, &r, "c", 50, 6, 20, false);
	assert_true(survey_space(&v, &next, NODES, &again).met < 1.5f);
	/* Each axis is wanted as much: they take turns, as they did. */
	look(&v, &r, false, &s);
	for (uint32_t k = 0; k < AXES; k++)
		want(&v, &r, s.axis[k].name, 50, 3, 20, false);
	assert_true(survey_space(&v, &s, NODES, &next).met < 1.5f);
}

static void test_wanted_attribute_becomes_axis(void **state)
{
	static struct survey v;
	struct space s, next;
	struct rng r;
	int k;

	rng_seed(&r, 4);
	begin(&s);
	look(&v, &r, false, &s);
	want(&v, &r, "gpus", 50, 3, 20, false);
	want(&v, &r, "load", 50, 3, 20, true);
	want(&v, &r, "seldom", 50, 3, 1, false);
	assert_true(survey_space(&v, &s, NODES, &next).met > 4);
	k = space_axis_find(&next, bytes_str("gpus"));
	assert_true(k >= 0 && next.axis[k].mixed && next.axis[k].cut);
	assert_true(first_levels(&next, (uint32_t)k) >= 2);
	/* One that changes does not, nor one that hardly anybody wants. */
	assert_true(space_axis_find(&next, bytes_str("load")) < 0);
	assert_true(space_axis_find(&next, bytes_str("seldom")) < 0);
}

/* When there is no room, it takes that of an axis that nobody wants, and only of such a one. */
static void test_no_room_for_axis(void **state)
{
	static struct survey v;
	struct space s = { .axes = SPACE_AXES_MAX }, next;
	struct rng r;

	rng_seed(&r, 5);
	for (uint32_t k = 0; k < s.axes; k++)
		s.axis[k] = (struct space_axis){ .name = { (char)('a' + k) }, .kind = SPACE_CODE };
	space_init(&s);
	for (uint32_t spare = 0; spare < 2; spare++) {
		look(&v, &r, false, &s);
		for (uint32_t k = spare; k < s.axes; k++)
			want(&v, &r, s.axis[k].name, 20, 3, 20, false);
		want(&v, &r, "gpus", 20, 3, 60, false);
		survey_space(&v, &s, NODES, &next);
		assert_int_equal(next.axes, SPACE_AXES_MAX);
		assert_int_equal(space_axis_find(&next, bytes_str("gpus")), spare ? 0 : -1);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_uniform_stays),
		cmocka_unit_test(test_skewed_is_cut),
		cmocka_unit_test(test_wanted_axis_comes_first),
		cmocka_unit_test(test_wanted_attribute_becomes_axis),
		cmocka_unit_test(test_no_room_for_axis),
	};

	return cmocka_run_group_tests_name("survey", tests, NULL, NULL);
}
