// SPDX-License-Identifier: GPL-2.0-or-later
/* From a request of HTTP to a call, and from its answer to a reply. */
#include "http.h"

#include <errno.h>
#include <stdio.h>

#include <common/base/assert.h>
#include <grid/desired/desired.h>
#include <common/base/be.h>
#include <grid/users/users.h>

/* Seconds after which a client may try again what is known not to be done. */
#define RETRY_S 1

void http_call_bad(struct http_call *c, const struct web_fault *f)
{
	c->s->counters.malformed++;
	c->reply = (struct web_reply){ .retry = f->status == 503 ? RETRY_S : 0 };
	http_call_reply(c, f);
}

/* --- answers ---------------------------------------------------------------------------- */

/* The host has refused the request without invoking the service. */
static void say_refusal(struct http_call *c, const struct wire_vh_response *head, struct bytes text)
{
	char why[128];
	struct web_fault f = { (int)head->status, why, "no" };

	snprintf(why, sizeof(why), "%.*s", (int)text.len, (const char *)text.data);
	c->s->counters.refused++;
	c->reply.allow = "GET, HEAD, POST";
	http_call_reply(c, &f);
}

/* What the service said. An error without a word of it is told as a fault. */
static void say_answer(struct http_call *c, const struct wire_vn_answer *a)
{
	static const struct web_fault reply_dropped = {
		410, "the request was executed earlier, and its reply is no longer stored", "yes"
	};
	struct wire_vh_response head;
	struct bytes body = a->data;
	uint32_t error = a->error;
	struct web_fault f;

	if (a->reply_dropped) {
		c->s->counters.answered++;
		http_call_reply(c, &reply_dropped);
		return;
	}
	call_response(&error, &body, &head);
	if (head.refused) {
		say_refusal(c, &head, body);
		return;
	}
	f = (struct web_fault){ web_status_of((int)error), strerror((int)error), "yes" };
	c->s->counters.answered++;
	c->reply.index = a->index;
	if (error && !body.len && !head.status && !head.headers.len) {
		http_call_reply(c, &f);
		return;
	}
	c->reply.status = error && c->reply.form == WEB_SOAP ? 500 : f.status;
	if (head.status)
		c->reply.status = (int)head.status;
	c->reply.executed = "yes";
	c->reply.headers = head.headers;
	c->reply.data = body;
	http_call_reply(c, NULL);
}

/*
 * 503 is only said when nothing was done: clients take it for leave to try again. What may
 * have been done is 504, and with a key it may be tried again, too.
 */
static struct web_fault fault_of(const struct http_call *c, enum wire_vn_result result)
{
	switch (result) {
	case WIRE_VN_RESULT_FAILED:
		return (struct web_fault){ 500,
					   "the service crashed or hung; the request was skipped",
					   "unknown" };
	case WIRE_VN_RESULT_NOT_LEADER:
		return (struct web_fault){ 503, "no replica leads", "no" };
	case WIRE_VN_RESULT_BUSY:
		return (struct web_fault){ 503, "too many requests are in progress", "no" };
	case WIRE_VN_RESULT_BAD:
		if (c->keyed)
			return (struct web_fault){
				422, "the Idempotency-Key was used for another request", "no"
			};
		return (struct web_fault){ 400, "the request cannot be ordered", "no" };
	case WIRE_VN_RESULT_NO_GROUP:
		return (struct web_fault){ 404, VNODED_NOT_FOUND, "no" };
	case WIRE_VN_RESULT_CHANGES:
		return (struct web_fault){ 405, "the operation is not declared read-only", "no" };
	default:
		return (struct web_fault){
			504, "the outcome is unknown: the request may have been executed", "unknown"
		};
	}
}

static bool key_kept(const struct http_call *c, const struct replica *r, uint64_t index)
{
	return r && call_key_kept(c->s->d, index, replica_applied(r));
}

static bool may_repeat(const struct http_call *c)
{
	const struct replica *r = replica_by_id(c->s->d, c->group);

	return c->keyed && r && (revision_keeps_keys(r, c->index) || key_kept(c, r, c->index));
}

static void answered(void *ctx, const struct wire_vn_answer *a)
{
	struct http_call *c = ctx;
	struct web_fault f;

	c->call = NULL;
	if (a->result == WIRE_VN_RESULT_OK) {
		say_answer(c, a);
		return;
	}
	c->s->counters.failed++;
	f = fault_of(c, a->result);
	if (f.status == 503 && a->error == ENOTRECOVERABLE)
		f = (struct web_fault){ 503, "the service has stopped; see 'xosctl vnode show all'",
					"no" };
	if (f.status == 503 && a->error == EDQUOT)
		f = (struct web_fault){
			429, "this user has too many idempotency keys; wait until some expire", "no"
		};
	if (f.status == 503 || (f.status == 504 && may_repeat(c)))
		c->reply.retry = RETRY_S;
	http_call_reply(c, &f);
}

/* --- requests --------------------------------------------------------------------------- */

/*
 * A request that may come again from a copy has a key as well: the connection, and which of its
 * requests it is.
 */
static uint64_t copy_key(const struct http_copy *copy)
{
	uint8_t number[8];

	be64_store(number, copy->number);
	return order_key(bytes_of(copy->id.b, sizeof(copy->id.b)),
			 bytes_of(number, sizeof(number)));
}

static void refuse(struct http_call *c, const struct web_fault *f)
{
	c->s->counters.refused++;
	http_call_reply(c, f);
}

/* Return: the encoded vh-http, valid until the next call. */
static struct bytes head_of(const struct web_request *request, const struct web_call *w,
			    const char *who)
{
	struct wire_vh_http m = { .method = bytes_str(request->method),
				  .path = w->path,
				  .query = w->query,
				  .has_query = w->has_query,
				  .headers = request->headers,
				  .user = bytes_str(who),
				  .has_user = *who && strcmp(who, HTTP_ANYBODY) != 0,
				  .long_path = w->long_path };
	static uint8_t room[WIRE_VH_HTTP_MAX];
	struct buf b = buf_of(room, sizeof(room));

	xassert(!wire_vh_http_encode(&m, &b));
	return buf_bytes(&b);
}

/* Clients that share their keys must not get each other's replies from a service that logs them in itself. */
static uint64_t login_print(struct bytes headers)
{
	const char *name = (const char *)headers.data;
	uint64_t print = 0;

	for (size_t at = 0; at < headers.len;) {
		const char *value = name + at + strlen(name + at) + 1;

		if (!strcasecmp(name + at, "Authorization") || !strcasecmp(name + at, "Cookie"))
			print ^= order_print(bytes_str(""), bytes_str(value)) << 1;
		at = (size_t)(value - name) + strlen(value) + 1;
	}
	return print;
}

/* That of a plain POST is the one that libxos computes for the same call. */
static uint64_t print_of(const struct web_request *request, const struct web_call *w)
{
	uint64_t print = order_print(w->operation, w->args);

	if (request->verb == WEB_POST && !w->query.len && !w->long_path)
		return print;
	return (print ^ order_print(bytes_str(request->method), request->target)) | 1;
}

/* Return: false if the request has been refused. */
static bool locate(struct http_call *c, const struct web_call *w, struct call_request *q)
{
	static const struct web_fault no_operation = { 404, "the name of the operation is too long",
						       "no" };
	static const struct web_fault not_here = { 404, "no replica of that virtual node is here",
						   "no" };
	struct replica *r = replica_by_name(c->s->d, w->name);
	struct web_fault starting = fault_of(c, WIRE_VN_RESULT_NOT_LEADER);

	c->group = q->group = r ? r->id : 0;
	if (w->operation.len > WIRE_VH_OP_MAX) {
		refuse(c, &no_operation);
	} else if (r) {
		return true;
	} else if (place_uncertain(c->s->d, w->name)) {
		c->reply.retry = RETRY_S;
		refuse(c, &starting);
	} else if (c->copy || !place_name_valid(w->name)) {
		/* Anyone can reach a distributed server, so it serves only local replicas. */
		refuse(c, &not_here);
	} else {
		q->name = w->name;
		return true;
	}
	return false;
}

static void ask(struct http_call *c, const struct web_request *request, const struct web_call *w,
		const char *who)
{
	struct call_request q = { .kind = w->read_only ? CALL_READ : CALL_REQUEST,
				  .operation = w->operation,
				  .args = w->args,
				  .extended = !w->read_only &&
					      (request->verb != WEB_POST || w->long_path) };
	struct web_fault unknown = fault_of(c, WIRE_VN_RESULT_UNKNOWN);
	struct replica *r;

	if (!locate(c, w, &q))
		return;
	r = replica_by_id(c->s->d, q.group);
	if (c->keyed) {
		c->s->counters.keyed++;
		c->index = r ? replica_applied(r) : 0;
		q.session = order_key(bytes_str(who), w->key);
		q.caller = order_caller(bytes_str(who));
		q.number = print_of(request, w);
		if (!*who || !strcmp(who, HTTP_ANYBODY))
			q.number ^= login_print(request->headers);
	} else if (c->copy && !w->read_only) {
		if (c->copy->index && !key_kept(c, r, c->copy->index)) {
			refuse(c, &unknown);
			return;
		}
		q.session = copy_key(c->copy);
		q.own_key = true;
		q.number = print_of(request, w);
	}
	q.http = head_of(request, w, who);
	c->call = call_begin(c->s->d, &q, answered, c);
}

uint64_t http_call_index(struct http_call *c, const struct web_request *q)
{
	static struct web_call_room room;
	struct web_fault f;
	struct web_call w;
	struct replica *r;

	if (!web_call_of(q, false, &room, &w, &f))
		return 0;
	r = replica_by_name(c->s->d, w.name);
	return r ? replica_applied(r) : 0;
}

void http_call_lost(struct http_call *c)
{
	static const struct web_fault f = {
		503, "the server that had the connection failed before it executed the request",
		"no"
	};

	c->s->counters.lost++;
	c->reply = (struct web_reply){ .form = c->copy->form, .retry = RETRY_S };
	http_call_reply(c, &f);
}

/* No name can equal HTTP_ANYBODY, so the anonymous clients of a vip may call what @client may. */
static bool may_call(const struct http_call *c, const char *who, struct bytes vnode)
{
	return c->admin || users_may_call(c->s->d->agent.users, *who ? who : "default", vnode);
}

static const struct web_fault *denial(const struct http_call *c, const char *who,
				      struct bytes vnode)
{
	static const struct web_fault not_public = {
		403, "no such public service; publish one with 'xosctl acl add @client call NAME'",
		"no"
	};
	static const struct web_fault outdated = { 503, USERS_OUTDATED_TEXT "; use another machine",
						   "no" };
	static const struct web_fault denied = {
		403,
		"the user lacks the permission 'call' for this virtual node; "
		"grant it with 'xosctl user set' or 'xosctl acl add'",
		"no"
	};

	if (!strcmp(who, HTTP_ANYBODY))
		return &not_public;
	return users_outdated(c->s->d->agent.users, vnode) ? &outdated : &denied;
}

void http_call_begin(struct http_call *c, const struct web_request *q, const char *who)
{
	static const struct web_fault nobody = { 403, "a client certificate is needed", "no" };
	static struct web_call_room room;
	struct web_fault f;
	struct web_call w;
	bool good;

	c->s->counters.requests++;
	if (http_status_serve(c, q, who))
		return;
	good = web_call_of(q, who && !*who, &room, &w, &f);
	c->reply = (struct web_reply){ .form = w.form };
	if (good && bytes_eq(w.operation, bytes_str("wsdl")))
		c->reply.type = "text/xml; charset=utf-8";
	c->keyed = good && !w.read_only && w.key.len;
	if (!who) {
		c->s->counters.anonymous++;
		refuse(c, &nobody);
	} else if (!good) {
		refuse(c, &f);
	} else if (!may_call(c, who, w.name)) {
		refuse(c, denial(c, who, w.name));
	} else {
		ask(c, q, &w, who);
	}
}

void http_call_end(struct http_call *c)
{
	if (!c->call)
		return;
	c->s->counters.gone++;
	call_cancel(c->call);
	c->call = NULL;
}
