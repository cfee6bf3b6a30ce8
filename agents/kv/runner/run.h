/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Runs: transactions that are given as a list of steps. Private to kv/runner. */
#ifndef _XOS_KV_RUNNER_RUN_H
#define _XOS_KV_RUNNER_RUN_H

#include <errno.h>

#include <common/base/assert.h>
#include <kv/api/attempt.h>
#include <kv/runner/combine.h>
#include <kv/runner/contention.h>
#include <kv/runner/forward/forward.h>
#include <kv/runner/period.h>
#include <kv/runner/shares.h>

#define RUN_BUCKETS  512
/* Runs that share a job. */
#define JOB_RUNS_MAX 64

/* The runs of a node. @timeout_ns is their default. @operations: buffer of run_forward(). */
struct runner {
	struct env *env;
	struct dht *dht;
	struct txns *txns;
	struct txn_counters *count;
	uint64_t timeout_ns;
	struct pool requests;
	struct pool jobs;
	struct combiner combiner;
	struct index_node *bucket[RUN_BUCKETS];
	struct contention contention;
	struct forwarder *forwarder;
	struct id_period period;
	struct id_shares shares;
	const struct txn_codec *codec;
	uint8_t operations[WIRE_FORWARD_LIST_LEN];
};

/**
 * struct run_request - a run in flight (run.c)
 * @request: its node is in struct run_job.members while it has a job
 * @runner: where it belongs
 * @run: the caller's structure, or @mine
 * @job: its transaction, or NULL
 * @remote: set if it is the forwarded job of another node
 * @timer: fires at @deadline_ns, unless the deadline of @job applies
 * @deadline_ns: end of its time
 * @seen: its version must be above this counter
 * @superseded: its position in @job, from 1; 0 if its write is the one that is stored
 * @own: see txn_own_start()
 * @lazy: no client waits for it
 * @combines: it may share a job
 * @mine: a run that single.c has made
 * @step: the step of @mine
 * @key: the key of an idempotency id, or of @step
 */
struct run_request {
	struct kv_request request;
	struct runner *runner;
	struct txn_run *run;
	struct run_job *job;
	struct run_remote *remote;
	struct env_timer timer;
	uint64_t deadline_ns;
	uint64_t seen;
	uint32_t superseded;
	bool own;
	bool lazy;
	bool combines;
	struct txn_run mine;
	struct txn_step step;
	uint8_t key[sizeof(TXN_OWN_ID) + TXN_ID_MAX];
};

/* RUN_ASKING: a step has failed, and the attempt reads whether its id was committed before. */
enum run_state { RUN_IDLE, RUN_STEPS, RUN_ASKING, RUN_COMMITTING };

/**
 * struct run_attempt - the attempts of a job (attempt.c)
 * @state: of the current one
 * @txn: its transaction; NULL in RUN_IDLE
 * @call: in RUN_IDLE, set while the attempt runs on another node
 * @commit: its result
 * @stored: once all steps of the runs have ended, the one whose write is stored
 * @member: the run whose steps are being started; NULL after the last one
 * @next: index of the next step of @member
 * @pending: steps in flight
 * @failed: in RUN_ASKING, the status of the step
 * @misguessed: a step has failed on a value from this node's replica alone
 * @seen: greatest counter that an attempt has met
 * @extended_ns: what has been added to the deadline because of the size
 * @guarded: key of a step that an older transaction guards, or empty
 * @read: of the id, or of @guarded
 */
struct run_attempt {
	enum run_state state;
	struct txn *txn;
	struct forward_call *call;
	struct txn_commit commit;
	const struct txn_step *stored;
	struct run_request *member;
	uint32_t next;
	uint32_t pending;
	int failed;
	bool misguessed;
	uint64_t seen;
	uint64_t extended_ns;
	struct bytes guarded;
	struct dht_op read;
};

/*
 * One run, or several of one step on the same key. @bytes and @lists limit how many join. @remotes of
 * them have come from other nodes.
 */
struct run_job {
	struct kv_job job;
	struct kv_reservation reservation;
	struct runner *runner;
	struct cds_list_head members;
	size_t bytes;
	uint32_t lists;
	uint32_t remotes;
	struct run_attempt attempt;
};

static inline struct run_request *run_first(const struct run_job *j)
{
	return cds_list_first_entry(&j->members, struct run_request, request.node);
}

/* The steps of a run on the key that it shares with others. They are its first ones. */
static inline uint32_t run_key_steps(const struct run_request *r)
{
	return r->remote ? r->run->steps_n - 1 : r->combines;
}

/* run.c */
/* Return: NULL if there are too many runs. */
struct run_request *run_new(struct runner *runner);
/* The first attempt starts from the event loop. */
void run_submit(struct run_request *r, struct txn_run *run);
/* End a run without its callback. */
void run_stop(struct run_request *r);
/* End a run before the commit of its job. The others go on without it. */
void run_eject(struct run_request *r);
struct bytes run_id_key(struct run_request *r, struct bytes id);
/* The status of a run whose deadline has passed outside of a commit. */
int run_expired_status(const struct runner *runner);
/* End the job and all of its runs. */
void run_job_end(struct run_job *j, int status);

/* attempt.c */
/* Begin an attempt of the job @ctx, or end it after its deadline. */
void run_attempt_begin(void *ctx);
void run_attempt_abort(struct run_job *j);

/* forward/steps.c */
/* Return: true if the attempt was sent to another node. */
bool run_forward(struct run_job *j);
bool run_remote_serve(void *ctx, struct forward_job *job, struct bytes key,
		      struct bytes operations);
/* Return: a forwarded run that fails forward_job_valid(), or NULL. */
struct run_request *run_remote_invalid(struct run_job *j, uint64_t *until);
/* Return: the step that writes the results of a forwarded run, or NULL if they are too long. */
struct txn_step *run_remote_receipt(struct run_request *r, const struct txn_step *stored);

/* single.c */
void run_delete_hidden(struct runner *runner, struct bytes key, uint64_t above);

#endif
