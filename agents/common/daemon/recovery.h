/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the agents share with "xosctl recover" (Documentation/design/recovery.rst). */
#ifndef _XOS_DAEMON_RECOVERY_H
#define _XOS_DAEMON_RECOVERY_H

#include <common/daemon/agent.h>

/* In a data directory: the agent runs only with --recover. Without the file it refuses that option. */
#define RECOVERY_MARKER	 "recovering"
/* In the run directory: that of the xosd which is being filled, where no client looks for it. */
#define RECOVERY_RUN_DIR "recovery"

/* These return 0, or -1 after a line in the log. @recover: the option was given. */
int recovery_check(const struct agent *a, bool recover);

/* Durably revoke another node. */
[[nodiscard]] int recovery_revoke(struct agent *a, const struct xos_id *id);

#endif
