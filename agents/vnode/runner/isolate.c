// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The program's namespaces. There are two for mounts: process 1 and its helpers keep the machine's
 * files, so that root never executes anything from an image or a volume.
 */
#include "runner.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <linux/securebits.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define PID_FIRST    300
#define PID_RANGE    30000
/* The part of the machine's memory for the files outside the volume, without the option "memory". */
#define SCRATCH_SIZE "25%"
/* Unused IDs after those of images. */
#define OWNER_FIRST  (IMAGE_ID_BASE + IMAGE_IDS)
#define OWNER_RANGE  65536
/* What the start script of an image needs to prepare its files and switch user. */
#define IMAGE_CAPABILITIES                                                                        \
	(1ULL << CAP_CHOWN | 1ULL << CAP_DAC_OVERRIDE | 1ULL << CAP_FOWNER | 1ULL << CAP_FSETID | \
	 1ULL << CAP_KILL | 1ULL << CAP_SETGID | 1ULL << CAP_SETUID | 1ULL << CAP_SETPCAP |       \
	 1ULL << CAP_NET_BIND_SERVICE | 1ULL << CAP_SYS_CHROOT)

static int runner_mounts, program_mounts, scratch, users = -1;

/* An installed command keeps all IDs that the runner has, which in a container are not all. */
static bool map_ids(const struct job *j, pid_t pid, const char *file)
{
	char path[64], own[1024], map[2 * sizeof(own)] = "", *at = own;

	snprintf(path, sizeof(path), "/proc/self/%s", file);
	file_get(AT_FDCWD, path, own, sizeof(own));
	for (size_t len = 0; strchr(at, '\n'); at++) {
		unsigned long first = strtoul(at, &at, 10);

		(void)strtoul(at, &at, 10);
		len += (size_t)snprintf(map + len, sizeof(map) - len, "%lu %lu %lu\n", first, first,
					strtoul(at, &at, 10));
	}
	if (j->image)
		snprintf(map, sizeof(map), "0 %u %u\n", IMAGE_ID_BASE, IMAGE_IDS);
	snprintf(path, sizeof(path), "/proc/%d/%s", pid, file);
	return file_put(AT_FDCWD, path, "%s", map);
}

/* /proc/PID/root is closed to processes of another user namespace, even if they have the same user. */
static void create_users(const struct job *j)
{
	pid_t pid = job_fork(j);
	char path[64];
	int status;

	if (!pid) {
		/* The program's processes and inotify instances count against the limits of the owner. */
		if (!prctl(PR_SET_SECUREBITS, SECBIT_NO_SETUID_FIXUP) &&
		    seteuid(OWNER_FIRST + arc4random_uniform(OWNER_RANGE)) && errno != EINVAL)
			_exit(1);
		_exit(unshare(CLONE_NEWUSER) || raise(SIGSTOP));
	}
	snprintf(path, sizeof(path), "/proc/%d/ns/user", pid);
	if (waitpid(pid, &status, WUNTRACED) == pid && WIFSTOPPED(status)) {
		if (map_ids(j, pid, "uid_map") && map_ids(j, pid, "gid_map"))
			users = open(path, O_RDONLY | O_CLOEXEC);
		kill(pid, SIGKILL);
		waitpid(pid, NULL, 0);
	}
	if (users < 0 && j->image)
		job_die(j,
			"cannot create a user namespace with the IDs from %u; check the sysctl user.max_user_namespaces",
			IMAGE_ID_BASE);
	if (users < 0)
		job_warn(
			j,
			"other processes of user '%s' can reach the program's files, because it has no user namespace; check the sysctl user.max_user_namespaces",
			j->user);
}

void isolate(const struct job *j)
{
	struct bytes name = j->spec.hostname;
	char options[64] = "mode=700,size=" SCRATCH_SIZE;

	if (j->spec.memory)
		snprintf(options, sizeof(options), "mode=700,size=%llu",
			 (unsigned long long)j->spec.memory);
	/* The scratch directory lies under the new /proc, where no path of the machine leads. */
	if (unshare(CLONE_NEWNS | CLONE_NEWIPC) ||
	    mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) ||
	    mount("tmpfs", "/proc", "tmpfs", MS_NOSUID | MS_NODEV, options) || chdir("/proc"))
		job_die(j, "cannot create the program's namespaces: %m");
	scratch = open_directory(AT_FDCWD, ".");
	if (mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL))
		job_die(j, "cannot mount /proc: %m");
	runner_mounts = open("/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC);
	if (name.len && (unshare(CLONE_NEWUTS) || sethostname((const char *)name.data, name.len)))
		job_die(j, "cannot set the program's host name: %m");
	/* A PID file from the last start should not name a process of this one. */
	if (!file_put(AT_FDCWD, "/proc/sys/kernel/ns_last_pid", "%u",
		      PID_FIRST + arc4random_uniform(PID_RANGE)))
		perror("xos-runner: cannot set ns_last_pid");
	create_users(j);
}

void isolate_root(const struct job *j, const char *dir)
{
	program_mounts = unshare(CLONE_NEWNS) ? -1 :
						open("/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC);
	if (program_mounts < 0 || chdir(dir) || syscall(SYS_pivot_root, ".", ".") ||
	    umount2(".", MNT_DETACH))
		job_die(j, "cannot change to the program's root: %m");
	isolate_switch(j, false);
}

void isolate_switch(const struct job *j, bool inside)
{
	if (setns(inside ? program_mounts : runner_mounts, CLONE_NEWNS) ||
	    (!inside && fchdir(scratch)))
		job_die(j, "cannot change the mount namespace: %m");
}

/* s6-overlay's /init must be process 1. Other commands would then ignore signals and leave zombies. */
pid_t isolate_fork(const struct job *j)
{
	int own = open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC);
	struct stat st;
	bool first;
	pid_t pid;

	isolate_switch(j, true);
	first = j->image && !j->spec.has_entrypoint && !lstat("/init", &st) && !S_ISDIR(st.st_mode);
	isolate_switch(j, false);
	pid = first && unshare(CLONE_NEWPID) ? -1 : job_fork(j);
	if (pid < 0 || (first && pid && setns(own, CLONE_NEWPID)))
		job_die(j, "cannot create a PID namespace: %m");
	close(own);
	/* Images log to /proc/1/fd/1 from processes that have other output, such as cron jobs. */
	if (!pid && j->image && !first) {
		isolate_switch(j, true);
		if (mount("/proc/self/fd", "/proc/1/fd", NULL, MS_BIND, NULL))
			perror("xos-runner: cannot provide /proc/1/fd");
	}
	return pid;
}

void isolate_enter(const struct job *j)
{
	cgroup_enter(j);
	isolate_switch(j, true);
	if (getpid() == 1 &&
	    (unshare(CLONE_NEWNS) || mount("proc", "/proc", "proc", MS_NOSUID, NULL)))
		job_die(j, "cannot mount the program's /proc: %m");
	/* The change of user drops the capabilities only if it begins at the namespace's root. */
	if (users >= 0 && (setns(users, CLONE_NEWUSER) || setuid(0)))
		job_die(j, "cannot enter the program's user namespace: %m");
	for (int cap = 0; j->image && cap < 64; cap++) {
		if (!(IMAGE_CAPABILITIES >> cap & 1) && prctl(PR_CAPBSET_DROP, cap) &&
		    errno != EINVAL)
			job_die(j, "cannot drop a capability: %m");
	}
}
