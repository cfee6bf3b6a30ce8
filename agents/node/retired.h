/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef _XOS_NODE_RETIRED_H
#define _XOS_NODE_RETIRED_H

#include <stdbool.h>

struct node;

/*
 * Before the node begins to join: if its store has no range, run as a client until the next start.
 * Return: whether that keeps it out of the ring.
 */
bool node_skip_join(struct node *node);

#endif
