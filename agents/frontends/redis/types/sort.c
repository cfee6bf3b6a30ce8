// SPDX-License-Identifier: GPL-2.0-or-later
/* SORT: the elements of a list, set or sorted set, ordered by themselves or by other keys. */
#include <frontends/redis/types/zset.h>

/* An element and what it is sorted by. */
struct row {
	struct bytes element;
	struct bytes text;
	bool has_text;
	double number;
};

struct sort {
	struct call *c;
	bool descending;
	bool alpha;
	bool unsorted;
	const struct bytes *by;
	const struct bytes *store;
	struct entries get;
	int64_t offset;
	int64_t limit;
	struct row *rows;
	size_t n;
};

static uint32_t sort_keys(uint32_t argc, const struct bytes *argv, uint32_t *first)
{
	*first = 0;
	for (uint32_t i = 2; i + 1 < argc; i++) {
		if (arg_is(argv[i], "store"))
			*first = ++i;
		else if (arg_is(argv[i], "by") || arg_is(argv[i], "get"))
			i++;
	}
	return *first != 0;
}

static const uint8_t *star_of(struct bytes pattern)
{
	return pattern.len ? memchr(pattern.data, '*', pattern.len) : NULL;
}

static enum call_result options_parse(struct sort *s, bool may_store)
{
	enum call_result res = CALL_DONE;
	struct call *c = s->c;

	for (uint32_t i = 2; i < c->argc && !res; i++) {
		struct bytes arg = c->argv[i];
		uint32_t left = c->argc - i - 1;

		if (arg_is(arg, "asc") || arg_is(arg, "desc")) {
			s->descending = arg_is(arg, "desc");
		} else if (arg_is(arg, "alpha")) {
			s->alpha = true;
		} else if (arg_is(arg, "limit") && left >= 2) {
			res = arg_int(c, c->argv[i + 1], &s->offset);
			res = res ?: arg_int(c, c->argv[i + 2], &s->limit);
			i += 2;
		} else if (may_store && arg_is(arg, "store") && left) {
			s->store = &c->argv[++i];
		} else if (arg_is(arg, "by") && left) {
			s->by = &c->argv[++i];
			s->unsorted = s->unsorted || !star_of(*s->by);
		} else if (arg_is(arg, "get") && left) {
			res = entries_add(c, &s->get, c->argv[++i], NO_BYTES);
		} else {
			res = call_syntax(c);
		}
	}
	return res;
}

/* Look up a pattern: "#", "prefix*suffix" or "prefix*suffix->field". */
static enum call_result lookup(struct call *c, struct bytes pattern, struct bytes element,
			       struct bytes *value, bool *found)
{
	const uint8_t *star = star_of(pattern);
	struct bytes suffix, field = NO_BYTES;
	uint8_t *name, *end;
	struct coll k = { .c = c };
	enum call_result res;
	struct item *item;

	*found = arg_is(pattern, "#");
	*value = *found ? element : NO_BYTES;
	if (!star)
		return CALL_DONE;
	suffix = bytes_from(pattern, (size_t)(star - pattern.data) + 1);
	for (size_t i = 0; i + 2 < suffix.len; i++) {
		if (!memcmp(suffix.data + i, "->", 2)) {
			field = bytes_from(suffix, i + 2);
			suffix.len = i;
		}
	}
	pattern.len = (size_t)(star - pattern.data);
	if (pattern.len + element.len + suffix.len > REDIS_NAME_MAX)
		return CALL_DONE;
	name = call_alloc(c, 1, pattern.len + element.len + suffix.len);
	if (!name)
		return CALL_WAIT;
	end = bytes_put(bytes_put(bytes_put(name, pattern), element), suffix);
	k.key = bytes_of(name, (size_t)(end - name));
	res = call_may(c, ACL_READ, k.key) ?: key_load(c, k.key, &k.v);
	if (res || k.v.type != (field.len ? REDIS_HASH : REDIS_STRING))
		return res;
	if (!field.len) {
		*found = true;
		*value = k.v.str;
		return CALL_DONE;
	}
	res = coll_get(&k, field, &item);
	*found = item;
	*value = item ? item->now : NO_BYTES;
	return res;
}

static enum call_result rows_read(struct sort *s, struct coll *k, uint64_t first, uint64_t n)
{
	struct entries e = { 0 };
	struct members m = { 0 };
	enum call_result res;

	if (k->v.type == REDIS_ZSET)
		res = zset_read(k, first, n, false, &m);
	else if (k->v.type == REDIS_LIST)
		res = list_read(k, first, n, &e);
	else
		res = coll_all(k, &e);
	if (res)
		return res;
	s->n = e.n + m.n;
	s->rows = call_alloc(s->c, s->n, sizeof(*s->rows));
	if (!s->rows)
		return CALL_WAIT;
	for (size_t i = 0; i < m.n; i++)
		s->rows[i] = (struct row){ .element = m.at[i].name };
	for (size_t i = 0; i < e.n; i++)
		s->rows[i] = (struct row){ .element = k->v.type == REDIS_LIST ? e.at[i].value :
										e.at[i].key };
	return CALL_DONE;
}

static int row_order(const void *a, const void *b)
{
	const struct row *x = a, *y = b;

	if (x->number != y->number)
		return x->number < y->number ? -1 : 1;
	if (x->has_text != y->has_text)
		return x->has_text - y->has_text;
	return bytes_cmp(x->text, y->text) ?: bytes_cmp(x->element, y->element);
}

static enum call_result rows_sort(struct sort *s)
{
	enum call_result res = CALL_DONE;
	struct row *row, *end = s->rows + s->n;

	for (row = s->rows; row < end && !s->c->work->status; row++)
		res = both(res, lookup(s->c, s->by ? *s->by : bytes_str("#"), row->element,
				       &row->text, &row->has_text));
	for (row = s->rows; row < end && !res && !s->alpha; row++) {
		if (row->has_text &&
		    (!double_parse_loose(row->text, &row->number) || errno == ERANGE))
			return call_error(s->c,
					  "ERR One or more scores can't be converted into double");
		row->text = NO_BYTES;
		row->has_text = false;
	}
	if (!res)
		call_sort(s->c, s->rows, s->n, sizeof(*s->rows), row_order);
	return res;
}

/* Reply with the rows, or push them to @to. */
static enum call_result rows_emit(struct sort *s, const struct row *rows, size_t n, struct coll *to)
{
	enum call_result res = CALL_DONE;
	struct entries out = { 0 };
	struct call *c = s->c;

	for (size_t i = 0; i < n * s->get.n && !c->work->status; i++) {
		const struct row *row = &rows[s->descending ? n - 1 - i / s->get.n : i / s->get.n];
		struct bytes value;
		bool found;

		res = both(res,
			   lookup(c, s->get.at[i % s->get.n].key, row->element, &value, &found));
		/* The key of an entry marks a value that was found. */
		res = res ?: entries_add(c, &out, found ? bytes_str("#") : NO_BYTES, value);
	}
	if (res)
		return res;
	if (!s->store) {
		resp_array(c->reply, out.n);
		for (size_t i = 0; i < out.n; i++)
			res = out.at[i].key.len ? reply_bulk(c, out.at[i].value) : reply_null(c);
		return res;
	}
	if (!out.n)
		return key_drop(c, *s->store, "del") ?: reply_int(c, 0);
	res = coll_replace(c, *s->store, REDIS_LIST, to);
	for (size_t i = 0; i < out.n && !res; i++)
		res = list_push(to, false, out.at[i].value);
	return res ?: coll_save(to, "sortstore") ?: reply_int(c, (int64_t)out.n);
}

static enum call_result sort(struct call *c, bool may_store)
{
	struct sort s = { .c = c, .limit = -1 };
	struct coll k = { .c = c }, to;
	uint64_t first, n;
	enum call_result res = options_parse(&s, may_store) ?: key_load(c, c->argv[1], &k.v);

	if (res)
		return res;
	res = coll_open(c, c->argv[1],
			k.v.type == REDIS_SET || k.v.type == REDIS_ZSET ? k.v.type : REDIS_LIST,
			&k);
	if (!res && !s.get.n)
		res = entries_add(c, &s.get, bytes_str("#"), NO_BYTES);
	if (res)
		return res;
	first = min_u64(s.offset < 0 ? 0 : (uint64_t)s.offset, k.v.count);
	n = min_u64((uint64_t)s.limit, k.v.count - first);
	if (s.descending)
		first = k.v.count - first - n;
	if (s.unsorted && k.v.type != REDIS_SET)
		return rows_read(&s, &k, first, n) ?: rows_emit(&s, s.rows, n, &to);
	res = rows_read(&s, &k, 0, k.v.count);
	if (!res && !s.unsorted)
		res = rows_sort(&s);
	return res ?: rows_emit(&s, s.rows + first, n, &to);
}

static enum call_result cmd_sort(struct call *c)
{
	return sort(c, true);
}

static enum call_result cmd_sort_ro(struct call *c)
{
	return sort(c, false);
}

static const struct command commands[] = {
	COMMAND_KEYS(sort, -2, CMD_GROWS | CMD_TO_LAST, 1, sort_keys),
	COMMAND(sort_ro, -2, 0, 1, 1, 1),
};
COMMAND_GROUP(sort, commands);
