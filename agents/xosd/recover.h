/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Opens the store of xosd, and recovers it if it is damaged. In this order: single bits are corrected;
 * a database is rebuilt from its readable rows; a store that is of no use is set aside.
 */
#ifndef _XOS_XOSD_RECOVER_H
#define _XOS_XOSD_RECOVER_H

#include <common/daemon/agent.h>

/* Directories in the data directory. This empty one shows that the grid has three or more replicas. */
#define RECOVER_REPLICATED "replicated"
/* The store is damaged, and the next start recovers it. Damaged files move in here. */
#define RECOVER_PENDING	   "damaged.new"
/* Its name afterwards. */
#define RECOVER_KEPT	   "damaged"
/* The node has had all its keys again since, so the next recovery may delete the kept files. */
#define RECOVER_REPAIRED   RECOVER_KEPT "/repaired"

/* @out: AGENT_PATH_MAX bytes. */
const char *recover_path(const struct agent *a, const char *name, char *out);
bool recover_marked(const struct agent *a, const char *name);
/* Create the directory @name. Return: true if it exists. */
[[nodiscard]] bool recover_mark(const struct agent *a, const char *name);

/* As agent_disk(). Return: 0, or -1 after a line in the log. */
int recover_open(struct agent *a, uint64_t table_max, uint64_t sqlite_max);

#endif
