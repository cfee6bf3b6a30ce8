// SPDX-License-Identifier: GPL-2.0-or-later
/* The pipes of a control connection, with both real ends. The server runs only when a test lets it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/daemon/control_priv.h>
#include <common/wire/generated/control.h>
#include <libxos/client.h>

#define TIMEOUT_MS 60000
#define CALLS_MAX  1024
#define ROUNDS_MAX 10000
#define VALUE_MAX  (1024 * 1024)
#define LONG_VALUE (2 * PIPE_BUF)

/* The server answers a put with its value. @seen: the number of the last request that it got. */
struct fixture {
	struct env_uv *env;
	struct control_server *server;
	struct control_client *peer;
	char dir[32];
	char path[64];
	struct client client;
	struct client_request call[CALLS_MAX];
	uint32_t call_n;
	uint32_t seen;
	uint32_t served;
	struct env_timer after_request;
	uint32_t served_together;
	bool reordered;
	bool replied_at_once;
	bool open_after_reply;
	size_t echoed;
	_Atomic bool quit;
};

static uint8_t pattern[VALUE_MAX];
static int last_error;

static void request(void *ctx, struct control_client *client, uint16_t type, struct bytes msg,
		    int fd)
{
	struct wire_ctl_key_put m;
	struct fixture *f = ctx;

	assert_int_equal(wire_ctl_key_put_decode(msg, &m), 0);
	f->peer = client;
	f->reordered |= m.seq <= f->seen;
	f->seen = m.seq;
	f->served++;
	if (f->after_request.fire)
		env_timer_set(env_uv_env(f->env), &f->after_request, 0);
	CONTROL_SAY(client, m.seq, ctl_key_item, .value = m.value);
	control_done(client, m.seq, 0, NULL);
	f->replied_at_once = !client->packed;
	f->open_after_reply = control_client_open(client);
}

static int echo_check(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_key_item m;
	struct fixture *f = ctx;

	assert_int_equal(wire_ctl_key_item_decode(msg, &m), 0);
	assert_true(bytes_eq(m.value, bytes_of(pattern, m.value.len)));
	f->echoed += m.value.len;
	return 0;
}

static void call_done(struct client_request *req, int err)
{
	last_error = err ?: last_error;
}

static int put_begin(struct fixture *f, size_t len, bool wait)
{
	static uint8_t mem[VALUE_MAX + 256];
	struct client_request *req = &f->call[f->call_n++ % CALLS_MAX];
	struct wire_ctl_key_put m = { .seq = client_next_seq(&f->client),
				      .key = bytes_str("k"),
				      .value = bytes_of(pattern, len) };
	struct buf b = buf_of(mem, sizeof(mem));

	assert_int_equal(wire_ctl_key_put_encode(&m, &b), 0);
	*req = (struct client_request){ .item = echo_check, .ctx = f, .done = call_done };
	return client_begin(&f->client, req, buf_bytes(&b), wait);
}

/* The client counts as busy however slow this host is. */
static void put(struct fixture *f, size_t len)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	f->client.pipe.sent_ms = (uint64_t)t.tv_sec * 1000 + (uint64_t)t.tv_nsec / 1000000;
	assert_int_equal(put_begin(f, len, false), 0);
}

static void loop_stop(void *ctx)
{
	env_uv_stop(ctx, 0);
}

static void serve(struct fixture *f)
{
	struct env_timer timer = { .fire = loop_stop, .ctx = f->env };

	env_timer_set(env_uv_env(f->env), &timer, ENV_MS / 4);
	env_uv_run(f->env);
}

static void finish(struct fixture *f)
{
	for (int i = 0; f->client.under_way; i++) {
		assert_true(i < ROUNDS_MAX);
		serve(f);
		while (client_take(&f->client, false))
			;
	}
}

static void *serve_until_quit(void *ctx)
{
	struct fixture *f = ctx;

	while (!f->quit)
		serve(f);
	return NULL;
}

/* For calls that block. */
static void beside_server(struct fixture *f, void (*calls)(struct fixture *f))
{
	pthread_t thread;

	f->quit = false;
	assert_int_equal(pthread_create(&thread, NULL, serve_until_quit, f), 0);
	calls(f);
	f->quit = true;
	pthread_join(thread, NULL);
}

static void reply_pipe_ask(struct fixture *f)
{
	client_reply_pipe(&f->client);
}

static void become_busy(struct fixture *f)
{
	for (int i = 0; i < 2 * CLIENT_PIPE_REQUESTS; i++) {
		put(f, 1);
		finish(f);
	}
}

static int unread(int fd)
{
	int len;

	assert_int_equal(ioctl(fd, FIONREAD, &len), 0);
	return len;
}

static int setup(void **state)
{
	struct control_config config = { .gid = (gid_t)-1, .request = request };
	struct env_uv_config env_config = { .timers_max = 0 };
	struct fixture *f = calloc(1, sizeof(*f));

	strcpy(f->dir, "/tmp/pipe-test-XXXXXX");
	*state = f;
	if (!mkdtemp(f->dir))
		return -1;
	snprintf(f->path, sizeof(f->path), "%s/sock", f->dir);
	config.path = f->path;
	config.ctx = f;
	last_error = 0;
	/* As in an agent. */
	signal(SIGPIPE, SIG_IGN);
	return env_uv_create(&env_config, &f->env) ||
	       control_server_create(f->env, &config, &f->server) ||
	       client_open(&f->client, f->path, TIMEOUT_MS);
}

static int teardown(void **state)
{
	struct fixture *f = *state;
	int err;

	client_close(&f->client);
	control_server_destroy(f->server);
	env_uv_destroy(f->env);
	err = rmdir(f->dir);
	free(f);
	return err;
}

static void test_busy_client_uses_pipe(void **state)
{
	struct fixture *f = *state;

	put(f, 1);
	finish(f);
	assert_int_equal(control_counters(f->server)->pipes, 0);
	become_busy(f);
	assert_int_equal(control_counters(f->server)->pipes, 1);
	put(f, 100);
	assert_true(unread(f->client.pipe.fd[0]) > 100);
	finish(f);
	assert_int_equal(last_error, 0);
}

static void test_last_reply_does_not_wait(void **state)
{
	struct fixture *f = *state;

	put(f, 1);
	finish(f);
	assert_true(f->replied_at_once);
	/* As if an earlier request were still in flight. */
	f->peer->unanswered++;
	put(f, 1);
	finish(f);
	assert_false(f->replied_at_once);
}

static void count_served(void *ctx)
{
	struct fixture *f = ctx;

	f->served_together = f->served;
	f->after_request.fire = NULL;
}

static void test_pipelined_requests_are_read_together(void **state)
{
	struct fixture *f = *state;

	become_busy(f);
	f->served = 0;
	f->peer->unanswered += 2;
	f->after_request = (struct env_timer){ .fire = count_served, .ctx = f };
	for (int i = 0; i < 8; i++)
		put(f, 1);
	finish(f);
	assert_int_equal(f->served_together, 8);
}

static void test_reply_to_closed_client(void **state)
{
	struct fixture *f = *state;

	put(f, 1);
	client_close(&f->client);
	for (int i = 0; !f->served || f->server->slots.count; i++) {
		assert_true(i < ROUNDS_MAX);
		serve(f);
	}
	assert_true(f->open_after_reply);
}

/* A long request, and any that finds the pipe full, goes through the socket. */
static void test_order_across_pipe_and_socket(void **state)
{
	struct fixture *f = *state;

	become_busy(f);
	for (int before = 1; before < 40; before += 3) {
		for (int i = 0; i < before; i++)
			put(f, 1);
		put(f, LONG_VALUE);
		put(f, 1);
		finish(f);
	}
	assert_int_equal(f->served, f->call_n);
	assert_false(f->reordered);
}

static void test_held_requests_precede_the_end(void **state)
{
	struct fixture *f = *state;
	struct control_wait hold = { .drained = loop_stop, .ctx = f->env };

	become_busy(f);
	control_hold(f->peer, &hold);
	for (int i = 0; i < 8; i++)
		put(f, 1);
	serve(f);
	assert_int_equal(f->served, f->call_n - 8);
	/* The client sends no more, but the server can still reply. */
	client_pipe_close(&f->client.pipe);
	assert_int_equal(shutdown(f->client.fd, SHUT_WR), 0);
	control_release(f->peer, &hold);
	finish(f);
	assert_int_equal(f->served, f->call_n);
}

static void test_server_gone(void **state)
{
	struct fixture *f = *state;

	become_busy(f);
	beside_server(f, reply_pipe_ask);
	become_busy(f);
	control_server_destroy(f->server);
	f->server = NULL;
	signal(SIGPIPE, SIG_DFL);
	put(f, 1);
	usleep(2 * CLIENT_PIPE_BUSY_MS * 1000);
	assert_int_equal(put_begin(f, 1, false), -EPIPE);
	client_take(&f->client, true);
	assert_int_equal(last_error, -ECONNRESET);
}

/* The replies exceed the pipe, so reads end inside messages, also while the client waits to send. */
static void puts_of_all_sizes(struct fixture *f)
{
	size_t sum = 0;

	for (size_t len = 1; len <= VALUE_MAX; len += len / 16 + 1) {
		assert_int_equal(put_begin(f, len, true), 0);
		sum += len;
	}
	while (f->client.under_way)
		client_take(&f->client, true);
	assert_int_equal(f->echoed, sum);
}

static void test_replies_through_pipe(void **state)
{
	struct fixture *f = *state;

	beside_server(f, reply_pipe_ask);
	assert_int_not_equal(f->client.reply_fd, f->client.fd);
	beside_server(f, puts_of_all_sizes);
	assert_int_equal(last_error, 0);
	assert_int_equal(unread(f->client.fd), 0);
	assert_false(f->reordered);
}

static void test_no_reply_pipe_during_call(void **state)
{
	struct fixture *f = *state;

	put(f, 1);
	beside_server(f, reply_pipe_ask);
	assert_int_equal(f->client.reply_fd, f->client.fd);
	finish(f);
	assert_int_equal(last_error, 0);
}

static void test_silent_server(void **state)
{
	struct fixture *f = *state;

	f->client.timeout_ms = 10;
	client_reply_pipe(&f->client);
	assert_int_equal(put_begin(f, 1, false), -ECONNRESET);
}

static void socket_only_check(struct fixture *f)
{
	beside_server(f, reply_pipe_ask);
	become_busy(f);
	assert_int_equal(f->client.reply_fd, f->client.fd);
	assert_int_equal(f->client.pipe.state, CLIENT_PIPE_REFUSED);
	assert_int_equal(last_error, 0);
}

static void test_server_limit(void **state)
{
	struct fixture *f = *state;

	f->server->pipes = CONTROL_PIPES_MAX;
	socket_only_check(f);
	assert_int_equal(control_counters(f->server)->pipes_refused, 2);
}

static void test_few_descriptors(void **state)
{
	struct fixture *f = *state;
	struct rlimit old, low;

	assert_int_equal(getrlimit(RLIMIT_NOFILE, &old), 0);
	low = old;
	low.rlim_cur = 3 * (rlim_t)f->client.fd;
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &low), 0);
	socket_only_check(f);
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &old), 0);
}

static void test_wrong_descriptors(void **state)
{
	struct fixture *f = *state;
	struct control_pipe p = { 0 };
	int ends[2], file = open("/dev/null", O_RDONLY);

	put(f, 1);
	finish(f);
	assert_int_equal(pipe(ends), 0);
	assert_int_equal(control_pipe_open(f->peer, &p, -1, ENV_UV_READ, NULL), -EBADF);
	assert_int_equal(control_pipe_open(f->peer, &p, file, ENV_UV_READ, NULL), -EBADF);
	assert_int_equal(control_pipe_open(f->peer, &p, ends[1], ENV_UV_READ, NULL), -EBADF);
	assert_int_equal(control_pipe_open(f->peer, &p, dup(ends[0]), ENV_UV_READ, NULL), 0);
	assert_true(fcntl(p.fd, F_GETFL) & O_NONBLOCK);
	assert_int_equal(control_pipe_open(f->peer, &p, ends[0], ENV_UV_READ, NULL), -EEXIST);
	control_pipe_close(f->peer, &p);
	assert_int_equal(f->server->pipes, 0);
	assert_true(close(file) && close(ends[0]) && close(ends[1]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_busy_client_uses_pipe, setup, teardown),
		cmocka_unit_test_setup_teardown(test_last_reply_does_not_wait, setup, teardown),
		cmocka_unit_test_setup_teardown(test_pipelined_requests_are_read_together, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_reply_to_closed_client, setup, teardown),
		cmocka_unit_test_setup_teardown(test_order_across_pipe_and_socket, setup, teardown),
		cmocka_unit_test_setup_teardown(test_held_requests_precede_the_end, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_server_gone, setup, teardown),
		cmocka_unit_test_setup_teardown(test_replies_through_pipe, setup, teardown),
		cmocka_unit_test_setup_teardown(test_no_reply_pipe_during_call, setup, teardown),
		cmocka_unit_test_setup_teardown(test_silent_server, setup, teardown),
		cmocka_unit_test_setup_teardown(test_server_limit, setup, teardown),
		cmocka_unit_test_setup_teardown(test_few_descriptors, setup, teardown),
		cmocka_unit_test_setup_teardown(test_wrong_descriptors, setup, teardown),
	};

	for (size_t i = 0; i < sizeof(pattern); i++)
		pattern[i] = (uint8_t)(i % 251);
	return cmocka_run_group_tests_name("control_pipe", tests, NULL, NULL);
}
