// SPDX-License-Identifier: GPL-2.0-or-later
/* The members a, b and c of a vip keep a certificate, in virtual time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdlib.h>

#include <dserver/grid/entry.h>
#include <grid/certificates/orders.h>

#define DAY_S 86400ULL

static struct desired_state *s;
static struct wire_acme_record r;
static struct xos_addr vip;
static uint64_t now;

static void set(const char *kind, const char *name, struct bytes value)
{
	const struct desired_change c = { .kind = kind, .name = name, .value = value };
	struct desired_state *old = s;

	assert_false(desired_state_apply(old, &c, 1, 1, &s));
	free(old);
}

static void place(bool announced)
{
	struct vip_placement p = { .announced = announced, .n = 3 };
	uint8_t mem[1024];
	struct buf b = buf_of(mem, sizeof(mem));

	for (int i = 0; i < 3; i++)
		p.members[i] = (struct wire_vip_member){ .name = bytes_of(&"abc"[i], 1),
							 .state = WIRE_VIP_STATE_SERVING };
	assert_false(vip_placement_encode(&p, &b));
	set(VIP_PLACEMENT_KIND, "192.0.2.1", buf_bytes(&b));
}

/* Run until one of the machines that are @up begins an order. Return: the seconds until then. */
static uint64_t next_order(const char *up)
{
	static char machine[2];
	uint64_t first = ACME_NEVER, wait_s;

	for (const char *m = up; *m; m++) {
		uint64_t due = acme_due_on(s, &r, &vip, (char[]){ *m, 0 }, now);

		if (due < first) {
			first = due;
			up = m;
		}
	}
	*machine = *up;
	wait_s = first > now ? first - now : 0;
	now += wait_s;
	acme_begin(s, &r, machine, now);
	return wait_s;
}

static int setup(void **state)
{
	free(s);
	assert_false(desired_state_decode(bytes_str(""), &s) ||
		     xos_addr_parse("192.0.2.1", 443, &vip));
	place(true);
	now = 20000 * DAY_S;
	acme_record(s, "site.test", &r);
	assert_int_equal(next_order("abc"), 0);
	acme_succeed(s, &r, now + 90 * DAY_S, now);
	return 0;
}

static void test_a_member_renews(void **state)
{
	assert_int_equal(next_order("abc"), 60 * DAY_S);
	acme_succeed(s, &r, now + 6 * DAY_S, now);
	assert_false(acme_obsolete(&r, now + 6 * DAY_S));
	assert_true(acme_obsolete(&r, now + 7 * DAY_S));
	assert_int_equal(next_order("c"), 3 * DAY_S + 2 * ACME_STAGGER_S);
	assert_int_equal(acme_due_on(s, &r, &vip, "d", now), ACME_NEVER);
	place(false);
	assert_int_equal(acme_due_on(s, &r, &vip, "a", now), ACME_NEVER);
}

static void test_the_authority_moves_a_renewal(void **state)
{
	assert_true(acme_surveyed_on(s, &r, &vip, "a"));
	assert_false(acme_surveyed_on(s, &r, &vip, "b"));
	assert_true(acme_advise(&r, "site.test", now + 61 * DAY_S, now + 62 * DAY_S));
	assert_false(acme_advise(&r, "site.test", now + 61 * DAY_S, now + 62 * DAY_S));
	assert_in_range(acme_due(s, &r, now), now + 61 * DAY_S, now + 62 * DAY_S);
	assert_true(acme_advise(&r, "site.test", now + 100 * DAY_S, now + 101 * DAY_S));
	assert_int_equal(acme_due(s, &r, now), now + 63 * DAY_S);
	assert_true(acme_advise(&r, "site.test", now - DAY_S, now));
	assert_int_equal(next_order("abc"), 0);
	assert_false(acme_surveyed_on(s, &r, &vip, "a"));
	acme_succeed(s, &r, now + 90 * DAY_S, now);
	assert_int_equal(next_order("abc"), 60 * DAY_S);
}

static void test_a_slow_order_keeps_its_lease(void **state)
{
	next_order("abc");
	for (uint64_t end = now + ACME_ORDER_MAX_S; now < end; now += ACME_EXTEND_S) {
		assert_true(acme_due(s, &r, now) > now);
		acme_extend(&r, now);
	}
	assert_int_equal(r.attempts, 1);
	assert_int_equal(next_order("bc"), ACME_LEASE_S - ACME_EXTEND_S);
}

static void test_failures_back_off_and_rotate(void **state)
{
	const uint64_t expires = r.expires;

	next_order("abc");
	for (int i = 0; i < 100; i++) {
		/* From the third order on, every other machine dies instead. */
		if (i < 2 || i % 2)
			acme_fail(&r, "refused");
		assert_int_equal(next_order("abc"), i < 8 ? 120ULL << i : ACME_BACKOFF_MAX_S);
		assert_int_equal(*r.machine.data, "bca"[i % 3]);
	}
	assert_int_equal(r.expires, expires);
}

static void test_changes_skip_the_backoff_but_not_the_lease(void **state)
{
	set("setting", "acme.directory", bytes_str("https://ca.test/"));
	assert_int_equal(next_order("abc"), 0);
	set("setting", "acme.email", bytes_str("a@site.test"));
	r.requested = true;
	assert_int_equal(next_order("abc"), ACME_LEASE_S);
	acme_fail(&r, "refused");
	r.requested = true;
	assert_int_equal(next_order("abc"), 0);
	acme_fail(&r, "refused");
	set("setting", "acme.email", bytes_str("b@site.test"));
	assert_int_equal(next_order("abc"), 0);
}

static void set_directory(const char *url)
{
	uint8_t mem[WIRE_ACME_RECORD_SIZE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));

	assert_false(wire_acme_record_encode(&r, &b));
	set(ACME_KIND, "site.test", buf_bytes(&b));
	set("setting", "acme.directory", bytes_str(url));
	acme_record(s, "site.test", &r);
}

static void test_an_undone_change_keeps_a_requested_renewal(void **state)
{
	set_directory("https://typo.test/");
	r.requested = true;
	assert_int_equal(next_order("abc"), 0);
	acme_fail(&r, "unknown host");
	set_directory("");
	assert_int_equal(next_order("abc"), 0);
}

/* The second time, a renewal has failed before the change. */
static void test_an_undone_change_orders_only_what_was_due(void **state)
{
	for (int due = 0; due < 2; due++) {
		set_directory("https://typo.test/");
		assert_int_equal(next_order("abc"), 0);
		acme_fail(&r, "unknown host");
		set_directory("");
		assert_int_equal(r.error.len > 0, due);
		assert_int_equal(next_order("abc"), due ? 0 : 60 * DAY_S);
		acme_fail(&r, "refused");
	}
}

static void test_a_lease_from_the_future_is_ignored(void **state)
{
	acme_begin(s, &r, "a", now + 365 * DAY_S);
	assert_int_equal(next_order("bc"), 0);
}

static void test_repeated_requests_are_limited(void **state)
{
	assert_int_equal(acme_request_due(s, &r, now), now + 2 * DAY_S);
	for (int i = 0; i < 9; i++) {
		next_order("abc");
		acme_fail(&r, "refused");
		assert_int_equal(acme_request_due(s, &r, now) > now, i >= ACME_FREE_RETRIES);
	}
	assert_int_equal(acme_request_due(s, &r, now), now + ACME_RETRY_S);
}

static void test_a_restored_certificate_brings_its_record(void **state)
{
	const struct desired_entry record = { .kind = ACME_KIND, .name = "site.test" };
	static const struct desired_state without;

	assert_false(acme_restores(s, &without, &record));
	set("secret-acme", "site.test", bytes_str("chain"));
	assert_true(acme_restores(s, &without, &record));
	assert_false(acme_restores(s, s, &record));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(test_a_member_renews, setup),
		cmocka_unit_test_setup(test_the_authority_moves_a_renewal, setup),
		cmocka_unit_test_setup(test_a_slow_order_keeps_its_lease, setup),
		cmocka_unit_test_setup(test_failures_back_off_and_rotate, setup),
		cmocka_unit_test_setup(test_changes_skip_the_backoff_but_not_the_lease, setup),
		cmocka_unit_test_setup(test_an_undone_change_keeps_a_requested_renewal, setup),
		cmocka_unit_test_setup(test_an_undone_change_orders_only_what_was_due, setup),
		cmocka_unit_test_setup(test_a_lease_from_the_future_is_ignored, setup),
		cmocka_unit_test_setup(test_repeated_requests_are_limited, setup),
		cmocka_unit_test_setup(test_a_restored_certificate_brings_its_record, setup),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
