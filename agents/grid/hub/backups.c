// SPDX-License-Identifier: GPL-2.0-or-later
#include "backups.h"

#include <stdio.h>

#include <inttypes.h>

#include <common/daemon/health_table.h>

/* Covers the period of the timer and the allowed difference of clocks. */
#define SLACK_S 360

bool backups_schedule(const struct desired_state *s, struct wire_backup_schedule *out)
{
	const struct desired_entry *e = desired_find(s, BACKUP_SCHEDULE_KIND, BACKUP_SCHEDULE_NAME);

	return e && !wire_set_decode(&wire_backup_schedule_set, e->value, out);
}

struct wire_backup_result backups_result(const struct desired_state *s, const char *machine)
{
	const struct desired_entry *e = desired_find(s, BACKUP_RESULT_KIND, machine);
	struct wire_backup_result r;

	if (e && !wire_set_decode(&wire_backup_result_set, e->value, &r))
		return r;
	return (struct wire_backup_result){ .ended = 0 };
}

const char *backups_interval(uint32_t s, char *out, size_t size)
{
	if (s % 60)
		snprintf(out, size, "%us", s);
	else if (s % 3600)
		snprintf(out, size, "%umin", s / 60);
	else if (s % 86400)
		snprintf(out, size, "%uh", s / 3600);
	else
		snprintf(out, size, "%ud", s / 86400);
	return out;
}

struct bytes backups_public_error(struct bytes error)
{
	if (!bytes_has_prefix(error, bytes_str(SET_UPLOAD_FAILED)))
		return error;
	return bytes_str(SET_UPLOAD_FAILED
			 " did not succeed (see \"xosctl backup schedule show\")");
}

bool backups_summarize(const struct desired_state *s, uint64_t now_s, struct backups_summary *out)
{
	struct wire_backup_schedule schedule;
	uint64_t newest = 0;

	if (!backups_schedule(s, &schedule))
		return false;
	*out = (struct backups_summary){ .max_age_s = schedule.every_s * 3ULL / 2 + SLACK_S };
	desired_for_each(e, s, BACKUP_RESULT_KIND) {
		struct wire_backup_result r = backups_result(s, e->name);

		if (r.complete > newest && r.complete < now_s + SLACK_S)
			newest = r.complete;
		/* A machine that is no longer chosen does not try again, so its failure expires. */
		if (r.error.len && now_s < r.ended + 3 * BACKUP_RETRY_S)
			out->failed = e->name;
	}
	newest = newest ?: schedule.since;
	out->age_s = now_s > newest ? now_s - newest : 0;
	return true;
}

bool backups_restore_abandoned(const struct desired_entry *e)
{
	return e && bytes_eq(e->value, bytes_str(BACKUP_RESTORE_ABANDONED));
}

bool backups_restore_change(const struct desired_state *s, const char *machine,
			    enum local_restore local, struct desired_change *out)
{
	const struct desired_entry *e = desired_find(s, BACKUP_RESTORE_KIND, machine);
	bool stopped = local == LOCAL_RESTORE_STOPPED;

	*out = (struct desired_change){ .kind = BACKUP_RESTORE_KIND,
					.name = machine,
					.value = bytes_str(stopped ? "no process is restoring it" :
								     "it has reported no progress"),
					.conditional = true,
					.expected = e ? e->version : 0 };
	if (backups_restore_abandoned(e))
		return false;
	/* The process stores its progress itself, and removes the entry at the end. */
	return stopped ? desired_change_alters(out, e) : local == LOCAL_RESTORE_RUNNING && !e;
}

const struct desired_entry *backups_pending_restore(const struct desired_state *s)
{
	desired_for_each(e, s, BACKUP_RESTORE_KIND) {
		if (!backups_restore_abandoned(e))
			return e;
	}
	return NULL;
}

void backups_report(struct health_table *health, const struct desired_state *s,
		    const char *unrestored, uint64_t now_s)
{
	const struct desired_entry *restore = backups_pending_restore(s);
	struct backups_summary sum;
	bool scheduled = backups_summarize(s, now_s, &sum);

	if (unrestored &&
	    backups_restore_abandoned(desired_find(s, BACKUP_RESTORE_KIND, unrestored))) {
		health_set(
			health, HEALTH_backup, HEALTH_WARNING,
			"the restore on this machine was abandoned; delete its decrypted copy, " REBUILD_DIR
			" in the data directory");
	} else if (unrestored) {
		health_set(
			health, HEALTH_backup, HEALTH_WARNING,
			"no process is restoring the backup of \"xosctl init from\"; run \"xosctl init resume\" on this machine");
	} else if (restore) {
		health_set(
			health, HEALTH_backup, HEALTH_WARNING,
			"%s has not finished restoring the backup (\"xosctl init resume\"): %.*s; backups wait "
			"for that, or for \"xosctl init abandon\" if the machine is lost",
			restore->name, (int)restore->value.len, restore->value.data);
	} else if (!scheduled) {
		health_unset(health, HEALTH_backup, "no backups are scheduled");
	} else if (sum.failed) {
		struct bytes why = backups_public_error(backups_result(s, sum.failed).error);

		health_set(health, HEALTH_backup, HEALTH_WARNING,
			   "the scheduled backup on %s failed: %.*s; correct that and run "
			   "\"xosctl backup run now\" there",
			   sum.failed, (int)why.len, why.data);
	} else if (sum.age_s > sum.max_age_s) {
		health_set(health, HEALTH_backup, HEALTH_WARNING,
			   "no scheduled backup has completed for %" PRIu64 " minutes; check "
			   "\"xosctl backup schedule show\" and xos-backup.timer",
			   sum.age_s / 60);
	} else {
		health_unset(health, HEALTH_backup, "the scheduled backups are up to date");
	}
}
