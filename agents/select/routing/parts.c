// SPDX-License-Identifier: GPL-2.0-or-later
/* Which regions a query is handed on to, and whom in each. */
#include <select/routing/forward_priv.h>

/* A node of the sample is not asked first when nobody heard of it for so many cycles. */
#define SAMPLE_AGE_MAX 8

static bool fits(const struct visit *v, const struct contact *c)
{
	struct space_box cell;

	space_region(v->map->space, &c->key, TRIE_BITS, &cell);
	return space_cover(v->map->space, &cell, &v->plan->boxes) > 0;
}

static bool was_tried(const struct wait *w, const struct xos_id *id)
{
	for (uint32_t i = 0; i < w->tried_n; i++) {
		if (xos_id_eq(&w->tried[i], id))
			return true;
	}
	return false;
}

/*
 * A node of the random sample that lies in a slot: with @fit any of those that match and of which
 * something was heard lately, else the youngest. @w: whom not to take, NULL for nobody.
 */
static const struct contact *sampled(const struct visit *v, uint32_t slot, const struct wait *w,
				     bool fit)
{
	const struct gossip *g = &v->map->gossip;
	const struct contact *best = NULL;
	uint32_t n = 0;

	for (uint32_t i = 0; i < g->sample.n; i++) {
		const struct contact *c = &g->sample.v[i];

		if (trie_key_slot(&v->key, &c->key) != slot || (w && was_tried(w, &c->peer.id)))
			continue;
		if (fit ? c->age <= SAMPLE_AGE_MAX && fits(v, c) &&
				    !env_random_below(v->f->env, ++n) :
			  !best || c->age < best->age)
			best = c;
	}
	return best;
}

static void add(struct visit *v, const struct part *p)
{
	if (v->parts_n == FORWARD_PARTS_MAX) {
		v->f->count.missing++;
		v->answer.missing++;
		return;
	}
	v->part[v->parts_n++] = *p;
}

/* One slot; the contacts from @first to @end are its candidates. */
static void add_slot(struct visit *v, uint8_t slot, uint32_t first, uint32_t end)
{
	const struct trie *t = &v->map->gossip.trie;
	struct part p = { .slot = slot };
	struct trie_key key = t->key;
	struct space_box cell;

	trie_key_flip(&key, p.slot);
	space_region(v->map->space, &key, p.slot + 1u, &cell);
	p.weight = space_cover(v->map->space, &cell, &v->plan->boxes);
	if (p.weight <= 0)
		return;
	for (uint32_t i = v->bits; i <= p.slot; i++)
		p.weight /= 2;
	for (uint32_t i = first; i < end && !v->f->cfg->blind && !p.fits; i++)
		p.fits = fits(v, &t->v[i]);
	if (!p.fits && !v->f->cfg->blind)
		p.fits = sampled(v, slot, NULL, true);
	if (!MUTANT(select_skips_slot) || p.slot != v->bits)
		add(v, &p);
}

/* One of the others in the own cell, which are thought of as equal parts of it. */
static void add_leaf(struct visit *v, const struct contact *c, uint8_t slot)
{
	struct part p = { .leaf = true, .fits = true, .slot = slot, .peer = c->peer, .key = c->key };
	const struct trie *t = &v->map->gossip.trie;

	if (!fits(v, c))
		return;
	p.weight = 1.0f / (float)(t->n - trie_slot(t, t->depth));
	for (uint32_t i = v->bits; i < t->depth; i++)
		p.weight /= 2;
	add(v, &p);
}

/* Machines that are known to match first, then by lot. */
static bool before(const struct part *a, const struct part *b)
{
	return a->fits != b->fits ? a->fits : a->lot > b->lot;
}

/*
 * Where more machines may be is the better lot, but not always the first: else a machine that is
 * alone in its half of a region would be asked by everybody in the other one.
 */
static void draw_lots(struct visit *v)
{
	for (uint32_t i = 0; i < v->parts_n; i++)
		v->part[i].lot =
			v->part[i].weight * (float)(1 + env_random_below(v->f->env, UINT16_MAX));
}

static void sort(struct part *p, uint32_t n)
{
	for (uint32_t i = 1; i < n; i++) {
		struct part x = p[i];
		uint32_t j = i;

		for (; j && before(&x, &p[j - 1]); j--)
			p[j] = p[j - 1];
		p[j] = x;
	}
}

void parts_build(struct visit *v)
{
	const struct trie *t = &v->map->gossip.trie;
	uint32_t i = trie_slot(t, v->bits), end;

	v->key = t->key;
	for (; i < t->n; i = end) {
		uint8_t slot = t->mark[i].slot;

		for (end = i + 1; end < t->n && t->mark[end].slot == slot; end++)
			;
		if (slot < t->depth) {
			add_slot(v, slot, i, end);
			continue;
		}
		for (uint32_t k = i; k < end; k++)
			add_leaf(v, &t->v[k], slot);
	}
	for (uint32_t slot = v->bits; slot < t->depth && !v->f->cfg->blind; slot++) {
		if (trie_lost(t, slot))
			add_slot(v, (uint8_t)slot, 0, 0);
	}
	if (!v->f->cfg->blind) {
		draw_lots(v);
		sort(v->part, v->parts_n);
	}
}

/*
 * All candidates of the slot were silent. Of a large region the random sample knows others:
 * when many die at once, that is the way to those who are left.
 */
static bool from_sample(const struct visit *v, struct wait *w)
{
	const struct contact *c = sampled(v, v->part[w->part].slot, w, false);

	if (!c || v->f->cfg->blind)
		return false;
	w->peer = c->peer;
	w->key = c->key;
	return true;
}

bool parts_candidate(struct visit *v, struct wait *w)
{
	const struct trie *t = &v->map->gossip.trie;
	const struct part *p = &v->part[w->part];
	const struct contact *best = NULL;
	uint32_t best_rank = 0, first, n;

	if (p->leaf) {
		w->peer = p->peer;
		w->key = p->key;
		return !w->tried_n;
	}
	if (w->tried_n == FORWARD_TRIED_MAX)
		return false;
	if (w->tried_n >= v->f->cfg->candidates)
		return from_sample(v, w);
	first = trie_slot(t, p->slot);
	n = trie_slot(t, p->slot + 1u) - first;
	/* The node has moved, and its slots are other regions now. */
	if (trie_key_slot(&v->key, &t->key) <= p->slot) {
		first = 0;
		n = t->n;
	}
	for (uint32_t i = 0, at = n ? (uint32_t)env_random_below(v->f->env, n) : 0; i < n; i++) {
		uint32_t k = first + (at + i) % n;
		const struct contact *c = &t->v[k];
		uint32_t rank = 2u * (UINT8_MAX - t->mark[k].silent) +
				(!v->f->cfg->blind && fits(v, c)) + 1;

		if (rank <= best_rank || was_tried(w, &c->peer.id) ||
		    trie_key_slot(&v->key, &c->key) != p->slot)
			continue;
		best = c;
		best_rank = rank;
	}
	if (!best)
		return from_sample(v, w);
	/* Nobody in the table matches: who is asked first may as well be one that does. */
	if (!v->f->cfg->blind && !w->tried_n && !fits(v, best)) {
		const struct contact *c = sampled(v, p->slot, w, true);

		best = c ? c : best;
	}
	w->peer = best->peer;
	w->key = best->key;
	return true;
}
