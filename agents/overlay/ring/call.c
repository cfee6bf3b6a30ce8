// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/call.h>

#include <overlay/ring/ring_priv.h>

static void call_fire(void *ctx)
{
	struct ring_call *call = ctx;

	xassert(call->active);
	ring_call_stop(call);
	call->ring->count.calls_expired++;
	call->ended(call, NULL, NULL);
}

void ring_call_init(struct ring_call *call, struct ring *ring,
		    void (*ended)(struct ring_call *call, const struct env_peer *from,
				  const void *answer),
		    void *ctx)
{
	xassert(ring && ended);
	memset(call, 0, sizeof(*call));
	call->ring = ring;
	call->ended = ended;
	call->ctx = ctx;
	call->timer.fire = call_fire;
	call->timer.ctx = call;
}

static uint64_t call_begin(struct ring_call *call, uint16_t expect, uint64_t timeout_ns)
{
	struct ring *ring = call->ring;

	xassert(call->ended);
	ring_call_stop(call);
	call->active = true;
	call->expect = expect;
	call->sent_ns = 0;
	call->id = ++ring->calls.seq;
	cds_list_add_tail(&call->node, &ring->calls.list);
	env_timer_set(ring->env, &call->timer, timeout_ns);
	return call->id;
}

const struct rtt_table *ring_rtts(const struct ring *ring)
{
	return &ring->suspect->rtts;
}

uint64_t ring_rtt_ns(const struct ring *ring, const struct xos_addr *peer)
{
	return rtt_table_path_ns(&ring->suspect->rtts, peer, env_now(ring->env));
}

uint64_t ring_timeout_ns(const struct ring *ring, const struct xos_addr *peer)
{
	return max_u64(ring->cfg.hop_ns,
		       rtt_table_timeout_ns(&ring->suspect->rtts, peer, env_now(ring->env)));
}

uint64_t ring_call_start(struct ring_call *call, uint16_t expect, uint64_t timeout_ns)
{
	/* The second round trip is for a retransmission on the stream. */
	return call_begin(call, expect, timeout_ns + 2 * ring_rtt_ns(call->ring, NULL));
}

uint64_t ring_call_to(struct ring_call *call, uint16_t expect, const struct xos_addr *peer)
{
	call_begin(call, expect, ring_timeout_ns(call->ring, peer));
	call->sent_ns = env_now(call->ring->env);
	return call->id;
}

static void late_add(struct ring_late *late, const struct ring_call *call)
{
	late->call[late->next].id = call->id;
	late->call[late->next].sent_ns = call->sent_ns;
	late->next = (late->next + 1) % RING_LATE_MAX;
}

/* Clears *@sent_ns, so that a duplicate of the response is no second sample. */
static void sample(struct ring *ring, const struct env_peer *from, uint64_t *sent_ns)
{
	if (*sent_ns)
		rtt_table_add(&ring->suspect->rtts, &from->addr, *sent_ns, env_now(ring->env));
	*sent_ns = 0;
}

void ring_call_stop(struct ring_call *call)
{
	if (!call->active)
		return;
	xassert(call->ring);
	if (call->sent_ns)
		late_add(&call->ring->calls.late, call);
	call->active = false;
	cds_list_del(&call->node);
	env_timer_cancel(call->ring->env, &call->timer);
}

void ring_call_answer(struct ring *ring, uint64_t id, uint16_t type, const struct env_peer *from,
		      const void *answer)
{
	struct ring_call *call;

	xassert(answer);
	cds_list_for_each_entry(call, &ring->calls.list, node) {
		if (call->id != id || call->expect != type)
			continue;
		sample(ring, from, &call->sent_ns);
		ring_call_stop(call);
		call->ended(call, from, answer);
		return;
	}
	ring->count.answers_late++;
	for (uint32_t i = 0; i < RING_LATE_MAX; i++) {
		if (ring->calls.late.call[i].id == id)
			sample(ring, from, &ring->calls.late.call[i].sent_ns);
	}
}
