// SPDX-License-Identifier: GPL-2.0-or-later
/* The outcomes of idempotency IDs follow the keys: an ID counts as committed if the grid has its effect. */
#include "restore.h"

#include <kv/api/outcome.h>

/* Delete the outcomes of the transactions that the restore has undone. "Never" remains true. */
static void remove_undone(struct restore *r, const struct backup_range *range)
{
	struct backup_item item;
	struct grid_scan scan;

	grid_scan_begin(&scan, &r->grid, range, true);
	while (grid_scan_next(&scan)) {
		if (!txn_id_committed(scan.value) || index_get(&r->index, scan.key, &item))
			continue;
		if (!r->index.header.outcomes) {
			restore_notice(
				r,
				"the backup does not list all idempotency IDs; a transaction that the restore undoes needs a new ID to run again");
			break;
		}
		grid_delete(&r->grid, scan.key);
	}
	grid_scan_end(&scan);
}

void restore_outcomes(struct restore *r)
{
	struct backup_range range;
	struct backup_item item;

	range_of_prefix(&range, bytes_of(TXN_OWN_ID, sizeof(TXN_OWN_ID) - 1));
	if (r->replace && restore_covers(r, &range))
		remove_undone(r, &range);
	index_for_each(&r->index, &range, item)
		grid_put(&r->grid, backup_key_of(&item.key), item.value);
	grid_flush(&r->grid);
}
