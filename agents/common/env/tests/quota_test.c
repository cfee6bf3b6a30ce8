// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/env/quota.h>
#include <common/tests/timers_env.h>

static struct timers_env t;
static struct ratelimit limit;
static uint64_t refused;

static void begin(struct quota_users *users, const struct quota *quota)
{
	timers_env_init(&t, 1, 1000 * ENV_SEC);
	t.env.log_level[ENV_SUB_CONTROL] = ENV_WARN;
	refused = 0;
	limit = (struct ratelimit){ .used = 0 };
	quota_init(users, &t.env, quota, &limit, &refused);
}

static void test_connections(void **state)
{
	const struct quota quota = { .connections = 2 };
	struct quota_user *alice, *bob;
	struct quota_users users;

	begin(&users, &quota);
	alice = quota_get(&users, "alice");
	assert_non_null(alice);
	assert_ptr_equal(quota_get(&users, "alice"), alice);
	assert_null(quota_get(&users, "alice"));
	assert_int_equal(refused, 1);
	assert_int_equal(t.test.lines, 1);
	/* Others have their own. */
	bob = quota_get(&users, "bob");
	assert_non_null(bob);
	assert_ptr_not_equal(bob, alice);
	quota_put(&users, alice);
	assert_ptr_equal(quota_get(&users, "alice"), alice);
	assert_int_equal(refused, 1);
	for (int i = 0; i < 2; i++)
		quota_put(&users, alice);
	quota_put(&users, bob);
	assert_true(cds_list_empty(&users.list));
	quota_exit(&users);
}

static void test_rates(void **state)
{
	const struct quota quota = { .requests = 10, .bytes = 1000 };
	struct quota_user *alice, *bob;
	struct quota_users users;

	begin(&users, &quota);
	alice = quota_get(&users, "alice");
	bob = quota_get(&users, "bob");
	quota_spend(&users, alice, 10, 0);
	assert_int_equal(quota_wait_ns(&users, alice), 0);
	quota_spend(&users, alice, 20, 0);
	assert_int_equal(quota_wait_ns(&users, alice), 2 * ENV_SEC);
	assert_int_equal(quota_wait_ns(&users, bob), 0);
	/* What is scarcer counts. */
	quota_spend(&users, alice, 0, 5000);
	assert_int_equal(quota_wait_ns(&users, alice), 4 * ENV_SEC);
	t.now += 4 * ENV_SEC;
	assert_int_equal(quota_wait_ns(&users, alice), 0);
	/* Somebody without a quota. */
	quota_spend(&users, NULL, 1000, 1000000);
	assert_int_equal(quota_wait_ns(&users, NULL), 0);
	quota_put(&users, NULL);
	quota_put(&users, alice);
	quota_put(&users, bob);
	quota_exit(&users);
}

/* Who leaves and comes back has not had a new share. */
static void test_comes_back(void **state)
{
	const struct quota quota = { .requests = 10 };
	struct quota_users users;
	struct quota_user *u;

	begin(&users, &quota);
	u = quota_get(&users, "alice");
	quota_spend(&users, u, 50, 0);
	quota_put(&users, u);
	u = quota_get(&users, "alice");
	assert_int_equal(quota_wait_ns(&users, u), 4 * ENV_SEC);
	t.now += 5 * ENV_SEC;
	quota_put(&users, u);
	assert_true(cds_list_empty(&users.list));
	u = quota_get(&users, "alice");
	quota_spend(&users, u, 50, 0);
	quota_put(&users, u);
	assert_false(cds_list_empty(&users.list));
	quota_exit(&users);
	assert_true(cds_list_empty(&users.list));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_connections),
					    cmocka_unit_test(test_rates),
					    cmocka_unit_test(test_comes_back) };

	return cmocka_run_group_tests_name("quota", tests, NULL, NULL);
}
