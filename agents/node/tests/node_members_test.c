// SPDX-License-Identifier: GPL-2.0-or-later
/* The member table, and the walks and surveys that use it. */
#include <common/tests/node_rig.h>

#include <common/wire/generated/overlay.h>
#include <overlay/ring/members/records.h>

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

static enum presence presence_at(uint32_t at, uint32_t member)
{
	return members_record(ring_of(at), &ids[member])->presence;
}

static void assert_all_see(uint32_t member, enum presence presence)
{
	for (uint32_t i = 0; i < NODES; i++) {
		if (g->peer[i].node)
			assert_int_equal(presence_at(i, member), presence);
	}
}

static void assert_all_know(uint32_t member, enum member_state state)
{
	static const enum presence presence[] = { PRESENCE_UP, PRESENCE_JOINING, PRESENCE_DOWN,
						  PRESENCE_RETIRED };

	assert_all_see(member, presence[state]);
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

static void restart_all_but_last(void)
{
	for (uint32_t i = 0; i < NODES; i++)
		crash(g, i, 0);
	for (uint32_t i = 0; i < LAST; i++)
		boot(g, i);
}

static void test_member_without_entry_is_down(void **state)
{
	restart_all_but_last();
	run(g, 7 * ENV_SEC);
	assert_null(members_by_id(ring_of(0), &ids[LAST]));
	assert_all_see(LAST, PRESENCE_DOWN);
	for (uint32_t i = 0; i < LAST; i++)
		assert_all_know(i, MEMBER_OWNER);
	boot(g, LAST);
	run(g, 10 * ENV_SEC);
	assert_all_know(LAST, MEMBER_OWNER);
}

static void test_short_silence_is_only_suspect(void **state)
{
	crash(g, LAST, 0);
	while (presence_at(0, LAST) == PRESENCE_UP)
		step(g);
	run(g, ENV_SEC);
	assert_int_equal(presence_at(0, LAST), PRESENCE_SUSPECT);
	boot(g, LAST);
	run(g, 10 * ENV_SEC);
	assert_all_know(LAST, MEMBER_OWNER);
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
	/* Its own records need no lease. */
	for (uint32_t i = 0; i < LAST; i++)
		assert_int_equal(presence_at(LAST, i), PRESENCE_DOWN);
	g->lost = NULL;
	run(g, 90 * ENV_SEC);
	for (uint32_t i = 0; i < NODES; i++)
		assert_all_know(i, MEMBER_OWNER);
}

static bool last_cut_from_first(const struct letter *l)
{
	return l->from == LAST && l->to == 0;
}

static void test_gossip_does_not_override_silence(void **state)
{
	g->lost = last_cut_from_first;
	walk(g, 0);
	run(g, 6 * ENV_SEC);
	for (uint8_t i = 0; i < 20; i++) {
		members_summary_set(ring_of(LAST), bytes_of(&i, 1));
		run(g, ENV_SEC);
		assert_int_equal(presence_at(0, LAST), PRESENCE_DOWN);
	}
	g->lost = NULL;
	run(g, 10 * ENV_SEC);
	assert_all_know(LAST, MEMBER_OWNER);
}

static void test_hearsay_removes_no_running_member(void **state)
{
	members_learn(ring_of(0), &(struct wire_roster_entry){ .id = ids[LAST], .retired = true });
	assert_all_know(LAST, MEMBER_OWNER);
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
		cmocka_unit_test_setup_teardown(test_member_without_entry_is_down, setup, teardown),
		cmocka_unit_test_setup_teardown(test_short_silence_is_only_suspect, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_gossip_does_not_override_silence, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_hearsay_removes_no_running_member, setup,
						teardown),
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
