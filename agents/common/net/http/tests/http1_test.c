// SPDX-License-Identifier: GPL-2.0-or-later
/* The framing rules of RFC 9112. They must hold with every supported version of llhttp. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/param.h>
#include <cmocka.h>

#include <common/net/http/http1.h>

#define CODING	 "Transfer-Encoding: chunked\r\n"
#define CHUNKED	 CODING "\r\n"
#define TEXT_MAX (2 * HTTP1_FRAMING_MAX)

static void collect(void *out, struct bytes data)
{
	http1_put(out, data);
}

/* @want is the status of the refusal, or "BODY|UNUSED INPUT" and " close" if nothing may follow. */
static void check_pieces(enum http1_kind kind, const char *text, size_t piece, const char *want)
{
	struct head head = { .n = 0 };
	size_t at = 0, len = strlen(text);
	char data[64] = "", got[128];
	struct buf body = buf_of(data, sizeof(data) - 1);
	struct http1 p;

	http1_init(&p, kind, &head, (struct http1_sink){ collect, &body });
	while (at < len && p.state < HTTP1_DONE)
		at += http1_parse(&p, bytes_of(text + at, MIN(piece, len - at)));
	if (p.state == HTTP1_BAD) {
		snprintf(got, sizeof(got), "%d", p.status);
	} else {
		http1_eof(&p);
		snprintf(got, sizeof(got), "%s|%.32s%s", p.state == HTTP1_DONE ? data : "cut",
			 text + at, p.keep_alive ? "" : " close");
	}
	head_clear(&head);
	if (strcmp(got, want) != 0)
		fail_msg("\"%s\", not \"%s\", in pieces of %zu: %.200s", got, want, piece, text);
}

static void check(enum http1_kind kind, const char *text, const char *want)
{
	check_pieces(kind, text, 1, want);
	check_pieces(kind, text, 5, want);
	check_pieces(kind, text, TEXT_MAX, want);
}

/* @rest follows a request line, and then a status line. */
static void both(const char *rest, const char *want)
{
	static char text[TEXT_MAX + 32];

	snprintf(text, sizeof(text), "POST / HTTP/1.1\r\n%s", rest);
	check(HTTP1_REQUEST, text, want);
	snprintf(text, sizeof(text), "HTTP/1.1 200 OK\r\n%s", rest);
	check(HTTP1_RESPONSE, text, want);
}

static void test_where_a_message_ends(void **state)
{
	both("Content-Length: 2\r\nEmpty:\r\n\r\n\n\rnext", "\n\r|next");
	both("Content-Length: 0\r\nConnection: close\r\n\r\nnext", "|next close");
	both(CHUNKED "1\r\n\r\r\n0A;a=\"b\\\" ;c\";d=e;f\r\n 123456789\r\n0\r\nT: \\\r\n\r\nnext",
	     "\r 123456789|next");
	both(CHUNKED "2; a=b\r\nok\r\n0\r\n\r\n", "ok|");
	both("Content-Length: 2\r\n\r\na", "cut|");
	both(CHUNKED "1\r\na\r\n", "cut|");
	check(HTTP1_RESPONSE, "HTTP/1.1 200\r\n\r\nall", "all| close");
	check(HTTP1_RESPONSE, "HTTP/1.1 200 OK\r\n\r\n", "| close");
	check(HTTP1_RESPONSE, "HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: a\r\n\r\nb",
	      "|b");
	check(HTTP1_RESPONSE, "HTTP/1.1 304 OK\r\nContent-Length: 1\r\n\r\nnext", "|next");
	check(HTTP1_HEAD_RESPONSE, "HTTP/1.1 200 OK\r\n\r\nnext", "|next");
	check(HTTP1_HEAD_RESPONSE, "HTTP/1.1 200 OK\r\n" CHUNKED "next", "|next");
}

static void test_start_lines(void **state)
{
	check(HTTP1_REQUEST, "\r\nNEW-METHOD /\xc3\xa4 HTTP/1.2\r\n\r\n", "|");
	check(HTTP1_REQUEST, "OPTIONS * HTTP/1.0\r\n\r\n", "| close");
	check(HTTP1_REQUEST, "GET / HTTP/3.0\r\n\r\n", "505");
	check(HTTP1_REQUEST, "GET / RTSP/1.0\r\n\r\n", "400");
	check(HTTP1_REQUEST, "GET /\r\n\r\n", "400");
	check(HTTP1_REQUEST, "GET a HTTP/1.1\r\n\r\n", "400");
	check(HTTP1_REQUEST, "GET http:///a HTTP/1.1\r\n\r\n", "400");
	check(HTTP1_REQUEST, "GET /a\tb HTTP/1.1\r\n\r\n", "400");
	check(HTTP1_REQUEST, "GET / HTTP/1.1\n\r\n", "400");
	check(HTTP1_RESPONSE, "HTTP/1.1 200 O\rK\r\n\r\n", "400");
	check(HTTP1_RESPONSE, "HTTP/1.1 20 OK\r\n\r\n", "400");
	check(HTTP1_RESPONSE, "HTTP/1.1 0200 OK\r\n\r\n", "400");
}

static void test_bad_fields(void **state)
{
	both("A: b\rC: d\r\n\r\n", "400");
	both("A: b\r\n c\r\n\r\n", "400");
	both("A: \x01\r\n\r\n", "400");
	both("A : b\r\n\r\n", "400");
	both(": b\r\n\r\n", "400");
	both("Content-Length : 0\r\n\r\n", "400");
}

static void test_bad_lengths(void **state)
{
	both("Content-Length: 0\r\nContent-Length: 0\r\n\r\n", "400");
	both("Content-Length: 0, 0\r\n\r\n", "400");
	both("Content-Length: +1\r\n\r\n", "400");
	both("Content-Length:\r\n\r\n", "400");
	both("Content-Length: 18446744073709551616\r\n\r\n", "400");
	both("Content-Length: 0\r\n" CHUNKED, "400");
	both(CODING "Content-Length: 0\r\n\r\n", "400");
	both("Transfer-Encoding:\r\n\r\n", "400");
	both("Transfer-Encoding: identity\r\n\r\n", "400");
	both("Transfer-Encoding: chunked, gzip\r\n\r\n", "400");
	both("Transfer-Encoding: gzip, chunked\r\n\r\n", "501");
	check(HTTP1_REQUEST, "PUT / HTTP/1.1\r\n" CODING CHUNKED, "400");
	check(HTTP1_RESPONSE, "HTTP/1.1 200 OK\r\n" CODING CHUNKED, "501");
	check(HTTP1_REQUEST, "PUT / HTTP/1.0\r\n" CHUNKED, "400");
	check(HTTP1_RESPONSE, "HTTP/1.0 200 OK\r\n" CHUNKED, "400");
}

static void test_bad_chunks(void **state)
{
	static const char *const bodies[] = { "1\r\naXX0\r\n\r\n",
					      "1\r\naX\r\n",
					      "1\r\na0\r\n\r\n",
					      "1\r\na\n",
					      "1\r\na\r0",
					      "1\r\na\r\n\r\n",
					      "1\na",
					      "1\r\na;b\r\n",
					      ";a\r\n",
					      "1;\r\n",
					      "1;a=\r\n",
					      "1;a=b;\r\n",
					      "1;a=\"b\"c\r\n",
					      "1\rXa",
					      "1;a\nb\r\n",
					      "1;a=\"\r\n",
					      "1;a=\"\\\"\r\n",
					      "1\r\na \r\n",
					      " 1\r\n",
					      "1 1\r\n",
					      "-1\r\n",
					      "0x1\r\n",
					      "\r\n",
					      "10000000000000000\r\n",
					      "0\r\n\n",
					      "0\r\nA: b\n\r\n",
					      "0\r\n: b\r\n\r\n",
					      "0\r\nGET / HTTP/1.1\r\n",
					      "0\r\nContent-Length: 1\r\n\r\n" };
	char text[128];

	for (size_t i = 0; i < sizeof(bodies) / sizeof(*bodies); i++) {
		snprintf(text, sizeof(text), CHUNKED "%s", bodies[i]);
		both(text, "400");
	}
}

/* The proxy writes a response's head and framing again, so these cannot mislead a client. */
static void test_tolerated_in_responses(void **state)
{
	check(HTTP1_RESPONSE, "HTTP/1.1 200\nA: b\r\nContent-Length: 1\n\n\nnext", "\n|next");
	check(HTTP1_RESPONSE, "HTTP/1.1 200 OK\r\n" CHUNKED "1  \r\na\r\n0 ;b\r\n\r\n", "a|");
	check(HTTP1_REQUEST, "PUT / HTTP/1.1\r\nA: b\nC: d\r\n\r\n", "400");
	check(HTTP1_REQUEST, "PUT / HTTP/1.1\r\nA: b\r\n\n", "400");
	check(HTTP1_REQUEST, "PUT / HTTP/1.1\r\n" CHUNKED "1 \r\n", "400");
}

static void endless(const char *start, char c, const char *want)
{
	static char text[TEXT_MAX];
	size_t len = (size_t)snprintf(text, sizeof(text), "%s", start);

	memset(text + len, c, sizeof(text) - 1 - len);
	both(text, want);
}

static void test_limits(void **state)
{
	endless("A:", ' ', "431");
	endless(CHUNKED, '0', "400");
	endless(CHUNKED "1;", 'a', "400");
	endless(CHUNKED "0\r\nA:", ' ', "400");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_where_a_message_ends),
		cmocka_unit_test(test_start_lines),
		cmocka_unit_test(test_bad_fields),
		cmocka_unit_test(test_bad_lengths),
		cmocka_unit_test(test_bad_chunks),
		cmocka_unit_test(test_limits),
		cmocka_unit_test(test_tolerated_in_responses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
