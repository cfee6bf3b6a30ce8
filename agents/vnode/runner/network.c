// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The program's network namespace. Clients, other programs and DNS are served by vnoded, through
 * sockets that are created here. Everything else goes through a tap device to xos-uplink.
 */
#include "runner.h"

#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <sched.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/mman.h>

#include <common/env/socket.h>
#include <common/wire/program_net.h>
#include <common/wire/program_spec.h>

#include "loop.h"

/* Not assigned by IANA. The program cannot use this TCP port. */
#define DIVERT_PORT	  4
/* Heartbeats, one a second, that xos-uplink may leave unread. */
#define UPLINK_MISSED_MAX 20
/* Replies from loopback and NET_SERVER go to the gateway's socket, whatever address that has taken. */
#define CLIENT_ROUTES(loopback, server)                                                        \
	"rule add from " loopback " iif lo table 9\nrule add from " server " iif lo table 9\n" \
	"route add local " server " dev lo\nroute add local default dev lo table 9\n"

static int heartbeats = -1;
/* Both ends stay open, so the end of xos-uplink shows only in its heartbeats. */
static int syncs[2] = { -1, -1 };

static int open_tap(const struct job *j)
{
	struct ifreq request = { .ifr_name = "eth0", .ifr_flags = IFF_TAP | IFF_NO_PI };
	int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);

	if (fd >= 0 && !ioctl(fd, TUNSETIFF, &request))
		return fd;
	job_warn(
		j,
		"the program cannot make outgoing connections (/dev/net/tun: %m); load the module tun and restart it");
	if (fd >= 0)
		close(fd);
	return -1;
}

/* Closes @script. */
static bool run_script(const char *tool, const char *option, const char *file_option, int script)
{
	char path[32];
	int status;

	snprintf(path, sizeof(path), "/proc/self/fd/%d", script);
	status = loop_tool((const char *[]){ tool, file_option, path, option, NULL });
	close(script);
	return !status;
}

static void run_ip(const struct job *j, const char *family, int script)
{
	if (!run_script("ip", family, "-batch", script))
		job_die(j,
			"cannot configure the program's network; check that iproute2 is installed");
}

/*
 * One listener receives the TCP connections to all other programs and to the name server. Listeners
 * on their ports would keep the program from using these ports itself. Nothing else is tracked.
 */
static void divert_calls(const struct job *j)
{
	int script = memfd_create("nft", 0);

	dprintf(script,
		"table ip xos {\n"
		"chain received { type filter hook prerouting priority raw; notrack; }\n"
		"chain sent { type filter hook output priority raw;\n"
		"  ip saddr " NET_SELF " ip daddr " NET_PROGRAMS "/%d accept\n"
		"  ip protocol tcp ip daddr " NET_DNS " accept\n"
		"  ip protocol tcp ip saddr " NET_DNS " accept; notrack; }\n"
		"chain calls { type nat hook output priority -100;\n"
		"  ip protocol tcp dnat to " NET_DNS ":%d; }\n"
		"}\n",
		NET_PROGRAMS_LEN, DIVERT_PORT);
	if (!run_script("nft", NULL, "-f", script))
		job_warn(
			j,
			"the program cannot reach other programs; install nftables and restart it");
}

static void configure_ipv4(const struct job *j, bool tap)
{
	int script = memfd_create("ip", 0);

	dprintf(script, "link set lo up\naddress add " NET_SELF "%s\n",
		tap ? "/24 dev eth0" : " dev lo");
	if (tap)
		dprintf(script, "link set eth0 mtu %d up\nroute add default via " NET_MACHINE "\n",
			NET_MTU);
	dprintf(script, "route add local " NET_DNS " dev lo src " NET_SELF "\n");
	dprintf(script, "route add local " NET_PROGRAMS "/%d dev lo src " NET_SELF "\n",
		NET_PROGRAMS_LEN);
	if (j->spec.source == WIRE_PROG_SOURCE_CLIENT)
		dprintf(script, CLIENT_ROUTES("127.0.0.0/8", NET_SERVER));
	run_ip(j, "-4", script);
}

static void configure_ipv6(const struct job *j, bool tap)
{
	int script = memfd_create("ip", 0);

	if (tap) {
		file_put(AT_FDCWD, "/proc/sys/net/ipv6/conf/eth0/accept_ra", "0");
		dprintf(script, "address add " NET_SELF6 "/64 dev eth0 nodad\n");
		dprintf(script, "route add default via " NET_MACHINE6 "\n");
	}
	if (j->spec.source == WIRE_PROG_SOURCE_CLIENT)
		dprintf(script, CLIENT_ROUTES("::1", NET_SERVER6));
	run_ip(j, "-6", script);
}

static int bound_socket(const struct job *j, int type, uint16_t port)
{
	int fd = socket(AF_INET, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	struct xos_addr addr;

	xos_addr_parse(NET_DNS, port, &addr);
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int)) ||
	    socket_bind(fd, &addr) || (type == SOCK_STREAM && listen(fd, SOMAXCONN)))
		job_die(j, "cannot listen in the program's network: %m");
	return fd;
}

/* xos-uplink is installed beside this program. The user of an image is no account of the machine. */
static _Noreturn void exec_uplink(const struct job *j, int machine, int input, int tap, int sync)
{
	char path[PATH_MAX + sizeof("xos-uplink")] = "/", uid[16], gid[16], channel[16];
	char ports[WIRE_PROG_TEXT_MAX + 1] = "";

	snprintf(uid, sizeof(uid), "%u", j->image ? IMAGE_ID_BASE : j->uid);
	snprintf(gid, sizeof(gid), "%u", j->image ? IMAGE_ID_BASE : j->gid);
	snprintf(channel, sizeof(channel), "%d", sync);
	if (j->spec.local_ports.len)
		memcpy(ports, j->spec.local_ports.data, j->spec.local_ports.len);
	if (readlink("/proc/self/exe", path, PATH_MAX) > 0 && !setns(machine, CLONE_NEWNET) &&
	    dup2(input, STDIN_FILENO) >= 0 && dup2(tap, STDOUT_FILENO) >= 0 &&
	    !close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC) &&
	    (sync < 0 || !fcntl(sync, F_SETFD, 0))) {
		memcpy(strrchr(path, '/'), "/xos-uplink", sizeof("/xos-uplink"));
		execl(path, "xos-uplink", uid, gid, ports, channel, NULL);
	}
	job_die(j, "cannot execute %s: %m; reinstall XOS", path);
}

static void start_uplink(const struct job *j, int machine, int tap)
{
	int ends[2];

	if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) ||
	    (spec_syncs(&j->spec) && socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, syncs)))
		job_die(j, "cannot create a descriptor: %m");
	if (!job_fork(j))
		exec_uplink(j, machine, ends[0], tap, syncs[1]);
	heartbeats = ends[1];
	close(ends[0]);
	close(tap);
}

int network_sync_channel(void)
{
	return syncs[0];
}

void network_start(const struct job *j)
{
	int machine = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC), tap;

	if (machine < 0 || unshare(CLONE_NEWNET))
		job_die(j, "cannot create a network namespace: %m");
	if (!file_put(AT_FDCWD, "/proc/sys/net/ipv4/ip_unprivileged_port_start", "0"))
		perror("xos-runner: cannot allow ports below 1024");
	tap = open_tap(j);
	configure_ipv4(j, tap >= 0);
	if (!socket_ipv6_disabled())
		configure_ipv6(j, tap >= 0);
	if (tap >= 0)
		start_uplink(j, machine, tap);
	close(machine);
	divert_calls(j);
	job_pass(j, WIRE_RUN_ROLE_DNS, bound_socket(j, SOCK_DGRAM, NET_DNS_PORT));
	job_pass(j, WIRE_RUN_ROLE_CALLS, bound_socket(j, SOCK_STREAM, DIVERT_PORT));
}

/* Process 1 gets no SIGPIPE. */
bool network_failed(void)
{
	int unread = 0;

	return heartbeats >= 0 &&
	       (write(heartbeats, "", 1) < 0 || ioctl(heartbeats, FIONREAD, &unread) ||
		unread > UPLINK_MISSED_MAX);
}

int network_socket(const struct job *j)
{
	int fd = socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK);

	/* The option covers both families. */
	if (fd >= 0 && j->spec.source == WIRE_PROG_SOURCE_CLIENT &&
	    setsockopt(fd, IPPROTO_IP, IP_TRANSPARENT, &(int){ 1 }, sizeof(int)))
		job_die(j, "cannot connect from the addresses of clients: %m");
	return fd;
}

/* A program without a host name predates NET_DOMAIN, so its short names keep their meaning. */
void network_resolv_conf(const struct job *j, FILE *out)
{
	FILE *in = fopen("/etc/resolv.conf", "re");
	char line[1024] = "", search[sizeof(line)] = "";

	/* The C library's default is the domain of the host name. */
	if (!gethostname(line, sizeof(line) - 1))
		sscanf(line, "%*[^.].%1000s", search);
	fputs("nameserver " NET_DNS "\n", out);
	while (in && fgets(line, sizeof(line), in)) {
		sscanf(line, "search %1000[^\n#;]", search);
		sscanf(line, "domain %1000s", search);
		if (!strncmp(line, "options", strlen("options")))
			fprintf(out, "%.*s\n", (int)strcspn(line, "\n"), line);
	}
	if (in)
		fclose(in);
	fprintf(out,
		j->spec.hostname.len ? "search " NET_DOMAIN " " NET_HOSTS "." NET_DOMAIN " %s\n" :
				       "search %s " NET_DOMAIN "\n",
		search);
}
