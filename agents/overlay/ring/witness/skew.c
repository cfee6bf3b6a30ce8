// SPDX-License-Identifier: GPL-2.0-or-later
/* Turns the witnesses' clock samples into votes, and names the nodes whose clocks are off. */
#include <overlay/ring/witness/witness_priv.h>

/* Rounds for which a sample counts. */
#define FRESH_ROUNDS 3
/* A node that can serve alone accepts its own clock after this much silence of its peers. */
#define ALONE_NS     (3 * ENV_SEC)

void witness_clock_poll(struct witness *w)
{
	int64_t step_us = ring_clock_poll(&w->clock);

	if (!step_us)
		return;
	w->count.clock_steps++;
	w->stepped_ns = w->last_step_ns = env_now(w->env);
	env_log(w->env, ENV_WARN, ENV_SUB_OVERLAY, "the wall clock was set %s by %lld s",
		step_us > 0 ? "forward" : "back",
		(long long)(((step_us > 0 ? step_us : -step_us) + 500000) / 1000000));
}

static bool is_recent(const struct witness *w, uint64_t at_ns)
{
	return at_ns && env_now(w->env) - at_ns <= FRESH_ROUNDS * witness_round_ns(w);
}

/* Samples from before a step do not count: the peers' clocks may have been stepped, too. */
static bool has_sample(const struct witness *w, const struct witness_peer *p)
{
	return p->place.addr.port && is_recent(w, p->sample_ns) && p->sample_ns >= w->last_step_ns;
}

static bool same_clock(const struct witness_peer *p, const struct witness_place *other,
		       int64_t base_us)
{
	int64_t ahead_us = p->sample.base_us - base_us;

	return other->machine[0] && !strcmp(other->machine, p->place.machine) &&
	       ahead_us <= RING_CLOCK_AGREE_US && ahead_us >= -RING_CLOCK_AGREE_US;
}

/* Nodes on one machine share its clock, so a machine has one vote. */
static bool has_vote(const struct witness *w, const struct witness_peer *p)
{
	if (!has_sample(w, p))
		return false;
	if (!w->ring->cfg.client && same_clock(p, &w->self.place, w->clock.own_us))
		return false;
	for (const struct witness_peer *o = w->peer; o < p; o++) {
		if (has_sample(w, o) && same_clock(p, &o->place, o->sample.base_us))
			return false;
	}
	return true;
}

/* With more replicas, a node that reaches no peer cannot serve anyway. */
static bool serves_alone(const struct witness *w)
{
	const struct ring *ring = w->ring;

	return ring->hard.replicas == 1 && ring->hard.has_arc &&
	       (!members_known(ring) || env_now(w->env) - w->stepped_ns >= ALONE_NS);
}

void witness_clock_judge(struct witness *w)
{
	struct ring_clock_vote votes[WITNESS_PEERS];
	bool own_vote = !w->ring->cfg.client, confirmed;
	uint32_t n = 0;

	witness_clock_poll(w);
	for (const struct witness_peer *p = w->peer; p < w->peer + WITNESS_PEERS; p++) {
		if (!has_vote(w, p))
			continue;
		votes[n] = p->sample;
		/* A client cannot outvote a member's wrong clock, so it takes the corrected time. */
		votes[n++].base_us += own_vote ? 0 : p->sample.correction_us;
	}
	/* Without samples the last decision stands, and an accepted clock stays accepted. */
	if (!n &&
	    (!own_vote || (w->stepped_ns ? !serves_alone(w) : w->clock.state != RING_CLOCK_OK)))
		return;
	w->dirty |= !w->clock.latest_us;
	w->stepped_ns = 0;
	confirmed = w->clock.confirmed;
	ring_clock_decide(&w->clock, votes, n, own_vote);
	/* The silence of peers confirms nothing. */
	if (!n && members_known(w->ring))
		w->clock.confirmed = confirmed;
}

static void offset_add(struct witness_view *out, const struct witness_place *place,
		       int64_t ahead_us, int64_t error_us)
{
	if (ahead_us <= RING_CLOCK_AGREE_US + error_us &&
	    ahead_us >= -RING_CLOCK_AGREE_US - error_us)
		return;
	for (uint32_t i = 0; i < out->clocks_n; i++) {
		if (xos_addr_eq(&out->clocks[i].place.addr, &place->addr))
			return;
	}
	if (out->clocks_n < WITNESS_CLOCKS_MAX)
		out->clocks[out->clocks_n++] = (struct witness_offset){ *place, ahead_us };
}

void witness_clock_view(const struct witness *w, struct witness_view *out)
{
	const struct ring_clock *c = &w->clock;

	out->clock = c->state;
	out->held = c->held_us;
	out->ahead_us = c->state > RING_CLOCK_OK ? c->own_us - c->reference_us : 0;
	if (c->state == RING_CLOCK_UNCHECKED || w->stepped_ns)
		return;
	for (const struct witness_peer *p = w->peer; p < w->peer + WITNESS_PEERS; p++) {
		if (c->state == RING_CLOCK_OK && has_sample(w, p))
			offset_add(out, &p->place, p->sample.base_us - c->reference_us,
				   p->sample.error_us);
	}
	/* Clients, and nodes that are not witnesses of this one, name themselves. */
	for (const struct witness_record *r = w->record; r < w->record + w->records_n; r++) {
		if (is_recent(w, r->heard_ns))
			offset_add(out, &r->last.place, r->ahead_us, 0);
	}
}
