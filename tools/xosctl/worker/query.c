// SPDX-License-Identifier: GPL-2.0-or-later
/* export, diff and history for the HTTP API. */
#include "job.h"

#include <common/base/minmax.h>

#include "desired.h"
#include "gridfile/history.h"
#include "gridfile/inputs.h"

/* A client should try again, or use another node. */
static int need_store(void)
{
	return desired_check_store() ? EXIT_UNREACHABLE : EXIT_OK;
}

static struct bytes warnings_of(struct capture *c)
{
	const struct bytes text = capture_end(c);

	return bytes_of(text.data, min_u64(text.len, WIRE_GRID_PLAN_WARNINGS_LEN_MAX));
}

static int answer_export(const struct job *job, const struct wire_grid_export *request,
			 struct capture *messages)
{
	struct wire_grid_document m = { .seq = request->seq };
	struct capture output;
	int status = need_store() ?: capture_begin(&output, stdout);

	if (status != EXIT_OK)
		return status;
	status = export_print(request->has_version, request->version);
	m.document = capture_end(&output);
	if (status != EXIT_OK)
		return status;
	m.warnings = warnings_of(messages);
	m.has_warnings = m.warnings.len;
	return job_send(job, &wire_grid_document_msg, &m);
}

static int answer_diff(const struct job *job, const struct wire_grid_diff *request,
		       struct capture *messages)
{
	const struct wire_operation_submit file = { .document = request->document,
						    .prune = request->prune,
						    .files = request->files };
	struct wire_grid_plan m = { .seq = request->seq };
	struct change_list changes = {};
	struct plan plan = {};
	struct bytes *kept;
	int status = inputs_adopt(&file, true, nullptr, 0) ? need_store() : EXIT_REFUSED;

	status = status ?: job_plan(&file, PLAN_ENTRIES, &plan) ?: plan_prepare(&plan);
	if (status != EXIT_OK)
		return status;
	plan_for_each(s, &plan) {
		if (s->changes)
			change_list_add(&changes, s->kind, s->name, s->before, s->after, s->effect);
	}
	kept = scratch_alloc(plan.kept.n * sizeof(*kept));
	for (uint32_t i = 0; i < plan.kept.n; i++)
		kept[i] = bytes_str(plan.kept.v[i].value);
	m.changed = plan_has_changes(&plan, false);
	m.plan = bytes_str(plan_digest(&plan));
	m.changes = (struct wire_grid_change_list){ .v = changes.v, .n = changes.n };
	m.kept = (struct wire_bytes_list){ .v = kept, .n = plan.kept.n };
	m.warnings = warnings_of(messages);
	m.has_warnings = m.warnings.len;
	return job_send(job, &wire_grid_plan_msg, &m);
}

static int send_version(const struct job *job, uint32_t seq, const struct history_version *v)
{
	const struct wire_history_record *r = &v->record;
	struct change_list changes = {};
	struct wire_history_change c;

	for (size_t pos = 0; wire_history_change_list_next(&r->changes, &pos, &c);)
		change_list_add(&changes, scratch_text(c.kind), scratch_text(c.name),
				c.has_before ? &c.before : nullptr,
				c.has_after ? &c.after : nullptr, nullptr);
	return job_send(
		job, &wire_grid_version_msg,
		&(struct wire_grid_version){ .seq = seq,
					     .version = v->version,
					     .time = r->time,
					     .person = r->person,
					     .machine = r->machine,
					     .command = r->command,
					     .changes = { .v = changes.v, .n = changes.n } });
}

static int answer_history(const struct job *job, const struct wire_grid_history *request)
{
	const uint32_t last = request->has_last ? request->last : UINT32_MAX;
	const struct desired_state *state;
	struct history h;
	int status = EXIT_OK;

	if (desired_read_latest(&state) || history_read(state, 0, last, &h))
		return EXIT_UNREACHABLE;
	for (uint32_t i = h.n < last ? h.n : last; i-- && status == EXIT_OK;)
		status = send_version(job, request->seq, &h.v[i]);
	return status;
}

/* An error is the job's result, so it is not written to the log of xosd. */
int job_query(const struct job *job)
{
	struct wire_grid_history history;
	struct wire_grid_export export;
	struct wire_grid_diff diff;
	struct capture messages;
	int status = capture_begin(&messages, stderr);

	if (status != EXIT_OK)
		return status;
	if (!wire_grid_export_decode(job->m.request, &export))
		return answer_export(job, &export, &messages);
	if (!wire_grid_diff_decode(job->m.request, &diff))
		return answer_diff(job, &diff, &messages);
	if (!wire_grid_history_decode(job->m.request, &history))
		return answer_history(job, &history);
	return fail(EXIT_SYNTAX, "the worker cannot decode the request");
}
