// SPDX-License-Identifier: GPL-2.0-or-later
/* Snapshots of the keys of whole nodes. */
#include <common/tests/node_rig.h>

#include <errno.h>

#include <kv/api/snapshot.h>

static void on_pinned(struct dht_snapshot *s)
{
	s->ctx = s;
}

static uint64_t pin(struct grid *g, uint64_t at)
{
	struct dht_snapshot s = { .done = on_pinned, .at = at };

	assert_int_equal(dht_snapshot_start(node_dht(g->peer[0].node), &s), 0);
	while (!s.ctx)
		step(g);
	assert_int_equal(s.status, 0);
	return s.at;
}

static struct asked was(struct grid *g, enum dht_kind kind, const char *key, uint64_t at)
{
	return ask_op(g, 0, (struct dht_op){ .kind = kind, .key = bytes_str(key), .at = at });
}

static void assert_was(struct grid *g, const char *key, uint64_t at, const char *value)
{
	struct asked a = was(g, DHT_GET, key, at);

	assert_int_equal(a.op.status, 0);
	assert_string_equal(a.value, value);
}

static void put(struct grid *g, uint32_t via, const char *key, const char *value)
{
	assert_int_equal(ask(g, via, value ? DHT_PUT : DHT_DEL, key, value).op.status, 0);
	run(g, 20 * ENV_MS);
}

static int setup(void **state)
{
	*state = grid_new(1);
	boot_settled(*state, 3);
	put(*state, 0, "a", "old");
	return 0;
}

static int teardown(void **state)
{
	grid_free(*state);
	return 0;
}

static void test_changes_do_not_show(void **state)
{
	struct grid *g = *state;
	uint64_t first, second;

	put(g, 0, "b", "goes");
	first = pin(g, 0);
	run(g, ENV_MS);
	put(g, 1, "a", "newer");
	put(g, 1, "b", NULL);
	put(g, 1, "c", "comes");
	put(g, 1, "d", "comes");
	second = pin(g, 0);
	run(g, ENV_MS);
	put(g, 2, "a", "newest");
	assert_was(g, "a", first, "old");
	assert_was(g, "a", second, "newer");
	assert_was(g, "a", 0, "newest");
	assert_was(g, "b", first, "goes");
	assert_int_equal(was(g, DHT_GET, "c", first).op.status, -ENOENT);
	assert_int_equal(was(g, DHT_RANGE, "", first).items, 2);
	assert_int_equal(was(g, DHT_RANGE, "", second).items, 3);
}

/* What a fast clock wrote before is in it, what a slow one writes afterwards is not. */
static void test_clocks_differ(void **state)
{
	struct grid *g = *state;
	uint64_t at;

	g->peer[1].ahead_ns = 60 * ENV_SEC;
	put(g, 1, "b", "before");
	at = pin(g, 0);
	assert_was(g, "b", at, "before");
	put(g, 2, "a", "afterwards");
	assert_was(g, "a", at, "old");
}

static void test_restarts(void **state)
{
	struct grid *g = *state;
	uint64_t at = pin(g, 0);

	run(g, ENV_MS);
	put(g, 0, "a", "new");
	for (uint32_t i = 1; i < 3; i++) {
		assert_was(g, "a", at, "old");
		crash(g, i, STORE_MEM_ALL);
		boot(g, i);
		settle(g, 3);
		pin(g, at);
	}
	assert_int_equal(was(g, DHT_RANGE, "", at).op.status, -ESTALE);
}

static bool found(void *ctx, struct bytes key, struct bytes value)
{
	*(bool *)ctx = true;
	return false;
}

static bool keeps(struct peer *p)
{
	bool any = false;

	store_scan(store_mem_store(p->disk), bytes_str("k"), bytes_str("l"), found, &any);
	return any;
}

static void test_ends(void **state)
{
	struct grid *g = *state;
	uint64_t at = pin(g, 0);

	run(g, ENV_MS);
	put(g, 0, "a", "new");
	for (int i = 0; i < 6; i++) {
		run(g, DHT_PIN_NS / 2);
		pin(g, at);
	}
	assert_was(g, "a", at, "old");
	assert_true(keeps(&g->peer[0]) && keeps(&g->peer[1]));
	crash(g, 1, STORE_MEM_ALL);
	boot(g, 1);
	run(g, 3 * DHT_PIN_NS);
	assert_int_equal(was(g, DHT_GET, "a", at).op.status, -ESTALE);
	assert_false(keeps(&g->peer[0]) || keeps(&g->peer[1]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_changes_do_not_show, setup, teardown),
		cmocka_unit_test_setup_teardown(test_clocks_differ, setup, teardown),
		cmocka_unit_test_setup_teardown(test_restarts, setup, teardown),
		cmocka_unit_test_setup_teardown(test_ends, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
