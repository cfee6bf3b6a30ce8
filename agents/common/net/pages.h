/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read-only pages of an agent over HTTP, for browsers and for programs that watch it.
 *
 * There are two ports, as for other clients: one without encryption, on a loopback address
 * only, and one with TLS, where a client shows a certificate of the role client or admin.
 * Without one it is told PAGES_HEALTH and nothing else, so that a load balancer can ask.
 * A connection has one request, GET or HEAD, and is closed when it was answered.
 *
 * An agent may also have an API below PAGES_API. Its requests may be POST, its responses may be
 * streams, and its connections stay open. Browsers can reach it only from the agent's own pages.
 */
#ifndef _XOS_DAEMON_PAGES_H
#define _XOS_DAEMON_PAGES_H

#include <stdio.h>

#include <common/base/addr.h>
#include <common/base/bytes.h>
#include <common/base/counter.h>
#include <common/env/client_memory.h>
#include <common/env/env_uv.h>
#include <common/net/http/web.h>
#include <common/secure/pki/cert.h>
#include <common/secure/secure.h>

/* A connection lasts at most so long, handshake, answer and all. */
#define PAGES_TIME_NS	      (20 * ENV_SEC)
/* Bytes of a page. */
#define PAGES_SIZE_MAX	      (4 * 1024 * 1024)
/* Connections of the API. All others count against SLOTS_PENDING_MAX. */
#define PAGES_API_CLIENTS_MAX 1024
/* Bytes of a request to the API, and of one without credentials. */
#define PAGES_BODY_MAX	      (56UL * 1024 * 1024)
#define PAGES_ANONYMOUS_MAX   (64UL * 1024)
/* Bytes that are read ahead while a request is in progress. */
#define PAGES_AHEAD_MAX	      (40UL * 1024)
/* Bytes of the output that waits for one client. */
#define PAGES_OUTPUT_MAX      (256UL * 1024 * 1024)
#define PAGES_API	      "/v1/"
#define PAGES_HEALTH	      "/healthz"

#define PAGE_HTML	 "text/html; charset=utf-8"
#define PAGE_JSON	 "application/json"
#define PAGE_NDJSON	 "application/x-ndjson"
#define PAGE_PROBLEM	 "application/problem+json"
#define PAGE_TEXT	 "text/plain; charset=utf-8"
#define PAGE_OPENMETRICS "application/openmetrics-text; version=1.0.0; charset=utf-8"
#define PAGE_PROMETHEUS	 "text/plain; version=0.0.4; charset=utf-8"

struct pages;
struct page;

/**
 * struct pages_config - where, and what is shown
 * @env: event loop
 * @secure: who clients with TLS are
 * @show: asked for the page of a path ("/metrics"), which is valid during the call; answers
 *	with page_show() or page_refuse(), at once or later
 * @ctx: its argument
 * @api: as @show, for paths below PAGES_API; it has no time limit. NULL: there is no API
 * @api_ctx: its argument
 * @explain: writes the HTML of a refusal for a browser; @why is NULL if the client has presented
 *	no certificate. NULL: browsers get JSON, like other clients
 */
struct pages_config {
	struct env_uv *env;
	struct secure *secure;
	void (*show)(void *ctx, struct page *page, struct bytes path);
	void *ctx;
	void (*api)(void *ctx, struct page *page, struct bytes path);
	void *api_ctx;
	void (*explain)(FILE *f, int status, const char *why);
};

#define PAGES_COUNTERS(X)                                                                        \
	X(accepted, "pages_accepted", "HTTP connections accepted.");                             \
	X(full, "pages_full", "HTTP connections closed at the connection limit.");               \
	X(accept_failed, "pages_accept_failed",                                                  \
	  "Failures to accept an HTTP connection, for lack of descriptors or memory.");          \
	X(late, "pages_late", "HTTP connections closed because they timed out.");                \
	X(refused, "pages_refused", "HTTP requests for an unknown page or without permission."); \
	X(large_waits, "pages_large_waits", "Large HTTP requests that waited for memory.")

struct pages_counters {
	PAGES_COUNTERS(COUNTER_FIELD);
};

/* @config is copied; no port is open yet. Return: NULL without memory. */
struct pages *pages_create(const struct pages_config *config);

/* See listener_move(). Without @tls, @addr must be a loopback address. */
int pages_listen(struct pages *s, bool tls, const struct xos_addr *addr);

/**
 * pages_destroy() - close all; what was to be shown later is given up
 * @s: pages; NULL is ignored
 */
void pages_destroy(struct pages *s);

/*
 * While @on, connections of the API end after their current request; repeat the call to close
 * idle ones. Return: those that remain.
 */
uint32_t pages_dismiss(struct pages *s, bool on);

/**
 * pages_counters() - what has happened
 * @s: pages
 *
 * Return: the counters.
 */
const struct pages_counters *pages_counters(const struct pages *s);

/**
 * page_later() - the page is shown later
 * @page: page that was asked for
 * @cancel: its client went away: nothing is shown any more, and @page is gone
 * @ctx: argument of @cancel
 */
void page_later(struct page *page, void (*cancel)(void *ctx), void *ctx);

/**
 * page_show() - show it
 * @page: page that was asked for; not to be used any more
 * @status: of HTTP
 * @type: media type
 * @data: page, at most PAGES_SIZE_MAX bytes; copied
 */
void page_show(struct page *page, int status, const char *type, struct bytes data);

/**
 * page_refuse() - say why it is not shown
 * @page: page that was asked for; not to be used any more
 * @status: of HTTP
 * @why: for people
 */
void page_refuse(struct page *page, int status, const char *why);

/* The request, valid until it is answered. */
const struct web_request *page_request(const struct page *page);

/* What follows the "?" of a request for PAGES_HEALTH. */
static inline struct bytes pages_health_query(const struct web_request *q)
{
	const struct bytes start = bytes_str(PAGES_HEALTH "?");

	if (!bytes_has_prefix(q->target, start))
		return bytes_str("");
	return bytes_of(q->target.data + start.len, q->target.len - start.len);
}

/* Remove the body from the request. Return: its memory, for free(3); NULL if it is empty. */
void *page_body_take(struct page *page);

/* The client's certificate; NULL on the port without TLS. */
const struct cert_who *page_who(const struct page *page);

/* The account of the connection, which is valid as long as @page. */
struct account *page_account(struct page *page);

/* Until it responds, the API keeps @bytes for this request, in place of the body. */
void page_charge(struct page *page, size_t bytes);

/* As page_show(), for the API: without its limit of size. */
void page_respond(struct page *page, int status, const char *type, struct bytes data);

/**
 * page_stream_begin() - respond with status 200 and a body of unknown length
 * @page: request of the API, after page_later()
 * @type: media type
 * @drained: called with the argument of page_later() whenever all output has been sent
 *
 * A client that takes no output for PAGES_TIME_NS is disconnected.
 */
void page_stream_begin(struct page *page, const char *type, void (*drained)(void *ctx));

/* After the @last piece, @page is not to be used any more. */
void page_stream_write(struct page *page, struct bytes data, bool last);

/* Is output waiting for the client? */
bool page_stream_busy(const struct page *page);

#endif
