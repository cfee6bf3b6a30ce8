// SPDX-License-Identifier: GPL-2.0-or-later
/* The choice of members, contact node and standby. Machines are called a, b, c and so on. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdio.h>

#include <dserver/grid/plan.h>

static struct vip_plan p;

/* Return: the members, with "-" after those that leave, then the pair and its generation. */
static const char *next(const char *eligible)
{
	static struct wire_vip_member candidates[8];
	const struct vip_placement *v = &p.placement;
	static char text[64];
	char *at = text;

	for (p.candidates_n = 0; *eligible; eligible++)
		candidates[p.candidates_n++] =
			(struct wire_vip_member){ .name = bytes_of(eligible, 1),
						  .addr.port = *eligible };
	p.candidates = candidates;
	p.generation = v->generation + 1;
	if (!vip_plan_next(&p))
		return "none";
	memset(p.facts + v->n, 0, (VIP_MEMBERS_MAX - v->n) * sizeof(*p.facts));
	for (uint32_t i = 0; i < v->n; i++)
		at += sprintf(at, "%c%s", v->members[i].addr.port,
			      v->members[i].leaving ? "-" : "");
	sprintf(at, " %c%c %u", v->contact.port, v->standby.port ? v->standby.port : '_',
		(unsigned int)v->generation);
	return text;
}

static void serve(const char *eligible, uint32_t wanted)
{
	p = (struct vip_plan){ .wanted = wanted };
	next(eligible);
	for (uint32_t i = 0; i < p.placement.n; i++)
		p.placement.members[i].state = WIRE_VIP_STATE_SERVING;
}

static void test_placement_is_stable(void **state)
{
	serve("", 3);
	assert_string_equal(next(""), "none");
	assert_string_equal(next("a"), "a a_ 1");
	assert_string_equal(next("abcd"), "abc ab 2");
	assert_string_equal(next("dcba"), "abc ab 2");
}

static void test_lost_standby_is_replaced(void **state)
{
	serve("abcd", 3);
	p.placement.members[1].state = WIRE_VIP_STATE_DOWN;
	assert_string_equal(next("acd"), "abc ab 1");
	p.facts[1].lost = true;
	assert_string_equal(next("acd"), "abcd ac 2");
	p.facts[1].expired = true;
	assert_string_equal(next("acd"), "acd ac 2");
}

static void test_standby_serves_the_whole_address(void **state)
{
	serve("abc", 0);
	p.facts[2].partial = true;
	p.facts[1].drained = true;
	assert_string_equal(next("ac"), "abc ab 1");
	p.facts[1].lost = true;
	assert_string_equal(next("ac"), "abc ac 2");
	p.facts[1].lost = p.facts[1].drained = false;
	assert_string_equal(next("abc"), "abc ab 3");
}

static void test_vip_stays_closed_without_its_last_port(void **state)
{
	static struct vip_spec spec;
	static struct vip_placement placement;

	assert_true(vip_opens_all_ports(&spec, &placement));
	spec.ports_n = 1;
	assert_false(vip_opens_all_ports(&spec, &placement));
	spec.ports_n = 0;
	placement.had_ports = true;
	assert_false(vip_opens_all_ports(&spec, &placement));
	spec.all_ports = true;
	assert_true(vip_opens_all_ports(&spec, &placement));
}

static void test_lost_pair_is_replaced(void **state)
{
	serve("abc", 0);
	p.facts[0].lost = p.facts[1].lost = true;
	assert_string_equal(next("c"), "abc c_ 2");
	p.facts[2].lost = true;
	assert_string_equal(next(""), "none");
}

static void test_standby_needs_an_uplink(void **state)
{
	serve("abcd", 0);
	p.facts[1].fitness = WIRE_DS_FITNESS_NO_UPLINK;
	p.facts[2].drained = true;
	assert_string_equal(next("abd"), "abcd ad 2");
}

static void test_members_leave_when_others_serve(void **state)
{
	serve("ab", 0);
	p.facts[0].rejected = p.facts[1].rejected = true;
	assert_string_equal(next(""), "ab ab 1");
	assert_string_equal(next("c"), "abc ab 1");
	p.placement.members[2].state = WIRE_VIP_STATE_SERVING;
	assert_string_equal(next("c"), "a-b-c ac 2");
	p.placement.members[0].state = p.placement.members[1].state = WIRE_VIP_STATE_DRAINED;
	assert_string_equal(next("c"), "a-c ac 2");
	p.placement.contact.port = 'c';
	p.placement.standby.port = 'a';
	assert_string_equal(next("c"), "c c_ 3");
}

static void test_list_takes_names_and_addresses(void **state)
{
	const struct vip_spec spec = { .machines = bytes_str("web1,192.0.2.7") };
	struct xos_addr addr;

	assert_int_equal(xos_addr_parse("192.0.2.7", 7410, &addr), 0);
	assert_true(vip_spec_allows(&spec, bytes_str("db"), &addr));
	addr.ip[15] = 70;
	assert_true(vip_spec_allows(&spec, bytes_str("web1"), &addr));
	assert_false(vip_spec_allows(&spec, bytes_str("web"), &addr));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_placement_is_stable),
		cmocka_unit_test(test_lost_standby_is_replaced),
		cmocka_unit_test(test_standby_serves_the_whole_address),
		cmocka_unit_test(test_vip_stays_closed_without_its_last_port),
		cmocka_unit_test(test_lost_pair_is_replaced),
		cmocka_unit_test(test_standby_needs_an_uplink),
		cmocka_unit_test(test_members_leave_when_others_serve),
		cmocka_unit_test(test_list_takes_names_and_addresses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
