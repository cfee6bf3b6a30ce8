// SPDX-License-Identifier: GPL-2.0-or-later
/* The witness record in the store. Earlier releases neither read nor change it. */
#include <overlay/ring/witness/witness_priv.h>

#include <common/wire/generated/common.h>

static struct bytes record_key(void)
{
	return bytes_str("r/witness");
}

/* Without a readable record the data directory counts as new, and no witness objects to it. */
void witness_load(struct witness *w)
{
	struct buf b = buf_of(w->ring->record, RING_RECORD_MAX);
	struct wire_ring_witness_record r;
	struct wire_ring_witnessed other;
	struct wire_node node;
	size_t pos = 0;

	if (store_get(w->ring->store, record_key(), &b) ||
	    wire_set_decode(&wire_ring_witness_record_set, buf_bytes(&b), &r))
		return;
	if (!w->cfg.accept_copy) {
		w->self.disk = r.self.disk;
		w->was = r.self.place.addr;
	}
	w->base = r.self.generation;
	w->self.generation = w->base;
	w->founded = r.founded;
	w->clock.latest_us = r.time;
	w->ring->current_s = r.current;
	while (wire_node_list_next(&r.witnesses, &pos, &node)) {
		struct witness_peer *p = witness_peer_add(w, &node.addr);

		if (p)
			p->id = node.id;
	}
	pos = 0;
	while (w->records_n < WITNESS_RECORDS &&
	       wire_ring_witnessed_list_next(&r.witnessed, &pos, &other)) {
		w->record[w->records_n].id = other.id;
		witness_incarnation_get(&w->record[w->records_n++].last, &other.last);
	}
}

static void record_encode(const struct witness *w, uint64_t generation, struct buf *out)
{
	struct wire_ring_witnessed witnessed[WITNESS_RECORDS];
	struct wire_node witnesses[WITNESS_PEERS];
	struct wire_ring_witness_record r = { .self = witness_incarnation_wire(&w->self),
					      .time = w->clock.latest_us,
					      .founded = w->founded,
					      .current = w->ring->current_s,
					      .has_current = true,
					      .witnesses = { .v = witnesses },
					      .witnessed = { .v = witnessed } };

	r.self.generation = generation;
	for (const struct witness_peer *p = w->peer; p < w->peer + WITNESS_PEERS; p++) {
		if (!xos_id_is_zero(&p->id))
			witnesses[r.witnesses.n++] = (struct wire_node){ p->id, p->place.addr };
	}
	for (const struct witness_record *o = w->record; o < w->record + w->records_n; o++) {
		if (o->last.nonce)
			witnessed[r.witnessed.n++] = (struct wire_ring_witnessed){
				.id = o->id, .last = witness_incarnation_wire(&o->last)
			};
	}
	if (wire_set_encode(&wire_ring_witness_record_set, &r, out))
		xassert(!"bounded lists fit their record");
}

static void saved(void *ctx, int status)
{
	struct witness *w = ctx;
	bool first = w->self.generation == w->base;

	w->saving = false;
	if (status) {
		ring_fail(w->ring, "the witness record could not be stored");
		return;
	}
	w->self.generation = w->saving_generation;
	/* From now on every copy that was made before this start is stale. */
	if (first && w->phase == WITNESS_RUNNING)
		witness_peers_report(w);
}

/* Store what has changed. When the store has no space, the next round tries again. */
void witness_save(struct witness *w)
{
	struct buf b = buf_of(w->ring->record, RING_RECORD_MAX);
	uint64_t writes = w->cfg.writes(w->cfg.ctx) + w->ring->changes + w->ring->map_ver;
	struct store_op op = { .key = record_key() };

	w->advance |= writes != w->writes && !MUTANT(witness_writes_not_counted);
	w->writes = writes;
	if (w->saving || !(w->dirty || w->advance) || w->ring->state == RING_FAILED ||
	    w->rollback == ROLLBACK_FOUND)
		return;
	w->saving_generation = w->self.generation + w->advance;
	record_encode(w, w->saving_generation, &b);
	op.value = buf_bytes(&b);
	w->ticket.done = saved;
	w->ticket.ctx = w;
	if (store_submit(w->ring->store, &op, 1, &w->ticket))
		return;
	w->saving = true;
	w->dirty = false;
	w->advance = false;
}
