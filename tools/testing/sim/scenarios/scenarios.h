/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Named scenarios. A scenario fixes what is simulated, and with which workload
 * and faults; the seed decides only what the scenario leaves open.
 */
#ifndef _XOS_SIM_SCENARIOS_H
#define _XOS_SIM_SCENARIOS_H

#include "run.h"

struct sel_world;
struct vworld;

/**
 * struct scenario - a directed simulation
 * @name: argument of --scenario
 * @run: simulates something other than a grid; NULL for a grid
 * @shape: for a grid, changes the plan of a small grid without faults
 * @container: instead of the above, a script for the container of virtual nodes
 * @select: instead of the above, a script for machine selection
 */
struct scenario {
	const char *name;
	void (*run)(uint64_t seed, const struct run_options *opt, struct run_result *out);
	void (*shape)(struct plan *p);
	void (*container)(struct vworld *w);
	void (*select)(struct sel_world *w);
};

/**
 * scenario_find() - look a scenario up
 * @name: its name
 *
 * Return: NULL if there is none.
 */
const struct scenario *scenario_find(const char *name);

/**
 * scenario_run() - simulate the scenario that the options name
 * @seed: seed
 * @opt: options
 * @out: the verdict
 */
void scenario_run(uint64_t seed, const struct run_options *opt, struct run_result *out);

#endif
