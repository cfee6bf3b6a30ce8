/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Messages on their way to the store (assign.c, publish.c), and then to the subscribers' nodes (announce.c). */
#ifndef _XOS_PUBSUB_OUTBOX_H
#define _XOS_PUBSUB_OUTBOX_H

#include <kv/runner/forward/forward.h>
#include <pubsub/pubsub_priv.h>

/* Topics or senders that share a slot take turns. A prime, because a sender may be an address. */
#define SENDER_SLOTS 2039
/* A topic's slot also caches its list of nodes, so a node with little memory uses fewer. */
#define TOPIC_SLOTS  8191

/**
 * struct lane - orders the messages of a topic or a sender
 * @owner: the outbox that has its oldest messages, or NULL
 * @id: the hash of the topic, or the sender, that used it last
 * @blocked: the last struct publisher.round in which one of its messages had to wait
 * @skipped: the same for the pass that takes only the topics of one arc
 * @window: of a sender: the most topics of its outbox; 0: no limit
 */
struct lane {
	struct outbox *owner;
	uint64_t id;
	uint64_t blocked;
	uint64_t skipped;
	uint32_t window;
};

/**
 * struct topic_slot - a topic that was published to recently
 * @lane: its order
 * @part: its place in @lane.owner
 * @members: cached list of nodes, in struct pubsub.memory
 * @changes: struct wire_pubsub_topic.changes that the list belongs to
 * @until: hybrid time at which its first entry expires; 0: there is no list
 */
struct topic_slot {
	struct lane lane;
	struct part *part;
	struct buf members;
	uint64_t changes;
	uint64_t until;
};

/* A topic of an outbox. @key_mem has the key of @batch, and then that of @op, which reads the nodes. */
struct part {
	struct outbox *outbox;
	struct topic_slot *slot;
	struct wire_pubsub_topic head;
	struct bytes head_key;
	struct bytes batch;
	uint32_t messages;
	uint32_t receivers;
	/* PUBSUB_FULL if its messages are left out of the transaction. */
	int status;
	struct dht_op op;
	uint8_t head_key_mem[PUBSUB_KEY_MAX];
	uint8_t key_mem[PUBSUB_KEY_MAX];
};

enum outbox_state {
	OUTBOX_FREE,
	OUTBOX_FILLING,
	OUTBOX_STORING,
	OUTBOX_FORWARDED,
	OUTBOX_AWAITS_PATTERNS,
	OUTBOX_COUNTING,
	OUTBOX_LINGERING,
};

/**
 * struct outbox - the messages of one transaction
 * @state: where it is
 * @opened_ns: its messages were submitted before this time
 * @stored_ns: and committed before this one
 * @posts: the messages, in order. A caller may withdraw one at any time
 * @remotes: the jobs of other nodes (forward/publications.c)
 * @remotes_n: how many it has taken
 * @messages: their number
 * @bytes: their size
 * @parts: their topics
 * @names_len: bytes of those names
 * @linger_ns: after a forwarded job, how long it keeps its lanes for as many messages and jobs
 * @lanes_n: lanes that it owns
 * @pending: reads of lists, or requests for counts, in flight
 * @count_op: identifies those requests; the index of the part is added
 * @timer: ends the wait for them
 * @change: the transaction
 * @order: the topic of each stored message
 * @lane: see @lanes_n
 * @part: see @parts
 * @step: of @change
 * @mem: the values that it writes
 */
struct outbox {
	enum outbox_state state;
	uint64_t opened_ns;
	uint64_t stored_ns;
	struct cds_list_head posts;
	struct cds_list_head remotes;
	uint32_t remotes_n;
	uint32_t messages;
	size_t bytes;
	uint32_t parts;
	size_t names_len;
	uint64_t linger_ns;
	uint32_t lanes_n;
	uint32_t pending;
	uint64_t count_op;
	struct env_timer timer;
	struct change change;
	struct part *order[WIRE_PUBSUB_BATCH];
	struct lane *lane[WIRE_PUBSUB_BATCH + CHANGE_TOPICS_MAX];
	struct part part[CHANGE_TOPICS_MAX];
	struct txn_step step[2 * (CHANGE_TOPICS_MAX + FORWARD_JOBS_MAX)];
	uint8_t mem[DHT_INLINE_MAX + CHANGE_TOPICS_MAX * 256];
};

/* The grid's list of patterns, as of @read_ns (0: never). @op is in flight since @reading_ns. */
struct pattern_cache {
	uint64_t read_ns;
	uint64_t reading_ns;
	bool reading;
	struct dht_op op;
	uint8_t key[PUBSUB_KEY_MAX];
	size_t len;
	uint8_t list[MEMBERS_ROOM];
};

/**
 * struct publisher - the publishers' side of a node
 * @waiting: messages that are in no outbox yet
 * @remotes: the same for the jobs of other nodes
 * @timer: assigns them
 * @round: counts those passes
 * @busy: outboxes in use
 * @forwarded: those of them that wait for a delegate
 * @saturated: the last pass has left none free
 * @slots: entries of @topic that are used
 * @count_ops: last struct outbox.count_op
 * @counts_paused_ns: no counts are requested until then, because a node has not responded
 * @patterns: see struct pattern_cache
 * @topic: by hash
 * @sender: by struct pubsub_post.sender
 * @outbox: struct pubsub_config.outboxes_max of them
 */
struct publisher {
	struct fair_queue waiting;
	struct cds_list_head remotes;
	struct env_timer timer;
	uint64_t round;
	uint32_t busy;
	uint32_t forwarded;
	bool saturated;
	uint32_t slots;
	uint64_t count_ops;
	uint64_t counts_paused_ns;
	struct pattern_cache patterns;
	struct topic_slot topic[TOPIC_SLOTS];
	struct lane sender[SENDER_SLOTS];
	struct outbox outbox[];
};

static inline struct topic_slot *slot_at(struct publisher *all, uint64_t hash)
{
	return &all->topic[hash % all->slots];
}

static inline struct topic_slot *slot_of(struct publisher *all, const struct pubsub_post *post)
{
	return slot_at(all, post->hash);
}

static inline struct lane *sender_lane(struct publisher *all, const struct pubsub_post *post)
{
	return post->sender ? &all->sender[post->sender % SENDER_SLOTS] : &slot_of(all, post)->lane;
}

static inline struct bytes part_topic(const struct part *t)
{
	return pubsub_topic_of(t->head_key);
}

size_t publisher_arena_size(const struct pubsub_config *cfg);
void publisher_init(struct pubsub *p, struct arena *arena);
void outbox_enter(struct outbox *o, enum outbox_state state);
void dispatch_soon(struct pubsub *p);
/* Timer callbacks, for struct pubsub and struct outbox. */
void outboxes_fill(void *ctx);
void outbox_free(void *ctx);
/* @o has failed: add the waiting messages that fail with it. */
void outbox_take_followers(struct outbox *o);
/* @o has had no effect: its messages wait again, for outboxes with fewer topics. */
void outbox_split(struct outbox *o);
/* Return: NULL if all are busy. */
struct outbox *outbox_open(struct pubsub *p);
/* Find or add a topic whose lane no other outbox owns. Return: NULL if it does not fit. */
struct part *outbox_part(struct outbox *o, struct bytes topic, uint64_t hash);
/* Number the messages, and encode the batch of each topic in @mem. */
void outbox_encode(struct outbox *o, struct buf *mem);
/* A message or a forwarded job waits for a lane of @o, which may be NULL. */
void outbox_awaited(struct outbox *o);
/* Reply to the callers, and free the outbox. */
void outbox_end(struct outbox *o, int status);

/* The messages are stored: notify the subscribers' nodes, then call outbox_end(). */
void outbox_announce(struct outbox *o);
void outbox_counted(struct pubsub *p, const struct wire_pubsub_counted *m);
/* Discard the cached list. */
void slot_clear(struct pubsub *p, struct topic_slot *slot);

#endif
