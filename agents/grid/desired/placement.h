/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Picks machines for a service with the selection service of the local xosd. A machine is
 * eligible if it matches the query, runs the agent and is not drained. xosd publishes the
 * addresses of its machine's running agents as the attributes agent.vnoded and agent.handoffd.
 */
#ifndef _XOS_DESIRED_PLACEMENT_H
#define _XOS_DESIRED_PLACEMENT_H

#include <grid/desired/desired.h>

/* Eligible machines that one search considers. */
#define PLACEMENT_MAX	   256
#define PLACEMENT_NAME_MAX 64

/* @addr is that of the agent. @used: it is one of &placement.used. @rank is private. */
struct placement_machine {
	char name[PLACEMENT_NAME_MAX];
	char site[PLACEMENT_NAME_MAX];
	char rack[PLACEMENT_NAME_MAX];
	struct xos_addr addr;
	bool used;
	uint64_t rank;
};

#define PLACEMENT_AMBIGUOUS "'where' meets values such as 3.10; write version(NAME) or number(NAME)"

/**
 * struct placement - one search
 * @agent: "vnoded" or "handoffd"
 * @used: agents that have the service and keep it; borrowed until @done
 * @used_n: their number
 * @seed: orders equally good machines, so that services do not all pick the same
 * @done: called once, later; @err is -EINVAL for a bad query
 * @ctx: its argument
 * @machines: result. Those that are used come first. Each further one is from a site with the
 *	fewest machines before it, and among those from such a rack
 * @n: their number
 * @ambiguous: the error is -EDOM. @machines match, but others may too, and their order is uncertain
 * @ranked: private
 * @desired: private
 * @ask: private
 */
struct placement {
	const char *agent;
	const struct xos_addr *used;
	uint32_t used_n;
	uint32_t seed;
	void (*done)(void *ctx, int err, struct bytes why);
	void *ctx;
	struct placement_machine machines[PLACEMENT_MAX];
	uint32_t n;
	bool ambiguous;
	bool ranked;
	struct desired *desired;
	struct ask ask;
};

/* An empty @query matches all machines. Return: as desired_update(). */
int placement_start(struct desired *d, struct placement *p, struct bytes query);
/* Harmless for a search that is zeroed or has ended. */
void placement_cancel(struct placement *p);

/* Turn an order of preference into that of &placement.machines. */
void placement_spread(struct placement_machine *v, uint32_t n);

#endif
