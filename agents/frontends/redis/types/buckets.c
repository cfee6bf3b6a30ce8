// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The boundaries are hints in memory: nothing is stored, and writers do not maintain them. The
 * commands that need them scan the collection, a few pages each.
 */
#include <frontends/redis/types/buckets.h>

/* Elements in a new bucket, and in one page of the scan. */
#define BUCKET_FILL	  48
#define SCAN_PAGE	  (21 * BUCKET_FILL + 1)
/* A transaction scans no further once it has read this many ranges, unless the collection is small. */
#define SCAN_RANGES_MAX	  8
#define SCAN_AT_ONCE	  8192
/* The scan is repeated when the collection has grown by one in this many, or has halved. */
#define GROWTH_SHARE	  16
/* Memory of all boundaries, and collections that have some. */
#define BUCKETS_BYTES_MAX (32UL * 1024 * 1024)
#define BUCKETS_CACHE_MAX 1024

/**
 * struct bucket_map - what a node knows of one collection
 * @node: in struct redis.bucket_maps, most recently used first
 * @id: the collection
 * @count: its elements when @current was completed; 0: there is no @current
 * @current: complete buckets
 * @next: those that the scan has found so far
 * @outdated: a scan is needed whatever the count
 * @too_large: its boundaries alone exceed BUCKETS_BYTES_MAX
 */
struct bucket_map {
	struct cds_list_head node;
	struct redis_id id;
	uint64_t count;
	struct buckets current;
	struct buckets next;
	bool outdated;
	bool too_large;
};

struct bytes bucket_start(const struct buckets *b, uint32_t i)
{
	const uint32_t *end = (const void *)b->ends.data;
	uint32_t from = i > 1 && i <= b->n ? end[i - 2] : 0;

	return i && i <= b->n ? bytes_of(b->fields.data + from, end[i - 1] - from) : NO_BYTES;
}

static bool buckets_add(struct buckets *b, struct bytes start)
{
	uint32_t end = (uint32_t)(b->fields.len + start.len);

	if (!reply_append(&b->fields, start) ||
	    !reply_append(&b->ends, bytes_of(&end, sizeof(end))))
		return false;
	b->n++;
	return true;
}

static void buckets_clear(struct buckets *b)
{
	free(b->fields.data);
	free(b->ends.data);
	*b = (struct buckets){ 0 };
}

static size_t map_bytes(const struct bucket_map *m)
{
	return m->current.fields.cap + m->current.ends.cap + m->next.fields.cap + m->next.ends.cap;
}

static void map_empty(struct bucket_map *m)
{
	buckets_clear(&m->current);
	buckets_clear(&m->next);
	m->count = 0;
}

static void map_free(struct bucket_map *m)
{
	map_empty(m);
	cds_list_del(&m->node);
	free(m);
}

void bucket_maps_free(struct redis *r)
{
	struct bucket_map *m, *next;

	cds_list_for_each_entry_safe(m, next, &r->bucket_maps, node)
		map_free(m);
}

/* Keep the first map, and as many others as the limits allow. */
static void maps_evict(struct redis *r)
{
	struct bucket_map *m, *next;
	size_t bytes = 0, n = 0;

	cds_list_for_each_entry_safe(m, next, &r->bucket_maps, node) {
		bytes += map_bytes(m);
		if (++n == 1 || (n <= BUCKETS_CACHE_MAX && bytes <= BUCKETS_BYTES_MAX))
			continue;
		r->counters.buckets_evicted++;
		map_free(m);
	}
}

static struct bucket_map *map_get(struct coll *k)
{
	struct redis *r = k->c->r;
	struct bucket_map *m;

	cds_list_for_each_entry(m, &r->bucket_maps, node) {
		if (!memcmp(&m->id, &k->v.id, sizeof(m->id))) {
			cds_list_move(&m->node, &r->bucket_maps);
			return m;
		}
	}
	m = calloc(1, sizeof(*m));
	if (!m)
		return NULL;
	m->id = k->v.id;
	cds_list_add(&m->node, &r->bucket_maps);
	maps_evict(r);
	return m;
}

static bool map_needs_scan(const struct bucket_map *m, uint64_t count)
{
	return !m->too_large && (m->outdated || m->next.n || count < m->count / 2 ||
				 count > m->count + m->count / GROWTH_SHARE);
}

static enum call_result scan_page(struct coll *k, struct bucket_map *m)
{
	struct entries e = { 0 };
	enum call_result res =
		coll_range(k, bucket_start(&m->next, m->next.n), NO_BYTES, SCAN_PAGE, &e);

	if (res)
		return res;
	for (size_t i = BUCKET_FILL; i < e.n && !m->too_large; i += BUCKET_FILL)
		m->too_large = !buckets_add(&m->next, e.at[i].key) ||
			       map_bytes(m) > BUCKETS_BYTES_MAX;
	if (m->too_large) {
		k->c->r->counters.buckets_evicted++;
		map_empty(m);
	} else if (e.n < SCAN_PAGE) {
		buckets_clear(&m->current);
		m->current = m->next;
		m->next = (struct buckets){ 0 };
		m->count = k->v.count;
		m->outdated = false;
	}
	maps_evict(k->c->r);
	return CALL_DONE;
}

enum call_result buckets_get(struct coll *k, const struct buckets **out)
{
	struct bucket_map *m = map_get(k);
	enum call_result res = CALL_DONE;

	while (!res && m && map_needs_scan(m, k->v.count) &&
	       (k->v.count <= SCAN_AT_ONCE || k->c->work->set.span_index.n <= SCAN_RANGES_MAX))
		res = scan_page(k, m);
	*out = m && m->count ? &m->current : NULL;
	return res;
}

void buckets_outdated(struct coll *k, bool usable)
{
	struct bucket_map *m = map_get(k);

	if (!m)
		return;
	m->outdated = true;
	if (usable)
		return;
	buckets_clear(&m->current);
	m->count = 0;
}
