/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Copies the readable rows of a damaged database into a new one, and records the rest as gaps (gap.h). */
#ifndef _XOS_STORE_REPAIR_REBUILD_H
#define _XOS_STORE_REPAIR_REBUILD_H

#include <common/store/repair/gap.h>

/* A database with more gaps is not worth keeping. */
#define STORE_REBUILD_GAPS_MAX 4096

/**
 * struct store_rebuild - one rebuild
 * @source: the database of a journal, of either engine; it must not be open
 * @target: the new SQLite file, which is synced and goes with the same log
 * @essential: keys without which the store is of no use, besides the store's own
 * @rows: result: rows copied
 * @gaps: result: gaps recorded
 */
struct store_rebuild {
	const char *source;
	const char *target;
	struct store_gap essential;
	uint64_t rows;
	uint32_t gaps;
};

/*
 * Return: 0; -EBADMSG if too much is lost; or another negative errno. An error leaves no target, and
 * a message in @reason (STORE_REASON_MAX bytes).
 */
[[nodiscard]] int store_rebuild(struct store_rebuild *r, char *reason);

#endif
