// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Builds an assignment with the best possible spread, from the top down. If a domain has at least as
 * many parts as classes, each part goes into one class. Otherwise its classes are divided among its
 * parts. Where there is a choice, nodes keep their class.
 */
#include <overlay/ring/placement/layout.h>

#include <common/base/minmax.h>
#include <overlay/ring/epochs.h>

/* A part of a domain, the number of classes that it is due, and the set of those that it has got. */
struct share {
	struct domain nodes;
	uint32_t quota;
	uint32_t set;
};

/* A domain and a class for it. */
struct match {
	struct domain nodes;
	uint8_t class;
	int64_t gain;
};

/* The classes that some part of @d must take if @d has @classes; a machine takes only one. */
static uint32_t least_exposure(const struct layout *l, struct domain d, enum domain_level level,
			       uint32_t classes)
{
	uint32_t limit = 1;

	for (; limit < classes; limit++) {
		uint64_t capacity = 0;

		for_each_domain(part, l, d, level)
			capacity += min_u64(limit, layout_domains(l, part, DOMAIN_MACHINE));
		if (capacity >= classes)
			break;
	}
	return limit;
}

/* The share that gets one more class: the one with racks to spare, then with most weight per class. */
static struct share *next_share(const struct layout *l, struct share *shares, uint32_t n,
				enum domain_level level, uint32_t limit)
{
	struct share *best = NULL;
	uint64_t best_merit = 0;

	for (struct share *s = shares; s < shares + n; s++) {
		uint64_t merit;

		if (s->quota == min_u64(limit, layout_domains(l, s->nodes, DOMAIN_MACHINE)))
			continue;
		merit = RING_CLASSES_MAX - least_exposure(l, s->nodes, level + 1, s->quota + 1);
		merit = merit << 32 | layout_weight(l, s->nodes) / (s->quota + 1);
		if (!best || merit > best_merit) {
			best = s;
			best_merit = merit;
		}
	}
	xassert(best);
	return best;
}

/* Improve @best with @d and a class of @set. The gain is the nodes that stay less those that move. */
static bool match_improve(const struct layout *l, struct match *best, struct domain d, uint32_t set)
{
	uint32_t count[RING_CLASSES_MAX + 1];
	const uint64_t *size = l->plan->weight;
	bool improved = false;

	layout_present(l, d, count);
	for (uint8_t c = 0; c < l->plan->classes; c++) {
		int64_t gain = 2LL * count[c] + count[PLAN_NO_CLASS] - (d.end - d.first);

		if (set >> c & 1 &&
		    (gain > best->gain || (gain == best->gain && size[c] < size[best->class]))) {
			*best = (struct match){ d, c, gain };
			improved = true;
		}
	}
	return improved;
}

/* Put each part of @d into one class of @set, and leave none of these empty. */
static void pack(struct layout *l, struct domain d, enum domain_level level, uint32_t set)
{
	const struct planned_node *v = l->plan->v;

	for (uint32_t empty = set; empty;) {
		struct match best = { .gain = INT64_MIN };

		for_each_domain(part, l, d, level) {
			if (v[part.first].target == PLAN_NO_CLASS)
				match_improve(l, &best, part, empty);
		}
		layout_assign(l, best.nodes, best.class);
		empty &= ~(1U << best.class);
	}
	/* Parts that move anyway come last, when the sizes are known. */
	for (int last = 0; last < 2; last++) {
		for_each_domain(part, l, d, level) {
			struct match best = { .gain = INT64_MIN };

			if (v[part.first].target == PLAN_NO_CLASS &&
			    match_improve(l, &best, part, set) && (last || best.gain > 0))
				layout_assign(l, part, best.class);
		}
	}
}

/* Give each share as many classes of @set as it is due. */
static void deal(const struct layout *l, struct share *shares, uint32_t n, uint32_t set)
{
	while (set) {
		struct match best = { .gain = INT64_MIN };
		struct share *winner = shares;

		for (struct share *s = shares; s < shares + n; s++) {
			if (ring_bits(s->set) < s->quota && match_improve(l, &best, s->nodes, set))
				winner = s;
		}
		winner->set |= 1U << best.class;
		set &= ~(1U << best.class);
	}
}

/* @d has a machine for each class of @set. @level is that of its parts. */
static void spread(struct layout *l, struct domain d, enum domain_level level, uint32_t set)
{
	struct share shares[RING_CLASSES_MAX] = { 0 };
	uint32_t classes = ring_bits(set), n = 0, limit;

	if (layout_domains(l, d, level) >= classes) {
		pack(l, d, level, set);
		return;
	}
	xassert(level < DOMAIN_MACHINE);
	for_each_domain(part, l, d, level)
		shares[n++] = (struct share){ .nodes = part, .quota = 1 };
	limit = least_exposure(l, d, level, classes);
	for (uint32_t given = n; given < classes; given++)
		next_share(l, shares, n, level, limit)->quota++;
	deal(l, shares, n, set);
	for (uint32_t i = 0; i < n; i++)
		spread(l, shares[i].nodes, level + 1, shares[i].set);
}

/* Replace the assignment. There must be at least as many machines as classes. */
void layout_spread(struct layout *l)
{
	layout_assign(l, l->all, PLAN_NO_CLASS);
	spread(l, l->all, DOMAIN_SITE, (1U << l->plan->classes) - 1);
}
