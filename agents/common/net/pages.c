// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/pages.h>

#include <stdlib.h>
#include <unistd.h>

#include <common/base/list.h>
#include <common/net/listener.h>
#include <common/env/budget.h>
#include <common/env/ratelimit.h>
#include <common/env/slots.h>
#include <common/net/dismissal.h>
#include <common/net/proxy/proxy.h>

/* A page may load nothing from elsewhere, and runs no inline script. */
#define POLICY                                                                          \
	"default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; " \
	"frame-ancestors 'none'"
#define ALLOWED	 "GET, HEAD"
#define API_FULL "the API has too many connections; use another node"

static const struct conn_limits limits = { .buffer_min = 4096,
					   .buffer_keep = 4096,
					   .in_max = PAGES_AHEAD_MAX,
					   .out_max = PAGES_OUTPUT_MAX,
					   .threaded = true };

struct pages {
	struct pages_config config;
	struct proxy proxy;
	struct listener listener;
	struct cds_list_head open;
	struct slots pending;
	struct slots api;
	struct pages_counters counters;
	struct ratelimit limit;
	bool dismissing;
};

/**
 * struct page - a connection, and its current request
 * @http: the connection
 * @node: in struct pages.open
 * @s: all pages
 * @timer: closes it unless it makes a request of the API
 * @request: the request
 * @cancel: gives up what is under way for the request; NULL: nothing is
 * @drained: of a stream; else NULL
 * @ctx: argument of both
 * @memory: for the body of a large request
 * @charged: memory of the request outside of @http
 * @account: has that and the buffers of @http
 * @slot: in @s->pending or @s->api
 * @api: it has made a request of the API
 */
struct page {
	struct proxy_client http;
	struct cds_list_head node;
	struct pages *s;
	struct env_timer timer;
	struct web_request request;
	void (*cancel)(void *ctx);
	void (*drained)(void *ctx);
	void *ctx;
	struct budget_claim memory;
	size_t charged;
	struct account account;
	struct slot slot;
	bool api;
};

static struct page *page_of(struct proxy_client *http)
{
	return caa_container_of(http, struct page, http);
}

static struct env *env_of(const struct page *p)
{
	return env_uv_env(p->s->config.env);
}

static void page_close(struct proxy_client *http)
{
	struct page *p = page_of(http);

	if (p->cancel)
		p->cancel(p->ctx);
	env_timer_cancel(env_of(p), &p->timer);
	proxy_client_close(http);
	budget_return(&p->memory);
	cds_list_del(&p->node);
	account_close(&p->account);
	slot_release(&p->slot);
	free(p);
}

static uint64_t page_idle_ns(void *ctx)
{
	struct page *p = ctx;

	return p->http.conn.ended || (p->api && !p->http.h1) ? proxy_client_idle_ns(&p->http) : 0;
}

static void page_abort(void *conn)
{
	conn_abort(conn);
}

static void page_displaced(void *ctx)
{
	struct page *p = ctx;

	p->s->counters.full++;
	ratelimit_refused(&p->s->limit, env_of(p), p->http.address, "too many HTTP connections");
	conn_abort(&p->http.conn);
}

struct account *page_account(struct page *page)
{
	return &page->account;
}

void page_charge(struct page *page, size_t bytes)
{
	page->charged = bytes;
	account_set(&page->account, bytes + conn_buffered(&page->http.conn));
}

static void page_late(struct proxy_client *http)
{
	page_of(http)->s->counters.late += !http->conn.dead && !page_idle_ns(page_of(http));
}

static void page_expired(void *ctx)
{
	struct page *p = ctx;

	page_late(&p->http);
	conn_kill(&p->http.conn);
}

/* --- output ---------------------------------------------------------------------------- */

static void page_answered(struct page *p)
{
	p->cancel = NULL;
	p->drained = NULL;
	budget_return(&p->memory);
	page_charge(p, 0);
}

static void page_reply(struct page *p, struct web_reply reply, const struct web_fault *f)
{
	/* Only the ordinary responses of the API leave the connection open. */
	p->http.last |= f || reply.policy || reply.stream || p->s->dismissing;
	exchange_reply(proxy_client_exchange(&p->http), reply, f);
	if (!reply.stream)
		page_answered(p);
}

const struct web_request *page_request(const struct page *page)
{
	return &page->request;
}

void *page_body_take(struct page *page)
{
	return web_body_take(&page->request);
}

const struct cert_who *page_who(const struct page *page)
{
	return conn_who(&page->http.conn);
}

void page_respond(struct page *page, int status, const char *type, struct bytes data)
{
	struct web_reply reply = { .status = status, .type = type, .data = data };

	reply.retry = status == 429 || status == 503;
	page_reply(page, reply, NULL);
}

void page_stream_begin(struct page *page, const char *type, void (*drained)(void *ctx))
{
	page->drained = drained;
	page_reply(page, (struct web_reply){ .status = 200, .type = type, .stream = true }, NULL);
}

void page_stream_write(struct page *page, struct bytes data, bool last)
{
	exchange_write(proxy_client_exchange(&page->http), data, last);
	if (last)
		page_answered(page);
}

bool page_stream_busy(const struct page *page)
{
	return conn_sending(&page->http.conn);
}

void page_later(struct page *page, void (*cancel)(void *ctx), void *ctx)
{
	page->cancel = cancel;
	page->ctx = ctx;
}

void page_show(struct page *page, int status, const char *type, struct bytes data)
{
	struct web_reply reply = { .status = status, .type = type, .policy = POLICY, .data = data };

	if (data.len > PAGES_SIZE_MAX)
		page_refuse(page, 507, "the page is too large");
	else
		page_reply(page, reply, NULL);
}

/* Return: false if the client is no browser, or without memory. */
static bool explain(struct page *p, int status, const char *why)
{
	struct web_reply reply = {
		.status = status, .type = PAGE_HTML, .policy = POLICY, .allow = ALLOWED
	};
	char *text = NULL;
	size_t len = 0;
	bool written;
	FILE *f;

	if (!p->s->config.explain || !web_prefers(&p->request, PAGE_HTML, PAGE_JSON))
		return false;
	f = open_memstream(&text, &len);
	if (!f)
		return false;
	p->s->config.explain(f, status, why);
	written = !fclose(f);
	reply.data = bytes_of(text, len);
	if (written)
		page_reply(p, reply, NULL);
	free(text);
	return written;
}

static void refuse_as_json(struct page *p, int status, const char *why)
{
	page_reply(p, (struct web_reply){ .allow = ALLOWED },
		   &(struct web_fault){ status, why, "no" });
}

void page_refuse(struct page *page, int status, const char *why)
{
	page->s->counters.refused++;
	if (!explain(page, status, why))
		refuse_as_json(page, status, why);
}

static void page_flushed(struct proxy_client *http, bool sent)
{
	struct page *p = page_of(http);

	account_output(&p->account, conn_sending(&http->conn), sent);
	if (sent && p->drained && !http->conn.dead && !conn_sending(&http->conn))
		p->drained(p->ctx);
	page_charge(p, p->charged);
}

/* --- input ----------------------------------------------------------------------------- */

static const char *user_of(const struct page *p)
{
	return page_who(p) ? page_who(p)->name : "default";
}

/* Long polls and streams of the API must not use up the connections that monitoring needs. */
static bool api_enter(struct page *p)
{
	p->api = p->api || slots_take(&p->s->api, &p->slot, bytes_str(user_of(p)));
	if (p->api)
		env_timer_cancel(env_of(p), &p->timer);
	else
		p->s->counters.full++;
	return p->api;
}

static void refuse_anonymous(struct page *p)
{
	p->s->counters.refused++;
	if (!explain(p, 403, NULL))
		refuse_as_json(p, 403, "a client certificate is required");
}

static void page_asked(struct exchange *x)
{
	struct page *p = page_of(x->client);
	const struct web_request *q = &p->request;
	const struct pages_config *c = &p->s->config;
	bool tls = p->http.conn.guest, api;
	struct web_fault f;
	struct bytes path;

	api = c->api && bytes_has_prefix(q->target, bytes_str(PAGES_API));
	if (!api && !env_timer_armed(&p->timer))
		env_timer_set(env_of(p), &p->timer, PAGES_TIME_NS);
	if (api ? !web_api_of(q, tls, &path, &f) : !web_page_of(q, !tls, &path, &f))
		page_refuse(p, f.status, f.why);
	else if (tls && !page_who(p) && !bytes_eq(path, bytes_str(PAGES_HEALTH)))
		refuse_anonymous(p);
	else if (!api)
		c->show(c->ctx, p, path);
	else if (api_enter(p))
		c->api(c->api_ctx, p, path);
	else
		page_refuse(p, 503, API_FULL);
}

static void page_malformed(struct exchange *x, const struct web_fault *f)
{
	page_refuse(page_of(x->client), f->status, f->why);
}

static void memory_granted(void *http)
{
	proxy_client_wake(http);
}

static bool has_memory(struct proxy_client *http)
{
	return !page_of(http)->memory.waits;
}

/* Short requests are always served. A long one needs credentials, and memory for all of its body. */
static void page_consumed(struct proxy_client *http, struct bytes data)
{
	struct page *p = page_of(http);
	struct http1 *parser = p->request.parser;
	bool anonymous = http->conn.guest && !page_who(p);

	if (!p->account.user && !anonymous &&
	    !account_open(&p->account, env_uv_client_memory(p->s->config.env), user_of(p)))
		http1_refuse(parser, 503, "out of memory");
	p->charged = p->request.taken;
	if (p->charged <= PAGES_ANONYMOUS_MAX || p->memory.budget)
		return;
	if (anonymous)
		http1_refuse(parser, 403, "a client certificate is required");
	if (parser->state != HTTP1_BODY)
		return;
	if (!api_enter(p))
		http1_refuse(parser, 503, API_FULL);
	else if (!account_claim(&p->account, &p->memory,
				parser->head->length ?: p->request.body_max))
		p->s->counters.large_waits++;
}

static void accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	struct pages *s = ctx;
	struct page *p = calloc(1, sizeof(*p));

	if (!p) {
		s->counters.accept_failed++;
		close(fd);
		return;
	}
	p->s = s;
	proxy_client_init(&p->http, &s->proxy, from);
	p->http.conn.fd = fd;
	p->http.whole = &p->request;
	p->request.body_max = s->config.api ? PAGES_BODY_MAX : 0;
	p->timer = (struct env_timer){ .fire = page_expired, .ctx = p };
	p->memory = (struct budget_claim){ .granted = memory_granted, .ctx = &p->http };
	cds_list_add_tail(&p->node, &s->open);
	p->account = (struct account){ .evict = page_abort, .ctx = &p->http.conn };
	p->slot.ctx = p;
	env_timer_set(env_of(p), &p->timer, PAGES_TIME_NS);
	if (!slots_take(&s->pending, &p->slot, bytes_of(from->ip, sizeof(from->ip))) ||
	    (tls && conn_tls(&p->http.conn, s->config.secure, from)) ||
	    proxy_client_start(&p->http, fd))
		page_close(&p->http);
	else
		s->counters.accepted++;
}

/* --- all ------------------------------------------------------------------------------- */

struct pages *pages_create(const struct pages_config *config)
{
	static const struct proxy_ops ops = { .request = page_asked,
					      .consumed = page_consumed,
					      .flushed = page_flushed,
					      .may_read = has_memory,
					      .refused = page_malformed,
					      .late = page_late,
					      .closed = page_close };
	struct pages *s = calloc(1, sizeof(*s));

	if (!s)
		return NULL;
	s->config = *config;
	s->proxy = (struct proxy){ .ops = &ops, .idle_ns = PAGES_TIME_NS };
	proxy_init(&s->proxy, config->env);
	s->proxy.buffers.limits = &limits;
	listener_init(&s->listener, config->env, accepted, s, &s->counters.accept_failed);
	CDS_INIT_LIST_HEAD(&s->open);
	slots_init(&s->pending, SLOTS_PENDING_MAX,
		   &(struct slots_policy){ .evict = page_displaced });
	slots_init(&s->api, PAGES_API_CLIENTS_MAX,
		   &(struct slots_policy){ page_idle_ns, 1, page_displaced });
	return s;
}

int pages_listen(struct pages *s, bool tls, const struct xos_addr *addr)
{
	return listener_move(&s->listener, tls, addr);
}

void pages_destroy(struct pages *s)
{
	struct page *p, *next;

	if (!s)
		return;
	cds_list_for_each_entry_safe(p, next, &s->open, node)
		page_close(&p->http);
	proxy_exit(&s->proxy);
	listener_close(&s->listener);
	free(s);
}

uint32_t pages_dismiss(struct pages *s, bool on)
{
	uint32_t remaining = 0;
	struct page *p;

	s->dismissing = on;
	if (!on)
		return 0;
	cds_list_for_each_entry(p, &s->open, node) {
		if (!p->api || p->http.conn.ended)
			continue;
		/* A busy client gets "Connection: close" instead, which cannot cross a request. */
		if (page_idle_ns(p) > DISMISS_MIN_AGE_NS)
			conn_kill(&p->http.conn);
		remaining++;
	}
	return remaining;
}

const struct pages_counters *pages_counters(const struct pages *s)
{
	return &s->counters;
}
