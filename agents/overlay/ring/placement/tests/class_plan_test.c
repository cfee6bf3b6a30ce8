// SPDX-License-Identifier: GPL-2.0-or-later
/* The planner over random topologies and histories, against an exhaustive search. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <common/base/minmax.h>
#include <common/base/rng.h>
#include <overlay/ring/placement/plan.h>

#define HOSTS	  10
#define NODES	  14
#define HISTORIES 1500
#define EVENTS	  20

/* Label 0 is none. Rack numbers repeat in each site. */
struct world {
	struct rng rng;
	uint8_t classes;
	uint32_t sites, racks;
	uint32_t site[HOSTS], rack[HOSTS];
	uint32_t n;
	uint32_t host[NODES];
	uint8_t class[NODES];
};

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

static void plan_world(struct world *w, bool joining, uint8_t target[NODES])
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

static uint32_t hosts_of(const struct world *w, int class)
{
	uint32_t set = 0;

	for (uint32_t i = 0; i < w->n; i++)
		set |= (uint32_t)(class < 0 || w->class[i] == class) << w->host[i];
	return set;
}

static bool together(const struct world *w, uint32_t a, uint32_t b, bool site)
{
	if (a == b || w->site[a] != w->site[b])
		return a == b;
	return (site && w->site[a]) || (w->rack[a] && w->rack[a] == w->rack[b]);
}

/* Of a key on these hosts. Higher is better: many sites, few replicas in one, then the same for racks. */
static uint32_t quality(const struct world *w, uint32_t hosts)
{
	uint32_t q = 0;

	for (int site = 1; site >= 0; site--) {
		uint32_t domains = 0, most = 0;

		for (uint32_t rest = hosts; rest; domains++) {
			uint32_t same = 0;

			for (uint32_t b = rest; b; b &= b - 1)
				same |= together(w, __builtin_ctz(rest), __builtin_ctz(b), site) ?
						b & -b :
						0;
			most = max_u64(most, __builtin_popcount(same));
			rest &= ~same;
		}
		q = q * 100 + domains * 10 + 9 - most;
	}
	return q;
}

/* A key may be on any host of each class. */
static uint32_t worst_key(const struct world *w, uint8_t class, uint32_t chosen)
{
	uint32_t worst = UINT32_MAX;

	if (class == w->classes)
		return quality(w, chosen);
	assert_true(hosts_of(w, class) && !(hosts_of(w, class) & chosen));
	for (uint32_t h = hosts_of(w, class); h; h &= h - 1)
		worst = min_u64(worst, worst_key(w, class + 1, chosen | (h & -h)));
	return worst;
}

static uint32_t best_key(const struct world *w)
{
	uint32_t all = hosts_of(w, -1), best = 0;

	for (uint32_t set = all; set; set = (set - 1) & all) {
		if (__builtin_popcount(set) == w->classes)
			best = max_u64(best, quality(w, set));
	}
	return best;
}

/* As in a grid, a host moves only if another one stays in its class. */
static bool move_one(struct world *w, const uint8_t *target)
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

static void converge(struct world *w)
{
	uint8_t target[NODES];

	for (int plans = 0; plans < 4; plans++) {
		plan_world(w, false, target);
		if (!memcmp(target, w->class, w->n))
			return;
		while (move_one(w, target))
			;
		assert_memory_equal(target, w->class, w->n);
	}
	fail_msg("the plans do not end");
}

/* Sizes differ by more than one only where the spread requires it. */
static void check_sizes(struct world *w, uint32_t best)
{
	uint32_t size[RING_CLASSES_MAX] = { 0 }, on_host[HOSTS] = { 0 };

	for (uint32_t i = 0; i < w->n; i++) {
		size[w->class[i]]++;
		on_host[w->host[i]]++;
	}
	for (uint32_t i = 0; i < w->n; i++) {
		uint8_t own = w->class[i];

		for (uint8_t c = 0; c < w->classes && on_host[w->host[i]] == 1; c++) {
			w->class[i] = c;
			assert_true(size[own] <= size[c] + 1 || worst_key(w, 0, 0) < best);
		}
		w->class[i] = own;
	}
}

static void label(struct world *w, uint32_t host)
{
	bool forgotten = !rng_below(&w->rng, 12);

	w->site[host] = w->sites && !forgotten ? 1 + rng_below(&w->rng, w->sites) : 0;
	w->rack[host] = w->racks && !forgotten ? 1 + rng_below(&w->rng, w->racks) : 0;
}

static void event(struct world *w)
{
	uint32_t kind = rng_below(&w->rng, 10), i;
	uint8_t target[NODES];

	if (kind < 6 && w->n < NODES) {
		i = w->n++;
		w->host[i] = rng_below(&w->rng, HOSTS);
		w->class[i] = PLAN_NO_CLASS;
		plan_world(w, true, target);
		/* Simultaneous joins can end in any class. */
		w->class[i] = kind < 2 ? rng_below(&w->rng, w->classes) : target[i];
	} else if (kind < 8 && w->n) {
		i = rng_below(&w->rng, w->n--);
		w->host[i] = w->host[w->n];
		w->class[i] = w->class[w->n];
	} else if (kind == 8) {
		label(w, rng_below(&w->rng, HOSTS));
	} else {
		/* The coordinator fails during a plan. */
		plan_world(w, false, target);
		move_one(w, target);
	}
}

static void test_histories_converge(void **state)
{
	uint32_t checked = 0;

	for (uint32_t seed = 0; seed < HISTORIES; seed++) {
		struct world w = { .classes = 1 + seed % 7, .sites = seed % 6, .racks = seed % 5 };

		rng_seed(&w.rng, seed);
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
			check_sizes(&w, best_key(&w));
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_histories_converge),
		cmocka_unit_test(test_site_lost_and_back),
		cmocka_unit_test(test_old_release_stays),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
