// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Regular comparison of the whole state, which finds differences that no reply shows.
 *
 * The leader appends a vn-audit. Each replica delays the later entries until the earlier requests
 * have finished, and has its host hash the state. The leader appends its hash as a vn-state.
 * Delaying entries never changes a result, so a replica may abandon an audit on its own, and does
 * so if the earlier requests may be waiting for a later entry.
 *
 * A follower whose hash differs is rebuilt from the leader's snapshot. If that does not help, the
 * rebuilds back off, and the follower forwards its reads until a comparison succeeds.
 */
#include "vnode_impl.h"

/* Shortest interval between audits; the interval is also this multiple of the hash's CPU time. */
#define INTERVAL_NS	  ENV_SEC
#define COST_FACTOR	  200
/* Further delay if requests are running or the last audit was abandoned, and if none has come. */
#define BUSY_NS		  (10 * ENV_SEC)
#define IDLE_NS		  (300 * ENV_SEC)
/* How long later entries are delayed. Clients wait only for the leader. */
#define LEADER_WAIT_NS	  (50 * ENV_MS)
#define FOLLOWER_WAIT_NS  (2 * ENV_SEC)
/* Longest interval between rebuilds; older services need not write equal states alike. */
#define REPAIR_MAX_NS	  (64 * ENV_SEC)
#define OLD_REPAIR_MAX_NS (3600 * ENV_SEC)
#define REPAIR_SHIFT_MAX  12
#define REBUILD_WAIT_MAX  4

static void tell(struct vnode *v)
{
	struct vaudit_round *r = &v->audit.round;

	if (r->ours && r->done &&
	    PROPOSE(v, vn_state, .index = r->index, .hash = r->mine.hash,
		    .has_hash = r->mine.has_hash))
		r->ours = false;
}

static void abandon(struct vnode *v)
{
	struct vaudit *a = &v->audit;

	env_timer_cancel(v->env, &a->timer);
	if (!a->round.index || a->round.done)
		return;
	a->round.done = true;
	a->round.asked = false;
	a->due_ns = env_now(v->env) + BUSY_NS;
	v->stats.states_uncompared += feeding(v);
}

/* --- comparing and repairing ------------------------------------------------------------ */

static void repair(struct vnode *v)
{
	struct vaudit *a = &v->audit;
	uint32_t shift = a->repairs < REPAIR_SHIFT_MAX ? a->repairs : REPAIR_SHIFT_MAX;
	uint64_t delay_ns = ENV_SEC << shift;

	if (!a->wrong || v->leader || v->rebuilding || v->diverged ||
	    env_now(v->env) < a->repair_ns)
		return;
	a->repairs++;
	a->repair_ns =
		env_now(v->env) + (delay_ns < a->repair_max_ns ? delay_ns : a->repair_max_ns);
	service_rebuild(v, (a->repairs < REBUILD_WAIT_MAX ? a->repairs : REBUILD_WAIT_MAX) *
				   BROKEN_NS);
}

static void report(struct vnode *v, uint64_t index, bool canonical)
{
	static const char first[] = "its state differed from the leader's";
	static const char again[] =
		"its state keeps differing from the leader's: the service is not deterministic or"
		" its snapshot omits state; run 'xosctl vnode check' or use the policy hot";
	static const char old[] = "; a service of interface version 3 may also write equal states"
				  " differently, which is harmless";
	bool repeated = v->audit.differences > 1;

	if (canonical)
		memcpy(v->failure, repeated ? again : first,
		       repeated ? sizeof(again) : sizeof(first));
	complain(v, "%s: rebuilding this replica because at log index %llu %s%s", v->about.name,
		 (unsigned long long)index, repeated ? again : first, canonical ? "" : old);
}

static void compare(struct vnode *v)
{
	struct vaudit *a = &v->audit;
	struct vaudit_round *r = &a->round;

	/* A later skip may have removed a request from only one of the two executions. */
	if (!r->mine.has_hash || !r->theirs.has_hash || v->leader || r->index < v->skipped_at)
		return;
	r->theirs.has_hash = false;
	v->stats.states_compared++;
	if (r->mine.hash == r->theirs.hash) {
		a->wrong = false;
		a->differences = a->repairs = 0;
		a->repair_ns = 0;
		return;
	}
	v->stats.states_differed++;
	if (a->wrong)
		return;
	a->wrong = true;
	a->differences++;
	a->repair_max_ns = r->mine.canonical ? REPAIR_MAX_NS : OLD_REPAIR_MAX_NS;
	v->stats.diverged += r->mine.canonical;
	report(v, r->index, r->mine.canonical);
}

bool vnode_suspect(const struct vnode *v)
{
	return !v->leader && (v->audit.wrong || v->audit.differences > 1);
}

/* --- events ----------------------------------------------------------------------------- */

void audit_apply(struct vnode *v, const struct vnode_entry *e)
{
	abandon(v);
	kept_add(v, e, WIRE_VN_AUDIT);
	v->audit.round = (struct vaudit_round){ .index = e->index,
						.ours = e->mine,
						.done = v->ops->trial || (v->leader && !e->mine) };
}

void audit_told(struct vnode *v, const struct wire_vn_state *m)
{
	if (m->index != v->audit.round.index)
		return;
	v->audit.round.theirs = *m;
	if (m->has_hash)
		compare(v);
	else
		abandon(v);
}

void audit_entry(struct vnode *v, uint16_t type)
{
	v->audit.round.hurry |= type == WIRE_VN_WAKE || type == WIRE_VN_RETURN ||
				type == WIRE_VN_DECISIONS || type == WIRE_VN_NOOP;
}

bool audit_feed(struct vnode *v, struct kept *k, bool in_order)
{
	struct vaudit_round *r = &v->audit.round;

	if (k->index == r->index && !r->done) {
		if (!in_order || v->host_policy == WIRE_VN_POLICY_HOT || (v->running && r->hurry)) {
			abandon(v);
		} else if (v->running) {
			if (!audit_holds(v))
				env_timer_set(v->env, &v->audit.timer,
					      v->leader ? LEADER_WAIT_NS : FOLLOWER_WAIT_NS);
			return false;
		} else {
			env_timer_cancel(v->env, &v->audit.timer);
			r->asked = true;
			secret_send(v);
			HOST_SEND(v, vh_audit, .index = k->index);
		}
	}
	k->sent = true;
	return true;
}

bool audit_holds(const struct vnode *v)
{
	return env_timer_armed(&v->audit.timer);
}

void audit_hashed(struct vnode *v, const struct wire_vh_state *m)
{
	struct vaudit *a = &v->audit;
	uint64_t cost_ns = m->cpu_ns < IDLE_NS ? m->cpu_ns * COST_FACTOR : IDLE_NS * COST_FACTOR;

	if (m->index != a->round.index || !a->round.asked)
		return;
	a->round.asked = false;
	a->round.done = true;
	a->round.mine = *m;
	a->due_ns = env_now(v->env) + (!m->has_hash ? IDLE_NS : INTERVAL_NS + cost_ns);
	tell(v);
	compare(v);
}

void audit_host_ends(struct vnode *v)
{
	env_timer_cancel(v->env, &v->audit.timer);
	if (v->audit.round.asked)
		abandon(v);
}

void audit_role(struct vnode *v)
{
	v->audit.round.ours = false;
	abandon(v);
	v->audit.due_ns = env_now(v->env) + INTERVAL_NS;
	if (v->leader)
		v->audit.wrong = false;
}

void audit_forget(struct vnode *v)
{
	env_timer_cancel(v->env, &v->audit.timer);
	v->audit.round = (struct vaudit_round){ .index = 0 };
	v->audit.wrong = false;
}

static bool due(const struct vnode *v)
{
	const struct vaudit *a = &v->audit;
	bool hashed = a->round.mine.has_hash || !a->round.index;
	uint64_t delay_ns = v->running ? BUSY_NS : 0;

	if (hashed && a->requests == v->stats.requests)
		delay_ns = IDLE_NS;
	return env_now(v->env) >= a->due_ns + delay_ns;
}

void audit_tick(struct vnode *v)
{
	struct vaudit *a = &v->audit;

	repair(v);
	tell(v);
	if (!leads_current(v) || !v->secret.known || v->host != VNODE_HOST_READY || a->round.ours ||
	    v->about.policy == WIRE_VN_POLICY_HOT || v->want_snapshot || !due(v) ||
	    !v->ops->roomy(v->ctx) || !PROPOSE(v, vn_audit, .unused = 0))
		return;
	a->requests = v->stats.requests;
	a->due_ns = env_now(v->env) + BUSY_NS;
}

static void waited(void *ctx)
{
	struct vnode *v = ctx;

	/* The wait costs nothing while no entry follows. */
	if (v->kept_n && v->kept[v->kept_n - 1].index != v->audit.round.index)
		abandon(v);
	feed(v);
}

void audit_start(struct vnode *v)
{
	v->audit.timer = (struct env_timer){ .fire = waited, .ctx = v };
}
