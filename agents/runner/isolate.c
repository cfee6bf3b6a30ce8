// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The program's namespaces. Its ports are reachable only through the gateway; slirp4netns makes its
 * outgoing connections. It sees the machine's files, but no other program's processes or volume.
 */
#include "runner.h"

#include <fcntl.h>
#include <glob.h>
#include <net/if.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

/* From the range for benchmarks (RFC 2544): the default, 10.0.2.0/24, would hide real machines. */
#define NETWORK	    "198.19.255."
#define RESOLV_CONF "/etc/resolv.conf"
#define RESOLV_COPY "/dev/shm/resolv.conf"
#define PID_FIRST   300
#define PID_RANGE   30000

static void set_sysctl(const char *path, unsigned int value)
{
	int fd = open(path, O_WRONLY | O_CLOEXEC);

	if (fd < 0 || dprintf(fd, "%u", value) < 0)
		fprintf(stderr, "xos-runner: cannot set %s: %m\n", path);
	if (fd >= 0)
		close(fd);
}

static void mount_empty(const struct job *j, const char *path, const struct stat *like)
{
	char options[64];

	snprintf(options, sizeof(options), "mode=%o,uid=%u,gid=%u", like->st_mode & 07777,
		 like->st_uid, like->st_gid);
	if (mount("tmpfs", path, "tmpfs", MS_NOSUID | MS_NODEV, options))
		job_die(j, "cannot mount a private %s: %m", path);
}

/* Sockets there would bypass the gateway, and lock files would collide with another instance's. */
static void hide_run_directories(const struct job *j)
{
	glob_t found = { 0 };
	struct stat st;

	glob("/run/*", 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		if (!lstat(found.gl_pathv[i], &st) && S_ISDIR(st.st_mode) && st.st_uid == j->uid)
			mount_empty(j, found.gl_pathv[i], &st);
	}
	globfree(&found);
}

static void loopback_up(const struct job *j)
{
	struct ifreq lo = { .ifr_name = "lo", .ifr_flags = IFF_UP };
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	if (fd < 0 || ioctl(fd, SIOCSIFFLAGS, &lo))
		job_die(j, "cannot set up the loopback interface: %m");
	close(fd);
}

static bool start_uplink(const struct job *j, int machine_network)
{
	char option[32], byte;
	int ready[2];
	bool started;

	if (pipe(ready))
		return false;
	if (!job_fork(j)) {
		int null = open("/dev/null", O_WRONLY | O_CLOEXEC);

		dup2(null, STDOUT_FILENO);
		dup2(null, STDERR_FILENO);
		snprintf(option, sizeof(option), "--ready-fd=%d", ready[1]);
		if (!setns(machine_network, CLONE_NEWNET))
			execlp("slirp4netns", "slirp4netns", "--configure", "--mtu=65520",
			       "--cidr=" NETWORK "0/24", "--enable-ipv6", "--enable-sandbox",
			       "--enable-seccomp", option, "--netns-type=path", "/proc/1/ns/net",
			       "eth0", NULL);
		_exit(127);
	}
	close(ready[1]);
	started = read(ready[0], &byte, 1) == 1;
	close(ready[0]);
	return started;
}

/* The machine's name server may be on its loopback interface; slirp4netns forwards to it. */
static void redirect_dns(const struct job *j)
{
	FILE *in = fopen(RESOLV_CONF, "re"), *out;
	char line[1024];

	if (!in)
		return;
	out = fopen(RESOLV_COPY, "we");
	if (!out)
		job_die(j, "cannot write " RESOLV_COPY ": %m");
	fputs("nameserver " NETWORK "3\n", out);
	while (fgets(line, sizeof(line), in))
		fputs(line, out);
	fclose(in);
	if (fclose(out) || mount(RESOLV_COPY, RESOLV_CONF, NULL, MS_BIND, NULL))
		job_die(j, "cannot mount a private " RESOLV_CONF ": %m");
}

void isolate(const struct job *j)
{
	int machine_network = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);

	if (machine_network < 0 || unshare(CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC) ||
	    mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) ||
	    mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL))
		job_die(j, "cannot create the program's namespaces: %m");
	/* A PID file from the last start should not name a process of this one. */
	set_sysctl("/proc/sys/kernel/ns_last_pid", PID_FIRST + arc4random_uniform(PID_RANGE));
	set_sysctl("/proc/sys/net/ipv4/ip_unprivileged_port_start", 0);
	mount_empty(j, "/dev/shm", &(struct stat){ .st_mode = 01777 });
	loopback_up(j);
	if (start_uplink(j, machine_network))
		redirect_dns(j);
	else
		fputs("xos-runner: the program cannot make outgoing connections; they need slirp4netns and /dev/net/tun\n",
		      stderr);
	close(machine_network);
	hide_run_directories(j);
}
