/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Scripted grids at the current feature level, in which no node changes its class. */
#ifndef _XOS_NODE_TAKEOVER_RIG_H
#define _XOS_NODE_TAKEOVER_RIG_H

#include "loss_rig.h"

#include <overlay/ring/placement/placement.h>
#include <overlay/ring/ring_priv.h>

static inline struct ring *ring_at(uint32_t i)
{
	return node_ring(node_at(i));
}

/* Node i belongs to machine i % r, and so to the class of node i % r. */
static inline void machines_share(struct node_config *cfg, uint32_t i)
{
	cfg->seeds[cfg->seeds_n++] = addr_of(1);
	cfg->seeds[cfg->seeds_n++] = addr_of(2);
	snprintf(cfg->machine, sizeof(cfg->machine), "m%u", i % cfg->replicas);
}

static inline void nodes_tune(uint64_t rebuild_ns)
{
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		if (!node_at(i))
			continue;
		level_input_set(ring_at(i), (struct level_input){ FEATURE_LEVEL_MAX, true });
		placement_configure(ring_at(i), rebuild_ns, false);
	}
}

static inline void start_current(uint8_t replicas)
{
	script.g->replicas = replicas;
	start(replicas);
	nodes_tune(0);
	for (uint32_t i = 0; i < replicas; i++)
		WAIT_UNTIL(ring_at(i)->history.kept);
}

static inline void stop(uint32_t i)
{
	crash(script.g, i, STORE_MEM_ALL);
}

#endif
