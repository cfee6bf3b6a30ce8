// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdcountof.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/daemon/datadir.h>
#include <common/daemon/migrate/syntax1.h>

static struct settings {
	char dir[CONFIG_TEXT_MAX];
	char rack[CONFIG_TEXT_MAX];
	uint64_t port;
	struct config_list names;
	struct config_pairs attributes;
} got;

#define OPTION(section, name, type, field, max) \
	{ section, name, type, offsetof(struct settings, field), NULL, 0, max, NULL, "", 0 }

static const struct config_option table[] = {
	OPTION("node", "data-dir", CONFIG_STRING, dir, 0),
	OPTION("node", "rack", CONFIG_STRING, rack, 0),
	OPTION("node", "port", CONFIG_UINT, port, 65535),
	OPTION("node", "names", CONFIG_LIST, names, 0),
	OPTION("attributes", NULL, CONFIG_PAIRS, attributes, 0),
	{ 0 },
};

static char dir[] = "/tmp/xos-syntax1.XXXXXX";

static bool refused(const char *lines)
{
	const struct args_program program = { .name = "# agent", .options = table };
	struct args a = { .path = "conf", .program = &program, .config = &got };
	char reason[CONFIG_REASON_MAX];
	FILE *f = fopen(a.path, "w");

	assert_non_null(f);
	fprintf(f, "[node]\ndata-dir = .\n%s\n", lines);
	fclose(f);
	got = (struct settings){ 0 };
	assert_int_equal(config_load(table, a.path, &got, a.sources, reason), 0);
	return migrate_syntax1_check(&a, got.dir);
}

static void test_changed_values_are_refused_until_the_first_start(void **state)
{
	static const char *const changed[] = {
		"rack = r # top",
		"rack = r\t#it's 'top'",
		"rack = # none",
		"rack = \"r 1\" ; quoted",
		"rack: 'r'",
		"rack =\u00a0Z\u00fcrich\u00a0",
		"names = a\n  b # second",
		"names = a\n  [::1]:1 # second",
		"[attributes]\na = 1\ngpus = 4 # A100",
	};
	static const char *const same[] = {
		"rack = r ; top",	   "rack = r#1;2",
		"rack = #ff0000",	   "rack = ; none",
		"rack = \"r # 1\" # top",  "rack = '\"r\"'",
		"rack = user == \"a #b\"", "rack = 5\" disk",
		"port = 1 # was invalid",  "names = a\n  # comment\n  b",
	};

	for (size_t i = 0; i < countof(changed); i++)
		assert_false(refused(changed[i]));
	datadir_mark(".", "identity");
	for (size_t i = 0; i < countof(changed); i++) {
		if (!refused(changed[i]))
			fail_msg("accepted: %s", changed[i]);
	}
	for (size_t i = 0; i < countof(same); i++) {
		if (refused(same[i]))
			fail_msg("refused: %s", same[i]);
	}
	migrate_syntax1_end(".");
	for (size_t i = 0; i < countof(changed); i++)
		assert_false(refused(changed[i]));
}

static int setup(void **state)
{
	return !mkdtemp(dir) || chdir(dir);
}

static int teardown(void **state)
{
	unlink("conf");
	unlink("identity");
	unlink("config-syntax-2");
	return rmdir(dir);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_changed_values_are_refused_until_the_first_start),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}
