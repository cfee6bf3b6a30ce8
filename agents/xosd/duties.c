// SPDX-License-Identifier: GPL-2.0-or-later
#include "duties.h"

#include <stdlib.h>
#include <unistd.h>

#include <common/daemon/log.h>
#include <common/secure/file.h>
#include <grid/hub/backup_plan.h>
#include <grid/hub/backups.h>

constexpr uint64_t BACKUP_CHECK_S = 60;
constexpr uint64_t REBUILD_RETRY_NS = 10 * ENV_SEC;

/* A cancelled backup is repeated as late as one that has failed. */
static void backup_ended(void *ctx, enum duty_end how)
{
	struct duties *d = ctx;

	if (how == DUTY_KILLED)
		log_say(ENV_WARN, "the job for the scheduled backups was killed; it is repeated");
	if (how == DUTY_CANCELLED)
		env_timer_set(d->env, &d->backup_timer, BACKUP_RETRY_S * ENV_SEC);
}

/* The job decides whether anything is due, because that also depends on the disk and on a selection. */
static void check_backups(void *ctx)
{
	const struct wire_operation_job m = { .kind = WIRE_OPERATION_JOB_KIND_BACKUP };
	struct wire_backup_schedule schedule;
	struct duties *d = ctx;
	int err;

	env_timer_set(d->env, &d->backup_timer, d->backup_period_ns);
	if (duty_runs(&d->backup) || !backups_schedule(desired_current(d->desired), &schedule))
		return;
	err = duty_start(&d->backup, &m);
	if (err)
		log_say(ENV_WARN, "no scheduled backup is made here: " WORKER_PROGRAM ": %s",
			strerror(-err));
}

/* The job repeats failed steps by itself, so one that has a result has nothing left to try. */
static void rebuild_ended(void *ctx, enum duty_end how)
{
	struct duties *d = ctx;

	if (how == DUTY_CANCELLED)
		log_say(ENV_WARN,
			"the restore of the backup was cancelled; run \"xosctl init resume\" or \"xosctl init abandon\"");
	if (how != DUTY_KILLED)
		return;
	log_say(ENV_WARN, "the job that restores the backup was killed; it is repeated");
	env_timer_set(d->env, &d->rebuild_timer, REBUILD_RETRY_NS);
}

/* Without a worker, the problem "backup" tells the administrator to run "xosctl init resume". */
static void start_rebuild(void *ctx)
{
	struct duties *d = ctx;
	const struct wire_operation_job m = { .kind = WIRE_OPERATION_JOB_KIND_REBUILD,
					      .request = bytes_str(d->data_dir) };

	if (duty_start(&d->rebuild, &m))
		env_timer_set(d->env, &d->rebuild_timer, REBUILD_RETRY_NS);
}

void duties_start(struct duties *d)
{
	const char *given = getenv("XOS_BACKUP_CHECK_SECONDS");
	char path[SECURE_PATH_MAX];

	d->backup = (struct duty){ .all = d->operations, .done = backup_ended, .ctx = d };
	d->rebuild = (struct duty){ .all = d->operations, .done = rebuild_ended, .ctx = d };
	d->backup_period_ns =
		(given && *given ? strtoull(given, nullptr, 10) : BACKUP_CHECK_S) * ENV_SEC;
	d->backup_timer = (struct env_timer){ .fire = check_backups, .ctx = d };
	if (d->backup_period_ns)
		env_timer_set(d->env, &d->backup_timer, d->backup_period_ns);
	d->rebuild_timer = (struct env_timer){ .fire = start_rebuild, .ctx = d };
	if (!access(secure_path(path, d->data_dir, REBUILD_DIR), F_OK))
		start_rebuild(d);
}

void duties_stop(struct duties *d)
{
	if (!d->env)
		return;
	env_timer_cancel(d->env, &d->backup_timer);
	env_timer_cancel(d->env, &d->rebuild_timer);
	duty_abandon(&d->backup);
	duty_abandon(&d->rebuild);
}
