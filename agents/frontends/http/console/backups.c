// SPDX-License-Identifier: GPL-2.0-or-later
/* The page of the scheduled backups. */
#include "console.h"

#include <grid/hub/backup_status.h>

static const char *class_of(enum backup_state state)
{
	return state == BACKUP_GOOD ? "good" : state == BACKUP_LOW_SPACE ? "warn" : "bad";
}

static void put_upload(FILE *f, const struct wire_backup_schedule *s,
		       const struct backups_summary *sum)
{
	static const char label[] = "Copied off the grid";

	if (!s->upload.len)
		html_fact(f, label, "warn", "no");
	else if (!sum->uploaded_s)
		html_fact(f, label, sum->upload_fails ? "bad" : "warn", "%s",
			  sum->upload_fails ? "no, the upload fails" : "not yet");
	else
		html_fact(f, label, sum->upload_fails ? "bad" : "", "%s the backup of %s",
			  sum->upload_fails ? "an upload fails; the last copy is" : "yes,",
			  html_time(sum->uploaded_s).text);
}

static void put_schedule(FILE *f, const struct status_view *v)
{
	struct wire_backup_schedule s;
	char every[16];
	struct backups_summary sum;

	if (!backups_schedule(v->desired, &s) || !backups_summarize(v->desired, v->now_s, &sum)) {
		html_fact(f, "State", "wide warn",
			  "No backups are scheduled; run \"xosctl backup schedule every 1d\".");
		return;
	}
	html_fact(f, "State", class_of(sum.state), "%s", backup_state_name(sum.state));
	html_fact(f, "Every", "", "%s", backups_interval(s.every_s, every, sizeof(every)));
	html_fact(f, "Machines", "", "%u", s.copies);
	html_fact(f, "Kept on each", "", "%u", s.keep);
	html_fact(f, "Encrypted", s.recipients.len ? "" : "warn", s.recipients.len ? "yes" : "no");
	put_upload(f, &s, &sum);
	html_fact(f, "Directory", "wide", "%.*s", BYTES_ARG(s.directory));
	html_fact(f, "Placed where", "wide", "%.*s", BYTES_ARG(s.where));
}

struct table {
	FILE *f;
	bool admin;
	const char *note;
};

/* Only administrators see the output of the upload command, which can hold credentials. */
static void put_last_upload(const struct table *t, const struct wire_backup_result *r)
{
	if (r->upload_error.len)
		html_cell(t->f, "bad", "%s: %.*s", html_time(r->upload_ended).text,
			  BYTES_ARG(t->admin ? r->upload_error : bytes_str("failed")));
	else if (r->uploads_due)
		html_cell(t->f, "warn", "%u waiting", r->uploads_due);
	else if (r->uploaded)
		html_cell(t->f, "", "the backup of %s", html_time(r->uploaded).text);
	else
		html_cell(t->f, "", "none");
}

static void put_copy(void *table, const struct backup_copy *c)
{
	const struct wire_backup_result *r = &c->result;
	struct table *t = table;
	FILE *f = t->f;

	fputs("<tr>", f);
	html_link_cell(f, LINK_TO_MACHINE, bytes_str(c->machine));
	if (c->chosen || c->state != BACKUP_GOOD)
		html_cell(f, class_of(c->state), "%s", backup_state_name(c->state));
	else
		html_cell(f, "", "not chosen");
	html_cell(f, "", "%.*s", BYTES_ARG(r->path));
	html_cell(f, "", "%s", r->complete ? html_time(r->complete).text : "none");
	if (r->ended)
		html_cell(f, r->error.len ? "bad" : "", "%s: %s%.*s", html_time(r->ended).text,
			  r->error.len ? "" : "succeeded", BYTES_ARG(r->error));
	else
		html_cell(f, "", "none");
	put_last_upload(t, r);
	fputs("</tr>\n", f);
	t->note = NULL;
}

void console_backups(FILE *f, const struct status_view *v)
{
	static const char *const heads[] = {
		"Machine", "State", "Directory", "Complete backup", "Last attempt", "Upload", NULL
	};
	struct table t = { f, v->admin, "No scheduled backup has run yet." };

	html_facts_begin(f, "facts", "Schedule");
	put_schedule(f, v);
	html_facts_end(f);
	html_table_begin(f, "backups", "Latest backups", heads);
	backup_copies_visit(v->desired, v->now_s, put_copy, &t);
	html_table_end(f, t.note);
}
