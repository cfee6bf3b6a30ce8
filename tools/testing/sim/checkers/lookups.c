// SPDX-License-Identifier: GPL-2.0-or-later
#include "checkers/check.h"

#include <stdio.h>

#include <common/base/assert.h>

#include "chance.h"
#include "machine.h"

/* Keys looked up at each node, and nodes that walk. */
#define LOOKUP_KEYS    3
#define LOOKUP_WALKS   3
/* Virtual time in which a healed grid has to answer. */
#define LOOKUP_TIME_NS (60 * ENV_SEC)
/* A node that leaves may wait a minute for a machine that is gone; then it joins anew. */
#define WHOLE_TIME_NS  (120 * ENV_SEC)
/* Where neighbours share their load a border may move between question and answer. */
#define LOOKUP_TRIES   5

/* What a lookup or a walk came to; @wrong is empty when it was right. */
struct answer {
	struct sim *sim;
	struct machine *machine;
	bool done;
	uint32_t members;
	char wrong[SIM_REASON_MAX];
};

#define WRONG(a, ...) snprintf((a)->wrong, sizeof((a)->wrong), __VA_ARGS__)

static const struct machine *true_owner(struct sim *s, uint8_t class, struct bytes key)
{
	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		const struct ring_arc *a = &s->machines[i].view.arc;

		if (!s->machines[i].gone && a->class == class && ring_arc_has(a, key))
			return &s->machines[i];
	}
	return NULL;
}

static void lookup_done(struct dht_lookup *l)
{
	struct answer *a = l->ctx;
	struct sim *s = a->sim;

	a->done = true;
	sim_fold(s, (uint64_t)(uint32_t)l->status << 8 | l->n);
	if (l->status || l->n != s->plan.replicas)
		WRONG(a, "n%02u: lookup fails: status %d, %u classes", a->machine->index, l->status,
		      l->n);
	for (uint32_t i = 0; i < l->n && !*a->wrong; i++) {
		const struct ring_owner *o = &l->owners[i];
		const struct machine *m = true_owner(s, o->class, l->key);

		if (!m)
			WRONG(a, "nobody owns a key in class %u", o->class);
		else if (o->status || !xos_addr_eq(&o->addr, &m->addr) ||
			 !xos_id_eq(&o->id, node_id(m->node)))
			WRONG(a, "n%02u does not find n%02u, owner of a key in class %u (%d)",
			      a->machine->index, m->index, o->class, o->status);
	}
}

static void wait_for(struct sim *s, struct answer *a, const char *what)
{
	uint64_t until = s->now_ns + LOOKUP_TIME_NS;

	while (!a->done && s->now_ns < until && sim_step(s))
		;
	if (!a->done)
		sim_fail(s, "lookups", "n%02u: a %s does not come to an end", a->machine->index,
			 what);
}

/* The views of all machines are true now. */
static void settle(struct sim *s)
{
	uint64_t until = s->now_ns + WHOLE_TIME_NS;
	char why[SIM_REASON_MAX];

	while (!check_ring(s, why) && !s->failed) {
		if (s->now_ns >= until || !sim_step(s))
			sim_fail(s, "lookups", "the ring is not whole any more: %s", why);
	}
}

/* Is that the end of it? */
static bool judged(const struct answer *a, uint32_t tries)
{
	struct sim *s = a->sim;

	if (*a->wrong && !s->failed && s->plan.node.balance_min && tries < LOOKUP_TRIES)
		return false;
	if (*a->wrong)
		sim_fail(s, "lookups", "%s", a->wrong);
	return true;
}

static void look_up(struct machine *m, struct bytes key)
{
	struct answer a;
	uint32_t tries = 0;

	do {
		struct dht_lookup l = { .done = lookup_done, .ctx = &a, .key = key };
		int err;

		a = (struct answer){ .sim = m->sim, .machine = m };
		settle(m->sim);
		machine_enter(m);
		err = node_lookup(m->node, &l);
		machine_leave(m);
		if (err)
			sim_fail(m->sim, "lookups", "n%02u refuses a lookup: %d", m->index, err);
		else
			wait_for(m->sim, &a, "lookup");
	} while (!judged(&a, ++tries));
}

static void walk_member(struct ring_walk *w, const struct ring_member *member)
{
	struct answer *a = w->ctx;

	a->members += member->reachable;
}

static void walk_done(struct ring_walk *w)
{
	struct answer *a = w->ctx;
	struct sim *s = a->sim;
	uint32_t n = machine_count(s);

	a->done = true;
	sim_fold(s, (uint64_t)(uint32_t)w->status << 32 | w->count);
	if (w->status || !w->complete || w->count != n || a->members != n)
		WRONG(a, "n%02u walks the ring: status %d, %u of %u nodes, complete %d",
		      a->machine->index, w->status, w->count, n, w->complete);
}

static void walk(struct machine *m)
{
	struct answer a;
	uint32_t tries = 0;

	do {
		struct ring_walk w = { .member = walk_member, .done = walk_done, .ctx = &a };
		int err;

		a = (struct answer){ .sim = m->sim, .machine = m };
		settle(m->sim);
		machine_enter(m);
		err = node_walk(m->node, &w);
		machine_leave(m);
		if (err)
			sim_fail(m->sim, "lookups", "n%02u refuses a walk: %d", m->index, err);
		else
			wait_for(m->sim, &a, "walk");
	} while (!judged(&a, ++tries));
}

void check_lookups(struct sim *s)
{
	const struct history *h = &s->history;

	for (uint32_t i = 0; i < s->plan.nodes && !s->failed; i++) {
		if (s->machines[i].gone)
			continue;
		for (uint32_t n = 0; n < LOOKUP_KEYS && !s->failed; n++)
			look_up(&s->machines[i],
				history_key(h, (uint32_t)rng_below(&s->rng, h->key_count)));
	}
	for (uint32_t n = 0; n < LOOKUP_WALKS && !s->failed; n++)
		walk(machine_any(s));
}
