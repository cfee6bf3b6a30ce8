// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/gossip/gossip.h>

#include <string.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

/* Candidates named by an answer that is not the last. */
#define NEARER_MAX	 3
/* Questions of one search. */
#define FIND_HOPS_MAX	 48
/* Of those that a search finds in the neighbourhood, so many are asked for an answer. */
#define GREET_ANSWERS	 2
/* Nodes that are told of the first one in a slot, and such messages in one cycle. */
#define RUMOUR_FANOUT	 3
/*
 * Nodes that were silent, or of whom nobody heard for so long, asked in one cycle. A slot has
 * other candidates; in the neighbourhood everybody counts.
 */
#define SILENT_ASKED_MAX 8
#define SUSPECT_AGE	 10
#define SUSPECT_AGE_NEAR 8
/* Who knows more nodes than this hears of each less often, and waits a cycle longer for each two. */
#define KNOWN_WELL	 64
/* What they tell when they answer: that they live is what was asked. */
#define SUSPECT_TELLS	 2
/* One search in so many begins at somebody from outside of what is known here. */
#define OUTSIDE_EVERY	 4
#define RUMOURS_MAX	 24
/* Who has searched so often in vain knows his surroundings as well as anybody there. */
#define VAIN_MAX	 10
/* Who joined by a search goes on with cycles of this many times the first one. */
#define JOINED_HASTE	 8

static void find_start(struct gossip *g, const struct env_peer *at);

/* Messages are built here: cores are single-threaded, and a message is used up by send. */
static struct gossip_msg *msg_begin(struct gossip_msg *m, struct gossip *g, enum gossip_kind kind)
{
	m->kind = kind;
	m->last = kind == GOSSIP_FIND && g->joined;
	m->depth = kind == GOSSIP_TELL || kind == GOSSIP_TELL_ANSWER ? trie_told_depth(&g->trie) :
								       0;
	m->unsure = (struct trie_key){ .w = { 0 } };
	m->space = g->space;
	m->id = 0;
	m->target = g->self.key;
	m->n = 1;
	m->v[0] = g->self;
	m->v[0].age = 0;
	return m;
}

/*
 * Hearsay ages with each step. Otherwise nodes that age at different moments would tell
 * each other the younger age for ever, and the dead would never be forgotten.
 */
static void send(struct gossip *g, const struct env_peer *to, struct gossip_msg *m)
{
	for (uint32_t i = 1; i < m->n; i++)
		m->v[i].age += m->v[i].age < UINT16_MAX;
	g->cfg->send(g->ctx, to, m);
}

void gossip_heard(struct gossip *g, const struct xos_id *id)
{
	uint32_t at = trie_find(&g->trie, id);

	if (at == g->trie.n)
		return;
	g->trie.mark[at].silent = 0;
	g->trie.mark[at].age = 0;
}

void gossip_silent(struct gossip *g, const struct xos_id *id)
{
	uint32_t at = trie_find(&g->trie, id);

	if (at == g->trie.n || ++g->trie.mark[at].silent < GOSSIP_SILENT_MAX)
		return;
	g->count->forgotten++;
	sample_drop(&g->sample, id);
	trie_drop(&g->trie, id);
}

/* Which of the own contacts are useful to a node with this key? The deep ones, and one a slot. */
static void choose_for(struct gossip *g, const struct trie_key *key, struct gossip_msg *m,
		       uint32_t max)
{
	uint32_t at = trie_key_slot(&g->trie.key, key), deep_from, n = g->trie.n;
	uint32_t start = n ? (uint32_t)env_random_below(g->env, n) : 0;
	uint64_t have[3] = { 0 };

	/* Within one neighbourhood everybody matters, otherwise whoever is on its side. */
	deep_from = at >= g->trie.depth ? g->trie.depth : at + 1;
	for (uint32_t pass = 0; pass < 2; pass++) {
		uint32_t limit = pass ? max : (max + 1) / 2;

		for (uint32_t i = 0, k = start; i < n && m->n <= limit;
		     i++, k = k + 1 < n ? k + 1 : 0) {
			const struct trie_mark *c = &g->trie.mark[k];
			/* Where it lies from there; in the same slot as the other one: deeper. */
			uint32_t slot = c->slot < at ? c->slot : at;
			bool deep = slot >= deep_from || c->slot == at;

			if (c->silent || c->age >= GOSSIP_AGE_MAX || deep == (pass == 1) ||
			    (have[slot / 64] >> slot % 64 & 1))
				continue;
			if (!deep)
				have[slot / 64] |= 1ULL << slot % 64;
			m->v[m->n++] = trie_get(&g->trie, k);
		}
	}
}

/*
 * The first node of a slot that was empty is news to all in the own half: while it is not
 * known there, queries do not find it. So it is passed on at once, as a rumour.
 */
static void pass_on(struct gossip *g, const struct contact *c, uint32_t slot)
{
	uint32_t first = trie_slot(&g->trie, slot + 1u), n = g->trie.n - first;
	uint32_t to = n ? (uint32_t)env_random_below(g->env, n) : 0;
	uint32_t fanout = n < RUMOUR_FANOUT ? n : RUMOUR_FANOUT;
	struct gossip_msg m;

	/* To different ones, from all over that half. */
	for (uint32_t i = 0; i < fanout; i++) {
		if (!g->rumours_left) {
			g->count->rumours_held++;
			return;
		}
		g->rumours_left--;
		msg_begin(&m, g, GOSSIP_HERE);
		m.v[m.n++] = *c;
		send(g, &g->trie.v[first + (to + i * n / fanout) % n].peer, &m);
	}
}

/*
 * Who came a moment ago was told of all that were there. Of those who come after him he hears from
 * whom told him that: they may have been told of others, and greet only those.
 */
static void tell_told(struct gossip *g, const struct contact *c)
{
	struct gossip_msg m;

	if (env_now(g->env) - g->told_ns > g->cfg->cycle_ns)
		g->told_n = 0;
	for (uint32_t i = 0; i < g->told_n && i < GOSSIP_TOLD_MAX; i++) {
		uint32_t at = trie_find_mark(&g->trie, g->told[i].id);

		if (at == g->trie.n || xos_id_eq(&g->trie.v[at].peer.id, &c->peer.id) ||
		    trie_key_slot(&g->trie.v[at].key, &c->key) < g->told[i].depth)
			continue;
		msg_begin(&m, g, GOSSIP_HERE);
		m.v[m.n++] = *c;
		send(g, &g->trie.v[at].peer, &m);
	}
}

static bool learn_one(struct gossip *g, const struct contact *c)
{
	enum trie_news news;
	uint32_t slot;

	if (xos_id_eq(&c->peer.id, &g->self.peer.id)) {
		/* Of an earlier life, whose clock was ahead: be newer than that. */
		if (c->version > g->self.version)
			g->self.version = c->version + 1;
		return false;
	}
	/* Whoever comes after this node left is often led to it. */
	if (trie_key_slot(&g->left, &c->key) >= g->left_bits)
		g->left_bits = 0;
	if (c->age >= GOSSIP_AGE_MAX)
		return false;
	news = trie_learn(&g->trie, c);
	slot = trie_key_slot(&g->trie.key, &c->key);
	if (news != TRIE_NOTHING && slot >= g->trie.depth)
		g->vain = 0;
	if (news != TRIE_NOTHING && g->told_n)
		tell_told(g, c);
	if (news == TRIE_FIRST && slot < g->trie.depth && g->joined && !g->trie.cfg->depth)
		pass_on(g, c, slot);
	return news != TRIE_NOTHING;
}

static void learn(struct gossip *g, const struct gossip_msg *m)
{
	for (uint32_t i = 0; i < m->n; i++)
		learn_one(g, &m->v[i]);
}

/* The same from a node of the table: it says how small a neighbourhood has to be there. */
static void learn_near(struct gossip *g, const struct gossip_msg *m)
{
	learn(g, m);
	if (!MUTANT(select_stays_wide))
		trie_follow(&g->trie, &m->v[0].key, m->depth);
}

static void swap_begin(struct gossip *g, struct gossip_msg *m)
{
	struct contact partner;
	int n;

	msg_begin(m, g, GOSSIP_SWAP);
	n = sample_begin(&g->sample, g->env, &partner, m->v + 1);
	if (n < 0)
		return;
	m->n += (uint32_t)n;
	send(g, &partner.peer, m);
}

/* Tells one node of the table what is useful to it. Returns whom, nobody in an empty one. */
static struct xos_id tell_begin(struct gossip *g, struct gossip_msg *m)
{
	uint32_t near = trie_slot(&g->trie, g->trie.depth);
	struct contact to;

	if (!g->trie.n)
		return (struct xos_id){ 0 };
	/* Two cycles in three for the neighbourhood: queries rest on its being complete. */
	if (near == g->trie.n || (near && !env_random_below(g->env, 3)))
		to = g->trie.v[trie_worst(&g->trie, 0, near)];
	else
		to = g->trie.v[trie_worst(&g->trie, near, g->trie.n)];
	msg_begin(m, g, GOSSIP_TELL);
	choose_for(g, &to.key, m, g->cfg->tell_max);
	gossip_silent(g, &to.peer.id);
	send(g, &to.peer, m);
	return to.peer.id;
}

/*
 * A joiner has hearsay of all ages, and its cycles are short: it asks for the living when
 * they are as long as those of others.
 */
static bool is_suspect(const struct gossip *g, const struct trie_mark *c)
{
	uint32_t age = c->slot < g->trie.depth ? SUSPECT_AGE : SUSPECT_AGE_NEAR;

	/* Who joined together would be asked together. */
	age += (c->id ^ (uint32_t)g->self.key.w[1]) % 4;

	if (c->slot < g->trie.depth && g->trie.n > KNOWN_WELL)
		age += (g->trie.n - KNOWN_WELL) / 2;
	return c->silent || (c->age >= age && g->period_ns == g->cfg->cycle_ns);
}

/*
 * Whoever was silent is asked every cycle, and whoever is not heard of: so the dead do not
 * stay for long, also when they are half of the grid. @told was asked already.
 */
static void ask_silent(struct gossip *g, struct gossip_msg *m, const struct xos_id *told)
{
	struct env_peer ask[SILENT_ASKED_MAX];
	uint32_t n = 0;

	for (uint32_t i = 0; i < g->trie.n && n < SILENT_ASKED_MAX; i++) {
		const struct env_peer *peer = &g->trie.v[i].peer;

		if (is_suspect(g, &g->trie.mark[i]) && !xos_id_eq(&peer->id, told))
			ask[n++] = *peer;
	}
	for (uint32_t i = 0; i < n; i++) {
		gossip_silent(g, &ask[i].id);
		send(g, &ask[i], msg_begin(m, g, GOSSIP_TELL));
	}
}

void gossip_misplaced(struct gossip *g, const struct env_peer *peer)
{
	struct gossip_msg m;

	if (!MUTANT(select_stays_misled))
		send(g, peer, msg_begin(&m, g, GOSSIP_TELL));
}

/*
 * A cycle has passed. Short ones do not count as one: whom others speak of at their pace would seem
 * to be gone.
 */
static void age_all(struct gossip *g)
{
	g->aged_ns += g->period_ns;
	if (g->aged_ns < g->cfg->cycle_ns)
		return;
	g->aged_ns = 0;
	for (uint32_t i = 0; i < g->trie.n; i++)
		g->trie.mark[i].age += g->trie.mark[i].age < UINT16_MAX;
	trie_cycle(&g->trie);
}

static void try_join(struct gossip *g)
{
	struct env_peer at;

	if (!g->find_id && g->cfg->bootstrap(g->ctx, &at))
		find_start(g, &at);
}

/*
 * The own key is looked for again. Two parts of a grid that lost each other for long have
 * forgotten all of the other part: only who is named by the configuration joins them again.
 */
static void find_again(struct gossip *g)
{
	bool outside = g->joined && !env_random_below(g->env, OUTSIDE_EVERY) &&
		       !MUTANT(select_stays_apart);

	if (g->find_id)
		return;
	if (g->sample.n && !outside)
		find_start(g, &g->sample.v[env_random_below(g->env, g->sample.n)].peer);
	else
		try_join(g);
}

static void cycle(void *ctx)
{
	struct gossip *g = ctx;
	struct gossip_msg m;
	struct xos_id told;

	g->count->cycles++;
	g->rumours_left = RUMOURS_MAX;
	age_all(g);
	if (!g->joined || (!g->trie.n && !g->sample.n))
		find_again(g);
	swap_begin(g, &m);
	told = tell_begin(g, &m);
	ask_silent(g, &m, &told);
	if (g->joined && g->cfg->find_every && !env_random_below(g->env, g->cfg->find_every))
		find_again(g);
	/* Slowly: a table is right after some ten cycles, and nobody wants to wait for that. */
	g->period_ns += g->period_ns / 4;
	if (!g->joined)
		g->period_ns = g->cfg->cycle_min_ns;
	/* A peer that does not respond within a cycle counts as silent. */
	g->period_ns = max_u64(g->period_ns,
			       rtt_table_path_ns(g->cfg->rtts, NULL, env_now(g->env)) * 3 / 2);
	if (g->period_ns > g->cfg->cycle_ns)
		g->period_ns = g->cfg->cycle_ns;
	/* A little uneven, so that nodes that start together drift apart. */
	env_timer_set(g->env, &g->timer,
		      g->period_ns - env_random_below(g->env, g->period_ns / 8 + 1));
}

/* --- searches --------------------------------------------------------------------- */

static void find_ask(struct gossip *g)
{
	struct gossip_msg m;

	msg_begin(&m, g, GOSSIP_FIND);
	g->find_id = m.id = env_random(g->env) | 1;
	g->count->find_hops++;
	env_timer_set(g->env, &g->find_timer,
		      g->cfg->wait_ns + rtt_table_timeout_ns(g->cfg->rtts, &g->find_at.addr,
							     env_now(g->env)));
	send(g, &g->find_at, &m);
}

static void find_start(struct gossip *g, const struct env_peer *at)
{
	g->find_at = *at;
	g->find_left = FIND_HOPS_MAX;
	g->astray_n = 0;
	g->count->finds++;
	find_ask(g);
}

static bool leads_astray(const struct gossip *g, const struct trie_mark *c)
{
	uint32_t i;

	for (i = 0; i < g->astray_n && g->astray[i] != c->id; i++)
		;
	return i < g->astray_n;
}

/* The nearest known node from a slot on that may know more; false when there is none. */
static bool find_next(struct gossip *g, uint32_t from)
{
	uint32_t first = trie_slot(&g->trie, from);

	for (uint32_t i = g->trie.n; g->find_left && i-- > first;) {
		if (g->trie.mark[i].silent || leads_astray(g, &g->trie.mark[i]))
			continue;
		g->find_left--;
		g->find_at = g->trie.v[i].peer;
		return true;
	}
	return false;
}

static void find_late(void *ctx)
{
	struct gossip *g = ctx;

	g->find_id = 0;
	gossip_silent(g, &g->find_at.id);
	/* Go on with the nearest one there is; without any, the next cycle begins again. */
	if (g->trie.n && find_next(g, 0))
		find_ask(g);
	else
		g->count->finds_failed++;
}

/* Says to a node of the neighbourhood that this one is there; the first ones tell whom they know. */
static void greet(struct gossip *g, const struct contact *c, uint32_t *greeted)
{
	struct gossip_msg m;

	msg_begin(&m, g, *greeted < GREET_ANSWERS ? GOSSIP_TELL : GOSSIP_HERE);
	if ((*greeted)++ < GREET_ANSWERS)
		choose_for(g, &c->key, &m, 2);
	send(g, &c->peer, &m);
}

/* Who has joined already greets whoever is new to it. */
static void learn_found(struct gossip *g, const struct gossip_msg *a)
{
	uint32_t greeted = 0;

	for (uint32_t i = 0; i < a->n; i++) {
		struct contact c = a->v[i];

		if (learn_one(g, &c) && g->joined &&
		    trie_key_slot(&g->trie.key, &c.key) >= g->trie.depth)
			greet(g, &c, &greeted);
	}
}

/*
 * The first slot of those who may take this node for a neighbour. Where few are left neighbourhoods
 * become larger, one after the other.
 */
static uint32_t near_from(const struct gossip *g, uint32_t depth)
{
	if (depth &&
	    trie_slot(&g->trie, depth) - trie_slot(&g->trie, depth - 1) < g->trie.cfg->candidates)
		depth--;
	return depth;
}

/*
 * Who has come to a place greets all of the neighbourhood, whoever named them, and when: they answer
 * for the region, too, and may not hear of this node from others for long. Those are all that @by
 * has told of: one more may make the own neighbourhood smaller, but theirs has it until they know.
 */
static void greet_near(struct gossip *g, const struct gossip_msg *by)
{
	uint32_t depth = by && by->last && by->depth < g->trie.depth ? by->depth : g->trie.depth;
	uint32_t greeted = 0;

	depth = near_from(g, depth);
	for (uint32_t i = g->trie.n; i-- > trie_slot(&g->trie, depth);) {
		if (!by || !xos_id_eq(&g->trie.v[i].peer.id, &by->v[0].peer.id))
			greet(g, &g->trie.v[i], &greeted);
	}
	for (uint32_t i = 1; by && by->last && i < by->n; i++) {
		const struct contact *c = &by->v[i];

		if (trie_key_slot(&g->trie.key, &c->key) >= depth &&
		    trie_find(&g->trie, &c->peer.id) == g->trie.n &&
		    !xos_id_eq(&c->peer.id, &g->self.peer.id))
			greet(g, c, &greeted);
	}
}

static void find_done(struct gossip *g, const struct gossip_msg *by)
{
	if (g->joined)
		return;
	greet_near(g, by);
	/* The table is as good as full: others do not have to be asked in such haste. */
	if (g->period_ns < JOINED_HASTE * g->cfg->cycle_min_ns)
		g->period_ns = JOINED_HASTE * g->cfg->cycle_min_ns;
	g->joined = true;
}

/*
 * The one that answered knows nobody nearer, and not all who are there: it looks for its own place,
 * or somebody died there. Others may know them.
 */
static bool find_around(struct gossip *g, const struct xos_id *by)
{
	uint32_t at = trie_find(&g->trie, by);

	if (at < g->trie.n && g->astray_n == GOSSIP_ASTRAY_MAX)
		return false;
	if (at < g->trie.n)
		g->astray[g->astray_n++] = g->trie.mark[at].id;
	return find_next(g, 0);
}

/*
 * Nobody knows all who are there. When all others there look for their places, too, as after a
 * power cut, they have told each other of themselves once nothing new is heard any more.
 */
static void find_failed(struct gossip *g, const struct gossip_msg *by)
{
	g->count->finds_failed++;
	if (!g->joined && ++g->vain == VAIN_MAX)
		find_done(g, by);
}

void gossip_missed(struct gossip *g, uint32_t slot)
{
	const struct trie *t = &g->trie;
	uint32_t first = trie_slot(t, slot + 1u), n = t->n - first;
	const struct env_peer *to = &t->moved;
	struct gossip_msg m;

	if (!g->joined || slot >= t->depth || !trie_lost(t, slot))
		return;
	if (slot != t->moved_slot || xos_id_is_zero(&to->id)) {
		if (!n)
			return;
		to = &t->v[first + env_random_below(g->env, n)].peer;
	}
	msg_begin(&m, g, GOSSIP_FIND);
	trie_key_flip(&m.target, slot);
	g->doubt_id = m.id = env_random(g->env) | 1;
	g->doubt_slot = slot;
	send(g, to, &m);
}

static void doubt_answered(struct gossip *g, const struct gossip_msg *a)
{
	bool sure = a->last && a->depth <= g->doubt_slot + 1;

	g->doubt_id = 0;
	learn(g, a);
	/* Who is named there, and was not learned, may be old news, or not. */
	for (uint32_t i = 0; i < a->n; i++)
		sure &= trie_key_slot(&g->trie.key, &a->v[i].key) != g->doubt_slot;
	if (sure)
		trie_sure(&g->trie, g->doubt_slot);
}

static void find_answered(struct gossip *g, const struct env_peer *from, const struct gossip_msg *a)
{
	uint32_t slot;

	if (g->doubt_id && a->id == g->doubt_id)
		doubt_answered(g, a);
	if (!g->find_id || a->id != g->find_id || !a->n)
		return;
	env_timer_cancel(g->env, &g->find_timer);
	g->find_id = 0;
	slot = trie_key_slot(&g->trie.key, &a->v[0].key);
	for (uint32_t i = 0; i < a->n && g->sample.n < g->sample.max; i++) {
		if (!xos_id_eq(&a->v[i].peer.id, &g->self.peer.id))
			sample_add(&g->sample, &a->v[i]);
	}
	/* The slots before the depth of the one that answered were not told to the end. */
	if (a->last && !g->joined && !MUTANT(select_settles_flat))
		trie_settle(&g->trie, a->depth);
	learn_found(g, a);
	if (a->last && !g->joined) {
		trie_doubt(&g->trie, &a->unsure);
		trie_doubt_named(&g->trie, a->v, a->n, &g->self.peer.id);
	}
	if (a->last)
		find_done(g, a);
	else if (find_next(g, slot + 1) || find_around(g, &from->id))
		find_ask(g);
	else
		find_failed(g, a);
}

/* The best contact of each slot that the one who asks has, too; he is to know where there may be one. */
static void add_shared(struct gossip *g, uint32_t end, const struct xos_id *asker,
		       struct gossip_msg *m)
{
	const struct trie_mark *mark = g->trie.mark;
	uint32_t i = 0;

	for (uint32_t slot = 0; slot < end; slot++) {
		uint32_t first = i, best = i;

		for (; i < g->trie.n && mark[i].slot == slot; i++) {
			/* The asker's old entry is named only if the slot has no other. */
			if (xos_id_eq(&g->trie.v[i].peer.id, asker))
				continue;
			if (xos_id_eq(&g->trie.v[best].peer.id, asker) ||
			    trie_worse(&mark[best], &mark[i]))
				best = i;
		}
		if (i > first && !mark[best].silent && mark[best].age + 1 < GOSSIP_AGE_MAX &&
		    m->n < GOSSIP_MSG_MAX)
			m->v[m->n++] = trie_get(&g->trie, best);
		else if (i > first || trie_lost(&g->trie, slot))
			trie_key_flip(&m->unsure, slot);
	}
}

/* He was told of all who are there. */
static void keep_told(struct gossip *g, const struct xos_id *id, uint32_t depth)
{
	uint32_t at = trie_find(&g->trie, id);

	if (at == g->trie.n)
		return;
	if (env_now(g->env) - g->told_ns > g->cfg->cycle_ns)
		g->told_n = 0;
	g->told_ns = env_now(g->env);
	g->told[g->told_n % GOSSIP_TOLD_MAX].id = g->trie.mark[at].id;
	g->told[g->told_n++ % GOSSIP_TOLD_MAX].depth = depth;
}

/* Is there anybody in a part of the table but the one who asks? */
static bool has_others(const struct gossip *g, uint32_t first, uint32_t end,
		       const struct xos_id *asker)
{
	while (first < end && xos_id_eq(&g->trie.v[first].peer.id, asker))
		first++;
	return first < end;
}

/* All that are there; and the few of the slot before them, who may have a larger neighbourhood. */
static void add_near(struct gossip *g, uint32_t at, const struct xos_id *asker,
		     struct gossip_msg *m)
{
	uint32_t from = at < g->trie.depth ? at : near_from(g, g->trie.depth);

	for (uint32_t i = trie_slot(&g->trie, from); i < g->trie.n && m->n < GOSSIP_MSG_MAX; i++)
		m->v[m->n++] = trie_get(&g->trie, i);
	add_shared(g, from, asker, m);
}

/* Does somebody ask for the region that this node has left, and where nobody else was? */
static bool asks_for_left(const struct gossip *g, const struct gossip_msg *q)
{
	return g->left_bits && q->n && trie_key_differs(&q->target, &q->v[0].key) &&
	       trie_key_slot(&g->left, &q->target) >= g->left_bits &&
	       trie_key_slot(&g->left, &g->self.key) < g->left_bits;
}

static void find_recv(struct gossip *g, const struct env_peer *from, const struct gossip_msg *q)
{
	uint32_t at = trie_key_slot(&g->trie.key, &q->target), first, end;
	bool near = at >= g->trie.depth;
	struct gossip_msg m;

	msg_begin(&m, g, GOSSIP_FIND_ANSWER);
	m.id = q->id;
	first = trie_slot(&g->trie, at);
	end = trie_slot(&g->trie, at + 1u);
	if (asks_for_left(g, q)) {
		m.last = true;
		m.depth = (uint8_t)g->left_bits;
	} else if (near || !has_others(g, first, end, &from->id)) {
		/* Only who has found his own place knows who else is there. */
		m.last = (g->joined || MUTANT(select_answers_early)) &&
			 (near || !trie_lost(&g->trie, at));
		m.depth = (uint8_t)(near ? g->trie.depth : at + 1);
		add_near(g, at, &from->id, &m);
	} else {
		for (uint32_t i = first; i < end && m.n <= NEARER_MAX; i++)
			m.v[m.n++] = trie_get(&g->trie, i);
	}
	send(g, from, &m);
	if (!q->n || !xos_id_eq(&q->v[0].peer.id, &from->id))
		return;
	learn_one(g, &q->v[0]);
	if (m.last && !q->last)
		keep_told(g, &from->id, m.depth);
}

/* --- messages --------------------------------------------------------------------- */

void gossip_recv(struct gossip *g, const struct env_peer *from, const struct gossip_msg *msg)
{
	struct gossip_msg m;
	uint32_t old;

	if (msg->space != g->space || !msg->n || !xos_id_eq(&msg->v[0].peer.id, &from->id)) {
		g->count->strange++;
		return;
	}
	gossip_heard(g, &from->id);
	switch (msg->kind) {
	case GOSSIP_SWAP:
		msg_begin(&m, g, GOSSIP_SWAP_ANSWER);
		m.n += sample_answer(&g->sample, g->env, m.v + 1);
		send(g, from, &m);
		sample_merge(&g->sample, &g->self.peer.id, msg->v, msg->n);
		learn(g, msg);
		break;
	case GOSSIP_SWAP_ANSWER:
		sample_merge(&g->sample, &g->self.peer.id, msg->v, msg->n);
		learn(g, msg);
		break;
	case GOSSIP_TELL:
		msg_begin(&m, g, GOSSIP_TELL_ANSWER);
		old = trie_find(&g->trie, &from->id);
		if (old < g->trie.n && g->trie.v[old].version > msg->v[0].version)
			m.v[m.n++] = trie_get(&g->trie, old);
		learn_near(g, msg);
		choose_for(g, &msg->v[0].key, &m, msg->n > 1 ? g->cfg->tell_max : SUSPECT_TELLS);
		send(g, from, &m);
		break;
	case GOSSIP_TELL_ANSWER:
		learn_near(g, msg);
		break;
	case GOSSIP_FIND:
		find_recv(g, from, msg);
		break;
	case GOSSIP_FIND_ANSWER:
		find_answered(g, from, msg);
		break;
	default:
		learn(g, msg);
	}
}

/* --- life ------------------------------------------------------------------------- */

void gossip_init(struct gossip *g, const struct gossip_config *cfg, struct env *env, void *ctx,
		 const struct contact *self, uint32_t space, void *mem,
		 struct gossip_counters *count)
{
	xassert(cfg->sample_max && cfg->tell_max && cfg->tell_max < GOSSIP_MSG_MAX);
	xassert(cfg->trie.near_max < GOSSIP_MSG_MAX || cfg->trie.depth);
	memset(g, 0, sizeof(*g));
	g->cfg = cfg;
	g->env = env;
	g->ctx = ctx;
	g->self = *self;
	g->space = space;
	g->count = count;
	g->period_ns = cfg->cycle_min_ns;
	g->rumours_left = RUMOURS_MAX;
	g->timer = (struct env_timer){ .fire = cycle, .ctx = g };
	g->find_timer = (struct env_timer){ .fire = find_late, .ctx = g };
	sample_init(&g->sample, mem, cfg->sample_max);
	trie_init(&g->trie, &cfg->trie, g->sample.v + cfg->sample_max, &self->peer.id, &self->key);
}

void gossip_start(struct gossip *g)
{
	try_join(g);
	env_timer_set(g->env, &g->timer, env_random_below(g->env, g->period_ns) + 1);
}

void gossip_stop(struct gossip *g)
{
	env_timer_cancel(g->env, &g->timer);
	env_timer_cancel(g->env, &g->find_timer);
}

void gossip_alone(struct gossip *g)
{
	g->joined = true;
}

void gossip_rekey(struct gossip *g, const struct trie_key *key)
{
	const struct trie *t = &g->trie;

	if (!trie_key_differs(&g->self.key, key))
		return;
	if (g->joined) {
		g->left = g->self.key;
		g->left_bits = t->n && t->mark[t->n - 1].slot >= t->depth ?
				       t->mark[t->n - 1].slot + 1u :
				       t->depth;
	}
	g->self.key = *key;
	g->self.version++;
	g->period_ns = g->cfg->cycle_min_ns;
	if (trie_rekey(&g->trie, key) && g->joined) {
		if (!MUTANT(select_moves_silently))
			greet_near(g, NULL);
		return;
	}
	/*
	 * Of what is around the new place the table shows little: until a search from there
	 * has filled it, this node is like one that joins. One for the old place is no use.
	 */
	g->joined = false;
	g->vain = 0;
	g->find_id = 0;
	g->doubt_id = 0;
	env_timer_cancel(g->env, &g->find_timer);
	find_again(g);
}
