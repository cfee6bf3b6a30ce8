// SPDX-License-Identifier: GPL-2.0-or-later
/* Which revision of the execution rules applies to a request, and the rule for initialisers. */
#include "runtime.h"

#include <common/wire/generated/vnode.h>

#define NEVER UINT64_MAX

static _Atomic uint64_t revision_since[WIRE_VN_REVISION_MAX + 1] = {
	[REVISION_SECRET] = NEVER,
	[REVISION_STREAMS] = NEVER,
	[REVISION_SQLITE] = NEVER,
	[REVISION_KEYS] = NEVER,
};

void rules_set(enum vnode_revision revision, uint64_t since)
{
	atomic_store(&revision_since[revision], since);
}

bool rules_apply(const struct vn_request *rq, enum vnode_revision revision)
{
	uint64_t since = atomic_load(&revision_since[revision]);

	/* With fresh entropy nothing is replayed, so start need not keep its original rules. */
	if (!since || (runtime.fresh_entropy && since != NEVER))
		return true;
	if (rq && rq->read)
		return revision == REVISION_SECRET || since != NEVER;
	return rq && rq->call.index > since;
}

unsigned int xos_vnode_revision(void)
{
	unsigned int revision = WIRE_VN_REVISION_MAX;

	while (vn_self && !rules_apply(vn_self->request, revision))
		revision--;
	return revision;
}

void initialiser_enter(struct vn_thread *self)
{
	if (self->initialising++)
		return;
	self->outer_ns = self->now_ns;
	self->outer_readings = self->readings;
}

/* Only some executions of a request run the initialiser, so it must take no time. */
void initialiser_leave(struct vn_thread *self)
{
	if (--self->initialising || !revised())
		return;
	self->now_ns = self->outer_ns;
	self->readings = self->outer_readings;
}
