// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * When keys were last used, and how often. A read must not cost a write, so each node collects the hashes of
 * the keys and reports them to the evictor in batches. A key without a record counts from its last write.
 */
#include <frontends/redis/cache/cache_priv.h>

#define REPORT_NS    (20 * ENV_MS)
#define COUNT_MAX    UINT64_C(0xff)
/* The count of a key halves with each such time without a use. */
#define HALF_LIFE_MS 120000
/* Slots in which the record of a key can be. */
#define WAYS	     8
#define TABLE_MIN    4096

static uint64_t word_of(struct bytes stored)
{
	return cache_hash(0, stored) & ~COUNT_MAX;
}

static bool same_key(uint64_t a, uint64_t b)
{
	return (a ^ b) <= COUNT_MAX;
}

static uint64_t count_at(const struct use *use, uint64_t now_ms)
{
	uint64_t idle_ms = now_ms - min_u64(use->at_ms, now_ms);

	return (use->word & COUNT_MAX) >> min_u64(idle_ms / HALF_LIFE_MS, 8);
}

/* Return: the record of the key, or else the oldest slot that it may take. */
static struct use *slot_of(const struct uses *u, uint64_t word)
{
	struct use *set = &u->table[(word >> 8) & (u->size - WAYS)], *oldest = set;

	for (struct use *use = set; use < set + WAYS; use++) {
		if (same_key(use->word, word))
			return use;
		if (use->at_ms < oldest->at_ms)
			oldest = use;
	}
	return oldest;
}

/* Records of deleted keys stay until they are replaced, so the number of keys bounds the table. */
static void table_grow(struct redis_cache *c)
{
	uint64_t keys = c->evict.keys ?: c->usage.bytes / 64;
	struct uses *u = &c->uses;
	struct use *old = u->table, *larger;
	size_t size = u->size;

	if (size && (u->taken < size / 2 || size == CACHE_USES_MAX || size > 2 * keys))
		return;
	larger = calloc(2 * size ?: TABLE_MIN, sizeof(*larger));
	if (!larger)
		return;
	u->table = larger;
	u->size = 2 * size ?: TABLE_MIN;
	for (size_t i = 0; i < size; i++) {
		if (old[i].word)
			*slot_of(u, old[i].word) = old[i];
	}
	free(old);
}

static void table_add(struct redis *r, struct bytes words)
{
	uint64_t now_ms = txn_now(r->config.txns) / US_IN_MS;
	struct uses *u = &r->cache->uses;

	table_grow(r->cache);
	for (size_t at = 0; u->size && at + sizeof(uint64_t) <= words.len; at += sizeof(uint64_t)) {
		uint64_t word = be64_load(words.data + at), count = word & COUNT_MAX;
		struct use *use = slot_of(u, word);

		if (same_key(use->word, word))
			count += count_at(use, now_ms);
		else if (use->word)
			r->counters.uses_dropped++;
		else
			u->taken++;
		*use = (struct use){ (word & ~COUNT_MAX) | min_u64(count, COUNT_MAX), now_ms };
	}
}

uint32_t uses_of(const struct redis *r, struct bytes stored, uint64_t now_ms, uint64_t *at_ms)
{
	const struct uses *u = &r->cache->uses;
	uint64_t word = word_of(stored);
	const struct use *use = u->size ? slot_of(u, word) : NULL;

	if (!use || !same_key(use->word, word))
		return 0;
	*at_ms = use->at_ms > *at_ms ? use->at_ms : *at_ms;
	return (uint32_t)count_at(use, now_ms);
}

void uses_take(struct redis *r, const struct wire_cache_uses *m)
{
	const struct wire_cache_uses copy = { .keys = m->keys, .copy = true };
	const struct env_peer *other = election_other(r);

	if (r->policy->order == EVICT_NEVER)
		return;
	table_add(r, m->keys);
	if (m->wrote)
		evict_wake(r);
	if (other && !m->copy && m->keys.len)
		ring_link_send(r->config.link, &wire_cache_uses_msg, &copy, other, true);
}

static void report_send(void *ctx)
{
	struct redis *r = ctx;
	struct uses *u = &r->cache->uses;
	const struct env_peer *other = election_other(r);
	uint8_t words[WIRE_CACHE_USES_LEN];
	struct wire_cache_uses m = { .keys.data = words, .wrote = u->wrote };

	for (size_t i = 0; u->pending_n; i++) {
		if (!u->pending[i])
			continue;
		be64_store(words + m.keys.len, u->pending[i]);
		m.keys.len += sizeof(uint64_t);
		u->pending[i] = 0;
		u->pending_n--;
	}
	u->wrote = false;
	env_timer_cancel(r->config.env, &u->timer);
	if (election_leads(r))
		uses_take(r, &m);
	else if (other)
		ring_link_send(r->config.link, &wire_cache_uses_msg, &m, other, true);
}

static void report_soon(struct redis *r)
{
	if (!env_timer_armed(&r->cache->uses.timer))
		env_timer_set(r->config.env, &r->cache->uses.timer, REPORT_NS);
}

void uses_note_key(struct redis *r, struct bytes stored)
{
	struct uses *u = &r->cache->uses;
	uint64_t word = word_of(stored);
	size_t i = (word >> 8) % USES_SLOTS;

	while (u->pending[i] && !same_key(u->pending[i], word))
		i = (i + 1) % USES_SLOTS;
	u->pending_n += !u->pending[i];
	u->pending[i] = word | min_u64((u->pending[i] & COUNT_MAX) + 1, COUNT_MAX);
	if (u->pending_n == USES_SLOTS / 2)
		report_send(r);
	else
		report_soon(r);
}

void uses_note_write(struct redis *r)
{
	r->cache->uses.wrote = true;
	report_soon(r);
}

void uses_init(struct redis *r)
{
	r->cache->uses = (struct uses){ .timer = { .fire = report_send, .ctx = r } };
}

void uses_clear(struct redis *r)
{
	env_timer_cancel(r->config.env, &r->cache->uses.timer);
	free(r->cache->uses.table);
	uses_init(r);
}
