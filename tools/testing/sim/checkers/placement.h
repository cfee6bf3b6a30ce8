/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The sites and racks of a simulated grid, and the check that its placement converges. */
#ifndef _XOS_SIM_PLACEMENT_H
#define _XOS_SIM_PLACEMENT_H

#include "machine.h"

/* Set the site and the rack of a node that boots. */
void topology_label(const struct machine *m, struct node_config *cfg);

/* Apply the plan's settings to a node that runs. */
void topology_configure(struct machine *m);

/* After the faults: wait for the best placement in a small grid, and then stop all changes of class. */
void check_placement(struct sim *s);

#endif
