/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Takes this node out of the ring, for "ring leave" and as the last step of a retirement. */
#ifndef _XOS_MACHINES_DEPARTURE_H
#define _XOS_MACHINES_DEPARTURE_H

#include <grid/desired/desired.h>

struct roster;

/* Exists in the data directory of xosd while &departure.hosts is set. */
#define DEPARTURE_HOSTS_FILE "has-replicas"

/* Why the node is handing over its keys. */
enum departure_cause { DEPARTURE_NONE, DEPARTURE_COMMAND, DEPARTURE_RETIREMENT };

/**
 * struct departure - zeroed before departure_start(), but for the fields up to @ctx
 * @hosts: vnoded had replicas when it last responded, or has hung since
 * @save: keeps @hosts for the next start
 * @ctx: its argument
 * @roster: has the node and the hub
 * @cause: see there
 * @cause_ns: when it last changed
 * @started_ns: start of xosd
 * @cancelled_until_ns: until then a client that polls its leave learns that it was cancelled
 * @status: progress of a retirement
 * @text: the last error for a client
 * @watch: reports @status
 * @timer: polls
 * @writing: @update is in flight
 * @update: removes the entries of an earlier machine of this name
 */
struct departure {
	bool hosts;
	void (*save)(void *ctx);
	void *ctx;
	struct roster *roster;
	enum departure_cause cause;
	uint64_t cause_ns;
	uint64_t started_ns;
	uint64_t cancelled_until_ns;
	char status[DESIRED_BUSY_MAX];
	char text[2 * DESIRED_BUSY_MAX];
	struct desired_watch watch;
	struct env_timer timer;
	bool writing;
	struct desired_update update;
};

void departure_start(struct departure *d, struct roster *roster);
/* Harmless for a zeroed @d. */
void departure_stop(struct departure *d);

/* Both return 0, or a negative errno and a message in @d->text. Both can be repeated. */
int departure_leave(struct departure *d);
int departure_cancel(struct departure *d);

/* After departure_leave() has returned 0: may the agents be stopped and their data removed? */
bool departure_complete(const struct departure *d);

#endif
