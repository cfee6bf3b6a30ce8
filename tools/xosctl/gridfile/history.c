// SPDX-License-Identifier: GPL-2.0-or-later
#include "history.h"

#include <stdio.h>
#include <time.h>

#include <grid/desired/messages.h>
#include <grid/desired/retention.h>

#include "agent.h"
#include "change.h"
#include "cmd/cmd.h"
#include "desired.h"
#include "failure.h"

/* Return: false if @record is malformed. */
static bool add_record(struct history *h, uint64_t version, struct bytes record)
{
	struct history_version v = { .version = version };

	if (wire_set_decode(&wire_history_record_set, record, &v.record))
		return false;
	*SCRATCH_PUSH(h) = v;
	return true;
}

static bool add_archive(struct history *h, struct bytes encoded)
{
	struct wire_history_archive archive;
	struct wire_history_item *items;
	uint32_t n = 0;

	if (wire_set_decode(&wire_history_archive_set, encoded, &archive))
		return false;
	items = scratch_alloc((archive.items.n + 1) * sizeof(*items));
	for (size_t pos = 0; wire_history_item_list_next(&archive.items, &pos, &items[n]);)
		n++;
	while (n && add_record(h, items[n - 1].version, items[n - 1].record))
		n--;
	return !n;
}

/* Sets @lost if the store no longer has the archive, as after "xosctl recover". */
static int read_archive(const char *name, struct history *h, bool *lost)
{
	struct wire_desired_read m = { .archive = bytes_str(name), .has_archive = true };
	struct desired_response r = {};
	struct buf b = agent_buffer();
	struct client *c;
	int err, status = agent_open(AGENT_XOSD, &c);

	if (status != EXIT_OK)
		return status;
	m.seq = client_next_seq(c);
	err = wire_desired_read_encode(&m, &b) ?:
		      client_call(c, buf_bytes(&b), desired_response_add, &r);
	if (r.data)
		scratch_adopt(r.data);
	*lost = err == -ENOENT || (!err && !add_archive(h, bytes_of(r.data, r.len)));
	return *lost ? EXIT_OK : agent_verdict(c, err);
}

int history_read(const struct desired_state *s, uint64_t since, uint32_t count, struct history *out)
{
	int status = EXIT_OK;
	bool lost = false;

	*out = (struct history){};
	for (const struct desired_entry *e = s->entries + s->n; e-- > s->entries;) {
		if (!strcmp(e->kind, HISTORY_KIND) && history_is_record(e))
			add_record(out, e->version, e->value);
	}
	for (const struct desired_entry *e = s->entries + s->n; e-- > s->entries;) {
		if (status != EXIT_OK || lost || out->n >= count ||
		    (out->n && out->v[out->n - 1].version <= since + 1))
			break;
		if (!strcmp(e->kind, HISTORY_ARCHIVE_KIND))
			status = read_archive(e->name, out, &lost);
	}
	return status;
}

static void print_record(uint64_t version, const struct wire_history_record *r)
{
	const time_t when = (time_t)r->time;
	struct wire_history_change c;
	char date[64] = "";
	struct tm tm;

	if (localtime_r(&when, &tm))
		strftime(date, sizeof(date), "%F %T %Z", &tm);
	print_open_object(NULL);
	print_uint(PRINT_ANY, "version", "version %s", version);
	print_uint(PRINT_JSON, "time", NULL, r->time);
	print_text("  %s  %s", date, r->person.len ? "" : "an agent");
	print_bytes(PRINT_ANY, "person", "%s", r->person);
	print_bytes(PRINT_ANY, "machine", " on %s", r->machine);
	print_bytes(PRINT_ANY, "command", r->command.len ? ": %s\n" : "%s\n", r->command);
	print_open_array("changes");
	for (size_t pos = 0; wire_history_change_list_next(&r->changes, &pos, &c);)
		change_print(scratch_text(c.kind), scratch_text(c.name),
			     c.has_before ? &c.before : NULL, c.has_after ? &c.after : NULL);
	print_close_array();
	print_close_object();
}

/* The history is most wanted during an outage, so this machine's copy of the recent records will do. */
static int history(struct args *args)
{
	unsigned long last = UINT32_MAX;
	int status = args_match(args, "last") ? args_uint(args, "last", UINT32_MAX, &last) :
						EXIT_OK;
	struct desired_state *state;
	struct history h;

	status = status ?: args_end(args) ?: agent_need_admin() ?: desired_read(&state);
	if (status != EXIT_OK)
		return status;
	failure_options.quiet = true;
	if (history_read(scratch_adopt(state), 0, (uint32_t)last, &h))
		fputs("Warning: the earlier records cannot be read from the store; see \"xosctl status\".\n",
		      stderr);
	failure_options.quiet = false;
	if (!h.n)
		print_text("No changes are recorded.\n");
	print_open_array(NULL);
	for (uint32_t i = h.n < last ? h.n : (uint32_t)last; i--;) {
		print_record(h.v[i].version, &h.v[i].record);
		print_text("%s", i ? "\n" : "");
	}
	print_close_array();
	return EXIT_OK;
}

static const struct command history_commands[] = {
	{ "", "[ last N ]", "list the changes of the grid's configuration, the oldest first",
	  history },
	{ 0 },
};

const struct object object_history = {
	.name = "history",
	.help = "who changed what, and when",
	.commands = history_commands,
	.direct = true,
	.exact = true,
};
