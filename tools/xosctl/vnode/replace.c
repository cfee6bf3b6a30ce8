// SPDX-License-Identifier: GPL-2.0-or-later
#include "replace.h"

#include <inttypes.h>

#include <vnode/container/vnode.h>

#include "backup/check.h"
#include "backup/lack.h"
#include "deploy.h"
#include "failure.h"
#include "machine_names.h"
#include "program/program_impl.h"

/* The actions of one attempt, and the pause after one that has failed. */
constexpr uint32_t SETTLE_TRIES = 20;
constexpr long SETTLE_PAUSE_MS = 1000;

static int enter(struct replacement *x, uint32_t step)
{
	int status = x->store ? x->store(x, step) : EXIT_OK;

	if (status == EXIT_OK)
		x->m.step = step;
	return status;
}

int replace_begin(struct vnode_restore *r, uint64_t previous)
{
	struct replacement *x = r->replacement;
	int status;

	x->m = (struct wire_operation_replacement){ .vnode = r->name, .previous = previous };
	status = enter(x, WIRE_OPERATION_STEP_DELETING);
	if (status == EXIT_OK)
		return vnode_set_aside(r->name, previous, nullptr);
	x->m.previous = 0;
	return status;
}

int replace_record(struct vnode_restore *r, uint64_t created, bool final)
{
	struct replacement *x = r->replacement;

	if (!x || !x->m.previous)
		return EXIT_OK;
	x->m.created = created;
	return enter(x, final ? WIRE_OPERATION_STEP_STARTING : WIRE_OPERATION_STEP_LOADING);
}

/* A service whose loading is interrupted is discarded by vnoded, so only a program can be unfinished. */
static int find_holder(struct vnode_restore *r, struct holder *out, bool *is_program)
{
	struct remote program = { .name = r->name };
	const struct desired_state *s;
	struct wire_deploy_entry entry;
	struct vnode_info info;
	struct client *c;
	int err, status = vnode_open_patient(&c);

	*out = (struct holder){};
	if (status != EXIT_OK)
		return status;
	err = vnode_query_group(r->name, &out->group);
	if (err && !*c->text)
		return agent_verdict(c, err);
	if (err) {
		s = desired_peek(true);
		out->group = s && vnode_entry_find(s, scratch_text(r->name), &entry) ? entry.group :
										       0;
		return EXIT_OK;
	}
	status = vnode_describe(r->name, &info);
	if (status != EXIT_OK || !info.m.file.len)
		return status;
	*is_program = vnode_file_is_program(info.m.file);
	program.group = out->group;
	if (!*is_program) {
		out->condition = HOLDER_WHOLE;
		r->replicas = r->replicas ?: info.m.replicas;
	} else if (!remote_status(&program) && (program.status.version || program.status.term)) {
		out->condition = program.status.version ? HOLDER_WHOLE : HOLDER_UNFINISHED;
	}
	return EXIT_OK;
}

static enum holder_condition await_start(struct vnode_restore *r, uint64_t group, bool is_program)
{
	struct remote program = { .name = r->name, .group = group };
	int status;

	failure_options.quiet = false;
	status = is_program ? program_await_new(&program, true) : vnode_require_start(r->name);
	if (status != EXIT_OK)
		return status == EXIT_REFUSED ? HOLDER_FAILING : HOLDER_SILENT;
	if (r->replicas && !vnode_restore_await_copies(r))
		lack_add(&r->lacks, "%s still lacks replicas", scratch_text(r->name));
	return HOLDER_STARTED;
}

/* A refusal other than these means that no deletion is in flight. */
static int complete_deletion(struct vnode_restore *r)
{
	struct replacement *x = r->replacement;
	int err = 0, status = vnode_set_aside(r->name, x->m.previous, &err);

	if (status != EXIT_OK && (status != EXIT_REFUSED || err == -EBUSY || err == -EAGAIN))
		return status;
	return enter(x, WIRE_OPERATION_STEP_UNDOING);
}

static int erase(struct vnode_restore *r, uint64_t group)
{
	struct remote program = { .name = r->name, .group = group };

	return group == r->replacement->m.created ? vnode_discard(r->name, true, group) :
						    program_discard_unfinished(&program);
}

static int set_aside(struct vnode_restore *r, struct holder h)
{
	int status = vnode_set_aside(r->name, h.group, nullptr);

	if (status == EXIT_OK && h.condition != HOLDER_SILENT)
		backup_notice(
			"what clients have written to the restored %s is kept as group %016" PRIx64
			"; see \"xosctl vnode deleted\"",
			scratch_text(r->name), h.group);
	return status;
}

static void report_kept(const struct vnode_restore *r, const char *why)
{
	backup_notice("%s, so the previous state of %s is kept as group %016" PRIx64
		      "; see \"xosctl vnode deleted\"",
		      why, scratch_text(r->name), r->replacement->m.previous);
}

static void purge(const struct vnode_restore *r, struct holder h)
{
	int err = 0;

	if (h.group != r->replacement->m.created || h.condition == HOLDER_SILENT)
		report_kept(r, "the restored virtual node does not respond");
	else if (r->replicas && !vnode_restore_has_replicas(r))
		report_kept(r, "the restored service lacks replicas");
	else if (vnode_request_undeletion(
			 (struct wire_deploy_undelete){ .name = r->name,
							.group = r->replacement->m.previous,
							.purge = true },
			 &err) &&
		 err != -ENOENT)
		report_kept(r, "vnoded has not confirmed its erasure");
}

/* It may lack a majority, as it did before. With @last, one that no longer exists settles it too. */
static int undelete(struct vnode_restore *r, bool last)
{
	struct replacement *x = r->replacement;
	const struct wire_deploy_undelete m = { .name = r->name,
						.group = x->m.previous,
						.shared = true };
	int err = 0, status = vnode_request_undeletion(m, &err);
	uint64_t group = 0;

	if (status != EXIT_OK && (vnode_query_group(r->name, &group) || group != m.group)) {
		x->settled = last && err == -ENOENT;
		return status;
	}
	x->settled = true;
	failure_options.quiet = false;
	if (status == EXIT_OK)
		vnode_await_return(r->name);
	backup_notice("the previous state of %s is back", scratch_text(r->name));
	return EXIT_OK;
}

/* *@seen is what this process has found out about the start of the new group. */
static int act(struct vnode_restore *r, enum holder_condition *seen, bool last)
{
	struct replacement *x = r->replacement;
	struct holder h = { x->m.created, *seen };
	bool is_program = false;
	int status = EXIT_OK;

	if (*seen != HOLDER_STARTED || x->m.step == WIRE_OPERATION_STEP_UNDOING)
		status = find_holder(r, &h, &is_program);
	if (status != EXIT_OK)
		return status;
	if (h.group == x->m.created && h.condition == HOLDER_WHOLE)
		h.condition = *seen;
	switch (replacement_next(&x->m, h, x->cancelling)) {
	case REPLACEMENT_DELETE:
		return complete_deletion(r);
	case REPLACEMENT_AWAIT:
		*seen = await_start(r, h.group, is_program);
		return EXIT_OK;
	case REPLACEMENT_KEEP:
		return enter(x, WIRE_OPERATION_STEP_KEEPING);
	case REPLACEMENT_UNDO:
		return enter(x, WIRE_OPERATION_STEP_UNDOING);
	case REPLACEMENT_ERASE:
		return erase(r, h.group);
	case REPLACEMENT_SET_ASIDE:
		return set_aside(r, h);
	case REPLACEMENT_UNDELETE:
		return undelete(r, last);
	case REPLACEMENT_PURGE:
		purge(r, h);
		break;
	case REPLACEMENT_YIELD:
		report_kept(r, "another command has taken the name");
		break;
	}
	x->settled = true;
	return EXIT_OK;
}

/* Only the error of the last try is printed. */
static int act_until_settled(struct vnode_restore *r, enum holder_condition seen)
{
	struct replacement *x = r->replacement;
	bool announced = false;
	int status = EXIT_OK;

	for (uint32_t tries = 0; !x->settled && tries < SETTLE_TRIES; tries++) {
		/* The later attempt may have ended before the deletion of this one. */
		if (x->lost && x->m.step == WIRE_OPERATION_STEP_DELETING)
			x->m.step = WIRE_OPERATION_STEP_UNDOING;
		if (x->lost && x->m.step != WIRE_OPERATION_STEP_UNDOING)
			break;
		if (x->m.step == WIRE_OPERATION_STEP_UNDOING && !announced)
			backup_notice("returning to the previous state");
		announced = x->m.step == WIRE_OPERATION_STEP_UNDOING;
		failure_options.quiet = tries + 1 < SETTLE_TRIES;
		status = act(r, &seen, !failure_options.quiet);
		failure_options.quiet = false;
		if (status != EXIT_OK && tries + 1 < SETTLE_TRIES)
			pause_ms(SETTLE_PAUSE_MS);
	}
	return status;
}

int replace_settle(struct vnode_restore *r, int status)
{
	struct replacement *x = r->replacement;
	const char *name = scratch_text(r->name);
	enum holder_condition failed = status == EXIT_REFUSED && !x->served ? HOLDER_FAILING :
									      HOLDER_WHOLE;
	int settling = act_until_settled(r, status == EXIT_OK ? HOLDER_STARTED : failed);

	if (x->settled && x->m.step == WIRE_OPERATION_STEP_KEEPING)
		return EXIT_OK;
	if (!x->settled && x->store)
		backup_notice("the grid will finish or undo the restore of %s when it can", name);
	else if (!x->settled)
		backup_notice(
			"for the previous state, run \"xosctl vnode undelete %s group %016" PRIx64
			"\"",
			name, x->m.previous);
	return status ?: settling ?: EXIT_REFUSED;
}
