/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads all rows of a database in the background, so that damage is found while replicas can repair it. */
#ifndef _XOS_STORE_REPAIR_SCRUB_H
#define _XOS_STORE_REPAIR_SCRUB_H

#include <common/store/database.h>

/**
 * struct store_scrub - zero at first
 * @passes: completed without an error
 * @rested: steps since the last pass
 * @steps: of the current pass, or else of the last one
 * @budget: store_weight() that the current step may still read
 * @at_len: bytes of @at; 0 between passes
 * @at: where the pass continues
 */
struct store_scrub {
	uint64_t passes;
	uint64_t rested;
	uint64_t steps;
	int64_t budget;
	size_t at_len;
	uint8_t at[STORE_KEY_MAX];
};

/* Call about twice a second. Damage shows in store_sqlite_damaged(). */
void store_scrub_step(struct store_scrub *s, struct store_sqlite *db);

#endif
