// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/sqlite/shrink.h>

#include <common/base/minmax.h>
#include <common/store/space.h>
#include <common/store/writer.h>

#define MIB	       (1024ULL * 1024)
/* Less free space than this is left for later writes. */
#define FREE_MIN       (MIB / 4)
/* SQLite may search the whole list of free pages for each one that it releases, so the list is kept short. */
#define FREE_MAX       (256 * MIB)
/* With a list of this size, releasing a page takes about as long as copying one. */
#define FREE_AS_COPY   (128 * MIB)
/* Disk space that a compaction leaves to other writes, unless the data is less than that. */
#define SPACE_SPARED   (128 * MIB)
/* Pause after a failed compaction, and how often it doubles. */
#define RETRY_NS       (30 * ENV_SEC)
#define RETRY_DOUBLES  7
/* The pages that one transaction moves need space in the write-ahead log. */
#define VACUUM_SQL     "PRAGMA incremental_vacuum(512)"
#define CHECKPOINT_SQL "PRAGMA wal_checkpoint(TRUNCATE)"

struct shrink_size shrink_measure(struct kv_db *db)
{
	uint64_t page = kv_db_number(db, "PRAGMA page_size");
	uint64_t pages = kv_db_number(db, "PRAGMA page_count");
	uint64_t free = kv_db_number(db, "PRAGMA freelist_count");

	if (free > pages)
		return (struct shrink_size){ 0 };
	return (struct shrink_size){ .used = (pages - free) * page,
				     .free = free * page,
				     .incremental = kv_db_number(db, "PRAGMA auto_vacuum") == 2 };
}

static bool quarter_is_free(const struct shrink_size *size)
{
	return size->free >= FREE_MIN && size->free >= size->used / 3;
}

/* A compaction costs what the data costs. The cost of releasing pages grows with their square. */
static bool compaction_pays(const struct shrink_size *size)
{
	if (!size->incremental)
		return quarter_is_free(size);
	return size->free >= FREE_MAX && size->free / FREE_AS_COPY >= size->used / size->free;
}

bool shrink_wanted(const struct shrink *s, const struct shrink_size *size, bool eager)
{
	if (s->compaction || quarter_is_free(size))
		return true;
	return size->incremental && size->free >= (eager ? FREE_MIN : FREE_MAX);
}

/* --- releasing pages in place ------------------------------------------------------ */

/* The statement returns a row for each page, and commits when it is finalized. */
static bool vacuum_until(struct kv_db *db, uint64_t end_ns)
{
	sqlite3_stmt *stmt;

	if (sqlite3_prepare_v2(db->sql, VACUUM_SQL, -1, &stmt, NULL))
		return false;
	while (sqlite3_step(stmt) == SQLITE_ROW && store_clock_ns() < end_ns)
		;
	/* Pages have moved, so an earlier write-ahead log no longer fits the file. */
	return !sqlite3_finalize(stmt) && !commits_add_empty(db);
}

static enum shrink_result pages_release(struct kv_db *db, struct shrink_size size, uint64_t end_ns)
{
	while (size.incremental && size.free >= FREE_MIN) {
		if (kv_db_exec(db, CHECKPOINT_SQL) || !vacuum_until(db, end_ns))
			return SHRINK_FAILED;
		if (store_clock_ns() >= end_ns)
			break;
		size = shrink_measure(db);
	}
	return SHRINK_OK;
}

/* --- compacting -------------------------------------------------------------------- */

/* Has the disk space for the rest of a copy? One that has begun may use half of what was spared. */
static bool copy_fits(const struct shrink *s, const struct shrink_size *size)
{
	uint64_t spared = s->converting ? s->converting->spared : min_u64(size->used, SPACE_SPARED);
	uint64_t copied = s->compaction ? compact_bytes(s->compaction) : 0;
	uint64_t rest = size->used > copied ? size->used - copied : 0;

	return store_space_at(s->config->path).free >= rest + (copied ? spared / 2 : spared);
}

/* Shall a compaction begin? This also decides whether it is a conversion. */
static bool compaction_due(struct shrink *s, const struct shrink_size *size, uint64_t now_ns)
{
	s->converting = atomic_exchange(&s->convert, NULL);
	if (now_ns < s->retry_ns)
		return false;
	if (s->converting && !copy_fits(s, size)) {
		s->convert_error = -ENOSPC;
		s->converting = NULL;
	}
	return s->converting || (compaction_pays(size) && copy_fits(s, size));
}

static void compaction_end(struct shrink *s, int err)
{
	compact_end(s->compaction);
	s->compaction = NULL;
	if (s->converting)
		s->convert_error = err;
	if (!err) {
		s->compacted++;
		s->failures = 0;
		return;
	}
	s->abandoned++;
	s->retry_ns = store_clock_ns() + (RETRY_NS << s->failures);
	s->failures += s->failures < RETRY_DOUBLES;
}

static enum shrink_result compaction_step(struct shrink *s, struct kv_db *db,
					  const struct shrink_size *size, uint64_t end_ns)
{
	int err;

	if (s->compaction)
		err = copy_fits(s, size) ? 0 : -ENOSPC;
	else
		err = compact_begin(s->config, s->converting, &s->compaction);
	if (!err)
		err = compact_step(s->compaction, db, end_ns);
	if (err == -EAGAIN)
		return SHRINK_OK;
	if (!err)
		err = compact_install(s->compaction, db);
	compaction_end(s, err);
	if (!err)
		return SHRINK_REPLACED;
	return err == -EBADMSG ? SHRINK_DAMAGED : SHRINK_OK;
}

void shrink_committed(struct shrink *s, const struct kv_db *db, struct store_item *const *items,
		      uint32_t n)
{
	if (s->compaction && compact_mirror(s->compaction, db, items, n))
		shrink_abandon(s);
}

void shrink_abandon(struct shrink *s)
{
	if (s->compaction)
		compaction_end(s, -ECANCELED);
}

enum shrink_result shrink_step(struct shrink *s, struct kv_db *db, bool eager)
{
	uint64_t start = store_clock_ns(), took;
	enum shrink_result result;
	struct shrink_size size;

	if (start < s->next_ns)
		return SHRINK_OK;
	size = shrink_measure(db);
	if (s->compaction || compaction_due(s, &size, start))
		result = compaction_step(s, db, &size, start + s->step_ns);
	else
		result = pages_release(db, size, start + s->step_ns);
	if (result == SHRINK_OK && kv_db_exec(db, CHECKPOINT_SQL))
		result = SHRINK_FAILED;
	if (result == SHRINK_FAILED && kv_db_error(db) == -EBADMSG)
		result = SHRINK_DAMAGED;
	took = store_clock_ns() - start;
	if (took >= s->step_ns)
		s->next_ns = start + took + (eager ? took / 2 : 3 * took);
	return result;
}
