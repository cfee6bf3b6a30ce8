/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A damaged store is repaired as a lost disk is. What is unreadable may have been a vote or a
 * promise, so no single record can be put back: the agent ends, sets the store aside when it is
 * started again, and its arc is copied from the other classes under a new epoch.
 */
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
 * @found: the store is damaged
 * @stays: the log has heard that the node goes on with it
 */
struct damage {
	struct agent *agent;
	struct node *node;
	struct env_timer timer;
	bool rejoins;
	bool replicated;
	bool found;
	bool stays;
};

/**
 * damage_open() - set aside a store that was given up, then agent_disk()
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
 * damage_failed() - the agent ends with an error: give the store up if it is damaged
 * @d: zeroed, or after damage_open(); before agent_end()
 */
void damage_failed(struct damage *d);

#endif
