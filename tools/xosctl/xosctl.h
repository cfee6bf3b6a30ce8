/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * xosctl: grammar of ip(8). A command file describes its object in a table;
 * parsing, help at each level and completion come from the table.
 */
#ifndef _XOS_XOSCTL_H
#define _XOS_XOSCTL_H

#include <stdbool.h>

#include "print.h"

/**
 * enum xosctl_exit - exit status
 * @EXIT_OK: done
 * @EXIT_SYNTAX: the command line is wrong
 * @EXIT_REFUSED: the agent or the kernel said no
 * @EXIT_UNREACHABLE: nobody there to ask
 * @EXIT_TIMEOUT: no answer in time
 */
enum xosctl_exit {
	EXIT_OK = 0,
	EXIT_SYNTAX = 1,
	EXIT_REFUSED = 2,
	EXIT_UNREACHABLE = 3,
	EXIT_TIMEOUT = 4
};

/**
 * struct args - words of a command line that are still to be read
 * @argc: how many
 * @argv: words
 */
struct args {
	int argc;
	char **argv;
};

/**
 * struct command - one command of an object
 * @name: word on the command line
 * @usage: what follows it, as the help shows it; "" for nothing
 * @help: one line
 * @run: does it; returns an enum xosctl_exit
 */
struct command {
	const char *name;
	const char *usage;
	const char *help;
	int (*run)(struct args *args);
};

/**
 * struct object - a thing that xosctl looks after
 * @name: word on the command line
 * @help: one line
 * @commands: table, ended by an entry without name; the first one is what
 *	the object alone means
 * @direct: the words after the object are arguments of the only command
 * @exact: the name cannot be abbreviated, because released abbreviations mean other objects
 * @verbatim: its arguments are user data, so a batch must not drop quotes inside them
 * @prepare: called before a command is confirmed; may be NULL
 */
struct object {
	const char *name;
	const char *help;
	const struct command *commands;
	bool direct;
	bool exact;
	bool verbatim;
	void (*prepare)(const struct command *command, const struct args *args);
};

extern const struct object *const objects[];

#define XOSCTL_TIMEOUT_MS 10000
#define XOSCTL_RUN_DIR	  "/run/xos"

/**
 * struct xosctl - what the options said
 * @run_dir: folder of the control sockets
 * @timeout_ms: how long to wait for an answer
 * @help: print the help instead of running the command
 * @version: print the version instead
 * @yes: answer all questions with yes
 * @batch: the file of -b, or NULL
 * @batch_line: number of its line that is running; 0 outside a batch
 * @inner_quotes: of that line, as in struct lines
 */
struct xosctl {
	const char *run_dir;
	unsigned int timeout_ms;
	bool help;
	bool version;
	bool yes;
	const char *batch;
	unsigned int batch_line;
	bool inner_quotes;
};

extern struct xosctl xosctl;

/**
 * args_next() - take the next word
 * @args: words
 *
 * Return: the word, NULL at the end.
 */
char *args_next(struct args *args);

/**
 * args_match() - take the next word if it is this keyword
 * @args: words
 * @keyword: keyword; an unambiguous prefix of it is not accepted, as scripts break by it
 *
 * Return: whether it was.
 */
bool args_match(struct args *args, const char *keyword);

/**
 * args_uint() - take the next word as a number
 * @args: words
 * @what: its name in the complaint
 * @max: largest value
 * @out: result
 *
 * Return: 0, or EXIT_SYNTAX after a complaint.
 */
int args_uint(struct args *args, const char *what, unsigned long max, unsigned long *out);
/* The same, but 0 is refused. */
int args_positive(struct args *args, const char *what, unsigned long max, unsigned long *out);

/**
 * args_address() - take the next word as a numeric address or a host name
 * @args: words
 * @what: its name in the error message
 * @port: used if the word has none
 * @v6: of a name's addresses, prefer IPv6 to IPv4
 * @out: result
 *
 * Return: 0, or EXIT_SYNTAX after printing an error.
 */
int args_address(struct args *args, const char *what, uint16_t port, bool v6, struct xos_addr *out);

/**
 * args_end() - complain unless all words are read
 * @args: words
 *
 * Return: 0 or EXIT_SYNTAX.
 */
int args_end(struct args *args);

/* Print "Error: ...", or with -j a JSON object, to stderr and return @status. */
__attribute__((format(printf, 2, 3))) int fail(int status, const char *fmt, ...);

/* Run one command line; used by main and by -b. */
int run_line(int argc, char **argv);

/* Print the help of everything, of one object, or the words that complete a line. */
void help_all(bool error);
void help_object(const struct object *object, bool error);
int complete_words(int argc, char **argv);

/* Print what may follow the arguments of a command; "<file>" stands for any path. */
void complete_arguments(const struct object *object, const char *usage, int argc, char **argv);

#endif
