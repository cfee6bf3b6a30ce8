// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The feature level of the grid. It only rises, so nodes need no consensus on it: each stores the
 * highest level that it has computed or heard of. It is not part of the grid record, because a
 * node that adopts a new generation of that record drops its arc unless it was sealed.
 */
#include <overlay/ring/members/members_priv.h>

#include <common/base/minmax.h>

/* The value is one byte. */
#define LEVEL_KEY     "r/level"
#define WARN_QUIET_NS (60 * ENV_SEC)

int level_load(struct ring *ring)
{
	uint8_t level = 0;
	struct buf b = buf_of(&level, sizeof(level));
	int err = store_get(ring->store, bytes_str(LEVEL_KEY), &b);

	if (err && err != -ENOENT)
		return err;
	if (level > FEATURE_LEVEL_MAX) {
		env_log(ring->env, ENV_ERR, ENV_SUB_OVERLAY,
			"the grid has feature level %u, and this release supports only %u; install a later release",
			level, FEATURE_LEVEL_MAX);
		return -EPROTO;
	}
	ring->members->level.stored = level;
	/* A member with a lower level has missed the rise, or its grid was stopped for the upgrade. */
	ring->env->feature_level = ring->hard.grid ? (uint8_t)max_u64(level, FEATURE_LEVEL_MIN) : 0;
	return 0;
}

static void level_stored(void *ctx, int status)
{
	struct ring *ring = ctx;
	struct member_level *l = &ring->members->level;
	uint8_t level = l->storing;

	xassert(level >= FEATURE_LEVEL_MIN && level <= FEATURE_LEVEL_MAX);
	if (status) {
		ring_fail(ring, "the feature level could not be stored");
		return;
	}
	l->storing = 0;
	if (l->storing_grid != ring->hard.grid)
		return;
	ring->env->feature_level = l->stored = level;
	env_log(ring->env, ENV_INFO, ENV_SUB_OVERLAY, "the grid has feature level %u", level);
}

/* If the store is full, the next round tries again. */
static void level_store(struct ring *ring, uint8_t level)
{
	const struct store_op op = { .key = bytes_str(LEVEL_KEY), .value = bytes_of(&level, 1) };
	struct member_level *l = &ring->members->level;

	l->ticket = (struct store_ticket){ .done = level_stored, .ctx = ring };
	l->storing_grid = ring->hard.grid;
	if (!store_submit(ring->store, &op, 1, &l->ticket))
		l->storing = level;
	if (MUTANT(level_used_before_durable))
		ring->env->feature_level = level;
}

void level_found(struct ring *ring)
{
	level_store(ring, ring->members->level.input.agents ?: FEATURE_LEVEL_MAX);
}

static void level_removed(void *ctx, int status)
{
	struct ring *ring = ctx;

	ring->members->level.removing = false;
	if (status)
		ring_fail(ring, "the feature level could not be removed");
}

/* The removal precedes the record of the other grid, so no crash leaves the old level with that. */
void level_leave(struct ring *ring)
{
	const struct store_op op = { .key = bytes_str(LEVEL_KEY), .del = true };
	struct member_level *l = &ring->members->level;

	ring->env->feature_level = l->stored = 0;
	if (l->removing)
		return;
	l->removal = (struct store_ticket){ .done = level_removed, .ctx = ring };
	l->removing = !store_submit(ring->store, &op, 1, &l->removal);
}

/* A node without a lease may be cut off from members that it has never heard of. */
static bool knows_all_members(const struct ring *ring)
{
	const struct ring_members *s = ring->members;

	if (!s->level.input.all_listed && !MUTANT(level_ignores_unlisted))
		return false;
	if (!s->ready || s->count.full || ring->state != RING_OWNER)
		return false;
	for (uint32_t i = 0; i < ring->near.succ_n; i++) {
		if (!members_by_id(ring, &ring->near.succ[i].id))
			return false;
	}
	return (ring_complete(ring) && ring_leased(ring)) || MUTANT(level_raised_without_lease);
}

static uint8_t lowest_reported(const struct ring *ring)
{
	uint8_t lowest = level_reported(ring);

	for (uint32_t i = 0; i < members_count(ring) && lowest > feature_level(ring->env); i++) {
		const struct member *m = members_at(ring, i);

		if (m->state < (MUTANT(level_ignores_down) ? MEMBER_DOWN : MEMBER_RETIRED))
			lowest = (uint8_t)min_u64(lowest, m->level);
	}
	return lowest;
}

void level_tick(struct ring *ring)
{
	const struct member_level *l = &ring->members->level;
	uint8_t level = level_of_grid(ring);

	if (l->storing || l->stored == FEATURE_LEVEL_MAX || !ring->hard.grid)
		return;
	if (knows_all_members(ring))
		level = (uint8_t)max_u64(level, lowest_reported(ring));
	if (level > l->stored && level >= FEATURE_LEVEL_MIN)
		level_store(ring, level);
}

void level_input_set(struct ring *ring, struct level_input input)
{
	xassert(input.agents <= FEATURE_LEVEL_MAX);
	ring->members->level.input = input;
}

bool members_all_listed(const struct ring *ring)
{
	return ring->members->level.input.all_listed;
}

uint8_t level_reported(const struct ring *ring)
{
	return ring->members->level.input.agents ?:
		       (uint8_t)max_u64(level_of_grid(ring), FEATURE_LEVEL_MIN);
}

void level_heard(struct ring *ring, uint64_t grid, uint8_t level)
{
	struct member_level *l = &ring->members->level;

	if (!grid || (ring->hard.grid && grid != ring->hard.grid))
		return;
	if (grid != l->heard_grid || level > l->heard)
		l->heard = (uint8_t)min_u64(level, FEATURE_LEVEL_MAX);
	l->heard_grid = grid;
}

uint8_t level_of_grid(const struct ring *ring)
{
	const struct member_level *l = &ring->members->level;
	bool foreign = ring->hard.grid && ring->hard.grid != l->heard_grid;

	return (uint8_t)max_u64(ring->env->feature_level, foreign ? 0 : l->heard);
}

bool level_admits(struct ring *ring, const struct env_peer *from, uint8_t attribute)
{
	struct member_level *l = &ring->members->level;
	char addr[XOS_ADDR_STR_MAX];

	if (attribute >= feature_level(ring->env) || MUTANT(level_admits_older))
		return true;
	ring->members->count.level_refused++;
	if (env_now(ring->env) < l->quiet_until_ns)
		return false;
	l->quiet_until_ns = env_now(ring->env) + WARN_QUIET_NS;
	env_log(ring->env, ENV_WARN, ENV_SUB_OVERLAY,
		"the node at %s gets no keys and no lease: its release has feature level %u, and the grid has %u; upgrade it",
		xos_addr_format(&from->addr, addr), attribute, feature_level(ring->env));
	return false;
}
