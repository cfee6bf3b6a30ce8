// SPDX-License-Identifier: GPL-2.0-or-later
/* Which requests need a right, and for what. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/wire/generated/control.h>
#include <common/wire/generated/hctl.h>

#include <handoffd/hctl.h>

static uint8_t room[1024];

static void needs(struct buf *b, const char *object)
{
	const struct dispatch_row *row;
	struct dispatch_target t;
	struct wire_header h;

	assert_int_equal(wire_header_decode(buf_bytes(b), &h), 0);
	row = dispatch_find(&hctl_table, h.type);
	assert_int_equal(row->permission, ALLOW_BY_RULE);
	assert_string_equal(hctl_table.right, "handoff");
	assert_true(dispatch_target(row, buf_bytes(b), &t));
	assert_true(bytes_eq(t.name, bytes_str(object)) && !t.exempt);
	b->len--;
	assert_false(dispatch_target(row, buf_bytes(b), &t));
}

static void test_changes(void **state)
{
	struct buf b = buf_of(room, sizeof(room));
	struct wire_hctl_move move = { .seq = 3, .member = bytes_str("s1") };

	assert_int_equal(xos_addr_parse("[2001:db8::3]:80", 0, &move.server), 0);
	assert_int_equal(wire_hctl_move_encode(&move, &b), 0);
	needs(&b, "2001:db8::3");
}

static void test_questions(void **state)
{
	assert_int_equal(dispatch_find(&hctl_table, WIRE_HCTL_MEMBER_SHOW)->permission,
			 ALLOW_OPERATORS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_changes),
		cmocka_unit_test(test_questions),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
