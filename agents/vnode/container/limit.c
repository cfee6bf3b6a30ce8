// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What happens by time: limits of requests, and drains that take too long.
 * Nothing here changes the state of the service by itself; it only proposes.
 */
#include "vnode_impl.h"

#define TICK_NS	       (100 * ENV_MS)
#define AGAIN_NS       (500 * ENV_MS)
/* After a drain that came to nothing the log flows for this long. */
#define DRAIN_AGAIN_NS ENV_SEC
/* Where no replica can do requests the leadership goes round no faster than this. */
#define UNFIT_NS       (5 * ENV_SEC)

/* Time in which the log was held up for a snapshot does not count. */
static bool late(const struct vnode *v, const struct kept *k, uint64_t limit_ns)
{
	uint64_t from = k->sent_ns > v->flows_ns ? k->sent_ns : v->flows_ns;

	return k->type == WIRE_VN_REQUEST && k->sent && !k->ended && !calling(v, k->index) &&
	       from + limit_ns < env_now(v->env);
}

/*
 * The request to blame when one takes too long: the oldest that computes for
 * longer than its time. One that waits is blamed when nobody computes, or after
 * twice the time: whoever computes may be what it waits for.
 */
static struct kept *overdue(struct vnode *v)
{
	const struct progress *p = v->ops->progress(v->ctx);
	uint64_t limit = v->about.time_max_ms * ENV_MS;
	struct kept *culprit = NULL, *k;
	/* whom others wait for may be waiting for another virtual node */
	bool computing = !cds_list_empty(&v->calls);

	for (int i = 0; p && i < PROGRESS_SLOTS; i++) {
		k = p->slot[i].index ? kept_find(v, p->slot[i].index) : NULL;
		/* others are before it: its time has not begun */
		if (k && p->slot[i].queued)
			k->sent_ns = env_now(v->env);
		if (!p->slot[i].index || !p->slot[i].computing)
			continue;
		computing = true;
		if (k && late(v, k, limit) && (!culprit || k->index < culprit->index))
			culprit = k;
	}
	for (uint32_t i = 0; i < v->kept_n && !culprit; i++) {
		if (late(v, &v->kept[i], computing ? 2 * limit : limit))
			culprit = &v->kept[i];
	}
	return culprit;
}

/* A read takes too long: nothing is lost with the host. */
static void check_reads(struct vnode *v)
{
	uint64_t culprit;

	if (!v->about.time_max_ms || v->host != VNODE_HOST_READY ||
	    !reads_late(v, v->about.time_max_ms * ENV_MS, &culprit))
		return;
	v->stats.timeouts++;
	complain(v, "%s: a read takes too long", v->about.name);
	reads_give_back(v, culprit);
	host_restart(v);
}

static void check_time(struct vnode *v)
{
	struct kept *k;

	if (v->drain_until_ns || v->blocked)
		v->flows_ns = env_now(v->env);
	if (!v->leader || !v->about.time_max_ms || v->host != VNODE_HOST_READY || !v->running)
		return;
	k = overdue(v);
	if (!k)
		return;
	v->stats.timeouts++;
	propose_skip(v, k, "takes too long");
}

static void check_drain(struct vnode *v)
{
	if (v->imaging || env_now(v->env) < v->drain_until_ns)
		return;
	if (!v->drain_until_ns) {
		/* for want of room, and no snapshot could begin */
		unblock(v);
		return;
	}
	v->flows_ns = env_now(v->env);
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
	if (v->host != VNODE_HOST_BROKEN && strcmp(v->base_path, v->about.path))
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

	env_timer_set(v->env, &v->tick, TICK_NS);
	check_reads(v);
	check_time(v);
	check_drain(v);
	check_feed(v);
	check_upgrade(v);
	check_fit(v);
	if (!v->leader)
		return;
	hot_look(v);
	compare_tell(v);
	decisions_flush(v);
	if (v->starved && PROPOSE(v, vn_noop, .since = v->host_switch, .count = v->starved))
		v->starved = 0;
}

static void again(void *ctx)
{
	struct vnode *v = ctx;

	if (v->host == VNODE_HOST_BROKEN)
		v->host = VNODE_HOST_NONE;
	v->awaits_skip = 0;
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

/* Once may be an accident. */
static bool dies_loading(struct vnode *v)
{
	bool again = v->died_loading;

	v->died_loading = v->host == VNODE_HOST_STARTING;
	return v->died_loading && again;
}

void vnode_host_gone(struct vnode *v)
{
	const struct progress *p = v->ops->progress(v->ctx);
	struct kept *k = p && p->culprit ? kept_find(v, p->culprit) : NULL;
	uint32_t first = 0;

	v->stats.crashes++;
	if (dies_loading(v)) {
		service_broken(v, bytes_str("it crashes while it is loaded"));
		return;
	}
	if (p && p->culprit & READ_NUMBER)
		reads_give_back(v, p->culprit);
	while (!k && first < v->kept_n &&
	       (v->kept[first].type != WIRE_VN_REQUEST || !v->kept[first].sent ||
		v->kept[first].ended))
		first++;
	/* without a witness the oldest one is blamed, when it happens twice */
	if (!k && first < v->kept_n && v->kept[first].index == v->suspect)
		k = &v->kept[first];
	v->suspect = first < v->kept_n ? v->kept[first].index : 0;
	if (v->leader && k) {
		propose_skip(v, k, "crashed");
		return;
	}
	complain(v, "%s: the service died", v->about.name);
	host_stop(v);
	env_timer_set(v->env, &v->again, AGAIN_NS);
}
