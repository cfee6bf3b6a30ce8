// SPDX-License-Identifier: GPL-2.0-or-later
/* The connections of an import. */
#include "import/import.h"

#include <errno.h>
#include <stdio.h>

redisReply *server_reply(struct import *im, struct server *s)
{
	void *raw = NULL;
	int ret = s->tls.on ? server_tls_reply(s, &raw) : redisGetReply(s->context, &raw);
	redisReply *reply;

	if (ret != REDIS_OK || !raw) {
		snprintf(im->error, sizeof(im->error), "%s: %s", s->role, s->context->errstr);
		return NULL;
	}
	reply = raw;
	if (reply->type != REDIS_REPLY_ERROR)
		return reply;
	snprintf(im->error, sizeof(im->error), "%s: %s", s->role, reply->str);
	freeReplyObject(reply);
	return NULL;
}

redisReply *server_call(struct import *im, struct server *s, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	redisvAppendCommand(s->context, format, args);
	va_end(args);
	return server_reply(im, s);
}

bool reply_consume(redisReply *reply)
{
	bool there = reply;

	freeReplyObject(reply);
	return there;
}

bool import_connected(const struct import *im)
{
	return !im->from.context->err && !im->to.context->err;
}

static int password_read(struct server *s)
{
	FILE *file = fopen(s->password_file, "re");
	bool ok;

	if (!file)
		return fail(EXIT_SYNTAX, "cannot read %s: %s", s->password_file, strerror(errno));
	ok = fgets(s->password, sizeof(s->password), file);
	fclose(file);
	if (!ok)
		return fail(EXIT_SYNTAX, "%s contains no password", s->password_file);
	s->password[strcspn(s->password, "\r\n")] = 0;
	return EXIT_OK;
}

/* The likely reason why a server closes a new connection. */
static const char *closed_hint(const struct server *s)
{
	if (!s->context->err)
		return "";
	return s->tls.on ? "; if it requires a client certificate, check 'cert' and 'key'" :
			   "; if this is a TLS port, add 'tls'";
}

static int log_in(struct import *im, struct server *s)
{
	/* The file may be a pipe, so it is read once for all shards. */
	int status = *s->password ? EXIT_OK : password_read(s);
	bool ok;

	if (status)
		return status;
	ok = reply_consume(s->user ? server_call(im, s, "AUTH %s %s", s->user, s->password) :
				     server_call(im, s, "AUTH %s", s->password));
	return ok ? EXIT_OK :
		    fail(EXIT_REFUSED, "cannot log in to the %s%s", im->error, closed_hint(s));
}

int server_connect(struct import *im, struct server *s)
{
	struct timeval limit = { xosctl.timeout_ms / 1000, xosctl.timeout_ms % 1000 * 1000L };
	char text[XOS_ADDR_STR_MAX], host[XOS_ADDR_STR_MAX];
	const char *start = xos_addr_format(&s->addr, text), *port = strrchr(text, ':');
	int brackets = *start == '[', status = EXIT_OK;

	snprintf(host, sizeof(host), "%.*s", (int)(port - start) - 2 * brackets, start + brackets);
	redisFree(s->context);
	s->context = redisConnectWithTimeout(host, s->addr.port, limit);
	if (!s->context || s->context->err)
		return fail(EXIT_UNREACHABLE, "cannot connect to the %s at %s: %s", s->role, text,
			    s->context ? s->context->errstr : "out of memory");
	redisSetTimeout(s->context, (struct timeval){ .tv_sec = REPLY_TIMEOUT_S });
	if (s->tls.on)
		status = server_tls_start(s, host);
	if (!status && s->password_file)
		status = log_in(im, s);
	if (!status && !reply_consume(server_call(im, s, "PING")))
		return fail(EXIT_REFUSED, "no service from the %s%s", im->error, closed_hint(s));
	return status;
}

void server_close(struct server *s)
{
	redisFree(s->context);
	server_tls_close(&s->tls);
	explicit_bzero(s->password, sizeof(s->password));
}
