/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Verification of a replay against the log; private to the container. See verify.c. */
#ifndef _XOS_VNODE_VERIFY_H
#define _XOS_VNODE_VERIFY_H

#include "vnode.h"

/**
 * struct vverify_host - how far the current host is verified
 * @passed: log index of the last vn-audit that it has passed
 * @asked: the recorded audit whose hash it is computing; index 0 for none
 * @state: its latest hash
 * @compared: one of its hashes has been compared
 * @differs: log index of the latest comparison if that failed, else 0
 * @idle_ticks: consecutive ticks at which it was idle although it has to finish a request
 * @ended: vnode.host_ended at the last tick
 */
struct vverify_host {
	uint64_t passed;
	struct wire_vn_state asked;
	struct wire_vh_state state;
	bool compared;
	uint64_t differs;
	uint32_t idle_ticks;
	uint64_t ended;
};

/**
 * struct vverify - what a replay has to reproduce
 * @recorded: the latest hash of the state in the log; index 0 for none
 * @peeked: last committed entry that was searched ahead of being applied
 * @accepted: log index of the latest vn-resume; results before it are not compared
 * @failed: log index of the result that stopped the service
 * @host: see there
 */
struct vverify {
	struct wire_vn_state recorded;
	uint64_t peeked;
	uint64_t accepted;
	uint64_t failed;
	struct vverify_host host;
};

/* Entries of the log: a vn-state, the vn-skip of a request, and a vn-resume. */
void verify_record(struct vnode *v, const struct wire_vn_state *m);
void verify_skipped(struct vnode *v, uint64_t request);
void verify_accept(struct vnode *v, uint64_t index);

/* Search the committed entries that are not applied yet for these. */
void verify_peek(struct vnode *v);

/* Is the state of the host unfit for reads and snapshots, because it differs or is unverified? */
bool verify_pending(const struct vnode *v);

/* Stop the service, because @what at a log index is not what the log records. */
void verify_failed(struct vnode *v, const char *what, uint64_t index);

void verify_tick(struct vnode *v);

/* A snapshot of another replica replaces the state. */
void verify_forget(struct vnode *v);

#endif
