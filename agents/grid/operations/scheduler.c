// SPDX-License-Identifier: GPL-2.0-or-later
#include "scheduler.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/base/mutant.h>

/* Each submission requires and changes the version of this entry, so it has seen all earlier ones. */
#define SERIAL_KIND "lock"
#define SERIAL_NAME "operations"

/* @blocker: the first operation for which later ones wait. The other two numbers may be 0. */
struct view {
	const struct desired_state *s;
	uint64_t now_ns;
	uint64_t now_s;
	uint32_t entries;
	uint32_t active;
	uint32_t duties;
	uint64_t blocker;
	uint64_t oldest_ended;
	uint64_t ended_duty;
};

static struct view view_of(const struct desired_state *s, uint64_t now_ns, uint64_t now_s)
{
	struct view v = { .s = s, .now_ns = now_ns, .now_s = now_s };

	operation_for_each(op, s) {
		v.entries++;
		v.active += !op.r.ended;
		v.duties += !op.r.ended && op.r.duty;
		if (!v.ended_duty && op.r.ended && op.r.duty)
			v.ended_duty = op.id;
		if (!v.blocker && operation_excludes(op.r.state, op.r.duty))
			v.blocker = op.id;
		if (!v.oldest_ended && op.r.ended)
			v.oldest_ended = op.id;
	}
	return v;
}

static const struct desired_entry *entry_of(const struct desired_state *s, const char *kind,
					    uint64_t id)
{
	char name[OPERATION_NAME_SIZE];

	return desired_find(s, kind, operation_name(id, name));
}

static struct desired_change touch(const char *kind, const char *name,
				   const struct desired_entry *seen)
{
	return (struct desired_change){ .kind = kind,
					.name = name,
					.value = bytes_str("1"),
					.touch = true,
					.conditional = true,
					.expected = seen ? seen->version : 0 };
}

int scheduler_add(struct scheduler *c, uint64_t nonce, const char *command, struct bytes person)
{
	xassert(nonce);
	for (int i = 0; i < OPERATIONS_ACTIVE_MAX; i++) {
		struct operation_task *t = &c->tasks[i];

		if (t->nonce)
			continue;
		*t = (struct operation_task){ .nonce = nonce, .command = command };
		if (person.len)
			memcpy(t->person, person.data, min_u64(person.len, sizeof(t->person) - 1));
		return i;
	}
	return -EBUSY;
}

int scheduler_add_duty(struct scheduler *c, uint64_t nonce, const char *command)
{
	int task = scheduler_add(c, nonce, command, bytes_str("xosd"));

	if (task >= 0) {
		c->tasks[task].duty = true;
		c->tasks[task].attempt = 1;
		c->tasks[task].job = TASK_RUNNING;
	}
	return task;
}

void scheduler_withdraw(struct scheduler *c, uint32_t task)
{
	xassert(c->tasks[task].nonce && !c->tasks[task].id);
	c->tasks[task].nonce = 0;
}

void scheduler_job_ended(struct scheduler *c, uint32_t task,
			 const struct wire_operation_result *result)
{
	struct operation_task *t = &c->tasks[task];

	xassert(t->nonce && t->job != TASK_IDLE);
	t->job = TASK_IDLE;
	t->died = !result || !operation_has_ended(result->state);
	if (t->died)
		return;
	t->state = result->state;
	t->status = result->status;
	t->version = result->version;
	t->settled = result->settled;
	memset(t->failure, 0, sizeof(t->failure));
	if (result->failure.len)
		memcpy(t->failure, result->failure.data,
		       min_u64(result->failure.len, sizeof(t->failure) - 1));
}

static bool is_own(const struct scheduler *c, const struct operation *op)
{
	return xos_id_eq(&op->r.node, &c->node);
}

static bool find_entry(const struct scheduler *c, const struct view *v,
		       const struct operation_task *t, struct operation *out)
{
	for (*out = (struct operation){}; operation_next(v->s, out);) {
		if (is_own(c, out) && out->r.nonce == t->nonce)
			return true;
	}
	return false;
}

static enum scheduler_action submit(struct scheduler *c, const struct view *v,
				    struct operation_task *t)
{
	struct operation_update *u = &c->update;
	const struct operation op = { .id = operation_last_id(v->s) + 1,
				      .r = { .node = c->node,
					     .nonce = t->nonce,
					     .machine = bytes_str(c->machine),
					     .person = bytes_str(t->person),
					     .command = bytes_str(t->command),
					     .submitted = v->now_s,
					     .state = t->duty ? WIRE_OPERATION_STATE_RUNNING :
								WIRE_OPERATION_STATE_QUEUED,
					     .attempts = t->attempt,
					     .duty = t->duty,
					     .abortable = t->duty } };
	uint64_t dropped = t->duty && !MUTANT(operation_duties_flood) ? v->ended_duty : 0;

	if (t->duty && (t->job == TASK_IDLE || v->duties >= OPERATIONS_DUTIES_MAX)) {
		t->nonce = 0;
		return SCHEDULER_RELEASE;
	}
	if (v->active >= OPERATIONS_ACTIVE_MAX) {
		t->nonce = 0;
		return SCHEDULER_REFUSE;
	}
	operation_put(u, &op);
	u->v[u->n++] =
		touch(OPERATION_LEASE_KIND, u->name, entry_of(v->s, OPERATION_LEASE_KIND, op.id));
	u->v[u->n++] =
		touch(SERIAL_KIND, SERIAL_NAME, desired_find(v->s, SERIAL_KIND, SERIAL_NAME));
	if (!dropped && v->entries >= OPERATIONS_KEPT_MAX)
		dropped = v->oldest_ended;
	if (dropped)
		u->v[u->n++] = (struct desired_change){ .kind = OPERATION_KIND,
							.name = operation_name(dropped, c->dropped),
							.remove = true };
	t->renewed_ns = v->now_ns;
	return SCHEDULER_SUBMIT;
}

static enum scheduler_action stop_job(struct operation_task *t)
{
	if (t->job != TASK_RUNNING)
		return SCHEDULER_WAIT;
	t->job = TASK_STOPPING;
	return SCHEDULER_STOP;
}

static enum scheduler_action end(struct scheduler *c, const struct view *v,
				 const struct operation *op, uint32_t state, const char *failure)
{
	operation_end(&c->update, *op, state, failure, v->now_s);
	return SCHEDULER_WRITE;
}

static uint32_t attempts_max(const struct operation *op)
{
	return op->r.has_replacement ? OPERATION_SETTLINGS_MAX : OPERATION_ATTEMPTS_MAX;
}

static enum scheduler_action give_up(struct scheduler *c, const struct view *v,
				     const struct operation *op)
{
	const struct wire_operation_replacement *r = &op->r.replacement;
	char text[WIRE_OPERATION_FAILURE_MAX] =
		"the worker died in each attempt; see the log of xosd";

	if (op->r.has_replacement)
		snprintf(
			text, sizeof(text),
			"no attempt could finish or undo the restore; for the previous state, run \"xosctl vnode undelete %.*s group %016" PRIx64
			"\"",
			(int)r->vnode.len, (const char *)r->vnode.data, r->previous);
	return end(c, v, op, WIRE_OPERATION_STATE_FAILED, text);
}

/* The attempt is stored before its job starts, which fences an earlier job. */
static enum scheduler_action advance_idle(struct scheduler *c, const struct view *v,
					  struct operation_task *t, struct operation op)
{
	bool unsettled = t->state && !t->settled && !MUTANT(operation_ends_unsettled);

	/* Jobs that die at once must not use up the attempts before another node can adopt it. */
	if (op.r.has_replacement &&
	    (unsettled || (t->died && op.r.attempts > OPERATION_ATTEMPTS_MAX))) {
		t->state = 0;
		t->died = false;
		t->paused_ns = v->now_ns + OPERATION_PAUSE_NS;
	}
	if (v->now_ns < t->paused_ns)
		return SCHEDULER_WAIT;
	if (t->duty && op.r.cancelling && t->state != WIRE_OPERATION_STATE_DONE)
		t->state = 0;
	if (t->state) {
		op.r.status = t->status;
		op.r.version = t->version;
		return end(c, v, &op, t->state, t->failure);
	}
	/* Otherwise a job completes the step that was interrupted, and then sees the request. */
	if (op.r.cancelling && op.r.abortable && !op.r.has_replacement)
		return end(c, v, &op, WIRE_OPERATION_STATE_CANCELLED, "it was cancelled");
	if (t->duty)
		return end(c, v, &op, WIRE_OPERATION_STATE_FAILED,
			   "its job was killed; xosd repeats it");
	if (op.r.attempts > t->attempt) {
		t->attempt = op.r.attempts;
		t->job = TASK_RUNNING;
		return SCHEDULER_START;
	}
	if (op.r.attempts >= attempts_max(&op))
		return give_up(c, v, &op);
	if (op.r.state == WIRE_OPERATION_STATE_QUEUED) {
		if (v->blocker != op.id && !MUTANT(operation_overtakes))
			return SCHEDULER_WAIT;
		op.r.state = WIRE_OPERATION_STATE_RUNNING;
	}
	op.r.attempts++;
	/* A later job only finishes or undoes a replacement, which a cancellation must not stop. */
	op.r.abortable &= !op.r.has_replacement;
	operation_put(&c->update, &op);
	return SCHEDULER_WRITE;
}

/* The lease exists only until the operation ends, so its version is the condition. */
static enum scheduler_action renew(struct scheduler *c, const struct view *v,
				   struct operation_task *t)
{
	struct operation_update *u = &c->update;

	if (v->now_ns - t->renewed_ns < OPERATION_RENEW_NS || v->now_ns < t->paused_ns)
		return SCHEDULER_WAIT;
	t->renewed_ns = v->now_ns;
	u->v[0] = touch(OPERATION_LEASE_KIND, operation_name(t->id, u->name),
			entry_of(v->s, OPERATION_LEASE_KIND, t->id));
	u->n = 1;
	return SCHEDULER_WRITE;
}

/* Such a job ends by itself when it sees that it has lost the operation, and first undoes a late deletion. */
static bool may_have_deleted(const struct view *v, const struct operation_task *t)
{
	struct operation op;

	return operation_find(v->s, t->id, &op) && op.r.has_replacement;
}

static enum scheduler_action advance(struct scheduler *c, const struct view *v,
				     struct operation_task *t)
{
	enum scheduler_action action = SCHEDULER_WAIT;
	struct operation op;
	bool found = find_entry(c, v, t, &op);

	xassert(t->id || t->duty || (t->job == TASK_IDLE && !t->attempt));
	xassert(!t->state || t->job == TASK_IDLE);
	if (!t->id) {
		t->id = found ? op.id : 0;
		return found ? SCHEDULER_ACCEPT : submit(c, v, t);
	}
	if (!found || op.r.ended) {
		if (t->job != TASK_IDLE && !t->duty)
			return may_have_deleted(v, t) ? SCHEDULER_WAIT : stop_job(t);
		t->nonce = 0;
		return SCHEDULER_RELEASE;
	}
	if (t->job == TASK_IDLE)
		action = advance_idle(c, v, t, op);
	else if (op.r.cancelling && op.r.abortable)
		action = stop_job(t);
	return action ?: renew(c, v, t);
}

static bool has_task(const struct scheduler *c, const struct operation *op)
{
	for (uint32_t i = 0; i < OPERATIONS_ACTIVE_MAX; i++) {
		if (c->tasks[i].nonce && c->tasks[i].nonce == op->r.nonce)
			return true;
	}
	return false;
}

/* Watch the lease of each operation of another node. Return: how many there are. */
static uint32_t watch_leases(struct scheduler *c, const struct view *v)
{
	struct lease_watch now[OPERATIONS_ACTIVE_MAX] = {};
	uint32_t n = 0;

	operation_for_each(op, v->s) {
		const struct desired_entry *lease;

		if (op.r.ended || is_own(c, &op) || n == OPERATIONS_ACTIVE_MAX)
			continue;
		lease = entry_of(v->s, OPERATION_LEASE_KIND, op.id);
		now[n] = (struct lease_watch){ op.id, lease ? lease->version : 0, v->now_ns };
		for (uint32_t i = 0; i < OPERATIONS_ACTIVE_MAX; i++) {
			if (c->watches[i].id == op.id && c->watches[i].version == now[n].version)
				now[n] = c->watches[i];
		}
		n++;
	}
	memcpy(c->watches, now, sizeof(now));
	return n;
}

static struct scheduler_decision fail_ownerless(struct scheduler *c, const struct view *v,
						const struct operation *op, const char *why)
{
	char text[WIRE_OPERATION_FAILURE_MAX];

	snprintf(text, sizeof(text), "xosd on %.*s %s; %s", (int)op->r.machine.len,
		 (const char *)op->r.machine.data, why,
		 op->r.duty   ? "the result is in its log" :
		 op->r.stored ? "the completed changes stay, so apply the file again" :
				"nothing was changed");
	end(c, v, op, WIRE_OPERATION_STATE_FAILED, text);
	return (struct scheduler_decision){ .action = SCHEDULER_EXPIRE };
}

/* If the update fails, the task finds no entry and is released. */
static struct scheduler_decision adopt(struct scheduler *c, const struct view *v,
				       struct operation op)
{
	struct operation_update *u = &c->update;
	int task = scheduler_add(c, c->nonce += c->nonce == UINT64_MAX ? 2 : 1, "", op.r.person);

	if (task < 0)
		return (struct scheduler_decision){ .action = SCHEDULER_WAIT };
	c->tasks[task].id = op.id;
	c->tasks[task].attempt = op.r.attempts;
	c->tasks[task].renewed_ns = v->now_ns;
	op.r.node = c->node;
	op.r.nonce = c->nonce;
	op.r.machine = bytes_str(c->machine);
	operation_put(u, &op);
	u->v[u->n++] =
		touch(OPERATION_LEASE_KIND, u->name, entry_of(v->s, OPERATION_LEASE_KIND, op.id));
	return (struct scheduler_decision){ SCHEDULER_ADOPT, (uint32_t)task };
}

static bool outlives_owner(const struct operation *op)
{
	return op->r.has_replacement && !MUTANT(operation_not_adopted);
}

static struct scheduler_decision expire(struct scheduler *c, const struct view *v, uint32_t watches)
{
	struct scheduler_decision d;
	struct operation op;

	operation_for_each(own, v->s) {
		if (!own.r.ended && is_own(c, &own) && !has_task(c, &own))
			return outlives_owner(&own) ?
				       adopt(c, v, own) :
				       fail_ownerless(c, v, &own, "no longer has its input");
	}
	for (const struct lease_watch *w = c->watches; w < c->watches + watches; w++) {
		const uint64_t silent_ns = v->now_ns - w->since_ns;

		if (silent_ns <= OPERATION_LEASE_NS + c->delay_ns ||
		    !operation_find(v->s, w->id, &op))
			continue;
		if (outlives_owner(&op) && !c->has_vnoded && silent_ns <= OPERATION_RELUCTANCE_NS)
			continue;
		if (outlives_owner(&op))
			return adopt(c, v, op);
		d = fail_ownerless(c, v, &op, "has stopped responding");
		/* The removal of the lease loses against a renewal that this copy lacks. */
		c->update.v[1].conditional = !MUTANT(operation_expires_renewed);
		c->update.v[1].expected = w->version;
		return d;
	}
	return (struct scheduler_decision){ .action = SCHEDULER_WAIT };
}

struct scheduler_decision scheduler_next(struct scheduler *c, const struct desired_state *s,
					 uint64_t now_ns, uint64_t now_s)
{
	const struct view v = view_of(s, now_ns, now_s);
	const uint32_t watches = watch_leases(c, &v);

	for (uint32_t i = 0; i < OPERATIONS_ACTIVE_MAX; i++) {
		enum scheduler_action action = c->tasks[i].nonce ? advance(c, &v, &c->tasks[i]) :
								   SCHEDULER_WAIT;

		if (action)
			return (struct scheduler_decision){ action, i };
	}
	return expire(c, &v, watches);
}

void operations_check(const struct desired_state *s)
{
	const struct view v = view_of(s, 0, 0);
	uint32_t leases = 0;

	xassert(v.active <= OPERATIONS_ACTIVE_MAX && v.entries <= OPERATIONS_KEPT_MAX);
	xassert(v.duties <= OPERATIONS_DUTIES_MAX);
	desired_for_each(e, s, OPERATION_LEASE_KIND)
		leases++;
	xassert(leases == v.active);
	operation_for_each(op, s) {
		const struct wire_operation_record *r = &op.r;

		xassert(!r->ended == !operation_has_ended(r->state));
		xassert(!r->ended == !!entry_of(s, OPERATION_LEASE_KIND, op.id));
		xassert(r->attempts <= attempts_max(&op));
		xassert(r->ended || !r->attempts == (r->state == WIRE_OPERATION_STATE_QUEUED));
		/* At most one changes the grid, and none has overtaken an earlier one. */
		xassert(!r->attempts || r->duty || !v.blocker || op.id <= v.blocker);
		xassert((!r->stored && !r->has_replacement) || r->attempts);
	}
}
