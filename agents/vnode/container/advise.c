// SPDX-License-Identifier: GPL-2.0-or-later
#include "advise.h"

#include <string.h>

#include <common/base/assert.h>

/*
 * Until a thread that stood still runs, and until the leader's host has said a decision: estimates.
 * make bench-vnode prints what is foretold beside what is measured.
 */
#define SWITCH_NS   5000
#define DECISION_NS 5000
/* Mutexes and condition variables that a play knows. */
#define OBJECTS	    1024
/* Each step takes three turns at most: it is done, what it waits for comes, or is ended. */
#define TURNS_MAX   (4 * PROFILE_THREADS * PROFILE_STEPS)

/**
 * struct player - a thread that does again what was recorded
 * @t: the scheduler's record
 * @ready: in the list of those that want a processor
 * @p: what it does
 * @at: the step that it computes for, or waits in
 * @begun: it was given to the scheduler
 * @computing: it has a processor until @until_ns
 * @waiting: what it waits for comes at @until_ns
 * @extra_ns: what comes to its computing
 * @until_ns: see there
 */
struct player {
	struct vthread t;
	struct cds_list_head ready;
	const struct profile_thread *p;
	uint32_t at;
	bool begun;
	bool computing;
	bool waiting;
	uint64_t extra_ns;
	uint64_t until_ns;
};

/**
 * struct play - all of them under one scheduler
 * @s: scheduler
 * @now_ns: time that has passed
 * @free: processors without a thread
 * @missing: empty requests that the scheduler wants
 * @able: nothing came yet that it cannot order
 * @obstacle: what did
 * @self: who does an operation
 * @ready: threads that want a processor
 * @players: how many
 * @player: them
 * @mutexes: how many
 * @mutex: them
 * @conds: how many
 * @cond_name: numbers of the condition variables
 * @cond: them
 */
struct play {
	struct vsched *s;
	uint64_t now_ns;
	uint32_t free;
	uint32_t missing;
	bool able;
	enum vop obstacle;
	struct player *self;
	struct cds_list_head ready;
	uint32_t players;
	struct player player[PROFILE_THREADS];
	uint32_t mutexes;
	struct vmutex *mutex[OBJECTS];
	uint32_t conds;
	uint32_t cond_name[OBJECTS];
	struct vcond *cond[OBJECTS];
};

static const struct profile_step *step_of(const struct player *p)
{
	static const struct profile_step end = { .op = VOP_END };

	return p->at < p->p->steps ? &p->p->step[p->at] : &end;
}

/* --- what the scheduler asks for ---------------------------------------------------------- */

static void op_resume(void *ctx, struct vthread *t)
{
	struct player *p = t->runtime;
	struct play *g = ctx;

	if (t->result == VSCHED_VIOLATION) {
		g->able = false;
		g->obstacle = (enum vop)step_of(p)->op;
	}
	p->waiting = false;
	if (t->ops)
		p->at++;
	/* Who goes on at once keeps its processor. */
	if (p == g->self) {
		cds_list_add(&p->ready, &g->ready);
		return;
	}
	p->extra_ns += SWITCH_NS;
	cds_list_add_tail(&p->ready, &g->ready);
}

static void op_waiting(void *ctx, struct vthread *t)
{
	struct player *p = t->runtime;
	struct play *g = ctx;

	p->waiting = t->op == VOP_EXTERN || step_of(p)->wait_us;
	p->until_ns = g->now_ns + step_of(p)->wait_us * 1000ULL;
}

static void op_ended(void *ctx, struct vthread *t)
{
}

static void op_decision(void *ctx, uint64_t mutex, uint64_t thread, uint64_t request)
{
	struct play *g = ctx;

	if (g->self)
		g->self->extra_ns += DECISION_NS;
}

static void op_starved(void *ctx, uint32_t missing)
{
	((struct play *)ctx)->missing = missing;
}

static const struct vsched_ops ops = {
	.resume = op_resume,
	.waiting = op_waiting,
	.ended = op_ended,
	.decision = op_decision,
	.starved = op_starved,
};

/* --- objects ------------------------------------------------------------------------------ */

static struct vmutex *mutex_of(struct play *g, uint64_t name)
{
	for (uint32_t i = 0; i < g->mutexes; i++) {
		if (g->mutex[i]->name == name)
			return g->mutex[i];
	}
	if (g->mutexes == OBJECTS)
		return NULL;
	/* Whoever locked one twice was allowed to. */
	return g->mutex[g->mutexes++] = vsched_mutex(g->s, name, VMUTEX_RECURSIVE);
}

static struct vcond *cond_of(struct play *g, uint32_t name)
{
	for (uint32_t i = 0; i < g->conds; i++) {
		if (g->cond_name[i] == name)
			return g->cond[i];
	}
	if (g->conds == OBJECTS)
		return NULL;
	g->cond_name[g->conds] = name;
	return g->cond[g->conds++] = vsched_cond(g->s);
}

static struct player *child_of(struct play *g, uint64_t name)
{
	for (uint32_t i = 0; i < g->players; i++) {
		if (g->player[i].p->child && g->player[i].t.name == name && !g->player[i].begun)
			return &g->player[i];
	}
	return NULL;
}

/* --- the play ----------------------------------------------------------------------------- */

static bool patient(const struct play *g)
{
	return vsched_kind(g->s) != VSCHED_PDS && vsched_kind(g->s) != VSCHED_ORD;
}

/* Find what the operation is about. Return: false: it cannot be done, and is left out. */
static bool prepare(struct play *g, struct player *p, const struct profile_step *s)
{
	struct player *child;

	p->t.op = (enum vop)s->op;
	/* A wait whose signal came earlier this time has to be ended: end_a_wait(). */
	p->t.timed = s->timed || patient(g);
	switch (p->t.op) {
	case VOP_WAIT:
		p->t.cond = cond_of(g, s->cond);
		p->t.mutex = mutex_of(g, s->object);
		return p->t.cond && p->t.mutex;
	case VOP_LOCK:
	case VOP_UNLOCK:
		p->t.mutex = mutex_of(g, s->object);
		return p->t.mutex;
	case VOP_SIGNAL:
	case VOP_BROADCAST:
		p->t.cond = cond_of(g, s->cond);
		return p->t.cond;
	case VOP_SPAWN:
		child = child_of(g, s->object);
		p->t.child = child ? &child->t : NULL;
		if (child)
			child->begun = true;
		return child;
	case VOP_EXTERN:
	case VOP_YIELD:
	case VOP_RELAX:
	case VOP_END:
		return true;
	default:
		return false;
	}
}

/* The thread has computed: its operation. */
static void act(struct play *g, struct player *p)
{
	if (!prepare(g, p, step_of(p))) {
		p->at++;
		cds_list_add(&p->ready, &g->ready);
		return;
	}
	g->self = p;
	vsched_op(g->s, &p->t);
	g->self = NULL;
}

static void give_processors(struct play *g)
{
	struct player *p;

	while (g->free && !cds_list_empty(&g->ready)) {
		p = cds_list_first_entry(&g->ready, struct player, ready);
		cds_list_del_init(&p->ready);
		g->free--;
		p->computing = true;
		p->until_ns = g->now_ns + step_of(p)->compute_ns + p->extra_ns;
		p->extra_ns = 0;
	}
}

static struct player *next_event(struct play *g)
{
	struct player *next = NULL;

	for (uint32_t i = 0; i < g->players; i++) {
		struct player *p = &g->player[i];

		if ((p->computing || p->waiting) && (!next || p->until_ns < next->until_ns))
			next = p;
	}
	return next;
}

static void wake(struct play *g, struct player *p)
{
	p->waiting = false;
	vsched_wake(g->s, p->t.request, p->t.name, p->t.waits);
}

/*
 * Nobody computes and nothing comes. When all requests have begun a signal was earlier than its
 * wait this time, which ends now; otherwise the scheduler holds back who would have sent it.
 * Return: false: there is no such wait.
 */
static bool end_a_wait(struct play *g)
{
	struct player *waits = NULL;

	for (uint32_t i = 0; i < g->players; i++) {
		struct player *p = &g->player[i];

		if (p->begun && p->t.state == VT_NEW)
			return false;
		if (p->t.state == VT_COND && p->t.timed)
			waits = p;
	}
	if (waits)
		wake(g, waits);
	return waits;
}

/* Return: false when nothing more happens. */
static bool turn(struct play *g)
{
	uint32_t missing = g->missing;
	struct player *p;

	g->missing = 0;
	while (missing--)
		vsched_noop(g->s);
	give_processors(g);
	p = next_event(g);
	if (!p)
		return end_a_wait(g);
	if (p->until_ns > g->now_ns)
		g->now_ns = p->until_ns;
	if (!p->computing) {
		wake(g, p);
		return true;
	}
	p->computing = false;
	g->free++;
	act(g, p);
	return g->able;
}

/* What a service says that declares just what it locks. */
static void declare(struct play *g, struct player *p)
{
	struct vmutex *m;

	for (uint32_t i = 0; i < p->p->steps; i++) {
		m = p->p->step[i].op == VOP_LOCK ? mutex_of(g, p->p->step[i].object) : NULL;
		if (m)
			vsched_declare(g->s, &p->t, m);
	}
}

static struct vsched_config config_of(enum vsched_kind kind, struct play *g, struct arena *a)
{
	return (struct vsched_config){
		.kind = kind,
		.ops = &ops,
		.ctx = g,
		.arena = a,
		.mutexes_max = OBJECTS,
		.conds_max = OBJECTS,
		.tickets_max = 2 * PROFILE_THREADS * PROFILE_STEPS,
		.leader = true,
	};
}

size_t advise_size(void)
{
	struct vsched_config c = config_of(VSCHED_SEQ, NULL, NULL);

	return ((sizeof(struct play) + 15) & ~(size_t)15) +
	       ((vsched_arena_size(&c) + 15) & ~(size_t)15);
}

static void players_take(struct play *g, const struct profile *from)
{
	for (uint32_t i = 0; i < PROFILE_THREADS; i++) {
		const struct profile_thread *t = &from->thread[i];
		struct player *p = &g->player[g->players];

		if (!t->turn || !t->steps || t->steps > PROFILE_STEPS)
			continue;
		g->players++;
		p->p = t;
		vsched_thread_init(&p->t, t->name, t->request);
		p->t.runtime = p;
		CDS_INIT_LIST_HEAD(&p->ready);
	}
}

/* The next one of the log that did not begin. */
static struct player *first_request(struct play *g)
{
	struct player *first = NULL;

	for (uint32_t i = 0; i < g->players; i++) {
		struct player *p = &g->player[i];

		if (!p->begun && !p->p->child && (!first || p->t.request < first->t.request))
			first = p;
	}
	return first;
}

/* Return: requests that were played. */
static uint32_t play(const struct profile *from, enum vsched_kind kind, uint32_t processors,
		     void *mem, struct advice *out)
{
	struct vsched_config c;
	struct arena arena;
	uint32_t requests = 0, turns = 0;
	struct player *p;
	struct play *g;

	memset(mem, 0, advise_size());
	arena_init(&arena, mem, advise_size());
	g = arena_alloc(&arena, sizeof(*g));
	c = config_of(kind, g, &arena);
	g->s = vsched_create(&c);
	g->free = processors;
	g->able = true;
	CDS_INIT_LIST_HEAD(&g->ready);
	players_take(g, from);
	while ((p = first_request(g))) {
		if (kind == VSCHED_ORD && from->declares)
			declare(g, p);
		p->begun = true;
		requests++;
		vsched_request(g->s, &p->t);
	}
	while (turns++ < TURNS_MAX && turn(g))
		;
	if (g->able && vsched_threads(g->s)) {
		g->able = false;
		g->obstacle = VOP_WAIT;
	}
	*out = (struct advice){ .able = g->able, .obstacle = g->obstacle };
	out->rate = requests * 1000000000ULL / (g->now_ns + 1);
	return requests;
}

uint32_t advise(const struct profile *p, uint32_t processors, void *mem, struct advice *out)
{
	uint32_t requests = 0;

	xassert(processors);
	for (int kind = 0; kind < VSCHED_COUNT; kind++)
		requests = play(p, (enum vsched_kind)kind, processors, mem, &out[kind]);
	return requests;
}

enum vsched_kind advise_best(const struct advice *a, enum vsched_kind now)
{
	enum vsched_kind best = now;

	for (int kind = 0; kind < VSCHED_COUNT; kind++) {
		if (a[kind].able &&
		    (!a[best].able || a[kind].rate * 100 > a[best].rate * (100 + ADVISE_GAIN)))
			best = (enum vsched_kind)kind;
	}
	return best;
}
