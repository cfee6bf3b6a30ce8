/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Acts on what the node's witnesses find, and reports it to the administrator. */
#ifndef _XOS_XOSD_MEMBERSHIP_H
#define _XOS_XOSD_MEMBERSHIP_H

#include <node/node.h>

#include "config.h"

/**
 * struct membership - state
 * @agent: the daemon
 * @config: its configuration
 * @node: the node
 * @admitted: called once, when the node's ring has been started
 * @ctx: argument of @admitted
 * @timer: polls the node
 * @waiting: membership_wait() is running the event loop
 * @wait_until_ns: when it gives up
 * @running: @admitted has been called
 * @generation: of the data directory at the start
 * @remembered: the run directory records this machine's membership
 * @copy_ns: time of the last copy that was reported
 */
struct membership {
	struct agent *agent;
	const struct xosd_config *config;
	struct node *node;
	void (*admitted)(void *ctx);
	void *ctx;
	struct env_timer timer;
	bool waiting;
	uint64_t wait_until_ns;
	bool running;
	uint64_t generation;
	bool remembered;
	uint64_t copy_ns;
};

/**
 * membership_configure() - decide whether and how an empty node may found a grid
 * @m: state, with @agent and @config set
 * @c: configuration of the node; @create is cleared if founding would not be deliberate
 */
void membership_configure(struct membership *m, struct node_config *c);

/**
 * membership_wait() - start the node, and run the event loop until it is admitted, or for 5 s
 * @m: state, with @node and @admitted set
 *
 * Return: -1 to go on; otherwise the exit status, after logging the reason.
 */
int membership_wait(struct membership *m);

#endif
