/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Runtime of a service process. Requests run on threads of their own; each
 * synchronisation operation of theirs goes to the scheduler (vnode/sched.h)
 * under one lock, and the thread stands still until the scheduler lets it go.
 *
 * The host is an executable that exports the names it replaces
 * (pthread_mutex_lock and so on), so that whatever is loaded after it uses
 * them. Threads that work on no request, and a service that starts, restores
 * or writes a snapshot, use the C library's own ("solo": nobody else runs).
 */
#ifndef _XOS_VNHOST_RUNTIME_H
#define _XOS_VNHOST_RUNTIME_H

#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <time.h>

#include <libxos/xos_vnode.h>
#include <vnode/container/progress.h>
#include <vnode/container/revision.h>
#include <vnode/sched/sched.h>
#include <common/wire/generated/vnhost.h>

#include "stream.h"

/* First version of the service interface with HTTP. */
#define ABI_HTTP 4

/* Idle threads that are kept. */
#define RUNTIME_WORKERS_MAX  64
/* Events that wait in the scheduler: when reading pauses, and at most. */
#define RUNTIME_BACKLOG	     4096
#define RUNTIME_BACKLOG_MAX  65536
/* LSA: threads with decisions to replay when reading pauses. */
#define RUNTIME_DECIDED	     128
/* Decisions that are not in the log before requests pause; half of what vnoded can queue. */
#define RUNTIME_UNSTABLE_MAX 2048

struct vn_call;
struct vn_http;

/**
 * struct vn_thread - a thread of a request
 * @t: the scheduler's record
 * @go: futex: 1 when it may run
 * @request: its request
 * @solo: it uses the C library's own synchronisation
 * @real: the thread, of a child
 * @fn: what a child runs
 * @arg: its argument
 * @now_ns: its clock
 * @readings: how often it has read the clock
 * @outer_ns: @now_ns when it entered the outermost one-time initialiser
 * @outer_readings: @readings at that moment
 * @delay_ns: length of the wait that it begins
 * @call: what it asks of another virtual node, NULL when it waits for a time
 * @random: its random numbers
 * @initialising: depth of the one-time initialisers that it is in
 * @ops_before: @t.ops when it entered the outermost static initialiser
 * @guards: static initialisers that it is in under the scheduler's mutex
 * @door: guards @done (of a child)
 * @left: signalled when @done is set
 * @done: it ended
 * @collected: it was joined, or detached and its end was waited for
 * @sibling: next child of the request
 * @profile: what it did, while that is recorded, else NULL
 * @ran_ns: time of the processor that it had taken when it was let go last
 * @asked_ns: when it asked for its operation
 */
struct vn_thread {
	struct vthread t;
	_Atomic uint32_t go;
	struct vn_request *request;
	bool solo;
	pthread_t real;
	void *(*fn)(void *arg);
	void *arg;
	uint64_t now_ns;
	uint64_t readings;
	uint64_t outer_ns;
	uint64_t outer_readings;
	uint64_t delay_ns;
	struct vn_call *call;
	struct vn_random random;
	uint32_t initialising;
	uint32_t ops_before;
	uint32_t guards;
	struct vmutex *door;
	struct vcond *left;
	bool done;
	bool collected;
	struct vn_thread *sibling;
	struct profile_thread *profile;
	uint64_t ran_ns;
	uint64_t asked_ns;
};

/**
 * struct vn_request - a request under way
 * @main: its first thread
 * @call: what the service sees
 * @time_ns: time of the log
 * @cut: operations of @main after which it ends, 0: none
 * @uncuttable: read-write locks that it holds, and threads that it has not joined
 * @final: it can no longer be skipped, so the memory limit does not apply
 * @read: it changes nothing and is not in the log
 * @quiet: its output is discarded
 * @seeded: its first thread may have seeded thread-local state with random numbers
 * @http: head of its HTTP request and response, or NULL
 * @long_args: memory of @call if the arguments came in pieces
 * @incomplete: pieces are missing
 * @runs: see pace_runs()
 * @flags: XOS_VNODE_*, what the service says about its operation
 * @escape: where it ends when it is cut
 * @children: threads that it began
 * @effect: sum of the hashes of what its threads showed, and of the grants of those that ended
 * @allocated: bytes that it has allocated and not freed
 * @slot: its place in the shared memory
 * @error: of the service
 * @needs: decisions that have to be in the log before the reply may leave (LSA)
 * @next_held: next one that waits for that, for an update (hot), or for a thread
 * @reply_len: bytes of @reply
 * @reply_cap: bytes that it has room for
 * @reply: what it answers, grown as needed
 * @operation: memory of @call
 * @args: memory of @call
 */
struct vn_request {
	struct vn_thread main;
	struct xos_vnode_request call;
	uint64_t time_ns;
	uint32_t cut;
	_Atomic uint32_t uncuttable;
	bool final;
	bool read;
	bool quiet;
	bool seeded;
	struct vn_http *http;
	uint8_t *long_args;
	bool incomplete;
	bool runs;
	uint32_t flags;
	sigjmp_buf escape;
	struct vn_thread *children;
	_Atomic uint64_t effect;
	_Atomic int64_t allocated;
	struct progress_slot *slot;
	int error;
	uint64_t needs;
	struct vn_request *next_held;
	uint32_t reply_len;
	uint32_t reply_cap;
	uint8_t *reply;
	char operation[WIRE_VH_OP_MAX + 1];
	uint8_t args[];
};

/**
 * struct runtime - the process
 * @sched: scheduler
 * @service: the service
 * @state: its state
 * @config: text that it is started with
 * @memory_max: bytes that a request may allocate, 0: any number
 * @fresh_entropy: random bytes come from the kernel
 * @other_machine: report other hardware than the real one
 * @progress: shared memory
 * @requests: requests under way
 * @lock: futex lock of the scheduler and of the tables
 */
struct runtime {
	struct vsched *sched;
	const struct xos_vnode_service *service;
	void *state;
	char config[WIRE_VH_CONFIG_MAX + 1];
	uint64_t memory_max;
	bool fresh_entropy;
	bool other_machine;
	struct progress *progress;
	_Atomic uint32_t requests;
	_Atomic uint32_t lock;
};

extern struct runtime runtime;
/* What the calling thread works on, NULL outside of requests. */
extern __thread struct vn_thread *vn_self;
/* The calling thread is in the runtime: what it allocates is not the request's. */
extern __thread uint32_t vn_inside;

/* The C library's own function of this name; @version is that of a versioned symbol, or NULL. */
void *real_symbol(const char *name, const char *version);

/* Threads may be first at once: they find the same. */
#define REAL(name, version)                                                        \
	({                                                                         \
		static __typeof__(&name) _kept;                                    \
		__typeof__(&name) _fn = __atomic_load_n(&_kept, __ATOMIC_RELAXED); \
                                                                                   \
		if (!_fn) {                                                        \
			_fn = real_symbol(#name, (version));                       \
			__atomic_store_n(&_kept, _fn, __ATOMIC_RELAXED);           \
		}                                                                  \
		_fn;                                                               \
	})

/* The calling thread when its operations are scheduled, else NULL. */
static inline struct vn_thread *scheduled(void)
{
	return vn_self && !vn_self->solo ? vn_self : NULL;
}

void runtime_lock(void);
void runtime_unlock(void);

/* A lock that is below everything that is replaced: 0 when it is free. */
void futex_lock(_Atomic uint32_t *word);
void futex_unlock(_Atomic uint32_t *word);

/* Wait until a word may no longer be @seen; have all look who wait for that. */
void runtime_wait_change(_Atomic uint32_t *word, uint32_t seen);
void runtime_wake_all(_Atomic uint32_t *word);

/* Wait until a futex is not 0. */
void runtime_park(_Atomic uint32_t *go);

/*
 * Let who waits for it go. The lock is held, and the thread is woken when that is free: else it might
 * take the processor from its holder.
 */
void runtime_unpark(_Atomic uint32_t *go);

/**
 * runtime_op() - have the scheduler do an operation of the calling thread
 * @self: calling thread
 * @op: operation
 * @m: its mutex, or NULL
 * @c: its condition variable, or NULL
 *
 * Return: 0 or a positive errno, as pthread functions do.
 */
int runtime_op(struct vn_thread *self, enum vop op, struct vmutex *m, struct vcond *c);

/* Wait at a condition variable for @delay_ns at most; UINT64_MAX for ever. */
int runtime_wait(struct vn_thread *self, struct vmutex *m, struct vcond *c, uint64_t delay_ns);

/* The same until @end; NULL for ever. All clocks of a request show the same time. */
int runtime_wait_until(struct vn_thread *self, struct vmutex *m, struct vcond *c,
		       const struct timespec *end);

/* Publish the position of the request as a point where it can be cut, if it is one. */
void runtime_cut_point(struct vn_thread *self);

/* Let a time pass. */
void runtime_sleep(struct vn_thread *self, uint64_t delay_ns);

/* The service broke a rule, or a limit: end the process and say which request did. */
__attribute__((noreturn, format(printf, 1, 2))) void runtime_die(const char *fmt, ...);

/* The same, when no thread of the request runs any more. */
__attribute__((noreturn, format(printf, 2, 3))) void runtime_blame(uint64_t request,
								   const char *fmt, ...);

/**
 * runtime_init() - set up
 * @kind: scheduler
 * @leader: this replica decides
 */
void runtime_init(enum vsched_kind kind, bool leader);

/**
 * runtime_request() - event: a request
 * @m: message
 * @pieces: the vh-piece messages before it; the request takes their memory
 */
void runtime_request(const struct wire_vh_request *m, struct buf pieces);

/**
 * runtime_read() - event: a read-only request, while no other request runs
 * @m: message
 *
 * It uses the C library's own synchronisation: nobody changes anything meanwhile.
 */
void runtime_read(const struct wire_vh_read *m);

/*
 * The calling thread begins requests from now on, as messages say. They wait for
 * runtime_batch_end(): a thread that runs beside this one would only fight with it for the lock.
 * That returns true when requests still wait for a thread: it has to be called again in a millisecond.
 */
void runtime_batch(void);
bool runtime_batch_end(void);

/** enum vn_phase - when the service runs alone */
enum vn_phase { VN_START, VN_RESTORE, VN_SNAPSHOT, VN_STOP, VN_CHANGES, VN_APPLY, VN_LIBRARIES };

/* So many decisions are in the log: replies that rest on no others may leave. */
void runtime_stable(uint64_t count);

/* Publish the progress of a request, for its time limit and its cut. */
void runtime_note(struct vn_thread *self, bool computing);

/* False: the log must catch up first; call flow_wait(). The lock is held. */
bool runtime_may_decide(void);

/* A decision of this host is to be ordered; @value without a mutex. The lock is held. */
void runtime_decide(uint64_t mutex, uint64_t thread, uint64_t request, const uint64_t *value);

/* A running thread waits for a message that calls flow_wake(). Both need the lock. */
void flow_wait(void);
void flow_wake(void);

/* Should the requests work off their backlog before another message is handled? */
bool flow_congested(void);

/* Run @fn on a thread of its own, with the C library's synchronisation, to its end. */
int runtime_solo(enum vn_phase phase, int (*fn)(void *arg), void *arg);

/* Make the calling thread, which runs alone, draw the random numbers of @phase from their start. */
void runtime_solo_rewind(enum vn_phase phase);

/* A thread's clock, number of a request, and names from then on. */
void vn_thread_init(struct vn_thread *th, struct vn_request *rq, uint64_t name);

/* Wait for the children of the request and forget them. */
void children_collect(struct vn_thread *self);

/* Free a request that has ended. */
void request_free(struct vn_request *rq);

/* --- service.c, http.c --------------------------------------------------------------- */

/* The request whose reply the calling thread may write, or NULL. */
struct vn_request *replying(void);

/* Insert bytes into the reply, without checking its limit. */
void reply_insert(struct vn_request *rq, size_t at, struct bytes data);

/* Give the request its head, an encoded vh-http. May change its operation and arguments. */
void http_begin(struct vn_request *rq, struct bytes head);

/* Refuse a request that the service cannot understand. Return: 0 or a positive errno. */
int http_refuse(struct vn_request *rq);

/* Does the reply stay within its limit if it grows by @body and @headers bytes? */
bool http_fits(const struct vn_request *rq, size_t body, size_t headers);

/* Put the head of the response, if there is one, before the reply. */
void http_finish(struct vn_request *rq);

/* --- blocking.c, syscall.c ----------------------------------------------------------- */

/* futex(2) for a service. Return: as the system call, with a negative errno. */
long blocking_futex(const long *args);

/* End the host if a read of @fd would block a request. */
void blocking_check_read(int fd);

/* A system call of the service, replaced if its result is the machine's. Return: as above. */
long syscall_emulate(const void *caller, long number, const long *args);

/* --- cpu.c: instructions of the service; these do nothing except on x86-64 ------------ */

/* Hide RDRAND and RDSEED from the calling thread and those that it creates, or stop that. */
void cpu_hide_random(bool hide);

/* Trap the system call instructions in the file that contains @symbol. */
void cpu_trap_syscalls(const void *symbol);

/* The same for the libraries that were loaded after that file and call futex by an instruction. */
void cpu_trap_libraries(const void *symbol);

/* Return: true if the signal was one of these traps and has been handled. */
bool cpu_trapped(int signo, const siginfo_t *info, void *context);

/* --- output.c ------------------------------------------------------------------------ */

/* From now on, discard what quiet requests write to the standard output and error. */
void output_filter(void);

/* --- crash.c ------------------------------------------------------------------------- */

/* From now on, record which request ends the process. */
void crash_catch(void);

/* Log why the host ends, with a backtrace. Safe in a signal handler. */
void crash_report(const char *text);

/* Give the calling thread a signal stack, so that a stack overflow is attributed too. */
void crash_stack(void *memory, size_t size);
void crash_stack_end(const void *memory);

/* --- rules.c ------------------------------------------------------------------------- */

/* @revision applies after log index @since; 0: also to start, restore and snapshot. */
void rules_set(enum vnode_revision revision, uint64_t since);

/* Does this revision, or a later one, apply to the request? NULL stands for start. */
bool rules_apply(const struct vn_request *rq, enum vnode_revision revision);

static inline bool request_keyed(const struct vn_request *rq)
{
	return rules_apply(rq, REVISION_SECRET);
}

/* Does the calling thread work for the service, under revision 3? */
static inline bool revised(void)
{
	return vn_self && rules_apply(vn_self->request, REVISION_STREAMS);
}

/* The calling thread enters or leaves a one-time initialiser. */
void initialiser_enter(struct vn_thread *self);
void initialiser_leave(struct vn_thread *self);

/* --- posix_world.c, machine.c -------------------------------------------------------- */

/* The current time of the group, from which this host decides clock readings. */
void world_set_time(uint64_t now_ns);

/* Is the file hidden because the host pretends to be another machine? Sets errno if so. */
bool machine_hides(const char *path);

/* --- random.c ------------------------------------------------------------------------ */

/* Random bytes for the calling thread, which works for the service. */
void random_fill(struct vn_source source, void *out, size_t len);

/* The same, for interfaces with which libraries seed thread-local generators. */
void random_seed_fill(const void *caller, void *out, size_t len);

/* Make the libraries that are loaded by now draw from random_fill() instead of their own state. */
void random_adopt_libraries(void *object);

/* --- requests that wait for a thread; the lock is held ------------------------------- */

/* One more. Only the thread that reads messages adds them, so that it knows when to watch. */
void pace_add(struct vn_request *rq);

/* The first thread of a request needs a processor from now on, or not any more. */
void pace_runs(struct vn_request *rq, bool runs);

/* Wait a moment for @go, without the lock, where that costs less than to begin another request. */
void pace_spin(_Atomic uint32_t *go);

/* Begin as many as there are processors for. */
void pace_go(void (*begin)(struct vn_request *rq));

/* The same, and those that wait for too long. Return: others wait, call it again soon. */
bool pace_watch(void (*begin)(struct vn_request *rq));

/* --- calls of other virtual nodes ---------------------------------------------------- */

/*
 * A thread begins to wait for its call, which rests on so many decisions; so many are in
 * the log; this host leads now: say again what waits. The lock is held.
 */
void calls_begin(struct vn_thread *self, uint64_t needs);
void calls_stable(uint64_t count);
void calls_again(void);

/* The thread does not come back to its call: the request is cut off behind it. */
void calls_leave(struct vn_thread *self);

/* What a call came to; the end of a request. The lock is held. */
void calls_return(const struct wire_vh_return *m);
void calls_over(uint64_t request);

/* --- what the leader's machine decides (semi-active) ------------------------------ */

/** enum observe_source - what a decision is about; the numbers are in the log */
enum observe_source { OBSERVE_END, OBSERVE_SEED, OBSERVE_WALL_CLOCK, OBSERVE_OTHER_CLOCK };

/**
 * observe() - what the calling thread sees of the machine
 * @self: calling thread
 * @source: which clock, or OBSERVE_SEED
 * @value: what it would see here; replaced by what the leader decided
 *
 * Return: false: this policy has no such decisions, nor the operation; the value was not used.
 */
bool observe(struct vn_thread *self, enum observe_source source, uint64_t *value);

/* The calling thread is about to end, and observes nothing more. */
void observe_end(struct vn_thread *self);

/* A decision of the log, the end of a request, the policy, and who decides; the lock is held. */
void observe_value(uint64_t thread, uint64_t request, uint64_t value);
void observe_over(uint64_t request);
void observe_mode(bool on);
void observe_lead(bool leader);

/* --- what requests changed (hot) ---------------------------------------------------- */

/* Requests end without a reply from now on, or not any more. */
void changes_mode(bool on);

bool changes_kept(void);

/* Does the service write and apply its changes itself? */
bool changes_by_service(void);

/* The state as it is now is no change. */
void changes_begin(void);

/* A request ended. Return: false: it is not kept, its reply leaves. */
bool changes_keep(struct vn_request *rq);

/* Say the next piece of an update. No request runs. */
void changes_collect(void);

/* A piece of what another host's requests changed. Return: 0 or a negative errno. */
int changes_apply(struct bytes data, bool last);

/* --- what requests do, for who chooses a scheduler (vnode/profile.h) ------------------ */

/* A thread of a request was made; @parent began it, NULL for the first one. */
void profile_new(struct vn_thread *th, const struct vn_thread *parent);

/* It runs for the first time; it asks for an operation; it has it; it ends. */
void profile_begin(struct vn_thread *self);
void profile_ask(struct vn_thread *self, enum vop op);
void profile_go_on(struct vn_thread *self);
void profile_end(struct vn_thread *self);

/* --- objects of the service ------------------------------------------------------ */

/** enum vn_kind - what lies at an address */
enum vn_kind { VN_MUTEX, VN_COND, VN_RWLOCK, VN_BARRIER, VN_ONCE, VN_SEM, VN_FUTEX };

/**
 * struct vn_object - a synchronisation object
 * @addr: where it lies in the service
 * @kind: what it is
 * @type: of a mutex
 * @mutex: the object, or what guards the fields below
 * @cond: the object, or what waits for changes of the fields below
 * @count: readers; who arrived; value
 * @limit: how many a barrier waits for
 * @round: of a barrier
 * @writer: somebody writes; the once function runs
 */
struct vn_object {
	const void *addr;
	enum vn_kind kind;
	enum vmutex_kind type;
	struct vmutex *mutex;
	struct vcond *cond;
	uint32_t count;
	uint32_t limit;
	uint32_t round;
	bool writer;
};

/**
 * object_at() - the object at an address, made when it is not known
 * @addr: address
 * @kind: what it has to be
 *
 * Return: the object; never NULL.
 */
struct vn_object *object_at(const void *addr, enum vn_kind kind);

/* The object at an address, or NULL. */
struct vn_object *object_known(const void *addr);

/**
 * object_new() - an object was initialised
 * @addr: address; what was there is forgotten
 * @kind: what it is
 *
 * Return: the object; never NULL.
 */
struct vn_object *object_new(const void *addr, enum vn_kind kind);

/* An object was destroyed. Return: 0 or EBUSY. */
int object_forget(const void *addr);

/* --- the socket ------------------------------------------------------------------ */

/* Send a message, whole; from any thread. The process ends when vnoded is gone. */
void link_send(const struct wire_msg *msg, const void *m);

/* The same; it may wait for those that follow at once, when there are @more. */
void link_reply(const struct wire_msg *msg, const void *m, bool more);

/* As link_reply(), for a message whose member @data may be too long for it. */
void link_answer(const struct wire_msg *msg, const void *m, struct bytes *data, bool more);

/* Send those that wait. */
void link_flush(void);

/* Read messages and act until vnoded is gone. */
int link_run(int fd);

#endif
