/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Back-pressure on writers while background deletion falls behind. */
#ifndef _XOS_REDIS_KEYSPACE_THROTTLE_H
#define _XOS_REDIS_KEYSPACE_THROTTLE_H

#include <common/wire/generated/redis.h>
#include <frontends/redis/work.h>
#include <kv/gc/gc.h>

/**
 * struct throttle - detects that deletion lags, and narrows struct admit.window
 * @timer: adjusts the window
 * @behind: recent ticks at which deletion was falling behind, less the others
 * @lagging: this node's deletion has narrowed the window at the last tick
 * @wrote: a writer has started since then
 * @peer_lagging: another node has reported since then that it is lagging
 * @peer: that node
 * @ticks: counts the ticks
 * @polled: counts the nodes that were polled in turn
 * @last: the store at the previous tick
 * @deleting: a job that deletes values was at its limit then
 */
struct throttle {
	struct env_timer timer;
	uint32_t behind;
	bool lagging;
	bool wrote;
	bool peer_lagging;
	struct env_peer peer;
	uint32_t ticks;
	uint32_t polled;
	struct gc_load last;
	bool deleting;
};

void throttle_init(struct redis *r);
void throttle_exit(struct redis *r);
/* Call work_start(), now or at the transaction's turn. */
void throttle_enter(struct work *w);
void throttle_recv(struct redis *r, const struct env_peer *from, const struct wire_redis_load *m);

#endif
