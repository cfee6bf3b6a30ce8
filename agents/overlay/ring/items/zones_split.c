// SPDX-License-Identifier: GPL-2.0-or-later
/* The boundaries of zones: large zones and runs of tombstones are split off, small ones merged. */
#include <overlay/ring/items/zones_priv.h>

#include <common/base/bytes_common.h>

/* Smallest target size of a zone, in short records. */
#define ZONE_RECORDS_MIN 256
/* Free slots below which zones are merged. */
#define ZONE_SPARE	 32

static const struct zone_sum empty = { .due_us = { ZONE_NEVER, ZONE_NEVER, ZONE_NEVER } };

/**
 * struct splitter - a scan that cuts pieces off the front of a zone
 * @z: the map
 * @at: the zone, which is what remains after the cuts
 * @loading: the counts of that zone are not known yet
 * @left: weight that may still be read
 * @stopped: the scan did not reach the end of the zone
 * @piece: records since the last cut, without @run
 * @run: invisible records directly before the current one
 * @run_start: boundary before @run; empty if there is none
 * @prev: the previous key
 */
struct splitter {
	struct zones *z;
	uint32_t at;
	bool loading;
	int64_t left;
	bool stopped;
	struct zone_sum piece;
	struct zone_sum run;
	struct zone_key run_start;
	struct zone_key prev;
};

/* With zones of this size, half of the slots are in use. */
uint64_t zone_target(const struct zones *z)
{
	uint64_t n = 2 * z->weight / z->max;

	return n > ZONE_RECORDS_MIN ? n : ZONE_RECORDS_MIN;
}

static struct pool *keys_of(struct zones *z, size_t len)
{
	return len <= ZONE_KEY_SHORT ? &z->short_keys : &z->long_keys;
}

/* Each pool has a key for every zone, so this cannot fail. */
static void start_set(struct zones *z, uint32_t i, struct bytes key)
{
	z->zone[i].start = memcpy(pool_get(keys_of(z, key.len)), key.data, key.len);
	z->zone[i].start_len = (uint16_t)key.len;
	z->head[i] = zone_head_of(key);
}

static void start_free(struct zones *z, uint32_t i)
{
	pool_put(keys_of(z, z->zone[i].start_len), z->zone[i].start);
}

static void sum_fold(struct zone_sum *into, struct zone_sum *from)
{
	for (uint32_t k = 0; k < ZONE_KINDS; k++)
		into->n[k] += from->n[k];
	into->weight += from->weight;
	into->bytes += from->bytes;
	for (uint32_t j = 0; j < ZONE_JOBS; j++) {
		if (from->due_us[j] < into->due_us[j])
			into->due_us[j] = from->due_us[j];
	}
	*from = empty;
}

/*
 * Merge neighbours among the first @n zones that together have at most twice the average of such
 * a pair. At least half of the pairs do, so this frees a quarter of the slots.
 */
static void zones_merge(struct zones *z, uint32_t n)
{
	uint64_t most = 4 * z->weight / n;
	uint32_t kept = 0;

	for (uint32_t i = 1; i < z->n; i++) {
		struct zone *last = &z->zone[kept];

		if (i < n && last->sum.weight + z->zone[i].sum.weight <= most) {
			sum_fold(&last->sum, &z->zone[i].sum);
			start_free(z, i);
			continue;
		}
		z->zone[++kept] = z->zone[i];
		z->head[kept] = z->head[i];
	}
	z->n = kept + 1;
}

/* The shortest prefix of @key above the previous key; empty if there was none. */
static struct bytes boundary(const struct zone_key *prev, struct bytes key)
{
	size_t same =
		bytes_common_head(prev->b, key.data, prev->len < key.len ? prev->len : key.len);

	return bytes_of(key.data,
			prev->len && same < key.len && same < PAGE_KEY_MAX ? same + 1 : 0);
}

/* Make a zone of @s->piece, whose records are those before @end. */
static void piece_cut(struct splitter *s, struct bytes end)
{
	struct zones *z = s->z;
	struct zone *zone = &z->zone[s->at], *rest = zone + 1;

	if (!end.len || !s->piece.n[ZONE_ANY] || z->n == z->max)
		return;
	memmove(rest, zone, (z->n - s->at) * sizeof(*zone));
	memmove(z->head + s->at + 1, z->head + s->at, (z->n - s->at) * sizeof(*z->head));
	z->n++;
	s->at++;
	start_set(z, s->at, end);
	rest->unsplit = zone->unsplit = 0;
	for (uint32_t k = 0; k < ZONE_KINDS && !s->loading; k++)
		rest->sum.n[k] -= s->piece.n[k];
	rest->sum.weight -= s->loading ? 0 : s->piece.weight;
	rest->sum.bytes -= s->loading ? 0 : s->piece.bytes;
	zone->sum = s->piece;
	s->piece = empty;
	if (s->loading && z->n + ZONE_SPARE > z->max) {
		zones_merge(z, z->n - 1);
		s->at = z->n - 1;
	}
}

/* Return: true if the run was long enough for a zone of its own. */
static bool run_end(struct splitter *s)
{
	bool own = s->run.n[ZONE_ANY] >= ZONE_RUN;

	if (own)
		piece_cut(s, bytes_of(s->run_start.b, s->run_start.len));
	sum_fold(&s->piece, &s->run);
	return own;
}

static bool split_visit(void *ctx, struct bytes key, struct bytes record)
{
	struct splitter *s = ctx;
	bool cut = s->piece.weight + s->run.weight >= zone_target(s->z), visible;
	struct zone_facts f;

	zone_classify(s->z, key, record, &f);
	visible = f.kinds >> ZONE_VISIBLE & 1;
	if (cut || (visible && s->run.n[ZONE_ANY]))
		cut |= run_end(s);
	if (cut)
		piece_cut(s, boundary(&s->prev, key));
	s->stopped = !s->loading && (s->left <= 0 || s->z->n == s->z->max);
	if (s->stopped)
		return false;
	s->left -= store_weight(f.size);
	if (!visible && !s->run.n[ZONE_ANY])
		zone_key_set(&s->run_start, boundary(&s->prev, key));
	zone_sum_add(visible ? &s->piece : &s->run, key, &f);
	s->z->weight += s->loading ? store_weight(f.size) : 0;
	zone_key_set(&s->prev, bytes_of(key.data, key.len < PAGE_KEY_MAX ? key.len : PAGE_KEY_MAX));
	return true;
}

static int split_scan(struct splitter *s)
{
	struct zones *z = s->z;
	/* The zones move during the scan. */
	struct zone_key from, to;
	int err;

	s->piece = s->run = empty;
	err = store_scan(z->base, zone_key_set(&from, zone_start(z, s->at)),
			 zone_key_set(&to, zone_start(z, s->at + 1)), split_visit, s);
	if (err || s->stopped)
		return err;
	run_end(s);
	z->zone[s->at].sum = s->piece;
	return 0;
}

/* The counts of the last piece follow from the others, so it is read only to look for tombstones. */
static uint64_t split_budget(const struct zones *z, const struct zone_sum *sum)
{
	uint64_t target = zone_target(z), n = sum->weight;

	if (n <= 2 * target || n > 4 * target ||
	    sum->n[ZONE_ANY] - sum->n[ZONE_VISIBLE] >= ZONE_RUN)
		return 4 * target;
	return n - target;
}

/* Read the front of the zone of @key, and split it. */
void zone_split(struct zones *z, struct bytes key)
{
	struct splitter s = { .z = z };
	uint32_t first;

	if (z->n + ZONE_SPARE > z->max)
		zones_merge(z, z->n);
	first = s.at = zone_find(z, key);
	s.left = (int64_t)split_budget(z, &z->zone[first].sum);
	if (split_scan(&s))
		z->loaded = false;
	if (s.at == first)
		z->zone[first].unsplit = z->zone[first].sum.weight;
}

int zones_load(struct store *store)
{
	struct zones *z = zones_of(store);
	struct splitter s = { .z = z, .loading = true };
	int err;

	if (!z || z->loaded)
		return 0;
	for (uint32_t i = 0; i < z->n; i++)
		start_free(z, i);
	z->n = 1;
	z->weight = 0;
	z->zone[0] = (struct zone){ .sum = empty };
	start_set(z, 0, bytes_of(&(uint8_t){ PAGE_PREFIX }, 1));
	err = split_scan(&s);
	z->loaded = !err;
	return err;
}
