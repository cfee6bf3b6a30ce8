/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Detection of rollbacks. A message between ring nodes ends with a stamp: how far the sender's store
 * is durable, and how far the sender knows that the receiver's was. A node that has gone back in
 * time therefore finds out from the first message of any peer that has seen its later state, before
 * it acts on that message (Documentation/design/repair.rst).
 */
#ifndef _XOS_OVERLAY_PROGRESS_H
#define _XOS_OVERLAY_PROGRESS_H

#include <common/base/id.h>
#include <common/env/env.h>
#include <common/store/store.h>

/* Runs of this node that it can tell apart, and peers whose progress it retains. */
#define PROGRESS_RUNS	   32
#define PROGRESS_PEERS	   256
#define PROGRESS_STAMP_LEN 40
/* Longest result of ring_progress_export(). */
#define PROGRESS_LIST_MAX  (PROGRESS_PEERS * (XOS_ID_LEN + 16UL))

/**
 * struct ring_progress_point - a state of a node's store
 * @run: drawn at each start; the upper half stays the same for the life of the store. 0: unknown
 * @position: store_position() in that run
 */
struct ring_progress_point {
	uint64_t run;
	uint64_t position;
};

/**
 * struct ring_progress_peer - what this node and another one know of each other
 * @id: the other node; zero in a free slot
 * @seen: its latest state
 * @verified: digest of the last state of this node that it has named, and this node has confirmed
 * @lease_ns: when the two last exchanged a lease; the oldest entry is evicted first
 */
struct ring_progress_peer {
	struct xos_id id;
	struct ring_progress_point seen;
	uint64_t verified;
	uint64_t lease_ns;
};

/**
 * struct ring_progress - private to progress.c, except for the counter
 * @env: environment
 * @store: the node's store
 * @runs_n: entries of @runs
 * @runs: the first position of each run, oldest first
 * @begun: the last of them is the current run
 * @announced: the current run once it is durable, else 0
 * @saving: the run in the record that is being written, else 0
 * @dirty: the record has changed
 * @ticket: its write
 * @evicted: entries of @peer that were replaced by another node's
 * @peer: hash table
 */
struct ring_progress {
	struct env *env;
	struct store *store;
	uint32_t runs_n;
	struct ring_progress_point runs[PROGRESS_RUNS];
	bool begun;
	uint64_t announced;
	uint64_t saving;
	bool dirty;
	struct store_ticket ticket;
	uint64_t evicted;
	struct ring_progress_peer peer[PROGRESS_PEERS];
};

/* Read the stored record. Without one the store counts as new. */
void ring_progress_load(struct ring_progress *p, struct env *env, struct store *store);

/* Begin a run. @fresh: the node no longer answers for its earlier runs. */
void ring_progress_begin(struct ring_progress *p, bool fresh);

/* Submit the record if it has changed. After a failure the next call tries again. */
void ring_progress_save(struct ring_progress *p);

/* Write the PROGRESS_STAMP_LEN bytes for a message to @to. */
void ring_progress_stamp(struct ring_progress *p, const struct xos_id *to, uint8_t *stamp);

/* @lease: the message requests or grants one. Return: false if this node was rolled back. */
bool ring_progress_heard(struct ring_progress *p, const struct xos_id *from, const uint8_t *stamp,
			 bool lease);

/* Pass on what this node knows of its peers. @mem: PROGRESS_LIST_MAX bytes. */
struct bytes ring_progress_export(const struct ring_progress *p, uint8_t *mem);
void ring_progress_import(struct ring_progress *p, struct bytes list);

#endif
