/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Probes the services of xosd, and sends clients away while it cannot serve or is drained. */
#ifndef _XOS_NODE_HEALTH_H
#define _XOS_NODE_HEALTH_H

#include <common/net/dismissal.h>
#include <grid/desired/desired.h>
#include <grid/roster/roster.h>

#include "counters.h"

/* The clients that are still connected while they are being sent away. */
struct clients_left {
	uint32_t redis;
	uint32_t http;
};

/* The services of xosd. @dismiss(@ctx) is called on each tick, also with DISMISS_NONE. */
struct probe_targets {
	struct env_uv *env;
	struct node *node;
	const struct node_config *config;
	const struct roster *roster;
	struct select *select;
	struct directory *directory;
	struct health_counters *count;
	struct clients_left (*dismiss)(void *ctx, enum dismissal how);
	void *ctx;
};

struct node_health;

/* @all is copied. Return: NULL without memory. */
struct node_health *node_health_create(const struct probe_targets *all, struct desired *desired);

/* Before the servers and the node are destroyed. NULL is ignored. */
void node_health_destroy(struct node_health *h);

#endif
