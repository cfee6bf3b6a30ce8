// SPDX-License-Identifier: GPL-2.0-or-later
/* Lookups: who is nearest to a place, and what is there? */
#include <directory/kad/kad.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <directory/record.h>

/* Time for an answer before any was measured, and its bounds. */
#define WAIT_NS	    (300 * ENV_MS)
#define WAIT_MIN_NS (100 * ENV_MS)
#define WAIT_MAX_NS ENV_SEC

uint64_t kad_patience(const struct kad *k, uint32_t tries)
{
	uint64_t ns = k->rtt.last_ns ? rtt_bound_ns(&k->rtt) : WAIT_NS;

	ns = ns < WAIT_MIN_NS ? WAIT_MIN_NS : ns > WAIT_MAX_NS ? WAIT_MAX_NS : ns;
	/* Near peers pull the average below the round trip to a distant one. */
	ns = max_u64(ns, rtt_table_path_ns(k->cfg.rtts, NULL, env_now(k->env)) * 3 / 2);
	return ns << (tries ? tries - 1 : 0);
}

/* Only answers to questions that were asked once say how long an answer takes (Karn). */
static void measure(struct kad *k, const struct kad_cand *c)
{
	if (c->tries == 1)
		rtt_add(&k->rtt, env_now(k->env) - c->asked_ns);
}

static void look_free(struct kad_look *look)
{
	env_timer_cancel(look->kad->env, &look->timer);
	look->id = 0;
}

static void look_end(struct kad_look *look)
{
	if (look->done)
		look->done(look);
	look_free(look);
}

static void ask(struct kad_look *look, struct kad_cand *c)
{
	struct kad *k = look->kad;
	const struct kad_want *w = &look->want;
	struct buf b = buf_of(k->out, sizeof(k->out));
	uint8_t place[WIRE_DIR_PLACE_LEN];
	struct wire_dir_ask m = { .ask_id = look->id, .place = bytes_of(place, sizeof(place)) };

	dir_place_store(&look->place, place);
	m.has_place = !look->probe;
	m.space = w->space;
	m.has_space = w->space.len != 0;
	m.part = w->part;
	m.has_part = m.has_space;
	m.parts = w->parts;
	m.has_parts = m.has_space;
	m.key = w->key;
	m.has_key = w->by_key;
	m.text = w->text;
	m.has_text = w->text.len != 0;
	m.from = w->from;
	m.has_from = w->from != 0;
	m.bucket = w->bucket;
	m.has_bucket = w->bucket != 0;
	xassert(!wire_dir_ask_encode(&m, &b));
	if (!c->tries)
		c->asked_ns = env_now(k->env);
	c->state = KAD_ASKED;
	c->due_ns = env_now(k->env) + kad_patience(k, ++c->tries);
	look->asked++;
	k->count.questions++;
	/* Refused or lost is the same: the question is repeated. */
	(void)env_send_peer(k->env, &c->peer, b.len <= ENV_DGRAM_MSG_MAX ? ENV_DGRAM : ENV_STREAM,
			    buf_bytes(&b));
}

/* Ask whom it is worth to ask now. Return: false when the lookup is over. */
static bool ask_more(struct kad_look *look)
{
	uint32_t near = 0, waiting = 0, open = 0;

	for (uint32_t i = 0; i < look->n; i++)
		waiting += look->cand[i].state == KAD_ASKED && look->cand[i].tries == 1;
	for (uint32_t i = 0; i < look->n && near < KAD_K; i++) {
		struct kad_cand *c = &look->cand[i];

		near += c->state != KAD_FAILED;
		if (c->state == KAD_NEW && waiting < KAD_ALPHA) {
			ask(look, c);
			waiting++;
		}
		open += c->state == KAD_NEW || c->state == KAD_ASKED;
	}
	return open != 0;
}

static void look_step(struct kad_look *look)
{
	uint64_t now = env_now(look->kad->env), due = UINT64_MAX;

	if (!ask_more(look)) {
		look_end(look);
		return;
	}
	for (uint32_t i = 0; i < look->n; i++) {
		const struct kad_cand *c = &look->cand[i];

		if (c->state == KAD_ASKED && c->due_ns < due)
			due = c->due_ns;
	}
	xassert(due != UINT64_MAX);
	env_timer_set(look->kad->env, &look->timer, due > now ? due - now : 0);
}

/* Some were silent for too long. */
static void look_late(void *ctx)
{
	struct kad_look *look = ctx;
	uint64_t now = env_now(look->kad->env);

	for (uint32_t i = 0; i < look->n; i++) {
		struct kad_cand *c = &look->cand[i];

		if (c->state != KAD_ASKED || c->due_ns > now)
			continue;
		if (c->tries < KAD_TRIES) {
			ask(look, c);
			continue;
		}
		c->state = KAD_FAILED;
		kad_missed(look->kad, &c->peer.id);
	}
	look_step(look);
}

struct kad_look *kad_look_new(struct kad *k, const struct trie_key *place)
{
	for (uint32_t i = 0; i < KAD_LOOKS; i++) {
		struct kad_look *look = &k->look[i];

		if (look->id)
			continue;
		*look = (struct kad_look){ .kad = k, .place = *place };
		/* The lower bits say where it is, the others which one. */
		look->id = (env_random(k->env) | 1ULL << 63) / KAD_LOOKS * KAD_LOOKS + i;
		look->timer = (struct env_timer){ .fire = look_late, .ctx = look };
		k->count.lookups++;
		return look;
	}
	k->count.refused++;
	return NULL;
}

/* Nodes lie in the order of their places; whose place is not known yet comes first. */
void kad_look_add(struct kad_look *look, const struct env_peer *peer, uint32_t hops)
{
	struct kad_cand c = { .peer = *peer, .place = look->place, .hops = (uint8_t)hops };
	uint32_t at = look->n;

	if (xos_id_eq(&peer->id, &look->kad->self.id))
		return;
	if (!xos_id_is_zero(&peer->id))
		dir_place_of(&peer->id, &c.place);
	for (uint32_t i = 0; i < look->n; i++) {
		if (xos_id_eq(&look->cand[i].peer.id, &peer->id))
			return;
	}
	while (at && kad_nearer(&look->place, &c.place, &look->cand[at - 1].place))
		at--;
	if (at == KAD_CANDS)
		return;
	look->n += look->n < KAD_CANDS;
	memmove(&look->cand[at + 1], &look->cand[at], (look->n - 1 - at) * sizeof(c));
	look->cand[at] = c;
}

static void look_begin(void *ctx)
{
	struct kad_look *look = ctx;

	look->timer.fire = look_late;
	look_step(look);
}

void kad_look_start(struct kad_look *look)
{
	const struct contact *near[KAD_K];
	uint32_t n = look->probe ? 0 : kad_nearest(look->kad, &look->place, near);

	for (uint32_t i = 0; i < n; i++)
		kad_look_add(look, &near[i]->peer, 0);
	/* The end is never told from inside of the call that begins it. */
	look->timer.fire = look_begin;
	env_timer_set(look->kad->env, &look->timer, 0);
}

void kad_look_stop(struct kad_look *look)
{
	look_free(look);
}

static struct kad_cand *cand_of(struct kad_look *look, const struct env_peer *from)
{
	for (uint32_t i = 0; i < look->n; i++) {
		struct kad_cand *c = &look->cand[i];

		if (xos_id_eq(&c->peer.id, &from->id) ||
		    (xos_id_is_zero(&c->peer.id) && xos_addr_eq(&c->peer.addr, &from->addr)))
			return c;
	}
	return NULL;
}

void kad_look_skip(struct kad_look *look, const struct env_peer *peer)
{
	struct kad_cand *c;

	kad_look_add(look, peer, 0);
	c = cand_of(look, peer);
	if (c)
		c->state = KAD_FAILED;
}

/* Now it is known who that is: it gets its place. */
static void name_cand(struct kad_look *look, struct kad_cand *c, const struct env_peer *from)
{
	struct kad_cand old = *c;
	uint32_t at = (uint32_t)(c - look->cand);

	memmove(c, c + 1, (--look->n - at) * sizeof(*c));
	kad_look_add(look, from, old.hops);
	c = cand_of(look, from);
	if (c) {
		c->state = KAD_DONE;
		c->tries = old.tries;
		c->incarnation = old.incarnation;
	}
}

static void take_nodes(struct kad_look *look, const struct wire_dir_answer *m, uint32_t hops)
{
	struct wire_node node;
	size_t pos = 0;

	while (!look->probe && wire_node_list_next(&m->nodes, &pos, &node)) {
		struct env_peer peer = { .id = node.id, .addr = node.addr };

		if (!xos_id_is_zero(&peer.id))
			kad_look_add(look, &peer, hops);
	}
}

bool kad_answer(struct kad *k, const struct env_peer *from, const struct wire_dir_answer *m)
{
	struct kad_look *look = &k->look[m->ask_id % KAD_LOOKS];
	struct kad_cand *c;
	uint32_t hops;

	if (!look->id || look->id != m->ask_id)
		return false;
	c = cand_of(look, from);
	if (!c || c->state == KAD_DONE || c->state == KAD_NEW)
		return false;
	measure(k, c);
	hops = c->hops + 1u;
	look->hops = hops > look->hops ? hops : look->hops;
	c->state = KAD_DONE;
	c->incarnation = m->incarnation;
	if (look->reply)
		look->reply(look, m);
	if (xos_id_is_zero(&c->peer.id))
		name_cand(look, c, from);
	take_nodes(look, m, hops);
	if (look->enough || MUTANT(dir_lookup_stops_early))
		look_end(look);
	else
		look_step(look);
	return true;
}
