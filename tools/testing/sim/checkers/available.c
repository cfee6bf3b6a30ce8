// SPDX-License-Identifier: GPL-2.0-or-later
#include "checkers/available.h"

#include <inttypes.h>

#include <common/wire/generated/dht.h>
#include <common/wire/generated/txn.h>
#include <kv/api/chunk.h>
#include <overlay/ring/reconfigure/reconfigure.h>
#include <overlay/ring/ring_priv.h>

#include "checkers/check.h"
#include "checkers/paths.h"
#include "client.h"
#include "hostile/aging.h"
#include "machine.h"

/* It includes the 30 seconds for which the target of a transfer waits for a dead source. */
#define BOUND_NS (90 * ENV_SEC)
#define RETRY_NS (500 * ENV_MS)

static bool knows_later_epoch(const struct ring *ring)
{
	for (uint8_t c = 0; c < ring->hard.replicas; c++) {
		if (ring_map_range(&ring->map, c, ring_arc(ring), NULL) > RING_EPOCH_FIRST)
			return true;
	}
	return false;
}

/* A disk has the replica of a key from when its node gets a lease for it. */
void available_observe(struct machine *m)
{
	const struct ring *ring = node_ring(m->node);
	const struct ring_arc *arc = ring_arc(ring);
	struct sim *s = m->sim;

	/* Without the history, an epoch counts as confirmed when it is recorded. */
	s->unwithdrawn |= !ring->history.kept && ring->map_ver != m->seen.map_ver && arc &&
			  knows_later_epoch(ring);
	s->unwithdrawn |= ring->claim.phase >= CLAIM_NOTE && !ring->claim.stepwise;
	s->unwithdrawn |= ring->claim.phase == CLAIM_SAVE && s->plan.replicas > 3;
	m->seen.map_ver = ring->map_ver;
	m->seen.history = ring->history.kept;
	if (!arc || m->seen.changes == ring->changes || !m->view.leases)
		return;
	m->seen.changes = ring->changes;
	for (uint32_t key = 0; key < s->history.key_count; key++) {
		if (ring_arc_has(arc, history_key(&s->history, key)))
			s->replica[key][arc->class] = m;
	}
}

void available_crash(const struct machine *m)
{
	const struct ring *ring = node_ring(m->node);
	const struct ring_claim *c = &ring->claim;

	/* An owner that has just taken over may be the only one that knows of it. */
	m->sim->unwithdrawn |= c->phase >= CLAIM_CONFIRM || c->withdrawal.left ||
			       (ring->count.claims_done && m->seen.changes != ring->changes);
}

void available_disk_lost(const struct machine *m)
{
	struct sim *s = m->sim;

	for (uint32_t key = 0; key < s->history.key_count; key++) {
		for (uint32_t c = 0; c < RING_CLASSES_MAX; c++) {
			if (s->replica[key][c] == m)
				s->replica[key][c] = NULL;
		}
	}
}

static const struct ring *owner_of(const struct machine *m, struct bytes key)
{
	const struct ring *ring = m && m->node ? node_ring(m->node) : NULL;

	return ring && ring_arc(ring) && ring_arc_has(ring_arc(ring), key) ? ring : NULL;
}

static bool has_sealed_source(const struct sim *s, const struct ring *fenced, struct bytes key)
{
	for (const struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		const struct ring *ring = owner_of(m, key);

		if (ring && ring != fenced &&
		    ring_map_get(&ring->history.sealed, ring_arc(fenced)->class, key) >
			    fenced->repair.status.lost_epoch)
			return true;
	}
	return false;
}

/*
 * A lost range also blocks the writes of all later keys. A fenced node repairs it from one sealed
 * source, if one runs ("Limitations" in Documentation/design/gc.rst).
 */
static bool is_intact(const struct sim *s, const struct ring *ring, struct bytes key)
{
	const struct ring_repair_status *r = &ring->repair.status;

	for (uint32_t i = 0; i < r->lost.n; i++) {
		struct bytes start = ring_key_bytes(&r->lost.v[i].start);

		if (bytes_cmp(start, key) <= 0 &&
		    !(r->lost_epoch && has_sealed_source(s, ring, start)))
			return false;
	}
	return true;
}

/* Is a successor of @owner confirmed, for any of its keys, by a replica that runs? */
static bool has_confirmed_successor(const struct sim *s, const struct ring *owner)
{
	const struct ring_arc *arc = ring_arc(owner);

	for (const struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		if (m->node && ring_map_range(ring_history_confirmed(node_ring(m->node)),
					      arc->class, arc, NULL) > arc->epoch)
			return true;
	}
	return false;
}

/* The exceptions are those under "Limitations" in Documentation/design/takeover.rst. */
static bool owner_counts(const struct sim *s, const struct ring *ring, struct bytes key)
{
	return ring && is_intact(s, ring, key) &&
	       !(s->unwithdrawn && has_confirmed_successor(s, ring));
}

static bool replica_counts(struct sim *s, uint32_t key, uint32_t class)
{
	struct bytes name = history_key(&s->history, key);
	const struct ring *ring = owner_of(s->replica[key][class], name);

	return owner_counts(s, ring, name) && ring_arc(ring)->class == class;
}

static bool is_promised(struct sim *s, uint32_t key)
{
	uint32_t intact = 0;

	for (uint32_t c = 0; c < s->plan.replicas; c++)
		intact += replica_counts(s, key, c);
	return intact > s->plan.replicas / 2;
}

/* @r is valid until the next call. */
static bool record_read(const struct machine *m, struct bytes key, struct wire_dht_stored *r)
{
	static uint8_t mem[PAGE_RECORD_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	uint8_t at[PAGE_KEY_MAX];

	return !store_get(storage_store(&m->disk), page_key(m->view.arc.class, key, at), &b) &&
	       !wire_set_decode(&wire_dht_stored_set, buf_bytes(&b), r);
}

/* Transactions also have keys outside the history, such as their idempotency records. */
static bool has_majority(struct sim *s, struct bytes name)
{
	uint32_t classes = 0;

	for (uint32_t key = 0; key < s->history.key_count; key++) {
		if (bytes_eq(history_key(&s->history, key), name))
			return is_promised(s, key);
	}
	for (const struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		const struct ring *ring = owner_of(m, name);

		if (owner_counts(s, ring, name))
			classes |= 1U << ring_arc(ring)->class;
	}
	return ring_bits(classes) > s->plan.replicas / 2;
}

static bool is_undecidable(struct sim *s, const struct wire_dht_vote *v)
{
	struct wire_txn_scope scope;
	struct wire_txn_part part;

	if (v->state != WIRE_DHT_VOTE_STATE_PREPARED ||
	    wire_set_decode(&wire_txn_scope_set, v->scope, &scope))
		return false;
	for (size_t pos = 0; wire_txn_part_list_next(&scope.parts, &pos, &part);) {
		if (!has_majority(s, part.key))
			return true;
	}
	return false;
}

static bool has_undecidable_vote(const struct machine *m, struct bytes name)
{
	struct wire_dht_stored r;
	struct wire_dht_vote v;

	if (!record_read(m, name, &r))
		return false;
	for (size_t pos = 0; wire_dht_vote_list_next(&r.votes, &pos, &v);) {
		if (is_undecidable(m->sim, &v))
			return true;
	}
	return false;
}

/* Does every majority of the replicas of @key include one that @waits? */
static bool majorities_wait(struct sim *s, uint32_t key,
			    bool (*waits)(const struct machine *m, struct bytes name))
{
	struct bytes name = history_key(&s->history, key);
	uint32_t able = 0;

	for (uint32_t c = 0; c < s->plan.replicas; c++)
		able += replica_counts(s, key, c) && !waits(s->replica[key][c], name);
	return able <= s->plan.replicas / 2;
}

static bool is_superseded(const struct sim *s, const struct ring *owner, struct bytes key)
{
	for (const struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		const struct ring *ring = owner_of(m, key);

		if (ring &&
		    ring_map_get(&ring->map, ring_arc(owner)->class, key) > ring_arc(owner)->epoch)
			return true;
	}
	return false;
}

static bool owns_lost_key(struct sim *s, const struct ring *owner)
{
	for (uint32_t key = 0; key < s->history.key_count; key++) {
		if (ring_arc_has(ring_arc(owner), history_key(&s->history, key)) &&
		    !is_promised(s, key))
			return true;
	}
	return false;
}

/* Must this owner resume, while its arc has another key without a majority? */
static bool awaits_whole_arc(const struct machine *m, struct bytes name)
{
	const struct ring *ring = owner_of(m, name);

	return !ring_leased_key(ring, name) && is_superseded(m->sim, ring, name) &&
	       owns_lost_key(m->sim, ring);
}

/* The chunks of a large value are in the first key range (Documentation/design/outage.rst). */
static bool awaits_chunks(const struct machine *m, struct bytes name)
{
	uint8_t chunk[DHT_CHUNK_KEY_LEN];
	struct wire_dht_stored r;

	return record_read(m, name, &r) && dht_head_len(r.value) &&
	       !has_majority(m->sim, dht_chunk_key(name, 0, chunk));
}

static bool succeeds(struct sim *s, enum history_kind kind, uint32_t key)
{
	struct history_op what = { .kind = kind, .key = key, .key_end = s->history.key_count };
	const struct machine *via = machine_any(s);
	struct client *c = client_auditor(s);

	if (!via->node || !machine_has_joined(via) || via->paused_until_ns > s->now_ns)
		return false;
	what.machine = via->index;
	client_call(c, &what);
	while (c->busy && sim_step(s))
		;
	return !c->status;
}

static void describe_record(const struct machine *m, struct bytes key)
{
	struct wire_dht_stored r;
	struct wire_dht_vote v;

	if (!record_read(m, key, &r))
		return;
	sim_say(m->sim, (int)m->index,
		"  record: version %" PRIx64 ", floors %" PRIx64 " and %" PRIx64, r.counter,
		r.floor, ring_horizon(node_ring(m->node))->floor);
	for (size_t pos = 0; wire_dht_vote_list_next(&r.votes, &pos, &v);)
		sim_say(m->sim, (int)m->index,
			"  vote %" PRIx64 ": state %u, accepted %d, abort %d, unsure %d", v.counter,
			v.state, v.has_accepted_round, v.abort, v.unsure);
}

static void describe_owners(struct sim *s, uint32_t key)
{
	struct bytes name = history_key(&s->history, key);

	for (const struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		const struct ring *ring = owner_of(m, name);
		struct ring_epochs e;

		if (!ring)
			continue;
		ring_epochs(ring, name, &e);
		sim_say(s, (int)m->index,
			"owner in class %u: leased %d, lost ranges %u, takeover %d, was %d",
			m->view.arc.class, ring_leased_key(ring, name), ring->repair.status.lost.n,
			ring->claim.phase, ring->hard.has_was);
		describe_record(m, name);
		for (uint8_t c = 0; c < e.n; c++)
			sim_say(s, (int)m->index, "  class %u: epoch %llx, confirmed %llx", c,
				(unsigned long long)e.v[c],
				(unsigned long long)ring_map_get(ring_history_confirmed(ring), c,
								 name));
	}
}

static void check_key(struct sim *s, uint32_t key, uint64_t until_ns)
{
	/* A request may fail for other reasons, such as the choice of its node. */
	for (uint32_t tries = 0; !s->failed && is_promised(s, key); tries++) {
		if (succeeds(s, HISTORY_GET, key) && succeeds(s, HISTORY_PUT, key)) {
			paths_take(s, "sim_minority_dead");
			return;
		}
		if (s->now_ns >= until_ns && tries >= 20) {
			if (majorities_wait(s, key, has_undecidable_vote) ||
			    majorities_wait(s, key, awaits_whole_arc) ||
			    majorities_wait(s, key, awaits_chunks))
				return;
			describe_owners(s, key);
			sim_fail(
				s, "available",
				"key %u has a majority of intact replicas, but fails with error %d",
				key, client_auditor(s)->status);
		}
		sim_run_until(s, s->now_ns + RETRY_NS);
	}
}

/* A change of the replica count needs all members. */
static bool applies(const struct sim *s)
{
	for (const struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		const struct ring *ring = m->node ? node_ring(m->node) : NULL;

		if (ring && ring->hard.has_arc &&
		    reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_FREEZE))
			return false;
	}
	return s->plan.replicas >= 3 && !s->plan.steady && !s->operator.refounding && !s->failed;
}

void check_available(struct sim *s)
{
	uint64_t until_ns = s->now_ns + BOUND_NS;

	if (!applies(s))
		return;
	for (uint32_t i = 0; i < (s->plan.replicas - 1) / 2; i++) {
		uint32_t host = machine_host(machine_any(s));

		for (struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
			if (m->node && machine_host(m) == host)
				machine_crash(m, true);
		}
	}
	aging_outage(s);
	for (uint32_t key = 0; key < s->history.key_count; key++)
		check_key(s, key, until_ns);
	for (struct machine *m = s->machines; m < s->machines + s->plan.nodes && !s->failed; m++) {
		if (!m->node && !m->gone)
			machine_boot(m);
	}
}
