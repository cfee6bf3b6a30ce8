/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A cache of round-trip time estimates by address. */
#ifndef _XOS_SUSPECT_RTT_TABLE_H
#define _XOS_SUSPECT_RTT_TABLE_H

#include <common/base/rtt.h>
#include <common/env/env.h>

#define RTT_TABLE_SLOTS	  128
/* A slower response measures a stalled process or a partition, and is ignored. */
#define RTT_SAMPLE_MAX_NS (3 * ENV_SEC)
/* Round trips of a first request: TCP, TLS, the exchange of keys, and the request itself. */
#define RTT_FIRST_CONTACT 4

struct rtt_entry {
	struct xos_addr addr;
	uint64_t sampled_ns;
	struct rtt rtt;
};

/* A new peer replaces one with old samples. A zeroed table is empty; for queries, so is NULL. */
struct rtt_table {
	struct rtt_entry slot[RTT_TABLE_SLOTS];
};

/* Record that @peer has responded at @now to a request of @sent_ns. */
void rtt_table_add(struct rtt_table *t, const struct xos_addr *peer, uint64_t sent_ns,
		   uint64_t now);

/* rtt_path_ns() of @peer. If it is NULL or unknown: of the farthest recent peer, or 0 without one. */
uint64_t rtt_table_path_ns(const struct rtt_table *t, const struct xos_addr *peer, uint64_t now);

/* rtt_timeout_ns() of @peer. If it is NULL or unknown: time for a first request to the farthest one. */
uint64_t rtt_table_timeout_ns(const struct rtt_table *t, const struct xos_addr *peer, uint64_t now);

#endif
