/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * HTTP/1 messages (RFC 9112): the agents' only wrapper of llhttp, and the
 * functions that write messages for a proxy. Input may arrive in pieces of any size.
 * Whatever another HTTP implementation on the path might read differently is an error.
 */
#ifndef _XOS_HTTP_HTTP1_H
#define _XOS_HTTP_HTTP1_H

#include <llhttp.h>

#include <common/net/http/head.h>

/* Longest framing between the data of two chunks, or after the last, with extensions and trailer. */
#define HTTP1_FRAMING_MAX (80 * 1024)

/**
 * enum http1_kind - what is parsed
 * @HTTP1_REQUEST: a request, with any method but CONNECT
 * @HTTP1_RESPONSE: a response
 * @HTTP1_HEAD_RESPONSE: a response to HEAD
 */
enum http1_kind { HTTP1_REQUEST, HTTP1_RESPONSE, HTTP1_HEAD_RESPONSE };

enum http1_state { HTTP1_HEAD, HTTP1_BODY, HTTP1_DONE, HTTP1_BAD };

/* The parts from HTTP1_CHUNKS on are those of a chunk's size line. */
enum http1_part {
	HTTP1_METHOD,
	HTTP1_TARGET,
	HTTP1_PROTOCOL,
	HTTP1_FIELDS,
	HTTP1_CHUNKS,
	HTTP1_PADDING,
	HTTP1_EXT_BEGIN,
	HTTP1_EXT_NAME,
	HTTP1_EXT_EQUALS,
	HTTP1_EXT_TOKEN,
	HTTP1_EXT_QUOTED,
	HTTP1_EXT_ESCAPED,
	HTTP1_EXT_END,
	HTTP1_EXT_BAD,
};

/* Takes bytes, and copies what it keeps. */
struct http1_sink {
	void (*write)(void *ctx, struct bytes data);
	void *ctx;
};

/**
 * struct http1 - the parser of one message
 * @kind: see there
 * @state: how far it is
 * @head: takes the head
 * @trailer: takes the trailer fields; NULL, the default, discards them
 * @body: takes the body, without its framing
 * @head_max: longest head; HEAD_MAX by default
 * @fields_max: most fields; HEAD_FIELDS_MAX by default
 * @head_len: bytes of the head so far
 * @bare_lf: lines of the head may end in LF alone; by default only in a response
 * @keep_alive: after the head: another message may follow
 * @chunked: after the head: the body comes in chunks
 * @upgrade: after the head: it requests another protocol
 * @status: in HTTP1_BAD: the status with which to refuse a request
 * @why: in HTTP1_BAD: the reason
 * @part: what the next byte outside the body's data belongs to
 * @previous: the last such byte
 * @framing_len: such bytes since the head or the last data
 * @matched: bytes of the protocol version and status so far
 * @after_data: the last byte was data
 * @data_left: bytes until the end of the chunk or of the body
 * @parser: llhttp
 */
struct http1 {
	enum http1_kind kind;
	enum http1_state state;
	struct head *head;
	struct head *trailer;
	struct http1_sink body;
	uint32_t head_max;
	uint32_t fields_max;
	uint32_t head_len;
	bool bare_lf;
	bool keep_alive;
	bool chunked;
	bool upgrade;
	int status;
	const char *why;
	enum http1_part part;
	uint8_t previous;
	size_t framing_len;
	size_t matched;
	bool after_data;
	uint64_t data_left;
	llhttp_t parser;
};

/* Begin a message. @head is cleared; the caller clears it again in the end. */
void http1_init(struct http1 *p, enum http1_kind kind, struct head *head, struct http1_sink body);

/* Parse @in, but not past the end of the head or of the message. Return: the bytes used. */
size_t http1_parse(struct http1 *p, struct bytes in);

/* The connection has ended. The state becomes HTTP1_DONE or HTTP1_BAD. */
void http1_eof(struct http1 *p);

/* Enter HTTP1_BAD. The body's sink may call this. */
void http1_refuse(struct http1 *p, int status, const char *why);

/* --- write.c ------------------------------------------------------------------------- */

/* Enough for any head within the default limits, with the fields that a proxy adds. */
#define HTTP1_TEXT_MAX	 (HEAD_MAX + 4 * HEAD_FIELDS_MAX + 1024)
#define HTTP1_NUMBER_MAX 20

/* Format @n in base 10 or 16. Return: the digits, which lie in @digits. */
struct bytes http1_number(uint64_t n, unsigned int base, uint8_t digits[HTTP1_NUMBER_MAX]);

/* The http1_put functions fill @out if their text does not fit; http1_put_end() then fails. */
void http1_put(struct buf *out, struct bytes text);
void http1_put_field(struct buf *out, struct bytes name, struct bytes value);

/* The request line or the status line. */
void http1_put_start(struct buf *out, const struct head *h);

/* The fields that are not dropped. */
void http1_put_fields(struct buf *out, const struct head *h);

/* Transfer-Encoding if @chunked; otherwise Content-Length if @h has one. */
void http1_put_framing(struct buf *out, const struct head *h, bool chunked);

/* Connection: upgrade, and the Upgrade field of @h. */
void http1_put_upgrade(struct buf *out, const struct head *h);

/* The empty line. Return: 0 or -EMSGSIZE. */
int http1_put_end(struct buf *out);

/* Write a piece of a body. */
void http1_write_body(struct http1_sink to, struct bytes data, bool chunked);

/* End a chunked body, with the fields of @trailer that are not dropped. */
void http1_write_last_chunk(struct http1_sink to, const struct head *trailer);

#endif
