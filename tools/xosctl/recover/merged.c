// SPDX-License-Identifier: GPL-2.0-or-later
#include "merged.h"

#include <errno.h>
#include <sqlite3.h>
#include <stdlib.h>

#include "backup/spool.h"
#include "stream.h"
#include "xosctl.h"

enum statement { GET, PUT, SCAN, STATEMENTS };

struct merged {
	sqlite3 *db;
	sqlite3_stmt *statement[STATEMENTS];
};

static const char schema[] = "PRAGMA journal_mode = OFF; PRAGMA cache_size = -32768; BEGIN;"
			     "CREATE TABLE item (key BLOB PRIMARY KEY, record BLOB);";

static const char *const texts[STATEMENTS] = {
	[GET] = "SELECT record FROM item WHERE key = ?",
	[PUT] = "INSERT OR REPLACE INTO item VALUES (?, ?)",
	[SCAN] = "SELECT key, record FROM item ORDER BY key",
};

struct merged *merged_new()
{
	struct merged *m = calloc(1, sizeof(*m));
	/* The empty name gives a private database that is in memory until it outgrows its cache. */
	int res = m ? sqlite3_open_v2("", &m->db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE,
				      spool_vfs()) :
		      SQLITE_NOMEM;

	res = res ?: sqlite3_exec(m->db, schema, nullptr, nullptr, nullptr);
	for (int i = 0; i < STATEMENTS && !res; i++)
		res = sqlite3_prepare_v2(m->db, texts[i], -1, &m->statement[i], nullptr);
	if (!res)
		return m;
	fail(EXIT_REFUSED, "cannot create a temporary store: %s", sqlite3_errstr(res));
	merged_free(m);
	return nullptr;
}

void merged_free(struct merged *m)
{
	if (!m)
		return;
	for (int i = 0; i < STATEMENTS; i++)
		sqlite3_finalize(m->statement[i]);
	sqlite3_close(m->db);
	free(m);
}

static void bind(sqlite3_stmt *q, int column, struct bytes b)
{
	sqlite3_bind_blob(q, column, b.len ? b.data : (const void *)"", (int)b.len, SQLITE_STATIC);
}

static struct bytes column(sqlite3_stmt *q, int i)
{
	const void *data = sqlite3_column_blob(q, i);

	return bytes_of(data, (size_t)sqlite3_column_bytes(q, i));
}

/* Callers name the data directory that they were reading, so the cause is printed here. */
static int finish(sqlite3_stmt *q)
{
	int res = sqlite3_reset(q), err = res == SQLITE_NOMEM ? ENOMEM : EIO;

	sqlite3_clear_bindings(q);
	if (!res)
		return 0;
	stream_temp_failed(err);
	return -err;
}

int merged_get(struct merged *m, struct bytes key, struct buf *out)
{
	sqlite3_stmt *q = m->statement[GET];
	int err = -ENOENT;

	bind(q, 1, key);
	if (sqlite3_step(q) == SQLITE_ROW) {
		struct bytes record = column(q, 0);

		err = buf_append(out, record.data, record.len);
	}
	return finish(q) ?: err;
}

int merged_put(struct merged *m, struct bytes key, struct bytes record)
{
	sqlite3_stmt *q = m->statement[PUT];

	bind(q, 1, key);
	bind(q, 2, record);
	sqlite3_step(q);
	return finish(q);
}

int merged_scan(struct merged *m, store_visit_fn visit, void *ctx)
{
	sqlite3_stmt *q = m->statement[SCAN];

	while (sqlite3_step(q) == SQLITE_ROW && visit(ctx, column(q, 0), column(q, 1)))
		;
	return finish(q);
}
