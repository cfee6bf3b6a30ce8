// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Threads, mutexes and condition variables of C11. In the C library they are those of
 * POSIX under other names, but it does not come to its own functions by their names.
 */
#include "runtime.h"

#include <errno.h>
#include <stdlib.h>
#include <threads.h>

static int result_of(int err)
{
	switch (err) {
	case 0:
		return thrd_success;
	case ENOMEM:
		return thrd_nomem;
	case ETIMEDOUT:
		return thrd_timedout;
	case EBUSY:
		return thrd_busy;
	default:
		return thrd_error;
	}
}

int mtx_init(mtx_t *m, int type)
{
	int result = REAL(mtx_init, NULL)(m, type);

	if (result == thrd_success && vn_self)
		object_new(m, VN_MUTEX);
	return result;
}

void mtx_destroy(mtx_t *m)
{
	pthread_mutex_destroy((void *)m);
}

int mtx_lock(mtx_t *m)
{
	return result_of(pthread_mutex_lock((void *)m));
}

int mtx_trylock(mtx_t *m)
{
	return result_of(pthread_mutex_trylock((void *)m));
}

int mtx_timedlock(mtx_t *restrict m, const struct timespec *restrict end)
{
	return result_of(pthread_mutex_timedlock((void *)m, end));
}

int mtx_unlock(mtx_t *m)
{
	return result_of(pthread_mutex_unlock((void *)m));
}

int cnd_init(cnd_t *c)
{
	return result_of(pthread_cond_init((void *)c, NULL));
}

void cnd_destroy(cnd_t *c)
{
	pthread_cond_destroy((void *)c);
}

int cnd_signal(cnd_t *c)
{
	return result_of(pthread_cond_signal((void *)c));
}

int cnd_broadcast(cnd_t *c)
{
	return result_of(pthread_cond_broadcast((void *)c));
}

int cnd_wait(cnd_t *c, mtx_t *m)
{
	return result_of(pthread_cond_wait((void *)c, (void *)m));
}

int cnd_timedwait(cnd_t *restrict c, mtx_t *restrict m, const struct timespec *restrict end)
{
	return result_of(pthread_cond_timedwait((void *)c, (void *)m, end));
}

struct begun {
	thrd_start_t fn;
	void *arg;
};

static void *run(void *arg)
{
	struct begun b = *(struct begun *)arg;

	free(arg);
	return (void *)(intptr_t)b.fn(b.arg);
}

int thrd_create(thrd_t *thread, thrd_start_t fn, void *arg)
{
	struct begun *b = malloc(sizeof(*b));
	int err;

	if (!b)
		return thrd_nomem;
	*b = (struct begun){ fn, arg };
	err = pthread_create(thread, NULL, run, b);
	if (err)
		free(b);
	return result_of(err);
}

int thrd_join(thrd_t thread, int *result)
{
	void *value = NULL;
	int err = pthread_join(thread, &value);

	if (!err && result)
		*result = (int)(intptr_t)value;
	return result_of(err);
}

int thrd_detach(thrd_t thread)
{
	return result_of(pthread_detach(thread));
}

void thrd_exit(int result)
{
	pthread_exit((void *)(intptr_t)result);
}

int thrd_sleep(const struct timespec *t, struct timespec *left)
{
	return nanosleep(t, left) ? errno == EINTR ? -1 : -2 : 0;
}

void thrd_yield(void)
{
	sched_yield();
}

void call_once(once_flag *flag, void (*fn)(void))
{
	pthread_once((void *)flag, fn);
}
