// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/env/client_memory.h>
#include <common/tests/timers_env.h>

#define MIB ((size_t)1 << 20)

enum { ALICE_1, ALICE_2, BOB, ACCOUNTS };

static struct client_memory memory;
static struct account accounts[ACCOUNTS], *evicted;
static struct timers_env t;

static void evict(void *ctx)
{
	evicted = ctx;
}

static int setup(void **state)
{
	timers_env_init(&t, 1, 0);
	client_memory_init(&memory, &t.env);
	memory.limit = 100 * MIB;
	evicted = NULL;
	for (int i = 0; i < ACCOUNTS; i++) {
		accounts[i] = (struct account){ .evict = evict, .ctx = &accounts[i] };
		assert_true(account_open(&accounts[i], &memory, i == BOB ? "bob" : "alice"));
	}
	account_set(&accounts[ALICE_1], 25 * MIB);
	account_set(&accounts[ALICE_2], 35 * MIB);
	return 0;
}

static int teardown(void **state)
{
	for (int i = 0; i < ACCOUNTS; i++)
		account_close(&accounts[i]);
	client_memory_exit(&memory);
	return memory.used != 0;
}

static void test_largest_user_pays(void **state)
{
	assert_false(account_admits(&accounts[ALICE_1], MIB));
	assert_true(account_admits(&accounts[BOB], 40 * MIB));
	account_set(&accounts[BOB], 40 * MIB);
	assert_null(evicted);
	account_set(&accounts[BOB], 41 * MIB);
	assert_ptr_equal(evicted, &accounts[ALICE_2]);
	account_set(&accounts[ALICE_2], 50 * MIB);
	assert_int_equal(memory.used, 66 * MIB);
}

static void test_only_stalled_readers_are_closed(void **state)
{
	account_output(&accounts[ALICE_1], true, false);
	account_output(&accounts[ALICE_2], true, false);
	t.now += CLIENT_MEMORY_STALL_NS - 1;
	account_output(&accounts[ALICE_1], true, true);
	account_output(&accounts[ALICE_2], true, false);
	assert_false(account_admits(&accounts[ALICE_1], MIB));
	t.now++;
	assert_true(account_admits(&accounts[ALICE_1], MIB));
	assert_ptr_equal(evicted, &accounts[ALICE_2]);
	assert_int_equal(memory.evicted, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_largest_user_pays, setup, teardown),
		cmocka_unit_test_setup_teardown(test_only_stalled_readers_are_closed, setup,
						teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
