/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Up to release 0.4.0, every client could call the services of a vnoded that had no rules. Rules come
 * from xosd, which a vnoded need not have, so its first start on such data writes that grant down as a
 * file. The file has no effect once the grid has feature level 4.
 */
#ifndef _XOS_GRID_USERS_MIGRATE_OPEN_CALLS_H
#define _XOS_GRID_USERS_MIGRATE_OPEN_CALLS_H

#include <common/daemon/agent.h>
#include <common/daemon/datadir.h>
#include <common/daemon/upgrade/releases.h>
#include <grid/users/users.h>

/* After releases_check(). Return: 0, or -1 after logging the reason. */
static inline int migrate_open_calls(const struct agent *a)
{
	char reason[DATADIR_REASON_MAX];

	if (releases_older_data(a) &&
	    datadir_write(a->config->data_dir, USERS_OPEN_CALLS, "", reason))
		return agent_fail("cannot keep the access of clients", reason);
	return 0;
}

#endif
