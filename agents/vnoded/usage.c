// SPDX-License-Identifier: GPL-2.0-or-later
#include "usage.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Fields of a stat file, as numbered in proc(5). */
#define FIELD_STATE 3
#define FIELD_UTIME 14

static bool read_stat(const char *path, struct vnode_usage *out)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	char text[512], *at;
	uint64_t ticks;
	ssize_t n;

	if (fd < 0)
		return false;
	n = read(fd, text, sizeof(text) - 1);
	close(fd);
	text[n > 0 ? n : 0] = '\0';
	/* The command name before it may contain anything. */
	at = strrchr(text, ')');
	if (!at || !at[1] || !at[2])
		return false;
	out->wants_cpu = strchr("RDTt", at[2]) != NULL;
	out->stopped = strchr("Tt", at[2]) != NULL;
	for (int field = FIELD_STATE; at && field <= FIELD_UTIME; field++)
		at = strchr(at + 1, ' ');
	if (!at)
		return false;
	ticks = strtoull(at, &at, 10);
	ticks += strtoull(at, NULL, 10);
	out->cpu_ns = ticks * (ENV_SEC / (uint64_t)sysconf(_SC_CLK_TCK));
	return true;
}

static bool read_thread(pid_t pid, long tid, struct vnode_usage *out)
{
	char path[64];

	snprintf(path, sizeof(path), "/proc/%d/task/%ld/stat", pid, tid);
	return read_stat(path, out);
}

static bool any_wants_cpu(pid_t pid)
{
	struct vnode_usage thread = { .wants_cpu = false };
	const struct dirent *e;
	char path[64];
	DIR *dir;

	snprintf(path, sizeof(path), "/proc/%d/task", pid);
	dir = opendir(path);
	if (!dir)
		return false;
	while (!thread.wants_cpu && (e = readdir(dir))) {
		if (e->d_name[0] != '.')
			read_thread(pid, strtol(e->d_name, NULL, 10), &thread);
	}
	closedir(dir);
	return thread.wants_cpu;
}

bool usage_read(pid_t pid, pid_t tid, struct vnode_usage *out)
{
	char path[64];

	if (tid)
		return read_thread(pid, tid, out);
	snprintf(path, sizeof(path), "/proc/%d/stat", pid);
	if (!read_stat(path, out))
		return false;
	out->wants_cpu = out->wants_cpu || any_wants_cpu(pid);
	return true;
}
