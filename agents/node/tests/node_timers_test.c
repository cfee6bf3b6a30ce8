// SPDX-License-Identifier: GPL-2.0-or-later
/* Timeouts and leases on long and lossy links. All times are virtual. */
#include <common/tests/script_rig.h>

#include <common/wire/generated/suspect.h>
#include <overlay/ring/call.h>

static uint32_t seen[NODES_MAX];

static uint16_t type_of(const struct letter *l)
{
	struct wire_header h;

	return wire_header_decode(letter_bytes(l), &h) ? 0 : h.type;
}

static void set_round_trip(uint64_t ns)
{
	for (uint32_t i = 0; i < NODES_MAX; i++)
		script.g->peer[i].distance_ns = ns / 4;
}

static void test_grid_forms_beyond_the_shortest_timeout(void **state)
{
	set_round_trip(600 * ENV_MS);
	start(3);
	put(1, "a", "far");
	assert_reads(2, "a", "far");
	assert_in_range(ring_timeout_ns(node_ring(script.g->peer[0].node), NULL), 600 * ENV_MS,
			3 * ENV_SEC);
	set_round_trip(0);
	pass(5 * ENV_SEC);
	assert_int_equal(ring_timeout_ns(node_ring(script.g->peer[0].node), NULL), 400 * ENV_MS);
}

/* Node 0 reaches only one grantor, and that with every sixth request. */
static bool most_renewals(const struct letter *l)
{
	return l->from == 0 && type_of(l) == WIRE_RING_RENEW && (l->to == 2 || ++seen[1] % 6);
}

static void test_lease_survives_lost_datagrams(void **state)
{
	start(3);
	set_round_trip(200 * ENV_MS);
	pass(5 * ENV_SEC);
	memset(seen, 0, sizeof(seen));
	script.g->lost = most_renewals;
	for (uint32_t i = 0; i < 1000; i++) {
		pass(20 * ENV_MS);
		assert_true(node_leased(script.g->peer[0].node));
	}
}

static bool count_pings(const struct letter *l)
{
	seen[l->from] += type_of(l) == WIRE_SUSPECT_PING;
	return false;
}

static void test_few_pings_detect_a_failure(void **state)
{
	uint64_t failures = 0;

	start(5);
	pass(10 * ENV_SEC);
	memset(seen, 0, sizeof(seen));
	script.g->lost = count_pings;
	pass(30 * ENV_SEC);
	/* Four neighbours and 120 intervals. */
	assert_in_range(seen[0], 0, 4 * 120 / 3);
	crash(script.g, 4, 0);
	pass(2500 * ENV_MS);
	for (uint32_t i = 0; i < 4; i++)
		failures += ring_counters(node_ring(script.g->peer[i].node))->failures;
	/* Its predecessor and its successor, at least. */
	assert_in_range(failures, 2, 4);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_grid_forms_beyond_the_shortest_timeout),
		SCENARIO(test_lease_survives_lost_datagrams),
		SCENARIO(test_few_pings_detect_a_failure),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
