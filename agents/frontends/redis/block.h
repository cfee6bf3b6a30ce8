/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Commands that wait for a write to one of their keys. */
#ifndef _XOS_REDIS_BLOCK_H
#define _XOS_REDIS_BLOCK_H

#include <frontends/redis/work.h>
#include <kv/api/changes.h>

/**
 * struct redis_blocks - the keys that commands wait for (block.c)
 * @by_key: their queues
 * @all: the same as a list
 * @touched: queues whose commands may have to run
 * @serve: looks at these
 * @renew: renews the watches
 * @changes: replaces the renewals while there are many keys
 * @missed: full renewals that are due because it may have missed a change
 */
struct redis_blocks {
	struct index by_key;
	struct cds_list_head all;
	struct cds_list_head touched;
	struct env_timer serve;
	struct env_timer renew;
	struct dht_changes changes;
	uint32_t missed;
};

/* A change stream for the keys of clients. */
struct dht_changes key_changes(struct redis *r, dht_changed_fn changed, void (*lost)(void *r));
void blocks_init(struct redis *r);
void blocks_exit(struct redis *r);
/* A transaction has ended: wake waiters, and replace its commands that block with NULL. */
void blocks_follow(struct work *w, int status);
/*
 * @cmd is about to run and may add to its keys. Append the next blocked consumer of each key to
 * @batches, so that one transaction both adds and takes the element.
 */
void blocks_anticipate(const struct cmd *cmd, struct cds_list_head *batches);
/* End the wait with @error; NULL: as a timeout; "": without a reply. The command may be freed. */
void block_end(struct cmd *cmd, const char *error);
void block_free(struct cmd *cmd);
/* Is it waiting, outside of any transaction? */
bool block_idle(const struct cmd *cmd);
/* Has its client disconnected? */
bool block_ended(const struct cmd *cmd);

#endif
