/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A scan over the rows of something slower with maps in front of it, which
 * hold what is newer. The owner goes through the rows, and says of each, before
 * it is visited, that the scan has come so far.
 */
#ifndef _XOS_STORE_MERGE_H
#define _XOS_STORE_MERGE_H

#include <common/store/map.h>
#include <common/store/store.h>

#define STORE_MERGE_MAPS 2

/**
 * struct store_merge - a scan under way; nothing is changed meanwhile
 * @map: maps, the newest first; NULL: none
 * @at: next item of each
 * @to: end of the range; empty: none
 * @visit: sees what is there
 * @ctx: its argument
 * @ended: @visit wants no more
 */
struct store_merge {
	const struct store_map *map[STORE_MERGE_MAPS];
	struct store_place at[STORE_MERGE_MAPS];
	struct bytes to;
	store_visit_fn visit;
	void *ctx;
	bool ended;
};

/**
 * store_merge_from() - begin; @map, @to, @visit and @ctx are set
 * @m: scan
 * @from: first key
 */
void store_merge_from(struct store_merge *m, struct bytes from);

/**
 * store_merge_row() - a row was met: visit what comes before it, then the row
 * @m: scan that has not ended
 * @key: key of the row
 *
 * Return: true when the row is to be visited by store_merge_visit(); false when a map has
 * something newer, or the scan has ended.
 */
bool store_merge_row(struct store_merge *m, struct bytes key);

/**
 * store_merge_visit() - show a row
 * @m: scan
 * @key: its key
 * @value: its value
 *
 * Return: false when the scan has ended.
 */
static inline bool store_merge_visit(struct store_merge *m, struct bytes key, struct bytes value)
{
	m->ended = !m->visit(m->ctx, key, value);
	return !m->ended;
}

/**
 * store_merge_rest() - there are no more rows: visit what is left in the maps
 * @m: scan, ended or not
 */
void store_merge_rest(struct store_merge *m);

#endif
