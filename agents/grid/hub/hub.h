/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The desired state in xosd, and the status of the machine's other agents, which follow it. */
#ifndef _XOS_DESIRED_HUB_H
#define _XOS_DESIRED_HUB_H

#include <common/wire/generated/desired.h>
#include <common/wire/generated/overlay.h>
#include <select/routing/select.h>

#include "backups.h"
#include "sync.h"

#define HUB_FOLLOWERS_MAX (WIRE_ROSTER_DETAIL_AGENTS_COUNT_MAX - 1)

/* The last desired-follow of an agent. @name is empty in an unused entry. */
struct hub_follower {
	char name[WIRE_DESIRED_FOLLOW_AGENT_LEN_MAX + 1];
	struct xos_addr addr;
	uint64_t saved;
	char busy[DESIRED_BUSY_MAX];
	uint64_t seen_ns;
	uint8_t level;
};

/**
 * struct desired_hub - the fields up to @ctx are set by the caller
 * @desired: xosd's copy
 * @syskeys: its copies of the system keys
 * @select: takes no new claims while the machine is drained
 * @attributes_changed: hub_attributes() has a new result
 * @restore: the state of a restore from the data directory; may be NULL
 * @validate: checks the updates of clients; may be NULL
 * @ctx: argument of @attributes_changed and @restore
 * @sync: connects the copy to the store
 * @watch: follows drains
 * @timer: checks the age of the scheduled backups
 * @report: stores the state of the local restore
 * @change: its change
 * @opened_ns: time of hub_open()
 * @reporting: it is in flight
 * @drained: as @select was last told
 * @leaving: the node is leaving the ring, so the machine must get no new replica
 * @retired: its retirement is complete
 * @migrating: stored data must be converted before the grid may leave feature level 3
 * @idle: if it is drained and outside the ring, the version at which it can stop; otherwise 0
 * @busy: why xosd cannot stop yet
 * @followers: the other agents
 */
struct desired_hub {
	struct desired *desired;
	struct syskeys *syskeys;
	struct select *select;
	void (*attributes_changed)(void *ctx);
	enum local_restore (*restore)(void *ctx);
	desired_validate_fn *validate;
	void *ctx;
	struct desired_sync *sync;
	struct desired_watch watch;
	struct env_timer timer;
	struct desired_job report;
	struct desired_change change;
	uint64_t opened_ns;
	bool reporting;
	bool drained;
	bool leaving;
	bool retired;
	bool migrating;
	uint64_t idle;
	char busy[DESIRED_BUSY_MAX];
	struct hub_follower followers[HUB_FOLLOWERS_MAX];
};

/* Return: 0 or -ENOMEM. */
int hub_open(struct desired_hub *h, struct node *node, const char *machine);
/* Harmless for a zeroed @h. */
void hub_close(struct desired_hub *h);

/* Record a report. Return: whether the agent has just appeared. */
bool hub_follower_seen(struct desired_hub *h, const struct wire_desired_follow *m);

/* Add "drained", "drained.version", "retired", and "agent.NAME" for each running agent. */
void hub_attributes(const struct desired_hub *h, struct attr_set *set);

/* Describe xosd and its followers for a roster-detail. Return: their number. */
uint32_t hub_list(struct desired_hub *h, struct wire_roster_agent *out);

/* The feature level of the agent with this name, or 0 if it has not reported lately. */
uint8_t hub_follower_level(const struct desired_hub *h, const char *name);

#endif
