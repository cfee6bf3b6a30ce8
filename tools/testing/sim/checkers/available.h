/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A key with a connected majority of intact replicas can be read and written. */
#ifndef _XOS_SIM_CHECKERS_AVAILABLE_H
#define _XOS_SIM_CHECKERS_AVAILABLE_H

#include "sim.h"

struct machine;

/* After each call of a node: track which disk has each replica. */
void available_observe(struct machine *m);

/* Before a node stops. */
void available_crash(const struct machine *m);

/* The machine's replicas are lost with its disk, even if it later owns the same keys again. */
void available_disk_lost(const struct machine *m);

/*
 * At the end of the faults: stop a minority of the machines, whatever the grid is doing, and start
 * them again only after the check.
 */
void check_available(struct sim *s);

#endif
