/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The subscribers' side of a node. Each file of this directory owns one member of struct pubsub. */
#ifndef _XOS_PUBSUB_FEED_FEED_H
#define _XOS_PUBSUB_FEED_FEED_H

#include <urcu/hlist.h>

#include <common/base/bounds.h>
#include <common/base/index.h>
#include <pubsub/alias.h>
#include <pubsub/pubsub_priv.h>

/* A missing message is read from the store if its notification is this late. */
#define GAP_NS		    (2 * ENV_SEC)
/* Pause before a failed registration is repeated. A lingering subscription ends as much later. */
#define DELAY_NS	    (500 * ENV_MS)
/* Notifications wait at most this long for an earlier message. */
#define INBOX_HOLD_NS	    (10 * ENV_SEC)
/* Patterns that a node lists one by one. With more, it lists one that covers them all. */
#define PATTERNS_LISTED_MAX 128
/* A node lists itself after this many consecutive parents have not responded. */
#define PARENTS_TRIED	    3
/* Longest name of an alias that PUBSUB CHANNELS can report. */
#define LABEL_MAX	    WIRE_PUBSUB_LABEL_LEN

/* A place in a queue whose entries all have the same delay, and are thus in order of @due_ns. */
struct due {
	struct cds_list_head node;
	uint64_t due_ns;
};

static inline void due_set(struct due *d, struct cds_list_head *queue, uint64_t due_ns)
{
	d->due_ns = due_ns;
	cds_list_del(&d->node);
	cds_list_add_tail(&d->node, queue);
}

/* Return: the first entry if it is due, after removing it; else NULL. */
static inline struct due *due_take(struct cds_list_head *queue, uint64_t now)
{
	struct due *d = cds_list_first_entry(queue, struct due, node);

	if (cds_list_empty(queue) || d->due_ns > now)
		return NULL;
	cds_list_del_init(&d->node);
	return d;
}

/**
 * struct pubsub_feed - a topic or a pattern that this node follows
 * @by_name: in the hash table of all feeds
 * @by_anchor: of a pattern: in the index of patterns.c
 * @subs: subscriptions that have begun
 * @waiting: of a topic: the others, oldest first
 * @queued: of a topic: in the queue for registration. Of a pattern: in the list of all
 * @check: when follow.c examines it next
 * @lease: when its registration is renewed; or, if it is @quiet, when it is discarded
 * @poll: when its topic is read next
 * @read: the read in flight, or NULL
 * @parent: see relay.c; NULL if this node is listed itself
 * @children: see relay.c
 * @channel: of an alias: a copy of the name that it stands for; without data if that is unknown
 * @time: of a topic: the messages up to this hybrid time are accounted for. Of a pattern: later
 *	ones are due; UINT64_MAX until it is listed
 * @first: number of the first message that it has tracked; 0 until that is known
 * @next: number of the next message for the subscribers
 * @want: the messages before this one are read from the store
 * @from: number of the first message after its registration
 * @stamp: commit time of the newest version of the topic that this node has accounted for
 * @changed: commit time of the newest version that an owner has reported
 * @polled_ns: when its last successful poll began
 * @since_ns: of a pattern: its creation. Of a @quiet topic: its last notification
 * @subs_n: subscriptions of both lists, and those of @children
 * @listed: their number in the store
 * @len: bytes of @name
 * @failures: consecutive registrations that have failed
 * @attempts: of its registration, if those begin with a probe (register.c)
 * @parents_lost: consecutive parents that have not responded
 * @seeking: patterns have missed messages before @first; nothing is delivered until those are found
 * @channel_read: a message has been examined for @channel
 * @pattern: it is a pattern
 * @quiet: only patterns want this topic
 * @stale: it must be registered even if @listed is right
 * @removal: if it is queued, then as a topic that has only lost subscribers
 * @registering: that transaction is in flight
 * @suspect: @poll is in the queue of topics that may have missed a notification
 * @name: topic or pattern
 */
struct pubsub_feed {
	struct index_node by_name;
	struct cds_hlist_node by_anchor;
	struct cds_list_head subs;
	struct cds_list_head waiting;
	struct cds_list_head queued;
	struct due check;
	struct due lease;
	struct due poll;
	struct feed_read *read;
	struct relay *parent;
	struct cds_hlist_head children;
	struct buf channel;
	uint64_t time;
	uint64_t first;
	uint64_t next;
	uint64_t want;
	uint64_t from;
	uint64_t stamp;
	uint64_t changed;
	uint64_t polled_ns;
	uint64_t since_ns;
	uint32_t subs_n;
	uint32_t listed;
	uint32_t len;
	uint8_t failures;
	uint8_t attempts;
	uint8_t parents_lost;
	bool seeking;
	bool channel_read;
	bool pattern;
	bool quiet;
	bool stale;
	bool removal;
	bool registering;
	bool suspect;
	uint8_t name[] counted_by(len);
};

static inline struct bytes feed_name(const struct pubsub_feed *f)
{
	return bytes_of(f->name, f->len);
}

/* Is the feed known to lag behind the store? */
static inline bool feed_lags(const struct pubsub_feed *f)
{
	return f->want > f->next || f->changed > f->stamp || f->seeking;
}

/* Buckets of a hash table of feeds: a power of two. */
static inline uint32_t feed_buckets(const struct pubsub_config *cfg)
{
	uint32_t n = 1;

	while (n < cfg->memory / 2048)
		n *= 2;
	return n;
}

/* follow.c */
size_t feeds_arena_size(const struct pubsub_config *cfg);
void feeds_init(struct pubsub *p, struct arena *arena);
struct pubsub_feed *feed_find(struct pubsub *p, struct bytes name, bool pattern);
/* The feed for a topic that has changed. Return: NULL if it is not wanted, or without memory. */
struct pubsub_feed *feed_notified(struct pubsub *p, struct bytes topic);
/* Do patterns need the name behind this alias? feed_channel_set() takes it from any of its batches. */
bool feed_lacks_channel(const struct pubsub *p, const struct pubsub_feed *f);
void feed_channel_set(struct pubsub *p, struct pubsub_feed *f, const struct wire_pubsub_batch *b);
/* Report a loss to the subscriptions of a topic or a pattern. */
void subs_lost(struct pubsub_feed *f);
/* Examine the feed in this event-loop iteration, or after DELAY_NS. */
void feed_check(struct pubsub *p, struct pubsub_feed *f, bool delayed);
/* Call the subscription's @ready. An error ends it. */
void sub_begin(struct pubsub *p, struct pubsub_sub *sub, int status);
/* The same for those of a list up to struct pubsub_sub.serial @last. */
void subs_begin(struct pubsub *p, struct cds_list_head *waiting, uint64_t last, int status);

/* register.c */
size_t registrar_arena_size(void);
void registrar_init(struct pubsub *p, struct arena *arena);
void registrar_add(struct pubsub *p, struct pubsub_feed *f);
/* Start the registrations that are queued, and the renewals that are due. */
void registrar_run(struct pubsub *p);
/* Count a failed registration. Return: true if its subscriptions fail; false if they wait. */
bool registration_fails(uint8_t *failures, int status);

/* patterns.c */
size_t patterns_arena_size(const struct pubsub_config *cfg);
void patterns_init(struct pubsub *p, struct arena *arena);
void patterns_add(struct pubsub *p, struct pubsub_feed *f);
void patterns_remove(struct pubsub *p, struct pubsub_feed *f);

/* Zeroed at first. */
struct pattern_walk {
	uint32_t shapes_done;
	struct cds_hlist_node *next;
};

/* Return: the next pattern of this node that matches @name, or NULL. */
struct pubsub_feed *patterns_next(struct pubsub *p, struct bytes name, struct pattern_walk *walk);
/* Return: the subscriptions of those patterns. */
uint32_t patterns_count(struct pubsub *p, struct bytes name);
/* Return: the lowest struct pubsub_feed.time of the patterns that may match, or UINT64_MAX. */
uint64_t patterns_since(struct pubsub *p, struct bytes topic);
/* Report to them that messages up to @time are lost. An empty @topic stands for any. */
void patterns_lost(struct pubsub *p, struct bytes topic, uint64_t time);

/* discover.c */
size_t discovery_arena_size(void);
/* @streaming: the change stream is complete. Return: true if it is needed. */
bool discovery_tick(struct pubsub *p, bool streaming);
void discovery_interrupted(struct pubsub *p);
uint64_t discovery_checked_ns(const struct pubsub *p);
uint64_t discovery_watermark(const struct pubsub *p);
/* A topic whose messages were delivered up to @time is no longer tracked. */
void discovery_discard(struct pubsub *p, uint64_t time, uint64_t notified_ns);

/* relay.c */
/* A feed that has a parent keeps it. @provisional: the list is not full, so it registers again soon. */
void relay_attach(struct pubsub *p, struct pubsub_feed *f, const struct env_peer *parent,
		  bool provisional);
/* Send the number of subscribers to the parent, if there is one. 0 detaches the feed. */
void relay_request(struct pubsub *p, struct pubsub_feed *f, uint32_t count);
bool relay_responds(const struct pubsub_feed *f);
bool relay_recv(struct pubsub *p, const struct env_peer *from, const struct wire_header *h);
void relay_news(struct pubsub *p, struct wire_pubsub_news *news);
void relays_tick(struct pubsub *p);

/* listing.c */
size_t listing_arena_size(void);
void listing_init(struct pubsub *p, struct arena *arena);
void listing_add(struct pubsub *p, struct pubsub_feed *pattern);
void listing_remove(struct pubsub *p, struct pubsub_feed *pattern);
/* A pattern has gained the subscription @sub, or with NULL has lost one. */
void listing_changed(struct pubsub *p, struct pubsub_sub *sub);
/* Return: the oldest pattern, or NULL. */
const struct pubsub_feed *listing_oldest(const struct pubsub *p);
/* All patterns, linked by struct pubsub_feed.queued, and their common literal prefix. */
struct cds_list_head *listing_patterns(struct pubsub *p);
struct bytes listing_prefix(const struct pubsub *p);
/* Return: the number of patterns if a cover stands for them, else 0. */
uint32_t listing_covers(const struct pubsub *p);
/* Set whether this node needs a session. Return: true if it has one in the store. */
bool listing_session(struct pubsub *p, bool wanted);

/* inbox.c */
size_t inbox_arena_size(void);
void inbox_init(struct pubsub *p, struct arena *arena);
void inbox_recv(struct pubsub *p, const struct wire_pubsub_news *news);
/* A poll has found that the version @stamp of a topic has the messages before @end. */
void inbox_expect(struct pubsub *p, struct bytes topic, uint64_t end, uint64_t stamp);
/* Deliver what no longer has to wait. */
void inbox_run(struct pubsub *p);
/* Deliver a stored batch of the commit time @stamp, from @f->next to before @f->want. It must leave no gap. */
void feed_deliver(struct pubsub *p, struct pubsub_feed *f, const struct wire_pubsub_batch *b,
		  uint64_t stamp);

/* arrival.c */

/**
 * struct arrival - how a message has reached this node
 * @announced: it is delivered in the place of its notification
 * @rerouted: a later notification of its origin was received before that one
 * @origin: the node of its publisher; 0 if that is unknown
 * @earliest: the commit time in its notification is at least this
 * @stamp: and at most this
 */
struct arrival {
	bool announced;
	bool rerouted;
	uint32_t origin;
	uint64_t earliest;
	uint64_t stamp;
};

size_t origins_arena_size(void);
/* Record the receipt of a notification. Return: struct arrival.rerouted. */
bool notification_record(struct pubsub *p, uint32_t origin, uint64_t serial);
/* Record a message. Return: true if it is late, because a later one of its sender may have come first. */
bool arrival_record(struct pubsub *p, const struct arrival *a);
/* Record it for a client; @topic is a hash. Return: false if the client may have got that later one. */
bool arrival_admit(struct pubsub_order *order, uint64_t topic, const struct arrival *a, bool late);

/* fetch.c */
size_t poller_arena_size(void);
void poller_init(struct pubsub *p, struct arena *arena);
void poller_tick(struct pubsub *p);
/* Set whether the owners are to report changed topics, because there are too many to poll. */
void poller_stream(struct pubsub *p, bool wanted);
/* Track the topic from message @first on, or earlier if the one of the time @previous is due too. */
void feed_track(struct pubsub *p, struct pubsub_feed *f, uint64_t first, uint64_t previous);
/* The item of a topic has this version. @ctx is the struct pubsub. */
void feed_changed(void *ctx, struct bytes key, const struct dht_version *version);
/* Would this node have noticed a lost notification of the topic, except for the latest ones? */
bool feed_is_polled(const struct pubsub *p, const struct pubsub_feed *f);
void feed_untrack(struct pubsub *p, struct pubsub_feed *f);
/* Read the messages before @f->want, or else the topic. Return: false if it cannot start now. */
bool feed_read(struct pubsub *p, struct pubsub_feed *f);
/* The same after DELAY_NS, unless the messages have arrived by then. */
void feed_suspect(struct pubsub *p, struct pubsub_feed *f);

#endif
