/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Completes a FLUSHDB ASYNC that release 0.4.0 has begun, before or during an upgrade.
 * The flush record has a cutoff time for each database that is being emptied. A key whose
 * version is not later counts as absent, and is deleted in the background.
 */
#ifndef _XOS_REDIS_KEYSPACE_FLUSH_H
#define _XOS_REDIS_KEYSPACE_FLUSH_H

#include <frontends/redis/keyspace/name.h>
#include <frontends/redis/work.h>

/* Another node continues the deletion if the record has not been written for this long. */
#define FLUSH_TAKEOVER_US (10 * 1000000ULL)

struct call;

/**
 * struct redis_flush - what a node knows of the flush record
 * @cutoff_us: the latest cutoff that it has seen for each database, in hybrid time
 * @pending: bit mask of the databases that the record lists
 * @until_ns: when the record must be read again
 * @renewer: the transaction that reads it before then, or NULL; only compared
 * @deleting: this node has a command in flight that deletes flushed keys
 * @timer: starts that command
 */
struct redis_flush {
	uint64_t cutoff_us[REDIS_DATABASES];
	uint32_t pending;
	uint64_t until_ns;
	const struct work *renewer;
	bool deleting;
	struct env_timer timer;
};

void flush_init(struct redis *r);
void flush_exit(struct redis *r);

/* Call this before flush_hides(). After CALL_WAIT the pass is repeated, whatever the command returns. */
enum call_result flush_refresh(struct call *c);
/* Has this version of a key been flushed? The version of a transaction's own write is 0. */
bool flush_hides(const struct redis *r, uint8_t db, const struct dht_version *version);
/* The cutoff in the record as the transaction reads it, or 0; for a snapshot. */
enum call_result flush_cutoff(struct work *w, uint8_t db, uint64_t *us);

/* Delete the flushed keys, unless this node is doing so. */
void flush_resume(struct redis *r);
/* Sees every command of the node that ends. */
void flush_done(const struct cmd *cmd);

#endif
