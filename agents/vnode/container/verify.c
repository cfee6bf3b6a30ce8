// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A host that replays the log must reproduce the results that the log records. It may not: a
 * library was updated, or was initialised at another point than in the first execution.
 *
 * compare.c checks each request, and audit.c checks the state at the latest recorded audit. A
 * replica that fails stops and is rebuilt from another one. If all fail, they keep their snapshots
 * and logs until the cause is removed or a vn-resume accepts the new results.
 */
#include "vnode_impl.h"

/* Ticks after which an idle host is known to wait for an entry. */
#define STALL_TICKS 20

void verify_record(struct vnode *v, const struct wire_vn_state *m)
{
	struct vverify *r = &v->verify;

	/* A later skip may have removed a request from only one of the two executions. */
	if (m->has_hash && m->index > r->recorded.index && m->index > r->accepted &&
	    m->index > v->fault.skipped_at)
		r->recorded = *m;
}

void verify_skipped(struct vnode *v, uint64_t request)
{
	if (request < v->verify.recorded.index && v->verify.recorded.index < v->applied)
		v->verify.recorded.index = 0;
}

void verify_accept(struct vnode *v, uint64_t index)
{
	struct vverify *r = &v->verify;

	if (index <= r->accepted)
		return;
	r->accepted = index;
	r->host.differs = 0;
	if (r->recorded.index < index)
		r->recorded.index = 0;
	audit_distrust(v);
}

void verify_peek(struct vnode *v)
{
	struct vverify *r = &v->verify;
	struct wire_vn_state state;
	struct wire_header h;
	struct bytes data;

	if (r->peeked < v->applied)
		r->peeked = v->applied;
	for (; v->ops->peek && v->ops->peek(v->ctx, r->peeked + 1, &data); r->peeked++) {
		if (wire_header_decode(data, &h))
			continue;
		if (h.type == WIRE_VN_RESUME)
			verify_accept(v, r->peeked + 1);
		else if (h.type == WIRE_VN_STATE && !wire_vn_state_body_decode(&h, &state))
			verify_record(v, &state);
	}
}

bool verify_pending(const struct vnode *v)
{
	const struct vverify_host *h = &v->verify.host;
	uint64_t index = v->verify.recorded.index;

	if (MUTANT(vnode_unverified_serves))
		return false;
	return h->differs ||
	       (!h->compared && (h->asked.index || (index > h->passed && index > v->base.index)));
}

void verify_failed(struct vnode *v, const char *what, uint64_t index)
{
	v->verify.failed = index;
	failure_diverged(v, what, index);
	complain(v, "%s: %s", v->about.name, v->failure);
	v->diverged = true;
	host_stop(v);
	host_set_state(v, VNODE_HOST_BROKEN);
	v->ops->rebuild(v->ctx);
	/* The log installs no snapshot while it waits for this replica. */
	unblock(v);
}

/* A diverged replica applies no entries, so it has to search for the vn-resume. */
static void try_resume(struct vnode *v)
{
	verify_peek(v);
	if (v->verify.accepted <= v->verify.failed ||
	    (v->ops->rebuild_cancel && !v->ops->rebuild_cancel(v->ctx)))
		return;
	complain(v, "%s: resuming with the results of the replay, as ordered at log index %llu",
		 v->about.name, (unsigned long long)v->verify.accepted);
	v->diverged = false;
	v->failure[0] = '\0';
	host_set_state(v, VNODE_HOST_NONE);
	env_timer_set(v->env, &v->fault.again, 0);
}

/* A running request that, according to the log, finished with the entries that the host has. */
static const struct kept *unfinished(const struct vnode *v)
{
	bool at_audit = v->audit.awaited && audit_holds(v);

	if (!fed_all(v, at_audit ? v->audit.awaited - 1 : v->applied) || v->blocked)
		return NULL;
	for (const struct kept *k = v->kept.v; k < v->kept.v + v->kept.n; k++) {
		if (k->type == WIRE_VN_REQUEST && k->sent && !k->ended && !k->hot &&
		    k->index > v->verify.accepted && k->index > v->fault.skipped_at &&
		    (at_audit || (k->final && compare_recorded(v, k->index))))
			return k;
	}
	return NULL;
}

static bool host_idle(const struct vnode *v)
{
	const struct progress *p = v->ops->progress(v->ctx);
	struct vnode_usage usage;

	for (int i = 0; p && i < PROGRESS_SLOTS; i++) {
		if (p->slot[i].index && p->slot[i].computing)
			return false;
	}
	return p && v->ops->usage && v->ops->usage(v->ctx, 0, &usage) && !usage.wants_cpu;
}

/* A request that sleeps, waits or calls where it did not before needs an entry that the log lacks. */
static void check_stall(struct vnode *v)
{
	struct vverify_host *h = &v->verify.host;
	bool pending = v->host.state == VNODE_HOST_READY && v->host.running &&
		       h->ended == v->host.ended;
	const struct kept *k = pending ? unfinished(v) : NULL;

	h->ended = v->host.ended;
	h->idle_ticks = k && host_idle(v) ? h->idle_ticks + 1 : 0;
	if (!k || h->idle_ticks < STALL_TICKS)
		return;
	h->idle_ticks = 0;
	/* It may wait for a leader's decisions later in the log, so only the time limit applies. */
	if (host_is_free(v)) {
		if (v->audit.awaited)
			audit_pass(v);
		return;
	}
	v->stats.diverged++;
	verify_failed(v, "a wait of the request", k->index);
}

void verify_tick(struct vnode *v)
{
	uint64_t accepted = v->verify.accepted;

	check_stall(v);
	if (v->diverged)
		try_resume(v);
	/* Only a snapshot preserves the accepted state: the next replay may differ again. */
	else if (v->base.index < accepted && accepted <= v->applied &&
		 v->host.state != VNODE_HOST_BROKEN)
		vnode_snapshot_wanted(v);
}

void verify_forget(struct vnode *v)
{
	static const char rebuilt[] = "it diverged from the others";

	if (v->diverged)
		memcpy(v->failure, rebuilt, sizeof(rebuilt));
	v->diverged = false;
	v->verify = (struct vverify){ .peeked = 0 };
}

bool vnode_diverged(const struct vnode *v)
{
	return v->diverged;
}

bool vnode_host_lags(const struct vnode *v)
{
	for (uint32_t i = 0; i < v->kept.n; i++) {
		const struct kept *k = &v->kept.v[i];

		if (k->type == WIRE_VN_REQUEST && k->final && !k->ended)
			return true;
	}
	return v->host.state != VNODE_HOST_READY || verify_pending(v);
}

bool vnode_replaying(const struct vnode *v)
{
	return v->host.state != VNODE_HOST_BROKEN && (vnode_host_lags(v) || !leads_current(v));
}

uint64_t vnode_last_request(const struct vnode *v)
{
	for (uint32_t i = v->kept.n; i--;) {
		if (v->kept.v[i].type == WIRE_VN_REQUEST)
			return v->kept.v[i].index;
	}
	return v->base.index;
}
