/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What do the queries of a grid ask for? A node counts the attributes that are tested
 * by those that come by, also such as no axis stands for. Queries that reach many nodes
 * count more often, which is right: these are the ones to be made cheaper.
 */
#ifndef _XOS_SELECT_DEMAND_H
#define _XOS_SELECT_DEMAND_H

#include <select/lang/query.h>
#include <select/space/space.h>

/* Attributes that are counted: each that is in more than one test of so many stays. */
#define DEMAND_MAX    16
/* A query that leaves less of an axis than 2 to the minus this counts as one that leaves so much. */
#define DEMAND_LEVELS 8

/**
 * struct demand_of - an attribute that queries test
 * @name: its name
 * @kind: how its values become codes
 * @restless: this machine's value has changed lately: it is not to be an axis, or the machine
 *	would move all the time
 * @code: of this machine's value, 0 when it has none
 * @n: tests that leave 2 to the minus 1, 2, .. of the machines over: so many levels of an axis
 *	are of use to them
 */
struct demand_of {
	char name[SPACE_NAME_MAX];
	uint8_t kind;
	bool restless;
	uint16_t code;
	uint16_t n[DEMAND_LEVELS];
};

/**
 * struct demand - what was asked for lately
 * @set: attributes of this machine, NULL when they do not matter
 * @aged_ns: when it was made older last
 * @n: entries
 * @v: attributes, in no order
 */
struct demand {
	const struct attr_set *set;
	uint64_t aged_ns;
	uint32_t n;
	struct demand_of v[DEMAND_MAX];
};

/**
 * demand_boxes() - a query came by: which axes does it make use of?
 * @d: demand
 * @s: space
 * @boxes: of the query, places
 */
void demand_boxes(struct demand *d, const struct space *s, const struct boxes *boxes);

/**
 * demand_query() - the same: which attributes would it make use of, if they were axes?
 * @d: demand; @d->set is not NULL
 * @s: space
 * @q: query
 */
void demand_query(struct demand *d, const struct space *s, const struct query *q);

/**
 * demand_read() - the attributes of the machine were read again
 * @d: demand; @d->set is not NULL
 * @now_ns: time; once an hour all counts are halved
 */
void demand_read(struct demand *d, uint64_t now_ns);

/**
 * demand_sum() - tests of an attribute
 * @of: attribute
 *
 * Return: how many.
 */
uint32_t demand_sum(const struct demand_of *of);

#endif
