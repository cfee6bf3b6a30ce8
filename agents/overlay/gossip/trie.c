// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/gossip/trie.h>

#include <string.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

void trie_init(struct trie *t, const struct trie_config *cfg, void *mem, const struct xos_id *self,
	       const struct trie_key *key)
{
	struct trie_mark *mark = mem;

	xassert(cfg->candidates && cfg->near_max && cfg->entries_max > cfg->near_max);
	*t = (struct trie){ .cfg = cfg,
			    .mark = mark,
			    .v = (void *)(mark + cfg->entries_max),
			    .depth = cfg->depth,
			    .self = *self,
			    .key = *key };
}

/* No branch but the loop's: which half it is cannot be predicted. */
uint32_t trie_slot(const struct trie *t, uint32_t slot)
{
	uint32_t first = 0, n = t->n;

	while (n) {
		uint32_t half = (n + 1) / 2;

		first += half & -(uint32_t)(t->mark[first + half - 1].slot < slot);
		n -= half;
	}
	return first;
}

/* The end of the slot that begins at an index. */
static uint32_t end_of(const struct trie *t, uint32_t first, uint32_t slot)
{
	while (first < t->n && t->mark[first].slot == slot)
		first++;
	return first;
}

static uint32_t begin_of(const struct xos_id *id)
{
	uint32_t begin;

	memcpy(&begin, id->b, sizeof(begin));
	return begin;
}

uint32_t trie_find_mark(const struct trie *t, uint32_t begin)
{
	uint32_t i;

	for (i = 0; i < t->n && t->mark[i].id != begin; i++)
		;
	return i;
}

uint32_t trie_find(const struct trie *t, const struct xos_id *id)
{
	uint32_t begin = begin_of(id), i;

	for (i = 0; i < t->n; i++) {
		if (t->mark[i].id == begin && xos_id_eq(&t->v[i].peer.id, id))
			break;
	}
	return i;
}

/* Nodes of the table, to another place. */
static void move(struct trie *t, uint32_t to, uint32_t from, uint32_t n)
{
	memmove(&t->mark[to], &t->mark[from], n * sizeof(*t->mark));
	memmove(&t->v[to], &t->v[from], n * sizeof(*t->v));
}

static void take_out(struct trie *t, uint32_t at)
{
	xassert(at < t->n);
	t->n--;
	move(t, at, at + 1, t->n - at);
}

uint32_t trie_worst(const struct trie *t, uint32_t first, uint32_t end)
{
	uint32_t worst = first;

	for (uint32_t i = first + 1; i < end; i++) {
		if (trie_worse(&t->mark[i], &t->mark[worst]))
			worst = i;
	}
	return worst;
}

/* The further half of the neighbourhood leaves it; a few of it stay in the table. */
static void deeper(struct trie *t)
{
	uint32_t first = trie_slot(t, t->depth), end = end_of(t, first, t->depth);

	for (; end - first > t->cfg->candidates; end--)
		take_out(t, trie_worst(t, first, end));
	t->depth++;
	t->thin = 0;
}

static void deepen(struct trie *t)
{
	while (!t->cfg->depth && t->depth < TRIE_BITS && trie_near(t) > t->cfg->near_max)
		deeper(t);
}

/* Could the slot before the neighbourhood be a part of it? */
static bool is_thin(const struct trie *t)
{
	uint32_t first, end;

	if (t->cfg->depth || !t->depth)
		return false;
	first = trie_slot(t, t->depth - 1u);
	end = end_of(t, first, t->depth - 1u);
	return end - first < t->cfg->candidates && t->n - first <= t->cfg->near_max;
}

/*
 * The last node of a slot may be gone: others may have been left out there. @by knows, when it has
 * moved.
 */
static void left(struct trie *t, uint32_t slot, const struct env_peer *by)
{
	uint32_t first = trie_slot(t, slot);

	if (slot >= t->depth || end_of(t, first, slot) > first)
		return;
	t->lost[slot / 64] |= 1ULL << slot % 64;
	t->lost_age = 0;
	t->moved = by ? *by : (struct env_peer){ 0 };
	t->moved_slot = slot;
}

void trie_drop(struct trie *t, const struct xos_id *id)
{
	uint32_t at = trie_find(t, id), slot;

	if (at == t->n)
		return;
	slot = t->mark[at].slot;
	take_out(t, at);
	left(t, slot, NULL);
}

void trie_cycle(struct trie *t)
{
	t->lost_age += t->lost_age < TRIE_QUIET_CYCLES;
	if (t->lost_age == TRIE_QUIET_CYCLES)
		memset(t->lost, 0, sizeof(t->lost));
	if (!is_thin(t))
		t->thin = 0;
	else if (t->thin < TRIE_QUIET_CYCLES)
		t->thin++;
	else
		t->depth--;
}

/* Is there no place for one more node of this slot, which has @n? */
static bool is_full(const struct trie *t, uint32_t slot, uint32_t n)
{
	if (t->n == t->cfg->entries_max || (slot < t->depth && n >= t->cfg->candidates))
		return true;
	return t->cfg->depth && slot >= t->depth && trie_near(t) >= t->cfg->near_max;
}

void trie_sure(struct trie *t, uint32_t slot)
{
	t->lost[slot / 64] &= ~(1ULL << slot % 64);
}

/* Into its slot, behind the others there; into a full one only in place of a worse node. */
static enum trie_news insert(struct trie *t, const struct contact *c, const struct trie_mark *mark)
{
	uint32_t first = trie_slot(t, mark->slot), end = end_of(t, first, mark->slot), at = end;

	if (is_full(t, mark->slot, end - first)) {
		uint32_t worst = trie_worst(t, first, end);

		if (first == end || !trie_worse(&t->mark[worst], mark)) {
			t->refused += t->n == t->cfg->entries_max;
			return TRIE_NOTHING;
		}
		at--;
		move(t, worst, worst + 1, at - worst);
	} else {
		move(t, at + 1, at, t->n - at);
		t->n++;
	}
	t->mark[at] = *mark;
	t->v[at] = *c;
	if (mark->slot < TRIE_BITS)
		trie_sure(t, mark->slot);
	deepen(t);
	return first == end ? TRIE_FIRST : TRIE_NEW;
}

enum trie_news trie_learn(struct trie *t, const struct contact *c)
{
	struct trie_mark mark = { .id = begin_of(&c->peer.id), .age = c->age }, *old;
	enum trie_news news;
	uint32_t at, slot;
	bool stays;

	if (xos_id_eq(&c->peer.id, &t->self))
		return TRIE_NOTHING;
	at = trie_find(t, &c->peer.id);
	old = &t->mark[at];
	if (at < t->n) {
		if (MUTANT(select_keeps_old_key))
			return TRIE_NOTHING;
		if (c->version == t->v[at].version && c->age < old->age)
			old->age = c->age;
		if (c->version <= t->v[at].version)
			return TRIE_NOTHING;
	}
	mark.slot = (uint8_t)trie_key_slot(&t->key, &c->key);
	if (at == t->n)
		return insert(t, c, &mark);
	slot = old->slot;
	stays = slot == mark.slot && (slot < t->depth || !trie_key_differs(&t->v[at].key, &c->key));
	take_out(t, at);
	news = insert(t, c, &mark);
	left(t, slot, &c->peer);
	return stays ? TRIE_NOTHING : news;
}

void trie_doubt(struct trie *t, const struct trie_key *slots)
{
	for (uint32_t slot = 0; slot < t->depth; slot++) {
		if (trie_key_bit(slots, slot))
			left(t, slot, NULL);
	}
}

void trie_doubt_named(struct trie *t, const struct contact *v, uint32_t n,
		      const struct xos_id *self)
{
	for (uint32_t i = 0; i < n && !MUTANT(select_trusts_stale); i++) {
		if (!xos_id_eq(&v[i].peer.id, self))
			left(t, trie_key_slot(&t->key, &v[i].key), NULL);
	}
}

bool trie_rekey(struct trie *t, const struct trie_key *key)
{
	bool near = trie_key_slot(&t->key, key) >= t->depth;
	uint32_t n = t->n;

	t->key = *key;
	t->n = 0;
	if (!near) {
		t->depth = t->cfg->depth;
		memset(t->lost, 0, sizeof(t->lost));
	}
	/* In place: what is sorted in never passes what is still to be read. */
	for (uint32_t i = 0; i < n; i++) {
		struct trie_mark mark = t->mark[i];
		struct contact c = t->v[i];

		mark.slot = (uint8_t)trie_key_slot(key, &c.key);
		insert(t, &c, &mark);
	}
	return near;
}

void trie_settle(struct trie *t, uint32_t depth)
{
	xassert(depth <= TRIE_BITS);
	while (!t->cfg->depth && t->depth < depth)
		deeper(t);
}

uint8_t trie_told_depth(const struct trie *t)
{
	uint32_t near = trie_slot(t, t->depth);

	/* Of an empty slot others would think that they do not know who is there. */
	return near && !is_thin(t) ? (uint8_t)(t->mark[near - 1].slot + 1) : 0;
}

void trie_follow(struct trie *t, const struct trie_key *key, uint32_t depth)
{
	uint32_t common = trie_key_slot(&t->key, key) + 1u;

	/* Beyond what both keys have in common it speaks of a place of its own. */
	depth = depth < common ? depth : common;
	if (t->cfg->depth || t->depth >= depth || depth > TRIE_BITS)
		return;
	trie_settle(t, depth);
	/* It knows somebody there. */
	left(t, depth - 1, NULL);
}
