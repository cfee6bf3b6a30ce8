/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the member table shows of the owners of a key. No invariant depends on it. */
#ifndef _XOS_KV_BASE_OUTAGE_H
#define _XOS_KV_BASE_OUTAGE_H

#include <kv/api/outage.h>

/* Stuck ranges that a node keeps track of. A further one replaces the oldest, until that is read again. */
#define DHT_STUCK_MAX 8

/* A range whose running owners have refused a read. @owners is a hash of them. */
struct dht_stuck {
	uint64_t owners;
	uint64_t until_ns;
};

/**
 * struct dht_obstacles - the progress of a read; each field has a bit for each class
 * @pending: the replica has not completed its part
 * @refused: it has replied that it lacks the lease or the data
 * @storing: it must store a write-back or a decision first
 */
struct dht_obstacles {
	uint32_t pending;
	uint32_t refused;
	uint32_t storing;
};

/**
 * struct dht_outage - the node's view of lost ranges
 * @updates: the state of the member table that @gaps is for
 * @gaps: classes that the members that can commit do not cover completely
 * @unable: hash of the members that cannot read
 * @settled_ns: from then on, @unable has been the same for longer than a restart or a failover takes
 * @stuck: see struct dht_stuck
 * @proven_ns: until then a key without any entry counts as down, because such a read has timed out
 * @recent_ns: dht_outage_recent() holds until then
 */
struct dht_outage {
	uint64_t updates;
	uint32_t gaps;
	uint64_t unable;
	uint64_t settled_ns;
	struct dht_stuck stuck[DHT_STUCK_MAX];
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

/* The same for a transaction that writes, whose votes also need the disks. */
bool dht_outage_refuses_votes(struct dht *dht, struct bytes key, bool patient);

/* Do too many owners lack a lease somewhere in their arcs? Only a read shows whether at this key. */
bool dht_outage_suspects(struct dht *dht, struct bytes key);

/* Are the obstacles to a read there to stay? If so, and @may_fail, it counts as refused. */
bool dht_outage_ends_read(struct dht *dht, struct bytes key, struct dht_obstacles met,
			  bool may_fail);

/* A read of the key has reached no majority. */
void dht_outage_timeout(struct dht *dht, struct bytes key);

#endif
