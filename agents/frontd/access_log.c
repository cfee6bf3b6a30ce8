// SPDX-License-Identifier: GPL-2.0-or-later
#include "access_log.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include <common/daemon/log.h>

#define DELAY_NS    (100 * ENV_MS)
/* Each of the four strings of a line is cut here. Escapes make it up to four times as long. */
#define STRING_MAX  4096UL
#define ENTRY_MAX   (16 * STRING_MAX + 2048)
/* As in nginx: the client left before there was a response. */
#define STATUS_LEFT 499

static void warn(struct access_log *l, int err, const char *what)
{
	uint32_t suppressed;

	if (err && ratelimit_ok(&l->limit, env_now(l->env), &suppressed))
		log_say(ENV_WARN, "%s: %s: %s", l->file.path, what, strerror(-err));
}

static void flush(void *ctx)
{
	struct access_log *l = ctx;

	if (!l->len)
		return;
	warn(l, rotated_file_prepare(&l->file, l->len),
	     "cannot rotate the access log; make its directory writable");
	warn(l, rotated_file_write(&l->file, bytes_of(l->lines, l->len)),
	     "cannot write the access log, so lines are lost");
	l->len = 0;
}

int access_log_open(struct access_log *l, struct env *env, struct rotated_file file)
{
	int err;

	if (!*file.path)
		return 0;
	/* Pending lines belong to the old file, and may cause a rotation. */
	flush(l);
	err = rotated_file_open(&file);
	if (err)
		return err;
	access_log_close(l);
	l->env = env;
	l->file = file;
	l->timer = (struct env_timer){ .fire = flush, .ctx = l };
	return 0;
}

void access_log_close(struct access_log *l)
{
	if (!l->env)
		return;
	flush(l);
	env_timer_cancel(l->env, &l->timer);
	close(l->file.fd);
	l->env = NULL;
}

__attribute__((format(printf, 2, 3))) static void put(struct access_log *l, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	l->len +=
		(size_t)vsnprintf((char *)l->lines + l->len, sizeof(l->lines) - l->len, fmt, args);
	va_end(args);
}

/* A client cannot end the string or the line. */
static void put_escaped(struct access_log *l, struct bytes text)
{
	if (!text.len)
		text = bytes_str("-");
	for (size_t i = 0; i < text.len && i < STRING_MAX; i++) {
		uint8_t c = text.data[i];

		if (c < ' ' || c > '~' || c == '"' || c == '\\')
			put(l, "\\x%02X", c);
		else
			l->lines[l->len++] = c;
	}
}

void access_log_add(struct access_log *l, const struct exchange *x, struct xos_addr client,
		    const char *site)
{
	uint64_t ms = (env_now(l->env) - x->begun_ns) / ENV_MS;
	struct bytes referer = { NULL, 0 }, agent = referer;
	char address[XOS_ADDR_STR_MAX], date[32];
	const struct head *h = &x->request;
	unsigned int version = h->version ? h->version : 11;
	time_t now = time(NULL);
	struct tm tm;

	if (sizeof(l->lines) - l->len < ENTRY_MAX)
		flush(l);
	if (!env_timer_armed(&l->timer))
		env_timer_set(l->env, &l->timer, DELAY_NS);
	client.port = 0;
	head_find(h, "referer", &referer);
	head_find(h, "user-agent", &agent);
	strftime(date, sizeof(date), "%d/%b/%Y:%T +0000", gmtime_r(&now, &tm));
	put(l, "%s - - [%s] \"", xos_addr_format(&client, address), date);
	put_escaped(l, head_get(h, h->method));
	put(l, " ");
	put_escaped(l, head_get(h, h->target));
	put(l, " HTTP/%u.%u\" %u %" PRIu64 " \"", version / 10, version % 10,
	    x->state == EXCHANGE_WAITING ? STATUS_LEFT : x->response.status, x->body_bytes);
	put_escaped(l, referer);
	put(l, "\" \"");
	put_escaped(l, agent);
	put(l, "\" %" PRIu64 ".%03" PRIu64 " ", ms / 1000, ms % 1000);
	put_escaped(l, bytes_str(site));
	put(l, "\n");
}
