/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shared by the files of the directory. */
#ifndef _XOS_DIRECTORY_DIR_PRIV_H
#define _XOS_DIRECTORY_DIR_PRIV_H

#include <directory/directory.h>
#include <select/routing/rank.h>

/* --- map.c: records by their numbers ------------------------------------------------------ */

#define MAP_BUCKETS 256

/**
 * struct dir_piece - a record in a map
 * @next: of the same bucket, with a higher number
 * @id: number
 * @version: version
 * @until_ns: when its time is over
 * @space: hash of its namespace
 * @key_hash: of its key
 * @stamp: of the message that brought it last
 * @seen: times that this version was given
 * @gone: it was withdrawn
 * @dropped: it is not to be held any more; kept for a moment, as older messages may follow
 * @len: bytes of @record
 * @record: the message
 */
struct dir_piece {
	struct dir_piece *next;
	uint64_t id;
	uint64_t version;
	uint64_t until_ns;
	uint64_t space;
	uint32_t key_hash;
	uint64_t stamp;
	uint32_t seen;
	bool gone;
	bool dropped;
	uint16_t len;
	uint8_t record[DIR_RECORD_MAX];
};

/**
 * struct dir_map - records, in the order of their numbers
 * @pool: where pieces come from
 * @n: records
 * @bucket: by the first bits of the number
 */
struct dir_map {
	struct pool *pool;
	uint32_t n;
	struct dir_piece *bucket[MAP_BUCKETS];
};

/* The record with this number, or the first one behind it; NULL at the end. */
struct dir_piece *dir_map_from(const struct dir_map *map, uint64_t id);

/**
 * dir_map_put() - take a record in, in place of an older one
 * @map: map
 * @m: decoded record
 * @record: its bytes
 * @until_ns: when its time is over
 *
 * Return: 1; 0 when there is a newer one; -ENOBUFS.
 */
int dir_map_put(struct dir_map *map, const struct wire_dir_record *m, struct bytes record,
		uint64_t until_ns);

void dir_map_del(struct dir_map *map, uint64_t id);
void dir_map_clear(struct dir_map *map);

/* --- held.c: records kept for others ------------------------------------------------------ */

/* Bytes of records in one answer. */
#define HELD_ANSWER_MAX (64 * 1024)

void held_store(struct directory *d, const struct env_peer *from, struct bytes msg);
void held_ask(struct directory *d, const struct env_peer *from, struct bytes msg);

/**
 * held_put() - keep a record
 * @d: directory
 * @provider: who wants that
 * @m: the record
 *
 * Return: whether that is done, or something newer was.
 */
bool held_put(struct directory *d, const struct xos_id *provider, const struct wire_dir_store *m);

/**
 * held_each() - the records that somebody wants
 * @d: directory
 * @want: which; its text must be a query
 * @from: number to begin with
 * @notes: flags for warnings about the query are added
 * @fn: called for each, those that were withdrawn too; returns false to stop
 * @ctx: its argument
 *
 * Return: the number of the record that it stopped at, 0 at the end.
 */
uint64_t held_each(struct directory *d, const struct kad_want *want, uint64_t from,
		   struct query_notes *notes,
		   bool (*fn)(void *ctx, const struct dir_piece *p, uint32_t left_ms), void *ctx);

/* --- own.c: records that this node provides with backend kad ------------------------------- */

/* Who holds a record, and who held it before. */
#define OWN_HOLDERS_MAX (2 * DIR_REPLICAS_MAX)

/**
 * struct dir_own - a record that this node provides
 * @d: directory
 * @id: its number, 0 when this place is free
 * @gone: it was withdrawn
 * @until_ns: when its time is over
 * @place: where it lies
 * @replicas: nodes that are to hold it
 * @ask_id: number of the questions to them, 0 when nobody is asked
 * @look: who is nearest? NULL when that is not being asked
 * @task: who waits for the end; NULL: nobody
 * @timer: next time to ask again, or to store it again
 * @stamp: of these questions
 * @tries: times that holders were asked
 * @holders_n: in @holder
 * @holder: who holds it, and who is to forget it (@drop); @known: and has said so
 * @len: bytes of @record
 * @record: the message
 */
struct dir_own {
	struct directory *d;
	uint64_t id;
	bool gone;
	uint64_t until_ns;
	struct trie_key place;
	uint8_t replicas;
	uint64_t ask_id;
	struct kad_look *look;
	struct dir_task *task;
	struct env_timer timer;
	uint64_t stamp;
	uint32_t tries;
	uint32_t holders_n;
	struct own_holder {
		struct env_peer peer;
		bool known;
		bool drop;
	} holder[OWN_HOLDERS_MAX];
	uint16_t len;
	uint8_t record[DIR_RECORD_MAX];
};

/**
 * own_provide() - store a record at others, now and until its time is over
 * @d: directory
 * @task: ends when that was done for the first time
 * @m: decoded record
 * @record: its bytes
 *
 * Return: 0, -ENOBUFS.
 */
int own_provide(struct directory *d, struct dir_task *task, const struct wire_dir_record *m,
		struct bytes record);
/* Does this node know that it provides the record with this number? */
bool own_is_live(const struct directory *d, uint64_t id);
/* Any record that this node provides in a namespace; false if there is none. */
bool own_example(const struct directory *d, struct bytes space, struct wire_dir_record *out);
void own_init(struct directory *d);
void own_forget_task(struct directory *d, const struct dir_task *task);
bool own_answer(struct directory *d, const struct env_peer *from, const struct wire_dir_answer *m);

/* --- ring.c: records in the key store ------------------------------------------------------ */

/* Longest key of a record or of its place in an index. */
#define RING_DIR_KEY_MAX 448
/* Ranges of an index that a condition means: numbers, texts, all else. */
#define RING_DIR_RANGES	 3
/* Steps of a change: the record, twice, and its places in indexes before and after. */
#define RING_DIR_STEPS	 (2 + 2 * DIR_INDEX_MAX)

/* A page may end at a key that is none of the directory's. */
struct dir_range {
	uint8_t from[DHT_KEY_MAX];
	uint8_t to[RING_DIR_KEY_MAX];
	uint16_t from_len;
	uint16_t to_len;
};

/**
 * struct dir_ring - what a task does in the key store
 * @read: reading
 * @run: changing
 * @reading: @read is under way
 * @running: @run is
 * @tries: times that a change was tried
 * @ranges_n: in @range
 * @range_at: which one is being read
 * @range: ranges to read
 * @steps_n: in @step
 * @step: steps of @run
 * @key: their keys
 * @key_len: and lengths
 * @old_len: bytes of @old, 0 when there is no record
 * @old: the record as it is
 * @new_len: bytes of @new, 0 when it is to go
 * @new: the record as it is to be
 */
struct dir_ring {
	struct dht_op read;
	struct txn_run run;
	bool reading;
	bool running;
	uint32_t tries;
	uint32_t ranges_n;
	uint32_t range_at;
	struct dir_range range[RING_DIR_RANGES];
	uint32_t steps_n;
	struct txn_step step[RING_DIR_STEPS];
	uint8_t key[RING_DIR_STEPS][RING_DIR_KEY_MAX];
	uint16_t key_len[RING_DIR_STEPS];
	uint16_t old_len;
	uint8_t old[DIR_RECORD_MAX];
	uint16_t new_len;
	uint8_t new[DIR_RECORD_MAX];
};

void ring_dir_change(struct dir_task *t);
void ring_dir_query(struct dir_task *t);
void ring_dir_clean(struct dir_task *t);
void ring_dir_stop(struct dir_task *t);
void ring_dir_clean_run(struct directory *d);

/* --- index.c: keys in the key store -------------------------------------------------------- */

/* All keys of the directory. */
void dir_index_all(struct dir_range *out);
/*
 * Is there a namespace, or an index of it, for which this key of the directory is? Return: bytes
 * that its keys have in common, 0 when there is none.
 */
uint16_t dir_index_used(const struct dir_spaces *all, struct bytes key);
/* Where the records of a namespace are: all of them, and what comes behind. */
void dir_index_records(const struct dir_space *s, struct dir_range *out);
/* The key of one record. Return: its length. */
uint16_t dir_index_record(const struct dir_space *s, struct bytes key,
			  const struct xos_id *provider, uint8_t out[RING_DIR_KEY_MAX]);
/* The records with one key, of all providers. */
void dir_index_key(const struct dir_space *s, struct bytes key, struct dir_range *out);
/* Where a record stands in the i-th index. Return: length of that key, 0 when it does not. */
uint16_t dir_index_place(const struct dir_space *s, uint32_t i, const struct wire_dir_record *m,
			 const struct attr_set *set, uint8_t out[RING_DIR_KEY_MAX]);
/**
 * dir_index_plan() - where the records that match a query may be
 * @s: namespace
 * @q: query
 * @out: ranges of an index, or of all records
 *
 * Return: how many ranges.
 */
uint32_t dir_index_plan(const struct dir_space *s, const struct query *q,
			struct dir_range out[RING_DIR_RANGES]);

/* --- task.c: operations -------------------------------------------------------------------- */

/* Lookups of one query at once. */
#define TASK_LOOKS 4

/**
 * struct dir_task - an operation under way
 * @d: directory
 * @op: of the client; NULL when the place is free
 * @waits: for the namespaces
 * @cleaning: the directory's own: removes expired records from the key store
 * @space: the namespace
 * @timer: the time is over, or there is something to end
 * @query: what is wanted
 * @parts_next: next part of the namespace to look for
 * @again: parts in which something is in doubt are read again, without the condition
 * @looks_n: lookups under way
 * @look: they
 * @missing: some of the namespace was not read
 * @ended: what is left to do is to tell the client
 * @found: records that may match
 * @ring: what it does in the key store
 * @notes: flags for warnings about the query
 * @uncollected: records that match and are only counted, not kept in @found
 */
struct dir_task {
	struct directory *d;
	struct directory_op *op;
	bool waits;
	bool cleaning;
	struct dir_space space;
	struct env_timer timer;
	struct query query;
	uint32_t parts_next;
	bool again;
	uint32_t looks_n;
	struct kad_look *look[TASK_LOOKS];
	bool missing;
	bool ended;
	struct query_notes notes;
	uint32_t uncollected;
	struct dir_map found;
	struct dir_ring ring;
};

/* The namespaces are known, or could not be read. */
void task_ready(struct dir_task *t, int status);
void task_end(struct dir_task *t, int status);
/* Microseconds since 1970, but for each call a later one. */
uint64_t task_stamp(struct directory *d);
/* A record that may match was found. */
void task_found(struct dir_task *t, const struct wire_dir_held *held);
struct dir_task *task_new(struct directory *d, struct directory_op *op);

/* --- answer.c: from what was found to what is given ----------------------------------------- */

/* Return: 0 when the query has only clauses that records know, else -EINVAL. */
int answer_check(const struct query *q, struct query_error *err);
void answer_give(struct dir_task *t);
/* Keep a record of the ring backend if it matches; there is one copy of each. */
void answer_take(struct dir_task *t, const struct wire_dir_record *m,
		 const struct wire_dir_held *held);

/* Does a record match? @set is filled with its attributes, and its key as "key". */
bool record_matches(const struct query *q, const struct wire_dir_record *m, struct attr_set *set);

/* --- names.c: the namespaces as this node knows them ---------------------------------------- */

/**
 * struct dir_names - the namespaces
 * @all: they
 * @read: reading them
 * @reading: it is under way
 * @known: they were read, at @read_ns
 * @changed: and have changed since
 * @read_ns: when
 */
struct dir_names {
	struct dir_spaces all;
	struct dht_op read;
	bool reading;
	bool known;
	bool changed;
	uint64_t read_ns;
};

/* Call task_ready() when the namespaces are known; perhaps at once. */
void names_want(struct directory *d, struct dir_task *t);

/* --- all ----------------------------------------------------------------------------------- */

/**
 * struct directory - everything
 * @env: environment
 * @cfg: configuration
 * @kad: overlay
 * @count: counters
 * @names: namespaces
 * @held_pool: memory of @held
 * @found_pool: memory of what is found
 * @held: records kept for others
 * @own: records provided with backend kad
 * @task: operations; the last one is the directory's own
 * @last_stamp: last result of task_stamp()
 * @clean: next time to remove expired records
 * @clean_op: the operation that does it
 * @clean_space: namespace that is next
 * @clean_rest: it removes what is left of namespaces and indexes that are not there any more
 * @query: of who asks for records
 * @set: attributes that are looked at
 * @shown: attributes that are given
 * @piece: records in order, as rank.h wants them
 * @extra: their keys
 * @ranked: scratch of rank.h
 * @out: room for an answer
 * @held_out: records of it
 */
struct directory {
	struct env *env;
	struct directory_config cfg;
	struct kad kad;
	struct directory_counters count;
	struct dir_names names;
	struct pool held_pool;
	struct pool found_pool;
	struct dir_map held;
	struct dir_own *own;
	struct dir_task task[DIRECTORY_OPS_MAX + 1];
	uint64_t last_stamp;
	struct env_timer clean;
	struct directory_op clean_op;
	uint32_t clean_space;
	bool clean_rest;
	struct query query;
	struct attr_set set;
	struct attr_set shown;
	struct found_piece piece[DIRECTORY_FOUND_MAX / FOUND_PIECE];
	struct found_extra extra[DIRECTORY_FOUND_MAX];
	struct found *ranked[DIRECTORY_FOUND_MAX];
	const struct dir_piece *record[DIRECTORY_FOUND_MAX];
	uint8_t out[HELD_ANSWER_MAX + 4096];
	struct wire_dir_held held_out[WIRE_DIR_HELD_MAX];
};

#endif
