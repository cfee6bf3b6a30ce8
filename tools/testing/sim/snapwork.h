/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A client that reads snapshots as xosctl backup does, but slowly, while the transactions of
 * txnwork.h go on. In each the accounts must have a sum of 0, and the pair one value.
 */
#ifndef _XOS_SIM_SNAPWORK_H
#define _XOS_SIM_SNAPWORK_H

#include "sim.h"

/**
 * snapwork_start() - let it work, in some of the runs; sim_exit() frees it
 * @s: run
 */
void snapwork_start(struct sim *s);

/**
 * snapwork_machine_died() - what was under way at a machine is lost
 * @s: run
 * @machine: machine
 */
void snapwork_machine_died(struct sim *s, uint32_t machine);

#endif
