// SPDX-License-Identifier: GPL-2.0-or-later
/* Which messages the simulator requires a subscriber to receive. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "../sim/publog.h"

static void test_unreceived_message_is_due_to_a_pattern(void **state)
{
	const struct pubwork_session pattern = { .begun_ns = ENV_SEC, .begun_us = 1000 };
	struct pubwork_msg m = { .invoked_ns = 60 * ENV_SEC, .earliest_us = 999 };

	assert_false(pubwork_is_due(&pattern, &m));
	m.earliest_us = 1000;
	assert_true(pubwork_is_due(&pattern, &m));
	m.time_us = 999;
	assert_false(pubwork_is_due(&pattern, &m));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_unreceived_message_is_due_to_a_pattern),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
