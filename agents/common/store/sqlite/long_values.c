// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/sqlite/long_values.h>

static int prepare(const struct long_values *l, sqlite3_stmt **stmt, const char *sql)
{
	return *stmt ? SQLITE_OK :
		       sqlite3_prepare_v3(l->db, sql, -1, SQLITE_PREPARE_PERSISTENT, stmt, NULL);
}

static int run(sqlite3_stmt *stmt)
{
	int rc = sqlite3_step(stmt);

	return sqlite3_reset(stmt) ?: rc == SQLITE_DONE ? SQLITE_OK : rc;
}

/* A trigger could do this too, but would make each write of a short value slower. */
static void replaced(sqlite3_context *context, int argc, sqlite3_value **argv)
{
	struct long_values *l = sqlite3_user_data(context);

	if (sqlite3_value_type(argv[0]) == SQLITE_INTEGER)
		l->replaced = sqlite3_value_int64(argv[0]);
	sqlite3_result_int(context, 1);
}

int long_values_open(struct long_values *l, sqlite3 *db)
{
	*l = (struct long_values){ .db = db };
	return sqlite3_create_function(db, "replaced", 1, SQLITE_UTF8 | SQLITE_DIRECTONLY, l,
				       replaced, NULL, NULL);
}

void long_values_close(struct long_values *l)
{
	sqlite3_finalize(l->insert);
	sqlite3_finalize(l->remove);
	sqlite3_finalize(l->select);
}

int long_values_create(struct long_values *l)
{
	return sqlite3_exec(l->db,
			    "BEGIN IMMEDIATE;"
			    "CREATE TABLE long_values(id INTEGER PRIMARY KEY, v BLOB NOT NULL);"
			    "PRAGMA user_version = 5;"
			    "COMMIT;",
			    NULL, NULL, NULL);
}

int long_value_insert(struct long_values *l, struct bytes value, sqlite3_int64 *id)
{
	int rc = prepare(l, &l->insert, "INSERT INTO long_values(v) VALUES(?1)");

	if (!rc)
		rc = sqlite3_bind_blob(l->insert, 1, value.data, (int)value.len, SQLITE_STATIC);
	if (!rc)
		rc = run(l->insert);
	*id = sqlite3_last_insert_rowid(l->db);
	return rc;
}

int long_value_replace(struct long_values *l, sqlite3_stmt *stmt)
{
	int rc;

	l->replaced = 0;
	rc = run(stmt);
	if (rc || !l->replaced)
		return rc;
	rc = prepare(l, &l->remove, "DELETE FROM long_values WHERE id = ?1");
	if (!rc)
		rc = sqlite3_bind_int64(l->remove, 1, l->replaced);
	return rc ?: run(l->remove);
}

int long_value_read(struct long_values *l, sqlite3_int64 id, struct bytes *value)
{
	int rc = prepare(l, &l->select, "SELECT v FROM long_values WHERE id = ?1");

	long_value_release(l);
	if (!rc)
		rc = sqlite3_bind_int64(l->select, 1, id) ?: sqlite3_step(l->select);
	if (rc != SQLITE_ROW)
		return rc == SQLITE_DONE ? SQLITE_CORRUPT : rc;
	value->data = sqlite3_column_blob(l->select, 0);
	value->len = (size_t)sqlite3_column_bytes(l->select, 0);
	return SQLITE_OK;
}

void long_value_release(struct long_values *l)
{
	sqlite3_reset(l->select);
}
