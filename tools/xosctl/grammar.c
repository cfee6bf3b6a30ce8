// SPDX-License-Identifier: GPL-2.0-or-later
#include "xosctl.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <common/daemon/version.h>

#include "cmd/cmd.h"
#include "confirm.h"
#include "gridfile/record.h"
#include "lines.h"
#include "options.h"
#include "usage.h"

/* Words that people try, and the commands that they stand for if an object has no such command. */
static const struct {
	const char *word;
	const char *commands[3];
} aliases[] = {
	{ "list", { "show", "range" } },   { "ls", { "list", "show", "range" } },
	{ "delete", { "del", "remove" } }, { "del", { "remove" } },
	{ "remove", { "del", "delete" } }, { "rm", { "del", "delete", "remove" } },
	{ "set", { "put", "change" } },	   { "put", { "set" } },
};

static const struct object *find_object(const char *name)
{
	const struct object *found = NULL;
	size_t len = strlen(name), matches = 0;

	for (const struct object *const *o = objects; *o; o++) {
		size_t n = strlen((*o)->name);

		/* Also the plural: "xosctl nodes". */
		if (!strncasecmp((*o)->name, name, n) && (!name[n] || !strcasecmp(name + n, "s")))
			return *o;
		if (!(*o)->exact && !strncasecmp((*o)->name, name, len)) {
			found = *o;
			matches++;
		}
	}
	return matches == 1 ? found : NULL;
}

static const struct command *find_exact(const struct object *object, const char *name)
{
	for (const struct command *c = object->commands; name && c->name; c++) {
		if (!strcasecmp(c->name, name))
			return c;
	}
	return NULL;
}

/* Abbreviations of these commands were released with another meaning. */
static bool needs_full_name(const struct object *object, const struct command *c)
{
	if (!strcmp(object->name, "node"))
		return !strcmp(c->name, "retire");
	if (!strcmp(object->name, "vip"))
		return !strcmp(c->name, "add");
	return !strcmp(object->name, "vnode") &&
	       usage_has_keyword(
		       "deleted deploy exec export move place pull purge restart start stop undelete",
		       c->name);
}

static const struct command *find_command(const struct object *object, const char *name)
{
	const struct command *found = find_exact(object, name);

	if (found)
		return found;
	for (const struct command *c = object->commands; c->name; c++) {
		if (strncasecmp(c->name, name, strlen(name)) || needs_full_name(object, c))
			continue;
		if (found)
			return NULL;
		found = c;
	}
	for (size_t i = 0; i < sizeof(aliases) / sizeof(aliases[0]); i++) {
		for (int j = 0; j < 3 && !found && !strcasecmp(aliases[i].word, name); j++)
			found = find_exact(object, aliases[i].commands[j]);
	}
	return found;
}

/* @word is no command of @object; with @object NULL, it is no object. */
static int refuse_unknown(const struct object *object, const char *word, const struct args *rest)
{
	const char *kind = object ? "command" : "object", *name;
	struct suggestion s = { .typed = word };
	char matches[256] = "";
	size_t len = 0;

	for (int i = 0; object ? object->commands[i].name != NULL : objects[i] != NULL; i++) {
		name = object ? object->commands[i].name : objects[i]->name;
		suggest_offer(&s, name);
		if (*word && !strncasecmp(name, word, strlen(word)) && len < sizeof(matches))
			len += (size_t)snprintf(matches + len, sizeof(matches) - len, "%s%s",
						len ? ", " : "", name);
	}
	options_want_json(rest);
	if (len && !strchr(matches, ','))
		return fail(EXIT_SYNTAX, "%s '%s' is unknown; did you mean '%s'?", kind, word,
			    matches);
	if (len)
		return fail(EXIT_SYNTAX, "%s '%s' is ambiguous: %s", kind, word, matches);
	if (*s.best)
		return fail(EXIT_SYNTAX, "%s '%s' is unknown; did you mean '%s'?", kind, word,
			    s.best);
	/* "xosctl get KEY" */
	for (const struct object *const *o = objects; !object && *o; o++) {
		if (!(*o)->direct && *word && find_exact(*o, word))
			return fail(EXIT_SYNTAX, "object '%s' is unknown; did you mean '%s %s'?",
				    word, (*o)->name, word);
	}
	return fail(EXIT_SYNTAX, "%s '%s' is unknown, try 'xosctl %s%shelp'", kind, word,
		    object ? object->name : "", object ? " " : "");
}

void help_object(const struct object *object, bool error)
{
	FILE *to = error ? stderr : stdout;
	const char *lead = "Usage:";

	for (const struct command *c = object->commands; c->name; c++) {
		const char *verb = object->direct ? "" : c->name, *gap = object->direct ? "" : " ";

		fprintf(to, "%-6s xosctl %s%s%s%s%s\n", lead, object->name, gap, verb,
			*c->usage ? " " : "", c->usage);
		fprintf(to, "           %s\n", c->help);
		lead = "";
	}
}

void help_all(bool error)
{
	FILE *to = error ? stderr : stdout;

	fputs("Usage: xosctl [ OPTIONS ] OBJECT { COMMAND | help }\n"
	      "       xosctl [ OPTIONS ] -b FILE\n"
	      "where  OBJECT :=\n",
	      to);
	for (const struct object *const *o = objects; *o; o++)
		fprintf(to, "         %-8s %s\n", (*o)->name, (*o)->help);
	fputs("       OPTIONS, before or after the command :=\n"
	      "         -j, --json       -p, --pretty      -d, --details   -s, --statistics\n"
	      "         -o, --oneline    -t, --timestamp   -c, --color     -V, --version\n"
	      "         -n, --netns NETNS                  -r, --run-dir DIRECTORY\n"
	      "         -w, --wait MILLISECONDS            timeout for a response\n"
	      "         -b, --batch FILE                   commands from a file, '-' for standard input\n"
	      "         -y, --yes                          do not ask before destructive commands\n"
	      "         -h, --help                         help for the object\n"
	      "         --                                 the remaining words are not options\n"
	      "Exit status: 0 ok, 1 syntax, 2 refused, 3 not reachable, 4 timed out\n",
	      to);
}

int complete_words(int argc, char **argv)
{
	const struct object *object = argc > 0 ? find_object(argv[0]) : NULL;
	const struct command *command;
	int used;

	if (argc <= 1 && (!object || strcmp(object->name, argv[0]))) {
		for (const struct object *const *o = objects; *o; o++)
			puts((*o)->name);
		puts("help");
		return EXIT_OK;
	}
	if (!object)
		return EXIT_OK;
	used = object->direct ? 1 : 2;
	if (argc < used) {
		for (const struct command *c = object->commands; c->name; c++)
			puts(c->name);
		puts("help");
		return EXIT_OK;
	}
	command = object->direct ? object->commands : find_command(object, argv[1]);
	if (command)
		complete_arguments(object, command->usage, argc - used, argv + used);
	return EXIT_OK;
}

static int run_help(const struct object *object)
{
	if (xosctl.version)
		version_print("xosctl");
	else if (object)
		help_object(object, false);
	else
		help_all(false);
	return EXIT_OK;
}

/* A final "help" asks for help, unless it can only be the key that the command is about. */
static bool asks_for_help(const struct args *args, const char *usage)
{
	return args->argc == 1 && !strcmp(*args->argv, "help") &&
	       !(!strncmp(usage, "KEY", 3) && usage_operands(usage).n == 1);
}

static int run_command(const struct object *object, const struct command *command,
		       const char *typed, struct args *args)
{
	int status = EXIT_OK;

	if (asks_for_help(args, command->usage))
		return run_help(object);
	if (!xosctl.help && !xosctl.version)
		status = options_extract(args, command->usage);
	if (status != EXIT_OK)
		return status;
	if (xosctl.help || xosctl.version)
		return run_help(object);
	if (xosctl.batch && !xosctl.batch_line)
		return fail(EXIT_SYNTAX, "-b takes its commands from the file only");
	if (object->verbatim && xosctl.inner_quotes)
		return fail(EXIT_SYNTAX, "%s", LINES_INNER_QUOTES);
	running_usage = command->usage;
	if (object->prepare)
		object->prepare(command, args);
	return confirm_command(object, command, typed, args) ?:
							       record_command(object, command, args);
}

int run_line(int argc, char **argv)
{
	struct args args = { .argc = argc, .argv = argv };
	const struct command *command;
	const struct object *object;
	int status = options_leading(&args);
	const char *word;

	if (status != EXIT_OK)
		return status;
	xosctl.version |= args_match(&args, "version");
	if (args_match(&args, "help") || xosctl.help || xosctl.version)
		return run_help(args.argc ? find_object(*args.argv) : NULL);
	word = args.argc ? args_next(&args) : "status";
	object = find_object(word);
	if (!object)
		return refuse_unknown(NULL, word, &args);
	if (object->direct)
		return run_command(object, object->commands, NULL, &args);
	status = options_leading(&args);
	if (status != EXIT_OK)
		return status;
	if (args_match(&args, "help") || xosctl.help)
		return run_help(object);
	word = args_next(&args);
	command = word ? find_command(object, word) : object->commands;
	return command ? run_command(object, command, word, &args) :
			 refuse_unknown(object, word, &args);
}
