// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests about operations, and the queries that the worker answers. */
#include "requests_impl.h"

#include <inttypes.h>
#include <stdio.h>

#include <common/base/minmax.h>
#include <common/base/textfile.h>
#include <common/env/level.h>
#include <grid/roster/level.h>

#include "worker/operations.h"

struct show_request {
	struct request req;
	struct desired_watch watch;
	struct env_timer timer;
	uint64_t id;
};

/* @job first reads the state, and then stores @update. */
struct cancel_request {
	struct request req;
	struct desired_job job;
	struct operation_update update;
	uint64_t id;
};

struct query_request {
	struct request req;
	struct worker_job job;
};

static const char no_worker[] = WORKER_PROGRAM " does not run on this machine; see the log of xosd";

static const struct desired_state *state_of(const struct requests *all)
{
	return desired_current(all->hub->desired);
}

/* An earlier release neither waits for operations nor knows that their entries are no configuration. */
static bool refuse_before_upgrade(struct requests *all, struct control_client *client, uint32_t seq,
				  const char *what)
{
	struct wire_ctl_level_holder holders[LEVEL_HOLDERS_MAX];
	char text[CONTROL_TEXT_MAX / 2] = "";
	struct buf names = buf_of(text, sizeof(text));
	struct wire_ctl_status_item m = {};
	uint32_t n = 0;

	if (feature_level_reached(env_uv_env(all->env), FEATURE_LEVEL_0_5))
		return false;
	roster_level_status(all->roster, holders, &m);
	for (; n < m.level_holder.n && holders[n].machine.len + 2 < names.cap - names.len; n++) {
		buf_append(&names, ", ", n ? 2 : 0);
		buf_append(&names, holders[n].machine.data, holders[n].machine.len);
	}
	control_done(client, seq, -EAGAIN,
		     "%s needs feature level 4; upgrade %s%s to 0.5.0, and see \"xosctl status\"",
		     what, n ? text : "all machines",
		     n && m.level_holders > n ? " and others" : "");
	return true;
}

void handle_operation_submit(struct requests *all, struct control_client *client, struct bytes msg)
{
	struct wire_operation_job job = { .kind = WIRE_OPERATION_JOB_KIND_APPLY, .request = msg };
	struct wire_operation_submit m;

	if (wire_operation_submit_decode(msg, &m)) {
		control_undecoded(client, msg);
		return;
	}
	job.remote = control_client_local(client);
	if (m.has_restore && !job.remote)
		job.kind = WIRE_OPERATION_JOB_KIND_RESTORE;
	job.person = job.remote ? bytes_str(control_client_user(client)->name) : m.person;
	if (!all->operations->worker->spawned)
		control_done(client, m.seq, -EAGAIN, no_worker);
	else if (!refuse_before_upgrade(all, client, m.seq,
					m.has_restore ? "a restore in place" : "a grid file"))
		operations_submit(all->operations, client, m.seq, job, m.uploads.n);
}

static void end_with(struct request *req, uint64_t id)
{
	char text[CONTROL_TEXT_MAX];
	struct operation op;

	if (operation_find(state_of(req->all), id, &op)) {
		operation_send(req->client, req->seq, &op);
		request_end(req, 0, nullptr);
		return;
	}
	snprintf(text, sizeof(text),
		 "there is no operation %" PRIu64 "; the grid keeps the last %d", id,
		 OPERATIONS_KEPT_MAX);
	request_end(req, -ENOENT, text);
}

static void stop_showing(struct request *req)
{
	struct show_request *r = (struct show_request *)req;

	desired_unwatch(&r->watch);
	env_timer_cancel(env_uv_env(req->all->env), &r->timer);
}

static void show_now(void *ctx)
{
	struct show_request *r = ctx;

	stop_showing(&r->req);
	end_with(&r->req, r->id);
}

/* This node may not have learnt of an operation that another one has just accepted. */
static void show_if_ended(void *ctx)
{
	struct show_request *r = ctx;
	const struct desired_state *s = state_of(r->req.all);
	struct operation op;

	if (operation_find(s, r->id, &op) ? op.r.ended : r->id <= operation_last_id(s))
		show_now(r);
}

void handle_operation_show(struct requests *all, struct control_client *client,
			   const struct wire_operation_show *m)
{
	struct show_request *r;

	if (!m->has_id) {
		operation_for_each(op, state_of(all))
			operation_send(client, m->seq, &op);
		control_done(client, m->seq, 0, nullptr);
		return;
	}
	r = request_start(all, client, m->seq, sizeof(*r), stop_showing);
	if (!r)
		return;
	r->id = m->id;
	r->watch = (struct desired_watch){ .changed = show_if_ended, .ctx = r };
	r->timer = (struct env_timer){ .fire = show_now, .ctx = r };
	desired_watch(all->hub->desired, &r->watch);
	env_timer_set(env_uv_env(all->env), &r->timer, m->wait_ms * ENV_MS);
	show_if_ended(r);
}

static void stop_cancelling(struct request *req)
{
	desired_sync_cancel(req->all->hub->sync, &((struct cancel_request *)req)->job);
}

/* After the read, and after each update. */
static void cancel_step(void *ctx, int err)
{
	struct cancel_request *r = ctx;
	struct requests *all = r->req.all;
	struct operation op;

	if (err && err != -EEXIST && err != -ECANCELED) {
		request_end(&r->req, err, request_txn_text(err));
	} else if (!operation_find(state_of(all), r->id, &op) || op.r.cancelling ||
		   op.r.state == WIRE_OPERATION_STATE_CANCELLED) {
		end_with(&r->req, r->id);
	} else if (op.r.ended) {
		request_end(&r->req, -EALREADY, "the operation has ended already");
	} else {
		operation_cancel(&r->update, op, env_wall(env_uv_env(all->env)) / ENV_SEC);
		r->job = (struct desired_job){
			.changes = r->update.v, .n = r->update.n, .done = cancel_step, .ctx = r
		};
		desired_sync_submit(all->hub->sync, &r->job);
	}
}

void handle_operation_cancel(struct requests *all, struct control_client *client,
			     const struct wire_operation_cancel *m)
{
	struct cancel_request *r = request_start(all, client, m->seq, sizeof(*r), stop_cancelling);

	if (!r)
		return;
	r->id = m->id;
	r->job = (struct desired_job){ .done = cancel_step, .ctx = r };
	desired_sync_submit(all->hub->sync, &r->job);
}

static void stop_query(struct request *req)
{
	worker_job_abandon(&((struct query_request *)req)->job);
	req->all->operations->queries--;
}

/* For the exit statuses of xosctl. */
static int query_error(uint32_t status)
{
	static const int errors[] = { 0, -EINVAL, -ECANCELED, -EHOSTUNREACH, -ETIMEDOUT };

	return status < sizeof(errors) / sizeof(*errors) ? errors[status] : -EIO;
}

/* A ctl-done must be UTF-8, and an error can quote any bytes of the document. */
static void copy_text(struct bytes from, char to[static CONTROL_TEXT_MAX])
{
	const size_t n = min_u64(from.len, CONTROL_TEXT_MAX - 1);
	const bool valid = utf8_valid(bytes_of(from.data, n));

	for (size_t i = 0; i < n; i++)
		to[i] = (char)(valid || from.data[i] < 0x80 ? from.data[i] : '?');
	to[n] = '\0';
}

static void query_ended(void *ctx, const struct wire_operation_result *result, struct bytes items)
{
	struct request *req = ctx;
	char text[CONTROL_TEXT_MAX];
	size_t len;

	stop_query(req);
	if (!result) {
		request_end(req, -EAGAIN, "the job of " WORKER_PROGRAM " has died; try again");
		return;
	}
	control_large_answer(req->client);
	for (; !result->status && !wire_local_frame_len(items, &len);
	     items = bytes_of(items.data + len, items.len - len))
		control_send(req->client, bytes_of(items.data, len));
	copy_text(result->failure, text);
	request_end(req, query_error(result->status), result->status ? text : nullptr);
}

/* A response can be longer than a packet, so this is only for the HTTP API. xosctl makes its own. */
void handle_grid_query(struct requests *all, struct control_client *client, struct bytes msg)
{
	const struct wire_operation_job job = { .kind = WIRE_OPERATION_JOB_KIND_QUERY,
						.request = msg,
						.remote = true };
	struct operations *o = all->operations;
	const uint32_t seq = control_number(msg);
	struct query_request *r;

	if (!control_client_local(client)) {
		dispatch_unsupported(&all->dispatcher, client, msg);
		return;
	}
	if (o->queries == GRID_QUERIES_MAX) {
		o->count.queries_refused++;
		control_done(client, seq, -EBUSY, "%d such requests are running; try again",
			     GRID_QUERIES_MAX);
		return;
	}
	r = request_start(all, client, seq, sizeof(*r), stop_query);
	if (!r)
		return;
	r->job = (struct worker_job){ .done = query_ended, .ctx = r };
	if (worker_job_start(o->worker, &r->job, &job, nullptr, 0))
		request_end(&r->req, -EAGAIN, no_worker);
	else
		o->queries++;
}
