/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The servers of xosd for clients on the network, and their listeners. */
#ifndef _XOS_XOSD_CLIENTS_H
#define _XOS_XOSD_CLIENTS_H

#include <grid/health/node_health.h>
#include <frontends/control/requests.h>
#include <frontends/discovery/zone.h>
#include <frontends/http/status.h>
#include <frontends/redis/migrate/orphans.h>

#include "config.h"

/* A server is created when its first listener opens. @names are those of the machine itself. */
struct clients {
	struct agent *agent;
	struct xosd_config *config;
	struct requests *requests;
	struct node *node;
	struct redis_server *redis;
	struct env_timer redis_start;
	struct orphans *orphans;
	bool redis_clients;
	struct desired_update cache_update;
	struct pages *pages;
	struct status_site site;
	struct api *api;
	struct grid_zone zone;
	struct dns_server *dns;
	char names[SECURE_NAMES_MAX];
};

/* Register the listeners, after the control socket has been set up. */
void clients_init(struct clients *x, struct agent *agent, struct xosd_config *config,
		  struct requests *requests);

/* After each change of the settings. */
void clients_configure(struct clients *x);

/* For &probe_targets.dismiss. */
struct clients_left clients_dismiss(void *clients, enum dismissal how);

/* Harmless for a zeroed @x. */
void clients_stop(struct clients *x);

#endif
