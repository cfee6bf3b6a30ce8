// SPDX-License-Identifier: GPL-2.0-or-later
#include "backups.h"

#include <stdio.h>

#include <common/daemon/health_table.h>

#include "backup_status.h"

bool backups_schedule(const struct desired_state *s, struct wire_backup_schedule *out)
{
	const struct desired_entry *e = desired_find(s, BACKUP_SCHEDULE_KIND, BACKUP_SCHEDULE_NAME);

	return e && !wire_set_decode(&wire_backup_schedule_set, e->value, out);
}

struct wire_backup_result backups_result(const struct desired_state *s, const char *machine)
{
	const struct desired_entry *e = desired_find(s, BACKUP_RESULT_KIND, machine);
	struct wire_backup_schedule schedule;
	struct wire_backup_result r;

	if (!e || wire_set_decode(&wire_backup_result_set, e->value, &r))
		return (struct wire_backup_result){ .ended = 0 };
	/* Release 0.4.0 has one error for the backup and its upload. */
	if (bytes_has_prefix(r.error, bytes_str(SET_UPLOAD_FAILED))) {
		r.upload_error = r.error;
		r.upload_ended = r.ended;
		r.error.len = 0;
	}
	/* Without a command, no later upload would clear these. */
	if (!backups_schedule(s, &schedule) || !schedule.upload.len) {
		r.upload_error.len = 0;
		r.uploads_due = 0;
	}
	return r;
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
	} else {
		backups_report_schedule(health, s, now_s);
	}
}
