// SPDX-License-Identifier: GPL-2.0-or-later
/* Clients and peers on I/O threads, with real sockets and TLS. Also built with ThreadSanitizer. */
#include <sys/socket.h>
#include <time.h>

#include <common/base/minmax.h>
#include <common/env/env_uv_impl.h>
#include <common/env/io/link.h>
#include <common/env/io/threads.h>
#include <common/net/conn.h>
#include <common/secure/grid/grid.h>
#include <common/secure/tests/test_members.h>

#define THREADS	   3
#define USERS	   6
#define MIB	   (1024UL * 1024)
#define PERIOD	   251
#define PATIENCE_S 120

/* Both ends of a connection. The server echoes, and the client sends @total bytes of the pattern. */
static struct user {
	struct conn conn;
	bool served;
	bool server_pauses;
	bool hangup;
	size_t echoed;
	int fd;
	gnutls_session_t tls;
	bool greeting;
	bool client_pauses;
	bool ended;
	size_t total;
	size_t sent;
	size_t received;
} users[USERS];

static const struct conn_limits limits = { .buffer_min = 4096,
					   .in_max = 24 * 1024,
					   .out_max = 8 * MIB,
					   .half_close = true,
					   .threaded = true };
static uint8_t pattern[TLS_RECORD_MAX + PERIOD];
static gnutls_certificate_credentials_t alice_tls;
static struct credentials alice;
static struct conn_pool pool;
static struct env_uv *loops[2];
static uint32_t messages[2];

static void server_close(struct user *u)
{
	if (u->served)
		conn_close(&u->conn);
	u->served = false;
}

static void server_ready(void *ctx, int events)
{
	struct user *u = ctx;
	struct conn *c = &u->conn;

	u->hangup = events & ENV_UV_HANGUP;
	if (events & ENV_UV_READ && !u->server_pauses && conn_can_read(c))
		conn_read(c);
	u->echoed += conn_input(c).len;
	conn_write(c, conn_input(c));
	conn_consume(c, conn_input(c).len);
	conn_flush(c);
	assert_true(c->unread < 2 * IO_CLIENT_INPUT_MAX && c->unsent < IO_CLIENT_OUTPUT_MAX + 1024);
	if (c->dead || (c->eof && !conn_sending(c)))
		server_close(u);
	else
		conn_watch(c, !u->server_pauses && conn_can_read(c), conn_sending(c));
}

static void client_step(struct user *u)
{
	size_t len = min_u64(u->total - u->sent, min_u64(1 + u->sent, TLS_RECORD_MAX));
	const uint8_t *out = pattern + u->sent % PERIOD;
	uint8_t in[TLS_RECORD_MAX];
	ssize_t n = 0;

	u->greeting = u->greeting && gnutls_handshake(u->tls) == GNUTLS_E_AGAIN;
	if (u->greeting)
		return;
	if (len)
		n = u->tls ? gnutls_record_send(u->tls, out, len) :
			     send(u->fd, out, len, MSG_NOSIGNAL);
	u->sent += n > 0 ? (size_t)n : 0;
	if (u->client_pauses)
		return;
	n = u->tls ? gnutls_record_recv(u->tls, in, sizeof(in)) : read(u->fd, in, sizeof(in));
	if (n <= 0) {
		u->ended = !n || (u->tls ? n != GNUTLS_E_AGAIN : errno != EAGAIN);
		return;
	}
	assert_memory_equal(in, pattern + u->received % PERIOD, (size_t)n);
	u->received += (size_t)n;
}

static void step(void)
{
	for (struct user *u = users; u < users + USERS; u++) {
		if (u->fd && !u->ended)
			client_step(u);
	}
	for (int i = 0; i < 2; i++)
		uv_run(&loops[i]->loop, UV_RUN_NOWAIT);
	usleep(200);
}

#define step_until(condition)                                              \
	for (time_t limit = time(NULL) + PATIENCE_S; !(condition); step()) \
	assert_true(time(NULL) < limit)

static void user_close(struct user *u)
{
	server_close(u);
	if (u->tls)
		gnutls_deinit(u->tls);
	if (u->fd)
		close(u->fd);
	memset(u, 0, sizeof(*u));
}

static struct user *user_open(int i, bool tls, size_t total)
{
	const struct xos_addr from = addr_of("127.0.0.1");
	struct user *u = &users[i];
	int fds[2];

	user_close(u);
	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, fds), 0);
	setsockopt(fds[0], SOL_SOCKET, SO_SNDBUF, &(int){ 100000 }, sizeof(int));
	*u = (struct user){ .served = true, .fd = fds[1], .greeting = tls, .total = total };
	conn_init(&u->conn, &pool, fds[0], server_ready, u);
	if (tls) {
		gnutls_init(&u->tls, GNUTLS_CLIENT | GNUTLS_NONBLOCK | GNUTLS_NO_SIGNAL);
		gnutls_set_default_priority(u->tls);
		gnutls_credentials_set(u->tls, GNUTLS_CRD_CERTIFICATE, alice_tls);
		gnutls_transport_set_int(u->tls, u->fd);
		assert_int_equal(conn_tls(&u->conn, a, &from), 0);
	}
	assert_int_equal(conn_start(&u->conn), 0);
	assert_non_null(u->conn.link);
	return u;
}

static void revoke_now(const struct xos_id *id)
{
	records_add(secure_records(a), RECORD_REVOKED, id);
	member_recheck(a);
}

static int loops_setup(void **state)
{
	struct env_uv_config config = { .listen = addr_of("127.0.0.1"),
					.connect_timeout_ms = PATIENCE_S * 1000 };

	setup(state);
	issue(&vo, SECURE_ROLE_CLIENT, "alice", 10, NULL);
	assert_int_equal(
		credentials_load(dir("alice"), SECURE_ROLE_CLIENT, NOW + 1, &alice, reason), 0);
	gnutls_certificate_allocate_credentials(&alice_tls);
	gnutls_certificate_set_x509_key(alice_tls, alice.chain, (int)alice.chain_n, alice.key);
	config.listen.port = 0;
	for (int i = 0; i < 2; i++) {
		assert_int_equal(env_uv_create(&config, &loops[i]), 0);
		assert_int_equal(io_threads_start(loops[i], THREADS), 0);
	}
	pool = (struct conn_pool){ .env = loops[0], .limits = &limits };
	return 0;
}

static int loops_teardown(void **state)
{
	for (int i = 0; i < USERS; i++)
		user_close(&users[i]);
	assert_true(!pool.in_held && !pool.out_held);
	env_uv_destroy(loops[0]);
	env_uv_destroy(loops[1]);
	gnutls_certificate_free_credentials(alice_tls);
	credentials_exit(&alice);
	return teardown(state);
}

/* --- clients --------------------------------------------------------------------------- */

static void test_half_closed_clients_get_everything(void **state)
{
	for (int i = 0; i < USERS; i++)
		user_open(i, i % 2, MIB)->client_pauses = i < 2;
	for (struct user *u = users; u < users + USERS; u++) {
		step_until(u->sent == MIB);
		shutdown(u->fd, SHUT_WR);
		u->client_pauses = false;
		step_until(u->ended);
		assert_int_equal(u->received, MIB);
	}
}

static void test_links_are_bounded(void **state)
{
	struct user *u = user_open(0, true, 4 * MIB);

	step_until(u->received);
	u->server_pauses = u->client_pauses = true;
	step_until(u->conn.unread >= IO_CLIENT_INPUT_MAX / 2);
	for (int i = 0; i < 100; i++)
		step();
	step_until(env_uv_counters(loops[0])->io_input_waits);
	assert_true(pool.in_held >= u->conn.unread && conn_buffered(&u->conn) >= u->conn.unread);
	u->server_pauses = false;
	conn_wake(&u->conn);
	step_until(u->echoed == u->total);
	assert_true(conn_output(&u->conn).len > 3 * MIB);
	assert_int_equal(pool.out_held, u->conn.out.cap + u->conn.unsent);
	u->client_pauses = false;
	step_until(u->received == u->total && !conn_buffered(&u->conn));
}

static void test_hangup_passes_unread_input(void **state)
{
	struct user *u = user_open(0, false, MIB);

	u->server_pauses = true;
	step_until(u->conn.unread >= IO_CLIENT_INPUT_MAX);
	assert_false(u->hangup);
	shutdown(u->fd, SHUT_RDWR);
	step_until(u->hangup);
}

/* Connections close at any stage, and snapshots are replaced while handshakes read them. */
static void test_churn(void **state)
{
	time_t limit = time(NULL) + PATIENCE_S;
	struct xos_id stranger = { 0 };

	while (secure_counters(a)->guest_opened < 60) {
		int i = (int)rng_below(&fake.time.rng, USERS);

		assert_true(time(NULL) < limit);
		if (!i || !users[i].served || users[i].received)
			user_open(i, true, MIB);
		be64_store(stranger.b, rng_next(&fake.time.rng));
		revoke_now(&stranger);
		step();
	}
	assert_int_equal(secure_counters(a)->stream_revoked + secure_counters(a)->stream_authority,
			 0);
}

static void test_revocation_reaches_io_threads(void **state)
{
	struct user *open = user_open(0, true, 1), *greeting;

	step_until(open->received);
	assert_string_equal(conn_who(&open->conn)->name, "alice");
	greeting = user_open(1, true, 0);
	revoke_now(&alice.who.id);
	step_until(open->ended && greeting->ended && !greeting->served);
	assert_int_equal(gnutls_alert_get(greeting->tls), GNUTLS_A_CERTIFICATE_REVOKED);
	assert_int_equal(secure_counters(a)->guest_closed, 1);
	assert_int_equal(secure_counters(a)->guest_refused, 1);
}

static void test_revocation_after_the_snapshot(void **state)
{
	struct user *u = user_open(0, true, 1);

	records_add(secure_records(a), RECORD_REVOKED, &alice.who.id);
	step_until(u->ended || u->echoed);
	assert_int_equal(u->echoed, 0);
	assert_int_equal(secure_counters(a)->stream_revoked, 1);
}

/* --- peers ----------------------------------------------------------------------------- */

static struct bytes message_of(uint32_t number)
{
	static uint8_t data[MIB / 4];
	size_t len = number % 4 ? WIRE_HEADER_LEN + 4 * number : sizeof(data);

	memset(data, (int)number, len);
	memset(data, 0, WIRE_HEADER_LEN);
	be16_store(data + WIRE_OFF_MAGIC, WIRE_MAGIC);
	be32_store(data + WIRE_OFF_LEN, (uint32_t)len);
	be16_store(data + WIRE_OFF_TYPE, 0x7777);
	data[WIRE_OFF_VERSION] = WIRE_VERSION;
	return bytes_of(data, len);
}

static void message_check(void *ctx, const struct env_peer *from, enum env_channel channel,
			  struct bytes msg)
{
	uint32_t *count = ctx;

	assert_true(bytes_eq(msg, message_of((*count)++)));
}

static int message_send(int from, uint32_t number)
{
	return env_send(env_uv_env(loops[from]), &env_uv_self(loops[!from])->addr, ENV_STREAM,
			message_of(number));
}

static void test_peers_on_io_threads(void **state)
{
	struct secure *guards[] = { a, b };
	uint32_t sent[2] = { 0 };

	for (int i = 0; i < 2; i++) {
		assert_int_equal(env_uv_listen(loops[i], secure_guard(guards[i]), &guards[i]->id),
				 0);
		env_uv_recv(loops[i], message_check, &messages[!i]);
	}
	/* The first round waits for the handshake, so its output straddles the move to a thread. */
	for (int round = 0; round < 4; round++) {
		int i = round % 2;

		while (!message_send(i, sent[i])) {
			assert_true(++sent[i] < 200);
			env_stream_flush(loops[i]);
		}
		step_until(messages[i] == sent[i] && env_uv_counters(loops[i])->io_connections);
	}
	assert_int_equal(env_uv_counters(loops[0])->queue_full, 2);
	revoke_now(&b->id);
	step_until(!env_uv_conns(loops[0]) && !env_uv_conns(loops[1]));
	assert_int_equal(secure_counters(b)->stream_record, 0);
}

static void test_thread_count(void **state)
{
	static const char *const bad[] = { "", "-1", "17", "2x", " 2", "18446744073709551617" };

	assert_true(io_threads_for(3) == 0 && io_threads_for(4) == 1 && io_threads_for(256) == 4);
	assert_in_range(io_threads_parse("auto"), 0, io_threads_for(uv_available_parallelism()));
	assert_true(io_threads_parse("0") == 0 && io_threads_parse("16") == 16);
	for (size_t i = 0; i < sizeof(bad) / sizeof(*bad); i++)
		assert_int_equal(io_threads_parse(bad[i]), -EINVAL);
}

#define loops_test(name) cmocka_unit_test_setup_teardown(name, loops_setup, loops_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		loops_test(test_half_closed_clients_get_everything),
		loops_test(test_links_are_bounded),
		loops_test(test_hangup_passes_unread_input),
		loops_test(test_churn),
		loops_test(test_revocation_reaches_io_threads),
		loops_test(test_revocation_after_the_snapshot),
		loops_test(test_peers_on_io_threads),
		cmocka_unit_test(test_thread_count),
	};

	for (size_t i = 0; i < sizeof(pattern); i++)
		pattern[i] = (uint8_t)(i % PERIOD);
	return cmocka_run_group_tests(tests, group_setup, group_teardown);
}
