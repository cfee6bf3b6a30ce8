// SPDX-License-Identifier: GPL-2.0-or-later
/* How the state and the entries of a stream are stored. */
#include <frontends/redis/stream/stream.h>

#define STATE_LEN  (2 * ID_LEN + 16)
#define LENGTH_LEN 4

static const uint8_t state_field[] = { STREAM_STATE };

enum call_result stream_open(struct call *c, struct bytes key, struct stream *s)
{
	*s = (struct stream){ 0 };
	return coll_open(c, key, REDIS_STREAM, &s->k) ?: stream_state_read(s);
}

enum call_result stream_state_read(struct stream *s)
{
	struct item *state = NULL;
	enum call_result res;
	const uint8_t *at;

	res = coll_get(&s->k, bytes_of(state_field, 1), &state);
	if (res || !s->k.v.type)
		return res;
	if (!state || state->now.len < STATE_LEN)
		return call_damaged(s->k.c);
	at = state->now.data;
	s->last = id_load(at);
	s->deleted = id_load(at + ID_LEN);
	s->added = be64_load(at + STATE_LEN - 16);
	s->trees = be64_load(at + STATE_LEN - 8);
	return CALL_DONE;
}

enum call_result stream_ensure(struct stream *s)
{
	enum call_result res;

	if (s->k.v.type)
		return CALL_DONE;
	res = coll_ensure(&s->k, REDIS_STREAM);
	s->k.v.count = 1;
	s->k.v.head = 0;
	s->trees = stream_groups(s).number;
	return res;
}

enum call_result stream_save(struct stream *s, const char *event)
{
	uint8_t state[STATE_LEN];
	struct bytes value = bytes_of(state, STATE_LEN);
	struct item *old;
	enum call_result res = coll_get(&s->k, bytes_of(state_field, 1), &old);

	id_key(state, s->last);
	id_key(state + ID_LEN, s->deleted);
	be64_store(state + STATE_LEN - 16, s->added);
	be64_store(state + STATE_LEN - 8, s->trees);
	if (!res && !(old && bytes_eq(old->now, value)))
		res = elem_put(s->k.c, &s->k.v, bytes_of(state_field, 1), value);
	return res ?: coll_save(&s->k, event);
}

enum call_result stream_append(struct stream *s, stream_id id, const struct bytes *fields, size_t n)
{
	uint8_t key[ID_LEN], *value, *at;
	size_t len = n * LENGTH_LEN;
	enum call_result res;

	for (size_t i = 0; i < n; i++)
		len += fields[i].len;
	at = value = call_alloc(s->k.c, 1, len);
	if (!value)
		return CALL_WAIT;
	for (size_t i = 0; i < n; i++) {
		be32_store(at, (uint32_t)fields[i].len);
		at = bytes_put(at + LENGTH_LEN, fields[i]);
	}
	res = tree_put(stream_entries(s), id_key(key, id), bytes_of(value, len));
	s->k.v.count++;
	s->k.v.head++;
	return res;
}

bool entry_field_next(struct bytes *fields, struct bytes *out)
{
	if (fields->len < LENGTH_LEN || be32_load(fields->data) > fields->len - LENGTH_LEN)
		return false;
	*out = bytes_of(fields->data + LENGTH_LEN, be32_load(fields->data));
	*fields = bytes_from(*fields, LENGTH_LEN + out->len);
	return true;
}

/* An entry without fields stands for one that was deleted. */
void reply_entry(struct call *c, struct entry e)
{
	struct bytes rest = e.value, field;
	size_t n = 0;

	while (entry_field_next(&rest, &field))
		n++;
	resp_array(c->reply, 2);
	reply_id(c, id_load(e.key.data));
	if (n)
		resp_array(c->reply, n);
	else
		resp_null_array(c->reply);
	while (entry_field_next(&e.value, &field))
		reply_bulk(c, field);
}

enum call_result reply_entries(struct call *c, const struct entries *e)
{
	resp_array(c->reply, e->n);
	for (size_t i = 0; i < e->n; i++)
		reply_entry(c, e->at[i]);
	return CALL_DONE;
}

enum call_result ids_range(struct tree t, stream_id from, stream_id to, uint64_t limit,
			   bool reverse, struct entries *out)
{
	uint64_t first = 0, end, n;
	enum call_result res;
	uint8_t key[ID_LEN];

	if (from > to)
		return CALL_DONE;
	res = to == ID_MAX ? tree_count(t, &end) : tree_rank(t, id_key(key, to + 1), &end);
	if (from)
		res = both(res, tree_rank(t, id_key(key, from), &first));
	if (res || end <= first)
		return res;
	n = min_u64(end - first, limit ?: UINT64_MAX);
	res = tree_read(t, reverse ? end - n : first, n, out);
	for (size_t i = 0; i < out->n && !res; i++) {
		if (out->at[i].key.len != ID_LEN)
			return call_damaged(t.k->c);
	}
	if (reverse)
		entries_reverse(out);
	return res;
}

enum call_result stream_first(struct stream *s, stream_id *first)
{
	struct entries e = { 0 };
	enum call_result res = ids_range(stream_entries(s), 0, ID_MAX, 1, false, &e);

	*first = !res && e.n ? id_load(e.at[0].key.data) : 0;
	return res;
}
