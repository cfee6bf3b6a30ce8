// SPDX-License-Identifier: GPL-2.0-or-later
/* Machines, their agents, and a run: one of them dies or is cut off, comes back, and another one does. */
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/wire/wire.h>
#include <dserver/core/tests/invariants.h>
#include <dserver/core/tests/members.h>

#include "chance.h"
#include "cp.h"

#define WALL_NS	    (1767225600ULL * ENV_SEC)
#define BEGIN_NS    (8 * ENV_SEC)
#define TROUBLES    4
#define FAULTS	    16
#define TROUBLE_NS  (14 * ENV_SEC)
#define GIVEN_UP_NS (DSERVER_FAIL_NS + 2 * ENV_SEC)
/* Until all agents have found each other, and all connections have a copy again. */
#define CALM_NS	    (12 * ENV_SEC)
#define EVENTS_MAX  4000000
#define SERVER_PORT 80
#define CLIENT_PORT 4000
/* About one run in five exposes a missing revocation. */
#define NONCE_RUNS  8

/* A message under way between two agents. */
struct message {
	struct cp_node *to;
	uint32_t from;
	size_t len;
	uint8_t data[];
};

void cp_say(struct cp_world *w, const char *fmt, ...)
{
	va_list args;

	if (!w->verbose)
		return;
	printf("%10.3f ms  ", (double)w->now_ns / 1e6);
	va_start(args, fmt);
	vprintf(fmt, args);
	va_end(args);
	putchar('\n');
}

void cp_fail(struct cp_world *w, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	run_fail(w->out, "copies", fmt, args);
	va_end(args);
	cp_say(w, "FAILED: %s", w->out->reason);
}

void cp_after(struct cp_world *w, uint64_t delay_ns, event_fn fire, void *ctx, uint64_t arg)
{
	events_add(&w->events, w->now_ns + delay_ns, fire, ctx, arg);
}

uint64_t cp_delay(struct cp_world *w)
{
	return chance_between(&w->rng, ENV_MS,
			      chance_hit(&w->rng, CHANCE_CERTAIN / 10) ? 200 * ENV_MS :
									 20 * ENV_MS);
}

struct xos_addr cp_addr(uint32_t node)
{
	return (struct xos_addr){ .ip = { 0x20, 1, 0xd, 0xb8, [15] = (uint8_t)(node + 1) },
				  .port = 7410 };
}

static struct xos_addr vip_addr(void)
{
	return (struct xos_addr){ .ip = { 0x20, 1, 0xd, 0xb8, [7] = 1 } };
}

void cp_conn(uint32_t conn, struct dserver_conn *out)
{
	out->vip = out->server = vip_addr();
	out->server.port = SERVER_PORT;
	out->client = (struct xos_addr){ .ip = { 0x20, 2, [15] = 1 },
					 .port = (uint16_t)(CLIENT_PORT + conn) };
}

uint32_t cp_index(const struct dserver_conn *conn)
{
	uint32_t c = conn->client.port - CLIENT_PORT;

	xassert(c < CP_CONNS);
	return c;
}

/* --- environment --------------------------------------------------------------------- */

static void message_arrives(void *ctx, uint64_t arg)
{
	struct message *m = ctx;
	struct cp_node *n = m->to;
	struct env_peer from = { .addr = cp_addr(m->from) };

	from.id.b[0] = (uint8_t)(m->from + 1);
	if (!n->dead && n->cut == n->w->node[m->from].cut) {
		dserver_recv(n->core, &from, bytes_of(m->data, m->len));
		dserver_check(n->core);
		cp_leave(n);
	}
	free(m);
}

static int node_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
		     struct bytes msg)
{
	struct cp_node *n = (struct cp_node *)env;
	uint32_t index = (uint32_t)to->ip[15] - 1;
	uint64_t *last = &n->w->last_ns[n->index][index];
	struct message *m = malloc(sizeof(*m) + msg.len);
	uint64_t at = n->w->now_ns + cp_delay(n->w);

	/* A contact node that waits for its standby after a restart sends its claims to itself. */
	xassert(m && index < CP_NODES && (index != n->index || n->w->standby));
	*m = (struct message){ .to = &n->w->node[index], .from = n->index, .len = msg.len };
	memcpy(m->data, msg.data, msg.len);
	*last = at > *last ? at : *last + 1;
	at = *last;
	/* It was left in a broken stream, and arrives after the messages of the next one. */
	if (n->w->harsh && !rng_below(&n->w->rng, 50))
		at += chance_between(&n->w->rng, 1, 3 * ENV_SEC);
	events_add(&n->w->events, at, message_arrives, m, 0);
	return 0;
}

static void node_log(struct env *env, enum env_level level, enum env_subsys subsys, const char *fmt,
		     va_list args)
{
	struct cp_node *n = (struct cp_node *)env;
	char line[256];

	vsnprintf(line, sizeof(line), fmt, args);
	cp_say(n->w, "n%u log: %s", n->index, line);
}

/* --- machines -------------------------------------------------------------------------- */

static void node_wake(void *ctx, uint64_t arg)
{
	struct cp_node *n = ctx;
	struct env_timer *timer;

	n->wake_ns = UINT64_MAX;
	if (n->dead)
		return;
	while ((timer = timers_pop(&n->timers, n->w->now_ns)))
		timer->fire(timer->ctx);
	cp_leave(n);
}

/* The core was called: see when it wants to be called again. */
void cp_leave(struct cp_node *n)
{
	uint64_t next = timers_next(&n->timers);

	if (next >= n->wake_ns)
		return;
	n->wake_ns = next > n->w->now_ns ? next : n->w->now_ns;
	events_add(&n->w->events, n->wake_ns, node_wake, n, 0);
}

static void disk_wakeup(void *ctx);

static void disk_synced(void *ctx, uint64_t arg)
{
	struct cp_node *n = ctx;

	if (n->dead)
		return;
	/* What a ticket's end submits before the last one's wakes nobody. */
	if (store_mem_sync(n->disk, STORE_MEM_ALL))
		disk_wakeup(n);
	cp_leave(n);
}

static void disk_wakeup(void *ctx)
{
	struct cp_node *n = ctx;

	cp_after(n->w, ENV_MS, disk_synced, n, 0);
}

static void boot(struct cp_node *n)
{
	const struct dserver_roles roles = { 1, cp_addr(0),
					     n->w->standby ? cp_addr(1) : (struct xos_addr){} };
	struct xos_addr vip = vip_addr();
	struct dserver_config c = { .env = &n->env,
				    .store = store_mem_store(n->disk),
				    .ops = &cp_ops,
				    .ops_ctx = n,
				    .self = cp_addr(n->index),
				    .probe_ns = DSERVER_PROBE_NS };
	struct arena arena;

	snprintf(n->name, sizeof(n->name), "n%u", n->index);
	free(n->memory);
	n->memory = calloc(1, DSERVER_ARENA_LEN);
	xassert(n->memory);
	arena_init(&arena, n->memory, DSERVER_ARENA_LEN);
	c.arena = &arena;
	c.name = n->name;
	timers_init(&n->timers, n->slots, CP_TIMERS);
	n->wake_ns = UINT64_MAX;
	n->dead = false;
	n->core = dserver_init(&c);
	xassert(!dserver_roles_set(n->core, &vip, &roles));
	xassert(!dserver_recover(n->core));
	cp_leave(n);
}

/* Its power is cut. */
static void die(struct cp_node *n)
{
	cp_say(n->w, "n%u dies", n->index);
	n->dead = true;
	store_mem_crash(n->disk, 0);
	memset(n->gate, 0, sizeof(n->gate));
	for (uint32_t c = 0; c < CP_CONNS; c++)
		n->sock[c] = (struct cp_sock){ .life = n->sock[c].life };
}

/* Its programs and its kernel keep running. */
static void restart_agent(struct cp_node *n)
{
	cp_say(n->w, "n%u restarts its agent", n->index);
	store_mem_crash(n->disk, 0);
	boot(n);
	for (uint32_t c = 0; c < CP_CONNS; c++) {
		if (!xos_id_is_zero(&n->sock[c].tx))
			n->sock[c].here = false;
		if (n->sock[c].here)
			cp_app_copy(n, c);
	}
	cp_leave(n);
}

/* --- a run ------------------------------------------------------------------------------- */

static void run_until(struct cp_world *w, uint64_t until_ns)
{
	uint64_t steps = 0;
	struct event e;

	while (!w->out->failed && w->events.count && w->events.heap[0].at_ns < until_ns) {
		if (++steps > EVENTS_MAX)
			cp_fail(w, "does not come to rest");
		events_pop(&w->events, &e);
		w->now_ns = e.at_ns;
		w->hash = (w->hash ^ e.at_ns) * 0x9e3779b97f4a7c15ULL;
		e.fire(e.ctx, e.arg);
	}
	w->now_ns = until_ns;
}

static void begin(struct cp_world *w)
{
	struct xos_addr vip = vip_addr();

	for (uint32_t i = 0; i < CP_NODES; i++)
		boot(&w->node[i]);
	if (w->standby)
		run_until(w, BEGIN_NS / 4);
	for (uint32_t i = 1; i < CP_NODES; i++) {
		struct group_member m = { .addr = cp_addr(i), .weight = 1 };

		m.name_len = (uint8_t)snprintf((char *)m.name, sizeof(m.name), "n%u", i);
		xassert(dserver_member_set(w->node[0].core, &vip, &m,
					   GROUP_SET_ADDR | GROUP_SET_WEIGHT | GROUP_SET_STATE) >=
			0);
	}
	cp_leave(&w->node[0]);
	run_until(w, BEGIN_NS / 2);
	for (uint32_t c = 0; c < CP_CONNS; c++) {
		uint32_t at = 1 + (uint32_t)rng_below(&w->rng, CP_NODES - 1);

		w->node[0].table[c] = at;
		cp_sock_begin(&w->node[at], c);
		cp_app_copy(&w->node[at], c);
		cp_leave(&w->node[at]);
		cp_after(w, 1, cp_client_tick, w, c);
	}
	run_until(w, BEGIN_NS);
}

static void trouble(struct cp_world *w)
{
	struct cp_node *n = &w->node[1 + rng_below(&w->rng, CP_NODES - 1)];
	bool cut = rng_below(&w->rng, 2);

	run_until(w, w->now_ns + chance_between(&w->rng, 1, ENV_SEC));
	if (cut) {
		cp_say(w, "n%u is cut off", n->index);
		n->cut = true;
	} else {
		die(n);
	}
	/* Who comes back before it was given up has lost its connections, and nobody knows. */
	run_until(w, w->now_ns + chance_between(&w->rng, cut ? ENV_MS : GIVEN_UP_NS, TROUBLE_NS));
	cp_say(w, "n%u returns", n->index);
	n->cut = false;
	if (n->dead)
		boot(n);
	run_until(w, w->now_ns + TROUBLE_NS + CALM_NS);
}

/* The next fault may come before this one has been noticed. */
static void fault(struct cp_world *w)
{
	struct cp_node *n = &w->node[rng_below(&w->rng, CP_NODES)];
	uint64_t kind = rng_below(&w->rng, 8);

	if (n->dead) {
		boot(n);
	} else if (!kind) {
		die(n);
	} else if (kind < 3) {
		restart_agent(n);
	} else {
		uint64_t sides = kind < 6 ? rng_below(&w->rng, 1U << CP_NODES) : 0;

		cp_say(w, "partition %x", (unsigned int)sides);
		for (uint32_t i = 0; i < CP_NODES; i++)
			w->node[i].cut = sides >> i & 1;
	}
	run_until(w, w->now_ns + chance_between(&w->rng, 1,
						rng_below(&w->rng, 2) ? ENV_SEC : TROUBLE_NS));
}

/* All clients have to get on. */
static void check_end(struct cp_world *w)
{
	uint32_t request[CP_CONNS], lost = 0, all = 0;

	for (uint32_t c = 0; c < CP_CONNS; c++)
		request[c] = w->client[c].request;
	run_until(w, w->now_ns + CALM_NS);
	for (uint32_t c = 0; c < CP_CONNS && !w->out->failed; c++) {
		if (w->client[c].request == request[c] && !w->harsh)
			cp_fail(w, "c%u has hung since its request %u", c, request[c]);
		for (uint32_t i = 0; i < w->client[c].request; i++) {
			lost += w->said_lost[c][i];
			if (w->said_lost[c][i] && w->done[c][i])
				cp_fail(w, "c%u: %u was said to be lost, and done", c, i);
		}
		all += w->client[c].request;
	}
	cp_say(w, "%u requests, %u of them lost", all, lost);
}

static void run(uint64_t seed, bool harsh, const struct run_options *opt, struct run_result *out)
{
	struct cp_world *w = calloc(1, sizeof(*w));
	struct event e;

	xassert(w);
	w->out = out;
	w->verbose = opt->verbose;
	rng_seed(&w->rng, seed * 7919 + 11);
	w->harsh = harsh;
	w->exclusive = harsh || rng_below(&w->rng, 2);
	w->standby = harsh && rng_below(&w->rng, 2);
	for (uint32_t i = 0; i < CP_NODES; i++) {
		struct cp_node *n = &w->node[i];
		struct store_mem_config disk = { .wakeup = disk_wakeup, .ctx = n };

		test_env_init(&n->test, &w->now_ns, &n->timers, &w->rng);
		n->test.wall_ns = WALL_NS;
		n->test.ops.send = node_send;
		n->test.ops.log = node_log;
		memset(n->env.log_level, ENV_DEBUG, sizeof(n->env.log_level));
		n->w = w;
		n->index = i;
		n->disk = store_mem_create(&disk);
		xassert(n->disk);
	}
	begin(w);
	for (int i = 0; i < (harsh ? FAULTS : TROUBLES) && !opt->calm && !out->failed; i++)
		(harsh ? fault : trouble)(w);
	check_end(w);
	out->hash ^= w->hash;
	while (events_pop(&w->events, &e)) {
		if (e.fire == message_arrives)
			free(e.ctx);
	}
	events_exit(&w->events);
	for (uint32_t i = 0; i < CP_NODES; i++) {
		free(w->node[i].memory);
		store_mem_destroy(w->node[i].disk);
	}
	free(w);
}

void cp_run_nonces(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	for (uint64_t i = 0; i < NONCE_RUNS && !out->failed; i++)
		run(seed * NONCE_RUNS + i, true, opt, out);
}

void cp_run(uint64_t seed, const struct run_options *opt, struct run_result *out)
{
	run(seed, false, opt, out);
	if (!out->failed)
		run(seed, true, opt, out);
}
