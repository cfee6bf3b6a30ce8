// SPDX-License-Identifier: GPL-2.0-or-later
/* Passes the volume's lease on to xos-runner, which freezes the program when the timer expires. */
#include "program_impl.h"

#include <sys/timerfd.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>

void lease_timer_update(struct program *p)
{
	struct lease_timer *t = &p->lease;
	struct itimerspec at = { 0 };
	uint64_t end_ns;
	int err;

	if (!t->open || p->instance.term != volume_state(p->volume)->term)
		return;
	/* Zero would disarm the timer. */
	end_ns = volume_lease_end(p->volume) ?: 1;
	if (end_ns == t->end_ns)
		return;
	t->end_ns = end_ns;
	at.it_value = (struct timespec){ (time_t)min_u64(end_ns / ENV_SEC, INT32_MAX),
					 (long)(end_ns % ENV_SEC) };
	err = timerfd_settime(t->fd, TFD_TIMER_ABSTIME, &at, NULL);
	xassert(!err);
}

void lease_timer_set(struct program *p, int fd)
{
	if (p->lease.open)
		close(p->lease.fd);
	p->lease = (struct lease_timer){ .open = fd >= 0, .fd = fd };
	lease_timer_update(p);
}

/* The unlimited lease of a single replica must end before a second one can vote. */
void program_members_changed(void *replica, const struct order_members *members, uint64_t index)
{
	struct replica *r = replica;

	if (r->program)
		lease_timer_update(r->program);
}
