/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of the topics share. Nobody outside of this folder includes it. */
#ifndef _XOS_PUBSUB_PUBSUB_PRIV_H
#define _XOS_PUBSUB_PUBSUB_PRIV_H

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/base/mutant.h>
#include <common/base/slab.h>
#include <kv/api/guard.h>
#include <pubsub/batches.h>
#include <pubsub/migrate/layout1.h>
#include <pubsub/pubsub.h>
#include <pubsub/reader.h>
#include <pubsub/retain.h>
#include <common/wire/generated/pubsub.h>
#include <kv/runner/retry.h>

/* Time for a change of the grid, all attempts. */
#define CHANGE_NS	    (5 * ENV_SEC)
/* The same for a change that keeps losing to the consumers and publishers of other nodes. */
#define CHANGE_CONTENDED_NS (30 * ENV_SEC)
/* Keys that one change writes. */
#define CHANGE_KEYS	    18
/* Nodes that a node tells of a message itself; they tell the others. */
#define NEWS_FAN	    32
/* A node says so long that it has subscribers, and says it again after a third of this. */
#define LEASE_NS	    (60 * ENV_SEC)
/* The lease of an entry that depends on the session of its node. */
#define LONG_LEASE_NS	    (24 * 3600 * ENV_SEC)
/* What a node knows of the patterns of others is at most so old when it publishes. */
#define PATTERNS_NS	    (200 * ENV_MS)
/* How often a node looks at each topic that it follows, for messages that it was not told of. */
#define POLL_NS		    (2 * ENV_SEC)
#define TICK_NS		    (100 * ENV_MS)
/* Topics looked at, or read from, at once. */
#define LOOKS_MAX	    16
/* Buckets of topics. */
#define BUCKETS		    256
/* Topics that one transaction publishes to or registers. */
#define CHANGE_TOPICS_MAX   32
/* What a message takes in a batch besides its bytes; what the batch takes. */
#define MESSAGE_COST	    8
#define BATCH_COST	    64
/* Topics that are trimmed at once. */
#define TRIMMERS_MAX	    8
/* Topics that a sweep reads at once. */
#define SWEEP_PAGE	    128
/* Bytes of a list of nodes. */
#define MEMBERS_ROOM	    (DHT_INLINE_MAX)
/* Bytes of the item of a topic. */
#define TOPIC_ITEM_MAX	    192
/* What a message counts toward struct pubsub_limits besides its bytes. */
#define STORED_COST	    64
/* Subscribers may still have to read a message of this age from the store. */
#define FRESH_US	    (10 * ENV_SEC / 1000)
/* The item of an evicted topic stays this long, so that patterns can detect the loss. */
#define EMPTY_KEEP_NS	    (600 * ENV_SEC)

/* The values of struct wire_pubsub_topic.hold. HOLD_OVER: it also exceeds its share of a limit. */
enum topic_hold : uint8_t { HOLD_NONE = 0, HOLD_READER = 2, HOLD_OVER = 3 };

/* Did a holding reader await the oldest message when the topic was last trimmed? */
static inline bool topic_is_held(const struct wire_pubsub_topic *head)
{
	return head->hold == HOLD_READER || head->hold == HOLD_OVER;
}

static inline bool topic_is_empty(const struct wire_pubsub_topic *head)
{
	return head->first == head->next && !head->pinned;
}

static inline uint64_t topic_size(const struct wire_pubsub_topic *head)
{
	return head->bytes + (head->next - head->first) * STORED_COST + head->pinned;
}

/* What a topic counts toward the limits of the grid and of a user. Each of its keys has the name. */
static inline uint64_t topic_charge(const struct wire_pubsub_topic *head, size_t name_len)
{
	return topic_size(head) + (head->next - head->first + 1) * name_len + TOPIC_ITEM_MAX;
}

/* Would the store take a key that ends with @name for a receipt or a subkey, and so hide it? */
bool name_is_marked(struct bytes name);

static inline bool topic_is_valid(struct bytes topic)
{
	return topic.len && !name_is_marked(topic);
}

/* Return: the time of the last message that was published, or 0. */
static inline uint64_t topic_newest(const struct wire_pubsub_topic *head)
{
	return head->first < head->next ? head->time : head->dropped;
}

struct change;

/* Step @i has read a value, or with NULL found none. Return: 0, or an error that ends the change. */
typedef int (*change_each_fn)(struct change *c, uint32_t i, const struct bytes *stored);

/* The arguments and the progress of change_steps(). */
struct change_steps {
	struct txn_step *step;
	uint32_t n;
	uint32_t started;
	uint32_t ended;
	change_each_fn each;
	void (*then)(struct change *c);
};

/**
 * struct change - a transaction that reads some of the grid's items and writes others,
 *	again from the start when another one came first
 * @p: topics
 * @begin: reads or writes first; of its owner, as the next two
 * @got: has read a key: @status 0 or -ENOENT, @value valid during the call
 * @end: is over: 0; -ECANCELED others came first until the time was over; as struct txn_commit
 * @prepare: before each attempt, if set; may bound its version. Returns false to make none
 * @guards: if set, lists the keys whose other writers must wait after repeated conflicts; gets @ctx
 * @ctx: of its owner
 * @guard: of those keys, or NULL
 * @txn: attempt under way
 * @read: a read
 * @n: writes
 * @write: they
 * @steps: those in progress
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
	bool (*prepare)(struct change *c, uint64_t *until);
	void (*guards)(void *ctx, struct dht_guard_list *list);
	void *ctx;
	struct dht_guard *guard;
	struct txn *txn;
	struct txn_step read;
	uint32_t n;
	struct txn_step write[CHANGE_KEYS];
	struct change_steps steps;
	uint8_t key[CHANGE_KEYS + 1][PUBSUB_KEY_MAX];
	struct txn_commit commit;
	struct txn_retry retry;
	bool active;
};

/*
 * A read that waits for a slot (op.c). @done gets @op. @search has a topic if it reads batches.
 * An owner that limits its reads itself sets @immediate. They take no slot.
 */
struct queued_op {
	struct pubsub *p;
	struct dht_op op;
	struct layout1_search search;
	void (*done)(struct dht_op *op);
	struct budget_claim turn;
	bool immediate;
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
 * struct old - a batch that may be removed
 * @first: number of its first message
 * @last: and of its last one
 * @bytes: of its messages
 * @time: when they were published
 * @large: it is stored in chunks
 * @pending: a holding group has a pending message in it
 */
struct old {
	uint64_t first;
	uint64_t last;
	uint64_t bytes;
	uint64_t time;
	bool large;
	bool pending;
};

/* What it counts toward topic_size(). */
static inline uint64_t old_size(const struct old *old)
{
	return old->bytes + (old->last + 1 - old->first) * STORED_COST;
}

/* The holding reader with the lowest @number so far; without a @name if there is none. */
struct slowest {
	uint64_t number;
	struct name name;
};

/**
 * struct readers - what the holding readers of a topic await
 * @generation: struct wire_pubsub_topic.readers before they were read
 * @known: they have been read
 * @next: the first message that one of them has never received, or UINT64_MAX
 * @foreign: the oldest message that one awaits whose owner is not the trimmer's user, or UINT64_MAX
 * @pending: the most pending messages of one group, without those in pinned batches
 * @oldest: by the oldest message that it awaits
 * @idle: of those that have not been written for long, by the oldest message that is due to it
 * @dead_letters: as @oldest, of the groups that hold dead letters
 * @unheld: as @oldest, of the readers that lack the permission to hold; 0 for a group that has had losses
 * @keep_topic: the topic has a group or a holding reader
 */
struct readers {
	uint32_t generation;
	bool known;
	uint64_t next;
	uint64_t foreign;
	uint64_t pending;
	struct slowest oldest;
	struct slowest idle;
	struct slowest dead_letters;
	struct slowest unheld;
	bool keep_topic;
};

/* A topic that is reported (pubsub_alert()), and trimmed periodically until the cause is gone. */
struct alert {
	struct pubsub *p;
	struct name topic;
	struct name reader;
	struct env_timer timer;
	uint64_t recheck_ns;
};

/* The topic with this hash is not examined again before @until_ns. */
struct trim_pause {
	uint64_t hash;
	uint64_t until_ns;
};

/**
 * struct pinned_pass - a trimmer's pass over the pinned batches of its topic (pinned.c)
 * @active: it is in progress
 * @kept: an earlier page has a batch that stays
 * @more: the current page is not the last
 * @from: its first message
 * @first: struct wire_pubsub_topic.first when it was read
 * @began_ns: when the pass began
 */
struct pinned_pass {
	bool active;
	bool kept;
	bool more;
	uint64_t from;
	uint64_t first;
	uint64_t began_ns;
};

/**
 * struct trimmer - removes what one topic does not keep
 * @p: topics
 * @turn: held while it is in use
 * @all: the topic is being deleted
 * @before: (@all) number of the first message that came after that began; 0 until it is known
 * @removal: (@all) who still waits for a reply
 * @user: (@all) see struct pubsub_user_removal; empty for an administrator
 * @topic: which
 * @get: reads keys
 * @key: first key of @get; of batches, both keys
 * @end: the key after the last
 * @change: removes
 * @old: oldest batches of the topic
 * @old_n: how many
 * @unmoved: see struct layout1_search
 * @gone: ... of them that this attempt removes
 * @pins: those of them that it pins instead
 * @messages: messages in the others
 * @evicted: those of them that go because of accounts.c
 * @freed: their topic_charge()
 * @readers: read after @old and @head
 * @pinned: see struct pinned_pass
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
	struct name user;
	struct name topic;
	struct queued_op get;
	uint8_t key[DHT_KEY_MAX + PUBSUB_KEY_MAX];
	uint8_t end[PUBSUB_KEY_MAX];
	struct change change;
	struct old old[CHANGE_KEYS - 2];
	uint32_t old_n;
	bool unmoved;
	uint32_t gone;
	uint32_t pins;
	uint64_t messages;
	uint64_t evicted;
	uint64_t freed;
	struct readers readers;
	struct pinned_pass pinned;
	struct wire_pubsub_topic head;
	uint8_t text[TOPIC_ITEM_MAX];
	bool empty;
};

/**
 * struct sweep - goes through the topics of this node, page by page, to find those to trim
 * @timer: next page
 * @began_ns: when this pass began
 * @whole: it covers all topics of the grid, for accounts.c
 * @get: reads a page
 * @from: its first key
 * @from_len: its length; 0 between passes
 * @to: the key behind the last topic
 * @due: the topics of the last page that need a trimmer
 * @due_n: their number
 * @due_at: those that have got one
 */
struct sweep {
	struct env_timer timer;
	uint64_t began_ns;
	bool whole;
	struct queued_op get;
	uint8_t from[DHT_KEY_MAX];
	size_t from_len;
	uint8_t to[DHT_KEY_MAX];
	struct name due[SWEEP_PAGE];
	uint32_t due_n;
	uint32_t due_at;
};

/**
 * struct reading - a question of a subscriber with a name
 * @p: topics
 * @read: the question
 * @turn: for @change
 * @change: reads, and moves, how far it is; NULL before and after that
 * @found: the cursor was looked for, and there is none
 * @text: the cursor, encoded; in struct pubsub.memory
 * @head: the topic, encoded
 * @later: first message of the batch that the log has in place of @next, or 0
 * @next: number of the next message for it
 * @get: reads messages, or the topic
 * @expects: there should be messages, so the log is read before the topic
 * @sub: tells of new messages while there are none
 * @woken: it has, or has just begun to
 * @timer: next look
 * @until_ns: it waits no longer
 * @keys: the two bounds of @get
 */
struct reading {
	struct pubsub *p;
	struct pubsub_read *read;
	struct budget_claim turn;
	struct change *change;
	bool found;
	uint8_t *text;
	uint8_t head[TOPIC_ITEM_MAX];
	uint64_t later;
	uint64_t next;
	struct queued_op get;
	bool expects;
	struct pubsub_sub sub;
	bool woken;
	struct env_timer timer;
	uint64_t until_ns;
	uint8_t keys[];
};

/* After a forwarded round, the next one waits until then for this many calls. A hint. */
struct group_linger {
	uint64_t until_ns;
	uint32_t calls;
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
 * @limits: further ones
 * @keep_all: they may be out of date, so none applies
 * @listed_max: a node that finds this many in the list of a topic attaches to one of them
 * @memory: for subscriptions, waiting notifications and cached lists
 * @session: random; identifies this incarnation of the node
 * @serial: of the newest subscription
 * @publisher: see outbox.h
 * @feeds: see feed/follow.c
 * @registrar: see feed/register.c
 * @patterns: see feed/patterns.c
 * @listing: see feed/listing.c
 * @inbox: see feed/inbox.c
 * @poller: see feed/fetch.c
 * @discovery: see feed/discover.c
 * @parents: see feed/relay.c
 * @children: the same
 * @accounts: see accounts.c
 * @overdrawn: see overdrawn.c
 * @mover: see migrate/layout1.c
 * @reader1: see migrate/reader1.c
 * @dead_letters: see dead_letters.c; NULL while none are being moved
 * @origins: see feed/arrival.c
 * @notifications: those that this node has originated
 * @alert: see struct alert
 * @refusing: the items of the topics of PUBSUB_ALERT_FULL
 * @paused: topics that had nothing to remove
 * @pinned_paused: topics whose pinned batches have just been examined
 * @trimmer: see struct trimmer
 * @trimmers: turns for them
 * @sweep: see struct sweep
 * @cursors: the changes of struct reading
 * @cursor_turns: for @cursors
 * @gets: for struct queued_op
 * @ranges: the same
 * @rounds: of consumer groups, by topic
 * @linger: by the key of the group
 * @items: see struct item_turns
 * @hash_key: random, for the buckets
 * @told: nodes to be told, while a message is being spread
 * @member: a list of nodes, while it is being changed
 * @count: counters
 */
struct pubsub {
	struct pubsub_home home;
	struct pubsub_config cfg;
	struct pubsub_limits limits;
	bool keep_all;
	uint32_t listed_max;
	struct slab memory;
	uint64_t session;
	uint64_t serial;
	struct publisher *publisher;
	struct feeds *feeds;
	struct registrar *registrar;
	struct patterns *patterns;
	struct listing *listing;
	struct inbox *inbox;
	struct poller *poller;
	struct discovery *discovery;
	struct cds_list_head parents;
	struct cds_list_head children;
	struct accounts *accounts;
	struct overdrawn *overdrawn;
	struct layout1_mover *mover;
	struct reader1_writer *reader1;
	struct dead_letters *dead_letters;
	struct origins *origins;
	uint64_t notifications;
	struct alert alert[PUBSUB_ALERTS][PUBSUB_ALERT_TOPICS];
	struct wire_pubsub_topic refusing[PUBSUB_ALERT_TOPICS];
	struct trim_pause paused[BUCKETS];
	struct trim_pause pinned_paused[BUCKETS];
	struct trimmer trimmer[TRIMMERS_MAX];
	struct budget trimmers;
	struct sweep sweep;
	struct pool cursors;
	struct budget cursor_turns;
	struct budget gets;
	struct budget ranges;
	struct cds_list_head rounds[BUCKETS];
	struct group_linger linger[BUCKETS];
	struct item_turns items[BUCKETS];
	uint64_t hash_key[2];
	struct wire_node told[2 * WIRE_PUBSUB_NODES];
	struct wire_pubsub_member member[WIRE_PUBSUB_NODES];
	struct pubsub_counters count;
};

/* Identifies this incarnation of the node as the origin of messages; never 0. */
static inline uint32_t pubsub_origin(const struct pubsub *p)
{
	return (uint32_t)p->session ?: 1;
}

/* Zeroed memory of p->memory, or NULL. A quarter is kept for the delivery of messages. */
void *subscriber_alloc(struct pubsub *p, size_t len);
/* Append a value to @mem, which must have the capacity. */
struct bytes pubsub_encode(const struct wire_set *set, const void *value, struct buf *mem);
uint64_t pubsub_hash(const struct pubsub *p, struct bytes name);
/* Return: below BUCKETS. */
uint32_t pubsub_bucket(const struct pubsub *p, struct bytes name);

/* --- change.c --------------------------------------------------------------------- */

void change_init(struct change *c, struct pubsub *p, void (*begin)(struct change *c),
		 void (*end)(struct change *c, int status), void *ctx);
void change_start(struct change *c);
void change_read(struct change *c, char letter, struct bytes topic, struct bytes more);
/* Forget it, whatever became of it. */
void change_stop(struct change *c);
/* The value is borrowed until the change is over; without data the key is deleted. */
void change_write(struct change *c, struct bytes key, struct bytes value);
/* Memory for the key of the next write. */
uint8_t *change_key(struct change *c);
void change_commit(struct change *c);
/* Run the caller's steps concurrently, and call @then after the last. */
void change_steps(struct change *c, struct txn_step *step, uint32_t n, change_each_fn each,
		  void (*then)(struct change *c));
/* As change_write() and change_commit(), with the caller's steps. */
struct txn_step change_step(struct bytes key, struct bytes value);
void change_commit_steps(struct change *c, struct txn_step *step, uint32_t n);
/* Do two keys of each of these topics fit in a small transaction (TXN_SMALL_KEY_BYTES)? */
bool change_fits(uint32_t topics, size_t names_len);
/* The attempt has had no effect: repeat it. */
void change_lost(struct change *c);
/* End now, without having changed anything. */
void change_give_up(struct change *c, int status);

/* --- op.c --------------------------------------------------------------------------- */
void queued_op_start(struct pubsub *p, struct queued_op *q, const struct dht_op *op);
/* Read the batches of @topic from message @number on. See batches_range() for @keys. */
void queued_search_start(struct pubsub *p, struct queued_op *q, struct dht_op op,
			 struct bytes topic, uint64_t number, uint8_t *keys);
void queued_op_stop(struct queued_op *q);

/* --- members.c: lists of nodes ------------------------------------------------------ */

/* Decode the live entries of other nodes into p->member. @own is zeroed if there is none. */
int members_others(struct pubsub *p, struct bytes stored, struct wire_pubsub_members *list,
		   struct wire_pubsub_member *own);
/* Add an entry of this node to such a list. */
struct wire_pubsub_member *members_add_own(struct pubsub *p, struct wire_pubsub_members *list,
					   uint32_t count, uint64_t lease_ns);
bool member_is_own(const struct pubsub *p, const struct wire_pubsub_member *m);
/* Is it a live pattern that matches the @name of @topic? */
bool member_matches(struct pubsub *p, const struct wire_pubsub_member *m, struct bytes topic,
		    struct bytes name);
/* When does the first of a list end? */
uint64_t members_until(struct bytes list);

/* The arguments of pubsub_subscribers(), and the results of members_find(), which start at 0. */
struct audience {
	struct bytes topic;
	struct bytes name;
	struct bytes members;
	struct bytes patterns;
	uint32_t subscribers;
	uint32_t nodes;
};

/* Put the nodes with subscribers into p->told. */
void members_find(struct pubsub *p, struct audience *a);
/* Notify them of messages that were committed at @stamp, and follow one of the time @previous. */
void members_send(struct pubsub *p, const struct audience *a, const struct wire_pubsub_batch *batch,
		  uint64_t stamp, uint64_t previous);
/* Prepare @head for new messages; @stored is NULL for a new topic. Return: 0 or -EBADMSG. */
int topic_open(struct pubsub *p, uint64_t now, const struct bytes *stored,
	       struct wire_pubsub_topic *head);
/* Append messages of @user, with @bytes in all. */
void topic_append(struct wire_pubsub_topic *head, uint32_t user, uint32_t messages, size_t bytes);
/* Does one item hold so many messages, with so many bytes in all? */
bool batch_fits(uint32_t messages, size_t bytes);

/* Send a message to nodes, each of which passes it on to some of the others. */
void news_send(struct pubsub *p, struct wire_pubsub_news *news, const struct wire_node *to,
	       uint32_t n);

/* --- read.c ------------------------------------------------------------------------- */
/* A read that is in progress ends as soon as it finds no message. */
void read_stop_waiting(struct pubsub_read *read);

/* --- retain.c ----------------------------------------------------------------------- */
/* Does a topic have more than it is to keep, is it too old, or is it being deleted? */
bool topic_is_full(const struct pubsub *p, const struct wire_pubsub_topic *head);
/* Remove what it does not keep. Return: false if all trimmers are busy with other topics. */
bool topic_trim(struct pubsub *p, struct bytes topic);
/* The steps of a trimmer that pinned.c shares. */
void trim_read(struct trimmer *t);
void trim_over(struct trimmer *t, int status);
/* Return: false if the batch is malformed. */
bool old_decode(const struct dht_item *item, struct old *old);
void old_delete(struct trimmer *t, const struct old *old);
void trim_commit(struct trimmer *t);

/* --- pinned.c ----------------------------------------------------------------------- */
/* May the trimmer go on past a batch with a pending message? */
bool pinning_wanted(const struct trimmer *t);
/* Return: true if it has started a pass over the pinned batches. That ends with trim_read(). */
bool pinned_pass_start(struct trimmer *t);
/* The transaction of a page has read the topic, and has ended. */
void pinned_release(struct trimmer *t);
void pinned_page_end(struct trimmer *t);

/* --- backlog.c ---------------------------------------------------------------------- */
/* Find out what the readers await of @t->old, and then start @t->change. */
void readers_read(struct trimmer *t);
/* Does a holding reader await a message of this batch? */
bool old_is_awaited(const struct trimmer *t, const struct old *old);
bool backlog_exceeded(const struct pubsub *p, const struct wire_pubsub_topic *head);
/* A trimmer has ended a transaction. */
void alerts_update(struct trimmer *t, bool exists);
/* Return: 0 if the topic accepts messages, else PUBSUB_FULL. */
int topic_admit(struct pubsub *p, struct bytes topic, const struct wire_pubsub_topic *head);

/* --- accounts.c --------------------------------------------------------------------- */

/**
 * struct pressure - what the limits of the grid and of its user demand of a topic
 * @before: evict the messages before this time that no reader awaits
 * @refuse_at: if it is held, refuse messages from this topic_charge() on; 0: never
 * @examine: it is large, so look for its readers even if no message is old enough for eviction
 * @recent: a limit was exceeded recently
 * @known: this node applies those limits; otherwise the other members are 0
 */
struct pressure {
	uint64_t before;
	uint64_t refuse_at;
	bool examine;
	bool recent;
	bool known;
};

size_t accounts_arena_size(void);
void accounts_add(struct pubsub *p, const struct wire_pubsub_topic *head, size_t name_len);
void accounts_freed(struct pubsub *p, uint32_t user, uint64_t size);
/* A sweep has ended; if @measured, it has added the topics. Return: true if the next is urgent. */
bool accounts_plan(struct pubsub *p, bool measured);
/* Does this node apply a limit that is exceeded or was set explicitly? */
bool accounts_watched(const struct pubsub *p);
struct pubsub_refusal accounts_refusal(const struct pubsub *p, uint32_t user);
struct pressure accounts_pressure(const struct pubsub *p, const struct wire_pubsub_topic *head);

/* --- overdrawn.c -------------------------------------------------------------------- */

/* The first @barred users may not even publish together with an acknowledgement. */
struct user_list {
	uint32_t n;
	uint32_t barred;
	uint32_t v[WIRE_PUBSUB_USERS];
};

size_t overdrawn_arena_size(void);
void overdrawn_store(struct pubsub *p, const struct user_list *users);
/* Return: 0 if @user may publish, else PUBSUB_FULL. @consumes: as in struct pubsub_staged. */
int user_admit(struct pubsub *p, uint32_t user, struct bytes topic, bool consumes);

/* --- sweep.c ------------------------------------------------------------------------ */
void sweep_start(struct pubsub *p);

#endif
