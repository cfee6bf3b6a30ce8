// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The files of scheduled backups. A set is written as "running" and then renamed: to its time if
 * it is complete, otherwise to "incomplete". Only a complete set displaces other complete sets.
 */
#include "scheduled.h"

#include <ctype.h>
#include <dirent.h>
#include <fcntl.h>
#include <ftw.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define RUNNING	    "running"
#define INCOMPLETE  "incomplete"
#define TIME_FORMAT "%Y%m%dT%H%M%SZ"
#define TIME_LEN    16

static void failed(struct backup_set *set, const char *what, const char *why)
{
	if (!*set->error)
		snprintf(set->error, sizeof(set->error), "%.100s: %.190s", what, why);
}

static int remove_entry(const char *path, const struct stat *st, int type, struct FTW *where)
{
	return remove(path);
}

static void remove_set(struct backup_set *set, const char *name)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", set->parent, name);
	if (nftw(path, remove_entry, 4, FTW_DEPTH | FTW_PHYS) && errno != ENOENT)
		failed(set, path, strerror(errno));
}

static void make_directory(struct backup_set *set, const char *path)
{
	if (mkdir(path, 0700) && errno != EEXIST)
		failed(set, path, strerror(errno));
}

bool backup_set_begin(struct backup_set *set)
{
	/* No further parent is created: a missing one may be a file system that is not mounted. */
	snprintf(set->path, sizeof(set->path), "%.*s",
		 (int)(strrchr(set->parent, '/') - set->parent), set->parent);
	make_directory(set, set->path);
	make_directory(set, set->parent);
	set->lock = open(set->parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (set->lock < 0) {
		failed(set, set->parent, strerror(errno));
		return true;
	}
	if (flock(set->lock, LOCK_EX | LOCK_NB) && errno == EWOULDBLOCK) {
		close(set->lock);
		return false;
	}
	snprintf(set->path, sizeof(set->path), "%s/" RUNNING, set->parent);
	remove_set(set, RUNNING);
	make_directory(set, set->path);
	return true;
}

/* The last line of a command's messages, as printable ASCII. */
static void failed_with_output(struct backup_set *set, const char *what, int fd)
{
	char text[1024] = "", *line;
	off_t from = lseek(fd, 0, SEEK_END) - (off_t)(sizeof(text) - 1);
	ssize_t n = pread(fd, text, sizeof(text) - 1, from > 0 ? from : 0);

	while (n > 0 && strchr(".\n", text[n - 1]))
		text[--n] = 0;
	line = strrchr(text, '\n');
	line = line ? line + 1 : text;
	if (!strncmp(line, "Error: ", strlen("Error: ")))
		line += strlen("Error: ");
	for (char *c = line; *c; c++)
		*c = isascii(*c) && isprint(*c) ? *c : '?';
	failed(set, what, *line ? line : "xosctl could not be started, or was killed");
}

/* In a process of its own, so that the failure of one backup cannot end the others. */
static bool run_xosctl(struct backup_set *set, const char *what, const char *const words[4])
{
	char timeout[16];
	const char *argv[] = { "xosctl", "-r", xosctl.run_dir, "-w",	 timeout, words[0],
			       words[1], "--", words[2],       words[3], NULL };
	int status = -1, out = memfd_create("messages", MFD_CLOEXEC);
	posix_spawn_file_actions_t actions;
	pid_t pid;

	if (out < 0) {
		failed(set, what, strerror(errno));
		return false;
	}
	snprintf(timeout, sizeof(timeout), "%u", xosctl.timeout_ms);
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
	posix_spawn_file_actions_adddup2(&actions, out, STDERR_FILENO);
	if (!posix_spawn(&pid, "/proc/self/exe", &actions, NULL, (char *const *)argv, environ))
		waitpid(pid, &status, 0);
	posix_spawn_file_actions_destroy(&actions);
	if (status)
		failed_with_output(set, what, out);
	close(out);
	return !status;
}

/* A virtual node's name may contain any character. */
static void vnode_file_name(const char *vnode, char *out)
{
	out = stpcpy(out, "vnode-");
	for (const unsigned char *c = (const unsigned char *)vnode; *c; c++) {
		bool plain = isascii(*c) && (isalnum(*c) || strchr("._-", *c));

		out += snprintf(out, sizeof("%XX"), plain ? "%c" : "%%%02X", *c);
	}
}

void backup_set_add(struct backup_set *set, const char *vnode)
{
	char path[PATH_MAX], name[sizeof("vnode-") + 3 * DESIRED_NAME_MAX] = "keys";
	const char *const of_keys[4] = { "backup", path, "strict" };
	const char *const of_vnode[4] = { "vnode", "backup", vnode, path };
	const char *const verify[4] = { "backup", "verify", path };

	if (set->lock < 0)
		return;
	if (vnode)
		vnode_file_name(vnode, name);
	snprintf(path, sizeof(path), "%s/%s", set->path, name);
	/* A backup of the keys verifies itself. */
	if (run_xosctl(set, name, vnode ? of_vnode : of_keys) && vnode)
		run_xosctl(set, name, verify);
}

static int is_complete_set(const struct dirent *e)
{
	struct tm tm;

	return strlen(e->d_name) == TIME_LEN &&
	       strptime(e->d_name, TIME_FORMAT, &tm) == e->d_name + TIME_LEN;
}

/* @newest stays even if the clock has been set back. */
static void apply_retention(struct backup_set *set, const char *newest, uint32_t keep)
{
	struct dirent **v = NULL;
	int n = scandir(set->parent, &v, is_complete_set, alphasort);
	uint32_t kept = 1;

	while (n-- > 0) {
		if (strcmp(v[n]->d_name, newest) && ++kept > keep)
			remove_set(set, v[n]->d_name);
		free(v[n]);
	}
	free(v);
}

void backup_set_end(struct backup_set *set, uint64_t time_s, uint32_t keep)
{
	char name[TIME_LEN + 1] = INCOMPLETE;
	time_t t = (time_t)time_s;
	struct tm tm;

	if (set->lock < 0)
		return;
	/* A run that saved nothing leaves the previous incomplete set. */
	if (rmdir(set->path)) {
		if (!*set->error)
			strftime(name, sizeof(name), TIME_FORMAT, gmtime_r(&t, &tm));
		remove_set(set, name);
		if (renameat(set->lock, RUNNING, set->lock, name) || fsync(set->lock))
			failed(set, set->path, strerror(errno));
		snprintf(set->path, sizeof(set->path), "%s/%s", set->parent, name);
	}
	if (!*set->error) {
		remove_set(set, INCOMPLETE);
		apply_retention(set, name, keep);
	}
	close(set->lock);
}
