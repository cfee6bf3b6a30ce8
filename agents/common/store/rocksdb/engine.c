// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/rocksdb/engine.h>

#include <stdio.h>
#include <stdlib.h>

#include <common/store/rocksdb/rocks.h>

struct rocks_engine {
	struct engine engine;
	struct rocks *rocks;
};

static struct rocks *rocks_of(struct engine *e)
{
	return caa_container_of(e, struct rocks_engine, engine)->rocks;
}

static int op_get(struct engine *e, struct bytes key, struct buf *value)
{
	int err = rocks_get(rocks_of(e), key, value);

	return engine_read_failed(err) ? engine_fail(e, err, rocks_error()) : err;
}

static bool merge_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct store_merge *m = ctx;

	if (store_merge_row(m, key))
		store_merge_visit(m, key, value);
	return !m->ended;
}

static int op_scan(struct engine *e, struct bytes from, struct store_merge *merge)
{
	int err = rocks_scan(rocks_of(e), from, merge->to, merge_visit, merge);

	return err ? engine_fail(e, err, rocks_error()) : 0;
}

static int op_commit(struct engine *e, struct cds_list_head *batches)
{
	struct engine_batch *b;
	int err;

	cds_list_for_each_entry(b, batches, job.node) {
		for (uint32_t i = 0; i < b->n; i++)
			rocks_write(rocks_of(e), b->items[i]);
	}
	err = rocks_commit(rocks_of(e));
	return !err || store_may_retry(err) ? err : engine_fail(e, err, rocks_error());
}

static int op_reclaim(struct engine *e, enum store_shrink effort)
{
	rocks_reclaim(rocks_of(e), effort != STORE_SHRINK_ROUTINE, effort == STORE_SHRINK_FULL);
	return 0;
}

/* Every step is wanted, because the steps also pace the compactions. */
static struct engine_usage op_usage(struct engine *e)
{
	return (struct engine_usage){ .used = rocks_bytes(rocks_of(e)),
				      .rows = rocks_rows(rocks_of(e)),
				      .patches = true,
				      .wanted = true };
}

static void op_close(struct engine *e)
{
	rocks_close(rocks_of(e));
	free(e);
}

static const struct engine_ops ops = { op_get, op_scan, op_commit, op_reclaim, op_usage, op_close };

int rocks_engine_open(const char *file, const struct engine_errors *errors, struct engine **out,
		      char *reason)
{
	struct rocks_engine *r = malloc(sizeof(*r));
	int err = r ? rocks_open(file, false, &r->rocks, reason) : -ENOMEM;

	if (!r)
		snprintf(reason, STORE_REASON_MAX, "out of memory");
	if (err) {
		free(r);
		return err;
	}
	r->engine = (struct engine){ &ops, *errors };
	*out = &r->engine;
	return 0;
}
