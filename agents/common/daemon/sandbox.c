// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/sandbox.h>

#include <dirent.h>
#include <errno.h>
#include <sched.h>
#include <seccomp.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define COUNT(a) (sizeof(a) / sizeof(*(a)))

#define NAMESPACE_FLAGS                                                               \
	(CLONE_NEWCGROUP | CLONE_NEWIPC | CLONE_NEWNET | CLONE_NEWNS | CLONE_NEWPID | \
	 CLONE_NEWUSER | CLONE_NEWUTS)
#ifdef __s390__
#define CLONE_FLAGS_ARG 1
#else
#define CLONE_FLAGS_ARG 0
#endif

/* On every architecture, the calls of Linux 5.1 and later are numbered from here. */
#define FIRST_RECENT_CALL SYS_pidfd_send_signal

/* What every process may. */
static const char *const common[] = {
	/* files */
	"access",
	"close",
	"close_range",
	"copy_file_range",
	"dup",
	"dup2",
	"dup3",
	"faccessat",
	"faccessat2",
	"fadvise64",
	"fallocate",
	"fcntl",
	"fdatasync",
	"flock",
	"fstat",
	"fstatfs",
	"fsync",
	"ftruncate",
	"getcwd",
	"getdents64",
	"ioctl",
	"lseek",
	"lstat",
	"newfstatat",
	"open",
	"openat",
	"pread64",
	"preadv",
	"pwrite64",
	"pwritev",
	"read",
	"readahead",
	"readlink",
	"readlinkat",
	"readv",
	"stat",
	"statfs",
	"statx",
	"sync_file_range",
	"umask",
	"write",
	"writev",
	/* memory */
	"brk",
	"madvise",
	"mincore",
	"mlock",
	"mlock2",
	"mmap",
	"mprotect",
	"mremap",
	"msync",
	"munlock",
	"munmap",
	/* waiting, time */
	"clock_getres",
	"clock_gettime",
	"clock_nanosleep",
	"epoll_create1",
	"epoll_ctl",
	"epoll_pwait",
	"epoll_pwait2",
	"epoll_wait",
	"eventfd2",
	"futex",
	"gettimeofday",
	"nanosleep",
	"pause",
	"poll",
	"ppoll",
	"pselect6",
	"restart_syscall",
	"select",
	"time",
	"timer_create",
	"timer_settime",
	"timerfd_create",
	"timerfd_gettime",
	"timerfd_settime",
	"pipe",
	"pipe2",
	/* sockets */
	"getsockopt",
	"recvfrom",
	"recvmsg",
	"sendmsg",
	"sendto",
	"shutdown",
	"socketpair",
	/* threads, signals */
	"exit",
	"exit_group",
	"gettid",
	"membarrier",
	"rseq",
	"rt_sigaction",
	"rt_sigpending",
	"rt_sigprocmask",
	"rt_sigqueueinfo",
	"rt_sigreturn",
	"rt_sigsuspend",
	"rt_sigtimedwait",
	"sched_getaffinity",
	"sched_setaffinity",
	"sched_yield",
	"set_robust_list",
	"get_robust_list",
	"set_tid_address",
	"sigaltstack",
	"signalfd4",
	"tgkill",
	/* about itself and the machine */
	"arch_prctl",
	"capget",
	"capset",
	"getcpu",
	"getegid",
	"geteuid",
	"getgid",
	"getgroups",
	"getpgrp",
	"getpid",
	"getppid",
	"getrandom",
	"getresgid",
	"getresuid",
	"getrlimit",
	"getrusage",
	"getuid",
	"prctl",
	"sysinfo",
	"times",
	"uname",
#ifdef XOS_DEBUG
	/* The sanitizers stop threads to find leaks, and turn off address randomisation. */
	"getdents",
	"personality",
	"ptrace",
	"wait4",
#endif
};

/* Agents also change files and speak to others. */
static const char *const agents[] = {
	"accept",     "accept4",  "bind",     "chmod",	   "chown",	  "connect",
	"fchmod",     "fchmodat", "fchown",   "fchownat",  "getpeername", "getsockname",
	"lchown",     "link",	  "linkat",   "listen",	   "mkdir",	  "mkdirat",
	"recvmmsg",   "rename",	  "renameat", "renameat2", "rmdir",	  "sendmmsg",
	"setsockopt", "socket",	  "unlink",   "unlinkat",  "utimensat",	  "memfd_create",
};

/* Who runs services begins and ends programs instead. */
static const char *const hosts[] = {
	"execve", "kill", "memfd_create", "vfork", "wait4", "waitid",
};

/* For dropping privileges. By number: an older libseccomp must not turn Landlock off. */
static const int startup[] = {
	SYS_landlock_add_rule,
	SYS_landlock_create_ruleset,
	SYS_landlock_restrict_self,
	SYS_personality,
	SYS_seccomp,
	SYS_setgroups,
	SYS_setresgid,
	SYS_setresuid,
};

/* Its own limits and time slice only (pid 0): a limit of CPU time would end any process of the same user. */
static const char *const on_itself[] = { "prlimit64", "sched_getattr", "sched_setattr" };

/* Skips calls that this architecture lacks or libseccomp does not know. @when may be NULL. */
static int add_rules(scmp_filter_ctx filter, uint32_t action, const char *const *names, size_t n,
		     const struct scmp_arg_cmp *when)
{
	int err = 0;

	for (size_t i = 0; i < n && !err; i++) {
		int nr = seccomp_syscall_resolve_name(names[i]);

		if (nr != __NR_SCMP_ERROR)
			err = seccomp_rule_add_array(filter, action, nr, !!when, when);
	}
	return err;
}

/* clone3 is left out because a filter cannot read its flags. The C library falls back to clone. */
static int allow_known(scmp_filter_ctx filter)
{
	const struct scmp_arg_cmp self = { .arg = 0, .op = SCMP_CMP_EQ, .datum_a = 0 };
	const struct scmp_arg_cmp no_namespace = { .arg = CLONE_FLAGS_ARG,
						   .op = SCMP_CMP_MASKED_EQ,
						   .datum_a = NAMESPACE_FLAGS };
	int err = add_rules(filter, SCMP_ACT_ALLOW, common, COUNT(common), NULL);

	err = err ?: add_rules(filter, SCMP_ACT_ALLOW, agents, COUNT(agents), NULL);
	err = err ?: add_rules(filter, SCMP_ACT_ALLOW, hosts, COUNT(hosts), NULL);
	err = err ?: add_rules(filter, SCMP_ACT_ALLOW, on_itself, COUNT(on_itself), &self);
	for (size_t i = 0; i < COUNT(startup) && !err; i++)
		err = seccomp_rule_add(filter, SCMP_ACT_ALLOW, startup[i], 0);
	return err ?: seccomp_rule_add_array(filter, SCMP_ACT_ALLOW, SYS_clone, 1, &no_namespace);
}

static bool listed(const char *name, const char *const *names, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (!strcmp(name, names[i]))
			return true;
	}
	return false;
}

static int deny_unless_needed(scmp_filter_ctx filter, enum sandbox_kind kind, int nr)
{
	char *name = seccomp_syscall_resolve_num_arch(SCMP_ARCH_NATIVE, nr);
	bool needed = name && (nr == SYS_clone || listed(name, common, COUNT(common)) ||
			       listed(name, on_itself, COUNT(on_itself)) ||
			       (kind == SANDBOX_AGENT && listed(name, agents, COUNT(agents))) ||
			       (kind == SANDBOX_HOSTS && listed(name, hosts, COUNT(hosts))));

	free(name);
	return needed || nr == __NR_SCMP_ERROR ?
		       0 :
		       seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), nr, 0);
}

static int deny_unneeded(scmp_filter_ctx filter, enum sandbox_kind kind)
{
	const struct scmp_arg_cmp other = { .arg = 0, .op = SCMP_CMP_NE, .datum_a = 0 };
	int err = add_rules(filter, SCMP_ACT_ERRNO(EPERM), on_itself, COUNT(on_itself), &other);

	for (size_t i = 0; i < COUNT(startup) && !err; i++)
		err = deny_unless_needed(filter, kind, startup[i]);
	for (size_t i = 0; i < COUNT(agents) && !err; i++)
		err = deny_unless_needed(filter, kind, seccomp_syscall_resolve_name(agents[i]));
	for (size_t i = 0; i < COUNT(hosts) && !err; i++)
		err = deny_unless_needed(filter, kind, seccomp_syscall_resolve_name(hosts[i]));
	/* A service may store an errno, so its replicas must get the same one in every release. */
	for (int nr = 0; kind == SANDBOX_HOSTS && nr < FIRST_RECENT_CALL && !err; nr++)
		err = deny_unless_needed(filter, kind, nr);
	return err;
}

/* Load @filter for all threads unless building it failed with @err, and release it. */
static int load(scmp_filter_ctx filter, int err, char *reason)
{
	err = err ?: seccomp_attr_set(filter, SCMP_FLTATR_CTL_TSYNC, 1);
	err = err ?: seccomp_load(filter);
	seccomp_release(filter);
	if (err)
		snprintf(reason, SANDBOX_REASON_MAX, "seccomp: %s", strerror(-err));
	return err;
}

/* A ring with a polling thread works without system calls, and so would bypass the filter. */
static bool has_ring(void)
{
	DIR *fds = opendir("/proc/self/fd");
	const struct dirent *entry;
	bool found = false;

	if (!fds)
		return false;
	while (!found && (entry = readdir(fds))) {
		char target[32] = "";

		found = readlinkat(dirfd(fds), entry->d_name, target, sizeof(target) - 1) > 0 &&
			!strcmp(target, "anon_inode:[io_uring]");
	}
	closedir(fds);
	return found;
}

int sandbox_prepare(char *reason)
{
	static bool prepared;
	scmp_filter_ctx filter;
	int err;

	if (prepared)
		return 0;
	if (has_ring()) {
		snprintf(reason, SANDBOX_REASON_MAX,
			 "an io_uring is already open; check LD_PRELOAD and inherited descriptors");
		return -EBUSY;
	}
	filter = seccomp_init(SCMP_ACT_ERRNO(ENOSYS));
	err = load(filter, filter ? allow_known(filter) : -ENOMEM, reason);
	prepared = !err;
	return err;
}

int sandbox_enter(enum sandbox_kind kind, char *reason)
{
	int err = sandbox_prepare(reason);
	scmp_filter_ctx filter;

	if (err)
		return err;
	/* The kernel runs both filters, and a call must pass both. */
	filter = seccomp_init(SCMP_ACT_ALLOW);
	return load(filter, filter ? deny_unneeded(filter, kind) : -ENOMEM, reason);
}
