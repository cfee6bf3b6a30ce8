// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * init resume: restore the copy that "init from" has left in the data directory. Each step can be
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
#include "restore.h"
#include "scheduled.h"
#include "stream.h"
#include "vnode/vnode_backup.h"

/* The file of the keys has this name from their restore until clients are admitted. */
#define KEYS_RESTORED "keys-restored"
#define PAUSE_MAX_S   30
/* Without a grid for this long, the command has to be started again. */
#define WAIT_MAX_S    (7 * 86400)
#define TIMEOUT_MS    60000

/* @dir is the locked directory at @path. @vnode is the one being restored. */
struct resume {
	char path[SECURE_PATH_MAX];
	int dir;
	struct desired_state *saved;
	const struct desired_entry *vnode;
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

/* Store the progress for "xosctl status"; NULL ends the report. */
static int report(const void *text)
{
	const struct desired_change c = { .kind = BACKUP_RESTORE_KIND,
					  .name = desired_local_machine(),
					  .value = bytes_str(text ?: ""),
					  .remove = !text };
	struct desired_state *state = NULL;
	/* This sets the name. */
	int status = desired_read(&state);

	free(state);
	return status ?: desired_write(&c, 1, NULL);
}

static int step_keys(const void *arg)
{
	const struct resume *r = arg;
	char path[SECURE_PATH_MAX];
	int status = restore_entries(r->saved, RESTORE_BEFORE_DATA);

	status = status ?: restore_into_new_grid(secure_path(path, r->path, SET_KEYS));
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

	snprintf(path, sizeof(path), "%s/%s", r->path, backup_set_file(r->vnode->name, name));
	return vnode_rebuild(r->saved, r->vnode->name, path) ?:
		       committed(r, unlinkat(r->dir, name, 0));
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

/* Run @step unless its @file is gone. */
static void run_step(struct resume *r, int (*step)(const void *), const char *file,
		     const char *what)
{
	struct child c = { .in = NULL };

	if (!is_pending(r, file))
		return;
	if (!child_call(&c, step, r))
		backup_notice("restored %s", what);
	else if (!*r->problem)
		snprintf(r->problem, sizeof(r->problem), "cannot restore %.255s yet: %.239s", what,
			 c.error);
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

static int restore_all(struct resume *r)
{
	struct child c = { .in = NULL };
	unsigned int pause_s = 0, waited_s = 0;
	char shown[sizeof(r->problem)] = "";

	while (is_pending(r, REBUILD_STATE)) {
		if (child_call(&c, report, *r->problem ? r->problem : "the restore is running")) {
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
	return fail(EXIT_REFUSED,
		    "%s was deleted, so the restore is incomplete; to use the grid as it is, run "
		    "\"xosctl init abandon\"",
		    r->path);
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

static int resume(const struct setup *s)
{
	const struct xosctl options = xosctl;
	struct resume r = { .saved = NULL };
	int status = EXIT_OK;

	if (!setup_has_data(s) && errno == ENOENT)
		return fail(
			EXIT_REFUSED,
			"this machine has no grid, so there is nothing to resume; if \"xosctl init "
			"from\" has failed, run it again");
	r.dir = open(secure_path(r.path, s->config.agent.data_dir, REBUILD_DIR),
		     O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (r.dir < 0 && errno != ENOENT)
		return fail(EXIT_REFUSED, "%s: %s", r.path, strerror(errno));
	if (r.dir < 0) {
		backup_notice("no restore is pending on this machine");
		return EXIT_OK;
	}
	if (flock(r.dir, LOCK_EX | LOCK_NB)) {
		backup_notice(
			"waiting for the running restore; \"xosctl status\" shows its progress");
		status = committed(&r, flock(r.dir, LOCK_EX));
	}
	xosctl.run_dir = s->config.agent.run_dir;
	xosctl.timeout_ms = (unsigned int)max_u64(xosctl.timeout_ms, TIMEOUT_MS);
	print_options.json = false;
	if (status == EXIT_OK && is_pending(&r, REBUILD_STATE))
		status = load_state(&r) ?: restore_all(&r);
	if (status == EXIT_OK && is_pending(&r, REBUILD_DONE))
		status = committed(&r, stream_remove_tree(r.path));
	xosctl = options;
	free(r.saved);
	close(r.dir);
	return status;
}

int rebuild_resume(struct args *args)
{
	static struct setup s;

	if (xosctl.batch)
		return fail(EXIT_SYNTAX, "'init resume' cannot be part of a batch");
	return setup_begin(&s, args, "[ config FILE ]") ?: resume(&s);
}

int rebuild_abandon(struct args *args)
{
	const struct desired_state *state = NULL;
	int status = args_end(args) ?: desired_read_latest(&state);
	const struct desired_entry *e = status ? NULL : backups_pending_restore(state);

	if (!e) {
		if (status == EXIT_OK)
			backup_notice("no restore is pending in the grid");
		return status;
	}
	status = confirm_required("%s has not finished restoring the grid. New backups will lack "
				  "its data, and can replace good ones.",
				  e->name);
	if (status == EXIT_OK)
		status = desired_write(&(struct desired_change){ .kind = e->kind,
								 .name = e->name,
								 .remove = true },
				       1, NULL);
	if (status == EXIT_OK)
		backup_notice(
			"the restore is abandoned; %s reports it again if it still has the directory " REBUILD_DIR,
			e->name);
	return status;
}

/* The process must not keep the pipes of the caller's script open. */
static int detach(const void *config)
{
	pid_t pid = setsid() < 0 ? -1 : fork();

	if (!pid && dup2(STDOUT_FILENO, STDERR_FILENO) >= 0) {
		closefrom(STDERR_FILENO + 1);
		execl("/proc/self/exe", "xosctl", "init", "resume", "config", (const char *)config,
		      (char *)NULL);
	}
	return pid > 0 ? EXIT_OK : fail(EXIT_REFUSED, "%s", strerror(errno));
}

int rebuild_start(const struct setup *s)
{
	struct child c = { .in = NULL };

	if (!s->from)
		return EXIT_OK;
	/* xosd.service starts xos-restore.service. */
	if (!setup_has_units(s) && child_call(&c, detach, s->path))
		return fail(EXIT_REFUSED,
			    "cannot start the restore: %s; run \"xosctl init resume\"", c.error);
	print_string(PRINT_ANY, "from", "The backup %s is verified. ", s->from);
	print_text(
		"It is restored as soon as the grid serves; \"xosctl init resume\" waits for that. "
		"Keep the machines of the old grid off.\n");
	return EXIT_OK;
}
