/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The time of a group; private to this layer. See clock.c. */
#ifndef _XOS_ORDER_CLOCK_H
#define _XOS_ORDER_CLOCK_H

#include <vnode/order/order.h>

/* The leader uses its own wall clock while that is this close to the majority's. */
#define ORDER_CLOCK_TOLERANCE_NS (500 * ENV_MS)
/* Time that is ahead of the majority runs slower by one part in this many. */
#define ORDER_CLOCK_SLEW	 16

/**
 * struct oclock_report - the last report of a member's wall clock
 * @offset_ns: that clock minus the local monotonic clock, modulo 2^64
 * @replied: the member has replied since the election began
 */
struct oclock_report {
	uint64_t offset_ns;
	bool replied;
};

/**
 * struct oclock - the time of a group at one replica
 * @time_ns: latest time that it has issued or received, 0 for none
 * @at_ns: monotonic clock at that moment
 * @read_ns: the leader's time for the latest read, 0 if the leader sent none
 * @warn_ns: earliest time of the next warning
 */
struct oclock {
	uint64_t time_ns;
	uint64_t at_ns;
	uint64_t read_ns;
	uint64_t warn_ns;
};

/* A member has replied to a vote request or a heartbeat. */
void oclock_report(struct order_group *g, uint64_t tag, uint64_t wall_ns);

/* The group has reached @time_ns, so later times continue from there. */
void oclock_observe(struct order_group *g, uint64_t time_ns);

/* Return: the timestamp of the leader's next entry. */
uint64_t oclock_stamp(struct order_group *g);

#endif
