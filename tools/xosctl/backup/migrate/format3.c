// SPDX-License-Identifier: GPL-2.0-or-later
#include "format3.h"

#include <sqlite3.h>

#include <pubsub/migrate/layout1.h>

#include "backup/keys.h"

void format3_batches(struct backup_range *r, struct bytes topic)
{
	if (topic.len)
		range_of_topic(r, LAYOUT1_LETTER, topic);
	else
		range_of_topics(r, LAYOUT1_LETTER);
}

static void convert_key(sqlite3_context *ctx, int argc, sqlite3_value **argv)
{
	struct bytes converted, key = { .data = sqlite3_value_blob(*argv) };
	uint8_t mem[PUBSUB_KEY_MAX];

	key.len = (size_t)sqlite3_value_bytes(*argv);
	converted = layout1_convert_key(mem, key);
	if (converted.len)
		key = converted;
	sqlite3_result_blob(ctx, key.data, (int)key.len, SQLITE_TRANSIENT);
}

/* A batch that the grid moved during the backup may be in the file twice, with the same value. */
int format3_convert(struct sqlite3 *db)
{
	static const char update[] =
		"UPDATE OR REPLACE item SET key = convert_key(key) WHERE key >= ? AND key < ?";
	struct backup_range r;
	sqlite3_stmt *q;
	int res = sqlite3_create_function(db, "convert_key", 1, SQLITE_UTF8, NULL, convert_key,
					  NULL, NULL);

	if (res == SQLITE_OK)
		res = sqlite3_prepare_v2(db, update, -1, &q, NULL);
	if (res != SQLITE_OK)
		return res;
	format3_batches(&r, bytes_of(NULL, 0));
	sqlite3_bind_blob(q, 1, r.from.b, (int)r.from.len, SQLITE_STATIC);
	sqlite3_bind_blob(q, 2, r.to.b, (int)r.to.len, SQLITE_STATIC);
	sqlite3_step(q);
	return sqlite3_finalize(q);
}
