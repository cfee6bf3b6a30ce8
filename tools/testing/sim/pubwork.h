/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Clients that publish and subscribe. Publishers have one message at a time,
 * at any node. Listeners subscribe to a topic, or to all by a pattern, at a node until
 * they or it go. Readers have a name, and go on at another node each time.
 */
#ifndef _XOS_SIM_PUBWORK_H
#define _XOS_SIM_PUBWORK_H

#include "sim.h"

/**
 * pubwork_init() - make the clients; grids of some seeds, and large ones, have none
 * @s: run
 */
void pubwork_init(struct sim *s);

/**
 * pubwork_exit() - free everything
 * @s: run
 */
void pubwork_exit(struct sim *s);

/**
 * pubwork_start() - let the clients work
 * @s: run
 */
void pubwork_start(struct sim *s);

/**
 * pubwork_machine_died() - what was under way at a machine is lost
 * @s: run
 * @machine: machine
 */
void pubwork_machine_died(struct sim *s, uint32_t machine);

/**
 * check_topics() - who has subscribed got what was published, in order
 * @s: run that has healed; its publishers come to an end here
 *
 * Each message has one number, and what came later has a greater one. Whoever listens
 * gets rising numbers; whoever reads by name, rising ones from where it was. Nobody gets
 * what was not published, and all that was acknowledged while somebody listened comes,
 * up to the last message of who went, and in the end to all others.
 */
void check_topics(struct sim *s);

/* In these runs topics retain two messages, and have a small backlog. No holding reader may miss any. */
bool pubwork_is_tight(const struct sim *s);
/* Set those limits at a node that has just started. */
void pubwork_limit(struct machine *m);

#endif
