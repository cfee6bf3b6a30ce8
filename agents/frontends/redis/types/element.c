// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The elements of a collection as commands see them: under their whole names, and without the stale ones.
 * The value of an abbreviated field (keyspace/name.h) starts with the length of its name (4) and the name.
 */
#include <frontends/redis/removal/removal.h>

#define NAME_LEN_LEN	4
#define RANGE_ITEMS_MAX (1024UL * 1024)

static struct bytes field_stored(struct bytes field, uint8_t buf[static NAME_SHORT_LEN])
{
	return name_stored(field, REDIS_FIELD_MAX, buf);
}

enum call_result element_decode(struct coll *k, struct entry *e, bool *stale)
{
	struct bytes stored = e->key;

	*stale = false;
	if (k->v.long_names && name_is_abbreviated(stored)) {
		if (e->value.len < NAME_LEN_LEN ||
		    be32_load(e->value.data) > e->value.len - NAME_LEN_LEN)
			return call_damaged(k->c);
		e->key = bytes_of(e->value.data + NAME_LEN_LEN, be32_load(e->value.data));
		e->value = bytes_from(e->value, NAME_LEN_LEN + e->key.len);
	}
	if (k->v.type == REDIS_LIST)
		*stale = redis_list_stale(&k->v, stored);
	else if (k->v.type == REDIS_SET)
		*stale = set_member_stale(&k->v, stored, e->value);
	return CALL_DONE;
}

/* Make *@item NULL if it is stale, or else a read-only copy without the name. */
static enum call_result item_decode(struct coll *k, struct item **item)
{
	struct entry e = { elem_field((*item)->key), (*item)->now };
	bool stale;
	enum call_result res = element_decode(k, &e, &stale);

	if (res || stale) {
		*item = NULL;
	} else if (e.value.len < (*item)->now.len) {
		*item = call_alloc(k->c, 1, sizeof(**item));
		if (!*item)
			return CALL_WAIT;
		**item = (struct item){ .exists = true, .now = e.value };
	}
	return res;
}

static enum call_result element_read(struct coll *k, struct bytes field, bool whole,
				     struct item **item)
{
	enum call_result res = CALL_DONE;
	uint8_t buf[NAME_SHORT_LEN];
	struct item *found;

	*item = NULL;
	/* Such a field cannot have been stored. */
	if (!k->v.type || field.len > REDIS_NAME_MAX)
		return CALL_DONE;
	field = field_stored(field, buf);
	found = elem_item(k->c, &k->v, field);
	if (!found)
		return CALL_WAIT;
	if (!found->dirty && !k->fresh)
		res = elem_get(k->c, &k->v, field, whole || field.data == buf, &found);
	if (res || !found->exists)
		return res;
	*item = found;
	return item_decode(k, item);
}

enum call_result coll_get(struct coll *k, struct bytes field, struct item **item)
{
	return element_read(k, field, true, item);
}

enum call_result coll_stat(struct coll *k, struct bytes field, struct item **item)
{
	return element_read(k, field, false, item);
}

static enum call_result name_prepend(struct coll *k, struct bytes name, struct bytes *value)
{
	size_t len = NAME_LEN_LEN + name.len + value->len;
	uint8_t *to = call_alloc(k->c, 1, len);

	if (!to)
		return CALL_WAIT;
	be32_store(to, (uint32_t)name.len);
	bytes_put(bytes_put(to + NAME_LEN_LEN, name), *value);
	*value = bytes_of(to, len);
	k->v.long_names = true;
	return CALL_DONE;
}

enum call_result coll_put(struct coll *k, struct bytes field, struct bytes value)
{
	uint8_t buf[NAME_SHORT_LEN];
	enum call_result res;
	struct bytes stored;
	struct item *old;

	if (field.len > REDIS_NAME_MAX)
		return call_refuse(k->c,
				   "ERR the field or member is longer than the limit of 1 MiB");
	res = coll_stat(k, field, &old);
	if (res || (old && k->v.type == REDIS_SET))
		return res;
	k->v.count += !old;
	if (k->v.type == REDIS_SET)
		value = set_stamp(&k->v);
	stored = field_stored(field, buf);
	if (stored.data == buf)
		res = name_prepend(k, field, &value);
	return res ?: elem_put(k->c, &k->v, stored, value);
}

enum call_result coll_erase(struct coll *k, struct bytes field)
{
	uint8_t buf[NAME_SHORT_LEN];

	return coll_shrink(k, 1) ?: elem_del(k->c, &k->v, field_stored(field, buf));
}

enum call_result coll_del(struct coll *k, struct bytes field)
{
	struct item *old;
	enum call_result res = coll_stat(k, field, &old);

	return res || !old ? res : coll_erase(k, field);
}

/* Append elements of a span until @out has @end. *@next: the stored field that follows, or no bytes. */
static enum call_result span_decode(struct coll *k, const struct span *s, size_t end,
				    struct entries *out, struct bytes *next)
{
	enum call_result res = CALL_DONE;
	struct span_walk walk = { 0 };
	struct dht_item item;

	*next = elem_resume(s);
	while (!res && work_range_next(k->c->work, s, &walk, &item)) {
		struct entry e = { elem_field(item.key), item.value };
		bool stale = false;

		if (out->n == end) {
			*next = e.key;
			break;
		}
		res = k->raw ? CALL_DONE : element_decode(k, &e, &stale);
		if (!res && !stale)
			res = entries_add(k->c, out, e.key, e.value);
		else if (!res && !work_spend(k->c->work, EFFORT_ENTRY))
			res = CALL_WAIT;
	}
	return res;
}

enum call_result coll_page(struct coll *k, struct bytes *from, struct bytes to, uint64_t limit,
			   struct entries *out)
{
	struct span *s;

	limit = min_u64(limit, RANGE_ITEMS_MAX);
	/* One more shows whether these are the last. */
	return elem_page(k->c, &k->v, *from, to, (uint32_t)limit + 1, true, &s) ?:
		       span_decode(k, s, out->n + limit, out, from);
}

/* Stale elements and those that the transaction has deleted do not count, so one span may not be enough. */
enum call_result coll_range(struct coll *k, struct bytes from, struct bytes to, uint64_t limit,
			    struct entries *out)
{
	bool values = !k->fields_only || k->v.long_names;
	uint8_t low[NAME_SHORT_LEN], high[NAME_SHORT_LEN];
	size_t end = limit ? out->n + limit : SIZE_MAX;
	enum call_result res;
	struct span *s;

	if (!k->v.type)
		return CALL_DONE;
	from = field_stored(from, low);
	to = field_stored(to, high);
	do {
		limit = min_u64(limit, RANGE_ITEMS_MAX);
		res = elem_page(k->c, &k->v, from, to, (uint32_t)limit, values, &s);
		res = res ?: span_decode(k, s, end, out, &from);
		limit *= 4;
	} while (!res && from.len && out->n < end);
	return res;
}

enum call_result coll_all(struct coll *k, struct entries *out)
{
	size_t before = out->n;
	enum call_result res;

	if (k->v.type == REDIS_LIST && k->v.sweep.due_ms)
		return list_read(k, 0, k->v.count, out);
	res = coll_range(k, NO_BYTES, NO_BYTES, 0, out);
	return res ?: out->n - before == k->v.count ? CALL_DONE : call_damaged(k->c);
}
