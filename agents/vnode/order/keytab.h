/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The idempotency keys that clients chose, with their replies; private to this layer.
 *
 * Which keys the table has follows from the applied entries alone, so all replicas execute and
 * refuse the same requests. Which replies it has does not: they arrive when the service has
 * computed them, and only change the response to a repeated request.
 */
#ifndef _XOS_ORDER_KEYTAB_H
#define _XOS_ORDER_KEYTAB_H

#include <vnode/order/order.h>

/* Expired keys that one log entry removes. The limit keeps the first entry after a pause short. */
constexpr uint32_t KEYTAB_REAP_MAX = 256;
/* Bytes of a key in a snapshot, and of the length that precedes a reply there. */
constexpr uint32_t KEYTAB_SAVED_KEY = 23;
constexpr uint32_t KEYTAB_SAVED_LEN = 4;

/* The last request of a session, or the request of a key. Stored in snapshots. */
enum osession_state : uint8_t {
	OSESSION_NEW,
	OSESSION_WORKING,
	OSESSION_REPLIED,
	OSESSION_FORGOTTEN,
};

/**
 * struct orequest - what is recorded of an applied request
 * @seq: its number in the session, or its fingerprint
 * @state: whether it has a reply
 * @reply: valid until the next change of the table
 */
struct orequest {
	uint64_t seq;
	enum osession_state state;
	struct bytes reply;
};

/**
 * struct keytab_pages - an array whose pages are allocated at their first use
 * @v: the pages, NULL where there is none
 * @n: length of @v
 * @bytes: size of a page
 */
struct keytab_pages {
	uint8_t **v;
	uint32_t n;
	uint32_t bytes;
};

/**
 * struct keytab_save - the keys that a snapshot has yet to get
 * @at: position of the next one; it stays in memory even if it has expired
 * @end: position after the last one
 * @owed: keytab_save() has more to write
 */
struct keytab_save {
	uint64_t at;
	uint64_t end;
	bool owed;
};

/**
 * struct keytab - a queue of keys, a hash index of it, and a queue of replies
 * @cfg: limits and the allocator
 * @stats: counters
 * @keys: a ring of keys
 * @buckets: first slot of each hash chain
 * @replies: a ring of replies
 * @callers: for each caller, the number of its keys
 * @bytes: memory of all pages
 * @started: keytab_start() was called; replicated state
 * @seed: of the hash function, local to this replica
 * @head: position of the next new key; positions only grow
 * @tail: position of the oldest key
 * @freed: the pages before this position are released
 * @bucket_n: buckets in use
 * @caller_n: callers that have keys
 * @reply_head: position of the next reply
 * @reply_tail: position of the oldest reply
 * @save: see there
 */
struct keytab {
	const struct order_config *cfg;
	struct order_stats *stats;
	struct keytab_pages keys;
	struct keytab_pages buckets;
	struct keytab_pages replies;
	struct keytab_pages callers;
	uint64_t bytes;
	bool started;
	uint64_t seed[2];
	uint64_t head;
	uint64_t tail;
	uint64_t freed;
	uint32_t bucket_n;
	uint32_t caller_n;
	uint64_t reply_head;
	uint64_t reply_tail;
	struct keytab_save save;
};

/* Both need a configuration with its defaults filled in. */
size_t keytab_arena_size(const struct order_config *cfg);
void keytab_init(struct keytab *t, struct arena *arena, const struct order_config *cfg,
		 struct order_stats *stats);

/* Before the first key. @random seeds the hash function. */
void keytab_start(struct keytab *t, uint64_t random);

/* Release all pages and return to the state after keytab_init(). */
void keytab_clear(struct keytab *t);

static inline uint32_t keytab_count(const struct keytab *t)
{
	return (uint32_t)(t->head - t->tail);
}

/* Return: false if the key is unknown, or has expired at @time_ns. */
bool keytab_find(struct keytab *t, uint64_t key, uint64_t time_ns, struct orequest *out);

/* May the caller of an entry with this time add a key? */
bool keytab_admits(struct keytab *t, const struct order_keep *keep, uint64_t time_ns);

/* Add a key that keytab_find() does not know at @time_ns. */
void keytab_add(struct keytab *t, uint64_t key, const struct orequest *r,
		const struct order_keep *keep, uint64_t time_ns);

/* Undo the latest keytab_add(), whose request has no reply. */
void keytab_undo(struct keytab *t, uint64_t key);

/* Store a reply if its request waits for one. The oldest replies make space for it. */
void keytab_reply(struct keytab *t, uint64_t key, uint64_t print, struct bytes reply);

/* Remove expired keys. Call it exactly once for each applied entry, with that entry's @keep. */
void keytab_reap(struct keytab *t, const struct order_keep *keep, uint64_t time_ns);

/*
 * Snapshots. keytab_save() writes the next keys that the table had at keytab_save_begin() into the
 * empty @out, and returns false if none are left. A started table without keys writes one empty
 * part. At most log_entries entries may be applied before keytab_save_end().
 */
void keytab_save_begin(struct keytab *t);
bool keytab_save(struct keytab *t, struct buf *out);
void keytab_save_end(struct keytab *t);

/* Add a part that keytab_save() wrote. Return: 0 or -EPROTO. */
[[nodiscard]] int keytab_load(struct keytab *t, struct bytes part);

/* Assert the invariants that take a pass over all keys. For tests. */
void keytab_check(struct keytab *t);

#endif
