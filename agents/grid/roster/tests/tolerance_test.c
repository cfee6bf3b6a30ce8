// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <grid/roster/roster.h>
#include <grid/roster/tolerance.h>

#define MEMBERS_MAX 8

static struct bytes part(const char *at)
{
	return bytes_of(at, *at != '-');
}

/*
 * Each word is a node: class, start, end, site, rack and machine. '-' is none.
 * After it, '!' is down, '#' a full disk, '~' a hung disk and '?' no lease. '<' is too small for the keys.
 */
static void check(uint8_t replicas, const char *words, const char *now, const char *planned)
{
	static struct roster_member memory[MEMBERS_MAX];
	struct roster_member *members[MEMBERS_MAX];
	char text[TOLERANCE_TEXT_MAX];
	struct wire_ctl_tolerance t;
	uint32_t n = 0;

	for (const char *w = words; *w; w += 6 + strspn(w + 6, "!#~?< "), n++) {
		struct ring_member *m = &memory[n].ring;

		memory[n] = (struct roster_member){ .state = w[6] == '!' ? PRESENCE_DOWN :
									   PRESENCE_UP };
		members[n] = &memory[n];
		m->reachable = w[6] != '!';
		m->leased = w[6] != '?';
		m->disk = (struct ring_disk){ .full = w[6] == '#', .stalled = w[6] == '~' };
		m->disk.capacity = w[6] == '<' ? 1 << 20 : 1 << 30;
		m->arc.class = w[0] - '0';
		ring_key_set(&m->arc.start, part(w + 1));
		ring_key_set(&m->arc.end, part(w + 2));
		m->arc.open = !m->arc.end.len;
		memcpy(m->site, w + 3, part(w + 3).len);
		memcpy(m->rack, w + 4, part(w + 4).len);
		m->machine[0] = w[5];
	}
	t = tolerance_now(members, n, replicas);
	assert_string_equal(tolerance_text(&t, text), now);
	t = tolerance_planned(members, n, replicas, 1 << 28);
	assert_string_equal(tolerance_name(&t), planned);
}

static void test_labels(void **state)
{
	check(1, "0--Aa1", "no loss", "none");
	check(3, "0----1 1----2 2----3", "the loss of 1 machine", "machine");
	check(3, "0----1 1----1 2----3", "no loss", "none");
	check(3, "0--Aa1 1--Ab2 2--Ba3", "the loss of 1 rack or 1 machine", "rack");
	check(3, "0--Aa1 1--Ba2 2--Ca3", "the loss of 1 site, 1 rack or 1 machine", "site");
	check(5, "0--Aa1 1--Ab2 2--Ba3 3--Bb4 4--Ca5", "the loss of 1 site, 2 racks or 2 machines",
	      "site");
}

static void test_missing_labels(void **state)
{
	check(3, "0--Aa1 1--Bb2 2----3", "the loss of 1 machine", "machine");
	check(3, "0--Aa1 1--Bb2 2---a3", "the loss of 1 machine", "machine");
	check(3, "0--Aa1 1--Bb2 2---c3", "the loss of 1 rack or 1 machine", "machine");
	check(3, "0--Aa1 1--Ab2 2--A-3", "the loss of 1 machine", "machine");
	check(3, "0--A-1 1--B-2 2--Ca3", "the loss of 1 site, 1 rack or 1 machine", "site");
	check(5, "0--Aa1 1--Ba2 2--Ca3 3--Da4 4----5", "the loss of 1 site, 1 rack or 2 machines",
	      "machine");
}

/* The coordinator does not gather the machines without a label in one class. */
static void test_no_move_for_missing_labels(void **state)
{
	check(3, "0-m-a1 0m---2 1---b3 2----4", "the loss of 1 machine", "machine");
}

static void test_no_plan_with_too_small_a_rack(void **state)
{
	check(3, "0---a1 1---b2 2-m-c3 2m--a4", "the loss of 1 machine", "rack");
	check(3, "0---a1 1---b2 2-m-c3< 2m--a4", "the loss of 1 machine", "machine");
}

static void test_arcs(void **state)
{
	/* Racks a and b are each in two classes, which matters only where their arcs overlap. */
	check(3, "0-m-a1 0m--b2 1-m-b3 1m--a4 2---c5", "the loss of 1 rack or 1 machine", "rack");
	check(3, "0-n-a1 0n--b2 1-m-b3 1m--a4 2---c5", "the loss of 1 machine", "rack");
	check(3, "0-m--1 0mp--2! 0p---3 1----4 2----5", "no loss", "machine");
	check(3, "0-m--1! 0m---2 1----4 2----5", "no loss", "machine");
	check(3, "0----1 0m---2! 1----4 2----5", "the loss of 1 machine", "machine");
}

static void test_only_writable_replicas_count(void **state)
{
	check(3, "0-m--1 0m---2# 1----3 2----4", "no loss", "machine");
	check(3, "0-m--1~ 0m---2 1----3 2----4", "no loss", "machine");
	check(3, "0----1 1----2? 2----3", "no loss", "machine");
	check(5, "0----1 1----2~ 2----3 3----4 4----5", "the loss of 1 machine", "machine");
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_labels),
					    cmocka_unit_test(test_missing_labels),
					    cmocka_unit_test(test_no_move_for_missing_labels),
					    cmocka_unit_test(test_only_writable_replicas_count),
					    cmocka_unit_test(test_no_plan_with_too_small_a_rack),
					    cmocka_unit_test(test_arcs) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
