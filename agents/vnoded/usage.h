/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How a host uses the CPU, according to /proc. */
#ifndef _XOS_VNODED_USAGE_H
#define _XOS_VNODED_USAGE_H

#include <sys/types.h>

#include <vnode/container/vnode.h>

/**
 * usage_read() - CPU time and state of a thread or a process
 * @pid: process
 * @tid: one of its threads, or 0 for all
 * @out: result
 *
 * Return: false if /proc does not show it.
 */
bool usage_read(pid_t pid, pid_t tid, struct vnode_usage *out);

#endif
