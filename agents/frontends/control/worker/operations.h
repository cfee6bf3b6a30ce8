/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Holds the inputs of this node's operations, and does the I/O for grid/operations/scheduler.h. */
#ifndef _XOS_CONTROL_OPERATIONS_H
#define _XOS_CONTROL_OPERATIONS_H

#include <common/daemon/control.h>
#include <grid/hub/hub.h>
#include <grid/operations/scheduler.h>

#include "duty.h"

/* Exports, comparisons and reads of the history at once. Each has a process. */
#define GRID_QUERIES_MAX 4

#define OPERATIONS_COUNTERS(X)                                                                            \
	X(submitted, "operations_submitted", "Operations that this node has accepted.");                  \
	X(refused, "operations_refused",                                                                  \
	  "Operations refused because too many had not ended, or they had too many uploads.");            \
	X(unlisted, "operations_unlisted",                                                                \
	  "Failed attempts to list a running backup, certificate order or rebuild as an operation.");     \
	X(interrupted, "operations_interrupted",                                                          \
	  "Jobs of operations that ended without a result.");                                             \
	X(queries_refused, "grid_queries_refused",                                                        \
	  "Exports, comparisons and reads of the history refused because too many were running.");        \
	X(adopted, "operations_adopted",                                                                  \
	  "Restores in place that this node has taken over from an owner that had failed or restarted."); \
	X(expired, "operations_expired",                                                                  \
	  "Operations that this node has ended because their owner had failed or restarted.")

struct operations_counters {
	OPERATIONS_COUNTERS(COUNTER_FIELD);
};

struct uploads;

/**
 * struct operation_input - what a task needs until it is released
 * @all: its owner
 * @message: for the worker; its request is from the heap
 * @uploads: may be NULL
 * @client: until it has its response
 * @seq: of its request
 * @job: the latest one
 * @duty: has the job instead, while that runs; NULL for other operations
 */
struct operation_input {
	struct operations *all;
	struct wire_operation_job message;
	struct uploads *uploads;
	struct control_client *client;
	uint32_t seq;
	struct worker_job job;
	struct duty *duty;
};

/**
 * struct operations - zeroed until operations_start()
 * @env: clock and timers
 * @hub: the desired state
 * @worker: runs the jobs
 * @scheduler: decides
 * @inputs: one for each of its tasks
 * @uploads: of the connections that have not submitted them yet
 * @watch: follows the desired state
 * @timer: for the next decision
 * @write: the update of a decision
 * @writing: that decision, while the update is in flight
 * @queries: jobs without an entry that are running
 * @count: counters
 */
struct operations {
	struct env *env;
	struct desired_hub *hub;
	struct worker *worker;
	struct scheduler scheduler;
	struct operation_input inputs[OPERATIONS_ACTIVE_MAX];
	struct cds_list_head uploads;
	struct desired_watch watch;
	struct env_timer timer;
	struct desired_job write;
	struct scheduler_decision writing;
	uint32_t queries;
	struct operations_counters count;
};

void operations_start(struct operations *o, struct env *env, struct desired_hub *hub,
		      struct worker *worker, const struct xos_id *node);
/* Kills the jobs. Harmless for a zeroed @o. */
void operations_stop(struct operations *o);

/* Take @fd, which came with an operation-upload. */
void operations_upload(struct operations *o, struct control_client *client, int fd);
/* Copy @job, whose request names @uploads descriptors, and respond to the client when it is stored. */
void operations_submit(struct operations *o, struct control_client *client, uint32_t seq,
		       struct wire_operation_job job, uint32_t uploads);

/* Give the running @d a task, if one is free. It loses that if it gets no entry, or its entry expires. */
void operations_list_duty(struct operations *o, struct duty *d);
/* The job of @d, which has a task, has ended. */
void operations_end_duty(struct operations *o, struct duty *d,
			 const struct wire_operation_result *result);

/* Send an operation-item. */
void operation_send(struct control_client *client, uint32_t seq, const struct operation *op);

#endif
