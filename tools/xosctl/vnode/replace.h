/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The exchange of a virtual node for a restored one. The previous group is deleted, but its replicas stay
 * on their disks until the new one has started. Functions report their error and return an exit status.
 */
#ifndef _XOS_XOSCTL_VNODE_REPLACE_H
#define _XOS_XOSCTL_VNODE_REPLACE_H

#include <grid/operations/replacement.h>

#include "vnode_backup.h"

#define REPLAY_DIFFERS                                                                           \
	"the log replays with other results than it records; the service continues with these, " \
	"so values that clients have seen may have changed"

/**
 * struct replacement - zeroed but for @store
 * @store: stores @m with @step in the operation, and may set the next two; NULL without an operation
 * @cancelling: the operation was cancelled
 * @lost: it has a later attempt
 * @served: the new group has started, so clients may have written to it
 * @m: how far it is
 * @settled: it is finished or undone
 */
struct replacement {
	int (*store)(struct replacement *x, uint32_t step);
	bool cancelling;
	bool lost;
	bool served;
	struct wire_operation_replacement m;
	bool settled;
};

/* Delete the group @previous, which has the name of @r. Unless this fails before that, replace_settle() must follow. */
int replace_begin(struct vnode_restore *r, uint64_t previous);

/*
 * Record the new group before it gets its data. With @final it stays if it starts, and otherwise this is
 * called again when it does. Does nothing if @r replaces no virtual node.
 */
int replace_record(struct vnode_restore *r, uint64_t created, bool final);

/*
 * Finish or undo it. @status is that of the deletion and the creation, or EXIT_TIMEOUT if that is not
 * known. Return: EXIT_OK if the new group stays.
 */
int replace_settle(struct vnode_restore *r, int status);

#endif
