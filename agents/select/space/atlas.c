// SPDX-License-Identifier: GPL-2.0-or-later
#include <select/space/atlas.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

/* Between two questions for a space. */
#define ASK_NS	   ENV_SEC
/* Both maps are kept for so many cycles at least after the new one was heard of. */
#define KEPT_MIN   3
/* A grid is not taken for larger than 2 to the power of this. */
#define SPLITS_MAX 24
/* Nodes of each part of a sample that a survey asks what queries want. */
#define ASKED_EACH 2

size_t atlas_memory(const struct atlas_config *cfg)
{
	return ATLAS_MAPS * gossip_memory(&cfg->gossip);
}

static struct map *newest(struct atlas *a)
{
	return &a->map[a->newest];
}

static struct map *other(struct atlas *a)
{
	return &a->map[!a->newest];
}

static uint64_t cycles(const struct atlas *a, uint32_t n)
{
	return n * a->cfg->gossip.cycle_ns;
}

/* The same space for all nodes that have it; of those that nobody here uses the oldest gives way. */
static const struct space *keep(struct atlas *a, const struct space *space)
{
	struct space *room = NULL;

	for (uint32_t i = 0; i < ATLAS_SPACES; i++) {
		struct space *s = &a->cfg->spaces[i];

		if (s->id == space->id)
			return s;
		if (s != a->map[0].space && s != a->map[1].space && (!room || s->id < room->id))
			room = s;
	}
	*room = *space;
	return room;
}

/* --- maps --------------------------------------------------------------------------- */

static void map_open(struct atlas *a, struct map *m, const struct space *space, uint64_t age_ns)
{
	struct contact me = { .peer = a->self, .version = ++a->version };
	uint64_t now = env_now(a->env);
	struct space_point at;

	m->space = keep(a, space);
	m->since_ns = now > age_ns ? now - age_ns : 0;
	a->cfg->locate(a->ctx, m->space, &at);
	space_key(m->space, &at, &a->self.id, &me.key);
	gossip_init(&m->gossip, &a->cfg->gossip, a->env, m, &me, space->id, m->mem, &a->gossip);
}

static void map_close(struct atlas *a, struct map *m)
{
	gossip_stop(&m->gossip);
	a->cfg->left(a->ctx, m);
	m->space = NULL;
}

struct map *atlas_now(struct atlas *a)
{
	struct map *m = newest(a), *old = other(a);
	uint64_t settled = m->since_ns + cycles(a, ATLAS_SETTLE);

	if (!old->space)
		return m;
	if (!m->gossip.joined || (env_now(a->env) < settled && !MUTANT(select_maps_early)))
		return old;
	return m;
}

struct map *atlas_find(struct atlas *a, uint32_t space)
{
	for (uint32_t i = 0; i < ATLAS_MAPS; i++) {
		if (a->map[i].space && a->map[i].space->id == space)
			return &a->map[i];
	}
	return NULL;
}

uint32_t atlas_news(const struct map *m)
{
	const struct map *last = newest(m->atlas);

	return m != last && last->gossip.joined ? last->space->id : 0;
}

/*
 * Time to let the old map go? Or the new one: when all who had joined it are dead, nobody will,
 * and whoever waits for it would miss the next one.
 */
static void leave_one(void *ctx)
{
	struct atlas *a = ctx;
	struct map *m = newest(a);
	uint64_t end = m->since_ns + cycles(a, 2 * ATLAS_SETTLE), now = env_now(a->env);

	if (!m->gossip.joined && !m->gossip.trie.n && !MUTANT(select_waits_for_dead)) {
		map_close(a, m);
		a->newest = !a->newest;
	} else if (now >= end && m->gossip.joined) {
		map_close(a, other(a));
	} else {
		env_timer_set(a->env, &a->timer, cycles(a, now < end ? KEPT_MIN : 1));
	}
}

/*
 * Where a further map goes. Who has not joined the only one, and hears of another that is in
 * use, is new, and the others have left the one that he came with.
 */
static struct map *room_for_map(struct atlas *a, uint64_t age_ns)
{
	struct map *m = newest(a), *old = other(a);

	if (!old->space)
		return m->gossip.joined || age_ns < cycles(a, ATLAS_SETTLE) ? old : m;
	/* Who has moved looks for his place in the new one again, but others leave the old one. */
	return m->gossip.trie.n && env_now(a->env) >= m->since_ns + cycles(a, ATLAS_SETTLE) ? old :
											      m;
}

static struct map *add_map(struct atlas *a, const struct space *space, uint64_t age_ns)
{
	struct map *m = room_for_map(a, age_ns);

	if (m->space)
		map_close(a, m);
	map_open(a, m, space, age_ns);
	a->newest = (uint8_t)(m - a->map);
	if (other(a)->space)
		env_timer_set(a->env, &a->timer, cycles(a, KEPT_MIN));
	if (MUTANT(select_drops_map) && other(a)->space)
		map_close(a, other(a));
	return m;
}

/*
 * Who joins a further map goes through somebody who is in it. Anybody else may be about to join it,
 * too: the two would take each other for all that are there.
 */
bool atlas_bootstrap(void *ctx, struct env_peer *out)
{
	struct map *m = ctx;

	if (!m->gossip.joined && !xos_id_is_zero(&m->via.id) &&
	    (other(m->atlas)->space || env_random_below(m->atlas->env, 4))) {
		*out = m->via;
		return true;
	}
	return m->atlas->cfg->bootstrap(m->atlas->ctx, out);
}

/* --- surveys ------------------------------------------------------------------------ */

/* How many nodes may there be? Each slot with somebody in it is about half of them. */
static uint64_t nodes_about(const struct trie *t)
{
	uint32_t splits = 0;

	for (uint32_t i = 0; i < t->n && t->mark[i].slot < t->depth; i++)
		splits += !i || t->mark[i].slot != t->mark[i - 1].slot;
	return (uint64_t)(trie_near(t) + 1) << (splits < SPLITS_MAX ? splits : SPLITS_MAX);
}

static void survey_end(struct atlas *a)
{
	pool_put(a->cfg->surveys, a->survey);
	a->survey = NULL;
}

static void survey_over(struct atlas *a, const struct map *m)
{
	struct space next;
	struct survey_gain gain =
		survey_space(a->survey, m->space, nodes_about(&m->gossip.trie), &next);

	a->count.surveys++;
	survey_end(a);
	if ((gain.even < ATLAS_GAIN_MIN && gain.met < ATLAS_GAIN_MIN) || next.id < m->space->id)
		return;
	a->count.begun++;
	m = add_map(a, &next, 0);
	gossip_alone(&newest(a)->gossip);
	gossip_start(&newest(a)->gossip);
	env_log(a->env, ENV_INFO, ENV_SUB_SELECT,
		"epoch %u of the attribute-space map begins: machines are spread %u times as evenly, a query "
		"met %u times as many",
		m->space->epoch, (uint32_t)gain.even, (uint32_t)gain.met);
}

/* Is it this node's turn to take one? */
static bool survey_due(struct atlas *a, const struct map *m)
{
	uint64_t nodes = nodes_about(&m->gossip.trie);

	/* Two parts of samples come in a cycle. */
	return nodes >= a->cfg->nodes_min &&
	       !env_random_below(a->env, 2 * a->cfg->survey_every * nodes);
}

/* A part of a random sample came: does this node take a survey, or does it begin one? */
static void survey(struct atlas *a, const struct map *m, const struct gossip_msg *msg)
{
	if (a->survey && (other(a)->space || a->survey->space != m->space->id))
		survey_end(a);
	if (!a->cfg->nodes_min || other(a)->space || !m->gossip.joined)
		return;
	if (!a->survey) {
		if (!survey_due(a, m))
			return;
		a->survey = pool_get(a->cfg->surveys);
		if (!a->survey)
			return;
		survey_begin(a->survey, m->space->id, a->cfg->survey_max);
	}
	for (uint32_t i = 0; i < msg->n; i++) {
		if (i < ASKED_EACH && !xos_id_eq(&msg->v[i].peer.id, &a->self.id))
			a->cfg->ask_demand(a->ctx, &msg->v[i].peer);
		if (survey_add(a->survey, &msg->v[i].key)) {
			survey_over(a, m);
			return;
		}
	}
}

void atlas_wants(struct atlas *a, const struct demand_of *of, uint32_t n)
{
	if (a->survey)
		survey_wants(a->survey, of, n);
}

/* --- messages ----------------------------------------------------------------------- */

static void ask(struct atlas *a, const struct env_peer *from)
{
	uint64_t now = env_now(a->env);

	if (a->asked_ns && now - a->asked_ns < ASK_NS)
		return;
	a->asked_ns = now;
	a->cfg->ask_space(a->ctx, from);
}

static void tell(struct atlas *a, const struct env_peer *to, const struct map *m)
{
	a->cfg->tell_space(a->ctx, to, m->space, env_now(a->env) - m->since_ns);
}

void atlas_recv(struct atlas *a, const struct env_peer *from, const struct gossip_msg *msg,
		uint32_t news)
{
	struct map *m = atlas_find(a, msg->space);
	uint32_t last = newest(a)->space->id;

	if (m)
		gossip_recv(&m->gossip, from, msg);
	else if (msg->space < last)
		tell(a, from, atlas_now(a));
	if (news > last || msg->space > last)
		ask(a, from);
	else if (news == last)
		newest(a)->via = *from;
	if (m && m == atlas_now(a) && (msg->kind == GOSSIP_SWAP || msg->kind == GOSSIP_SWAP_ANSWER))
		survey(a, m, msg);
}

void atlas_asked(struct atlas *a, const struct env_peer *from)
{
	tell(a, from, newest(a)->gossip.joined ? newest(a) : atlas_now(a));
}

void atlas_told(struct atlas *a, const struct env_peer *from, const struct space *space,
		uint64_t age_ns)
{
	struct map *m;

	if (space->id <= newest(a)->space->id) {
		if (space->id < newest(a)->space->id && newest(a)->gossip.joined)
			tell(a, from, newest(a));
		return;
	}
	a->count.joined++;
	m = add_map(a, space, age_ns);
	m->via = *from;
	gossip_start(&m->gossip);
}

/* --- life --------------------------------------------------------------------------- */

void atlas_init(struct atlas *a, const struct atlas_config *cfg, struct env *env, void *ctx,
		const struct env_peer *self, uint64_t version, const struct space *space, void *mem)
{
	memset(a, 0, sizeof(*a));
	a->cfg = cfg;
	a->env = env;
	a->ctx = ctx;
	a->self = *self;
	a->version = version;
	a->timer = (struct env_timer){ .fire = leave_one, .ctx = a };
	for (uint32_t i = 0; i < ATLAS_MAPS; i++) {
		a->map[i].atlas = a;
		a->map[i].mem = (char *)mem + i * gossip_memory(&cfg->gossip);
	}
	map_open(a, newest(a), space, 0);
}

void atlas_start(struct atlas *a)
{
	gossip_start(&newest(a)->gossip);
}

void atlas_stop(struct atlas *a)
{
	env_timer_cancel(a->env, &a->timer);
	for (uint32_t i = 0; i < ATLAS_MAPS; i++) {
		if (a->map[i].space)
			map_close(a, &a->map[i]);
	}
	if (a->survey)
		survey_end(a);
}

void atlas_move(struct atlas *a)
{
	struct space_point at;
	struct trie_key key;

	for (uint32_t i = 0; i < ATLAS_MAPS; i++) {
		if (!a->map[i].space)
			continue;
		a->cfg->locate(a->ctx, a->map[i].space, &at);
		space_key(a->map[i].space, &at, &a->self.id, &key);
		gossip_rekey(&a->map[i].gossip, &key);
	}
}
