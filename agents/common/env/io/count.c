// SPDX-License-Identifier: GPL-2.0-or-later
/* How many I/O threads to start. */
#include <common/env/io/threads.h>

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include <common/base/minmax.h>

/* One protocol thread cannot keep more of them busy. */
#define AUTO_THREADS 4

/* Half of the CPUs remain for the store's threads and for other programs. */
uint32_t io_threads_for(uint32_t cpus)
{
	return cpus < 4 ? 0 : (uint32_t)min_u64(cpus / 2 - 1, AUTO_THREADS);
}

static bool line_find(const char *path, const char *prefix, char *line, int size)
{
	FILE *f = fopen(path, "re");
	bool found = false;

	if (!f)
		return false;
	while (!found && fgets(line, size, f))
		found = !strncmp(line, prefix, strlen(prefix));
	fclose(f);
	return found;
}

/* The file has "QUOTA PERIOD" or "max PERIOD". */
static uint64_t cgroup_cpus(const char *group)
{
	char path[PATH_MAX + 32], line[64], *rest;
	uint64_t quota, period;

	snprintf(path, sizeof(path), "/sys/fs/cgroup%s/cpu.max", group);
	if (!line_find(path, "", line, sizeof(line)))
		return UINT64_MAX;
	quota = strtoull(line, &rest, 10);
	period = strtoull(rest, NULL, 10);
	return period ? quota / period : UINT64_MAX;
}

/* The affinity mask, limited by the quotas of the process's control group and its ancestors. */
static uint32_t usable_cpus(void)
{
	static const char unified[] = "0::";
	uint64_t cpus = uv_available_parallelism();
	char line[PATH_MAX], *group = line + strlen(unified);

	if (!line_find("/proc/self/cgroup", unified, line, sizeof(line)))
		return (uint32_t)cpus;
	for (char *end = strchr(group, '\n'); end; end = strrchr(group, '/')) {
		*end = 0;
		cpus = min_u64(cpus, cgroup_cpus(group));
	}
	return (uint32_t)cpus;
}

int io_threads_parse(const char *setting)
{
	unsigned long n;
	char *end;

	if (!strcmp(setting, "auto"))
		return (int)io_threads_for(usable_cpus());
	n = strtoul(setting, &end, 10);
	return isdigit((unsigned char)*setting) && !*end && n <= IO_THREADS_MAX ? (int)n : -EINVAL;
}
