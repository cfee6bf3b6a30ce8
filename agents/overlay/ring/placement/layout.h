/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The planner's working state: an assignment of nodes to classes, and its cost. */
#ifndef _XOS_RING_PLACEMENT_LAYOUT_H
#define _XOS_RING_PLACEMENT_LAYOUT_H

#include <overlay/ring/placement/plan.h>

/* The number of sets of classes. */
#define CLASS_SETS (1U << RING_CLASSES_MAX)

/* The nodes from @first to before @end. */
struct domain {
	uint32_t first;
	uint32_t end;
};

/**
 * struct layout_level - the sites, or the racks
 * @with_set: how many of them have each set of classes
 * @cached: the one that was changed last
 * @count: its nodes in each class
 */
struct layout_level {
	uint32_t with_set[CLASS_SETS];
	struct domain cached;
	uint32_t count[RING_CLASSES_MAX + 1];
};

/**
 * struct layout - the assignment in planned_node.target
 * @plan: the nodes and the sizes of the classes
 * @all: all nodes
 * @size_min: the least acceptable size of a class
 * @level: sites and racks
 */
struct layout {
	struct class_plan *plan;
	struct domain all;
	uint32_t size_min;
	struct layout_level level[DOMAIN_MACHINE];
};

#define for_each_domain(d, l, parent, level)                                                      \
	for (struct domain d = layout_domain(l, (parent).first, level); (d).first < (parent).end; \
	     (d) = layout_domain(l, (d).end, level))

/* layout.c */
void layout_init(struct layout *l, struct class_plan *plan);
struct domain layout_domain(const struct layout *l, uint32_t first, enum domain_level level);
uint32_t layout_domains(const struct layout *l, struct domain parent, enum domain_level level);
uint64_t layout_weight(const struct layout *l, struct domain d);
void layout_present(const struct layout *l, struct domain d, uint32_t count[RING_CLASSES_MAX + 1]);
void layout_set(struct layout *l, uint32_t i, uint8_t class);
void layout_assign(struct layout *l, struct domain d, uint8_t class);
uint8_t layout_exposure(const struct layout *l, enum domain_level level);
uint64_t layout_cost(const struct layout *l);

/* spread.c */
void layout_spread(struct layout *l);

#endif
