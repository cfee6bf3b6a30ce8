// SPDX-License-Identifier: GPL-2.0-or-later
#include "keys.h"

#include <common/base/escape.h>

/* Skip all keys that begin with @k. The result is empty if no key follows them. */
static void key_skip_prefix(struct backup_key *k)
{
	while (k->len && k->b[k->len - 1] == 0xff)
		k->len--;
	if (k->len)
		k->b[k->len - 1]++;
}

bool key_advance(struct backup_key *k)
{
	if (k->len < sizeof(k->b))
		k->b[k->len++] = 0;
	else
		key_skip_prefix(k);
	return k->len;
}

const char *key_text(struct bytes key, char text[static KEY_TEXT_MAX])
{
	struct buf b = buf_of(text, KEY_TEXT_MAX - 1);

	escape_text(key, ESCAPE_BACKSLASH | ESCAPE_BLANK, &b);
	text[b.len] = '\0';
	return text;
}

void range_of_key(struct backup_range *r, struct bytes key)
{
	backup_key_set(&r->from, key);
	backup_key_set(&r->to, key);
	key_advance(&r->to);
}

void range_of_prefix(struct backup_range *r, struct bytes prefix)
{
	backup_key_set(&r->from, prefix);
	backup_key_set(&r->to, prefix);
	key_skip_prefix(&r->to);
}

bool range_is_all(const struct backup_range *r)
{
	return !r->from.len && !r->to.len;
}

bool range_has(const struct backup_range *r, struct bytes key)
{
	return bytes_cmp(key, backup_key_of(&r->from)) >= 0 &&
	       (!r->to.len || bytes_cmp(key, backup_key_of(&r->to)) < 0);
}

bool range_intersect(struct backup_range *r, const struct backup_range *other)
{
	if (bytes_cmp(backup_key_of(&r->from), backup_key_of(&other->from)) < 0)
		r->from = other->from;
	if (!r->to.len ||
	    (other->to.len && bytes_cmp(backup_key_of(&r->to), backup_key_of(&other->to)) > 0))
		r->to = other->to;
	return range_has(r, backup_key_of(&r->from));
}

bool range_in_database(struct backup_range *out, const struct backup_range *r, uint8_t db)
{
	struct bytes prefix = backup_key_of(&r->from);
	uint8_t buf[DHT_KEY_MAX];

	*out = *r;
	if (!db)
		return true;
	if (range_has(r, db_start(db)) || prefix.len > DB_KEY_MAX ||
	    bytes_cmp(prefix, bytes_of(DB_PREFIX, DB_PREFIX_LEN)) >= 0)
		return false;
	range_of_prefix(out, db_bound(db, prefix, buf));
	return true;
}

const char *range_text(const struct backup_range *r, char text[static RANGE_TEXT_MAX])
{
	char from[KEY_TEXT_MAX], to[KEY_TEXT_MAX];

	key_text(backup_key_of(&r->from), from);
	key_text(backup_key_of(&r->to), to);
	if (range_is_all(r))
		snprintf(text, RANGE_TEXT_MAX, "all keys");
	else if (!r->from.len)
		snprintf(text, RANGE_TEXT_MAX, "the keys before '%s'", to);
	else if (!r->to.len)
		snprintf(text, RANGE_TEXT_MAX, "the keys from '%s' to the end", from);
	else
		snprintf(text, RANGE_TEXT_MAX, "the keys from '%s' to before '%s'", from, to);
	return text;
}

bool collection_decode(struct bytes key, struct bytes value, struct redis_value *v)
{
	if (!key.len || key.data[0] == REDIS_HIDDEN || dht_key_reserved(key))
		return false;
	redis_value_decode(value, v);
	return redis_has_elements(v);
}

struct bytes collection_key(struct backup_key *k, uint8_t letter, const struct redis_id *id,
			    struct bytes field)
{
	k->b[0] = REDIS_HIDDEN;
	k->b[1] = letter;
	memcpy(k->b + 2, id->b, REDIS_ID_LEN);
	if (field.len)
		memcpy(k->b + REDIS_ELEM_PREFIX, field.data, field.len);
	k->len = REDIS_ELEM_PREFIX + field.len;
	return backup_key_of(k);
}

struct bytes unfinished_key(struct backup_key *k, const struct redis_id *id)
{
	backup_key_set(k, bytes_str(UNFINISHED_PREFIX));
	memcpy(k->b + k->len, id->b, REDIS_ID_LEN);
	k->len += REDIS_ID_LEN;
	return backup_key_of(k);
}

void range_of_elements(struct backup_range *r, const struct redis_id *id)
{
	struct backup_key prefix;

	range_of_prefix(r, collection_key(&prefix, REDIS_ELEM, id, bytes_of(NULL, 0)));
}

enum collection_part collection_part(struct bytes key, struct bytes value, struct redis_id *id)
{
	if (key.len < REDIS_ELEM_PREFIX || key.data[0] != REDIS_HIDDEN)
		return PART_NONE;
	if (key.len == UNFINISHED_PREFIX_LEN + REDIS_ID_LEN &&
	    bytes_has_prefix(key, bytes_str(UNFINISHED_PREFIX))) {
		memcpy(id->b, key.data + UNFINISHED_PREFIX_LEN, REDIS_ID_LEN);
		return PART_UNFINISHED;
	}
	memcpy(id->b, key.data + 2, REDIS_ID_LEN);
	if (key.data[1] == REDIS_GARBAGE && key.len == REDIS_ELEM_PREFIX && value.len == 1)
		return PART_GARBAGE;
	return key.data[1] == REDIS_ELEM ? PART_ELEMENT : PART_NONE;
}

void range_of_topics(struct backup_range *r, char letter)
{
	uint8_t prefix[PUBSUB_PREFIX_LEN + 1] = PUBSUB_PREFIX;

	prefix[PUBSUB_PREFIX_LEN] = (uint8_t)letter;
	range_of_prefix(r, bytes_of(prefix, sizeof(prefix)));
}

void range_of_topic(struct backup_range *r, char letter, struct bytes topic)
{
	uint8_t prefix[PUBSUB_KEY_MAX];

	range_of_prefix(r, pubsub_key(prefix, letter, topic, bytes_of(NULL, 0)));
}

void range_of_batches(struct backup_range *r, struct bytes topic)
{
	uint8_t prefix[PUBSUB_KEY_MAX];

	range_of_prefix(r, pubsub_key(prefix, TOPIC_HEAD, topic,
				      bytes_of(SUBKEY_MARK, SUBKEY_MARK_LEN)));
}
