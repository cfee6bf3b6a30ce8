// SPDX-License-Identifier: GPL-2.0-or-later
#include "attr_limits.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static FILE *open_in(const char *dir, const char *name)
{
	char path[PATH_MAX];

	if (snprintf(path, sizeof(path), "%s/%s", dir, name) >= (int)sizeof(path))
		return NULL;
	return fopen(path, "re");
}

/* The first or second number in a file; 0 or less for "max" and for a missing file. */
static int64_t number_in(const char *dir, const char *name, bool second)
{
	FILE *f = open_in(dir, name);
	char line[64] = "";

	if (!f)
		return 0;
	if (!fgets(line, sizeof(line), f))
		line[0] = 0;
	(void)fclose(f);
	return strtoll(line + (second ? strcspn(line, " ") : 0), NULL, 10);
}

static void lower(struct attr_set *set, const char *name, int64_t limit)
{
	struct attr a;

	if (limit <= 0 || !attr_set_get(set, bytes_str(name), &a) || a.num <= limit)
		return;
	a = (struct attr){ .name = bytes_str(name), .type = ATTR_INT, .unit = a.unit, .num = limit };
	attr_set_put(set, &a);
}

static void lower_cores(struct attr_set *set, int64_t quota, int64_t period)
{
	if (quota > 0 && period > 0)
		lower(set, "cores", (quota - 1) / period + 1);
}

/* A hierarchy has only the files of its own version and controllers. */
static void apply_cgroup(struct attr_set *set, const char *dir)
{
	lower(set, "memory", number_in(dir, "memory.max", false));
	lower(set, "memory", number_in(dir, "memory.limit_in_bytes", false));
	lower_cores(set, number_in(dir, "cpu.max", false), number_in(dir, "cpu.max", true));
	lower_cores(set, number_in(dir, "cpu.cfs_quota_us", false),
		    number_in(dir, "cpu.cfs_period_us", false));
}

/* One line of /proc/self/cgroup: "ID:CONTROLLERS:PATH". */
static void apply_hierarchy(struct attr_set *set, const char *root, char *line)
{
	const char *controllers, *path;
	char dir[PATH_MAX], *slash;
	size_t top;

	strsep(&line, ":");
	controllers = strsep(&line, ":");
	path = strsep(&line, "\n");
	if (!path || snprintf(dir, sizeof(dir), "%s/sys/fs/cgroup/%s%s", root, controllers, path) >=
			     (int)sizeof(dir))
		return;
	top = strlen(dir) - strlen(path);
	do {
		apply_cgroup(set, dir);
		slash = strrchr(dir + top, '/');
		if (slash)
			*slash = 0;
	} while (slash);
}

void attr_limits_apply(struct attr_set *set, const char *root)
{
	FILE *f = open_in(root, "proc/self/cgroup");
	char line[PATH_MAX];

	if (!f)
		return;
	while (fgets(line, sizeof(line), f))
		apply_hierarchy(set, root, line);
	(void)fclose(f);
}

/* The value of a line "flags : ..." (x86) or "Features : ..." (Arm); else NULL. */
static char *flags_in(char *line)
{
	const char *name = strsep(&line, ":");
	struct bytes word = bytes_of(name, strcspn(name, " \t"));

	if (!line || (!attr_word_eq(word, "flags") && !attr_word_eq(word, "features")))
		return NULL;
	line[strcspn(line, "\n")] = 0;
	return line + strspn(line, " ");
}

uint32_t attr_cpu_flags_read(struct attr_set *set, const char *root)
{
	struct attr a = { .name = bytes_str("cpu-flags"), .type = ATTR_STRING }, given;
	FILE *f = attr_set_get(set, a.name, &given) ? NULL : open_in(root, "proc/cpuinfo");
	char *line = NULL, *flags = NULL;
	uint32_t refused = 0;
	size_t size = 0;

	if (!f)
		return 0;
	while (!flags && getline(&line, &size, f) > 0)
		flags = flags_in(line);
	if (flags) {
		a.text = bytes_str(flags);
		refused = attr_set_put(set, &a) != 0;
	}
	free(line);
	(void)fclose(f);
	return refused;
}
