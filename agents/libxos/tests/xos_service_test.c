// SPDX-License-Identifier: GPL-2.0-or-later
/* A program that has its connections copied; the test is its agent. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <common/base/buf.h>
#include <common/wire/generated/service.h>
#include <common/wire/send_fd.h>

#include <libxos/xos_service.h>

#define WAIT_MS 10000

struct fixture {
	char dir[32];
	char path[64];
	int listener;
	int agent;
	struct xos_service *s;
	int client;
	int fd;
	struct xos_addr from;
	/* what the program does when it is asked to let go, and what it heard of its last copy */
	ssize_t release;
	uint64_t number;
	int err;
	int heard;
	int offered;
	int dropped;
};

static ssize_t op_release(void *ctx, int fd, void *data, void *state, size_t max)
{
	return ((struct fixture *)ctx)->release;
}

static int op_adopt(void *ctx, int fd, const void *state, size_t len)
{
	return 0;
}

static void op_copied(void *ctx, int fd, void *data, uint64_t number, int err)
{
	struct fixture *f = ctx;

	assert_int_equal(fd, f->fd);
	f->number = number;
	f->err = err;
	f->heard++;
}

static const struct xos_service_ops ops = { .release = op_release,
					    .adopt = op_adopt,
					    .copied = op_copied };

/* The agent's side; a decoded message is valid until the next one. */
static void receive(struct fixture *f, const struct wire_msg *msg, void *m)
{
	static uint8_t in[4096];
	struct pollfd p = { .fd = f->agent, .events = POLLIN };
	ssize_t n;

	assert_int_equal(poll(&p, 1, WAIT_MS), 1);
	n = recv(f->agent, in, sizeof(in), 0);
	assert_true(n > 0);
	assert_int_equal(wire_decode(msg, bytes_of(in, (size_t)n), m), 0);
}

static void say(struct fixture *f, const struct wire_msg *msg, const void *m)
{
	uint8_t out[4096];
	struct buf b = buf_of(out, sizeof(out));

	assert_int_equal(wire_encode(msg, m, &b), 0);
	assert_int_equal(send(f->agent, b.data, b.len, 0), b.len);
	xos_service_dispatch(f->s);
}

static void agent_starts(struct fixture *f)
{
	struct wire_svc_welcome welcome = { .error = 0 };
	struct pollfd p = { .fd = f->listener, .events = POLLIN };
	struct wire_svc_listen m;

	while (!poll(&p, 1, 10))
		xos_service_dispatch(f->s);
	f->agent = accept(f->listener, NULL, NULL);
	assert_true(f->agent >= 0);
	receive(f, &wire_svc_listen_msg, &m);
	say(f, &wire_svc_welcome_msg, &welcome);
	assert_true(xos_service_connected(f->s));
}

static void client_connects(struct fixture *f)
{
	struct pollfd p = { .fd = xos_service_listener(f->s), .events = POLLIN };
	struct sockaddr_in6 sa;
	socklen_t len = sizeof(sa);

	assert_int_equal(getsockname(p.fd, (struct sockaddr *)&sa, &len), 0);
	f->client = socket(AF_INET6, SOCK_STREAM, 0);
	assert_int_equal(connect(f->client, (struct sockaddr *)&sa, sizeof(sa)), 0);
	assert_int_equal(poll(&p, 1, WAIT_MS), 1);
	f->fd = accept(p.fd, (struct sockaddr *)&sa, &len);
	assert_true(f->fd >= 0);
	memcpy(f->from.ip, &sa.sin6_addr, sizeof(f->from.ip));
	f->from.port = ntohs(sa.sin6_port);
	assert_int_equal(xos_service_add(f->s, f->fd, f), 0);
}

static int open_fixture(void **state, bool exclusive)
{
	struct fixture *f = calloc(1, sizeof(*f));
	struct xos_service_config c = { .address = "::1", .ops = &ops, .ctx = f };
	struct sockaddr_un sun = { .sun_family = AF_UNIX };

	assert_non_null(f);
	snprintf(f->dir, sizeof(f->dir), "/tmp/xos-service-XXXXXX");
	assert_non_null(mkdtemp(f->dir));
	snprintf(f->path, sizeof(f->path), "%s/handoff-app.sock", f->dir);
	memcpy(sun.sun_path, f->path, sizeof(f->path));
	f->listener = socket(AF_UNIX, SOCK_SEQPACKET, 0);
	assert_int_equal(bind(f->listener, (struct sockaddr *)&sun, sizeof(sun)), 0);
	assert_int_equal(listen(f->listener, 4), 0);
	c.run_dir = f->dir;
	assert_int_equal((exclusive ? xos_service_listen_exclusive : xos_service_listen)(&c, &f->s),
			 0);
	agent_starts(f);
	client_connects(f);
	*state = f;
	return 0;
}

static int setup(void **state)
{
	return open_fixture(state, false);
}

static int setup_exclusive(void **state)
{
	return open_fixture(state, true);
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	xos_service_close(f->s);
	close(f->fd);
	close(f->client);
	close(f->agent);
	close(f->listener);
	unlink(f->path);
	rmdir(f->dir);
	free(f);
	return 0;
}

static void copy(struct fixture *f, uint64_t number, struct wire_svc_copy *m)
{
	const struct xos_service_copy c = { .number = number, .in = "in", .in_len = 2 };

	assert_int_equal(xos_service_copy(f->s, f->fd, &c), 0);
	receive(f, &wire_svc_copy_msg, m);
	assert_int_equal(m->number, number);
}

static void a_connection_that_stays_keeps_its_copy(void **state)
{
	struct fixture *f = *state;
	struct wire_svc_release release = { .tx = { .b = { 1 } }, .client = f->from };
	struct wire_svc_copied copied = { .client = f->from, .number = 1 };
	struct wire_svc_released released;
	struct wire_svc_uncopy uncopy;
	struct wire_svc_copy m;

	/* A drain asks for it while the program waits for a copy. */
	copy(f, 1, &m);
	f->release = -EAGAIN;
	say(f, &wire_svc_release_msg, &release);
	receive(f, &wire_svc_released_msg, &released);
	assert_int_equal(released.error, EAGAIN);
	say(f, &wire_svc_copied_msg, &copied);
	assert_int_equal(f->heard, 1);
	assert_int_equal(f->err, 0);

	f->release = 0;
	say(f, &wire_svc_release_msg, &release);
	receive(f, &wire_svc_uncopy_msg, &uncopy);
	receive(f, &wire_svc_released_msg, &released);
	assert_int_equal(released.error, 0);
}

static void a_new_agent_gets_all_copies_again(void **state)
{
	struct fixture *f = *state;
	struct wire_svc_copied copied = { .client = f->from,
					  .number = 7,
					  .keeper = 3,
					  .has_keeper = true,
					  .term = 5,
					  .has_term = true };
	struct wire_svc_copy m;

	copy(f, 7, &m);
	assert_int_equal(m.keeper, 0);
	say(f, &wire_svc_copied_msg, &copied);
	assert_int_equal(f->err, 0);
	close(f->agent);
	agent_starts(f);
	assert_int_equal(f->heard, 2);
	assert_int_equal(f->number, 7);
	assert_int_equal(f->err, -EAGAIN);
	copy(f, 8, &m);
	assert_int_equal(m.keeper, 3);
	assert_int_equal(m.term, 5);
}

/* Park the connection and give it back. Return: the term of its next copy. */
static uint32_t term_after_go(struct fixture *f, uint32_t before, uint32_t term)
{
	struct wire_svc_release release = { .tx = { .b = { 1 } }, .client = f->from };
	struct wire_svc_go go = { .tx = release.tx, .term = term, .has_term = term > 0 };
	struct wire_svc_released released;
	struct wire_svc_uncopy uncopy;
	struct wire_svc_copy m;

	say(f, &wire_svc_release_msg, &release);
	receive(f, &wire_svc_uncopy_msg, &uncopy);
	receive(f, &wire_svc_released_msg, &released);
	assert_int_equal(released.term, before);
	say(f, &wire_svc_go_msg, &go);
	assert_int_equal(xos_service_add(f->s, f->fd, f), 0);
	copy(f, 2, &m);
	return m.term;
}

static void an_adopted_connection_keeps_its_term(void **state)
{
	struct fixture *f = *state;
	struct wire_svc_copy m;

	copy(f, 1, &m);
	assert_int_equal(term_after_go(f, 0, 4), 4);
	assert_int_equal(term_after_go(f, 4, 0), 4);
}

static void reply(struct fixture *f, uint64_t number, uint32_t error, uint32_t keeper)
{
	struct wire_svc_copied m = { .client = f->from,
				     .number = number,
				     .error = error,
				     .has_error = true,
				     .keeper = keeper,
				     .has_keeper = true };

	say(f, &wire_svc_copied_msg, &m);
}

static void exclusive_copy_fails_only_after_revocation(void **state)
{
	struct xos_service_copy large = { .number = 2, .out_len = XOS_SERVICE_COPY_MAX + 1 };
	struct fixture *f = *state;
	struct wire_svc_copy m;

	copy(f, 1, &m);
	reply(f, 1, EAGAIN, 3);
	assert_int_equal(xos_service_copy(f->s, f->fd, &large), 0);
	receive(f, &wire_svc_copy_msg, &m);
	reply(f, 1, EAGAIN, 0);
	copy(f, 3, &m);
	assert_int_equal(m.keeper, 3);
	reply(f, 3, EAGAIN, 0);
	large.number = 4;
	assert_int_equal(xos_service_copy(f->s, f->fd, &large), -EMSGSIZE);
}

static void exclusive_connection_waits_for_agent(void **state)
{
	struct fixture *f = *state;
	struct wire_svc_release release = { .tx = { .b = { 1 } }, .client = f->from };
	const struct xos_service_copy next = { .number = 2 };
	struct wire_svc_released released;
	struct wire_svc_copy m;

	copy(f, 1, &m);
	reply(f, 1, 0, 3);
	close(f->agent);
	xos_service_dispatch(f->s);
	assert_int_equal(xos_service_copy(f->s, f->fd, &next), 0);
	agent_starts(f);
	assert_int_equal(f->err, -EAGAIN);
	say(f, &wire_svc_release_msg, &release);
	receive(f, &wire_svc_released_msg, &released);
	assert_int_equal(released.error, EBUSY);
	/* The new agent cannot revoke the copy. */
	copy(f, 3, &m);
	reply(f, 3, ENOENT, 3);
	assert_int_equal(f->err, -ESTALE);
}

static int op_offer(void *ctx, int fd, const void *state, size_t len)
{
	((struct fixture *)ctx)->offered = fd;
	return XOS_SERVICE_LATER;
}

static void op_dropped(void *ctx, int fd)
{
	((struct fixture *)ctx)->dropped = fd;
}

static void arrive(struct fixture *f, bool committed)
{
	const struct wire_svc_park m = { .tx = { .b = { 1 } }, .committed = committed };
	uint8_t out[256];
	struct buf b = buf_of(out, sizeof(out));

	f->offered = -1;
	assert_int_equal(wire_svc_park_encode(&m, &b), 0);
	assert_int_equal(wire_send_fd(f->agent, buf_bytes(&b), f->client, 0), 0);
	xos_service_dispatch(f->s);
}

static void only_an_undecided_move_can_be_refused(void **state)
{
	const struct wire_svc_drop drop = { .tx = { .b = { 1 } } };
	struct fixture *f = *state;
	struct wire_svc_parked parked;

	xos_service_set_move_ops(f->s, &(struct xos_service_move_ops){ op_offer, op_dropped });
	arrive(f, false);
	assert_int_equal(xos_service_confirm(f->s, f->offered, -ENOENT), 0);
	assert_int_equal(xos_service_confirm(f->s, f->offered, 0), -ENOENT);
	receive(f, &wire_svc_parked_msg, &parked);
	assert_int_equal(parked.error, ECANCELED);
	say(f, &wire_svc_drop_msg, &drop);
	assert_int_equal(f->dropped, f->offered);

	arrive(f, true);
	receive(f, &wire_svc_parked_msg, &parked);
	assert_int_equal(parked.error, 0);
	assert_int_equal(f->offered, -1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(only_an_undecided_move_can_be_refused, setup,
						teardown),
		cmocka_unit_test_setup_teardown(a_connection_that_stays_keeps_its_copy, setup,
						teardown),
		cmocka_unit_test_setup_teardown(a_new_agent_gets_all_copies_again, setup, teardown),
		cmocka_unit_test_setup_teardown(an_adopted_connection_keeps_its_term, setup,
						teardown),
		cmocka_unit_test_setup_teardown(exclusive_copy_fails_only_after_revocation,
						setup_exclusive, teardown),
		cmocka_unit_test_setup_teardown(exclusive_connection_waits_for_agent,
						setup_exclusive, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
