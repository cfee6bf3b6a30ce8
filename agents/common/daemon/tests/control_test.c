// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <common/daemon/control.h>
#include <common/wire/generated/control.h>

#define PAGES	40
#define PAGE	(60 * 1024)
#define ANSWERS 3

/* A long answer under way. */
struct answer {
	struct control_wait wait;
	struct control_client *client;
	uint32_t seq;
	int page;
};

/* A server in this process, clients in children that report by exit status. */
struct fixture {
	struct env_uv *env;
	struct control_server *server;
	char dir[32];
	char path[64];
	int children;
	/* how many descriptors there may be while a child runs, when set */
	struct rlimit none;
	struct answer answer[ANSWERS];
	int answers;
	/* who wait at the same time, and how many of them were called */
	struct control_wait wait[3];
	struct control_client *client;
	int called;
	bool in_request;
	int closed;
	int closed_in_request;
};

static void say_page(void *ctx)
{
	static uint8_t room[CONTROL_MSG_MAX], value[PAGE];
	struct buf b = buf_of(room, sizeof(room));
	struct wire_ctl_key_item m = { .value = bytes_of(value, sizeof(value)) };
	struct answer *a = ctx;

	m.seq = a->seq;
	if (!control_client_open(a->client) || a->page == PAGES) {
		control_done(a->client, a->seq, 0, NULL);
		control_client_put(a->client);
		a->client = NULL;
		return;
	}
	a->page++;
	assert_int_equal(wire_ctl_key_item_encode(&m, &b), 0);
	control_send(a->client, buf_bytes(&b));
	control_on_drain(a->client, &a->wait);
}

static void begin_pages(struct fixture *f, struct control_client *client, uint32_t seq)
{
	struct answer *a = &f->answer[f->answers++];

	assert_true(f->answers <= ANSWERS);
	*a = (struct answer){ .client = control_client_get(client), .seq = seq };
	a->wait = (struct control_wait){ .drained = say_page, .ctx = a };
	say_page(a);
}

/* The first one ends the second one, which is not called any more. */
static void called(void *ctx)
{
	struct fixture *f = ctx;

	control_wait_stop(&f->wait[1]);
	if (++f->called < 2)
		return;
	control_done(f->client, 1, 0, NULL);
	control_client_put(f->client);
}

static void wait_three(struct fixture *f, struct control_client *client)
{
	f->client = control_client_get(client);
	for (int i = 0; i < 3; i++) {
		f->wait[i] = (struct control_wait){ .drained = called, .ctx = f };
		control_on_drain(client, &f->wait[i]);
	}
	assert_int_equal(f->called, 0);
}

/* What a descriptor that came along leads to. */
static void answer_fd(struct control_client *client, uint32_t seq, int fd)
{
	char text[16] = { 0 };

	if (read(fd, text, sizeof(text) - 1) < 0)
		text[0] = 0;
	close(fd);
	control_done(client, seq, -EPERM, "read %s", text);
}

static void request(void *ctx, struct control_client *client, uint16_t type, struct bytes msg,
		    int fd)
{
	struct wire_ctl_key_range range;
	struct wire_ctl_status status;
	struct fixture *f = ctx;

	f->in_request = true;
	if (type == WIRE_CTL_STATUS && !wire_ctl_status_decode(msg, &status)) {
		if (fd >= 0)
			answer_fd(client, status.seq, fd);
		else
			control_done(client, status.seq, -ENOENT, NULL);
	} else if (type == WIRE_CTL_KEY_RANGE && !wire_ctl_key_range_decode(msg, &range)) {
		begin_pages(f, client, range.seq);
	} else if (type == WIRE_CTL_ATTR_SHOW) {
		wait_three(f, client);
	} else if (type == WIRE_CTL_LOG_SHOW) {
		CONTROL_SAY(client, 1, ctl_done, .error = 0);
		control_done(client, 2, 0, NULL);
	}
	f->in_request = false;
}

static void closed(void *ctx, struct control_client *client)
{
	struct fixture *f = ctx;

	f->closed++;
	f->closed_in_request += f->in_request;
}

static int child_connect(const struct fixture *f)
{
	struct sockaddr_un sun = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_SEQPACKET, 0);

	strcpy(sun.sun_path, f->path);
	if (fd < 0 || connect(fd, (struct sockaddr *)&sun, sizeof(sun)))
		_exit(90);
	return fd;
}

static bool recv_done(int fd, struct wire_ctl_done *done, int *items)
{
	static uint8_t room[CONTROL_MSG_MAX];
	struct wire_header h;
	ssize_t n;

	for (*items = 0; (n = recv(fd, room, sizeof(room), 0)) > 0; (*items)++) {
		struct bytes msg = bytes_of(room, (size_t)n);

		if (wire_header_decode(msg, &h))
			return false;
		if (h.type == WIRE_CTL_DONE)
			return !wire_ctl_done_decode(msg, done);
	}
	return false;
}

static void send_status(int fd, uint32_t seq, int pass)
{
	union {
		char room[CMSG_SPACE(sizeof(int))];
		struct cmsghdr align;
	} control = { { 0 } };
	struct wire_ctl_status m = { .seq = seq };
	uint8_t room[64];
	struct buf b = buf_of(room, sizeof(room));
	struct iovec iov = { .iov_base = room };
	struct msghdr mh = { .msg_iov = &iov, .msg_iovlen = 1 };
	struct cmsghdr *cm = &control.align;

	if (wire_ctl_status_encode(&m, &b))
		_exit(91);
	iov.iov_len = b.len;
	if (pass >= 0) {
		mh.msg_control = &control;
		mh.msg_controllen = sizeof(control);
		cm->cmsg_level = SOL_SOCKET;
		cm->cmsg_type = SCM_RIGHTS;
		cm->cmsg_len = CMSG_LEN(sizeof(int));
		memcpy(CMSG_DATA(cm), &pass, sizeof(int));
	}
	if (sendmsg(fd, &mh, 0) < 0)
		_exit(92);
}

/* The children; each returns 0 when it saw what it should. */

static int child_simple(const struct fixture *f)
{
	struct wire_ctl_done done;
	int fd = child_connect(f), items;

	send_status(fd, 7, -1);
	return !(recv_done(fd, &done, &items) && !items && done.seq == 7 && done.error == ENOENT &&
		 bytes_eq(done.text, bytes_str("No such file or directory")));
}

static int child_pass_fd(const struct fixture *f)
{
	struct wire_ctl_done done;
	int fd = child_connect(f), items, p[2];

	if (pipe(p) || write(p[1], "hello", 5) != 5)
		return 1;
	send_status(fd, 8, p[0]);
	return !(recv_done(fd, &done, &items) && done.error == EPERM &&
		 bytes_eq(done.text, bytes_str("read hello")));
}

/* Two messages of one turn come together to who can take them so. */
static int child_packs(const struct fixture *f)
{
	struct wire_ctl_packs packs = { .seq = 0 };
	struct wire_ctl_log_show show = { .seq = 1 };
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));
	int fd = child_connect(f);
	size_t len = 0;
	ssize_t n;

	if (wire_ctl_log_show_encode(&show, &b) || send(fd, b.data, b.len, 0) < 0 ||
	    recv(fd, room, sizeof(room), 0) != recv(fd, room, sizeof(room), 0))
		return 1;
	b.len = 0;
	if (wire_ctl_packs_encode(&packs, &b) || send(fd, b.data, b.len, 0) < 0)
		return 2;
	b.len = 0;
	if (wire_ctl_log_show_encode(&show, &b) || send(fd, b.data, b.len, 0) < 0)
		return 3;
	n = recv(fd, room, sizeof(room), 0);
	return n <= 0 || wire_frame_len(bytes_of(room, (size_t)n), &len) || (size_t)n != 2 * len;
}

static int child_garbage(const struct fixture *f)
{
	int fd = child_connect(f);
	char c;

	if (send(fd, "nonsense", 8, 0) != 8)
		return 1;
	return recv(fd, &c, 1, 0) != 0;
}

static bool ask_pages(int fd, uint32_t seq)
{
	struct wire_ctl_key_range m = { .seq = seq };
	uint8_t room[128];
	struct buf b = buf_of(room, sizeof(room));

	return !wire_ctl_key_range_encode(&m, &b) && send(fd, b.data, b.len, 0) >= 0;
}

/* Reads only after the server had to queue. */
static int child_pages(const struct fixture *f)
{
	struct wire_ctl_done done;
	int fd = child_connect(f), items;

	if (!ask_pages(fd, 9))
		return 1;
	usleep(200000);
	return !(recv_done(fd, &done, &items) && items == PAGES && !done.error);
}

/* Several long answers at once. */
static int child_many_pages(const struct fixture *f)
{
	int fd = child_connect(f), items, sum = 0;
	struct wire_ctl_done done;

	for (uint32_t i = 0; i < ANSWERS; i++) {
		if (!ask_pages(fd, i))
			return 1;
	}
	usleep(200000);
	for (int i = 0; i < ANSWERS; i++) {
		if (!recv_done(fd, &done, &items) || done.error)
			return 2;
		sum += items;
	}
	return sum != ANSWERS * PAGES;
}

static int child_leaves(const struct fixture *f)
{
	int fd = child_connect(f);

	if (!ask_pages(fd, 9) || !ask_pages(fd, 10))
		return 1;
	usleep(200000);
	return 0;
}

/* The reply fails, and only that tells the server to close the connection. */
static int child_refuses_reply(const struct fixture *f)
{
	struct pollfd p = { .fd = child_connect(f) };

	shutdown(p.fd, SHUT_RD);
	send_status(p.fd, 7, -1);
	return poll(&p, 1, 60000) != 1 || !(p.revents & POLLHUP);
}

static int child_three_wait(const struct fixture *f)
{
	struct wire_ctl_attr_show m = { .seq = 1 };
	struct wire_ctl_done done;
	int fd = child_connect(f), items;
	uint8_t room[128];
	struct buf b = buf_of(room, sizeof(room));

	if (wire_ctl_attr_show_encode(&m, &b) || send(fd, b.data, b.len, 0) < 0)
		return 1;
	return !recv_done(fd, &done, &items);
}

static int begin_largest(const struct fixture *f)
{
	struct wire_ctl_fragment m = { .total = WIRE_CTL_MESSAGE_MAX, .data = bytes_str("x") };
	int fd = child_connect(f);
	uint8_t mem[128];
	struct buf b = buf_of(mem, sizeof(mem));

	/* The second reply comes after the server has read the fragment. */
	if (wire_ctl_fragment_encode(&m, &b) || send(fd, b.data, b.len, 0) < 0 || child_simple(f) ||
	    child_simple(f))
		_exit(93);
	return fd;
}

static int child_large_waits(const struct fixture *f)
{
	struct pollfd last = { .events = POLLIN };
	int first = begin_largest(f), items;
	struct wire_ctl_done done;

	for (size_t i = 0;
	     i < CLIENT_MEMORY_DEFAULT / CLIENT_MEMORY_UPLOAD_PART / WIRE_CTL_MESSAGE_MAX; i++)
		last.fd = begin_largest(f);
	send_status(last.fd, 7, -1);
	if (poll(&last, 1, 100))
		return 1;
	close(first);
	return !recv_done(last.fd, &done, &items) || done.seq != 7;
}

static void child_ended(void *ctx, int signo)
{
	struct fixture *f = ctx;
	int status;

	while (waitpid(-1, &status, WNOHANG) > 0) {
		assert_true(WIFEXITED(status));
		assert_int_equal(WEXITSTATUS(status), 0);
		if (!--f->children)
			env_uv_stop(f->env, 0);
	}
}

static void run_child(struct fixture *f, int (*child)(const struct fixture *f))
{
	struct env_uv_signal *signal;
	int go[2];
	char c;

	assert_int_equal(env_uv_signal_add(f->env, SIGCHLD, child_ended, f, &signal), 0);
	f->children = 1;
	assert_int_equal(pipe(go), 0);
	if (!fork()) {
		close(go[1]);
		_exit(read(go[0], &c, 1) || child(f));
	}
	if (f->none.rlim_max)
		assert_int_equal(setrlimit(RLIMIT_NOFILE, &f->none), 0);
	close(go[0]);
	close(go[1]);
	assert_int_equal(env_uv_run(f->env), 0);
	env_uv_signal_del(signal);
}

static int setup(void **state)
{
	struct control_config config = { .gid = (gid_t)-1, .request = request, .closed = closed };
	struct env_uv_config env_config = { .timers_max = 0 };
	struct fixture *f = calloc(1, sizeof(*f));

	strcpy(f->dir, "/tmp/control-test-XXXXXX");
	if (!mkdtemp(f->dir))
		return -1;
	snprintf(f->path, sizeof(f->path), "%s/sock", f->dir);
	config.path = f->path;
	config.ctx = f;
	*state = f;
	return env_uv_create(&env_config, &f->env) ||
	       control_server_create(f->env, &config, &f->server);
}

static int teardown(void **state)
{
	struct fixture *f = *state;
	int err;

	control_server_destroy(f->server);
	env_uv_destroy(f->env);
	err = rmdir(f->dir);
	free(f);
	return err;
}

static void test_answers(void **state)
{
	struct fixture *f = *state;

	run_child(f, child_simple);
	run_child(f, child_pass_fd);
	assert_int_equal(control_counters(f->server)->requests, 2);
}

static void test_packs(void **state)
{
	run_child(*state, child_packs);
}

static void test_garbage_closes(void **state)
{
	struct fixture *f = *state;

	run_child(f, child_garbage);
	assert_int_equal(control_counters(f->server)->malformed, 1);
}

static void test_pages_wait_for_reader(void **state)
{
	struct fixture *f = *state;

	run_child(f, child_pages);
	assert_int_equal(f->answer[0].page, PAGES);
	assert_int_equal(control_counters(f->server)->overflow, 0);
}

static void test_long_answers_at_once(void **state)
{
	struct fixture *f = *state;

	run_child(f, child_many_pages);
	assert_int_equal(f->answers, ANSWERS);
	assert_int_equal(control_counters(f->server)->overflow, 0);
}

static void test_wait_stops(void **state)
{
	struct fixture *f = *state;

	run_child(f, child_three_wait);
	assert_int_equal(f->called, 2);
}

static void test_client_that_leaves(void **state)
{
	struct fixture *f = *state;

	run_child(f, child_leaves);
	run_child(f, child_simple);
	for (int i = 0; i < f->answers; i++) {
		assert_null(f->answer[i].client);
		assert_true(f->answer[i].page < PAGES);
	}
	assert_int_equal(f->answers, 2);
}

/* The callback frees the request that is being answered. */
static void test_failed_send_runs_no_callback(void **state)
{
	struct fixture *f = *state;

	run_child(f, child_refuses_reply);
	assert_int_equal(f->closed, 1);
	assert_int_equal(f->closed_in_request, 0);
}

static void test_large_request_waits_for_memory(void **state)
{
	struct fixture *f = *state;

	run_child(f, child_large_waits);
	assert_int_equal(control_counters(f->server)->large_waits, 1);
}

static void descriptors_again(void *ctx)
{
	const struct rlimit *old = ctx;

	assert_int_equal(setrlimit(RLIMIT_NOFILE, old), 0);
}

/* Without a descriptor for it a client waits, and the loop does not turn for nothing. */
static void test_no_descriptors(void **state)
{
	struct fixture *f = *state;
	struct rlimit old;
	struct env_timer timer = { .fire = descriptors_again, .ctx = &old };

	assert_int_equal(getrlimit(RLIMIT_NOFILE, &old), 0);
	f->none = old;
	f->none.rlim_cur = 3;
	env_timer_set(env_uv_env(f->env), &timer, 3 * CONTROL_PAUSE_NS / 2);
	run_child(f, child_simple);
	assert_in_range(control_counters(f->server)->accept_failed, 1, 10);
	assert_int_equal(control_counters(f->server)->requests, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_answers, setup, teardown),
		cmocka_unit_test_setup_teardown(test_packs, setup, teardown),
		cmocka_unit_test_setup_teardown(test_garbage_closes, setup, teardown),
		cmocka_unit_test_setup_teardown(test_pages_wait_for_reader, setup, teardown),
		cmocka_unit_test_setup_teardown(test_long_answers_at_once, setup, teardown),
		cmocka_unit_test_setup_teardown(test_wait_stops, setup, teardown),
		cmocka_unit_test_setup_teardown(test_client_that_leaves, setup, teardown),
		cmocka_unit_test_setup_teardown(test_failed_send_runs_no_callback, setup, teardown),
		cmocka_unit_test_setup_teardown(test_no_descriptors, setup, teardown),
		cmocka_unit_test_setup_teardown(test_large_request_waits_for_memory, setup,
						teardown),
	};

	return cmocka_run_group_tests_name("control", tests, NULL, NULL);
}
