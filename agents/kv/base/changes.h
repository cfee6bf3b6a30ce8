/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The two ends of change streams: the owner (reporter.c) and the node that has opened one (stream.c). */
#ifndef _XOS_KV_BASE_CHANGES_H
#define _XOS_KV_BASE_CHANGES_H

#include <common/base/be.h>
#include <common/base/list.h>
#include <common/wire/generated/changes.h>
#include <kv/api/changes.h>
#include <kv/base/context.h>
#include <overlay/ring/arc_wire.h>

/* Offsets in an entry of a report. */
enum { CHANGE_COUNTER = 0, CHANGE_WRITER = 8, CHANGE_LEN = 16, CHANGE_KEY = 18 };

/* Streams that an owner serves, and owners that a node listens to, over all its streams. */
static inline uint32_t changes_peers_max(const struct dht_config *cfg)
{
	return cfg->ops_max * 8;
}

size_t reporter_size(const struct dht_config *cfg);
struct reporter *reporter_init(struct dht *dht, struct arena *arena);
void reporter_recv(struct reporter *r, const struct env_peer *from,
		   const struct wire_changes_request *q);
void reporter_offer(struct reporter *r, struct bytes key, const struct dht_version *version);

size_t change_streams_size(const struct dht_config *cfg);
struct change_streams *change_streams_init(struct dht *dht, struct arena *arena);

#endif
