/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_SIM_STEADY_H
#define _XOS_SIM_STEADY_H

struct sim;

/* Run the active phase of a plan without faults, and check what &plan.steady promises. */
void check_steady(struct sim *s);

#endif
