// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Ways to block that bypass pthreads: futexes, the guards of C++ static variables, and file
 * descriptors. A thread that blocks unseen by the scheduler would stop the thread that it waits
 * for. So each wait is either scheduled, or ends the host with a message that names the call.
 */
#undef _FORTIFY_SOURCE /* its inline wrappers have the names that are defined here */
#include "runtime.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <unistd.h>

#define NS_PER_S  1000000000ULL
#define NS_PER_MS 1000000ULL
/* A descriptor may take this long to become ready, as the pipe from a child process does. */
#define GRACE_MS  1000

int guard_acquire(uint64_t *guard) __asm__("__cxa_guard_acquire");
void guard_release(uint64_t *guard) __asm__("__cxa_guard_release");
void guard_abort(uint64_t *guard) __asm__("__cxa_guard_abort");

/* The calling thread if these rules apply to it. Requests of revision 1 replay as they ran. */
static struct vn_thread *governed(void)
{
	struct vn_thread *self = scheduled();

	return self && !vn_inside && request_keyed(self->request) ? self : NULL;
}

/* Older services keep the real call wherever it cannot be scheduled. */
static bool strict(void)
{
	return governed() && runtime.service->abi >= ABI_HTTP;
}

__attribute__((noreturn)) static void refuse(const char *call, const char *advice)
{
	runtime_die("request %llu (%s) blocks in %s, which cannot be replicated; %s",
		    (unsigned long long)vn_self->request->call.index, vn_self->request->operation,
		    call, advice);
}

/* --- futexes ---------------------------------------------------------------------------- */

/* Waiters sleep on a scheduled condition variable, which exists only while there are some. */
static long futex_wait(struct vn_thread *self, const _Atomic uint32_t *word, uint32_t expected,
		       const struct timespec *time, bool absolute)
{
	struct vn_object *o;
	int err;

	if (time && (time->tv_sec < 0 || time->tv_nsec < 0 || time->tv_nsec >= (long)NS_PER_S))
		return -EINVAL;
	if (atomic_load(word) != expected)
		return -EAGAIN;
	/* A time that the log cannot count to never comes. */
	if (time && (uint64_t)time->tv_sec > UINT64_MAX / NS_PER_S / 2)
		time = NULL;
	o = object_at((const void *)word, VN_FUTEX);
	o->count++;
	runtime_op(self, VOP_LOCK, o->mutex, NULL);
	if (atomic_load(word) != expected)
		err = EAGAIN;
	else if (absolute || !time)
		err = runtime_wait_until(self, o->mutex, o->cond, time);
	else
		err = runtime_wait(self, o->mutex, o->cond,
				   (uint64_t)time->tv_sec * NS_PER_S + (uint64_t)time->tv_nsec);
	runtime_op(self, VOP_UNLOCK, o->mutex, NULL);
	if (!--o->count)
		object_forget((const void *)word);
	return -err;
}

/* All waiters wake up: futex(2) allows spurious wake-ups. */
static long futex_wake(struct vn_thread *self, const void *word, uint32_t most)
{
	struct vn_object *o = object_known(word);
	uint32_t waiters = o && o->kind == VN_FUTEX ? o->count : 0;

	if (waiters)
		runtime_op(self, VOP_BROADCAST, NULL, o->cond);
	return waiters < most ? waiters : most;
}

static long real_futex(const long *a)
{
	long result = REAL(syscall, NULL)(SYS_futex, a[0], a[1], a[2], a[3], a[4], a[5]);

	return result < 0 ? -errno : result;
}

long blocking_futex(const long *args)
{
	struct vn_thread *self = governed();
	int op = (int)args[1] & FUTEX_CMD_MASK;
	bool waits = op == FUTEX_WAIT || op == FUTEX_WAIT_BITSET;
	bool wakes = op == FUTEX_WAKE || op == FUTEX_WAKE_BITSET;
	_Atomic uint32_t *word = (_Atomic uint32_t *)args[0];

	if (!self || self->t.relaxed)
		return real_futex(args);
	if (!waits && !wakes && strict())
		refuse("futex() with an operation other than wait or wake", "use pthreads");
	/* Atomic operations have one order only where one thread runs at a time. */
	if (vsched_kind(runtime.sched) > VSCHED_SAT || (!waits && !wakes)) {
		if (waits && strict() && atomic_load(word) == (uint32_t)args[2])
			refuse("futex() under this scheduler", "use the scheduler sat");
		return real_futex(args);
	}
	if (waits)
		return futex_wait(self, word, (uint32_t)args[2], (const struct timespec *)args[3],
				  op == FUTEX_WAIT_BITSET);
	real_futex(args);
	return futex_wake(self, word, (uint32_t)args[2]);
}

/* --- static variables of C++ (Itanium C++ ABI, section 3.3.3) ---------------------------- */

/*
 * The first byte of a guard is the compiler's; its second half is a lock. Whether a request meets
 * an initialiser depends on the snapshot that its host started from. So the initialiser's
 * operations are not counted for cuts, and use the scheduler only where extra ones do no harm.
 */
static _Atomic uint32_t *guard_lock(uint64_t *guard)
{
	return (_Atomic uint32_t *)guard + 1;
}

static void guard_leave(uint64_t *guard)
{
	struct vn_thread *self = governed();

	futex_unlock(guard_lock(guard));
	if (!self || !self->initialising)
		return;
	initialiser_leave(self);
	if (!self->guards)
		return;
	runtime_op(self, VOP_UNLOCK, object_at(guard, VN_ONCE)->mutex, NULL);
	if (!--self->guards)
		self->t.ops = self->ops_before;
}

int guard_acquire(uint64_t *guard)
{
	struct vn_thread *self = governed();

	if (atomic_load((_Atomic uint8_t *)guard))
		return 0;
	if (self && !self->t.relaxed && vsched_kind(runtime.sched) <= VSCHED_MAT) {
		if (!self->guards++)
			self->ops_before = self->t.ops;
		runtime_op(self, VOP_LOCK, object_at(guard, VN_ONCE)->mutex, NULL);
	}
	if (self)
		initialiser_enter(self);
	futex_lock(guard_lock(guard));
	if (!atomic_load((_Atomic uint8_t *)guard))
		return 1;
	guard_leave(guard);
	return 0;
}

void guard_release(uint64_t *guard)
{
	atomic_store((_Atomic uint8_t *)guard, 1);
	guard_leave(guard);
}

void guard_abort(uint64_t *guard)
{
	guard_leave(guard);
}

/* --- descriptors and signals ------------------------------------------------------------ */

static bool is_long(int ms)
{
	return ms < 0 || ms > GRACE_MS;
}

static int ready_or_refuse(const char *call, int ready)
{
	if (!ready)
		refuse(call, "use a condition variable or a semaphore");
	return ready;
}

int poll(struct pollfd *fds, nfds_t n, int ms)
{
	if (strict() && !n && ms > 0) {
		runtime_sleep(vn_self, (uint64_t)ms * NS_PER_MS);
		return 0;
	}
	if (!strict() || !is_long(ms))
		return REAL(poll, NULL)(fds, n, ms);
	return ready_or_refuse("poll()", REAL(poll, NULL)(fds, n, GRACE_MS));
}

int ppoll(struct pollfd *fds, nfds_t n, const struct timespec *time, const sigset_t *mask)
{
	const struct timespec grace = { .tv_sec = GRACE_MS / 1000 };

	if (strict() && !n && time)
		return nanosleep(time, NULL);
	if (!strict() || (time && time->tv_sec < grace.tv_sec))
		return REAL(ppoll, NULL)(fds, n, time, mask);
	return ready_or_refuse("ppoll()", REAL(ppoll, NULL)(fds, n, &grace, mask));
}

int select(int n, fd_set *restrict in, fd_set *restrict out, fd_set *restrict other,
	   struct timeval *restrict time)
{
	struct timeval grace = { .tv_sec = GRACE_MS / 1000 };

	if (strict() && !n && time)
		return nanosleep(&(struct timespec){ time->tv_sec, time->tv_usec * 1000 }, NULL);
	if (!strict() || (time && time->tv_sec < grace.tv_sec))
		return REAL(select, NULL)(n, in, out, other, time);
	return ready_or_refuse("select()", REAL(select, NULL)(n, in, out, other, &grace));
}

int epoll_wait(int fd, struct epoll_event *events, int n, int ms)
{
	if (!strict() || !is_long(ms))
		return REAL(epoll_wait, NULL)(fd, events, n, ms);
	return ready_or_refuse("epoll_wait()", REAL(epoll_wait, NULL)(fd, events, n, GRACE_MS));
}

void blocking_check_read(int fd)
{
	struct pollfd p = { .fd = fd, .events = POLLIN };

	if (strict() && !(fcntl(fd, F_GETFL) & O_NONBLOCK))
		ready_or_refuse("read()", REAL(poll, NULL)(&p, 1, GRACE_MS));
}

int sigsuspend(const sigset_t *mask)
{
	return strict() ? ready_or_refuse("sigsuspend()", 0) : REAL(sigsuspend, NULL)(mask);
}

int sigwait(const sigset_t *restrict set, int *restrict signo)
{
	return strict() ? ready_or_refuse("sigwait()", 0) : REAL(sigwait, NULL)(set, signo);
}
