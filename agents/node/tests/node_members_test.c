// SPDX-License-Identifier: GPL-2.0-or-later
/* The member table, and the walks and surveys that use it. */
#include <common/tests/node_rig.h>

#include <overlay/ring/members/members.h>

#define NODES 6
#define LAST  (NODES - 1)

static struct grid *g;
static struct xos_id ids[NODES];

static struct ring *ring_of(uint32_t i)
{
	return node_ring(g->peer[i].node);
}

static int setup(void **state)
{
	g = grid_new(1);
	boot_settled(g, NODES);
	run(g, 60 * ENV_SEC);
	for (uint32_t i = 0; i < NODES; i++)
		ids[i] = *node_id(g->peer[i].node);
	return 0;
}

static int teardown(void **state)
{
	grid_free(g);
	return 0;
}

static void assert_all_know(uint32_t member, enum member_state state)
{
	for (uint32_t i = 0; i < NODES; i++) {
		if (!g->peer[i].node)
			continue;
		assert_non_null(members_by_id(ring_of(i), &ids[member]));
		assert_int_equal(members_by_id(ring_of(i), &ids[member])->state, state);
	}
}

static void test_idle_nodes_exchange_no_entries(void **state)
{
	const struct members_counters *now = members_counters(ring_of(LAST)), before = *now;

	for (uint32_t i = 0; i < NODES; i++)
		assert_all_know(i, MEMBER_OWNER);
	run(g, 60 * ENV_SEC);
	assert_int_equal(now->pulls, before.pulls);
	assert_int_equal(now->updates, before.updates);
	assert_int_equal(now->walks, 0);
}

static void test_failure_removal_and_return(void **state)
{
	crash(g, LAST, 0);
	run(g, 8 * ENV_SEC);
	assert_all_know(LAST, MEMBER_DOWN);
	members_retire(ring_of(1), &ids[LAST]);
	run(g, 4 * ENV_SEC);
	assert_all_know(LAST, MEMBER_RETIRED);
	boot(g, LAST);
	run(g, 60 * ENV_SEC);
	assert_all_know(LAST, MEMBER_OWNER);
}

static void test_reinstalled_machine_retires_its_predecessor(void **state)
{
	crash(g, LAST, 0);
	store_mem_destroy(g->peer[LAST].disk);
	g->peer[LAST].disk = NULL;
	boot(g, LAST);
	run(g, 20 * ENV_SEC);
	assert_all_know(LAST, MEMBER_RETIRED);
}

static void test_whole_grid_restarts(void **state)
{
	for (uint32_t i = 0; i < NODES; i++)
		crash(g, i, 0);
	for (uint32_t i = 0; i < NODES; i++)
		boot(g, i);
	run(g, 10 * ENV_SEC);
	for (uint32_t i = 0; i < NODES; i++) {
		assert_true(members_ready(ring_of(i)));
		assert_all_know(i, MEMBER_OWNER);
	}
}

static bool last_cut_off(const struct letter *l)
{
	return l->from == LAST || l->to == LAST;
}

static void test_node_without_lease_declares_none_down(void **state)
{
	const struct members_counters *count = members_counters(ring_of(LAST));

	g->lost = last_cut_off;
	run(g, 60 * ENV_SEC);
	/* Its lease may outlast the first probes, of the member that it monitors and of a gossip peer. */
	assert_in_range(count->declared_down, 0, 3);
	g->lost = NULL;
	run(g, 90 * ENV_SEC);
	for (uint32_t i = 0; i < NODES; i++)
		assert_all_know(i, MEMBER_OWNER);
}

static void on_surveyed(struct ring_walk *survey, const struct ring_member *m)
{
	struct walked *w = survey->ctx;

	if (m->cached)
		assert_true(bytes_eq(m->detail, bytes_str("summary")));
	else
		w->members++;
}

static void test_survey_queries_only_its_sample(void **state)
{
	struct walked w = {
		.walk = { .member = on_surveyed, .done = on_walked, .ctx = &w, .sample = 2 }
	};

	for (uint32_t i = 0; i < NODES; i++)
		members_summary_set(ring_of(i), bytes_str("summary"));
	run(g, 5 * ENV_SEC);
	assert_int_equal(node_walk(g->peer[1].node, &w.walk), 0);
	while (!w.done)
		step(g);
	assert_true(w.walk.complete);
	assert_int_equal(w.walk.count, NODES);
	assert_int_equal(w.members, 2);
}

static void on_sampled(struct ring_walk *survey, const struct ring_member *m)
{
	struct walked *w = survey->ctx;

	for (uint32_t i = 0; i < NODES; i++)
		w->members |= (uint32_t)(!m->cached && xos_id_eq(&m->id, &ids[i])) << i;
}

static void test_surveys_query_the_same_members(void **state)
{
	struct walked w = { 0 };

	for (int i = 0; i < 10; i++) {
		w.done = false;
		w.walk = (struct ring_walk){
			.member = on_sampled, .done = on_walked, .ctx = &w, .sample = 3
		};
		assert_int_equal(node_walk(g->peer[1].node, &w.walk), 0);
		while (!w.done)
			step(g);
	}
	assert_int_equal(__builtin_popcount(w.members), 3);
}

static void test_walk_queries_in_parallel(void **state)
{
	uint32_t first = 0;
	uint64_t start_ns;

	for (uint32_t i = 0; i < NODES; i++)
		g->peer[i].distance_ns = 25 * ENV_MS;
	run(g, 10 * ENV_SEC);
	while (!node_serves(g->peer[first].node, 0, bytes_of(NULL, 0)))
		first++;
	start_ns = g->now_ns;
	assert_true(walk(g, first).walk.complete);
	assert_in_range(g->now_ns - start_ns, 100 * ENV_MS, 150 * ENV_MS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_idle_nodes_exchange_no_entries, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_failure_removal_and_return, setup, teardown),
		cmocka_unit_test_setup_teardown(test_reinstalled_machine_retires_its_predecessor,
						setup, teardown),
		cmocka_unit_test_setup_teardown(test_whole_grid_restarts, setup, teardown),
		cmocka_unit_test_setup_teardown(test_node_without_lease_declares_none_down, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_surveys_query_the_same_members, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_survey_queries_only_its_sample, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_walk_queries_in_parallel, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
