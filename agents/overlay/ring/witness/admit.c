// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Tells a copy of a data directory from a restart or a move.
 *
 * A node announces a generation only when it is durable, so its own data directory never has a
 * lower one than a witness has seen. A copy that is behind has forgotten promises and is refused.
 * A copy that is not behind is refused if the original still responds at its address.
 */
#include <overlay/ring/witness/witness_priv.h>

/* How long a witness waits for the previous address of a node. */
#define ORIGINAL_NS (1500 * ENV_MS)
/* How long a node that has moved waits for all its witnesses, and then for one that knows it. */
#define ALL_NS	    (3 * ENV_SEC)
#define VOUCH_NS    (10 * ENV_SEC)

static uint32_t record_index(const struct witness *w, const struct xos_id *id)
{
	uint32_t i = 0;

	while (i < w->records_n && !xos_id_eq(&w->record[i].id, id))
		i++;
	return i;
}

uint64_t witness_generation_of(const struct witness *w, const struct xos_id *id)
{
	uint32_t i = record_index(w, id);

	return i < w->records_n ? w->record[i].last.generation : 0;
}

static struct witness_record *record_get(struct witness *w, const struct env_peer *from,
					 const struct wire_ring_report *r)
{
	struct env_peer before = { .id = from->id, .addr = r->has_was ? r->was : from->addr };
	uint32_t at = record_index(w, &from->id);

	if (at < w->records_n)
		return &w->record[at];
	if (at == WITNESS_RECORDS) {
		at = 0;
		for (uint32_t i = 1; i < WITNESS_RECORDS; i++)
			at = w->record[i].heard_ns < w->record[at].heard_ns ? i : at;
		w->count.evicted++;
	} else {
		w->records_n++;
	}
	/* The original may report to other witnesses. */
	members_address(w->ring, &before);
	w->record[at] = (struct witness_record){ .id = from->id,
						 .last.place.addr = before.addr,
						 .heard_ns = env_now(w->env) };
	return &w->record[at];
}

void witness_copy_seen(struct witness *w, const struct witness_place *copy,
		       const struct witness_place *original)
{
	w->copy_ns = env_now(w->env);
	w->copy = *copy;
	w->original = *original;
}

/* A response to a request that was sent after the newcomer's report proves that both are up. */
static uint8_t original_check(struct witness *w, struct witness_record *rec,
			      const struct witness_incarnation *newcomer)
{
	if (rec->starting != newcomer->nonce) {
		rec->starting = newcomer->nonce;
		rec->starting_ns = env_now(w->env);
		rec->alive = false;
	}
	if (rec->alive && !MUTANT(witness_live_copy_admitted))
		return WIRE_RING_VERDICT_DUPLICATE;
	if (env_now(w->env) - rec->starting_ns >=
	    ORIGINAL_NS + RTT_FIRST_CONTACT * ring_rtt_ns(w->ring, &rec->last.place.addr))
		return WIRE_RING_VERDICT_UNKNOWN;
	witness_request(w, &rec->last.place.addr, WITNESS_TAG_ORIGINAL, &newcomer->place);
	return WIRE_RING_VERDICT_PENDING;
}

void witness_original_answered(struct witness *w, const struct env_peer *from, uint64_t sent_ns,
			       const struct wire_ring_describe_answer *a)
{
	uint32_t at = record_index(w, &from->id);
	struct wire_ring_place place = { .addr = from->addr };
	struct witness_record *rec = &w->record[at];

	if (at == w->records_n || !rec->starting || sent_ns < rec->starting_ns ||
	    a->report.self.nonce == rec->starting)
		return;
	rec->alive = true;
	place.machine = a->report.self.place.machine;
	witness_place_get(&rec->last.place, &place);
}

static uint8_t verdict_on(struct witness *w, struct witness_record *rec,
			  const struct witness_incarnation *now, uint64_t base)
{
	bool same_disk = rec->last.nonce && rec->last.disk == now->disk;
	uint8_t verdict = WIRE_RING_VERDICT_UNKNOWN;

	if (rec->last.nonce == now->nonce)
		return WIRE_RING_VERDICT_CURRENT;
	if (same_disk && rec->last.generation > base && !MUTANT(witness_stale_copy_admitted))
		return WIRE_RING_VERDICT_STALE;
	if (now->generation == base && !xos_addr_eq(&rec->last.place.addr, &now->place.addr))
		verdict = original_check(w, rec, now);
	return verdict == WIRE_RING_VERDICT_UNKNOWN && same_disk ? WIRE_RING_VERDICT_CURRENT :
								   verdict;
}

static void refuse(struct witness *w, struct witness_record *rec,
		   const struct witness_incarnation *copy, struct wire_ring_describe_answer *a)
{
	a->original = witness_place_wire(&rec->last.place);
	a->has_original = true;
	/* A delayed report from before a restart is no copy, and its sender is gone. */
	if (copy->nonce == rec->before || copy->nonce == rec->refused)
		return;
	/* A node that was rolled back in its place repairs itself. */
	if (xos_addr_eq(&rec->last.place.addr, &copy->place.addr) && w->ring->hard.replicas >= 3)
		return;
	rec->refused = copy->nonce;
	w->count.copies_refused++;
	witness_copy_seen(w, &copy->place, &rec->last.place);
	/* The original's administrator must learn of it, too. */
	if (!xos_addr_eq(&rec->last.place.addr, &copy->place.addr))
		witness_request(w, &rec->last.place.addr, WITNESS_TAG_ORIGINAL, &copy->place);
}

/* Judge a report as a witness, and put the verdict into the response. */
void witness_admit(struct witness *w, const struct env_peer *from, const struct wire_ring_report *r,
		   struct wire_ring_describe_answer *a)
{
	struct witness_incarnation now;
	struct witness_record *rec;

	witness_incarnation_get(&now, &r->self);
	now.place.addr = from->addr;
	a->has_verdict = true;
	/* Original and copy are each other's witness. Only the one that runs refuses the other. */
	if (xos_id_eq(&from->id, &w->ring->hard.id)) {
		if (w->phase != WITNESS_RUNNING || now.generation != r->base)
			return;
		a->verdict = WIRE_RING_VERDICT_DUPLICATE;
		a->original = witness_place_wire(&w->self.place);
		a->has_original = true;
		witness_copy_seen(w, &now.place, &w->self.place);
		w->advance = true;
		return;
	}
	rec = record_get(w, from, r);
	a->verdict = verdict_on(w, rec, &now, r->base);
	if (a->verdict >= WIRE_RING_VERDICT_STALE) {
		refuse(w, rec, &now, a);
		return;
	}
	/* Until it has been admitted, an incarnation leaves no trace. */
	if (now.generation == r->base)
		return;
	if (rec->last.nonce != now.nonce) {
		rec->before = rec->last.nonce;
		rec->last = now;
		w->dirty = true;
	} else if (now.generation > rec->last.generation) {
		rec->last.generation = now.generation;
	}
	rec->heard_ns = env_now(w->env);
	rec->ahead_us = (int64_t)(r->wall - r->time);
	if (!r->client && w->phase == WITNESS_RUNNING)
		members_heard(w->ring, &from->id, &from->addr);
}

/* May this node start its ring, given the responses so far? None of them was a refusal. */
bool witness_admitted(const struct witness *w)
{
	const struct ring_hard *h = &w->ring->hard;
	uint64_t waited_ns = env_now(w->env) - w->started_ns;
	bool all = !w->replaced, any = false, vouched = false;

	for (const struct witness_peer *p = w->peer; p < w->peer + WITNESS_PEERS; p++) {
		if (!p->place.addr.port)
			continue;
		if (p->verdict == WIRE_RING_VERDICT_PENDING && p->misses < WITNESS_MISSES_MAX)
			return false;
		all &= p->answered;
		any |= p->answered;
		vouched |= p->verdict == WIRE_RING_VERDICT_CURRENT;
	}
	if (all)
		return true;
	/* The data of releases before 0.3.0 lacks the address, and only some witnesses can judge a copy. */
	if (!w->was.port && h->has_arc)
		return waited_ns >= ALL_NS;
	/* An ordinary restart does not wait for nodes that are down. */
	if (!w->was.port || xos_addr_eq(&w->was, &w->self.place.addr))
		return waited_ns >= WITNESS_TICK_NS;
	if (vouched || h->replicas < 3 || !h->complete || !h->has_arc)
		return waited_ns >= ALL_NS;
	/* Without any peer this node could not serve, so waiting costs nothing. */
	return any && waited_ns >= VOUCH_NS;
}
