/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Streams. The entries, the groups, and each group's consumers and pending entries are trees of
 * one collection. Documentation/design/redis-types.rst has the format.
 */
#ifndef _XOS_REDIS_STREAM_STREAM_H
#define _XOS_REDIS_STREAM_STREAM_H

#include <frontends/redis/types/tree.h>

/* Milliseconds in the upper half, the sequence number in the lower. Arenas align to 8 bytes. */
typedef unsigned __int128 stream_id __attribute__((aligned(8)));

#define ID_MAX	     (~(stream_id)0)
#define ID_LEN	     16
#define ID_TEXT_MAX  42
/* The number of entries that a group has read is not known. */
#define READ_UNKNOWN (-1)
/* Approximate trimming removes whole blocks of this many entries by default. */
#define STREAM_BLOCK 100

static inline uint64_t stream_block(const struct redis *r)
{
	return r->stream_block ? r->stream_block : STREAM_BLOCK;
}

/**
 * struct stream - a stream that a command works on
 * @k: @k.v.head is the number of entries; @k.v.count also counts the state, groups and consumers
 * @last: the greatest ID that was ever added
 * @deleted: the greatest ID that XDEL removed
 * @added: entries that were ever added
 * @trees: the last tree number in use
 */
struct stream {
	struct coll k;
	stream_id last;
	stream_id deleted;
	uint64_t added;
	uint64_t trees;
};

/* @last was delivered last, as number @read of all entries. @tree and @tree + 1 are its own. */
struct group {
	struct stream *s;
	struct bytes name;
	stream_id last;
	int64_t read;
	uint64_t tree;
};

/* @tree has the IDs of its pending entries. */
struct consumer {
	struct bytes name;
	uint64_t seen_ms;
	uint64_t tree;
};

/* An entry that was delivered and not acknowledged. */
struct pending {
	stream_id id;
	uint64_t delivered_ms;
	uint64_t deliveries;
	struct bytes consumer;
};

static inline stream_id id_make(uint64_t ms, uint64_t seq)
{
	return (stream_id)ms << 64 | seq;
}

static inline stream_id id_load(const uint8_t *at)
{
	return id_make(be64_load(at), be64_load(at + 8));
}

static inline struct bytes id_key(uint8_t key[static ID_LEN], stream_id id)
{
	be64_store(key, (uint64_t)(id >> 64));
	be64_store(key + 8, (uint64_t)id);
	return bytes_of(key, ID_LEN);
}

static inline uint64_t stream_length(const struct stream *s)
{
	return s->k.v.head;
}

static inline struct tree stream_entries(struct stream *s)
{
	return (struct tree){ &s->k, 0 };
}

static inline struct tree stream_groups(struct stream *s)
{
	return (struct tree){ &s->k, 1 };
}

static inline struct tree group_pending(const struct group *g)
{
	return (struct tree){ &g->s->k, g->tree };
}

static inline struct tree group_consumers(const struct group *g)
{
	return (struct tree){ &g->s->k, g->tree + 1 };
}

static inline struct tree consumer_pending(const struct group *g, const struct consumer *who)
{
	return (struct tree){ &g->s->k, who->tree };
}

/* The time since @ms, which another node's clock may have put in the future. */
static inline int64_t idle_since(const struct call *c, uint64_t ms)
{
	return c->work->now_ms > ms ? (int64_t)(c->work->now_ms - ms) : 0;
}

/* id.c */
/* "MS-SEQ", or "MS" with the sequence number @seq. */
bool id_parse(struct bytes text, uint64_t seq, stream_id *id);
enum call_result call_bad_id(struct call *c);
enum call_result arg_id(struct call *c, struct bytes arg, stream_id *id);
/* Also "-" and "+". */
enum call_result arg_id_or_edge(struct call *c, struct bytes arg, uint64_t seq, stream_id *id);
/* Also "(ID". The result is inclusive. */
enum call_result arg_id_bound(struct call *c, struct bytes arg, bool end, stream_id *id);
struct bytes id_text(char text[static ID_TEXT_MAX], stream_id id);
enum call_result reply_id(struct call *c, stream_id id);

/* stream.c */
enum call_result stream_open(struct call *c, struct bytes key, struct stream *s);
/* Its second half, once @s->k is open. */
enum call_result stream_state_read(struct stream *s);
enum call_result stream_ensure(struct stream *s);
enum call_result stream_save(struct stream *s, const char *event);
/* Add an entry. @fields are names and values in turn. It does not change the state. */
enum call_result stream_append(struct stream *s, stream_id id, const struct bytes *fields,
			       size_t n);
/* The next name or value of a stored entry. */
bool entry_field_next(struct bytes *fields, struct bytes *out);
void reply_entry(struct call *c, struct entry e);
enum call_result reply_entries(struct call *c, const struct entries *e);
/* The ID of the first entry; 0 if there is none. */
enum call_result stream_first(struct stream *s, stream_id *first);
/* From a tree whose keys are IDs, up to @limit (0: all) entries in [@from, @to]. */
enum call_result ids_range(struct tree t, stream_id from, stream_id to, uint64_t limit,
			   bool reverse, struct entries *out);

/* group.c */
enum call_result xgroup_decode(struct stream *s, struct entry e, struct group *g);
enum call_result xgroup_find(struct stream *s, struct bytes name, struct group *g, bool *found);
/* Assign the trees of a new group, and store it. */
enum call_result xgroup_create(struct group *g);
enum call_result xgroup_save(const struct group *g);
enum call_result xgroup_destroy(const struct group *g);
/* Open the stream in argument 1 and its group in argument 2, or fail with NOGROUP. */
enum call_result xgroup_open(struct call *c, struct stream *s, struct group *g);
/* The group has been given the entry @id. @first is that of stream_first(). */
void xgroup_advance(struct group *g, stream_id id, stream_id first);
/* Entries that the group has yet to read. Return: false if deletions make that unknown. */
bool xgroup_lag(const struct group *g, stream_id first, int64_t *lag);

enum call_result consumer_decode(const struct group *g, struct entry e, struct consumer *who);
enum call_result consumer_find(const struct group *g, struct bytes name, struct consumer *who,
			       bool *found);
/* Create the consumer unless it exists, and record that it was seen at @ms. */
enum call_result consumer_touch(const struct group *g, struct bytes name, uint64_t ms,
				struct consumer *who);
enum call_result consumer_destroy(const struct group *g, const struct consumer *who,
				  uint64_t *pending);

enum call_result pending_decode(const struct group *g, struct entry e, struct pending *p);
enum call_result pending_find(const struct group *g, stream_id id, struct pending *p, bool *found);
/* Up to @limit pending entries in [@from, @to], of @who or with NULL of the whole group. */
enum call_result pending_range(const struct group *g, const struct consumer *who, stream_id from,
			       stream_id to, uint64_t limit, struct pending **out, size_t *n);
/* Store @p as pending for @who, and take it from the consumer that had it. */
enum call_result pending_assign(const struct group *g, const struct consumer *who,
				struct pending p);
enum call_result pending_remove(const struct group *g, const struct pending *p);

#endif
