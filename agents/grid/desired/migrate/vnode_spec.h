/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Converts the entries of virtual nodes that release 0.3.0 wrote, when a state is decoded. */
#ifndef _XOS_DESIRED_MIGRATE_VNODE_SPEC_H
#define _XOS_DESIRED_MIGRATE_VNODE_SPEC_H

#include <common/base/buf.h>
#include <grid/desired/state.h>

/* Upper bounds of what a migration adds. @entries is 0 if there is nothing to convert. */
struct migration_size {
	uint32_t entries;
	size_t bytes;
};

struct migration_size vnode_specs_migration_size(const struct desired_state *stored);

/*
 * @s is a copy of @stored with capacity for the further entries, and @memory takes the new values.
 * The caller sorts the entries afterwards.
 */
void vnode_specs_migrate(const struct desired_state *stored, struct desired_state *s,
			 struct buf memory);

#endif
