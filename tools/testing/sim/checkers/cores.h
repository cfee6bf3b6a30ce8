/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The invariants of the cores, from their tests/invariants.h. A violation is a failed assertion. */
#ifndef _XOS_SIM_CHECKERS_CORES_H
#define _XOS_SIM_CHECKERS_CORES_H

#include <stdbool.h>
#include <stdint.h>

struct machine;

/* Is this event in the sample? It depends on the run's hash, so a check draws no random number. */
bool check_cores_due(uint64_t hash);
void check_cores(const struct machine *m);

#endif
