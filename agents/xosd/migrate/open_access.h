/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Up to release 0.4.0, a client without rules had all keys and topics, and called all services.
 * While a grid has feature level 3, each upgraded member writes that down as permissions of @client,
 * unless it has some. That changes nothing for either release, so it can be repeated and interrupted.
 * The member holds the level back until it is done; from level 4 on, no rule means no permission.
 */
#ifndef _XOS_XOSD_MIGRATE_OPEN_ACCESS_H
#define _XOS_XOSD_MIGRATE_OPEN_ACCESS_H

#include <grid/hub/hub.h>
#include <kv/api/txn.h>

/**
 * struct open_access - the migration in one xosd; all fields are private
 * @hub: the desired state; NULL if the migration was not started
 * @node: the store
 * @env: environment
 * @timer: starts the next attempt
 * @run: reads or replaces the rules
 * @step: its step
 * @texts: the old rules, followed by the new ones
 * @update: adds the entry of kind DESIRED_CALL
 */
struct open_access {
	struct desired_hub *hub;
	struct node *node;
	struct env *env;
	struct env_timer timer;
	struct txn_run run;
	struct txn_step step;
	uint8_t *texts;
	struct desired_update update;
};

/* After hub_open(). */
void open_access_start(struct open_access *m, struct desired_hub *hub, struct node *node);
/* Harmless for a zeroed @m. */
void open_access_stop(struct open_access *m);

#endif
