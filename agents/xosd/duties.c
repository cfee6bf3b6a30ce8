// SPDX-License-Identifier: GPL-2.0-or-later
#include "duties.h"

#include <stdlib.h>
#include <unistd.h>

#include <common/daemon/log.h>
#include <common/secure/file.h>
#include <grid/hub/backups.h>

constexpr uint64_t BACKUP_CHECK_S = 60;
constexpr uint64_t REBUILD_RETRY_NS = 10 * ENV_SEC;

/* A job logs its own errors. */
static void backup_ended(void *ctx, const struct wire_operation_result *result, struct bytes items)
{
	if (!result)
		log_say(ENV_WARN, "the job for the scheduled backups was killed; it is repeated");
}

/* The job decides whether anything is due, because that also depends on the disk and on a selection. */
static void check_backups(void *ctx)
{
	const struct wire_operation_job m = { .kind = WIRE_OPERATION_JOB_KIND_BACKUP };
	struct wire_backup_schedule schedule;
	struct duties *d = ctx;
	int err;

	env_timer_set(d->env, &d->backup_timer, d->backup_period_ns);
	if (d->backup.poll || !backups_schedule(desired_current(d->desired), &schedule))
		return;
	d->backup = (struct worker_job){ .done = backup_ended };
	err = worker_job_start(d->worker, &d->backup, &m, nullptr, 0);
	if (err)
		log_say(ENV_WARN, "no scheduled backup is made here: " WORKER_PROGRAM ": %s",
			strerror(-err));
}

/* The job repeats failed steps by itself, so one that has a result has nothing left to try. */
static void rebuild_ended(void *ctx, const struct wire_operation_result *result, struct bytes items)
{
	struct duties *d = ctx;

	if (result)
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

	d->rebuild = (struct worker_job){ .done = rebuild_ended, .ctx = d };
	if (worker_job_start(d->worker, &d->rebuild, &m, nullptr, 0))
		env_timer_set(d->env, &d->rebuild_timer, REBUILD_RETRY_NS);
}

void duties_start(struct duties *d)
{
	const char *given = getenv("XOS_BACKUP_CHECK_SECONDS");
	char path[SECURE_PATH_MAX];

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
	worker_job_abandon(&d->backup);
	worker_job_abandon(&d->rebuild);
}
