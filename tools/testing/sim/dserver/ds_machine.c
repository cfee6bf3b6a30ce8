// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Machines die, or are cut off for a while, and others go on with their connections. Programs have
 * them copied; whatever a client was told must be known wherever its connection goes on. Meanwhile
 * connections move (../copies has requests and replies, but no moves).
 */
#include "chance.h"
#include "ds.h"

#define ROUNDS	   3
#define STEP_NS	   (100 * ENV_MS)
/* Everything is as it should be when nothing has happened for so long. */
#define SETTLED_NS (60 * ENV_SEC)
#define TROUBLE_NS (300 * ENV_MS)
#define LOOK_NS	   (10 * ENV_MS)
/* Everybody has heard that a keeper has lost its copies. */
#define NOTICED_NS (3 * ENV_SEC)
/* Until a machine is missed, hardly; until it is given up, and what it had goes on. */
#define MISSED_NS  (DSERVER_SUSPECT_NS - DSERVER_BEAT_NS)
#define GONE_NS	   (DSERVER_FAIL_NS + 15 * ENV_SEC)
/* Connections still move when it is back. */
#define BACK_NS	   (DSERVER_LINGER_NS + 2 * ENV_SEC)

/* The only socket of a connection, or NULL. */
static const struct ds_sock *only_sock(const struct ds_world *w, uint32_t conn)
{
	const struct ds_sock *only = NULL;

	for (uint32_t i = 0; i < DS_NODES; i++) {
		const struct ds_sock *s = &w->node[i].sock[conn];

		if (s->here && only)
			return NULL;
		if (s->here)
			only = s;
	}
	return only;
}

static bool conn_settled(const struct ds_world *w, uint32_t conn)
{
	const struct ds_sock *s = only_sock(w, conn);
	const struct ds_client *cl = &w->client[conn];

	for (uint32_t i = 0; i < DS_NODES; i++) {
		if (w->node[i].gate[conn].here)
			return false;
	}
	return s && s->copied && !s->waits && cl->acked == cl->sent && cl->told == cl->sent;
}

/* What a connection needs to survive its machine is there before a machine dies. */
static void settle(struct ds_world *w)
{
	uint64_t until_ns = w->now_ns + SETTLED_NS;
	struct dserver_move_info info;
	uint32_t c = 0, moving;

	w->working = w->moving = false;
	ds_run_until(w, w->now_ns + NOTICED_NS);
	do {
		ds_run_until(w, w->now_ns + STEP_NS);
		moving = 0;
		for (uint32_t i = 0; i < DS_NODES; i++) {
			uint32_t pos = 0;

			moving += dserver_move_next(w->node[i].core, &pos, &info);
		}
		for (c = 0; c < DS_CONNS && conn_settled(w, c); c++)
			;
	} while (!w->failed && (moving || c < DS_CONNS) && w->now_ns < until_ns);
	for (uint32_t i = 0; c < DS_CONNS && i < DS_NODES; i++) {
		const struct ds_sock *s = &w->node[i].sock[c];

		ds_say(w, "n%u, c%u: gate %d socket %d copied %d waits %d counted %u told %u of %u",
		       i, c, w->node[i].gate[c].here, s->here, s->copied, s->waits, s->app,
		       w->client[c].told, w->client[c].sent);
	}
	if (moving || c < DS_CONNS)
		ds_fail(w, "ds-copy", "c%u is not whole, and copied, in the end", c % DS_CONNS);
	for (c = 0; c < DS_CONNS; c++)
		w->client[c].lost = false;
	w->working = true;
}

/* Of the contact node for somebody: he hears no more than how things are half a second later. */
static void news_lost(struct ds_world *w)
{
	w->link[w->front][rng_below(&w->rng, DS_NODES)].epoch++;
	w->link[rng_below(&w->rng, DS_NODES)][rng_below(&w->rng, DS_NODES)].epoch++;
}

static void trouble_tick(void *ctx, uint64_t arg)
{
	struct ds_world *w = ctx;

	if (w->moving && rng_below(&w->rng, 2))
		news_lost(w);
	else if (w->moving)
		ds_move_some(w);
	ds_after(w, chance_exp(&w->rng, TROUBLE_NS), trouble_tick, w, 0);
}

static void dies(struct ds_node *n)
{
	ds_say(n->w, "n%u: the machine dies", n->index);
	n->dead = n->died = true;
	for (uint32_t c = 0; c < DS_CONNS; c++) {
		n->sock[c] = (struct ds_sock){ .here = false };
		n->gate[c] = (struct ds_gate){ .here = false };
	}
	ds_crash(n);
}

/* Nothing gets there, or from there, for so long. */
static void cut_off(struct ds_node *n, uint64_t for_ns)
{
	struct ds_world *w = n->w;

	ds_say(w, "n%u is cut off for %llu ms", n->index, (unsigned long long)(for_ns / ENV_MS));
	n->dead = true;
	for (uint32_t i = 0; i < DS_NODES; i++) {
		w->link[i][n->index].cut_until_ns = w->now_ns + for_ns;
		w->link[n->index][i].cut_until_ns = w->now_ns + for_ns;
	}
	if (for_ns < GONE_NS)
		return;
	n->died = true;
	for (uint32_t c = 0; c < DS_CONNS; c++) {
		n->sock[c].replaced = n->sock[c].here;
		n->sock[c].replaced_at = n->sock[c].number;
	}
}

/* So shortly that nobody misses it; what it knew of copies is lost. */
static void restart_agent(struct ds_node *n)
{
	struct ds_world *w = n->w;

	w->working = rng_below(&w->rng, 2);
	ds_crash(n);
	ds_run_until(w, w->now_ns + rng_below(&w->rng, MISSED_NS));
	if (!w->failed)
		ds_boot(n);
}

static bool find_move(const struct ds_node *n, uint32_t conn, struct dserver_move_info *out)
{
	uint32_t pos = 0;

	while (dserver_move_next(n->core, &pos, out)) {
		if (ds_conn_index(&out->conn) == conn)
			return true;
	}
	return false;
}

/* A gate that only the memory of an agent knows: of a connection that it takes over, or has lost. */
static bool is_loose(const struct ds_node *n, uint32_t conn)
{
	struct dserver_move_info m;

	if (!n->core || !n->gate[conn].here)
		return false;
	/* A move from here only diverts. The connection can fail over to here while it lingers. */
	return !find_move(n, conn, &m) || (m.outgoing && n->gate[conn].in != DSERVER_DIVERT);
}

static struct ds_node *loose_node(struct ds_world *w)
{
	for (uint32_t i = 0; i < DS_NODES * DS_CONNS; i++) {
		if (is_loose(&w->node[i / DS_CONNS], i % DS_CONNS))
			return &w->node[i / DS_CONNS];
	}
	return NULL;
}

/* Nothing is promised when two agents have forgotten who has a connection. */
static bool may_forget(const struct ds_node *n)
{
	for (uint32_t c = 0; c < DS_CONNS; c++) {
		if (n->sock[c].replaced && n->w->client[c].lost)
			return false;
	}
	return true;
}

/* An agent dies while it has such a gate. With it goes the last copy of what it was taking over. */
static void strike_loose(struct ds_world *w, uint64_t until_ns)
{
	struct ds_node *n = NULL;

	while (!w->failed && !n && w->now_ns < until_ns) {
		ds_run_until(w, w->now_ns + LOOK_NS);
		n = loose_node(w);
	}
	if (!n)
		return;
	ds_run_until(w, w->now_ns + rng_below(&w->rng, TROUBLE_NS));
	if (w->failed || !may_forget(n))
		return;
	for (uint32_t c = 0; c < DS_CONNS; c++)
		w->client[c].lost |= is_loose(n, c) && n->gate[c].in != DSERVER_DROP &&
				     (!n->sock[c].held_by_app || n->sock[c].parked);
	restart_agent(n);
}

static void strike_machine(struct ds_world *w)
{
	struct ds_node *n = &w->node[1 + rng_below(&w->rng, DS_SERVERS)];
	uint64_t down_ns = GONE_NS + rng_below(&w->rng, GONE_NS);

	switch (rng_below(&w->rng, 4)) {
	case 0:
		ds_say(w, "n%u drains for a while", n->index);
		ds_member_state(w, n->index, WIRE_DS_MEMBER_STATE_DRAINING);
		break;
	case 1:
		down_ns =
			chance_between(&w->rng, DSERVER_PROBE_NS, MISSED_NS + 2 * DSERVER_BEAT_NS);
		cut_off(n, down_ns);
		break;
	case 2:
		cut_off(n, down_ns);
		break;
	default:
		dies(n);
		break;
	}
	w->moving = true;
	/* A connection on which nothing happens is not copied again and again. */
	w->working = rng_below(&w->rng, 2);
	down_ns += w->now_ns;
	if (rng_below(&w->rng, 2))
		strike_loose(w, down_ns);
	if (w->now_ns < down_ns)
		ds_run_until(w, down_ns);
	n->dead = false;
	if (!w->failed && !n->core)
		ds_boot(n);
	ds_member_state(w, n->index, WIRE_DS_MEMBER_STATE_ACTIVE);
	if (rng_below(&w->rng, 2))
		strike_loose(w, w->now_ns + BACK_NS);
	ds_run_until(w, w->now_ns + rng_below(&w->rng, BACK_NS));
}

void ds_machines_act(struct ds_world *w)
{
	w->copies = true;
	for (uint32_t i = 1; i < DS_NODES; i++)
		ds_member_state(w, i, WIRE_DS_MEMBER_STATE_ACTIVE);
	for (uint32_t i = 0; i < DS_NODES; i++) {
		for (uint32_t c = 0; c < DS_CONNS; c++) {
			if (w->node[i].sock[c].here)
				ds_copy(&w->node[i], c);
		}
	}
	ds_after(w, TROUBLE_NS, trouble_tick, w, 0);
	for (int i = 0; i < ROUNDS && !w->failed; i++) {
		settle(w);
		if (!w->failed && rng_below(&w->rng, 2)) {
			restart_agent(&w->node[1 + rng_below(&w->rng, DS_SERVERS)]);
			settle(w);
		}
		ds_run_until(w, w->now_ns + rng_below(&w->rng, 3 * STEP_NS));
		if (!w->failed)
			strike_machine(w);
	}
	if (!w->failed)
		settle(w);
	if (!w->failed)
		ds_check_end(w);
}
