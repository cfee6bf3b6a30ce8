// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The planner improves the present assignment, builds one with the best spread, and takes the second
 * only if it is better. Each plan that moves a node lowers layout_cost(), or keeps it and lowers the
 * sum of the squared class sizes, so a series of plans cannot cycle. The size of a class is the
 * sum of the weights of its nodes.
 */
#include <overlay/ring/placement/layout.h>

#include <common/base/minmax.h>
#include <overlay/ring/epochs.h>

/* Classes whose sizes differ by no more than one part in this many are equal. */
#define EQUAL_DIV    16
/*
 * Two classes must differ by this many sixteenths of the weight that moves. No common ratio of disk
 * sizes is near that, so a small change of free space does not tip the decision.
 */
#define MARGIN_16THS 23
/* An exchange of two machines must add this part to the smallest class. */
#define EXCHANGE_DIV 7

static bool has_fixed(const struct layout *l, struct domain d)
{
	for (uint32_t i = d.first; i < d.end; i++) {
		if (l->plan->v[i].fixed)
			return true;
	}
	return false;
}

/* Keep each machine in the class of most of its nodes, or else in the smallest of its classes. */
static void keep_present(struct layout *l)
{
	uint32_t size[RING_CLASSES_MAX + 1], count[RING_CLASSES_MAX + 1];
	const struct planned_node *v = l->plan->v;

	layout_present(l, l->all, size);
	for_each_domain(d, l, l->all, DOMAIN_MACHINE) {
		uint8_t best = 0;

		layout_present(l, d, count);
		for (uint32_t i = d.first; i < d.end; i++)
			count[v[i].class] += v[i].fixed ? d.end - d.first : 0;
		for (uint8_t c = 1; c < l->plan->classes; c++) {
			if (count[c] > count[best] ||
			    (count[c] == count[best] && size[c] < size[best]))
				best = c;
		}
		for (uint32_t i = d.first; i < d.end && count[best]; i++)
			layout_set(l, i, v[i].fixed ? v[i].class : best);
	}
}

/* Nearly equal sizes are a tie, or simultaneous joins in a large grid would all choose one class. */
static void place_new(struct layout *l, struct domain machine)
{
	const struct class_plan *p = l->plan;
	uint64_t best_cost = UINT64_MAX;
	uint64_t best_size = 0;
	uint8_t best = 0;

	for (uint8_t i = 0; i < p->classes; i++) {
		uint8_t c = (p->salt + i) % p->classes;
		uint64_t size = p->weight[c];
		uint64_t cost;

		layout_assign(l, machine, c);
		cost = layout_cost(l);
		if (cost < best_cost ||
		    (cost == best_cost && size + size / EQUAL_DIV / 2 < best_size)) {
			best = c;
			best_cost = cost;
			best_size = size;
		}
	}
	layout_assign(l, machine, best);
}

struct sizes {
	uint64_t least;
	uint64_t most;
	uint64_t squares;
};

static struct sizes sizes_of(const struct class_plan *p)
{
	struct sizes s = { .least = UINT64_MAX };

	for (int c = 0; c < p->classes; c++) {
		s.least = min_u64(s.least, p->weight[c]);
		s.most = max_u64(s.most, p->weight[c]);
		s.squares += p->weight[c] * p->weight[c];
	}
	return s;
}

/* The machines that may fill a class, from the best. With the first two, both classes hold the keys. */
enum donor { DONOR_LARGEST_CLASS, DONOR_FITS, DONOR_ANY, DONORS };

/* Bring a class to the least acceptable number of nodes. */
static void replenish(struct layout *l, uint8_t class)
{
	const struct class_plan *p = l->plan;

	for (int donor = 0; donor < DONORS; donor++) {
		for_each_domain(d, l, l->all, DOMAIN_MACHINE) {
			uint8_t from = p->v[d.first].target;

			if (p->size[class] >= l->size_min)
				return;
			if (p->size[from] < l->size_min + d.end - d.first || has_fixed(l, d) ||
			    (donor == DONOR_LARGEST_CLASS && p->weight[from] != sizes_of(p).most))
				continue;
			layout_assign(l, d, class);
			if (donor != DONOR_ANY &&
			    min_u64(p->capacity[from], p->capacity[class]) < p->needed)
				layout_assign(l, d, from);
		}
	}
}

/* A disk that is tiny beside those of class @to gains it nothing. */
static bool is_worth_moving(const struct class_plan *p, uint64_t weight, uint8_t from, uint8_t to)
{
	uint64_t margin = max_u64(weight * MARGIN_16THS / 16, p->weight[from] / EQUAL_DIV);

	return p->weight[to] + margin < p->weight[from] &&
	       weight * EQUAL_DIV * p->size[to] >= p->weight[to];
}

/* Move @d to the smallest class that keeps the spread, if the gain is worth that many nodes. */
static bool shift_domain(struct layout *l, struct domain d, uint64_t *cost)
{
	const struct class_plan *p = l->plan;
	uint8_t from = p->v[d.first].target, best = from;
	uint64_t weight = layout_weight(l, d);

	for (uint32_t i = d.first; i < d.end; i++) {
		if (p->v[i].target != from)
			return false;
	}
	for (uint8_t c = 0; c < p->classes; c++) {
		if (!is_worth_moving(p, weight, from, c) || p->weight[c] >= p->weight[best])
			continue;
		layout_assign(l, d, c);
		/* The coordinator would refuse a move that leaves its class no reserve. */
		if (layout_cost(l) <= *cost && p->capacity[from] >= p->needed)
			best = c;
		layout_assign(l, d, from);
	}
	if (best == from)
		return false;
	layout_assign(l, d, best);
	*cost = layout_cost(l);
	return true;
}

/* One pass over the domains that move anyway, or over those of the largest class, or over all. */
enum pass { PASS_MOVING, PASS_LARGEST, PASS_ALL, PASSES };

static bool even_pass(struct layout *l, enum domain_level level, enum pass pass)
{
	const struct class_plan *p = l->plan;
	uint64_t cost = layout_cost(l);
	bool changed = false;

	for_each_domain(d, l, l->all, level) {
		const struct planned_node *node = &p->v[d.first];

		if (pass == PASS_ALL || node->target != node->class ||
		    (pass == PASS_LARGEST && p->weight[node->target] == sizes_of(p).most))
			changed |= shift_domain(l, d, &cost);
	}
	return changed;
}

/* Exchange the machine @large with a smaller one of class @to, if that keeps the spread. */
static bool exchange_machine(struct layout *l, struct domain large, uint8_t to, uint64_t cost)
{
	const struct class_plan *p = l->plan;
	uint64_t weight = layout_weight(l, large), gain_min = p->weight[to] / EXCHANGE_DIV + 1;
	uint8_t from = p->v[large.first].target;

	if (weight <= gain_min || !is_worth_moving(p, gain_min, from, to))
		return false;
	for_each_domain(small, l, l->all, DOMAIN_MACHINE) {
		uint64_t gain = weight - min_u64(weight, layout_weight(l, small));

		if (p->v[small.first].target != to || gain < gain_min ||
		    !is_worth_moving(p, gain, from, to))
			continue;
		layout_assign(l, large, to);
		layout_assign(l, small, from);
		if (layout_cost(l) <= cost)
			return true;
		layout_assign(l, small, to);
		layout_assign(l, large, from);
	}
	return false;
}

/* No single move evens out a class of two small disks and one of two large disks. */
static bool exchange(struct layout *l)
{
	uint64_t cost = layout_cost(l), least = sizes_of(l->plan).least;

	for (uint8_t c = 0; c < l->plan->classes; c++) {
		if (l->plan->weight[c] != least)
			continue;
		for_each_domain(d, l, l->all, DOMAIN_MACHINE) {
			if (exchange_machine(l, d, c, cost))
				return true;
		}
	}
	return false;
}

static void shift_all(struct layout *l)
{
	/* After each change, start again with the cheapest kind of move. */
	for (int step = 0; step < DOMAIN_LEVELS * PASSES;)
		step = even_pass(l, DOMAIN_MACHINE - step / PASSES, step % PASSES) ? 0 : step + 1;
}

static void improve(struct layout *l, bool even)
{
	for (uint8_t c = 0; c < l->plan->classes; c++)
		replenish(l, c);
	for (; even; even = exchange(l))
		shift_all(l);
}

static void try_spread(struct layout *l)
{
	struct class_plan *p = l->plan;
	struct sizes old = sizes_of(p), new;
	uint64_t cost = layout_cost(l);
	bool more_even;

	for (uint32_t i = 0; i < p->n; i++)
		p->v[i].saved = p->v[i].target;
	layout_spread(l);
	improve(l, !p->keep_sizes);
	new = sizes_of(p);
	more_even = !p->keep_sizes && new.squares <
					      old.squares &&new.most - new.least + old.most / 4 <
					      old.most - old.least;
	if (layout_cost(l) < cost + more_even)
		return;
	for (uint32_t i = 0; i < p->n; i++)
		layout_set(l, i, p->v[i].saved);
}

/*
 * Number the planned classes so that most nodes stay. This also removes exchanges between the last
 * nodes of their classes, none of which could move first.
 */
static void renumber(struct layout *l)
{
	uint32_t stay[RING_CLASSES_MAX][RING_CLASSES_MAX + 1] = { 0 }, best[CLASS_SETS] = { 0 };
	uint8_t last[CLASS_SETS] = { 0 }, number[RING_CLASSES_MAX] = { 0 };
	const struct class_plan *p = l->plan;
	uint32_t all = (1U << p->classes) - 1;

	for (uint32_t i = 0; i < p->n; i++)
		stay[p->v[i].target][p->v[i].class]++;
	/* best[set]: the most that stay if the first planned classes get the numbers in set. */
	for (uint32_t set = 1; set <= all; set++) {
		for (uint8_t c = 0; c < p->classes; c++) {
			uint32_t sum = best[set & ~(1U << c)] + stay[ring_bits(set) - 1][c];

			if (set >> c & 1 && sum >= best[set]) {
				best[set] = sum;
				last[set] = c;
			}
		}
	}
	for (uint32_t set = all; set; set &= ~(1U << last[set]))
		number[ring_bits(set) - 1] = last[set];
	for (uint32_t i = 0; i < p->n; i++)
		layout_set(l, i, number[p->v[i].target]);
}

void class_plan_make(struct class_plan *plan)
{
	struct layout l;
	bool restricted;

	xassert(plan->classes && plan->classes <= RING_CLASSES_MAX);
	layout_init(&l, plan);
	keep_present(&l);
	for_each_domain(d, &l, l.all, DOMAIN_MACHINE) {
		if (plan->v[d.first].target == PLAN_NO_CLASS)
			place_new(&l, d);
	}
	/* While some nodes must stay, only a lack of nodes justifies a move. */
	restricted = has_fixed(&l, l.all);
	improve(&l, !restricted && !plan->keep_sizes);
	if (!restricted && layout_domains(&l, l.all, DOMAIN_MACHINE) >= plan->classes) {
		try_spread(&l);
		renumber(&l);
	}
	for (int level = 0; level < DOMAIN_MACHINE; level++)
		plan->exposure[level] = layout_exposure(&l, level);
}
