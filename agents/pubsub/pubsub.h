/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Topics and subscriptions, on top of transactions. What is published lies on
 * the grid first: one transaction gives a message its number in the topic and
 * stores it. Then the nodes that have subscribers are told, each once, over a
 * tree of nodes. That is only the short way: a node that misses it sees by the
 * numbers, or when it looks at the topic now and then, that there is more, and
 * reads it from the grid.
 *
 * So a subscriber gets every message that was published from the moment when its
 * subscription had begun until it ends, in the order of their numbers, as long as its
 * node lives and the messages are kept. One with a name (struct pubsub_read) goes on
 * where it was, at whatever node.
 */
#ifndef _XOS_PUBSUB_PUBSUB_H
#define _XOS_PUBSUB_PUBSUB_H

#include <common/base/arena.h>
#include <common/base/bytes.h>
#include <common/base/counter.h>
#include <common/base/list.h>
#include <kv/api/dht.h>
#include <common/base/user.h>
#include <common/env/budget.h>
#include <common/env/env.h>
#include <overlay/ring/link.h>
#include <overlay/ring/ring.h>
#include <kv/api/txn.h>
#include <common/wire/wire.h>

struct pubsub;
struct reading;
struct wire_header;
struct wire_pubsub_cursor;

/* Longest topic, in bytes. */
#define PUBSUB_TOPIC_MAX   512
/* Longest pattern, and longest name that has an alias (alias.h). */
#define PUBSUB_CHANNEL_MAX (128 * 1024)
/* Longest name of a subscriber, in bytes. */
#define PUBSUB_NAME_MAX	   128
/* Longest message, in bytes. */
#define PUBSUB_MESSAGE_MAX (60 * 1024)
/* Longest message of pubsub_stage(), whose caller supplies the memory. Any subscriber may get one. */
#define PUBSUB_LARGE_MAX   (16 * 1024 * 1024)
/*
 * Keys of the grid's own, each with one of these letters and the topic:
 *	t  the topic, a pubsub-topic; its subkeys have messages, a pubsub-batch each (batches.h)
 *	b  messages in the previous layout (migrate/layout1.h)
 *	m  nodes that have subscribers, a pubsub-members
 *	c  a subscriber with a name, a pubsub-cursor; also the name
 * The list of all patterns, a pubsub-members, is under the letter p, and a pubsub-overdrawn under o.
 */
#define PUBSUB_PREFIX	   DHT_RESERVED "topic/"
#define PUBSUB_PREFIX_LEN  (DHT_RESERVED_LEN + 6)
#define PUBSUB_KEY_MAX	   (PUBSUB_PREFIX_LEN + 1 + 2 + PUBSUB_TOPIC_MAX + PUBSUB_NAME_MAX)

/* Default of what a topic keeps: messages, their bytes, and for how long. The oldest go first. */
#define PUBSUB_KEEP_MESSAGES 10000
#define PUBSUB_KEEP_BYTES    (UINT64_C(16) * 1024 * 1024)
#define PUBSUB_KEEP_NS	     (24 * 3600 * ENV_SEC)

/**
 * struct pubsub_message - a message
 * @topic: topic
 * @data: what was published
 * @number: in the topic; rises, by one as long as the topic is there
 * @time_us: hybrid time at which it was published, microseconds since 1970
 */
struct pubsub_message {
	struct bytes topic;
	struct bytes data;
	uint64_t number;
	uint64_t time_us;
};

/**
 * struct pubsub_post - publish a message; in memory of the caller
 * @done: called once, never from inside pubsub_publish()
 * @ctx: of the caller
 * @topic: topic, 1 to PUBSUB_TOPIC_MAX bytes; borrowed until @done
 * @data: message, at most PUBSUB_MESSAGE_MAX bytes; borrowed until @done
 * @sender: messages with the same number here keep their order across topics; 0: none
 * @status: result: 0, or as struct txn_commit; -ETIMEDOUT: it may, or may not, be published
 * @number: result: its number in the topic
 * @receivers: result: subscribers that the grid knows of: one with several matching
 *	patterns counts several times
 * @place: private, except that the caller may set its user
 * @hash: private
 * @node: private
 */
struct pubsub_post {
	void (*done)(struct pubsub_post *post);
	void *ctx;
	struct bytes topic;
	struct bytes data;
	uint64_t sender;
	int status;
	uint64_t number;
	uint32_t receivers;
	struct fair_entry place;
	uint64_t hash;
	struct cds_list_head node;
};

/**
 * struct pubsub_order - what the subscriptions of one client have received; zeroed at first, private
 * @topic: hash of the topic with the latest commit time
 * @latest: that time
 * @other: the latest one of any other topic
 */
struct pubsub_order {
	uint64_t topic;
	uint64_t latest;
	uint64_t other;
};

/**
 * struct pubsub_sub - a subscription; in memory of the caller
 * @ready: called once, never from inside pubsub_follow(): with status 0 every message that
 *	is published from now on will come; else it could not begin, and is over
 * @message: a message; nothing of this interface may be called from inside
 * @lost: messages may have been removed before they were delivered; as @message, but may be NULL
 * @ctx: of the caller
 * @order: if subscriptions share one, @lost is called in place of @message for a message that
 *	a later one of its sender may have overtaken; may be NULL
 * @topic: topic, or pattern (resp_glob()); borrowed until the end
 * @label: if @topic is an alias, its name; borrowed until the end
 * @pattern: @topic is a pattern
 * @counted: it begins only when other nodes count it as a subscriber
 * @lingers: another one is likely to follow it
 * @node: private
 * @feed: private
 * @serial: private: rises with each subscription of the node
 * @begins_ns: private: of a pattern: when all publishers know of it
 * @begun: private: @ready was called
 */
struct pubsub_sub {
	void (*ready)(struct pubsub_sub *sub, int status);
	void (*message)(struct pubsub_sub *sub, const struct pubsub_message *m);
	void (*lost)(struct pubsub_sub *sub);
	void *ctx;
	struct pubsub_order *order;
	struct bytes topic;
	struct bytes label;
	bool pattern;
	bool counted;
	bool lingers;
	struct cds_list_head node;
	struct pubsub_feed *feed;
	uint64_t serial;
	uint64_t begins_ns;
	bool begun;
};

/* The status for a named subscriber or a consumer group of another user. */
#define PUBSUB_FOREIGN (-EKEYREJECTED)
/* The status of a publication to a topic whose backlog is full. */
#define PUBSUB_FULL    (-EDQUOT)
/* The status for a named subscriber that confirms messages which its topic has not had. */
#define PUBSUB_UNPUBLISHED (-EDOM)

/**
 * struct pubsub_user - the user of a named subscriber or a consumer group
 * @name: becomes the owner of a new one; at most USER_NAME_MAX bytes, borrowed
 * @shares: may use those of other owners
 */
struct pubsub_user {
	struct bytes name;
	bool shares;
};

/* May @u use what belongs to @owner? An empty @owner stands for all users. */
bool pubsub_may_use(const struct pubsub_user *u, struct bytes owner);

/**
 * struct pubsub_read - what is next for a subscriber with a name; in memory of the caller
 * @done: called once, never from inside pubsub_read(); the messages are there as long as it runs
 *	(pubsub_read_next())
 * @setup: if set, no message is read, and @name may be that of a group (reader.h). It gets the
 *	stored reader, or a new one, in each attempt. It returns true to store what it has made of it
 * @ctx: of the caller
 * @topic: topic; borrowed until @done
 * @name: at most PUBSUB_NAME_MAX bytes; borrowed until @done. Empty: nothing is remembered on
 *	the grid, and @confirm says where to go on
 * @user: who reads under @name
 * @may_hold: that user has the permission to hold messages of the topic
 * @pending: @confirm is a pending message of a group, so it may be in a pinned batch
 * @oldest: a name that is new begins with the oldest message that there is; otherwise with the
 *	next one that is published
 * @confirm: messages with smaller numbers are not wanted again; 0: none are confirmed
 * @wait_ns: how long to wait when there is no message
 * @status: result: 0, also when there is none; PUBSUB_FOREIGN; PUBSUB_UNPUBLISHED; as struct dht_op
 *	and struct txn_commit
 * @next: result: what to confirm when all was received
 * @lost: result: the topic has not kept all until now
 * @unheld: result: see reader_unheld()
 * @state: private
 * @found: private
 *
 * What is not confirmed is given again, whoever asks at whatever node.
 */
struct pubsub_read {
	void (*done)(struct pubsub_read *read);
	bool (*setup)(struct pubsub_read *read, struct wire_pubsub_cursor *cursor, bool is_new);
	void *ctx;
	struct bytes topic;
	struct bytes name;
	struct pubsub_user user;
	bool may_hold;
	bool pending;
	bool oldest;
	uint64_t confirm;
	uint64_t wait_ns;
	int status;
	uint64_t next;
	bool lost;
	bool unheld;
	struct reading *state;
	const struct reading *found;
};

/**
 * struct pubsub_read_pos - where pubsub_read_next() is; zeroed at first, private
 */
struct pubsub_read_pos {
	size_t item;
	size_t at;
	uint64_t number;
	uint64_t time_us;
	struct wire_bytes_list messages;
};

/**
 * struct pubsub_config - limits
 * @memory: bytes for subscriptions, calls of pubsub_read() and messages that wait for delivery
 * @discard: returns freed parts of it to the system; may be NULL
 * @outboxes_max: transactions that publish at the same time; other messages wait
 * @leases_max: subscribed topics that are renewed and polled one by one
 * @quiet_max: topics that are tracked only for patterns
 * @cursors_max: calls of pubsub_read() that read or store their position at once; others wait
 * @ranges_max: ranges that are read for them and for retention at once; others wait
 * @keep: messages that a topic keeps. This and the next two may be exceeded by an eighth, and for
 *	the time that it takes to remove something
 * @keep_bytes: ... their bytes
 * @keep_ns: ... for how long
 */
struct pubsub_config {
	size_t memory;
	heap_discard_fn discard;
	uint32_t outboxes_max;
	uint32_t leases_max;
	uint32_t quiet_max;
	uint32_t cursors_max;
	uint32_t ranges_max;
	uint64_t keep;
	uint64_t keep_bytes;
	uint64_t keep_ns;
};

#define PUBSUB_COUNTERS(X)                                                                        \
	X(published, "pubsub_published", "Messages published through this node.");                \
	X(failed, "pubsub_failed", "Messages that this node failed to publish.");                 \
	X(refused, "pubsub_refused", "Subscriptions refused for lack of memory.");                \
	X(batches, "pubsub_batches", "Transactions that published messages.");                    \
	X(conflicts, "pubsub_conflicts",                                                          \
	  "Attempts to publish that conflicted with another node.");                              \
	X(told, "pubsub_told", "Notifications of new messages sent to other nodes.");             \
	X(passed, "pubsub_passed",                                                                \
	  "Notifications of new messages forwarded on behalf of another node.");                  \
	X(heard, "pubsub_heard", "Notifications of new messages received from other nodes.");     \
	X(delivered, "pubsub_delivered", "Messages delivered to subscribers.");                   \
	X(loose, "pubsub_loose",                                                                  \
	  "Topics that were no longer tracked for pattern subscribers because of a limit.");      \
	X(reordered, "pubsub_reordered",                                                          \
	  "Times that the messages of other topics stopped waiting for a missing message.");      \
	X(missed, "pubsub_missed",                                                                \
	  "Times that a message was read from the key store because its notification did not "    \
	  "arrive.");                                                                             \
	X(lost, "pubsub_lost", "Reads that found that messages were no longer retained.");        \
	X(queued, "pubsub_queued", "Times that an operation on a topic waited for its turn.");    \
	X(unlisted, "pubsub_unlisted", "Times that a topic's list of nodes to notify was full."); \
	X(trimmed, "pubsub_trimmed", "Messages removed by a topic's retention limits.");          \
	X(migrated, "pubsub_migrated", "Batches of messages moved from layout 1 to layout 2.");   \
	X(removed, "pubsub_removed", "Topics removed because they had become empty.");            \
	X(full, "pubsub_full",                                                                    \
	  "Attempts to publish that were refused because the backlog of the topic was full.");    \
	X(evicted, "pubsub_evicted",                                                              \
	  "Messages removed because of topics.total-mib or topics.user-mib.");                    \
	X(abandoned, "pubsub_abandoned",                                                          \
	  "Times that a group or a named subscriber was reported as abandoned.");                 \
	X(alerts_full, "pubsub_alerts_full",                                                      \
	  "Times that a topic's problem was not reported because too many topics have it.");      \
	X(pinned, "pubsub_pinned",                                                                \
	  "Batches that were kept for a pending message while later ones were removed.");         \
	X(dead_letters, "pubsub_dead_letters", "Messages moved to a dead-letter topic.");         \
	X(dead_letters_delayed, "pubsub_dead_letters_delayed",                                    \
	  "Times that a failed message could not be moved to its dead-letter topic yet.");        \
	X(overtaken, "pubsub_overtaken",                                                          \
	  "Messages withheld from a subscriber because they may have been out of order.");        \
	X(split, "pubsub_split",                                                                  \
	  "Publications to several topics that were split because of repeated conflicts.");       \
	X(overdrawn, "pubsub_overdrawn",                                                          \
	  "Messages refused because the backlogs of their user are far above a limit.");          \
	X(users_full, "pubsub_users_full",                                                        \
	  "Times that a user was not limited because a table of users was full.");                \
	X(relays_lost, "pubsub_relays_lost",                                                      \
	  "Times that the node which relays the notifications of a topic stopped responding.");   \
	X(strange, "pubsub_strange",                                                              \
	  "Topic messages and stored topic items that could not be decoded.")

struct pubsub_counters {
	PUBSUB_COUNTERS(COUNTER_FIELD);
};

/**
 * struct pubsub_home - what it stands on
 * @env: environment
 * @ring: the ring
 * @link: sends
 * @dht: reads
 * @txns: transactions
 */
struct pubsub_home {
	struct env *env;
	struct ring *ring;
	struct ring_link *link;
	struct dht *dht;
	struct txns *txns;
};

/**
 * pubsub_arena_size() - memory needed
 * @cfg: limits
 *
 * Return: bytes.
 */
size_t pubsub_arena_size(const struct pubsub_config *cfg);

/**
 * pubsub_init() - make ready
 * @arena: memory
 * @home: what to stand on, copied
 * @cfg: limits, copied
 *
 * Return: topics as this node sees them.
 */
struct pubsub *pubsub_init(struct arena *arena, const struct pubsub_home *home,
			   const struct pubsub_config *cfg);

/**
 * pubsub_start() - begin to look after topics that lie here
 * @p: topics
 */
void pubsub_start(struct pubsub *p);

/**
 * pubsub_recv() - take a message of this family
 * @p: topics
 * @from: sender
 * @h: decoded header
 *
 * Return: true when the message was one of this family.
 */
bool pubsub_recv(struct pubsub *p, const struct env_peer *from, const struct wire_header *h);

/**
 * pubsub_publish() - publish a message
 * @p: topics
 * @post: message, @done is set
 *
 * Messages of one topic or sender keep the order in which they are given here.
 *
 * Return: 0 (then @post->done follows, later); -EINVAL no topic; -EMSGSIZE topic or message
 * too long; PUBSUB_FULL.
 */
int pubsub_publish(struct pubsub *p, struct pubsub_post *post);

/**
 * pubsub_publish_stop() - forget a message; harmless when it is not under way
 * @p: topics
 * @post: message; @done is not called, it may or may not be published
 */
void pubsub_publish_stop(struct pubsub *p, struct pubsub_post *post);

/**
 * pubsub_follow() - subscribe
 * @p: topics
 * @sub: subscription, callbacks set
 *
 * Return: 0 (then @sub->ready follows, later); -EINVAL, -EMSGSIZE bad topic; -ENOBUFS no
 * memory.
 */
int pubsub_follow(struct pubsub *p, struct pubsub_sub *sub);

/**
 * pubsub_leave() - end a subscription; harmless when it is over
 * @p: topics
 * @sub: subscription; nothing of it is called any more
 */
void pubsub_leave(struct pubsub *p, struct pubsub_sub *sub);

/**
 * pubsub_read() - ask for the next messages of a subscriber with a name
 * @p: topics
 * @read: question
 *
 * Return: 0 (then @read->done follows, later); -EINVAL, -EMSGSIZE bad topic or name; -ENOBUFS
 * too many at once.
 */
int pubsub_read(struct pubsub *p, struct pubsub_read *read);

/**
 * pubsub_read_next() - a message, as long as @read->done runs
 * @read: question
 * @pos: see struct pubsub_read_pos
 * @m: result
 *
 * Return: false behind the last one.
 */
bool pubsub_read_next(const struct pubsub_read *read, struct pubsub_read_pos *pos,
		      struct pubsub_message *m);

/**
 * pubsub_read_stop() - give a question up; harmless when it is not under way
 * @p: topics
 * @read: question; @done is not called
 */
void pubsub_read_stop(struct pubsub *p, struct pubsub_read *read);

/**
 * struct pubsub_removal - delete a topic; in memory of the caller
 * @done: called once, never from inside pubsub_delete(), with a status as of struct txn_commit.
 *	The removal of a long topic continues afterwards, at another node if this one stops.
 *	Later messages are not removed
 * @ctx: of the caller
 * @topic: borrowed until @done
 * @p: private
 * @turn: private
 */
struct pubsub_removal {
	void (*done)(struct pubsub_removal *r, int status);
	void *ctx;
	struct bytes topic;
	struct pubsub *p;
	struct budget_claim turn;
};

/**
 * pubsub_delete() - remove all messages of a topic, and it when it has no subscribers
 * @p: topics
 * @r: which
 *
 * Return: 0 (then @r->done follows); -EINVAL, -EMSGSIZE bad topic.
 */
int pubsub_delete(struct pubsub *p, struct pubsub_removal *r);

/**
 * pubsub_delete_stop() - stop waiting for a removal; harmless when it is not under way
 * @p: topics
 * @r: removal; @done is not called
 */
void pubsub_delete_stop(struct pubsub *p, struct pubsub_removal *r);

/**
 * pubsub_key() - a key of a topic, for who reads it
 * @mem: room for it, PUBSUB_KEY_MAX
 * @letter: see above
 * @topic: topic; empty: what keys of all topics begin with
 * @more: a number or a name behind it
 *
 * Return: the key, in @mem.
 */
struct bytes pubsub_key(uint8_t *mem, char letter, struct bytes topic, struct bytes more);

/* The first key after all that start with @prefix, which is from pubsub_key(). */
struct bytes key_after(uint8_t *mem, struct bytes prefix);

/**
 * pubsub_topic_of() - the topic that a key of the letter t is for
 * @key: key
 *
 * Return: the topic; borrows @key.
 */
static inline struct bytes pubsub_topic_of(struct bytes key)
{
	return bytes_of(key.data + PUBSUB_PREFIX_LEN + 1, key.len - PUBSUB_PREFIX_LEN - 1);
}

/**
 * pubsub_counters() - what has happened since start
 * @p: topics
 *
 * Return: the counters.
 */
const struct pubsub_counters *pubsub_counters(const struct pubsub *p);

#endif
