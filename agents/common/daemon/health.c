// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/health_table.h>

#include <time.h>

#include <common/daemon/log.h>

/* A problem that lasts is logged again, so that log rotation does not hide it. */
#define REPEAT_S (24L * 60 * 60)

static void log_problem(enum health_id id, enum health_level before, const char *text)
{
	static time_t logged_s[HEALTH_COUNT];
	enum health_level level = health_get(id)->level;
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	if (level == before && now.tv_sec - logged_s[id] < REPEAT_S)
		return;
	logged_s[id] = now.tv_sec;
	if (level == HEALTH_OK)
		log_say(ENV_INFO, "%s", text);
	else
		log_say(level == HEALTH_CRITICAL ? ENV_ERR : ENV_WARN, "%s", text);
}

static struct health_table table = {
#define HEALTH_DEF(id, text) .problems[HEALTH_##id] = { .name = #id, .help = (text) },
#include <common/daemon/health.def>
#undef HEALTH_DEF
	.reported = log_problem,
};

struct health_table *health_of_process(void)
{
	return &table;
}

void health_report(enum health_id id, enum health_level level, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	health_vset(&table, id, level, fmt, args);
	va_end(args);
}

void health_clear(enum health_id id, const char *text)
{
	health_unset(&table, id, text);
}

const struct health_problem *health_get(enum health_id id)
{
	return &table.problems[id];
}

const struct health_problem *health_critical(void)
{
	for (int id = 0; id < HEALTH_COUNT; id++) {
		if (table.problems[id].level == HEALTH_CRITICAL)
			return &table.problems[id];
	}
	return NULL;
}
