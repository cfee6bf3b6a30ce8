// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/health.h>

#include <stdarg.h>
#include <stdio.h>
#include <time.h>

#include <common/daemon/log.h>

/* A problem that lasts is logged again, so that log rotation does not hide it. */
#define REPEAT_S (24L * 60 * 60)

static struct health_problem problems[HEALTH_COUNT] = {
#define HEALTH_DEF(id, text) [HEALTH_##id] = { .name = #id, .help = (text) },
#include <common/daemon/health.def>
#undef HEALTH_DEF
};

static time_t logged_s[HEALTH_COUNT];

void health_report(enum health_id id, enum health_level level, const char *fmt, ...)
{
	struct health_problem *p = &problems[id];
	struct timespec now;
	va_list args;

	va_start(args, fmt);
	vsnprintf(p->text, sizeof(p->text), fmt, args);
	va_end(args);
	clock_gettime(CLOCK_MONOTONIC, &now);
	if (level == p->level && now.tv_sec - logged_s[id] < REPEAT_S)
		return;
	p->level = level;
	logged_s[id] = now.tv_sec;
	log_say(level == HEALTH_CRITICAL ? ENV_ERR : ENV_WARN, "%s", p->text);
}

void health_clear(enum health_id id, const char *text)
{
	struct health_problem *p = &problems[id];

	if (p->level == HEALTH_OK)
		return;
	p->level = HEALTH_OK;
	p->text[0] = 0;
	log_say(ENV_INFO, "%s", text);
}

const struct health_problem *health_get(enum health_id id)
{
	return &problems[id];
}

void health_list_add(char *list, size_t size, const char *name)
{
	size_t len = strlen(list);

	if ((size_t)snprintf(list + len, size - len, "%s%s", len ? ", " : "", name) >= size - len)
		memcpy(list + size - sizeof("..."), "...", sizeof("..."));
}

bool health_problem_of(enum health_id id, const char *agent, struct problem *out)
{
	const struct health_problem *p = &problems[id];

	*out = (struct problem){ bytes_str(agent), bytes_str(p->name), bytes_str(p->text),
				 p->level == HEALTH_CRITICAL };
	return p->level != HEALTH_OK;
}

const struct health_problem *health_critical(void)
{
	for (int id = 0; id < HEALTH_COUNT; id++) {
		if (problems[id].level == HEALTH_CRITICAL)
			return &problems[id];
	}
	return NULL;
}
