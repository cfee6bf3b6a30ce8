/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The system call in which a service is stuck, according to /proc. */
#ifndef _XOS_VNODED_BLOCKED_H
#define _XOS_VNODED_BLOCKED_H

#include <sys/types.h>

/**
 * blocked_call() - name the system call in which a thread of a host sleeps
 * @pid: the host
 * @tid: the thread, or 0 for any that does not just wait for the scheduler
 *
 * Return: a text such as "futex() in libfoo.so.1", valid until the next call; "" if the thread is
 * running or the kernel does not allow this process to inspect it.
 */
const char *blocked_call(pid_t pid, pid_t tid);

#endif
