// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include <grid/diagnosis/diagnosis.h>

#define LACKS(machine) "virtual node db lacks the replica at machine " machine " (::1); repair it"

static struct diagnosis d;

static void add(const char *machine, const char *agent, const char *name, const char *text)
{
	diagnosis_add(
		&d, machine,
		&(struct problem){ bytes_str(agent), bytes_str(name), bytes_str(text), false }, 0);
}

/* The members m0 to m5 in three classes. @absent has the digits of those that are down. */
static void grid(const char *absent)
{
	for (char name[] = "m0"; name[1] < '6'; name[1]++)
		diagnosis_add_member(&d, name, (name[1] - '0') % 3, strchr(absent, name[1]));
	if (*absent)
		add("m0", "xosd", "node_down", "down; start it");
}

/* Each cause with its consequences in brackets; "!" marks a failure. */
static void expect(const char *wanted)
{
	char text[1024] = "";
	FILE *out = fmemopen(text, sizeof(text), "w");

	diagnosis_finish(&d);
	diagnosis_for_each(cause, &d, NULL) {
		fprintf(out, "%s%s[", cause->problem.name.data, cause->failure ? "!" : "");
		diagnosis_for_each(f, &d, cause)
			fprintf(out, " %s", f->problem.name.data);
		fputs("]", out);
	}
	fclose(out);
	assert_string_equal(text, wanted);
}

static int reset(void **state)
{
	diagnosis_free(&d);
	return 0;
}

static void test_dead_machine(void **state)
{
	char who[DIAGNOSIS_WHO_SIZE];

	grid("5");
	for (char name[] = "m0"; name[1] < '5'; name[1]++)
		add(name, "vnoded", "vnode_degraded", LACKS("m5"));
	add("m0", "xosd", "peer_failure", "a summary");
	add("m0", "xosd", "under_replicated", "keys from 'a;b': 2 of 3; add machines");
	expect("node_down[ vnode_degraded under_replicated]");
	assert_string_equal(finding_reporters(d.first->next, who),
			    "vnoded on m0, m1, m2 and 2 more");
	assert_true(bytes_eq(d.first->shown, bytes_str("down; start it")));
	assert_true(bytes_eq(d.last->shown, bytes_str("keys from 'a;b': 2 of 3")));
}

#define AT_M1 " a replica: not the one at machine m1 (::1)"

static void test_lists_of_virtual_nodes_are_merged(void **state)
{
	grid("1");
	add("m0", "vnoded", "vnode_degraded", "virtual node db lacks" AT_M1 "; repair it");
	add("m3", "vnoded", "vnode_degraded", "virtual nodes mq, web lack" AT_M1 "; repair it");
	/* The text of release 0.3.0. */
	add("m2", "vnoded", "vnode_degraded", "virtual node db, web lacks" AT_M1 "; repair it");
	add("m4", "vnoded", "vnode_degraded", "virtual node db2 lacks" AT_M1 " or at m5");
	add("m4", "vnoded", "vnode_failing", "calls of virtual node a fail: no leader; check");
	add("m5", "vnoded", "vnode_failing", "calls of virtual node b fail: no leader; check");
	expect("node_down[ vnode_degraded vnode_degraded]vnode_failing![]");
	assert_true(
		bytes_eq(d.first->next->shown, bytes_str("virtual nodes db, mq, web lack" AT_M1)));
	assert_true(bytes_eq(d.last->original->shown,
			     bytes_str("calls of virtual nodes a, b fail: no leader; check")));
}

static void test_outages_are_failures(void **state)
{
	grid("");
	add("m0", "xosd", "vip_down", "no machine serves vip ::1");
	add("m0", "xosd", "cannot_join", "no seed responds");
	expect("vip_down![]cannot_join![]");
}

static void test_unrelated_problems_stay_causes(void **state)
{
	grid("25");
	add("m0", "vnoded", "vnode_degraded", LACKS("m22"));
	add("m1", "xosd", "requests_failing", "check the MTU");
	add("m0", "xosd", "under_replicated", "machine m3 (::1) has a full disk");
	add("m3", "xosd", "disk_full", "full");
	expect("node_down[]vnode_degraded[]requests_failing![]disk_full[ under_replicated]");
}

static void test_lost_majority(void **state)
{
	grid("12");
	add("m0", "xosd", "writes_failing", "writes fail");
	add("m0", "xosd", "requests_failing", "requests fail");
	expect("node_down![ writes_failing requests_failing]");
}

static void test_dead_agent_explains_only_its_services(void **state)
{
	grid("");
	add("m0", "vnoded", "vnode_degraded", LACKS("m2"));
	add("m0", "handoffd", "vip_degraded", "machine m2 (::1) fails its check");
	add("m1", "xosd", "agent_failing", "vnoded has died");
	add("m2", "xosd", "agent_failing", "vnoded has died");
	expect("vip_degraded[]agent_failing![ vnode_degraded]");
}

static void test_chain_leads_to_its_root(void **state)
{
	grid("");
	add("m0", "", "tolerance", "survives no loss");
	add("m0", "xosd", "under_replicated", "machine m3 (::1) has a disk that hangs");
	add("m3", "xosd", "disk_stalled", "hangs");
	expect("disk_stalled[ tolerance under_replicated]");
}

static void test_program_explains_only_its_own_calls(void **state)
{
	grid("");
	add("m0", "vnoded", "vnode_program", "db: status 7");
	add("m1", "vnoded", "vnode_failing", "calls of virtual node db fail: it keeps failing");
	add("m2", "vnoded", "vnode_failing", "calls of virtual node db2 fail: no leader");
	expect("vnode_program![ vnode_failing]vnode_failing![]");
}

static void test_other_virtual_nodes_are_no_consequence(void **state)
{
	grid("");
	add("m0", "vnoded", "vnode_replica", "virtual node (group 01): damaged");
	add("m0", "vnoded", "vnode_program", "db: status 7");
	add("m1", "vnoded", "vnode_failing", "calls of virtual node web fail: no leader");
	add("m2", "vnoded", "vnode_failing",
	    "calls of virtual node db, web fail: it keeps failing");
	expect("vnode_replica[]vnode_program[]vnode_failing![]vnode_failing![]");
}

static void test_own_disk_does_not_explain_missing_machines(void **state)
{
	grid("");
	add("m0", "xosd", "disk_full", "full");
	add("m0", "xosd", "under_replicated", "the grid has 2 of the 3 machines; join more");
	expect("disk_full[]under_replicated[]");
}

static void test_second_wrong_clock_is_shown(void **state)
{
	grid("");
	add("m1", "xosd", "clock", "wrong");
	add("m0", "xosd", "peer_clock",
	    "machine m1 (::1) is ahead; machine m2 (::2) is ahead; check");
	expect("clock[ peer_clock]");
	assert_true(text_mentions(d.last->shown, bytes_str("m2")));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(test_dead_machine, reset),
		cmocka_unit_test_teardown(test_lists_of_virtual_nodes_are_merged, reset),
		cmocka_unit_test_teardown(test_outages_are_failures, reset),
		cmocka_unit_test_teardown(test_unrelated_problems_stay_causes, reset),
		cmocka_unit_test_teardown(test_lost_majority, reset),
		cmocka_unit_test_teardown(test_dead_agent_explains_only_its_services, reset),
		cmocka_unit_test_teardown(test_chain_leads_to_its_root, reset),
		cmocka_unit_test_teardown(test_program_explains_only_its_own_calls, reset),
		cmocka_unit_test_teardown(test_other_virtual_nodes_are_no_consequence, reset),
		cmocka_unit_test_teardown(test_own_disk_does_not_explain_missing_machines, reset),
		cmocka_unit_test_teardown(test_second_wrong_clock_is_shown, reset),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
