// SPDX-License-Identifier: GPL-2.0-or-later
/* Queries as people type them: each works, is refused with its column, or gets a warning. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <string.h>

#include <select/lang/eval.h>
#include <select/lang/notes.h>

static struct query query;
static struct attr_set set;

static int machine(void **state)
{
	static const char *const attrs[][2] = {
		{ "memory", "int:256GiB" },
		{ "cores", "int:16" },
		{ "clock", "int:2.2GHz" },
		{ "link", "int:25Gbit/s" },
		{ "arch", "x86_64" },
		{ "os", "debian" },
		{ "cpu", "Intel Xeon(R)" },
		{ "cuda", "9.2" },
		{ "python", "3.10" },
		{ "country", "NO" },
		{ "commit", "1234d" },
		{ "id", "007" },
		{ "cpu-flags", "sse avx2" },
		{ "machine", "node7" },
		{ "gcc", "12.2.0" },
		{ "ram", "1.5TiB" },
		{ "spot", "false" },
		{ "block", "1M" },
		{ "bay", "3B" },
	};
	struct attr a;

	attr_set_init(&set);
	for (size_t i = 0; i < sizeof(attrs) / sizeof(*attrs); i++) {
		if (attr_parse(bytes_str(attrs[i][0]), bytes_str(attrs[i][1]), &a) ||
		    attr_set_put(&set, &a))
			return -1;
	}
	return 0;
}

/* The error or the warnings of a query, whose flags have travelled in a message. */
static const char *complaint(const char *text)
{
	const struct notes_context c = { bytes_str(text), "machine", &set, true };
	struct query_notes sent = { .v = { 0 } }, received = sent;
	static char out[NOTES_TEXT_MAX];
	uint8_t wire[NOTES_WIRE_MAX];
	struct query_error err;

	if (query_parse(c.text, &query, &err)) {
		query_error_format(&err, out, sizeof(out));
		return out;
	}
	notes_take(&sent, &query, &set);
	notes_decode(&received, notes_encode(&sent, wire));
	notes_format(&received, &query, &c, out);
	return out;
}

static void test_understood(void **state)
{
	static const char *const texts[] = {
		"memory >= 256gb and memory == 256g and memory == 256Gi and memory == \"256GiB\"",
		"clock == 2.2Ghz and link == 25Gbps and link < 4GB/s and cores >= \"1\"",
		"arch == amd64 and arch not in (arm64) and machine ~ \"node[!0-5]\"",
		"cuda < 11.0 and cuda in 9..10 and cuda ~> 9.1 and python > 3.9.1",
		"version(python) > 3.9 and number(python) < 3.9 and python != 3.1",
		"country == NO and country in (SE, NO) and commit starts with 12",
		"id == 7 and id == \"007\" and id != \"7\" and id ~ 00*",
		"country == \"NO\" and spot != \"NO\" and spot == \"false\" and spot == NO",
		"block == \"1M\" and block != \"1MiB\" and block == 1MiB",
		"bay == \"3B\" and bay not in (\"3\", \"4\") and bay > \"2B\"",
		"cpu-flags not contains neon and not has tape",
		"memory > 0 and memory >= 8000000000 and gcc != 12.20 and python != 3",
	};

	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
		assert_string_equal(complaint(texts[i]), "");
		if (query_eval(&query, &set) != TRI_TRUE)
			fail_msg("'%s' does not match", texts[i]);
	}
}

static void test_complaints(void **state)
{
	static const char *const cases[][3] = {
		{ "memory >= 256gigs", "column 14: ", "unknown unit 'gigs'" },
		{ "os ~ \"{debian,ubuntu}\"", "column 7: ", "no {a,b}" },
		{ "os ~ ^deb", "column 6: ", "use 'matches'" },
		{ "machine ~ node[01-16]", "column 15: ", "one character" },
		{ "machine ~ node[[:digit:]]", "column 15: ", "named classes" },
		{ "machine matches [[:digit:]]", "column 18: ", "named classes" },
		{ "os matches \\bdeb", "column 12: ", "escape" },
		{ "os matches x+?", "column 14: ", "lazy" },
		{ "cores > 1 and memroy > 1GiB", "column 15: ", "did you mean 'memory'?" },
		{ "flags contains avx2", "column 1: ", "did you mean 'cpu-flags'?" },
		{ "order by coers", "column 10: ", "did you mean 'cores'?" },
		{ "spread zone max 1", "column 8: ", "has the attribute 'zone'" },
		{ "memory > 4GHz", "column 1: ", "type or unit of 'memory'" },
		{ "cores == many", "column 1: ", "type or unit of 'cores'" },
		{ "cores + os > 1", "column 1: ", "type or unit" },
		{ "order by 2 * cores / os", "column 14: ", "cannot be computed" },
		{ "os > 5", "column 1: ", "different types" },
		{ "os == Debian", "column 1: ", "letter case" },
		{ "block == \"1m\"", "column 1: ", "letter case" },
		{ "os == deb*", "column 1: ", "do not expand patterns" },
		{ "cpu not contains Xeon", "column 1: ", "whole words" },
		{ "python >= 3.9", "column 1: ", "version(python)" },
		{ "cores in 16..4", "column 1: ", "range is empty" },
		{ "memory >= 64", "column 1: ", "add a unit" },
		{ "clock in 2.5..", "column 1: ", "add a unit" },
		{ "ram > 200", "column 1: ", "add a unit" },
		{ "cpu-flags == avx2", "column 1: ", "only a part" },
		{ "gcc == 12.2", "column 1: ", "only a part" },
		{ "show os, memroy", "column 10: ", "did you mean 'memory'?" },
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		const char *got = complaint(cases[i][0]);

		if (strstr(got, cases[i][1]) != got || !strstr(got, cases[i][2]))
			fail_msg("'%s': %s", cases[i][0], got);
	}
}

/* The other machines have numbers, and one has a text that sorts after all of them. */
static void test_one_text_among_numbers(void **state)
{
	const struct notes_context c = { bytes_str("cuda >= 11"), "machine", &set, true };
	struct query_notes notes = { .v = { 0 } };
	static struct attr_set other;
	char out[NOTES_TEXT_MAX];
	struct attr a;

	assert_string_equal(complaint("cuda >= 11"), "");
	attr_set_init(&other);
	assert_int_equal(attr_parse(bytes_str("cuda"), bytes_str("n/a"), &a), 0);
	assert_int_equal(attr_set_put(&other, &a), 0);
	notes_take(&notes, &query, &set);
	notes_take(&notes, &query, &other);
	notes_format(&notes, &query, &c, out);
	assert_non_null(strstr(out, "different types"));
}

/* One machine has each of the values, which are separated by spaces. */
static struct query_notes notes_for(const char *name, const char *values, const char *text)
{
	struct query_notes notes = { .v = { 0 } };
	static struct attr_set one;
	struct query_error err;
	struct attr a;

	assert_int_equal(query_parse(bytes_str(text), &query, &err), 0);
	for (size_t len; *values; values += len + (values[len] == ' ')) {
		len = strcspn(values, " ");
		attr_set_init(&one);
		assert_int_equal(attr_parse(bytes_str(name), bytes_of(values, len), &a), 0);
		assert_int_equal(attr_set_put(&one, &a), 0);
		notes_take(&notes, &query, &one);
	}
	return notes;
}

static bool fails_for(const char *name, const char *values, const char *text)
{
	struct query_notes notes = notes_for(name, values, text);

	return notes_ambiguous(&notes);
}

static bool warns(const char *values, const char *text)
{
	const struct notes_context c = { bytes_str(text), "machine", &set, true };
	struct query_notes notes = notes_for("a", values, text);
	char out[NOTES_TEXT_MAX];

	notes_format(&notes, &query, &c, out);
	return out[0];
}

static bool is_ambiguous(const char *values, const char *text)
{
	return fails_for("a", values, text);
}

static void test_decimal_or_version(void **state)
{
	assert_true(is_ambiguous("3.10", "a >= 3.9"));
	assert_true(is_ambiguous("3.9", "not a < 3.12"));
	assert_true(is_ambiguous("3.11", "a in 3..3.9"));
	assert_false(is_ambiguous("3.10", "version(a) >= 3.9 or number(a) >= 3.9 or a > 2.7"));
	assert_false(is_ambiguous("version:3.10", "a >= 3.9"));
	assert_false(is_ambiguous("int:3.25", "a < 3.5"));
	assert_false(is_ambiguous("0.25", "a < 0.5"));
	assert_false(is_ambiguous("1.05", "a < 1.1"));
	assert_false(is_ambiguous("47.3769", "a < 47.4"));
	assert_false(is_ambiguous("47.4", "a > 47.3769"));
	assert_true(is_ambiguous("535.104", "a >= 535.86"));
	assert_true(is_ambiguous("535.86", "a < 535.104"));
	assert_true(is_ambiguous("1.21", "a < 1.9"));
	assert_false(is_ambiguous("22.04 24.04 24.10", "a > 22.04 and a <= 24.10"));
}

static void test_only_what_decides(void **state)
{
	char many[QUERY_TEXT_MAX] = "";

	assert_false(is_ambiguous("3.10", "a > 3.9 and a > 4"));
	assert_false(is_ambiguous("3.10", "a > 3.9 or a > 3"));
	assert_false(is_ambiguous("3.10", "a > 3.9 and b == 1"));
	assert_true(is_ambiguous("3.10", "not (a > 3.9 and b == 1)"));
	assert_true(is_ambiguous("3.10", "prefer a > 3.9"));
	assert_false(is_ambiguous("3.10", "a > 4 prefer a > 3.9"));
	for (int i = 0; i < NOTES_MAX; i++)
		snprintf(many + strlen(many), sizeof(many) - strlen(many), "has b or ");
	snprintf(many + strlen(many), sizeof(many) - strlen(many), "a > 3.9");
	assert_true(is_ambiguous("3.10", many));
}

static void test_ambiguous_order(void **state)
{
	assert_true(is_ambiguous("3.9 3.10 3.12", "order by a desc limit 1"));
	assert_true(is_ambiguous("0.9 1.9 1.21", "order by b, lower(a)"));
	assert_true(is_ambiguous("3.9.1 3.12", "order by a"));
	assert_true(is_ambiguous("version:3.10 3.9", "order by a"));
	assert_true(is_ambiguous("22.04 20.04.6", "order by a"));
	assert_false(is_ambiguous("3.9 3.10 3.9.1", "order by version(a)"));
	assert_false(is_ambiguous("9.5 9.25", "order by number(a)"));
	assert_false(is_ambiguous("3.9 3.10 3.12", "a != 3.9 order by a"));
	assert_false(is_ambiguous("22.04 24.04 24.10", "order by a"));
	assert_false(is_ambiguous("9.2 12.4 13", "order by a"));
	assert_false(is_ambiguous("0.5 0.25", "order by a"));
	assert_true(is_ambiguous("470.05 535.86 535.104", "order by a desc limit 1"));
	assert_false(is_ambiguous("470.05 535.86", "order by a"));
	assert_false(is_ambiguous("9.5 9.25 9.0625", "order by a"));
	assert_true(is_ambiguous("3.9 3.12 3.100", "order by a"));
	assert_false(is_ambiguous("47.120 47.125 47.500", "order by a"));
	assert_false(is_ambiguous("v1.9 v1.10 v1.28.1", "order by a"));
	assert_false(is_ambiguous("9.5 9.25", "order by a / 1"));
	assert_true(is_ambiguous("535.54 535.86 535.104", "order by a desc limit 1"));
	assert_false(warns("0.25 0.125", "order by a"));
	assert_false(warns("v1.9 v1.10", "a >= v1.9 order by a"));
	assert_true(warns("v1.2", "a >= 1.9"));
}

static void test_quantities(void **state)
{
	assert_false(fails_for("price", "9.25 9.5 9.1", "price < 9.5 order by price"));
	assert_false(fails_for("cpu-load15", "1.25", "cpu-load15 < 1.5"));
	assert_true(fails_for("load-balancer", "1.25", "load-balancer < 1.5"));
	assert_true(fails_for("crate", "1.25", "crate < 1.5"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_understood),
		cmocka_unit_test(test_complaints),
		cmocka_unit_test(test_one_text_among_numbers),
		cmocka_unit_test(test_decimal_or_version),
		cmocka_unit_test(test_only_what_decides),
		cmocka_unit_test(test_ambiguous_order),
		cmocka_unit_test(test_quantities),
	};

	return cmocka_run_group_tests_name("query warnings", tests, machine, NULL);
}
