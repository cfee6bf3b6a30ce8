/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The replicas of deleted virtual nodes, which stay closed on the disk for some days. */
#ifndef _XOS_VNODED_TRASH_H
#define _XOS_VNODED_TRASH_H

#include "lifecycle.h"

/**
 * struct trashed - a closed replica
 * @node: in &lifecycle.trash
 * @group: its group
 * @deleted_s: when it was closed, in seconds since the epoch
 * @durable: it stays closed after a restart
 * @d: the agent
 * @writing: its mark is being written or removed
 * @fate: what happens to it after that
 * @name: of the virtual node
 */
struct trashed {
	struct cds_list_head node;
	uint64_t group;
	uint64_t deleted_s;
	bool durable;
	struct vnoded *d;
	bool writing;
	enum { TRASH_KEEP, TRASH_REOPEN, TRASH_FREE } fate;
	char name[WIRE_VN_NAME_MAX + 1];
};

/* Read which replicas are kept, before any is opened. Return: 0, or -1 after logging the reason. */
int trash_begin(struct vnoded *d);
void trash_end(struct vnoded *d);
/* Erase the replicas whose time has passed, or whose tombstone no longer keeps them. */
void trash_poll(struct vnoded *d);

struct trashed *trash_find(struct vnoded *d, uint64_t group);
/* Is a replica of @group on the disk, but not open? */
bool replica_is_closed(struct vnoded *d, uint64_t group);
/* Has the time of a virtual node that was deleted at @deleted_s passed? */
bool trash_expired(const struct vnoded *d, uint64_t deleted_s);

/* Close the replica of @group, if there is one. Return: false if a restart would open it again. */
bool trash_add(struct vnoded *d, uint64_t group, struct bytes name);
/* Erase the replica of @group if it is closed, which a damaged one is too. */
void trash_erase(struct vnoded *d, uint64_t group);
/* Open the replica again, as soon as that survives a restart. */
void trash_reopen(struct vnoded *d, struct trashed *k);

#endif
