/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * One replica of a virtual node: between the ordered log of its group and the
 * process that hosts the service. It feeds the log to the host by the rules of
 * the policy, gives the replies back, lets waits end and limits fire through
 * the log, and begins the host anew from the last snapshot when the log says
 * that a request is skipped.
 *
 * Pure: the log, the host and the snapshot are reached by struct vnode_ops.
 * Documentation/design/vnode.rst has the rules.
 */
#ifndef _XOS_VNODE_VNODE_H
#define _XOS_VNODE_VNODE_H

#include <common/base/arena.h>
#include <common/base/counter.h>
#include <common/env/env.h>
#include <common/wire/generated/vnhost.h>
#include <common/wire/generated/vnode.h>

#include "progress.h"
#include "revision.h"
#include <vnode/sched/sched.h>

/* Entries, and bytes of them, that are kept since the last snapshot. */
#define VNODE_ENTRIES_MAX   98304
#define VNODE_BYTES_MAX	    (60 * 1024 * 1024)
/* Entries, and bytes of them, at which the log is nearly full. */
#define VNODE_FULL_ENTRIES  60000
#define VNODE_FULL_BYTES    (24 * 1024 * 1024)
/* The highest log-scale, which multiplies those four. */
#define VNODE_SCALE_MAX	    64
/* Decisions, timeouts or calls for which a request is skipped when the log is nearly full. */
#define VNODE_EVENTS_MAX    4096
#define VNODE_MANY_WAITS    1024
#define VNODE_MANY_CALLS    16
/* Places of the log for which hashes wait to be compared. */
#define VNODE_PRINTS_MAX    65536
/* Bytes of its state that a host is sent before it has taken what it was sent before. */
#define VNODE_RESTORE_MAX   (1024 * 1024)
/* Requests that a host has at once, unless none of them ends. */
#define VNODE_HOST_MAX	    2048
/* A host that has work and is stopped for this long is restarted. */
#define VNODE_STOPPED_MS    5000
/* Bytes of replies in one update (hot); further requests are done for the next one. */
#define VNODE_REPLIES_MAX   (8 * 1024 * 1024)
/* Bytes of replies that wait until their requests are final; with more the host is restarted. */
#define VNODE_HELD_MAX	    (64 * 1024 * 1024)
/* Bytes of requests without an outcome (hot); further ones are refused. */
#define VNODE_PENDING_MAX   (10 * 1024 * 1024)
/* Requests that were ordered here and not answered yet; more are refused. */
#define VNODE_RUNNING_MAX   1024
/* Threads that wait for a time. */
#define VNODE_WAITS_MAX	    1024
/* Reads outside of the log that wait or are done; more go through the log. */
#define VNODE_READS_MAX	    1024
/* Of these, reads that a host does at once. */
#define VNODE_READS_OUT_MAX 64
/* Calls of other virtual nodes under way; a thread that makes one more gets EAGAIN. */
#define VNODE_CALLS_MAX	    1024
/* Nested calls of others that are remembered, of so many groups; more wait. */
#define VNODE_CALLED_MAX    1024
#define VNODE_CALLERS_MAX   64

/* Stands for the service file under the policy program. */
#define VNODE_PROGRAM_FILE "(program)"

static inline bool vnode_file_is_program(struct bytes file)
{
	return bytes_eq(file, bytes_str(VNODE_PROGRAM_FILE));
}

struct vnode;

/**
 * struct vnode_about - what a virtual node is; strings end with NUL
 * @name: its name
 * @path: file of the service, without its folder
 * @config: text that the service is started with
 * @policy: enum wire_vn_policy
 * @scheduler: which
 * @time_max_ms: milliseconds that a request may take, 0: any number
 * @memory_max: bytes that a request may allocate, 0: any number
 * @fresh_entropy: each start of the service draws new random bytes
 * @entropy_undecided: neither fixed nor fresh entropy has been chosen
 */
struct vnode_about {
	char name[WIRE_VN_NAME_MAX + 1];
	char path[WIRE_VH_PATH_MAX + 1];
	char config[WIRE_VH_CONFIG_MAX + 1];
	uint32_t policy;
	enum vsched_kind scheduler;
	uint64_t time_max_ms;
	uint64_t memory_max;
	bool fresh_entropy;
	bool entropy_undecided;
};

/**
 * struct vnode_entry - an entry of the log
 * @index: its place
 * @time_ns: time of the log
 * @session: session of the client, 0 without
 * @seq: number in the session
 * @mine: this replica ordered it, in its present leadership
 * @unreplied: this replica ordered it, in whatever leadership, and has sent no early reply to it
 * @data: a wire message (vn-...), valid during the call
 */
struct vnode_entry {
	uint64_t index;
	uint64_t time_ns;
	uint64_t session;
	uint64_t seq;
	bool mine;
	bool unreplied;
	struct bytes data;
};

/**
 * struct vnode_answer - what a request came to
 * @index: its place in the log
 * @session: of the client, 0 without
 * @seq: number in the session
 * @ticket: from the request
 * @result: enum wire_vn_result
 * @error: of the service
 * @data: reply, valid during the call
 * @early: the log does not say yet that the request is final
 */
struct vnode_answer {
	uint64_t index;
	uint64_t session;
	uint64_t seq;
	uint64_t ticket;
	uint32_t result;
	uint32_t error;
	struct bytes data;
	bool early;
};

/**
 * struct vnode_usage - how a thread, or the whole host, uses the CPU
 * @cpu_ns: CPU time so far
 * @wants_cpu: it, or one of its threads, is runnable, stopped or paging instead of sleeping
 * @stopped: it is stopped by a signal or a debugger
 */
struct vnode_usage {
	uint64_t cpu_ns;
	bool wants_cpu;
	bool stopped;
};

/**
 * struct vnode_call - a call of another virtual node
 * @node: its name
 * @operation: what to do
 * @args: arguments; valid during the call, as the other texts
 * @callers: calls that it is made below; the last one is itself
 * @callers_n: how many
 * @ended_before: for its vn-request
 */
struct vnode_call {
	struct bytes node;
	struct bytes operation;
	struct bytes args;
	struct wire_vh_caller callers[WIRE_VH_CALLERS_MAX + 1];
	uint32_t callers_n;
	uint64_t ended_before;
};

/**
 * struct vnode_return - what a call came to
 * @request: as in the call, like the next two
 * @thread: name of the thread
 * @wait: number of its wait
 * @result: enum wire_vn_result
 * @error: of the service that was called
 * @data: reply
 */
struct vnode_return {
	uint64_t request;
	uint64_t thread;
	uint32_t wait;
	uint32_t result;
	uint32_t error;
	struct bytes data;
};

/**
 * struct vnode_query - a read
 * @operation: its name
 * @args: arguments
 * @http: encoded vh-http, empty if it did not come over HTTP
 */
struct vnode_query {
	struct bytes operation;
	struct bytes args;
	struct bytes http;
};

/* The next message of a snapshot. */
typedef struct bytes (*vnode_read_fn)(void *ctx, uint64_t *pos);

/**
 * struct vnode_ops - the outside; none of these calls back
 * @propose: order an entry, a wire message. False: not now, the core tries again where it matters
 * @roomy: does the log take much more before the next snapshot? An update may be long (hot)
 * @answer: a request has its reply; at each replica, once a life of the process
 * @call: call another virtual node, until it is known what became of it; then vnode_returned()
 * @read_get: what the read with this ticket asks for, valid until the core returns. False: nobody
 *	wants to know any more; the ticket is forgotten
 * @read_done: a read has its reply; WIRE_VN_RESULT_BUSY: nothing was done, order it
 * @resume: the log may call vnode_apply() again
 * @unfit: the service does not run here: those who wait for it should not, and another replica
 *	should lead. Repeated now and then
 * @rebuild: the state is wrong: apply nothing more, and give it a snapshot of another replica
 * @rebuild_cancel: apply entries again, unless a snapshot is arriving (false). May be NULL
 * @current: has this leader applied all entries of earlier terms? NULL: always
 * @peek: a committed entry that is not applied yet; false: there is none. May be NULL
 * @usage: CPU use of a thread of the host, or with @tid 0 of all; false: unknown. May be NULL
 * @blocked_in: the system call in which thread @tid sleeps, or with 0 any thread; or "".
 *	May be NULL
 * @time: current time of the group. NULL: the local wall clock
 * @host_begin: begin a host; then vnode_host_message() and vnode_host_gone() follow
 * @host_send: send it a message
 * @host_end: end it at once; nothing of it follows
 * @progress: memory shared with it, NULL without one
 * @directory: of a service file. May be NULL for the one given to vnode_create()
 * @last_words: the host's own report of why it died, or "". May be NULL
 * @image_read: the next bytes of the last snapshot: from 0 on, a message at a time,
 *	into memory of the callee; empty at the end
 * @image_begin: a snapshot of this moment begins. False: not now
 * @image_write: its next message
 * @image_end: that was all; false: discard it
 * @carry_begin: the state that the next host takes over from this one begins
 * @carry_write: its next message
 * @carry_read: as @image_read, of these
 * @trial: nothing here goes into the log of the agent
 */
struct vnode_ops {
	bool (*propose)(void *ctx, struct bytes entry);
	bool (*roomy)(void *ctx);
	void (*answer)(void *ctx, const struct vnode_answer *a);
	void (*call)(void *ctx, const struct vnode_call *c);
	bool (*read_get)(void *ctx, uint64_t ticket, struct vnode_query *query);
	void (*read_done)(void *ctx, const struct vnode_answer *a);
	void (*resume)(void *ctx);
	void (*unfit)(void *ctx);
	void (*rebuild)(void *ctx);
	bool (*rebuild_cancel)(void *ctx);
	bool (*current)(void *ctx);
	bool (*peek)(void *ctx, uint64_t index, struct bytes *data);
	bool (*usage)(void *ctx, uint32_t tid, struct vnode_usage *out);
	const char *(*blocked_in)(void *ctx, uint32_t tid);
	uint64_t (*time)(void *ctx);
	void (*host_begin)(void *ctx);
	void (*host_send)(void *ctx, struct bytes msg);
	void (*host_end)(void *ctx);
	const struct progress *(*progress)(void *ctx);
	const char *(*directory)(void *ctx, const char *file);
	const char *(*last_words)(void *ctx);
	vnode_read_fn image_read;
	bool (*image_begin)(void *ctx);
	void (*image_write)(void *ctx, struct bytes msg);
	void (*image_end)(void *ctx, bool good);
	void (*carry_begin)(void *ctx);
	void (*carry_write)(void *ctx, struct bytes msg);
	vnode_read_fn carry_read;
	bool trial;
};

/** enum vnode_host - how the host is */
enum vnode_host {
	/** @VNODE_HOST_NONE: there is none, by policy or while it waits for a skip */
	VNODE_HOST_NONE,
	/** @VNODE_HOST_STARTING: it loads the service */
	VNODE_HOST_STARTING,
	/** @VNODE_HOST_READY: it serves */
	VNODE_HOST_READY,
	/** @VNODE_HOST_CHANGING: it gives its state to a new host */
	VNODE_HOST_CHANGING,
	/** @VNODE_HOST_BROKEN: the service cannot be loaded; see @failure */
	VNODE_HOST_BROKEN,
};

#define VNODE_COUNTERS(X)                                                                          \
	X(calls, "nested_calls", "Calls from a service to another virtual node.");                 \
	X(calls_again, "nested_known", "Calls from another virtual node that were duplicates.");   \
	X(compared, "requests_compared", "Requests whose result was compared with the leader's."); \
	X(uncompared, "requests_uncompared",                                                       \
	  "Requests discarded before the leader's result arrived.");                               \
	X(diverged, "requests_diverged",                                                           \
	  "Requests whose result differed from the leader's or from an earlier run.");             \
	X(unreplayable, "requests_unreplayable",                                                   \
	  "Stops because acknowledged requests could not be replayed.");                           \
	X(undecided, "requests_undecided",                                                         \
	  "Stops at a failing request that an earlier leader may have acknowledged.");             \
	X(overflowing, "requests_overflowing",                                                     \
	  "Requests ended because their locks, waits or calls filled the log.");                   \
	X(stopped, "hosts_stopped", "Service restarts because its process was stopped.");          \
	X(held, "replies_held", "Replies held back until their request was final.");               \
	X(held_full, "replies_held_full",                                                          \
	  "Service restarts because too many replies were held back.");                            \
	X(states_compared, "states_compared",                                                      \
	  "Hashes of the whole state that were compared with those of the leader.");               \
	X(states_differed, "states_differed",                                                      \
	  "Hashes of the whole state that differed from those of the leader.");                    \
	X(states_uncompared, "states_uncompared",                                                  \
	  "Comparisons of the whole state that were abandoned because requests did not finish.")

/**
 * struct vnode_stats - what happened since the start
 * @applied: entries applied
 * @requests: of these requests
 * @answered: requests answered here
 * @skipped: requests that crashed or hung
 * @restarts: hosts begun
 * @crashes: hosts that died
 * @timeouts: of these ended because a request took too long
 * @switches: changes of policy, scheduler or file
 * @snapshots: snapshots made
 * @drains_lost: snapshots put off because requests did not end in time
 * @refused: requests refused because too many run
 * @reads: requests done outside of the log
 * @reads_in_vain: times that the log was held back for reads, but requests did not end in time
 * @full: times that the log was held up because too much is kept
 */
struct vnode_stats {
	uint64_t applied;
	uint64_t requests;
	uint64_t answered;
	uint64_t skipped;
	uint64_t restarts;
	uint64_t crashes;
	uint64_t timeouts;
	uint64_t switches;
	uint64_t snapshots;
	uint64_t drains_lost;
	VNODE_COUNTERS(COUNTER_FIELD);
	uint64_t refused;
	uint64_t reads;
	uint64_t reads_in_vain;
	uint64_t full;
};

/**
 * vnode_host_name() - how a host is, in a word
 * @host: state
 *
 * Return: a constant text.
 */
const char *vnode_host_name(enum vnode_host host);

/**
 * vnode_policy_name() - what xosctl calls a policy
 * @policy: WIRE_VN_POLICY_*
 *
 * Return: a constant text; "unknown" for one of a later version.
 */
const char *vnode_policy_name(uint32_t policy);

/**
 * vnode_arena_size() - memory that a replica needs
 * @scale: it keeps so many times VNODE_ENTRIES_MAX and VNODE_BYTES_MAX; 1 to VNODE_SCALE_MAX
 *
 * Return: bytes.
 */
size_t vnode_arena_size(uint32_t scale);

/**
 * vnode_create() - a replica that knows nothing yet
 * @arena: memory
 * @scale: as for vnode_arena_size()
 * @env: clock, timers, log
 * @ops: outside, must stay
 * @ctx: argument of its functions
 * @folder: where files of services are on this machine; must stay
 * @group: identity of its group, as other groups know it
 *
 * Return: the replica; it lives in the arena.
 */
struct vnode *vnode_create(struct arena *arena, uint32_t scale, struct env *env,
			   const struct vnode_ops *ops, void *ctx, const char *folder,
			   uint64_t group);

/**
 * vnode_stop() - end the host and all timers
 * @v: replica
 */
void vnode_stop(struct vnode *v);

/**
 * vnode_apply() - event: the next entry of the log
 * @v: replica
 * @e: entry
 *
 * Return: false: not now; @resume tells when.
 */
bool vnode_apply(struct vnode *v, const struct vnode_entry *e);

/**
 * vnode_role() - event: this replica leads the log, or not
 * @v: replica
 * @leader: whether it does
 */
void vnode_role(struct vnode *v, bool leader);

/**
 * vnode_forget() - event: a snapshot of another replica replaces all; begin of it
 * @v: replica
 */
void vnode_forget(struct vnode *v);

/**
 * vnode_restored() - event: the snapshot can be read by @image_read now
 * @v: replica
 * @index: last entry that is in it
 */
void vnode_restored(struct vnode *v, uint64_t index);

/**
 * vnode_snapshot_wanted() - event: the log would like a snapshot
 * @v: replica
 */
void vnode_snapshot_wanted(struct vnode *v);

/**
 * vnode_state_wanted() - have the state written as for a snapshot, but keep the log
 * @v: replica
 *
 * Unless a snapshot is wanted as well, the last piece is followed by &vnode_ops.image_end(false).
 */
void vnode_state_wanted(struct vnode *v);

/**
 * vnode_finalize() - treat all applied requests as final, without the log
 * @v: replica of a group that has lost its majority, so that it can make a snapshot for a backup
 */
void vnode_finalize(struct vnode *v);

/**
 * vnode_may_withhold() - may the administrator declare that no client has a request's reply?
 * @v: replica
 * @index: log index of the request
 *
 * Return: 0; -EPERM it is known to be acknowledged; -ENOENT there is no such request since
 * the last snapshot.
 */
int vnode_may_withhold(struct vnode *v, uint64_t index);

/* Draw the WIRE_VH_SECRET_LEN bytes of a secret. */
void vnode_secret_draw(struct env *env, uint8_t *secret);

/* Does the group have a secret? */
bool vnode_keyed(const struct vnode *v);

/* Order one; every member must implement REVISION_SECRET. Return: false: try again. */
bool vnode_secret_propose(struct vnode *v);

/* The revision of the execution rules for new requests. */
uint32_t vnode_revision(const struct vnode *v);

/* The log index after which @revision, at least 3, applies; UINT64_MAX if it does not yet. */
uint64_t vnode_revision_since(const struct vnode *v, uint32_t revision);

/* Propose a higher one, which every member must implement. The proposal may be lost. */
void vnode_revision_propose(struct vnode *v, uint32_t revision);

/* Return: why such a group cannot have fresh entropy, or NULL. */
const char *vnode_fresh_obstacle(uint32_t policy, uint32_t revision);

/* Return: why the group would ignore this entry, or NULL. */
const char *vnode_switch_obstacle(const struct vnode *v, const struct wire_vn_switch *m);

/* Did the service draw random bytes when it started, although no entropy has been chosen? */
bool vnode_start_draws(const struct vnode *v);

/* Hash of what a request came to: the same at all replicas. */
uint64_t vnode_answer_hash(const struct vnode_answer *a);

/* A request was answered so. */
typedef void (*vnode_answered_fn)(void *ctx, uint64_t index, uint64_t hash);

/**
 * vnode_repeatable() - can vnode_repeat() replay the entries since the last snapshot?
 * @v: container
 *
 * Return: false if they include the policy hot, an upgrade, or the rest of an upload.
 */
bool vnode_repeatable(const struct vnode *v);

/**
 * vnode_repeat() - have another replica do with another file of the service what this one did
 * @from: replica; it has answered all its requests
 * @to: replica that knows nothing yet, whose @image_read gives the last snapshot of @from
 * @file: its file of the service
 * @answered: called for each request since that snapshot that did not crash
 * @ctx: argument of it
 *
 * @to follows the log no further than @from did so far.
 *
 * Return: 0; -EOPNOTSUPP under the policy hot, where only one replica does the requests; -EAGAIN:
 * try again after the next snapshot.
 */
int vnode_repeat(struct vnode *from, struct vnode *to, const char *file, vnode_answered_fn answered,
		 void *ctx);

/**
 * vnode_host_message() - event: a message of the host
 * @v: replica
 * @h: decoded header
 *
 * Return: false when it is not understood; the host is ended then.
 */
bool vnode_host_message(struct vnode *v, const struct wire_header *h);

/**
 * vnode_host_room() - event: the host has taken all that it was sent
 * @v: replica
 */
void vnode_host_room(struct vnode *v);

/**
 * vnode_host_gone() - event: the host died by itself
 * @v: replica; vnode_ops.progress still works
 */
void vnode_host_gone(struct vnode *v);

/**
 * vnode_returned() - event: what a call of another virtual node came to
 * @v: replica that made it; this may come from inside vnode_ops.answer of another one, or its own
 * @r: outcome
 *
 * Return: false: it cannot be ordered now. Call again: the outcome is remembered there.
 */
bool vnode_returned(struct vnode *v, const struct vnode_return *r);

/**
 * vnode_admit() - may one more request be ordered?
 * @v: replica that leads
 *
 * Return: false when too many run (counted).
 */
bool vnode_admit(struct vnode *v);

/**
 * vnode_read_only() - does the service say that this operation changes nothing?
 * @v: replica
 * @operation: name
 * @get: the request is an HTTP GET or HEAD
 *
 * Return: true; false also while no host has run here.
 */
bool vnode_read_only(const struct vnode *v, struct bytes operation, bool get);

/**
 * vnode_described() - does this replica know what the service says about its operations?
 * @v: replica
 *
 * Return: true once a host has run here.
 */
bool vnode_described(const struct vnode *v);

/**
 * vnode_reads() - can this replica do such a request outside of the log now?
 * @v: replica
 * @operation: name
 * @get: the request is an HTTP GET or HEAD
 *
 * Return: true when the operation changes nothing, and the host here does all requests.
 */
bool vnode_reads(const struct vnode *v, struct bytes operation, bool get);

/**
 * vnode_read() - event: do a read-only request outside of the log
 * @v: replica; everything that was committed when the request was made is applied to it
 * @ticket: for vnode_ops.read_get and read_done
 * @operation: name
 * @get: the request is an HTTP GET or HEAD
 *
 * The host sees the state behind the last applied entry, or a later one.
 *
 * Return: true: @read_done follows; false: not here, or not now: order it.
 */
bool vnode_read(struct vnode *v, uint64_t ticket, struct bytes operation, bool get);

/* Do reads wait for the end of requests that the host has, or gets now? */
bool vnode_reads_wait(const struct vnode *v);

/**
 * vnode_about() - what it is
 * @v: replica
 *
 * Return: the description, NULL before the log said it.
 */
const struct vnode_about *vnode_about(const struct vnode *v);

/* Counters, as long as @v. */
const struct vnode_stats *vnode_stats(const struct vnode *v);

/* How the host is. */
enum vnode_host vnode_host_state(const struct vnode *v);

/* Why the service does not run, or what crashed last; "" for nothing. */
const char *vnode_failure(const struct vnode *v);
/* The host is broken, or is trying again to get past the request that broke it. */
bool vnode_out_of_service(const struct vnode *v);

/* Is the state known to differ from the leader's, or has it differed after each rebuild? */
bool vnode_suspect(const struct vnode *v);

/* Has the service stopped because its results differ from those in the log? */
bool vnode_diverged(const struct vnode *v);

/* Has the host yet to start, or to reproduce results that are in the applied log? */
bool vnode_host_lags(const struct vnode *v);

/* At the leader: are there results in the log that the host has yet to reproduce? */
bool vnode_replaying(const struct vnode *v);

/* A restart replays no request if the snapshot covers this log index. */
uint64_t vnode_last_request(const struct vnode *v);

/* Have the new container @to load the last snapshot of @from with @file. */
void vnode_load(const struct vnode *from, struct vnode *to, const char *file);

/* The service file that wrote the last snapshot. */
const char *vnode_snapshot_file(const struct vnode *v);

/* Is @file the current one, and has it taken over the state here? */
bool vnode_runs_file(const struct vnode *v, struct bytes file);

/* Requests that the host works on. */
uint32_t vnode_running(const struct vnode *v);

/* Copy a description from and to its wire form; the latter borrows @from. */
void vnode_about_read(const struct wire_vn_about *from, struct vnode_about *to);
void vnode_about_write(const struct vnode_about *from, struct wire_vn_about *to);

#endif
