// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/pages.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/base/list.h>
#include <common/net/listener.h>
#include <common/env/budget.h>
#include <common/env/ratelimit.h>
#include <common/env/slots.h>
#include <common/net/conn.h>
#include <common/net/dismissal.h>
#include <common/net/http/web.h>

/* A page may load nothing from elsewhere, and runs no inline script. */
#define POLICY                                                                          \
	"default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; " \
	"frame-ancestors 'none'"

static const struct conn_limits limits = { .buffer_min = 4096,
					   .buffer_keep = 4096,
					   .in_max = PAGES_AHEAD_MAX,
					   .out_max = PAGES_OUTPUT_MAX,
					   .threaded = true };

struct pages {
	struct pages_config config;
	struct conn_pool pool;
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
 * @node: in struct pages.open
 * @s: all pages
 * @timer: closes it when the client takes too long
 * @reader: takes requests apart
 * @cancel: gives up what is under way for the request; NULL: nothing is
 * @drained: of a stream; else NULL
 * @ctx: argument of both
 * @input: bytes of the current request
 * @memory: for the body of a large one
 * @charged: memory of the request outside of @conn
 * @account: has that and the buffers of @conn
 * @slot: in @s->pending or @s->api
 * @from: the client's address
 * @active_ns: when its socket was last ready
 * @api: it has made a request of the API
 * @keep: another request may follow this one
 * @bare: only the head of the reply is wanted
 * @asked: the request has come; what follows waits
 * @answered: its whole reply is in the output
 * @conn: socket and TLS
 */
struct page {
	struct cds_list_head node;
	struct pages *s;
	struct env_timer timer;
	struct web_reader *reader;
	void (*cancel)(void *ctx);
	void (*drained)(void *ctx);
	void *ctx;
	size_t input;
	struct budget_claim memory;
	size_t charged;
	struct account account;
	struct slot slot;
	struct xos_addr from;
	uint64_t active_ns;
	bool api;
	bool keep;
	bool bare;
	bool asked;
	bool answered;
	struct conn conn;
};

static struct env *env_of(const struct page *p)
{
	return env_uv_env(p->s->config.env);
}

static void page_close(struct page *p)
{
	if (p->cancel)
		p->cancel(p->ctx);
	env_timer_cancel(env_of(p), &p->timer);
	conn_close(&p->conn);
	web_reader_free(p->reader);
	budget_return(&p->memory);
	cds_list_del(&p->node);
	account_close(&p->account);
	slot_release(&p->slot);
	free(p);
}

static uint64_t page_idle_ns(void *ctx)
{
	struct page *p = ctx;
	bool idle = p->conn.ended || (p->api && !p->asked && !web_begun(p->reader));

	return idle ? env_now(env_of(p)) - p->active_ns + 1 : 0;
}

static void page_abort(void *ctx)
{
	struct page *p = ctx;

	conn_abort(&p->conn);
}

static void page_displaced(void *ctx)
{
	struct page *p = ctx;
	char text[XOS_ADDR_STR_MAX];

	p->s->counters.full++;
	ratelimit_refused(&p->s->limit, env_of(p), xos_addr_format(&p->from, text),
			  "too many HTTP connections");
	conn_abort(&p->conn);
}

struct account *page_account(struct page *page)
{
	return &page->account;
}

void page_charge(struct page *page, size_t bytes)
{
	page->charged = bytes;
	account_set(&page->account, bytes + conn_buffered(&page->conn));
}

static void page_late(void *ctx)
{
	struct page *p = ctx;

	p->s->counters.late += !page_idle_ns(p);
	conn_kill(&p->conn);
}

/* --- output ---------------------------------------------------------------------------- */

static void page_write(struct page *p, struct bytes data)
{
	conn_write(&p->conn, data);
	conn_wake(&p->conn);
	if (!env_timer_armed(&p->timer))
		env_timer_set(env_of(p), &p->timer, PAGES_TIME_NS);
}

static void page_say(struct page *p, struct bytes data)
{
	page_write(p, data);
	p->cancel = NULL;
	p->drained = NULL;
	p->answered = true;
	free(web_body_take(p->reader));
	budget_return(&p->memory);
	page_charge(p, 0);
}

const struct web_request *page_request(const struct page *page)
{
	return web_request(page->reader);
}

void *page_body_take(struct page *page)
{
	return web_body_take(page->reader);
}

const struct cert_who *page_who(const struct page *page)
{
	return conn_who(&page->conn);
}

void page_respond(struct page *page, int status, const char *type, struct bytes data)
{
	const struct web_reply reply = { .status = status,
					 .type = type,
					 .data = data,
					 .keep = page->keep,
					 .bare = true,
					 .retry = status == 429 || status == 503 };
	uint8_t head[WEB_REPLY_MAX];
	struct buf b = buf_of(head, sizeof(head));

	web_reply_write(&reply, &b);
	if (!page->bare)
		page_write(page, buf_bytes(&b));
	page_say(page, page->bare ? buf_bytes(&b) : data);
}

void page_stream_begin(struct page *page, const char *type, void (*drained)(void *ctx))
{
	char head[WEB_REPLY_MAX];

	snprintf(head, sizeof(head),
		 "HTTP/1.1 200 OK\r\nContent-Type: %s\r\nTransfer-Encoding: chunked\r\n"
		 "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n"
		 "Connection: close\r\n\r\n",
		 type);
	page->keep = false;
	page->drained = drained;
	page_write(page, bytes_str(head));
}

void page_stream_write(struct page *page, struct bytes data)
{
	char size[24];

	if (!data.len)
		return;
	snprintf(size, sizeof(size), "%zx\r\n", data.len);
	page_write(page, bytes_str(size));
	page_write(page, data);
	page_write(page, bytes_str("\r\n"));
}

bool page_stream_busy(const struct page *page)
{
	return conn_sending(&page->conn);
}

void page_stream_end(struct page *page)
{
	page_say(page, bytes_str("0\r\n\r\n"));
}

void page_later(struct page *page, void (*cancel)(void *ctx), void *ctx)
{
	page->cancel = cancel;
	page->ctx = ctx;
}

bool page_prefers(const struct page *page, const char *type, const char *fallback)
{
	return web_prefers(web_request(page->reader), type, fallback);
}

void page_show(struct page *page, int status, const char *type, struct bytes data)
{
	const struct web_reply reply = {
		.status = status, .type = type, .policy = POLICY, .data = data, .bare = page->bare
	};
	uint8_t *room = data.len <= PAGES_SIZE_MAX ? malloc(WEB_REPLY_MAX + data.len) : NULL;
	struct buf b = buf_of(room, WEB_REPLY_MAX + data.len);

	if (!room) {
		page_refuse(page, 507, "the page is too large");
		return;
	}
	web_reply_write(&reply, &b);
	page_say(page, buf_bytes(&b));
	free(room);
}

void page_refuse(struct page *page, int status, const char *why)
{
	const struct web_reply reply = { .allow = "GET, HEAD", .bare = page->bare };
	const struct web_fault fault = { status, why, "no" };
	uint8_t room[WEB_REPLY_MAX];
	struct buf b = buf_of(room, sizeof(room));

	page->s->counters.refused++;
	page->keep = false;
	web_fault_write(&reply, &fault, &b);
	page_say(page, buf_bytes(&b));
}

/* --- input ----------------------------------------------------------------------------- */

static const char *user_of(const struct page *p)
{
	return page_who(p) ? page_who(p)->name : "default";
}

/* Long polls and streams of the API must not use up the connections that monitoring needs. */
static bool api_enter(struct page *p)
{
	struct pages *s = p->s;

	if (p->api)
		return true;
	if (!slots_take(&s->api, &p->slot, bytes_str(user_of(p)))) {
		s->counters.full++;
		page_refuse(p, 503, "the API has too many connections; use another node");
		return false;
	}
	p->api = true;
	return true;
}

static void api_asked(struct page *p, const struct web_request *q, struct bytes path)
{
	struct pages *s = p->s;

	if (!api_enter(p))
		return;
	p->keep = q->keep && !s->dismissing;
	env_timer_cancel(env_of(p), &p->timer);
	s->config.api(s->config.api_ctx, p, path);
}

static void refuse_anonymous(struct page *p, struct bytes path)
{
	const char *welcome = p->s->config.welcome;

	if (!welcome || !bytes_eq(path, bytes_str("/")) || !page_prefers(p, PAGE_HTML, PAGE_JSON)) {
		page_refuse(p, 403, "a client certificate is required");
		return;
	}
	p->s->counters.refused++;
	page_show(p, 403, PAGE_HTML, bytes_str(welcome));
}

static void page_asked(struct page *p, const struct web_request *q)
{
	const struct pages_config *c = &p->s->config;
	bool tls = p->conn.guest, api;
	struct web_fault f;
	struct bytes path;

	p->bare = q->verb == WEB_HEAD;
	p->keep = false;
	api = c->api && bytes_has_prefix(q->target, bytes_str(PAGES_API));
	if (api ? !web_api_of(q, tls, &path, &f) : !web_page_of(q, !tls, &path, &f))
		page_refuse(p, f.status, f.why);
	else if (tls && !page_who(p) && !bytes_eq(path, bytes_str(PAGES_HEALTH)))
		refuse_anonymous(p, path);
	else if (api)
		api_asked(p, q, path);
	else
		c->show(c->ctx, p, path);
}

/* The time that the client has waited for the server does not count against it. */
static void memory_granted(void *ctx)
{
	struct page *p = ctx;

	env_timer_set(env_of(p), &p->timer, PAGES_TIME_NS);
	conn_wake(&p->conn);
}

static void memory_claim(struct page *p)
{
	if (p->memory.budget || account_claim(&p->account, &p->memory, web_body_bound(p->reader)))
		return;
	p->s->counters.large_waits++;
	env_timer_cancel(env_of(p), &p->timer);
}

/* Short requests are always served. Return: true if this one was refused for its size. */
static bool is_excessive(struct page *p, size_t more, bool whole)
{
	p->input += more;
	p->charged = p->input;
	if (p->input <= PAGES_ANONYMOUS_MAX)
		return false;
	if (p->conn.guest && !page_who(p))
		page_refuse(p, 403, "a client certificate is required");
	else if (!whole && api_enter(p))
		memory_claim(p);
	p->asked = p->answered;
	return p->answered;
}

static void page_input(struct page *p)
{
	size_t used;
	enum web_result state = web_read(p->reader, conn_input(&p->conn), &used);

	conn_consume(&p->conn, used);
	if (!p->account.user && (!p->conn.guest || page_who(p)) &&
	    !account_open(&p->account, env_uv_client_memory(p->s->config.env), user_of(p))) {
		conn_kill(&p->conn);
		return;
	}
	if (is_excessive(p, used, state != WEB_MORE))
		return;
	p->asked = state != WEB_MORE;
	if (state == WEB_READY)
		page_asked(p, web_request(p->reader));
	else if (state == WEB_BAD)
		page_refuse(p, web_reader_fault(p->reader)->status,
			    web_reader_fault(p->reader)->why);
	else if (web_expects(p->reader))
		page_write(p, bytes_str("HTTP/1.1 100 Continue\r\n\r\n"));
}

static void page_flush(struct page *p)
{
	bool sent = conn_flush(&p->conn);

	account_output(&p->account, conn_sending(&p->conn), sent);
	if (!sent || p->conn.dead)
		return;
	if (p->api && p->asked)
		env_timer_set(env_of(p), &p->timer, PAGES_TIME_NS);
	if (conn_sending(&p->conn))
		return;
	if (p->api && p->asked && !p->answered)
		env_timer_cancel(env_of(p), &p->timer);
	if (p->drained) {
		p->drained(p->ctx);
	} else if (p->answered && p->keep) {
		p->asked = false;
		p->answered = false;
		p->input = 0;
		web_next(p->reader);
	} else if (p->answered) {
		conn_end(&p->conn);
	}
}

static void page_ready(void *ctx, int events)
{
	struct page *p = ctx;
	struct conn *c = &p->conn;

	if (events & ENV_UV_READ && conn_can_read(c))
		conn_read(c);
	if (!p->asked && !p->memory.waits && !c->dead && conn_input(c).len)
		page_input(p);
	page_flush(p);
	page_charge(p, p->charged);
	p->active_ns = env_now(env_of(p));
	if (c->dead) {
		page_close(p);
		return;
	}
	conn_watch(c, conn_can_read(c), conn_sending(c));
	/* The next request has arrived already. */
	if (!p->asked && !p->memory.waits && conn_input(c).len)
		conn_wake(c);
}

static void accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	struct pages *s = ctx;
	struct page *p = calloc(1, sizeof(*p));

	if (p)
		p->reader = web_reader_new(s->config.api ? PAGES_BODY_MAX : 0);
	if (!p || !p->reader) {
		s->counters.accept_failed++;
		close(fd);
		free(p);
		return;
	}
	p->s = s;
	conn_init(&p->conn, &s->pool, fd, page_ready, p);
	p->timer = (struct env_timer){ .fire = page_late, .ctx = p };
	p->memory = (struct budget_claim){ .granted = memory_granted, .ctx = p };
	cds_list_add_tail(&p->node, &s->open);
	p->account = (struct account){ .evict = page_abort, .ctx = p };
	p->slot.ctx = p;
	p->from = *from;
	env_timer_set(env_of(p), &p->timer, PAGES_TIME_NS);
	if (!slots_take(&s->pending, &p->slot, bytes_of(from->ip, sizeof(from->ip))) ||
	    (tls && conn_tls(&p->conn, s->config.secure, from)) || conn_start(&p->conn))
		page_close(p);
	else
		s->counters.accepted++;
}

/* --- all ------------------------------------------------------------------------------- */

struct pages *pages_create(const struct pages_config *config)
{
	struct pages *s = calloc(1, sizeof(*s));

	if (!s)
		return NULL;
	s->config = *config;
	s->pool = (struct conn_pool){ .env = config->env, .limits = &limits };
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
		page_close(p);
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
		if (!p->api || p->conn.ended)
			continue;
		/* A busy client gets "Connection: close" instead, which cannot cross a request. */
		if (page_idle_ns(p) > DISMISS_MIN_AGE_NS)
			conn_kill(&p->conn);
		p->keep = p->keep && p->answered;
		remaining++;
	}
	return remaining;
}

const struct pages_counters *pages_counters(const struct pages *s)
{
	return &s->counters;
}
