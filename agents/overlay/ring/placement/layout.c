// SPDX-License-Identifier: GPL-2.0-or-later
/* Groups the nodes by failure domain, and keeps the cost of an assignment while it changes. */
#include <overlay/ring/placement/layout.h>

#include <common/base/minmax.h>
#include <common/base/siphash.h>
#include <overlay/ring/epochs.h>
#include <overlay/ring/space/fit.h>

/* The weight of the largest disk. Squares of the sums must not overflow. */
#define WEIGHT_MAX 16384

static uint64_t label_hash(enum domain_level level, uint64_t parent, struct bytes label)
{
	const uint64_t key[2] = { level, parent };

	return siphash(key, label.data, label.len);
}

struct planned_node planned_node_of(const struct xos_id *id, const char *site, const char *rack,
				    const char *machine)
{
	struct planned_node node = { .class = PLAN_NO_CLASS };
	uint64_t of_site = label_hash(DOMAIN_SITE, 0, bytes_str(site));

	node.machine = label_hash(DOMAIN_MACHINE, 0,
				  *machine ? bytes_str(machine) : bytes_of(id->b, sizeof(id->b)));
	node.rack = (uint32_t)(*rack ? label_hash(DOMAIN_RACK, of_site, bytes_str(rack)) :
				       node.machine);
	node.site = *site ? (uint32_t)of_site : node.rack;
	return node;
}

/* Compare the labels, starting with that of level @major. */
static bool is_before(const struct planned_node *a, const struct planned_node *b, int major)
{
	for (int i = 0; i < DOMAIN_LEVELS; i++) {
		enum domain_level level = (major + i) % DOMAIN_LEVELS;

		if (planned_domain(a, level) != planned_domain(b, level))
			return planned_domain(a, level) < planned_domain(b, level);
	}
	return false;
}

static void sift_down(struct planned_node *v, uint32_t at, uint32_t n, int major)
{
	const struct planned_node node = v[at];

	for (uint32_t child = 2 * at + 1; child < n; at = child, child = 2 * at + 1) {
		child += child + 1 < n && is_before(&v[child], &v[child + 1], major);
		if (!is_before(&node, &v[child], major))
			break;
		v[at] = v[child];
	}
	v[at] = node;
}

/* Heapsort, because qsort() may allocate memory. */
static void sort_nodes(struct planned_node *v, uint32_t n, int major)
{
	for (uint32_t i = n / 2; i--;)
		sift_down(v, i, n, major);
	while (n > 1) {
		const struct planned_node last = v[--n];

		v[n] = v[0];
		v[0] = last;
		sift_down(v, 0, n, major);
	}
}

/* Disks that equal the largest get exactly its weight, so their free space breaks no tie. */
static void weigh_nodes(struct class_plan *plan)
{
	uint64_t largest = 0;

	memset(plan->weight, 0, sizeof(plan->weight));
	memset(plan->capacity, 0, sizeof(plan->capacity));
	for (uint32_t i = 0; i < plan->n; i++)
		largest = max_u64(largest, plan->v[i].capacity);
	for (struct planned_node *node = plan->v; node < plan->v + plan->n; node++) {
		node->weight = WEIGHT_MAX;
		if (!space_equal(node->capacity, largest))
			node->weight =
				1 + (uint32_t)space_scale(WEIGHT_MAX, node->capacity, largest);
		plan->weight[PLAN_NO_CLASS] += node->weight;
		plan->capacity[PLAN_NO_CLASS] += node->capacity;
	}
}

/* Start with no node assigned. */
void layout_init(struct layout *l, struct class_plan *plan)
{
	struct planned_node *v = plan->v;

	*l = (struct layout){ .plan = plan, .all.end = plan->n };
	l->size_min = (uint32_t)max_u64(1, plan->n / plan->classes / PLAN_SKEW_MAX);
	sort_nodes(v, plan->n, DOMAIN_MACHINE);
	for (uint32_t i = 0; i < plan->n; i++) {
		/* The nodes of a machine disagree while it is being relabelled. */
		if (i && v[i].machine == v[i - 1].machine) {
			v[i].site = v[i - 1].site;
			v[i].rack = v[i - 1].rack;
		}
		if (v[i].class >= plan->classes)
			v[i].class = PLAN_NO_CLASS;
		v[i].target = PLAN_NO_CLASS;
	}
	sort_nodes(v, plan->n, DOMAIN_SITE);
	memset(plan->size, 0, sizeof(plan->size));
	plan->size[PLAN_NO_CLASS] = plan->n;
	weigh_nodes(plan);
	for (int level = 0; level < DOMAIN_MACHINE; level++)
		l->level[level].with_set[0] = layout_domains(l, l->all, level);
}

static bool same_domain(const struct layout *l, uint32_t a, uint32_t b, enum domain_level level)
{
	const struct planned_node *v = l->plan->v;

	return v[a].site == v[b].site &&
	       planned_domain(&v[a], level) == planned_domain(&v[b], level);
}

/* The domain that starts with node @first. */
struct domain layout_domain(const struct layout *l, uint32_t first, enum domain_level level)
{
	struct domain d = { first, first };

	while (d.end < l->all.end && same_domain(l, first, d.end, level))
		d.end++;
	return d;
}

uint32_t layout_domains(const struct layout *l, struct domain parent, enum domain_level level)
{
	uint32_t n = 0;

	for_each_domain(d, l, parent, level)
		n++;
	return n;
}

uint64_t layout_weight(const struct layout *l, struct domain d)
{
	uint64_t sum = 0;

	for (uint32_t i = d.first; i < d.end; i++)
		sum += l->plan->v[i].weight;
	return sum;
}

/* Count the nodes of @d by their present class. */
void layout_present(const struct layout *l, struct domain d, uint32_t count[RING_CLASSES_MAX + 1])
{
	memset(count, 0, (RING_CLASSES_MAX + 1) * sizeof(*count));
	for (uint32_t i = d.first; i < d.end; i++)
		count[l->plan->v[i].class]++;
}

static void cache_domain(struct layout *l, uint32_t i, enum domain_level level)
{
	struct layout_level *s = &l->level[level];

	if (i >= s->cached.first && i < s->cached.end)
		return;
	while (i && same_domain(l, i - 1, i, level))
		i--;
	s->cached = layout_domain(l, i, level);
	memset(s->count, 0, sizeof(s->count));
	for (; i < s->cached.end; i++)
		s->count[l->plan->v[i].target]++;
}

static uint32_t cached_set(const struct layout_level *s)
{
	uint32_t set = 0;

	for (int c = 0; c < RING_CLASSES_MAX; c++)
		set |= (uint32_t)(s->count[c] != 0) << c;
	return set;
}

/* Takes amortized constant time if the nodes are visited in order. */
void layout_set(struct layout *l, uint32_t i, uint8_t class)
{
	struct planned_node *node = &l->plan->v[i];

	if (node->target == class)
		return;
	for (int level = 0; level < DOMAIN_MACHINE; level++) {
		struct layout_level *s = &l->level[level];

		cache_domain(l, i, level);
		s->with_set[cached_set(s)]--;
		s->count[node->target]--;
		s->count[class]++;
		s->with_set[cached_set(s)]++;
	}
	l->plan->size[node->target]--;
	l->plan->size[class]++;
	l->plan->weight[node->target] -= node->weight;
	l->plan->weight[class] += node->weight;
	l->plan->capacity[node->target] -= node->capacity;
	l->plan->capacity[class] += node->capacity;
	node->target = class;
}

void layout_assign(struct layout *l, struct domain d, uint8_t class)
{
	for (uint32_t i = d.first; i < d.end; i++)
		layout_set(l, i, class);
}

/* The most replicas that a key can have in one domain. */
uint8_t layout_exposure(const struct layout *l, enum domain_level level)
{
	uint64_t most = 0;

	for (uint32_t set = 1; set < 1U << l->plan->classes; set++) {
		if (l->level[level].with_set[set])
			most = max_u64(most, ring_bits(set));
	}
	return (uint8_t)most;
}

/* The fewest domains that can hold all replicas of a key: a minimum set cover. */
static uint8_t diversity(const struct layout *l, enum domain_level level)
{
	uint32_t sets = 1U << l->plan->classes, occupied = 0;
	uint8_t fewest[CLASS_SETS];

	memset(fewest, RING_CLASSES_MAX, sizeof(fewest));
	fewest[0] = 0;
	for (uint32_t set = 1; set < sets; set++) {
		if (!l->level[level].with_set[set])
			continue;
		for (uint32_t have = 0; have <= occupied; have++)
			fewest[have | set] =
				(uint8_t)min_u64(fewest[have | set], fewest[have] + 1U);
		occupied |= set;
	}
	return fewest[occupied];
}

/*
 * Lower is better: first the nodes that classes lack, then the classes that cannot hold the present
 * keys, then the spread over sites, then over racks.
 */
uint64_t layout_cost(const struct layout *l)
{
	uint64_t cost = 0;

	for (int c = 0; c < l->plan->classes; c++)
		cost += l->size_min - min_u64(l->size_min, l->plan->size[c]);
	cost <<= 4;
	/* Without the reserve that a move needs, so a spare does not move back at once. */
	for (int c = 0; c < l->plan->classes; c++)
		cost += l->plan->capacity[c] < l->plan->needed / SPACE_MARKS * SPACE_PLANNED;
	for (int level = 0; level < DOMAIN_MACHINE; level++) {
		cost = cost << 4 | (uint64_t)(RING_CLASSES_MAX - diversity(l, level));
		cost = cost << 4 | layout_exposure(l, level);
	}
	return cost;
}
