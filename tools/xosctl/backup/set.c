// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The files of scheduled backups. A set is written as "running" and then renamed to its time, with
 * BACKUP_ASIDE if a part has failed.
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
#include <grid/desired/vnode_spec.h>

#include "age.h"
#include "agent.h"
#include "child.h"
#include "check.h"
#include "cmd/text.h"
#include "scratch.h"
#include "reserve.h"
#include "stream.h"
#include "vnode/vnode_backup.h"

#define RUNNING		     "running"
/* The one incomplete set of release 0.4.0. */
#define OLD_INCOMPLETE	     "incomplete"
/* An upload delays the next backup, so it is ended after one interval, but not before this time. */
#define UPLOAD_TIMEOUT_MIN_S 3600
/* The exit status of timeout(1). */
#define TIMED_OUT	     124

static void note_error(char error[static SET_ERROR_SIZE], const char *what, const char *why)
{
	if (!*error)
		snprintf(error, SET_ERROR_SIZE, "%.100s: %.190s", what, why);
}

static void failed_at(struct backup_run *run, const char *path)
{
	note_error(run->error, path, strerror(errno));
}

static void remove_tree(struct backup_run *run, const char *path)
{
	if (stream_remove_tree(path))
		failed_at(run, path);
}

static void make_directory(struct backup_run *run, const char *path)
{
	if (mkdir(path, 0700) && errno != EEXIST)
		failed_at(run, path);
}

static void write_text(struct backup_run *run, const char *name, const char *text)
{
	const char *path = scratch_printf("%s/%s", run->path, name);
	FILE *f = fopen(path, "we");

	if (!f || fputs(text, f) < 0 || fflush(f) || fsync(fileno(f)))
		failed_at(run, path);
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

bool backup_sets_open(struct backup_run *run)
{
	/* No further parent is created: a missing one may be a file system that is not mounted. */
	make_directory(run, scratch_text(run->schedule->directory));
	make_directory(run, run->parent);
	run->lock = open(run->parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (run->lock < 0) {
		failed_at(run, run->parent);
		return true;
	}
	if (flock(run->lock, LOCK_EX | LOCK_NB) && errno == EWOULDBLOCK) {
		close(run->lock);
		return false;
	}
	run->path = scratch_printf("%s/" RUNNING, run->parent);
	remove_tree(run, run->path);
	return true;
}

static struct backup_sets list_sets(const struct backup_run *run)
{
	struct backup_sets all = stored_list(run->parent, run->schedule);

	all.latest_s = run->result.complete;
	return all;
}

/* Also count those that stay. Return: false if one cannot be deleted. */
static bool remove_marked(struct backup_run *run, const struct backup_sets *all, bool for_space)
{
	bool removed = true;

	run->result.retained = run->result.uploads_due = 0;
	for (const struct backup_stored *set = all->v; set < all->v + all->n; set++) {
		const char *path = stored_path(run->parent, set);

		if (!set->remove) {
			run->result.retained += set->complete;
			run->result.uploads_due += set->upload_due;
		} else if (stream_remove_tree(path)) {
			failed_at(run, path);
			removed = false;
		} else if (for_space) {
			backup_notice("deleted %s for lack of disk space", path);
			run->result.pruned++;
		}
	}
	/* Some file systems report the space as free only after a commit. */
	if (for_space)
		fsync(run->lock);
	return removed;
}

bool backup_sets_must_shrink(const struct backup_run *run)
{
	int fd = open(run->parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct backup_sets all;
	struct backup_disk disk;

	if (fd < 0)
		return false;
	disk = reserve_disk_of(fd);
	close(fd);
	if (disk.free >= disk.reserve)
		return false;
	all = list_sets(run);
	return backup_plan_space(&all, disk, 0) ||
	       !access(scratch_printf("%s/" RUNNING, run->parent), F_OK);
}

/* Return: the bytes that the next set will probably take. */
static uint64_t make_space(struct backup_run *run, bool for_next)
{
	struct backup_sets all = list_sets(run);
	uint64_t estimate = backup_plan_estimate(&all);

	backup_plan_space(&all, reserve_disk_of(run->lock), for_next ? estimate : 0);
	remove_marked(run, &all, true);
	return estimate;
}

void backup_sets_shrink(struct backup_run *run)
{
	if (run->lock >= 0)
		make_space(run, false);
}

/* A file has failed with @error. Return: whether sets were deleted, so that it may fit now. */
static bool make_more_space(struct backup_run *run, const char *error, uint64_t estimate)
{
	struct backup_stored written = {};
	struct backup_sets all;

	if (!strstr(error, strerror(ENOSPC)) ||
	    !(strstr(error, STREAM_TEMP_UNWRITABLE) ?
		      reserve_is_shared(run->lock, stream_temp_dir()) :
		      strstr(error, BACKUP_UNWRITABLE) != nullptr))
		return false;
	all = list_sets(run);
	stored_measure(run->path, &written);
	return backup_plan_more_space(&all, reserve_disk_of(run->lock),
				      estimate - min_u64(estimate, written.bytes)) &&
	       remove_marked(run, &all, true);
}

/* @vnode is NULL for the keys. @recipients may be empty. */
struct part {
	const char *vnode;
	const char *path;
	char *recipients;
};

static int write_part(const void *arg)
{
	const struct part *p = arg;
	struct args options = { *p->recipients ? 2 : 0, (char *[]){ "encrypt", p->recipients } };

	agent_disconnect_all();
	print_options = (struct print_options){};
	return p->vnode ? vnode_backup(bytes_str(p->vnode), p->path, &options) :
			  backup_keys_strictly(p->path, p->recipients);
}

/*
 * Write and verify the backup of a virtual node, or with NULL that of the keys. It runs in a
 * process of its own, so that the failure of one cannot end the others.
 */
static void add_part(struct backup_run *run, const char *vnode, uint64_t estimate)
{
	char file[SET_FILE_SIZE];
	const char *name = vnode ? backup_set_file(vnode, file) : SET_KEYS;
	char *keys = scratch_text(run->schedule->recipients);
	const struct part part = {
		vnode, scratch_printf("%s/%s%s", run->path, name, *keys ? AGE_SUFFIX : ""), keys
	};
	struct child c = { .in = NULL };

	do {
		if (!child_call(&c, write_part, &part))
			return;
	} while (make_more_space(run, c.error, estimate));
	if (vnode && vnode_is_unfinished(vnode))
		write_text(run, scratch_printf("%s" SET_UNFINISHED, name), "");
	else
		note_error(run->error, name, c.error);
}

/* Give the set its name. Return: false if it is not stored. */
static bool store_set(struct backup_run *run, struct backup_stored *made)
{
	const struct wire_backup_schedule *s = run->schedule;
	const char *path;

	if (!rmdir(run->path) || errno == ENOENT)
		return false;
	write_text(run, SET_POLICY, scratch_printf("%u %u\n", s->every_s, s->keep));
	if (s->upload.len)
		write_text(run, SET_UPLOAD_DUE, "");
	made->complete = !*run->error;
	path = stored_path(run->parent, made);
	if (stream_remove_tree(path) || rename(run->path, path) || fsync(run->lock)) {
		failed_at(run, path);
		return false;
	}
	if (made->complete) {
		run->result.complete = made->time_s;
		run->result.path = bytes_str(path);
	}
	remove_tree(run, scratch_printf("%s/" OLD_INCOMPLETE, run->parent));
	return true;
}

void backup_sets_add(struct backup_run *run, const struct desired_state *state, bool timer)
{
	struct backup_stored made = { .time_s = (uint64_t)time(NULL) };
	bool repeated = backup_interval_is_done(run->schedule, &run->result, made.time_s);
	struct backup_sets all;
	uint64_t estimate;

	if (run->lock < 0)
		return;
	run->result.pruned = 0;
	estimate = make_space(run, true);
	make_directory(run, run->path);
	add_part(run, NULL, estimate);
	desired_for_each(e, state, VNODE_KIND)
		add_part(run, e->name, estimate);
	if (!store_set(run, &made))
		return;
	all = list_sets(run);
	for (struct backup_stored *set = all.v; set < all.v + all.n; set++) {
		if (set->time_s == made.time_s && set->complete == made.complete)
			backup_plan_retention(run->schedule, &all, set, timer, repeated);
	}
	remove_marked(run, &all, false);
}

/* Return: false if the set at @path was not copied within @seconds. */
static bool upload(struct backup_run *run, const char *path, long seconds)
{
	const char *limit = scratch_printf("%ld", seconds);
	const char *command = scratch_text(run->schedule->upload);
	/* In a new session, the command cannot use the terminal of root, or wait for a password. */
	const char *const argv[] = { "setsid", "env",	  "-C", "/",	 "timeout", "-k", "10",
				     limit,    "/bin/sh", "-c", command, "sh",	    path, NULL };
	struct child c = { .in = NULL };
	int status = seconds > 0 ? child_run(&c, argv) : TIMED_OUT;

	if (status)
		note_error(run->upload_error, SET_UPLOAD_FAILED,
			   status == TIMED_OUT ? "timed out" : c.error);
	else
		unlink(scratch_printf("%s/" SET_UPLOAD_DUE, path));
	return !status;
}

/* All sets share one time limit. A set that fails does not hold back the newer ones. */
void backup_sets_upload(struct backup_run *run)
{
	time_t until = time(NULL) + (time_t)max_u64(run->schedule->every_s, UPLOAD_TIMEOUT_MIN_S);
	const struct backup_sets all = list_sets(run);
	struct wire_backup_result *r = &run->result;

	if (run->lock < 0)
		return;
	r->uploads_due = 0;
	for (const struct backup_stored *set = all.v; set < all.v + all.n; set++) {
		if (!set->upload_due)
			continue;
		if (!upload(run, stored_path(run->parent, set), (long)(until - time(NULL))))
			r->uploads_due++;
		else if (set->has_keys && (set->time_s > r->uploaded || set->time_s == r->complete))
			r->uploaded = set->time_s;
	}
	r->upload_ended = (uint64_t)time(NULL);
	r->upload_error = bytes_str(run->upload_error);
}
