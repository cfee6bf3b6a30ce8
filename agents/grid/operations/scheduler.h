/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Decides when a node submits, starts, resumes, stops, ends, adopts or expires an operation. The caller does the I/O.
 *
 * Operations run in the order of their numbers. A state never moves back, and a copy of the desired
 * state that has an operation has all earlier ones, so an old copy can only delay a start.
 */
#ifndef _XOS_OPERATIONS_SCHEDULER_H
#define _XOS_OPERATIONS_SCHEDULER_H

#include <common/env/env.h>

#include "record.h"

/* Operations of the grid that have not ended. */
#define OPERATIONS_ACTIVE_MAX	16
/* Of these, the duties. Further ones run without an entry. */
#define OPERATIONS_DUTIES_MAX	8
/* Entries in all. A new operation replaces the oldest one that has ended, and a duty always an earlier duty. */
#define OPERATIONS_KEPT_MAX	48
/* Jobs for one operation. */
#define OPERATION_ATTEMPTS_MAX	3
/* The same for one whose replacement is not settled. */
#define OPERATION_SETTLINGS_MAX 64
#define OPERATION_RENEW_NS	(5 * ENV_SEC)
/* Another node ends an operation after it has seen no renewal for this long. No clocks are compared. */
#define OPERATION_LEASE_NS	(30 * ENV_SEC)
/* The bound of &scheduler.delay_ns. */
#define OPERATION_DELAY_NS	(10 * ENV_SEC)
/* After a job could not settle a replacement, its owner lets the lease expire, because another node may do better. */
#define OPERATION_PAUSE_NS	(OPERATION_LEASE_NS + OPERATION_DELAY_NS + OPERATION_RENEW_NS)
/* A node without vnoded leaves a replacement to the others for this long. */
#define OPERATION_RELUCTANCE_NS (10 * OPERATION_LEASE_NS)

enum task_job { TASK_IDLE, TASK_RUNNING, TASK_STOPPING };

/**
 * struct operation_task - an operation whose input this node has, or that it has adopted
 * @nonce: random; 0 in a free slot
 * @command: what it does
 * @duty: its one job was started without it, and is stopped only by a cancellation
 * @person: who submitted it
 * @id: 0 until its entry has been seen
 * @attempt: the number of its latest job
 * @job: the state of that job
 * @died: it has ended without a result
 * @state: the job's result, if that is a final state
 * @status: see &wire_operation_result
 * @version: the same
 * @failure: the same
 * @settled: the same
 * @renewed_ns: when its lease was last written
 * @paused_ns: it starts no job and renews no lease before this time
 */
struct operation_task {
	uint64_t nonce;
	const char *command;
	bool duty;
	char person[WIRE_OPERATION_RECORD_PERSON_LEN_MAX + 1];
	uint64_t id;
	uint32_t attempt;
	enum task_job job;
	bool died;
	uint32_t state;
	uint32_t status;
	uint64_t version;
	char failure[WIRE_OPERATION_FAILURE_MAX + 1];
	bool settled;
	uint64_t renewed_ns;
	uint64_t paused_ns;
};

/* The lease of the operation @id has had this @version since @since_ns. */
struct lease_watch {
	uint64_t id;
	uint64_t version;
	uint64_t since_ns;
};

/**
 * struct scheduler - zeroed but for the first five fields
 * @node: this node
 * @machine: its name
 * @delay_ns: random, and added to the lease, so that not all nodes expire it at once
 * @nonce: random at first; counted up for each adopted operation
 * @has_vnoded: this machine runs vnoded now
 * @tasks: in no order
 * @watches: for the operations of other nodes
 * @update: the changes of a decision to write
 * @dropped: the name of the entry that @update removes
 */
struct scheduler {
	struct xos_id node;
	const char *machine;
	uint64_t delay_ns;
	uint64_t nonce;
	bool has_vnoded;
	struct operation_task tasks[OPERATIONS_ACTIVE_MAX];
	struct lease_watch watches[OPERATIONS_ACTIVE_MAX];
	struct operation_update update;
	char dropped[OPERATION_NAME_SIZE];
};

/**
 * enum scheduler_action - what the caller does next
 * @SCHEDULER_WAIT: nothing, until the state changes, a job ends, or a second has passed
 * @SCHEDULER_SUBMIT: store &scheduler.update. After an error other than a conflict, call scheduler_withdraw()
 * @SCHEDULER_WRITE: store &scheduler.update. After an error it is decided again
 * @SCHEDULER_EXPIRE: the same, for an operation that has lost its owner
 * @SCHEDULER_ADOPT: the same, for one that has a replacement. The task is new, and its jobs have no input
 * @SCHEDULER_ACCEPT: the task has its number; respond to the client
 * @SCHEDULER_REFUSE: the grid has OPERATIONS_ACTIVE_MAX operations; respond, and free the input
 * @SCHEDULER_START: start a job, and call scheduler_job_ended() later
 * @SCHEDULER_STOP: kill the job
 * @SCHEDULER_RELEASE: free the input. The job of a duty may go on
 */
enum scheduler_action {
	SCHEDULER_WAIT,
	SCHEDULER_SUBMIT,
	SCHEDULER_WRITE,
	SCHEDULER_EXPIRE,
	SCHEDULER_ADOPT,
	SCHEDULER_ACCEPT,
	SCHEDULER_REFUSE,
	SCHEDULER_START,
	SCHEDULER_STOP,
	SCHEDULER_RELEASE,
};

/* @task is an index of &scheduler.tasks; it has no meaning for SCHEDULER_WAIT and SCHEDULER_EXPIRE. */
struct scheduler_decision {
	enum scheduler_action action;
	uint32_t task;
};

/* Take a new input. @nonce is not 0, and @command is a literal. Return: the index of its task, or -EBUSY. */
[[nodiscard]] int scheduler_add(struct scheduler *c, uint64_t nonce, const char *command,
				struct bytes person);
/* The same for a duty whose job runs. */
[[nodiscard]] int scheduler_add_duty(struct scheduler *c, uint64_t nonce, const char *command);
/* Drop a task that has no number yet. It never runs, even if its entry has been stored. */
void scheduler_withdraw(struct scheduler *c, uint32_t task);
/* @result is NULL if the job was killed, or could not be started. */
void scheduler_job_ended(struct scheduler *c, uint32_t task,
			 const struct wire_operation_result *result);

/* Not to be called while an update is in flight. @now_ns is monotonic, and @now_s is since 1970. */
struct scheduler_decision scheduler_next(struct scheduler *c, const struct desired_state *s,
					 uint64_t now_ns, uint64_t now_s);

/* Assert what holds for the operations in every version that only these functions have written. */
void operations_check(const struct desired_state *s);

#endif
