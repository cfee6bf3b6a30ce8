// SPDX-License-Identifier: GPL-2.0-or-later
#include "record.h"

#include <pwd.h>
#include <stdlib.h>
#include <unistd.h>

#include <grid/desired/history.h>

#include "agent.h"
#include "cmd/cmd.h"
#include "desired.h"
#include "failure.h"
#include "usage.h"
#include "vnodes.h"

/* The commands of "vnode" that change a definition. Their first argument is the name. */
#define VNODE_COMMANDS \
	"create delete deploy entropy grow place policy pull restart restore run scheduler start stop undelete upgrade"

static char person[WIRE_HISTORY_RECORD_PERSON_LEN_MAX + 1];
static char running[WIRE_HISTORY_RECORD_COMMAND_LEN_MAX + 1];
static struct {
	struct wire_history_change *v;
	uint32_t n;
} notes;

void record_as(struct bytes who, const char *command)
{
	snprintf(person, sizeof(person), "%s", scratch_text(who));
	snprintf(running, sizeof(running), "%s", command);
}

const char *record_person(void)
{
	const char *name = getenv("SUDO_USER") ?: getenv("DOAS_USER");
	const struct passwd *account;

	if (*person)
		return person;
	if (!name || !*name)
		name = getlogin();
	account = name ? NULL : getpwuid(getuid());
	if (name || account)
		snprintf(person, sizeof(person), "%s", account ? account->pw_name : name);
	else
		snprintf(person, sizeof(person), "uid %u", getuid());
	return person;
}

static struct bytes noted(const struct bytes *value)
{
	return value && value->len <= DESIRED_VALUE_MAX ? scratch_copy(*value) : bytes_str("");
}

void history_note(const char *kind, const char *name, const struct bytes *before,
		  const struct bytes *after)
{
	if (notes.n < DESIRED_UPDATE_MAX && change_differs(kind, before, after))
		*SCRATCH_PUSH(&notes) = (struct wire_history_change){
			.kind = bytes_str(kind),
			.name = scratch_copy(bytes_str(name)),
			.before = noted(before),
			.has_before = before,
			.after = noted(after),
			.has_after = after,
		};
}

struct bytes record_author(void)
{
	const struct wire_history_record r = { .person = bytes_str(record_person()),
					       .command = bytes_str(running),
					       .changes = { .v = notes.v, .n = notes.n } };
	struct buf b = buf_of(LARGE_STATIC(DESIRED_STATE_MAX), DESIRED_STATE_MAX);

	return wire_set_encode(&wire_history_record_set, &r, &b) ? bytes_str("") : buf_bytes(&b);
}

uint32_t record_count(void)
{
	return notes.n;
}

void record_keep(uint32_t n)
{
	notes.n = n;
}

static void flush_notes(void)
{
	failure_options = (struct failure_options){ .quiet = true };
	if (notes.n && desired_write(NULL, 0, NULL))
		fputs("Warning: the store is unavailable, so the history may lack this change.\n",
		      stderr);
	failure_options.quiet = false;
	record_keep(0);
}

/* A command that fails may have changed something, too. */
static int run_and_record(const struct command *command, struct args *args)
{
	const char *name = *args->argv;
	bool local = !strcmp(command->name, "delete") && args->argc > 1 &&
		     !strcmp(args->argv[1], "here");
	int status = command->run(args);

	if (!local && status != EXIT_SYNTAX)
		deployed_record(name, status == EXIT_OK);
	return status;
}

int record_command(const struct object *object, const struct command *command, struct args *args)
{
	static unsigned int depth;
	int status;

	if (!depth++)
		snprintf(running, sizeof(running), "%s%s%s", object->name,
			 object->direct ? "" : " ", object->direct ? "" : command->name);
	if (object == &object_vnode && args->argc &&
	    usage_has_keyword(VNODE_COMMANDS, command->name))
		status = run_and_record(command, args);
	else
		status = command->run(args);
	if (--depth)
		return status;
	flush_notes();
	scratch_release();
	return status;
}
