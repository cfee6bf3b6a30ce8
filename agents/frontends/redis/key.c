// SPDX-License-Identifier: GPL-2.0-or-later
/* Keys of clients, their types, their elements; errors that many commands give. */
#include <frontends/redis/call.h>

#include <strings.h>

#include <common/base/be.h>
#include <frontends/redis/push/push.h>

enum call_result call_error(struct call *c, const char *text)
{
	resp_error(c->reply, "%s", text);
	return CALL_FAILED;
}

enum call_result call_refuse(struct call *c, const char *text)
{
	if (c->work && !c->work->refusal)
		c->work->refusal = text;
	return call_error(c, text);
}

enum call_result call_damaged(struct call *c)
{
	c->work->exec.damaged = true;
	return call_refuse(c, "ERR the key is damaged: its stored elements do not match its "
			      "length; delete it, or restore it from a backup");
}

enum call_result call_subcommand(struct call *c, const char *command)
{
	if (c->work)
		return call_refuse(c, "ERR unknown subcommand or wrong number of arguments");
	resp_error(c->reply,
		   "ERR unknown subcommand or wrong number of arguments for '%.*s'. Try %s HELP.",
		   c->argv[1].len < 128 ? (int)c->argv[1].len : 128, c->argv[1].data, command);
	return CALL_FAILED;
}

enum call_result call_syntax(struct call *c)
{
	return call_error(c, "ERR syntax error");
}

enum call_result call_not_integer(struct call *c)
{
	return call_error(c, "ERR value is not an integer or out of range");
}

enum call_result call_arguments(struct call *c)
{
	resp_error(c->reply, "ERR wrong number of arguments for '%s' command", c->cmd->def->name);
	return CALL_FAILED;
}

bool arg_is(struct bytes arg, const char *word)
{
	return arg.len == strlen(word) && !strncasecmp((const char *)arg.data, word, arg.len);
}

enum call_result key_check(struct call *c, struct bytes key)
{
	if (!key.len)
		return call_refuse(c, "ERR the key is empty");
	if (key.len > DHT_KEY_MAX)
		return call_refuse(c, "ERR the key is longer than 1024 bytes");
	if (c->db && key.len > DB_KEY_MAX)
		return call_refuse(
			c,
			"ERR the key is longer than 1015 bytes, the limit outside of database 0");
	/* The node's own commands work on stored keys. */
	if (key.data[0] == REDIS_HIDDEN || dht_key_reserved(key) ||
	    (bytes_has_prefix(key, bytes_of(DB_PREFIX, DB_PREFIX_LEN)) &&
	     !(c->cmd->def->flags & CMD_INTERNAL)))
		return call_refuse(c, "ERR keys that begin with this byte are reserved");
	return CALL_DONE;
}

static enum call_result load(struct call *c, struct bytes key, bool whole, struct redis_value *v)
{
	enum call_result res = key_check(c, key);
	uint8_t room[DHT_KEY_MAX];
	struct work *w = c->work;
	struct item *item;

	*v = (struct redis_value){ .type = REDIS_NONE };
	if (!res && !work_spend(w, EFFORT_ITEM))
		return CALL_WAIT;
	if (!res)
		res = (whole ? work_get : work_get_brief)(w, db_key(c->db, key, room), &item);
	if (!res)
		tracking_read(c, key, item);
	if (res || !item->exists)
		return res;
	redis_value_decode(item->now, v);
	if (!whole)
		v->str = bytes_of(NULL, v->str.len + item_len(item) - item->now.len);
	if (v->type == REDIS_UNKNOWN)
		return call_refuse(c, "ERR the value has an unknown format, probably from a newer "
				      "version; upgrade this node, or use xosctl key get or del");
	/* An expiry time that this transaction has set puts no limit on when it commits. */
	if (item->dirty ? !v->expire_ms || v->expire_ms > w->now_ms : !work_expired(w, v))
		return CALL_DONE;
	/* Its time is over when this commits, and it goes with it: all others see the same. */
	w->effects.expired++;
	call_notify(c, NOTIFY_EXPIRED, "expired", key);
	res = key_remove(c, key, v);
	*v = (struct redis_value){ .type = REDIS_NONE };
	return res;
}

enum call_result key_load(struct call *c, struct bytes key, struct redis_value *v)
{
	return load(c, key, true, v);
}

enum call_result key_stat(struct call *c, struct bytes key, struct redis_value *v)
{
	return load(c, key, false, v);
}

enum call_result key_load_to_replace(struct call *c, struct bytes key, struct redis_value *v)
{
	uint8_t room[DHT_KEY_MAX];

	*v = (struct redis_value){ .type = REDIS_NONE };
	if (key_check(c, key))
		return CALL_FAILED;
	if (c->work->status)
		return CALL_WAIT;
	if (!(call_notify_flags(c) & (NOTIFY_NEW | NOTIFY_EXPIRED)) &&
	    work_blind(c->work, db_key(c->db, key, room)))
		return CALL_DONE;
	return key_stat(c, key, v);
}

enum call_result key_check_type(struct call *c, const struct redis_value *v, enum redis_type type)
{
	if (v->type != type && v->type != REDIS_NONE)
		return call_error(c, "WRONGTYPE Operation against a key holding the wrong kind of "
				     "value");
	return v->type > REDIS_STRING && !redis_collection_valid(v) ? call_damaged(c) : CALL_DONE;
}

struct item *key_item(struct call *c, struct bytes key)
{
	uint8_t room[DHT_KEY_MAX];

	return work_item(c->work, db_key(c->db, key, room));
}

uint8_t *string_encode(struct item *item, const struct redis_value *v, size_t cap)
{
	bool in_place = item->string && v->str.data == item->string;
	uint8_t header[REDIS_HEAD_LEN];
	size_t header_len = redis_header_encode(v, header);

	/* Another string gets a new buffer, because the command may still reply with the old one. */
	if (!in_place || cap > item->string_cap) {
		uint8_t *mem;

		cap += in_place ? cap / 2 : 0;
		mem = work_mem(item->work, &item->work->pass, REDIS_HEAD_LEN + cap);
		if (!mem)
			return NULL;
		item->string = mem + REDIS_HEAD_LEN;
		item->string_cap = (uint32_t)cap;
		if (v->str.len)
			memcpy(item->string, v->str.data, v->str.len);
	}
	return memcpy(item->string - header_len, header, header_len);
}

/* Return: the @len bytes that are stored for @v, or NULL. */
static uint8_t *value_encode(struct item *item, const struct redis_value *v, size_t len)
{
	uint8_t *raw;

	if (v->type == REDIS_STRING)
		return string_encode(item, v, v->str.len);
	raw = work_mem(item->work, &item->work->pass, len);
	if (raw)
		redis_value_encode(v, raw);
	return raw;
}

enum call_result key_store(struct call *c, struct bytes key, const struct redis_value *v)
{
	size_t len = redis_value_len(v);
	uint8_t room[DHT_KEY_MAX], *raw;
	enum call_result res;
	struct item *item;

	if (key_check(c, key))
		return CALL_FAILED;
	if (len > DHT_VALUE_MAX || (v->type == REDIS_STRING && v->str.len > REDIS_STRING_MAX))
		return call_refuse(c, "ERR the value is longer than the limit of 16 MiB");
	/* An empty collection is none. */
	if (v->type != REDIS_STRING && !v->count)
		return work_del(c->work, db_key(c->db, key, room));
	item = work_spend(c->work, 2 * EFFORT_ITEM) ? key_item(c, key) : NULL;
	if (!item)
		return CALL_WAIT;
	res = key_quotas_apply(c, key, !item->exists);
	if (res)
		return res;
	if (!item->exists && item->known && !item->dirty)
		call_notify(c, NOTIFY_NEW, "new", key);
	raw = value_encode(item, v, len);
	if (!raw)
		return CALL_WAIT;
	item_set(item, bytes_of(raw, len));
	return CALL_DONE;
}

enum call_result key_remove(struct call *c, struct bytes key, const struct redis_value *v)
{
	uint8_t hidden[REDIS_ELEM_PREFIX] = { REDIS_HIDDEN, REDIS_GARBAGE },
		type = (uint8_t)v->type;
	uint8_t room[DHT_KEY_MAX];
	struct work *w = c->work;

	if (v->type == REDIS_NONE)
		return CALL_DONE;
	if (redis_has_elements(v) && v->count) {
		/* The others are found by their marks. */
		if (w->effects.garbage_n < GARBAGE_ITEMS)
			w->garbage[w->effects.garbage_n++] = v->id;
		memcpy(hidden + 2, v->id.b, REDIS_ID_LEN);
		if (work_put(w, bytes_of(hidden, sizeof(hidden)), bytes_of(&type, 1)))
			return CALL_WAIT;
	}
	return work_del(w, db_key(c->db, key, room));
}

/* The id is the same in each pass of an attempt, or its elements would never be known. */
void key_unpack(struct call *c, struct redis_value *v)
{
	struct work *w = c->work;

	v->packed = false;
	v->str = bytes_of(NULL, 0);
	v->head = REDIS_LIST_START;
	be64_store(v->id.b, w->attempt.id_base[0]);
	be64_store(v->id.b + 8, w->attempt.id_base[1] + w->exec.ids++);
}

void key_begin(struct call *c, struct redis_value *v, enum redis_type type)
{
	*v = (struct redis_value){ .type = type, .packed = true };
	/* Release 0.1.0, which may still be in the grid, reads the other types. */
	if (type != REDIS_ZSET)
		key_unpack(c, v);
}

static struct bytes elem_key(uint8_t room[static DHT_KEY_MAX], const struct redis_value *v,
			     struct bytes field)
{
	xassert(field.len <= REDIS_FIELD_MAX && !v->packed);
	room[0] = REDIS_HIDDEN;
	room[1] = REDIS_ELEM;
	memcpy(room + 2, v->id.b, REDIS_ID_LEN);
	if (field.len)
		memcpy(room + REDIS_ELEM_PREFIX, field.data, field.len);
	return bytes_of(room, REDIS_ELEM_PREFIX + field.len);
}

struct bytes elem_field(struct bytes key)
{
	xassert(key.len >= REDIS_ELEM_PREFIX);
	return bytes_of(key.data + REDIS_ELEM_PREFIX, key.len - REDIS_ELEM_PREFIX);
}

struct item *elem_item(struct call *c, const struct redis_value *v, struct bytes field)
{
	uint8_t room[DHT_KEY_MAX];

	if (!work_spend(c->work, EFFORT_ITEM))
		return NULL;
	return work_item(c->work, elem_key(room, v, field));
}

enum call_result elem_get(struct call *c, const struct redis_value *v, struct bytes field,
			  bool whole, struct item **out)
{
	uint8_t room[DHT_KEY_MAX];

	if (field.len > REDIS_FIELD_MAX)
		return call_refuse(c, "ERR the field or member is longer than 1006 bytes");
	return (whole ? work_get : work_get_brief)(c->work, elem_key(room, v, field), out);
}

enum call_result elem_put(struct call *c, const struct redis_value *v, struct bytes field,
			  struct bytes value)
{
	uint8_t room[DHT_KEY_MAX];

	if (value.len > DHT_VALUE_MAX)
		return call_refuse(c, "ERR the value is longer than the limit of 16 MiB");
	work_spend(c->work, EFFORT_ITEM + value.len);
	return work_put(c->work, elem_key(room, v, field), value);
}

enum call_result elem_del(struct call *c, const struct redis_value *v, struct bytes field)
{
	uint8_t room[DHT_KEY_MAX];

	work_spend(c->work, EFFORT_ITEM);
	return work_del(c->work, elem_key(room, v, field));
}

enum call_result elem_page(struct call *c, const struct redis_value *v, struct bytes from,
			   struct bytes to, uint32_t limit, bool values, struct span **out)
{
	uint8_t low[DHT_KEY_MAX], high[DHT_KEY_MAX];
	struct bytes first = elem_key(low, v, from), end = elem_key(high, v, to);

	/* Behind all elements: the next id. One of all ones has no next: the next letter. */
	for (size_t i = REDIS_ELEM_PREFIX; !to.len && i-- > 1;) {
		if (++high[i])
			break;
	}
	if (limit || (!from.len && !to.len))
		c->work->class.expected += limit && limit < v->count ? limit : v->count;
	return (values ? work_range : work_list)(c->work, first, end, limit, out);
}
