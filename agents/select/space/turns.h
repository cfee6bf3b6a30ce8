/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Whose bit comes next in a key? A grid of a million machines is cut in two some fifteen
 * times before few are left, whatever the number of its axes. A cut is spent best on
 * the axis whose tests then meet the fewest machines in vain.
 */
#ifndef _XOS_SELECT_TURNS_H
#define _XOS_SELECT_TURNS_H

#include <select/space/demand.h>

/**
 * struct turns_axis - what is known of an axis
 * @share: how probably two machines share a cell of 0, 1, .. levels: falls from 1
 * @want: tests to which 1, 2, .. levels are of use, see struct demand_of
 */
struct turns_axis {
	float share[DEMAND_LEVELS + 1];
	float want[DEMAND_LEVELS];
};

/**
 * turns_take() - let the axes take turns
 * @v: axes
 * @s: their space: @s->axes is set; @s->bits and @s->turn are the result
 */
void turns_take(const struct turns_axis *v, struct space *s);

/**
 * turns_met() - machines that the tests meet
 * @v: axes
 * @s: their space
 * @nodes: of the grid
 *
 * Return: the part of the grid that each test meets, summed up.
 */
float turns_met(const struct turns_axis *v, const struct space *s, uint64_t nodes);

#endif
