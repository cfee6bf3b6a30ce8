// SPDX-License-Identifier: GPL-2.0-or-later
/* How consumer groups, their consumers and their pending entries are stored. */
#include <frontends/redis/stream/stream.h>

#define GROUP_LEN    (ID_LEN + 16)
#define CONSUMER_LEN 16
#define PENDING_HEAD 16

enum call_result xgroup_decode(struct stream *s, struct entry e, struct group *g)
{
	*g = (struct group){ .s = s, .name = e.key };
	if (e.value.len < GROUP_LEN)
		return call_damaged(s->k.c);
	g->last = id_load(e.value.data);
	g->read = (int64_t)be64_load(e.value.data + ID_LEN);
	g->tree = be64_load(e.value.data + ID_LEN + 8);
	return CALL_DONE;
}

enum call_result xgroup_find(struct stream *s, struct bytes name, struct group *g, bool *found)
{
	struct entry e = { .key = name };
	enum call_result res = tree_get(stream_groups(s), name, &e.value, found);

	*g = (struct group){ .s = s, .name = name };
	return res ?: *found ? xgroup_decode(s, e, g) : CALL_DONE;
}

enum call_result xgroup_save(const struct group *g)
{
	uint8_t value[GROUP_LEN];

	id_key(value, g->last);
	be64_store(value + ID_LEN, (uint64_t)g->read);
	be64_store(value + ID_LEN + 8, g->tree);
	return tree_put(stream_groups(g->s), g->name, bytes_of(value, GROUP_LEN));
}

enum call_result xgroup_create(struct group *g)
{
	g->tree = g->s->trees + 1;
	g->s->trees += 2;
	g->s->k.v.count++;
	return xgroup_save(g);
}

static enum call_result tree_clear(struct tree t)
{
	uint64_t n;

	return tree_count(t, &n) ?: tree_cut(t, 0, n);
}

enum call_result xgroup_destroy(const struct group *g)
{
	struct entries all = { 0 };
	struct consumer who;
	bool found;
	enum call_result res = tree_all(group_consumers(g), &all);

	if (res)
		return res;
	for (size_t i = 0; i < all.n; i++) {
		if (consumer_decode(g, all.at[i], &who))
			return both(res, CALL_FAILED);
		res = both(res, tree_clear(consumer_pending(g, &who)));
	}
	res = both(res, tree_clear(group_pending(g)));
	res = res ?: tree_clear(group_consumers(g));
	res = res ?: tree_del(stream_groups(g->s), g->name, &found);
	return res ?: coll_shrink(&g->s->k, 1 + all.n);
}

enum call_result xgroup_open(struct call *c, struct stream *s, struct group *g)
{
	enum call_result res = stream_open(c, c->argv[1], s);
	bool found;

	if (res != CALL_FAILED)
		res = both(res, xgroup_find(s, c->argv[2], g, &found));
	if (res || found)
		return res;
	return call_errorf(c, "NOGROUP No such key '%.*s' or consumer group '%.*s'",
			   ARG_TEXT(c->argv[1]), ARG_TEXT(c->argv[2]));
}

/* Might XDEL have removed an entry at or after @id? */
static bool has_gaps(const struct stream *s, stream_id id, stream_id first)
{
	return stream_length(s) && s->deleted && s->deleted >= first && s->deleted >= id;
}

/* How many entries were added up to @id, where the state is enough to tell. */
static int64_t entries_until(const struct stream *s, stream_id id, stream_id first)
{
	if (!s->added || id == s->last || (!stream_length(s) && id < s->last))
		return (int64_t)s->added;
	if (id > s->last || id > first || (s->deleted && s->deleted >= first))
		return READ_UNKNOWN;
	return (int64_t)(s->added - stream_length(s) + (id == first));
}

void xgroup_advance(struct group *g, stream_id id, stream_id first)
{
	if (g->read != READ_UNKNOWN && !has_gaps(g->s, id, first))
		g->read = (int64_t)((uint64_t)g->read + 1);
	else if (g->s->added)
		g->read = entries_until(g->s, id, first);
	g->last = id;
}

bool xgroup_lag(const struct group *g, stream_id first, int64_t *lag)
{
	int64_t read = g->read;

	if (!g->s->added || read == READ_UNKNOWN || has_gaps(g->s, g->last, first))
		read = entries_until(g->s, g->last, first);
	*lag = (int64_t)(g->s->added - (uint64_t)read);
	return read != READ_UNKNOWN;
}

enum call_result consumer_decode(const struct group *g, struct entry e, struct consumer *who)
{
	*who = (struct consumer){ .name = e.key };
	if (e.value.len < CONSUMER_LEN)
		return call_damaged(g->s->k.c);
	who->seen_ms = be64_load(e.value.data);
	who->tree = be64_load(e.value.data + 8);
	return CALL_DONE;
}

enum call_result consumer_find(const struct group *g, struct bytes name, struct consumer *who,
			       bool *found)
{
	struct entry e = { .key = name };
	enum call_result res = tree_get(group_consumers(g), name, &e.value, found);

	*who = (struct consumer){ .name = name };
	return res ?: *found ? consumer_decode(g, e, who) : CALL_DONE;
}

enum call_result consumer_touch(const struct group *g, struct bytes name, uint64_t ms,
				struct consumer *who)
{
	uint8_t value[CONSUMER_LEN];
	bool found;
	enum call_result res = consumer_find(g, name, who, &found);

	if (res || (found && who->seen_ms == ms))
		return res;
	if (!found) {
		who->tree = ++g->s->trees;
		g->s->k.v.count++;
		coll_notify(&g->s->k, "xgroup-createconsumer");
	}
	who->seen_ms = ms;
	be64_store(value, ms);
	be64_store(value + 8, who->tree);
	return tree_put(group_consumers(g), name, bytes_of(value, CONSUMER_LEN));
}

static enum call_result remove_existing(struct tree t, struct bytes key)
{
	bool found;
	enum call_result res = tree_del(t, key, &found);

	return res ?: found ? CALL_DONE : call_damaged(t.k->c);
}

enum call_result consumer_destroy(const struct group *g, const struct consumer *who,
				  uint64_t *pending)
{
	struct entries ids = { 0 };
	enum call_result res = tree_all(consumer_pending(g, who), &ids);

	*pending = ids.n;
	if (res)
		return res;
	for (size_t i = 0; i < ids.n; i++)
		res = both(res, remove_existing(group_pending(g), ids.at[i].key));
	res = res ?: tree_clear(consumer_pending(g, who));
	res = res ?: remove_existing(group_consumers(g), who->name);
	return res ?: coll_shrink(&g->s->k, 1);
}

enum call_result pending_decode(const struct group *g, struct entry e, struct pending *p)
{
	*p = (struct pending){ 0 };
	if (e.key.len != ID_LEN || e.value.len < PENDING_HEAD)
		return call_damaged(g->s->k.c);
	p->id = id_load(e.key.data);
	p->delivered_ms = be64_load(e.value.data);
	p->deliveries = be64_load(e.value.data + 8);
	p->consumer = bytes_from(e.value, PENDING_HEAD);
	return CALL_DONE;
}

enum call_result pending_find(const struct group *g, stream_id id, struct pending *p, bool *found)
{
	uint8_t key[ID_LEN];
	struct entry e = { .key = id_key(key, id) };
	enum call_result res = tree_get(group_pending(g), e.key, &e.value, found);

	*p = (struct pending){ .id = id };
	return res ?: *found ? pending_decode(g, e, p) : CALL_DONE;
}

enum call_result pending_range(const struct group *g, const struct consumer *who, stream_id from,
			       stream_id to, uint64_t limit, struct pending **out, size_t *n)
{
	struct tree t = who ? consumer_pending(g, who) : group_pending(g);
	struct entries e = { 0 };
	enum call_result res = ids_range(t, from, to, limit, false, &e);
	bool found = true;

	*n = 0;
	if (res)
		return res;
	*out = call_alloc(t.k->c, e.n, sizeof(**out));
	if (!*out)
		return CALL_WAIT;
	for (size_t i = 0; i < e.n; i++) {
		if (who)
			res = both(res,
				   pending_find(g, id_load(e.at[i].key.data), *out + i, &found));
		else
			res = both(res, pending_decode(g, e.at[i], *out + i));
		if (!res && !found)
			return call_damaged(t.k->c);
	}
	*n = res ? 0 : e.n;
	return res;
}

/* Remove a pending entry from the list of its consumer. */
static enum call_result pending_disown(const struct group *g, const struct pending *p)
{
	uint8_t key[ID_LEN];
	struct consumer owner;
	bool found;
	enum call_result res = consumer_find(g, p->consumer, &owner, &found);

	if (res || !found)
		return res ?: call_damaged(g->s->k.c);
	return remove_existing(consumer_pending(g, &owner), id_key(key, p->id));
}

enum call_result pending_assign(const struct group *g, const struct consumer *who, struct pending p)
{
	uint8_t key[ID_LEN], *value = call_alloc(g->s->k.c, 1, PENDING_HEAD + who->name.len);
	struct pending old;
	bool found, same;
	enum call_result res = pending_find(g, p.id, &old, &found);

	if (!value)
		return CALL_WAIT;
	same = found && bytes_eq(old.consumer, who->name);
	if (!res && found && !same)
		res = pending_disown(g, &old);
	if (!same)
		res = both(res, tree_put(consumer_pending(g, who), id_key(key, p.id), NO_BYTES));
	be64_store(value, p.delivered_ms);
	be64_store(value + 8, p.deliveries);
	bytes_put(value + PENDING_HEAD, who->name);
	if (res)
		return res;
	return tree_put(group_pending(g), id_key(key, p.id),
			bytes_of(value, PENDING_HEAD + who->name.len));
}

enum call_result pending_remove(const struct group *g, const struct pending *p)
{
	uint8_t key[ID_LEN];

	return pending_disown(g, p) ?: remove_existing(group_pending(g), id_key(key, p->id));
}
