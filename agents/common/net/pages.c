// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/pages.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/base/list.h>
#include <common/net/listener.h>
#include <common/env/ratelimit.h>
#include <common/net/guest.h>
#include <common/net/http/web.h>

#define READ_SIZE 4096
/* A page may load nothing from elsewhere, and runs no inline script. */
#define POLICY                                                                          \
	"default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; " \
	"frame-ancestors 'none'"

struct pages {
	struct pages_config config;
	struct listener listener;
	struct cds_list_head open;
	uint32_t count;
	struct pages_counters counters;
	struct ratelimit limit;
};

/**
 * struct page - a connection, and the page that it is for
 * @node: in struct pages.open
 * @s: all pages
 * @guest: TLS; NULL without
 * @poll: watches @fd
 * @timer: ends it
 * @fd: socket
 * @reader: takes the request apart
 * @cancel: gives up what is under way for it; NULL: nothing is
 * @ctx: its argument
 * @bare: only the head of the reply is wanted
 * @asked: the request has come; what follows is not looked at
 * @answered: its reply is in @out
 * @ended: the reply is sent
 * @dead: to be closed now
 * @out: what is to be sent; from the heap
 * @out_at: bytes sent
 * @out_len: bytes there are
 */
struct page {
	struct cds_list_head node;
	struct pages *s;
	struct guest *guest;
	struct env_uv_poll *poll;
	struct env_timer timer;
	int fd;
	struct web_reader *reader;
	void (*cancel)(void *ctx);
	void *ctx;
	bool bare;
	bool asked;
	bool answered;
	bool ended;
	bool dead;
	uint8_t *out;
	size_t out_at;
	size_t out_len;
};

static struct env *env_of(const struct page *p)
{
	return env_uv_env(p->s->config.env);
}

static void page_close(struct page *p)
{
	env_timer_cancel(env_of(p), &p->timer);
	env_uv_poll_del(p->poll);
	close(p->fd);
	if (p->cancel)
		p->cancel(p->ctx);
	guest_free(p->guest);
	web_reader_free(p->reader);
	cds_list_del(&p->node);
	p->s->count--;
	free(p->out);
	free(p);
}

/* The loop looks at it again. */
static void page_wake(struct page *p)
{
	env_uv_poll_events(p->poll, ENV_UV_READ | ENV_UV_WRITE);
}

static void page_gone(void *ctx)
{
	struct page *p = ctx;

	p->dead = true;
	page_wake(p);
}

static void page_late(void *ctx)
{
	struct page *p = ctx;

	p->s->counters.late += !p->ended;
	page_gone(p);
}

/* --- output ---------------------------------------------------------------------------- */

static int out_add(void *ctx, struct bytes data)
{
	struct page *p = ctx;
	uint8_t *out = realloc(p->out, p->out_len + data.len);

	if (!out)
		return -ENOMEM;
	memcpy(out + p->out_len, data.data, data.len);
	p->out = out;
	p->out_len += data.len;
	return 0;
}

static void page_flush(struct page *p)
{
	while (p->out_at < p->out_len) {
		ssize_t n = send(p->fd, p->out + p->out_at, p->out_len - p->out_at,
				 MSG_NOSIGNAL | MSG_DONTWAIT);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0) {
			p->dead = p->dead || errno != EAGAIN;
			return;
		}
		p->out_at += (size_t)n;
	}
	/* To close it while its client still sends would take the reply away (RFC 9112, 9.6). */
	if (p->answered && !p->ended) {
		p->ended = true;
		shutdown(p->fd, SHUT_WR);
	}
}

static void page_say(struct page *p, struct bytes data)
{
	int err = p->guest ? guest_write(p->guest, data) : out_add(p, data);

	p->cancel = NULL;
	p->answered = true;
	p->dead = p->dead || err;
	page_wake(p);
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
	web_fault_write(&reply, &fault, &b);
	page_say(page, buf_bytes(&b));
}

/* --- input ----------------------------------------------------------------------------- */

static void page_asked(struct page *p, const struct web_request *q)
{
	const struct pages_config *c = &p->s->config;
	struct web_fault f;
	struct bytes path;

	p->bare = q->verb == WEB_HEAD;
	if (!web_page_of(q, !p->guest, &path, &f))
		page_refuse(p, f.status, f.why);
	else if (p->guest && !guest_who(p->guest) && !bytes_eq(path, bytes_str(PAGES_HEALTH)))
		page_refuse(p, 403, "a client certificate is required");
	else
		c->show(c->ctx, p, path);
}

static int page_input(void *ctx, struct bytes data)
{
	struct page *p = ctx;
	enum web_result state;
	size_t used;

	if (p->asked)
		return 0;
	state = web_read(p->reader, data, &used);
	if (state == WEB_MORE)
		return 0;
	p->asked = true;
	if (state == WEB_READY)
		page_asked(p, web_request(p->reader));
	else
		page_refuse(p, web_reader_fault(p->reader)->status,
			    web_reader_fault(p->reader)->why);
	return 0;
}

static void page_read(struct page *p)
{
	uint8_t data[READ_SIZE];
	ssize_t n = recv(p->fd, data, sizeof(data), MSG_DONTWAIT);

	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n <= 0)
		p->dead = true;
	else if (!p->guest)
		page_input(p, bytes_of(data, (size_t)n));
	else if (!p->ended && guest_feed(p->guest, bytes_of(data, (size_t)n)))
		p->dead = true;
}

static void page_ready(void *ctx, int events)
{
	struct page *p = ctx;

	if (events & ENV_UV_READ)
		page_read(p);
	/* Also when it is refused: an alert of TLS may say why. */
	page_flush(p);
	if (p->dead)
		page_close(p);
	else
		env_uv_poll_events(p->poll, p->out_at < p->out_len ? ENV_UV_READ | ENV_UV_WRITE :
								     ENV_UV_READ);
}

static int page_begin_tls(struct page *p, const struct xos_addr *from)
{
	const struct guest_owner owner = { out_add, page_input, page_gone, p };

	return guest_new(p->s->config.secure, from, &owner, &p->guest);
}

static void accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	struct pages *s = ctx;
	char text[XOS_ADDR_STR_MAX];
	struct page *p = NULL;

	if (s->count < PAGES_CLIENTS_MAX)
		p = calloc(1, sizeof(*p));
	if (p)
		p->reader = web_reader_new(0);
	if (!p || !p->reader) {
		s->counters.full++;
		ratelimit_refused(&s->limit, env_uv_env(s->config.env), xos_addr_format(from, text),
				  "too many HTTP connections");
		close(fd);
		free(p);
		return;
	}
	p->s = s;
	p->fd = fd;
	p->timer = (struct env_timer){ .fire = page_late, .ctx = p };
	cds_list_add_tail(&p->node, &s->open);
	s->count++;
	env_timer_set(env_of(p), &p->timer, PAGES_TIME_NS);
	if ((tls && page_begin_tls(p, from)) ||
	    env_uv_poll_add(s->config.env, fd, ENV_UV_READ, page_ready, p, &p->poll))
		page_close(p);
	else
		s->counters.accepted++;
}

/* --- all ------------------------------------------------------------------------------- */

static int complain(char *reason, int err, const char *what)
{
	snprintf(reason, PAGES_REASON_MAX, "%s: %s", what, strerror(-err));
	return err;
}

static int listen_all(struct pages *s, char *reason)
{
	const struct pages_config *c = &s->config;
	int err;

	if (c->addr.port && !xos_addr_is_loopback(&c->addr))
		return complain(reason, -EPERM, "clients from other machines need TLS (tls-port)");
	if (c->tls_addr.port && !secure_who(c->secure))
		return complain(reason, -EPERM, "TLS needs credentials");
	err = listener_open(&s->listener, &c->addr, &c->tls_addr);
	return err ? complain(reason, err, "cannot listen") : 0;
}

int pages_create(const struct pages_config *config, struct pages **out, char *reason)
{
	struct pages *s = calloc(1, sizeof(*s));
	int err;

	if (!s)
		return complain(reason, -ENOMEM, "pages");
	s->config = *config;
	listener_init(&s->listener, config->env, accepted, s, &s->counters.accept_failed);
	CDS_INIT_LIST_HEAD(&s->open);
	err = listen_all(s, reason);
	if (err) {
		pages_destroy(s);
		return err;
	}
	*out = s;
	return 0;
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

const struct pages_counters *pages_counters(const struct pages *s)
{
	return &s->counters;
}
