// SPDX-License-Identifier: GPL-2.0-or-later
#include "blocked.h"

#include <ctype.h>
#include <dirent.h>
#include <limits.h>
#include <seccomp.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>

#define FILE_NAME_MAX 64

/* The kernel shows "running", or the number of the call first and the program counter last. */
static bool read_call(pid_t pid, long tid, long *number, unsigned long *pc)
{
	char path[64], line[256];
	bool sleeps;
	FILE *f;

	snprintf(path, sizeof(path), "/proc/%d/task/%ld/syscall", pid, tid);
	f = fopen(path, "re");
	if (!f)
		return false;
	sleeps = fgets(line, sizeof(line), f) && isdigit((unsigned char)*line) && strchr(line, ' ');
	fclose(f);
	if (!sleeps)
		return false;
	*number = strtol(line, NULL, 10);
	*pc = strtoul(strrchr(line, ' '), NULL, 16);
	return true;
}

/* Leaves @name unchanged if no file is mapped at @address. */
static void file_at(pid_t pid, unsigned long address, char *name, size_t size)
{
	char path[64], line[PATH_MAX + 128], *end;
	FILE *f;

	snprintf(path, sizeof(path), "/proc/%d/maps", pid);
	f = fopen(path, "re");
	if (!f)
		return;
	while (fgets(line, sizeof(line), f)) {
		const char *slash = strrchr(line, '/');

		if (slash && strtoul(line, &end, 16) <= address &&
		    address < strtoul(end + 1, NULL, 16))
			snprintf(name, size, "%.*s", (int)strcspn(slash + 1, "\n"), slash + 1);
	}
	fclose(f);
}

const char *blocked_call(pid_t pid, pid_t tid)
{
	static char text[2 * FILE_NAME_MAX];
	unsigned long pc, parked_pc = 0;
	const struct dirent *e;
	char path[64];
	DIR *dir;

	*text = '\0';
	snprintf(path, sizeof(path), "/proc/%d/task", pid);
	dir = opendir(path);
	if (!dir)
		return text;
	while (!*text && (e = readdir(dir))) {
		long thread = strtol(e->d_name, NULL, 10), number;
		char file[FILE_NAME_MAX] = "generated code", *name;

		/* The main thread only reads messages. */
		if (thread == pid || (tid && thread != tid) ||
		    !read_call(pid, thread, &number, &pc) ||
		    (number == SYS_futex && pc == parked_pc))
			continue;
		file_at(pid, pc, file, sizeof(file));
		if (!tid && number == SYS_futex && !strncmp(file, "libc.", strlen("libc."))) {
			parked_pc = pc;
			continue;
		}
		name = seccomp_syscall_resolve_num_arch(SCMP_ARCH_NATIVE, (int)number);
		snprintf(text, sizeof(text), "%.32s() in %s", name ? name : "syscall", file);
		free(name);
	}
	closedir(dir);
	return text;
}
