/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * HTTP/1.1, the side of a server, as clients of virtual nodes speak it: requests
 * are read, replies are written. Pure: no input or output; memory comes from the
 * heap, within the limits below.
 *
 * Sources: RFC 9110 (semantics), RFC 9112 (messages), RFC 9457 (problems), SOAP 1.1
 * (W3C note of 8 May 2000, sections 4.4 and 6), draft-ietf-httpapi-idempotency-key-header.
 * Messages are taken apart by http1.h.
 */
#ifndef _XOS_WEB_WEB_H
#define _XOS_WEB_WEB_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <common/net/http/http1.h>

/* Bytes of a request's target ("/NAME/OPERATION?QUERY"). */
#define WEB_TARGET_MAX	  8192
/* Bytes of all that comes before the body, and how many header fields. */
#define WEB_HEAD_MAX	  (24 * 1024)
#define WEB_FIELDS_MAX	  64
/* Bytes of a header field that is looked at. */
#define WEB_FIELD_MAX	  256
/* Bytes that a body in chunks may take beyond its contents and behind the head. */
#define WEB_CHUNKING_MAX  (64 * 1024)
/* Bytes of a reply besides its data. */
#define WEB_REPLY_MAX	  1536
/* Room for the name of a virtual node. */
#define WEB_NAME_MAX	  256
/* Bytes of the name of an operation. */
#define WEB_OPERATION_MAX 64

/** enum web_field - header fields that are looked at */
enum web_field {
	WEB_HOST,
	WEB_ORIGIN,
	WEB_CONTENT_TYPE,
	WEB_ACCEPT,
	WEB_EXPECT,
	WEB_KEY,
	WEB_SOAP_ACTION,
	WEB_FIELDS
};

/** enum web_verb - what is asked for */
enum web_verb { WEB_GET, WEB_HEAD, WEB_POST, WEB_PUT, WEB_DELETE, WEB_PATCH, WEB_OPTIONS };

/**
 * struct web_request - a request
 * @verb: what is asked for
 * @method: its name
 * @headers: all header fields: names and values in turn, each ended by NUL
 * @target: as it came
 * @field: header fields, empty when absent
 * @has: which of them there were
 * @body: its body
 * @body_cap: bytes allocated for it
 * @body_max: its limit, which the caller sets
 * @parser: its state tells whether the request is complete or refused
 * @taken: bytes read so far
 * @expects: the last web_read() has ended where the client waits for "100 Continue"
 */
struct web_request {
	enum web_verb verb;
	const char *method;
	struct bytes headers;
	struct bytes target;
	struct bytes field[WEB_FIELDS];
	bool has[WEB_FIELDS];
	struct bytes body;
	size_t body_cap;
	size_t body_max;
	struct http1 *parser;
	size_t taken;
	bool expects;
};

/* The value of a header field without the double quotes around it, if it has them. */
struct bytes web_unquoted(struct bytes text);

/**
 * struct web_fault - why a request is not answered as it would like
 * @status: of HTTP
 * @why: for people; no text of the client
 * @executed: what became of the request itself: "no", "yes" or "unknown"
 */
struct web_fault {
	int status;
	const char *why;
	const char *executed;
};

/* Begin a request, in place of http1_init(). It refers to @parser and @head. */
void web_begin(struct web_request *q, struct http1 *parser, struct head *head);

/* As http1_parse(), up to the end of the request. */
size_t web_read(struct web_request *q, struct bytes data);

/* Remove the body from the request. Return: its memory, for free(3); NULL if it is empty. */
void *web_body_take(struct web_request *q);

/** enum web_form - what bodies are, and so how errors are told */
enum web_form { WEB_RAW, WEB_JSON, WEB_SOAP };

/**
 * struct web_call - what a request asks of which virtual node
 * @form: of bodies
 * @read_only: only if the operation changes nothing
 * @name: of the virtual node
 * @operation: its operation
 * @args: its arguments
 * @key: Idempotency-Key, without quotes; empty without
 * @path: the path after the name, not decoded
 * @query: the query, not decoded
 * @has_query: the target has one
 * @long_path: @operation is only the start of the path, up to its first slash
 */
struct web_call {
	enum web_form form;
	bool read_only;
	struct bytes name;
	struct bytes operation;
	struct bytes args;
	struct bytes key;
	struct bytes path;
	struct bytes query;
	bool has_query;
	bool long_path;
};

/* Memory that the parts of a struct web_call lie in. */
struct web_call_room {
	uint8_t name[WEB_NAME_MAX];
	uint8_t operation[WEB_TARGET_MAX];
	uint8_t args[WEB_TARGET_MAX];
};

/**
 * web_call_of() - what is asked
 * @q: request; what is in @c refers to it
 * @local: Host has to be an address or "localhost", so that no page that has a name
 *	for this machine can ask in the name of a browser
 * @room: memory of @c
 * @c: result; its form counts also after an error
 * @f: result: what is wrong
 *
 * "POST /NAME/OPERATION": the body is the arguments. "GET /NAME/OPERATION?ARGUMENTS": the
 * query is, decoded. "POST /NAME" with SOAPAction: what is behind the last '#', '/' or ':'
 * of that is the operation. "GET /NAME?wsdl": the operation is "wsdl".
 *
 * Return: true; false with @f.
 */
bool web_call_of(const struct web_request *q, bool local, struct web_call_room *room,
		 struct web_call *c, struct web_fault *f);

/**
 * web_prefers() - choose between two media types by the Accept header
 * @q: request
 * @type: a type that only clients get that name it
 * @fallback: the type for all other clients
 *
 * Return: whether the client names @type and likes it at least as much as @fallback.
 */
bool web_prefers(const struct web_request *q, const char *type, const char *fallback);

/**
 * web_page_of() - which page is asked for, where there are only pages to read
 * @q: request
 * @local: see web_call_of()
 * @path: result: path of the target, as it came, without the query
 * @f: result: what is wrong
 *
 * Return: true; false with @f.
 */
bool web_page_of(const struct web_request *q, bool local, struct bytes *path, struct web_fault *f);

/**
 * web_api_of() - which operation of an API is requested
 * @q: request
 * @tls: it came over TLS; otherwise Host must be an address or "localhost"
 * @path: result: path of the target, without the query
 * @f: result: what is wrong
 *
 * A browser may send it only from a page of the same origin.
 *
 * Return: true; false with @f.
 */
bool web_api_of(const struct web_request *q, bool tls, struct bytes *path, struct web_fault *f);

/* Does the body have this media type, whatever its parameters? */
bool web_has_type(const struct web_request *q, const char *type);

/* Undo %XX into @room. Return: false if @text is malformed or does not fit. */
bool web_unescape(struct bytes text, uint8_t *room, size_t size, struct bytes *out);

/**
 * struct web_reply - a reply
 * @status: of HTTP
 * @form: of its data
 * @data: body
 * @stream: the body follows in pieces instead
 * @retry: seconds after which to try again; 0: nothing is said
 * @index: place of the request in the log; 0: nothing is said
 * @executed: what became of the request; NULL: nothing is said
 * @type: media type of the data; NULL: that of @form
 * @policy: Content-Security-Policy of a page; NULL: nothing is said
 * @allow: what is allowed, told with status 405; NULL: POST
 * @headers: further header lines, each ended by CRLF; they replace the default ones
 */
struct web_reply {
	int status;
	enum web_form form;
	struct bytes data;
	bool stream;
	unsigned int retry;
	uint64_t index;
	const char *executed;
	const char *type;
	const char *policy;
	const char *allow;
	struct bytes headers;
};

/* Add the header fields of a reply to the empty head @h. Return: 0 or -ENOMEM. */
int web_reply_fields(const struct web_reply *r, struct head *h);

/**
 * web_fault_write() - make a reply report a fault
 * @r: reply; gets its status, type and data
 * @f: fault
 * @out: memory for the data, of WEB_REPLY_MAX bytes
 *
 * A problem (RFC 9457), or a SOAP 1.1 fault with status 500. Xos-Executed tells whether
 * the request took effect; only "no" may be tried again without a key.
 */
void web_fault_write(struct web_reply *r, const struct web_fault *f, struct buf *out);

/**
 * web_status_of() - the status for an error of a service
 * @error: errno
 *
 * Return: status of HTTP.
 */
int web_status_of(int error);

#endif
