/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The life cycle of an agent's copy, and what its source uses: follow.c, or xosd's sync.c. */
#ifndef _XOS_DESIRED_SOURCE_H
#define _XOS_DESIRED_SOURCE_H

#include <grid/desired/desired.h>

#define DESIRED_MACHINE_MAX 64

/* Load the copy from the data directory. Return: NULL after logging an error. */
struct desired *desired_open(struct agent *a);
/* Once the agent has its event loop. Return: 0 or a negative errno. */
int desired_attach(struct desired *d);
/* Before and after the event loop is destroyed. NULL is ignored. */
void desired_detach(struct desired *d);
void desired_close(struct desired *d);

struct agent *desired_agent(const struct desired *d);

/* Make @s, which is then owned by @d, the current version. @fresh implies desired_confirm(). */
void desired_adopt(struct desired *d, struct desired_state *s, bool fresh);
/* The current version has just been found equal to that of the store. */
void desired_confirm(struct desired *d);
void desired_set_machine(struct desired *d, const char *machine);

/* The version in the data directory. */
uint64_t desired_saved(const struct desired *d);
/* Why a drained agent cannot stop yet; empty if it can, or is not drained. */
const char *desired_busy(struct desired *d, char why[DESIRED_BUSY_MAX]);

struct desired_follower;

/* Follow the xosd of this machine, whenever it runs. Return: NULL without memory. */
struct desired_follower *desired_follow(struct desired *d);
void desired_unfollow(struct desired_follower *f);

#endif
