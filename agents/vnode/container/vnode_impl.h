/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inside of the container; only for agents/vnode. */
#ifndef _XOS_VNODE_VNODE_IMPL_H
#define _XOS_VNODE_VNODE_IMPL_H

#include "vnode.h"

#include "audit.h"
#include "piece.h"
#include "rules.h"
#include "verify.h"

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

#define VNODE_TEXT_MAX	    256
#define VNODE_DECISIONS_MAX 4096
/* When a service that does not run is tried again. */
#define BROKEN_NS	    (5 * ENV_SEC)
/* The uppermost bit of the number of a read: no place in the log has it. */
#define READ_NUMBER	    (1ULL << 63)

/**
 * struct kept - an entry since the last snapshot
 * @index: its place in the log
 * @time_ns: time of the log
 * @session: session of the client
 * @seq: number in the session
 * @ticket: of a request; of a vn-piece: its upload
 * @about: index of the request that a wake-up or a return is for, or that waits for this
 *	call-back; vn-switch before decisions
 * @link: of a request: index of its first vn-piece; of a piece: index of its request; or 0
 * @hash: of the reply, when @answered
 * @at: where its message begins in the memory
 * @len: bytes of the message
 * @type: of the message
 * @cut: of a skipped request: operations that it still does
 * @sent: the host has it
 * @ended: of a request: this host answered it
 * @answered: of a request: the client was answered, by whatever host
 * @skipped: of a request: it crashed or hung
 * @hot: of a request or vn-noop: ordered under the policy hot
 * @counts: of a vn-update: it does
 * @owned: of a request: this process ordered it, so that it may reply early
 * @withheld: of a request: no reply to it is sent before it is final
 * @announced: that is in the log, or was proposed in this leadership
 * @told: of a request: this leader has proposed to make it final
 * @final: of a request: the log says that it is never skipped
 * @http: of a request: it came over HTTP
 * @printed: of a request: a host has been allowed to log its output
 */
struct kept {
	uint64_t index;
	uint64_t time_ns;
	uint64_t session;
	uint64_t seq;
	uint64_t ticket;
	uint64_t about;
	uint64_t link;
	uint64_t hash;
	uint32_t at;
	uint32_t len;
	uint16_t type;
	uint32_t cut;
	bool sent;
	bool ended;
	bool answered;
	bool skipped;
	bool hot;
	bool counts;
	bool owned;
	bool withheld;
	bool announced;
	bool told;
	bool final;
	bool http;
	bool printed;
};

/* CPU time at the previous sample, if there was one. */
struct vmeter {
	uint64_t cpu_ns;
	bool valid;
};

/**
 * struct vwatch - time that the request in a progress slot has been charged
 * @index: of the request or read, 0 for none
 * @computed_ns: while it was computing
 * @waited_ns: while it waited for the scheduler
 * @meter: of its thread
 * @old: it was there at the previous sample
 * @computing: at this sample
 * @final: at this sample
 */
struct vwatch {
	uint64_t index;
	uint64_t computed_ns;
	uint64_t waited_ns;
	struct vmeter meter;
	bool old;
	bool computing;
	bool final;
};

/* The secret of the group, and the log index after which it applies. */
struct vsecret {
	uint8_t bytes[WIRE_VH_SECRET_LEN];
	uint64_t since;
	bool known;
};

/** enum hot_stage - how far the requests of the next update are (hot) */
enum hot_stage {
	/** @HOT_IDLE: there are none */
	HOT_IDLE,
	/** @HOT_RUNS: the host does them */
	HOT_RUNS,
	/** @HOT_COLLECTS: it says what they came to */
	HOT_COLLECTS,
	/** @HOT_ORDERED: all pieces of the update are on their way into the log */
	HOT_ORDERED,
};

/**
 * struct vwait - a thread that waits for a time
 * @node: in the list of its replica
 * @timer: at the leader: proposes its end
 * @v: replica
 * @index: place of its request
 * @thread: name of the thread
 * @wait: number of the wait
 * @delay_ns: how long
 */
struct vwait {
	struct cds_list_head node;
	struct env_timer timer;
	struct vnode *v;
	uint64_t index;
	uint64_t thread;
	uint32_t wait;
	uint64_t delay_ns;
};

/**
 * struct vnode - a replica
 * @env: outside
 * @ops: outside
 * @ctx: argument of @ops
 * @folder: where files of services are
 * @group: identity of its group
 * @about: what it is
 * @known: @about was said by the log, or by a snapshot
 * @leader: it leads the log
 * @host: how the host is
 * @scale: of the room in @kept and @bytes
 * @kept: entries since the last snapshot
 * @kept_n: how many
 * @fed: all before this one were sent
 * @bytes: their messages
 * @bytes_n: bytes used
 * @base: index of the snapshot that @kept follows
 * @applied: last entry applied
 * @running: requests that the host has and did not answer
 * @unanswered: requests of @kept that were not answered
 * @want_snapshot: the log asked for one
 * @drain_until_ns: requests are held back for a snapshot until then, 0: not
 * @drain_again_ns: not before this time again
 * @imaging: the host writes a snapshot
 * @blocked: vnode_apply() said no
 * @applying: vnode_apply() is under way
 * @snapshot: timer that tries a snapshot behind it
 * @awaits_skip: index of the request that the host is waiting to be rid of, 0: none
 * @catch_up: the host is fed for a snapshot, whatever the policy says
 * @host_decides: the host was told to decide (LSA)
 * @base_scheduler: scheduler at @base
 * @base_policy: policy at @base
 * @base_path: file of the service at @base
 * @host_scheduler: scheduler that the host has
 * @host_policy: policy that it goes by
 * @host_switch: index of the vn-switch that it has them from, or a later one before its requests
 * @restore_from: image_read or carry_read of @ops while the host has not all of its state, else NULL
 * @restore_at: how far it has it
 * @host_max: requests that it may have now
 * @host_full: further ones wait for that
 * @host_ended: requests that it has ended
 * @host_ended_seen: the same at the last tick
 * @decisions: of the host, not ordered yet: mutexes, threads, requests, values
 * @decisions_n: how many
 * @decisions_out: entries with decisions that are on their way
 * @decisions_stable: decisions of this host that are in the log
 * @decisions_lost: entries on their way with decisions of a host that ended
 * @broken: the service did not run when it was tried last
 * @died_loading: the last host died before it was ready
 * @unfit_ns: @unfit is not said again before this time
 * @starved: empty requests that PDS asks for
 * @suspects: requests that were running when the host last died without naming one
 * @suspects_n: how many
 * @failures: of the host, since it last got past the point of failure
 * @timeouts: those of @failures in which a request exceeded its time
 * @failing: request that it failed at last, 0 for none
 * @failed_at: @applied when it died in no particular request, else UINT64_MAX
 * @rebuilding: it cannot replay the log, and has asked for a snapshot
 * @watch: one for each progress slot
 * @host_meter: of the whole host
 * @ticked_ns: time of the previous tick
 * @ticked_index: @applied then
 * @held: replies that wait until their requests are final
 * @held_bytes: bytes used
 * @held_skippable: of these replies, those whose requests another leader could skip
 * @final_at: entries of @kept before this one are below the log's final-below
 * @open_at: at the leader: entries of @kept before this one need no more attention
 * @covered: at the leader: all requests up to this index can be declared final
 * @covered_told: the same, as last proposed
 * @untold: requests that ended since the last vn-done was proposed
 * @untold_bytes: bytes of their replies
 * @tell_timer: proposes a vn-done ahead of the tick
 * @peek_timer: looks for vn-done entries during a drain
 * @peeked: last entry that it looked at
 * @secret: of the group
 * @host_keyed: the host has it
 * @rules: revision and entropy
 * @diverged: its state is not that of the others: no host runs until it has a snapshot of theirs
 * @prints: what requests came to, by their places modulo VNODE_PRINTS_MAX
 * @tell_from: those before this place were told to the others
 * @restored_at: those up to this place were of a state that a snapshot has replaced
 * @skipped_at: place of the last vn-skip: requests before it may have met a request that is gone now
 * @tick: timer of limits and of vn-done
 * @again: timer that begins the host anew
 * @waits: list of struct vwait
 * @wait_pool: their memory
 * @calls: list of struct vcall
 * @call_pool: their memory
 * @calls_ended: entries of @kept before this one make no calls
 * @called: nested calls of others
 * @called_n: how many
 * @called_replies: their replies
 * @callers: groups that made them
 * @applied_ns: time of that entry
 * @reads: list of struct vread
 * @read_pool: their memory
 * @read_timer: gives back reads that wait for too long
 * @read_barrier: entries behind this one wait while reads wait
 * @read_count: numbers of reads
 * @reads_waiting: reads that wait for the host
 * @reads_out: reads that the host does
 * @reads_not_before_ns: no reads outside of the log until then
 * @read_only: names of operations that change nothing
 * @read_only_n: how many
 * @get_only: for each: only for HTTP GET and HEAD
 * @http: an operation ends at the first slash
 * @observes: some operation is not deterministic: the host may decide under every policy
 * @described: a host has said which
 * @hot_stage: what the host does under the policy hot; no update has it yet unless HOT_IDLE
 * @hot_maker: identity of the host in its updates
 * @hot_waiting: requests without an outcome
 * @hot_open: further requests are let in
 * @hot_replies: bytes of replies to those that ended
 * @hot_timer: lets them in, or proposes again
 * @hot_piece: number of the next piece
 * @hot_len: bytes of the piece that waits to be proposed, 0 without
 * @hot_last: it is the last one
 * @hot_bytes: that piece
 * @part_maker: who made the update whose pieces the log brings, 0 for none
 * @part_next: number of its next piece
 * @part_from: where its first piece is kept
 * @audit: comparison of the whole state
 * @verify: comparison of a replay with the log
 * @pieces: long arguments and replies
 * @stats: counters
 * @failure: see vnode_failure()
 * @room: for one message
 */
struct vnode {
	struct env *env;
	const struct vnode_ops *ops;
	void *ctx;
	const char *folder;
	uint64_t group;
	struct vnode_about about;
	bool known;
	bool leader;
	enum vnode_host host;
	uint32_t scale;
	struct kept *kept;
	uint32_t kept_n;
	uint32_t fed;
	uint8_t *bytes;
	uint32_t bytes_n;
	uint64_t base;
	uint64_t applied;
	uint32_t running;
	uint32_t unanswered;
	bool want_snapshot;
	uint64_t drain_until_ns;
	uint64_t drain_again_ns;
	bool imaging;
	bool blocked;
	bool applying;
	struct env_timer snapshot;
	uint64_t awaits_skip;
	bool catch_up;
	bool host_decides;
	enum vsched_kind base_scheduler;
	uint32_t base_policy;
	char base_path[WIRE_VH_PATH_MAX + 1];
	enum vsched_kind host_scheduler;
	uint32_t host_policy;
	uint64_t host_switch;
	vnode_read_fn restore_from;
	uint64_t restore_at;
	uint32_t host_max;
	bool host_full;
	uint64_t host_ended;
	uint64_t host_ended_seen;
	uint64_t decisions[4][VNODE_DECISIONS_MAX];
	uint32_t decisions_n;
	uint32_t decisions_out;
	uint64_t decisions_stable;
	uint32_t decisions_lost;
	bool broken;
	bool died_loading;
	uint64_t unfit_ns;
	uint32_t starved;
	uint64_t suspects[PROGRESS_SLOTS];
	uint32_t suspects_n;
	uint32_t failures;
	uint32_t timeouts;
	uint64_t failing;
	uint64_t failed_at;
	bool rebuilding;
	struct vwatch watch[PROGRESS_SLOTS];
	struct vmeter host_meter;
	uint64_t ticked_ns;
	uint64_t ticked_index;
	uint8_t *held;
	uint32_t held_bytes;
	uint32_t held_skippable;
	uint32_t final_at;
	uint32_t open_at;
	uint64_t covered;
	uint64_t covered_told;
	uint32_t untold;
	uint64_t untold_bytes;
	struct env_timer tell_timer;
	struct env_timer peek_timer;
	uint64_t peeked;
	struct vsecret secret;
	bool host_keyed;
	struct vrules rules;
	bool diverged;
	struct vprint *prints;
	uint64_t tell_from;
	uint64_t restored_at;
	uint64_t skipped_at;
	struct env_timer tick;
	struct env_timer again;
	struct cds_list_head waits;
	struct pool wait_pool;
	struct cds_list_head calls;
	struct pool call_pool;
	uint32_t calls_ended;
	struct vcalled *called;
	uint32_t called_n;
	uint8_t *called_replies;
	struct vcaller *callers;
	uint64_t applied_ns;
	struct cds_list_head reads;
	struct pool read_pool;
	struct env_timer read_timer;
	uint64_t read_barrier;
	uint64_t read_count;
	uint32_t reads_waiting;
	uint32_t reads_out;
	uint64_t reads_not_before_ns;
	char read_only[WIRE_VH_OPERATIONS_MAX][WIRE_VH_OP_MAX + 1];
	uint32_t read_only_n;
	bool get_only[WIRE_VH_OPERATIONS_MAX];
	bool http;
	bool observes;
	bool described;
	enum hot_stage hot_stage;
	uint64_t hot_maker;
	uint32_t hot_waiting;
	bool hot_open;
	uint64_t hot_replies;
	struct env_timer hot_timer;
	uint32_t hot_piece;
	uint32_t hot_len;
	bool hot_last;
	uint8_t hot_bytes[WIRE_VH_CHUNK_MAX + 4096];
	uint64_t part_maker;
	uint32_t part_next;
	uint32_t part_from;
	struct vaudit audit;
	struct vverify verify;
	struct vpieces pieces;
	struct vnode_stats stats;
	char failure[VNODE_TEXT_MAX];
	uint8_t room[WIRE_VH_PENDING_MAX + 1024];
};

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

enum fault { FAULT_CRASH, FAULT_TIME };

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

#endif
