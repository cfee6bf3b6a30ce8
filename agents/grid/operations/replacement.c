// SPDX-License-Identifier: GPL-2.0-or-later
#include "replacement.h"

#include <common/base/assert.h>
#include <common/base/mutant.h>

#include "record.h"

/* A group is recorded before it gets its data, so a whole one with another number is not ours. */
static enum replacement_action undo(const struct wire_operation_replacement *r, struct holder h)
{
	if (!h.group || h.group == r->previous)
		return REPLACEMENT_UNDELETE;
	if (h.condition == HOLDER_UNFINISHED)
		return REPLACEMENT_ERASE;
	if (h.group == r->created || MUTANT(restore_deletes_stranger))
		return h.condition == HOLDER_FAILING || MUTANT(restore_erases_writes) ?
			       REPLACEMENT_ERASE :
			       REPLACEMENT_SET_ASIDE;
	/* vnoded refuses this unless the entry is all that is left of the holder. */
	return h.condition == HOLDER_SILENT ? REPLACEMENT_UNDELETE : REPLACEMENT_YIELD;
}

enum replacement_action replacement_next(const struct wire_operation_replacement *r,
					 struct holder holder, bool cancelling)
{
	xassert(r->previous && r->previous != r->created);
	switch (r->step) {
	case WIRE_OPERATION_STEP_DELETING:
		return holder.group == r->previous && !MUTANT(restore_ignores_deletion) ?
			       REPLACEMENT_DELETE :
			       REPLACEMENT_UNDO;
	case WIRE_OPERATION_STEP_STARTING:
		if (cancelling || holder.group != r->created)
			return REPLACEMENT_UNDO;
		if (holder.condition == HOLDER_WHOLE)
			return MUTANT(restore_keeps_unstarted) ? REPLACEMENT_KEEP :
								 REPLACEMENT_AWAIT;
		return holder.condition == HOLDER_STARTED ? REPLACEMENT_KEEP : REPLACEMENT_UNDO;
	case WIRE_OPERATION_STEP_KEEPING:
		return REPLACEMENT_PURGE;
	case WIRE_OPERATION_STEP_UNDOING:
		return undo(r, holder);
	default:
		return REPLACEMENT_UNDO;
	}
}

bool replacement_may_enter(uint32_t from, uint32_t to)
{
	return from == to || (from < to && from != WIRE_OPERATION_STEP_KEEPING);
}

bool replacement_is_running(const struct desired_state *s, struct bytes name)
{
	operation_for_each(op, s) {
		if (!op.r.ended && op.r.has_replacement && bytes_eq(op.r.replacement.vnode, name))
			return true;
	}
	return false;
}
