/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * An agent's copy of the grid's desired state. agent_identify() loads it from the data directory
 * into &agent.desired, so it is there before any listener opens and while the store is
 * unavailable. xosd then follows the store, and the other agents follow xosd.
 *
 * An entry may be absent because the grid was founded again. Never delete users' data for that
 * reason alone.
 */
#ifndef _XOS_DESIRED_H
#define _XOS_DESIRED_H

#include <common/base/counter.h>
#include <common/base/list.h>
#include <grid/desired/state.h>
#include <grid/host/host.h>

#define DESIRED_BUSY_MAX 200

struct desired;

/**
 * struct desired_watch - a reconciler
 * @changed: called for each new version, and when the copy becomes fresh; may be NULL
 * @busy: polled while the machine is drained. Returns true if the agent cannot be stopped safely
 *	yet, with the reason in @why; may be NULL
 * @ctx: argument of both
 * @node: private
 */
struct desired_watch {
	void (*changed)(void *ctx);
	bool (*busy)(void *ctx, char why[DESIRED_BUSY_MAX]);
	void *ctx;
	struct cds_list_head node;
};

#define DESIRED_COUNTERS(X)                                                             \
	X(versions, "desired_versions",                                                 \
	  "Versions of the desired state that the agent has applied.");                 \
	X(malformed, "desired_malformed",                                               \
	  "Copies of the desired state that could not be decoded.");                    \
	X(save_failed, "desired_save_failed",                                           \
	  "Failed attempts to save the desired state in the data directory.");          \
	X(too_large, "desired_too_large",                                               \
	  "Updates of the desired state that were refused because of its size limit."); \
	X(restored, "desired_restored",                                                 \
	  "Times that the store had lost the desired state and this node wrote its copy back.")

struct desired_counters {
	DESIRED_COUNTERS(COUNTER_FIELD);
};

/* Never NULL. Valid until the caller returns to the event loop. */
const struct desired_state *desired_current(const struct desired *d);

/* Does not call @w->changed for the current version. */
void desired_watch(struct desired *d, struct desired_watch *w);
/* Harmless for a zeroed @w. */
void desired_unwatch(struct desired_watch *w);

/* Has the copy been compared with the store in the last few seconds? */
bool desired_fresh(const struct desired *d);

/* The machine's name in xosd; empty if this agent has never reached an xosd. */
const char *desired_machine(const struct desired *d);

/* Is this machine drained ("xosctl node drain"), or being retired? */
bool desired_drained(const struct desired *d);
/* Is it being retired ("xosctl node retire")? Then its agents accept no new data. */
bool desired_retiring(const struct desired *d);

/**
 * struct desired_update - an atomic update by an agent, xosd included
 * @done: called once, later. @err is -EEXIST if a condition did not hold, and -ETIMEDOUT if the
 *	outcome is unknown. The agent's copy may follow after this call
 * @ctx: its argument
 * @version: on success, the new version
 * @host: private
 * @ask: private
 */
struct desired_update {
	void (*done)(void *ctx, int err, struct bytes why);
	void *ctx;
	uint64_t version;
	struct grid_host *host;
	struct ask ask;
};

/* @changes are copied. Return: 0; -ENOENT or -ECONNREFUSED if xosd does not run; -EMSGSIZE. */
[[nodiscard]] int desired_update(struct desired *d, struct desired_update *u,
				 const struct desired_change *changes, uint32_t n);
/* Harmless for an update that is zeroed or has ended. */
void desired_update_cancel(struct desired_update *u);

struct grid_host *desired_host(const struct desired *d);
struct desired_counters *desired_counters(struct desired *d);

#endif
