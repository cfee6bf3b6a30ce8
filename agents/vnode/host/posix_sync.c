// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Read-write locks, barriers, once and semaphores of services, each made of one
 * mutex and one condition variable of the scheduler: what is made of
 * deterministic parts is deterministic.
 */
#include "runtime.h"

#include <errno.h>
#include <semaphore.h>

/* What the C library writes when a function was called: the service may run alone later. */
#define ONCE_DONE 2

static void enter(struct vn_thread *self, struct vn_object *o)
{
	runtime_op(self, VOP_LOCK, o->mutex, NULL);
}

static int leave(struct vn_thread *self, struct vn_object *o, int result)
{
	runtime_op(self, VOP_UNLOCK, o->mutex, NULL);
	return result;
}

static int await(struct vn_thread *self, struct vn_object *o, const struct timespec *end)
{
	return runtime_wait_until(self, o->mutex, o->cond, end);
}

static void announce(struct vn_thread *self, struct vn_object *o)
{
	runtime_op(self, VOP_BROADCAST, NULL, o->cond);
}

/* --- read-write locks ---------------------------------------------------------------- */

int pthread_rwlock_init(pthread_rwlock_t *l, const pthread_rwlockattr_t *attr)
{
	int err = REAL(pthread_rwlock_init, NULL)(l, attr);

	if (!err && vn_self)
		object_new(l, VN_RWLOCK);
	return err;
}

int pthread_rwlock_destroy(pthread_rwlock_t *l)
{
	int err = vn_self ? object_forget(l) : 0;

	return err ? err : REAL(pthread_rwlock_destroy, NULL)(l);
}

static int rwlock_take(struct vn_thread *self, pthread_rwlock_t *l, bool write, bool try,
		       const struct timespec *end)
{
	struct vn_object *o = object_at(l, VN_RWLOCK);
	int err = 0;

	enter(self, o);
	while (o->writer || (write && o->count)) {
		if (err)
			return leave(self, o, err);
		err = try ? EBUSY : await(self, o, end);
	}
	if (write)
		o->writer = true;
	else
		o->count++;
	atomic_fetch_add(&self->request->uncuttable, 1);
	return leave(self, o, 0);
}

int pthread_rwlock_rdlock(pthread_rwlock_t *l)
{
	struct vn_thread *self = scheduled();

	if (!self)
		return REAL(pthread_rwlock_rdlock, NULL)(l);
	return rwlock_take(self, l, false, false, NULL);
}

int pthread_rwlock_wrlock(pthread_rwlock_t *l)
{
	struct vn_thread *self = scheduled();

	if (!self)
		return REAL(pthread_rwlock_wrlock, NULL)(l);
	return rwlock_take(self, l, true, false, NULL);
}

int pthread_rwlock_tryrdlock(pthread_rwlock_t *l)
{
	struct vn_thread *self = scheduled();

	if (!self)
		return REAL(pthread_rwlock_tryrdlock, NULL)(l);
	return rwlock_take(self, l, false, true, NULL);
}

int pthread_rwlock_trywrlock(pthread_rwlock_t *l)
{
	struct vn_thread *self = scheduled();

	if (!self)
		return REAL(pthread_rwlock_trywrlock, NULL)(l);
	return rwlock_take(self, l, true, true, NULL);
}

int pthread_rwlock_timedrdlock(pthread_rwlock_t *l, const struct timespec *end)
{
	struct vn_thread *self = scheduled();

	if (!self)
		return REAL(pthread_rwlock_timedrdlock, NULL)(l, end);
	return rwlock_take(self, l, false, false, end);
}

int pthread_rwlock_clockrdlock(pthread_rwlock_t *l, clockid_t clk, const struct timespec *end)
{
	struct vn_thread *self = scheduled();

	if (!self)
		return REAL(pthread_rwlock_clockrdlock, NULL)(l, clk, end);
	return rwlock_take(self, l, false, false, end);
}

int pthread_rwlock_timedwrlock(pthread_rwlock_t *l, const struct timespec *end)
{
	struct vn_thread *self = scheduled();

	if (!self)
		return REAL(pthread_rwlock_timedwrlock, NULL)(l, end);
	return rwlock_take(self, l, true, false, end);
}

int pthread_rwlock_clockwrlock(pthread_rwlock_t *l, clockid_t clk, const struct timespec *end)
{
	struct vn_thread *self = scheduled();

	if (!self)
		return REAL(pthread_rwlock_clockwrlock, NULL)(l, clk, end);
	return rwlock_take(self, l, true, false, end);
}

int pthread_rwlock_unlock(pthread_rwlock_t *l)
{
	struct vn_thread *self = scheduled();
	struct vn_object *o;

	if (!self)
		return REAL(pthread_rwlock_unlock, NULL)(l);
	o = object_at(l, VN_RWLOCK);
	enter(self, o);
	if (o->writer)
		o->writer = false;
	else if (o->count)
		o->count--;
	else
		return leave(self, o, EPERM);
	atomic_fetch_sub(&self->request->uncuttable, 1);
	if (!o->count)
		announce(self, o);
	return leave(self, o, 0);
}

/* --- barriers ------------------------------------------------------------------------ */

int pthread_barrier_init(pthread_barrier_t *b, const pthread_barrierattr_t *attr, unsigned int n)
{
	int err = REAL(pthread_barrier_init, NULL)(b, attr, n);

	if (!err && vn_self)
		object_new(b, VN_BARRIER)->limit = n;
	return err;
}

int pthread_barrier_destroy(pthread_barrier_t *b)
{
	int err = vn_self ? object_forget(b) : 0;

	return err ? err : REAL(pthread_barrier_destroy, NULL)(b);
}

int pthread_barrier_wait(pthread_barrier_t *b)
{
	struct vn_thread *self = scheduled();
	struct vn_object *o;
	uint32_t round;

	if (!self)
		return REAL(pthread_barrier_wait, NULL)(b);
	o = object_at(b, VN_BARRIER);
	enter(self, o);
	if (++o->count >= o->limit) {
		o->count = 0;
		o->round++;
		announce(self, o);
		return leave(self, o, PTHREAD_BARRIER_SERIAL_THREAD);
	}
	round = o->round;
	while (o->round == round)
		await(self, o, NULL);
	return leave(self, o, 0);
}

/* --- once ---------------------------------------------------------------------------- */

/*
 * A host that began at a snapshot calls @fn again where others did so long ago: the scheduler has
 * to be asked for the same, whether this is the first call or not.
 */
int pthread_once(pthread_once_t *control, void (*fn)(void))
{
	bool done = __atomic_load_n(control, __ATOMIC_ACQUIRE) == ONCE_DONE;
	struct vn_thread *self = scheduled();
	struct vn_object *o;

	/* a read is done at one replica only: requests shall not notice that it came first */
	if (!done && vn_self && !vn_inside && vn_self->request->read)
		object_at(control, VN_ONCE);
	if (!self || (done && !object_known(control)))
		return REAL(pthread_once, NULL)(control, fn);
	o = object_at(control, VN_ONCE);
	enter(self, o);
	/* not what the object knows: there may have been another one at this address */
	if (__atomic_load_n(control, __ATOMIC_ACQUIRE) != ONCE_DONE) {
		bool keyed = request_keyed(self->request);

		if (keyed)
			initialiser_enter(self);
		fn();
		if (keyed)
			initialiser_leave(self);
		__atomic_store_n(control, ONCE_DONE, __ATOMIC_RELEASE);
	}
	return leave(self, o, 0);
}

/* --- semaphores ---------------------------------------------------------------------- */

int sem_init(sem_t *s, int shared, unsigned int value)
{
	int err = REAL(sem_init, NULL)(s, shared, value);

	if (!err && vn_self)
		object_new(s, VN_SEM)->count = value;
	return err;
}

int sem_destroy(sem_t *s)
{
	int err = vn_self ? object_forget(s) : 0;

	if (!err)
		return REAL(sem_destroy, NULL)(s);
	errno = err;
	return -1;
}

static int sem_take(struct vn_thread *self, sem_t *s, bool try, const struct timespec *end)
{
	struct vn_object *o = object_at(s, VN_SEM);
	int err = 0;

	enter(self, o);
	while (!o->count) {
		if (err) {
			leave(self, o, 0);
			errno = err;
			return -1;
		}
		err = try ? EAGAIN : await(self, o, end);
	}
	o->count--;
	return leave(self, o, 0);
}

int sem_wait(sem_t *s)
{
	struct vn_thread *self = scheduled();

	return self ? sem_take(self, s, false, NULL) : REAL(sem_wait, NULL)(s);
}

int sem_trywait(sem_t *s)
{
	struct vn_thread *self = scheduled();

	return self ? sem_take(self, s, true, NULL) : REAL(sem_trywait, NULL)(s);
}

int sem_timedwait(sem_t *s, const struct timespec *end)
{
	struct vn_thread *self = scheduled();

	return self ? sem_take(self, s, false, end) : REAL(sem_timedwait, NULL)(s, end);
}

int sem_clockwait(sem_t *s, clockid_t clk, const struct timespec *end)
{
	struct vn_thread *self = scheduled();

	return self ? sem_take(self, s, false, end) : REAL(sem_clockwait, NULL)(s, clk, end);
}

int sem_getvalue(sem_t *s, int *value)
{
	struct vn_thread *self = scheduled();
	struct vn_object *o;

	if (!self)
		return REAL(sem_getvalue, NULL)(s, value);
	o = object_at(s, VN_SEM);
	enter(self, o);
	*value = (int)o->count;
	return leave(self, o, 0);
}

int sem_post(sem_t *s)
{
	struct vn_thread *self = scheduled();
	struct vn_object *o;

	if (!self)
		return REAL(sem_post, NULL)(s);
	o = object_at(s, VN_SEM);
	enter(self, o);
	o->count++;
	runtime_op(self, VOP_SIGNAL, NULL, o->cond);
	return leave(self, o, 0);
}
