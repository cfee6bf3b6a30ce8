// SPDX-License-Identifier: GPL-2.0-or-later
/* Rules, and when they are read; the reads are played by this test. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include <common/env/level.h>
#include <kv/acl/migrate/open_default.h>
#include <kv/acl/tests/invariants.h>
#include <kv/api/outage.h>
#include <common/base/rng.h>
#include <common/tests/timers_env.h>

#define B(text) bytes_of(text, sizeof(text) - 1)

/* --- the dht that this test plays ------------------------------------------------------ */

static struct {
	struct timers_env time;
	struct dht_op *op;
	int refuse;
	int ready;
	uint64_t version;
} fake;

static struct acl *a;

static void check(void)
{
	acl_check(a);
	assert_int_equal(a->reading, fake.op != NULL);
}

int dht_op_start(struct dht *dht, struct dht_op *op)
{
	assert_null(fake.op);
	if (fake.refuse)
		return fake.refuse;
	assert_true(bytes_eq(op->key, B("\0xos\0acl")));
	assert_int_equal(op->kind, DHT_GET);
	fake.op = op;
	return 0;
}

void dht_op_stop(struct dht *dht, struct dht_op *op)
{
	assert_ptr_equal(op, fake.op);
	fake.op = NULL;
}

void dht_fallback_changed(struct dht *dht, struct bytes key)
{
}

static void answer(int status, struct bytes value)
{
	struct dht_op *op = fake.op;

	assert_non_null(op);
	check();
	fake.op = NULL;
	op->status = status;
	op->version.counter = ++fake.version;
	op->len = (uint32_t)value.len;
	op->value = op->brief && value.len > DHT_INLINE_MAX ? bytes_of(value.data, DHT_BRIEF_LEN) :
							      value;
	op->done(op);
	check();
}

static void later(uint64_t ns)
{
	fake.time.now += ns;
	timers_env_pass(&fake.time, 0);
	check();
}

static void on_ready(void *ctx)
{
	fake.ready++;
}

static void *memory;

static int setup(void **state)
{
	struct acl_config config = { .env = &fake.time.env, .ready = on_ready };
	struct arena arena;

	memset(&fake, 0, sizeof(fake));
	timers_env_init(&fake.time, 1, ENV_SEC);
	memory = calloc(1, acl_arena_size());
	arena_init(&arena, memory, acl_arena_size());
	a = acl_init(&arena, &config);
	return 0;
}

static int teardown(void **state)
{
	check();
	acl_stop(a);
	assert_null(fake.op);
	free(memory);
	return 0;
}

/* --- rules ------------------------------------------------------------------------------ */

static struct acl_rules rules;
static uint32_t line;

static int parse(const char *text)
{
	return acl_parse(&rules, bytes_str(text), &line);
}

static bool may(const char *who, enum acl_right right, const char *key)
{
	return acl_rules_allow(&rules, who, right, bytes_str(key));
}

static void test_allow(void **state)
{
	assert_int_equal(parse(""), 0);
	assert_false(may("alice", ACL_WRITE, "x"));
	assert_int_equal(parse("bob write fruit/\nalice read fruit/\nalice write fruit/apple\n"
			       "alice read \\x00\\xff\n"),
			 0);
	assert_int_equal(rules.n, 4);
	assert_true(may("alice", ACL_READ, "fruit/pear"));
	assert_false(may("alice", ACL_WRITE, "fruit/pear"));
	assert_true(may("alice", ACL_WRITE, "fruit/apple"));
	assert_true(may("alice", ACL_READ, "fruit/apples"));
	assert_false(may("alice", ACL_READ, "fruit"));
	assert_true(acl_rules_allow(&rules, "alice", ACL_READ, B("\0\xff!")));
	assert_false(acl_rules_allow(&rules, "alice", ACL_READ, B("\0\xfe")));
	assert_true(may("bob", ACL_WRITE, "fruit/pear"));
	/* A user without rules has no permissions, until there is a rule for everybody. */
	assert_false(may("carol", ACL_WRITE, "x"));
	assert_int_equal(parse("@client read\nbob write\n"), 0);
	assert_true(may("carol", ACL_READ, "x"));
	assert_false(may("carol", ACL_WRITE, "x"));
	assert_true(may("bob", ACL_WRITE, "x"));
	/* A name is a whole name. */
	assert_false(may("bo", ACL_WRITE, "x"));
	assert_false(may("bobby", ACL_WRITE, "x"));
}

/* Topics are no keys, and who may publish may not listen. */
static void test_topics(void **state)
{
	char text[ACL_RIGHT_MAX];

	assert_int_equal(parse("alice publish news/\nalice write a\nbob subscribe\n"), 0);
	assert_true(may("alice", ACL_PUBLISH, "news/1"));
	assert_false(may("alice", ACL_PUBLISH, "news"));
	assert_false(may("alice", ACL_SUBSCRIBE, "news/1"));
	assert_false(may("alice", ACL_READ, "news/1"));
	assert_false(may("alice", ACL_PUBLISH, "a"));
	assert_false(may("alice", ACL_SUBSCRIBE, "a"));
	assert_true(may("bob", ACL_SUBSCRIBE, "x"));
	assert_false(may("bob", ACL_PUBLISH, "x"));
	assert_false(may("bob", ACL_READ, "x"));
	assert_false(may("carol", ACL_PUBLISH, "x"));
	assert_string_equal(acl_right_text(&rules.v[0], text), "publish");
	assert_string_equal(acl_right_text(&rules.v[2], text), "subscribe");
}

static uint64_t quota(const char *who, const char *key)
{
	uint32_t at = 0;
	const struct acl_rule *r = acl_rules_quota(&rules, who, bytes_str(key), &at);

	return r ? r->items : UINT64_MAX;
}

/* A quota is no right: it neither gives nor takes any. */
static void test_quota(void **state)
{
	uint32_t at = 0;

	assert_int_equal(parse("alice items=10 a/\nalice items=3 a/b\n@client items=7\n"
			       "bob read\nbob items=0 x\n"),
			 0);
	assert_false(may("alice", ACL_WRITE, "x"));
	assert_false(may("carol", ACL_WRITE, "x"));
	assert_true(may("bob", ACL_READ, "x"));
	assert_false(may("bob", ACL_WRITE, "x"));
	assert_int_equal(quota("alice", "a/c"), 10);
	assert_non_null(acl_rules_quota(&rules, "alice", bytes_str("a/bc"), &at));
	assert_int_equal(acl_rules_quota(&rules, "alice", bytes_str("a/bc"), &at)->items, 3);
	assert_null(acl_rules_quota(&rules, "alice", bytes_str("a/bc"), &at));
	/* Who has quotas of its own does not have that of everybody. */
	assert_int_equal(quota("alice", "x"), UINT64_MAX);
	assert_int_equal(quota("bob", "y"), UINT64_MAX);
	assert_int_equal(quota("bob", "xy"), 0);
	assert_int_equal(quota("carol", "y"), 7);
}

/* Operators are others than users: neither rules nor defaults of the ones count for the others. */
static void test_operators(void **state)
{
	assert_int_equal(parse("@client read\nalice write\n"), 0);
	assert_true(may("@1000", ACL_PLACE, "web"));
	assert_int_equal(parse("@1000 place web-\n@operator handoff 2001:db8::1\n"), 0);
	assert_true(may("@1000", ACL_PLACE, "web-1"));
	assert_false(may("@1000", ACL_PLACE, "web"));
	assert_false(may("@1000", ACL_HANDOFF, "2001:db8::1"));
	assert_false(may("@100", ACL_PLACE, "web-1"));
	assert_true(may("@100", ACL_HANDOFF, "2001:db8::1"));
	assert_false(may("@100", ACL_HANDOFF, "2001:db8::2"));
	assert_false(may("alice", ACL_WRITE, "x"));
}

/* What nothing enforces is no right, and a quota is a plain number. */
static void test_no_right(void **state)
{
	static const char *const bad[] = {
		"a place web\n", "a handoff\n",
		"a admin\n",	 "@client place\n",
		"@5 read\n",	 "@operator write\n",
		"@5 items=3\n",	 "@ place\n",
		"@05 place\n",	 "@bob place\n",
		"a items=\n",	 "a items=x\n",
		"a items=-1\n",	 "a items=01\n",
		"a items\n",	 "a items=1234567890123456789\n",
	};

	for (size_t i = 0; i < sizeof(bad) / sizeof(*bad); i++)
		assert_int_equal(parse(bad[i]), -EINVAL);
}

static void test_parse_errors(void **state)
{
	static const char *const bad[] = {
		"alice", "alice\n",	     "alice grant x\n", "alice read x y\n",
		"\n",	 " read x\n",	     "al/ice read\n",	"@admin read\n",
		"\\",	 "alice read \\x\n", "alice  read x\n", "alice read x\\x4\n",
	};
	static char text[ACL_TEXT_MAX + 2];
	size_t len = 0;

	for (size_t i = 0; i < sizeof(bad) / sizeof(*bad); i++) {
		snprintf(text, sizeof(text), "bob read\n%s", bad[i]);
		assert_int_equal(parse(text), -EINVAL);
		assert_int_equal(line, 2);
	}
	for (int i = 0; i < ACL_RULES_MAX; i++)
		len += (size_t)snprintf(text + len, sizeof(text) - len, "u%06d read\n", i);
	assert_int_equal(parse(text), 0);
	assert_true(may("u099999", ACL_READ, ""));
	assert_false(may("u099999", ACL_WRITE, ""));
	snprintf(text + len, sizeof(text) - len, "one read\n");
	assert_int_equal(parse(text), -E2BIG);
	memset(text, 'x', ACL_TEXT_MAX + 1);
	assert_int_equal(parse(text), -E2BIG);
}

/* Against the definition, over all keys of up to two of three letters. */
static void test_range(void **state)
{
	static const uint8_t letters[] = { 'a', 'b', 0xff };
	struct bytes key[13];
	uint8_t room[13][2];
	size_t n = 0;

	for (int i = 0; i < 3; i++) {
		room[n][0] = letters[i];
		key[n] = bytes_of(room[n], 1);
		n++;
		for (int k = 0; k < 3; k++) {
			room[n][0] = letters[i];
			room[n][1] = letters[k];
			key[n] = bytes_of(room[n], 2);
			n++;
		}
	}
	for (size_t p = 0; p < n; p++) {
		rules.n = 1;
		rules.v[0] = (struct acl_rule){ bytes_str("u"), key[p], ACL_READ, 0 };
		for (size_t from = 0; from < n; from++) {
			for (size_t to = from + 1; to < n; to++) {
				bool all = true;

				for (size_t k = 0; k < n; k++)
					all &= bytes_cmp(key[k], key[from]) < 0 ||
					       bytes_cmp(key[k], key[to]) >= 0 ||
					       bytes_has_prefix(key[k], key[p]);
				/* There are longer keys than these, so it may say no more often. */
				if (acl_rules_allow_range(&rules, "u", key[from], key[to]))
					assert_true(all);
			}
		}
	}
	assert_int_equal(parse("u read ab\nu read b"), 0);
	assert_true(acl_rules_allow_range(&rules, "u", B("ab"), B("ac")));
	assert_true(acl_rules_allow_range(&rules, "u", B("abx"), B("aby")));
	assert_false(acl_rules_allow_range(&rules, "u", B("ab"), B("ac\0")));
	assert_false(acl_rules_allow_range(&rules, "u", B("aa"), B("ac")));
	assert_false(acl_rules_allow_range(&rules, "other", B("a"), B("z")));
	assert_int_equal(parse("u read \\xff\\xff"), 0);
	assert_true(acl_rules_allow_range(&rules, "u", B("\xff\xff"), B("\xff\xff\xff")));
	assert_false(acl_rules_allow_range(&rules, "u", B("\xff"), B("\xff\xff\xff")));
	assert_int_equal(parse("u read"), 0);
	assert_true(acl_rules_allow_range(&rules, "u", bytes_of(NULL, 0), B("\xff")));
}

/* Delete a rule as "xosctl acl del" does, and parse the result into @rules. */
static struct bytes without(const char *text, struct acl_rule rule)
{
	static uint8_t mem[256];
	struct buf out = buf_of(mem, sizeof(mem));

	acl_del(bytes_str(text), &rule, &out);
	assert_true(acl_keep_restricted(bytes_str(text), &out, &rules, &line) >= 0);
	assert_int_equal(acl_parse(&rules, buf_bytes(&out), &line), 0);
	return buf_bytes(&out);
}

static void test_last_permission(void **state)
{
	const struct acl_rule reads = { B("bob"), B("a"), ACL_READ, 0 }, none = acl_none(B("bob"));
	struct bytes locked = without("bob read a\nbob items=1\n@client write\n", reads);
	uint8_t mem[256];
	struct buf out = buf_of(mem, sizeof(mem));

	for (int right = ACL_READ; right <= ACL_SUBSCRIBE; right++)
		assert_false(acl_rules_allow(&rules, "bob", (enum acl_right)right, B("a")));
	assert_true(acl_rules_read_only(&rules, "bob"));
	assert_false(acl_rules_read_only(&rules, "alice"));
	assert_int_equal(acl_add(locked, &reads, &out), 0);
	assert_true(bytes_eq(buf_bytes(&out), B("bob items=1\n@client write\nbob read a\n")));
	out.len = 0;
	assert_int_equal(acl_del(locked, &none, &out), 1);

	without("@client read a", (struct acl_rule){ .who = B("@client") });
	assert_false(acl_rules_allow(&rules, "default", ACL_READ, B("a")));
	without("@7 place a\n@7 handoff", (struct acl_rule){ .who = B("@7") });
	assert_int_equal(rules.n, 1);
	assert_false(acl_rules_allow(&rules, "@7", ACL_PLACE, B("a")));
	without("@operator place a", (struct acl_rule){ .who = B("@operator") });
	assert_false(acl_rules_allow(&rules, "@7", ACL_HANDOFF, B("a")));
}

static void test_quota_outlives_permissions(void **state)
{
	without("bob items=1", (struct acl_rule){ .who = B("bob") });
	assert_non_null(acl_rules_quota(&rules, "bob", B("a"), &(uint32_t){ 0 }));
	without("bob write\nbob items=1", (struct acl_rule){ .who = B("bob") });
	assert_non_null(acl_rules_quota(&rules, "bob", B("a"), &(uint32_t){ 0 }));
	without("bob write\n@client read\n@client items=1",
		(struct acl_rule){ .who = B("@client") });
	assert_non_null(acl_rules_quota(&rules, "bob", B("a"), &(uint32_t){ 0 }));
	without("bob items=1", (struct acl_rule){ B("bob"), B(""), ACL_ITEMS, 1 });
	assert_int_equal(rules.n, 0);
}

static void test_edit(void **state)
{
	struct acl_rule rule = { B("bob"), B("a b\\"), ACL_READ, 0 };
	uint8_t mem[256], other[256];
	struct buf out = buf_of(mem, sizeof(mem)), less = buf_of(other, sizeof(other));

	assert_int_equal(acl_add(B("alice write x"), &rule, &out), 0);
	assert_true(bytes_eq(buf_bytes(&out), B("alice write x\nbob read a\\x20b\\\\\n")));
	/* Twice is once. */
	assert_int_equal(acl_add(buf_bytes(&out), &rule, &less), 0);
	assert_true(bytes_eq(buf_bytes(&out), buf_bytes(&less)));
	less.len = 0;
	rule.right = ACL_WRITE;
	assert_int_equal(acl_del(buf_bytes(&out), &rule, &less), 0);
	assert_true(bytes_eq(buf_bytes(&out), buf_bytes(&less)));
	less.len = 0;
	rule.right = ACL_NONE;
	assert_int_equal(acl_del(buf_bytes(&out), &rule, &less), 1);
	assert_true(bytes_eq(buf_bytes(&less), B("alice write x\n")));
	assert_int_equal(acl_add(B(""), &rule, &less), -EINVAL);
	rule = (struct acl_rule){ B("bo b"), B(""), ACL_READ, 0 };
	assert_int_equal(acl_add(B(""), &rule, &less), -EINVAL);
	rule.who = B("bob");
	less = buf_of(other, 5);
	assert_int_equal(acl_add(B(""), &rule, &less), -EMSGSIZE);
}

/* What was added is read as it was meant, whatever the prefix is. */
static void test_round_trip(void **state)
{
	static uint8_t mem[2][ACL_TEXT_MAX];
	struct buf text = buf_of(mem[0], sizeof(mem[0])), next;
	struct rng rng;

	rng_seed(&rng, 7);
	for (int i = 0; i < 200; i++) {
		uint8_t prefix[16];
		struct acl_rule rule = { B("u"), bytes_of(prefix, rng_next(&rng) % 16), ACL_READ,
					 0 };

		for (size_t k = 0; k < sizeof(prefix); k++)
			prefix[k] = (uint8_t)rng_next(&rng);
		next = buf_of(mem[(i + 1) % 2], sizeof(mem[0]));
		assert_int_equal(acl_add(buf_bytes(&text), &rule, &next), 0);
		text = next;
		assert_int_equal(acl_parse(&rules, buf_bytes(&text), &line), 0);
		assert_true(acl_rules_allow(&rules, "u", ACL_READ, rule.prefix));
	}
}

/* --- when they are read ------------------------------------------------------------------ */

static void test_read(void **state)
{
	assert_int_equal(acl_state(a), ACL_WAIT);
	assert_int_equal(acl_state(a), ACL_WAIT);
	assert_int_equal(fake.ready, 0);
	answer(-ENOENT, B(""));
	assert_int_equal(fake.ready, 1);
	assert_int_equal(acl_state(a), ACL_READY);
	assert_false(acl_allows(a, "u", ACL_READ, B("x")));
	/* Fresh enough. */
	later(ACL_FRESH_NS - 1);
	assert_int_equal(acl_state(a), ACL_READY);
	assert_null(fake.op);
	/* The old ones count while they are read again. */
	later(1);
	assert_int_equal(acl_state(a), ACL_READY);
	assert_false(acl_allows(a, "u", ACL_READ, B("x")));
	answer(0, B("u read\n"));
	assert_false(acl_allows(a, "u", ACL_WRITE, B("x")));
	assert_true(acl_allows(a, "u", ACL_READ, B("x")));
	assert_int_equal(acl_counters(a)->reads, 2);
}

static void assert_has_all(const char *who, bool expected)
{
	for (int right = ACL_READ; right <= ACL_SUBSCRIBE; right++) {
		if (right != ACL_ITEMS)
			assert_int_equal(acl_allows(a, who, (enum acl_right)right, B("x")),
					 expected);
	}
	assert_int_equal(acl_allows_range(a, who, B("x"), B("y")), expected);
	assert_int_equal(acl_read_only(a, who), !expected);
}

static void test_no_rule_no_permission(void **state)
{
	acl_state(a);
	answer(0, B("bob read b\ncarol items=1\n"));
	for (uint8_t level = 0; level <= FEATURE_LEVEL_MAX; level++) {
		fake.time.env.feature_level = level;
		assert_has_all("carol", level == FEATURE_LEVEL_0_4);
		assert_has_all("bob", false);
	}
	a->config.insecure = true;
	assert_has_all("carol", true);
	assert_has_all("bob", false);
}

static void test_migration_keeps_permissions(void **state)
{
	uint8_t mem[256];
	struct buf text = buf_of(mem, sizeof(mem));

	buf_append(&text, "@client items=1\nbob read b", 26);
	assert_int_equal(acl_migrate_open_default(&text, &rules), 1);
	assert_int_equal(acl_migrate_open_default(&text, &rules), 0);
	fake.time.env.feature_level = FEATURE_LEVEL_0_5;
	acl_state(a);
	answer(0, buf_bytes(&text));
	assert_has_all("carol", true);
	assert_has_all("bob", false);

	text.len = 0;
	buf_append(&text, "@client read a\n", 15);
	assert_int_equal(acl_migrate_open_default(&text, &rules), 0);
	assert_int_equal(text.len, 15);
}

static void test_long_rules_are_read_once(void **state)
{
	static char text[2 * DHT_INLINE_MAX];

	for (int i = 0, len = 0; i < 9000; i++)
		len += sprintf(text + len, "u%04d read\n", i);
	for (int i = 0; i < 2; i++) {
		assert_int_equal(acl_state(a), ACL_WAIT);
		answer(0, bytes_str(text));
	}
	later(ACL_OLD_NS);
	assert_int_equal(acl_state(a), ACL_WAIT);
	fake.version--;
	answer(0, bytes_str(text));
	assert_int_equal(acl_state(a), ACL_READY);
	assert_null(fake.op);
	assert_false(acl_allows(a, "u8999", ACL_WRITE, B("x")));
}

/* Nobody asked for a while: then not even the next one is served by old rules. */
static void test_idle(void **state)
{
	acl_state(a);
	answer(0, B("u write\n"));
	later(ACL_OLD_NS);
	assert_int_equal(acl_state(a), ACL_WAIT);
	answer(0, B("u read\n"));
	assert_int_equal(acl_state(a), ACL_READY);
	assert_false(acl_allows(a, "u", ACL_WRITE, B("x")));
}

/* Rules that cannot be read again count for a while, then nobody is let in. */
static void test_stale(void **state)
{
	acl_state(a);
	answer(0, B("u read\n"));
	later(ACL_FRESH_NS);
	assert_int_equal(acl_state(a), ACL_READY);
	answer(-EHOSTUNREACH, B(""));
	assert_int_equal(acl_state(a), ACL_READY);
	assert_null(fake.op);
	later(ACL_RETRY_NS);
	assert_int_equal(acl_state(a), ACL_READY);
	answer(-ETIMEDOUT, B(""));
	later(ACL_STALE_NS - ACL_FRESH_NS - ACL_RETRY_NS - 1);
	assert_int_equal(acl_state(a), ACL_READY);
	later(1);
	assert_int_equal(acl_state(a), ACL_WAIT);
	answer(-EHOSTUNREACH, B(""));
	assert_int_equal(acl_state(a), ACL_FAILED);
	assert_int_equal(acl_counters(a)->failed, 3);
	later(ACL_RETRY_NS);
	assert_int_equal(acl_state(a), ACL_WAIT);
	answer(0, B("u write\n"));
	assert_int_equal(acl_state(a), ACL_READY);
	assert_true(acl_allows(a, "u", ACL_WRITE, B("x")));
}

/* Rules that are not understood do not make everything allowed. */
static void test_bad(void **state)
{
	acl_state(a);
	answer(0, B("u read\n"));
	later(ACL_FRESH_NS);
	acl_state(a);
	answer(0, B("u everything\n"));
	assert_int_equal(acl_state(a), ACL_READY);
	assert_false(acl_allows(a, "u", ACL_WRITE, B("x")));
	assert_int_equal(acl_counters(a)->bad, 1);
}

static void test_bad_first(void **state)
{
	acl_state(a);
	answer(0, B("u everything\n"));
	assert_int_equal(acl_state(a), ACL_FAILED);
}

static void test_refused(void **state)
{
	fake.refuse = -ENOBUFS;
	assert_int_equal(acl_state(a), ACL_FAILED);
	fake.refuse = 0;
	assert_int_equal(acl_state(a), ACL_FAILED);
	later(ACL_RETRY_NS);
	assert_int_equal(acl_state(a), ACL_WAIT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_allow),
		cmocka_unit_test(test_parse_errors),
		cmocka_unit_test(test_quota),
		cmocka_unit_test(test_topics),
		cmocka_unit_test(test_operators),
		cmocka_unit_test(test_no_right),
		cmocka_unit_test(test_range),
		cmocka_unit_test(test_edit),
		cmocka_unit_test(test_last_permission),
		cmocka_unit_test(test_quota_outlives_permissions),
		cmocka_unit_test(test_round_trip),
		cmocka_unit_test_setup_teardown(test_read, setup, teardown),
		cmocka_unit_test_setup_teardown(test_no_rule_no_permission, setup, teardown),
		cmocka_unit_test_setup_teardown(test_migration_keeps_permissions, setup, teardown),
		cmocka_unit_test_setup_teardown(test_idle, setup, teardown),
		cmocka_unit_test_setup_teardown(test_long_rules_are_read_once, setup, teardown),
		cmocka_unit_test_setup_teardown(test_stale, setup, teardown),
		cmocka_unit_test_setup_teardown(test_bad, setup, teardown),
		cmocka_unit_test_setup_teardown(test_bad_first, setup, teardown),
		cmocka_unit_test_setup_teardown(test_refused, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
