/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The planner: a deterministic function from the nodes' labels, capacities and present classes to
 * the classes that they should have. See Documentation/design/placement.rst.
 */
#ifndef _XOS_RING_PLACEMENT_PLAN_H
#define _XOS_RING_PLACEMENT_PLAN_H

#include <common/base/id.h>
#include <overlay/ring/key.h>

#define PLAN_NO_CLASS RING_CLASSES_MAX
/* No class is planned smaller than the mean divided by this, even if that costs a site or rack. */
#define PLAN_SKEW_MAX 8

/* The kinds of failure domain, from the widest. */
enum domain_level { DOMAIN_SITE, DOMAIN_RACK, DOMAIN_MACHINE, DOMAIN_LEVELS };

/**
 * struct planned_node - one node
 * @machine: hash of its machine
 * @capacity: bytes that it can store; 0: unknown
 * @weight: private: @capacity relative to the largest
 * @site: hash of its site
 * @rack: hash of its site and rack
 * @tag: for the caller, because the planner reorders the nodes
 * @class: its present class; any value that is no class of the plan means none
 * @fixed: it must stay in its class
 * @target: result: the class that it should have
 * @saved: private
 */
struct planned_node {
	uint64_t machine;
	uint64_t capacity;
	uint32_t weight;
	uint32_t site;
	uint32_t rack;
	uint32_t tag;
	uint8_t class;
	bool fixed;
	uint8_t target;
	uint8_t saved;
};

/**
 * struct class_plan - input and result
 * @v: the nodes; afterwards those of each site, rack and machine are adjacent
 * @n: their number
 * @classes: replica classes to plan for
 * @salt: breaks ties between classes for a node that has none
 * @keep_sizes: move no node only to even out the sizes
 * @needed: the capacity that a class needs for the present keys, or 0
 * @capacity: result: the sum of each class
 * @weight: private: the sum of each class
 * @size: result: the nodes of each class
 * @exposure: result: the most classes that one site has, and one rack
 */
struct class_plan {
	struct planned_node *v;
	uint32_t n;
	uint8_t classes;
	uint8_t salt;
	bool keep_sizes;
	uint64_t needed;
	uint64_t capacity[RING_CLASSES_MAX + 1];
	uint64_t weight[RING_CLASSES_MAX + 1];
	uint32_t size[RING_CLASSES_MAX + 1];
	uint8_t exposure[DOMAIN_MACHINE];
};

/* A machine without a rack counts as a rack of its own, and a rack without a site as a site. */
struct planned_node planned_node_of(const struct xos_id *id, const char *site, const char *rack,
				    const char *machine);

static inline uint64_t planned_domain(const struct planned_node *node, enum domain_level level)
{
	return level == DOMAIN_SITE ? node->site :
	       level == DOMAIN_RACK ? node->rack :
				      node->machine;
}

/* Compute the results. */
void class_plan_make(struct class_plan *plan);

#endif
