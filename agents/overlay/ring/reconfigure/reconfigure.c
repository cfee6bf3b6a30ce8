// SPDX-License-Identifier: GPL-2.0-or-later
/* Setup, the hard state, and the dispatch of messages. */
#include <overlay/ring/reconfigure/reconfigure_priv.h>

size_t reconfigure_size(void)
{
	return sizeof(struct ring_reconfigure) + change_coordinator_size() +
	       change_decision_size() + change_feeds_size() + 128;
}

void reconfigure_init(struct ring *ring, struct arena *arena)
{
	struct ring_reconfigure *rc = arena_alloc(arena, sizeof(*rc));

	ring->reconfigure = rc;
	rc->ticket = ring->grantor.life;
	rc->timer = (struct env_timer){ .fire = change_part_poll, .ctx = ring };
	change_coordinator_init(ring, arena);
	change_decision_init(ring, arena);
	rc->feeds = arena_alloc(arena, change_feeds_size());
}

void reconfigure_user_set(struct ring *ring, const struct reconfigure_user *user)
{
	ring->reconfigure->user = *user;
}

const struct reconfigure_counters *reconfigure_counters(const struct ring *ring)
{
	return &ring->reconfigure->count;
}

const struct grid_record *reconfigure_record(const struct ring *ring)
{
	return &ring->link->record;
}

/*
 * The class that the owners of @class have after the commit. The first dropped classes substitute for
 * the vacant ones that remain.
 */
uint8_t change_class_after(const struct change_plan *plan, uint8_t class)
{
	uint32_t wanted = plan->vacant & ((1U << plan->replicas) - 1);

	if (class < plan->replicas || plan->vacant >> class & 1)
		return class;
	for (uint8_t c = plan->replicas; c < class && wanted; c++) {
		if (!(plan->vacant >> c & 1))
			wanted &= wanted - 1;
	}
	return wanted ? (uint8_t)__builtin_ctz(wanted) : class;
}

/* The result borrows @plan. */
struct wire_reconfigure_plan change_plan_wire(const struct change_plan *plan)
{
	return (struct wire_reconfigure_plan){ .change = plan->change,
					       .replicas = plan->replicas,
					       .epoch = plan->epoch,
					       .recovered = plan->recovered,
					       .rtt_ms = plan->rtt_ms,
					       .vacant = plan->vacant,
					       .has_vacant = plan->vacant,
					       .heads = { .v = plan->head, .n = plan->head_n } };
}

void change_plan_get(struct change_plan *plan, const struct wire_reconfigure_plan *in)
{
	size_t pos = 0;

	*plan = (struct change_plan){ .change = in->change,
				      .replicas = in->replicas,
				      .epoch = in->epoch,
				      .recovered = in->recovered,
				      .vacant = in->vacant,
				      .rtt_ms = in->rtt_ms };
	while (plan->head_n < RING_CLASSES_MAX &&
	       wire_node_list_next(&in->heads, &pos, &plan->head[plan->head_n]))
		plan->head_n++;
}

struct bytes reconfigure_encode(const struct ring *ring, uint8_t *mem)
{
	const struct change_part *p = &ring->reconfigure->part;
	struct buf out = buf_of(mem, RECONFIGURE_STORED_MAX);
	uint8_t record[GRID_RECORD_LEN];
	const struct wire_reconfigure_stored s = {
		.record = bytes_of(record, sizeof(record)),
		.plan = change_plan_wire(&p->plan),
		.has_plan = p->step == STEP(SEAL) && !MUTANT(reconfigure_seal_volatile),
		.role = p->role,
		.class = p->class,
		.promised = p->promised,
		.accepted = p->accepted,
		.commit = p->commit,
		.damaged = p->damaged,
	};
	int err = 0;

	grid_record_encode(&ring->link->record, record);
	if (s.has_plan || ring->link->record.generation)
		err = wire_set_encode(&wire_reconfigure_stored_set, &s, &out);
	xassert(!err);
	return buf_bytes(&out);
}

int reconfigure_load(struct ring *ring, struct bytes stored)
{
	struct ring_reconfigure *rc = ring->reconfigure;
	struct wire_reconfigure_stored s;

	if (!stored.len)
		return 0;
	if (wire_set_decode(&wire_reconfigure_stored_set, stored, &s) ||
	    s.record.len != GRID_RECORD_LEN)
		return -EBADMSG;
	ring->link->record = grid_record_decode(s.record.data);
	if (!s.has_plan)
		return 0;
	rc->part = (struct change_part){ .role = s.role,
					 .class = s.class,
					 .step = STEP(SEAL),
					 .promised = s.promised,
					 .accepted = s.accepted,
					 .damaged = s.damaged,
					 .commit = s.commit };
	change_plan_get(&rc->part.plan, &s.plan);
	change_decide(ring, false);
	return 0;
}

bool reconfigure_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_reconfigure_request request;
		struct wire_reconfigure_report report;
		struct wire_reconfigure_fetch fetch;
		struct wire_reconfigure_page page;
		struct wire_reconfigure_ballot ballot;
		struct wire_reconfigure_vote vote;
		struct wire_reconfigure_progress progress;
		struct wire_reconfigure_cancel cancel;
	} m;

	if (!wire_reconfigure_request_body_decode(h, &m.request))
		change_part_request(ring, from, &m.request);
	else if (!wire_reconfigure_report_body_decode(h, &m.report))
		change_report_recv(ring, from, &m.report);
	else if (!wire_reconfigure_fetch_body_decode(h, &m.fetch))
		change_fetch_recv(ring, from, &m.fetch);
	else if (!wire_reconfigure_page_body_decode(h, &m.page))
		change_page_recv(ring, from, &m.page);
	else if (!wire_reconfigure_ballot_body_decode(h, &m.ballot))
		change_ballot_recv(ring, from, &m.ballot);
	else if (!wire_reconfigure_vote_body_decode(h, &m.vote))
		change_vote_recv(ring, from, &m.vote);
	else if (!wire_reconfigure_progress_body_decode(h, &m.progress))
		change_progress_recv(ring, from, &m.progress);
	else if (!wire_reconfigure_cancel_body_decode(h, &m.cancel))
		change_cancel(ring, m.cancel.command);
	else
		return h->type == WIRE_RECONFIGURE_NOTICE;
	return true;
}
