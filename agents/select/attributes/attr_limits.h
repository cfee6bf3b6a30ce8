/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The CPUs and memory that this process may use, and the features of the CPU. */
#ifndef _XOS_SELECT_ATTR_LIMITS_H
#define _XOS_SELECT_ATTR_LIMITS_H

#include <select/lang/attr.h>

/**
 * attr_limits_apply() - lower "cores" and "memory" to the limits of the process's cgroups
 * @set: set that has the values of the whole machine
 * @root: ""; for tests, a directory that has "sys" and "proc"
 *
 * Reads cgroup v1 and v2, from the process's own cgroup up to the root. A CPU quota is rounded
 * up to whole cores.
 */
void attr_limits_apply(struct attr_set *set, const char *root);

/**
 * attr_cpu_flags_read() - add "cpu-flags" from /proc/cpuinfo, unless the set has it already
 * @set: set
 * @root: as for attr_limits_apply()
 *
 * Return: 1 if the flags do not fit into the set, else 0.
 */
uint32_t attr_cpu_flags_read(struct attr_set *set, const char *root);

#endif
