// SPDX-License-Identifier: GPL-2.0-or-later
/* Records, namespaces, and keys of indexes, which have the order of the values. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdio.h>

#include <common/base/rng.h>
#include <directory/deleted.h>
#include <directory/dir_priv.h>
#include <select/lang/eval.h>

#define ROUNDS 4000

static struct attr_set set;

static void put(const char *name, const char *value)
{
	struct attr a;

	assert_int_equal(dir_attr_parse(bytes_str(name), bytes_str(value), &a), 0);
	assert_int_equal(attr_set_put(&set, &a), 0);
}

static void test_record(void **state)
{
	struct wire_dir_record m = { .space = bytes_str("jobs"),
				     .key = bytes_str("render"),
				     .provider.b = { 7 },
				     .version = 9,
				     .ttl_ms = 5000 },
			       got;
	uint8_t room[2 * DIR_RECORD_MAX];
	struct buf b = buf_of(room, sizeof(room));
	static struct attr_set back;
	char text[300];
	struct attr a;

	attr_set_init(&set);
	put("load", "0.25");
	put("free", "10GiB");
	put("owner", "Ada");
	put("done", "no");
	put("release", "version:6.1");
	assert_int_equal(dir_record_encode(&m, &set, &b), 0);
	assert_int_equal(wire_dir_record_decode(buf_bytes(&b), &got), 0);
	assert_true(bytes_eq(got.key, m.key) && got.version == 9 && !got.gone);
	assert_true(dir_record_id(&got) == dir_record_id(&m));
	dir_record_attrs(&got, &back);
	assert_int_equal(back.n, set.n);
	for (uint32_t i = 0; i < set.n; i++) {
		char want[300];

		attr_set_at(&set, i, &a);
		attr_format(&a, want, sizeof(want));
		attr_set_at(&back, i, &a);
		attr_format(&a, text, sizeof(text));
		assert_string_equal(text, want);
	}
	/* Another provider, another record. */
	got.provider.b[0]++;
	assert_true(dir_record_id(&got) != dir_record_id(&m));
	/* Too much is refused, and leaves nothing behind. */
	memset(text, 'x', 250);
	text[250] = 0;
	for (int i = 0; i < 5; i++) {
		char name[16];

		snprintf(name, sizeof(name), "t%d", i);
		put(name, text);
	}
	b.len = 0;
	assert_int_equal(dir_record_encode(&m, &set, &b), -EMSGSIZE);
	assert_int_equal(b.len, 0);
}

static int parse(const char *text, struct dir_spaces *all, uint32_t *line)
{
	return dir_spaces_parse(bytes_str(text), all, line);
}

static void test_spaces(void **state)
{
	static struct dir_spaces all;
	const struct dir_space *s;
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));
	static const char text[] =
		"jobs backend=ring ttl=2min index=Load,owner\nsoft parts=8 replicas=2 read=one\n";
	uint32_t line;

	assert_int_equal(parse("", &all, &line), 0);
	assert_int_equal(all.n, 1);
	assert_non_null(dir_spaces_find(&all, bytes_str(DIR_NODES)));
	assert_int_equal(parse(text, &all, &line), 0);
	assert_int_equal(all.n, 3);
	s = dir_spaces_find(&all, bytes_str("jobs"));
	assert_true(s && s->backend == DIR_RING && s->ttl_ms == 120000 && s->index_n == 2);
	assert_string_equal(s->index[0], "load");
	s = dir_spaces_find(&all, bytes_str("soft"));
	assert_true(s && s->backend == DIR_KAD && s->parts == 8 && s->replicas == 2 && s->first);
	assert_int_equal(dir_spaces_without(bytes_str(text), bytes_str("jobs"), &b), 1);
	assert_true(bytes_eq(buf_bytes(&b), bytes_str("soft parts=8 replicas=2 read=one\n")));
	assert_int_equal(dir_spaces_without(bytes_str(text), bytes_str("job"), &b), 0);
	/* What is wrong, and in which line. */
	assert_int_equal(parse("a\nb backend=tape\n", &all, &line), -EINVAL);
	assert_int_equal(line, 2);
	assert_int_equal(parse("a\na\n", &all, &line), -EINVAL);
	assert_int_equal(parse("a backend=ring parts=2\n", &all, &line), -EINVAL);
	assert_int_equal(parse("a backend=ring availability=0.9\n", &all, &line), -EINVAL);
	assert_int_equal(parse("a availability=100%\n", &all, &line), -EINVAL);
	assert_int_equal(parse("a availability=1\n", &all, &line), -EINVAL);
	assert_int_equal(parse("a index=x availability=99.9%\nb availability=0.999", &all, &line),
			 0);
	assert_true(all.v[0].loss_ppb == 1000000 && all.v[1].loss_ppb == 1000000);
	assert_int_equal(parse("a readers=r writers=w,@7", &all, &line), 0);
	assert_true(dir_space_allows(all.v, bytes_str("r"), false) &&
		    dir_space_allows(all.v, bytes_str("@7"), true) &&
		    dir_space_allows(all.v, bytes_str("w"), false) &&
		    dir_space_allows(all.v, bytes_str(""), true));
	assert_false(dir_space_allows(all.v, bytes_str("r"), true) ||
		     dir_space_allows(all.v, bytes_str("@70"), false));
	assert_int_equal(parse("a parts=65\n", &all, &line), -EINVAL);
	assert_int_equal(parse("a ttl=8d\n", &all, &line), -EINVAL);
	assert_int_equal(parse("a ttl=60\n", &all, &line), -EINVAL);
	assert_int_equal(parse(".a\n", &all, &line), -EINVAL);
	assert_int_equal(parse("a  ttl=60s\n", &all, &line), -EINVAL);
}

/* --- indexes ------------------------------------------------------------------------------ */

static const char *any_value(struct rng *r, char room[32])
{
	static const char *const units[] = { "", "", "KiB", "ms" };

	switch (rng_below(r, 5)) {
	case 0:
		snprintf(room, 32, "%s%u.%u", rng_below(r, 2) ? "-" : "", (uint32_t)rng_below(r, 4),
			 (uint32_t)rng_below(r, 10));
		break;
	case 1:
		snprintf(room, 32, "%c%c", 'a' + (char)rng_below(r, 3),
			 'a' + (char)rng_below(r, 3));
		break;
	case 2:
		snprintf(room, 32, "string:%u", (uint32_t)rng_below(r, 30));
		break;
	case 3:
		snprintf(room, 32, "version:%u.1", (uint32_t)rng_below(r, 4));
		break;
	default:
		snprintf(room, 32, "%s%u%s", rng_below(r, 4) ? "" : "-", (uint32_t)rng_below(r, 9),
			 units[rng_below(r, 4)]);
	}
	return room;
}

static const char *any_query(struct rng *r, char room[128])
{
	static const char *const ops[] = { "==", "<", "<=", ">", ">=", "!=" };
	static const char *const values[] = { "0",  "1",  "2.5", "-1",	"-0.5", "5",  "12",
					      "ab", "bb", "c",	 "3ms", "2KiB", "6.1" };
	const char *a = values[rng_below(r, 13)], *b = values[rng_below(r, 13)];

	switch (rng_below(r, 4)) {
	case 0:
		snprintf(room, 128, "x in %s..%s and y == 1", a, b);
		break;
	case 1:
		snprintf(room, 128, "y == 1 and x %s %s", ops[rng_below(r, 6)], a);
		break;
	case 2:
		snprintf(room, 128, "x %s %s or y == 2", ops[rng_below(r, 6)], a);
		break;
	default:
		snprintf(room, 128, "x %s %s", ops[rng_below(r, 6)], a);
	}
	return room;
}

static bool in_plan(const struct dir_range *v, uint32_t n, struct bytes key)
{
	for (uint32_t i = 0; i < n; i++) {
		if (bytes_cmp(key, bytes_of(v[i].from, v[i].from_len)) >= 0 &&
		    bytes_cmp(key, bytes_of(v[i].to, v[i].to_len)) < 0)
			return true;
	}
	return false;
}

static bool is_read(const struct dir_space *s, const struct query *q,
		    const struct wire_dir_record *m)
{
	static struct dir_plan plan;

	dir_plan_best(s, q, &plan);
	return dir_plan_find(s, q, &plan, m, &set) != UINT32_MAX;
}

/* Whatever matches a query lies in the ranges that are read for it. */
static void test_plans_hold_what_matches(void **state)
{
	const struct wire_dir_record m = { .key = bytes_str("k"), .provider.b = { 1 } };
	static struct dir_spaces all;
	static struct query q;
	const struct dir_space *s;
	uint32_t line, hits = 0, narrow = 0;
	char value[32], text[128];
	struct query_error err;
	struct rng r;

	rng_seed(&r, 1);
	assert_int_equal(parse("j backend=ring index=x", &all, &line), 0);
	s = dir_spaces_find(&all, bytes_str("j"));
	for (int i = 0; i < ROUNDS; i++) {
		bool in;

		attr_set_init(&set);
		put("x", any_value(&r, value));
		put("y", "1");
		assert_int_equal(query_parse(bytes_str(any_query(&r, text)), &q, &err), 0);
		in = is_read(s, &q, &m);
		narrow += !in;
		if (query_eval(&q, &set) != TRI_TRUE)
			continue;
		hits++;
		if (!in)
			fail_msg("x = %s matches '%s' and is not read", value, text);
	}
	/* And a good part of the others does not. */
	assert_true(hits > ROUNDS / 10 && narrow > ROUNDS / 10);
}

/* A record is found by its key in an index of it, unless an attribute has taken that name. */
static void test_index_of_keys(void **state)
{
	const struct wire_dir_record m = { .key = bytes_str("render"), .provider.b = { 1 } };
	static struct dir_spaces all;
	static struct query q;
	struct query_error err;
	uint32_t line;

	assert_int_equal(parse("j backend=ring index=key", &all, &line), 0);
	assert_int_equal(query_parse(bytes_str("key == render"), &q, &err), 0);
	attr_set_init(&set);
	assert_true(is_read(&all.v[0], &q, &m));
	put("key", "other");
	assert_false(is_read(&all.v[0], &q, &m));
}

static void test_keys_lie_apart(void **state)
{
	static struct dir_spaces all;
	static struct dir_range r, key;
	uint8_t record[RING_DIR_KEY_MAX], other[RING_DIR_KEY_MAX];
	const struct xos_id id = { { 0xff, 0xff } };
	struct bytes a, b;
	uint32_t line;

	assert_int_equal(parse("j backend=ring\njj backend=ring", &all, &line), 0);
	a = bytes_of(record, dir_index_record(&all.v[0], bytes_str("jr"), &id, record));
	b = bytes_of(other, dir_index_record(&all.v[1], bytes_str("r"), &id, other));
	dir_index_records(&all.v[0], &r);
	assert_true(in_plan(&r, 1, a) && !in_plan(&r, 1, b));
	dir_index_key(&all.v[0], bytes_str("jr"), &key);
	assert_true(in_plan(&key, 1, a));
	dir_index_key(&all.v[0], bytes_str("jq"), &key);
	assert_true(!in_plan(&key, 1, a));
}

static void test_deleted_names(void **state)
{
	static struct dir_deleted all;

	for (uint64_t space = 1; space <= DIR_DELETED_MAX; space++)
		dir_deleted_put(&all, space, space);
	dir_deleted_put(&all, 1, 1000);
	dir_deleted_put(&all, 999, 1001);
	assert_int_equal(dir_deleted_cutoff(&all, 1), 1000);
	assert_int_equal(dir_deleted_cutoff(&all, 2), 0);
	assert_int_equal(dir_deleted_cutoff(&all, 3), 3);
	assert_int_equal(dir_deleted_cutoff(&all, 999), 1001);
	dir_deleted_load(&all, bytes_str("short"));
	assert_int_equal(all.len, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_deleted_names),
		cmocka_unit_test(test_record),
		cmocka_unit_test(test_spaces),
		cmocka_unit_test(test_plans_hold_what_matches),
		cmocka_unit_test(test_index_of_keys),
		cmocka_unit_test(test_keys_lie_apart),
	};

	return cmocka_run_group_tests_name("directory records", tests, NULL, NULL);
}
