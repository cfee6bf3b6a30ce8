// SPDX-License-Identifier: GPL-2.0-or-later
/* DUMP. It writes the simplest encoding of each type, without compression. */
#include <frontends/redis/rdb/rdb.h>

static void check(struct writer *w, enum call_result res)
{
	w->res = both(w->res, res);
}

static void put(struct writer *w, struct bytes b)
{
	if (!w->res && b.len > w->cap - w->len) {
		uint8_t *larger = call_alloc(w->c, 2, w->len + b.len);

		check(w, larger ? CALL_DONE : CALL_WAIT);
		if (larger)
			bytes_put(larger, bytes_of(w->data, w->len));
		w->data = larger;
		w->cap = 2 * (w->len + b.len);
	}
	if (w->res || !w->data)
		return;
	work_spend(w->c->work, EFFORT_ENTRY / 2 + b.len);
	bytes_put(w->data + w->len, b);
	w->len += b.len;
}

void rdb_put_le(struct writer *w, uint64_t n, size_t len)
{
	uint8_t raw[sizeof(n)];

	be64_store(raw, __builtin_bswap64(n));
	put(w, bytes_of(raw, len));
}

static void put_length(struct writer *w, uint64_t n)
{
	if (n < 0x40) {
		rdb_put_le(w, n, 1);
	} else if (n <= UINT32_MAX) {
		rdb_put_le(w, RDB_LENGTH_32, 1);
		rdb_put_le(w, __builtin_bswap32((uint32_t)n), 4);
	} else {
		rdb_put_le(w, RDB_LENGTH_64, 1);
		rdb_put_le(w, __builtin_bswap64(n), 8);
	}
}

void rdb_put_string(struct writer *w, struct bytes s)
{
	put_length(w, s.len);
	put(w, s);
}

static void put_id(struct writer *w, stream_id id)
{
	put_length(w, (uint64_t)(id >> 64));
	put_length(w, (uint64_t)id);
}

/* End the listpack element that began at @start. */
static void pack_end(struct writer *w, size_t start)
{
	size_t len = w->len - start, n = listpack_trailer_len(len);

	for (size_t i = n; i--;)
		rdb_put_le(w, (len >> 7 * i & 0x7f) | (i + 1 < n ? 0x80 : 0), 1);
	w->elements++;
}

static void pack_number(struct writer *w, uint64_t n)
{
	size_t start = w->len;

	if (n >= 0x80)
		rdb_put_le(w, LISTPACK_INT_64, 1);
	rdb_put_le(w, n, n < 0x80 ? 1 : 8);
	pack_end(w, start);
}

static void pack_string(struct writer *w, struct bytes s)
{
	size_t start = w->len;

	rdb_put_le(w, s.len < 0x40 ? 0x80 | s.len : LISTPACK_STRING_32, 1);
	if (s.len >= 0x40)
		rdb_put_le(w, s.len, 4);
	put(w, s);
	pack_end(w, start);
}

/* See restore_stream.c. No names are declared as common. */
static void put_node(struct writer *out, const struct entry *entries, size_t n)
{
	stream_id base = id_load(entries->key.data);
	struct writer w = { .c = out->c };

	pack_number(&w, n);
	for (int i = 0; i < 3; i++)
		pack_number(&w, 0);
	for (const struct entry *e = entries; e < entries + n; e++) {
		stream_id id = id_load(e->key.data);
		struct bytes rest = e->value, field;
		uint64_t fields = 0;

		while (entry_field_next(&rest, &field))
			fields++;
		pack_number(&w, 0);
		pack_number(&w, (uint64_t)((id >> 64) - (base >> 64)));
		pack_number(&w, (uint64_t)id - (uint64_t)base);
		pack_number(&w, fields / 2);
		for (rest = e->value; entry_field_next(&rest, &field);)
			pack_string(&w, field);
		pack_number(&w, fields + 4);
	}
	rdb_put_le(&w, LISTPACK_END, 1);
	check(out, w.res);
	rdb_put_string(out, entries->key);
	put_length(out, LISTPACK_HEAD_LEN + w.len);
	rdb_put_le(out, LISTPACK_HEAD_LEN + w.len, 4);
	rdb_put_le(out, min_u64(w.elements, UINT16_MAX), 2);
	put(out, bytes_of(w.data, w.len));
}

static void put_group(struct writer *w, const struct group *g)
{
	struct entries consumers = { 0 };
	struct pending *p = NULL;
	uint8_t key[ID_LEN];
	struct consumer who;
	size_t n;

	rdb_put_string(w, g->name);
	put_id(w, g->last);
	put_length(w, (uint64_t)g->read);
	check(w, pending_range(g, NULL, 0, ID_MAX, 0, &p, &n));
	put_length(w, n);
	for (size_t i = 0; i < n; i++) {
		put(w, id_key(key, p[i].id));
		rdb_put_le(w, p[i].delivered_ms, 8);
		put_length(w, p[i].deliveries);
	}
	check(w, tree_all(group_consumers(g), &consumers));
	put_length(w, consumers.n);
	for (size_t i = 0; i < consumers.n; i++) {
		struct entries ids = { 0 };

		check(w, consumer_decode(g, consumers.at[i], &who));
		check(w, tree_all(consumer_pending(g, &who), &ids));
		rdb_put_string(w, who.name);
		rdb_put_le(w, who.seen_ms, 8);
		put_length(w, ids.n);
		for (size_t j = 0; j < ids.n; j++)
			put(w, ids.at[j].key);
	}
}

static void put_stream(struct writer *w, const struct coll *k, uint64_t limit,
		       struct value_part *part)
{
	struct entries e = { 0 }, groups = { 0 };
	struct stream s = { .k = *k };
	uint64_t length = stream_length(&s);
	uint64_t n = min_u64(length - part->done, (limit / STREAM_BLOCK + 1) * STREAM_BLOCK);
	stream_id first = 0;
	struct group g;

	if (!part->more)
		put_length(w, (length + STREAM_BLOCK - 1) / STREAM_BLOCK);
	check(w, stream_state_read(&s));
	check(w, n ? tree_read(stream_entries(&s), part->done, n, &e) : CALL_DONE);
	for (size_t i = 0; i < e.n && !w->res; i += STREAM_BLOCK)
		put_node(w, &e.at[i], min_u64(e.n - i, STREAM_BLOCK));
	part->done += n;
	part->more = part->done < length;
	if (part->more)
		return;
	check(w, stream_first(&s, &first));
	check(w, tree_all(stream_groups(&s), &groups));
	if (w->res)
		return;
	put_length(w, length);
	put_id(w, s.last);
	put_id(w, first);
	put_id(w, s.deleted);
	put_length(w, s.added);
	put_length(w, groups.n);
	for (size_t i = 0; i < groups.n; i++) {
		check(w, xgroup_decode(&s, groups.at[i], &g));
		put_group(w, &g);
	}
}

/* The next fields of a hash or members of a set. */
static enum call_result fields_read(struct coll *k, uint64_t limit, struct value_part *part,
				    struct entries *e)
{
	struct bytes from = bytes_of(part->field, part->field_len);
	enum call_result res;

	if (!part->more && limit >= k->v.count)
		return coll_all(k, e);
	res = coll_page(k, &from, NO_BYTES, limit, e);
	if (res)
		return res;
	if (part->done + e->n > k->v.count || (!from.len && part->done + e->n < k->v.count))
		return call_damaged(k->c);
	bytes_put(part->field, from);
	part->field_len = from.len;
	return CALL_DONE;
}

static void put_collection(struct writer *w, struct coll *k, uint64_t limit,
			   struct value_part *part)
{
	uint64_t left = k->v.count - part->done, n = min_u64(left, limit), bits;
	struct entries e = { 0 };
	struct members m = { 0 };
	enum call_result res;

	if (!part->more)
		put_length(w, k->v.count);
	if (k->v.type == REDIS_ZSET)
		res = zset_read(k, left - n, n, true, &m);
	else if (k->v.type == REDIS_LIST)
		res = n == k->v.count ? coll_all(k, &e) : list_read(k, part->done, n, &e);
	else
		res = fields_read(k, limit, part, &e);
	check(w, res);
	part->done += res ? n : e.n + m.n;
	part->more = part->done < k->v.count;
	for (size_t i = 0; i < m.n; i++) {
		memcpy(&bits, &m.at[i].score, sizeof(bits));
		rdb_put_string(w, m.at[i].name);
		rdb_put_le(w, bits, sizeof(bits));
	}
	for (size_t i = 0; i < e.n; i++) {
		if (k->v.type != REDIS_LIST)
			rdb_put_string(w, e.at[i].key);
		if (k->v.type != REDIS_SET)
			rdb_put_string(w, e.at[i].value);
	}
}

void rdb_put_value(struct writer *w, struct coll *k, uint64_t limit, struct value_part *part)
{
	if (k->v.type == REDIS_STRING)
		rdb_put_string(w, k->v.str);
	else if (k->v.type == REDIS_STREAM)
		put_stream(w, k, limit, part);
	else
		put_collection(w, k, limit, part);
	if (!part->more)
		part->done = part->field_len = 0;
}

void rdb_put_type(struct writer *w, enum redis_type type)
{
	static const uint8_t types[] = {
		[REDIS_STRING] = RDB_STRING, [REDIS_HASH] = RDB_HASH, [REDIS_LIST] = RDB_LIST,
		[REDIS_SET] = RDB_SET,	     [REDIS_ZSET] = RDB_ZSET, [REDIS_STREAM] = RDB_STREAM,
	};

	rdb_put_le(w, types[type], 1);
}

static enum call_result cmd_dump(struct call *c)
{
	struct writer w = { .c = c };
	struct coll k = { .c = c };
	enum call_result res = key_load(c, c->argv[1], &k.v);

	if (res || !k.v.type)
		return res ?: reply_null(c);
	if (key_check_type(c, &k.v, k.v.type))
		return CALL_FAILED;
	rdb_put_type(&w, k.v.type);
	rdb_put_value(&w, &k, REDIS_COUNT_MAX, &(struct value_part){ 0 });
	rdb_put_le(&w, RDB_VERSION, 2);
	if (!w.res)
		rdb_put_le(&w, rdb_crc(0, bytes_of(w.data, w.len)), 8);
	return w.res ?: reply_bulk(c, bytes_of(w.data, w.len));
}

static const struct command commands[] = {
	COMMAND(dump, 2, 0, 1, 1, 1),
};
COMMAND_GROUP(dump, commands);
