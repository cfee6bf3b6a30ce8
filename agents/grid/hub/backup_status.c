// SPDX-License-Identifier: GPL-2.0-or-later
#include "backup_status.h"

#include <inttypes.h>
#include <stdio.h>

#include <common/base/minmax.h>
#include <common/daemon/health_table.h>

#include "backup_plan.h"

/* Covers the period of the timer and the allowed difference of clocks. */
constexpr uint64_t SLACK_S = 360;
/* A machine that is no longer chosen does not try again, so its failure expires. */
constexpr uint64_t FAILURE_EXPIRY_S = 3 * BACKUP_RETRY_S;

struct view {
	const struct desired_state *state;
	struct wire_backup_schedule schedule;
	bool scheduled;
	struct wire_backup_chosen_list chosen;
	uint64_t now_s;
};

/* The time that a backup may take once it is due. */
static uint64_t grace_s(const struct wire_backup_schedule *s)
{
	return s->every_s / 2 + SLACK_S;
}

/* Return: @time_s, or 0 if it comes from a wrong clock. */
static uint64_t plausible(uint64_t time_s, uint64_t now_s)
{
	return time_s < now_s + SLACK_S ? time_s : 0;
}

static uint64_t elapsed(uint64_t time_s, uint64_t now_s)
{
	return now_s - min_u64(time_s, now_s);
}

struct wire_backup_chosen_list backup_chosen(const struct desired_state *s)
{
	struct wire_backup_chosen_list list = {};
	uint64_t version = 0;

	desired_for_each(e, s, BACKUP_RESULT_KIND) {
		const struct wire_backup_result r = backups_result(s, e->name);

		if (r.chosen.n && e->version >= version) {
			version = e->version;
			list = r.chosen;
		}
	}
	return list;
}

uint64_t backup_chosen_since(const struct wire_backup_chosen_list *list, struct bytes machine)
{
	struct wire_backup_chosen m;

	for (size_t pos = 0; wire_backup_chosen_list_next(list, &pos, &m);) {
		if (bytes_eq(m.machine, machine))
			return m.since;
	}
	return 0;
}

static bool still_counts(const struct view *v, const struct backup_copy *c, uint64_t failed_s)
{
	return c->chosen || elapsed(plausible(failed_s, v->now_s), v->now_s) < FAILURE_EXPIRY_S;
}

static bool upload_fails(const struct view *v, const struct backup_copy *c)
{
	return v->schedule.upload.len && c->result.upload_error.len &&
	       still_counts(v, c, c->result.upload_ended);
}

static struct backup_copy copy_of(const struct view *v, struct bytes machine)
{
	const struct wire_backup_schedule *s = &v->schedule;
	uint64_t since = backup_chosen_since(&v->chosen, machine), complete;
	struct backup_copy c = { .chosen = v->scheduled && since };
	const struct wire_backup_result *r = &c.result;

	snprintf(c.machine, sizeof(c.machine), "%.*s", (int)machine.len, machine.data);
	c.result = backups_result(v->state, c.machine);
	since = max_u64(plausible(since, v->now_s), plausible(s->since, v->now_s));
	complete = plausible(r->complete, v->now_s);
	c.age_s = elapsed(complete ?: since, v->now_s);
	if (!v->scheduled)
		return c;
	if (r->error.len && still_counts(v, &c, r->ended))
		c.state = BACKUP_FAILED;
	else if (c.chosen && elapsed(max_u64(complete + s->every_s, since), v->now_s) > grace_s(s))
		c.state = BACKUP_OVERDUE;
	else if (upload_fails(v, &c))
		c.state = BACKUP_UPLOAD_FAILED;
	else if (c.chosen && r->pruned && r->retained < s->keep)
		c.state = BACKUP_LOW_SPACE;
	return c;
}

static struct view view_of(const struct desired_state *s, uint64_t now_s)
{
	struct view v = { .state = s, .chosen = backup_chosen(s), .now_s = now_s };

	v.scheduled = backups_schedule(s, &v.schedule);
	return v;
}

void backup_copies_visit(const struct desired_state *s, uint64_t now_s,
			 void (*visit)(void *ctx, const struct backup_copy *copy), void *ctx)
{
	const struct view v = view_of(s, now_s);
	struct wire_backup_chosen m;
	struct backup_copy c;

	desired_for_each(e, s, BACKUP_RESULT_KIND) {
		c = copy_of(&v, bytes_str(e->name));
		visit(ctx, &c);
	}
	for (size_t pos = 0; v.scheduled && wire_backup_chosen_list_next(&v.chosen, &pos, &m);) {
		c = copy_of(&v, m.machine);
		if (!desired_find(s, BACKUP_RESULT_KIND, c.machine))
			visit(ctx, &c);
	}
}

const char *backup_state_name(enum backup_state state)
{
	static const char *const names[] = { "on schedule", "low space", "upload failing",
					     "overdue", "failing" };

	return names[state];
}

struct tally {
	struct view view;
	uint64_t newest_s;
	struct backups_summary *sum;
};

static void count(void *tally, const struct backup_copy *c)
{
	struct tally *t = tally;
	struct backups_summary *sum = t->sum;

	t->newest_s = max_u64(t->newest_s, plausible(c->result.complete, t->view.now_s));
	if (t->view.schedule.upload.len && c->result.uploaded >= t->view.schedule.since)
		sum->uploaded_s =
			max_u64(sum->uploaded_s, plausible(c->result.uploaded, t->view.now_s));
	sum->upload_fails |= upload_fails(&t->view, c);
	sum->faulty += c->state != BACKUP_GOOD;
	if (c->state > sum->worst.state)
		sum->worst = *c;
}

bool backups_summarize(const struct desired_state *s, uint64_t now_s, struct backups_summary *out)
{
	struct tally t = { .view = view_of(s, now_s), .sum = out };
	const struct wire_backup_schedule *schedule = &t.view.schedule;

	if (!t.view.scheduled)
		return false;
	*out = (struct backups_summary){ .max_age_s = schedule->every_s + grace_s(schedule) };
	backup_copies_visit(s, now_s, count, &t);
	out->age_s = elapsed(t.newest_s ?: schedule->since, now_s);
	out->state = out->worst.state;
	if (out->age_s > out->max_age_s && out->state < BACKUP_OVERDUE)
		out->state = BACKUP_OVERDUE;
	return true;
}

/* The output of the upload command is left out, because it can hold credentials. */
static void describe(const struct backup_copy *c, char *out, size_t size)
{
	const struct wire_backup_result *r = &c->result;

	if (c->state == BACKUP_FAILED)
		snprintf(out, size,
			 "the scheduled backup on %.63s failed: %.*s; correct that and run "
			 "\"xosctl backup run now\" there",
			 c->machine, (int)r->error.len, r->error.data);
	else if (c->state == BACKUP_OVERDUE)
		snprintf(out, size,
			 "%.63s has completed no scheduled backup for %" PRIu64
			 " minutes; check the log of xosd there",
			 c->machine, c->age_s / 60);
	else if (c->state == BACKUP_UPLOAD_FAILED)
		snprintf(
			out, size,
			"the backups on %.63s are not copied off the grid, because the upload command "
			"did not succeed; \"xosctl backup list\" has its output",
			c->machine);
	else
		snprintf(
			out, size,
			"%.63s has deleted scheduled backups for lack of disk space, and retains %u; "
			"free space, or change 'dir' or 'keep' with \"xosctl backup schedule\"",
			c->machine, r->retained);
}

void backups_report_schedule(struct health_table *health, const struct desired_state *s,
			     uint64_t now_s)
{
	char text[HEALTH_TEXT_MAX];
	struct backups_summary sum;

	if (!backups_summarize(s, now_s, &sum)) {
		health_unset(health, HEALTH_backup, "no backups are scheduled");
	} else if (sum.state == BACKUP_GOOD) {
		health_unset(health, HEALTH_backup, "the scheduled backups are up to date");
	} else if (sum.state == BACKUP_OVERDUE && sum.age_s > sum.max_age_s) {
		health_set(health, HEALTH_backup, HEALTH_WARNING,
			   "no scheduled backup has completed for %" PRIu64 " minutes; check "
			   "\"xosctl backup list\" and the logs of xosd",
			   sum.age_s / 60);
	} else {
		describe(&sum.worst, text, sizeof(text));
		health_set(health, HEALTH_backup, HEALTH_WARNING, "%s%s", text,
			   sum.faulty > 1 ? "; \"xosctl backup list\" names more machines" : "");
	}
}
