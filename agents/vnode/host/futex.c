// SPDX-License-Identifier: GPL-2.0-or-later
/* Locks and waits of the host itself: they are below everything that is replaced. */
#include "runtime.h"

#include <limits.h>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Threads that are woken when the lock is free; further ones are woken at once. */
#define WAKES_MAX 16

static __thread _Atomic uint32_t *wakes[WAKES_MAX];
static __thread uint32_t wakes_n;

static void futex_wait(_Atomic uint32_t *word, uint32_t value)
{
	REAL(syscall, NULL)(SYS_futex, word, FUTEX_WAIT_PRIVATE, value, NULL, NULL, 0);
}

static void futex_wake(_Atomic uint32_t *word)
{
	REAL(syscall, NULL)(SYS_futex, word, FUTEX_WAKE_PRIVATE, 1, NULL, NULL, 0);
}

void futex_lock(_Atomic uint32_t *word)
{
	uint32_t free = 0;

	if (atomic_compare_exchange_strong(word, &free, 1))
		return;
	while (atomic_exchange(word, 2))
		futex_wait(word, 2);
}

void futex_unlock(_Atomic uint32_t *word)
{
	if (atomic_exchange(word, 0) == 2)
		futex_wake(word);
}

void runtime_lock(void)
{
	futex_lock(&runtime.lock);
}

void runtime_unlock(void)
{
	futex_unlock(&runtime.lock);
	/* A word may be freed by now: that wakes somebody in vain at worst, as futex(2) allows. */
	for (uint32_t i = 0; i < wakes_n; i++)
		futex_wake(wakes[i]);
	wakes_n = 0;
}

void runtime_wait_change(_Atomic uint32_t *word, uint32_t seen)
{
	futex_wait(word, seen);
}

void runtime_wake_all(_Atomic uint32_t *word)
{
	REAL(syscall, NULL)(SYS_futex, word, FUTEX_WAKE_PRIVATE, INT_MAX, NULL, NULL, 0);
}

void runtime_park(_Atomic uint32_t *go)
{
	while (!atomic_load(go))
		futex_wait(go, 0);
}

void runtime_unpark(_Atomic uint32_t *go)
{
	atomic_store(go, 1);
	if (wakes_n < WAKES_MAX)
		wakes[wakes_n++] = go;
	else
		futex_wake(go);
}
