/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keeps the entry with the replica count true: it has the count of the ring, or the one that the ring changes to. */
#ifndef _XOS_XOSD_REPLICA_COUNT_H
#define _XOS_XOSD_REPLICA_COUNT_H

#include <grid/desired/definition.h>
#include <grid/desired/desired.h>

struct ring;

/* Private. */
struct replica_count {
	struct env *env;
	struct desired *desired;
	const struct ring *ring;
	struct env_timer timer;
	struct definition_drift drift;
	struct desired_update update;
};

void replica_count_start(struct replica_count *c, struct env *env, struct desired *desired,
			 const struct ring *ring);
/* Harmless for a zeroed @c. */
void replica_count_stop(struct replica_count *c);

#endif
