/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Probes the services of xosd, and sends clients away while it cannot serve or is drained. */
#ifndef _XOS_NODE_HEALTH_H
#define _XOS_NODE_HEALTH_H

#include <grid/desired/desired.h>
#include <frontends/control/requests.h>

struct node_health;

/* Return: NULL without memory. */
struct node_health *node_health_create(struct requests *all, struct desired *desired);

/* Before the servers and the node are destroyed. NULL is ignored. */
void node_health_destroy(struct node_health *h);

#endif
