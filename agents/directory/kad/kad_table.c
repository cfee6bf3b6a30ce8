// SPDX-License-Identifier: GPL-2.0-or-later
/* The buckets of a node, and how they are filled and kept. */
#include <directory/kad/kad.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <directory/record.h>

/* The first cycles come so much sooner, and each lets the next one wait half as long again. */
#define CYCLE_FIRST_DIV 64
/* One cycle in so many asks somebody from outside of the table, so that two parts meet again. */
#define CYCLE_OUTSIDE	5
/* And each of the first ones: who joins at the same time as others may have met only these. */
#define CYCLES_JOINING	8
/* Of who is new in a bucket, so that it never takes the place of who answers. */
#define AGE_NEW		UINT16_MAX

static const struct trie_config sizes = {
	.candidates = KAD_K,
	.near_max = KAD_NEAR,
	.entries_max = KAD_ENTRIES,
};

bool kad_nearer(const struct trie_key *place, const struct trie_key *a, const struct trie_key *b)
{
	uint64_t x = a->w[0] ^ place->w[0], y = b->w[0] ^ place->w[0];

	return x != y ? x < y : (a->w[1] ^ place->w[1]) < (b->w[1] ^ place->w[1]);
}

uint32_t kad_nearest(const struct kad *k, const struct trie_key *place,
		     const struct contact *out[KAD_K])
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < k->trie.n; i++) {
		const struct contact *c = &k->trie.v[i];
		uint32_t at = n;

		if (k->trie.mark[i].silent)
			continue;
		while (at && kad_nearer(place, &c->key, &out[at - 1]->key))
			at--;
		if (at == KAD_K)
			continue;
		n += n < KAD_K;
		memmove(&out[at + 1], &out[at], (n - 1 - at) * sizeof(*out));
		out[at] = c;
	}
	return n;
}

/* Is it there? A lookup that asks nobody else. */
static void probe(struct kad *k, const struct contact *c)
{
	struct kad_look *look = kad_look_new(k, &c->key);

	if (!look)
		return;
	look->probe = true;
	kad_look_add(look, &c->peer, 0);
	kad_look_start(look);
}

/* Of the nodes in a slot, who was not heard for longest? The index, @end when there is nobody. */
static uint32_t quietest(const struct kad *k, uint32_t first, uint32_t end)
{
	uint32_t best = first;

	for (uint32_t i = first; i < end; i++) {
		if (k->trie.mark[i].age > k->trie.mark[best].age)
			best = i;
	}
	return best;
}

static void keep_spare(struct kad *k, const struct contact *c)
{
	uint32_t at = 0;

	while (at < k->spares && !xos_id_eq(&k->spare[at].peer.id, &c->peer.id))
		at++;
	if (at == k->spares && k->spares == KAD_SPARES)
		at = 0;
	if (at < k->spares)
		memmove(&k->spare[at], &k->spare[at + 1], (--k->spares - at) * sizeof(k->spare[0]));
	k->spare[k->spares++] = *c;
}

/* Into its bucket, when there is room or somebody silent; heard so many cycles ago. */
static bool take_in(struct kad *k, const struct contact *c, uint16_t age)
{
	uint32_t at;

	if (!trie_learn(&k->trie, c))
		return false;
	at = trie_find(&k->trie, &c->peer.id);
	if (at == k->trie.n)
		return false;
	k->trie.mark[at].age = age;
	return true;
}

void kad_heard(struct kad *k, const struct env_peer *peer)
{
	struct contact c = { .peer = *peer, .age = AGE_NEW, .version = 1 };
	uint32_t at = trie_find(&k->trie, &peer->id), slot, end;

	if (at < k->trie.n) {
		k->trie.v[at].peer.addr = peer->addr;
		k->trie.mark[at].age = 0;
		k->trie.mark[at].silent = 0;
		return;
	}
	if (xos_id_eq(&peer->id, &k->self.id) || xos_id_is_zero(&peer->id))
		return;
	dir_place_of(&peer->id, &c.key);
	if (take_in(k, &c, 0))
		return;
	keep_spare(k, &c);
	slot = trie_key_slot(&k->place, &c.key);
	end = trie_slot(&k->trie, slot + 1);
	at = quietest(k, trie_slot(&k->trie, slot), end);
	if (at < end && k->trie.mark[at].age)
		probe(k, &k->trie.v[at]);
}

/* A place in a bucket became free: for the one of its spares that was heard last. */
static void refill(struct kad *k, uint32_t slot)
{
	for (uint32_t i = k->spares; i-- > 0;) {
		struct contact c = k->spare[i];

		if (trie_key_slot(&k->place, &c.key) != slot)
			continue;
		memmove(&k->spare[i], &k->spare[i + 1], (--k->spares - i) * sizeof(c));
		/* It may have died long ago. Lookups and replies omit it until it has replied. */
		if (take_in(k, &c, AGE_NEW - 1)) {
			k->trie.mark[trie_find(&k->trie, &c.peer.id)].silent = KAD_SILENT - 1;
			probe(k, &c);
		}
		return;
	}
}

void kad_missed(struct kad *k, const struct xos_id *id)
{
	uint32_t at = trie_find(&k->trie, id), slot;

	k->count.silent++;
	if (at == k->trie.n || MUTANT(dir_keeps_dead))
		return;
	if (++k->trie.mark[at].silent < KAD_SILENT)
		return;
	slot = k->trie.mark[at].slot;
	k->count.forgotten++;
	trie_drop(&k->trie, id);
	refill(k, slot);
}

/* --- cycles --------------------------------------------------------------------------- */

static void look_ended(struct kad_look *look)
{
	xassert(!look->want.space.len);
}

/* Look for a place, so that the nodes near to it get to know this one, and it them. */
static void refresh(struct kad *k, const struct trie_key *place, bool outside)
{
	struct kad_look *look = kad_look_new(k, place);
	struct env_peer peer;

	if (!look)
		return;
	look->done = look_ended;
	if (outside && k->cfg.bootstrap(k->cfg.ctx, &peer))
		kad_look_add(look, &peer, 0);
	kad_look_start(look);
}

/* A place in one of the buckets before the neighbourhood. */
static struct trie_key somewhere(struct kad *k)
{
	uint32_t bit = (uint32_t)env_random_below(k->env, k->trie.depth + 1u);
	struct trie_key place = { .w = { env_random(k->env), env_random(k->env) } };
	uint64_t keep = bit ? ~0ULL << (64 - (bit < 64 ? bit : 63)) : 0;

	place.w[0] = (place.w[0] & ~keep) | (k->place.w[0] & keep);
	if (trie_key_bit(&place, bit) == trie_key_bit(&k->place, bit))
		trie_key_flip(&place, bit);
	return place;
}

/* Who was silent once: is it gone? Not all at once when many are. */
static void ask_silent(struct kad *k)
{
	uint32_t left = KAD_K;

	for (uint32_t i = 0; i < k->trie.n && left; i++) {
		if (!k->trie.mark[i].silent)
			continue;
		probe(k, &k->trie.v[i]);
		left--;
	}
}

static void cycle(void *ctx)
{
	struct kad *k = ctx;
	bool outside = !k->trie.n || k->cycles < CYCLES_JOINING || k->cycles % CYCLE_OUTSIDE == 0;
	uint32_t old = quietest(k, 0, k->trie.n);
	struct trie_key place = somewhere(k);

	ask_silent(k);
	if (old < k->trie.n && !k->trie.mark[old].silent && k->trie.mark[old].age)
		probe(k, &k->trie.v[old]);
	refresh(k, outside || k->cycles % 2 ? &k->place : &place, outside);
	for (uint32_t i = 0; i < k->trie.n; i++)
		k->trie.mark[i].age += k->trie.mark[i].age < AGE_NEW - 1;
	trie_cycle(&k->trie);
	k->cycles++;
	k->period_ns += k->period_ns / 2;
	if (k->period_ns > k->cfg.cycle_ns)
		k->period_ns = k->cfg.cycle_ns;
	env_timer_set(k->env, &k->timer, k->period_ns / 2 + env_random_below(k->env, k->period_ns));
}

void kad_init(struct kad *k, struct env *env, const struct env_peer *self,
	      const struct kad_config *cfg)
{
	k->env = env;
	k->self = *self;
	k->cfg = *cfg;
	k->timer = (struct env_timer){ .fire = cycle, .ctx = k };
	k->period_ns = cfg->cycle_ns / CYCLE_FIRST_DIV;
	dir_place_of(&self->id, &k->place);
	trie_init(&k->trie, &sizes, &k->entry, &self->id, &k->place);
}

void kad_run(struct kad *k)
{
	cycle(k);
}
