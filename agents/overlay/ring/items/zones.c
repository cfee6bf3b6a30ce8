// SPDX-License-Identifier: GPL-2.0-or-later
/* The store in front of the store: it keeps the counts of the zones exact as records change. */
#include <overlay/ring/items/zones_priv.h>

#include <common/base/crc32c.h>

#define SLOTS_MAX (2 * STORE_BATCH_MAX)

static const struct store_ops zones_ops;

/* Return: NULL for a store without a map. */
struct zones *zones_of(struct store *store)
{
	return store->ops == &zones_ops ? caa_container_of(store, struct zones, store) : NULL;
}

/* The last zone that starts at or before @key. */
uint32_t zone_find(const struct zones *z, struct bytes key)
{
	uint32_t low = 0, high = z->n;

	while (high - low > 1) {
		uint32_t mid = (low + high) / 2;

		if (bytes_cmp(zone_start(z, mid), key) <= 0)
			low = mid;
		else
			high = mid;
	}
	return low;
}

static bool is_item(struct bytes key)
{
	return key.len >= 2 && key.data[0] == PAGE_PREFIX;
}

static struct zone_recent *recent_of(struct zones *z, struct bytes key)
{
	return &z->recent[crc32c(0, key.data, key.len) % ZONE_RECENT];
}

/* The slot of @key among the recent records. It is usually the one that was used last. */
static struct zone_recent *recent_slot(struct zones *z, struct bytes key, bool *found)
{
	*found = bytes_eq(bytes_of(z->last->key, z->last->len), key);
	if (*found)
		return z->last;
	z->last = recent_of(z, key);
	*found = bytes_eq(bytes_of(z->last->key, z->last->len), key);
	return z->last;
}

/* Return: the entry of @key, or NULL if the key is too long for one. */
static struct zone_recent *recent_set(struct zones *z, struct bytes key, struct zone_state state)
{
	bool found;
	struct zone_recent *r = recent_slot(z, key, &found);

	if (key.len > ZONE_RECENT_KEY)
		return NULL;
	r->state = state;
	if (!found) {
		r->layout = 0;
		r->len = (uint8_t)key.len;
		memcpy(r->key, key.data, key.len);
	}
	return r;
}

static const struct zone_recent *recent_get(struct zones *z, struct bytes key)
{
	bool found;
	const struct zone_recent *r = recent_slot(z, key, &found);

	return found ? r : NULL;
}

static int state_read(struct zones *z, struct bytes key, struct buf *value, struct zone_state *out)
{
	size_t had = value->len;
	int err = store_get(z->base, key, value);
	struct zone_facts f = { 0 };

	if (!err)
		zone_classify(z, key, bytes_of(value->data + had, value->len - had), &f);
	*out = (struct zone_state){ f.kinds, f.size };
	return err;
}

/* A record is nearly always read just before it is written, which saves reading it again. */
static int zones_get(struct store *store, struct bytes key, struct buf *value)
{
	struct zones *z = zones_of(store);
	struct zone_state state;
	int err;

	if (!is_item(key) || recent_get(z, key))
		return store_get(z->base, key, value);
	err = state_read(z, key, value, &state);
	if (!err || err == -ENOENT)
		recent_set(z, key, state);
	return err;
}

static int zones_scan(struct store *store, struct bytes from, struct bytes to, store_visit_fn visit,
		      void *ctx)
{
	return store_scan(zones_of(store)->base, from, to, visit, ctx);
}

static void zones_prefetch(struct store *store, const struct bytes *keys, uint32_t n)
{
	struct zones *z = zones_of(store);

	for (uint32_t i = 0; i < n; i++)
		__builtin_prefetch(recent_of(z, keys[i]), 1);
	store_prefetch(z->base, keys, n);
}

static struct zone_state state_before(struct zones *z, struct bytes key)
{
	const struct zone_recent *r = recent_get(z, key);
	struct buf b = buf_of(z->record, PAGE_RECORD_MAX);
	struct zone_state state;
	int err;

	if (r)
		return r->state;
	err = state_read(z, key, &b, &state);
	if (err && err != -ENOENT)
		z->loaded = false;
	return state;
}

/* The change before operation @i of a batch of @n that has the same key, or NULL. */
static const struct zone_change *change_before(struct zones *z, const struct store_op *ops,
					       uint32_t n, uint32_t i)
{
	uint32_t slots = 2 * n, at = crc32c(0, ops[i].key.data, ops[i].key.len) % slots, before;

	while (z->slot[at] && !bytes_eq(ops[z->slot[at] - 1].key, ops[i].key))
		at = (at + 1) % slots;
	before = z->slot[at];
	z->slot[at] = (uint16_t)(i + 1);
	return before ? &z->change[before - 1] : NULL;
}

/* Fill in z->change. Return: true if the batch needs more disk space. */
static bool batch_examine(struct zones *z, const struct store_op *ops, uint32_t n)
{
	bool grows = false;

	if (n > 1)
		memset(z->slot, 0, 2 * (size_t)n * sizeof(*z->slot));
	for (uint32_t i = 0; i < n; i++) {
		struct zone_change *c = &z->change[i];
		const struct zone_change *before;

		if (!is_item(ops[i].key))
			continue;
		before = n > 1 ? change_before(z, ops, n, i) : NULL;
		if (before)
			c->old = (struct zone_state){ before->new.kinds, before->new.size };
		else
			c->old = state_before(z, ops[i].key);
		if (ops[i].del)
			c->new = (struct zone_facts){ 0 };
		else
			zone_classify(z, ops[i].key, ops[i].value, &c->new);
		grows |= c->new.size > c->old.size;
	}
	return grows;
}

/* @r: the entry of @key, or NULL. */
static struct zone *zone_of(struct zones *z, struct bytes key, struct zone_recent *r)
{
	if (!r)
		return &z->zone[zone_find(z, key)];
	if (r->layout != z->layout)
		r->zone = zone_find(z, key);
	r->layout = z->layout;
	return &z->zone[r->zone];
}

static bool zone_oversized(const struct zones *z, const struct zone *zone)
{
	return zone->sum.n[ZONE_ANY] > 2 * zone_target(z) &&
	       zone->sum.n[ZONE_ANY] > 2 * zone->unsplit;
}

/* Return: true if the zone has become too large. */
static bool change_apply(struct zones *z, struct bytes key, const struct zone_change *c)
{
	struct zone_recent *r =
		recent_set(z, key, (struct zone_state){ c->new.kinds, c->new.size });
	struct zone *zone = z->loaded ? zone_of(z, key, r) : NULL;

	if (z->written)
		z->written(z->written_ctx, key);
	if (!zone)
		return false;
	if (c->new.kinds)
		zone_sum_add(&zone->sum, &c->new);
#pragma GCC unroll 8
	for (uint32_t k = 0; k < ZONE_KINDS; k++)
		zone->sum.n[k] -= c->old.kinds >> k & 1;
	z->records += c->new.kinds != 0;
	z->records -= c->old.kinds != 0;
	return !c->old.kinds && zone_oversized(z, zone);
}

static int zones_submit(struct store *store, const struct store_op *ops, uint32_t n,
			struct store_ticket *ticket)
{
	struct zones *z = zones_of(store);
	uint32_t large = n;
	int err;

	if (!n || n > STORE_BATCH_MAX)
		return -EINVAL;
	for (uint32_t i = 0; z->before && i < n; i++) {
		if (is_item(ops[i].key))
			z->before(z->before_ctx, bytes_of(ops[i].key.data + 2, ops[i].key.len - 2),
				  ops[i].del ? bytes_of(NULL, 0) : ops[i].value);
	}
	ticket->grows = batch_examine(z, ops, n);
	err = store_submit(z->base, ops, n, ticket);
	if (err)
		return err;
	for (uint32_t i = 0; i < n; i++) {
		if (is_item(ops[i].key) && change_apply(z, ops[i].key, &z->change[i]))
			large = i;
	}
	/* One zone for each batch bounds the delay; the others follow with later writes. */
	if (large < n)
		zone_split(z, ops[large].key);
	return 0;
}

static const struct store_ops zones_ops = {
	.get = zones_get,
	.scan = zones_scan,
	.submit = zones_submit,
	.prefetch = zones_prefetch,
};

size_t zones_arena_size(uint32_t zones_max)
{
	return sizeof(struct zones) + zones_max * sizeof(struct zone) +
	       STORE_BATCH_MAX * sizeof(struct zone_change) + (size_t)SLOTS_MAX * sizeof(uint16_t) +
	       PAGE_RECORD_MAX + 128;
}

struct store *zones_init(struct arena *arena, struct store *base, uint32_t zones_max,
			 zone_classify_fn classify, void *ctx)
{
	struct zones *z = arena_alloc(arena, sizeof(*z));

	xassert(zones_max >= ZONES_MIN);
	z->store.ops = &zones_ops;
	z->base = base;
	z->last = z->recent;
	z->visible = (struct zone_view){ { &zones_view_ops }, z, ZONE_VISIBLE };
	z->votes = (struct zone_view){ { &zones_view_ops }, z, ZONE_VOTES };
	z->classify = classify;
	z->ctx = ctx;
	z->max = zones_max;
	z->zone = arena_alloc(arena, zones_max * sizeof(*z->zone));
	z->change = arena_alloc(arena, STORE_BATCH_MAX * sizeof(*z->change));
	z->slot = arena_alloc(arena, (size_t)SLOTS_MAX * sizeof(*z->slot));
	z->record = arena_alloc(arena, PAGE_RECORD_MAX);
	return &z->store;
}

struct store *zones_base(struct store *store)
{
	struct zones *z = zones_of(store);

	return z ? z->base : store;
}

void zones_before_write(struct store *store, zones_before_fn before, void *ctx)
{
	struct zones *z = zones_of(store);

	xassert(z);
	z->before = before;
	z->before_ctx = ctx;
}

bool zones_watch(struct store *store, void (*written)(void *ctx, struct bytes key), void *ctx)
{
	struct zones *z = zones_of(store);

	if (!z)
		return false;
	z->written = written;
	z->written_ctx = ctx;
	return true;
}
