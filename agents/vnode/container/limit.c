// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What happens by time: limits of requests, and drains that take too long.
 * Nothing here changes the state of the service by itself; it only proposes.
 */
#include "vnode_impl.h"

#include <common/base/minmax.h>

#define TICK_NS	       (100 * ENV_MS)
/* After a drain that came to nothing the log flows for this long. */
#define DRAIN_AGAIN_NS ENV_SEC
/* Where no replica can do requests the leadership goes round no faster than this. */
#define UNFIT_NS       (5 * ENV_SEC)

static void check_drain(struct vnode *v)
{
	if (v->snapshot.imaging || env_now(v->env) < v->snapshot.drain_until_ns)
		return;
	if (!v->snapshot.drain_until_ns) {
		/* for want of room, and no snapshot could begin */
		unblock(v);
		return;
	}
	v->snapshot.drain_until_ns = 0;
	v->snapshot.wanted = false;
	/* a host that is only there for the snapshot goes on: the next drain finds it further */
	v->stats.drains_lost++;
	v->snapshot.drain_again_ns = env_now(v->env) + DRAIN_AGAIN_NS;
	unblock(v);
	host_update(v);
}

/* Until a snapshot is behind it, an upgrade needs both files. */
static void check_upgrade(struct vnode *v)
{
	if (v->host.state == VNODE_HOST_BROKEN)
		upgrade_recover(v);
	else if (strcmp(v->base.path, v->about.path))
		vnode_snapshot_wanted(v);
}

/* A replica whose service does not run may lead the log well, but no request ends. */
static void check_fit(struct vnode *v)
{
	uint64_t now = env_now(v->env);

	if (v->host.state != VNODE_HOST_BROKEN || now < v->tick.unfit_ns)
		return;
	v->tick.unfit_ns = now + UNFIT_NS;
	v->ops->unfit(v->ctx);
}

/* A stopped host is no request's fault, so time-max does not cover it. */
static void check_stopped(struct vnode *v, uint64_t passed_ns)
{
	bool has_work = v->host.running || v->reads.out || v->snapshot.imaging ||
			v->hot.stage == HOT_COLLECTS || v->host.state == VNODE_HOST_STARTING ||
			v->host.state == VNODE_HOST_CHANGING || audit_holds(v);
	struct vnode_usage u;

	if (!has_work || v->host.ended != v->tick.host_ended_seen || !v->about.time_max_ms ||
	    !v->ops->usage || !v->ops->usage(v->ctx, 0, &u) || !u.stopped) {
		v->tick.stopped_ns = 0;
		return;
	}
	v->tick.stopped_ns = u.cpu_ns == v->tick.host_cpu_ns ? v->tick.stopped_ns + passed_ns : 0;
	v->tick.host_cpu_ns = u.cpu_ns;
	if (v->tick.stopped_ns < VNODE_STOPPED_MS * ENV_MS)
		return;
	v->tick.stopped_ns = 0;
	v->stats.stopped++;
	complain(v, "%s: xos-vnhost was stopped by a signal or a debugger; restarting it",
		 v->about.name);
	host_retry(v);
	v->ops->unfit(v->ctx);
}

/* Requests that the host has may all wait for what is behind those that are held back. */
static void check_feed(struct vnode *v)
{
	if (v->host.full && v->host.ended == v->tick.host_ended_seen) {
		v->host.max += VNODE_HOST_MAX / 2;
		feed(v);
	}
	v->tick.host_ended_seen = v->host.ended;
}

/*
 * No snapshot is taken while a request runs, so one with many events must be skipped before the log
 * is full: time-max does not count during its calls. A replayed request is exempt, because it cannot
 * be skipped, and so is a skipped one, whose cut may need further decisions.
 */
bool limit_events(struct vnode *v, struct kept *k, uint32_t many)
{
	if (!k || k->type != WIRE_VN_REQUEST || irrevocable(k))
		return true;
	if (k->events < VNODE_EVENTS_MAX)
		k->events += VNODE_EVENTS_MAX / many;
	if (k->events < VNODE_EVENTS_MAX || !leads_current(v) ||
	    (v->kept.n < v->kept.scale * VNODE_FULL_ENTRIES &&
	     v->kept.bytes_n < v->kept.scale * VNODE_FULL_BYTES))
		return true;
	v->stats.overflowing++;
	request_failed(v, k, FAULT_LOG);
	return false;
}

static void tick(void *ctx)
{
	struct vnode *v = ctx;
	uint64_t passed_ns = env_now(v->env) - v->tick.last_ns, slow = v->tick.last_index;

	env_timer_set(v->env, &v->tick.timer, TICK_NS);
	v->tick.last_ns += passed_ns;
	v->tick.last_index = v->applied;
	/* A full log takes no proposal. That time counts, because only a skip may free space. */
	v->tick.decisions_stalled = v->decisions.out && v->decisions.stable == v->tick.stable_seen;
	v->tick.stable_seen = v->decisions.stable;
	/* A tick that is much too late means that the whole machine stood still. */
	passed_ns = min_u64(passed_ns, 2 * TICK_NS);
	overdue_check(v, passed_ns);
	check_stopped(v, passed_ns);
	if (v->host.state == VNODE_HOST_READY && !v->host.running && fed_all(v, v->applied))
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
	if (v->starved && PROPOSE(v, vn_noop, .since = v->host.switch_index, .count = v->starved))
		v->starved = 0;
}

static void again(void *ctx)
{
	struct vnode *v = ctx;

	/* No snapshot has come. The cause may be gone, so replay again. */
	if (v->fault.rebuilding && !v->diverged && v->ops->rebuild_cancel &&
	    !v->ops->rebuild_cancel(v->ctx)) {
		env_timer_set(v->env, &v->fault.again, BROKEN_NS);
		return;
	}
	v->fault.rebuilding = false;
	if (v->host.state == VNODE_HOST_BROKEN)
		host_set_state(v, VNODE_HOST_NONE);
	host_update(v);
}

static void still(void *ctx)
{
	try_snapshot(ctx);
}

void limits_start(struct vnode *v)
{
	v->tick.timer.fire = tick;
	v->tick.timer.ctx = v;
	v->fault.again.fire = again;
	v->fault.again.ctx = v;
	v->snapshot.timer.fire = still;
	v->snapshot.timer.ctx = v;
	env_timer_set(v->env, &v->tick.timer, TICK_NS);
}
