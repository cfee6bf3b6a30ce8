// SPDX-License-Identifier: GPL-2.0-or-later
/* Idempotency keys with a lifetime: in a group of one replica, and the table alone. */
#include "raft_rig.h"

#include <errno.h>

#include <common/base/be.h>

constexpr uint32_t DAY_S = 24 * 3600;
constexpr struct order_keep for_a_day = { .seconds = DAY_S, .limit = 2000 };
static const struct orequest working = { .seq = 1, .state = OSESSION_WORKING };

/* --- through the log ------------------------------------------------------------- */

/* In place of the service, which would do so when the log is long. */
static void snapshot(void)
{
	assert_int_equal(order_snapshot_begin(rig.g), ORDER_OK);
	order_snapshot_end(rig.g);
	pass(SOON_MS);
	assert_false(info().making);
}

static enum order_status call_with(uint64_t key, uint64_t print, struct order_keep keep)
{
	struct order_request r = { .session = ORDER_KEY | key, .seq = print, .keep = keep };
	enum order_status status;
	struct call c;

	if (!info().making && info().applied > info().snapshot + 50)
		snapshot();
	status = order_propose(rig.g, &r, op_of(&c));
	pass(2);
	assert_int_equal(c.op.state, OOP_IDLE);
	return status != ORDER_OK ? status : c.status;
}

/* Return: whether the service has executed it. */
static bool executes(uint64_t key, struct order_keep keep)
{
	uint32_t before = rig.requests;
	enum order_status status = call_with(key, 1, keep);

	assert_true(status == ORDER_OK || status == ORDER_FORGOTTEN);
	return rig.requests != before;
}

static void skip_seconds(uint32_t seconds)
{
	rig.wall_ns[SELF] += seconds * ENV_SEC;
}

static void reboot(void)
{
	restart();
	win_election();
}

static void test_key_outlasts_other_keys_and_restarts(void **state)
{
	start_leading(1);
	for (uint64_t key = 1; key <= 1000; key++)
		assert_true(executes(key, for_a_day));
	for (uint64_t key = 2001; key <= 2300; key++)
		assert_true(executes(key, (struct order_keep){}));
	assert_true(executes(1001, for_a_day));
	reboot();
	skip_seconds(DAY_S - 60);
	assert_int_equal(info().keys, 1001);
	for (uint64_t key = 1; key <= 1001; key++)
		assert_false(executes(key, for_a_day));
	assert_int_equal(call_with(1, 1, for_a_day), ORDER_FORGOTTEN);
	assert_int_equal(call_with(1000, 1, for_a_day), ORDER_OK);
	assert_int_equal(call_with(1, 3, for_a_day), ORDER_STALE);
}

/* More keys expire than one entry removes, so the last one is still in the table. */
static void test_expired_key_is_new(void **state)
{
	start_leading(1);
	for (uint64_t key = 1; key <= 3 * KEYTAB_REAP_MAX; key++)
		executes(key, for_a_day);
	skip_seconds(DAY_S + 1);
	assert_true(executes(3 * KEYTAB_REAP_MAX, for_a_day));
	assert_int_equal(info().keys, 2 * KEYTAB_REAP_MAX + 1);
	snapshot();
	reboot();
	assert_false(executes(3 * KEYTAB_REAP_MAX, for_a_day));
	assert_true(executes(1, for_a_day));
	assert_int_equal(info().keys, 2);
}

static void test_shorter_lifetime_applies_to_new_keys(void **state)
{
	const struct order_keep for_a_minute = { .seconds = 60, .limit = 2000 };

	start_leading(1);
	executes(1, for_a_day);
	executes(2, for_a_minute);
	skip_seconds(61);
	assert_false(executes(1, for_a_minute));
	assert_true(executes(2, for_a_minute));
}

/* An administrator has lowered the lifetime. The snapshot is written while the first keys move. */
static void test_lasting_keys_keep_no_expired_ones(void **state)
{
	const struct order_keep for_a_minute = { .seconds = 60, .limit = 30 };
	uint32_t keys;

	start_leading(1);
	for (uint64_t key = 1; key <= 20; key++)
		executes(key, for_a_day);
	assert_int_equal(order_snapshot_begin(rig.g), ORDER_OK);
	for (uint64_t key = 101; key <= 120; key++) {
		skip_seconds(61);
		assert_true(executes(key, for_a_minute));
		keytab_check(&rig.g->keytab);
	}
	assert_int_equal(call_with(20, 1, for_a_minute), ORDER_OK);
	order_snapshot_end(rig.g);
	executes(200, (struct order_keep){});
	pass(SOON_MS);
	keys = info().keys;
	reboot();
	assert_int_equal(info().keys, keys);
	for (uint64_t key = 1; key <= 20; key++)
		assert_false(executes(key, for_a_minute));
}

static void test_only_a_caller_above_its_share_is_refused(void **state)
{
	struct order_keep busy = { DAY_S, .limit = 20, .caller = 1 }, other = busy;

	other.caller = 2;
	start_leading(1);
	for (uint64_t key = 1; key <= 20; key++)
		assert_true(executes(key, busy));
	assert_int_equal(call_with(21, 1, busy), ORDER_KEYS_FULL);
	assert_false(executes(1, busy));
	for (uint64_t key = 101; key <= 110; key++)
		assert_true(executes(key, other));
	snapshot();
	reboot();
	rig.requests = 0;
	assert_int_equal(call_with(111, 1, other), ORDER_KEYS_FULL);
	assert_int_equal(rig.requests, 0);
	skip_seconds(DAY_S + 1);
	assert_true(executes(21, busy));
}

/* After an upgrade. The keys that follow are those of a gateway, and stay out of the table. */
static void test_earlier_keys_get_a_lifetime_once(void **state)
{
	start_leading(1);
	executes(1, (struct order_keep){});
	executes(2, for_a_day);
	assert_int_equal(info().keys, 2);
	assert_int_equal(call_with(1, 1, for_a_day), ORDER_OK);
	assert_int_equal(rig.requests, 2);
	skip_seconds(DAY_S + 1);
	executes(3, (struct order_keep){});
	assert_int_equal(info().keys, 0);
	snapshot();
	reboot();
	assert_true(executes(1, for_a_day));
	assert_int_equal(info().keys, 1);
}

static void test_deferred_entry_is_executed_once(void **state)
{
	struct order_request r = { .session = ORDER_KEY | 1, .seq = 1, .keep = for_a_day };
	struct call c;

	start_leading(1);
	rig.service_busy = true;
	assert_int_equal(propose(&c, r), ORDER_OK);
	snapshot();
	rig.service_busy = false;
	reboot();
	assert_int_equal(rig.requests, 1);
	assert_false(executes(1, for_a_day));
}

/* The entries after a snapshot are replayed, and a duplicate among them must stay one. */
static void test_snapshot_has_keys_that_expire_while_it_is_written(void **state)
{
	struct order_request duplicate = { .session = ORDER_KEY | 7, .seq = 1, .keep = for_a_day };

	start_leading(1);
	for (uint64_t key = 1; key <= 40; key++)
		executes(key, for_a_day);
	assert_int_equal(order_snapshot_begin(rig.g), ORDER_OK);
	order_append_own(rig.g, WIRE_ORDER_KIND_DATA, &duplicate);
	skip_seconds(DAY_S + 1);
	executes(41, for_a_day);
	assert_int_equal(info().keys, 1);
	order_snapshot_end(rig.g);
	pass(SOON_MS);
	rig.requests = 0;
	reboot();
	assert_int_equal(rig.requests, 1);
	assert_int_equal(info().keys, 1);
}

/* --- the table alone ------------------------------------------------------------- */

static struct keytab *table(void)
{
	keytab_start(&rig.order->group[0].keytab, 1);
	return &rig.order->group[0].keytab;
}

static struct bytes reply_for(uint64_t n)
{
	static uint8_t reply[1024];

	memset(reply, (int)n, sizeof(reply));
	return bytes_of(reply, n * 37 % (n % 50 ? 40 : sizeof(reply)));
}

static void test_rings_wrap_and_release_their_pages(void **state)
{
	const struct order_keep keep = { .seconds = 10, .limit = 2000 };
	struct keytab *t = table();
	struct orequest r;
	uint64_t full;

	for (uint64_t n = 1; n <= 10000; n++) {
		uint64_t now = n * 10 * ENV_MS;

		assert_true(keytab_admits(t, &keep, now));
		keytab_add(t, ORDER_KEY | n, &working, &keep, now);
		keytab_reply(t, ORDER_KEY | n, 1, reply_for(n));
		keytab_reap(t, &keep, now);
		assert_true(keytab_find(t, ORDER_KEY | n, now, &r));
		assert_true(r.state == OSESSION_REPLIED && bytes_eq(r.reply, reply_for(n)));
		assert_true(n <= 1000 || keytab_find(t, ORDER_KEY | (n - 1000), now, &r));
		assert_false(n > 1100 && keytab_find(t, ORDER_KEY | (n - 1100), now, &r));
		if (n % 500 == 0)
			keytab_check(t);
	}
	full = t->bytes;
	while (keytab_count(t))
		keytab_reap(t, &keep, DAY_S * ENV_SEC);
	keytab_check(t);
	assert_true(full - t->bytes >= 1000 * 32);
}

static void test_capacity_bounds_all_callers(void **state)
{
	struct order_keep keep = for_a_day;
	struct keytab *t = table();

	for (; keytab_admits(t, &keep, 0); keep.caller++)
		keytab_add(t, ORDER_KEY | keep.caller, &working, &keep, 0);
	assert_int_equal(keytab_count(t), config.keytab.capacity);
}

static void test_damaged_part_is_refused(void **state)
{
	uint8_t part[KEYTAB_SAVED_KEY + KEYTAB_SAVED_LEN + 2] = { [22] = OSESSION_REPLIED };
	struct keytab *t = table();

	be64_store(part + 8, 1);
	be32_store(part + KEYTAB_SAVED_KEY, 2);
	assert_int_equal(keytab_load(t, bytes_of(part, sizeof(part))), -EPROTO);
	be64_store(part, ORDER_KEY);
	for (size_t len = 1; len < sizeof(part); len++)
		assert_int_equal(keytab_load(t, bytes_of(part, len)), -EPROTO);
	assert_int_equal(keytab_load(t, bytes_of(part, sizeof(part))), 0);
	assert_int_equal(keytab_count(t), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_key_outlasts_other_keys_and_restarts),
		SCENARIO(test_expired_key_is_new),
		SCENARIO(test_shorter_lifetime_applies_to_new_keys),
		SCENARIO(test_lasting_keys_keep_no_expired_ones),
		SCENARIO(test_only_a_caller_above_its_share_is_refused),
		SCENARIO(test_earlier_keys_get_a_lifetime_once),
		SCENARIO(test_deferred_entry_is_executed_once),
		SCENARIO(test_snapshot_has_keys_that_expire_while_it_is_written),
		SCENARIO(test_rings_wrap_and_release_their_pages),
		SCENARIO(test_capacity_bounds_all_callers),
		SCENARIO(test_damaged_part_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
