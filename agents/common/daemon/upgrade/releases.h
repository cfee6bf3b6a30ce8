/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What an agent does about peers whose release is too old (Documentation/design/level.rst). */
#ifndef _XOS_DAEMON_UPGRADE_RELEASES_H
#define _XOS_DAEMON_UPGRADE_RELEASES_H

#include <common/daemon/agent.h>

/**
 * releases_check() - refuse a rolling upgrade that skips a release; changes no file
 * @a: the agent, right after agent_begin()
 * @seeds: peers to contact; the others are expected to contact this agent
 * @n: their number
 *
 * Only the first start on the data of an earlier release is checked, which normally takes up to 5
 * seconds. If a peer is too old, or the grid's feature level too low, the process exits.
 *
 * Return: 0, or -1 after logging the reason.
 */
int releases_check(struct agent *a, const struct xos_addr *seeds, uint32_t n);

/* Record that this release has used the data directory. */
void releases_checked(const struct agent *a);

/* Update the problem old_release. */
void releases_report(const struct agent *a);

/* Until releases_checked(): was the data directory last used by an earlier release? */
bool releases_older_data(const struct agent *a);

#endif
