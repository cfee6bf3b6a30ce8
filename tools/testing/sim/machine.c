// SPDX-License-Identifier: GPL-2.0-or-later
#include "machine.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/env/level.h>
#include <overlay/ring/members/level.h>

#include "chance.h"
#include "checkers/available.h"
#include "checkers/check.h"
#include "checkers/cores.h"
#include "checkers/placement.h"
#include "client.h"
#include "faults.h"
#include "hostile/ward.h"
#include "kernel/module.h"
#include "pubwork.h"
#include "rediswork.h"
#include "sharework.h"
#include "snapwork.h"
#include "txnwork.h"

#define MACHINE_SEEDS	  3
#define MACHINE_REPAIR_NS (10 * ENV_SEC)
/* 2026-01-01, when virtual wall clocks begin. */
#define MACHINE_WALL_NS	  (1767225600ULL * ENV_SEC)
#define MACHINE_UPTIME_NS (1000 * ENV_SEC)
/* Between any two of them: less than clocks.rst allows. */
#define MACHINE_AHEAD_NS  (240 * (int64_t)ENV_SEC)
/* Drift during a run, and the error of a sample of a clock. */
#define MACHINE_SLACK_NS  (60 * (int64_t)ENV_SEC)

static struct machine *machine_of(struct env *env)
{
	return (struct machine *)env;
}

static uint64_t clock_read(const struct machine *m, uint64_t at_ns)
{
	int64_t drift = sim_drift(at_ns, m->clock.drift_ppm);

	return (uint64_t)((int64_t)at_ns + drift + m->clock.offset_ns);
}

/* The first virtual time at which the machine's uptime is at least @local_ns. */
static uint64_t clock_when(const struct machine *m, uint64_t local_ns)
{
	__int128 wanted = (__int128)local_ns - m->clock.offset_ns;
	uint64_t at_ns;

	if (wanted <= 0)
		return 0;
	at_ns = (uint64_t)(wanted * 1000000 / (1000000 + m->clock.drift_ppm));
	while (clock_read(m, at_ns) < local_ns)
		at_ns++;
	return at_ns;
}

static uint64_t machine_now(struct env *env)
{
	struct machine *m = machine_of(env);

	if (m->clock.read_at_ns != m->sim->now_ns) {
		m->clock.read_at_ns = m->sim->now_ns;
		m->clock.drifted_ns = sim_drift(m->sim->now_ns, m->clock.drift_ppm);
	}
	return m->sim->now_ns + (uint64_t)(m->clock.drifted_ns + m->clock.offset_ns);
}

static uint64_t machine_wall(struct env *env)
{
	const struct machine_clock *c = &machine_of(env)->clock;

	return c->wall_ns + (uint64_t)c->wrong_ns + machine_now(env);
}

static uint64_t machine_random(struct env *env)
{
	return rng_next(&machine_of(env)->rng);
}

static void machine_timer_set(struct env *env, struct env_timer *timer, uint64_t delay_ns)
{
	struct machine *m = machine_of(env);

	xassert(m->busy || m->mute);
	sim_fold(m->sim, delay_ns);
	timers_set(&m->timers, timer, machine_now(env) + delay_ns);
}

static void machine_timer_cancel(struct env *env, struct env_timer *timer)
{
	timers_cancel(&machine_of(env)->timers, timer);
}

static int machine_send(struct env *env, const struct xos_addr *to, enum env_channel channel,
			struct bytes msg)
{
	if (machine_of(env)->mute)
		return 0;
	xassert(machine_of(env)->busy);
	return net_send(machine_of(env), to, channel, msg);
}

/* Has any machine a node of this identity now? */
static bool is_somebody(const struct sim *s, const struct xos_id *id)
{
	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		const struct machine *m = &s->machines[i];

		/* A clone only borrows the identity, and its machine shows it until the next boot. */
		if (xos_id_eq(id, &m->id) && !(m->cloned && (!m->node || m == s->operator.clone)))
			return true;
	}
	return false;
}

/*
 * Nodes keep their addresses here, so nobody may ever be taken for somebody else; only
 * the node that comes after a lost disk, or after one that had not written who it was, for the
 * one that was there before.
 */
static int machine_send_peer(struct env *env, const struct env_peer *to, enum env_channel channel,
			     struct bytes msg)
{
	struct machine *m = machine_of(env);
	const struct machine *there = net_machine(m->sim, &to->addr);

	if (there && !there->cloned && !xos_id_is_zero(&to->id) &&
	    !xos_id_eq(&to->id, &there->id) &&
	    (!(there->losses || there->renamed) || is_somebody(m->sim, &to->id)))
		sim_fail(m->sim, "peers", "n%02u takes n%02u for another node", m->index,
			 there->index);
	return machine_send(env, &to->addr, channel, msg);
}

static void machine_log(struct env *env, enum env_level level, enum env_subsys subsys,
			const char *fmt, va_list args)
{
	struct machine *m = machine_of(env);
	char line[512];

	if (!m->sim->verbose)
		return;
	vsnprintf(line, sizeof(line), fmt, args);
	sim_say(m->sim, (int)m->index, "log %d: %s", (int)level, line);
}

static const struct env_ops machine_ops = {
	.now = machine_now,
	.wall = machine_wall,
	.random = machine_random,
	.timer_set = machine_timer_set,
	.timer_cancel = machine_timer_cancel,
	.send = machine_send,
	.send_peer = machine_send_peer,
	.log = machine_log,
};

void machine_wall_jump(struct machine *m, int64_t by_ns)
{
	int64_t ahead = (int64_t)(m->clock.wall_ns - MACHINE_WALL_NS) + m->clock.offset_ns + by_ns;

	if (ahead < 0)
		ahead = 0;
	else if (ahead > MACHINE_AHEAD_NS)
		ahead = MACHINE_AHEAD_NS;
	m->clock.wall_ns = MACHINE_WALL_NS + (uint64_t)(ahead - m->clock.offset_ns);
}

bool machine_time_is_right(const struct sim *s, uint64_t wall_ns)
{
	int64_t ahead = (int64_t)(wall_ns - MACHINE_WALL_NS - s->now_ns);

	return ahead >= -MACHINE_SLACK_NS && ahead <= MACHINE_AHEAD_NS + MACHINE_SLACK_NS;
}

void machine_init(struct sim *s, uint32_t index)
{
	struct machine *m = &s->machines[index];
	const struct plan_node *p = &s->plan.node;
	/* Nodes forward nothing while a clock that was far ahead keeps the versions ahead. */
	bool synced = s->plan.forwarding || (s->plan.work.redis_clients && s->plan.seed % 8);
	struct timers_entry *slots;

	*m = (struct machine){ .sim = s, .index = index, .addr = net_addr(index) };
	m->env.ops = &machine_ops;
	/* The offset of the clock makes the phase random. */
	m->env.tick_phase = 1;
	memset(m->env.log_level, s->verbose ? ENV_DEBUG : ENV_ERR, sizeof(m->env.log_level));
	rng_seed(&m->rng, s->plan.seed * 1009 + index);
	m->clock.offset_ns = (int64_t)rng_below(&s->rng, MACHINE_UPTIME_NS);
	m->clock.drift_ppm = (int32_t)rng_below(&s->rng, 2 * p->drift_ppm + 1) - (int)p->drift_ppm;
	m->clock.wall_ns = MACHINE_WALL_NS - (uint64_t)m->clock.offset_ns;
	machine_wall_jump(m, (int64_t)rng_below(&s->rng, synced ? 200 * ENV_MS : MACHINE_AHEAD_NS));
	storage_init(m);
	slots = malloc((MACHINE_TIMERS_MAX + 1) * sizeof(*slots));
	xassert(slots);
	timers_init(&m->timers, slots, MACHINE_TIMERS_MAX);
	m->wake_ns = UINT64_MAX;
}

void machine_exit(struct machine *m)
{
	ward_down(m);
	module_detach(m);
	memory_exit(&m->memory);
	free(m->timers.heap);
	storage_exit(&m->disk);
}

/* In some runs only repair spreads tombstones. */
bool machine_collects(const struct sim *s)
{
	return s->plan.seed % 8 != 7;
}

static void config_make(struct machine *m, struct node_config *cfg)
{
	const struct plan *p = &m->sim->plan;

	*cfg = (struct node_config){
		.addr = m->addr,
		.grid = "sim",
		.replicas = (uint8_t)p->replicas,
		.create = m->index == 0 && (!m->losses || m->sim->operator.refounding),
		.client = machine_is_client(m),
		.ops_max = p->node.ops_max,
		.large_bytes = (size_t)8 * 1024 * 1024,
		.known_max = 2 * p->nodes + 8 < NODE_KNOWN_MAX ? 2 * p->nodes + 8 : NODE_KNOWN_MAX,
		/* Small, so that the few items of a test fill more than one. */
		.chunk_max = 512,
		.lease_ns = p->lease_ms * ENV_MS,
		.drift_ppm = PLAN_DRIFT_MAX,
		.balance_min = p->node.balance_min,
		.balance_load = p->node.balance_load,
		.balance_off = !p->node.balance_min,
		.repair_every_ns = MACHINE_REPAIR_NS,
		/* Shorter than delays and pauses, because safety must not depend on it. */
		.collect_ns = 500 * ENV_MS,
		.fence_ns = p->seed % 3 || p->node.absence_every_ms ? 250 * ENV_MS : 0,
		.collect_off = !machine_collects(m->sim),
		/* Clients ask for outcomes at the end of a run. */
		.ids_ns = 86400 * ENV_SEC,
		/*
		 * Single messages can be lost and reordered in more ways. Unlike a real node, an
		 * unbatched one counts as down until its member entry is corrected.
		 */
		.unbatched = p->seed % 4 == 3 && p->replicas >= 3 && m->index % 3,
	};
	/*
	 * Identities in certificates begin with a bit 0. A certificate outlives the disk:
	 * its node comes back with the same identity and knows nothing.
	 */
	if (p->net.hostile_every_ms)
		cfg->id = ward_id(m);
	snprintf(cfg->machine, sizeof(cfg->machine), "m%u", machine_host(m));
	topology_label(m, cfg);
	/* The founder first; whom else to ask depends on the seed only. */
	for (uint32_t i = 0; i < MACHINE_SEEDS && m->losses && !cfg->create; i++)
		cfg->seeds[cfg->seeds_n++] =
			net_addr((m->index + 1 + i * i) % (p->nodes - p->client_agents));
	for (uint32_t i = 0; i < MACHINE_SEEDS && m->index; i++) {
		struct rng r;

		rng_seed(&r, p->seed * 31 + m->index * 7 + i);
		if (i == 0 || chance_hit(&r, p->join_any_ppm))
			cfg->seeds[cfg->seeds_n++] =
				net_addr(i ? (uint32_t)rng_below(&r, m->index) : 0);
	}
}

/* Who owns nothing need not have written who it is. */
static void identity_take(struct machine *m)
{
	const struct xos_id *id = node_id(m->node);

	if (m->boots > 1 && !xos_id_eq(&m->id, id)) {
		m->renamed = true;
		if (m->view.state == RING_OWNER)
			sim_fail(m->sim, "boot", "n%02u was an owner and is somebody else now",
				 m->index);
	}
	m->id = *id;
}

void machine_boot(struct machine *m)
{
	const struct plan *p = &m->sim->plan;
	struct node_config cfg;
	struct arena arena;
	size_t size;
	int err;

	xassert(!m->node);
	config_make(m, &cfg);
	if (m->sim->configure)
		m->sim->configure(m, &cfg);
	cfg.hot = module_attach(m);
	size = node_arena_size(&cfg);
	arena_init(&arena, memory_begin(&m->memory, size), size);
	timers_init(&m->timers, m->timers.heap, MACHINE_TIMERS_MAX);
	m->boots++;
	m->wake_ns = UINT64_MAX;
	m->paused_until_ns = 0;
	m->drowsy = false;
	m->sim->stats.restarts += m->boots > 1;
	sim_fold(m->sim, m->index + 0x626f6f74);
	sim_say(m->sim, (int)m->index, "boot %llu", (unsigned long long)m->boots);
	m->busy = true;
	err = node_init(&arena, &m->env, &m->disk.seen, &cfg, &m->node);
	m->busy = false;
	if (err) {
		sim_fail(m->sim, "boot", "n%02u does not start again: error %d", m->index, err);
		module_detach(m);
		memory_end(&m->memory);
		m->node = NULL;
		return;
	}
	identity_take(m);
	topology_configure(m);
	pubwork_limit(m);
	/*
	 * The first restart upgrades a machine, and the level rises with the last one. In one run of six
	 * all machines begin with the previous release, and in one of four only the founder does.
	 */
	const bool previous = m->boots < 2 && (p->seed % 6 == 1 || (p->seed % 4 == 0 && !m->index));
	level_input_set(node_ring(m->node),
			(struct level_input){ .agents = previous ? FEATURE_LEVEL_MIN :
								   FEATURE_LEVEL_MAX,
					      .all_listed = true });
	machine_enter(m);
	if (p->net.hostile_every_ms)
		ward_up(m);
	err = node_start(m->node);
	if (err)
		sim_fail(m->sim, "boot", "n%02u does not start again: error %d", m->index, err);
	machine_leave(m);
}

void machine_crash(struct machine *m, bool power)
{
	struct sim *s = m->sim;

	xassert(m->node && !m->busy);
	sim_say(s, (int)m->index, power ? "power lost" : "killed");
	sim_fold(s, m->index + 0x64656164);
	s->stats.crashes++;
	s->stats.power_losses += power;
	paths_collect(m);
	available_crash(m);
	m->seen.changes = 0;
	rediswork_machine_died(m);
	storage_crash(m);
	net_machine_died(s, m->index, power);
	clients_machine_died(s, m->index);
	txnwork_machine_died(s, m->index);
	snapwork_machine_died(s, m->index);
	pubwork_machine_died(s, m->index);
	sharework_machine_died(s, m->index);
	ward_down(m);
	module_detach(m);
	memory_end(&m->memory);
	m->node = NULL;
	m->doomed = false;
	if (power) {
		uint64_t uptime = clock_read(m, s->now_ns);

		m->clock.offset_ns -= (int64_t)uptime;
		m->clock.wall_ns += uptime;
	}
	faults_machine_down(m);
	operator_machine_down(m);
}

void machine_lose(struct machine *m, bool gone)
{
	xassert(!gone || m->index);
	sim_say(m->sim, (int)m->index, "disk lost%s", gone ? ", gone for good" : "");
	m->gone = gone;
	m->losses++;
	m->sim->stats.disks_lost++;
	m->sim->stats.gone += gone;
	if (m->node)
		machine_crash(m, true);
	storage_exit(&m->disk);
	storage_init(m);
	m->view = (struct ring_view){ 0 };
	available_disk_lost(m);
	operator_machine_wiped(m);
}

struct machine *machine_any(struct sim *s)
{
	struct machine *m;

	do {
		m = &s->machines[rng_below(&s->rng, s->plan.nodes)];
	} while (m->gone);
	return m;
}

uint32_t machine_count(const struct sim *s)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < s->plan.nodes; i++)
		n += machine_is_member(&s->machines[i]);
	return n;
}

bool machine_is_up(const struct sim *s, uint32_t index)
{
	return s->machines[index].node != NULL;
}

bool machine_ready(struct sim *s, uint32_t index, event_fn fire, void *ctx, uint64_t arg)
{
	struct machine *m = &s->machines[index];

	if (!m->node || m->paused_until_ns <= s->now_ns)
		return true;
	events_add(&s->events, m->paused_until_ns, fire, ctx, arg);
	return false;
}

void machine_receive(struct sim *s, const struct packet *p, struct bytes msg)
{
	struct machine *m = &s->machines[p->link->to];
	struct env_peer from = { .id = p->sender, .addr = net_addr(p->link->from) };

	if (!m->node)
		return;
	sim_fold(s, (uint64_t)p->link->from << 32 | (uint64_t)m->index << 8 | 0x80);
	if (s->verbose)
		sim_say(s, (int)m->index, "recv %s from n%02u, %zu bytes", net_message_name(msg),
			p->link->from, msg.len);
	machine_enter(m);
	/* On a loose network, messages for streams travel as datagrams. */
	node_recv(m->node, &from, s->plan.net.loose ? ENV_STREAM : p->channel, msg);
	machine_leave(m);
}

static void machine_wake(void *ctx, uint64_t boots)
{
	struct machine *m = ctx;
	struct sim *s = m->sim;
	struct env_timer *timer;

	if (!m->node || boots != m->boots || m->wake_ns != s->now_ns)
		return;
	if (m->paused_until_ns > s->now_ns)
		m->wake_ns = m->paused_until_ns;
	if (!machine_ready(s, m->index, machine_wake, m, boots))
		return;
	m->wake_ns = UINT64_MAX;
	machine_enter(m);
	while ((timer = timers_pop(&m->timers, machine_now(&m->env))))
		timer->fire(timer->ctx);
	machine_leave(m);
}

void machine_enter(struct machine *m)
{
	xassert(m->node && !m->busy);
	m->busy = true;
}

static void machine_arm(struct machine *m)
{
	uint64_t next = timers_next(&m->timers), at_ns;

	if (next == UINT64_MAX || (m->wake_ns != UINT64_MAX && clock_read(m, m->wake_ns) <= next))
		return;
	at_ns = clock_when(m, next);
	if (at_ns < m->sim->now_ns)
		at_ns = m->sim->now_ns;
	if (at_ns >= m->wake_ns)
		return;
	m->wake_ns = at_ns;
	events_add(&m->sim->events, at_ns, machine_wake, m, m->boots);
}

void machine_leave(struct machine *m)
{
	xassert(m->busy);
	m->busy = false;
	machine_arm(m);
	if (!m->sim->unchecked) {
		check_holders(m);
		available_observe(m);
		if (check_cores_due(m->sim->hash))
			check_cores(m);
	}
	operator_check(m);
	if (m->doomed && m->node)
		machine_crash(m, false);
}
