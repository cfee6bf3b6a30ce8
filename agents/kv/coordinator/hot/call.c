// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests to a kernel, their replies and timeouts. */
#include <kv/coordinator/hot/hot_priv.h>

#include <common/base/be.h>

/* A reply is awaited for RPC_NEAR_NS and two round trips, but at most this long. */
#define WAIT_MAX_NS (200 * ENV_MS)
/* Then for this long again: this process may have been the one that was delayed. */
#define POLL_NS	    ENV_MS

void hot_call_stop(struct hot_call *call)
{
	if (!call->hot)
		return;
	env_timer_cancel(call->hot->dht->env, &call->timer);
	cds_list_del(&call->node);
	call->hot = NULL;
}

static void call_expired(void *ctx)
{
	struct hot_call *call = ctx;
	struct hot *hot = call->hot;

	if (!call->polled) {
		call->polled = true;
		env_timer_set(hot->dht->env, &call->timer, POLL_NS);
		return;
	}
	hot->count.timeouts++;
	if (call->keys.number == call->peer->keys.number) {
		call->peer->overdue = call->counter;
		call->peer->overdue_ns = call->sent_ns;
	}
	hot_call_stop(call);
	call->done(call, NULL);
}

void hot_call_start(struct hot *hot, struct hot_call *call, struct hot_peer *peer, uint16_t kind,
		    struct bytes body, uint32_t result_max)
{
	uint64_t wait_ns = RPC_NEAR_NS + 2 * peer->rtt.mean_ns;
	const struct hot_request q = { (uint16_t)(peer - hot->peer), kind, ++peer->counter, body,
				       result_max };
	uint8_t out[HOT_DGRAM_MAX];
	struct env *env = hot->dht->env;

	xassert(!call->hot);
	call->hot = hot;
	call->peer = peer;
	call->keys = peer->keys;
	call->counter = q.counter;
	call->polled = false;
	call->sent_ns = env_now(env);
	call->timer = (struct env_timer){ .fire = call_expired, .ctx = call };
	cds_list_add_tail(&call->node, &hot->calls);
	env_timer_set(env, &call->timer, wait_ns < WAIT_MAX_NS ? wait_ns : WAIT_MAX_NS);
	hot->host.send(hot->host.ctx, &peer->peer.addr, hot_request_seal(&call->keys, &q, out));
}

static struct hot_call *call_find(struct hot *hot, const struct hot_peer *p, struct bytes reply,
				  struct hot_reply *plain)
{
	uint32_t counter = be32_load(reply.data + XOS_READ_OFF_COUNTER);
	struct hot_call *call;

	cds_list_for_each_entry(call, &hot->calls, node) {
		if (call->peer == p && (call->counter == counter || MUTANT(hot_reply_replayed)) &&
		    hot_reply_open(&call->keys, reply, plain))
			return call;
	}
	return NULL;
}

static void rtt_sample(struct hot *hot, struct hot_peer *p, uint64_t sent_ns)
{
	rtt_add(&p->rtt, env_now(hot->dht->env) - sent_ns);
}

/* A reply to the request that timed out, or to a later one, shows that the kernel is there. */
static void overdue_clear(struct hot *hot, struct hot_peer *p, struct bytes reply)
{
	uint32_t counter = be32_load(reply.data + XOS_READ_OFF_COUNTER);
	struct hot_reply plain;

	if (!p->overdue || counter < p->overdue || !hot_reply_open(&p->keys, reply, &plain))
		return;
	if (counter == p->overdue)
		rtt_sample(hot, p, p->overdue_ns);
	p->overdue = 0;
}

static struct hot_peer *reply_peer(struct hot *hot, struct bytes in)
{
	if (!hot_reply_plausible(in) || be16_load(in.data + XOS_READ_OFF_COOKIE) >= hot->peers_n)
		return NULL;
	return &hot->peer[be16_load(in.data + XOS_READ_OFF_COOKIE)];
}

void hot_recv_dgram(struct hot *hot, struct bytes dgram)
{
	struct hot_peer *p = reply_peer(hot, dgram);
	struct hot_reply plain;
	struct hot_call *call = p ? call_find(hot, p, dgram, &plain) : NULL;

	if (p)
		overdue_clear(hot, p, dgram);
	if (!call) {
		hot->count.dropped++;
		return;
	}
	rtt_sample(hot, p, call->sent_ns);
	hot_call_stop(call);
	call->done(call, &plain.result);
}
