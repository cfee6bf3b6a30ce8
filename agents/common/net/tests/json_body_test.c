// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdlib.h>

#include <common/net/json_body.h>

static void test_equals_jansson(void **state)
{
	char ascii[128], *expected;
	struct bytes line;
	json_t *value;

	for (size_t i = 0; i < sizeof(ascii); i++)
		ascii[i] = (char)i;
	value = json_pack("{s:s%,s:[I,f,f,b,n,{},[]],s:{s:s}}", "all", ascii, sizeof(ascii), "a\"b",
			  (json_int_t)INT64_MIN, 2.0, -1.1e-300, 1, "", "k", "\u00e9\U0001F600");
	expected = json_dumps(value, JSON_COMPACT);
	line = json_body_line(value);
	assert_int_equal(line.len, strlen(expected) + 1);
	assert_memory_equal(line.data, expected, line.len - 1);
	free((void *)line.data);
	free(expected);
	assert_null(json_body_line(NULL).data);
}

static void test_terminal_and_limit(void **state)
{
	static const char expected[] = "{\n    \"s\": \"\\n\\u0009\\u001b\\u007f\\ufffd\",\n"
				       "    \"a\": [],\n    \"n\": 18446744073709551615\n}\n";
	struct json_body b;

	json_body_init(&b, strlen(expected));
	b.writer.pretty = b.writer.terminal = true;
	jsonw_open(&b.writer, NULL, '{');
	jsonw_string(&b.writer, "s", "\n\t\033\177\303");
	jsonw_open(&b.writer, "a", '[');
	jsonw_close(&b.writer, ']');
	jsonw_uint(&b.writer, "n", UINT64_MAX);
	jsonw_close(&b.writer, '}');
	assert_true(!b.err && bytes_eq(buf_bytes(&b.text), bytes_str(expected)));
	jsonw_bool(&b.writer, NULL, true);
	assert_int_equal(b.err, -E2BIG);
	free(b.text.data);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_equals_jansson),
		cmocka_unit_test(test_terminal_and_limit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
