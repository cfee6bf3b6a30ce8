/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Records in memory: one table of those that a node holds for others, and one of its own. Memory
 * is allocated in units of one size, and accounted for by namespace.
 */
#ifndef _XOS_DIRECTORY_TABLE_H
#define _XOS_DIRECTORY_TABLE_H

#include <common/base/arena.h>
#include <common/base/list.h>
#include <directory/kad/tree.h>
#include <directory/spaces.h>

/* Namespaces with entries, deleted ones included. */
#define TABLE_SHARES   (2 * DIR_SPACES_MAX)
/* A record with its proof. */
#define TABLE_DATA_MAX (DIR_RECORD_MAX + WIRE_DIR_PROOF_MAX)

/**
 * struct table_share - what one namespace has in a table
 * @space: hash of its name
 * @units: memory; the share is free if this is 0 and @overflow_ns has passed
 * @records: live entries that are not copies in an index
 * @dead: entries in @tombstones
 * @overflow_ns: a record was refused that would be stored until then
 * @reserved: it is the namespace of the machines, which the others cannot crowd out
 * @tombstones: entries that may be discarded early, the oldest first
 */
struct table_share {
	uint64_t space;
	uint32_t units;
	uint32_t records;
	uint32_t dead;
	uint64_t overflow_ns;
	bool reserved;
	struct cds_list_head tombstones;
};

/**
 * struct table_entry - a record, a copy of one in an index bucket, or a mark (pht.h)
 * @by_id: bucket and number of the record
 * @by_key: holder: namespace and hash of the key, and number; only if @keyed
 * @primary: provider: bucket of the record that an index entry copies
 * @code: provider: place of an index entry, see struct pht_key
 * @by_time: expiry, in env_now() time
 * @link: in a list of tombstones, or in one of the provider's queues
 * @data: the record, then its proof
 * @version: of the record
 * @stamp: holder: of the last message; provider: changes with the entry
 * @key_hash: of the record's key
 * @len: bytes of the record
 * @proof_len: bytes of the proof
 * @acked: provider: one bit for each holder of the bucket that has acknowledged it
 * @share: its namespace
 * @copies: holder: nodes at which its provider stores it
 * @depth: provider: how far a tombstone has descended in an index
 * @gone: the record was withdrawn
 * @dropped: holder: it is kept only to recognise older messages
 * @counted: it is one of the share's records
 * @buried: it is one of the share's tombstones
 * @keyed: it is in the tree of keys
 * @pending: provider: its first round of sending has not ended
 * @first: provider: no holder has acknowledged any version of it
 * @awaited: provider: a client is told if it is refused
 * @retried: provider: it has been sent again after a holder failed
 */
struct table_entry {
	struct tree_node by_id;
	union {
		struct tree_node by_key;
		struct {
			uint64_t primary;
			uint64_t code;
		};
	};
	struct tree_node by_time;
	struct cds_list_head link;
	struct table_chunk *data;
	uint64_t version;
	uint64_t stamp;
	uint32_t key_hash;
	uint16_t len;
	uint16_t proof_len;
	uint16_t acked;
	uint8_t share;
	uint8_t copies;
	uint8_t depth;
	bool gone;
	bool dropped;
	bool counted;
	bool buried;
	bool keyed;
	bool pending;
	bool first;
	bool awaited;
	bool retried;
};

/**
 * struct table - entries
 * @pool: units
 * @records_max: records of one namespace, and as many tombstones
 * @n: entries
 * @serial: makes the keys of @by_time unique
 * @evicted: tombstones discarded early
 * @by_id: tree
 * @by_key: tree
 * @by_time: tree
 * @share: namespaces
 */
struct table {
	struct pool pool;
	uint32_t records_max;
	uint32_t n;
	uint64_t serial;
	uint64_t *evicted;
	struct tree_node *by_id;
	struct tree_node *by_key;
	struct tree_node *by_time;
	struct table_share share[TABLE_SHARES];
};

size_t table_arena_size(uint32_t records_max);
void table_init(struct table *t, struct arena *arena, uint32_t records_max, uint64_t *evicted);
/* The share of a namespace; NULL if it has none and @make is false, or if none is free. */
struct table_share *table_share(struct table *t, struct bytes space, uint64_t now_ns, bool make);
/* Is there memory for one more entry of a namespace? Discards its tombstones to make some. */
bool table_admits(struct table *t, struct table_share *s);

/* The entry with this number, or NULL. */
struct table_entry *table_find(const struct table *t, uint64_t bucket, uint64_t id);
/* The first entry of a bucket from this number on, or NULL. */
struct table_entry *table_from(const struct table *t, uint64_t bucket, uint64_t id);
/* The entry after @e in its bucket, or NULL. */
struct table_entry *table_next(const struct table *t, const struct table_entry *e);

/**
 * table_put() - add an entry, or replace the data of one
 * @t: table
 * @s: its namespace
 * @bucket: bucket
 * @id: number
 * @held: record and proof
 * @until_ns: expiry
 *
 * Return: the entry, in no list and not counted; NULL without memory, and nothing has changed.
 */
struct table_entry *table_put(struct table *t, struct table_share *s, uint64_t bucket, uint64_t id,
			      const struct wire_dir_held *held, uint64_t until_ns);
/* Count an entry as a record of its namespace. */
void table_count(struct table *t, struct table_entry *e);
/* Make an entry a tombstone that may be discarded early. May discard another one. */
void table_bury(struct table *t, struct table_entry *e);
/* Take an entry out of its list. */
void table_unlink(struct table *t, struct table_entry *e);
void table_set_until(struct table *t, struct table_entry *e, uint64_t until_ns);
/* Copy record and proof to @out, which has space for both; the result borrows from it. */
struct wire_dir_held table_read(const struct table_entry *e, uint64_t now_ns, uint8_t *out);
void table_del(struct table *t, struct table_entry *e);
/* Return: how many entries had expired. */
uint32_t table_expire(struct table *t, uint64_t now_ns);

static inline uint64_t table_until(const struct table_entry *e)
{
	return e->by_time.major;
}

#endif
