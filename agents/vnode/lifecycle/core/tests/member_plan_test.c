// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <ctype.h>

#include <vnode/lifecycle/core/plan.h>

static struct order_info info;
static struct plan_member facts[ORDER_MEMBERS_MAX];

/*
 * A letter for each member: Up, Silent, Lost, Drained, Misplaced or without Xosd; in lower case a learner.
 * The first leads.
 */
static void group(const char *members)
{
	static const char *const racks[] = { "a", "b", "c", "a", "d" };

	info = (struct order_info){ .role = ORDER_LEADER, .tag = 1, .term = 5, .commit = 100 };
	for (uint32_t i = 0; members[i]; i++) {
		int state = toupper(members[i]);
		struct order_member *m = &info.members.v[info.members.n++];

		*m = (struct order_member){ .tag = i + 1,
					    .roles = isupper(members[i]) ? ORDER_VOTER : 0 };
		memset(&m->id, (int)m->tag, sizeof(m->id));
		info.heard_ns[i] = state == 'S' || state == 'L' ? PLAN_SILENCE_NS : 0;
		facts[i] = (struct plan_member){ state == 'L', state == 'M', racks[i],
						 "",	       state == 'D', state != 'X' };
	}
}

static void test_next_step(void **state)
{
	static const struct {
		const char *members;
		uint32_t wanted;
		struct plan plan;
	} rows[] = {
		{ "UUU", 3, { PLAN_NONE, PLAN_NONE } },	 { "UUS", 3, { PLAN_NONE, PLAN_NONE } },
		{ "U", 3, { PLAN_NEW, PLAN_NONE } },	 { "MUU", 3, { PLAN_NEW, 0 } },
		{ "UML", 3, { PLAN_NEW, 2 } },		 { "UULu", 3, { 3, 2 } },
		{ "UULs", 3, { PLAN_NONE, PLAN_NONE } }, { "UULl", 3, { PLAN_NONE, 3 } },
		{ "UUUu", 3, { PLAN_NONE, 3 } },	 { "UUUUU", 3, { PLAN_NONE, 3 } },
		{ "USUUU", 3, { PLAN_NONE, 1 } },	 { "UMS", 1, { PLAN_NONE, PLAN_NONE } },
		{ "UUDUU", 3, { PLAN_NONE, 2 } },	 { "UMD", 2, { PLAN_NONE, PLAN_NONE } },
		{ "USD", 2, { PLAN_NONE, PLAN_NONE } },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		struct plan plan;

		group(rows[i].members);
		plan = plan_next(&info, facts, rows[i].wanted);
		if (plan.add != rows[i].plan.add || plan.remove != rows[i].plan.remove)
			fail_msg("%s: add %d, remove %d", rows[i].members, plan.add, plan.remove);
	}
}

static void test_shrinking_keeps_every_site(void **state)
{
	group("UUUUU");
	facts[0].site = facts[3].site = "east";
	assert_int_equal(plan_next(&info, facts, 3).remove, 1);
}

static void test_successor(void **state)
{
	static const struct {
		const char *members;
		int first, second;
	} rows[] = {
		{ "MUU", 1, 2 },
		{ "MXU", 2, 2 },
		{ "MDUU", 2, 3 },
		{ "MMX", 1, 1 },
		{ "MDM", 2, 2 },
		{ "MSuD", 3, 3 },
		{ "MSu", PLAN_NONE, PLAN_NONE },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		group(rows[i].members);
		assert_int_equal(plan_successor(&info, facts, 0), rows[i].first);
		assert_int_equal(plan_successor(&info, facts, 1), rows[i].second);
	}
	group("MMUXD");
	assert_int_equal(plan_successor(&info, facts, PLAN_HAND_OVERS - 2), 2);
	assert_int_equal(plan_successor(&info, facts, PLAN_HAND_OVERS) +
				 plan_successor(&info, facts, PLAN_HAND_OVERS + 1),
			 1 + 2);
	/* A leader without xosd could neither continue the change nor report that. */
	group("MXU");
	assert_int_equal(plan_successor(&info, facts, PLAN_HAND_OVERS), 2);
	assert_int_equal(plan_successor(&info, facts, PLAN_HAND_OVERS + 1), 2);
}

static void test_retire(void **state)
{
	struct wire_deploy_orphan m = { .replica = { .tag = 9 }, .term = 5 };

	group("UUU");
	assert_true(plan_may_retire(&info, &m));
	info.changing = true;
	assert_false(plan_may_retire(&info, &m));
	group("UUU");
	info.role = ORDER_FOLLOWER;
	assert_false(plan_may_retire(&info, &m));
	group("UUU");
	m.replica.id = info.members.v[1].id;
	assert_false(plan_may_retire(&info, &m));
}

static void test_deposed_leader_retires_no_newer_member(void **state)
{
	struct wire_deploy_orphan m = { .replica = { .tag = 9 }, .term = 6, .last = 100 };

	group("UUU");
	assert_false(plan_may_retire(&info, &m));
	m.has_last = true;
	assert_true(plan_may_retire(&info, &m));
	m.last++;
	assert_false(plan_may_retire(&info, &m));
}

static void test_deletion_needs_a_majority(void **state)
{
	assert_true(plan_may_delete(3, 1) && plan_may_delete(1, 0) && plan_may_delete(0, 0));
	assert_false(plan_may_delete(3, 2) || plan_may_delete(2, 1) || plan_may_delete(1, 1));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_next_step),
		cmocka_unit_test(test_shrinking_keeps_every_site),
		cmocka_unit_test(test_successor),
		cmocka_unit_test(test_retire),
		cmocka_unit_test(test_deletion_needs_a_majority),
		cmocka_unit_test(test_deposed_leader_retires_no_newer_member),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
