/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Which entries of the desired state are wanted by the administrator, and which are observed. */
#ifndef _XOS_DESIRED_KINDS_H
#define _XOS_DESIRED_KINDS_H

#include <string.h>

#include <grid/desired/state.h>

/* Machines that are being retired, by name. */
#define DESIRED_RETIRE	    "retire"
/* Has the entry that serialises drains and retirements. */
#define DESIRED_MAINTENANCE "maintenance"
/* Why the grid has undone the latest change of a program. The history records each new value. */
#define DESIRED_UNDO	    "program-undo"
/* By name: the previous value of a secret, until its programs have started with the new one. */
#define DESIRED_SECRET_TRIAL DESIRED_SECRET "trial"
/* By identity: the nodes with "client = yes", which no member list has. Each writes its own entry. */
#define DESIRED_CLIENT_NODE "client-node"
/* By address: the vips that have been imported from handoffd.conf, where they no longer count. */
#define DESIRED_FILE_VIP     "vip-imported"
/* By public key: the keys that encrypt the secrets in backups. */
#define DESIRED_BACKUP_KEY   DESIRED_SECRET "backup-key"

/* No administrator sets these kinds. An old value of one would be a false report. */
static inline bool desired_kind_observed(const char *kind)
{
	static const char *const kinds[] = {
		"backup-restore",
		"backup-result",
		"lock",
		DESIRED_MAINTENANCE,
		"secret-history",
		"vip-placement",
		"vnode",
		"vnode-ended",
		"program-claim",
		"acme-challenge",
		"site-health",
		DESIRED_UNDO,
		DESIRED_CLIENT_NODE,
		(DESIRED_SECRET_TRIAL),
		"secret-history-archive",
	};

	for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++) {
		if (!strcmp(kind, kinds[i]))
			return true;
	}
	return false;
}

/* The grid maintains these by itself. They have no history, and a restore only adds missing ones. */
static inline bool desired_kind_renewed(const char *kind)
{
	return !strcmp(kind, "acme") || !strcmp(kind, "secret-acme") ||
	       !strcmp(kind, "secret-acme-account") || !strcmp(kind, DESIRED_FILE_VIP) ||
	       !strcmp(kind, DESIRED_BACKUP_KEY);
}

/* May the kind be exported and restored? The maintenance of a machine is not configuration. */
static inline bool desired_kind_wanted(const char *kind)
{
	return !desired_kind_observed(kind) && strcmp(kind, DESIRED_DRAIN) &&
	       strcmp(kind, DESIRED_RETIRE);
}

#endif
