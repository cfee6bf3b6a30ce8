// SPDX-License-Identifier: GPL-2.0-or-later
/* Whole nodes that change their replica class. */
#define NODES_MAX 36
#include <common/tests/node_rig.h>

#include <common/wire/generated/placement.h>
#include <overlay/ring/members/members_priv.h>
#include <overlay/ring/placement/placement.h>

#define KEYS 26

/* A character for each node; NULL for no sites, and for a machine each. */
static const char *sites, *machines;
static uint8_t replicas;
static struct grid *g;

#define AWAIT(seconds, condition)                                                              \
	for (uint64_t end_ = g->now_ns + (seconds)*ENV_SEC; !(condition); run(g, 20 * ENV_MS)) \
	assert_true(g->now_ns < end_)

static void label(struct node_config *cfg, uint32_t i)
{
	cfg->known_max = 2 * NODES_MAX;
	cfg->site[0] = sites ? sites[i] : 0;
	if (machines)
		snprintf(cfg->machine, sizeof(cfg->machine), "%c", machines[i]);
}

static struct ring *ring_of(uint32_t i)
{
	return node_ring(g->peer[i].node);
}

static int class_of(uint32_t i)
{
	return g->peer[i].node && ring_arc(ring_of(i)) ? ring_arc(ring_of(i))->class : -1;
}

static uint32_t size_of(int class)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < NODES_MAX; i++)
		n += class_of(i) == class;
	return n;
}

static uint64_t moves(void)
{
	uint64_t n = 0;

	for (uint32_t i = 0; i < NODES_MAX; i++)
		n += g->peer[i].node ? placement_counters(ring_of(i))->moves : 0;
	return n;
}

static bool class_per_site(void)
{
	for (uint32_t a = 0; sites[a]; a++) {
		for (uint32_t b = 0; sites[b]; b++) {
			if (class_of(a) < 0 ||
			    (sites[a] == sites[b]) != (class_of(a) == class_of(b)))
				return false;
		}
	}
	return true;
}

/* The nodes join one after another, and do not move yet. */
static void start(uint64_t seed, uint32_t n, const char *site_names, const char *machine_names)
{
	sites = site_names;
	machines = machine_names;
	g = grid_new(seed);
	g->configure = label;
	g->replicas = replicas;
	replicas = 0;
	for (uint32_t i = 0; i < n; i++) {
		boot(g, i);
		placement_pause(ring_of(i), true);
		AWAIT(30, class_of(i) >= 0);
		run(g, 100 * ENV_MS);
	}
	settle(g, n);
	fill(g, KEYS);
	run(g, 5 * ENV_SEC);
	assert_int_equal(moves(), 0);
	for (uint32_t i = 0; i < n; i++)
		placement_pause(ring_of(i), false);
}

static void finish(uint32_t n)
{
	settle(g, n);
	check_all(g, 0, KEYS);
	grid_free(g);
}

static void test_installed_site_by_site(void **state)
{
	start(1, 9, "aaabbbccc", NULL);
	AWAIT(40, class_per_site());
	run(g, 30 * ENV_SEC);
	assert_in_range(moves(), 2, 4);
	finish(9);
}

/* Any node crashes at a message of the first move, whether it moves, coordinates or neither. */
static void test_crash_during_move(void **state)
{
	static const uint16_t types[] = { WIRE_RING_COMMIT, WIRE_RING_SETTLE, WIRE_RING_JOIN };
	uint32_t sprung = 0;

	for (uint32_t i = 0; i < 4 * 3; i++) {
		start(i / 4, 4, "aabc", NULL);
		g->trap = (struct trap){ .type = types[i / 4], .victim = i % 4, .after = true };
		AWAIT(30, g->trap.sprung || class_per_site());
		g->trap.type = 0;
		sprung += g->trap.sprung;
		if (g->trap.sprung)
			boot(g, i % 4);
		AWAIT(120, class_per_site());
		finish(4);
	}
	assert_in_range(sprung, 6, 12);
}

static void test_vacant_class_waits_for_grace(void **state)
{
	int class;

	start(2, 5, "abcab", NULL);
	class = class_of(2);
	crash(g, 2, 0);
	run(g, 19 * ENV_SEC);
	assert_int_equal(size_of(class), 0);
	AWAIT(20, size_of(class));
	settle(g, 4);
	boot(g, 2);
	AWAIT(60, class_per_site());
	assert_int_equal(class_of(2), class);
	finish(5);
}

static void test_removal_ends_grace(void **state)
{
	struct xos_id id;
	int class;

	start(3, 5, "abcab", NULL);
	class = class_of(2);
	id = *node_id(g->peer[2].node);
	crash(g, 2, 0);
	members_retire(ring_of(0), &id);
	AWAIT(18, size_of(class));
	finish(4);
}

static void test_two_classes_lost(void **state)
{
	replicas = 5;
	start(7, 7, "abcbcaa", NULL);
	crash(g, 2, 0);
	crash(g, 4, 0);
	AWAIT(90, size_of(0) && size_of(1) && size_of(2) && size_of(3) && size_of(4));
	finish(5);
}

/* No node has a member table that lists the missing one. */
static void test_lost_in_power_failure(void **state)
{
	int class;

	start(8, 4, "abac", NULL);
	AWAIT(30, class_per_site());
	settle(g, 4);
	class = class_of(3);
	for (uint32_t i = 0; i < 4; i++)
		crash(g, i, 0);
	for (uint32_t i = 0; i < 3; i++)
		boot(g, i);
	run(g, 19 * ENV_SEC);
	assert_int_equal(size_of(class), 0);
	AWAIT(60, size_of(class));
	finish(3);
}

static void test_last_of_class_leaves(void **state)
{
	int class;

	start(4, 4, "abca", NULL);
	class = class_of(2);
	assert_int_equal(node_leave(g->peer[2].node), 0);
	AWAIT(20, !size_of(class) || node_has_left(g->peer[2].node));
	assert_int_equal(size_of(class), 1);
	settle(g, 3);
	run(g, 10 * ENV_SEC);
	assert_int_equal(node_leave(g->peer[1].node), -EBUSY);
	finish(3);
}

static void set_grace(uint32_t n, uint64_t seconds)
{
	for (uint32_t i = 0; i < n; i++)
		if (g->peer[i].node)
			placement_configure(ring_of(i), seconds * ENV_SEC, true);
}

static void test_last_leaves_while_another_is_down(void **state)
{
	for (uint32_t down = 3; down < 5; down++) {
		start(4, 5, "abcab", NULL);
		crash(g, down, 0);
		settle(g, 4);
		set_grace(5, 3600);
		run(g, 10 * ENV_SEC);
		assert_int_equal(node_leave(g->peer[2].node), 0);
		AWAIT(30, node_has_left(g->peer[2].node));
		finish(3);
	}
}

/* The first node that was requested to move. */
static uint32_t mover;

static bool mover_copy(const struct letter *l)
{
	struct wire_header h;

	assert_int_equal(wire_header_decode(letter_bytes(l), &h), 0);
	if (h.type == WIRE_PLACEMENT_MOVE && mover == NODES_MAX)
		mover = l->to;
	return h.type == WIRE_RING_JOIN && l->from == mover;
}

static bool mover_declines(const struct letter *l)
{
	mover_copy(l);
	if (mover < NODES_MAX)
		ring_of(mover)->cfg.client = true;
	return false;
}

static void replace_mover(bool (*fault)(const struct letter *l))
{
	start(4, 5, "abcab", NULL);
	mover = NODES_MAX;
	g->lost = fault;
	assert_int_equal(node_leave(g->peer[2].node), 0);
	AWAIT(60, node_has_left(g->peer[2].node));
	assert_in_range(mover, 0, 4);
	assert_int_equal(placement_counters(ring_of(mover))->moves, 0);
	g->lost = NULL;
	ring_of(mover)->cfg.client = false;
	finish(4);
}

static void test_stalled_mover_is_replaced(void **state)
{
	replace_mover(mover_copy);
}

static void test_declining_mover_is_replaced(void **state)
{
	replace_mover(mover_declines);
}

/* Crash node 2, the only one of its class, and wait until it is declared down. */
static struct xos_id lose_class(void)
{
	struct xos_id id;

	start(3, 5, "abcab", NULL);
	set_grace(5, 3600);
	id = *node_id(g->peer[2].node);
	crash(g, 2, 0);
	AWAIT(30, members_by_id(ring_of(0), &id)->state == MEMBER_DOWN);
	return id;
}

/* The others take a live node for unreachable, as after a query over a broken link. */
static void test_rebuild_with_unreachable_member(void **state)
{
	for (uint32_t cut = 3; cut < 5; cut++) {
		const struct xos_id id = lose_class();
		uint64_t end = g->now_ns + 30 * ENV_SEC;

		members_retire(ring_of(0), &id);
		for (; !size_of(0) || !size_of(1) || !size_of(2); step(g)) {
			assert_true(g->now_ns < end);
			for (uint32_t i = 0; i < 5; i++) {
				if (i != cut && g->peer[i].node)
					members_missed(ring_of(i), node_id(g->peer[cut].node));
			}
		}
		finish(4);
	}
}

static void test_removal_is_repeated_for_a_late_entry(void **state)
{
	const struct xos_id id = lose_class();

	member_record_set(ring_of(0), member_record_find(ring_of(0), &id), PRESENCE_RETIRED);
	AWAIT(20, size_of(0) && size_of(1) && size_of(2));
	finish(4);
}

static void test_switched_off_after_leaving(void **state)
{
	uint32_t n = 6;

	replicas = 2;
	start(9, n, NULL, NULL);
	for (uint32_t i = 1; i < 6; i++) {
		if (class_of(i) != 0)
			continue;
		assert_int_equal(node_leave(g->peer[i].node), 0);
		for (uint64_t end = g->now_ns + 30 * ENV_SEC; !node_has_left(g->peer[i].node);
		     step(g))
			assert_true(g->now_ns < end);
		run(g, DELAY_NS);
		crash(g, i, 0);
		settle(g, --n);
	}
	AWAIT(90, size_of(0) == 2 && size_of(1) == 2);
	/* Until gossip brings the new owner, node 0 has only members that are down for its keys. */
	run(g, 3 * ENV_SEC);
	finish(4);
}

static bool machine_is_split(void)
{
	for (uint32_t a = 0; machines[a]; a++) {
		for (uint32_t b = 0; b < a; b++) {
			if (machines[a] == machines[b] && class_of(a) >= 0 && class_of(b) >= 0 &&
			    class_of(a) != class_of(b))
				return true;
		}
	}
	return false;
}

static bool offer_of_second_node(const struct letter *l)
{
	struct wire_header h;

	return (l->from == 3 || l->from == 4) && !wire_header_decode(letter_bytes(l), &h) &&
	       h.type == WIRE_RING_OFFER;
}

/* One node of the machine that moves is slow to leave. */
static void test_machine_moves_as_one(void **state)
{
	uint64_t until;

	start(5, 6, "aabaac", "123124");
	until = g->now_ns + 15 * ENV_SEC;
	g->lost = offer_of_second_node;
	AWAIT(20, machine_is_split() || g->now_ns >= until);
	g->lost = NULL;
	AWAIT(60, machine_is_split() || class_per_site());
	assert_false(machine_is_split());
	finish(6);
}

static void test_lost_site_is_divided(void **state)
{
	uint32_t takeovers = 0;
	int class;

	start(6, 36, "abcabcabcabcabcabcabcabcabcabcabcabc", NULL);
	assert_true(class_per_site());
	class = class_of(2);
	for (uint32_t i = 0; i < 36; i++)
		placement_configure(ring_of(i), ENV_SEC, true);
	for (uint32_t i = 2; i < 36; i += 3)
		crash(g, i, 0);
	AWAIT(120, size_of(class) == 8);
	settle(g, 24);
	for (uint32_t i = 0; i < 36; i++)
		takeovers += class_of(i) == class ? ring_counters(ring_of(i))->claims_done : 0;
	assert_in_range(takeovers, 2, 8);
	for (uint32_t i = 2; i < 36; i += 3)
		boot(g, i);
	AWAIT(120, class_per_site());
	finish(36);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_installed_site_by_site),
		cmocka_unit_test(test_crash_during_move),
		cmocka_unit_test(test_vacant_class_waits_for_grace),
		cmocka_unit_test(test_removal_ends_grace),
		cmocka_unit_test(test_two_classes_lost),
		cmocka_unit_test(test_lost_in_power_failure),
		cmocka_unit_test(test_last_of_class_leaves),
		cmocka_unit_test(test_last_leaves_while_another_is_down),
		cmocka_unit_test(test_stalled_mover_is_replaced),
		cmocka_unit_test(test_declining_mover_is_replaced),
		cmocka_unit_test(test_rebuild_with_unreachable_member),
		cmocka_unit_test(test_removal_is_repeated_for_a_late_entry),
		cmocka_unit_test(test_switched_off_after_leaving),
		cmocka_unit_test(test_machine_moves_as_one),
		cmocka_unit_test(test_lost_site_is_divided),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
