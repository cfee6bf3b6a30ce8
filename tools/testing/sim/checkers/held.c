// SPDX-License-Identifier: GPL-2.0-or-later
#include "checkers/check.h"

#include <common/wire/generated/dht.h>

#include "machine.h"

/* Does a machine have a version of a key, or a newer one? */
static bool has(const struct machine *m, uint8_t class, struct bytes key,
		const struct dht_version *v)
{
	static uint8_t mem[PAGE_RECORD_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	uint8_t at[PAGE_KEY_MAX];
	struct wire_dht_stored r;
	struct wire_dht_vote vote;
	size_t pos = 0;

	for (uint32_t i = 0; i < m->sim->history.key_count; i++) {
		if (bytes_eq(history_key(&m->sim->history, i), key) &&
		    v->counter <= m->sim->history.collected[i].counter)
			return true;
	}
	if (store_get(storage_store(&m->disk), page_key(class, key, at), &b) ||
	    wire_set_decode(&wire_dht_stored_set, buf_bytes(&b), &r))
		return false;
	/* A commit is acknowledged while it is still a vote; it becomes the item later. */
	while (wire_dht_vote_list_next(&r.votes, &pos, &vote)) {
		/* An even writer marks a write that a later one of the same commit has replaced. */
		if (vote.write && vote.counter == v->counter &&
		    (vote.writer == v->writer || v->writer % 2 == 0))
			return true;
	}
	return r.counter > v->counter || (r.counter == v->counter && r.writer >= v->writer);
}

/* Owners that would be asked for the key now, and do not have what was acknowledged. */
void check_held(struct sim *s, uint32_t key)
{
	const struct dht_version *v = &s->history.acked[key];
	struct bytes name = history_key(&s->history, key);
	uint32_t without = 0;

	check_revived(s, key);
	if (!v->counter || s->failed)
		return;
	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		struct machine *m = &s->machines[i];
		const struct ring_arc *arc = m->node ? ring_arc(node_ring(m->node)) : NULL;

		without += arc && node_serves(m->node, arc->class, name) &&
			   !has(m, arc->class, name, v);
	}
	if (without > s->plan.replicas - (s->plan.replicas / 2 + 1))
		sim_fail(s, "held", "key %u: %u owners serve it without what was acknowledged", key,
			 without);
}

void check_held_all(struct sim *s)
{
	for (uint32_t key = 0; key < s->history.key_count && !s->failed; key++)
		check_held(s, key);
}

void check_takeover(struct machine *m, const struct ring_view *now)
{
	bool taken = now->arc.epoch > m->view.arc.epoch;
	const struct history *h = &m->sim->history;

	for (uint32_t key = 0; key < h->key_count && now->claiming; key++) {
		struct bytes name = history_key(h, key);
		bool owned = ring_arc_has(&now->arc, name);

		if (!m->view.claiming)
			m->owed[key] = h->acked[key];
		else if (!owned && node_serves(m->node, now->arc.class, name))
			sim_fail(m->sim, "takeover", "n%02u serves key %u while it copies",
				 m->index, key);
		else if (owned && taken && m->owed[key].counter &&
			 !(m->view.state == RING_OWNER && ring_arc_has(&m->view.arc, name)) &&
			 !has(m, now->arc.class, name, &m->owed[key]))
			sim_fail(m->sim, "takeover",
				 "n%02u took key %u without what was acknowledged", m->index, key);
	}
}

void held_acked(struct sim *s, uint32_t key, const struct dht_version *v)
{
	struct dht_version *old = &s->history.acked[key];

	if (v->counter > old->counter || (v->counter == old->counter && v->writer > old->writer))
		*old = *v;
	check_held(s, key);
}
