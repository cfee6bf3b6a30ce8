// SPDX-License-Identifier: GPL-2.0-or-later
/* backup schedule: set, show and remove the grid's schedule. */
#include "scheduled.h"

#include <ctype.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <common/daemon/conf/units.h>

#include "agent.h"
#include "cmd/text.h"
#include "desired.h"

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

static void print_interval(uint32_t s)
{
	print_uint(PRINT_JSON, "every-s", NULL, s);
	if (s % 60)
		print_text("every %us", s);
	else if (s % 3600)
		print_text("every %umin", s / 60);
	else
		print_text("every %uh", s / 3600);
}

static void print_schedule(const struct wire_backup_schedule *s, const struct backup_machines *on)
{
	char text[WHERE_MAX + 1];

	print_interval(s->every_s);
	print_uint(PRINT_ANY, "keep", " keep %s", s->keep);
	print_uint(PRINT_ANY, "copies", " copies %s", s->copies);
	print_string(PRINT_ANY, "dir", " dir %s", text_of(s->directory, text, sizeof(text)));
	if (s->where.len)
		print_string(PRINT_ANY, "where", " where %s",
			     text_of(s->where, text, sizeof(text)));
	print_text(on->n ? "; now on" : "; no machine matches");
	print_open_array("machines");
	for (uint32_t i = 0; i < on->n; i++)
		print_string(PRINT_ANY, NULL, " %s", on->names[i]);
	print_close_array();
}

static void print_results(const struct desired_state *state)
{
	char text[PATH_MAX];

	print_open_array("results");
	desired_for_each(e, state, BACKUP_RESULT_KIND) {
		const struct wire_backup_result r = backups_result(state, e->name);

		print_break();
		print_open_object(NULL);
		print_string(PRINT_ANY, "machine", "%-12s", e->name);
		if (r.complete) {
			print_uint(PRINT_JSON, "time", NULL, r.complete);
			print_string(PRINT_ANY, "path", "  %s",
				     text_of(r.path, text, sizeof(text)));
		}
		if (r.error.len)
			print_color_string(PRINT_ANY, COLOR_BAD, "error",
					   "  the last attempt failed: %s",
					   text_of(r.error, text, sizeof(text)));
		print_close_object();
	}
	print_close_array();
}

static int show(void)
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
		print_close_object();
		print_nl();
	}
	free(state);
	return status;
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

static int parse(struct args *args, struct wire_backup_schedule *s)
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
		else if (args_match(args, "where"))
			status = parse_where(args, &s->where);
		else
			status = args_end(args);
	}
	return status;
}

/* Options that are not given keep their value: a default for "keep" would delete backups. */
static int set(struct args *args, const struct desired_state *state, struct desired_change *c)
{
	struct wire_backup_schedule s;
	struct backup_machines on;
	uint8_t mem[2 * PATH_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	int status;

	if (!backups_schedule(state, &s))
		s = (struct wire_backup_schedule){ .every_s = 86400,
						   .keep = 7,
						   .copies = 2,
						   .directory = bytes_str("/var/backups/xos"),
						   .where = bytes_str("") };
	s.since = (uint64_t)time(NULL);
	status = parse(args, &s);
	if (status == EXIT_OK)
		status = backup_machines_find(&s, &on);
	if (status != EXIT_OK)
		return status;
	if (!on.n)
		return fail(EXIT_REFUSED,
			    "no machine matches the query; the schedule is unchanged");
	if (wire_set_encode(&wire_backup_schedule_set, &s, &b))
		return fail(EXIT_SYNTAX, "the directory's name is too long, or is not UTF-8");
	c->value = buf_bytes(&b);
	status = desired_write(c, 1, NULL);
	if (status == EXIT_OK && access("/run/systemd/system", F_OK))
		fputs("Warning: without systemd, run \"xosctl backup run due\" every minute on each "
		      "machine, for example from cron.\n",
		      stderr);
	return status;
}

int backup_schedule(struct args *args)
{
	struct desired_change c = { .kind = BACKUP_SCHEDULE_KIND, .name = BACKUP_SCHEDULE_NAME };
	struct desired_state *state = NULL;
	int status;

	if (args_match(args, "show"))
		return args_end(args) ?: show();
	c.remove = args_match(args, "off");
	if (c.remove)
		status = args_end(args) ?: desired_write(&c, 1, NULL);
	else
		status = desired_read(&state) ?: set(args, state, &c);
	free(state);
	return status ?: show();
}
