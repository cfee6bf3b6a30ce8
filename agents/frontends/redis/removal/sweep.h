/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The background deletion of stale elements (removal.h). A node sweeps one collection at a time. */
#ifndef _XOS_REDIS_REMOVAL_SWEEP_H
#define _XOS_REDIS_REMOVAL_SWEEP_H

#include <frontends/redis/work.h>

/* The stored key of that collection; @len is 0 if there is none. @timer starts the next step. */
struct redis_sweeper {
	struct env_timer timer;
	size_t len;
	uint8_t key[DHT_KEY_MAX];
};

void sweeper_init(struct redis *r);
void sweeper_exit(struct redis *r);
/* A collection is due. If the node is busy, the search for expired keys reports it again. */
void sweeper_request(struct redis *r, struct bytes stored);
/* Sees every command of the node that ends. */
void sweeper_done(const struct cmd *cmd);

#endif
