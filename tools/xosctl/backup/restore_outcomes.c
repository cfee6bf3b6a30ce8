// SPDX-License-Identifier: GPL-2.0-or-later
/* The outcomes of idempotency IDs, which only a salvage has. A restore removes none. */
#include "restore.h"

#include <kv/api/outcome.h>

void restore_outcomes(struct restore *r)
{
	struct backup_range range;
	struct backup_item item;

	range_of_prefix(&range, bytes_of(TXN_OWN_ID, sizeof(TXN_OWN_ID) - 1));
	index_for_each(&r->index, &range, item)
		grid_put(&r->grid, backup_key_of(&item.key), item.value);
	grid_flush(&r->grid);
}
