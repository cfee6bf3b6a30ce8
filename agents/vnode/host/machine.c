// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The process and the machine as a service sees them. Libraries mix IDs and resource usage into
 * seeds (libuuid: the parent's process ID and the user ID), so these are equal at all replicas.
 *
 * The hardware and the kernel are reported as they are, because services size their work by them.
 * One host of "xosctl vnode check" reports different ones, which reveals results that depend on them.
 */
#include "runtime.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>
#include <unistd.h>

/* Every replica is process 1 of host "vnode", and belongs to the user and group "nobody". */
#define PID	    1
#define HOST	    "vnode"
#define NOBODY	    65534
#define HOST_ID	    0x766e6f64
#define US_PER_S    1000000
/* USER_HZ, the unit of times(). */
#define TICKS_PER_S 100

/* --- identity -------------------------------------------------------------------------- */

pid_t getpid(void)
{
	return vn_self ? PID : REAL(getpid, NULL)();
}

int gethostname(char *name, size_t len)
{
	if (!vn_self)
		return REAL(gethostname, NULL)(name, len);
	if (len < sizeof(HOST)) {
		errno = ENAMETOOLONG;
		return -1;
	}
	memcpy(name, HOST, sizeof(HOST));
	return 0;
}

pid_t getppid(void)
{
	return revised() ? 0 : REAL(getppid, NULL)();
}

pid_t getpgrp(void)
{
	return revised() ? PID : REAL(getpgrp, NULL)();
}

pid_t getsid(pid_t pid)
{
	return revised() ? PID : REAL(getsid, NULL)(pid);
}

pid_t getpgid(pid_t pid)
{
	return revised() ? PID : REAL(getpgid, NULL)(pid);
}

uid_t getuid(void)
{
	return revised() ? NOBODY : REAL(getuid, NULL)();
}

uid_t geteuid(void)
{
	return revised() ? NOBODY : REAL(geteuid, NULL)();
}

gid_t getgid(void)
{
	return revised() ? NOBODY : REAL(getgid, NULL)();
}

gid_t getegid(void)
{
	return revised() ? NOBODY : REAL(getegid, NULL)();
}

long gethostid(void)
{
	return revised() ? HOST_ID : REAL(gethostid, NULL)();
}

int sched_getcpu(void)
{
	return revised() ? 0 : REAL(sched_getcpu, NULL)();
}

/* Named shared memory is private to the host. LLVM's OpenMP does not start without some. */
int shm_open(const char *name, int flags, mode_t mode)
{
	if (!revised() || !(flags & O_CREAT))
		return REAL(shm_open, NULL)(name, flags, mode);
	return memfd_create("shm", MFD_CLOEXEC);
}

/* --- resource usage, which follows clock() ---------------------------------------------- */

int getrusage(__rusage_who_t who, struct rusage *usage)
{
	clock_t us;

	if (!revised())
		return REAL(getrusage, NULL)(who, usage);
	us = who == RUSAGE_CHILDREN ? 0 : clock();
	*usage = (struct rusage){ .ru_utime = { us / US_PER_S, us % US_PER_S } };
	return 0;
}

clock_t times(struct tms *usage)
{
	clock_t ticks;

	if (!revised())
		return REAL(times, NULL)(usage);
	ticks = clock() / (US_PER_S / TICKS_PER_S);
	if (usage)
		*usage = (struct tms){ .tms_utime = ticks };
	return (clock_t)(vn_self->now_ns / 1000 / (US_PER_S / TICKS_PER_S));
}

/* --- hardware and kernel ---------------------------------------------------------------- */

static bool pretends(void)
{
	return vn_self && !vn_inside && runtime.other_machine;
}

int uname(struct utsname *name)
{
	if (REAL(uname, NULL)(name))
		return -1;
	if (revised()) {
		strncpy(name->nodename, HOST, sizeof(name->nodename));
		strncpy(name->domainname, "(none)", sizeof(name->domainname));
	}
	if (pretends()) {
		size_t len = strlen(name->release);

		snprintf(name->release + len, sizeof(name->release) - len, "+");
		strncpy(name->version, "#0", sizeof(name->version));
	}
	return 0;
}

int get_nprocs(void)
{
	return REAL(get_nprocs, NULL)() + pretends();
}

int sched_getaffinity(pid_t pid, size_t size, cpu_set_t *set)
{
	int err = REAL(sched_getaffinity, NULL)(pid, size, set);

	if (!err && pretends())
		CPU_SET_S(8 * size - 1, size, set);
	return err;
}

int sysinfo(struct sysinfo *info)
{
	int err = REAL(sysinfo, NULL)(info);

	if (!err && pretends()) {
		info->uptime *= 2;
		info->totalram *= 2;
	}
	return err;
}

/* The sanitizers call sysconf() before instrumented code can run. */
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
long sysconf(int name)
{
	bool hardware = name == _SC_NPROCESSORS_ONLN || name == _SC_NPROCESSORS_CONF ||
			name == _SC_PHYS_PAGES;
	long value = REAL(sysconf, NULL)(name);

	return hardware && value > 0 && pretends() ? 2 * value : value;
}
#endif

/* As under the confinement of vnoded. A socket would reveal the addresses of the machine. */
int socket(int domain, int type, int protocol)
{
	if (!pretends())
		return REAL(socket, NULL)(domain, type, protocol);
	errno = EPERM;
	return -1;
}

bool machine_hides(const char *path)
{
	static const char *const local[] = { "/etc/", "/proc/", "/run/", "/sys/",
					     "/var/lib/dbus/" };

	for (size_t i = 0; pretends() && i < sizeof(local) / sizeof(*local); i++) {
		if (!strncmp(path, local[i], strlen(local[i]))) {
			errno = EACCES;
			return true;
		}
	}
	return false;
}
