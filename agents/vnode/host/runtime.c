// SPDX-License-Identifier: GPL-2.0-or-later
#include "runtime.h"

#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/assert.h>

#define NAME_OF_REQUESTS 0x72657175657374ULL
#define NAME_OF_SOLO	 0x736f6c6fULL
#define NAME_OF_READS	 0x7265616473ULL
#define NS_PER_S	 1000000000L
#define SIGNAL_STACK	 (64 * 1024)

struct runtime runtime;
__thread struct vn_thread *vn_self;
__thread uint32_t vn_inside;

/* A thread that serves one request after another; one that ends may have the next one at once. */
struct worker {
	_Atomic uint32_t go;
	struct vn_request *job;
	struct worker *next;
	struct vn_request *last;
	bool retired;
	bool destructors_ran;
};

static struct worker *idle_workers;
static uint32_t idle_count;
/* The calling thread, while its request ends. */
static __thread struct worker *free_worker;
/* The calling thread is the one that reads messages. */
static __thread bool batching;

/* Its destructor ends the last request of a worker. */
static pthread_key_t retirement;

/* Decisions of this host (LSA), and how many of them are in the log. */
static uint64_t decisions_made, decisions_stable;
/* Requests whose replies wait for that. */
static struct vn_request *held;

void *real_symbol(const char *name, const char *version)
{
	void *fn = version ? dlvsym(RTLD_NEXT, name, version) : dlsym(RTLD_NEXT, name);

	xassert(fn);
	return fn;
}

__attribute__((noreturn)) static void die(uint64_t request, const char *fmt, va_list args)
{
	char text[256];

	if (request && runtime.progress)
		atomic_store(&runtime.progress->culprit, request);
	vsnprintf(text, sizeof(text), fmt, args);
	crash_report(text);
	_exit(3);
}

void runtime_die(const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	die(vn_self ? vn_self->request->call.index : 0, fmt, args);
}

void runtime_blame(uint64_t request, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	die(request, fmt, args);
}

/* --- threads ------------------------------------------------------------------------ */

void vn_thread_init(struct vn_thread *th, struct vn_request *rq, uint64_t name)
{
	memset(th, 0, sizeof(*th));
	vsched_thread_init(&th->t, name, rq->call.index);
	th->t.runtime = th;
	th->request = rq;
	th->now_ns = rq->time_ns;
}

void request_free(struct vn_request *rq)
{
	streams_reset(&rq->main.random);
	free(rq->http);
	free(rq->long_args);
	free(rq->reply);
	free(rq);
}

static void request_leave(struct vn_request *rq, bool more)
{
	struct wire_vh_reply m = { .index = rq->call.index,
				   .error = (uint32_t)rq->error,
				   .trace = rq->main.t.trace,
				   .effect = atomic_load(&rq->effect) + rq->main.t.overtaken,
				   .has_effect = true,
				   .data = bytes_of(rq->reply, rq->reply_len) };

	link_answer(&wire_vh_reply_msg, &m, &m.data, more);
	request_free(rq);
}

static void slot_release(struct vn_request *rq)
{
	if (!rq->slot)
		return;
	atomic_store_explicit(&rq->slot->cut, 0, memory_order_relaxed);
	atomic_store(&rq->slot->index, 0);
	rq->slot = NULL;
}

/* Are there @more that will end at once? */
static void request_end(struct vn_request *rq, bool more)
{
	bool hold;

	slot_release(rq);
	atomic_fetch_sub(&runtime.requests, 1);
	if (changes_keep(rq))
		return;
	runtime_lock();
	rq->needs = decisions_made;
	hold = rq->needs > decisions_stable;
	if (hold) {
		rq->next_held = held;
		held = rq;
	}
	runtime_unlock();
	if (!hold)
		request_leave(rq, more);
	else if (!more)
		link_flush();
}

void runtime_stable(uint64_t count)
{
	struct vn_request *leave = NULL, **at, *rq;

	runtime_lock();
	decisions_stable = count;
	calls_stable(count);
	flow_wake();
	for (at = &held; *at;) {
		rq = *at;
		if (rq->needs > count) {
			at = &rq->next_held;
			continue;
		}
		*at = rq->next_held;
		rq->next_held = leave;
		leave = rq;
	}
	runtime_unlock();
	while (leave) {
		rq = leave;
		leave = rq->next_held;
		request_leave(rq, leave != NULL);
	}
}

static int invoke(struct vn_request *rq)
{
	int error;

	if (sigsetjmp(rq->escape, 0))
		return ECANCELED;
	error = rq->incomplete ? EIO : http_refuse(rq);
	if (!error)
		error = runtime.service->invoke(runtime.state, &rq->call);
	return error < 0 ? -error : error;
}

/* Only requests that have begun have a slot: any number may be queued behind them. */
static void begin(struct vn_request *rq)
{
	static __thread uint32_t tid;
	struct progress *p = runtime.progress;

	if (!tid)
		tid = (uint32_t)REAL(gettid, NULL)();
	for (int i = 0; p && i < PROGRESS_SLOTS; i++) {
		struct progress_slot *slot = &p->slot[i];
		uint64_t unused = 0;

		if (atomic_load(&slot->index) ||
		    !atomic_compare_exchange_strong(&slot->index, &unused, rq->call.index))
			continue;
		memcpy(slot->operation, rq->operation, PROGRESS_OP_LEN - 1);
		atomic_store_explicit(&slot->tid, tid, memory_order_relaxed);
		atomic_store_explicit(&slot->computing, 1, memory_order_relaxed);
		rq->slot = slot;
		return;
	}
}

static void worker_give(struct vn_request *rq);

static void finish(struct worker *w, struct vn_request *rq)
{
	struct vn_thread *self = &rq->main;

	if (self->t.held)
		runtime_die("request %llu (%s) ended with a mutex held",
			    (unsigned long long)rq->call.index, rq->operation);
	http_finish(rq);
	observe_end(self);
	profile_end(self);
	runtime_lock();
	self->t.op = VOP_END;
	free_worker = w->retired ? NULL : w;
	vsched_op(runtime.sched, &self->t);
	pace_runs(rq, false);
	pace_go(worker_give);
	free_worker = NULL;
	observe_over(rq->call.index);
	calls_over(rq->call.index);
	runtime_unlock();
	vn_self = NULL;
	request_end(rq, w->job != NULL);
}

static void finish_read(struct worker *w, struct vn_request *rq)
{
	struct wire_vh_result m = { .number = rq->call.index };

	http_finish(rq);
	vn_self = NULL;
	slot_release(rq);
	atomic_fetch_sub(&runtime.requests, 1);
	/* Whatever requests did before they ended happened before the read that comes next. */
	runtime_lock();
	free_worker = w->retired ? NULL : w;
	pace_runs(rq, false);
	pace_go(worker_give);
	free_worker = NULL;
	runtime_unlock();
	m.error = (uint32_t)rq->error;
	m.data = bytes_of(rq->reply, rq->reply_len);
	link_answer(&wire_vh_result_msg, &m, &m.data, w->job != NULL);
	request_free(rq);
}

/* The destructors of thread-local variables may lock, so they run as part of the request. */
static void worker_exits(void *arg)
{
	struct worker *w = arg;

	if (!w->destructors_ran) {
		w->destructors_ran = true;
		pthread_setspecific(retirement, w);
		return;
	}
	(w->last->read ? finish_read : finish)(w, w->last);
	free(w);
}

/*
 * A library may keep a generator in thread-local storage, as Rust does for the keys of hash
 * tables. Replicas assign requests to threads differently, so a thread that may have seeded one
 * serves no further request.
 */
static void serve(struct worker *w, struct vn_request *rq)
{
	struct vn_thread *self = &rq->main;

	vn_self = self;
	begin(rq);
	if (!rq->read)
		profile_begin(self);
	if (!rq->read && rq->flags & XOS_VNODE_PARALLEL)
		xos_vnode_no_more_locks();
	rq->error = invoke(rq);
	if (!rq->read)
		children_collect(self);
	w->retired = rq->seeded;
	/* The other schedulers need the same locks at all replicas, and destructors may differ. */
	if (w->retired &&
	    (rq->read || (!self->t.relaxed && vsched_kind(runtime.sched) <= VSCHED_MAT))) {
		rq->cut = 0;
		w->last = rq;
		pthread_setspecific(retirement, w);
		return;
	}
	(rq->read ? finish_read : finish)(w, rq);
}

static void *worker_main(void *arg)
{
	struct worker *w = arg;
	struct vn_request *rq;
	char signal_stack[SIGNAL_STACK];
	bool keep = true;

	crash_stack(signal_stack, sizeof(signal_stack));
	while (keep) {
		runtime_park(&w->go);
		atomic_store(&w->go, 0);
		while (w->job) {
			rq = w->job;
			w->job = NULL;
			serve(w, rq);
		}
		if (w->retired)
			break;
		runtime_lock();
		keep = idle_count < RUNTIME_WORKERS_MAX;
		if (keep) {
			w->next = idle_workers;
			idle_workers = w;
			idle_count++;
		}
		runtime_unlock();
	}
	crash_stack_end(signal_stack);
	if (!w->last)
		free(w);
	return NULL;
}

/* Wake a thread for a request that begins; the lock is held. */
static void worker_wake(struct vn_request *rq)
{
	struct worker *w = idle_workers;
	pthread_t thread;

	if (w) {
		idle_workers = w->next;
		idle_count--;
	} else {
		w = calloc(1, sizeof(*w));
		xassert(w && !REAL(pthread_create, NULL)(&thread, NULL, worker_main, w));
		REAL(pthread_detach, NULL)(thread);
	}
	w->job = rq;
	runtime_unpark(&w->go);
}

/* A request begins; the lock is held. */
static void worker_give(struct vn_request *rq)
{
	/* No other thread is woken for what this one can go on with. */
	if (free_worker && !free_worker->job)
		free_worker->job = rq;
	else
		worker_wake(rq);
}

void runtime_batch(void)
{
	batching = true;
}

bool runtime_batch_end(void)
{
	bool waits;

	runtime_lock();
	waits = pace_watch(worker_wake);
	runtime_unlock();
	return waits;
}

/* --- what the scheduler asks for ------------------------------------------------------ */

static void op_resume(void *ctx, struct vthread *t)
{
	struct vn_thread *th = t->runtime;
	bool first = th == &th->request->main;

	if (first && !t->ops && batching) {
		pace_add(th->request);
		return;
	}
	if (first)
		pace_runs(th->request, true);
	if (first && !t->ops)
		worker_give(th->request);
	else if (th == vn_self)
		atomic_store(&th->go, 1);
	else
		runtime_unpark(&th->go);
}

static void op_waiting(void *ctx, struct vthread *t)
{
	struct vn_thread *th = t->runtime;
	struct wire_vh_wait m = {
		.index = t->request, .thread = t->name, .wait = t->waits, .delay_ns = th->delay_ns
	};

	if (!th->call) {
		link_send(&wire_vh_wait_msg, &m);
		return;
	}
	calls_begin(th, decisions_made);
	link_flush();
}

static void op_ended(void *ctx, struct vthread *t)
{
}

bool runtime_may_decide(void)
{
	/* Without a log, as in "xosctl vnode check", the stable count is UINT64_MAX. */
	if (decisions_made < RUNTIME_UNSTABLE_MAX ||
	    decisions_made - RUNTIME_UNSTABLE_MAX < decisions_stable)
		return true;
	link_flush();
	return false;
}

void runtime_decide(uint64_t mutex, uint64_t thread, uint64_t request, const uint64_t *value)
{
	struct wire_vh_decisions m = { .mutexes = { .v = &mutex, .n = 1 },
				       .threads = { .v = &thread, .n = 1 },
				       .requests = { .v = &request, .n = 1 },
				       .values = { .v = value, .n = mutex ? 0 : 1 } };

	decisions_made++;
	/* Grants go together; not later than the end of the last request that runs. */
	link_reply(&wire_vh_decisions_msg, &m, mutex != 0);
}

static void op_decision(void *ctx, uint64_t mutex, uint64_t thread, uint64_t request)
{
	/* where the others take over what changed they need not know how it came about */
	if (!changes_kept())
		runtime_decide(mutex, thread, request, NULL);
}

static void op_starved(void *ctx, uint32_t missing)
{
	struct wire_vh_starved m = { .missing = missing };

	link_send(&wire_vh_starved_msg, &m);
}

static const struct vsched_ops sched_ops = {
	.resume = op_resume,
	.waiting = op_waiting,
	.ended = op_ended,
	.decision = op_decision,
	.starved = op_starved,
};

void runtime_init(enum vsched_kind kind, bool leader)
{
	struct vsched_config c = { .kind = kind,
				   .ops = &sched_ops,
				   .leader = leader,
				   .tickets_max = RUNTIME_BACKLOG_MAX };
	static struct arena arena;
	size_t size = vsched_arena_size(&c);
	void *mem = calloc(1, size);

	xassert(mem && !pthread_key_create(&retirement, worker_exits));
	arena_init(&arena, mem, size);
	c.arena = &arena;
	runtime.sched = vsched_create(&c);
}

/* --- operations of threads ------------------------------------------------------------ */

static void publish_cut(struct vn_thread *self, uint32_t mutexes, uint32_t cut)
{
	struct vn_request *rq = self->request;

	if (self == &rq->main && rq->slot && self->t.held == mutexes && !self->guards &&
	    !atomic_load(&rq->uncuttable))
		atomic_store_explicit(&rq->slot->cut, cut, memory_order_relaxed);
}

void runtime_cut_point(struct vn_thread *self)
{
	publish_cut(self, 0, self->t.ops);
}

void runtime_note(struct vn_thread *self, bool computing)
{
	struct progress_slot *slot = self->request->slot;

	if (!slot || self != &self->request->main)
		return;
	atomic_store_explicit(&slot->computing, computing, memory_order_relaxed);
	runtime_cut_point(self);
}

static int do_op(struct vn_thread *self, enum vop op, struct vmutex *m, struct vcond *c)
{
	struct vn_request *rq = self->request;

	runtime_note(self, false);
	vn_inside++;
	runtime_lock();
	while (!runtime_may_decide())
		flow_wait();
	self->t.op = op;
	self->t.mutex = m;
	self->t.cond = c;
	atomic_store(&self->go, 0);
	profile_ask(self, op);
	vsched_op(runtime.sched, &self->t);
	if (self == &rq->main && (op == VOP_LOCK || op == VOP_UNLOCK))
		pace_spin(&self->go);
	if (self == &rq->main && !atomic_load(&self->go)) {
		pace_runs(rq, false);
		pace_go(worker_wake);
	}
	runtime_unlock();
	runtime_park(&self->go);
	profile_go_on(self);
	vn_inside--;
	runtime_note(self, true);
	if (self->t.result == VSCHED_VIOLATION)
		runtime_die(
			"request %llu (%s): the scheduler %s does not support what it does; try sat",
			(unsigned long long)rq->call.index, rq->operation,
			vsched_name(vsched_kind(runtime.sched)));
	if (rq->cut && self == &rq->main && !self->guards && self->t.ops == rq->cut) {
		calls_leave(self);
		siglongjmp(rq->escape, 1);
	}
	return -self->t.result;
}

int runtime_op(struct vn_thread *self, enum vop op, struct vmutex *m, struct vcond *c)
{
	self->t.timed = false;
	return do_op(self, op, m, c);
}

int runtime_wait(struct vn_thread *self, struct vmutex *m, struct vcond *c, uint64_t delay_ns)
{
	uint32_t cut = WIRE_VH_CUT_WAIT + self->t.ops + 1;
	struct vn_request *rq = self->request;
	uint64_t end = self->now_ns + delay_ns;
	int err;

	/* The wait releases the mutex, so others see what the request has done up to here. */
	if (self == &rq->main && !self->guards && rq->cut == cut) {
		while (self->t.held && !runtime_op(self, VOP_UNLOCK, m, NULL))
			;
		siglongjmp(rq->escape, 1);
	}
	if (request_keyed(rq))
		publish_cut(self, 1, cut);
	self->t.timed = delay_ns != UINT64_MAX;
	self->delay_ns = delay_ns;
	err = do_op(self, VOP_WAIT, m, c);
	if (err == ETIMEDOUT && end > self->now_ns)
		self->now_ns = end;
	return err;
}

int runtime_wait_until(struct vn_thread *self, struct vmutex *m, struct vcond *c,
		       const struct timespec *end)
{
	uint64_t ns;

	if (!end)
		return runtime_wait(self, m, c, UINT64_MAX);
	if (end->tv_nsec < 0 || end->tv_nsec >= NS_PER_S)
		return EINVAL;
	ns = end->tv_sec < 0 ? 0 : (uint64_t)end->tv_sec * NS_PER_S + (uint64_t)end->tv_nsec;
	return runtime_wait(self, m, c, ns > self->now_ns ? ns - self->now_ns : 0);
}

void runtime_sleep(struct vn_thread *self, uint64_t delay_ns)
{
	self->delay_ns = delay_ns;
	/* A restored host initialises again, and the leader would not end that sleep. */
	if (!self->initialising)
		do_op(self, VOP_EXTERN, NULL, NULL);
	else if (self->guards)
		do_op(self, VOP_YIELD, NULL, NULL);
	self->now_ns += delay_ns;
}

/* --- requests ------------------------------------------------------------------------- */

static void declare_one(struct vn_request *rq, struct vmutex *m)
{
	int err;

	runtime_lock();
	err = vsched_declare(runtime.sched, &rq->main.t, m);
	runtime_unlock();
	if (err)
		runtime_die("too many declarations");
}

/* Ask the service which mutexes the request will lock. */
static void declare(struct vn_request *rq)
{
	void *locks[VSCHED_DECLARE_MAX];
	struct vn_object *o;
	int n = -1;

	rq->main.solo = true;
	vn_self = &rq->main;
	if (runtime.service->locks &&
	    (rq->call.len <= WIRE_VH_ARGS_MAX || runtime.service->abi >= ABI_HTTP)) {
		begin(rq);
		n = runtime.service->locks(runtime.state, &rq->call, locks, VSCHED_DECLARE_MAX);
		slot_release(rq);
	}
	for (int i = 0; i < n && i < VSCHED_DECLARE_MAX; i++) {
		o = object_known(locks[i]);
		if (!o)
			o = object_at(locks[i], VN_MUTEX);
		declare_one(rq, o->mutex);
		/* what is more than a mutex is guarded when it is taken and when it is given back */
		if (o->kind != VN_MUTEX)
			declare_one(rq, o->mutex);
	}
	vn_self = NULL;
	rq->main.solo = false;
}

/* What the service says about an operation. */
static uint32_t flags_of(const char *operation)
{
	const struct xos_vnode_operation *o = runtime.service->operations;

	while (o && o->name && strcmp(o->name, operation))
		o++;
	return o && o->name ? o->flags : 0;
}

static struct vn_request *request_new(uint64_t index, uint64_t time_ns, struct bytes operation,
				      struct bytes args, uint64_t kind)
{
	struct vn_request *rq = calloc(1, sizeof(*rq) + args.len);

	xassert(rq && index);
	memcpy(rq->operation, operation.data, operation.len);
	if (args.len)
		memcpy(rq->args, args.data, args.len);
	rq->call = (struct xos_vnode_request){
		.index = index, .operation = rq->operation, .args = rq->args, .len = args.len
	};
	rq->time_ns = time_ns;
	vn_thread_init(&rq->main, rq, vsched_mix(kind, index));
	atomic_fetch_add(&runtime.requests, 1);
	return rq;
}

static void request_head(struct vn_request *rq, struct bytes http)
{
	if (http.len)
		http_begin(rq, http);
	rq->flags = flags_of(rq->operation);
}

void runtime_read(const struct wire_vh_read *m)
{
	struct vn_request *rq =
		request_new(m->number, m->time_ns, m->operation, m->args, NAME_OF_READS);

	request_head(rq, m->http);
	rq->read = true;
	rq->main.solo = true;
	runtime_lock();
	pace_add(rq);
	runtime_unlock();
}

void runtime_request(const struct wire_vh_request *m, struct buf pieces)
{
	struct vn_request *rq =
		request_new(m->index, m->time_ns, m->operation, m->args, NAME_OF_REQUESTS);
	int err;

	rq->long_args = pieces.data;
	if (m->has_length) {
		rq->call.args = pieces.data;
		rq->call.len = pieces.len;
		rq->incomplete = pieces.len != m->length;
	}
	request_head(rq, m->http);
	rq->quiet = m->quiet;
	rq->cut = m->has_cut ? m->cut : 0;
	rq->final = m->final;
	rq->main.t.back = m->back;
	profile_new(&rq->main, NULL);
	if (vsched_kind(runtime.sched) == VSCHED_ORD)
		declare(rq);
	runtime_lock();
	err = vsched_request(runtime.sched, &rq->main.t);
	runtime_unlock();
	if (err)
		runtime_die("more requests than the host can hold");
}

struct solo {
	int (*fn)(void *arg);
	void *arg;
	int result;
	struct vn_request rq;
};

static void *solo_main(void *arg)
{
	struct solo *s = arg;

	/* whatever requests did before they ended happened before this */
	runtime_lock();
	runtime_unlock();
	vn_self = &s->rq.main;
	s->result = s->fn(s->arg);
	vn_self = NULL;
	return NULL;
}

void runtime_solo_rewind(enum vn_phase phase)
{
	if (!request_keyed(vn_self->request))
		return;
	vn_self->t.name = vsched_mix(NAME_OF_SOLO, phase);
	streams_reset(&vn_self->random);
}

int runtime_solo(enum vn_phase phase, int (*fn)(void *arg), void *arg)
{
	struct solo *s = calloc(1, sizeof(*s));
	pthread_t thread;
	int result;

	xassert(s);
	s->fn = fn;
	s->arg = arg;
	vn_thread_init(&s->rq.main, &s->rq, vsched_mix(NAME_OF_SOLO, phase));
	s->rq.main.solo = true;
	xassert(!REAL(pthread_create, NULL)(&thread, NULL, solo_main, s));
	REAL(pthread_join, NULL)(thread, NULL);
	result = s->result;
	streams_reset(&s->rq.main.random);
	free(s);
	return result;
}
