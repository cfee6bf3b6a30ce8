// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The files of scheduled backups. A set is written as "running" and then renamed: to its time if
 * it is complete, otherwise to "incomplete". Only a complete set displaces other complete sets.
 */
#include "scheduled.h"

#include <ctype.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <common/base/minmax.h>

#include "age.h"
#include "child.h"
#include "cmd/text.h"
#include "scratch.h"
#include "stream.h"
#include "vnode/vnode_backup.h"

#define RUNNING		     "running"
#define INCOMPLETE	     "incomplete"
/* An empty file in each set that has to be uploaded. */
#define UPLOAD_DUE	     ".upload"
/* An upload delays the next backup, so it is ended after one interval, but not before this time. */
#define UPLOAD_TIMEOUT_MIN_S 3600
/* The exit status of timeout(1). */
#define TIMED_OUT	     124

static void failed(struct backup_set *set, const char *what, const char *why)
{
	if (!*set->error)
		snprintf(set->error, sizeof(set->error), "%.100s: %.190s", what, why);
}

void backup_set_remove(struct backup_set *set, const char *name)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", set->parent, name);
	if (stream_remove_tree(path))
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
	backup_set_remove(set, RUNNING);
	make_directory(set, set->path);
	return true;
}

void backup_set_write(struct backup_set *set, const char *name, const char *text)
{
	char path[PATH_MAX];
	FILE *f;

	snprintf(path, sizeof(path), "%s/%s", set->path, name);
	f = fopen(path, "we");
	if (!f || fputs(text, f) < 0 || fflush(f) || fsync(fileno(f)))
		failed(set, path, strerror(errno));
	stream_close(&f);
}

/* A virtual node's name may contain any character. */
const char *backup_set_file(const char *vnode, char out[SET_FILE_SIZE])
{
	char *end = stpcpy(out, "vnode-");

	for (const unsigned char *c = (const unsigned char *)vnode; *c; c++) {
		bool plain = isascii(*c) && (isalnum(*c) || strchr("._-", *c));

		end += snprintf(end, sizeof("%XX"), plain ? "%c" : "%%%02X", *c);
	}
	return out;
}

bool backup_is_set(const char *path)
{
	struct stat st;

	return strcmp(path, "-") != 0 && !stat(path, &st) && S_ISDIR(st.st_mode);
}

bool backup_set_find(const char *dir, const char *name, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/%s", dir, name);
	if (access(path, F_OK))
		snprintf(path, PATH_MAX, "%s/%s" AGE_SUFFIX, dir, name);
	return !access(path, F_OK);
}

int backup_set_select(const char *given, const char *vnode, char path[PATH_MAX])
{
	char name[SET_FILE_SIZE] = SET_KEYS;

	snprintf(path, PATH_MAX, "%s", given);
	if (!backup_is_set(given) ||
	    backup_set_find(given, vnode ? backup_set_file(vnode, name) : name, path))
		return EXIT_OK;
	if (errno != ENOENT)
		return fail(EXIT_REFUSED, "%s: %s", given, strerror(errno));
	return fail(EXIT_REFUSED,
		    "%s has no file \"%s\"; give the directory of one complete backup, which is "
		    "named after its time, or a file in it",
		    given, name);
}

/* In a process of its own, so that the failure of one backup cannot end the others. */
void backup_set_add(struct backup_set *set, const char *vnode)
{
	char path[PATH_MAX], name[SET_FILE_SIZE] = SET_KEYS, keys[AGE_RECIPIENTS_SIZE], timeout[16];
	const char *encrypt = set->schedule->recipients.len ? "encrypt" : NULL;
	const char *const of_keys[] = { "xosctl",    "-r",     xosctl.run_dir, "-w",
					timeout,     "backup", path,	       "strict",
					"no-vnodes", encrypt,  keys,	       NULL };
	const char *const of_vnode[] = { "xosctl", "-r", xosctl.run_dir, "-w", timeout, "vnode",
					 "backup", "--", vnode,		 path, encrypt, keys,
					 NULL };
	struct child c = { .in = NULL };

	if (set->lock < 0)
		return;
	if (vnode)
		backup_set_file(vnode, name);
	if (encrypt)
		text_of(set->schedule->recipients, keys, sizeof(keys));
	snprintf(timeout, sizeof(timeout), "%u", xosctl.timeout_ms);
	snprintf(path, sizeof(path), "%s/%s%s", set->path, name, encrypt ? AGE_SUFFIX : "");
	if (!child_run(&c, vnode ? of_vnode : of_keys))
		return;
	if (vnode && vnode_is_unfinished(vnode))
		backup_set_write(set, scratch_printf("%s" SET_UNFINISHED, name), "");
	else
		failed(set, name, c.error);
}

void backup_set_end(struct backup_set *set, uint64_t time_s)
{
	char name[SET_NAME_LEN + 1] = INCOMPLETE;
	time_t t = (time_t)time_s;
	struct tm tm;

	/* A run that saved nothing leaves the previous incomplete set. */
	if (set->lock < 0 || !rmdir(set->path))
		return;
	retention_record(set);
	if (set->schedule->upload.len)
		backup_set_write(set, UPLOAD_DUE, "");
	if (!*set->error)
		strftime(name, sizeof(name), SET_NAME_FORMAT, gmtime_r(&t, &tm));
	backup_set_remove(set, name);
	if (renameat(set->lock, RUNNING, set->lock, name) || fsync(set->lock))
		failed(set, set->path, strerror(errno));
	snprintf(set->path, sizeof(set->path), "%s/%s", set->parent, name);
	if (!*set->error)
		backup_set_remove(set, INCOMPLETE);
}

/* All sets share the time limit @until. A set that fails does not hold back the newer ones. */
struct upload {
	struct backup_set *set;
	time_t until;
};

static void upload_one(void *ctx, const char *path, uint32_t newer)
{
	char mark[PATH_MAX], seconds[24], command[WIRE_BACKUP_SCHEDULE_UPLOAD_LEN_MAX + 1];
	/* In a new session, the command cannot use the terminal of root, or wait for a password. */
	const char *const argv[] = { "setsid", "env",	  "-C", "/",	 "timeout", "-k", "10",
				     seconds,  "/bin/sh", "-c", command, "sh",	    path, NULL };
	struct child c = { .in = NULL };
	struct upload *u = ctx;
	long left = (long)(u->until - time(NULL));
	int status;

	snprintf(mark, sizeof(mark), "%s/" UPLOAD_DUE, path);
	if (access(mark, F_OK))
		return;
	snprintf(seconds, sizeof(seconds), "%ld", left);
	text_of(u->set->schedule->upload, command, sizeof(command));
	status = left > 0 ? child_run(&c, argv) : TIMED_OUT;
	if (status)
		failed(u->set, SET_UPLOAD_FAILED, status == TIMED_OUT ? "timed out" : c.error);
	else
		unlink(mark);
}

void backup_set_upload(struct backup_set *set)
{
	struct upload u = { set, time(NULL) + (time_t)max_u64(set->schedule->every_s,
							      UPLOAD_TIMEOUT_MIN_S) };

	if (set->lock >= 0 && set->schedule->upload.len)
		backup_sets_visit(set->parent, upload_one, &u);
}
