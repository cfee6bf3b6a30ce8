/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The container of virtual nodes (agents/vnode) between a log and hosts that
 * crash: three replicas apply one log at their own pace; leaders change,
 * proposals get lost, processes and hosts are killed, requests crash or hang,
 * snapshots are made and restored, the scheduler is switched. Requests call the virtual
 * node itself, the shortest way to a call-back. Whatever the log holds has to be
 * answered, equally by all, and to be in the state once.
 */
#ifndef _XOS_SIM_VWORLD_H
#define _XOS_SIM_VWORLD_H

#include <common/tests/test_env.h>
#include <vnode/container/vnode.h>

#include "events.h"

#define VWORLD_REPLICAS	  3
#define VWORLD_LOG_MAX	  4096
#define VWORLD_REQUESTS	  160
#define VWORLD_REASON_MAX 300
#define VHOST_SLEEPERS	  VWORLD_REQUESTS
#define VWORLD_READS	  400
/* Calls of requests, as often as a leader makes them; each request makes at most one. */
#define VWORLD_CALLS	  2000
#define VWORLD_EFFECTS	  (2 * VWORLD_REQUESTS)

struct vworld;
struct vreplica;

/* A message on its way to the host, or from it. */
struct parcel;

/* How a request fails: by a signal, by a death that names no request, by computing for ever. */
enum vfailure { VFAIL_NONE, VFAIL_CRASH, VFAIL_EXIT, VFAIL_HANG, VFAILURES };

/** struct vfate - what happened to the request at a log index, at any replica */
struct vfate {
	bool failed;
	bool answered;
	bool skip_logged;
	bool skipped;
};

/** struct vheld - a reply that waits for its decisions */
struct vheld {
	uint64_t index;
	uint64_t state;
	uint64_t effects;
	uint64_t needs;
};

/**
 * struct vhost - a host that keeps a hash instead of a service
 * @r: its replica
 * @life: counts hosts: messages of an older one are dropped
 * @alive: there is one
 * @hung: it hangs in a request
 * @starved: its next request waits for a CPU
 * @secret: of the group, folded; 0 for none
 * @secret_since: log index after which requests use it
 * @second: it runs another file of the service, which hashes otherwise
 * @restoring: it waits for the snapshot
 * @state: hash over all effects in their order
 * @effects: how many
 * @sleeper: requests that wait for a time, 0 for none
 * @caller: requests that wait for a call of theirs, 0 for none
 * @reading: reads that look at the state
 * @observes: what requests draw is decided by the leader
 * @leads: it decides
 * @draws: request that waits for what it draws; what comes behind it waits, 0 for none
 * @values: what requests draw, by decisions of the log: pairs of request and value
 * @values_n: how many
 * @decided: decisions of this host
 * @stable: of these in the log
 * @held: replies that rest on decisions which are not
 * @held_n: how many
 * @queue: messages that wait
 * @changes: requests end without a reply; @held has them
 * @said: outcomes of these that went out
 * @to_ns: when its last message arrives: messages do not overtake each other
 * @from_ns: the same for the other direction
 * @progress: what it shares
 */
struct vhost {
	struct vreplica *r;
	uint32_t life;
	bool alive;
	bool hung;
	bool starved;
	uint64_t secret;
	uint64_t secret_since;
	bool second;
	bool restoring;
	uint64_t state;
	uint64_t effects;
	uint64_t sleeper[VHOST_SLEEPERS];
	uint64_t caller[VHOST_SLEEPERS];
	uint32_t reading;
	bool observes;
	bool leads;
	uint64_t draws;
	uint64_t values[VWORLD_REQUESTS][2];
	uint32_t values_n;
	uint64_t decided;
	uint64_t stable;
	struct vheld held[VWORLD_EFFECTS];
	uint32_t held_n;
	struct parcel *queue;
	bool changes;
	uint32_t said;
	uint64_t to_ns;
	uint64_t from_ns;
	struct progress progress;
};

/** struct vimage - a snapshot: messages one after the other */
struct vimage {
	uint64_t index;
	size_t len;
	uint8_t data[32768];
};

/**
 * struct vreplica - a replica
 * @env: its environment
 * @test: the implementation of @env
 * @w: world
 * @v: container
 * @memory: of the container
 * @life: counts processes
 * @applied: entries that it applied
 * @leading: term in which it leads, 0: it follows
 * @stuck: vnode_apply() said no
 * @inherited: length of the log when it became the leader
 * @led: last term in which it led, 0 if its machine has forgotten that
 * @replied_early: highest index that it replied to before the request was final
 * @rebuilding: it applies nothing, and waits for the leader's snapshot
 * @frail: how healthy requests fail here
 * @frail_class: which of them: their index modulo 4
 * @frail_until_ns: for how long
 * @starved_until_ns: its hosts get no CPU until then
 * @image: its snapshot
 * @next: the one that is being made
 * @making: there is one
 * @carried: state that one host gives the next
 * @host: host
 */
struct vreplica {
	union {
		struct env env;
		struct test_env test;
	};
	struct vworld *w;
	struct vnode *v;
	void *memory;
	uint32_t life;
	uint64_t applied;
	uint64_t leading;
	bool stuck;
	uint64_t inherited;
	uint64_t led;
	uint64_t replied_early;
	bool rebuilding;
	enum vfailure frail;
	uint64_t frail_class;
	uint64_t frail_until_ns;
	uint64_t starved_until_ns;
	struct vimage image;
	struct vimage next;
	bool making;
	struct vimage carried;
	struct vhost host;
};

/** struct ventry - an entry of the log */
struct ventry {
	uint64_t time_ns;
	uint64_t term;
	size_t len;
	const uint8_t *data;
};

/**
 * struct vread_call - a read of a client
 * @r: replica that it asks, when it still is the process that was asked
 * @life: of the replica
 * @index: what is committed when it asks
 * @least: effects that it has to see: of requests answered, and seen by reads that ended, before
 * @crash: it crashes the host
 */
struct vread_call {
	struct vreplica *r;
	uint32_t life;
	uint64_t index;
	uint64_t least;
	bool crash;
};

/**
 * struct vnest - a call that a leader makes for a request
 * @r: leader
 * @life: of it
 * @c: the call
 * @a: what it came to
 * @data: reply
 * @returned: it did
 * @tries: how often it was repeated
 */
struct vnest {
	struct vreplica *r;
	uint32_t life;
	struct vnode_call c;
	struct vnode_answer a;
	uint64_t data[2];
	bool returned;
	uint64_t tries;
};

/** struct vworld - all of it */
struct vworld {
	struct vblock *blocks;
	struct events events;
	struct rng r;
	uint64_t now;
	uint32_t timers;
	struct ventry log[VWORLD_LOG_MAX];
	uint64_t n;
	uint64_t commit_ns;
	uint64_t term;
	int leader;
	bool frailty;
	struct vreplica replica[VWORLD_REPLICAS];
	uint32_t asked;
	uint64_t answered[VWORLD_REQUESTS + VWORLD_CALLS + 1];
	uint64_t effects;
	uint64_t states[VWORLD_EFFECTS + 1];
	struct vnest nest[VWORLD_CALLS];
	uint32_t nests;
	struct vfate fate[VWORLD_LOG_MAX + 1];
	bool called[VWORLD_LOG_MAX + 1];
	uint64_t ended_before;
	struct vread_call read[VWORLD_READS];
	uint32_t reads;
	char reason[VWORLD_REASON_MAX];
	bool failed;
};

/* Something is wrong; the first reason counts. */
__attribute__((format(printf, 2, 3))) void vworld_fail(struct vworld *w, const char *fmt, ...);

/* In a random time from now, on average @mean_ns. */
void vworld_later(struct vworld *w, uint64_t mean_ns, event_fn fire, void *ctx, uint64_t arg);

/* Propose an entry in the current term. It is committed no earlier than w->commit_ns. */
bool vworld_append(struct vworld *w, struct bytes data);

/* Begin a term with this leader; what was proposed and not committed is lost. */
void vworld_elect(struct vworld *w, int who);

void vworld_restart(struct vreplica *r);

/* Replace the state of a replica by the snapshot of another one. */
void vworld_install(struct vreplica *r, const struct vreplica *from);

/* Let a replica that is stuck apply entries again. */
void vworld_resume(void *replica);

/* A client reads at this replica; with @crash the read crashes the host. */
void vworld_read(struct vreplica *r, bool crash);

void vworld_run_until(struct vworld *w, uint64_t end);

/* Start random clients and faults. */
void vworld_random(struct vworld *w);

/* --- vpoison.c: failing requests and their checker --------------------------------------- */

/* The name of the @n-th poison operation, NULL if there are fewer; how an operation fails. */
const char *vpoison_operation(uint64_t n);
enum vfailure vpoison_of(struct bytes operation);

/* How the request fails now at this replica. */
enum vfailure vpoison_strikes(struct vreplica *r, const struct wire_vh_request *m);

/* Make the replica starved or frail for a while, or all replicas frail. */
void vpoison_fault(struct vreplica *r);

/* The checker sees every answer and every entry. */
void vpoison_answered(struct vreplica *r, const struct vnode_answer *a);
void vpoison_committed(struct vworld *w, struct bytes entry);

/* The administrator allows all open poison requests to be skipped. */
void vpoison_administer(struct vworld *w);

/* Members of struct vnode_ops. */
void vpoison_unfit(void *replica);
void vpoison_rebuild(void *replica);
bool vpoison_rebuild_cancel(void *replica);
bool vpoison_current(void *replica);
bool vpoison_peek(void *replica, uint64_t index, struct bytes *data);
bool vpoison_usage(void *replica, uint32_t tid, struct vnode_usage *out);

/* --- vscript.c: directed scripts --------------------------------------------------------- */

void vscript_lost_decision(struct vworld *w);
void vscript_competing_updates(struct vworld *w);
void vscript_update_during_execution(struct vworld *w);
void vscript_snapshot_before_update(struct vworld *w);
void vscript_call_after_snapshot(struct vworld *w);
void vscript_read_behind_read(struct vworld *w);
void vscript_wake_behind_read(struct vworld *w);
void vscript_busy_host(struct vworld *w);
void vscript_replayed_waits(struct vworld *w);
void vscript_crashing_request(struct vworld *w);
void vscript_upgrade(struct vworld *w);
void vscript_calls_during_switch(struct vworld *w);

/* --- vhost.c ----------------------------------------------------------------------------- */

void vhost_begin(struct vhost *h);
void vhost_send(struct vhost *h, struct bytes msg);
void vhost_end(struct vhost *h);

/* It is killed by nobody's fault. */
void vhost_kill(struct vhost *h);

/**
 * vworld_run() - one seed
 * @seed: seed
 * @script: drives clients and faults: vworld_random(), or one of vscript.c
 * @reason: VWORLD_REASON_MAX bytes: what is wrong
 *
 * Its memory is not given back: a seed has a process of its own.
 *
 * Return: false when something is wrong.
 */
bool vworld_run(uint64_t seed, void (*script)(struct vworld *w), char *reason);

#endif
