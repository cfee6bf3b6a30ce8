/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What all layers of the key store share. Each keeps its own state behind a pointer. */
#ifndef _XOS_KV_BASE_CONTEXT_H
#define _XOS_KV_BASE_CONTEXT_H

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/base/mutant.h>
#include <common/wire/generated/dht.h>
#include <kv/api/chunk.h>
#include <kv/api/dht.h>
#include <kv/base/cache.h>
#include <kv/base/outage.h>
#include <kv/base/votes.h>
#include <overlay/ring/call.h>
#include <overlay/ring/link.h>
#include <overlay/ring/quorum.h>

/* Pause before a replica that could not answer is asked again. */
#define DHT_AGAIN_NS   (60 * ENV_MS)
/* Keys and records of a scan's answer, in bytes: any single item fits. */
#define DHT_PAGE_ROOM  (DHT_INLINE_MAX + RING_KEY_MAX + 4096)
/* Before the bytes of an entry: key length, value length, flags, version. */
#define DHT_ENTRY_HEAD (2 + 4 + 1 + 16)

/* A shorter round trip is that of a local network, for which the fixed timeouts are made. */
#define DHT_DISTANT_NS (10 * ENV_MS)

struct dht {
	struct env *env;
	struct store *store;
	struct ring *ring;
	struct ring_link *link;
	struct dht_config cfg;
	struct heap heap;
	struct dht_cache cache;
	struct dht_counters count;
	struct dht_outage outage;
	const struct dht_fallback *fallback;
	/* dht_distance_ns() of the farthest peer, as of the last sweep of the votes. */
	uint64_t farthest_ns;
	/* When slow votes last halved a congestion window. */
	uint64_t congested_ns;

	/* kv/replica; @record and @stored are buffers of PAGE_RECORD_MAX bytes. */
	struct replica *replica;
	struct dht_write_backs *write_backs;
	struct dht_repair *repair;
	struct dht_pins *pins;
	struct dht_line *line;
	struct dht_hints *hints;
	struct reporter *reporter;
	struct cds_list_head guards;
	uint32_t guard_n;
	uint8_t *record;
	uint8_t *stored;

	/* kv/rpc */
	struct rpc *rpc;

	/* kv/coordinator */
	struct dht_reads *reads;
	struct change_streams *streams;
	struct pool own_guards;
	struct hot *hot;
};

/* The round-trip time to @node, or with NULL to the farthest peer. It is 0 in a local network. */
static inline uint64_t dht_distance_ns(const struct dht *dht, const struct env_peer *node)
{
	uint64_t ns = ring_rtt_ns(dht->ring, node ? &node->addr : NULL);

	return ns < DHT_DISTANT_NS ? 0 : ns;
}

#endif
