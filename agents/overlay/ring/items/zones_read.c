// SPDX-License-Identifier: GPL-2.0-or-later
/* Queries that use the zone map to read less: filtered scans, counts, and sweeps. */
#include <overlay/ring/items/zones_priv.h>

/* Weight of the records that one filtered scan leaves out; the visitor sees the rest, and can stop. */
#define VIEW_SKIPS_MAX 16384

static struct bytes key_min(struct bytes a, struct bytes b)
{
	return bytes_cmp(a, b) < 0 ? a : b;
}

static struct bytes key_max(struct bytes a, struct bytes b)
{
	return bytes_cmp(a, b) > 0 ? a : b;
}

static struct zones *loaded_of(struct store *store)
{
	struct zones *z = zones_of(store);

	return z && z->loaded ? z : NULL;
}

/**
 * struct filter - a filtered scan
 * @view: what is wanted
 * @visit: the caller's visitor
 * @ctx: its argument
 * @skips: weight of the records left out
 * @run: records since the last wanted one in this zone
 * @sparse: the zone has a run that is worth a zone of its own
 * @ended: @visit wants no more
 */
struct filter {
	const struct zone_view *view;
	store_visit_fn visit;
	void *ctx;
	uint32_t skips;
	uint32_t run;
	bool sparse;
	bool ended;
};

static bool filter_visit(void *ctx, struct bytes key, struct bytes record)
{
	struct filter *f = ctx;
	struct zone_facts facts;

	zone_classify(f->view->zones, key, record, &facts);
	if (facts.kinds >> f->view->kind & 1) {
		f->run = 0;
	} else {
		f->sparse |= ++f->run >= ZONE_RUN;
		if (f->skips < VIEW_SKIPS_MAX) {
			f->skips += store_weight(facts.size);
			return true;
		}
	}
	f->ended = !f->visit(f->ctx, key, record);
	return !f->ended;
}

static int view_scan(struct store *store, struct bytes from, struct bytes to, store_visit_fn visit,
		     void *ctx)
{
	struct filter f = { .view = caa_container_of(store, struct zone_view, store),
			    .visit = visit,
			    .ctx = ctx };
	struct zones *z = f.view->zones;
	struct bytes sparse = { 0 };
	struct zone_key mem;
	int err = 0;

	xassert(z->loaded && to.len);
	for (uint32_t i = zone_find(z, from); i < z->n && !err && !f.ended; i++) {
		const struct zone *zone = &z->zone[i];
		struct bytes first = key_max(from, zone_start(z, i));
		struct bytes end = key_min(to, zone_start(z, i + 1));

		if (bytes_cmp(first, end) >= 0)
			break;
		if (!zone->sum.n[f.view->kind])
			continue;
		f.run = 0;
		f.sparse = false;
		err = store_scan(z->base, first, end, filter_visit, &f);
		if (f.sparse && !sparse.len && zone->unsplit != zone->sum.weight)
			sparse = zone_key_set(&mem, zone_start(z, i));
	}
	/* The next scan skips these tombstones. */
	if (sparse.len && f.view->kind == ZONE_VISIBLE && !err)
		zone_split(z, sparse);
	return err;
}

const struct store_ops zones_view_ops = { .scan = view_scan };

struct store *zones_view(struct store *store, enum zone_kind kind)
{
	struct zones *z = loaded_of(store);

	xassert(kind == ZONE_VISIBLE || kind == ZONE_VOTES);
	if (!z)
		return store;
	return kind == ZONE_VISIBLE ? &z->visible.store : &z->votes.store;
}

/* @z may be NULL. */
static struct zone_facts facts_of(const struct zones *z, struct bytes key, struct bytes record)
{
	struct zone_facts f = { .kinds = 1U << ZONE_ANY };

	if (z)
		zone_classify(z, key, record, &f);
	return f;
}

struct tally {
	const struct zones *z;
	struct zone_sum *sum;
};

static bool tally_visit(void *ctx, struct bytes key, struct bytes record)
{
	struct tally *t = ctx;
	struct zone_facts f = facts_of(t->z, key, record);

	zone_sum_add(t->sum, key, &f);
	return true;
}

/* The counts and the weight of [@from, @to). */
static int range_sum(struct store *store, struct bytes from, struct bytes to, struct zone_sum *sum)
{
	struct tally t = { zones_of(store), sum };
	const struct zones *z = loaded_of(store);
	int err = 0;

	*sum = (struct zone_sum){ 0 };
	if (bytes_cmp(from, to) >= 0)
		return 0;
	if (!z)
		return store_scan(store, from, to, tally_visit, &t);
	for (uint32_t i = zone_find(z, from); i < z->n && !err; i++) {
		struct bytes first = key_max(from, zone_start(z, i));
		struct bytes end = key_min(to, zone_start(z, i + 1));

		if (bytes_cmp(first, end) >= 0)
			break;
		if (!bytes_eq(first, zone_start(z, i)) || !bytes_eq(end, zone_start(z, i + 1))) {
			err = store_scan(z->base, first, end, tally_visit, &t);
			continue;
		}
		for (uint32_t k = 0; k < ZONE_KINDS; k++)
			sum->n[k] += z->zone[i].sum.n[k];
		sum->weight += z->zone[i].sum.weight;
		sum->bytes += z->zone[i].sum.bytes;
	}
	return err;
}

int zones_count(struct store *store, struct bytes from, struct bytes to, uint64_t n[ZONE_KINDS])
{
	struct zone_sum sum;
	int err = range_sum(store, from, to, &sum);

	memcpy(n, sum.n, sizeof(sum.n));
	return err;
}

uint64_t zones_total(struct store *store, enum zone_kind kind)
{
	const struct zones *z = loaded_of(store);
	uint64_t n = 0;

	for (uint32_t i = 0; z && i < z->n; i++)
		n += z->zone[i].sum.n[kind];
	return n;
}

uint64_t zones_weight_of(struct store *store, struct bytes key, struct bytes record)
{
	return store_weight(facts_of(zones_of(store), key, record).size);
}

int zones_weigh(struct store *store, struct bytes from, struct bytes to, uint64_t *weight)
{
	struct zone_sum sum;
	int err = range_sum(store, from, to, &sum);

	*weight = sum.weight;
	return err;
}

int zones_track(struct store *store, struct bytes from, struct bytes to, uint64_t *records)
{
	struct zones *z = zones_of(store);
	struct zone_sum sum;
	int err = range_sum(store, from, to, &sum);

	*records = sum.n[ZONE_ANY];
	if (!z)
		return err;
	z->tracked.surplus = sum.weight - sum.n[ZONE_ANY];
	z->tracked.bytes = sum.bytes;
	z->tracked.from = bytes_of(memcpy(z->tracked.mem[0], from.data, from.len), from.len);
	z->tracked.to = bytes_of(memcpy(z->tracked.mem[1], to.data, to.len), to.len);
	return err;
}

uint64_t zones_surplus(struct store *store)
{
	const struct zones *z = zones_of(store);

	return z ? z->tracked.surplus : 0;
}

uint64_t zones_data_bytes(struct store *store)
{
	const struct zones *z = zones_of(store);

	return z ? z->tracked.bytes : 0;
}

uint64_t zones_skip(struct store *store, struct bytes *from, uint64_t most)
{
	const struct zones *z = loaded_of(store);
	uint64_t passed;
	uint32_t i;

	if (!z)
		return 0;
	i = zone_find(z, *from) + 1;
	if (zones_weigh(store, *from, zone_start(z, i), &passed) || passed > most)
		return 0;
	while (i < z->n && passed + z->zone[i].sum.weight <= most)
		passed += z->zone[i++].sum.weight;
	*from = zone_start(z, i);
	return passed;
}

/**
 * struct sweeper - one step of a sweep, in one zone
 * @z: the map
 * @s: the sweep
 * @now_us: records up to this time are due
 * @again_us: when those are due again
 * @due_us: earliest time of the records read
 * @stopped: the step ended before the zone did; @s->at is the next record
 */
struct sweeper {
	const struct zones *z;
	struct zone_sweep *s;
	uint64_t now_us;
	uint64_t again_us;
	uint64_t due_us;
	bool stopped;
};

static void sweep_seek(struct zone_sweep *s, struct bytes key)
{
	s->len = key.len;
	memcpy(s->at, key.data, key.len);
}

static bool sweep_visit(void *ctx, struct bytes key, struct bytes record)
{
	struct sweeper *w = ctx;
	struct zone_facts f;
	uint64_t due_us;

	zone_classify(w->z, key, record, &f);
	due_us = f.due_us[w->s->job];
	if (due_us <= w->now_us) {
		w->stopped = !w->s->visit(w->s->ctx, key, record);
		due_us = w->again_us;
	} else {
		w->s->idle += store_weight(record.len);
		w->stopped = w->s->idle > 4 * zone_target(w->z);
	}
	if (due_us < w->due_us)
		w->due_us = due_us;
	if (w->stopped)
		sweep_seek(w->s, key);
	return !w->stopped;
}

int zones_sweep(struct store *store, struct zone_sweep *s, uint64_t now_us, uint64_t again_us)
{
	struct zones *z = loaded_of(store);
	struct sweeper w = { z, s, now_us, again_us, ZONE_NEVER, false };
	uint8_t mem[PAGE_KEY_MAX];
	struct bytes from = bytes_of(mem, s->len);
	uint32_t i;
	int err;

	memcpy(mem, s->at, s->len);
	s->idle = 0;
	s->len = 0;
	if (!z)
		return -EIO;
	i = zone_find(z, from);
	while (i < z->n && (z->zone[i].sum.due_us[s->job] > now_us || !z->zone[i].sum.n[ZONE_ANY]))
		i++;
	if (i == z->n)
		return 0;
	from = key_max(from, zone_start(z, i));
	err = store_scan(z->base, from, zone_start(z, i + 1), sweep_visit, &w);
	if (err || w.stopped)
		return err;
	/* After a partial read the zone stays due, and the next pass reads what is left of it. */
	if (bytes_eq(from, zone_start(z, i)))
		z->zone[i].sum.due_us[s->job] = w.due_us;
	if (i + 1 < z->n)
		sweep_seek(s, zone_start(z, i + 1));
	return 0;
}

void zones_review(struct store *store, enum zone_job job)
{
	struct zones *z = loaded_of(store);

	for (uint32_t i = 0; z && i < z->n; i++)
		z->zone[i].sum.due_us[job] = 0;
}
