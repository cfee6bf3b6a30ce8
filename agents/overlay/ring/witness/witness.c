// SPDX-License-Identifier: GPL-2.0-or-later
/* Phases, the timer, and the dispatch of messages. */
#include <overlay/ring/witness/witness_priv.h>

/* Rounds of ring maintenance for each round of reports, where that is longer than the minimum. */
#define STABILIZE_ROUNDS 4
/* A round starts this much early rather than a tick late. */
#define ROUND_EARLY_NS	 (ENV_TICK_NS * 7 / 8)

size_t witness_arena_size(void)
{
	return sizeof(struct witness) + 64;
}

uint64_t witness_round_ns(const struct witness *w)
{
	uint64_t ns = STABILIZE_ROUNDS * w->ring->cfg.stabilize_ns;

	return ns > WITNESS_ROUND_NS ? ns : WITNESS_ROUND_NS;
}

/* The node serves nothing from now on. Its data stays as it is. */
void witness_stop(struct witness *w, enum witness_phase phase, const struct witness_place *other)
{
	if (w->phase > WITNESS_RUNNING)
		return;
	w->phase = phase;
	w->other = *other;
	w->ring->stopped = true;
	ring_fail(w->ring, phase == WITNESS_SUPERSEDED	? "it belongs to a second grid" :
			   phase == WITNESS_ROLLED_BACK ? "it has gone back in time" :
							  "its data directory is a copy");
	/* The other members of a second grid must stop, too. */
	if (phase == WITNESS_SUPERSEDED)
		witness_peers_report(w);
}

void witness_start_ring(struct witness *w)
{
	bool founds = witness_would_found(w);

	xassert(w->phase == WITNESS_CHECKING);
	w->phase = WITNESS_RUNNING;
	if (ring_start(w->ring))
		ring_fail(w->ring, "the store cannot be read or written");
	if (w->rollback == ROLLBACK_NONE)
		ring_progress_begin(&w->ring->link->progress, false);
	witness_rollback_record(w);
	if (founds)
		w->founded = w->ring->hard.grid;
	witness_clock_judge(w);
	w->advance = true;
	witness_save(w);
	w->cfg.started(w->cfg.ctx);
}

static void start_if_admitted(struct witness *w)
{
	if (w->phase != WITNESS_CHECKING || !witness_admitted(w))
		return;
	if (w->rollback == ROLLBACK_FOUND && witness_rollback_refused(w))
		return;
	if (witness_would_found(w) && env_now(w->env) - w->started_ns < w->cfg.listen_ns &&
	    !MUTANT(witness_founds_at_once))
		return;
	witness_start_ring(w);
}

/* The clock is judged on a whole round, so that the first response alone does not decide. */
static void round_close(struct witness *w)
{
	w->round_open = false;
	witness_clock_judge(w);
}

static bool is_urgent(const struct witness *w)
{
	return w->phase == WITNESS_CHECKING || w->stepped_ns;
}

static bool is_copy(const struct witness *w)
{
	return w->phase > WITNESS_RUNNING && w->phase != WITNESS_SUPERSEDED;
}

static bool round_due_within(const struct witness *w, uint64_t ns)
{
	return is_urgent(w) || env_now(w->env) - w->round_ns + ns >= witness_round_ns(w);
}

/* It is stored with each write for a client, and on an idle node once in this period. */
#define CURRENT_SAVE_S 3600

static void current_update(struct witness *w)
{
	struct ring *ring = w->ring;
	uint64_t now_s = ring_time_us(ring) / 1000000;

	if (!ring_complete(ring) || !ring_leased(ring) || ring->behind ||
	    ring->repair.status.lost.n || ring_time_status(ring))
		return;
	w->dirty |= now_s / CURRENT_SAVE_S != ring->current_s / CURRENT_SAVE_S;
	ring->current_s = now_s;
}

static void tick(void *ctx)
{
	struct witness *w = ctx;
	struct ring *ring = w->ring;
	bool in_flight = env_now(w->env) - w->round_ns < 2 * ring_rtt_ns(ring, NULL);

	if (is_copy(w))
		return;
	env_timer_set(w->env, &w->timer, WITNESS_TICK_NS);
	witness_rollback_record(w);
	ring_progress_save(&ring->link->progress);
	witness_clock_poll(w);
	if (w->round_open && !in_flight)
		round_close(w);
	start_if_admitted(w);
	current_update(w);
	/* The members heard of while two grids responded are not all members of this one. */
	if (ring->grids.mixed && ring->state == RING_OWNER) {
		ring->grids.mixed = false;
		members_records_reset(ring);
		for (uint32_t i = 0; i < ring->near.succ_n; i++)
			members_heard(ring, &ring->near.succ[i].id, &ring->near.succ[i].addr);
	}
	if (in_flight)
		return;
	if (!round_due_within(w, ROUND_EARLY_NS)) {
		/* The common tick is shorter, and a busy node would save its progress more often. */
		if (!ring->link->progress.saving || round_due_within(w, WITNESS_TICK_NS))
			env_timer_set_aligned(w->env, &w->timer, ENV_TICK_NS);
		return;
	}
	if (w->phase == WITNESS_RUNNING)
		witness_save(w);
	witness_peers_report(w);
}

struct witness *witness_init(struct arena *arena, struct ring *ring,
			     const struct witness_config *cfg)
{
	struct witness *w = arena_alloc(arena, sizeof(*w));

	xassert(ring->state == RING_IDLE && cfg->started && cfg->writes);
	w->ring = ring;
	w->env = ring->env;
	w->cfg = *cfg;
	w->timer = (struct env_timer){ .fire = tick, .ctx = w };
	w->salt = env_random(w->env);
	w->self.disk = env_random(w->env);
	w->self.nonce = env_random(w->env) | 1;
	w->self.place.addr = ring->cfg.addr;
	memcpy(w->self.place.machine, ring->cfg.machine, RING_NAME_MAX);
	ring_clock_init(&w->clock, w->env);
	ring->clock = &w->clock;
	witness_load(w);
	ring_progress_load(&ring->link->progress, w->env, zones_base(ring->store));
	if (cfg->accept_copy && !MUTANT(witness_accepted_copy_counts))
		witness_rollback_begin(w);
	/* No majority can do without this node. */
	if (cfg->accept_copy && ring->hard.replicas < 3)
		ring_repair_accept_loss(ring);
	return w;
}

void witness_start(struct witness *w)
{
	w->started_ns = env_now(w->env);
	/* Zero means "never" in the time stamps of this module. */
	w->stepped_ns = w->started_ns ? w->started_ns : 1;
	env_timer_set(w->env, &w->timer, WITNESS_TICK_NS);
	witness_peers_report(w);
	start_if_admitted(w);
}

static bool is_foreign(const struct witness *w, uint64_t grid)
{
	return grid && grid != w->ring->hard.grid && (w->ring->hard.grid || witness_would_found(w));
}

static void superseded_heard(struct witness *w, const struct wire_ring_report *r)
{
	struct witness_place other;

	if (!r->has_superseded || !r->grid || r->grid != w->ring->hard.grid)
		return;
	witness_place_get(&other, &r->superseded);
	witness_stop(w, WITNESS_SUPERSEDED, &other);
}

static void request_recv(struct witness *w, const struct env_peer *from,
			 const struct wire_ring_describe *q)
{
	struct wire_ring_describe_answer a = { .has_verdict = false };
	struct witness_place copy;

	if (is_foreign(w, q->report.grid)) {
		a.remembered = witness_remembers(w, &from->addr);
		if (!q->grid)
			witness_respond(w, from, q->query_id, &a);
		witness_inquire(w, &from->addr);
		return;
	}
	if (q->has_copy) {
		witness_place_get(&copy, &q->copy);
		witness_copy_seen(w, &copy, &w->self.place);
		/* Makes the copy stale, so that it cannot start later while this node is down. */
		w->advance = true;
	}
	witness_admit(w, from, &q->report, &a);
	witness_respond(w, from, q->query_id, &a);
	superseded_heard(w, &q->report);
	if (is_urgent(w) && !q->report.client && !witness_would_found(w))
		witness_peer_offer(w, &from->addr);
}

static void verdict_recv(struct witness *w, const struct wire_ring_describe_answer *a)
{
	struct witness_place original;

	if (a->has_verdict && a->has_original && a->verdict >= WIRE_RING_VERDICT_STALE) {
		witness_place_get(&original, &a->original);
		if (a->verdict != WIRE_RING_VERDICT_STALE)
			witness_stop(w, WITNESS_DUPLICATE, &original);
		else if (!xos_addr_eq(&original.addr, &w->self.place.addr))
			witness_stop(w, WITNESS_STALE, &original);
		else if (w->rollback == ROLLBACK_NONE)
			witness_rolled_back(w);
	}
	superseded_heard(w, &a->report);
}

static void response_recv(struct witness *w, const struct env_peer *from, uint32_t tag,
			  uint64_t sent_ns, const struct wire_ring_describe_answer *a)
{
	w->count.responses++;
	if (tag == WITNESS_TAG_FOREIGN) {
		witness_inquiry_answered(w, from, a);
	} else if (tag == WITNESS_TAG_ORIGINAL) {
		witness_original_answered(w, from, sent_ns, a);
	} else if (!is_foreign(w, a->grid) &&
		   witness_peer_answered(w, &w->peer[tag], from, sent_ns, a)) {
		verdict_recv(w, a);
		if ((w->round_open || w->stepped_ns) && witness_peers_answered(w))
			round_close(w);
		start_if_admitted(w);
	}
}

/* Return: true if the message was a report or the response to one. */
static bool report_recv(struct witness *w, const struct env_peer *from, enum env_channel channel,
			const struct wire_header *h)
{
	struct wire_ring_describe_answer a;
	struct wire_ring_describe q;
	uint64_t sent_ns;
	uint32_t tag;

	if (h->type == WIRE_RING_DESCRIBE) {
		if (wire_ring_describe_body_decode(h, &q) || !q.has_report)
			return false;
		if (channel == ENV_STREAM && q.report.self.nonce)
			request_recv(w, from, &q);
		else
			w->count.malformed++;
		return true;
	}
	if (h->type != WIRE_RING_DESCRIBE_ANSWER || wire_ring_describe_answer_body_decode(h, &a) ||
	    !witness_query_get(w, a.query_id, &tag, &sent_ns))
		return false;
	if (channel != ENV_STREAM || !a.has_report)
		w->count.malformed++;
	else if (env_now(w->env) - sent_ns <= WITNESS_LATE_NS)
		response_recv(w, from, tag, sent_ns, &a);
	return true;
}

bool witness_recv(struct witness *w, const struct env_peer *from, enum env_channel channel,
		  const struct wire_header *h)
{
	if (is_copy(w) || report_recv(w, from, channel, h))
		return true;
	if (w->phase == WITNESS_CHECKING && witness_would_found(w))
		witness_inquire(w, &from->addr);
	else if (is_urgent(w) && h->type == WIRE_RING_STABILIZE)
		witness_peer_offer(w, &from->addr);
	return w->phase != WITNESS_RUNNING;
}

void witness_received(struct witness *w, const struct env_peer *from)
{
	if (w->ring->grids.foreign)
		witness_inquire(w, &from->addr);
	w->ring->grids.foreign = false;
}

enum witness_phase witness_phase(const struct witness *w)
{
	return w->phase;
}

void witness_view_get(const struct witness *w, struct witness_view *out)
{
	*out = (struct witness_view){ .phase = w->phase,
				      .other = w->other,
				      .generation = w->self.generation,
				      .copy_ns = w->copy_ns,
				      .copy = w->copy,
				      .original = w->original,
				      .foreign_ns = w->foreign_ns,
				      .foreign = w->foreign };
	witness_clock_view(w, out);
}

const struct witness_counters *witness_counters(const struct witness *w)
{
	return &w->count;
}
