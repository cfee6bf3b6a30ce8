// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <uchar.h>
#include <unistd.h>

#include <common/daemon/config.h>

static struct settings {
	char dir[CONFIG_TEXT_MAX];
	uint64_t port;
	uint64_t lease_ms;
	uint64_t mib;
	bool create;
	struct config_list join;
	struct config_pairs attributes;
} got;

#define O(section, name, type, field, max, check)                                                 \
	{                                                                                         \
		section, name, type, offsetof(struct settings, field), NULL, 0, max, check, "", 0 \
	}

static const struct config_option table[] = {
	O("node", "data-dir", CONFIG_STRING, dir, 0, NULL),
	O("node", "port", CONFIG_UINT, port, 65535, NULL),
	O("node", "lease-ms", CONFIG_MS, lease_ms, 600000, NULL),
	O("node", "mib", CONFIG_MIB, mib, 4096, NULL),
	O("node", "create", CONFIG_BOOL, create, 0, NULL),
	O("node", "join", CONFIG_LIST, join, 0, config_check_address),
	O("attributes", NULL, CONFIG_PAIRS, attributes, 0, NULL),
	{ 0 },
};

static struct config_source sources[CONFIG_OPTIONS_MAX];
static char reason[CONFIG_REASON_MAX];

static int load_bytes(const void *data, size_t len)
{
	int fd = memfd_create("config", 0), err;
	char path[32];

	assert_int_equal(write(fd, data, len), len);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	memset(&got, 0, sizeof(got));
	err = config_load(table, path, &got, sources, reason);
	close(fd);
	return err;
}

static void load(const char *text)
{
	if (load_bytes(text, strlen(text)))
		fail_msg("%s: %s", text, reason);
}

static void refused(const char *text, const char *why)
{
	assert_int_equal(load_bytes(text, strlen(text)), -EINVAL);
	if (!strstr(reason, why))
		fail_msg("%s: %s", text, reason);
}

static void test_values(void **state)
{
	/* The text after '=' and its value. */
	static const char *const rows[][2] = {
		{ "/x", "/x" },
		{ " /x # on the SSD", "/x" },
		{ " /x\t#it's 'fast'", "/x" },
		{ " /x ; on the SSD", "/x" },
		{ " /x#1;2", "/x#1;2" },
		{ " #ff0000", "#ff0000" },
		{ " # none", "" },
		{ " ; none", "" },
		{ " \"/x y\" ; quoted", "/x y" },
		{ " '/x'", "/x" },
		{ " \"/x # y\" # z", "/x # y" },
		{ " '\"/x\"'", "\"/x\"" },
		{ " user == \"a #b\"", "user == \"a #b\"" },
		{ " 5\" disk", "5\" disk" },
		{ "\u00a0Z\u00fcrich\u00a0", "Z\u00fcrich" },
	};
	char text[128];

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		snprintf(text, sizeof(text), "[node]\ndata-dir =%s\n", rows[i][0]);
		load(text);
		assert_string_equal(got.dir, rows[i][1]);
	}
}

static void test_layout_and_case(void **state)
{
	load("  [ Node ] # main\n\tPORT: 7\n  Data_Dir = /x\n  create = Yes\n [ATTRIBUTES]\n GPU = A");
	assert_int_equal(got.port, 7);
	assert_string_equal(got.dir, "/x");
	assert_true(got.create);
	assert_string_equal(got.attributes.v[0].value, "A");
}

static void test_long_lines(void **state)
{
	static char text[8192];

	for (int pad = 190; pad < 4200; pad += pad < 210 ? 1 : 997) {
		snprintf(text, sizeof(text), "[node]\n#%*sport = 9\ndata-dir = %0255d\n", pad, "",
			 0);
		load(text);
		assert_int_equal(got.port, 0);
		assert_int_equal(strlen(got.dir), 255);
	}
	snprintf(text, sizeof(text), "[node]\ndata-dir = %0256d\n", 0);
	refused(text, ":2: data-dir: 0 to 255 characters");
}

static void test_lists(void **state)
{
	static const char *const want[] = {
		"10.0.0.1", "a.example:7", "::1", "[::2]:7", "b", "c:7"
	};

	load("[node]\njoin = 10.0.0.1, a.example:7\n ::1\n [::2]:7 # x = y\n\n # z\n b\n c:7\n"
	     " port: 7\n join = d\n [attributes]\n a = b");
	assert_int_equal(got.join.n, 7);
	for (size_t i = 0; i < 6; i++)
		assert_string_equal(got.join.v[i], want[i]);
	assert_int_equal(got.port, 7);
	assert_int_equal(got.attributes.n, 1);
	refused("[node]\njoin = 10.1", "not an IP address or a host name");
	refused("[node]\njoin = 0x7f.", "not an IP address or a host name");
	refused("[node]\njoin = http://a", "not an IP address or a host name");
	refused("[node]\njoin = a:65536", "not an IP address or a host name");
}

static void test_units(void **state)
{
	load("[node]\nlease-ms = 1.5 s\nmib = 2GiB");
	assert_int_equal(got.lease_ms, 1500);
	assert_int_equal(got.mib, 2048);
	load("[node]\nlease-ms = 2MIN\nmib = 64m");
	assert_int_equal(got.lease_ms, 120000);
	assert_int_equal(got.mib, 64);
	refused("[node]\nlease-ms = 3.000", "not '3.000'");
	refused("[node]\nlease-ms = 3,000", "not '3,000'");
	refused("[node]\nlease-ms = 1h", "from 0 to 600000");
	refused("[node]\nlease-ms = 1 KiB", "add a unit: ms");
	refused("[node]\nmib = 64MB", "whole MiB");
	refused("[node]\nport = 7s", "not '7s'");
	refused("[node]\nport = 18446744073709551623", "from 0 to 65535");
}

static void test_encodings(void **state)
{
	static const char16_t wide[] = u"\ufeff[node]\r\ndata-dir = \u00fc\u20ac\U0001f600\r\n";
	static const char *const narrow[] = {
		"\ufeff[node]\r\ndata-dir = \u00fc\u20ac\U0001f600\r\n\x1a",
		"[node]\r#\xfc\rdata-dir = \u00fc\u20ac\U0001f600\r"
	};
	const size_t len = sizeof(wide) - 2;
	char swapped[sizeof(wide)];

	swab(wide, swapped, (ssize_t)len);
	for (size_t i = 0; i < 6; i++) {
		if (i < 4)
			assert_int_equal(
				load_bytes((i % 2 ? swapped : (const char *)wide) + (i & 2),
					   len - (i & 2)),
				0);
		else
			load(narrow[i - 4]);
		assert_string_equal(got.dir, "\u00fc\u20ac\U0001f600");
	}
	assert_int_equal(load_bytes(wide, len - 6), -EINVAL);
	assert_non_null(strstr(reason, ":2: invalid UTF-16"));
	assert_int_equal(load_bytes("[node]\n\n\0port = 1", 17), -EINVAL);
	assert_non_null(strstr(reason, ":3: unexpected NUL"));
	refused("[node]\ndata-dir = Z\xfcrich", ":2: data-dir: the value is not valid UTF-8");
}

static void test_errors(void **state)
{
	refused("[node]\ndata-dir = \"/x", ":2: data-dir: the closing quote is missing");
	refused("[node]\ndata-dir = \"a\" \"b\"", "after the closing quote");
	refused("[node]\ndata-dir = \u201c/x\u201d", "typographic quote");
	refused("[node\n", ":1: the closing ']'");
	refused("[node] port = 1\n", ":1: unexpected text after the section header");
	refused("[node]\nport 1\n", ":2: expected");
	refused("[node]\nport = 1\n\n Port = 1", ":4: port: given twice, first on line 2");
	refused("[node]\nprot = 1", "did you mean 'port'?");
	refused("[nodes]\nport = 1", "did you mean 'node'?");
	refused("port = 1", "'port' belongs in [node]");
	assert_int_equal(config_load(table, "/", &got, NULL, reason), -EISDIR);
	assert_int_equal(config_load(table, "/dev/zero", &got, NULL, reason), -EFBIG);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_values),	   cmocka_unit_test(test_layout_and_case),
		cmocka_unit_test(test_long_lines), cmocka_unit_test(test_lists),
		cmocka_unit_test(test_units),	   cmocka_unit_test(test_encodings),
		cmocka_unit_test(test_errors),
	};

	return cmocka_run_group_tests_name("config", tests, NULL, NULL);
}
