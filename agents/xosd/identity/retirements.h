/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Revokes the machines whose retirement has completed while no "xosctl node retire" was waiting for
 * it. Every member checks; the update is conditional, so one of them makes it.
 */
#ifndef _XOS_XOSD_RETIREMENTS_H
#define _XOS_XOSD_RETIREMENTS_H

#include <common/daemon/agent.h>
#include <grid/desired/desired.h>
#include <grid/roster/roster.h>

/**
 * struct retirements - all fields are private
 * @agent: NULL before the start
 * @roster: the members
 * @timer: polls
 * @version: of the retirement that was complete at the last poll, or 0
 * @since_ns: since when it has been
 * @busy: @update is in flight
 * @update: the revocation
 */
struct retirements {
	struct agent *agent;
	const struct roster *roster;
	struct env_timer timer;
	uint64_t version;
	uint64_t since_ns;
	bool busy;
	struct desired_update update;
};

/* For a member with certificates. */
void retirements_start(struct retirements *r, struct agent *agent, const struct roster *roster);
/* Harmless for a zeroed @r. */
void retirements_stop(struct retirements *r);

#endif
