// SPDX-License-Identifier: GPL-2.0-or-later
/* One cgroup (version 2) for each program, below the cgroup in which the runner was started. */
#include "runner.h"

#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define PREFIX		 "xos-program."
#define CPU_PERIOD_US	 100000
/* The kernel's minimum. */
#define CPU_QUOTA_MIN_US 1000

static char parent[PATH_MAX], own[PATH_MAX + sizeof("/" PREFIX "XXXXXX")];

/* A job locks its cgroup, so the unlocked ones are those of a runner that was killed. */
static void remove_abandoned(void)
{
	glob_t found = { 0 };

	snprintf(own, sizeof(own), "%s/" PREFIX "*", parent);
	glob(own, 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		int dir = open_directory(AT_FDCWD, found.gl_pathv[i]);

		if (!flock(dir, LOCK_EX | LOCK_NB))
			rmdir(found.gl_pathv[i]);
		close(dir);
	}
	globfree(&found);
}

void cgroup_prepare(void)
{
	char text[PATH_MAX] = "\n", *line;
	int dir;

	file_get(AT_FDCWD, "/proc/self/cgroup", text + 1, sizeof(text) - 1);
	line = strstr(text, "\n0::");
	if (!line)
		return;
	line += strlen("\n0::");
	snprintf(parent, sizeof(parent), "/sys/fs/cgroup%s%.*s",
		 access("/sys/fs/cgroup/cgroup.procs", F_OK) ? "/unified" : "",
		 (int)strcspn(line, "\n"), line);
	dir = open_directory(AT_FDCWD, parent);
	if (!flock(dir, LOCK_EX | LOCK_NB))
		remove_abandoned();
	/* Only a cgroup without processes can enable controllers for its children. */
	if (file_get(dir, "cgroup.procs", text, sizeof(text)) &&
	    strchr(text, '\n') == strrchr(text, '\n')) {
		mkdirat(dir, "runner", 0755);
		file_put(dir, "runner/cgroup.procs", "0");
	}
	close(dir);
}

void cgroup_create(struct job *j)
{
	int dir = open_directory(AT_FDCWD, parent);

	snprintf(own, sizeof(own), "%s/" PREFIX "XXXXXX", parent);
	j->cgroup = !flock(dir, LOCK_SH) && mkdtemp(own) ? open_directory(AT_FDCWD, own) : -1;
	flock(j->cgroup, LOCK_SH);
	/* Language runtimes read their limits there. */
	fchmod(j->cgroup, 0755);
	close(dir);
}

static bool limit_memory(int dir, uint64_t bytes)
{
	file_put(dir, "../cgroup.subtree_control", "+memory");
	file_put(dir, "memory.swap.max", "0");
	return file_put(dir, "memory.max", "%" PRIu64, bytes);
}

static bool limit_cpu(int dir, uint64_t thousandths)
{
	uint64_t period = CPU_PERIOD_US;

	if (thousandths * period / 1000 < CPU_QUOTA_MIN_US)
		period *= 10;
	file_put(dir, "../cgroup.subtree_control", "+cpu");
	return file_put(dir, "cpu.max", "%" PRIu64 " %" PRIu64, thousandths * period / 1000,
			period);
}

void cgroup_limit(const struct job *j)
{
	bool no_memory = j->spec.memory && !limit_memory(j->cgroup, j->spec.memory);
	bool no_cpu = j->spec.cpu && !limit_cpu(j->cgroup, j->spec.cpu);
	const char *which = no_memory ? "memory limit is" : "CPU limit is";

	if (no_memory || no_cpu)
		job_warn(
			j,
			"the %s not enforced on this machine; xos-runner needs a cgroup v2 of its own with the controllers memory and cpu",
			no_memory && no_cpu ? "memory and CPU limits are" : which);
}

void cgroup_enter(const struct job *j)
{
	if (j->cgroup >= 0 && !file_put(j->cgroup, "cgroup.procs", "0"))
		job_die(j, "cannot enter the program's cgroup: %m");
}

bool cgroup_out_of_memory(const struct job *j)
{
	char text[512];

	return file_get(j->cgroup, "memory.events", text, sizeof(text)) &&
	       !strstr(text, "\noom_kill 0\n");
}

bool cgroup_freeze(const struct job *j, bool frozen)
{
	return file_put(j->cgroup, "cgroup.freeze", "%d", frozen);
}

void cgroup_kill(const struct job *j)
{
	/* Linux has cgroup.kill since 5.14. */
	if (!file_put(j->cgroup, "cgroup.kill", "1"))
		cgroup_freeze(j, true);
}

void cgroup_remove(const struct job *j)
{
	if (j->cgroup >= 0)
		rmdir(own);
}
