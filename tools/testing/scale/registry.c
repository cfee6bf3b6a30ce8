// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What selection is compared with: a registry on the ordered ring, as SWORD (Oppenheimer et al.,
 * 2005) keeps one. Each machine tells its attributes every two minutes to one node an axis, the one
 * that owns its value there. A query goes to one axis and walks along its values.
 *
 * It is spared much: tables of the ring are right at any time and cost nothing, no message is lost,
 * a joiner takes nothing over that could be lost with it, and the axis is the best one.
 */
#include "registry.h"

#include <math.h>
#include <stdlib.h>

#include <common/base/assert.h>

#define TOLD_NS	     (120 * ENV_SEC)
/* Two reports may be late before a machine is forgotten. */
#define KEPT_NS	     (3 * TOLD_NS)
#define HOP_NS	     ((SCALE_DELAY_MIN + SCALE_DELAY_MAX) / 2)
/* Identity, address, name, and five values with their names; IPv6 and UDP headers, envelope. */
#define REPORT_BYTES (16 + 18 + 12 + SCALE_AXES * 12 + 96)
/* Neighbours on the ring that are asked at once. */
#define WALK	     4
#define STEP_NS	     (ENV_SEC / 10)
#define ALL_QUERIES  10
#define LOAD_QUERIES 10000
#define CHURN_WANT   20000
#define AXIS_SHIFT   48
#define CODE_SHIFT   32
#define HEAL_CYCLES  30

/* What one life of a machine told last, and where that lies. */
struct told {
	uint32_t life;
	uint64_t at_ns;
	uint16_t c[SCALE_AXES];
	uint32_t holder[SCALE_AXES];
	uint32_t holder_life[SCALE_AXES];
};

struct machine {
	struct registry *r;
	struct env_timer timer;
	uint64_t started_ns;
	uint64_t position;
	uint32_t life;
	uint32_t load;
	bool alive;
	uint16_t c[SCALE_AXES];
	/* Of this life and of the one before. */
	struct told told[2];
};

struct registry {
	struct scale_run *run;
	struct scale_world *w;
	struct machine *m;
	/* Machines that run, in the order of their positions. */
	uint32_t *ring;
	uint32_t n;
	uint64_t updates;
	double churn_left;
};

/* What queries gave, for one row. */
struct sums {
	uint32_t queries;
	uint64_t want, got, stale, shown, other, messages;
	uint32_t *depth, *ms;
};

struct match {
	uint32_t rank;
	uint32_t machine;
	uint32_t life;
};

static uint64_t key_of(uint32_t axis, uint16_t code, uint32_t i)
{
	return (uint64_t)axis << AXIS_SHIFT | (uint64_t)code << CODE_SHIFT | i * 2654435761U;
}

/* The place on the ring of the first position that is not below; all of it may be. */
static uint32_t place_of(const struct registry *r, uint64_t key)
{
	uint32_t lo = 0, hi = r->n;

	while (lo < hi) {
		uint32_t mid = (lo + hi) / 2;

		if (r->m[r->ring[mid]].position < key)
			lo = mid + 1;
		else
			hi = mid;
	}
	return lo;
}

static uint32_t owner_rank(const struct registry *r, uint64_t key)
{
	return place_of(r, key) % r->n;
}

/* Fingers double in nodes: each way is as long as its distance has bits. */
static uint32_t route(struct registry *r, uint32_t from, uint32_t to, bool query)
{
	uint32_t left = (to + r->n - from) % r->n, hops = 0;

	for (uint32_t step = 1U << 31; step; step >>= 1) {
		if (!(left & step))
			continue;
		hops++;
		if (!query)
			continue;
		r->m[r->ring[from]].load++;
		from = (from + step) % r->n;
		r->m[r->ring[from]].load++;
	}
	return hops;
}

/* --- machines ----------------------------------------------------------------------------- */

static void tell(void *ctx)
{
	struct machine *m = ctx;
	struct registry *r = m->r;
	uint32_t i = (uint32_t)(m - r->m), from = owner_rank(r, m->position);
	struct told *t = &m->told[m->life & 1];

	t->life = m->life;
	t->at_ns = r->w->now_ns;
	memcpy(t->c, m->c, sizeof(t->c));
	for (uint32_t k = 0; k < SCALE_AXES; k++) {
		uint32_t to = owner_rank(r, key_of(k, m->c[k], i));

		r->updates += route(r, from, to, false);
		t->holder[k] = r->ring[to];
		t->holder_life[k] = r->m[r->ring[to]].life;
	}
	env_timer_set(&r->w->env, &m->timer, TOLD_NS);
}

/* Nodes lie where reports do, as on a ring whose arcs are split when they are large. */
static void start(struct registry *r, uint32_t i)
{
	struct machine *m = &r->m[i];
	uint32_t axis, at;

	scale_draw_node(r->w, m->c);
	axis = (uint32_t)rng_below(&r->w->rng, SCALE_AXES);
	m->r = r;
	m->timer = (struct env_timer){ .fire = tell, .ctx = m };
	m->position = key_of(axis, m->c[axis], i ^ (uint32_t)rng_next(&r->w->rng));
	m->started_ns = r->w->now_ns;
	m->life++;
	m->alive = true;
	at = place_of(r, m->position);
	memmove(&r->ring[at + 1], &r->ring[at], (r->n++ - at) * sizeof(*r->ring));
	r->ring[at] = i;
	env_timer_set(&r->w->env, &m->timer, ENV_SEC);
}

static void end(struct registry *r, uint32_t i)
{
	uint32_t at = place_of(r, r->m[i].position);

	while (r->ring[at] != i)
		at++;
	memmove(&r->ring[at], &r->ring[at + 1], (--r->n - at) * sizeof(*r->ring));
	r->m[i].alive = false;
	env_timer_cancel(&r->w->env, &r->m[i].timer);
}

/* --- queries ------------------------------------------------------------------------------ */

static bool in_box(const uint16_t c[SCALE_AXES], const struct space_box *b)
{
	for (uint32_t k = 0; k < SCALE_AXES; k++) {
		if (c[k] < b->lo[k] || c[k] > b->hi[k])
			return false;
	}
	return true;
}

/* The axis with the fewest nodes to walk along; @first and @n: these. */
static uint32_t best_axis(const struct registry *r, const struct space_box *b, uint32_t *first,
			  uint32_t *n)
{
	uint32_t best = 0;

	*first = 0;
	*n = UINT32_MAX;
	for (uint32_t k = 0; k < SCALE_AXES; k++) {
		uint32_t lo = place_of(r, key_of(k, b->lo[k], 0));
		uint32_t hi = place_of(r, key_of(k, b->hi[k], 0) | UINT32_MAX);

		if (hi - lo + 1 >= *n)
			continue;
		best = k;
		*first = lo;
		*n = hi - lo + 1;
	}
	return best;
}

static int by_rank(const void *a, const void *b)
{
	const struct match *x = a, *y = b;

	return x->rank < y->rank ? -1 : x->rank > y->rank;
}

/* What the nodes along an axis have that matches, in the order of the walk. */
static uint32_t matches(const struct registry *r, const struct space_box *b, uint32_t axis,
			uint32_t first, struct match *out)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < r->w->opt.nodes; i++) {
		for (uint32_t k = 0; k < 2; k++) {
			const struct told *t = &r->m[i].told[k];
			const struct machine *holder = &r->m[t->holder[axis]];

			if (!t->life || t->at_ns + KEPT_NS < r->w->now_ns || !in_box(t->c, b) ||
			    !holder->alive || holder->life != t->holder_life[axis])
				continue;
			out[n++] = (struct match){ place_of(r, key_of(axis, t->c[axis], i)) - first,
						   i, t->life };
		}
	}
	qsort(out, n, sizeof(*out), by_rank);
	return n;
}

static void count(const struct registry *r, const struct space_box *b, uint32_t sigma,
		  const struct match *v, uint32_t n, struct sums *s)
{
	uint64_t want = 0, got = 0;

	for (uint32_t i = 0; i < r->w->opt.nodes; i++)
		want += r->m[i].alive && in_box(r->m[i].c, b);
	for (uint32_t i = 0; i < n; i++)
		got += r->m[v[i].machine].alive && r->m[v[i].machine].life == v[i].life;
	s->want += sigma && sigma < want ? sigma : want;
	s->got += got;
	s->shown += n;
	s->stale += n - got;
	s->queries++;
}

static void ask(struct registry *r, const struct scale_query *q, struct match *v, struct sums *s)
{
	uint32_t from = (uint32_t)rng_below(&r->w->rng, r->n), first, nodes, n, walked, axis, hops;
	struct space_box b;

	scale_draw_box(r->w, q, &b);
	axis = best_axis(r, &b, &first, &nodes);
	n = matches(r, &b, axis, first, v);
	walked = nodes;
	if (q->sigma && n > q->sigma) {
		n = q->sigma;
		walked = (v[n - 1].rank / WALK + 1) * WALK;
		walked = walked < nodes ? walked : nodes;
	}
	hops = route(r, from, first % r->n, true);
	for (uint32_t i = 0; i < walked; i++)
		r->m[r->ring[(first + i) % r->n]].load += 2;
	r->m[r->ring[from]].load += walked;
	s->depth[s->queries] = hops + (walked + WALK - 1) / WALK;
	s->ms[s->queries] = (uint32_t)((s->depth[s->queries] + 1) * HOP_NS / ENV_MS);
	s->messages += hops + 2 * walked;
	/* Whoever has reports of others is no machine that was looked for. */
	s->other += hops + walked;
	count(r, &b, q->sigma, v, n, s);
}

static void ask_many(struct registry *r, const struct scale_query *q, uint32_t n, struct sums *s)
{
	struct match *v = malloc(2UL * r->w->opt.nodes * sizeof(*v));

	*s = (struct sums){ .depth = calloc(n, sizeof(uint32_t)),
			    .ms = calloc(n, sizeof(uint32_t)) };
	xassert(v && s->depth && s->ms);
	for (uint32_t i = 0; i < n; i++)
		ask(r, q, v, s);
	free(v);
}

static void sums_free(struct sums *s)
{
	free(s->depth);
	free(s->ms);
}

static double delivery(const struct sums *s)
{
	return s->want ? (double)s->got / (double)s->want : 1;
}

/* --- rows --------------------------------------------------------------------------------- */

#define ADD(r, value, unit, ...) report_add((r)->run->r, SCALE_REGISTRY, value, unit, __VA_ARGS__)

static void query_rows(struct registry *r, const struct scale_query *q)
{
	char what[48], sigma[16];
	struct sums s;

	ask_many(r, q, q->sigma ? r->run->queries : ALL_QUERIES, &s);
	snprintf(sigma, sizeof(sigma), q->sigma ? "%u" : "all", q->sigma);
	snprintf(what, sizeof(what), "%s box 1/%.0f, sigma %s", q->aligned ? "aligned" : "random",
		 1 / q->share, sigma);
	ADD(r, (double)s.other / s.queries, "nodes", "not matching visited, %s", what);
	ADD(r, (double)s.messages / s.queries, "messages", "messages, %s", what);
	ADD(r, delivery(&s), "", "delivery at rest, %s", what);
	if (q->share == 0.125) {
		ADD(r, scale_rank(s.depth, s.queries, 0.5), "hops", "latency median, %s", what);
		ADD(r, scale_rank(s.ms, s.queries, 0.5), "ms", "time to the answer, median, %s",
		    what);
	}
	sums_free(&s);
}

static void load_row(struct registry *r, bool aligned)
{
	const struct scale_query q = { 1.0 / 8, aligned, 50, false };
	double sum = 0, max = 0;
	struct sums s;

	for (uint32_t i = 0; i < r->w->opt.nodes; i++)
		r->m[i].load = 0;
	ask_many(r, &q, LOAD_QUERIES, &s);
	sums_free(&s);
	for (uint32_t i = 0; i < r->w->opt.nodes; i++) {
		sum += r->m[i].load;
		max = r->m[i].load > max ? r->m[i].load : max;
	}
	ADD(r, max * r->n / sum, "", "load max / mean, %s box 1/8, sigma 50",
	    aligned ? "aligned" : "random");
	ADD(r, sum / r->n, "messages", "load mean, of %u queries, %s box", LOAD_QUERIES,
	    aligned ? "aligned" : "random");
}

static void churn(struct registry *r, double share, uint64_t ns)
{
	for (uint64_t t = 0; t < ns; t += STEP_NS) {
		r->churn_left += share * r->w->opt.nodes * (double)STEP_NS / (double)SCALE_CYCLE;
		for (; r->churn_left >= 1; r->churn_left--) {
			uint32_t i = r->ring[rng_below(&r->w->rng, r->n)];

			end(r, i);
			start(r, i);
		}
		scale_pass(r->w, STEP_NS);
	}
}

static void churn_rows(struct registry *r, double percent)
{
	const struct scale_query q = { .share = 1.0 / 8 };
	uint32_t n = 8 * CHURN_WANT / r->w->opt.nodes + ALL_QUERIES;
	struct sums all = { 0 }, s;

	/* As long as a report is kept: what is stale is all there then. */
	churn(r, percent / 100, KEPT_NS);
	for (uint32_t i = 0; i < n; i++) {
		ask_many(r, &q, 1, &s);
		sums_free(&s);
		all.want += s.want;
		all.got += s.got;
		all.shown += s.shown;
		all.stale += s.stale;
		churn(r, percent / 100, ENV_SEC);
	}
	ADD(r, delivery(&all), "", "delivery, sigma unlimited, %.1f %% churn per 10 s", percent);
	ADD(r, 100.0 * (double)all.stale / (double)all.shown, "%",
	    "found that are gone, %.1f %% churn", percent);
}

static void failure_rows(struct registry *r, uint32_t percent)
{
	const struct scale_query q = { .share = 1.0 / 8 };
	struct sums s;

	for (uint32_t i = 0; i < r->w->opt.nodes; i++) {
		if (r->n > 1 && rng_below(&r->w->rng, 100) < percent)
			end(r, i);
	}
	ask_many(r, &q, ALL_QUERIES, &s);
	ADD(r, delivery(&s), "", "delivery right after death of %u %%", percent);
	sums_free(&s);
	scale_pass(r->w, HEAL_CYCLES * SCALE_CYCLE);
	ask_many(r, &q, ALL_QUERIES, &s);
	ADD(r, delivery(&s), "", "delivery %u cycles after death of %u %%", HEAL_CYCLES, percent);
	sums_free(&s);
	for (uint32_t i = 0; i < r->w->opt.nodes; i++) {
		if (!r->m[i].alive)
			start(r, i);
	}
	scale_pass(r->w, TOLD_NS);
}

static void rest(struct registry *r)
{
	double cycles = (double)TOLD_NS / (double)SCALE_CYCLE;

	for (uint32_t i = 0; i < r->w->opt.nodes; i++) {
		start(r, i);
		/* Nobody tells at the same time as all others. */
		env_timer_set(&r->w->env, &r->m[i].timer, rng_below(&r->w->rng, TOLD_NS));
	}
	scale_pass(r->w, TOLD_NS);
	r->updates = 0;
	scale_pass(r->w, TOLD_NS);
	ADD(r, (double)r->updates / cycles / r->n, "messages",
	    "gossip per node per 10 s cycle, messages");
	ADD(r, (double)r->updates * REPORT_BYTES / cycles / r->n, "B",
	    "gossip per node per 10 s cycle");
}

void registry_run(struct scale_run *run, const char *phases)
{
	static const double shares[] = { 1.0 / 8, 1.0 / 128 };
	static const uint32_t sigmas[] = { 50, 0 };
	uint32_t nodes = run->w->opt.nodes;
	struct registry r = { .run = run,
			      .w = run->w,
			      .m = calloc(nodes, sizeof(struct machine)),
			      .ring = calloc(nodes + 1UL, sizeof(uint32_t)) };

	xassert(r.m && r.ring);
	rest(&r);
	for (uint32_t i = 0; strchr(phases, 'q') && i < 8; i++)
		query_rows(&r,
			   &(struct scale_query){ shares[i / 4], i & 1, sigmas[i / 2 % 2], false });
	if (strchr(phases, 'b')) {
		load_row(&r, true);
		load_row(&r, false);
	}
	if (strchr(phases, 'c')) {
		churn_rows(&r, 0.1);
		churn_rows(&r, 0.2);
	}
	if (strchr(phases, 'f')) {
		failure_rows(&r, 50);
		failure_rows(&r, 90);
	}
	while (r.n)
		end(&r, r.ring[0]);
	free(r.ring);
	free(r.m);
}
