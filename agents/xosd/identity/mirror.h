/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Copies revocations and issuers from the trust records into the desired state, and so into backups.
 * A node with "client = yes" also registers there, until it is retired, so that it can be
 * found and revoked.
 */
#ifndef _XOS_XOSD_MIRROR_H
#define _XOS_XOSD_MIRROR_H

#include <grid/hub/hub.h>
#include <grid/users/users.h>
#include <common/daemon/agent.h>

/* @client: this node stores no keys. @busy: @update is in flight. */
struct mirror {
	struct agent *agent;
	const struct desired_hub *hub;
	struct env_timer timer;
	bool client;
	bool busy;
	struct desired_update update;
};

/* For an agent with certificates. */
void mirror_start(struct mirror *m, struct agent *agent, const struct desired_hub *hub,
		  bool client);
/* Harmless for a zeroed @m. */
void mirror_stop(struct mirror *m);

/* Write what is missing at once. */
void mirror_flush(struct mirror *m);

/* Does the agent's copy of the desired state have all of them? */
bool mirror_complete(const struct mirror *m);

#endif
