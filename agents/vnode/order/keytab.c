// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * No operation takes time in proportion to the number of keys, because the event loop also sends
 * the heartbeats. The index grows by one bucket per key (linear hashing: Litwin, 1980), keys
 * expire from the tail of a queue, and a snapshot reads that queue in parts while entries are
 * applied.
 */
#include <vnode/order/keytab.h>

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/minmax.h>
#include <common/base/siphash.h>

constexpr uint32_t CALLERS = UINT16_MAX + 1;
/* Keys that one log entry moves from the tail to the head. */
constexpr uint32_t REQUEUE_MAX = 8;
/* Slots are numbered from 1. */
constexpr uint32_t NO_SLOT = 0;

/**
 * struct key - a key and its request
 * @key: with ORDER_KEY
 * @print: fingerprint of the request
 * @expires_s: time of the group, in seconds, from which it is unknown
 * @next: slot of the next key in its hash chain
 * @reply: with OSESSION_REPLIED, the offset of its struct reply in the ring
 * @caller: whose share it uses
 * @state: never OSESSION_NEW
 * @indexed: it is in a hash chain; an expired key leaves it early if it is used again
 */
struct key {
	uint64_t key;
	uint64_t print;
	uint32_t expires_s;
	uint32_t next;
	uint32_t reply;
	uint16_t caller;
	enum osession_state state;
	bool indexed;
};

static_assert(sizeof(struct key) == 32);

/* A reply begins in one page and may extend into that page's overhang. */
struct reply {
	uint32_t slot;
	uint32_t len;
	uint8_t data[];
};

static uint32_t reply_size(size_t len)
{
	return (uint32_t)(sizeof(struct reply) + len + 3) & ~3U;
}

/* --- pages ----------------------------------------------------------------------- */

static uint32_t keys_per_page(const struct order_config *cfg)
{
	return cfg->keytab.page_bytes / sizeof(struct key);
}

/* A table without its directories. The ring also has the former keys that a snapshot needs. */
static struct keytab layout(const struct order_config *cfg)
{
	const struct order_keytab_config *c = &cfg->keytab;
	uint32_t page = c->page_bytes, slots = c->capacity + cfg->log_entries * (1 + REQUEUE_MAX);

	if (!c->capacity)
		return (struct keytab){ .cfg = cfg };
	xassert(c->alloc && c->free && page && page % sizeof(struct key) == 0);
	xassert(c->capacity >= cfg->keys_max && c->reply_bytes >= reply_size(cfg->reply_max));
	xassert(cfg->chunk_bytes >= KEYTAB_SAVED_KEY + KEYTAB_SAVED_LEN + cfg->reply_max);
	return (struct keytab){
		.cfg = cfg,
		.keys = { .n = slots / keys_per_page(cfg) + 3, .bytes = page },
		.buckets = { .n = c->capacity / (page / sizeof(uint32_t)) + 1, .bytes = page },
		.replies = { .n = c->reply_bytes / page + 2,
			     .bytes = page + reply_size(cfg->reply_max) },
		.callers = { .n = 1, .bytes = CALLERS * sizeof(uint32_t) },
	};
}

size_t keytab_arena_size(const struct order_config *cfg)
{
	struct keytab t = layout(cfg);

	return (t.keys.n + t.buckets.n + t.replies.n + t.callers.n) * sizeof(uint8_t *) + 4 * 16;
}

void keytab_init(struct keytab *t, struct arena *arena, const struct order_config *cfg,
		 struct order_stats *stats)
{
	*t = layout(cfg);
	t->stats = stats;
	t->keys.v = arena_alloc(arena, t->keys.n * sizeof(uint8_t *));
	t->buckets.v = arena_alloc(arena, t->buckets.n * sizeof(uint8_t *));
	t->replies.v = arena_alloc(arena, t->replies.n * sizeof(uint8_t *));
	t->callers.v = arena_alloc(arena, t->callers.n * sizeof(uint8_t *));
}

/* A replica cannot skip a key, so it stops if the machine has no memory. */
static void *page_get(struct keytab *t, struct keytab_pages *p, uint64_t number)
{
	xassert(number < p->n);
	if (!p->v[number]) {
		p->v[number] = t->cfg->keytab.alloc(1, p->bytes);
		xassert(p->v[number]);
		t->bytes += p->bytes;
	}
	return p->v[number];
}

static void page_free(struct keytab *t, struct keytab_pages *p, uint64_t number)
{
	if (!p->v[number])
		return;
	t->cfg->keytab.free(p->v[number]);
	p->v[number] = NULL;
	t->bytes -= p->bytes;
}

static void pages_free(struct keytab *t, struct keytab_pages *p)
{
	for (uint32_t i = 0; i < p->n; i++)
		page_free(t, p, i);
}

void keytab_start(struct keytab *t, uint64_t random)
{
	xassert(!t->started && t->cfg->keytab.capacity);
	t->started = true;
	t->seed[0] = random;
	t->bucket_n = 1;
}

void keytab_clear(struct keytab *t)
{
	if (!t->started)
		return;
	pages_free(t, &t->keys);
	pages_free(t, &t->buckets);
	pages_free(t, &t->replies);
	pages_free(t, &t->callers);
	xassert(!t->bytes);
	*t = (struct keytab){ .cfg = t->cfg,
			      .stats = t->stats,
			      .keys = t->keys,
			      .buckets = t->buckets,
			      .replies = t->replies,
			      .callers = t->callers };
}

static uint32_t slot_of(const struct keytab *t, uint64_t position)
{
	return (uint32_t)(position % ((uint64_t)t->keys.n * keys_per_page(t->cfg))) + 1;
}

static struct key *key_in(struct keytab *t, uint32_t slot)
{
	uint32_t per_page = keys_per_page(t->cfg);
	struct key *page = page_get(t, &t->keys, (slot - 1) / per_page);

	return &page[(slot - 1) % per_page];
}

static struct key *key_at(struct keytab *t, uint64_t position)
{
	xassert(position >= t->freed && position < t->head);
	return key_in(t, slot_of(t, position));
}

static uint32_t *keys_of(struct keytab *t, uint16_t caller)
{
	return (uint32_t *)page_get(t, &t->callers, 0) + caller;
}

static bool expired(const struct key *k, uint64_t time_ns)
{
	return time_ns / ENV_SEC >= k->expires_s;
}

static uint32_t expiry(const struct order_keep *keep, uint64_t time_ns)
{
	return (uint32_t)min_u64(time_ns / ENV_SEC + 1 + keep->seconds, UINT32_MAX);
}

/* --- the index ------------------------------------------------------------------- */

static uint32_t *bucket_at(struct keytab *t, uint32_t number)
{
	uint32_t per_page = t->buckets.bytes / sizeof(uint32_t);

	xassert(number < t->bucket_n);
	return (uint32_t *)page_get(t, &t->buckets, number / per_page) + number % per_page;
}

static uint32_t bucket_mask(const struct keytab *t)
{
	return t->bucket_n > 1 ? UINT32_MAX >> __builtin_clz(t->bucket_n - 1) : 0;
}

/* A client of the control socket computes its keys itself, and could fill one chain. */
static uint32_t *bucket_of(struct keytab *t, uint64_t key)
{
	uint32_t mask = bucket_mask(t), number = siphash13(t->seed, &key, sizeof(key)) & mask;

	return bucket_at(t, number < t->bucket_n ? number : number & mask >> 1);
}

/* The link that leads to @key, or else the one that ends its chain. */
static uint32_t *link_to(struct keytab *t, uint64_t key)
{
	uint32_t *link = bucket_of(t, key);

	while (*link != NO_SLOT && key_in(t, *link)->key != key)
		link = &key_in(t, *link)->next;
	return link;
}

static uint32_t slot_find(struct keytab *t, uint64_t key)
{
	return keytab_count(t) ? *link_to(t, key) : NO_SLOT;
}

static void chain_add(struct keytab *t, uint32_t slot)
{
	struct key *k = key_in(t, slot);
	uint32_t *bucket = bucket_of(t, k->key);

	k->next = *bucket;
	k->indexed = true;
	*bucket = slot;
}

static void chain_del(struct keytab *t, struct key *k)
{
	uint32_t *link = link_to(t, k->key);

	xassert(k->indexed && *link != NO_SLOT && key_in(t, *link) == k);
	*link = k->next;
	k->indexed = false;
}

static void bucket_split(struct keytab *t)
{
	uint32_t added = t->bucket_n++, *old = bucket_at(t, added & bucket_mask(t) >> 1);
	uint32_t slot = *old, next;

	for (*old = NO_SLOT; slot != NO_SLOT; slot = next) {
		next = key_in(t, slot)->next;
		chain_add(t, slot);
	}
}

/* --- replies --------------------------------------------------------------------- */

static uint32_t reply_offset(const struct keytab *t, uint64_t position)
{
	return (uint32_t)(position % ((uint64_t)t->replies.n * t->cfg->keytab.page_bytes));
}

static struct reply *reply_at(struct keytab *t, uint32_t offset)
{
	uint32_t page = t->cfg->keytab.page_bytes;

	return (void *)((uint8_t *)page_get(t, &t->replies, offset / page) + offset % page);
}

static struct reply *reply_oldest(struct keytab *t)
{
	xassert(t->reply_tail < t->reply_head);
	return reply_at(t, reply_offset(t, t->reply_tail));
}

static struct bytes reply_of(struct keytab *t, const struct key *k)
{
	const struct reply *r;

	if (k->state != OSESSION_REPLIED)
		return bytes_of(NULL, 0);
	r = reply_at(t, k->reply);
	xassert(r->slot != NO_SLOT && key_in(t, r->slot) == k);
	return bytes_of(r->data, r->len);
}

static void reply_drop(struct keytab *t, struct key *k)
{
	if (k->state == OSESSION_REPLIED)
		reply_at(t, k->reply)->slot = NO_SLOT;
	k->state = OSESSION_FORGOTTEN;
}

static void reply_pop(struct keytab *t)
{
	uint32_t page = t->cfg->keytab.page_bytes, offset = reply_offset(t, t->reply_tail);
	const struct reply *r = reply_oldest(t);

	if (r->slot != NO_SLOT) {
		struct key *k = key_in(t, r->slot);

		xassert(k->state == OSESSION_REPLIED && k->reply == offset);
		reply_drop(t, k);
		t->stats->replies_dropped++;
	}
	t->reply_tail += reply_size(r->len);
	xassert(t->reply_tail <= t->reply_head);
	if (reply_offset(t, t->reply_tail) / page != offset / page)
		page_free(t, &t->replies, offset / page);
}

static void reply_store(struct keytab *t, uint32_t slot, struct bytes reply)
{
	uint32_t size = reply_size(reply.len);
	struct key *k = key_in(t, slot);
	struct reply *r;

	xassert(k->state == OSESSION_WORKING);
	if (reply.len > t->cfg->reply_max) {
		k->state = OSESSION_FORGOTTEN;
		return;
	}
	while (t->reply_head + size - t->reply_tail > t->cfg->keytab.reply_bytes)
		reply_pop(t);
	k->state = OSESSION_REPLIED;
	k->reply = reply_offset(t, t->reply_head);
	r = reply_at(t, k->reply);
	*r = (struct reply){ .slot = slot, .len = (uint32_t)reply.len };
	if (reply.len)
		memcpy(r->data, reply.data, reply.len);
	t->reply_head += size;
}

void keytab_reply(struct keytab *t, uint64_t key, uint64_t print, struct bytes reply)
{
	uint32_t slot = slot_find(t, key);
	const struct key *k = slot != NO_SLOT ? key_in(t, slot) : NULL;

	if (k && k->print == print && k->state == OSESSION_WORKING)
		reply_store(t, slot, reply);
}

/* --- keys ------------------------------------------------------------------------ */

bool keytab_find(struct keytab *t, uint64_t key, uint64_t time_ns, struct orequest *out)
{
	uint32_t slot = slot_find(t, key);
	const struct key *k = slot != NO_SLOT ? key_in(t, slot) : NULL;

	if (!k || expired(k, time_ns))
		return false;
	*out = (struct orequest){ .seq = k->print, .state = k->state, .reply = reply_of(t, k) };
	return true;
}

bool keytab_admits(struct keytab *t, const struct order_keep *keep, uint64_t time_ns)
{
	uint32_t n = keytab_count(t), own;

	xassert(t->started && n <= t->cfg->keytab.capacity);
	if (n == t->cfg->keytab.capacity)
		return false;
	/* If the oldest key has expired, this entry removes at least as many keys as it adds. */
	if (!n || n < keep->limit || expired(key_at(t, t->tail), time_ns))
		return true;
	own = *keys_of(t, keep->caller);
	return !own || own < keep->limit / t->caller_n;
}

static void push(struct keytab *t, struct key new, struct bytes reply)
{
	uint32_t before = slot_find(t, new.key), slot = slot_of(t, t->head);
	bool replied = new.state == OSESSION_REPLIED;

	xassert(t->started && new.key & ORDER_KEY && new.print && new.state != OSESSION_NEW);
	xassert(keytab_count(t) < t->cfg->keytab.capacity);
	xassert(t->head - t->freed < (uint64_t)t->keys.n * keys_per_page(t->cfg));
	if (before != NO_SLOT)
		chain_del(t, key_in(t, before));
	if (replied)
		new.state = OSESSION_WORKING;
	*key_in(t, slot) = new;
	t->head++;
	chain_add(t, slot);
	if (keytab_count(t) > t->bucket_n)
		bucket_split(t);
	t->caller_n += !(*keys_of(t, new.caller))++;
	if (replied)
		reply_store(t, slot, reply);
}

void keytab_add(struct keytab *t, uint64_t key, const struct orequest *r,
		const struct order_keep *keep, uint64_t time_ns)
{
	xassert(keep->seconds);
	push(t,
	     (struct key){ .key = key,
			   .print = r->seq,
			   .expires_s = expiry(keep, time_ns),
			   .caller = keep->caller,
			   .state = r->state },
	     r->reply);
}

static void release(struct keytab *t, struct key *k)
{
	uint32_t *own = keys_of(t, k->caller);

	xassert(*own && t->caller_n);
	t->caller_n -= !--*own;
	if (k->indexed)
		chain_del(t, k);
	reply_drop(t, k);
}

void keytab_undo(struct keytab *t, uint64_t key)
{
	struct key *k = key_at(t, t->head - 1);

	xassert(k->key == key && k->state == OSESSION_WORKING);
	xassert(t->head > t->tail && t->head > t->save.end);
	release(t, k);
	t->head--;
}

/* Move the oldest key to the head. A snapshot may still need the old slot, which loses the reply. */
static void requeue(struct keytab *t)
{
	struct key *old = key_at(t, t->tail), *new;
	uint32_t slot = slot_of(t, t->head);

	xassert(t->head - t->freed < (uint64_t)t->keys.n * keys_per_page(t->cfg));
	chain_del(t, old);
	new = key_in(t, slot);
	*new = *old;
	old->state = OSESSION_FORGOTTEN;
	t->head++;
	t->tail++;
	chain_add(t, slot);
	if (new->state == OSESSION_REPLIED)
		reply_at(t, new->reply)->slot = slot;
}

void keytab_reap(struct keytab *t, const struct order_keep *keep, uint64_t time_ns)
{
	uint32_t per_page = keys_per_page(t->cfg), moves = keep->seconds ? REQUEUE_MAX : 0;
	uint64_t needed;

	if (!t->started)
		return;
	for (uint32_t n = 0; n < KEYTAB_REAP_MAX && keytab_count(t); n++) {
		if (!expired(key_at(t, t->tail), time_ns))
			break;
		release(t, key_at(t, t->tail));
		t->tail++;
		t->stats->keys_expired++;
	}
	/* Once the lifetime is lowered, an earlier key would keep all later ones from being removed. */
	while (moves-- && keytab_count(t) && key_at(t, t->tail)->expires_s > expiry(keep, time_ns))
		requeue(t);
	while (t->reply_tail < t->reply_head && reply_oldest(t)->slot == NO_SLOT)
		reply_pop(t);
	needed = t->save.owed ? min_u64(t->save.at, t->tail) : t->tail;
	for (; t->freed + per_page <= needed; t->freed += per_page)
		page_free(t, &t->keys, t->freed / per_page % t->keys.n);
	xassert(keytab_count(t) || (!t->caller_n && t->reply_tail == t->reply_head));
}

/* --- snapshots ------------------------------------------------------------------- */

void keytab_save_begin(struct keytab *t)
{
	xassert(!t->save.owed);
	t->save = (struct keytab_save){ .at = t->tail, .end = t->head, .owed = t->started };
}

void keytab_save_end(struct keytab *t)
{
	t->save = (struct keytab_save){};
}

/*
 * A key may have got or lost its reply since the snapshot began. Neither changes what is executed
 * after a restore, and a reply that order_reply() was given is never revoked.
 */
static bool save_key(struct keytab *t, const struct key *k, struct buf *out)
{
	uint8_t head[KEYTAB_SAVED_KEY + KEYTAB_SAVED_LEN];
	size_t len = k->state == OSESSION_REPLIED ? sizeof(head) : KEYTAB_SAVED_KEY;
	struct bytes reply = reply_of(t, k);

	if (len + reply.len > out->cap - out->len)
		return false;
	be64_store(head, k->key);
	be64_store(head + 8, k->print);
	be32_store(head + 16, k->expires_s);
	be16_store(head + 20, k->caller);
	head[22] = k->state;
	be32_store(head + KEYTAB_SAVED_KEY, (uint32_t)reply.len);
	buf_append(out, head, len);
	if (reply.len)
		buf_append(out, reply.data, reply.len);
	return true;
}

bool keytab_save(struct keytab *t, struct buf *out)
{
	struct keytab_save *s = &t->save;

	xassert(!out->len);
	if (!s->owed)
		return false;
	while (s->at < s->end && save_key(t, key_at(t, s->at), out))
		s->at++;
	s->owed = s->at < s->end;
	xassert(out->len || !s->owed);
	return true;
}

/* Return: the bytes that the first key of @part takes, or 0 if it is invalid. */
static size_t load_key(struct keytab *t, struct bytes part)
{
	size_t len = KEYTAB_SAVED_KEY;
	struct bytes reply = {};
	struct key k;

	if (part.len < len || keytab_count(t) == t->cfg->keytab.capacity)
		return 0;
	k = (struct key){ .key = be64_load(part.data),
			  .print = be64_load(part.data + 8),
			  .expires_s = be32_load(part.data + 16),
			  .caller = be16_load(part.data + 20),
			  .state = part.data[22] };
	if (!(k.key & ORDER_KEY) || !k.print || k.state == OSESSION_NEW ||
	    k.state > OSESSION_FORGOTTEN)
		return 0;
	if (k.state == OSESSION_REPLIED) {
		len += KEYTAB_SAVED_LEN;
		if (part.len < len || part.len - len < be32_load(part.data + KEYTAB_SAVED_KEY))
			return 0;
		reply = bytes_of(part.data + len, be32_load(part.data + KEYTAB_SAVED_KEY));
	}
	push(t, k, reply);
	return len + reply.len;
}

int keytab_load(struct keytab *t, struct bytes part)
{
	for (size_t at = 0, len; at < part.len; at += len) {
		len = load_key(t, bytes_of(part.data + at, part.len - at));
		if (!len)
			return -EPROTO;
	}
	return 0;
}

/* --- invariants ------------------------------------------------------------------ */

void keytab_check(struct keytab *t)
{
	uint32_t indexed = 0, replied = 0, chained = 0, stored = 0;

	xassert(t->freed <= t->tail && t->tail <= t->head && keytab_count(t) <= t->bucket_n);
	xassert(t->caller_n <= keytab_count(t) && !t->caller_n == !keytab_count(t));
	xassert(t->reply_head - t->reply_tail <= t->cfg->keytab.reply_bytes);
	xassert(!t->save.owed || (t->freed <= t->save.at && t->save.end <= t->head));
	for (uint64_t at = t->tail; at < t->head; at++) {
		const struct key *k = key_at(t, at);

		xassert(k->state != OSESSION_NEW && *keys_of(t, k->caller));
		xassert(k->indexed == (slot_find(t, k->key) == slot_of(t, at)));
		xassert(reply_of(t, k).len <= t->cfg->reply_max);
		indexed += k->indexed;
		replied += k->state == OSESSION_REPLIED;
	}
	for (uint32_t i = 0; i < t->bucket_n; i++) {
		for (uint32_t s = *bucket_at(t, i); s != NO_SLOT; s = key_in(t, s)->next)
			chained++;
	}
	for (uint64_t at = t->reply_tail; at < t->reply_head;) {
		const struct reply *r = reply_at(t, reply_offset(t, at));

		stored += r->slot != NO_SLOT;
		at += reply_size(r->len);
	}
	xassert(chained == indexed && stored == replied);
}
