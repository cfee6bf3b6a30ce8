/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The probes of xosd. They measure time in ticks, so that a pause of this process does not count
 * as a failure of the grid.
 */
#ifndef _XOS_HEALTH_PROBES_H
#define _XOS_HEALTH_PROBES_H

#include <errno.h>

#include "node_health.h"

#define PROBE_TICK_NS	(250 * ENV_MS)
#define PROBE_TICKS(ns) ((uint32_t)((ns) / PROBE_TICK_NS))
/* Reads in flight while none succeeds. */
#define QUORUM_READS	8

/* A quorum read of a key that does not exist. */
struct probe_read {
	struct dht_op op;
	uint8_t key[DHT_KEY_MAX];
};

/**
 * struct quorum_probe - can this node read any key?
 * @all: the node
 * @active: the node has been a member of a complete grid
 * @failing: the problem requests_failing is reported
 * @silent: ticks since a request last succeeded
 * @successes: consecutive probes that succeeded while @failing
 * @next: reads of other ranges so far
 * @distance: where the search for the next of their members starts
 * @padded_ns: when padding was last sent
 * @completed: requests of clients that had succeeded at the last tick
 * @received: bytes that had arrived from peers at the last tick
 * @reads: the reads
 */
struct quorum_probe {
	const struct probe_targets *all;
	bool active;
	bool failing;
	uint32_t silent;
	uint32_t successes;
	uint32_t next;
	uint64_t distance;
	uint64_t padded_ns;
	uint64_t completed;
	uint64_t received;
	struct probe_read reads[QUORUM_READS];
};

struct service_probes;

static inline bool probe_read_succeeded(const struct dht_op *op)
{
	return !op->status || op->status == -ENOENT;
}

/* A key at the start of @arc that no client locks; it is stored in @r. */
struct bytes probe_key(struct probe_read *r, const struct ring_arc *arc);

void quorum_probe_tick(struct quorum_probe *q);
void quorum_probe_stop(struct quorum_probe *q);

/* Return: NULL without memory. */
struct service_probes *service_probes_create(const struct probe_targets *all);
/* With @cut_off, the probes that need the key store pause: their failure is known. */
void service_probes_tick(struct service_probes *s, bool cut_off);
void service_probes_destroy(struct service_probes *s);

#endif
