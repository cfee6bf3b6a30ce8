// SPDX-License-Identifier: GPL-2.0-or-later
/* Live sockets in repair mode, in a network of their own; moves between machines are tools/testing/host/repair.sh. */
#include <seccomp.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <linux/tcp.h>
#include <net/if.h>
#include <netinet/in.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/env/socket.h>
#include <handoffd/repair.h>

#define DUMPS	 3000
#define UNSENT	 65536
#define SENT_MAX (8 << 20)

static uint8_t scratch[REPAIR_SCRATCH_LEN], record[WIRE_DS_RECORD_MAX];
static bool alone;

static uint8_t pattern(size_t at)
{
	return (uint8_t)(at ^ at >> 8 ^ at >> 16);
}

/* Needs root: then there is a loopback device that nobody else uses. */
static int group_setup(void **state)
{
	struct ifreq lo = { .ifr_name = "lo", .ifr_flags = IFF_UP };
	int fd;

	if (geteuid() || unshare(CLONE_NEWNET))
		return 0;
	fd = socket(AF_INET6, SOCK_DGRAM, 0);
	alone = fd >= 0 && !ioctl(fd, SIOCSIFFLAGS, &lo);
	close(fd);
	return 0;
}

static const char *loopback = "::1";

static void connect_pair(int *client, int *server)
{
	int l = socket_dual_stack(SOCK_STREAM);
	struct xos_addr at;

	if (!alone)
		skip();
	assert_int_equal(xos_addr_parse(loopback, 0, &at), 0);
	assert_int_equal(socket_bind(l, &at), 0);
	assert_int_equal(listen(l, 1), 0);
	assert_int_equal(socket_local(l, &at), 0);
	*client = socket_dual_stack(SOCK_STREAM);
	assert_int_equal(socket_connect(*client, &at), 0);
	*server = accept4(l, NULL, NULL, SOCK_NONBLOCK);
	assert_true(*server >= 0);
	close(l);
}

static void dump(int fd, struct wire_ds_tcp *r)
{
	struct buf out = buf_of(record, sizeof(record));
	struct repair_why why;
	int err = -EAGAIN;

	/* It may give up on a client that sends without a pause. */
	for (int i = 0; i < 10 && err == -EAGAIN; i++)
		err = repair_dump(fd, scratch, &out, &why);
	assert_int_equal(err, 0);
	assert_int_equal(wire_ds_tcp_decode(buf_bytes(&out), r), 0);
}

/* The server's end is taken down and made anew, as on another machine; it is still in repair mode. */
static void connect_moved(int *client, int *server, struct wire_ds_tcp *r)
{
	struct repair_why why;

	connect_pair(client, server);
	dump(*server, r);
	close(*server);
	assert_int_equal(repair_restore(r, server, &why), 0);
}

static atomic_bool done;

static void *client_sends(void *arg)
{
	uint8_t data[100];
	size_t at = 0;

	while (!done) {
		for (size_t i = 0; i < sizeof(data); i++)
			data[i] = pattern(at + i);
		if (send(*(int *)arg, data, sizeof(data), MSG_NOSIGNAL) != sizeof(data))
			break;
		at += sizeof(data);
	}
	return NULL;
}

/* What came and was not read is all in the copy, whatever comes meanwhile. */
static void a_copy_is_of_one_moment(void **state)
{
	int client, server, on = 1, window = 65536;
	static uint8_t in[1 << 20];
	struct wire_ds_tcp r;
	uint32_t first;
	pthread_t t;
	size_t read = 0;

	connect_pair(&client, &server);
	setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	setsockopt(server, SOL_SOCKET, SO_RCVBUF, &window, sizeof(window));
	dump(server, &r);
	assert_int_equal(repair_undo(server), 0);
	first = r.rcv_seq;
	done = false;
	assert_int_equal(pthread_create(&t, NULL, client_sends, &client), 0);
	for (int i = 0; i < DUMPS; i++) {
		ssize_t n;

		dump(server, &r);
		assert_int_equal(repair_undo(server), 0);
		assert_int_equal(r.rcv_seq - first, read);
		for (size_t j = 0; j < r.rcv_queue.len; j++)
			assert_int_equal(r.rcv_queue.data[j], pattern(read + j));
		n = recv(server, in, sizeof(in), MSG_DONTWAIT);
		read += n > 0 ? (size_t)n : 0;
	}
	assert_true(read > 0);
	done = true;
	close(server);
	pthread_join(t, NULL);
	close(client);
}

/* A connection of a dead machine that nobody goes on with has not ended well. */
static void who_was_asked_gets_a_reset(void **state)
{
	struct wire_ds_tcp r;
	int client, server;
	char c;

	connect_moved(&client, &server, &r);
	assert_int_equal(repair_ask(server), 0);
	close(server);
	assert_int_equal(recv(client, &c, 1, 0), -1);
	assert_int_equal(errno, ECONNRESET);
	close(client);
}

static void system_allows(const char *unsent)
{
	int fd = open("/proc/sys/net/ipv4/tcp_notsent_lowat", O_WRONLY);

	if (fd < 0 || write(fd, unsent, strlen(unsent)) < 0)
		skip();
	close(fd);
}

static size_t fill(int fd)
{
	static uint8_t data[100000];
	size_t at = 0;

	while (at < SENT_MAX) {
		ssize_t n;

		for (size_t i = 0; i < sizeof(data); i++)
			data[i] = pattern(at + i);
		n = send(fd, data, sizeof(data), MSG_DONTWAIT | MSG_NOSIGNAL);
		if (n <= 0)
			break;
		at += (size_t)n;
	}
	return at;
}

/* A program had more to send than the next machine's TCP would take from one. */
static void what_was_never_sent_moves_whole(void **state)
{
	int client, server, unsent = UNSENT;
	struct repair_why why;
	struct wire_ds_tcp r;
	size_t len, at = 0;
	uint8_t in[4096];
	ssize_t n;

	connect_pair(&client, &server);
	setsockopt(server, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent, sizeof(unsent));
	len = fill(server);
	/* Until nothing is on its way. */
	usleep(100000);
	dump(server, &r);
	assert_true(r.unsent > 2 * 4096);
	close(server);
	system_allows("4096");
	assert_int_equal(repair_restore(&r, &server, &why), 0);
	assert_int_equal(repair_thaw(server, &r, &why), 0);
	assert_int_equal(shutdown(server, SHUT_WR), 0);
	while ((n = recv(client, in, sizeof(in), 0)) > 0) {
		for (ssize_t i = 0; i < n; i++)
			assert_int_equal(in[i], pattern(at + (size_t)i));
		at += (size_t)n;
	}
	assert_int_equal(n, 0);
	assert_int_equal(at, len);
	close(client);
	close(server);
}

/* A program must not write on behind a gap. */
static void what_does_not_fit_ends_the_connection(void **state)
{
	static uint8_t tail[SENT_MAX], in[65536];
	struct repair_why why;
	struct wire_ds_tcp r;
	int client, server;
	ssize_t n;

	connect_moved(&client, &server, &r);
	r.snd_queue = bytes_of(tail, sizeof(tail));
	r.unsent = sizeof(tail);
	assert_int_equal(repair_thaw(server, &r, &why), -EAGAIN);
	assert_int_equal(send(server, in, 1, MSG_NOSIGNAL), -1);
	while ((n = recv(client, in, sizeof(in), 0)) > 0)
		;
	assert_int_equal(n, -1);
	assert_int_equal(errno, ECONNRESET);
	close(client);
	close(server);
}

static void no_window_scaling_stays_so(void **state)
{
	struct wire_ds_tcp r;
	struct repair_why why;
	int client, server;

	connect_pair(&client, &server);
	dump(server, &r);
	close(server);
	r.options &= ~TCPI_OPT_WSCALE;
	assert_int_equal(repair_restore(&r, &server, &why), 0);
	dump(server, &r);
	assert_true(r.options & TCPI_OPT_WSCALE);
	assert_int_equal(r.rcv_wscale, 0);
	close(server);
	close(client);
}

/* The last test, because its filter stays. */
static void a_connection_moves_without_ipv6(void **state)
{
	const struct scmp_arg_cmp v6 = { .arg = 0, .op = SCMP_CMP_EQ, .datum_a = AF_INET6 };
	scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);

	assert_int_equal(seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(EAFNOSUPPORT),
						SCMP_SYS(socket), 1, &v6),
			 0);
	assert_int_equal(seccomp_load(filter), 0);
	seccomp_release(filter);
	loopback = socket_loopback();
	assert_string_equal(loopback, "127.0.0.1");
	what_was_never_sent_moves_whole(state);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_copy_is_of_one_moment),
		cmocka_unit_test(no_window_scaling_stays_so),
		cmocka_unit_test(who_was_asked_gets_a_reset),
		cmocka_unit_test(what_was_never_sent_moves_whole),
		cmocka_unit_test(what_does_not_fit_ends_the_connection),
		cmocka_unit_test(a_connection_moves_without_ipv6),
	};

	return cmocka_run_group_tests(tests, group_setup, NULL);
}
