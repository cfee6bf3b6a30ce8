/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The servers of xosd for clients on the network, and their listeners. */
#ifndef _XOS_XOSD_CLIENTS_H
#define _XOS_XOSD_CLIENTS_H

#include <frontends/control/requests.h>

#include "config.h"

struct clients {
	struct agent *agent;
	const struct xosd_config *config;
	struct requests *requests;
	struct node *node;
	struct redis_server *redis;
	struct pages *pages;
	struct api *api;
};

/* After the control socket has been set up. Return: 0, or -1 after logging the reason. */
int clients_start(struct clients *x, struct agent *agent, const struct xosd_config *config,
		  struct requests *requests);

/* Harmless for a zeroed @x. */
void clients_stop(struct clients *x);

#endif
