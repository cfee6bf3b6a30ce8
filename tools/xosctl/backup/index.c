// SPDX-License-Identifier: GPL-2.0-or-later
#include "index.h"

#include <errno.h>
#include <sqlite3.h>
#include <stdlib.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>

#include "migrate/format3.h"
#include "spool.h"
#include "stream.h"

/* Each struct backup_item has its own, because several can be in use at once. */
struct large_value {
	struct large_value *next;
	const struct backup_item *owner;
	uint8_t *data;
};

static const char schema[] =
	"PRAGMA journal_mode = OFF; PRAGMA cache_size = -32768; BEGIN;"
	"CREATE TABLE item (key BLOB PRIMARY KEY, at, len, crc, version) WITHOUT ROWID;"
	"CREATE TABLE id (id BLOB, kind, PRIMARY KEY (id, kind)) WITHOUT ROWID;";

static const char *const queries[QUERIES] = {
	[QUERY_PUT] = "INSERT OR REPLACE INTO item VALUES (?, ?, ?, ?, ?)",
	[QUERY_CLEAR] = "DELETE FROM item WHERE key >= ? AND key < ?",
	[QUERY_SEEK] =
		"SELECT key, at, len, crc, version FROM item WHERE key >= ? ORDER BY key LIMIT 1",
	[QUERY_ADD_ID] = "INSERT OR IGNORE INTO id VALUES (?, ?)",
	[QUERY_HAS_ID] = "SELECT 1 FROM id WHERE id = ? AND kind = ?",
};

static void db_failed(struct backup_index *ix)
{
	*ix->status = fail(EXIT_REFUSED,
			   "%s: cannot index the backup: %s; set TMPDIR to a writable directory "
			   "with space for its keys",
			   ix->name, sqlite3_errmsg(ix->db));
}

static void bind_bytes(sqlite3_stmt *q, int column, struct bytes b)
{
	sqlite3_bind_blob(q, column, b.len ? b.data : (const void *)"", (int)b.len,
			  SQLITE_TRANSIENT);
}

/* Reset a statement and bind its first parameter. */
static sqlite3_stmt *query(struct backup_index *ix, enum index_query which, struct bytes first)
{
	sqlite3_reset(ix->query[which]);
	bind_bytes(ix->query[which], 1, first);
	return ix->query[which];
}

/* Return: whether there is a row. */
static bool run(struct backup_index *ix, sqlite3_stmt *q)
{
	int res = *ix->status ? SQLITE_DONE : sqlite3_step(q);

	if (res != SQLITE_ROW && res != SQLITE_DONE)
		db_failed(ix);
	return res == SQLITE_ROW;
}

static void clear_range(struct backup_index *ix, const struct backup_range *r)
{
	sqlite3_stmt *q = query(ix, QUERY_CLEAR, backup_key_of(&r->from));
	uint8_t after_all[WIRE_CTL_KEY_MAX + 1];

	memset(after_all, 0xff, sizeof(after_all));
	bind_bytes(q, 2,
		   r->to.len ? backup_key_of(&r->to) : bytes_of(after_all, sizeof(after_all)));
	run(ix, q);
}

static void clear_key(struct backup_index *ix, struct bytes key)
{
	struct backup_range r;

	range_of_key(&r, key);
	clear_range(ix, &r);
}

/* Omit the keys of a database up to the version @cutoff, with their elements and long names. */
static void omit_flushed_keys(struct backup_index *ix, uint8_t db, uint64_t cutoff)
{
	struct backup_range keys, elements;
	uint8_t buf[NAME_ITEM_LEN];
	struct backup_item item;
	struct redis_value v;

	backup_key_set(&keys.from, db_start(db));
	backup_key_set(&keys.to, db_end(db));
	index_for_each(ix, &keys, item) {
		struct bytes key = backup_key_of(&item.key), name = name_item_key(key, buf);

		if (!item.version || item.version > cutoff || dht_key_reserved(key))
			continue;
		if (collection_decode(key, item.value, &v)) {
			range_of_elements(&elements, &v.id);
			clear_range(ix, &elements);
		}
		if (name.len)
			clear_key(ix, name);
		clear_key(ix, key);
	}
}

/* The flush record has a cutoff for each database, or 0; see frontends/redis/keyspace/flush.h. */
static void omit_flushed(struct backup_index *ix)
{
	struct backup_item record;

	if (!index_get(ix, bytes_str(REDIS_FLUSH_KEY), &record))
		return;
	clear_key(ix, bytes_str(REDIS_FLUSH_KEY));
	if (record.value.len != REDIS_DATABASES * sizeof(uint64_t))
		return;
	for (uint8_t db = 0; db < REDIS_DATABASES; db++) {
		uint64_t cutoff = be64_load(record.value.data + db * sizeof(uint64_t));

		if (cutoff)
			omit_flushed_keys(ix, db, cutoff);
	}
}

static bool load_part(struct backup_index *ix, struct bytes msg)
{
	struct backup_range r;

	if (!format_decode_range(msg, &r))
		return false;
	clear_range(ix, &r);
	return true;
}

static bool load_item(struct backup_index *ix, struct bytes msg, off_t at)
{
	struct wire_ctl_key_item m;
	sqlite3_stmt *q;

	if (wire_ctl_key_item_decode(msg, &m) || !m.key.len)
		return false;
	q = query(ix, QUERY_PUT, m.key);
	sqlite3_bind_int64(q, 2, m.value.len ? at + (m.value.data - msg.data) : 0);
	sqlite3_bind_int(q, 3, (int)m.value.len);
	sqlite3_bind_int64(q, 4, crc32c(0, m.value.data, m.value.len));
	sqlite3_bind_int64(q, 5, (int64_t)m.version);
	run(ix, q);
	return true;
}

static int load(struct backup_index *ix)
{
	int err = format_read_header(&ix->file, &ix->header);
	off_t at = ftello(ix->file.f);
	struct wire_ctl_done done;

	while (!err && !*ix->status) {
		uint16_t type = 0;
		struct bytes msg = backup_next(&ix->file, &type);

		if (type == WIRE_CTL_DONE) {
			if (wire_ctl_done_decode(msg, &done) || !backup_sum_ok(&ix->file))
				return -EBADMSG;
			ix->moment = !done.error;
			/* Not earlier, because a part replaces items by their stored keys. */
			if (format3_convert(ix->db) != SQLITE_OK)
				db_failed(ix);
			return 0;
		}
		if (!(type == WIRE_CTL_KEY_ITEM ? load_item(ix, msg, at) : load_part(ix, msg)))
			return -EBADMSG;
		at += (off_t)msg.len;
	}
	return err;
}

static void load_failed(struct backup_index *ix, int err)
{
	if (err == -EPROTONOSUPPORT && ix->header.version > BACKUP_VERSION)
		fail(0,
		     "%s: the backup has format version %u, and this xosctl reads versions 1 "
		     "to %d; use a later release of XOS",
		     ix->name, ix->header.version, BACKUP_VERSION);
	else if (err == -EPROTONOSUPPORT)
		fail(0, "%s: the backup has an unknown message version; use a later release of XOS",
		     ix->name);
	else if (err == -EBADMSG && !ferror(ix->file.f))
		fail(0,
		     "%s: not a whole backup of keys: the file is truncated or damaged before "
		     "byte %lld, or is of another kind",
		     ix->name, (long long)ftello(ix->file.f));
	else
		fail(0, "%s: %s", ix->name, strerror(err == -EBADMSG ? errno : -err));
	*ix->status = EXIT_REFUSED;
}

void index_open(struct backup_index *ix, FILE *f)
{
	int res, err;

	ix->file = (struct backup_file){ .f = f };
	if (fseek(f, 0, SEEK_SET)) {
		*ix->status = fail(EXIT_REFUSED, "%s: %s", ix->name, strerror(errno));
		return;
	}
	/* The empty name gives a private database that is in memory until it outgrows its cache. */
	res = sqlite3_open_v2("", &ix->db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, spool_vfs());
	if (res == SQLITE_OK)
		res = sqlite3_exec(ix->db, schema, NULL, NULL, NULL);
	for (int i = 0; i < QUERIES && res == SQLITE_OK; i++)
		res = sqlite3_prepare_v2(ix->db, queries[i], -1, &ix->query[i], NULL);
	if (res != SQLITE_OK) {
		db_failed(ix);
		return;
	}
	err = load(ix);
	if (err)
		load_failed(ix, err);
	omit_flushed(ix);
}

void index_close(struct backup_index *ix)
{
	for (int i = 0; i < QUERIES; i++)
		sqlite3_finalize(ix->query[i]);
	sqlite3_close(ix->db);
	for (struct large_value *v = ix->large, *next; v; v = next) {
		next = v->next;
		free(v->data);
		free(v);
	}
	free(ix->header.gaps);
}

static uint8_t *large_memory(struct backup_index *ix, const struct backup_item *item, size_t len)
{
	struct large_value *v = ix->large;

	while (v && v->owner != item)
		v = v->next;
	if (!v) {
		v = malloc(sizeof(*v));
		if (!v)
			return NULL;
		*v = (struct large_value){ .next = ix->large, .owner = item };
		ix->large = v;
	}
	free(v->data);
	v->data = malloc(len);
	return v->data;
}

static bool value_read(struct backup_index *ix, off_t at, size_t len, struct backup_item *item)
{
	uint8_t *to = len <= sizeof(item->data) ? item->data : large_memory(ix, item, len);

	item->value = bytes_of(to, len);
	return to && (!len || stream_read_at(ix->file.f, to, len, at));
}

static bool seek(struct backup_index *ix, struct bytes from, const struct backup_range *r,
		 struct backup_item *item, bool with_value)
{
	sqlite3_stmt *q = query(ix, QUERY_SEEK, from);
	struct bytes key;
	size_t len;

	if (!run(ix, q))
		return false;
	key.data = sqlite3_column_blob(q, 0);
	key.len = (size_t)sqlite3_column_bytes(q, 0);
	if (!range_has(r, key))
		return false;
	backup_key_set(&item->key, key);
	len = (size_t)sqlite3_column_int(q, 2);
	item->value = (struct bytes){ .len = len };
	item->version = (uint64_t)sqlite3_column_int64(q, 4);
	if (!with_value)
		return true;
	if (value_read(ix, sqlite3_column_int64(q, 1), len, item) &&
	    crc32c(0, item->value.data, len) == sqlite3_column_int64(q, 3))
		return true;
	*ix->status = fail(EXIT_REFUSED, "%s: the file changed or became unreadable", ix->name);
	return false;
}

bool index_first(struct backup_index *ix, const struct backup_range *r, struct backup_item *item)
{
	return !*ix->status && seek(ix, backup_key_of(&r->from), r, item, true);
}

bool index_next(struct backup_index *ix, const struct backup_range *r, struct backup_item *item)
{
	return key_advance(&item->key) && seek(ix, backup_key_of(&item->key), r, item, true);
}

bool index_first_key(struct backup_index *ix, const struct backup_range *r,
		     struct backup_item *item)
{
	return !*ix->status && seek(ix, backup_key_of(&r->from), r, item, false);
}

bool index_next_key(struct backup_index *ix, const struct backup_range *r, struct backup_item *item)
{
	return key_advance(&item->key) && seek(ix, backup_key_of(&item->key), r, item, false);
}

bool index_get(struct backup_index *ix, struct bytes key, struct backup_item *item)
{
	struct backup_range r;

	range_of_key(&r, key);
	return index_first(ix, &r, item);
}

bool index_selects(const struct backup_index *ix, const struct backup_range *r, struct bytes key)
{
	struct backup_range part;
	struct bytes name;
	uint8_t db;

	return range_has(r, key) || (db_key_split(key, &db, &name) && db < index_databases(ix) &&
				     range_in_database(&part, r, db) && range_has(&part, key));
}

static bool run_id(struct backup_index *ix, enum index_query which, enum id_set set,
		   const struct redis_id *id)
{
	sqlite3_stmt *q = query(ix, which, bytes_of(id->b, sizeof(id->b)));

	sqlite3_bind_int(q, 2, (int)set);
	return run(ix, q);
}

void index_add_id(struct backup_index *ix, enum id_set set, const struct redis_id *id)
{
	run_id(ix, QUERY_ADD_ID, set, id);
}

bool index_has_id(struct backup_index *ix, enum id_set set, const struct redis_id *id)
{
	return run_id(ix, QUERY_HAS_ID, set, id);
}
