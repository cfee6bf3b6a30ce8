// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Restores the copy that "init from" has left in the data directory. Each step can be
 * repeated, and runs in a child process, so that it has new connections after an agent's restart.
 */
#include "rebuild.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <common/base/minmax.h>
#include <grid/desired/vnode_spec.h>

#include "agent.h"
#include "child.h"
#include "confirm.h"
#include "desired.h"
#include "lack.h"
#include "machine_names.h"
#include "restore.h"
#include "scheduled.h"
#include "scratch.h"
#include "stream.h"
#include "vnode/vnode_backup.h"

/* The file of the keys has this name from their restore until clients are admitted. */
#define KEYS_RESTORED "keys-restored"
#define PAUSE_MAX_S   30
/* Without a grid for this long, the command has to be started again. */
#define WAIT_MAX_S    (7 * 86400)
#define FAILOVER_S    30
#define TIMEOUT_MS    60000
/* The exit status of a child process that finds the restore abandoned. */
#define ABANDONED     100
/* That of one whose step is done but lacks something, which is its last message. */
#define LACKING	      101

/* @dir is the locked directory at @path. @vnode is the one being restored. */
struct resume {
	char path[SECURE_PATH_MAX];
	int dir;
	struct desired_state *saved;
	const struct desired_entry *vnode;
	int (*step)(const void *resume);
	const char *lacks;
	char problem[DESIRED_NAME_MAX + CHILD_ERROR_MAX + 64];
};

static bool is_pending(const struct resume *r, const char *name)
{
	return !faccessat(r->dir, name, F_OK, 0);
}

static int committed(const struct resume *r, int failed)
{
	return failed || fsync(r->dir) ? fail(EXIT_REFUSED, "%s: %s", r->path, strerror(errno)) :
					 EXIT_OK;
}

/* Return: an enum xosctl_exit, or ABANDONED. *@version is that of this machine's entry, or 0. */
static int read_entry(uint64_t *version)
{
	struct desired_state *state = NULL;
	int status = desired_read_fresh(&state);
	const struct desired_entry *e =
		status ? NULL : desired_find(state, BACKUP_RESTORE_KIND, desired_local_machine());

	*version = e ? e->version : 0;
	if (backups_restore_abandoned(e))
		status = ABANDONED;
	free(state);
	return status;
}

/* After "init abandon", the grid may have newer data. A result is valid for at most one second. */
static int check_wanted(void)
{
	static time_t checked_s;
	time_t began = time(NULL), now = began;
	int status = EXIT_OK;
	uint64_t version;

	/* A failover must not make the keys start over. */
	for (; now != checked_s; now = time(NULL)) {
		status = read_entry(&version);
		if (status == EXIT_OK || status == ABANDONED || now - began >= FAILOVER_S)
			break;
		sleep(1);
	}
	checked_s = status ? 0 : now;
	return status;
}

/* Store the progress for "xosctl status"; NULL ends the report. */
static int report(const void *text)
{
	struct desired_change c = { .kind = BACKUP_RESTORE_KIND,
				    .name = desired_local_machine(),
				    .value = bytes_str(text ?: ""),
				    .remove = !text,
				    .conditional = true };

	/* The read also sets the name. */
	return read_entry(&c.expected) ?: desired_write(&c, 1, NULL);
}

static int step_keys(const void *arg)
{
	const struct resume *r = arg;
	char path[SECURE_PATH_MAX];
	int status = restore_entries(r->saved, RESTORE_BEFORE_DATA);

	status = status ?:
			  restore_into_new_grid(secure_path(path, r->path, SET_KEYS), check_wanted);
	return status ?: committed(r, renameat(r->dir, SET_KEYS, r->dir, KEYS_RESTORED));
}

static int step_admit(const void *arg)
{
	const struct resume *r = arg;

	return restore_entries(r->saved, RESTORE_AFTER_KEYS) ?:
		       committed(r, unlinkat(r->dir, KEYS_RESTORED, 0));
}

static int step_vnode(const void *arg)
{
	const struct resume *r = arg;
	char name[SET_FILE_SIZE], path[PATH_MAX];
	const char *lacks = NULL;
	int status;

	snprintf(path, sizeof(path), "%s/%s", r->path, backup_set_file(r->vnode->name, name));
	status = vnode_rebuild(r->saved, r->vnode->name, path, &lacks) ?:
			 committed(r, unlinkat(r->dir, name, 0));
	if (status != EXIT_OK || !lacks)
		return status;
	fprintf(stderr, "%s\n", lacks);
	return LACKING;
}

static int step_finish(const void *arg)
{
	const struct resume *r = arg;
	int status = restore_entries(r->saved, RESTORE_AFTER_ALL);

	/* Until this marker exists, xosd stores the entry again. */
	if (status == EXIT_OK && !is_pending(r, REBUILD_DONE))
		status = committed(r, mkdirat(r->dir, REBUILD_DONE, 0700));
	return status ?: report(NULL) ?: committed(r, unlinkat(r->dir, REBUILD_STATE, 0));
}

static int step_if_wanted(const void *arg)
{
	const struct resume *r = arg;

	return check_wanted() ?: r->step(r);
}

/* Run @step unless its @file is gone. */
static void run_step(struct resume *r, int (*step)(const void *), const char *file,
		     const char *what)
{
	struct child c = { .in = NULL };
	int status;

	if (!is_pending(r, file))
		return;
	r->step = step;
	status = child_call(&c, step_if_wanted, r);
	if (status == LACKING)
		lack_add(&r->lacks, "%s", c.error);
	if (status == EXIT_OK || status == LACKING)
		backup_notice("restored %s", what);
	else if (!*r->problem)
		snprintf(r->problem, sizeof(r->problem), "cannot restore %.255s yet: %.239s", what,
			 status == ABANDONED ? "the restore was abandoned" : c.error);
}

static void run_steps(struct resume *r)
{
	char name[SET_FILE_SIZE];

	*r->problem = '\0';
	run_step(r, step_keys, SET_KEYS, "the keys, topics and settings");
	run_step(r, step_admit, KEYS_RESTORED, "the client ports and vips");
	if (*r->problem)
		return;
	/* One that fails does not delay the others, on which it may depend. */
	desired_for_each(e, r->saved, VNODE_KIND) {
		r->vnode = e;
		backup_set_file(e->name, name);
		run_step(r, step_vnode, name, name);
	}
	if (!*r->problem)
		run_step(r, step_finish, REBUILD_STATE, "everything");
}

static int fail_deleted(const struct resume *r)
{
	return fail(EXIT_REFUSED,
		    "%s was deleted, so the restore is incomplete; to use the grid as it is, run "
		    "\"xosctl init abandon\"",
		    r->path);
}

/* Another process has released the directory. Has it finished, or has the directory been deleted? */
static int check_finished(const struct resume *r)
{
	uint64_t version;
	int status = read_entry(&version);

	if (status == ABANDONED)
		return fail(EXIT_REFUSED, "\"xosctl init abandon\" has ended this restore");
	return version ? fail_deleted(r) : status;
}

static int restore_all(struct resume *r)
{
	struct child c = { .in = NULL };
	unsigned int pause_s = 0, waited_s = 0;
	char shown[sizeof(r->problem)] = "";

	while (is_pending(r, REBUILD_STATE)) {
		int status =
			child_call(&c, report, *r->problem ? r->problem : "the restore is running");

		if (status == ABANDONED)
			return fail(EXIT_REFUSED,
				    "\"xosctl init abandon\" has ended this restore; delete %s",
				    r->path);
		if (status != EXIT_OK) {
			if (!waited_s++)
				backup_notice("waiting until the grid serves: %s", c.error);
			if (waited_s > WAIT_MAX_S)
				return fail(EXIT_TIMEOUT, "the grid does not serve: %s", c.error);
			sleep(1);
			continue;
		}
		sleep(pause_s);
		pause_s = (unsigned int)min_u64(pause_s + 1, PAUSE_MAX_S);
		run_steps(r);
		if (*r->problem && strcmp(shown, r->problem) != 0)
			backup_notice("%s", r->problem);
		memcpy(shown, r->problem, sizeof(shown));
	}
	if (is_pending(r, REBUILD_DONE))
		return EXIT_OK;
	child_call(&c, report, "its directory " REBUILD_DIR " was deleted");
	return fail_deleted(r);
}

static int load_state(struct resume *r)
{
	int fd = openat(r->dir, REBUILD_STATE, O_RDONLY | O_CLOEXEC);
	uint8_t *data = LARGE_STATIC(DESIRED_STATE_MAX);
	ssize_t len = fd < 0 ? -1 : read(fd, data, DESIRED_STATE_MAX);
	int err = len < 0 ? -errno : desired_state_decode(bytes_of(data, (size_t)len), &r->saved);

	if (fd >= 0)
		close(fd);
	return err ? fail(EXIT_REFUSED, "%s/" REBUILD_STATE ": %s", r->path, strerror(-err)) :
		     EXIT_OK;
}

/* This is no error: the worker may have finished. */
static void report_nothing_pending(void)
{
	const struct desired_state *state = desired_peek(false);
	const struct desired_entry *e = state ? backups_pending_restore(state) : NULL;

	backup_notice("no restore is pending on this machine");
	if (e)
		backup_notice(
			"%s has not finished restoring the backup; if it cannot, run \"xosctl init abandon\"",
			e->name);
}

int rebuild_run(const char *data_dir)
{
	struct resume r = { .saved = NULL };
	int status = EXIT_OK;

	r.dir = open(secure_path(r.path, data_dir, REBUILD_DIR),
		     O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (r.dir < 0 && errno != ENOENT)
		return fail(EXIT_REFUSED, "%s: %s", r.path, strerror(errno));
	if (r.dir < 0) {
		report_nothing_pending();
		return EXIT_OK;
	}
	if (flock(r.dir, LOCK_EX | LOCK_NB)) {
		backup_notice(
			"waiting for the running restore; \"xosctl status\" shows its progress");
		status = committed(&r, flock(r.dir, LOCK_EX));
	}
	xosctl.timeout_ms = (unsigned int)max_u64(xosctl.timeout_ms, TIMEOUT_MS);
	print_options.json = false;
	if (status == EXIT_OK && is_pending(&r, REBUILD_STATE))
		status = load_state(&r) ?: restore_all(&r);
	else if (status == EXIT_OK && !is_pending(&r, REBUILD_DONE))
		status = check_finished(&r);
	if (status == EXIT_OK && is_pending(&r, REBUILD_DONE))
		status = committed(&r, stream_remove_tree(r.path));
	free(r.saved);
	close(r.dir);
	if (status == EXIT_OK && r.lacks)
		return fail(EXIT_REFUSED, "the restore has ended, but it is incomplete: %s",
			    r.lacks);
	return status;
}

int rebuild_resume(struct args *args)
{
	const struct xosctl options = xosctl;
	static struct setup s;
	int status;

	if (xosctl.batch)
		return fail(EXIT_SYNTAX, "'init resume' cannot be part of a batch");
	status = setup_begin(&s, args, "[ config FILE ]");
	if (status != EXIT_OK)
		return status;
	if (!setup_has_data(&s) && errno == ENOENT)
		return fail(
			EXIT_REFUSED,
			"this machine has no grid, so there is nothing to resume; if \"xosctl init "
			"from\" has failed, run it again");
	xosctl.run_dir = s.config.agent.run_dir;
	status = rebuild_run(s.config.agent.data_dir);
	xosctl = options;
	return status;
}

/* *@out is NULL after an error, or after a notice that there is none. */
static int find_pending(const struct desired_entry **out)
{
	const struct desired_state *state = NULL;
	int status = desired_read_latest(&state);

	*out = status ? NULL : backups_pending_restore(state);
	if (status == EXIT_OK && !*out)
		backup_notice("no restore is pending in the grid");
	return status;
}

int rebuild_abandon(struct args *args)
{
	const struct desired_entry *e = NULL;
	int status = args_end(args) ?: find_pending(&e);

	if (!e)
		return status;
	status = confirm_required(
		"%s has not finished restoring the grid, and never will. New backups "
		"will lack its data, and can replace good ones.",
		e->name);
	/* It may have finished during the question. */
	status = status ?: find_pending(&e);
	if (status != EXIT_OK || !e)
		return status;
	status = desired_write(
		&(struct desired_change){ .kind = e->kind,
					  .name = e->name,
					  .value = bytes_str(BACKUP_RESTORE_ABANDONED),
					  .conditional = true,
					  .expected = e->version },
		1, NULL);
	if (status != EXIT_OK)
		return status;
	/* Until the last result of check_wanted() has expired. */
	sleep(1);
	backup_notice(
		"the restore is abandoned, and the backup schedule is not restored. Before clients write, \"xosctl restore BACKUP replace\" and \"xosctl vnode restore\" restore the rest");
	return EXIT_OK;
}

const char *rebuild_resume_command(const struct setup *s)
{
	if (!strcmp(s->path, XOSD_CONFIG_PATH))
		return "xosctl init resume";
	return scratch_printf("xosctl init resume config %s", s->path);
}

void rebuild_announce(const struct setup *s)
{
	if (!s->from)
		return;
	print_string(PRINT_ANY, "from", "The backup %s is verified. ", s->from);
	print_text("It is restored as soon as the grid serves; \"%s\" waits for that. "
		   "Keep the machines of the old grid off.\n",
		   rebuild_resume_command(s));
}
