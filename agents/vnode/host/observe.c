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
	uint64_t thread;
	uint64_t request;
	uint64_t value;
	struct observed *next;
};

static struct observed *first, **end = &first;
static bool observing, leading;

static void remove_at(struct observed **at)
{
	struct observed *o = *at;

	*at = o->next;
	if (!o->next)
		end = at;
	free(o);
}

/* The name under which the thread's decisions about @source are in the log. */
static uint64_t name_of(const struct vn_thread *self, enum observe_source source)
{
	return revised() ? vsched_mix(~self->t.name, source) : self->t.name;
}

/* Return: the link to the oldest such decision, which is NULL if there is none. */
static struct observed **find(const struct vn_thread *self, enum observe_source source)
{
	uint64_t name = name_of(self, source);
	struct observed **at = &first;

	while (*at && ((*at)->thread != name || (*at)->request != self->t.request))
		at = &(*at)->next;
	return at;
}

/* The lock is held. Return: false if the leader's thread has ended without such a decision. */
static bool await_decision(struct vn_thread *self, enum observe_source source, uint64_t *value)
{
	struct observed **at;

	while (!*(at = find(self, source))) {
		if (*find(self, OBSERVE_END))
			return false;
		if (leading && runtime_may_decide()) {
			runtime_decide(0, name_of(self, source), self->t.request, value);
			return true;
		}
		runtime_note(self, false);
		flow_wait();
		runtime_note(self, true);
	}
	*value = (*at)->value;
	remove_at(at);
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
	struct observed *o;

	/* a request that ended, or that is skipped, asks for nothing any more */
	if (!vsched_knows(runtime.sched, request))
		return;
	o = malloc(sizeof(*o));
	xassert(o);
	*o = (struct observed){ .thread = thread, .request = request, .value = value };
	*end = o;
	end = &o->next;
	flow_wake();
}

void observe_over(uint64_t request)
{
	for (struct observed **at = &first; *at;) {
		if ((*at)->request == request)
			remove_at(at);
		else
			at = &(*at)->next;
	}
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
