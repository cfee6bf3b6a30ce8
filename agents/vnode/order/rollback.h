/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Detection of a replica that has lost synced data; private to the order core. See rollback.c. */
#ifndef _XOS_ORDER_ROLLBACK_H
#define _XOS_ORDER_ROLLBACK_H

#include <common/wire/generated/order.h>
#include <vnode/order/order.h>

/**
 * struct ocheck - the query of all members after a restart
 * @nonce: identifies the responses; 0 when the check is over
 * @pending: bits of the members that have not responded
 * @until_ns: they are not awaited after this time
 * @last_term: term of the most up-to-date log among the responses
 * @last_index: its length
 */
struct ocheck {
	uint64_t nonce;
	uint32_t pending;
	uint64_t until_ns;
	uint64_t last_term;
	uint64_t last_index;
};

/**
 * struct orollback - the marks of a replica and its peers
 * @mark: sequence number of this replica's newest durable record with a vote or entries
 * @announcements: how many more times @mark is sent to the other followers
 * @known: highest mark seen from each peer
 * @known_n: how many
 * @commit: commit index in the newest record
 * @fence: why this replica is excluded
 * @dirty: @known or @fence is newer than the disk
 * @check: see there
 */
struct orollback {
	uint64_t mark;
	uint32_t announcements;
	struct wire_order_mark known[ORDER_MEMBERS_MAX];
	uint32_t known_n;
	uint64_t commit;
	enum order_fence fence;
	bool dirty;
	struct ocheck check;
};

/* May the replica vote, lead and acknowledge entries? */
bool rollback_cleared(const struct order_group *g);

/* May the replica support a candidate, itself included, whose log ends with this entry? */
bool rollback_electable(const struct order_group *g, uint64_t last_term, uint64_t last_index);

/* Highest mark seen from the replica @tag, 0 for none. */
uint64_t rollback_known(const struct order_group *g, uint64_t tag);

/* Compare the marks of a message. Return: false if the message must be dropped. */
bool rollback_admit(struct order_group *g, const struct env_peer *from,
		    const struct wire_order_head *h);
void rollback_recv_check(struct order_group *g, const struct env_peer *from,
			 const struct wire_order_check *m);

/* The leader has sent two different entries for one index and term. */
void rollback_leader_forked(struct order_group *g);

/* Exclude this replica permanently. */
void rollback_fence(struct order_group *g, enum order_fence why);

void rollback_open(struct order_group *g);
void rollback_close(struct order_group *g);
void rollback_tick(struct order_group *g, uint64_t now);

/* Records of the append log: one is durable, is being written, or is replayed. */
void rollback_durable(struct order_group *g, uint64_t seq);
void rollback_save(const struct order_group *g, struct wire_order_record *r);
void rollback_load(struct order_group *g, const struct wire_order_record *r, uint64_t seq);

#endif
