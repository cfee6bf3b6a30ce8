/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Durable, ordered key-value store of one agent, asynchronous: a batch is
 * submitted, visible to reads at once, and reported when it is synced. Nothing
 * may be acknowledged to anybody before that report.
 *
 * Implementations: SQLite in WAL mode with a writer thread that commits all
 * batches of a tick in one transaction (database.c), memory with fault
 * injection for the simulator (store_mem.c). A failed sync is final: the
 * implementation reports it and refuses everything after it, because nobody
 * knows what is on the disk; the daemon then ends.
 *
 * Called from one thread, that of the event loop; completions arrive on it too,
 * in the order of submission, never from inside a call of this interface.
 */
#ifndef _XOS_STORE_STORE_H
#define _XOS_STORE_STORE_H

#include <stdbool.h>
#include <stdint.h>

#include <common/base/buf.h>
#include <common/base/bytes.h>
#include <common/base/list.h>
#include <common/base/prefetch.h>

#define STORE_KEY_MAX	   2048
#define STORE_VALUE_MAX	   (512 * 1024)
/* Operations in one batch. */
#define STORE_BATCH_MAX	   4096
/* Keys of one store_prefetch() or store_read(). */
#define STORE_PREFETCH_MAX 16

struct store;

/**
 * struct store_read - one key of store_read()
 * @key: key
 * @err: result: as store_get()
 * @value: result: the value
 * @memo: result: a word that was written with the value, or 0; a store may forget it
 * @next_memo: the word for a write that refers to this read (struct store_op); other writes have 0
 * @placed: private: @hash and @item are set
 * @hash: private
 * @item: private
 */
struct store_read {
	struct bytes key;
	int err;
	struct bytes value;
	uint32_t memo;
	uint32_t next_memo;
	bool placed;
	uint32_t hash;
	void *item;
};

/* The @len bytes at @at of a value equal those at @from of the value that it replaces. */
struct store_kept {
	uint32_t at;
	uint32_t from;
	uint32_t len;
};

/**
 * struct store_op - one change of a batch
 * @key: at most STORE_KEY_MAX bytes
 * @value: at most STORE_VALUE_MAX bytes; ignored when @del
 * @del: remove @key instead of setting it
 * @later_len: a hint, or 0: the value will soon be replaced by one of about this length
 * @kept: a hint, or zero: a part of @value that the log need not repeat. It may be wrong
 * @read: NULL, or a read of @key that is still valid and has found a value or -ENOENT, which saves
 *	a search. Either no operation of a batch has one, or all do and their keys differ
 */
struct store_op {
	struct bytes key;
	struct bytes value;
	bool del;
	uint32_t later_len;
	struct store_kept kept;
	struct store_read *read;
};

/**
 * struct store_ticket - a batch under way; memory of the caller until @done
 * @done: called once: status 0 when all operations are durable, else a negative errno
 * @ctx: argument of @done
 * @lazy: of the caller: nobody waits for it, so that it may become durable a few
 *	milliseconds later, together with others
 * @grows: of the caller: the batch adds data, so that a store with little space left refuses it
 * @disk_full: result of a refused submission: it lacked disk space, so a retry will not help soon
 * @node: of the implementation
 * @seq: of the implementation
 */
struct store_ticket {
	void (*done)(void *ctx, int status);
	void *ctx;
	bool lazy;
	bool grows;
	bool disk_full;
	struct cds_list_head node;
	uint64_t seq;
};

/**
 * typedef store_visit_fn - sees one item of a scan
 * @ctx: argument of the scan
 * @key: key, valid during the call
 * @value: value, valid during the call
 *
 * Must not call the store. Return: true to go on.
 */
typedef bool (*store_visit_fn)(void *ctx, struct bytes key, struct bytes value);

/**
 * struct store_ops - what an implementation provides
 * @get: append the value of a key to @value: 0, -ENOENT, -EMSGSIZE, -EIO
 * @scan: visit items with @from <= key < @to in order (@to empty: no upper bound): 0 or -EIO
 * @submit: apply @n operations as one atomic batch; keys and values are copied.
 *	0 (then @ticket->done follows), or -EINVAL over a limit, -ENOSPC when
 *	too much is unsynced, -EIO after a failure (then it does not follow)
 * @prefetch: see store_prefetch(); may be NULL
 * @read: see store_read(); may be NULL
 * @position: see store_position(); may be NULL
 */
struct store_ops {
	int (*get)(struct store *store, struct bytes key, struct buf *value);
	int (*scan)(struct store *store, struct bytes from, struct bytes to, store_visit_fn visit,
		    void *ctx);
	int (*submit)(struct store *store, const struct store_op *ops, uint32_t n,
		      struct store_ticket *ticket);
	void (*prefetch)(struct store *store, const struct bytes *keys, uint32_t n);
	void (*read)(struct store *store, struct store_read *reads, uint32_t n, struct buf *copies);
	uint64_t (*position)(struct store *store);
};

/**
 * struct store - an implementation; embedded as first member by each
 * @ops: its functions
 */
struct store {
	const struct store_ops *ops;
};

static inline int store_get(struct store *store, struct bytes key, struct buf *value)
{
	return store->ops->get(store, key, value);
}

static inline int store_scan(struct store *store, struct bytes from, struct bytes to,
			     store_visit_fn visit, void *ctx)
{
	return store->ops->scan(store, from, to, visit, ctx);
}

/*
 * A number that has risen when a batch that is not lazy is reported as durable. It never falls, not
 * even in a crash, unless the store loses synced data. Return: 0 if the store keeps none.
 */
static inline uint64_t store_position(struct store *store)
{
	return store->ops->position ? store->ops->position(store) : 0;
}

/* The cost of scanning a record with a value of @len bytes, in units of a short record. */
static inline uint32_t store_weight(size_t len)
{
	return 1 + (uint32_t)(len / 1024);
}

[[nodiscard]] static inline int store_submit(struct store *store, const struct store_op *ops,
					     uint32_t n, struct store_ticket *ticket)
{
	return store->ops->submit(store, ops, n, ticket);
}

/**
 * store_prefetch() - announce reads, so that their CPU cache misses overlap; it changes no result
 * @store: store
 * @keys: keys
 * @n: how many, at most STORE_PREFETCH_MAX
 */
static inline void store_prefetch(struct store *store, const struct bytes *keys, uint32_t n)
{
	if (store->ops->prefetch)
		store->ops->prefetch(store, keys, n);
}

/* As store_read(), but each value is copied. A read stays valid until its key is written. */
static inline void store_read_copies(struct store *store, struct store_read *reads, uint32_t n,
				     struct buf *copies)
{
	for (struct store_read *r = reads; r < reads + n; r++) {
		size_t at = copies->len;

		r->memo = 0;
		r->placed = false;
		r->err = store_get(store, r->key, copies);
		r->value = bytes_of(copies->data + at, copies->len - at);
	}
}

/**
 * store_read() - read several keys that are about to be written
 * @store: store
 * @reads: the keys and the results, which are valid until the next store_submit()
 * @n: how many, 1 to STORE_PREFETCH_MAX
 * @copies: memory for the values that the store cannot lend
 */
static inline void store_read(struct store *store, struct store_read *reads, uint32_t n,
			      struct buf *copies)
{
	(store->ops->read ?: store_read_copies)(store, reads, n, copies);
}

/* The bytes of a typical record, to prefetch before its length is known. */
#define STORE_RECORD_TYPICAL 256

#endif
