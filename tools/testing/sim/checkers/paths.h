/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Code paths that a run of many seeds must take. Passing seeds say nothing about a path that none took. */
#ifndef _XOS_SIM_PATHS_H
#define _XOS_SIM_PATHS_H

#include <stdint.h>

#define PATHS_MAX   64
/* A run of this many random seeds must take every path. */
#define PATHS_SEEDS 500

struct sim;
struct machine;

/* Record that this seed has taken path @name, if that is a required one. */
void paths_take(struct sim *s, const char *name);

/* Record the paths that the counters of a running node show. */
void paths_collect(const struct machine *m);

/* @seeds: how many have taken each path. Return: the name of one that none took, or NULL. */
const char *paths_missing(const uint64_t *seeds);

void paths_print(const uint64_t *seeds);

#endif
