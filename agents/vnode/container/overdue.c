// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The time limit of requests. Time in which a request wants a CPU and gets none
 * is not counted: a thread that is runnable, stopped or paging is charged its CPU
 * time, and only a sleeping one the time that passes. Requests are sampled once a
 * tick, so one that ends within a tick costs nothing.
 */
#include "vnode_impl.h"

/* Multiples of the limit: for waiting, and for requests that this replica cannot skip. */
#define WAITING_FACTOR	 2
#define UNDECIDED_FACTOR 2
#define REPLAY_FACTOR	 4
/* These allowances start at no less than this, and double with each timeout. */
#define ALLOWANCE_MIN_NS ENV_SEC
#define DOUBLINGS_MAX	 10

/* The part of @passed_ns that counts for one of @sharers users of a thread; 0: the process. */
static uint64_t charge(struct vnode *v, uint32_t tid, struct vmeter *m, uint64_t passed_ns,
		       uint32_t sharers)
{
	struct vmeter before = *m;
	struct vnode_usage u;
	uint64_t cpu_ns;

	if (!v->ops->usage || MUTANT(vnode_time_by_wall) || !v->ops->usage(v->ctx, tid, &u))
		return passed_ns;
	*m = (struct vmeter){ .cpu_ns = u.cpu_ns, .valid = true };
	if (!u.wants_cpu)
		return passed_ns;
	cpu_ns = before.valid && u.cpu_ns > before.cpu_ns ? (u.cpu_ns - before.cpu_ns) / sharers :
							    0;
	return cpu_ns < passed_ns ? cpu_ns : passed_ns;
}

/* Follow the slots. Return: how many are computing; @waiting: some have waited a whole tick. */
static uint32_t follow_slots(struct vnode *v, const struct progress *p, bool *waiting)
{
	uint32_t computing = 0;

	for (int i = 0; i < PROGRESS_SLOTS; i++) {
		uint64_t index = p->slot[i].index;
		const struct kept *k = index ? kept_find(v, index) : NULL;
		struct vwatch *w = &v->watch[i];
		bool final = k && k->final;

		/* Until it became final, a follower may have waited for the leader. */
		if (w->index != index || w->final != final)
			*w = (struct vwatch){ .index = index, .final = final };
		else
			w->old = index != 0;
		w->computing = index && p->slot[i].computing;
		computing += w->computing;
		*waiting = *waiting || (w->old && !w->computing);
	}
	return computing;
}

/* The host waits without limit at an audit that is the last entry, which holds nothing back. */
static bool log_held(const struct vnode *v)
{
	return v->snapshot.drain_until_ns || v->blocked || v->tick.decisions_stalled ||
	       (audit_holds(v) && v->kept.n && !fed_all(v, v->kept.v[v->kept.n - 1].index - 1));
}

/* Return: true if a request is computing, or waits for another virtual node. */
static bool sample(struct vnode *v, const struct progress *p, uint64_t passed_ns)
{
	bool waiting = false;
	uint32_t computing = follow_slots(v, p, &waiting);
	uint64_t waited_ns = 0;

	/* While the log is held up, so are the entries that end waits. */
	if (waiting && !log_held(v))
		waited_ns = charge(v, 0, &v->host_meter, passed_ns, computing ? computing : 1);
	else
		v->host_meter.valid = false;
	for (int i = 0; i < PROGRESS_SLOTS; i++) {
		struct vwatch *w = &v->watch[i];

		if (w->old && w->computing)
			w->computed_ns += charge(v, p->slot[i].tid, &w->meter, passed_ns, 1);
		else if (w->old && !calling(v, w->index))
			w->waited_ns += waited_ns;
	}
	return computing || !cds_list_empty(&v->calls.list);
}

static uint64_t allowance(const struct vnode *v, uint64_t limit_ns)
{
	uint32_t doublings = v->fault.timeouts < DOUBLINGS_MAX ? v->fault.timeouts : DOUBLINGS_MAX;

	return (limit_ns > ALLOWANCE_MIN_NS ? limit_ns : ALLOWANCE_MIN_NS) << doublings;
}

/*
 * The request to blame: the oldest that has computed for longer than the limit. One that waits
 * is blamed when nobody computes, or after twice the time: it may wait for one that does.
 * Only requests that are @replayed, or only the others, are considered.
 */
static struct vwatch *culprit(struct vnode *v, uint64_t limit_ns, bool busy, bool replayed)
{
	struct vwatch *computes = NULL, *waits = NULL, **oldest;

	for (int i = 0; i < PROGRESS_SLOTS; i++) {
		struct vwatch *w = &v->watch[i];
		const struct kept *k = w->old ? kept_find(v, w->index) : NULL;

		if (!k || k->ended || irrevocable(k) != replayed || calling(v, w->index))
			continue;
		if (w->computed_ns > limit_ns)
			oldest = &computes;
		else if (!w->computing &&
			 w->computed_ns + w->waited_ns > (busy ? WAITING_FACTOR : 1) * limit_ns)
			oldest = &waits;
		else
			continue;
		if (!*oldest || w->index < (*oldest)->index)
			*oldest = w;
	}
	return computes ? computes : waits;
}

static bool replaying(struct vnode *v)
{
	for (int i = 0; i < PROGRESS_SLOTS; i++) {
		const struct kept *k = v->watch[i].index ? kept_find(v, v->watch[i].index) : NULL;

		if (k && !k->ended && irrevocable(k))
			return true;
	}
	return false;
}

static struct kept *overdue_request(struct vnode *v, uint64_t limit_ns, bool busy)
{
	struct vwatch *w;
	struct kept *k;

	/* New requests may wait for replayed ones, and these may have seen more of a new one. */
	if (replaying(v)) {
		w = culprit(v, allowance(v, REPLAY_FACTOR * limit_ns), busy, true);
		return w ? kept_find(v, w->index) : NULL;
	}
	w = leads_current(v) ? culprit(v, limit_ns, busy, false) : NULL;
	k = w ? kept_find(v, w->index) : NULL;
	if (k && !skippable(k) &&
	    w->computed_ns + w->waited_ns <= allowance(v, UNDECIDED_FACTOR * limit_ns))
		return NULL;
	return k;
}

/* Log what an overdue request waits for, if that is known. */
static void explain(struct vnode *v, uint64_t index)
{
	const struct progress *p = v->ops->progress(v->ctx);

	for (int i = 0; v->ops->blocked_in && i < PROGRESS_SLOTS; i++) {
		const struct progress_slot *slot = &p->slot[i];
		const char *call;

		if (slot->index != index)
			continue;
		call = v->ops->blocked_in(v->ctx, slot->computing ? slot->tid : 0);
		if (*call)
			complain(v, "%s: the service blocks in %s; " PROGRESS_BLOCKED_ADVICE,
				 v->about.name, call);
		else if (slot->joining)
			complain(v, "%s: " PROGRESS_JOINING, v->about.name);
	}
}

/* Nothing is lost with the host when a read takes too long. */
static void check_reads(struct vnode *v, uint64_t limit_ns)
{
	for (int i = 0; i < PROGRESS_SLOTS; i++) {
		const struct vwatch *w = &v->watch[i];

		if (!(w->index & READ_NUMBER) || w->computed_ns <= limit_ns)
			continue;
		v->stats.timeouts++;
		explain(v, w->index);
		complain(v, "%s: a read takes too long", v->about.name);
		reads_give_back(v, w->index);
		host_restart(v);
		return;
	}
}

void overdue_check(struct vnode *v, uint64_t passed_ns)
{
	uint64_t limit_ns = v->about.time_max_ms * ENV_MS;
	const struct progress *p;
	struct kept *k;
	bool busy;

	if (!limit_ns || v->host.state != VNODE_HOST_READY || (!v->host.running && !v->reads.out))
		return;
	p = v->ops->progress(v->ctx);
	if (!p)
		return;
	busy = sample(v, p, passed_ns);
	if (v->reads.out) {
		check_reads(v, limit_ns);
		return;
	}
	k = overdue_request(v, limit_ns, busy);
	if (!k)
		return;
	v->stats.timeouts++;
	explain(v, k->index);
	request_failed(v, k, FAULT_TIME);
}

void overdue_restart(struct vnode *v, uint64_t index)
{
	for (int i = 0; i < PROGRESS_SLOTS; i++) {
		if (!index || v->watch[i].index == index)
			v->watch[i] = (struct vwatch){ .index = 0 };
	}
}
