/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Consumer groups: each message of a topic goes to one consumer of a group at a time, and
 * again to some consumer until one acknowledges it, here or in a transaction (atomic.h).
 *
 * A group is one item, which transactions change. It is stored as the cursor of a named
 * subscriber with a reserved name, so backups treat both alike.
 */
#ifndef _XOS_PUBSUB_GROUP_H
#define _XOS_PUBSUB_GROUP_H

#include <common/base/buf.h>
#include <kv/runner/forward/forward.h>
#include <pubsub/reader.h>

/* Unacknowledged messages of a group; at this limit only they are delivered. */
#define GROUP_PENDING_MAX 16384
/* A group with more than these is stored in a packed form. */
#define GROUP_LISTED_MAX  1024
/* Bytes of that form at worst. A message usually takes 3 or 4. */
#define GROUP_PACKED_MAX  (25 * GROUP_PENDING_MAX)
/* Bytes of a stored group. */
#define GROUP_ITEM_MAX	  (GROUP_PACKED_MAX + GROUP_PENDING_MAX + 256)
/* Free bytes that group_serialize() needs. */
#define GROUP_ENCODE_MEM  (GROUP_ITEM_MAX + GROUP_PACKED_MAX)
/* Messages of one fetch, and their bytes. */
#define GROUP_FETCH_MAX	  256
#define GROUP_FETCH_BYTES (2 * PUBSUB_MESSAGE_MAX)

/**
 * struct group - a consumer group, decoded
 * @next: first message that was never delivered
 * @losses: how often retention removed unacknowledged messages
 * @owner: the user who created it; empty if that was before release 0.3.0
 * @new_first: the last message was delivered for at least the third time, so new ones are next
 * @blocks: its owner has used it with struct pubsub_user.shares, so it may hold messages
 * @lossy: it has chosen not to hold them
 * @dead_letters: its topic is a dead-letter topic
 * @attempts: failed deliveries after which a message goes to the dead-letter topic; 0: never
 * @n: entries of @pending
 * @pending: unacknowledged messages in ascending order, with the hybrid time of their redelivery.
 *	Their failures do not include the last delivery, which is no failure if it was postponed
 */
struct group {
	uint64_t next;
	uint64_t losses;
	char owner[USER_NAME_MAX + 1];
	bool new_first;
	bool blocks;
	bool lossy;
	bool dead_letters;
	uint8_t attempts;
	uint32_t n;
	struct group_pending {
		uint64_t number;
		uint64_t until_us;
		uint32_t deliveries;
		uint8_t failures;
		bool postponed;
	} pending[GROUP_PENDING_MAX];
};

/* The key of a group, in PUBSUB_KEY_MAX bytes at @mem. Without @name: the prefix of all. */
struct bytes group_key(uint8_t *mem, struct bytes topic, struct bytes name);

/* Make an empty group. */
void group_init(struct group *g, struct bytes owner);

/* Return: 0 or -EBADMSG. */
[[nodiscard]] int group_decode(struct group *g, struct bytes value);

/* Where group_pending_next() is; zeroed at first. @n counts the messages so far. */
struct pending_walk {
	size_t pos;
	uint32_t n;
	uint64_t back;
	uint64_t ms;
};

/* The next pending message of a stored group, in any order. Return: false at the end, or at damage. */
bool group_pending_next(const struct wire_pubsub_cursor *cursor, struct pending_walk *walk,
			struct group_pending *out);

/* Return: the oldest message that a stored reader awaits. */
uint64_t group_oldest(const struct wire_pubsub_cursor *cursor);

static inline bool group_holds(const struct group *g, struct bytes topic)
{
	return g->blocks && !g->lossy && !topic_of_events(topic);
}

/* Consumers who may share the groups of a topic are those who may hold its messages. */
static inline bool group_admits(const struct group *g, struct bytes topic,
				const struct pubsub_user *u)
{
	return reader_admits(u, u->shares, bytes_str(g->owner), group_holds(g, topic));
}

/* Append at most GROUP_ITEM_MAX bytes to @mem, and return them. */
struct bytes group_serialize(const struct group *g, struct buf *mem);

/* Return: NULL if the message is not pending. */
struct group_pending *group_lookup(struct group *g, uint64_t number);

void group_remove(struct group *g, struct group_pending *p);

/* A message that a fetch has taken. @deliveries is 1 the first time. */
struct group_message {
	struct pubsub_message m;
	uint32_t deliveries;
};

/* Working memory of a call. It needs no initialisation, and a call that only waits touches none. */
struct group_memory {
	struct group_message v[GROUP_FETCH_MAX];
	uint8_t data[GROUP_FETCH_BYTES];
	uint8_t key[PUBSUB_KEY_MAX];
	struct txn_step step[2 + 2 * FORWARD_JOBS_MAX];
	struct group group;
	uint8_t item[GROUP_ENCODE_MEM];
};

/* What the oldest call of a group keeps for all calls of that group at this node. */
struct group_round {
	struct pubsub *p;
	struct cds_list_head node;
	struct cds_list_head calls;
	struct txn_retry retry;
	bool paused;
	bool changed;
	bool delivers;
	uint64_t fallback;
	uint64_t until;
	uint64_t began_ns;
	struct dht_version version;
	struct txn_run run;
	struct forward_call *forwarded;
	struct pubsub_read read;
};

/**
 * struct group_call - fetch or acknowledge messages for one consumer; in memory of the caller
 * @done: called once, never from inside group_call_start()
 * @wanted: (fetch) is the consumer still there? If not, nothing is taken. May be NULL
 * @buffer: (fetch) returns memory, valid until @done, for one message above GROUP_FETCH_BYTES,
 *	or NULL. Each call replaces the memory of the previous one. If @buffer is NULL, it fails
 * @ctx: of the caller
 * @mem: borrowed until @done
 * @topic: borrowed until @done
 * @name: of the group, which a fetch creates if necessary; borrowed until @done
 * @user: the consumer
 * @numbers: the messages to acknowledge, all or none; NULL for a fetch. Borrowed until @done
 * @deliveries: (retry) the delivery of each of @numbers, which must be its latest; NULL: the first
 * @retry: leave @numbers pending, and set the time of their redelivery. With an @ack_ns, that is no failure
 * @latest: (fetch) a new group starts with the next message instead of the oldest
 * @count: entries of @numbers, or the most messages to take; 1 to GROUP_FETCH_MAX
 * @wait_ns: (fetch) how long to wait if there is none
 * @ack_ns: time until the messages are redelivered
 * @status: result: 0, also without messages; -EALREADY; -ESTALE for a superseded delivery; -ENOMEM;
 *	PUBSUB_FOREIGN; or as struct txn_run
 * @missing: result, with -EALREADY and -ESTALE: the message
 * @lost: result: retention removed messages that the group had not acknowledged
 * @unheld: result: see reader_unheld()
 * @n: result: messages in @mem->v, in ascending order
 * @priv: private; zeroed by the caller
 */
struct group_call {
	void (*done)(struct group_call *c);
	bool (*wanted)(const struct group_call *c);
	void *(*buffer)(struct group_call *c, size_t len);
	void *ctx;
	struct group_memory *mem;
	struct bytes topic;
	struct bytes name;
	struct pubsub_user user;
	const uint64_t *numbers;
	const uint32_t *deliveries;
	bool retry;
	bool latest;
	uint32_t count;
	uint64_t wait_ns;
	uint64_t ack_ns;
	int status;
	uint64_t missing;
	bool lost;
	bool unheld;
	uint32_t n;
	struct {
		struct cds_list_head node;
		uint64_t until_ns;
		bool in_round;
		bool idle;
		bool stays;
		uint8_t position;
		struct group_remote *remote;
		struct buf data;
		struct group_round round;
	} priv;
};

/* Return: 0 (then @c->done follows); -EINVAL for a bad topic, name or count. */
int group_call_start(struct pubsub *p, struct group_call *c);

/* Abandon a call that was started; what it has taken is redelivered. */
void group_call_stop(struct group_call *c);

/* group_apply.c: what the calls do to the decoded group. Each returns whether that has changed. */
bool group_acknowledge(struct group *g, struct group_call *c, uint64_t now_us);
bool group_skip_lost(struct group *g, uint64_t from, uint64_t first, uint64_t now_us);

/* Return: the message if it is due and has used up its attempts, else NULL. */
struct group_pending *group_exhausted(struct group *g, uint64_t number, uint64_t now_us);

/* Must this fetch leave new messages alone until some are acknowledged? */
bool group_is_full(const struct group *g);

/* Give a fetch a copy of a message. Return: false if it does not fit. */
bool group_take(struct group_call *c, struct group_message v);

/* Offer a message to a fetch. Return: false if the message is due but @c has no room for it. */
bool group_offer(struct group *g, struct group_call *c, struct pubsub_message m, uint64_t now_us);

/*
 * dead_letters.c: start to move an exhausted message of the group of @c to its dead-letter topic.
 * Return: the time after which to try again if it is still pending; 0 if it must be delivered instead.
 */
uint64_t dead_letter_add(struct pubsub *p, const struct group *g, const struct group_call *c,
			 const struct pubsub_message *m);

#endif
