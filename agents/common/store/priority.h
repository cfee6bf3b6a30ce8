/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How the store's threads share the CPUs with the event loop. */
#ifndef _XOS_STORE_PRIORITY_H
#define _XOS_STORE_PRIORITY_H

/**
 * enum store_priority - the work of a thread
 * @STORE_PRIORITY_LOG: wakes up several times for each sync, and then runs for microseconds
 * @STORE_PRIORITY_FLUSH: runs for milliseconds, and clients wait if it lags
 * @STORE_PRIORITY_COMPACTION: runs for seconds, and may lag for minutes
 */
enum store_priority { STORE_PRIORITY_LOG, STORE_PRIORITY_FLUSH, STORE_PRIORITY_COMPACTION };

/* For the calling thread and those that it creates later. A policy that the administrator chose stays. */
void store_priority_set(enum store_priority priority);

#endif
