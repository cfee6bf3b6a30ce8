// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Which complete sets stay: the newest "keep", and the first set of each interval for as long as
 * the schedule that made it would have kept it. Neither extra backups nor a new schedule can
 * therefore displace the backups of earlier days.
 */
#include "scheduled.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include <common/base/minmax.h>
#include <common/secure/file.h>

/* In a set: its schedule's interval in seconds and "keep", as text. */
#define POLICY_FILE ".retention"

struct retained {
	uint64_t every_s;
	uint64_t keep;
	uint64_t interval;
};

static bool time_of(const char *name, uint64_t *out)
{
	struct tm tm = { 0 };

	if (strlen(name) != SET_NAME_LEN ||
	    strptime(name, SET_NAME_FORMAT, &tm) != name + SET_NAME_LEN)
		return false;
	*out = (uint64_t)timegm(&tm);
	return true;
}

static int is_complete_set(const struct dirent *e)
{
	uint64_t time_s;

	return time_of(e->d_name, &time_s);
}

void backup_sets_visit(const char *parent,
		       void (*visit)(void *ctx, const char *path, uint32_t newer), void *ctx)
{
	struct dirent **v = NULL;
	int n = scandir(parent, &v, is_complete_set, alphasort);
	char path[PATH_MAX];

	for (int i = 0; i < n; i++) {
		snprintf(path, sizeof(path), "%s/%s", parent, v[i]->d_name);
		visit(ctx, path, (uint32_t)(n - 1 - i));
		free(v[i]);
	}
	free(v);
}

void retention_record(struct backup_set *set)
{
	char text[32];

	snprintf(text, sizeof(text), "%u %u\n", set->schedule->every_s, set->schedule->keep);
	backup_set_write(set, POLICY_FILE, text);
}

/* Release 0.3.0 did not record the schedule. Its sets count as daily ones at least. */
static struct retained retained_of(const char *dir, const struct wire_backup_schedule *s)
{
	struct retained r = { .every_s = max_u64(s->every_s, 86400), .keep = s->keep };
	char path[PATH_MAX], reason[SECURE_REASON_MAX], *end;
	struct secure_blob text;

	snprintf(path, sizeof(path), "%s/" POLICY_FILE, dir);
	if (!secure_file_read(path, false, &text, reason)) {
		r.every_s = strtoull((char *)text.data, &end, 10) ?: r.every_s;
		r.keep = strtoull(end, NULL, 10) ?: r.keep;
		secure_blob_wipe(&text);
	}
	time_of(strrchr(dir, '/') + 1, &r.interval);
	r.interval /= r.every_s;
	return r;
}

struct sweep {
	struct backup_set *set;
	uint64_t now_s;
	struct retained previous;
};

static void sweep_set(void *ctx, const char *path, uint32_t newer)
{
	struct sweep *w = ctx;
	const struct wire_backup_schedule *s = w->set->schedule;
	const struct retained r = retained_of(path, s);
	/* This wraps around for a set from the future, which is thus not spared. */
	uint64_t age = w->now_s / r.every_s - r.interval;
	bool first = r.every_s != w->previous.every_s || r.interval != w->previous.interval;
	bool superseded = !age && r.every_s == s->every_s && r.keep == s->keep;
	int order = strcmp(path, w->set->path);

	w->previous = r;
	/* The new set counts as the newest even if the clock has been set back. */
	if (order && newer + (order > 0) >= s->keep && (!first || superseded || age >= r.keep))
		backup_set_remove(w->set, strrchr(path, '/') + 1);
}

void retention_apply(struct backup_set *set, uint64_t now_s)
{
	backup_sets_visit(set->parent, sweep_set, &(struct sweep){ .set = set, .now_s = now_s });
}
