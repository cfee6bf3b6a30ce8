/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The transactions that were in flight when the agents stopped. A client gets its acknowledgement when the
 * votes are durable, so the last writes before a crash are stored only in votes. This decides them from the
 * votes in the data directories, as recovery after a restart would (Documentation/design/recovery.rst).
 */
#ifndef _XOS_XOSCTL_RECOVER_VOTES_H
#define _XOS_XOSCTL_RECOVER_VOTES_H

#include <common/wire/generated/dht.h>
#include <kv/api/dht.h>

/* The votes found so far; zero at first. */
struct votes {
	struct found_vote *v;
	size_t n;
	size_t capacity;
};

/**
 * struct votes_grid - the grid that the votes are from. The functions return 0 or a negative errno
 * @majority: of its replica count
 * @classes: sets *@all to a bit for each replica class, and returns those with a directory for @key
 * @version: the newest version of @key, deleted or not; zero if there is none
 * @apply: store a committed write, unless there is a newer one
 * @lost: a committed transaction has written @key, but no directory has that value
 * @ctx: their first argument
 */
struct votes_grid {
	uint32_t majority;
	uint32_t (*classes)(void *ctx, struct bytes key, uint32_t *all);
	int (*version)(void *ctx, struct bytes key, struct dht_version *out);
	int (*apply)(void *ctx, struct bytes key, const struct wire_dht_stored *item);
	void (*lost)(void *ctx, struct bytes key);
	void *ctx;
};

/*
 * Copy the votes of a record of the owner in @class. Those with a counter up to @superseded help to decide
 * their transactions, but their writes are not applied. Return: 0 or -ENOMEM.
 */
int votes_add(struct votes *all, uint8_t class, struct bytes key, const struct wire_dht_stored *r,
	      uint64_t superseded);

/* Apply the transactions that may have been acknowledged, and count the others in *@aborted. */
int votes_decide(struct votes *all, const struct votes_grid *grid, uint64_t *aborted);

void votes_free(struct votes *all);

#endif
