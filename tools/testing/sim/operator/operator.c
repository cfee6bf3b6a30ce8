// SPDX-License-Identifier: GPL-2.0-or-later
#include "operator.h"

#include <stdlib.h>

#include <common/base/assert.h>
#include <common/wire/generated/overlay.h>

#include "chance.h"
#include "checkers/check.h"
#include "machine.h"

/* A wrong clock is off by at least this, and at most by this times 2^19, which is 11 years. */
#define WRONG_MIN_NS	(660 * ENV_SEC)
#define WRONG_DOUBLINGS 20
#define WRONG_FOR_NS	(10 * ENV_SEC)
/* Until no node holds a sample of the last wrong clock any more. */
#define CLOCK_REST_NS	(20 * ENV_SEC)
#define CLONE_POLL_NS	(100 * ENV_MS)
#define CLONE_POLLS	100

static struct machine *pick_machine(struct sim *s)
{
	return &s->machines[rng_below(&s->rng, s->plan.nodes)];
}

static bool stored_get(struct machine *m, const char *key, struct buf *out)
{
	return !store_get(storage_store(&m->disk), bytes_str(key), out);
}

/* --- a wrong clock ----------------------------------------------------------------------- */

static void clock_correct(void *ctx, uint64_t wrong_ns)
{
	struct sim *s = ctx;
	struct machine *m = s->operator.wrong;

	if (!m || (uint64_t)m->clock.wrong_ns != wrong_ns)
		return;
	sim_say(s, (int)m->index, "clock corrected");
	m->clock.wrong_ns = 0;
	s->operator.wrong = NULL;
	s->operator.clock_free_ns = s->now_ns + CLOCK_REST_NS;
}

/* Of two nodes that have just started, only a stored time shows that the earlier clock is wrong. */
static void clock_needs_history(struct machine *m)
{
	static uint8_t mem[IMAGE_RECORD_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	struct wire_ring_witness_record r;

	if (m->clock.wrong_ns < 0 &&
	    (!stored_get(m, "r/witness", &b) ||
	     wire_set_decode(&wire_ring_witness_record_set, buf_bytes(&b), &r) || !r.time))
		clock_correct(m->sim, (uint64_t)m->clock.wrong_ns);
}

void operator_wrong_clock(struct sim *s)
{
	uint64_t by_ns = WRONG_MIN_NS << rng_below(&s->rng, WRONG_DOUBLINGS);
	struct operator_state *o = &s->operator;
	struct machine *m = pick_machine(s);

	/* With one replica, a node that is cut off serves by its own clock. */
	if (o->wrong || s->now_ns < o->clock_free_ns || s->plan.replicas < 2 || !m->node ||
	    !ring_complete(node_ring(m->node)) || ring_time_status(node_ring(m->node)))
		return;
	o->wrong = m;
	o->clock_free_ns = s->now_ns;
	m->clock.wrong_ns = rng_below(&s->rng, 2) ? (int64_t)by_ns : -(int64_t)by_ns;
	s->stats.wrong_clocks++;
	sim_say(s, (int)m->index, "clock off by %lld s",
		(long long)(m->clock.wrong_ns / (int64_t)ENV_SEC));
	sim_after(s, chance_between(&s->rng, 1, WRONG_FOR_NS), clock_correct, s,
		  (uint64_t)m->clock.wrong_ns);
	if (rng_below(&s->rng, 2))
		machine_crash(m, true);
}

/* --- a wiped founder --------------------------------------------------------------------- */

/* Every machine that is left runs, owns an arc and keeps it. */
static bool all_settled(struct sim *s)
{
	for (const struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		if (machine_is_member(m) &&
		    (!m->node || m->view.state != RING_OWNER || m->view.leaving))
			return false;
	}
	return s->plan.replicas >= 3 && !s->operator.refounding && check_served(s);
}

void operator_wipe_founder(struct sim *s)
{
	struct operator_state *o = &s->operator;

	if (!all_settled(s))
		return;
	o->grid = ring_grid(node_ring(s->machines[0].node));
	o->refounding = true;
	o->empty = 0;
	s->stats.founders_wiped++;
	sim_say(s, 0, "is reinstalled as the founder");
	machine_lose(&s->machines[0], false);
}

bool operator_may_lose(const struct sim *s)
{
	return !s->operator.refounding || s->operator.empty + 1<s->plan.replicas;
}

/* --- a clone ----------------------------------------------------------------------------- */

static void clone_end(struct sim *s)
{
	struct operator_image *image = s->operator.image;
	struct machine *m = s->operator.clone;

	s->operator.clone = NULL;
	s->operator.image = NULL;
	if (m)
		machine_lose(m, false);
	free(image);
}

static void image_written(void *ctx, int status)
{
}

/* The guarantee: a copy is refused by every member that has seen the original since. */
static bool all_know_later(const struct sim *s, const struct operator_image *image)
{
	for (const struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		if (machine_is_member(m) && !xos_id_eq(&m->id, &image->id) &&
		    witness_generation_of(node_witness(m->node), &image->id) <= image->generation)
			return false;
	}
	return true;
}

static void clone_start(struct machine *m)
{
	struct sim *s = m->sim;
	struct operator_image *image = s->operator.image;

	machine_lose(m, false);
	sim_say(s, (int)m->index, "is replaced by a clone");
	image->ticket.done = image_written;
	m->busy = true;
	xassert(!store_submit(storage_store(&m->disk), image->ops, IMAGE_RECORDS, &image->ticket));
	m->busy = false;
	s->operator.clone = m;
	m->cloned = true;
	s->stats.clones++;
	machine_boot(m);
}

static void clone_poll(void *ctx, uint64_t polls)
{
	struct sim *s = ctx;
	struct machine *clone = s->operator.clone, *m = pick_machine(s);

	/* Ended by a crash, or with the faults. */
	if (!s->operator.image)
		return;
	if (!polls || (clone && witness_phase(node_witness(clone->node)) != WITNESS_CHECKING)) {
		clone_end(s);
		return;
	}
	if (!clone && m->node && machine_is_member(m) &&
	    !xos_id_eq(&m->id, &s->operator.image->id) && all_settled(s) &&
	    all_know_later(s, s->operator.image))
		clone_start(m);
	sim_after(s, CLONE_POLL_NS, clone_poll, s, polls - 1);
}

/* Only the ring's records: a clone that gets as far as its items has already failed the check. */
static bool image_take(struct machine *m, struct operator_image *image)
{
	static const char *const keys[IMAGE_RECORDS] = { "r/self", "r/witness" };
	struct wire_ring_witness_record witness;
	struct wire_ring_record self;

	for (int i = 0; i < IMAGE_RECORDS; i++) {
		struct buf b = buf_of(image->mem[i], IMAGE_RECORD_MAX);

		if (!stored_get(m, keys[i], &b))
			return false;
		image->ops[i] =
			(struct store_op){ .key = bytes_str(keys[i]), .value = buf_bytes(&b) };
	}
	if (wire_set_decode(&wire_ring_record_set, image->ops[0].value, &self) ||
	    wire_set_decode(&wire_ring_witness_record_set, image->ops[1].value, &witness))
		return false;
	image->id = self.id;
	image->generation = witness.self.generation;
	return self.complete && self.has_arc;
}

void operator_clone(struct sim *s)
{
	struct machine *m = pick_machine(s);

	/* In a larger grid not every member is a witness. With a guard, identities are fixed. */
	if (s->operator.image || s->plan.nodes> WITNESS_PEERS + 1 || s->hostile || !m->node)
		return;
	s->operator.image = calloc(1, sizeof(*s->operator.image));
	xassert(s->operator.image);
	if (!image_take(m, s->operator.image)) {
		clone_end(s);
		return;
	}
	sim_say(s, (int)m->index, "disk copied");
	sim_after(s, CLONE_POLL_NS, clone_poll, s, CLONE_POLLS);
	/* A copy of a stopped machine, or a snapshot of a running one. */
	if (rng_below(&s->rng, 2))
		machine_crash(m, false);
}

/* --- all of them ------------------------------------------------------------------------- */

void operator_machine_down(struct machine *m)
{
	clock_needs_history(m);
	/* A witness that restarts may have forgotten the last generations of the original. */
	if (m->sim->operator.clone)
		clone_end(m->sim);
}

void operator_machine_wiped(struct machine *m)
{
	clock_needs_history(m);
	m->sim->operator.empty++;
}

void operator_stop(struct sim *s)
{
	if (s->operator.wrong)
		clock_correct(s, (uint64_t)s->operator.wrong->clock.wrong_ns);
	clone_end(s);
}

void operator_check(struct machine *m)
{
	struct operator_state *o = &m->sim->operator;
	const struct ring *ring = node_ring(m->node);

	operator_recount_check(m);
	if (o->clock_free_ns && ring_complete(ring) && !ring_time_status(ring) &&
	    !machine_time_is_right(m->sim, ring_time_us(ring) * 1000))
		sim_fail(m->sim, "clock", "n%02u coordinates with a wrong time", m->index);
	if (o->grid && ring_complete(ring) && ring_grid(ring) != o->grid)
		sim_fail(m->sim, "grids", "n%02u serves in a second grid", m->index);
	if (o->clone == m && witness_phase(node_witness(m->node)) == WITNESS_RUNNING)
		sim_fail(m->sim, "clone", "n%02u runs with a copy of another disk", m->index);
	if (o->refounding && !m->index && ring_grid(ring) == o->grid && ring_arc(ring))
		o->refounding = false;
}
