/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the cores of the grid service need from their agent besides env.h. grid/agent implements it
 * for the daemons, and tests implement it in virtual time. No operation calls back before it returns.
 */
#ifndef _XOS_GRID_HOST_H
#define _XOS_GRID_HOST_H

#include <common/base/buf.h>
#include <common/daemon/ask.h>
#include <common/daemon/health_table.h>

struct grid_host;

/**
 * struct host_status - the machine's disk and the agent's credentials
 * @disk_free: bytes available in the data directory, at most a few seconds ago
 * @disk_size: size of its file system
 * @expires_s: when the first certificate of the agent's chain expires; 0 without certificates
 * @refusal: why connections to peers were refused and what to check, or NULL
 */
struct host_status {
	uint64_t disk_free;
	uint64_t disk_size;
	uint64_t expires_s;
	const char *refusal;
};

/**
 * struct grid_host_ops - the operations
 * @ask_begin: as ask_begin(): send a request to an agent of this machine
 * @ask_end: as ask_end()
 * @save: the agent's copy of the desired state has changed; see desired_image()
 * @save_level: &env.feature_level has changed; only for the agents that follow xosd
 * @status: measure the machine
 * @settings: append the reports of the machine's agents (grid/settings/report.h)
 */
struct grid_host_ops {
	int (*ask_begin)(struct grid_host *h, struct ask *ask, struct bytes request);
	void (*ask_end)(struct grid_host *h, struct ask *ask);
	void (*save)(struct grid_host *h);
	void (*save_level)(struct grid_host *h);
	struct host_status (*status)(struct grid_host *h);
	void (*settings)(struct grid_host *h, struct buf *out);
};

/* One agent. A daemon reads its saved settings before it has @env. */
struct grid_host {
	const struct grid_host_ops *ops;
	struct env *env;
	struct health_table *health;
};

static inline int host_ask_begin(struct grid_host *h, struct ask *ask, struct bytes request)
{
	return h->ops->ask_begin(h, ask, request);
}

static inline void host_ask_end(struct grid_host *h, struct ask *ask)
{
	h->ops->ask_end(h, ask);
}

static inline struct host_status host_status(struct grid_host *h)
{
	return h->ops->status(h);
}

#endif
