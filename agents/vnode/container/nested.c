// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Calls of other virtual nodes, from inside of requests. The host of each replica
 * comes to the call; the leader makes it, and orders what it came to. Only from the log
 * do threads get it, everywhere. A new leader hears from its host which threads
 * still wait, and makes these calls again; whoever is called knows them (called.c).
 */
#include "vnode_impl.h"

/**
 * struct vcall - a call that this leader makes
 * @node: in the list of its replica
 * @index: place of its request
 * @thread: name of the thread
 * @wait: number of the thread's wait
 */
struct vcall {
	struct cds_list_head node;
	uint64_t index;
	uint64_t thread;
	uint32_t wait;
};

size_t calls_size(void)
{
	return VNODE_CALLS_MAX * ((sizeof(struct vcall) + 15) & ~(size_t)15);
}

void calls_start(struct vnode *v, struct arena *arena)
{
	pool_init(&v->calls.pool, arena, sizeof(struct vcall), VNODE_CALLS_MAX);
	CDS_INIT_LIST_HEAD(&v->calls.list);
}

static void forget(struct vnode *v, struct vcall *c)
{
	cds_list_del(&c->node);
	pool_put(&v->calls.pool, c);
}

void calls_clear(struct vnode *v)
{
	struct vcall *c, *next;

	cds_list_for_each_entry_safe(c, next, &v->calls.list, node)
		forget(v, c);
}

void calls_of_request_end(struct vnode *v, uint64_t index)
{
	struct vcall *c, *next;

	cds_list_for_each_entry_safe(c, next, &v->calls.list, node) {
		if (c->index == index)
			forget(v, c);
	}
}

static struct vcall *call_of(struct vnode *v, uint64_t thread, uint32_t wait)
{
	struct vcall *c;

	cds_list_for_each_entry(c, &v->calls.list, node) {
		if (c->thread == thread && c->wait == wait)
			return c;
	}
	return NULL;
}

bool calling(const struct vnode *v, uint64_t index)
{
	const struct vcall *c;

	cds_list_for_each_entry(c, &v->calls.list, node) {
		if (c->index == index)
			return true;
	}
	return false;
}

/* Has the log what the call came to? */
static bool returned(struct vnode *v, uint64_t index, uint64_t thread, uint32_t wait)
{
	return kept_has_wait_end(v, WIRE_VN_RETURN, index, thread, wait);
}

/* --- the call goes out -------------------------------------------------------------------- */

/* Requests before this one have an outcome, and call no more, whoever leads. */
static uint64_t ended_before(struct vnode *v)
{
	while (v->calls.ended < v->kept.n && (v->kept.v[v->calls.ended].type != WIRE_VN_REQUEST ||
					      v->kept.v[v->calls.ended].answered))
		v->calls.ended++;
	return v->calls.ended < v->kept.n && !MUTANT(vnode_calls_ended_early) ?
		       v->kept.v[v->calls.ended].index :
		       v->applied + 1;
}

/* Nobody is asked: say at once how it ends. */
static void refuse(struct vnode *v, const struct wire_vh_call *m, uint32_t error)
{
	struct vnode_return r = { .request = m->index,
				  .thread = m->thread,
				  .wait = m->wait,
				  .result = WIRE_VN_RESULT_BAD,
				  .error = error };

	vnode_returned(v, &r);
}

void call_take(struct vnode *v, const struct wire_vh_call *m)
{
	struct kept *k = kept_find(v, m->index);
	struct vnode_call out = { .node = m->node, .operation = m->operation, .args = m->args };
	struct wire_vn_request request;
	struct vcall *c;
	size_t pos = 0;

	if (!v->leader || !k || k->type != WIRE_VN_REQUEST || call_of(v, m->thread, m->wait) ||
	    returned(v, m->index, m->thread, m->wait) || !limit_events(v, k, VNODE_MANY_CALLS))
		return;
	xassert(!wire_vn_request_decode(kept_message(v, k), &request));
	while (wire_vh_caller_list_next(&request.callers, &pos, &out.callers[out.callers_n]))
		out.callers_n++;
	c = out.callers_n < WIRE_VH_CALLERS_MAX ? pool_get(&v->calls.pool) : NULL;
	if (!c) {
		refuse(v, m, out.callers_n < WIRE_VH_CALLERS_MAX ? EAGAIN : ELOOP);
		return;
	}
	c->index = m->index;
	c->thread = m->thread;
	c->wait = m->wait;
	cds_list_add_tail(&c->node, &v->calls.list);
	out.callers[out.callers_n++] = (struct wire_vh_caller){
		.group = v->group, .request = m->index, .thread = m->thread, .wait = m->wait
	};
	out.ended_before = ended_before(v);
	v->stats.calls++;
	v->ops->call(v->ctx, &out);
}

/* --- and comes back ----------------------------------------------------------------------- */

bool vnode_returned(struct vnode *v, const struct vnode_return *r)
{
	/* who leads now has asked itself */
	if (!v->leader || !kept_find(v, r->request))
		return true;
	return PROPOSE(v, vn_return, .index = r->request, .thread = r->thread, .wait = r->wait,
		       .result = r->result, .error = r->error, .data = r->data);
}

void apply_return(struct vnode *v, const struct vnode_entry *e, const struct wire_vn_return *m)
{
	struct vcall *c = call_of(v, m->thread, m->wait);

	if (c)
		forget(v, c);
	/* the calls of two leaders may both come back: the first one counts */
	if (!kept_find(v, m->index) || returned(v, m->index, m->thread, m->wait))
		return;
	kept_add_wait_end(v, e, WIRE_VN_RETURN, m->index, m->thread, m->wait);
}

void send_return(struct vnode *v, struct kept *k)
{
	struct wire_vn_return m;

	xassert(!wire_vn_return_decode(kept_message(v, k), &m));
	/* its time limit is for what it does itself */
	overdue_restart(v, k->about);
	HOST_SEND(v, vh_return, .index = m.index, .thread = m.thread, .wait = m.wait,
		  .result = m.result, .error = m.error, .data = m.data);
}

/*
 * A call-back: the request of this log that waits for it, or 0. By the log alone: one
 * whose call came back before does not wait any more, at any replica.
 */
uint64_t call_back_of(struct vnode *v, const struct wire_vh_caller_list *callers)
{
	struct wire_vh_caller c;
	uint64_t index = 0;
	size_t pos = 0;
	bool waits;

	while (wire_vh_caller_list_next(callers, &pos, &c)) {
		const struct kept *k = c.group == v->group ? kept_find(v, c.request) : NULL;

		if (!k)
			continue;
		waits = !k->skipped && !returned(v, c.request, c.thread, c.wait);
		index = waits ? c.request : 0;
	}
	return MUTANT(vnode_call_back_waits) ? 0 : index;
}
