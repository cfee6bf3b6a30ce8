// SPDX-License-Identifier: GPL-2.0-or-later
/* The owner's side of the proxy: waiting for a server, and retries. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <unistd.h>
#include <cmocka.h>

#include <common/daemon/log.h>
#include <common/net/proxy/proxy.h>

#define GET  "GET / HTTP/1.1\r\nHost: h\r\n\r\n"
#define POST "POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 2\r\n\r\nab"
#define HEAD "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: keep-alive\r\n\r\n"

static struct {
	struct env_uv *env;
	struct proxy proxy;
	struct upstream_pool pool;
	struct proxy_client c;
	struct exchange *x;
	struct web_request whole;
	enum proxy_phase late;
	bool delay;
	int failures;
	int client;
} t;

static void on_request(struct exchange *x)
{
	t.x = x;
}

static void on_failed(struct exchange *x)
{
	t.failures++;
}

static void on_ended(struct exchange *x)
{
	t.x = NULL;
}

static void on_closed(struct proxy_client *c)
{
	assert_int_not_equal(t.late, PROXY_BUSY);
}

static void on_late(struct proxy_client *c)
{
	t.late = c->phase;
}

static bool may_read(struct proxy_client *c)
{
	return !t.delay;
}

static void stop(void *ctx)
{
	env_uv_stop(t.env, 0);
}

/* UNIX sockets deliver at once, so a few iterations of the loop finish all work. */
static void settle(void)
{
	struct env_timer timer = { .fire = stop };

	for (int i = 0; i < 6; i++) {
		env_timer_set(env_uv_env(t.env), &timer, 0);
		env_uv_run(t.env);
	}
}

static void put(int fd, const char *text)
{
	assert_int_equal(write(fd, text, strlen(text)), strlen(text));
	settle();
}

static const char *got(int fd)
{
	static char text[64 * 1024];
	ssize_t n;

	settle();
	n = read(fd, text, sizeof(text) - 1);
	text[n > 0 ? n : 0] = 0;
	return text;
}

static int pair(int *other)
{
	int fds[2];

	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, fds), 0);
	*other = fds[1];
	return fds[0];
}

/* Return: the server's end. */
static int attach(void)
{
	int server;

	exchange_send(t.x, upstream_adopt(&t.pool, pair(&server)));
	return server;
}

static int setup(void **state)
{
	static const struct proxy_ops ops = { .request = on_request,
					      .failed = on_failed,
					      .ended = on_ended,
					      .may_read = may_read,
					      .late = on_late,
					      .closed = on_closed };

	memset(&t, 0, sizeof(t));
	assert_int_equal(env_uv_create(&(struct env_uv_config){ .log = log_write }, &t.env), 0);
	t.proxy = (struct proxy){ .ops = &ops, .idle_ns = 600 * ENV_SEC };
	proxy_init(&t.proxy, t.env);
	upstream_pool_init(&t.pool, t.env, 1);
	proxy_client_init(&t.c, &t.proxy, &(struct xos_addr){ .port = 1 });
	t.c.forwarded = PROXY_FORWARDED_KEEP;
	return proxy_client_start(&t.c, pair(&t.client));
}

static int teardown(void **state)
{
	proxy_client_close(&t.c);
	close(t.client);
	upstream_pool_flush(&t.pool);
	proxy_exit(&t.proxy);
	env_uv_destroy(t.env);
	return 0;
}

static void test_a_flush_closes_a_busy_connection_later(void **state)
{
	int server;

	put(t.client, POST);
	server = attach();
	assert_string_equal(got(server), POST);
	put(server, HEAD "x");
	assert_string_equal(got(t.client), HEAD "x");
	upstream_pool_flush(&t.pool);
	put(server, "y");
	assert_string_equal(got(t.client), "y");
	assert_null(t.x);
	assert_null(upstream_idle(&t.pool, &(struct xos_addr){ .port = 0 }, false));
	close(server);
}

static void test_a_close_ends_the_response(void **state)
{
	int server;

	put(t.client, GET);
	server = attach();
	got(server);
	put(server, "HTTP/1.0 200 OK\r\n\r\nx");
	assert_string_equal(strstr(got(t.client), "\r\n\r\n"), "\r\n\r\n1\r\nx\r\n");
	close(server);
	assert_string_equal(got(t.client), "0\r\n\r\n");
}

static void test_a_retry_discards_a_partial_head(void **state)
{
	int server;

	put(t.client, GET);
	server = attach();
	put(server, "HTTP/1.1 500 No\r\nA: b\r\n");
	exchange_detach(t.x);
	close(server);
	assert_true(exchange_may_retry(t.x));
	server = attach();
	assert_string_equal(got(server), GET);
	put(server, HEAD "ok");
	assert_string_equal(got(t.client), HEAD "ok");
	close(server);
}

static void test_a_post_is_retried_until_delivered(void **state)
{
	int server;

	put(t.client, POST);
	exchange_send(t.x, NULL);
	settle();
	close(attach());
	settle();
	assert_int_equal(t.failures, 2);
	assert_true(exchange_may_retry(t.x));
	server = attach();
	assert_string_equal(got(server), POST);
	close(server);
	settle();
	assert_int_equal(t.failures, 3);
	assert_false(exchange_may_retry(t.x));
	exchange_fail(t.x, 502, "unknown");
	assert_non_null(strstr(got(t.client), "502 Bad Gateway"));
}

static void test_a_long_request_is_not_retried(void **state)
{
	char piece[8193] = "";
	int server;

	memset(piece, 'x', sizeof(piece) - 1);
	put(t.client, "GET / HTTP/1.1\r\nHost: h\r\nContent-Length: 1000000\r\n\r\n");
	server = attach();
	got(server);
	for (size_t sent = 0; sent < PROXY_REPLAY_MAX; sent += strlen(piece)) {
		put(t.client, piece);
		assert_string_equal(got(server), piece);
	}
	exchange_detach(t.x);
	assert_false(exchange_may_retry(t.x));
	close(server);
}

static void test_a_pause_stops_both_directions(void **state)
{
	int server;

	put(t.client, GET POST);
	server = attach();
	proxy_client_pause(&t.c);
	put(server, HEAD "ok");
	assert_string_equal(got(t.client), "");
	assert_int_equal(t.proxy.totals.requests, 1);
	proxy_client_start(&t.c, t.c.conn.fd);
	assert_string_equal(got(t.client), HEAD "ok");
	assert_true(head_method_is(&t.x->request, "POST"));
	close(server);
}

static const char *reply(const char *request, struct web_reply r, const struct web_fault *f)
{
	t.c.whole = &t.whole;
	put(t.client, request);
	exchange_reply(t.x, r, f);
	return got(t.client);
}

static void test_replies(void **state)
{
	struct web_reply r = { 200, WEB_JSON, bytes_str("[1]"), .index = 9 };
	const char *text;

	assert_string_equal(
		reply(GET, r, NULL),
		"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n"
		"Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n"
		"Xos-Index: 9\r\nContent-Length: 3\r\nConnection: keep-alive\r\n\r\n[1]");
	text = reply("HEAD / HTTP/1.1\r\nHost: h\r\n\r\n", r, NULL);
	assert_string_equal(strstr(text, "\r\n\r\n"), "\r\n\r\n");
	r = (struct web_reply){ .retry = 1 };
	text = reply("GET / HTTP/1.0\r\n\r\n", r, &(struct web_fault){ 503, "no leader", "no" });
	assert_non_null(strstr(text, "HTTP/1.1 503 Service Unavailable\r\n"));
	assert_non_null(strstr(text, "Retry-After: 1\r\nXos-Executed: no\r\n"));
	assert_non_null(strstr(text,
			       "Connection: close\r\n\r\n{\"title\":\"Service Unavailable\","
			       "\"status\":503,\"detail\":\"no leader\",\"executed\":\"no\"}\n"));
}

static void test_soap_faults(void **state)
{
	const struct web_reply r = { .form = WEB_SOAP };
	const char *text = reply(GET, r, &(struct web_fault){ 404, "none", "no" });

	assert_non_null(strstr(text, "HTTP/1.1 500 Internal Server Error\r\n"
				     "Content-Type: text/xml; charset=utf-8\r\n"));
	assert_non_null(strstr(text, "<faultcode>soap:Client</faultcode>"
				     "<faultstring>none</faultstring></soap:Fault>"));
	text = reply(GET, r, &(struct web_fault){ 504, "lost", "unknown" });
	assert_non_null(strstr(text, "<faultcode>soap:Server</faultcode>"));
	assert_non_null(strstr(text, "<x:status>504</x:status><x:executed>unknown</x:executed>"));
}

static void test_only_the_client_can_be_late(void **state)
{
	t.c.whole = &t.whole;
	t.proxy.phase_ns[PROXY_REQUEST] = 1;
	t.delay = true;
	put(t.client, "GET");
	assert_false(t.c.conn.dead);
	t.delay = false;
	put(t.client, " /");
	assert_int_equal(t.late, PROXY_REQUEST);
}

static void test_an_unread_stream_ends(void **state)
{
	static const uint8_t piece[64 * 1024];

	t.proxy.phase_ns[PROXY_REPLY] = 1;
	reply(GET, (struct web_reply){ .status = 200, .stream = true }, NULL);
	assert_false(t.c.conn.dead);
	for (int i = 0; i < 1000 && !t.late; i++) {
		exchange_write(t.x, bytes_of(piece, sizeof(piece)), false);
		settle();
	}
	assert_int_equal(t.late, PROXY_REPLY);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_a_flush_closes_a_busy_connection_later),
		TEST(test_a_close_ends_the_response),
		TEST(test_replies),
		TEST(test_soap_faults),
		TEST(test_only_the_client_can_be_late),
		TEST(test_an_unread_stream_ends),
		TEST(test_a_retry_discards_a_partial_head),
		TEST(test_a_post_is_retried_until_delivered),
		TEST(test_a_long_request_is_not_retried),
		TEST(test_a_pause_stops_both_directions),
	};

	return cmocka_run_group_tests_name("proxy", tests, NULL, NULL);
}
