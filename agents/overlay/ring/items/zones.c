// SPDX-License-Identifier: GPL-2.0-or-later
/* The store in front of the store: it keeps the counts of the zones exact as records change. */
#include <overlay/ring/items/zones_priv.h>

#include <common/base/crc32c.h>

#define SLOTS_MAX (2 * STORE_BATCH_MAX)
/* The memo of a record (struct store_read) has its kinds, a bit if it is data, and then its size. */
#define MEMO_DATA (1U << ZONE_KINDS)
#define MEMO_SIZE (2 * MEMO_DATA)

_Static_assert(STORE_VALUE_MAX < UINT32_MAX / MEMO_SIZE, "a memo holds any size");

static const struct store_ops zones_ops;

/* Return: NULL for a store without a map. */
struct zones *zones_of(struct store *store)
{
	return store->ops == &zones_ops ? caa_container_of(store, struct zones, store) : NULL;
}

static bool starts_after(const struct zones *z, uint32_t i, const struct zone_head *head,
			 struct bytes key)
{
	int order = key_head_cmp(z->head[i].word, head->word, ZONE_HEAD_WORDS);

	return order ? order > 0 : bytes_cmp(zone_start(z, i), key) > 0;
}

/* The last zone that starts at or before @key. */
uint32_t zone_find(const struct zones *z, struct bytes key)
{
	struct zone_head head = zone_head_of(key);
	uint32_t low = 0, high = z->n;

	while (high - low > 1) {
		uint32_t mid = (low + high) / 2;

		if (starts_after(z, mid, &head, key))
			high = mid;
		else
			low = mid;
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

static bool recent_is(const struct zones *z, const struct zone_recent *r, struct bytes key)
{
	return r->era == z->era && bytes_eq(bytes_of(r->key, r->len), key);
}

/* The slot of @key among the recent records. It is usually the one that was used last. */
static struct zone_recent *recent_slot(struct zones *z, struct bytes key, bool *found)
{
	*found = recent_is(z, z->last, key);
	if (*found)
		return z->last;
	z->last = recent_of(z, key);
	*found = recent_is(z, z->last, key);
	return z->last;
}

static void recent_set(struct zones *z, struct bytes key, struct zone_state state)
{
	bool found;
	struct zone_recent *r = recent_slot(z, key, &found);

	if (key.len > ZONE_RECENT_KEY)
		return;
	r->state = state;
	if (!found) {
		r->era = z->era;
		r->len = (uint8_t)key.len;
		memcpy(r->key, key.data, key.len);
	}
}

static const struct zone_recent *recent_get(struct zones *z, struct bytes key)
{
	bool found;
	const struct zone_recent *r = recent_slot(z, key, &found);

	return found ? r : NULL;
}

static struct zone_state state_after(const struct zone_facts *f)
{
	return (struct zone_state){ f->kinds, f->size, f->data };
}

/* Return: 0 for a record that a memo cannot describe. */
static uint32_t memo_of(const struct zone_facts *f)
{
	if (f->data && f->data != f->size)
		return 0;
	return MEMO_SIZE * f->size + (f->data ? MEMO_DATA : 0) + f->kinds;
}

static struct zone_state state_of(const struct zones *z, const struct store_read *r)
{
	struct zone_facts f = { 0 };

	if (r->memo)
		return (struct zone_state){ r->memo % MEMO_DATA, r->memo / MEMO_SIZE,
					    r->memo & MEMO_DATA ? r->memo / MEMO_SIZE : 0 };
	if (!r->err)
		zone_classify(z, r->key, r->value, &f);
	return state_after(&f);
}

static int state_read(struct zones *z, struct bytes key, struct buf *value, struct zone_state *out)
{
	struct store_read r = { .key = key };

	store_read_copies(z->base, &r, 1, value);
	*out = state_of(z, &r);
	return r.err;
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

static void zones_read(struct store *store, struct store_read *reads, uint32_t n,
		       struct buf *copies)
{
	store_read(zones_of(store)->base, reads, n, copies);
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
	bool grows = false, repeats = n > 1 && !ops->read;

	if (repeats)
		memset(z->slot, 0, 2 * (size_t)n * sizeof(*z->slot));
	for (uint32_t i = 0; i < n; i++) {
		struct zone_change *c = &z->change[i];
		const struct zone_change *before;

		if (!is_item(ops[i].key))
			continue;
		before = repeats ? change_before(z, ops, n, i) : NULL;
		if (before)
			c->old = state_after(&before->new);
		else if (ops[i].read)
			c->old = state_of(z, ops[i].read);
		else
			c->old = state_before(z, ops[i].key);
		if (ops[i].del)
			c->new = (struct zone_facts){ 0 };
		else
			zone_classify(z, ops[i].key, ops[i].value, &c->new);
		if (ops[i].read)
			ops[i].read->next_memo = memo_of(&c->new);
		grows |= c->new.size > c->old.size && !c->new.essential;
	}
	return grows;
}

static bool zone_oversized(const struct zones *z, const struct zone *zone)
{
	return zone->sum.weight > 2 * zone_target(z) && zone->sum.weight > 2 * zone->unsplit;
}

static void tracked_update(struct zone_tracked *t, struct bytes key, const struct zone_change *c,
			   uint64_t growth)
{
	if (bytes_cmp(key, t->from) < 0 || bytes_cmp(key, t->to) >= 0)
		return;
	t->surplus = t->surplus + store_weight(c->new.size) - store_weight(c->old.size);
	t->bytes += growth;
}

/* Return: true if the zone has become too large. */
static bool change_apply(struct zones *z, const struct store_op *op, const struct zone_change *c)
{
	struct zone *zone = z->loaded ? &z->zone[zone_find(z, op->key)] : NULL;
	uint64_t before = zone_weight(c->old.kinds, c->old.size);
	uint64_t after = zone_weight(c->new.kinds, c->new.size);
	uint64_t growth = zone_bytes(op->key, c->new.data) - zone_bytes(op->key, c->old.data);

	if (op->read)
		z->era++;
	else
		recent_set(z, op->key, state_after(&c->new));
	if (z->written)
		z->written(z->written_ctx, op->key, store_weight(c->new.size));
	if (growth || store_weight(c->old.size) != store_weight(c->new.size))
		tracked_update(&z->tracked, op->key, c, growth);
	if (!zone)
		return false;
	if (c->new.kinds)
		zone_due_add(&zone->sum, &c->new);
	for (uint32_t rest = c->old.kinds ^ c->new.kinds; rest; rest &= rest - 1) {
		int kind = __builtin_ctz(rest);

		zone->sum.n[kind] += c->new.kinds >> kind & 1 ? 1 : -1;
	}
	zone->sum.weight += after - before;
	zone->sum.bytes += growth;
	z->weight += after - before;
	return after > before && zone_oversized(z, zone);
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
		if (is_item(ops[i].key) && change_apply(z, &ops[i], &z->change[i]))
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
	.read = zones_read,
};

size_t zones_arena_size(uint32_t zones_max)
{
	size_t each =
		sizeof(struct zone) + sizeof(struct zone_head) + ZONE_KEY_SHORT + PAGE_KEY_MAX + 16;

	return sizeof(struct zones) + zones_max * each +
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
	z->head = arena_alloc(arena, zones_max * sizeof(*z->head));
	z->change = arena_alloc(arena, STORE_BATCH_MAX * sizeof(*z->change));
	z->slot = arena_alloc(arena, (size_t)SLOTS_MAX * sizeof(*z->slot));
	z->record = arena_alloc(arena, PAGE_RECORD_MAX);
	pool_init(&z->short_keys, arena, ZONE_KEY_SHORT, zones_max);
	pool_init(&z->long_keys, arena, PAGE_KEY_MAX, zones_max);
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

bool zones_watch(struct store *store, zones_written_fn written, void *ctx)
{
	struct zones *z = zones_of(store);

	if (!z)
		return false;
	z->written = written;
	z->written_ctx = ctx;
	return true;
}
