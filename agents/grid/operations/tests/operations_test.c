// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Nodes with old copies of the state apply files and restore a virtual node, while commands, jobs and nodes are
 * killed, nodes are cut off, clocks step and disks are full.
 * XOS_SEED is the first seed, and XOS_SEEDS the number of random runs.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <stdlib.h>

#include <grid/operations/scheduler.h>

#include "restore_rig.h"

constexpr uint32_t NODES = 3;
/* Of each operation: its update, and then two virtual nodes. */
constexpr uint32_t STEPS = 3;
constexpr uint32_t COMMANDS_MAX = 128;
constexpr uint32_t JOBS_MAX = 3 * COMMANDS_MAX;
constexpr uint64_t TICK_NS = ENV_SEC / 4;
constexpr uint32_t SEEDS = 40;

/* @made counts how often each step has taken effect. @backup is that of a restore. */
struct command {
	uint64_t id;
	bool killed, refused, restores, duty;
	struct restore backup;
	uint32_t made[STEPS];
};

/* A job reads the entry, commits it with the beginning of a step, and then makes the step. */
struct job {
	enum { JOB_GONE, JOB_READS, JOB_COMMITS, JOB_WORKS, JOB_RESTORES, JOB_ON_DUTY } next;
	/* NULL if its xosd has restarted, and it has not noticed yet. */
	struct node *node;
	uint32_t task, attempt, step;
	struct command *command;
	struct operation_update update;
	struct restore restore;
};

struct node {
	struct scheduler scheduler;
	struct desired_state *copy;
	struct scheduler_decision writing;
	struct job *jobs[OPERATIONS_ACTIVE_MAX];
	bool isolated, full, without_vnoded;
	/* Added to its clocks. */
	uint64_t ahead_ns, ahead_s;
};

static struct node nodes[NODES];
static struct command commands[COMMANDS_MAX];
static struct job jobs[JOBS_MAX];
static uint32_t commands_n, jobs_n;
static uint64_t now_ns, seed, last_stepped;
/* Updates time out, and copies lag. */
static bool faulty;
/* The store refuses all updates. */
static bool store_full;

static uint32_t below(uint32_t n)
{
	seed = seed * 6364136223846793005ULL + 1442695040888963407ULL;
	return (uint32_t)(seed >> 33) % n;
}

static void refresh(struct node *n)
{
	if (n->copy && n->copy->version == store->version)
		return;
	free(n->copy);
	assert_false(desired_state_decode(store->encoded, &n->copy));
}

static void check_change(const struct wire_operation_record *was,
			 const struct wire_operation_record *now)
{
	assert_true(now->state >= was->state && now->attempts >= was->attempts &&
		    now->stored >= was->stored);
	if (!was->has_replacement) {
		assert_int_equal(now->nonce, was->nonce);
		return;
	}
	assert_true(now->has_replacement && now->replacement.previous == was->replacement.previous);
	assert_true(replacement_may_enter(was->replacement.step, now->replacement.step));
	if (now->ended && now->attempts < OPERATION_SETTLINGS_MAX)
		assert_int_equal(now->replacement.step, now->state == WIRE_OPERATION_STATE_DONE ?
								WIRE_OPERATION_STEP_KEEPING :
								WIRE_OPERATION_STEP_UNDOING);
}

static int commit(const struct operation_update *u)
{
	struct desired_state *next;
	struct operation now;
	int err = store_full ? -ENOSPC : desired_state_apply(store, u->v, u->n, 1, &next);

	assert_true(!err || err == -EEXIST || store_full);
	if (err)
		return err;
	operations_check(next);
	operation_for_each(was, store) {
		if (!operation_find(next, was.id, &now))
			assert_true(was.r.ended);
		else if (was.r.ended)
			assert_int_equal(now.version, was.version);
		else
			check_change(&was.r, &now.r);
	}
	free(store);
	store = next;
	return 0;
}

static bool try_commit(const struct operation_update *u)
{
	const bool timeout = faulty && !below(8);

	return (!timeout || below(2)) && !commit(u) && !timeout;
}

/* --- the worker -------------------------------------------------------------------------- */

/* A @state of 0 stands for a job that is killed. */
static void job_end(struct job *j, uint32_t state)
{
	const struct wire_operation_result result = { .state = state,
						      .settled = j->restore.settled };

	restore_stop_loading(&j->restore);
	j->next = JOB_GONE;
	if (!j->node)
		return;
	j->node->jobs[j->task] = nullptr;
	scheduler_job_ended(&j->node->scheduler, j->task, state ? &result : nullptr);
}

static void job_read(struct job *j)
{
	struct operation op;
	enum operation_permit permit = operation_permit(store, j->command->id, j->attempt, &op);

	if (permit != OPERATION_PROCEED || store_full || (j->node && j->node->isolated)) {
		job_end(j, permit == OPERATION_CANCELLED ? WIRE_OPERATION_STATE_CANCELLED :
							   WIRE_OPERATION_STATE_FAILED);
		return;
	}
	for (j->step = op.r.stored; j->step && j->step < STEPS && j->command->made[j->step];)
		j->step++;
	op.r.stored = true;
	op.r.abortable = j->step == STEPS;
	if (j->step == STEPS)
		op.r.state = WIRE_OPERATION_STATE_VERIFYING;
	operation_put(&j->update, &op);
	j->next = JOB_COMMITS;
}

static void job_step(struct job *j)
{
	if (j->next == JOB_RESTORES) {
		const struct node *n = j->node;

		if (!restore_step(&j->restore, (struct machine){ .store = !n->isolated,
								 .vnoded = !n->without_vnoded,
								 .space = !n->full,
								 .commit = try_commit }))
			job_end(j, restore_state(&j->restore));
	} else if (j->next == JOB_ON_DUTY) {
		if (!j->step--)
			job_end(j, WIRE_OPERATION_STATE_DONE);
	} else if (j->next == JOB_READS) {
		job_read(j);
	} else if (j->next == JOB_COMMITS && commit(&j->update)) {
		j->next = JOB_READS;
	} else if (j->next == JOB_COMMITS) {
		/* No step begins after one of a later operation. */
		if (j->step < STEPS) {
			assert_true(j->command->id >= last_stepped);
			last_stepped = j->command->id;
		}
		j->command->made[0] += !j->step;
		j->next = JOB_WORKS;
	} else if (j->next == JOB_WORKS && j->step == STEPS) {
		job_end(j, WIRE_OPERATION_STATE_DONE);
	} else if (j->next == JOB_WORKS) {
		j->command->made[j->step] += j->step > 0;
		j->next = JOB_READS;
	}
}

/* --- xosd -------------------------------------------------------------------------------- */

static struct command *command_of(const struct node *n, uint32_t task)
{
	return &commands[n->scheduler.tasks[task].nonce - 1];
}

/* Its job goes on. */
static void release_duty(struct node *n, uint32_t task)
{
	if (n->jobs[task] && n->jobs[task]->next == JOB_ON_DUTY) {
		n->jobs[task]->node = nullptr;
		n->jobs[task] = nullptr;
	}
}

static void withdraw(struct node *n, uint32_t task)
{
	command_of(n, task)->refused = true;
	release_duty(n, task);
	scheduler_withdraw(&n->scheduler, task);
}

static void finish_write(struct node *n)
{
	const bool timeout = n->isolated || store_full || (faulty && !below(8));

	if (!n->isolated && (!timeout || below(2)))
		commit(&n->scheduler.update);
	if (!timeout)
		refresh(n);
	else if (n->writing.action == SCHEDULER_SUBMIT)
		withdraw(n, n->writing.task);
	n->writing.action = SCHEDULER_WAIT;
}

static void start_job(struct node *n, uint32_t task)
{
	const struct operation_task *t = &n->scheduler.tasks[task];
	struct command *c = t->nonce > COMMANDS_MAX ? nullptr : command_of(n, task);
	struct job *j = &jobs[jobs_n++];

	assert_true(!n->jobs[task] && jobs_n <= JOBS_MAX);
	*j = (struct job){ c && !c->restores ? JOB_READS : JOB_RESTORES, n, task, t->attempt,
			   .command = c };
	if (c)
		j->restore = c->backup;
	j->restore.id = t->id;
	j->restore.attempt = t->attempt;
	n->jobs[task] = j;
}

static bool entry_is_cancelling(const struct desired_state *s, uint64_t id)
{
	struct operation op;

	return operation_find(s, id, &op) && op.r.cancelling;
}

static void node_step(struct node *n)
{
	struct scheduler_decision d;
	struct operation_task *t;

	if (n->writing.action) {
		finish_write(n);
		return;
	}
	if (!n->isolated && (!faulty || !below(4)))
		refresh(n);
	for (uint32_t i = 0; i < OPERATIONS_ACTIVE_MAX; i++) {
		t = &n->scheduler.tasks[i];
		if (t->nonce && !t->id && command_of(n, i)->killed)
			withdraw(n, i);
	}
	n->scheduler.has_vnoded = !n->without_vnoded;
	d = scheduler_next(&n->scheduler, n->copy, now_ns + n->ahead_ns,
			   now_ns / ENV_SEC + n->ahead_s);
	t = &n->scheduler.tasks[d.task];
	switch (d.action) {
	case SCHEDULER_SUBMIT:
	case SCHEDULER_WRITE:
	case SCHEDULER_EXPIRE:
	case SCHEDULER_ADOPT:
		n->writing = d;
		break;
	case SCHEDULER_ACCEPT:
		command_of(n, d.task)->id = t->id;
		break;
	case SCHEDULER_START:
		start_job(n, d.task);
		break;
	case SCHEDULER_STOP:
		assert_true(!t->duty || entry_is_cancelling(n->copy, t->id));
		job_end(n->jobs[d.task], 0);
		break;
	case SCHEDULER_REFUSE:
	case SCHEDULER_RELEASE:
		release_duty(n, d.task);
		assert_null(n->jobs[d.task]);
		break;
	case SCHEDULER_WAIT:
		break;
	}
}

/* The new xosd has the old copy and no inputs. The jobs of the old one may go on until their next request to it. */
static void restart(struct node *n)
{
	if (n->writing.action && !n->isolated && below(2))
		commit(&n->scheduler.update);
	for (uint32_t i = 0; i < OPERATIONS_ACTIVE_MAX; i++) {
		if (n->jobs[i] && n->jobs[i]->next == JOB_RESTORES)
			job_end(n->jobs[i], 0);
		else if (n->jobs[i])
			n->jobs[i]->node = nullptr;
	}
	*n = (struct node){ .scheduler = { .node.b = { (uint8_t)(n - nodes + 1) },
					   .machine = "m",
					   .delay_ns = below(10) * ENV_SEC,
					   .nonce = (below(UINT32_MAX) + 1ULL) << 16 },
			    .copy = n->copy,
			    .isolated = n->isolated };
}

/* --- the world --------------------------------------------------------------------------- */

static int release(void **state)
{
	for (struct node *n = nodes; n < nodes + NODES; n++)
		free(n->copy);
	memset(nodes, 0, sizeof(nodes));
	free(store);
	store = nullptr;
	return 0;
}

static void begin(uint64_t first)
{
	release(nullptr);
	assert_false(desired_state_decode(bytes_str(""), &store));
	seed = first;
	now_ns = ENV_SEC;
	commands_n = jobs_n = last_stepped = 0;
	faulty = store_full = false;
	groups_begin();
	for (struct node *n = nodes; n < nodes + NODES; n++) {
		restart(n);
		refresh(n);
	}
}

static struct command *apply(uint32_t node)
{
	struct command *c = &commands[commands_n++];

	assert_true(commands_n <= COMMANDS_MAX);
	*c = (struct command){};
	c->refused = scheduler_add(&nodes[node].scheduler, commands_n, "apply", bytes_str("root")) <
		     0;
	return c;
}

static struct command *restore(uint32_t node, bool starts, bool provisional)
{
	struct command *c = apply(node);

	c->restores = true;
	c->backup = (struct restore){ .starts = starts, .provisional = provisional };
	return c;
}

static struct command *duty(uint32_t node, uint32_t ticks)
{
	struct command *c = &commands[commands_n++];
	struct node *n = &nodes[node];
	int task = scheduler_add_duty(&n->scheduler, commands_n, "backup");

	assert_true(commands_n <= COMMANDS_MAX && jobs_n < JOBS_MAX);
	*c = (struct command){ .duty = true };
	if (task >= 0) {
		n->jobs[task] = &jobs[jobs_n++];
		*n->jobs[task] = (struct job){ JOB_ON_DUTY, n, (uint32_t)task, .step = ticks };
	}
	return c;
}

static void cancel(uint64_t id)
{
	struct operation_update u;
	struct operation op;

	if (!operation_find(store, id, &op) || op.r.ended)
		return;
	operation_cancel(&u, op, 1);
	assert_true(!commit(&u) || store_full);
}

static void run_nodes(uint32_t ticks)
{
	for (; ticks--; now_ns += TICK_NS) {
		for (struct node *n = nodes; n < nodes + NODES; n++)
			node_step(n);
		groups_tick();
	}
}

static void run(uint32_t ticks)
{
	while (ticks--) {
		run_nodes(1);
		for (struct job *j = jobs; j < jobs + jobs_n; j++) {
			if (!faulty || below(2))
				job_step(j);
		}
	}
}

static bool is_idle(void)
{
	for (const struct node *n = nodes; n < nodes + NODES; n++) {
		for (uint32_t i = 0; i < OPERATIONS_ACTIVE_MAX; i++) {
			if (n->scheduler.tasks[i].nonce && !n->isolated)
				return false;
		}
	}
	return !deleting && !desired_next(store, OPERATION_LEASE_KIND, nullptr);
}

static struct operation entry_of(const struct command *c)
{
	struct operation op;

	assert_true(operation_find(store, c->id, &op));
	return op;
}

/* Every operation ends without another command, and its entry is true. */
static void settle(void)
{
	for (uint32_t i = 0; !is_idle(); i++, run(1))
		assert_true(i < 4000);
	groups_check();
	for (const struct command *c = commands; c < commands + commands_n; c++) {
		struct operation op;

		assert_true(c->made[0] <= (c->id && !c->refused));
		if (!c->id || c->restores || c->duty || !operation_find(store, c->id, &op))
			continue;
		assert_int_equal(c->made[0], op.r.stored);
		for (uint32_t i = 1; i < STEPS; i++) {
			assert_true(c->made[i] <= c->made[0]);
			assert_true(c->made[i] || op.r.state != WIRE_OPERATION_STATE_DONE);
		}
	}
}

static void kill_jobs(void)
{
	for (struct job *j = jobs; j < jobs + jobs_n; j++) {
		if (j->next)
			job_end(j, 0);
	}
}

static void run_until_job(void)
{
	for (uint32_t before = jobs_n, i = 0; jobs_n == before; i++, run_nodes(1))
		assert_true(i < 100 + OPERATION_PAUSE_NS / TICK_NS);
}

static void run_until_deleted(void)
{
	for (uint32_t i = 0; groups[1].fate == GROUP_LIVE; i++, run(1))
		assert_true(i < 100);
}

/* --- tests ------------------------------------------------------------------------------- */

/* More than two operations take together. */
constexpr uint32_t KILL_POINTS = 48;

static void test_killed_command_does_all_or_nothing(void **state)
{
	uint32_t done = 0;

	for (uint32_t at = 0; at < KILL_POINTS; at++) {
		struct command *c, *other;

		begin(at);
		c = apply(0);
		other = apply(1);
		run(at);
		c->killed = true;
		settle();
		assert_int_equal(entry_of(other).r.state, WIRE_OPERATION_STATE_DONE);
		assert_true(c->refused || entry_of(c).r.state == WIRE_OPERATION_STATE_DONE);
		done += !c->refused;
	}
	assert_in_range(done, 1, KILL_POINTS - 1);
}

static void test_killed_worker_resumes(void **state)
{
	for (uint32_t at = 0; at < KILL_POINTS * 8; at++) {
		begin(at);
		apply(0);
		apply(1);
		run(at / 8);
		kill_jobs();
		run(at % 8 * 2);
		kill_jobs();
		settle();
		for (uint32_t i = 0; i < commands_n; i++)
			assert_int_equal(entry_of(&commands[i]).r.state, WIRE_OPERATION_STATE_DONE);
	}
}

static void test_failed_owner_delays_others_only_for_its_lease(void **state)
{
	for (uint32_t at = 3; at < 2 * 20; at++) {
		const bool restarts = at % 2;
		struct command *other;
		uint64_t failed_ns;

		begin(at);
		apply(0);
		run(at / 2);
		failed_ns = now_ns;
		nodes[0].isolated = !restarts;
		restart(&nodes[0]);
		other = apply(1);
		settle();
		assert_int_equal(entry_of(other).r.state, WIRE_OPERATION_STATE_DONE);
		assert_true(now_ns - failed_ns <
			    20 * ENV_SEC + (restarts ? 0 : OPERATION_LEASE_NS));
	}
}

static void test_slow_job_keeps_its_operation(void **state)
{
	struct command *slow, *other;

	begin(1);
	slow = apply(0);
	run_until_job();
	other = apply(1);
	run_nodes(10 * OPERATION_LEASE_NS / TICK_NS);
	assert_int_equal(entry_of(slow).r.state, WIRE_OPERATION_STATE_RUNNING);
	assert_int_equal(entry_of(other).r.state, WIRE_OPERATION_STATE_QUEUED);
	cancel(other->id);
	settle();
	assert_int_equal(entry_of(slow).r.state, WIRE_OPERATION_STATE_DONE);
	assert_int_equal(entry_of(other).r.state, WIRE_OPERATION_STATE_CANCELLED);
	assert_false(other->made[0]);
}

static void test_old_copy_expires_no_renewed_lease(void **state)
{
	struct command *c;

	begin(1);
	c = apply(0);
	run_until_job();
	run_nodes(4);
	nodes[1].isolated = true;
	run_nodes(2 * OPERATION_LEASE_NS / TICK_NS);
	while (!nodes[1].writing.action)
		run_nodes(1);
	assert_int_equal(nodes[1].writing.action, SCHEDULER_EXPIRE);
	nodes[1].isolated = false;
	settle();
	assert_int_equal(entry_of(c).r.state, WIRE_OPERATION_STATE_DONE);
}

static void test_no_step_begins_after_a_cancellation(void **state)
{
	for (uint32_t at = 3; at < KILL_POINTS; at++) {
		struct command *c;
		uint32_t begun = 0, made = 0;

		begin(at);
		c = apply(0);
		run(at);
		for (uint32_t i = 0; i < STEPS; i++)
			begun += c->made[i] ||
				 (jobs_n && jobs->next == JOB_WORKS && jobs->step == i);
		cancel(c->id);
		settle();
		for (uint32_t i = 0; i < STEPS; i++)
			made += c->made[i];
		assert_int_equal(made, begun);
		assert_true(made == STEPS || entry_of(c).r.state == WIRE_OPERATION_STATE_CANCELLED);
	}
}

static void test_job_that_always_dies_is_given_up(void **state)
{
	struct command *c;

	begin(1);
	c = apply(0);
	for (uint32_t i = 0; i < OPERATION_ATTEMPTS_MAX; i++) {
		run_until_job();
		kill_jobs();
	}
	settle();
	assert_int_equal(entry_of(c).r.state, WIRE_OPERATION_STATE_FAILED);
	assert_int_equal(jobs_n, OPERATION_ATTEMPTS_MAX);
}

static void test_entries_are_limited(void **state)
{
	uint32_t accepted = 0;
	struct operation op;

	begin(1);
	for (uint32_t i = 0; i < OPERATIONS_ACTIVE_MAX + 4; i++)
		apply(i % NODES);
	run_nodes(200);
	for (uint32_t i = 0; i < commands_n; i++)
		accepted += commands[i].id > 0;
	assert_int_equal(accepted, OPERATIONS_ACTIVE_MAX);
	for (settle(); operation_last_id(store) <= OPERATIONS_KEPT_MAX; settle())
		apply(0);
	assert_false(operation_find(store, 1, &op));
	assert_true(operation_find(store, 2, &op));
}

static void test_duties_displace_and_delay_nothing(void **state)
{
	struct command *first, *last, *c;
	uint32_t entries = 0;

	begin(1);
	for (uint32_t i = 0; i < OPERATIONS_ACTIVE_MAX; i++)
		duty(i % NODES, 200);
	run(100);
	c = apply(0);
	run(30);
	assert_int_equal(entry_of(c).r.state, WIRE_OPERATION_STATE_DONE);
	first = commands;
	cancel(first->id);
	run(10);
	assert_int_equal(entry_of(first).r.state, WIRE_OPERATION_STATE_CANCELLED);
	for (uint32_t i = 0; i <= OPERATIONS_KEPT_MAX; i++) {
		settle();
		last = duty(i % NODES, 10);
	}
	settle();
	assert_int_equal(entry_of(last).r.state, WIRE_OPERATION_STATE_DONE);
	operation_for_each(op, store)
		entries++;
	assert_int_equal(entries, OPERATIONS_DUTIES_MAX + 1);
}

enum interruption {
	KILL_JOB,
	KILL_XOSD,
	LOSE_MACHINE,
	CUT_OFF,
	STOP_VNODED,
	CANCEL,
	TAKE_NAME,
	INTERRUPTIONS
};

static void interrupt(enum interruption how, const struct command *c)
{
	nodes[0].isolated = how == LOSE_MACHINE || how == CUT_OFF;
	nodes[0].without_vnoded = how == STOP_VNODED;
	if (how == KILL_JOB || how == TAKE_NAME)
		kill_jobs();
	if (how == KILL_XOSD || how == LOSE_MACHINE)
		restart(&nodes[0]);
	if (how == CANCEL)
		cancel(c->id);
	if (how == TAKE_NAME)
		stranger_creates();
	groups[holder].loading &= how != CUT_OFF;
	/* The job wakes up after another node has ended its operation. */
	for (uint32_t i = 0; how == CUT_OFF && !entry_of(c).r.ended; i++, run_nodes(1)) {
		assert_true(i < 2000);
		for (struct job *j = jobs + 1; j < jobs + jobs_n; j++)
			job_step(j);
	}
	nodes[0].isolated = how == LOSE_MACHINE;
}

static void test_interrupted_restore_is_finished_or_undone(void **state)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < 4 * INTERRUPTIONS * (DELETION_TICKS + 12); i++) {
		const enum interruption how = i / 4 % INTERRUPTIONS;
		struct command *c;
		bool done;

		begin(i);
		c = restore(0, i & 1, i & 2);
		run_until_job();
		run(i / 4 / INTERRUPTIONS);
		interrupt(how, c);
		settle();
		done = entry_of(c).r.state == WIRE_OPERATION_STATE_DONE;
		assert_true(holder && done == (groups[1].fate == GROUP_ERASED));
		assert_true(done || holder == 1 || how == TAKE_NAME);
		kept += done;
	}
	assert_true(kept);
}

static void test_earlier_attempt_is_fenced(void **state)
{
	struct command *c;

	begin(1);
	c = restore(0, true, false);
	run_until_deleted();
	nodes[0].isolated = true;
	for (uint32_t i = 0; entry_of(c).r.attempts == 1; i++, run_nodes(1))
		assert_true(i < 2000);
	nodes[0].isolated = false;
	settle();
	assert_true(jobs->restore.lost);
	assert_int_equal(holder, 1);
}

static void test_restore_is_left_to_a_machine_with_vnoded(void **state)
{
	struct command *c;

	begin(1);
	nodes[1].without_vnoded = true;
	nodes[1].scheduler.delay_ns = 0;
	nodes[2].scheduler.delay_ns = OPERATION_DELAY_NS;
	c = restore(0, true, false);
	run_until_deleted();
	interrupt(LOSE_MACHINE, c);
	settle();
	assert_int_equal(entry_of(c).r.attempts, 2);
	assert_int_equal(entry_of(c).r.node.b[0], 3);
}

static void test_restore_that_always_dies_is_given_up(void **state)
{
	struct command *c;

	begin(1);
	c = restore(0, true, false);
	run_until_deleted();
	for (uint32_t i = 0; !entry_of(c).r.ended; i++, run_nodes(1)) {
		assert_true(i < OPERATION_SETTLINGS_MAX * (100 + OPERATION_PAUSE_NS / TICK_NS));
		kill_jobs();
	}
	assert_int_equal(entry_of(c).r.attempts, OPERATION_SETTLINGS_MAX);
	assert_int_equal(entry_of(c).r.state, WIRE_OPERATION_STATE_FAILED);
	assert_int_equal(groups[1].fate, GROUP_DELETED);
}

/* Its attempts would otherwise be over before its lease, and no other node could help. */
static void test_restore_whose_jobs_die_is_adopted(void **state)
{
	struct command *c;

	begin(2);
	c = restore(0, true, false);
	run_until_deleted();
	for (uint32_t i = 0; i < OPERATION_SETTLINGS_MAX && entry_of(c).r.node.b[0] == 1; i++) {
		kill_jobs();
		run_until_job();
	}
	assert_int_not_equal(entry_of(c).r.node.b[0], 1);
}

static void inject_machine_fault(struct node *n)
{
	const uint32_t fault = below(16);

	if (fault < 3)
		restart(n);
	else if (fault < 7)
		n->isolated = fault == 3;
	else if (fault < 9)
		n->full = fault == 7;
	else if (fault < 12)
		n->without_vnoded = fault == 9;
	else if (fault < 14)
		n->ahead_s = below(4 * 3600) - 2 * 3600ULL;
	else
		n->ahead_ns += below(120) * ENV_SEC;
}

static void inject_fault(void)
{
	struct node *n = &nodes[below(NODES)];
	struct job *j = n->jobs[below(2)];
	uint32_t fault = below(25);

	store_full = fault == 0 || (store_full && below(2));
	if (fault < 4)
		apply(below(NODES));
	else if (fault < 7)
		restore(below(NODES), below(4), below(2));
	else if (fault < 11 && j)
		job_end(j, 0);
	else if (fault == 11 && commands_n)
		commands[commands_n - 1].killed = true;
	else if (fault == 12)
		cancel(operation_last_id(store) - below(2));
	else if (fault == 13)
		run_nodes(below(200));
	else if (fault == 14)
		run(below(200));
	else if (fault == 15)
		stranger_creates();
	else if (fault == 16)
		duty(below(NODES), below(100));
	else if (fault > 16)
		inject_machine_fault(n);
}

static void test_random_faults(void **state)
{
	const uint64_t first = strtoull(getenv("XOS_SEED") ?: "1", nullptr, 0);
	const uint64_t seeds = strtoull(getenv("XOS_SEEDS") ?: "0", nullptr, 0) ?: SEEDS;
	uint32_t ends[WIRE_OPERATION_STATE_OUTDATED + 1] = {};

	for (uint64_t s = first; s < first + seeds; s++) {
		if (getenv("XOS_VERBOSE"))
			print_message("seed %llu\n", (unsigned long long)s);
		begin(s);
		faulty = true;
		for (int i = 0; i < 40; i++, run(below(12)))
			inject_fault();
		faulty = store_full = false;
		for (struct node *n = nodes; n < nodes + NODES; n++)
			n->isolated = n->full = n->without_vnoded = false;
		settle();
		operation_for_each(op, store)
			ends[op.r.state]++;
	}
	assert_true(seeds < SEEDS ||
		    (ends[WIRE_OPERATION_STATE_DONE] && ends[WIRE_OPERATION_STATE_FAILED] &&
		     ends[WIRE_OPERATION_STATE_CANCELLED]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_killed_command_does_all_or_nothing),
		cmocka_unit_test(test_killed_worker_resumes),
		cmocka_unit_test(test_failed_owner_delays_others_only_for_its_lease),
		cmocka_unit_test(test_slow_job_keeps_its_operation),
		cmocka_unit_test(test_old_copy_expires_no_renewed_lease),
		cmocka_unit_test(test_no_step_begins_after_a_cancellation),
		cmocka_unit_test(test_job_that_always_dies_is_given_up),
		cmocka_unit_test(test_entries_are_limited),
		cmocka_unit_test(test_duties_displace_and_delay_nothing),
		cmocka_unit_test(test_interrupted_restore_is_finished_or_undone),
		cmocka_unit_test(test_earlier_attempt_is_fenced),
		cmocka_unit_test(test_restore_is_left_to_a_machine_with_vnoded),
		cmocka_unit_test(test_restore_that_always_dies_is_given_up),
		cmocka_unit_test(test_restore_whose_jobs_die_is_adopted),
		cmocka_unit_test(test_random_faults),
	};

	cmocka_set_test_filter(getenv("XOS_TEST"));
	return cmocka_run_group_tests(tests, nullptr, release);
}
