// SPDX-License-Identifier: GPL-2.0-or-later
/* The sets on this machine's disk. grid/hub/backup_plan.h decides which of them stay. */
#include "scheduled.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <common/base/minmax.h>
#include <common/secure/file.h>

#include "scratch.h"

const char *stored_path(const char *parent, const struct backup_stored *set)
{
	char name[SET_NAME_LEN + 1] = "";
	time_t t = (time_t)set->time_s;
	struct tm tm;

	strftime(name, sizeof(name), SET_NAME_FORMAT, gmtime_r(&t, &tm));
	return scratch_printf("%s/%s%s", parent, name, set->complete ? "" : BACKUP_ASIDE);
}

/* Return: false if this is not the name of a set. */
static bool parse_name(const char *name, struct backup_stored *out)
{
	struct tm tm = {};
	const char *end = strptime(name, SET_NAME_FORMAT, &tm);

	if (end != name + SET_NAME_LEN || (*end && strcmp(end, BACKUP_ASIDE) != 0))
		return false;
	*out = (struct backup_stored){ .time_s = (uint64_t)timegm(&tm), .complete = !*end };
	return true;
}

/* Release 0.3.0 did not record the schedule. Its sets count as daily ones at least. */
static void read_policy(const char *dir, const struct wire_backup_schedule *s,
			struct backup_stored *set)
{
	char reason[SECURE_REASON_MAX], *end;
	struct secure_blob text;

	set->every_s = max_u64(s->every_s, 86400);
	set->keep = s->keep;
	if (secure_file_read(scratch_printf("%s/" SET_POLICY, dir), false, &text, reason))
		return;
	set->every_s = strtoull((char *)text.data, &end, 10) ?: set->every_s;
	set->keep = strtoull(end, nullptr, 10) ?: set->keep;
	secure_blob_wipe(&text);
}

void stored_measure(const char *dir, struct backup_stored *set)
{
	DIR *d = opendir(dir);
	char path[PATH_MAX];
	struct stat st;

	if (!d)
		return;
	for (const struct dirent *e; (e = readdir(d));) {
		set->upload_due |= !strcmp(e->d_name, SET_UPLOAD_DUE);
		if (*e->d_name == '.' || fstatat(dirfd(d), e->d_name, &st, AT_SYMLINK_NOFOLLOW))
			continue;
		set->bytes += (uint64_t)st.st_blocks * S_BLKSIZE;
		set->parts++;
	}
	closedir(d);
	set->has_keys = backup_set_find(dir, SET_KEYS, path);
}

struct backup_sets stored_list(const char *parent, const struct wire_backup_schedule *s)
{
	struct dirent **names = nullptr;
	int n = scandir(parent, &names, nullptr, alphasort);
	struct backup_sets all = {};

	for (int i = 0; i < n; i++) {
		const char *dir = scratch_printf("%s/%s", parent, names[i]->d_name);
		struct backup_stored set;

		/* A date such as 31 February has another name when it is written again. */
		if (parse_name(names[i]->d_name, &set) && !strcmp(dir, stored_path(parent, &set))) {
			read_policy(dir, s, &set);
			stored_measure(dir, &set);
			*SCRATCH_PUSH(&all) = set;
		}
		free(names[i]);
	}
	free(names);
	return all;
}

const char *stored_parent(const struct wire_backup_schedule *s, const char *machine)
{
	return scratch_printf("%.*s/%s", (int)s->directory.len, s->directory.data, machine);
}
