/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Decides how a restore in place ends after a failure or an interruption. It needs only the entry of the
 * operation and the virtual nodes, so any machine can do it, and each action may be repeated.
 */
#ifndef _XOS_OPERATIONS_REPLACEMENT_H
#define _XOS_OPERATIONS_REPLACEMENT_H

#include <common/wire/generated/operation.h>
#include <grid/desired/state.h>

/**
 * enum holder_condition - of the group that has the name now
 * @HOLDER_SILENT: no replica responds
 * @HOLDER_UNFINISHED: it lacks a part of its data, so it has served no client
 * @HOLDER_WHOLE: it has its data and its definition
 * @HOLDER_STARTED: the same, and the caller has seen it start
 * @HOLDER_FAILING: the caller has seen that it does not start
 */
enum holder_condition {
	HOLDER_SILENT,
	HOLDER_UNFINISHED,
	HOLDER_WHOLE,
	HOLDER_STARTED,
	HOLDER_FAILING
};

/* @group is 0 if the name is free. */
struct holder {
	uint64_t group;
	enum holder_condition condition;
};

/**
 * enum replacement_action - what the caller does before it asks again
 * @REPLACEMENT_DELETE: complete the deletion of the previous group, which may be in flight. Then as
 *	%REPLACEMENT_UNDO
 * @REPLACEMENT_AWAIT: find out whether the holder starts
 * @REPLACEMENT_KEEP: store the step "keeping"
 * @REPLACEMENT_UNDO: store the step "undoing"
 * @REPLACEMENT_ERASE: delete the holder with its data
 * @REPLACEMENT_SET_ASIDE: delete the holder, but keep its data, which clients may have written
 * @REPLACEMENT_PURGE: erase the previous group; that settles the replacement
 * @REPLACEMENT_UNDELETE: bring the previous group back; so does that
 * @REPLACEMENT_YIELD: another command has taken the name, and the previous group stays deleted; so does that
 */
enum replacement_action {
	REPLACEMENT_DELETE,
	REPLACEMENT_AWAIT,
	REPLACEMENT_KEEP,
	REPLACEMENT_UNDO,
	REPLACEMENT_ERASE,
	REPLACEMENT_SET_ASIDE,
	REPLACEMENT_PURGE,
	REPLACEMENT_UNDELETE,
	REPLACEMENT_YIELD,
};

enum replacement_action replacement_next(const struct wire_operation_replacement *r,
					 struct holder holder, bool cancelling);

/* May an entry go from the step @from to @to? */
bool replacement_may_enter(uint32_t from, uint32_t to);

/* Is an operation replacing the virtual node @name? Its name may then be free only for the moment. */
bool replacement_is_running(const struct desired_state *s, struct bytes name);

#endif
