// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The search of LREM in a list that may not fit in memory. It keeps its progress from pass to pass, and
 * frees each range after it has compared the elements.
 */
#include <frontends/redis/removal/removal.h>

/* Elements in one range, which doubles. */
#define CHUNK_FIRST 1024
#define CHUNK_MAX   16384

/* A search in version @version of a header, which has compared @seen elements; in struct work.keep. */
struct list_search {
	struct list_search *next;
	const struct item *header;
	struct dht_version version;
	bool left;
	uint64_t wanted;
	struct bytes value;
	uint64_t seen;
	struct list_matches found;
};

/* Return: the search that an earlier pass has begun with the parameters of @like, a new one, or NULL. */
static struct list_search *search_get(struct work *w, const struct list_search *like)
{
	struct list_search *s;

	for (s = w->scan.searches; s; s = s->next) {
		if (s->header == like->header && !dht_version_cmp(&s->version, &like->version) &&
		    s->left == like->left && s->wanted == like->wanted &&
		    bytes_eq(s->value, like->value))
			return s;
	}
	s = work_mem(w, &w->keep, sizeof(*s));
	if (!s)
		return NULL;
	*s = *like;
	s->next = w->scan.searches;
	w->scan.searches = s;
	return work_copy(w, &w->keep, like->value, &s->value) ? s : NULL;
}

static bool matches_reserve(struct work *w, struct list_matches *m, size_t more)
{
	size_t cap = 2 * m->n + more;
	uint64_t *at;

	if (m->n + more <= m->cap)
		return true;
	at = work_mem(w, &w->keep, cap * sizeof(*at));
	if (!at)
		return false;
	bytes_put((uint8_t *)at, bytes_of(m->at, m->n * sizeof(*at)));
	m->at = at;
	m->cap = cap;
	return true;
}

static enum call_result chunk_search(struct coll *k, struct list_search *s)
{
	uint64_t seen = s->seen,
		 n = min_u64(min_u64(CHUNK_FIRST + seen, CHUNK_MAX), k->v.count - seen);
	uint64_t first = s->left ? seen : k->v.count - seen - n;
	uint8_t low[LIST_INDEX_LEN], high[LIST_INDEX_LEN];
	struct work *w = k->c->work;
	size_t found = s->found.n;
	struct span *range;

	if (elem_page(k->c, &k->v, list_field(low, redis_list_index(&k->v, first)),
		      list_field(high, redis_list_index(&k->v, first + n - 1) + 1), 0,
		      s->value.len > DHT_LISTED_LEN, &range) ||
	    !work_spend(w, (uint64_t)range->n * EFFORT_ENTRY) ||
	    !matches_reserve(w, &s->found, range->n))
		return CALL_WAIT;
	for (uint32_t i = 0; i < range->n; i++) {
		const struct dht_item *item = &range->items[s->left ? i : range->n - 1 - i];

		if (redis_list_stale(&k->v, elem_field(item->key)))
			continue;
		if (found < s->wanted && item->len == s->value.len &&
		    bytes_eq(item->value, s->value))
			s->found.at[found++] = seen;
		seen++;
	}
	if (seen != s->seen + n)
		return call_damaged(k->c);
	s->seen = seen;
	s->found.n = found;
	work_forget(w, range);
	return CALL_DONE;
}

enum call_result list_matches_find(struct coll *k, bool left, struct bytes value, uint64_t wanted,
				   struct list_matches *out)
{
	const struct item *header = key_item(k->c, k->key);
	const struct list_search like = { .header = header,
					  .version = header->version,
					  .left = left,
					  .wanted = wanted,
					  .value = value };
	struct list_search *s = search_get(k->c->work, &like);
	enum call_result res = CALL_DONE;

	if (!s)
		return CALL_WAIT;
	while (!res && s->seen < k->v.count && s->found.n < wanted)
		res = chunk_search(k, s);
	if (res)
		return res;
	out->n = out->cap = s->found.n;
	out->at = call_alloc(k->c, out->n, sizeof(*out->at));
	if (!out->at)
		return CALL_WAIT;
	bytes_put((uint8_t *)out->at, bytes_of(s->found.at, out->n * sizeof(*out->at)));
	return CALL_DONE;
}
