/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Watches a running node for damage and reports lost ranges. The next start recovers the store (recover.h). */
#ifndef _XOS_XOSD_DAMAGE_H
#define _XOS_XOSD_DAMAGE_H

#include <common/daemon/agent.h>

#include <node/node.h>

/**
 * struct damage - watches the store of a node
 * @agent: whose store it is
 * @node: on that store
 * @timer: looks
 * @rejoins: a store was set aside: the node founds no grid, whatever its configuration says
 * @replicated: the data folder says that others can take the keys over
 * @waited: consecutive checks at which a lost range has had too few sources
 * @superseded: consecutive checks at which the node could not begin to take its arc back
 * @repairing: the node has not served since its store was recovered
 */
struct damage {
	struct agent *agent;
	struct node *node;
	struct env_timer timer;
	bool rejoins;
	bool replicated;
	uint32_t waited;
	uint32_t superseded;
	bool repairing;
};

/**
 * damage_open() - open the store with recover_open()
 * @d: zeroed
 * @a: agent that has locked its data folder
 * @table_max: see agent_disk()
 * @sqlite_max: see agent_disk()
 *
 * Return: 0, or -1 after a line in the log.
 */
int damage_open(struct damage *d, struct agent *a, uint64_t table_max, uint64_t sqlite_max);

/**
 * damage_watch() - end the agent when its store is damaged and the others can do without it
 * @d: after damage_open()
 * @node: started
 */
void damage_watch(struct damage *d, struct node *node);

/**
 * damage_record() - the agent ends: have the next start recover the store if it is damaged
 * @d: zeroed, or after damage_open(); before agent_end()
 */
void damage_record(struct damage *d);

#endif
