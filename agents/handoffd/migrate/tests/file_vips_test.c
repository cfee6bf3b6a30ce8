// SPDX-License-Identifier: GPL-2.0-or-later
/* The options of handoffd.conf, and the entries that the grid gets for them. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdcountof.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include <grid/desired/kinds.h>
#include <handoffd/migrate/file_vips.h>

static struct desired_state *grid;
static struct file_vip_import import;
static struct vip_placement placement;
static struct vip_spec spec;
static struct file_vip file;
static struct group group;

static struct xos_addr agent(const char *ip)
{
	struct xos_addr addr;

	assert_int_equal(xos_addr_parse(ip, HANDOFFD_PORT, &addr), 0);
	return addr;
}

static struct group_member *member(const char *name, const char *ip, uint32_t weight)
{
	struct group_member *m = &group.member[group.n++];

	*m = (struct group_member){ .name_len = (uint8_t)strlen(name),
				    .addr = agent(ip),
				    .weight = weight,
				    .reported = true,
				    .health = { .listening = { 80 }, .served = { 80 } } };
	memcpy(m->name, name, m->name_len);
	return m;
}

/* The standby has taken over. */
static int setup(void **state)
{
	group = (struct group){ .self_contact = true, .contact = agent("192.0.2.2") };
	member("a", "192.0.2.1", 0);
	member("b", "192.0.2.2", 1);
	return file_vip_parse("203.0.113.1 contact 192.0.2.1 standby 192.0.2.2", &file) ?:
		       desired_state_decode(bytes_str(""), &grid);
}

static int teardown(void **state)
{
	free(grid);
	return 0;
}

static int apply(const struct desired_change *changes, uint32_t n)
{
	struct desired_state *next;
	int err = desired_state_apply(grid, changes, n, 1, &next);

	if (!err) {
		free(grid);
		grid = next;
	}
	return err;
}

static void imported(const char *name)
{
	assert_true(file_vip_pending(&file, grid));
	assert_int_equal(file_vip_import_make(&file, &group, grid, 7, &import), 0);
	assert_int_equal(apply(import.changes, import.n), 0);
	assert_false(file_vip_pending(&file, grid));
	assert_non_null(desired_find(grid, VIP_KIND, name));
	assert_int_equal(vip_spec_decode(desired_find(grid, VIP_KIND, name)->value, &spec), 0);
	assert_int_equal(vip_placement_decode(desired_find(grid, VIP_PLACEMENT_KIND, name)->value,
					      &placement),
			 0);
}

static void test_members_and_roles_stay(void **state)
{
	struct group_member *c = member("c", "192.0.2.3", 5), *d = member("d", "192.0.2.4", 1);
	const struct xos_addr a = agent("192.0.2.1");

	c->state = d->state = WIRE_DS_MEMBER_STATE_DRAINING;
	c->health.listening[1] = c->health.served[1] = 8080;
	d->self_drained = true;
	imported("203.0.113.1");
	assert_true(bytes_eq(spec.machines, bytes_str("192.0.2.1,192.0.2.2,192.0.2.3,192.0.2.4")));
	assert_int_equal(spec.ports_n, 1);
	assert_int_equal(spec.ports[0].port, 80);
	assert_true(spec.all_ports);
	assert_int_equal(vip_spec_override(&spec, bytes_str("a")).weight, 0);
	assert_int_equal(vip_spec_override(&spec, bytes_str("c")).weight, 5);
	assert_true(vip_spec_override(&spec, bytes_str("c")).drain);
	assert_false(vip_spec_override(&spec, bytes_str("d")).drain);
	assert_int_equal(placement.n, 4);
	assert_int_equal(placement.generation, 7);
	assert_true(xos_addr_eq(&placement.contact, &group.contact));
	assert_true(xos_addr_eq(&placement.standby, &a));
}

static void test_needs_contact_node_and_reports(void **state)
{
	group.member[1].reported = false;
	assert_int_equal(file_vip_import_make(&file, &group, grid, 7, &import), -EAGAIN);
	group.member[1].reported = true;
	group.self_contact = false;
	assert_int_equal(file_vip_import_make(&file, &group, grid, 7, &import), -EAGAIN);
}

static void test_deleted_vip_stays_deleted(void **state)
{
	const struct desired_change del[] = {
		{ .kind = VIP_KIND, .name = "203.0.113.1", .remove = true },
		{ .kind = VIP_PLACEMENT_KIND, .name = "203.0.113.1", .remove = true },
	};

	imported("203.0.113.1");
	assert_int_equal(apply(del, countof(del)), 0);
	assert_false(file_vip_pending(&file, grid));
	/* The same update from an agent with an old copy of the state. */
	assert_int_equal(apply(import.changes, import.n), -EEXIST);
}

static void test_vip_of_one_port_opens_no_other(void **state)
{
	file.addr.port = 443;
	imported("203.0.113.1:443");
	assert_int_equal(spec.ports_n, 1);
	assert_int_equal(spec.ports[0].port, 443);
	assert_false(spec.all_ports);
	file.addr.port = 25;
	member("c", "192.0.2.3", 1);
	imported("203.0.113.1:25");
	assert_int_equal(placement.n, 3);
	assert_null(desired_find(grid, VIP_KIND, "203.0.113.1"));
}

static void test_vip_of_the_grid_is_unchanged(void **state)
{
	const struct desired_change unmark = { .kind = DESIRED_FILE_VIP,
					       .name = "203.0.113.1",
					       .remove = true };

	imported("203.0.113.1");
	assert_int_equal(apply(&unmark, 1), 0);
	member("c", "192.0.2.3", 1);
	group.self_contact = false;
	imported("203.0.113.1");
	assert_true(bytes_eq(spec.machines, bytes_str("192.0.2.1,192.0.2.2")));
	assert_int_equal(placement.n, 2);
}

static void test_group_that_does_not_fit_is_refused(void **state)
{
	const struct xos_addr usable = file.addr;

	file.addr = agent("169.254.0.1");
	assert_int_equal(file_vip_import_make(&file, &group, grid, 7, &import), -EINVAL);
	file.addr = usable;
	group.member[0].name_len = WIRE_VIP_NAME_MAX + 1;
	assert_non_null(file_vip_obstacle(&file.addr, &group));
	group.member[0].name_len = 1;
	while (group.n < VIP_MEMBERS_MAX)
		member("c", "192.0.2.3", 2);
	assert_null(file_vip_obstacle(&file.addr, &group));
	member("d", "192.0.2.4", 2);
	assert_int_equal(file_vip_import_make(&file, &group, grid, 7, &import), -EINVAL);
}

static void test_options(void **state)
{
	static const char *const addresses[] = {
		"2001:db8::99",
		"2001:db8::99/64",
		"2001:db8::99/64 eth0",
		"2001:db8::99/129 dev eth0",
		"192.0.2.1/33 dev eth0",
		"2001:db8::99/64 dev eth0 more",
		"2001:db8::99/64 dev a-name-that-is-too-long",
	};
	static const char *const vips[] = {
		"2001:db8::1",
		"2001:db8::1 contact",
		"2001:db8::1 contact 2001:db8::2 standby",
		"2001:db8::1 contact 2001:db8::2 standby 2001:db8::2",
		"2001:db8::1 contact 2001:db8::2 standby 2001:db8::3 more",
		"2001:db8::1 contact 2001:db8::2 spare 2001:db8::3",
	};

	assert_null(file_vip_check_contact_address("2001:db8::99/64 dev eth0"));
	for (size_t i = 0; i < countof(addresses); i++)
		assert_non_null(file_vip_check_contact_address(addresses[i]));
	for (size_t i = 0; i < countof(vips); i++)
		assert_int_equal(file_vip_parse(vips[i], &file), -EINVAL);
	assert_int_equal(
		file_vip_parse("[2001:db8::1]:80 contact 2001:db8::2 standby [2001:db8::3]:9",
			       &file),
		0);
	assert_int_equal(file.addr.port, 80);
	assert_int_equal(file.contact.port, HANDOFFD_PORT);
	assert_int_equal(file.standby.port, 9);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_members_and_roles_stay),
		TEST(test_needs_contact_node_and_reports),
		TEST(test_deleted_vip_stays_deleted),
		TEST(test_vip_of_one_port_opens_no_other),
		TEST(test_vip_of_the_grid_is_unchanged),
		TEST(test_group_that_does_not_fit_is_refused),
		TEST(test_options),
	};

	return cmocka_run_group_tests_name("file_vips", tests, NULL, NULL);
}
