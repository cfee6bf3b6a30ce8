// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include <grid/users/entries.h>
#include <validate/update.h>
#include <validate/vip.h>
#include <vnode/program/spec_rules.h>

static struct desired_state *s;
static uint8_t memory[WIRE_VIP_SPEC_SIZE_MAX];
static char why[512];

static int update(struct desired_change c)
{
	struct desired_state *next;
	int err;

	assert_int_equal(desired_state_apply(s, &c, 1, 1, &next), 0);
	err = validate_update(s, next, &c, 1, why, sizeof(why));
	free(err ? next : s);
	s = err ? s : next;
	return err;
}

static int put(const char *kind, const char *name, struct bytes value)
{
	return update((struct desired_change){ kind, name, .value = value });
}

static int set(const char *name, const char *value)
{
	return put("setting", name, bytes_str(value));
}

static int setup(void **state)
{
	return desired_state_decode(bytes_of(nullptr, 0), &s);
}

static int teardown(void **state)
{
	free(s);
	return 0;
}

static void test_kind_and_schema(void **state)
{
	assert_int_equal(put("usr", "a", bytes_str("")), -EINVAL);
	assert_non_null(strstr(why, "'usr'"));
	assert_int_equal(put("secret-history", "1", bytes_str("")), -EINVAL);
	assert_int_equal(put("backup", "schedule", bytes_str("daily")), -EINVAL);
	assert_int_equal(put("vip", "192.0.2.1", bytes_str("")), -EINVAL);
	assert_int_equal(put("user", "a", bytes_str("")), 0);
}

/* Each of two concurrent commands has checked its change against a state without the other one. */
static void test_settings_are_checked_together(void **state)
{
	assert_int_equal(set("redis.prot", "1"), -EINVAL);
	assert_int_equal(set("node.listen", "::1"), -EINVAL);
	assert_int_equal(set("redis.port", "many"), -EINVAL);
	assert_int_equal(set("redis.port", "7000"), 0);
	assert_int_equal(set("redis.tls-port", "7000"), -EINVAL);
	assert_non_null(strstr(why, "both use port 7000"));
}

static void test_stored_fault_blocks_no_other_change(void **state)
{
	const struct desired_change stored[] = {
		{ "setting", "redis.port", .value = bytes_str("7000") },
		{ "setting", "redis.tls-port", .value = bytes_str("7000") }
	};
	struct desired_state *empty = s;

	assert_int_equal(desired_state_apply(empty, stored, 2, 1, &s), 0);
	free(empty);
	assert_int_equal(set("redis.maxmemory", "10M"), 0);
	assert_int_equal(set("redis.maxmemory", "much"), -EINVAL);
	assert_int_equal(set("redis.port", "7001"), 0);
	assert_int_equal(set("redis.port", "7000"), -EINVAL);
}

/* As an earlier release or a restore does. */
static void store(const char *kind, const char *name, struct bytes value)
{
	const struct desired_change c = { kind, name, .value = value };
	struct desired_state *old = s;

	assert_int_equal(desired_state_apply(old, &c, 1, 1, &s), 0);
	free(old);
}

static void test_only_new_setting_faults_count(void **state)
{
	store("setting", "redis.port", bytes_str("7000"));
	store("setting", "redis.tls-port", bytes_str("7000"));
	assert_int_equal(set("http.port", "7001"), 0);
	assert_int_equal(set("http.tls-port", "7001"), -EINVAL);
	assert_non_null(strstr(why, "port 7001"));
	store("setting", "http.tls-port", bytes_str("7001"));
	assert_int_equal(set("redis.port", "7002"), 0);
	assert_int_equal(set("redis.port", "7000"), -EINVAL);
	store("setting", "redis.port", bytes_str("7000"));
	assert_int_equal(set("http.port", "7002"), 0);
	assert_int_equal(set("http.port", "7001"), -EINVAL);

	store("setting", "redis.maxmemory", bytes_str("much"));
	assert_int_equal(set("http.port", "7001"), -EINVAL);
	assert_int_equal(set("redis.maxmemory", "10M"), 0);
}

static int put_vip(const char *name, const char *via, const char *options)
{
	static struct vip_spec spec;
	struct buf b = buf_of(memory, sizeof(memory));
	struct wire_vip_port *port = spec.ports;

	spec = (struct vip_spec){ .ports_n = 1, .ports = { { .port = 80 } } };
	assert_int_equal(xos_addr_parse(via, 0, &spec.via), 0);
	if (options) {
		port->has_server = !xos_addr_parse("127.0.0.1:8080", 0, &port->server);
		port->options = bytes_str(options);
		port->has_options = true;
	}
	assert_int_equal(vip_spec_encode(&spec, &b), 0);
	return put(VIP_KIND, name, buf_bytes(&b));
}

static void test_vips_and_sites(void **state)
{
	struct site site = { .name = "a.example", .vips_n = 1, .program = bytes_str("app") };
	uint8_t value[WIRE_VIP_SITE_SIZE_MAX];
	struct buf b = buf_of(value, sizeof(value));

	assert_int_equal(put_vip("192.0.2.1", "192.0.2.9", nullptr), 0);
	assert_int_equal(put_vip("192.0.2.2", "192.0.2.9", nullptr), -EDOM);
	assert_int_equal(put_vip("192.0.2.2", "192.0.2.8", "timeot = 5\n"), -EINVAL);
	assert_int_equal(put_vip("192.0.2.2", "192.0.2.8", "timeout = 5\n"), 0);

	assert_int_equal(xos_addr_parse("192.0.2.1", 0, site.vips) ?: site_encode(&site, &b), 0);
	assert_int_equal(put(SITE_KIND, site.name, buf_bytes(&b)), -EDOM);
	assert_int_equal(put_vip("192.0.2.1", "192.0.2.9", ""), 0);
	assert_int_equal(put(SITE_KIND, site.name, buf_bytes(&b)), 0);
	assert_int_equal(put_vip("192.0.2.1", "192.0.2.9", nullptr), -EDOM);
}

static struct bytes site_on(const char *vip)
{
	struct site site = { .vips_n = 1, .program = bytes_str("app") };
	struct buf b = buf_of(memory, sizeof(memory));

	assert_int_equal(xos_addr_parse(vip, 0, site.vips) ?: site_encode(&site, &b), 0);
	return buf_bytes(&b);
}

static void test_only_new_site_faults_count(void **state)
{
	assert_int_equal(put_vip("192.0.2.1", "192.0.2.9", nullptr), 0);
	store(SITE_KIND, "a.example", site_on("192.0.2.1"));
	store(SITE_KIND, "b.example", site_on("192.0.2.1"));
	assert_int_equal(put(SITE_KIND, "c.example", site_on("192.0.2.1")), -EDOM);
	assert_non_null(strstr(why, "site c.example"));
	assert_int_equal(update((struct desired_change){ SITE_KIND, "a.example", .remove = true }),
			 0);
}

static struct bytes redirect_to(const char *url)
{
	struct buf b = buf_of(memory, sizeof(memory));

	assert_int_equal(site_encode(&(struct site){ .redirect = bytes_str(url) }, &b), 0);
	return buf_bytes(&b);
}

static void test_only_new_loops_count(void **state)
{
	store(SITE_KIND, "a.example", redirect_to("http://b.example"));
	store(SITE_KIND, "b.example", redirect_to("http://a.example"));
	assert_int_equal(put(SITE_KIND, "c.example", redirect_to("http://d.example")), 0);
	assert_int_equal(put(SITE_KIND, "d.example", redirect_to("http://c.example")), -EDOM);
	store(SITE_KIND, "d.example", redirect_to("http://c.example"));
	assert_int_equal(put(SITE_KIND, "a.example", redirect_to("http://e.example")), 0);
}

static int map(const char *user, char digit)
{
	const struct wire_identity_credential c = { .user = bytes_str(user),
						    .uid = 1000,
						    .has_uid = true };
	struct buf b = buf_of(memory, sizeof(memory));
	char name[ID_TEXT_MAX] = "";

	assert_int_equal(wire_set_encode(&wire_identity_credential_set, &c, &b), 0);
	return put(DESIRED_CREDENTIAL, memset(name, digit, sizeof(name) - 1), buf_bytes(&b));
}

static void test_account_has_one_user(void **state)
{
	assert_int_equal(map("alice", '1'), 0);
	assert_int_equal(map("bob", '2'), -EDOM);
	assert_int_equal(put(DESIRED_REVOKED, desired_next(s, DESIRED_CREDENTIAL, nullptr)->name,
			     bytes_str("")),
			 0);
	assert_int_equal(map("bob", '2'), 0);
}

static void test_program_definition(void **state)
{
	const struct wire_prog_spec good = { .command = bytes_of("true", 5),
					     .shared_parents = true };
	struct wire_prog_spec root = good, volume = good;

	root.user = bytes_str("root");
	volume.data = bytes_str("/srv");
	assert_null(spec_fault(&good, nullptr));
	assert_non_null(spec_fault(&root, nullptr));
	assert_non_null(spec_fault(&root, &good));
	assert_null(spec_fault(&root, &root));
	assert_non_null(spec_fault(&good, &volume));
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_kind_and_schema),
		TEST(test_settings_are_checked_together),
		TEST(test_stored_fault_blocks_no_other_change),
		TEST(test_only_new_setting_faults_count),
		TEST(test_vips_and_sites),
		TEST(test_only_new_site_faults_count),
		TEST(test_only_new_loops_count),
		TEST(test_account_has_one_user),
		TEST(test_program_definition),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
