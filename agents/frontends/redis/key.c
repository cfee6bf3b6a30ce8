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
	if (key.len > REDIS_NAME_MAX)
		return call_refuse(c, "ERR the key is longer than the limit of 1 MiB");
	return CALL_DONE;
}

enum call_result stored_key_name(struct call *c, struct bytes stored, uint8_t *db,
				 struct bytes *name)
{
	uint8_t buf[NAME_ITEM_LEN];
	struct item *item;

	if (!db_key_split(stored, db, name))
		*name = bytes_of(NULL, 0);
	if (!name_is_abbreviated(*name))
		return CALL_DONE;
	*name = bytes_of(NULL, 0);
	/* The name never changes, and the key is validated instead. */
	if (work_get_advisory(c->work, name_item_key(stored, buf), &item))
		return CALL_WAIT;
	if (item->found || item->exists)
		*name = item->found ? item->old : item->now;
	return CALL_DONE;
}

void stored_key_notify(struct call *c, uint32_t class, const char *event, struct bytes stored)
{
	struct call in = *c;
	struct bytes name;

	if (stored_key_name(c, stored, &in.db, &name))
		c->work->wait = true;
	else if (name.data)
		call_notify(&in, class, event, name);
}

/* Delete a key that has expired or been flushed. */
static enum call_result discard(struct call *c, struct bytes stored, struct redis_value *v)
{
	enum call_result res = stored_key_remove(c, stored, v);

	*v = (struct redis_value){ .type = REDIS_NONE };
	return res;
}

static enum call_result stored_load(struct call *c, struct bytes stored, bool whole,
				    struct redis_value *v)
{
	struct work *w = c->work;
	enum call_result res;
	struct item *item;

	flush_refresh(c);
	res = (whole ? work_get : work_get_brief)(w, stored, &item);
	if (res || !item->exists)
		return res;
	redis_value_decode(item->now, v);
	if (!item->dirty && flush_hides(c->r, c->db, &item->version))
		return discard(c, stored, v);
	if (v->sweep.due_ms && v->sweep.due_ms <= w->now_ms && !item->dirty)
		sweeper_request(c->r, stored);
	/* Until the sweep has closed them, a list may have any number of gaps. */
	if (v->sweep.due_ms)
		work_spend(w, item->now.len);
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
	stored_key_notify(c, NOTIFY_EXPIRED, "expired", stored);
	return discard(c, stored, v);
}

static enum call_result load(struct call *c, struct bytes key, bool whole, struct redis_value *v)
{
	uint8_t room[DHT_KEY_MAX];
	enum call_result res;
	struct bytes stored;
	struct item *item;

	*v = (struct redis_value){ .type = REDIS_NONE };
	if (key_check(c, key))
		return CALL_FAILED;
	if (!work_spend(c->work, EFFORT_ITEM + key.len))
		return CALL_WAIT;
	stored = db_key(c->db, key, room);
	res = stored_load(c, stored, whole, v);
	if (res)
		return res;
	item = work_item(c->work, stored);
	tracking_read(c, key, item);
	stats_lookup(c, key, item);
	return CALL_DONE;
}

enum call_result stored_key_stat(struct call *c, struct bytes stored, struct redis_value *v)
{
	struct call in = *c;
	struct bytes key;

	*v = (struct redis_value){ .type = REDIS_NONE };
	if (!work_spend(c->work, EFFORT_ITEM))
		return CALL_WAIT;
	return db_key_split(stored, &in.db, &key) ? stored_load(&in, stored, false, v) : CALL_DONE;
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
	flush_refresh(c);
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

static enum call_result name_store(struct call *c, struct bytes stored, struct bytes name)
{
	uint8_t buf[NAME_ITEM_LEN];
	struct bytes key = name_item_key(stored, buf);

	return key.len ? work_put(c->work, key, name) : CALL_DONE;
}

static bool shrinks(const struct item *item, const struct redis_value *v)
{
	struct redis_value old;

	if (!item->exists || v->type == REDIS_STRING)
		return false;
	redis_value_decode(item->now, &old);
	return v->count < old.count;
}

enum call_result key_store(struct call *c, struct bytes key, const struct redis_value *v)
{
	size_t len = redis_value_len(v);
	enum call_result res;
	struct item *item;
	uint8_t *raw;

	if (key_check(c, key))
		return CALL_FAILED;
	if (len > DHT_VALUE_MAX || (v->type == REDIS_STRING && v->str.len > REDIS_STRING_MAX))
		return call_refuse(c, "ERR the value is longer than the limit of 16 MiB");
	/* An empty collection is none. */
	if (v->type != REDIS_STRING && !v->count)
		return key_remove(c, key, v);
	item = work_spend(c->work, 2 * EFFORT_ITEM) ? key_item(c, key) : NULL;
	if (!item)
		return CALL_WAIT;
	res = key_quotas_apply(c, key, !item->exists);
	if (!res && !item->exists && !name_is_classic(c->db, key))
		res = name_store(c, item->key, key);
	if (res)
		return res;
	if (!item->exists && item->known && !item->dirty)
		call_notify(c, NOTIFY_NEW, "new", key);
	c->work->effects.removals += c->nested && shrinks(item, v);
	raw = value_encode(item, v, len);
	if (!raw)
		return CALL_WAIT;
	item_set(item, bytes_of(raw, len));
	return CALL_DONE;
}

enum call_result stored_key_remove(struct call *c, struct bytes stored, const struct redis_value *v)
{
	struct txn_side_write mark;
	uint8_t buf[NAME_ITEM_LEN];
	struct bytes name = name_item_key(stored, buf);
	struct work *w = c->work;

	if (v->type == REDIS_NONE)
		return CALL_DONE;
	w->effects.removals++;
	if (redis_has_elements(v) && (v->count || v->sweep.due_ms)) {
		/* The others are found by their marks. */
		if (w->effects.garbage_n < GARBAGE_ITEMS)
			w->garbage[w->effects.garbage_n++] = v->id;
		redis_garbage_mark(&v->id, v->type, &mark);
		if (work_put(w, mark.key, mark.value))
			return CALL_WAIT;
	}
	if (name.len && work_del(w, name))
		return CALL_WAIT;
	return work_del(w, stored);
}

enum call_result key_remove(struct call *c, struct bytes key, const struct redis_value *v)
{
	uint8_t room[DHT_KEY_MAX];

	return stored_key_remove(c, db_key(c->db, key, room), v);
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

struct bytes elem_resume(const struct span *s)
{
	if (!s->more || !bytes_has_prefix(s->resume, bytes_of(s->from.data, REDIS_ELEM_PREFIX)))
		return bytes_of(NULL, 0);
	return elem_field(s->resume);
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
