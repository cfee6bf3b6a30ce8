// SPDX-License-Identifier: GPL-2.0-or-later
#include "output.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <common/daemon/log.h>
#include <vnode/container/progress.h>

/* The default capacity of a pipe. */
#define READ_MAX 65536

static void report_dropped(struct output *o)
{
	if (o->unreported)
		log_say(ENV_WARN, "%s: dropped %u lines of output; the limit is %d per second",
			o->name, o->unreported, OUTPUT_LINES_MAX);
	o->unreported = 0;
}

static void log_line(struct output *o)
{
	uint64_t now = env_now(env_uv_env(o->env));
	const char *fatal;

	o->line[o->len] = '\0';
	o->len = 0;
	fatal = *o->last_words ? NULL : strstr(o->line, PROGRESS_FATAL);
	if (fatal)
		snprintf(o->last_words, sizeof(o->last_words), "%s",
			 fatal + strlen(PROGRESS_FATAL));
	if (fatal || now - o->second_ns >= ENV_SEC) {
		o->second_ns = now;
		o->lines = 0;
		report_dropped(o);
	}
	if (++o->lines <= OUTPUT_LINES_MAX) {
		log_say(*o->last_words ? ENV_ERR : ENV_INFO, "%s: %s", o->name, o->line);
		return;
	}
	o->unreported++;
	o->dropped++;
}

/* Return: false at the end of the pipe. */
static bool take(struct output *o)
{
	static unsigned char data[READ_MAX];
	ssize_t n = read(o->fd, data, sizeof(data));

	if (n > 0 && o->copy)
		o->copy(o->copy_ctx, bytes_of(data, (size_t)n));
	for (ssize_t i = 0; i < n; i++) {
		/* A service must not be able to forge or hide lines of the log. */
		if (data[i] != '\n')
			o->line[o->len++] =
				(char)(data[i] < ' ' || data[i] == 0x7f ? ' ' : data[i]);
		if (o->len == OUTPUT_LINE_MAX || (data[i] == '\n' && o->len))
			log_line(o);
	}
	return n > 0 || (n < 0 && (errno == EAGAIN || errno == EINTR));
}

static void readable(void *ctx, int events)
{
	if (!take(ctx))
		output_end(ctx);
}

void output_begin(struct output *o, struct env_uv *env, int fd, const char *name)
{
	*o = (struct output){ .env = env, .fd = fd, .dropped = o->dropped };
	snprintf(o->name, sizeof(o->name), "%s", name);
	fcntl(fd, F_SETFL, O_NONBLOCK);
	if (env_uv_poll_add(env, fd, ENV_UV_READ, readable, o, &o->poll)) {
		o->poll = NULL;
		close(fd);
	}
}

void output_end(struct output *o)
{
	if (!o->poll)
		return;
	take(o);
	if (o->len)
		log_line(o);
	report_dropped(o);
	env_uv_poll_del(o->poll);
	o->poll = NULL;
	close(o->fd);
}
