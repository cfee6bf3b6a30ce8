// SPDX-License-Identifier: GPL-2.0-or-later
/* Calls of libxos against an agent that this test plays itself. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <libxos/xos.h>
#include <common/wire/generated/control.h>
#include <common/wire/generated/dctl.h>
#include <common/wire/generated/vctl.h>

#define SHORT_MS 20
#define LONG_MS	 60000

/* The agent's end: requests are numbered from 1, but for the first message. */
struct agent {
	const char *name;
	char dir[32];
	int listener;
	int fd;
	struct xos *x;
};

typedef int (*open_fn)(const char *run_dir, unsigned int timeout_ms, struct xos **out);

static void setup_as(struct agent *a, const char *name, open_fn open, unsigned int timeout_ms)
{
	struct sockaddr_un sun = { .sun_family = AF_UNIX };
	struct wire_ctl_packs packs;
	uint8_t room[64];
	ssize_t n;

	a->name = name;
	strcpy(a->dir, "/tmp/xos-client-XXXXXX");
	assert_non_null(mkdtemp(a->dir));
	snprintf(sun.sun_path, sizeof(sun.sun_path), "%s/%s.sock", a->dir, name);
	a->listener = socket(AF_UNIX, SOCK_SEQPACKET, 0);
	assert_int_equal(bind(a->listener, (struct sockaddr *)&sun, sizeof(sun)), 0);
	assert_int_equal(listen(a->listener, 1), 0);
	assert_int_equal(open(a->dir, timeout_ms, &a->x), 0);
	a->fd = accept(a->listener, NULL, NULL);
	assert_true(a->fd >= 0);
	n = recv(a->fd, room, sizeof(room), 0);
	assert_true(n > 0);
	assert_int_equal(wire_ctl_packs_decode(bytes_of(room, (size_t)n), &packs), 0);
}

static void setup(struct agent *a, unsigned int timeout_ms)
{
	setup_as(a, "xosd", xos_open, timeout_ms);
}

static void teardown(struct agent *a)
{
	char path[64];

	xos_close(a->x);
	close(a->fd);
	close(a->listener);
	snprintf(path, sizeof(path), "%s/%s.sock", a->dir, a->name);
	unlink(path);
	rmdir(a->dir);
}

static void say_item(const struct agent *a, uint32_t seq, const char *value)
{
	struct wire_ctl_key_item m = { .seq = seq, .value = bytes_str(value) };
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));

	assert_int_equal(wire_ctl_key_item_encode(&m, &b), 0);
	assert_int_equal(send(a->fd, b.data, b.len, 0), b.len);
}

static void say_done(const struct agent *a, uint32_t seq, int error)
{
	struct wire_ctl_done m = { .seq = seq, .error = (uint32_t)error };
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));

	assert_int_equal(wire_ctl_done_encode(&m, &b), 0);
	assert_int_equal(send(a->fd, b.data, b.len, 0), b.len);
}

/* An asynchronous read, and what became of it. */
struct get {
	char value[16];
	size_t len;
	int ended;
	int err;
	struct xos *x;
};

static void got(void *ctx, int err)
{
	struct get *g = ctx;

	g->ended++;
	g->err = err;
}

static void begin(struct agent *a, struct get *g, xos_done_fn done)
{
	*g = (struct get){ .len = sizeof(g->value), .x = a->x };
	assert_int_equal(xos_get_async(a->x, "k", 1, g->value, &g->len, done, g), 0);
}

/* What comes after the time of a call is no answer to the next one. */
static void test_late_answer(void **state)
{
	char value[16];
	size_t len = sizeof(value);
	struct agent a;

	setup(&a, SHORT_MS);
	assert_int_equal(xos_get(a.x, "a", 1, value, &len), -ETIMEDOUT);
	say_item(&a, 1, "late");
	say_done(&a, 1, 0);
	say_item(&a, 2, "right");
	say_done(&a, 2, 0);
	len = sizeof(value);
	assert_int_equal(xos_get(a.x, "b", 1, value, &len), 0);
	assert_int_equal(len, 5);
	assert_memory_equal(value, "right", 5);
	teardown(&a);
}

static void send_dir_result(const struct agent *a, uint32_t seq, const char *outcome)
{
	struct wire_dctl_summary m = { .seq = seq, .outcome = bytes_str(outcome) };
	uint8_t mem[256];
	struct buf b = buf_of(mem, sizeof(mem));

	assert_int_equal(wire_dctl_summary_encode(&m, &b), 0);
	assert_int_equal(send(a->fd, b.data, b.len, 0), b.len);
	say_done(a, seq, 0);
}

static struct wire_dctl_query receive_query(const struct agent *a)
{
	static uint8_t mem[256];
	ssize_t len = recv(a->fd, mem, sizeof(mem), MSG_DONTWAIT);
	struct wire_dctl_query m;

	assert_true(len > 0);
	assert_int_equal(wire_dctl_query_decode(bytes_of(mem, (size_t)len), &m), 0);
	return m;
}

static void test_partial_result_is_reported(void **state)
{
	struct xos_dir_answer answer;
	struct wire_dctl_query m;
	struct agent a;

	setup(&a, LONG_MS);
	send_dir_result(&a, 1, "partial");
	xos_accept_partial(a.x, 1);
	assert_int_equal(xos_dir_query(a.x, "s", "", NULL, NULL, NULL, &answer), 0);
	assert_true(receive_query(&a).partial);
	assert_true(answer.partial);
	send_dir_result(&a, 2, "limit-reached");
	xos_accept_partial(a.x, 0);
	assert_int_equal(xos_dir_query(a.x, "s", "limit 1", NULL, NULL, NULL, &answer), 0);
	assert_false(answer.partial);
	m = receive_query(&a);
	assert_true(m.strict && !m.partial);
	teardown(&a);
}

/* What was said of a call is not said of the next one, which is not even sent. */
static void test_words(void **state)
{
	struct wire_ctl_done done = { .seq = 1, .error = ENOENT, .has_text = true };
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));
	struct agent a;

	setup(&a, LONG_MS);
	done.text = bytes_str("there is none");
	assert_int_equal(wire_ctl_done_encode(&done, &b), 0);
	assert_int_equal(send(a.fd, b.data, b.len, 0), b.len);
	assert_int_equal(xos_del(a.x, "k", 1), -ENOENT);
	assert_string_equal(xos_error(a.x), "there is none");
	assert_int_equal(xos_del(a.x, "", 0), -EINVAL);
	assert_string_equal(xos_error(a.x), "");
	teardown(&a);
}

static void test_any_order(void **state)
{
	struct get g[3];
	struct agent a;

	setup(&a, LONG_MS);
	assert_int_equal(xos_timeout(a.x), -1);
	for (int i = 0; i < 3; i++)
		begin(&a, &g[i], got);
	assert_in_range(xos_timeout(a.x), 1, LONG_MS);
	say_item(&a, 3, "three");
	say_item(&a, 1, "one");
	say_done(&a, 3, 0);
	say_done(&a, 2, ENOENT);
	assert_int_equal(xos_dispatch(a.x), 0);
	assert_int_equal(g[0].ended, 0);
	assert_int_equal(g[1].err, -ENOENT);
	assert_int_equal(g[2].err, 0);
	assert_memory_equal(g[2].value, "three", 5);
	/* One that blocks lets the others end meanwhile. */
	say_done(&a, 1, 0);
	say_done(&a, 4, 0);
	assert_int_equal(xos_del(a.x, "k", 1), 0);
	assert_memory_equal(g[0].value, "one", 3);
	for (int i = 0; i < 3; i++)
		assert_int_equal(g[i].ended, 1);
	teardown(&a);
}

/* The second call ends late. The third one has waited behind it, but the first one has not. */
static void test_queued_call_gets_a_new_deadline(void **state)
{
	const int timeout_ms = 1000;
	struct get g[3];
	struct agent a;

	setup(&a, timeout_ms);
	for (size_t i = 0; i < 3; i++)
		begin(&a, &g[i], got);
	poll(NULL, 0, timeout_ms + 1);
	say_done(&a, 2, ENOENT);
	assert_int_equal(xos_dispatch(a.x), 0);
	assert_int_equal(g[0].err, -ETIMEDOUT);
	assert_int_equal(g[1].err, -ENOENT);
	assert_false(g[2].ended);
	teardown(&a);
}

static void test_time_over(void **state)
{
	struct agent a;
	struct get g;

	setup(&a, SHORT_MS);
	begin(&a, &g, got);
	while (!g.ended) {
		poll(NULL, 0, xos_timeout(a.x));
		assert_int_equal(xos_dispatch(a.x), 0);
	}
	assert_int_equal(g.err, -ETIMEDOUT);
	assert_int_equal(xos_timeout(a.x), -1);
	teardown(&a);
}

static void test_agent_gone(void **state)
{
	struct get g[2], after = { .len = 1 };
	struct agent a;

	setup(&a, LONG_MS);
	begin(&a, &g[0], got);
	begin(&a, &g[1], got);
	close(a.fd);
	assert_int_equal(xos_dispatch(a.x), -ECONNRESET);
	for (int i = 0; i < 2; i++) {
		assert_int_equal(g[i].ended, 1);
		assert_int_equal(g[i].err, -ECONNRESET);
	}
	assert_int_equal(xos_get_async(a.x, "k", 1, after.value, &after.len, got, &after),
			 -ECONNRESET);
	assert_int_equal(xos_del(a.x, "k", 1), -ECONNRESET);
	assert_int_equal(after.ended, 0);
	a.fd = -1;
	teardown(&a);
}

static void test_nonsense(void **state)
{
	struct agent a;
	struct get g;

	setup(&a, LONG_MS);
	begin(&a, &g, got);
	assert_int_equal(send(a.fd, "nonsense", 8, 0), 8);
	assert_int_equal(xos_dispatch(a.x), -EPROTO);
	assert_int_equal(g.err, -EPROTO);
	teardown(&a);
}

/* Begins another one, which it may, and waits for a third, which it may not. */
static void got_one(void *ctx, int err)
{
	static struct get next;
	struct get *g = ctx;

	got(g, err);
	next = (struct get){ .len = sizeof(next.value) };
	assert_int_equal(xos_del(g->x, "k", 1), -EDEADLK);
	assert_int_equal(xos_dispatch(g->x), -EDEADLK);
	assert_int_equal(xos_get_async(g->x, "k", 1, next.value, &next.len, got, g), 0);
}

static void test_from_inside(void **state)
{
	struct agent a;
	struct get g;

	setup(&a, LONG_MS);
	begin(&a, &g, got_one);
	say_done(&a, 1, 0);
	assert_int_equal(xos_dispatch(a.x), 0);
	assert_int_equal(g.ended, 1);
	/* The second request was refused before it was sent, but has taken its number. */
	say_done(&a, 3, EPERM);
	assert_int_equal(xos_dispatch(a.x), 0);
	assert_int_equal(g.ended, 2);
	assert_int_equal(g.err, -EPERM);
	teardown(&a);
}

/* What an agent says in one turn may come in one packet. */
static void test_packet(void **state)
{
	struct wire_ctl_key_item item = { .seq = 1, .value = bytes_str("one") };
	struct wire_ctl_done done = { .seq = 1 };
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));
	struct get one, two;
	struct agent a;

	setup(&a, LONG_MS);
	begin(&a, &one, got);
	begin(&a, &two, got);
	assert_int_equal(wire_ctl_key_item_encode(&item, &b), 0);
	assert_int_equal(wire_ctl_done_encode(&done, &b), 0);
	done = (struct wire_ctl_done){ .seq = 2, .error = ENOENT };
	assert_int_equal(wire_ctl_done_encode(&done, &b), 0);
	assert_int_equal(send(a.fd, b.data, b.len, 0), b.len);
	assert_int_equal(xos_dispatch(a.x), 0);
	assert_int_equal(one.ended, 1);
	assert_int_equal(one.err, 0);
	assert_memory_equal(one.value, "one", 3);
	assert_int_equal(two.ended, 1);
	assert_int_equal(two.err, -ENOENT);
	/* One that is cut off cannot be told from the next one. */
	assert_int_equal(send(a.fd, b.data, b.len - 1, 0), b.len - 1);
	assert_int_equal(xos_dispatch(a.x), -EPROTO);
	teardown(&a);
}

static void test_close(void **state)
{
	struct agent a;
	struct get g;

	setup(&a, LONG_MS);
	begin(&a, &g, got);
	teardown(&a);
	assert_int_equal(g.ended, 1);
	assert_int_equal(g.err, -ECANCELED);
}

static void test_agent_reads_nothing(void **state)
{
	static uint8_t value[XOS_VALUE_MAX], room[2 * XOS_VALUE_MAX];
	struct pollfd p = { .events = POLLOUT };
	struct get puts = { .ended = 0 };
	int err = 0, begun = 0;
	struct agent a;

	setup(&a, SHORT_MS);
	p.fd = xos_fd(a.x);
	for (; !err && begun < 1000; begun++)
		err = xos_put_async(a.x, "k", 1, value, sizeof(value), got, &puts);
	assert_int_equal(err, -EAGAIN);
	begun--;
	assert_in_range(begun, 1, 998);
	assert_int_equal(poll(&p, 1, 0), 0);
	/* Nor does one that blocks wait for ever. */
	assert_int_equal(xos_put(a.x, "k", 1, value, sizeof(value)), -ETIMEDOUT);
	for (int i = 0; i < begun; i++)
		assert_true(recv(a.fd, room, sizeof(room), 0) > (ssize_t)sizeof(value));
	assert_int_equal(poll(&p, 1, 0), 1);
	teardown(&a);
	assert_int_equal(puts.ended, begun);
}

/* A call of a virtual node, as vnoded gets it. */
static struct wire_vctl_call heard(const struct agent *a, const char *args)
{
	static uint8_t room[1024];
	ssize_t n = recv(a->fd, room, sizeof(room), MSG_DONTWAIT);
	struct wire_vctl_call m;

	assert_true(n > 0);
	assert_int_equal(wire_vctl_call_decode(bytes_of(room, (size_t)n), &m), 0);
	assert_true(bytes_eq(m.name, bytes_str("counter")));
	assert_true(bytes_eq(m.operation, bytes_str("add")));
	assert_true(bytes_eq(m.args, bytes_str(args)));
	return m;
}

static void say_reply(const struct agent *a, uint32_t seq, enum wire_vn_result result, int error,
		      const char *data)
{
	struct wire_vctl_reply m = {
		.seq = seq, .result = result, .error = (uint32_t)error, .data = bytes_str(data)
	};
	uint8_t room[256];
	struct buf b = buf_of(room, sizeof(room));

	assert_int_equal(wire_vctl_reply_encode(&m, &b), 0);
	assert_int_equal(send(a->fd, b.data, b.len, 0), b.len);
	say_done(a, seq, 0);
}

static int add(const struct agent *a, const char *args, struct xos_reply *reply, const char *key)
{
	return xos_call(a->x, "counter", "add", args, strlen(args), reply, key);
}

/* The same request with the same key looks the same, another one does not. */
static void test_vnode_key(void **state)
{
	struct wire_vctl_call first, m;
	struct xos_reply reply;
	struct agent a;

	setup_as(&a, "vnoded", xos_vnode_open, SHORT_MS);
	assert_int_equal(add(&a, "5", &reply, "order-1"), -ETIMEDOUT);
	assert_null(reply.data);
	first = heard(&a, "5");
	assert_true(first.has_session && first.has_number && first.session >> 63 && first.number);
	say_reply(&a, 2, WIRE_VN_RESULT_OK, 0, "5 1");
	assert_int_equal(add(&a, "5", &reply, "order-1"), 0);
	assert_string_equal(reply.data, "5 1");
	assert_int_equal(reply.len, 3);
	free(reply.data);
	m = heard(&a, "5");
	assert_true(m.session == first.session && m.number == first.number);
	say_reply(&a, 3, WIRE_VN_RESULT_BAD, 0, "");
	assert_int_equal(add(&a, "6", NULL, "order-1"), -EEXIST);
	m = heard(&a, "6");
	assert_true(m.session == first.session && m.number != first.number);
	say_reply(&a, 4, WIRE_VN_RESULT_OK, 0, "");
	assert_int_equal(add(&a, "5", NULL, "order-2"), 0);
	assert_true(heard(&a, "5").session != first.session);
	say_reply(&a, 5, WIRE_VN_RESULT_OK, 0, "");
	assert_int_equal(add(&a, "5", NULL, NULL), 0);
	m = heard(&a, "5");
	assert_true(!m.has_session && !m.has_number);
	assert_int_equal(add(&a, "5", NULL, ""), -EINVAL);
	teardown(&a);
}

/* What the service says is told apart from what became of the call. */
static void test_vnode_errors(void **state)
{
	static const struct {
		enum wire_vn_result result;
		int err;
	} results[] = {
		{ WIRE_VN_RESULT_FAILED, -EIO },
		{ WIRE_VN_RESULT_NOT_LEADER, -EHOSTUNREACH },
		{ WIRE_VN_RESULT_UNKNOWN, -ETIMEDOUT },
		{ WIRE_VN_RESULT_BUSY, -EAGAIN },
		{ WIRE_VN_RESULT_BAD, -EINVAL },
		{ WIRE_VN_RESULT_NO_GROUP, -ENOENT },
		{ WIRE_VN_RESULT_CHANGES, -EPERM },
	};
	struct xos_reply reply;
	struct agent a;
	uint32_t seq = 0;

	setup_as(&a, "vnoded", xos_vnode_open, LONG_MS);
	for (size_t i = 0; i < sizeof(results) / sizeof(*results); i++) {
		say_reply(&a, ++seq, results[i].result, 0, "");
		assert_int_equal(xos_call_read(a.x, "counter", "get", NULL, 0, &reply),
				 results[i].err);
		assert_null(reply.data);
	}
	say_reply(&a, ++seq, WIRE_VN_RESULT_OK, ENOSPC, "full");
	assert_int_equal(add(&a, "5", &reply, NULL), ENOSPC);
	assert_string_equal(reply.data, "full");
	free(reply.data);
	/* An answer that lacks the reply is none. */
	say_done(&a, ++seq, 0);
	assert_int_equal(add(&a, "5", &reply, NULL), -EPROTO);
	say_done(&a, ++seq, ENOENT);
	assert_int_equal(add(&a, "5", &reply, NULL), -ENOENT);
	teardown(&a);
}

static void test_vnode_async(void **state)
{
	struct get g[2] = { { .ended = 0 } };
	struct xos_reply reply[2];
	struct agent a;

	setup_as(&a, "vnoded", xos_vnode_open, LONG_MS);
	assert_int_equal(xos_call_async(a.x, "counter", "add", "5", 1, &reply[0], "k", got, &g[0]),
			 0);
	assert_int_equal(xos_call_read_async(a.x, "counter", "get", NULL, 0, &reply[1], got, &g[1]),
			 0);
	say_reply(&a, 2, WIRE_VN_RESULT_OK, 0, "two");
	say_reply(&a, 1, WIRE_VN_RESULT_OK, 0, "one");
	assert_int_equal(xos_dispatch(a.x), 0);
	assert_true(g[0].ended == 1 && g[1].ended == 1 && !g[0].err && !g[1].err);
	assert_string_equal(reply[0].data, "one");
	assert_string_equal(reply[1].data, "two");
	free(reply[0].data);
	free(reply[1].data);
	teardown(&a);
}

/* Clients tell answers apart by a number that they have to find in any of them. */
static void test_seq(void **state)
{
	static const char *const families[] = { "ctl-", "dctl-", "hctl-", "vctl-" };
	uint8_t room[64];
	struct buf b = buf_of(room, sizeof(room));
	struct wire_ctl_done done = { .seq = 0x12345678 };
	struct wire_header h;
	int seen = 0;

	for (uint32_t type = 0; type <= UINT16_MAX; type++) {
		const char *name = wire_type_name((uint16_t)type);

		for (size_t i = 0; i < 4; i++) {
			if (strncmp(name, families[i], strlen(families[i])) ||
			    !strcmp(name, "vctl-file"))
				continue;
			seen++;
			assert_string_equal(wire_msg_find((uint16_t)type)->set->fields[0].name,
					    "seq");
		}
	}
	assert_in_range(seen, 50, 1000);
	assert_int_equal(wire_ctl_done_encode(&done, &b), 0);
	assert_int_equal(wire_header_decode(buf_bytes(&b), &h), 0);
	assert_int_equal(wire_seq(h.body), done.seq);
	assert_int_equal(wire_seq(bytes_of(h.body.data, 7)), 0);
	assert_int_equal(wire_seq(bytes_of(h.body.data + 10, h.body.len - 10)), 0);
	assert_int_equal(wire_seq(bytes_of(NULL, 0)), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_late_answer),
		cmocka_unit_test(test_partial_result_is_reported),
		cmocka_unit_test(test_words),
		cmocka_unit_test(test_any_order),
		cmocka_unit_test(test_time_over),
		cmocka_unit_test(test_queued_call_gets_a_new_deadline),
		cmocka_unit_test(test_agent_gone),
		cmocka_unit_test(test_nonsense),
		cmocka_unit_test(test_from_inside),
		cmocka_unit_test(test_packet),
		cmocka_unit_test(test_close),
		cmocka_unit_test(test_seq),
		cmocka_unit_test(test_agent_reads_nothing),
		cmocka_unit_test(test_vnode_key),
		cmocka_unit_test(test_vnode_errors),
		cmocka_unit_test(test_vnode_async),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
