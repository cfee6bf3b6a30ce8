/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The output barrier. A program's output may leave when a majority has confirmed the primary after
 * that output was produced. Concurrent waiters share one confirmation and one file system sync.
 *
 * Under the volume's lease no confirmation is needed. Without that lease a confirmation is itself
 * a short one, and a new primary holds its output back until that of its predecessor has ended.
 */
#ifndef _XOS_VOLUME_BARRIER_H
#define _XOS_VOLUME_BARRIER_H

#include <vnode/volume/volume.h>

/**
 * struct barrier_wait - one waiter, zeroed before its first use
 * @done: called once, never from inside barrier_enter(). Without @passed the output must not leave
 * @ctx: its argument
 * @node: private
 */
struct barrier_wait {
	void (*done)(void *ctx, bool passed);
	void *ctx;
	struct cds_list_head node;
};

/**
 * struct barrier - the owner sets the first six members and calls barrier_init()
 * @env: environment
 * @group: log
 * @volume: has the lease
 * @syncfs: sync the program's file system, then call barrier_synced() or barrier_reset()
 * @held: while it returns true, no output leaves; may be NULL
 * @ctx: argument of both
 * @term: in which the program was started, or 0
 * @next: waiters of the next round
 * @next_syncs: one of them needs @syncfs
 * @current: waiters of the round in progress
 * @reading: that round waits for @read
 * @syncing: it waits for @syncfs
 * @read: its read index
 * @round_ns: when it began
 * @lease_until_ns: no successor serves before then
 * @not_before_ns: a predecessor may serve until then
 * @timer: begins a round
 */
struct barrier {
	struct env *env;
	struct order_group *group;
	struct volume *volume;
	void (*syncfs)(void *ctx);
	bool (*held)(void *ctx);
	void *ctx;
	uint64_t term;
	struct cds_list_head next;
	bool next_syncs;
	struct cds_list_head current;
	bool reading;
	bool syncing;
	struct order_op read;
	uint64_t round_ns;
	uint64_t lease_until_ns;
	uint64_t not_before_ns;
	struct env_timer timer;
};

void barrier_init(struct barrier *b);

/* Fail all waiters. Later ones pass while this replica leads in @term; with 0, none does. */
void barrier_reset(struct barrier *b, uint64_t term);

/* With @syncfs, also wait until all earlier file changes are committed. */
void barrier_enter(struct barrier *b, struct barrier_wait *w, bool syncfs);

/* May output that exists already, and needs no sync, leave without barrier_enter()? */
bool barrier_leased(struct barrier *b);

/* Harmless if @w does not wait. */
void barrier_cancel(struct barrier_wait *w);

void barrier_synced(struct barrier *b);

static inline bool barrier_waiting(const struct barrier_wait *w)
{
	return w->node.next != NULL;
}

#endif
