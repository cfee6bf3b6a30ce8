// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/keyspace/name.h>

#include <common/base/assert.h>
#include <common/base/digest.h>
#include <common/base/minmax.h>

#define DIGEST_AT (NAME_SHORT_LEN - SHA256_DIGEST_SIZE)

#define BOUND(n)                                                  \
	{                                                         \
		0xfe, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, n \
	}

static const uint8_t bound[REDIS_DATABASES + 1][DB_PREFIX_LEN + 1] = {
	BOUND(0),  BOUND(1),  BOUND(2),	 BOUND(3),  BOUND(4),  BOUND(5),
	BOUND(6),  BOUND(7),  BOUND(8),	 BOUND(9),  BOUND(10), BOUND(11),
	BOUND(12), BOUND(13), BOUND(14), BOUND(15), BOUND(16),
};

/* Long enough that no name of an earlier release has it by chance. */
static const uint8_t marker[DIGEST_AT - NAME_HEAD_LEN] = "\xf5xR\x9c\x07\xe1\xb4.sha256:";

_Static_assert(NAME_SHORT_LEN <= REDIS_FIELD_MAX, "an abbreviation fits in any stored key");

bool name_is_abbreviated(struct bytes stored)
{
	return stored.len == NAME_SHORT_LEN &&
	       !memcmp(stored.data + NAME_HEAD_LEN, marker, sizeof(marker));
}

struct bytes name_stored(struct bytes name, size_t max, uint8_t buf[static NAME_SHORT_LEN])
{
	if (name.len <= max && !name_is_abbreviated(name))
		return name;
	memcpy(buf, name.data, NAME_HEAD_LEN);
	memcpy(buf + NAME_HEAD_LEN, marker, sizeof(marker));
	sha256_of(name, buf + DIGEST_AT, SHA256_DIGEST_SIZE);
	return bytes_of(buf, NAME_SHORT_LEN);
}

static bool sorts_after_prefix(struct bytes key)
{
	return key.len && key.data[0] >= bound[0][0] &&
	       bytes_cmp(key, bytes_of(DB_PREFIX, DB_PREFIX_LEN)) >= 0;
}

static bool is_reserved(struct bytes key)
{
	return !key.len || sorts_after_prefix(key) || dht_key_reserved(key);
}

bool name_is_classic(uint8_t db, struct bytes key)
{
	return !is_reserved(key) && key.len <= (db ? DB_KEY_MAX : DHT_KEY_MAX) &&
	       !name_is_abbreviated(key);
}

/* @key may be in its place already. */
static struct bytes with_prefix(uint8_t db, struct bytes key, uint8_t buf[static DHT_KEY_MAX])
{
	size_t len = min_u64(key.len, DB_KEY_MAX);

	xassert(db < REDIS_DATABASES);
	memcpy(buf, bound[db], sizeof(*bound));
	if (len)
		memmove(buf + sizeof(*bound), key.data, len);
	return bytes_of(buf, sizeof(*bound) + len);
}

struct bytes db_key(uint8_t db, struct bytes key, uint8_t buf[static DHT_KEY_MAX])
{
	if (!db && !is_reserved(key))
		return name_stored(key, DHT_KEY_MAX, buf);
	return with_prefix(db, name_stored(key, DB_KEY_MAX, buf + sizeof(*bound)), buf);
}

struct bytes db_bound(uint8_t db, struct bytes key, uint8_t buf[static DHT_KEY_MAX])
{
	if (db || sorts_after_prefix(key))
		return with_prefix(db, key, buf);
	return bytes_of(key.data, min_u64(key.len, DHT_KEY_MAX));
}

bool db_key_split(struct bytes stored, uint8_t *db, struct bytes *key)
{
	*db = 0;
	*key = stored;
	if (!bytes_has_prefix(stored, bytes_of(DB_PREFIX, DB_PREFIX_LEN)))
		return true;
	if (stored.len == DB_PREFIX_LEN || stored.data[DB_PREFIX_LEN] >= REDIS_DATABASES)
		return false;
	*db = stored.data[DB_PREFIX_LEN];
	*key = bytes_of(stored.data + sizeof(*bound), stored.len - sizeof(*bound));
	return *db || is_reserved(*key);
}

struct bytes db_start(uint8_t db)
{
	return bytes_of(bound[db], db ? sizeof(*bound) : 0);
}

struct bytes db_end(uint8_t db)
{
	return bytes_of(bound[db + 1], sizeof(*bound));
}

void db_prefix_range(uint8_t db, struct bytes prefix, struct db_range *range)
{
	uint8_t *after = range->buf[1];
	size_t len;

	prefix.len = min_u64(prefix.len, NAME_HEAD_LEN);
	range->from = prefix.len ? db_key(db, prefix, range->buf[0]) : db_start(db);
	range->to = db_end(db);
	/* The reserved keys with such a prefix are at the end of database 0. */
	if (bytes_has_prefix(bytes_of(DHT_RESERVED, DHT_RESERVED_LEN), range->from))
		return;
	/* No stored key starts with 0xff. */
	for (len = range->from.len; range->from.data[len - 1] == 0xff;)
		len--;
	memcpy(after, range->from.data, len);
	after[len - 1]++;
	if (bytes_cmp(bytes_of(after, len), range->to) < 0)
		range->to = bytes_of(after, len);
}

struct bytes name_item_key(struct bytes stored, uint8_t buf[static NAME_ITEM_LEN])
{
	struct bytes key;

	if (stored.len < NAME_SHORT_LEN || !redis_is_key(stored) ||
	    !db_key_split(stored, &buf[NAME_ITEM_LEN - 1], &key) || !name_is_abbreviated(key))
		return bytes_of(NULL, 0);
	buf[0] = REDIS_HIDDEN;
	buf[1] = REDIS_ELEM;
	memcpy(buf + 2, key.data + DIGEST_AT, SHA256_DIGEST_SIZE);
	return bytes_of(buf, NAME_ITEM_LEN);
}
