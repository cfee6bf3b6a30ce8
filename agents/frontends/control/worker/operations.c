// SPDX-License-Identifier: GPL-2.0-or-later
#include "operations.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/env/file_work.h>

#define TICK_NS ENV_SEC

/* The descriptors from one connection. */
struct uploads {
	struct file_job closing;
	struct cds_list_head node;
	struct control_client *client;
	uint32_t n;
	int fds[WIRE_OPERATION_UPLOADS_MAX];
};

static void schedule(void *ctx)
{
	struct operations *o = ctx;

	env_timer_set(o->env, &o->timer, 0);
}

/* --- uploads ----------------------------------------------------------------------------- */

/* The last descriptor of a file without a name frees its blocks, which can take seconds. */
static void close_uploads(struct file_job *job)
{
	struct uploads *u = (struct uploads *)job;

	while (u->n)
		close(u->fds[--u->n]);
	free(u);
}

static void uploads_free(struct uploads *u)
{
	if (!u)
		return;
	u->closing = (struct file_job){ .work = close_uploads };
	file_work_submit(&u->closing);
}

static struct uploads *uploads_find(struct operations *o, const struct control_client *client)
{
	struct uploads *u;

	cds_list_for_each_entry(u, &o->uploads, node) {
		if (u->client == client)
			return u;
	}
	return nullptr;
}

/* Return: @u, which may be NULL. */
static struct uploads *uploads_detach(struct uploads *u)
{
	if (u) {
		cds_list_del(&u->node);
		control_client_put(u->client);
	}
	return u;
}

static void uploads_drop(struct operations *o, bool all)
{
	struct uploads *u, *next;

	cds_list_for_each_entry_safe(u, next, &o->uploads, node) {
		if (all || !control_client_open(u->client))
			uploads_free(uploads_detach(u));
	}
}

/* The submission notices a descriptor that is missing. */
void operations_upload(struct operations *o, struct control_client *client, int fd)
{
	struct uploads *u = uploads_find(o, client);

	if (!u && control_client_admin(client) && (u = calloc(1, sizeof(*u)))) {
		u->client = control_client_get(client);
		cds_list_add(&u->node, &o->uploads);
		schedule(o);
	}
	if (u && u->n < WIRE_OPERATION_UPLOADS_MAX)
		u->fds[u->n++] = fd;
	else
		close(fd);
}

/* --- inputs ------------------------------------------------------------------------------ */

void operation_send(struct control_client *client, uint32_t seq, const struct operation *op)
{
	struct wire_operation_item m = operation_item(op);
	struct buf b = control_room();

	m.seq = seq;
	if (!wire_operation_item_encode(&m, &b))
		control_send(client, buf_bytes(&b));
}

static void respond(struct operation_input *in, int err, const char *text)
{
	if (!in->client)
		return;
	control_done(in->client, in->seq, err, "%s", text);
	control_client_put(in->client);
	in->client = nullptr;
}

static void input_free(struct operation_input *in)
{
	const struct bytes request = in->message.request;

	if (in->duty) {
		in->duty->task = -1;
		in->all->count.unlisted++;
	}
	worker_job_abandon(&in->job);
	uploads_free(in->uploads);
	if (request.data)
		explicit_bzero((void *)request.data, request.len);
	free((void *)request.data);
	*in = (struct operation_input){};
}

static void withdraw(struct operations *o, uint32_t task, int err, const char *text)
{
	scheduler_withdraw(&o->scheduler, task);
	respond(&o->inputs[task], err, text);
	input_free(&o->inputs[task]);
}

static const char too_many[] =
	"too many operations have not ended; see \"xosctl operation\", and try again later";

void operations_submit(struct operations *o, struct control_client *client, uint32_t seq,
		       struct wire_operation_job job, uint32_t uploads)
{
	struct uploads *u = uploads_detach(uploads_find(o, client));
	const bool complete = uploads == (u ? u->n : 0);
	void *request = complete ? malloc(job.request.len) : nullptr;
	int task = request ? scheduler_add(&o->scheduler, env_random(o->env) | 1,
					   wire_operation_job_kind_name(job.kind), job.person) :
			     -ENOMEM;

	if (task < 0) {
		o->count.refused++;
		control_done(client, seq, task, "%s",
			     request ? too_many :
				       "xosd has no memory or descriptors for the uploads");
		uploads_free(u);
		free(request);
		return;
	}
	job.request.data = memcpy(request, job.request.data, job.request.len);
	job.person = bytes_str(o->scheduler.tasks[task].person);
	o->inputs[task] = (struct operation_input){ .all = o,
						    .message = job,
						    .uploads = u,
						    .client = control_client_get(client),
						    .seq = seq };
	schedule(o);
}

void operations_list_duty(struct operations *o, struct duty *d)
{
	d->task = scheduler_add_duty(&o->scheduler, env_random(o->env) | 1,
				     wire_operation_job_kind_name(d->kind));
	o->count.unlisted += d->task < 0;
	if (d->task >= 0)
		o->inputs[d->task] = (struct operation_input){ .all = o, .duty = d };
	schedule(o);
}

void operations_end_duty(struct operations *o, struct duty *d,
			 const struct wire_operation_result *result)
{
	o->inputs[d->task].duty = nullptr;
	scheduler_job_ended(&o->scheduler, (uint32_t)d->task, result);
	schedule(o);
}

/* --- decisions --------------------------------------------------------------------------- */

static void job_ended(void *ctx, const struct wire_operation_result *result, struct bytes items)
{
	struct operation_input *in = ctx;
	struct operations *o = in->all;

	if (!result) {
		o->count.interrupted++;
		env_log(o->env, ENV_WARN, ENV_SUB_CONTROL,
			"the job of operation %" PRIu64 " has ended without a result",
			in->message.id);
	}
	scheduler_job_ended(&o->scheduler, (uint32_t)(in - o->inputs), result);
	schedule(o);
}

static void start_job(struct operations *o, uint32_t task)
{
	struct operation_input *in = &o->inputs[task];
	const struct uploads *u = in->uploads;
	int err;

	in->message.id = o->scheduler.tasks[task].id;
	in->message.attempt = o->scheduler.tasks[task].attempt;
	in->job = (struct worker_job){ .done = job_ended, .ctx = in };
	err = worker_job_start(o->worker, &in->job, &in->message, u ? u->fds : nullptr,
			       u ? u->n : 0);
	if (!err)
		return;
	env_log(o->env, ENV_ERR, ENV_SUB_CONTROL, "cannot give a job to " WORKER_PROGRAM ": %s",
		strerror(-err));
	job_ended(in, nullptr, bytes_str(""));
}

static void stop_job(struct operation_input *in)
{
	if (in->duty)
		in->duty->cancelled = true;
	worker_job_stop(in->duty ? &in->duty->job : &in->job);
}

static void accept_task(struct operations *o, uint32_t task)
{
	struct operation_input *in = &o->inputs[task];
	struct operation op;

	o->count.submitted++;
	if (in->client &&
	    operation_find(desired_current(o->hub->desired), o->scheduler.tasks[task].id, &op))
		operation_send(in->client, in->seq, &op);
	respond(in, 0, "");
}

static void written(void *ctx, int err)
{
	struct operations *o = ctx;
	const struct scheduler_decision d = o->writing;
	const bool conflict = err == -EEXIST || err == -ECANCELED;

	o->writing.action = SCHEDULER_WAIT;
	o->count.expired += !err && d.action == SCHEDULER_EXPIRE;
	o->count.adopted += !err && d.action == SCHEDULER_ADOPT;
	if (err && !conflict && d.action == SCHEDULER_SUBMIT)
		withdraw(
			o, d.task, err == -E2BIG ? err : -EAGAIN,
			err == -E2BIG ?
				"the grid's desired state is full; delete unused users or services" :
				"the store is unavailable, so nothing was changed; see \"xosctl status\"");
	env_timer_set(o->env, &o->timer, err && !conflict ? TICK_NS : 0);
}

static void act(struct operations *o, struct scheduler_decision d)
{
	switch (d.action) {
	case SCHEDULER_ADOPT:
		o->inputs[d.task] = (struct operation_input){
			.all = o,
			.message = { .kind = WIRE_OPERATION_JOB_KIND_RESTORE,
				     .person = bytes_str(o->scheduler.tasks[d.task].person) }
		};
		[[fallthrough]];
	case SCHEDULER_SUBMIT:
	case SCHEDULER_WRITE:
	case SCHEDULER_EXPIRE:
		o->writing = d;
		o->write = (struct desired_job){ .changes = o->scheduler.update.v,
						 .n = o->scheduler.update.n,
						 .done = written,
						 .ctx = o };
		desired_sync_submit(o->hub->sync, &o->write);
		break;
	case SCHEDULER_ACCEPT:
		accept_task(o, d.task);
		break;
	case SCHEDULER_START:
		start_job(o, d.task);
		break;
	case SCHEDULER_STOP:
		stop_job(&o->inputs[d.task]);
		break;
	case SCHEDULER_REFUSE:
		o->count.refused += !o->scheduler.tasks[d.task].duty;
		respond(&o->inputs[d.task], -EBUSY, too_many);
		[[fallthrough]];
	case SCHEDULER_RELEASE:
		input_free(&o->inputs[d.task]);
		break;
	case SCHEDULER_WAIT:
		break;
	}
}

static void decide(void *ctx)
{
	struct operations *o = ctx;
	struct scheduler_decision d;

	uploads_drop(o, false);
	if (o->writing.action)
		return;
	/* A client that has given up must not find its operation running later. */
	for (uint32_t i = 0; i < OPERATIONS_ACTIVE_MAX; i++) {
		if (o->inputs[i].client && !control_client_open(o->inputs[i].client))
			withdraw(o, i, -ECONNRESET, "");
	}
	o->scheduler.has_vnoded = o->worker->spawned && hub_follower_level(o->hub, "vnoded");
	do {
		d = scheduler_next(&o->scheduler, desired_current(o->hub->desired), env_now(o->env),
				   env_wall(o->env) / ENV_SEC);
		act(o, d);
	} while (d.action && !o->writing.action);
	if (!d.action &&
	    (!cds_list_empty(&o->uploads) ||
	     desired_next(desired_current(o->hub->desired), OPERATION_LEASE_KIND, nullptr)))
		env_timer_set(o->env, &o->timer, TICK_NS);
}

void operations_start(struct operations *o, struct env *env, struct desired_hub *hub,
		      struct worker *worker, const struct xos_id *node)
{
	o->env = env;
	o->hub = hub;
	o->worker = worker;
	o->scheduler.node = *node;
	o->scheduler.machine = desired_machine(hub->desired);
	o->scheduler.delay_ns = env_random(env) % OPERATION_DELAY_NS;
	o->scheduler.nonce = env_random(env);
	CDS_INIT_LIST_HEAD(&o->uploads);
	o->timer = (struct env_timer){ .fire = decide, .ctx = o };
	o->watch = (struct desired_watch){ .changed = schedule, .ctx = o };
	desired_watch(hub->desired, &o->watch);
	schedule(o);
}

void operations_stop(struct operations *o)
{
	if (!o->env)
		return;
	desired_unwatch(&o->watch);
	env_timer_cancel(o->env, &o->timer);
	if (o->writing.action)
		desired_sync_cancel(o->hub->sync, &o->write);
	uploads_drop(o, true);
	for (uint32_t i = 0; i < OPERATIONS_ACTIVE_MAX; i++) {
		respond(&o->inputs[i], -ESHUTDOWN, "xosd is stopping");
		input_free(&o->inputs[i]);
	}
}
