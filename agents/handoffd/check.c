// SPDX-License-Identifier: GPL-2.0-or-later
#include "check.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/env/socket.h>
#include <common/net/resolve.h>

#include "link.h"

#define HTTP_PORT 80

const char *check_url_parse(const char *text, struct check_url *out)
{
	const char *host, *path, *port;

	out->http = !strncasecmp(text, "http://", strlen("http://"));
	if (!out->http && strncasecmp(text, "tcp://", strlen("tcp://")) != 0)
		return "must start with tcp:// or http://";
	for (const char *p = text; *p; p++) {
		if (*p <= ' ' || *p > '~')
			return "contains a space or a non-ASCII character; use percent-encoding";
	}
	host = strchr(text, '/') + 2;
	path = host + strcspn(host, "/?");
	snprintf(out->host, sizeof(out->host), "%.*s", (int)(path - host), host);
	snprintf(out->path, sizeof(out->path), "%s%s", *path == '/' ? "" : "/", path);
	port = strchr(*host == '[' ? out->host + strcspn(out->host, "]") : out->host, ':');
	if (!resolve_syntax_ok(out->host) || (port && strchr(port + 1, ':')))
		return "has no valid HOST:PORT; write an IPv6 address in brackets";
	if (!out->http && (!port || strcmp(out->path, "/") != 0))
		return "a TCP check needs a port, and has no path";
	return NULL;
}

static void attempt_close(struct check *c)
{
	if (!c->poll)
		return;
	env_uv_poll_del(c->poll);
	c->poll = NULL;
	close(c->fd);
}

/* @why is NULL for success. */
static void attempt_end(struct check *c, const char *why)
{
	struct env *env = env_uv_env(c->all->env);
	const char *host = c->all->host ?: "", *of = *host ? " of " : "";
	uint32_t fall = c->all->fall;

	if (why && c->failures + 1 == fall)
		env_log(env, ENV_WARN, ENV_SUB_DSERVER, "health check %s%s%s fails: %s", c->text,
			of, host, why);
	else if (!why && c->failures >= fall)
		env_log(env, ENV_INFO, ENV_SUB_DSERVER, "health check %s%s%s passes again", c->text,
			of, host);
	c->failures = why ? c->failures + (c->failures < fall) : 0;
	attempt_close(c);
	env_timer_set(env, &c->timer, c->all->interval_ns);
}

static void request_send(struct check *c)
{
	char request[3 * CONFIG_TEXT_MAX];
	int len = snprintf(request, sizeof(request),
			   "GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: handoffd\r\n"
			   "Connection: close\r\n\r\n",
			   c->url.path, c->all->host ?: c->url.host);

	if (send(c->fd, request, (size_t)len, MSG_NOSIGNAL) != len) {
		attempt_end(c, "cannot send the request");
		return;
	}
	c->sent = true;
	env_uv_poll_events(c->poll, ENV_UV_READ);
}

static void status_read(struct check *c)
{
	ssize_t n = recv(c->fd, c->status + c->status_len, CHECK_STATUS_LEN - c->status_len, 0);
	const char *code = c->status + strlen("HTTP/1.1 ");
	char why[32];

	if (n < 0 && errno == EAGAIN)
		return;
	if (n <= 0) {
		attempt_end(c, "the server closed the connection without a response");
		return;
	}
	c->status_len += (size_t)n;
	if (c->status_len < CHECK_STATUS_LEN)
		return;
	if (strncmp(c->status, "HTTP/1.", strlen("HTTP/1.")) != 0 ||
	    strspn(code, "0123456789") != 3) {
		attempt_end(c, "the response is not HTTP/1");
		return;
	}
	snprintf(why, sizeof(why), "status %s", code);
	attempt_end(c, *code == '2' || *code == '3' ? NULL : why);
}

static void attempt_ready(void *ctx, int events)
{
	struct check *c = ctx;
	socklen_t len = sizeof(int);
	int err = 0;

	if (c->sent)
		status_read(c);
	else if (getsockopt(c->fd, SOL_SOCKET, SO_ERROR, &err, &len) || err)
		attempt_end(c, strerror(err ? err : errno));
	else if (c->url.http)
		request_send(c);
	else
		attempt_end(c, NULL);
}

/* With a hop limit of 1, a connection to a vip reaches this member instead of any member. */
static void stay_local(const struct check *c)
{
	const int one = 1;

	if (xos_addr_is_loopback(&c->addr) || !link_is_local(&c->addr))
		return;
	setsockopt(c->fd, IPPROTO_IP, IP_TTL, &one, sizeof(one));
	setsockopt(c->fd, IPPROTO_IPV6, IPV6_UNICAST_HOPS, &one, sizeof(one));
}

static int attempt_start(struct check *c)
{
	int err;

	c->sent = false;
	c->status_len = 0;
	c->fd = socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK);
	if (c->fd < 0)
		return -errno;
	stay_local(c);
	if (socket_connect(c->fd, &c->addr) && errno != EINPROGRESS)
		err = -errno;
	else
		err = env_uv_poll_add(c->all->env, c->fd, ENV_UV_WRITE, attempt_ready, c, &c->poll);
	if (err)
		close(c->fd);
	return err;
}

static void check_fire(void *ctx)
{
	struct check *c = ctx;
	int err = c->poll ? -ETIMEDOUT : attempt_start(c);

	if (err)
		attempt_end(c, strerror(-err));
	else
		env_timer_set(env_uv_env(c->all->env), &c->timer, c->all->timeout_ns);
}

const char *checks_add(struct checks *c, const char *text)
{
	struct check *check = &c->v[c->n];
	const char *why = check_url_parse(text, &check->url);
	struct resolved found;

	if (!why)
		why = resolve(check->url.host, HTTP_PORT, &found);
	if (why)
		return why;
	resolve_prefer(&found, false);
	c->n++;
	check->all = c;
	check->text = text;
	check->addr = found.v[0];
	check->timer = (struct env_timer){ .fire = check_fire, .ctx = check };
	env_timer_set(env_uv_env(c->env), &check->timer, 0);
	return NULL;
}

bool checks_failing(const struct checks *c)
{
	for (uint32_t i = 0; i < c->n; i++) {
		if (c->v[i].failures >= c->fall)
			return true;
	}
	return false;
}

void checks_close(struct checks *c)
{
	for (uint32_t i = 0; i < c->n; i++) {
		attempt_close(&c->v[i]);
		env_timer_cancel(env_uv_env(c->env), &c->v[i].timer);
	}
	c->n = 0;
}
