/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of the topics share. Nobody outside of this folder includes it. */
#ifndef _XOS_PUBSUB_PUBSUB_PRIV_H
#define _XOS_PUBSUB_PUBSUB_PRIV_H

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <pubsub/pubsub.h>
#include <common/wire/generated/pubsub.h>
#include <kv/runner/retry.h>

/* Time for a change of the grid, all attempts. */
#define CHANGE_NS    (5 * ENV_SEC)
/* The same for a change that keeps losing to the consumers and publishers of other nodes. */
#define CONTENDED_NS (30 * ENV_SEC)
/* Keys that one change writes. */
#define CHANGE_KEYS  18
/* Nodes that a node tells of a message itself; they tell the others. */
#define NEWS_FAN     8
/* A node says so long that it has subscribers, and says it again after a third of this. */
#define LEASE_NS     (60 * ENV_SEC)
/* What a node knows of the patterns of others is at most so old when it publishes. */
#define PATTERNS_NS  (200 * ENV_MS)
/* How often a node looks at each topic that it follows, for messages that it was not told of. */
#define POLL_NS	     (2 * ENV_SEC)
#define TICK_NS	     (100 * ENV_MS)
/* Topics looked at, or read from, at once. */
#define LOOKS_MAX    16
/* Buckets of topics. */
#define BUCKETS	     256
/* Changes of subscriptions at once. */
#define CHORES_MAX   4
/* Topics that are trimmed at once. */
#define TRIMMERS_MAX 8
/* Bytes of a list of nodes. */
#define MEMBERS_ROOM (DHT_INLINE_MAX)

/**
 * struct change - a transaction that reads some of the grid's items and writes others,
 *	again from the start when another one came first
 * @p: topics
 * @begin: reads or writes first; of its owner, as the next two
 * @got: has read a key: @status 0 or -ENOENT, @value valid during the call
 * @end: is over: 0; -ECANCELED others came first until the time was over; as struct txn_commit
 * @ctx: of its owner
 * @txn: attempt under way
 * @read: a read
 * @n: writes
 * @left: ... that have not been taken yet
 * @write: they
 * @key: their keys, and that of @read
 * @commit: the end of an attempt
 * @retry: the attempts
 * @active: it has begun and is not over
 */
struct change {
	struct pubsub *p;
	void (*begin)(struct change *c);
	void (*got)(struct change *c, int status, struct bytes value);
	void (*end)(struct change *c, int status);
	void *ctx;
	struct txn *txn;
	struct txn_step read;
	uint32_t n;
	uint32_t left;
	struct txn_step write[CHANGE_KEYS];
	uint8_t key[CHANGE_KEYS + 1][PUBSUB_KEY_MAX];
	struct txn_commit commit;
	struct txn_retry retry;
	bool active;
};

/* A read that waits for a slot (op.c). @done gets @op. */
struct queued_op {
	struct pubsub *p;
	struct dht_op op;
	void (*done)(struct dht_op *op);
	struct budget_claim turn;
};

static inline bool queued_op_active(const struct queued_op *q)
{
	return q->turn.budget;
}

/**
 * struct name - a topic or pattern by value
 * @len: bytes
 * @b: they
 */
struct name {
	uint16_t len;
	uint8_t b[PUBSUB_TOPIC_MAX];
};

static inline struct bytes name_bytes(const struct name *n)
{
	return bytes_of(n->b, n->len);
}

static inline void name_set(struct name *n, struct bytes from)
{
	xassert(from.len && from.len <= PUBSUB_TOPIC_MAX);
	n->len = (uint16_t)from.len;
	memcpy(n->b, from.data, from.len);
}

/**
 * struct outbox - messages of one topic on their way to the grid
 * @p: topics
 * @change: stores them
 * @topic: topic; its length is 0 when the outbox was never used
 * @posts: messages, in order
 * @taken: of them, those that the attempt under way stores
 * @busy: not idle
 * @waits: for the list of patterns
 * @op: reads the list of nodes
 * @key: where it lies
 * @head: topic as the last transaction left it
 * @text: it, encoded
 * @batch: messages, encoded
 * @batch_len: its length
 * @members: list of nodes, encoded
 * @members_len: its length
 * @members_of: struct wire_pubsub_topic.changes that it belongs to
 * @members_until: hybrid time at which the first of them ends
 * @used_ns: when it was last used
 */
struct outbox {
	struct pubsub *p;
	struct change change;
	struct name topic;
	struct cds_list_head posts;
	uint32_t taken;
	bool busy;
	bool waits;
	struct dht_op op;
	uint8_t key[PUBSUB_KEY_MAX];
	struct wire_pubsub_topic head;
	uint8_t text[128];
	uint8_t batch[DHT_INLINE_MAX];
	size_t batch_len;
	uint8_t members[MEMBERS_ROOM];
	size_t members_len;
	uint64_t members_of;
	uint64_t members_until;
	uint64_t used_ns;
};

/**
 * struct pubsub_feed - a topic or a pattern that this node follows
 * @p: topics
 * @node: in its bucket, or in the list of patterns
 * @name: topic or pattern
 * @pattern: which of them
 * @subs: subscriptions
 * @subs_n: how many
 * @known: @next is known: the topic is being followed
 * @next: number of the next message for the subscribers
 * @want: there are messages up to before this one
 * @said: subscribers as the grid knows them
 * @said_ns: when it was told; 0: never
 * @begins_ns: of a pattern: from then on every publisher knows of it
 * @linger_ns: it stays registered until then, even without subscriptions
 * @chore: the grid is being told
 * @looking: @op is under way
 * @fetching: ... and reads messages, not the topic
 * @looked_ns: when the topic was last looked at
 * @heard_ns: a topic that only patterns want: when a message came last
 * @op: reads the topic, or messages
 * @from: key that @op begins with
 * @to: key that it ends at
 */
struct pubsub_feed {
	struct pubsub *p;
	struct cds_list_head node;
	struct name name;
	bool pattern;
	struct cds_list_head subs;
	uint32_t subs_n;
	bool known;
	uint64_t next;
	uint64_t want;
	uint32_t said;
	uint64_t said_ns;
	uint64_t begins_ns;
	uint64_t linger_ns;
	bool chore;
	bool looking;
	bool fetching;
	uint64_t looked_ns;
	uint64_t heard_ns;
	struct dht_op op;
	uint8_t from[PUBSUB_KEY_MAX];
	uint8_t to[PUBSUB_KEY_MAX];
};

/**
 * struct chore - tell the grid how many subscribers a feed has here
 * @change: does it
 * @feed: feed
 * @count: how many, as it was when the attempt began
 * @head: topic
 * @exists: it is there
 * @read: it was read in this attempt
 * @text: it, encoded
 * @members: list of nodes, encoded
 * @busy: in use
 */
struct chore {
	struct change change;
	struct pubsub_feed *feed;
	uint32_t count;
	struct wire_pubsub_topic head;
	bool exists;
	bool read;
	uint8_t text[128];
	uint8_t members[MEMBERS_ROOM];
	bool busy;
};

/**
 * struct old - a batch that may be removed
 * @first: number of its first message
 * @last: and of its last one
 * @bytes: of its messages
 * @time: when they were published
 * @large: it is stored in chunks
 */
struct old {
	uint64_t first;
	uint64_t last;
	uint64_t bytes;
	uint64_t time;
	bool large;
};

/**
 * struct trimmer - removes what one topic does not keep
 * @p: topics
 * @turn: held while it is in use
 * @all: the topic is being deleted
 * @before: (@all) number of the first message that came after that began; 0 until it is known
 * @removal: (@all) who still waits for a reply
 * @topic: which
 * @get: reads keys
 * @key: first key of @get
 * @end: and the one behind the last
 * @change: removes
 * @old: oldest batches of the topic
 * @old_n: how many
 * @gone: ... of them that this attempt removes
 * @messages: messages in them
 * @head: topic
 * @text: it, encoded
 * @empty: nothing is left of it: who has subscribers is looked at, then it goes
 */
struct trimmer {
	struct pubsub *p;
	struct budget_claim turn;
	bool all;
	uint64_t before;
	struct pubsub_removal *removal;
	struct name topic;
	struct queued_op get;
	uint8_t key[PUBSUB_KEY_MAX];
	uint8_t end[PUBSUB_KEY_MAX];
	struct change change;
	struct old old[CHANGE_KEYS - 2];
	uint32_t old_n;
	uint32_t gone;
	uint64_t messages;
	struct wire_pubsub_topic head;
	uint8_t text[128];
	bool empty;
};

/**
 * struct sweep - goes through the topics of this node, page by page, to find those to trim
 * @timer: next page
 * @began_ns: when this pass began
 * @get: reads a page
 * @from: its first key
 * @from_len: its length; 0 between passes
 * @to: the key behind the last topic
 */
struct sweep {
	struct env_timer timer;
	uint64_t began_ns;
	struct queued_op get;
	uint8_t from[DHT_KEY_MAX];
	size_t from_len;
	uint8_t to[DHT_KEY_MAX];
};

/**
 * struct reading - a question of a subscriber with a name
 * @p: topics
 * @read: the question
 * @turn: for @change
 * @change: reads, and moves, how far it is; NULL before and after that
 * @found: the cursor was looked for, and there is none
 * @text: the cursor, encoded
 * @head: a topic that there was not yet, encoded
 * @next: number of the next message for it
 * @get: reads messages, or the topic
 * @expects: there should be messages, so the log is read before the topic
 * @from: first key of @get
 * @to: and the one behind the last
 * @sub: tells of new messages while there are none
 * @woken: it has, or has just begun to
 * @timer: next look
 * @until_ns: it waits no longer
 */
struct reading {
	struct pubsub *p;
	struct pubsub_read *read;
	struct budget_claim turn;
	struct change *change;
	bool found;
	uint8_t text[40 + USER_NAME_MAX];
	uint8_t head[128];
	uint64_t next;
	struct queued_op get;
	bool expects;
	uint8_t from[PUBSUB_KEY_MAX];
	uint8_t to[PUBSUB_KEY_MAX];
	struct pubsub_sub sub;
	bool woken;
	struct env_timer timer;
	uint64_t until_ns;
};

/* Transactions on the topics and groups of one bucket take turns (atomic.c). */
struct item_turns {
	struct budget turns;
	uint64_t committed_ns;
};

/**
 * struct pubsub - topics as a node sees them
 * @home: what it stands on
 * @cfg: limits
 * @outbox: see struct outbox
 * @waiting: messages for whose topic there is no outbox yet
 * @posts_n: messages under way
 * @bucket: topics that are followed
 * @patterns: patterns that are followed
 * @feeds: memory of both
 * @chore: see struct chore
 * @trimmer: see struct trimmer
 * @trimmers: turns for them
 * @sweep: see struct sweep
 * @readings: see struct reading
 * @cursors: their changes
 * @cursor_turns: for @cursors
 * @gets: for struct queued_op
 * @ranges: the same
 * @rounds: of consumer groups, by topic
 * @items: see struct item_turns
 * @tick: looks after what is followed
 * @first_bucket: where @tick begins; it rotates, so that no feed always comes last
 * @chores_wait: a feed has found no free chore
 * @looks: feeds that are looking
 * @hash_key: random, for the buckets
 * @list: patterns of all nodes, encoded
 * @list_len: its length
 * @list_ns: when the reading of it began; 0: it was never read
 * @list_op: reads it
 * @list_mem: its key
 * @list_key: the same
 * @list_reading: ... is under way
 * @list_began_ns: since when
 * @told: nodes to be told, while a message is being spread
 * @member: a list of nodes, while it is being changed
 * @count: counters
 */
struct pubsub {
	struct pubsub_home home;
	struct pubsub_config cfg;
	struct outbox *outbox;
	struct cds_list_head waiting;
	uint32_t posts_n;
	struct cds_list_head bucket[BUCKETS];
	struct cds_list_head patterns;
	struct pool feeds;
	struct chore chore[CHORES_MAX];
	struct trimmer trimmer[TRIMMERS_MAX];
	struct budget trimmers;
	struct sweep sweep;
	struct pool readings;
	struct pool cursors;
	struct budget cursor_turns;
	struct budget gets;
	struct budget ranges;
	struct cds_list_head rounds[BUCKETS];
	struct item_turns items[BUCKETS];
	struct env_timer tick;
	uint32_t first_bucket;
	bool chores_wait;
	uint32_t looks;
	uint64_t hash_key[2];
	uint8_t list[MEMBERS_ROOM];
	size_t list_len;
	uint64_t list_ns;
	struct dht_op list_op;
	uint8_t list_mem[PUBSUB_KEY_MAX];
	struct bytes list_key;
	bool list_reading;
	uint64_t list_began_ns;
	struct wire_node told[WIRE_PUBSUB_NODES];
	struct wire_pubsub_member member[WIRE_PUBSUB_NODES];
	struct pubsub_counters count;
};

/* Return: below BUCKETS. */
uint32_t pubsub_bucket(const struct pubsub *p, struct bytes name);

/* --- change.c --------------------------------------------------------------------- */

struct bytes key_batch(uint8_t *mem, struct bytes topic, uint64_t last);

void change_start(struct change *c);
void change_read(struct change *c, char letter, struct bytes topic, struct bytes more);
/* Forget it, whatever became of it. */
void change_stop(struct change *c);
/* The value is borrowed until the change is over; without data the key is deleted. */
void change_write(struct change *c, struct bytes key, struct bytes value);
/* Memory for the key of the next write. */
uint8_t *change_key(struct change *c);
void change_commit(struct change *c);
/* End now, without having changed anything. */
void change_give_up(struct change *c, int status);

/* --- op.c --------------------------------------------------------------------------- */
void queued_op_start(struct pubsub *p, struct queued_op *q, const struct dht_op *op);
void queued_op_stop(struct queued_op *q);

/* --- members.c: lists of nodes ------------------------------------------------------ */

/*
 * A list in which this node has @count subscribers of a feed, and from which who has not said
 * for long that it has some is gone. @changed: who looks at it has to know. Returns how many
 * nodes are in it, or a negative errno.
 */
int members_make(struct pubsub *p, struct bytes old, const struct pubsub_feed *feed, uint32_t count,
		 struct buf *out, bool *changed);
/* When does the first of a list end? */
uint64_t members_until(struct bytes list);
/* Tell all nodes that have subscribers of a topic. Returns how many subscribers that are. */
uint32_t members_tell(struct pubsub *p, const struct outbox *o);
/* Put the *@nodes nodes with subscribers of a topic into p->told. Return: the subscribers. */
uint32_t members_find(struct pubsub *p, struct bytes topic, struct bytes members,
		      struct bytes patterns, uint32_t *nodes);
/* Send a stored batch to the first @nodes nodes of p->told. */
void members_send(struct pubsub *p, struct bytes topic, struct bytes batch, uint32_t nodes);
/* Prepare @head for new messages; @stored is NULL for a new topic. Return: 0 or -EBADMSG. */
int topic_open(struct pubsub *p, uint64_t now, const struct bytes *stored,
	       struct wire_pubsub_topic *head);
/* Does one item hold so many messages, with so many bytes in all? */
bool batch_fits(uint32_t messages, size_t bytes);

/* Send a message to nodes, each of which passes it on to some of the others. */
void news_send(struct pubsub *p, struct wire_pubsub_news *news, const struct wire_node *to,
	       uint32_t n);

/* --- publish.c ---------------------------------------------------------------------- */
void outboxes_init(struct pubsub *p, struct arena *arena);

/* --- follow.c ----------------------------------------------------------------------- */
void feeds_init(struct pubsub *p, struct arena *arena);
uint32_t feed_subscribers(struct pubsub *p, struct bytes name, bool pattern);
/* This node was told of messages. */
void feeds_take(struct pubsub *p, struct bytes topic, const struct wire_pubsub_batch *b);
/*
 * Give the subscribers what they have not had. False: something before it is missing, and
 * nobody got anything.
 */
bool feed_deliver(struct pubsub *p, struct pubsub_feed *f, const struct wire_pubsub_batch *b);
/* The grid was told, or could not be. */
void feed_said(struct pubsub *p, struct pubsub_feed *f, int status, const struct chore *k);

/* --- chore.c ------------------------------------------------------------------------ */
void chores_init(struct pubsub *p);
/* Tell the grid how many subscribers there are. False: there is no room for it now. */
bool chore_start(struct pubsub *p, struct pubsub_feed *f);

/* --- read.c ------------------------------------------------------------------------- */
/* A read that is in progress ends as soon as it finds no message. */
void read_stop_waiting(struct pubsub_read *read);

/* --- retain.c ----------------------------------------------------------------------- */
/* Does a topic have more than it is to keep, or is it too old? */
bool topic_is_full(const struct pubsub *p, const struct wire_pubsub_topic *head);
/* Remove what it does not keep. Return: false if all trimmers are busy with other topics. */
bool topic_trim(struct pubsub *p, struct bytes topic);

/* --- sweep.c ------------------------------------------------------------------------ */
void sweep_start(struct pubsub *p);

/* --- fetch.c ------------------------------------------------------------------------ */
/* Look whether there is more than this node was told of; read what is missing. */
void feed_look(struct pubsub *p, struct pubsub_feed *f);
void feed_look_stop(struct pubsub *p, struct pubsub_feed *f);

#endif
