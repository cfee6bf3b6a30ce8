// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What threads see of clocks and chance under the policy semi-active, or in an
 * operation that is not deterministic: the host that leads takes what its machine
 * has and says so (vh-decisions), the others wait for that. Replies rest on it as on
 * the decisions of LSA.
 *
 * Lazy initialisation makes some executions of a request observe more than others. Under
 * revision 3 each source therefore has its own sequence of decisions, and a last decision marks
 * the end of the thread, so that a follower does not wait for a value that the leader never took.
 */
#include "runtime.h"

#include <stdlib.h>

#include <common/base/assert.h>

/* A value that the log has and its thread did not ask for yet. */
struct observed {
	struct cds_list_head node;
	uint64_t thread;
	uint64_t value;
};

/* The values of one request, oldest first. */
struct observations {
	struct index_node by_request;
	struct cds_list_head values;
};

static struct index requests;
static bool observing, leading;

static struct observations *observations_of(uint64_t request)
{
	return index_entry(index_find(&requests, request, NULL), struct observations, by_request);
}

/* The name under which the thread's decisions about @source are in the log. */
static uint64_t name_of(const struct vn_thread *self, enum observe_source source)
{
	return revised() ? vsched_mix(~self->t.name, source) : self->t.name;
}

/* Return: the oldest such decision, or NULL. */
static struct observed *find(const struct vn_thread *self, enum observe_source source)
{
	struct observations *all = observations_of(self->t.request);
	uint64_t name = name_of(self, source);
	struct observed *o;

	if (!all)
		return NULL;
	cds_list_for_each_entry(o, &all->values, node) {
		if (o->thread == name)
			return o;
	}
	return NULL;
}

/* The lock is held. Return: false if the leader's thread has ended without such a decision. */
static bool await_decision(struct vn_thread *self, enum observe_source source, uint64_t *value)
{
	struct observed *o;

	while (!(o = find(self, source))) {
		if (find(self, OBSERVE_END))
			return false;
		if (leading && runtime_may_decide()) {
			runtime_decide(0, name_of(self, source), self->t.request, value);
			return true;
		}
		runtime_note(self, false);
		flow_wait();
		runtime_note(self, true);
	}
	*value = o->value;
	cds_list_del(&o->node);
	free(o);
	return true;
}

bool observe(struct vn_thread *self, enum observe_source source, uint64_t *value)
{
	bool decided;

	if (self->solo || !(observing || self->request->flags & XOS_VNODE_NONDETERMINISTIC))
		return false;
	/* only this host does it: the others take over what it changed */
	if (changes_kept())
		return true;
	vn_inside++;
	runtime_lock();
	decided = await_decision(self, source, value);
	runtime_unlock();
	vn_inside--;
	return decided;
}

void observe_end(struct vn_thread *self)
{
	uint64_t unused = 0;

	if (revised())
		observe(self, OBSERVE_END, &unused);
}

void observe_value(uint64_t thread, uint64_t request, uint64_t value)
{
	struct observations *all = observations_of(request);
	struct observed *o;

	/* a request that ended, or that is skipped, asks for nothing any more */
	if (!vsched_knows(runtime.sched, request))
		return;
	if (!all) {
		all = malloc(sizeof(*all));
		xassert(all);
		CDS_INIT_LIST_HEAD(&all->values);
		index_add(&requests, &all->by_request, request);
	}
	o = malloc(sizeof(*o));
	xassert(o);
	*o = (struct observed){ .thread = thread, .value = value };
	cds_list_add_tail(&o->node, &all->values);
	flow_wake();
}

void observe_over(uint64_t request)
{
	struct observations *all = observations_of(request);
	struct observed *o, *next;

	if (!all)
		return;
	cds_list_for_each_entry_safe(o, next, &all->values, node)
		free(o);
	index_del(&requests, &all->by_request);
	free(all);
}

void observe_mode(bool on)
{
	observing = on;
}

void observe_lead(bool leader)
{
	leading = leader;
	flow_wake();
}
