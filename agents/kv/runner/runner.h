/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of a run. */
#ifndef _XOS_KV_RUNNER_RUNNER_H
#define _XOS_KV_RUNNER_RUNNER_H

#include <kv/coordinator/txn_priv.h>
#include <kv/runner/retry.h>

/**
 * struct txn_runner - a run under way
 * @txns: transactions
 * @run: the run
 * @txn: attempt under way, NULL in a pause
 * @commit: its end
 * @retry: the attempts
 * @next: steps begun
 * @done: steps ended
 * @seen: greatest counter that one of them met
 * @awaited: key of a step that an older transaction guards, or empty; @ask waits for that to end
 * @extended_ns: what has been added to the deadline because of the run's size
 * @lazy: no client waits for it
 * @misguessed: a step has failed on a value from this node's replica alone
 * @asking: a step has failed with status @failed: @ask reads whether the run was committed before
 * @node: in the list of leaders, or in @queue or @batch of its leader
 * @mark: checksum of its key, if it may go together with others
 * @leads: others may queue behind it
 * @lead: whom it follows, or NULL
 * @going: its step is in the transaction of its leader
 * @queue: runs that wait behind it
 * @batch: runs that go along
 * @batch_n: how many
 * @superseded: its position in a batch, from 1; 0 if its write is the one that is stored
 * @mine: a run of the node itself
 * @step: its step
 * @put: single write that it is for
 * @outcome: question that it is for
 * @key: key of the question, or of @ask
 */
struct txn_runner {
	struct txns *txns;
	struct txn_run *run;
	struct txn *txn;
	struct txn_commit commit;
	struct txn_retry retry;
	uint32_t next;
	uint32_t done;
	uint64_t seen;
	struct bytes awaited;
	uint64_t extended_ns;
	bool lazy;
	bool misguessed;
	bool asking;
	int failed;
	struct dht_op ask;
	struct cds_list_head node;
	uint32_t mark;
	bool leads;
	struct txn_runner *lead;
	bool going;
	struct cds_list_head queue;
	struct cds_list_head batch;
	uint32_t batch_n;
	uint32_t superseded;
	struct txn_run mine;
	struct txn_step step;
	struct dht_op *put;
	struct txn_outcome *outcome;
	uint8_t key[sizeof(TXN_OWN_ID) + TXN_ID_MAX];
};

/* The first attempt starts from the event loop. Return: NULL if there are too many runs. */
struct txn_runner *runner_new(struct txns *t, struct txn_run *run);
/* End a run without calling its caller. */
void runner_stop(struct txn_runner *r);
struct bytes runner_id_key(struct txn_runner *r, struct bytes id);
/* Begin an attempt, or end the run after its deadline. */
void runner_attempt(void *ctx);

/* combine.c */
bool combine_join(struct txn_runner *r);
bool combine_waits(struct txn_runner *r);
bool combine_contended(struct txn_runner *r, uint64_t now);
struct txn_step *combine_step(struct txn_runner *r, uint32_t i);
void combine_supersede(struct txn_runner *r);
void combine_end(struct txn_runner *r, struct cds_list_head *batch);
bool combine_leave(struct txn_runner *r);

#endif
