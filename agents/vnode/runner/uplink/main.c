// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xos-uplink UID GID LOCAL-PORTS CHANNEL: turns a program's packets into socket calls of that account,
 * with libslirp. Standard output is the tap device. Standard input has the heartbeats of xos-runner.
 * CHANNEL is the descriptor on which the runner syncs the volume, or -1 if output does not wait for that.
 */
#include <err.h>
#include <grp.h>
#include <net/ethernet.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <slirp/libslirp.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#include <common/daemon/sandbox.h>
#include <common/wire/program_net.h>
#include <vnode/runner/frame.h>

/* libslirp 4.9 renames two calls for the sake of Windows; Debian 12 and 13 lack the new names. */
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

#define TAP		     STDOUT_FILENO
/* Frames that are read between two polls. */
#define BATCH		     64
/* No account has this real user ID, so the program cannot signal this process. */
#define REAL_UID	     0x6fffffff
/* libslirp answers the program's own probes. These find a dead peer within 30 s. */
#define KEEPALIVE_IDLE_S     10
#define KEEPALIVE_INTERVAL_S 5
#define KEEPALIVE_PROBES     4
#define SILENCE_MS	     ((KEEPALIVE_IDLE_S + KEEPALIVE_PROBES * KEEPALIVE_INTERVAL_S) * 1000)

/* The first entries of the poll set. Those of libslirp follow. */
enum { POLL_HEARTBEATS, POLL_TAP, POLL_SYNCED, POLL_SOCKETS };

/* The output barrier: @n frames wait for the sync that was requested on @channel after they were read. */
static struct {
	int channel;
	size_t n;
	size_t len[BATCH];
	uint8_t frame[BATCH][ETH_HLEN + NET_MTU];
} held;

static struct local_ports local_ports;
static struct pollfd *polled;
static size_t polled_n, polled_max;
/* The first of these is a connected socket at the end of its input. */
static int ended[2];

static ssize_t send_frame(const void *frame, size_t len, void *ctx)
{
	return write(TAP, frame, len);
}

static void bad_frame(const char *why, void *ctx)
{
	warnx("%s", why);
}

static int64_t now_ns(void *ctx)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000000LL + t.tv_nsec;
}

static void socket_opened(int fd, void *ctx)
{
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &(int){ KEEPALIVE_IDLE_S }, sizeof(int));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &(int){ KEEPALIVE_INTERVAL_S }, sizeof(int));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &(int){ KEEPALIVE_PROBES }, sizeof(int));
	setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &(int){ 1 }, sizeof(int));
}

/* Keep-alive pauses with data in flight. TCP_USER_TIMEOUT would also drop a peer that pauses its reads. */
static void reset_if_dead(int fd)
{
	struct tcp_info t;

	if (!getsockopt(fd, IPPROTO_TCP, TCP_INFO, &t, &(socklen_t){ sizeof(t) }) &&
	    t.tcpi_state != TCP_SYN_SENT && t.tcpi_retransmits &&
	    t.tcpi_last_ack_recv > SILENCE_MS &&
	    connect(fd, &(struct sockaddr){ .sa_family = AF_UNSPEC }, sizeof(struct sockaddr)))
		warn("cannot reset a connection");
}

/* The poll set is rebuilt in each iteration, so these two events need no action. */
static void socket_closed(int fd, void *ctx)
{
}

static void notify(void *ctx)
{
}

/* The only timer sends router advertisements, which static addresses do not need. */
static void *timer_new(SlirpTimerCb fire, void *arg, void *ctx)
{
	return NULL;
}

static void timer_mod(void *timer, int64_t expiry_ms, void *ctx)
{
}

static int add_poll(int fd, int events, void *ctx)
{
	if (polled_n == polled_max) {
		polled_max = 2 * polled_max + 16;
		polled = reallocarray(polled, polled_max, sizeof(*polled));
		if (!polled)
			err(1, "cannot watch %zu sockets", polled_max);
	}
	polled[polled_n].fd = fd;
	polled[polled_n].events = (short)((events & SLIRP_POLL_IN ? POLLIN : 0) |
					  (events & SLIRP_POLL_OUT ? POLLOUT : 0) |
					  (events & SLIRP_POLL_PRI ? POLLPRI : 0));
	return (int)polled_n++;
}

/*
 * libslirp passes a timeout on as an orderly end, and resets the program's connection if the socket
 * is closed without an error, which cuts off the response to a half-closed request. Reverse both.
 */
static int hung_up(const struct pollfd *p)
{
	int unread = 0, error;

	ioctl(p->fd, FIONREAD, &unread);
	if (unread)
		return p->events & POLLIN ? SLIRP_POLL_IN : SLIRP_POLL_OUT;
	if (p->events & POLLIN && p->revents & POLLERR)
		getsockopt(p->fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){ sizeof(error) });
	else if (!(p->events & POLLOUT))
		dup2(ended[0], p->fd);
	return SLIRP_POLL_HUP | SLIRP_POLL_ERR;
}

static int get_events(int i, void *ctx)
{
	int got = polled[i].revents;

	if (got & POLLHUP)
		return hung_up(&polled[i]);
	return (got & POLLIN ? SLIRP_POLL_IN : 0) | (got & POLLOUT ? SLIRP_POLL_OUT : 0) |
	       (got & POLLPRI ? SLIRP_POLL_PRI : 0) | (got & POLLERR ? SLIRP_POLL_ERR : 0);
}

static Slirp *create_stack(bool reaches_loopback)
{
	static const SlirpCb callbacks = { .send_packet = send_frame,
					   .guest_error = bad_frame,
					   .clock_get_ns = now_ns,
					   .timer_new = timer_new,
					   .timer_mod = timer_mod,
					   .register_poll_fd = socket_opened,
					   .unregister_poll_fd = socket_closed,
					   .notify = notify };
	SlirpConfig config = { .version = 4,
			       .in_enabled = true,
			       .vnetwork.s_addr = inet_addr(NET_PREFIX "0"),
			       .vnetmask.s_addr = inet_addr("255.255.255.0"),
			       .vhost.s_addr = inet_addr(NET_MACHINE),
			       .in6_enabled = true,
			       .vprefix_len = 64,
			       .if_mtu = NET_MTU,
			       .if_mru = NET_MTU,
			       .disable_host_loopback = !reaches_loopback,
			       .disable_dns = true,
			       .disable_dhcp = true };

	inet_pton(AF_INET6, NET_PREFIX6, &config.vprefix_addr6);
	inet_pton(AF_INET6, NET_MACHINE6, &config.vhost6);
	return slirp_new(&config, &callbacks, NULL);
}

/* The new root is a directory from which no file of the machine can be reached. */
static void confine(uid_t uid, gid_t gid)
{
	char reason[SANDBOX_REASON_MAX];

	if (chroot("/proc/self/fdinfo") || chdir("/") || setgroups(0, NULL) || setgid(gid) ||
	    setresuid(REAL_UID, uid, REAL_UID))
		err(1, "cannot drop privileges");
	if (sandbox_enter(SANDBOX_AGENT, reason))
		errx(1, "%s", reason);
}

static void refuse(uint8_t *frame, size_t len)
{
	static bool reported[UINT16_MAX + 1];
	uint16_t port = frame_refuse(frame, len);

	send_frame(frame, len, NULL);
	if (!reported[port])
		warnx("refused a connection to port %u of the machine's loopback; allow it with the option 'local-ports'",
		      port);
	reported[port] = true;
}

static void read_frames(Slirp *stack)
{
	for (int i = 0; i < BATCH; i++) {
		uint8_t *frame = held.frame[held.n];
		ssize_t len = read(TAP, frame, sizeof(*held.frame));
		enum frame_kind kind;

		if (len <= 0)
			break;
		kind = frame_classify(frame, (size_t)len, &local_ports);
		if (kind == FRAME_REFUSED)
			refuse(frame, (size_t)len);
		else if (kind == FRAME_DROPPED)
			continue;
		else if (held.n || (kind == FRAME_OUTPUT && held.channel >= 0))
			held.len[held.n++] = (size_t)len;
		else
			slirp_input(stack, frame, (int)len);
	}
	if (held.n && write(held.channel, "", 1) != 1)
		err(1, "cannot request a sync of the volume");
}

static void release_frames(Slirp *stack)
{
	if (read(held.channel, &(char){ 0 }, 1) != 1)
		_exit(0);
	for (size_t i = 0; i < held.n; i++)
		slirp_input(stack, held.frame[i], (int)held.len[i]);
	held.n = 0;
}

int main(int argc, char **argv)
{
	Slirp *stack = create_stack(argc > 3 && local_ports_parse(argv[3], &local_ports));
	char heartbeats[64];

	if (argc < 3)
		errx(1, "only xos-runner starts this program");
	held.channel = argc > 4 ? (int)strtol(argv[4], NULL, 10) : -1;
	if (!stack || socketpair(AF_UNIX, SOCK_STREAM, 0, ended) || shutdown(ended[0], SHUT_RDWR))
		err(1, "cannot set up libslirp");
	signal(SIGPIPE, SIG_IGN);
	confine((uid_t)strtoul(argv[1], NULL, 10), (gid_t)strtoul(argv[2], NULL, 10));
	for (;;) {
		uint32_t timeout_ms = INT32_MAX;

		polled_n = 0;
		add_poll(STDIN_FILENO, SLIRP_POLL_IN, NULL);
		add_poll(TAP, held.n ? 0 : SLIRP_POLL_IN, NULL);
		add_poll(held.channel, SLIRP_POLL_IN, NULL);
		slirp_pollfds_fill(stack, &timeout_ms, add_poll, NULL);
		if (poll(polled, polled_n, (int)timeout_ms) < 0)
			err(1, "poll");
		/* Exit handlers, such as the leak check of a sanitizer, cannot run without files. */
		if (polled[POLL_HEARTBEATS].revents &&
		    read(STDIN_FILENO, heartbeats, sizeof(heartbeats)) <= 0)
			_exit(0);
		for (size_t i = POLL_SOCKETS; polled[POLL_HEARTBEATS].revents && i < polled_n; i++)
			reset_if_dead(polled[i].fd);
		if (polled[POLL_TAP].revents & POLLERR)
			errx(1, "the program's network interface was removed");
		slirp_pollfds_poll(stack, false, get_events, NULL);
		if (polled[POLL_SYNCED].revents)
			release_frames(stack);
		if (polled[POLL_TAP].revents && !held.n)
			read_frames(stack);
	}
}
