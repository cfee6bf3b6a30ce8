/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inside of the container; only for agents/vnode. */
#ifndef _XOS_VNODE_VNODE_IMPL_H
#define _XOS_VNODE_VNODE_IMPL_H

#include "state.h"

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

/* When a service that does not run is tried again. */
#define BROKEN_NS   (5 * ENV_SEC)
/* The uppermost bit of the number of a read: no place in the log has it. */
#define READ_NUMBER (1ULL << 63)

/* Say in the log that something is wrong; of a trial whoever asked for it is told. */
#define complain(v, ...)                                                        \
	do {                                                                    \
		if (!(v)->ops->trial)                                           \
			env_log((v)->env, ENV_ERR, ENV_SUB_VNODE, __VA_ARGS__); \
	} while (0)

/* --- kept.c: entries since the last snapshot ---------------------------------------- */

/* Room for an entry of @len bytes? */
bool kept_room(const struct vnode *v, size_t len);

/* Keep an entry. */
struct kept *kept_add(struct vnode *v, const struct vnode_entry *e, uint16_t type);

/* Keep a wake-up or a return; is there one for this wait? */
void kept_add_wait_end(struct vnode *v, const struct vnode_entry *e, uint16_t type,
		       uint64_t request, uint64_t thread, uint32_t wait);
bool kept_has_wait_end(const struct vnode *v, uint16_t type, uint64_t request, uint64_t thread,
		       uint32_t wait);

/* The entry at a place of the log, or NULL. */
struct kept *kept_find(struct vnode *v, uint64_t index);

/* Where the entries from this index on begin. */
uint32_t kept_from(const struct vnode *v, uint64_t index);

/* Its message. */
struct bytes kept_message(const struct vnode *v, const struct kept *k);

/* Forget all. A snapshot of the state after @index follows, or is there. */
void kept_clear(struct vnode *v, uint64_t index);

/* A snapshot of this host has all up to @index but the requests without an outcome. */
void kept_settle(struct vnode *v, uint64_t index);

/* --- feed.c: what the host gets, and when ------------------------------------------- */

void host_set_state(struct vnode *v, enum vnode_host state);

/* Does this replica's host do the requests? */
bool feeding(const struct vnode *v);

/* Has the host all that is kept? Requests that an update has to come for do not count. */
bool fed_all(const struct vnode *v, uint64_t up_to);

/* Send the host what it may have now. */
void feed(struct vnode *v);

/* Begin the host, or end it, as the policy wants; then feed it. */
void host_update(struct vnode *v);

/* Does the host, when it leads, do what other hosts cannot know without its decisions? */
bool host_is_free(const struct vnode *v);

/* The host decides no more. One that went ahead of the log ends: what it decided may not be there. */
void host_follow(struct vnode *v);

/*
 * Begin a host that runs @file of the folder, with the scheduler and policy that @v has for it, and
 * the state that @from gives, if any.
 */
void host_load(struct vnode *v, const char *file, vnode_read_fn from);

/* End the host and begin it anew from the last snapshot. */
void host_restart(struct vnode *v);

/* End the host. */
void host_stop(struct vnode *v);

/* Encode a message to the host into v->room and send it. */
#define HOST_SEND(v, msg, ...)                                        \
	do {                                                          \
		struct buf _b = buf_of((v)->room, sizeof((v)->room)); \
		struct wire_##msg _m = { __VA_ARGS__ };               \
                                                                      \
		xassert(!wire_##msg##_encode(&_m, &_b));              \
		(v)->ops->host_send((v)->ctx, buf_bytes(&_b));        \
	} while (0)

/* Encode an entry into v->room and propose it. */
#define PROPOSE(v, msg, ...)                                          \
	({                                                            \
		struct buf _b = buf_of((v)->room, sizeof((v)->room)); \
		struct wire_##msg _m = { __VA_ARGS__ };               \
                                                                      \
		xassert(!wire_##msg##_encode(&_m, &_b));              \
		(v)->ops->propose((v)->ctx, buf_bytes(&_b));          \
	})

/* --- upgrade.c: another file of the service ----------------------------------------- */

/* The host comes to a vn-switch with a file: its state goes to one that runs that. */
void upgrade_begin(struct vnode *v, uint64_t index);

/* Does the host run another file than the one that wrote the last snapshot? */
bool upgrade_in_host(const struct vnode *v);

/* The service is broken: get past a file that does not run, if that is safe. */
void upgrade_recover(struct vnode *v);

/* A vn-skip names this vn-switch. */
void upgrade_cancel(struct vnode *v, struct kept *k);

/* A piece of that state. */
void upgrade_take(struct vnode *v, const struct wire_vh_chunk *m);

/* --- wait.c: waits with a time ------------------------------------------------------ */

void wait_begin(struct vnode *v, const struct wire_vh_wait *m);
/* Does a thread of this host wait so? */
bool wait_known(const struct vnode *v, uint64_t thread, uint32_t wait);
void wait_end(struct vnode *v, uint64_t thread, uint32_t wait);
void waits_of_request_end(struct vnode *v, uint64_t index);
void waits_role(struct vnode *v);
void waits_clear(struct vnode *v);

/* --- nested.c: calls of other virtual nodes ----------------------------------------------- */

/* Memory of the calls. */
size_t calls_size(void);
void calls_start(struct vnode *v, struct arena *arena);

/* The host, or this replica's leadership, ended; a request did. */
void calls_clear(struct vnode *v);
void calls_of_request_end(struct vnode *v, uint64_t index);

/* Does the request wait for a call? */
bool calling(const struct vnode *v, uint64_t index);

/* A thread of the host calls. */
void call_take(struct vnode *v, const struct wire_vh_call *m);

/* The log has what a call came to; the host gets it. */
void apply_return(struct vnode *v, const struct vnode_entry *e, const struct wire_vn_return *m);
void send_return(struct vnode *v, struct kept *k);

/* Place of the request of this log that waits for one with these callers, 0 for none. */
uint64_t call_back_of(struct vnode *v, const struct wire_vh_caller_list *callers);

/* --- called.c: nested calls that others made of this one ----------------------------------- */

size_t called_size(void);
void called_start(struct vnode *v, struct arena *arena);
void called_clear(struct vnode *v);

/* A request at @index. Return: false: it is none that has to be done; who asks is told. */
bool called_new(struct vnode *v, uint64_t index, const struct wire_vn_request *m);

/* A request has an outcome, or another one than this replica thought. */
void called_answered(struct vnode *v, const struct vnode_answer *a);

/* To a snapshot, and from one: a message that may be one of these. */
void called_save(struct vnode *v);
void called_load(struct vnode *v, const struct wire_header *h);

/* --- read.c: read-only requests outside of the log ---------------------------------- */

/* Memory of the reads. */
size_t reads_size(void);
void reads_start(struct vnode *v, struct arena *arena);

/* What the service says about its operations. */
void reads_learn(struct vnode *v, const struct wire_vh_ready *m);

/* Send the reads that can be done now. */
void reads_feed(struct vnode *v);

/* Must the entry wait for reads? */
bool reads_hold(const struct vnode *v, const struct kept *k);

void reads_take_result(struct vnode *v, const struct wire_vh_result *m);

/* The host ends: its reads failed (@culprit, 0 for none), or are to be ordered. */
void reads_give_back(struct vnode *v, uint64_t culprit);

/* --- lsa.c: decisions of a host ----------------------------------------------------- */

void decisions_take(struct vnode *v, const struct wire_vh_decisions *m);
void decisions_applied(struct vnode *v, uint32_t n);
void decisions_flush(struct vnode *v);
/* The host that made them ends. */
void decisions_forget(struct vnode *v);

/* --- hot.c: the policy hot ------------------------------------------------------------ */

void hot_start(struct vnode *v);

/* Is it a request that no update has yet? */
bool hot_pending(const struct kept *k);

void hot_host_begins(struct vnode *v);
/* After a switch: must a new host take over the state? */
bool hot_needs_new_host(const struct vnode *v);
void hot_host_ends(struct vnode *v);

/* May the host do requests now, tentatively? Has it room for one more? It got one. */
bool hot_open(const struct vnode *v);
bool hot_room(const struct vnode *v);
void hot_sent(struct vnode *v);

/* Now and then, at the leader. */
void hot_look(struct vnode *v);

/* What the host says. */
void hot_take_ended(struct vnode *v, const struct wire_vh_ended *m);
void hot_take_update(struct vnode *v, const struct wire_vh_update *m);

/* An entry of the log; the host gets it. */
void hot_apply(struct vnode *v, const struct vnode_entry *e, const struct wire_vn_update *m);
void hot_send(struct vnode *v, struct kept *k);

/* Has the log an update, of requests before @index, that the host did not get? */
bool hot_update_behind(const struct vnode *v, uint64_t index);

/* Requests without an outcome, to a snapshot, from one, and when one was made. */
void hot_write_pending(struct vnode *v);
void hot_read_pending(struct vnode *v, uint64_t pos);
void hot_keep_pending(struct vnode *v);

/* --- vnode.c ------------------------------------------------------------------------ */

/* Answer a request, once. */
void answer(struct vnode *v, struct kept *k, uint32_t result, uint32_t error, struct bytes data);

/* Make a snapshot when one is wanted and nothing runs. */
void try_snapshot(struct vnode *v);

/* The log may go on, when it was held up. */
void unblock(struct vnode *v);

/* Make the failure text ASCII: it may contain a service's output, or end inside a character. */
void failure_clean(struct vnode *v);

/* The service does not run: it is tried again later, and another replica should lead. */
void service_broken(struct vnode *v, struct bytes why);

/* Stop the service and request the leader's snapshot; replay again if none comes in @wait_ns. */
void service_rebuild(struct vnode *v, uint64_t wait_ns);

/* --- final.c: replies and skips exclude each other ------------------------------------ */

void final_start(struct vnode *v, struct arena *arena);

/* Is it certain that the request stays as it is? Is it certain that no client has its reply? */
bool irrevocable(const struct kept *k);
bool skippable(const struct kept *k);

/* Does this replica lead, with all entries of earlier terms applied? */
bool leads_current(const struct vnode *v);

/* A request ended: send its reply, or hold it. May end the host. */
void final_reply(struct vnode *v, struct kept *k, const struct wire_vh_reply *m);

void final_apply(struct vnode *v, const struct wire_vn_done *m);

/* At the leader: propose that ended requests are final; that open ones are withheld. */
void final_tell(struct vnode *v);
void final_withhold(struct vnode *v, uint64_t up_to);

/* The log is held up for a snapshot; the role changed; the host ends. */
void final_drain(struct vnode *v);
void final_role(struct vnode *v);
void final_host_ends(struct vnode *v);

/* --- fault.c: requests that crash or hang --------------------------------------------- */

enum fault { FAULT_CRASH, FAULT_TIME, FAULT_LOG };

/* End the host and start it again shortly. */
void host_retry(struct vnode *v);

/* Describe a result that differs from the log, and the remedy, in the failure text. */
void failure_diverged(struct vnode *v, const char *what, uint64_t index);

/* Ends the host. */
void request_failed(struct vnode *v, struct kept *k, enum fault fault);

void apply_skip(struct vnode *v, const struct wire_vn_skip *m);

/* The log says that a request is withheld; one ended; earlier failures no longer count. */
void fault_withheld(struct vnode *v, const struct kept *k);
void fault_request_ended(struct vnode *v, uint64_t index);
void fault_clear(struct vnode *v);

/* --- overdue.c: the time limit -------------------------------------------------------- */

/* Once a tick. */
void overdue_check(struct vnode *v, uint64_t passed_ns);

/* The time of a request, or with @index 0 of all, starts again. */
void overdue_restart(struct vnode *v, uint64_t index);

/* --- secret.c ------------------------------------------------------------------------- */

/* Only the first secret counts. */
void secret_set(struct vnode *v, struct bytes secret, uint64_t since);
void secret_save(const struct vnode *v, struct wire_vn_spec *m);

/* Give it to the host, once. */
void secret_send(struct vnode *v);

/* --- compare.c: do all replicas do the same? ----------------------------------------- */

size_t compare_size(void);
void compare_start(struct vnode *v, struct arena *arena);

/* What a request came to at this host; at the leader's. Either may end the host. */
void compare_mine(struct vnode *v, const struct wire_vh_reply *m);
void compare_told(struct vnode *v, const struct wire_vn_done *m);

/* Has a leader finished this request? */
bool compare_recorded(const struct vnode *v, uint64_t index);

/* Hashes for one vn-done; @next is the first index that was not looked at. */
struct vdone {
	uint64_t indexes[WIRE_VN_DONE_MAX];
	uint64_t replies[WIRE_VN_DONE_MAX];
	uint64_t effects[WIRE_VN_DONE_MAX];
	uint32_t n;
	uint64_t next;
};

/* At the leader: the next hashes that the others do not have; they have been proposed. */
void compare_untold(struct vnode *v, struct vdone *d);
void compare_proposed(struct vnode *v, const struct vdone *d);

/* The proposal for a request may be lost; its result here is void unless it was proposed. */
void compare_retell(struct vnode *v, uint64_t index);
void compare_forget(struct vnode *v, uint64_t index);

/* A snapshot of the state after @index has replaced what was here. */
void compare_restored(struct vnode *v, uint64_t index);

/* --- limit.c: the tick -------------------------------------------------------------- */

void limits_start(struct vnode *v);

/*
 * Request @k, or NULL, logs a decision, timeout or call, of which @many count as VNODE_EVENTS_MAX.
 * Return: false if it has failed, which ends the host.
 */
bool limit_events(struct vnode *v, struct kept *k, uint32_t many);

#endif
