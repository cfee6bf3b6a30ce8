// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Random machines, records and queries against an oracle. The oracle never parses: it computes
 * with the quantities from which the texts were printed. Whatever matches must also lie in the
 * boxes that route a select query, and in the index ranges that a directory query reads.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdio.h>
#include <string.h>

#include <common/base/rng.h>
#include <directory/dir_priv.h>
#include <select/lang/eval.h>
#include <select/space/boxes.h>

#define ROUNDS 20000
#define DEPTH  3

enum field { CORES, MEMORY, PRICE, RELEASE, ARCH, FIELDS };

static const char *const names[FIELDS] = { "cores", "memory", "price", "release", "arch" };

/* A quantity, and one of its spellings. */
struct value {
	bool present;
	int64_t meaning;
	char text[32];
};

static struct rng rng;
static struct value row[FIELDS];
static char text[QUERY_TEXT_MAX];
static struct query query;
static struct attr_set machine, record;

static int below(int n)
{
	return (int)rng_below(&rng, (uint64_t)n);
}

#define SPELL(v, ...) (void)snprintf((v).text, sizeof((v).text), __VA_ARGS__)
#define SAY(...)      (void)snprintf(text + strlen(text), sizeof(text) - strlen(text), __VA_ARGS__)

static struct value any_size(void)
{
	static const struct {
		const char *name;
		int64_t bytes;
	} units[] = { { "GiB", 1 << 30 },   { "g", 1 << 30 },	  { "Gi", 1 << 30 },
		      { "GB", 1000000000 }, { "gb", 1000000000 }, { "mib", 1 << 20 } };
	int unit = below(6), n = (1 + below(4)) * (unit == 5 ? 1024 : 1);
	struct value v = { .present = true, .meaning = n * units[unit].bytes };

	SPELL(v, "%d%s", n, units[unit].name);
	return v;
}

static struct value any_value(enum field f, bool in_query)
{
	static const char *const arches[2][3] = { { "x86_64", "aarch64", "riscv64" },
						  { "amd64", "arm64", "riscv64" } };
	int a = below(13), b = below(13), c = below(3), digits = 1 + below(4), scale = 1;
	struct value v = { .present = true, .meaning = a };

	if (f == MEMORY)
		return any_size();
	if (f == CORES) {
		SPELL(v, "%0*d", 1 + c, a);
	} else if (f == PRICE) {
		for (int i = 0; i < digits; i++)
			scale *= 10;
		b = below(scale);
		v.meaning = (int64_t)(a * 10000 + b * (10000 / scale)) * (c ? 1 : -1);
		SPELL(v, "%s%d.%0*d", c ? "" : "-", a, digits, b);
	} else if (f == RELEASE) {
		v.meaning = a * 10000 + b * 100 + c;
		SPELL(v, "%d.%d.%d", a, b, c);
	} else {
		v.meaning = c;
		SPELL(v, "%s", arches[in_query && below(2)][c]);
	}
	return v;
}

static enum tri truth_of(enum field f, bool holds)
{
	if (!row[f].present)
		return TRI_UNKNOWN;
	return holds ? TRI_TRUE : TRI_FALSE;
}

/* Append a test to the query, and return what it means for the row. */
static enum tri any_test(void)
{
	static const char *const ops[] = { "<", "<=", ">", ">=" };
	enum field f = (enum field)below(FIELDS);
	struct value a = any_value(f, true), b = any_value(f, true);
	int64_t x = row[f].meaning;
	const char *quote = below(4) ? "" : "\"";
	int op = below(4), form = f == ARCH ? 0 : below(4);
	bool orders[4] = { x<a.meaning, x <= a.meaning, x> a.meaning, x >= a.meaning };

	/* Equality of a machine's untyped decimals is that of their spellings. */
	if (form == 0 && f != PRICE) {
		SAY("%s %sin (%s, %s)", names[f], op ? "" : "not ", a.text, b.text);
		return truth_of(f, (x == a.meaning || x == b.meaning) == (op != 0));
	}
	if (form == 1 && f != PRICE) {
		SAY("%s %s %s", names[f], op ? "==" : "!=", a.text);
		return truth_of(f, (x == a.meaning) == (op != 0));
	}
	if (form == 2) {
		SAY("%s in %s..%s%s", names[f], a.text, op ? "" : "<", b.text);
		return truth_of(f, x >= a.meaning && (op ? x <= b.meaning : x < b.meaning));
	}
	SAY("%s %s %s%s%s", names[f], ops[op], quote, a.text, quote);
	return truth_of(f, orders[op]);
}

static enum tri any_expression(int depth)
{
	int form = depth ? below(5) : 0;
	enum tri a, b;

	if (form < 2)
		return any_test();
	if (form == 2) {
		SAY("not ");
		return (enum tri)(TRI_TRUE - any_expression(depth - 1));
	}
	SAY("(");
	a = any_expression(depth - 1);
	SAY(" %s ", form == 3 ? "and" : "or");
	b = any_expression(depth - 1);
	SAY(")");
	return (a < b) == (form == 3) ? a : b;
}

/* Store the row as a machine does, and as a record that is encoded and read back. */
static void store_row(void)
{
	struct wire_dir_record m = { .space = bytes_str("s"), .key = bytes_str("k") };
	uint8_t bytes[DIR_RECORD_MAX];
	struct buf b = buf_of(bytes, sizeof(bytes));
	char back[32];
	struct attr a;

	attr_set_init(&machine);
	attr_set_init(&record);
	for (int f = 0; f < FIELDS; f++) {
		if (!row[f].present)
			continue;
		assert_int_equal(attr_parse(bytes_str(names[f]), bytes_str(row[f].text), &a), 0);
		assert_int_equal(attr_set_put(&machine, &a), 0);
		assert_int_equal(dir_attr_parse(a.name, bytes_str(row[f].text), &a), 0);
		assert_int_equal(attr_set_put(&record, &a), 0);
	}
	assert_int_equal(dir_record_encode(&m, &record, &b), 0);
	assert_int_equal(wire_dir_record_decode(buf_bytes(&b), &m), 0);
	dir_record_attrs(&m, &record);
	for (int f = 0; f < FIELDS; f++) {
		assert_int_equal(attr_set_get(&record, bytes_str(names[f]), &a), row[f].present);
		if (row[f].present) {
			attr_format(&a, back, sizeof(back));
			assert_string_equal(back, row[f].text);
		}
	}
}

static bool in_boxes(const struct space *s)
{
	struct space_point p;
	struct boxes boxes;

	space_locate(s, &machine, &p);
	boxes_of_query(s, &query, &boxes);
	for (uint32_t i = 0; i < boxes.n; i++) {
		uint32_t k = 0;

		while (k < s->axes && p.c[k] >= boxes.v[i].lo[k] && p.c[k] <= boxes.v[i].hi[k])
			k++;
		if (k == s->axes)
			return true;
	}
	return false;
}

static bool in_index(enum field f)
{
	const struct wire_dir_record m = { .key = bytes_str("k") };
	struct dir_space s = { .name = "s", .backend = DIR_RING, .index_n = 2 };
	static struct dir_plan plan;
	struct pht_key key = { .id = 1 };
	uint32_t range, index;
	struct dir_range r;

	(void)snprintf(s.index[0], sizeof(s.index[0]), "%s", names[f]);
	(void)snprintf(s.index[1], sizeof(s.index[1]), "%s", names[below(FIELDS)]);
	dir_plan_best(&s, &query, &plan);
	/* The key store refuses an inverted range. */
	for (uint32_t i = 0; i < dir_plan_ranges(&plan); i++) {
		assert_true(!dir_plan_range(&s, &query, &plan, i, &r) ||
			    bytes_cmp(bytes_of(r.from, r.from_len), bytes_of(r.to, r.to_len)) < 0);
	}
	range = dir_plan_find(&s, &query, &plan, &m, &record);
	if (range == UINT32_MAX || !plan.n)
		return range != UINT32_MAX;
	/* With backend kad, every bucket on the path of the record is read. */
	index = plan.term[range / DIR_RANGE_KINDS].index;
	assert_true(pht_code(&s, index, &m, &record, &key.code));
	if (!pht_overlaps(&s, &query, &plan, index, key, (uint32_t)below(PHT_DEPTH + 1)))
		fail_msg("'%s' does not read the buckets of %s", text, s.index[index]);
	return true;
}

/* A query must reach what matches, and what makes it fail. */
static bool matters(const struct attr_set *set)
{
	return query_eval(&query, set) == TRI_TRUE || query_undecided(&query, query.root, set);
}

/* Return the number of axes and indexes that exclude the row. */
static uint32_t check_pruning(void)
{
	uint32_t pruned = 0;

	for (int f = 0; f < FIELDS; f++) {
		struct space s = { .axes = 1 };
		bool routed, read = in_index((enum field)f);

		s.axis[0] = (struct space_axis){ .kind = below(2) ? SPACE_LOG : SPACE_NAME,
						 .mixed = true };
		(void)snprintf(s.axis[0].name, sizeof(s.axis[0].name), "%s", names[f]);
		routed = in_boxes(&s);
		if (!routed && matters(&machine))
			fail_msg("'%s' is not routed to %s = %s", text, names[f], row[f].text);
		if (!read && matters(&record))
			fail_msg("'%s' does not read %s = %s", text, names[f], row[f].text);
		pruned += !routed + !read;
	}
	return pruned;
}

static void parse_text(void)
{
	struct query_error err;

	if (query_parse(bytes_str(text), &query, &err))
		fail_msg("%s: column %u: %s", text, err.column, err.text);
}

static void test_oracle(void **state)
{
	uint32_t outcomes[3] = { 0 }, pruned = 0;
	struct space initial;

	space_default(&initial);
	rng_seed(&rng, 27);
	for (int i = 0; i < ROUNDS; i++) {
		enum tri want;

		for (int f = 0; f < FIELDS; f++)
			row[f] = below(6) ? any_value((enum field)f, false) : (struct value){ 0 };
		store_row();
		text[0] = 0;
		want = any_expression(DEPTH);
		parse_text();
		if (query_eval(&query, &machine) != want || query_eval(&query, &record) != want)
			fail_msg("'%s' on %s %s %s %s %s is not %d", text, row[0].text, row[1].text,
				 row[2].text, row[3].text, row[4].text, want);
		assert_true(want != TRI_TRUE || in_boxes(&initial));
		pruned += check_pruning();
		outcomes[want]++;
	}
	for (int i = 0; i < 3; i++)
		assert_true(outcomes[i] > ROUNDS / 20);
	assert_true(pruned > ROUNDS / 10);
}

/* Pruning agrees with evaluation for every pair of types, too. */
static void test_mixed_types(void **state)
{
	static const char *const values[] = {
		"4",	    "16",     "007",	 "3.1",
		"3.10",	    "3.9",    "3.9.1",	 "3.1000",
		"-0.5",	    "0.0001", "4gb",	 "1234d",
		"1.001KiB", "NO",     "false",	 "DE",
		"1x",	    "amd64",  "x86_64",	 "4.0.0",
		"3.9.0",    "4.0",    "4.0000",	 "-0.50000",
		"0.00010",  "v1.9",   "v1.10",	 "v2",
		"v10",	    "1e-05",  "2.5e-05", "18446744073709551615"
	};
	static const char *const ops[] = { "==", "!=", "<", "<=", ">", ">=" };
	const size_t n = sizeof(values) / sizeof(*values);

	memset(row, 0, sizeof(row));
	row[ARCH].present = true;
	for (size_t i = 0; i < n * n * 12; i++) {
		const char *quote = i / n / n % 2 || i / n % n == n - 1 ? "\"" : "";

		SPELL(row[ARCH], "%s", values[i % n]);
		store_row();
		text[0] = 0;
		SAY("arch %s %s%s%s", ops[i / n / n / 2], quote, values[i / n % n], quote);
		parse_text();
		check_pruning();
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_oracle),
		cmocka_unit_test(test_mixed_types),
	};

	return cmocka_run_group_tests_name("query oracle", tests, NULL, NULL);
}
