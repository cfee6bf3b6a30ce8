// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What happens by time: limits of requests, and drains that take too long.
 * Nothing here changes the state of the service by itself; it only proposes.
 */
#include "vnode_impl.h"

#define TICK_NS	       (100 * ENV_MS)
/* After a drain that came to nothing the log flows for this long. */
#define DRAIN_AGAIN_NS ENV_SEC
/* Where no replica can do requests the leadership goes round no faster than this. */
#define UNFIT_NS       (5 * ENV_SEC)

static void check_drain(struct vnode *v)
{
	if (v->imaging || env_now(v->env) < v->drain_until_ns)
		return;
	if (!v->drain_until_ns) {
		/* for want of room, and no snapshot could begin */
		unblock(v);
		return;
	}
	v->drain_until_ns = 0;
	v->want_snapshot = false;
	/* a host that is only there for the snapshot goes on: the next drain finds it further */
	v->stats.drains_lost++;
	v->drain_again_ns = env_now(v->env) + DRAIN_AGAIN_NS;
	unblock(v);
	host_update(v);
}

/* Until a snapshot is behind it, an upgrade needs both files. */
static void check_upgrade(struct vnode *v)
{
	if (v->host == VNODE_HOST_BROKEN)
		upgrade_recover(v);
	else if (strcmp(v->base_path, v->about.path))
		vnode_snapshot_wanted(v);
}

/* A replica whose service does not run may lead the log well, but no request ends. */
static void check_fit(struct vnode *v)
{
	uint64_t now = env_now(v->env);

	if (v->host != VNODE_HOST_BROKEN || now < v->unfit_ns)
		return;
	v->unfit_ns = now + UNFIT_NS;
	v->ops->unfit(v->ctx);
}

/* Requests that the host has may all wait for what is behind those that are held back. */
static void check_feed(struct vnode *v)
{
	if (v->host_full && v->host_ended == v->host_ended_seen) {
		v->host_max += VNODE_HOST_MAX / 2;
		feed(v);
	}
	v->host_ended_seen = v->host_ended;
}

static void tick(void *ctx)
{
	struct vnode *v = ctx;
	uint64_t passed_ns = env_now(v->env) - v->ticked_ns, slow = v->ticked_index;

	env_timer_set(v->env, &v->tick, TICK_NS);
	v->ticked_ns += passed_ns;
	v->ticked_index = v->applied;
	/* A tick that is much too late means that the whole machine stood still. */
	overdue_check(v, passed_ns < 2 * TICK_NS ? passed_ns : 2 * TICK_NS);
	if (v->host == VNODE_HOST_READY && !v->running && fed_all(v, v->applied))
		fault_clear(v);
	check_drain(v);
	check_feed(v);
	check_upgrade(v);
	check_fit(v);
	audit_tick(v);
	verify_tick(v);
	if (!v->leader)
		return;
	hot_look(v);
	final_tell(v);
	final_withhold(v, slow);
	decisions_flush(v);
	if (v->starved && PROPOSE(v, vn_noop, .since = v->host_switch, .count = v->starved))
		v->starved = 0;
}

static void again(void *ctx)
{
	struct vnode *v = ctx;

	/* No snapshot has come. The cause may be gone, so replay again. */
	if (v->rebuilding && !v->diverged && v->ops->rebuild_cancel &&
	    !v->ops->rebuild_cancel(v->ctx)) {
		env_timer_set(v->env, &v->again, BROKEN_NS);
		return;
	}
	v->rebuilding = false;
	if (v->host == VNODE_HOST_BROKEN)
		v->host = VNODE_HOST_NONE;
	host_update(v);
}

static void still(void *ctx)
{
	try_snapshot(ctx);
}

void limits_start(struct vnode *v)
{
	v->tick.fire = tick;
	v->tick.ctx = v;
	v->again.fire = again;
	v->again.ctx = v;
	v->snapshot.fire = still;
	v->snapshot.ctx = v;
	env_timer_set(v->env, &v->tick, TICK_NS);
}
