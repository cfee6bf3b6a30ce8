// SPDX-License-Identifier: GPL-2.0-or-later
#include "replica_count.h"

#include <grid/operations/record.h>
#include <overlay/ring/reconfigure/reconfigure.h>
#include <validate/catalog.h>

constexpr uint64_t COMPARE_NS = 2 * ENV_SEC;

static void updated(void *ctx, int err, struct bytes why)
{
	struct replica_count *c = ctx;

	env_timer_set(c->env, &c->timer, COMPARE_NS);
}

/* An operation stores the entry before it begins the change. */
static bool may_be_pending(const struct desired_state *s)
{
	operation_for_each(op, s) {
		if (operation_excludes(op.r.state, op.r.duty))
			return true;
	}
	return false;
}

static void compare(void *ctx)
{
	struct replica_count *c = ctx;
	const struct desired_state *s = desired_current(c->desired);
	const struct desired_entry *e = desired_find(s, DESIRED_REPLICAS, REPLICAS_SETTING);
	const uint8_t count = reconfigure_target(c->ring) ?: ring_replicas(c->ring);
	const char digit = (char)('0' + count);
	const struct desired_change change = { DESIRED_REPLICAS, REPLICAS_SETTING,
					       bytes_of(&digit, 1), .conditional = true,
					       .expected = e ? e->version : 0 };

	if (!e || !count || bytes_eq(e->value, change.value) || !desired_fresh(c->desired) ||
	    may_be_pending(s))
		c->drift = (struct definition_drift){};
	else if (definition_drift_lasts(&c->drift, e->version << 8 | count, env_now(c->env)) &&
		 !desired_update(c->desired, &c->update, &change, 1))
		return;
	env_timer_set(c->env, &c->timer, COMPARE_NS);
}

void replica_count_start(struct replica_count *c, struct env *env, struct desired *desired,
			 const struct ring *ring)
{
	*c = (struct replica_count){ .env = env,
				     .desired = desired,
				     .ring = ring,
				     .timer = { .fire = compare, .ctx = c },
				     .update = { .done = updated, .ctx = c } };
	env_timer_set(env, &c->timer, COMPARE_NS);
}

void replica_count_stop(struct replica_count *c)
{
	if (!c->env)
		return;
	env_timer_cancel(c->env, &c->timer);
	desired_update_cancel(&c->update);
}
