// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A check is a quorum read that already has its result: it ends only for the keys whose version a majority
 * has durably, without doubt and with agreeing epochs. It never retries, so it needs no state for a key.
 */
#include <kv/coordinator/read/dht_priv.h>

#include <common/env/level.h>
#include <kv/rpc/rpc.h>

/* Checks of a node at once. The keys of further ones are read singly. */
constexpr uint32_t CHECKS_MAX = 1024;

/**
 * struct check_task - a check in flight
 * @dht: dht
 * @check: the caller's part; NULL if the slot is free
 * @id: number in the requests; its low bits are the slot
 * @timer: ends it if a replica is late
 * @asked: a bit for each of the caller's keys that is in the requests
 * @holds: a bit for each of those that all replicas so far have confirmed
 * @awaited: a bit for each class that has not replied
 * @owner: by class
 * @quorum: replicas that have to confirm
 * @said_n: those that have replied, this node included
 * @said: their epochs
 */
struct check_task {
	struct dht *dht;
	struct dht_check *check;
	uint64_t id;
	struct env_timer timer;
	uint64_t asked;
	uint64_t holds;
	uint32_t awaited;
	struct xos_id owner[RING_CLASSES_MAX];
	uint32_t quorum;
	uint32_t said_n;
	struct ring_said said[QUORUM_MAX];
};

struct dht_checks {
	struct check_task *task;
	uint32_t free_n;
	uint16_t free[CHECKS_MAX];
};

size_t dht_checks_size(void)
{
	return sizeof(struct dht_checks) + CHECKS_MAX * sizeof(struct check_task) + 32;
}

void dht_checks_init(struct dht *dht, struct arena *arena)
{
	struct dht_checks *all = arena_alloc(arena, sizeof(*all));

	all->task = arena_alloc(arena, CHECKS_MAX * sizeof(*all->task));
	for (; all->free_n < CHECKS_MAX; all->free_n++)
		all->free[all->free_n] = (uint16_t)(CHECKS_MAX - 1 - all->free_n);
	dht->reads->checks = all;
}

uint32_t dht_checks_used(const struct dht *dht)
{
	return CHECKS_MAX - dht->reads->checks->free_n;
}

static void task_put(struct check_task *t, bool returns)
{
	struct dht_checks *all = t->dht->reads->checks;

	env_timer_cancel(t->dht->env, &t->timer);
	rpc_wave_leave(t->dht->rpc, RPC_READS, returns);
	t->check->state = NULL;
	t->check = NULL;
	all->free[all->free_n++] = (uint16_t)(t - all->task);
}

static uint32_t bits_count(uint64_t bits)
{
	return (uint32_t)__builtin_popcountll(bits);
}

/* Move bit i of @bits to the position of the i-th bit of @mask. */
static uint64_t bits_spread(uint64_t bits, uint64_t mask)
{
	uint64_t out = 0;

	for (; mask; mask &= mask - 1, bits >>= 1)
		out |= bits & 1 ? mask & -mask : 0;
	return out;
}

static void task_end(void *ctx)
{
	struct check_task *t = ctx;
	struct dht_check *check = t->check;
	struct dht_counters *count = &t->dht->count;
	bool agreed = (t->said_n == t->quorum || MUTANT(check_ends_late)) &&
		      (ring_agreed(t->said, t->said_n, t->said_n) || MUTANT(check_any_epoch));
	uint32_t held;

	check->holds = agreed ? bits_spread(t->holds, t->asked) : 0;
	held = bits_count(check->holds);
	count->ops += held;
	count->grouped_reads += held;
	count->checked += held;
	count->disputed += bits_count(t->asked) - held;
	task_put(t, true);
	check->done(check);
}

void dht_check_answer(struct dht *dht, const struct env_peer *from,
		      const struct wire_kv_check_answer *a)
{
	struct check_task *t = &dht->reads->checks->task[a->op % CHECKS_MAX];
	struct ring_said *said;

	if (!t->check || t->id != a->op || !(t->awaited >> a->class & 1) ||
	    !xos_id_eq(&t->owner[a->class], &from->id)) {
		dht->count.answers_late++;
		return;
	}
	said = &t->said[t->said_n++];
	said->class = a->class;
	ring_epochs_get(&said->epochs, a->epochs);
	t->awaited &= ~(1U << a->class);
	t->holds &= a->holds;
	if (!t->awaited || !t->holds)
		task_end(t);
}

/* Copy the keys that all of these owners have, as many as fit one request. Return: a bit for each. */
static uint64_t keys_select(const struct dht_candidate *owners, uint32_t owners_n,
			    const struct dht_check_key *keys, uint32_t n, struct dht_check_key *out)
{
	uint64_t asked = 0;
	size_t len = 0;

	for (uint32_t i = 0; i < n; i++) {
		bool fits = len + CHECK_KEY_OVERHEAD + keys[i].key.len <= WIRE_KV_CHECK_LEN;

		for (uint32_t c = 0; fits && c < owners_n; c++)
			fits = ring_arc_has(&owners[c].cached->arc, keys[i].key);
		if (!fits)
			continue;
		len += CHECK_KEY_OVERHEAD + keys[i].key.len;
		asked |= 1ULL << i;
		*out++ = keys[i];
	}
	return asked;
}

/* The nearest majority for @key, which begins with this node. Return: its size, or 0. */
static uint32_t majority_find(struct dht *dht, struct bytes key, struct dht_candidate *c)
{
	const struct ring_arc *arc = ring_arc(dht->ring);
	uint32_t replicas = ring_replicas(dht->ring), quorum = quorum_majority(replicas);

	if (!arc || !replicas || !ring_complete(dht->ring))
		return 0;
	dht_candidates_sort(dht, key, replicas, quorum, c);
	for (uint32_t i = 0; i < quorum; i++) {
		if (!c[i].cached || c[i].distance_ns >= dht->cfg.ask_ns)
			return 0;
	}
	return c->class == arc->class ? quorum : 0;
}

static void requests_send(struct check_task *t, const struct dht_candidate *owners, uint32_t n,
			  const struct dht_check_key *keys)
{
	uint8_t mem[WIRE_KV_CHECK_LEN];
	struct wire_kv_check m = { .op = t->id,
				   .keys = check_keys_put(keys, bits_count(t->asked), mem) };
	uint64_t timeout_ns = 0;

	rpc_wave_join(t->dht->rpc, RPC_READS);
	for (const struct dht_candidate *c = owners; c < owners + n; c++) {
		m.class = c->class;
		t->awaited |= 1U << c->class;
		t->owner[c->class] = c->cached->owner.id;
		if (rpc_ask_check(t->dht->rpc, &c->cached->owner, &m)) {
			timeout_ns = 0;
			break;
		}
		timeout_ns = max_u64(timeout_ns, RPC_NEAR_NS + c->timeout_ns);
	}
	env_timer_set(t->dht->env, &t->timer, timeout_ns);
}

uint64_t dht_check_start(struct dht *dht, struct dht_check *check, const struct dht_check_key *keys,
			 uint32_t n)
{
	struct dht_check_key chosen[DHT_CHECK_KEYS_MAX];
	struct dht_checks *all = dht->reads->checks;
	struct dht_candidate c[RING_CLASSES_MAX];
	struct ring_epochs epochs;
	uint64_t asked, holds;
	struct check_task *t;
	uint32_t quorum;

	xassert(check->done && n <= DHT_CHECK_KEYS_MAX);
	if (n < DHT_CHECK_KEYS_MIN || !feature_level_reached(dht->env, FEATURE_LEVEL_0_5))
		return 0;
	dht->count.checks_full += dht_checks_used(dht) == CHECKS_MAX;
	quorum = all->free_n ? majority_find(dht, keys->key, c) : 0;
	if (!quorum)
		return 0;
	asked = keys_select(c, quorum, keys, n, chosen);
	holds = replica_confirm(dht, c->class, chosen, bits_count(asked), &epochs);
	if (!holds)
		return 0;
	t = &all->task[all->free[--all->free_n]];
	*t = (struct check_task){ .dht = dht,
				  .check = check,
				  .id = ++dht->reads->gen << DHT_SLOT_BITS |
					(uint64_t)(t - all->task),
				  .timer = { .fire = task_end, .ctx = t },
				  .asked = asked,
				  .holds = holds,
				  .quorum = quorum,
				  .said_n = 1,
				  .said = { { c->class, epochs } } };
	check->state = t;
	requests_send(t, c + 1, quorum - 1, chosen);
	return bits_spread(holds, asked);
}

void dht_check_stop(struct dht_check *check)
{
	if (check->state)
		task_put(check->state, false);
}
