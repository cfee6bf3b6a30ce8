/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One name with the groups that have had it, and the job that restores it in place, one request at a time. */
#ifndef _XOS_OPERATIONS_TESTS_RESTORE_RIG_H
#define _XOS_OPERATIONS_TESTS_RESTORE_RIG_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <grid/operations/record.h>
#include <grid/operations/replacement.h>

constexpr uint32_t GROUPS_MAX = 512;
constexpr uint32_t DELETION_TICKS = 16;
constexpr uint32_t SETTLE_TRIES = 2 * DELETION_TICKS;

/*
 * @served: it has data that no backup has. @requested: it has the definition that was asked for.
 * @stranded: a job that had lost its operation has deleted it, and has not brought it back yet.
 */
struct group {
	enum { GROUP_LIVE, GROUP_DELETED, GROUP_ERASED } fate;
	bool whole, starts, served, requested, loading, stranded;
};

/* @starts and @provisional describe its backup. */
struct restore {
	enum {
		RESTORE_BEGINS,
		RESTORE_DELETES,
		RESTORE_CREATES,
		RESTORE_RECORDS,
		RESTORE_LOADS,
		RESTORE_ADJUSTS,
		RESTORE_SETTLES
	} next;
	uint64_t id;
	uint32_t attempt, tries;
	bool starts, provisional, cancelling, lost, settled;
	struct wire_operation_replacement m;
	enum holder_condition seen;
};

/* What works on the job's machine. After @commit has returned false, the update may have committed nevertheless. */
struct machine {
	bool store, vnoded, space;
	bool (*commit)(const struct operation_update *u);
};

static struct desired_state *store;
static struct group groups[GROUPS_MAX];
static uint64_t groups_n, holder, deleting;
static uint32_t deleting_ticks;

static uint64_t group_create(struct group g)
{
	assert_true(!holder && groups_n + 1 < GROUPS_MAX);
	groups[holder = ++groups_n] = g;
	return holder;
}

static void stranger_creates(void)
{
	if (!holder)
		group_create((struct group){ .whole = true, .starts = true, .served = true });
}

static void groups_begin(void)
{
	groups_n = holder = deleting = 0;
	stranger_creates();
}

static void holder_delete(bool erase)
{
	assert_false(erase && groups[holder].served);
	groups[holder].fate = erase ? GROUP_ERASED : GROUP_DELETED;
	holder = 0;
}

/* vnoded completes a deletion also if its client is gone. */
static void groups_tick(void)
{
	if (!deleting || deleting_ticks--)
		return;
	if (holder == deleting)
		holder_delete(false);
	deleting = 0;
}

static void begin_deletion(const struct restore *r)
{
	struct operation op;

	if (deleting || holder != r->m.previous)
		return;
	deleting = holder;
	deleting_ticks = DELETION_TICKS;
	groups[holder].stranded |= operation_permit(store, r->id, r->attempt, &op) ==
				   OPERATION_LOST;
}

static bool restore_enter(struct restore *r, struct machine here, uint32_t step)
{
	struct operation_update u;
	struct operation op;
	enum operation_permit permit = operation_permit(store, r->id, r->attempt, &op);

	if (!here.store)
		return false;
	r->lost = permit == OPERATION_LOST;
	r->cancelling = permit == OPERATION_CANCELLED;
	if (!r->lost && op.r.has_replacement &&
	    !replacement_may_enter(op.r.replacement.step, step)) {
		r->m.step = op.r.replacement.step;
		return false;
	}
	if (r->lost || (r->cancelling && step != WIRE_OPERATION_STEP_UNDOING))
		return false;
	assert_int_equal(op.r.attempts, r->attempt);
	op.r.replacement = r->m;
	op.r.replacement.step = step;
	op.r.has_replacement = true;
	op.r.abortable = step == WIRE_OPERATION_STEP_LOADING ||
			 step == WIRE_OPERATION_STEP_STARTING;
	operation_put(&u, &op);
	if (!here.commit(&u))
		return false;
	r->m.step = step;
	return true;
}

static struct holder find_holder(const struct restore *r)
{
	if (!groups[holder].whole)
		return (struct holder){ holder, holder ? HOLDER_UNFINISHED : HOLDER_SILENT };
	return (struct holder){ holder, holder == r->m.created ? r->seen : HOLDER_WHOLE };
}

static void restore_purge(struct restore *r)
{
	const struct group *made = &groups[r->m.created];

	assert_true(made->whole && made->starts && made->requested);
	if (groups[r->m.previous].fate == GROUP_DELETED)
		groups[r->m.previous].fate = GROUP_ERASED;
	r->settled = true;
}

static void restore_undelete(struct restore *r)
{
	struct group *previous = &groups[r->m.previous];

	if (previous->fate == GROUP_ERASED) {
		assert_true(r->lost || previous->stranded || operation_last_id(store) > r->id);
	} else if (!holder) {
		holder = r->m.previous;
		previous->fate = GROUP_LIVE;
	}
	r->settled = true;
}

static void restore_act(struct restore *r, struct machine here)
{
	switch (replacement_next(&r->m, find_holder(r), r->cancelling)) {
	case REPLACEMENT_DELETE:
		begin_deletion(r);
		break;
	case REPLACEMENT_AWAIT:
		r->seen = groups[holder].starts ? HOLDER_STARTED : HOLDER_FAILING;
		break;
	case REPLACEMENT_KEEP:
		restore_enter(r, here, WIRE_OPERATION_STEP_KEEPING);
		break;
	case REPLACEMENT_UNDO:
		restore_enter(r, here, WIRE_OPERATION_STEP_UNDOING);
		break;
	case REPLACEMENT_ERASE:
		if (holder == r->m.created || !groups[holder].loading)
			holder_delete(true);
		break;
	case REPLACEMENT_SET_ASIDE:
		assert_int_equal(holder, r->m.created);
		holder_delete(false);
		break;
	case REPLACEMENT_PURGE:
		restore_purge(r);
		break;
	case REPLACEMENT_UNDELETE:
		if (here.store)
			restore_undelete(r);
		break;
	case REPLACEMENT_YIELD:
		r->settled = true;
		break;
	}
}

/* Return: false if the job ends. */
static bool restore_settle(struct restore *r, struct machine here)
{
	if (r->lost && r->m.step == WIRE_OPERATION_STEP_DELETING)
		r->m.step = WIRE_OPERATION_STEP_UNDOING;
	if (r->lost && r->m.step != WIRE_OPERATION_STEP_UNDOING)
		return false;
	if (here.vnoded)
		restore_act(r, here);
	return !r->settled && ++r->tries < SETTLE_TRIES;
}

static bool restore_begin(struct restore *r, struct machine here)
{
	struct operation op;

	if (!here.store || operation_permit(store, r->id, r->attempt, &op) == OPERATION_LOST)
		return false;
	r->seen = HOLDER_WHOLE;
	if (op.r.has_replacement) {
		r->m = op.r.replacement;
		r->m.vnode = bytes_str("db");
		r->cancelling = op.r.cancelling;
		r->next = RESTORE_SETTLES;
		return true;
	}
	r->m = (struct wire_operation_replacement){ .vnode = bytes_str("db"), .previous = holder };
	r->next = RESTORE_DELETES;
	return here.vnoded && groups[holder].whole &&
	       restore_enter(r, here, WIRE_OPERATION_STEP_DELETING);
}

/* Return: false if the new group gets no further. */
static bool restore_create(struct restore *r, struct machine here)
{
	struct group *made = &groups[r->m.created];

	switch (r->next++) {
	case RESTORE_DELETES:
		begin_deletion(r);
		return true;
	case RESTORE_CREATES:
		if (deleting)
			r->next--;
		else if (!holder)
			r->m.created = group_create((struct group){ .loading = true });
		return deleting || r->m.created;
	case RESTORE_RECORDS:
		return restore_enter(r, here,
				     r->provisional ? WIRE_OPERATION_STEP_LOADING :
						      WIRE_OPERATION_STEP_STARTING);
	case RESTORE_LOADS:
		if (made->fate != GROUP_LIVE || !here.space)
			return false;
		made->whole = true;
		made->served = made->starts = r->starts;
		made->requested = !r->provisional;
		return true;
	default:
		made->requested = true;
		if (!r->starts || restore_enter(r, here, WIRE_OPERATION_STEP_STARTING))
			r->seen = r->starts ? HOLDER_STARTED : HOLDER_FAILING;
		return false;
	}
}

static void restore_stop_loading(const struct restore *r)
{
	if (r->next != RESTORE_SETTLES)
		groups[r->m.created].loading = false;
}

/* Return: false if the job ends. */
static bool restore_step(struct restore *r, struct machine here)
{
	if (r->next == RESTORE_BEGINS)
		return restore_begin(r, here);
	if (r->next == RESTORE_SETTLES)
		return restore_settle(r, here);
	if (!here.vnoded || !restore_create(r, here)) {
		groups[r->m.created].loading = false;
		r->next = RESTORE_SETTLES;
	}
	return true;
}

static uint32_t restore_state(const struct restore *r)
{
	if (r->settled && r->m.step == WIRE_OPERATION_STEP_KEEPING)
		return WIRE_OPERATION_STATE_DONE;
	return r->cancelling ? WIRE_OPERATION_STATE_CANCELLED : WIRE_OPERATION_STATE_FAILED;
}

/* When all has ended, the name serves. Only a job that has outlived its operation, and then died, can prevent that. */
static void groups_check(void)
{
	bool stranded = false;

	for (uint64_t g = 1; g <= groups_n; g++)
		stranded |= groups[g].stranded && groups[g].fate == GROUP_DELETED;
	assert_true(stranded || (groups[holder].whole && groups[holder].starts));
}

#endif
