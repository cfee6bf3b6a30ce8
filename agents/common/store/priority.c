// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/priority.h>

#include <sched.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <unistd.h>

/*
 * From Linux 6.12 on, a thread that wakes up may preempt one with a longer time slice; their shares
 * of the CPU stay the same. These are the shortest slice, and one far above the default.
 */
#define SHORT_SLICE_NS	100000
#define LONG_SLICE_NS	20000000
/* A tenth of the usual share. With less, compactions would not keep up on a machine that is always busy. */
#define COMPACTION_NICE 10

void store_priority_set(enum store_priority priority)
{
	/* struct sched_attr, which the C library does not declare. */
	struct {
		uint32_t size, policy;
		uint64_t flags;
		int32_t nice;
		uint32_t priority;
		uint64_t runtime, deadline, period;
	} attr;

	if (syscall(SYS_sched_getattr, 0, &attr, sizeof(attr), 0) || attr.policy != SCHED_OTHER)
		return;
	attr.runtime = priority == STORE_PRIORITY_LOG ? SHORT_SLICE_NS : LONG_SLICE_NS;
	/* The kernel limits it to 19. */
	if (priority == STORE_PRIORITY_COMPACTION)
		attr.nice += COMPACTION_NICE;
	syscall(SYS_sched_setattr, 0, &attr, 0);
}
