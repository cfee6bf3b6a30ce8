// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Flow control between the log and the requests. The thread that reads messages pauses while the
 * scheduler has a backlog, but only as long as some request can proceed without a further message.
 * A request pauses while too many of its host's decisions are not in the log yet.
 */
#include "runtime.h"

/* Changes with each message that a paused request may wait for. */
static _Atomic uint32_t news;
/* Threads that the scheduler counts as running, and that wait for such a message. */
static uint32_t paused;

void flow_wait(void)
{
	uint32_t seen = atomic_load(&news);

	paused++;
	runtime_unlock();
	while (atomic_load(&news) == seen)
		runtime_wait_change(&news, seen);
	runtime_lock();
}

void flow_wake(void)
{
	if (!paused)
		return;
	paused = 0;
	atomic_fetch_add(&news, 1);
	runtime_wake_all(&news);
}

/*
 * Under LSA every request gets a thread at once. In a replay thousands of them would run up to the
 * busiest mutex and wait there with one decision each, which makes every futex wake-up slow.
 */
static bool has_backlog(const struct vsched *s)
{
	return vsched_backlog(s) >= RUNTIME_BACKLOG || vsched_decided(s) >= RUNTIME_DECIDED;
}

bool flow_congested(void)
{
	bool congested;

	runtime_lock();
	congested = runtime.sched && has_backlog(runtime.sched) &&
		    vsched_running(runtime.sched) > paused;
	runtime_unlock();
	return congested;
}
