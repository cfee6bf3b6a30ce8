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

static void needs(struct buf *b, uint32_t seq, const char *object)
{
	struct rights_need need;
	struct wire_header h;

	assert_int_equal(wire_header_decode(buf_bytes(b), &h), 0);
	assert_true(hctl_need(h.type, buf_bytes(b), &need));
	assert_int_equal(need.seq, seq);
	assert_string_equal(need.right, "handoff");
	assert_true(bytes_eq(need.object, bytes_str(object)));
	/* What cannot be decoded is refused by who handles it. */
	b->len--;
	assert_false(hctl_need(h.type, buf_bytes(b), &need));
}

static void test_changes(void **state)
{
	struct buf b = buf_of(room, sizeof(room));
	struct wire_hctl_member_set set = { .seq = 1, .name = bytes_str("s1") };
	struct wire_hctl_member_del del = { .seq = 2, .name = bytes_str("s1") };
	struct wire_hctl_move move = { .seq = 3, .member = bytes_str("s1") };

	assert_int_equal(xos_addr_parse("2001:db8::1", 0, &set.vip), 0);
	assert_int_equal(wire_hctl_member_set_encode(&set, &b), 0);
	needs(&b, 1, "2001:db8::1");
	b.len = 0;
	assert_int_equal(xos_addr_parse("2001:db8::2", 0, &del.vip), 0);
	assert_int_equal(wire_hctl_member_del_encode(&del, &b), 0);
	needs(&b, 2, "2001:db8::2");
	b.len = 0;
	assert_int_equal(xos_addr_parse("[2001:db8::3]:80", 0, &move.server), 0);
	assert_int_equal(wire_hctl_move_encode(&move, &b), 0);
	needs(&b, 3, "2001:db8::3");
}

static void test_questions(void **state)
{
	struct buf b = buf_of(room, sizeof(room));
	struct wire_hctl_member_show show = { .seq = 1 };
	struct rights_need need;

	assert_int_equal(wire_hctl_member_show_encode(&show, &b), 0);
	assert_false(hctl_need(WIRE_HCTL_MEMBER_SHOW, buf_bytes(&b), &need));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_changes),
		cmocka_unit_test(test_questions),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
