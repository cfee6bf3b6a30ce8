/* SPDX-License-Identifier: GPL-2.0-or-later */
/* For agent_identify(): the part of the grid service that every agent has. */
#ifndef _XOS_GRID_SERVICE_H
#define _XOS_GRID_SERVICE_H

#include <common/daemon/agent.h>

/* For xosd, which updates its copy of the desired state from the store. */
extern const struct agent_service grid_source;
/* For the other agents, which follow xosd. */
extern const struct agent_service grid_follower;

struct desired_state;

/* The copy in an agent's data directory, for free(). Return: 0 or a negative errno. */
int desired_load(const char *data_dir, struct desired_state **out);

#endif
