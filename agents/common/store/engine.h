/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A storage engine: the committed rows of a database. The event loop reads them while the writer's
 * thread changes them. sqlite/engine.c and rocksdb/engine.c are the implementations.
 */
#ifndef _XOS_STORE_ENGINE_H
#define _XOS_STORE_ENGINE_H

#include <common/store/database.h>
#include <common/store/merge.h>
#include <common/store/writer.h>

/* Changes that commit together. The items are shared with the map of uncommitted rows. */
struct engine_batch {
	struct store_job job;
	uint64_t seq;
	uint32_t n;
	struct store_item *items[];
};

/**
 * struct engine_usage - the state of an engine's files
 * @used: bytes that hold rows
 * @free: bytes that could return to the file system
 * @rows: a rough estimate
 * @patches: the durable format allows patches in the journal
 * @wanted: a routine step of reclaiming has work to do
 * @useful: an eager one has
 */
struct engine_usage {
	uint64_t used;
	uint64_t free;
	uint64_t rows;
	bool patches;
	bool wanted;
	bool useful;
};

/* Either thread may call @report, with -EBADMSG for damage and a @reason that names the file. */
struct engine_errors {
	void (*report)(void *ctx, int err, const char *reason);
	void *ctx;
};

struct engine {
	const struct engine_ops *ops;
	struct engine_errors errors;
};

/**
 * struct engine_ops - what an engine provides. It reports the cause of an -EIO to its @errors.
 * @get: on the event loop: as store_get()
 * @scan: on the event loop: pass the rows from @from on to @merge, until that ends
 * @commit: on the writer's thread, as the next two: make a list of struct engine_batch durable,
 *	atomically. An error for which store_may_retry() is true has changed nothing
 * @reclaim: do one step of returning disk space. Errors are as for @commit, or -EAGAIN if the step
 *	has failed without harm
 * @usage: measure the files
 * @close: free the engine, when neither thread uses it
 */
struct engine_ops {
	int (*get)(struct engine *e, struct bytes key, struct buf *value);
	int (*scan)(struct engine *e, struct bytes from, struct store_merge *merge);
	int (*commit)(struct engine *e, struct cds_list_head *batches);
	int (*reclaim)(struct engine *e, enum store_shrink effort);
	struct engine_usage (*usage)(struct engine *e);
	void (*close)(struct engine *e);
};

static inline int engine_fail(const struct engine *e, int err, const char *reason)
{
	e->errors.report(e->errors.ctx, err, reason);
	return -EIO;
}

/* Is this result of a read an error of the engine? */
static inline bool engine_read_failed(int err)
{
	return err && err != -ENOENT && err != -EMSGSIZE;
}

#endif
