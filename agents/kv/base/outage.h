/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the member table shows of the owners of a key. No invariant depends on it. */
#ifndef _XOS_KV_BASE_OUTAGE_H
#define _XOS_KV_BASE_OUTAGE_H

#include <kv/api/outage.h>

/**
 * struct dht_outage - the node's view of lost ranges
 * @updates: the state of the member table that @gaps is for
 * @gaps: classes that running members do not cover completely
 * @proven_ns: until then a key without any entry counts as down, because such a read has timed out
 * @recent_ns: dht_outage_recent() holds until then
 */
struct dht_outage {
	uint64_t updates;
	uint32_t gaps;
	uint64_t proven_ns;
	uint64_t recent_ns;
};

/* The probable owner of a key, or NULL; valid until the next event. *@end is empty for an open arc. */
const struct env_peer *dht_owner_hint(struct dht *dht, uint8_t class, struct bytes key,
				      struct bytes *end);

/* Can dht_key_lost() hold for any key? */
bool dht_outage_possible(struct dht *dht);

/* Should a request fail at once? A @patient one still waits during the first seconds of an outage. */
bool dht_outage_refuses(struct dht *dht, struct bytes key, bool patient);

/* A read of the key has reached no majority. */
void dht_outage_timeout(struct dht *dht, struct bytes key);

#endif
