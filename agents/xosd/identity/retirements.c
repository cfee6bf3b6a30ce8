// SPDX-License-Identifier: GPL-2.0-or-later
#include "retirements.h"

#include <common/base/hex.h>
#include <common/daemon/log.h>
#include <grid/desired/kinds.h>
#include <grid/machines/view.h>
#include <grid/roster/ranges.h>
#include <grid/users/retired.h>

constexpr uint64_t POLL_NS = 2 * ENV_SEC;
/* A node that has left needs the grid for a few seconds more, to hand over its issuer key. */
constexpr uint64_t GRACE_NS = 20 * ENV_SEC;

/* Otherwise a retired machine could have something that the grid lacks. */
static bool grid_is_whole(const struct retirements *r)
{
	const struct roster *roster = r->roster;
	const struct roster_member *self = roster_find(roster, &r->agent->id);

	return desired_fresh(r->agent->desired) && self && self->state == PRESENCE_UP &&
	       !roster_count(roster, PRESENCE_SUSPECT) && !roster_count(roster, PRESENCE_DOWN) &&
	       !(roster->ranges && roster->ranges->n);
}

/* A member leaves the ring last, and a node with "client = yes" then removes its entry. */
static bool has_left(const struct retirements *r, const struct desired_state *s,
		     const struct desired_entry *mark)
{
	char name[ID_TEXT_MAX];
	struct xos_id id;

	for (size_t i = 0; retired_node(mark, i, &id); i++) {
		const struct roster_member *m = roster_find(r->roster, &id);

		if ((m && m->state != PRESENCE_RETIRED) ||
		    desired_find(s, DESIRED_CLIENT_NODE, hex_format(id.b, XOS_ID_LEN, name)))
			return false;
	}
	return true;
}

/* A machine that fails while it retires leaves the ring when it is replaced, but keeps its replicas. */
static bool has_replicas(const struct desired_state *s, const char *machine)
{
	return view_replica_next(&(struct machine_view){ .state = s }, machine,
				 &(struct machine_replica){});
}

static const struct desired_entry *first_unrevoked(const struct retirements *r,
						   const struct desired_state *s)
{
	desired_for_each(mark, s, DESIRED_RETIRE) {
		if (!retired_is_revoked(s, mark) && has_left(r, s, mark) &&
		    !has_replicas(s, mark->name))
			return mark;
	}
	return nullptr;
}

static void written(void *ctx, int err, struct bytes why)
{
	struct retirements *r = ctx;

	r->busy = false;
}

static void poll_retirements(void *ctx)
{
	struct retirements *r = ctx;
	const struct desired_state *s = desired_current(r->agent->desired);
	const struct desired_entry *mark = first_unrevoked(r, s);
	struct env *env = env_uv_env(r->agent->env);
	uint64_t version = mark && grid_is_whole(r) ? mark->version : 0;
	struct retired_update revocation;

	env_timer_set_aligned(env, &r->timer, POLL_NS);
	if (version != r->version)
		r->since_ns = env_now(env);
	r->version = version;
	if (!version || r->busy || env_now(env) - r->since_ns < GRACE_NS)
		return;
	log_say(ENV_INFO, "audit: revoking the retired machine %s", mark->name);
	retired_update_make(s, mark, &revocation);
	r->busy = !desired_update(r->agent->desired, &r->update, revocation.changes, revocation.n);
}

void retirements_start(struct retirements *r, struct agent *agent, const struct roster *roster)
{
	*r = (struct retirements){ .agent = agent,
				   .roster = roster,
				   .timer = { .fire = poll_retirements, .ctx = r },
				   .update = { .done = written, .ctx = r } };
	env_timer_set(env_uv_env(agent->env), &r->timer, POLL_NS);
}

void retirements_stop(struct retirements *r)
{
	if (r->agent)
		env_timer_cancel(env_uv_env(r->agent->env), &r->timer);
	desired_update_cancel(&r->update);
}
