// SPDX-License-Identifier: GPL-2.0-or-later
#include "retired.h"

#include <overlay/ring/ring_priv.h>

#include "node.h"

bool node_skip_join(struct node *node)
{
	struct ring *ring = node_ring(node);
	bool founds = ring->cfg.create && !ring->hard.grid;

	if (ring->hard.has_arc || ring->hard.has_taken || founds || ring->cfg.client)
		return false;
	ring->cfg.client = true;
	return true;
}
