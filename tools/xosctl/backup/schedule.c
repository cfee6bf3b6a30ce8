// SPDX-License-Identifier: GPL-2.0-or-later
/* backup schedule: set, show and remove the grid's schedule. */
#include "scheduled.h"

#include <ctype.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <common/daemon/conf/units.h>
#include <grid/hub/backup_status.h>

#include "age.h"
#include "agent.h"
#include "authority.h"
#include "cmd/text.h"
#include "confirm.h"
#include "desired.h"
#include "retry.h"
#include "scratch.h"

#define KEEP_MAX  10000
#define WHERE_MAX WIRE_BACKUP_SCHEDULE_WHERE_LEN_MAX

static int machine_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct backup_machines *found = ctx;
	struct wire_ctl_select_item m;

	if (type == WIRE_CTL_SELECT_ITEM && !wire_ctl_select_item_decode(msg, &m) &&
	    found->n < BACKUP_COPIES_MAX)
		text_of(m.machine, found->names[found->n++], sizeof(*found->names));
	return 0;
}

int backup_machines_find(const struct wire_backup_schedule *s, struct backup_machines *out)
{
	char query[WHERE_MAX + 128];

	out->n = 0;
	snprintf(query, sizeof(query), "%.*s prefer not has drained order by machine limit %u",
		 (int)s->where.len, s->where.data, s->copies);
	return AGENT_REQUEST(AGENT_XOSD, ctl_select, machine_item, out, .query = bytes_str(query));
}

void backup_schedule_options(struct bytes value,
			     void (*put)(void *ctx, const char *option, const char *text),
			     void *ctx)
{
	char text[BACKUP_SCHEDULE_MAX];
	struct wire_backup_schedule s;

	if (wire_set_decode(&wire_backup_schedule_set, value, &s))
		return;
	put(ctx, "every", backups_interval(s.every_s, text, sizeof(text)));
	snprintf(text, sizeof(text), "%u", s.keep);
	put(ctx, "keep", text);
	snprintf(text, sizeof(text), "%u", s.copies);
	put(ctx, "copies", text);
	put(ctx, "dir", text_of(s.directory, text, sizeof(text)));
	if (s.recipients.len)
		put(ctx, "encrypt", text_of(s.recipients, text, sizeof(text)));
	if (s.upload.len)
		put(ctx, "upload", text_of(s.upload, text, sizeof(text)));
	if (s.where.len)
		put(ctx, "where", text_of(s.where, text, sizeof(text)));
}

void backup_warn_unencrypted(void)
{
	fflush(stdout);
	if (!print_options.json)
		fputs("Warning: without \"encrypt PUBLIC-KEY\", a backup has the data in clear "
		      "text, and lacks the certificate authority.\n",
		      stderr);
}

static void print_schedule(const struct wire_backup_schedule *s, const struct backup_machines *on)
{
	char text[BACKUP_SCHEDULE_MAX];

	print_uint(PRINT_JSON, "every-s", NULL, s->every_s);
	/* Scripts read this line, whose largest unit is the hour. */
	if (s->every_s % 3600)
		print_text("every %s", backups_interval(s->every_s, text, sizeof(text)));
	else
		print_text("every %uh", s->every_s / 3600);
	print_uint(PRINT_ANY, "keep", " keep %s", s->keep);
	print_uint(PRINT_ANY, "copies", " copies %s", s->copies);
	print_string(PRINT_ANY, "dir", " dir %s", text_of(s->directory, text, sizeof(text)));
	if (s->recipients.len)
		print_string(PRINT_ANY, "encrypt", " encrypt %s",
			     text_of(s->recipients, text, sizeof(text)));
	if (s->upload.len)
		print_string(PRINT_ANY, "upload", " upload '%s'",
			     text_of(s->upload, text, sizeof(text)));
	if (s->where.len)
		print_string(PRINT_ANY, "where", " where %s",
			     text_of(s->where, text, sizeof(text)));
	print_text(on->n ? "; now on" : "; no machine matches");
	print_open_array("machines");
	for (uint32_t i = 0; i < on->n; i++)
		print_string(PRINT_ANY, NULL, " %s", on->names[i]);
	print_close_array();
}

static void print_upload(const struct wire_backup_result *r)
{
	char text[SET_NAME_LEN + 1] = "";
	time_t t = (time_t)r->uploaded;
	struct tm tm;

	if (r->uploaded) {
		strftime(text, sizeof(text), SET_NAME_FORMAT, gmtime_r(&t, &tm));
		print_uint(PRINT_JSON, "uploaded", NULL, r->uploaded);
		print_text("  uploaded %s", text);
	}
	if (r->uploads_due)
		print_uint(PRINT_ANY, "uploads-due", "  uploads due %s", r->uploads_due);
	if (r->upload_error.len)
		print_color_string(PRINT_ANY, COLOR_BAD, "upload-error", "  %s",
				   scratch_text(r->upload_error));
}

static void print_copy(void *ctx, const struct backup_copy *c)
{
	const struct wire_backup_result *r = &c->result;

	print_break();
	print_open_object(NULL);
	print_string(PRINT_ANY, "machine", "%-12s", c->machine);
	if (r->complete) {
		print_uint(PRINT_JSON, "time", NULL, r->complete);
		print_string(PRINT_ANY, "path", "  %s", scratch_text(r->path));
	} else {
		print_text("  no complete backup");
	}
	print_bool(PRINT_JSON, "chosen", NULL, c->chosen);
	if (c->state != BACKUP_GOOD)
		print_color_string(PRINT_ANY, COLOR_BAD, "state", "  %s",
				   backup_state_name(c->state));
	if (r->has_retained)
		print_uint(PRINT_ANY, "retained", "  retains %s", r->retained);
	if (r->pruned)
		print_uint(PRINT_ANY, "pruned", "  deleted %s for space", r->pruned);
	print_upload(r);
	if (r->error.len)
		print_color_string(PRINT_ANY, COLOR_BAD, "error", "  the last attempt failed: %s",
				   scratch_text(r->error));
	else if (r->upload_error.len)
		print_string(PRINT_JSON, "error", NULL, scratch_text(r->upload_error));
	print_close_object();
}

static void print_results(const struct desired_state *state)
{
	print_open_array("results");
	backup_copies_visit(state, (uint64_t)time(NULL), print_copy, NULL);
	print_close_array();
}

static void print_local_sets(const struct wire_backup_schedule *s)
{
	const char *parent = stored_parent(s, desired_local_machine());
	const struct backup_sets all = stored_list(parent, s);

	print_break();
	print_text("on this machine:");
	if (access(parent, R_OK))
		print_text(" %s", errno == ENOENT ? "none" : strerror(errno));
	/* Scripts take the last of "local" for the newest complete backup. */
	for (int complete = 1; complete >= 0; complete--) {
		print_open_array(complete ? "local" : "local-incomplete");
		for (const struct backup_stored *set = all.v; set < all.v + all.n; set++) {
			if (set->complete != complete)
				continue;
			print_break();
			print_string(PRINT_ANY, NULL, "  %s", stored_path(parent, set));
		}
		print_close_array();
	}
}

static int show(bool local)
{
	struct desired_state *state = NULL;
	struct wire_backup_schedule s;
	struct backup_machines on;
	int status = desired_read(&state);
	bool scheduled = status == EXIT_OK && backups_schedule(state, &s);

	if (scheduled)
		status = backup_machines_find(&s, &on);
	if (status == EXIT_OK) {
		print_open_object(NULL);
		print_bool(PRINT_JSON, "scheduled", NULL, scheduled);
		if (scheduled)
			print_schedule(&s, &on);
		else
			print_text("no backups are scheduled");
		print_results(state);
		if (scheduled && local)
			print_local_sets(&s);
		print_close_object();
		print_nl();
	}
	if (status == EXIT_OK && scheduled && s.recipients.len)
		authority_check_sealed();
	free(state);
	return status;
}

int backup_list(void)
{
	return show(true);
}

static int parse_interval(struct args *args, uint32_t *out)
{
	const struct config_option o = {
		.name = "every", .type = CONFIG_SECONDS, .min = 1, .max = 366 * 86400
	};
	const char *word = args_next(args);
	char reason[CONFIG_REASON_MAX];
	uint64_t seconds;

	if (!word || !*word || isdigit((unsigned char)word[strlen(word) - 1]))
		return fail(EXIT_SYNTAX,
			    "'every' needs a time with its unit, such as 30min, 6h or 1d");
	if (conf_unit_ambiguous(&o, word))
		return fail(
			EXIT_SYNTAX,
			"every: '%s' could mean minutes or months; use 'min', or days as in 30d",
			word);
	if (conf_number_parse(&o, word, &seconds, reason))
		return fail(EXIT_SYNTAX, "%s", reason);
	*out = (uint32_t)seconds;
	return EXIT_OK;
}

static int parse_count(struct args *args, const char *what, unsigned long max, uint32_t *out)
{
	unsigned long n;

	if (args_uint(args, what, max, &n))
		return EXIT_SYNTAX;
	*out = (uint32_t)n;
	return n ? EXIT_OK : fail(EXIT_SYNTAX, "'%s' must be at least 1", what);
}

static int parse_directory(struct args *args, struct bytes *out)
{
	const char *word = args_next(args);

	if (!word || *word != '/')
		return fail(EXIT_SYNTAX, "'dir' needs an absolute path");
	*out = bytes_str(word);
	while (out->len > 1 && word[out->len - 1] == '/')
		out->len--;
	return EXIT_OK;
}

/* The query is the rest of the line. */
static int parse_where(struct args *args, struct bytes *out)
{
	static char text[WHERE_MAX];
	struct buf b = buf_of(text, sizeof(text));
	const char *word;

	if (!args->argc)
		return fail(EXIT_SYNTAX, "'where' needs a query");
	while ((word = args_next(args))) {
		if (buf_append(&b, " ", b.len > 0) || buf_append(&b, word, strlen(word)))
			return fail(EXIT_SYNTAX, "the query is longer than %u bytes", WHERE_MAX);
	}
	*out = buf_bytes(&b);
	return EXIT_OK;
}

static int parse_recipients(struct args *args, char *recipients, struct bytes *out)
{
	int status = EXIT_OK;

	if (args_match(args, "off"))
		*recipients = '\0';
	else
		status = age_take_recipients(args, recipients);
	*out = bytes_str(recipients);
	authority_approve(*out);
	return status;
}

static int parse_upload(struct args *args, struct bytes *out)
{
	const char *word = args_next(args);

	if (!word || !*word)
		return fail(EXIT_SYNTAX,
			    "'upload' needs a shell command as one argument, or 'off'");
	*out = bytes_str(strcmp(word, "off") ? word : "");
	if (out->len && !strchr(word, '$'))
		fputs("Warning: the upload command does not use \"$1\", the backup's directory; put "
		      "the command in single quotes.\n",
		      stderr);
	return EXIT_OK;
}

static int parse(struct args *args, struct wire_backup_schedule *s, char *recipients)
{
	int status = EXIT_OK;

	while (args->argc && status == EXIT_OK) {
		if (args_match(args, "every"))
			status = parse_interval(args, &s->every_s);
		else if (args_match(args, "keep"))
			status = parse_count(args, "keep", KEEP_MAX, &s->keep);
		else if (args_match(args, "copies"))
			status = parse_count(args, "copies", BACKUP_COPIES_MAX, &s->copies);
		else if (args_match(args, "dir"))
			status = parse_directory(args, &s->directory);
		else if (args_match(args, "encrypt"))
			status = parse_recipients(args, recipients, &s->recipients);
		else if (args_match(args, "upload"))
			status = parse_upload(args, &s->upload);
		else if (args_match(args, "where"))
			status = parse_where(args, &s->where);
		else
			status = args_end(args);
	}
	return status;
}

int backup_schedule_encode(struct args *words, const struct desired_state *state, bool defaults,
			   struct buf *out)
{
	struct wire_backup_schedule old, s = { .every_s = 86400,
					       .keep = 7,
					       .copies = 2,
					       .directory = bytes_str(BACKUP_DIRECTORY),
					       .where = bytes_str("") };
	bool exists = backups_schedule(state, &old);
	char recipients[AGE_RECIPIENTS_SIZE] = "";
	struct backup_machines on;
	int status;

	if (exists && !defaults)
		s = old;
	status = parse(words, &s, recipients) ?: backup_machines_find(&s, &on);
	if (status != EXIT_OK)
		return status;
	if (!on.n)
		return fail(EXIT_REFUSED,
			    "no machine matches the query; the schedule is unchanged");
	s.has_recipients = s.recipients.len;
	s.has_upload = s.upload.len;
	/* Only a new destination or key makes a backup due before the next interval. */
	s.since = (uint64_t)time(NULL);
	if (exists && bytes_eq(s.directory, old.directory) &&
	    bytes_eq(s.recipients, old.recipients) && bytes_eq(s.upload, old.upload))
		s.since = old.since;
	if (wire_set_encode(&wire_backup_schedule_set, &s, out))
		return fail(EXIT_SYNTAX,
			    "the directory's name or the command is too long, or is not UTF-8");
	return EXIT_OK;
}

/* Options that are not given keep their value. */
static int set(struct args *args, const struct desired_state *state, struct desired_change c)
{
	uint8_t mem[BACKUP_SCHEDULE_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	int status = backup_schedule_encode(args, state, false, &b);
	struct wire_backup_schedule s;

	c.value = buf_bytes(&b);
	status = status ?: desired_replace(state, &c, 1, NULL);
	if (status != EXIT_OK)
		return status;
	if (!wire_set_decode(&wire_backup_schedule_set, c.value, &s) && s.recipients.len)
		return authority_seal(NULL);
	backup_warn_unencrypted();
	return EXIT_OK;
}

static int add_authority(struct args *args, const struct desired_state *state)
{
	const char *dir = args_next(args);
	struct wire_backup_schedule s;
	int status = args_end(args);

	if (status != EXIT_OK)
		return status;
	if (!backups_schedule(state, &s) || !s.recipients.len)
		return fail(EXIT_REFUSED, "only encrypted backups hold the authority; first run "
					  "\"xosctl backup schedule encrypt PUBLIC-KEY\"");
	status = authority_check_directory(dir);
	status = status ?:
			  confirm("The owners of these keys get the certificate authority: %.*s.",
				  (int)s.recipients.len, s.recipients.data);
	authority_approve(s.recipients);
	return status ?: authority_seal(dir);
}

static int try_backup_schedule(struct args *args)
{
	struct desired_change c = { .kind = BACKUP_SCHEDULE_KIND, .name = BACKUP_SCHEDULE_NAME };
	struct desired_state *state = NULL;
	int status;

	if (args_match(args, "show"))
		return args_end(args) ?: show(false);
	c.remove = args_match(args, "off");
	if (c.remove)
		status = args_end(args) ?: desired_write(&c, 1, NULL);
	else if (args_match(args, "authority"))
		status = desired_read(&state) ?: add_authority(args, state);
	else
		status = desired_read(&state) ?: set(args, state, c);
	free(state);
	return status ?: show(false);
}

int backup_schedule(struct args *args)
{
	return retry_command(try_backup_schedule, args);
}
