// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/convert.h>

#include <stdio.h>
#include <stdlib.h>

#include <common/store/rocksdb/engine.h>
#include <common/store/rocksdb/rocks.h>
#include <common/store/sqlite/engine.h>

/*
 * @rows is @file's engine until the conversion. What an interrupted conversion has left is @swept by
 * the first step, and not when the store is opened: if the file was lost, the journal must refuse
 * the start before any rows are deleted.
 */
struct engines {
	struct sqlite_engine file;
	struct engine *_Atomic rows;
	bool swept;
};

static bool converted(const struct engines *e)
{
	return e->rows != &e->file.engine;
}

/* --- filling RocksDB ----------------------------------------------------------------- */

static int export_create(const char *file, void **rows, char *reason)
{
	struct rocks *rocks = NULL;
	int err = rocks_open(file, true, &rocks, reason);

	*rows = rocks;
	return err;
}

static int export_put(void *rows, const struct kv_row *row)
{
	rocks_put(rows, row->key, row->value);
	return 0;
}

static int export_write(void *rows, const struct store_item *item)
{
	rocks_write(rows, item);
	return 0;
}

static int export_commit(void *rows)
{
	return rocks_commit(rows);
}

static uint64_t export_bytes(void *rows)
{
	return rocks_bytes(rows);
}

static void export_close(const char *file, void *rows, bool installed)
{
	rocks_close(rows);
	if (!installed)
		rocks_remove(file);
}

const struct compact_export convert_to_rocksdb = {
	.sink = { .put = export_put,
		  .write = export_write,
		  .commit = export_commit,
		  .bytes = export_bytes },
	.create = export_create,
	.close = export_close,
	.spared = 2 * ROCKS_RESERVE,
};

/* --- the writer's thread ------------------------------------------------------------- */

static int file_opened(struct sqlite_engine *file, int64_t format, char *reason)
{
	struct engines *e = caa_container_of(file, struct engines, file);
	struct engine *rocks;
	int err;

	if (format != EXPORTED_FORMAT || converted(e))
		return 0;
	err = rocks_engine_open(file->path, &file->engine.errors, &rocks, reason);
	if (!err)
		e->rows = rocks;
	return err;
}

struct engine *engines_writer(struct engines *e)
{
	return e->rows;
}

int engines_reclaim(struct engines *e, enum store_shrink effort)
{
	const struct shrink *shrink = &e->file.shrink;
	int ret = sqlite_engine_replace(&e->file);
	struct engine *rows = e->rows;

	if (ret)
		return ret < 0 ? ret : 0;
	if (!e->swept && !converted(e))
		rocks_remove(e->file.path);
	e->swept = true;
	ret = rows->ops->reclaim(rows, effort);
	if (shrink->converting && shrink->convert_error == -EIO && *rocks_error())
		engine_fail(rows, -EIO, rocks_error());
	return ret;
}

/* --- the event loop ------------------------------------------------------------------ */

/* In this order: the file that ends a conversion has no rows, and appears after @rows has changed. */
struct engine *engines_reader(struct engines *e)
{
	sqlite_engine_follow(&e->file);
	return e->rows;
}

void engines_refresh(struct engines *e)
{
	sqlite_engine_refresh(&e->file);
}

bool engines_pending(const struct engines *e)
{
	return e->file.old_reader || e->file.shrink.convert;
}

void engines_describe(const struct engines *e, struct store_sqlite_space *space)
{
	space->compactions = e->file.shrink.compacted;
	space->compactions_failed = e->file.shrink.abandoned;
	space->rocksdb = converted(e);
	space->convert_error = e->file.shrink.convert_error;
}

void engines_convert(struct engines *e)
{
	e->file.shrink.convert = &convert_to_rocksdb;
}

void engines_uncache(struct engines *e)
{
	sqlite_engine_uncache(&e->file);
}

bool engines_had_journal(const struct engines *e)
{
	return e->file.had_journal;
}

int engines_open(const struct store_sqlite_config *config, const struct engine_errors *errors,
		 struct engines **out, char *reason)
{
	struct engines *e = calloc(1, sizeof(*e));
	int err;

	if (!e) {
		snprintf(reason, STORE_REASON_MAX, "out of memory");
		return -ENOMEM;
	}
	e->file.engine.errors = *errors;
	e->file.opened = file_opened;
	e->rows = &e->file.engine;
	err = sqlite_engine_open(&e->file, config, reason);
	if (err)
		engines_close(e);
	else
		*out = e;
	return err;
}

void engines_close(struct engines *e)
{
	if (!e)
		return;
	if (converted(e))
		engines_writer(e)->ops->close(e->rows);
	e->file.engine.ops->close(&e->file.engine);
	free(e);
}
