// SPDX-License-Identifier: GPL-2.0-or-later
/* The planner over random topologies and histories, against an exhaustive search. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <common/base/rng.h>
#include <overlay/ring/placement/plan.h>
#include <overlay/ring/placement/tests/oracle.h>

#define HOSTS	  10
#define NODES	  TOPOLOGY_MAX
#define HISTORIES 4000
#define EVENTS	  20

static struct rng rng;
static uint32_t sites, racks;

static struct planned_node node_at(uint32_t site, uint32_t rack, uint32_t host, uint8_t class)
{
	const struct xos_id id = { 0 };
	struct planned_node node;
	char name[3][16];

	snprintf(name[0], sizeof(name[0]), "%.0u", site);
	snprintf(name[1], sizeof(name[1]), "%.0u", rack);
	snprintf(name[2], sizeof(name[2]), "m%u", host);
	node = planned_node_of(&id, name[0], name[1], name[2]);
	node.class = class;
	return node;
}

static void plan_for(struct topology *w, bool joining, uint8_t target[NODES])
{
	struct planned_node v[NODES];
	struct class_plan plan = { .v = v, .n = w->n, .classes = w->classes, .keep_sizes = joining };

	for (uint32_t i = 0; i < w->n; i++) {
		v[i] = node_at(w->site[w->host[i]], w->rack[w->host[i]], w->host[i], w->class[i]);
		v[i].tag = i;
	}
	class_plan_make(&plan);
	for (uint32_t i = 0; i < w->n; i++)
		target[v[i].tag] = v[i].target;
}

/* As in a grid, a host moves only if another one stays in its class. */
static bool move_one(struct topology *w, const uint8_t *target)
{
	for (uint32_t host = 0; host < HOSTS; host++) {
		bool wanted = false, possible = true;

		for (uint32_t i = 0; i < w->n; i++) {
			if (w->host[i] != host || w->class[i] == target[i])
				continue;
			wanted = true;
			possible &= hosts_of(w, w->class[i]) != 1U << host;
		}
		if (!wanted || !possible)
			continue;
		for (uint32_t i = 0; i < w->n; i++)
			w->class[i] = w->host[i] == host ? target[i] : w->class[i];
		return true;
	}
	return false;
}

static void converge(struct topology *w)
{
	uint8_t target[NODES];

	for (int plans = 0; plans < 4; plans++) {
		plan_for(w, false, target);
		if (!memcmp(target, w->class, w->n))
			return;
		while (move_one(w, target))
			;
		assert_memory_equal(target, w->class, w->n);
	}
	fail_msg("the plans do not end");
}

static void label(struct topology *w, uint32_t host)
{
	bool forgotten = !rng_below(&rng, 12);

	w->site[host] = sites && !forgotten ? 1 + rng_below(&rng, sites) : 0;
	w->rack[host] = racks && !forgotten ? 1 + rng_below(&rng, racks) : 0;
}

static void event(struct topology *w)
{
	uint32_t kind = rng_below(&rng, 10), i;
	uint8_t target[NODES];

	if (kind < 6 && w->n < NODES) {
		i = w->n++;
		w->host[i] = rng_below(&rng, HOSTS);
		w->class[i] = PLAN_NO_CLASS;
		plan_for(w, true, target);
		/* Simultaneous joins can end in any class. */
		w->class[i] = kind < 2 ? rng_below(&rng, w->classes) : target[i];
	} else if (kind < 8 && w->n) {
		i = rng_below(&rng, w->n--);
		w->host[i] = w->host[w->n];
		w->class[i] = w->class[w->n];
	} else if (kind == 8) {
		label(w, rng_below(&rng, HOSTS));
	} else {
		/* The coordinator fails during a plan. */
		plan_for(w, false, target);
		move_one(w, target);
	}
}

static void test_histories_converge(void **state)
{
	uint32_t checked = 0;

	for (uint32_t seed = 0; seed < HISTORIES; seed++) {
		struct topology w = { .classes = 1 + seed % 7 };

		rng_seed(&rng, seed);
		sites = seed % 6;
		racks = seed % 5;
		for (uint32_t host = 0; host < HOSTS; host++)
			label(&w, host);
		for (int i = 1; i <= EVENTS; i++) {
			event(&w);
			if (i % 5 || __builtin_popcount(hosts_of(&w, -1)) < w.classes)
				continue;
			converge(&w);
			if (worst_key(&w, 0, 0) != best_key(&w))
				fail_msg("seed %u: %u, not %u", seed, worst_key(&w, 0, 0),
					 best_key(&w));
			assert_true(sizes_even(&w, best_key(&w)));
			checked++;
		}
	}
	assert_true(checked > HISTORIES);
}

static struct planned_node large[2400];

/* Plan, and carry the plan out. Return: the moves. */
static uint32_t apply(struct class_plan *plan)
{
	uint32_t moves = 0;

	class_plan_make(plan);
	for (uint32_t i = 0; i < plan->n; i++) {
		moves += plan->v[i].class != plan->v[i].target;
		plan->v[i].class = plan->v[i].target;
	}
	return moves;
}

static void add_site(struct class_plan *plan, uint32_t site, uint32_t nodes, uint8_t class)
{
	for (uint32_t i = 0; i < nodes; i++, plan->n++)
		plan->v[plan->n] = node_at(site, 1 + i / 20, plan->n, class);
}

static void test_site_lost_and_back(void **state)
{
	struct class_plan plan = { .v = large, .classes = 3 };

	add_site(&plan, 1, 660, 0);
	add_site(&plan, 2, 660, 1);
	assert_in_range(apply(&plan), 400, 480);
	for (int c = 0; c < 3; c++)
		assert_in_range(plan.size[c], 420, 460);
	assert_int_equal(plan.exposure[DOMAIN_RACK], 1);
	assert_int_equal(apply(&plan), 0);
	/* The first nodes to return are not given a whole replica. */
	add_site(&plan, 3, 5, 2);
	assert_in_range(apply(&plan), 0, 5);
	add_site(&plan, 3, 655, 2);
	assert_in_range(apply(&plan), 400, 480);
	assert_int_equal(plan.exposure[DOMAIN_SITE], 1);
}

static void test_old_release_stays(void **state)
{
	struct class_plan plan = { .v = large, .classes = 3 };

	add_site(&plan, 1, 6, 0);
	add_site(&plan, 2, 2, 1);
	for (uint32_t i = 0; i < 7; i++)
		large[i].fixed = true;
	assert_int_equal(apply(&plan), 1);
	for (uint32_t i = 0; i < plan.n; i++)
		assert_int_equal(large[i].fixed, large[i].class != 2);
}

#define GIB (1ULL << 30)

/* Machines without labels, two in each class. */
static struct class_plan pairs(const uint64_t gib[6])
{
	for (uint32_t i = 0; i < 6; i++) {
		large[i] = node_at(0, 0, i, i / 2);
		large[i].capacity = gib[i] * GIB;
	}
	return (struct class_plan){ .v = large, .n = 6, .classes = 3 };
}

static void test_capacities_even_out(void **state)
{
	static const struct {
		uint64_t gib[6], least, moves;
	} cases[] = {
		{ { 40, 40, 1000, 1000, 1000, 1000 }, 1000, 1 },
		{ { 500, 500, 1000, 1000, 500, 1000 }, 1500, 2 },
		{ { 40, 1000, 1000, 1000, 1000, 1000 }, 1040, 0 },
		{ { 400, 100, 400, 100, 100, 100 }, 400, 2 },
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		struct class_plan plan = pairs(cases[i].gib);

		assert_int_equal(apply(&plan), cases[i].moves);
		for (int c = 0; c < 3; c++)
			assert_true(plan.capacity[c] >= cases[i].least * GIB);
	}
}

static void rack_capacity_set(struct class_plan *plan, uint32_t rack, uint64_t capacity)
{
	for (uint32_t i = 0; i < plan->n; i++) {
		if (large[i].rack == node_at(0, rack, 0, 0).rack)
			large[i].capacity = capacity;
	}
}

/* Racks 1 and 2 have two machines each, and rack 3 has one. */
static void test_full_rack_gets_a_spare(void **state)
{
	struct class_plan plan = { .v = large, .n = 5, .classes = 3, .needed = 80 * GIB };

	for (uint32_t i = 0; i < plan.n; i++) {
		large[i] = node_at(0, i % 3 + 1, i, i % 3);
		large[i].capacity = 200 * GIB;
	}
	rack_capacity_set(&plan, 3, 75 * GIB);
	assert_int_equal(apply(&plan), 0);
	rack_capacity_set(&plan, 3, 1);
	assert_int_equal(apply(&plan), 1);
	for (int c = 0; c < 3; c++)
		assert_true(plan.capacity[c] >= plan.needed);
	assert_int_equal(apply(&plan), 0);
	rack_capacity_set(&plan, 3, 200 * GIB);
	assert_int_equal(apply(&plan), 1);
	assert_int_equal(plan.exposure[DOMAIN_RACK], 1);
}

/* With one disk full, no layout of racks makes the plans cycle. */
static void test_relief_causes_no_cycle(void **state)
{
	for (uint32_t seed = 0; seed < 2000; seed++) {
		struct class_plan plan = { .v = large, .n = 4 + seed % 6, .classes = 3 };
		uint32_t plans = 0;

		rng_seed(&rng, seed);
		plan.needed = (1 + rng_below(&rng, 400)) * GIB;
		for (uint32_t i = 0; i < plan.n; i++) {
			large[i] = node_at(0, rng_below(&rng, 5), i, rng_below(&rng, 3));
			large[i].capacity = i ? (1 + rng_below(&rng, 4)) * 100 * GIB : 1;
		}
		while (apply(&plan))
			assert_true(++plans < 8);
	}
}

/* Free space varies by 2 %. A decision on the edge may tip once, but not back and forth. */
static void test_free_space_causes_no_cycle(void **state)
{
	for (uint32_t seed = 0; seed < 300; seed++) {
		struct class_plan plan = { .v = large, .n = 4 + seed % 9, .classes = 3 };
		uint32_t plans = 0;

		rng_seed(&rng, seed);
		for (uint32_t i = 0; i < plan.n; i++) {
			large[i] = node_at(0, seed % 2 * rng_below(&rng, 6), i, rng_below(&rng, 3));
			large[i].tag = seed % 5 ? 1 + rng_below(&rng, 40) : 1;
		}
		for (int round = 0; round < 40; round++) {
			for (uint32_t i = 0; i < plan.n; i++)
				large[i].capacity =
					large[i].tag * (GIB + rng_below(&rng, GIB / 50));
			plans += apply(&plan) != 0;
		}
		assert_in_range(plans, 0, seed % 5 ? 4 : 1);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_histories_converge),
		cmocka_unit_test(test_site_lost_and_back),
		cmocka_unit_test(test_old_release_stays),
		cmocka_unit_test(test_capacities_even_out),
		cmocka_unit_test(test_full_rack_gets_a_spare),
		cmocka_unit_test(test_relief_causes_no_cycle),
		cmocka_unit_test(test_free_space_causes_no_cycle),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
