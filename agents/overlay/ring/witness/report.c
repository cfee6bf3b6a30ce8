// SPDX-License-Identifier: GPL-2.0-or-later
/* Encoding and sending of reports. */
#include <overlay/ring/witness/witness_priv.h>

#define TAG_BITS 3

_Static_assert(WITNESS_TAG_FOREIGN < 1 << TAG_BITS, "a tag does not fit into a query id");

void witness_place_get(struct witness_place *out, const struct wire_ring_place *in)
{
	xassert(in->machine.len < RING_NAME_MAX);
	*out = (struct witness_place){ .addr = in->addr };
	if (in->machine.len)
		memcpy(out->machine, in->machine.data, in->machine.len);
}

struct wire_ring_place witness_place_wire(const struct witness_place *p)
{
	return (struct wire_ring_place){ .addr = p->addr, .machine = bytes_str(p->machine) };
}

void witness_incarnation_get(struct witness_incarnation *out,
			     const struct wire_ring_incarnation *in)
{
	out->disk = in->disk;
	out->nonce = in->nonce;
	out->generation = in->generation;
	witness_place_get(&out->place, &in->place);
}

struct wire_ring_incarnation witness_incarnation_wire(const struct witness_incarnation *i)
{
	return (struct wire_ring_incarnation){ .disk = i->disk,
					       .nonce = i->nonce,
					       .generation = i->generation,
					       .place = witness_place_wire(&i->place) };
}

static struct wire_ring_report report_make(struct witness *w)
{
	const struct ring *ring = w->ring;

	/* A clock that has just been stepped must not claim its former rank. */
	witness_clock_poll(w);
	return (struct wire_ring_report){
		.grid = ring->hard.grid,
		.self = witness_incarnation_wire(&w->self),
		.base = w->base,
		.wall = env_wall(w->env) / 1000,
		.time = ring_clock_time(&w->clock),
		.rank = (uint8_t)ring_clock_rank(&w->clock),
		.client = ring->cfg.client,
		.serving = ring_complete(ring) && ring_leased(ring),
		.was = w->was,
		.has_was = w->was.port && !xos_addr_eq(&w->was, &w->self.place.addr),
		.superseded = witness_place_wire(&w->other),
		.has_superseded = w->phase == WITNESS_SUPERSEDED,
	};
}

/*
 * Always by stream. Datagrams of this type only prove that some member sent them, and those of a
 * copy would advance the replay window that peers keep for the original.
 */
void witness_request(struct witness *w, const struct xos_addr *to, uint32_t tag,
		     const struct witness_place *copy)
{
	struct wire_ring_describe m = {
		.grid = tag == WITNESS_TAG_FOREIGN ? 0 : w->ring->hard.grid,
		.query_id = w->salt + (env_now(w->env) << TAG_BITS | tag),
		.report = report_make(w),
		.has_report = true,
		.has_copy = copy,
	};

	if (copy)
		m.copy = witness_place_wire(copy);
	w->count.reports++;
	ring_link_send(w->ring->link, &wire_ring_describe_msg, &m,
		       &(struct env_peer){ .addr = *to }, true);
}

void witness_respond(struct witness *w, const struct env_peer *to, uint64_t query_id,
		     struct wire_ring_describe_answer *a)
{
	const struct ring_hard *h = &w->ring->hard;

	a->grid = h->grid;
	a->query_id = query_id;
	a->replicas = h->replicas ? h->replicas : 1;
	a->complete = h->complete;
	a->report = report_make(w);
	a->has_report = true;
	ring_link_send(w->ring->link, &wire_ring_describe_answer_msg, a, to, true);
}

/* Return: false unless witness_request() made the id after this start. */
bool witness_query_get(const struct witness *w, uint64_t query_id, uint32_t *tag, uint64_t *sent_ns)
{
	*tag = (uint32_t)((query_id - w->salt) & ((1u << TAG_BITS) - 1));
	*sent_ns = (query_id - w->salt) >> TAG_BITS;
	return *sent_ns >= w->started_ns && *sent_ns <= env_now(w->env);
}
