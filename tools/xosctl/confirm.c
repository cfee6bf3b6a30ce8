// SPDX-License-Identifier: GPL-2.0-or-later
#include "confirm.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "progress.h"
#include "usage.h"

#define QUESTION_MAX	  8192
#define PROCESS_TEXT_SIZE 256

enum unasked { UNASKED_CONTINUE, UNASKED_WARN, UNASKED_FAIL };

/* With @word, the row applies only if that is the first argument. */
static const struct destructive {
	const char *object;
	const char *command;
	const char *word;
	const char *effect;
} destructive[] = {
	{ "dir", "namespace", "delete", "deletes the namespace and its records" },
	{ "site", "del", NULL, "stops serving the host name, and deletes uploaded certificates" },
	{ "member", "del", NULL, "removes the server from the vip" },
	{ "node", "remove", NULL, "removes the machine from the grid permanently" },
	{ "node", "retire", NULL, "moves everything off the machine and removes it from the grid" },
	{ "ring", "leave", NULL, "removes this machine from the grid" },
	{ "secret", "delete", NULL, "deletes the value permanently" },
	{ "topic", "delete", NULL, "deletes the topic's messages permanently" },
	{ "topic", "ungroup", NULL, "deletes the group with its position in the topic" },
	{ "topic", "unsubscribe", NULL, "deletes the subscriber with its position in the topic" },
	{ "user", "del", NULL, "revokes the user's credentials permanently" },
	{ "vip", "del", NULL, "ends the service at that address or port" },
	{ "vnode", "delete", NULL, "deletes data of the virtual node" },
	{ "vnode", "purge", NULL, "erases the data of the deleted virtual node permanently" },
	{ "vnode", "replica", "remove", "deletes that replica" },
	{ "vnode", "skip", NULL, "discards a request that may have been acknowledged" },
	{ "vo", "retire", NULL, "invalidates all certificates of the earlier authorities" },
	{ "vo", "revoke", NULL, "revokes the certificates permanently" },
	{ 0 },
};

static bool can_ask(void)
{
	const char *off = getenv("XOS_NO_QUESTIONS");
	pid_t foreground = tcgetpgrp(STDIN_FILENO);

	/* A background job would be stopped when it reads the answer. */
	return !xosctl.yes && !xosctl.batch && !(off && *off) && isatty(STDIN_FILENO) &&
	       isatty(STDERR_FILENO) && (foreground <= 0 || foreground == getpgrp());
}

/* Read the start of a file in /proc/@pid, padded with at least two NULs. */
static void read_process(pid_t pid, const char *file, char text[PROCESS_TEXT_SIZE])
{
	FILE *f;

	snprintf(text, PROCESS_TEXT_SIZE, "/proc/%d/%s", (int)pid, file);
	f = fopen(text, "re");
	memset(text, 0, PROCESS_TEXT_SIZE);
	if (!f)
		return;
	text[fread(text, 1, PROCESS_TEXT_SIZE - 2, f)] = '\0';
	fclose(f);
}

static pid_t parent_of(pid_t pid)
{
	char text[PROCESS_TEXT_SIZE];
	const char *field;

	read_process(pid, "status", text);
	field = strstr(text, "\nPPid:");
	return field ? (pid_t)strtol(field + strlen("\nPPid:"), NULL, 10) : 0;
}

/* Does the process only run a command line for its own parent? */
static bool is_wrapper(pid_t pid)
{
	char argv[PROCESS_TEXT_SIZE];
	const char *name;

	read_process(pid, "cmdline", argv);
	name = basename(argv);
	return usage_has_keyword("sudo doas su runuser time timeout", name) ||
	       (usage_has_keyword("sh bash dash zsh", name + (*name == '-')) &&
		!strcmp(argv + strlen(argv) + 1, "-c"));
}

/* Assume so if the process belongs to another user. */
static bool shares_terminal(pid_t pid)
{
	char path[PROCESS_TEXT_SIZE];
	struct stat theirs, ours;

	snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)pid, STDIN_FILENO);
	return tcgetpgrp(STDIN_FILENO) > 0 || stat(path, &theirs) || fstat(STDIN_FILENO, &ours) ||
	       theirs.st_rdev == ours.st_rdev;
}

/* An interactive shell gives each command a process group. A script runs it in its own. */
static bool run_by_script(void)
{
	pid_t command = getpid(), caller = getppid();

	while (caller > 0 && is_wrapper(caller)) {
		command = caller;
		caller = parent_of(caller);
	}
	return caller > 0 && getpgid(caller) == getpgid(command) && shares_terminal(caller);
}

bool confirm_asks(void)
{
	return can_ask() && !run_by_script();
}

static bool answer_is_yes(void)
{
	char *line = NULL, word[8];
	size_t size = 0;
	bool yes = getline(&line, &size, stdin) > 0 && sscanf(line, "%7s", word) == 1 &&
		   (!strcasecmp(word, "y") || !strcasecmp(word, "yes"));

	free(line);
	return yes;
}

__attribute__((format(printf, 2, 0))) static int ask(enum unasked unasked, const char *fmt,
						     va_list args)
{
	char text[QUESTION_MAX];

	vsnprintf(text, sizeof(text), fmt, args);
	progress_clear();
	if (unasked == UNASKED_FAIL ? can_ask() : confirm_asks()) {
		fflush(stdout);
		fprintf(stderr, "%s Continue? [y/N] ", text);
		return answer_is_yes() ? EXIT_OK : fail(EXIT_REFUSED, "cancelled");
	}
	if (unasked == UNASKED_FAIL && !xosctl.yes)
		return fail(EXIT_REFUSED, "%s To confirm, add --yes", text);
	if (unasked == UNASKED_WARN)
		fprintf(stderr, "Warning: %s\n", text);
	return EXIT_OK;
}

int confirm(const char *fmt, ...)
{
	va_list args;
	int status;

	va_start(args, fmt);
	status = ask(UNASKED_CONTINUE, fmt, args);
	va_end(args);
	return status;
}

int confirm_or_warn(const char *fmt, ...)
{
	va_list args;
	int status;

	va_start(args, fmt);
	status = ask(UNASKED_WARN, fmt, args);
	va_end(args);
	return status;
}

int confirm_required(const char *fmt, ...)
{
	va_list args;
	int status;

	va_start(args, fmt);
	status = ask(UNASKED_FAIL, fmt, args);
	va_end(args);
	return status;
}

/* An object without command words can have several forms, which begin with a keyword. */
static const char *usage_of(const struct object *object, const struct command *command,
			    const struct args *args)
{
	for (const struct command *c = command; object->direct && args->argc && c->name; c++) {
		if (bytes_eq(bytes_of(c->usage, strcspn(c->usage, " ")), bytes_str(*args->argv)))
			return c->usage;
	}
	return command->usage;
}

/* Return: the position of the next keyword from @at on that has one value, or @args->argc. */
static int next_option(const char *usage, const struct args *args, int at)
{
	for (; at + 1 < args->argc && strcmp(args->argv[at], "--") != 0; at++) {
		enum usage_value value = usage_value(usage, args->argv[at]);

		if (value == USAGE_ONE)
			return at;
		if (value == USAGE_REST)
			break;
		at += value == USAGE_MANY;
	}
	return args->argc;
}

static int confirm_repeats(const char *usage, const struct args *args)
{
	struct usage_operands operands = usage_operands(usage);
	char *const *v = args->argv;
	int status = EXIT_OK;

	/* These words belong to a service or to the query language. */
	if (operands.opaque || strstr(usage, "EXPRESSION"))
		return EXIT_OK;
	for (int i = next_option(usage, args, operands.required); i < args->argc && !status;
	     i = next_option(usage, args, i + 2)) {
		for (int j = next_option(usage, args, i + 2); j < args->argc;
		     j = next_option(usage, args, j + 2)) {
			if (usage_repeats_after(usage, v[i], v[j]))
				break;
			if (strcmp(v[i], v[j]) != 0)
				continue;
			if (strcmp(v[i + 1], v[j + 1]) != 0)
				status = confirm_or_warn(
					"'%s' is given twice, but takes one value; '%s' is ignored.",
					v[i], v[i + 1]);
			break;
		}
	}
	return status;
}

static int confirm_destructive(const struct destructive *d, const char *typed,
			       const struct args *args)
{
	char line[QUESTION_MAX / 2];
	size_t len = (size_t)snprintf(line, sizeof(line), "%s %s", d->object, d->command);

	for (int i = 0; i < args->argc && len < sizeof(line); i++)
		len += (size_t)snprintf(line + len, sizeof(line) - len, " %s", args->argv[i]);
	if (strlen(typed) < strlen(d->command) && !strncasecmp(typed, d->command, strlen(typed)) &&
	    !d->word && strcmp(typed, "del") != 0)
		return confirm_or_warn("'%s' is short for '%s': \"%s\" %s.", typed, d->command,
				       line, d->effect);
	return confirm("\"%s\" %s.", line, d->effect);
}

int confirm_command(const struct object *object, const struct command *command, const char *typed,
		    const struct args *args)
{
	int status = confirm_repeats(usage_of(object, command, args), args);

	if (status != EXIT_OK || !typed || args->argc < usage_operands(command->usage).required)
		return status;
	/* "node retire NAME cancel" */
	if (args->argc && usage_has_keyword(command->usage, "cancel") &&
	    !strcmp(args->argv[args->argc - 1], "cancel"))
		return EXIT_OK;
	for (const struct destructive *d = destructive; d->object; d++) {
		if (!strcmp(d->object, object->name) && !strcmp(d->command, command->name) &&
		    (!d->word || (args->argc && !strcmp(d->word, *args->argv))))
			return confirm_destructive(d, typed, args);
	}
	return EXIT_OK;
}
