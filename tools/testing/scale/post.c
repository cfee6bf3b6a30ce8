// SPDX-License-Identifier: GPL-2.0-or-later
/* Messages: posted by the cores, lost or delivered some time later. */
#include "scale.h"

#include <stdlib.h>

#include <common/base/assert.h>
#include <select/routing/select_priv.h>

/* IPv6 and UDP headers, and the envelope of a datagram or of a record of the stream. */
#define AROUND	      (48 + 48)
/* An answer with more machines than this is no datagram (names of 12 bytes). */
#define ANSWER_DGRAM  10
/* Sizes of letters, in steps. */
#define LETTER_SIZE_0 256
#define LETTER_SIZES  6

struct letter {
	struct letter *next;
	struct scale_node *to;
	struct env_peer from;
	uint32_t to_life;
	uint16_t len;
	uint8_t size;
	enum { LETTER_GOSSIP, LETTER_QUERY, LETTER_ANSWER, LETTER_ASK_SPACE, LETTER_SPACE } kind;
	uint32_t news;
	union {
		struct {
			struct space space;
			uint64_t age_ns;
		};
		struct forward_query query;
		struct forward_answer answer;
		/* Only as long as its contacts need. */
		struct gossip_msg gossip;
	};
};

uint32_t scale_index(const struct env_peer *p)
{
	uint32_t i;

	memcpy(&i, p->addr.ip, sizeof(i));
	return i;
}

uint32_t scale_life(const struct env_peer *p)
{
	uint32_t life;

	memcpy(&life, p->id.b + 8, sizeof(life));
	return life;
}

static struct letter *letter_new(struct scale_world *w, size_t len)
{
	uint8_t size = 0;
	struct letter *l;

	while (((size_t)LETTER_SIZE_0 << size) < len)
		size++;
	xassert(size < LETTER_SIZES);
	l = w->free[size];
	if (l)
		w->free[size] = l->next;
	else
		l = malloc((size_t)LETTER_SIZE_0 << size);
	xassert(l);
	l->size = size;
	l->len = (uint16_t)len;
	return l;
}

static void letter_free(struct scale_world *w, struct letter *l)
{
	l->next = w->free[l->size];
	w->free[l->size] = l;
}

static bool is_lost(struct scale_world *w, const struct scale_node *from, uint32_t to, bool dgram)
{
	xassert(to < w->opt.nodes);
	if (w->parted && from->side != w->node[to].side)
		return true;
	return dgram && w->loss_ppm && rng_below(&w->rng, 1000000) < w->loss_ppm;
}

static struct letter *post(struct scale_node *from, const struct env_peer *to, size_t len)
{
	struct scale_world *w = scale_world_of(from->a.env);
	struct letter *l = letter_new(w, len);

	l->from = from->a.self;
	l->to = &w->node[scale_index(to)];
	/* Somebody named by his address alone takes the message whoever he is. */
	l->to_life = xos_id_is_zero(&to->id) ? w->life[scale_index(to)] : scale_life(to);
	queue_add(&w->q,
		  w->now_ns + SCALE_DELAY_MIN +
			  rng_below(&w->rng, SCALE_DELAY_MAX - SCALE_DELAY_MIN),
		  EVENT_LETTER, l);
	return l;
}

/* Messages of joins: searches, greetings and their answers, rumours of who is new. */
static void count_join(struct scale_world *w, uint32_t from, uint32_t to,
		       const struct gossip_msg *msg)
{
	uint32_t about = msg->kind == GOSSIP_HERE && msg->n > 1 ? scale_index(&msg->v[1].peer) : to;

	if (msg->kind == GOSSIP_SWAP || msg->kind == GOSSIP_SWAP_ANSWER)
		return;
	w->join[from]++;
	w->join[about]++;
}

void scale_send_gossip(void *ctx, const struct env_peer *to, const struct gossip_msg *msg)
{
	const struct map *map = ctx;
	struct scale_node *n = map->atlas->ctx;
	struct scale_world *w = scale_world_of(n->a.env);
	uint32_t news = atlas_news(map), bytes = w->bytes[msg->kind][msg->n] + (news ? 8 : 0);
	size_t len = offsetof(struct gossip_msg, v) + msg->n * sizeof(msg->v[0]);
	struct letter *l;

	w->traffic.gossip++;
	w->traffic.kind[msg->kind]++;
	w->traffic.gossip_bytes += bytes + AROUND;
	count_join(w, (uint32_t)(n - w->node), scale_index(to), msg);
	if (is_lost(w, n, scale_index(to), bytes <= ENV_DGRAM_MSG_MAX)) {
		w->traffic.lost++;
		return;
	}
	l = post(n, to, offsetof(struct letter, gossip) + len);
	l->kind = LETTER_GOSSIP;
	l->news = news;
	memcpy(&l->gossip, msg, len);
}

/* Messages about borders; they are seldom, and counted as gossip. */
static struct letter *post_space(struct scale_node *n, const struct env_peer *to, uint32_t bytes)
{
	struct scale_world *w = scale_world_of(n->a.env);

	w->traffic.gossip++;
	w->traffic.gossip_bytes += bytes + AROUND;
	if (is_lost(w, n, scale_index(to), true)) {
		w->traffic.lost++;
		return NULL;
	}
	return post(n, to, offsetof(struct letter, age_ns) + sizeof(uint64_t));
}

void scale_ask_space(void *ctx, const struct env_peer *to)
{
	struct scale_node *n = ctx;
	struct letter *l = post_space(n, to, scale_world_of(n->a.env)->ask_bytes);

	if (l)
		l->kind = LETTER_ASK_SPACE;
}

void scale_tell_space(void *ctx, const struct env_peer *to, const struct space *s, uint64_t age_ns)
{
	struct scale_node *n = ctx;
	struct letter *l = post_space(n, to, scale_world_of(n->a.env)->space_bytes);

	if (!l)
		return;
	l->kind = LETTER_SPACE;
	l->space = *s;
	l->age_ns = age_ns;
}

/* The answer is the same wherever one asks. */
void scale_ask_demand(void *ctx, const struct env_peer *to)
{
	struct scale_node *n = ctx;
	struct scale_world *w = scale_world_of(n->a.env);

	w->traffic.gossip += 2;
	w->traffic.gossip_bytes += w->ask_bytes + w->demand_bytes + 2 * AROUND;
	atlas_wants(&n->a, w->demand.v, w->demand.n);
}

void scale_send_query(void *ctx, const struct env_peer *to, const struct forward_query *q)
{
	struct scale_node *n = ctx;
	struct scale_world *w = scale_world_of(n->a.env);
	struct letter *l;

	w->traffic.queries++;
	n->load++;
	scale_plan_sent(q->plan);
	if (is_lost(w, n, scale_index(to), true)) {
		w->traffic.lost++;
		return;
	}
	l = post(n, to, sizeof(*l) - sizeof(l->gossip) + sizeof(l->query));
	l->kind = LETTER_QUERY;
	l->query = *q;
	q->plan->refs++;
}

void scale_send_answer(void *ctx, const struct env_peer *to, const struct forward_answer *a)
{
	struct scale_node *n = ctx;
	struct scale_world *w = scale_world_of(n->a.env);
	struct letter *l;

	w->traffic.queries++;
	n->load++;
	if (is_lost(w, n, scale_index(to), a->found.n <= ANSWER_DGRAM)) {
		w->traffic.lost++;
		return;
	}
	l = post(n, to, sizeof(*l) - sizeof(l->gossip) + sizeof(l->answer));
	l->kind = LETTER_ANSWER;
	l->answer = *a;
	l->answer.found = (struct found_list){ .n = 0 };
	for (const struct found_piece *p = a->found.first; p; p = p->next) {
		for (uint32_t i = 0; i < p->n; i++)
			xassert(found_add(&l->answer.found, &w->pieces, &p->v[i]));
	}
}

const struct scale_node *scale_letter_to(const void *letter)
{
	const struct letter *l = letter;

	return l->to;
}

const void *scale_letter_end(const void *letter)
{
	const struct letter *l = letter;

	return (const char *)letter + l->len;
}

/* Is it a part of a random sample? */
bool scale_letter_swaps(const void *letter)
{
	const struct letter *l = letter;

	return l->kind == LETTER_GOSSIP &&
	       (l->gossip.kind == GOSSIP_SWAP || l->gossip.kind == GOSSIP_SWAP_ANSWER);
}

void scale_arrive(struct scale_world *w, void *letter)
{
	struct letter *l = letter;
	struct scale_node *to = l->to;
	bool comes = to->alive && w->life[to - w->node] == l->to_life;
	const struct env_peer from = l->from;

	/* What a machine sent in an earlier life is lost. */
	comes = comes && scale_life(&from) == w->life[scale_index(&from)];
	if (l->kind == LETTER_GOSSIP) {
		if (comes)
			atlas_recv(&to->a, &from, &l->gossip, l->news);
	} else if (l->kind == LETTER_ASK_SPACE) {
		if (comes)
			atlas_asked(&to->a, &from);
	} else if (l->kind == LETTER_SPACE) {
		if (comes)
			atlas_told(&to->a, &from, &l->space, l->age_ns);
	} else if (l->kind == LETTER_QUERY) {
		to->load += comes;
		if (comes)
			forward_query(&to->f, &from, &l->query);
		else
			scale_plan_put(to, l->query.plan);
	} else {
		to->load += comes;
		if (comes)
			forward_answer(&to->f, &from, &l->answer);
		else
			found_free(&l->answer.found, &w->pieces);
	}
	letter_free(w, l);
}

/* --- bytes on the wire ------------------------------------------------------------------ */

static size_t encoded;

static int measure_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
			struct bytes msg)
{
	encoded = msg.len;
	return 0;
}

static uint32_t bytes_of_gossip(struct select *s, enum gossip_kind kind, uint32_t n)
{
	struct gossip_msg m = { .kind = kind, .n = n };
	struct env_peer to = { .addr = { .port = 1 } };

	s->atlas.ctx = s;
	s->atlas.map[0].atlas = &s->atlas;

	m.id = kind == GOSSIP_FIND || kind == GOSSIP_FIND_ANSWER;
	select_send_gossip(&s->atlas.map[0], &to, &m);
	return (uint32_t)encoded;
}

/* With IPv6 addresses; the sizes depend on nothing but the number of nodes. */
void scale_post_init(struct scale_world *w)
{
	static const struct env_ops ops = { .send = measure_send };
	const struct env_peer to = { .addr = { .port = 1 } };
	struct env env = { .ops = &ops };
	struct select *s = calloc(1, sizeof(*s));
	struct space cut = w->space;

	xassert(s);
	s->env = &env;
	s->out = malloc(SELECT_MSG_MAX);
	xassert(s->out);
	for (uint32_t k = 0; k < GOSSIP_KINDS; k++) {
		for (uint32_t n = 1; n <= GOSSIP_MSG_MAX; n++)
			w->bytes[k][n] = (uint16_t)bytes_of_gossip(s, k, n);
	}
	for (uint32_t k = 0; k < cut.axes; k++)
		cut.axis[k].cut = true;
	select_tell_space(s, &to, &cut, 0);
	w->space_bytes = (uint32_t)encoded;
	select_ask_space(s, &to);
	w->ask_bytes = (uint32_t)encoded;
	s->demand.n = SCALE_AXES;
	select_tell_demand(s, &to);
	w->demand_bytes = (uint32_t)encoded;
	free(s->out);
	free(s);
}

void scale_post_exit(struct scale_world *w)
{
	for (uint32_t i = 0; i < LETTER_SIZES; i++) {
		while (w->free[i]) {
			struct letter *l = w->free[i];

			w->free[i] = l->next;
			free(l);
		}
	}
}
