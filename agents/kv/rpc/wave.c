// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * When batches are sent. A message costs as much as several entries, and one with requests for votes also
 * costs a sync. A node with many clients therefore sends to all destinations together, in waves, once most
 * of its clients have a request queued. The results of one wave clock the next.
 */
#include <kv/rpc/rpc_priv.h>

/* With fewer operations than this, nothing waits for a wave. Votes need fewer with a low ops_max. */
#define VOTE_CLIENTS_MIN 12
#define VOTE_CLIENTS_FEW 4
#define READ_CLIENTS_MIN 32
/*
 * Sixteenths of the clients that a wave waits for. Without other coordinators the replicas would be idle
 * meanwhile, so the clients then alternate in two halves.
 */
#define SHARE_SHARED	 14
#define SHARE_ALONE	 7
/* Another coordinator counts as active for this long after a request. */
#define SHARED_NS	 (100 * ENV_MS)
/* An entry waits one round trip up to HOLD_NS, or as long as requests queue at the replicas. */
#define HOLD_NS		 (4 * ENV_MS)
/* Entries that no client waits for get at least this long. */
#define LATER_NS	 (2 * ENV_MS)

static bool wave_is_small(const struct rpc *rpc, enum rpc_when wave)
{
	const struct rpc_wave *w = &rpc->wave[wave];
	uint64_t votes =
		min_u64(max_u64(rpc->dht->cfg.ops_max / 8, VOTE_CLIENTS_FEW), VOTE_CLIENTS_MIN);

	return w->active + w->expected < (wave == RPC_VOTES ? votes : READ_CLIENTS_MIN);
}

static bool wave_is_full(const struct rpc *rpc, enum rpc_when wave)
{
	uint32_t share = rpc->since_ns[wave] < rpc->shared_until_ns ? SHARE_SHARED : SHARE_ALONE;
	const struct rpc_wave *w = &rpc->wave[wave];

	return wave_is_small(rpc, wave) || 16 * w->queued >= share * (w->active + w->expected);
}

uint64_t rpc_wave_hold_ns(const struct rpc_wave *w)
{
	return max_u64(min_u64(w->rtt_ns, HOLD_NS), min_u64(w->queueing_ns, HOLD_MAX_NS));
}

/* When the queued entries for @when are to be sent; 0 for at once. */
static uint64_t due_ns(const struct rpc *rpc, enum rpc_when when)
{
	if (when == RPC_NOW || (when == RPC_DECISIONS && wave_is_small(rpc, RPC_VOTES)))
		return 0;
	if (when >= RPC_WAVES && rpc->pending >> RPC_VOTES & 1)
		when = RPC_VOTES;
	if (when >= RPC_WAVES)
		return rpc->since_ns[when] +
		       max_u64(LATER_NS, rpc_wave_hold_ns(&rpc->wave[RPC_VOTES]));
	if (wave_is_full(rpc, when))
		return 0;
	return rpc->since_ns[when] + rpc_wave_hold_ns(&rpc->wave[when]);
}

static void timer_update(struct rpc *rpc, enum rpc_when when)
{
	uint64_t due, now;

	if (!rpc->due_ns || !(rpc->pending >> when & 1))
		return;
	due = due_ns(rpc, when);
	if (due >= rpc->due_ns)
		return;
	rpc->due_ns = due;
	now = due ? env_now(rpc->env) : 0;
	env_timer_set(rpc->env, &rpc->timer, due > now ? due - now : 0);
}

/* A wave leaves without some clients. Unless others keep arriving, those are doing something else. */
static void wave_expire(struct rpc *rpc, enum rpc_when wave)
{
	struct rpc_wave *w = &rpc->wave[wave];

	if (!wave_is_full(rpc, wave))
		w->expected = w->queued > 1 ? w->expected - (w->expected + 7) / 8 : 0;
}

static void waves_fire(void *ctx)
{
	struct rpc *rpc = ctx;
	uint64_t now = env_now(rpc->env);
	uint32_t due = 0;

	for (enum rpc_when when = 0; when <= RPC_NOW; when++) {
		if (!(rpc->pending >> when & 1) || due_ns(rpc, when) > now)
			continue;
		due |= 1u << when;
		if (when < RPC_WAVES)
			wave_expire(rpc, when);
		else if (when == RPC_DECISIONS && !(rpc->pending >> RPC_VOTES & 1))
			wave_expire(rpc, RPC_VOTES);
	}
	if (due >> RPC_VOTES & 1)
		due |= 1u << RPC_DECISIONS | 1u << RPC_LATER;
	rpc->pending &= ~due;
	rpc->due_ns = UINT64_MAX;
	rpc_batches_send(rpc, due);
	if (cds_list_empty(&rpc->waiting))
		rpc->pending = 0;
	for (enum rpc_when when = 0; when < RPC_NOW; when++) {
		if (when < RPC_WAVES && !(rpc->pending >> when & 1))
			rpc->wave[when].queued = 0;
		timer_update(rpc, when);
	}
}

void rpc_wave_queued(struct rpc *rpc, enum rpc_when when)
{
	if (rpc->pending >> when & 1)
		return;
	rpc->pending |= 1u << when;
	rpc->since_ns[when] = env_now(rpc->env);
	timer_update(rpc, when);
}

bool rpc_plug(struct rpc *rpc)
{
	bool first = !(rpc->pending >> RPC_NOW & 1);

	rpc->pending |= 1u << RPC_NOW;
	return first;
}

void rpc_unplug(struct rpc *rpc)
{
	rpc->pending &= ~(1u << RPC_NOW);
	rpc_batches_send(rpc, 1u << RPC_NOW);
}

void rpc_wave_join(struct rpc *rpc, enum rpc_when wave)
{
	struct rpc_wave *w = &rpc->wave[wave];

	w->active++;
	w->queued++;
	w->expected -= w->expected > 0;
	timer_update(rpc, wave);
}

void rpc_wave_leave(struct rpc *rpc, enum rpc_when wave, bool returns)
{
	struct rpc_wave *w = &rpc->wave[wave];

	xassert(w->active);
	w->active--;
	w->queued -= w->queued > w->active;
	w->expected += returns;
	if (!returns)
		timer_update(rpc, wave);
}

void rpc_wave_sample(struct rpc_wave *w, uint64_t rtt_ns, uint64_t distance_ns)
{
	w->rtt_ns = (15 * w->rtt_ns + rtt_ns) / 16;
	w->queueing_ns =
		(15 * w->queueing_ns + min_u64(rtt_ns - distance_ns, 2 * HOLD_MAX_NS)) / 16;
}

void rpc_wave_shared(struct rpc *rpc)
{
	rpc->shared_until_ns = env_now(rpc->env) + SHARED_NS;
}

void rpc_waves_init(struct rpc *rpc)
{
	rpc->timer = (struct env_timer){ .fire = waves_fire, .ctx = rpc };
	rpc->due_ns = UINT64_MAX;
}
