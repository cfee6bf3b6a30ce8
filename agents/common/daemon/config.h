/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Configuration files: INI, read into a struct that a table
 * describes. The table has a documented default for every option; help text and
 * the example file are printed from it.
 */
#ifndef _XOS_DAEMON_CONFIG_H
#define _XOS_DAEMON_CONFIG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#define CONFIG_REASON_MAX  512
#define CONFIG_TEXT_MAX	   256
#define CONFIG_LIST_MAX	   16
#define CONFIG_PAIRS_MAX   64
#define CONFIG_NAME_MAX	   64
#define CONFIG_OPTIONS_MAX 128
#define CONFIG_FILE_MAX	   (1024UL * 1024)

/**
 * struct config_list - an option that may be given several times
 * @n: how often it was
 * @v: values
 */
struct config_list {
	uint32_t n;
	char v[CONFIG_LIST_MAX][CONFIG_TEXT_MAX];
};

/**
 * struct config_pairs - a section whose names are free
 * @n: how many there are
 * @v: names and values in the order of the file
 */
struct config_pairs {
	uint32_t n;
	struct {
		char name[CONFIG_NAME_MAX];
		char value[CONFIG_TEXT_MAX];
	} v[CONFIG_PAIRS_MAX];
};

/**
 * enum config_type - type of an option, and of its field
 * @CONFIG_STRING: char[CONFIG_TEXT_MAX]
 * @CONFIG_UINT: uint64_t
 * @CONFIG_MS: uint64_t, milliseconds; this and the next six types also accept a unit
 * @CONFIG_SECONDS: uint64_t, seconds
 * @CONFIG_MINUTES: uint64_t, minutes
 * @CONFIG_DAYS: uint64_t, days
 * @CONFIG_BYTES: uint64_t, bytes
 * @CONFIG_KIB: uint64_t, KiB
 * @CONFIG_MIB: uint64_t, MiB
 * @CONFIG_BOOL: bool; yes, no, true, false, on, off, 1, 0
 * @CONFIG_LIST: struct config_list
 * @CONFIG_PAIRS: struct config_pairs; the option has no name
 */
enum config_type {
	CONFIG_STRING,
	CONFIG_UINT,
	CONFIG_MS,
	CONFIG_SECONDS,
	CONFIG_MINUTES,
	CONFIG_DAYS,
	CONFIG_BYTES,
	CONFIG_KIB,
	CONFIG_MIB,
	CONFIG_BOOL,
	CONFIG_LIST,
	CONFIG_PAIRS
};

/**
 * enum config_scope - where an option is set besides the file; flags
 * @CONFIG_MACHINE: nowhere, because it belongs to one machine
 * @CONFIG_LIVE: in the grid, and a change applies at once
 * @CONFIG_RESTART: in the grid, and a change applies at the next start
 * @CONFIG_GRID: either of these two
 * @CONFIG_FIXED: nowhere, because a running grid cannot change it safely
 * @CONFIG_SHARED: it is a problem if machines have different values
 * @CONFIG_REMOVED: the last release had it. It has no field and no effect, and its use is reported
 *	with the row's doc, which names the replacement
 */
enum config_scope {
	CONFIG_MACHINE = 0,
	CONFIG_LIVE = 1,
	CONFIG_RESTART = 2,
	CONFIG_GRID = CONFIG_LIVE | CONFIG_RESTART,
	CONFIG_FIXED = 4,
	CONFIG_SHARED = 8,
	CONFIG_REMOVED = 16
};

/**
 * struct config_option - one row of a table, which ends with a row without section
 * @section: section of the file
 * @name: name in the section
 * @type: see enum config_type
 * @offset: of the field in the struct
 * @def: default as the file would have it; NULL for none (empty, 0, no)
 * @min: least value of a number; least length of a string
 * @max: greatest value of a number; greatest length of a string, 0 for CONFIG_TEXT_MAX - 1
 * @check: further check of a value, or NULL; returns what is wrong with it, NULL when nothing is
 * @doc: what it is for, one line
 * @scope: see enum config_scope
 */
struct config_option {
	const char *section;
	const char *name;
	enum config_type type;
	size_t offset;
	const char *def;
	uint64_t min;
	uint64_t max;
	const char *(*check)(const char *value);
	const char *doc;
	unsigned int scope;
};

/**
 * struct config_origin - where an agent's configuration comes from
 * @agent: name of the program
 * @path: its file
 * @given: the command line names @path, so the agent does not start without it
 * @options: its table
 * @size: of the struct that the table describes
 * @in_file: for each option, whether the file sets it
 */
struct config_origin {
	const char *agent;
	const char *path;
	bool given;
	const struct config_option *options;
	size_t size;
	bool in_file[CONFIG_OPTIONS_MAX];
};

/* Check @value and store it in the struct @out, or append it. Return: 0, or -EINVAL with @reason. */
int config_set(const struct config_option *o, const char *name, const char *value, void *out,
	       char *reason);

/* Return: the option, or NULL. With @name NULL, the first option of the section. */
const struct config_option *config_find(const struct config_option *table, const char *section,
					const char *name);

/**
 * struct config_source - where a file sets an option
 * @line: the last line that sets it; 0 if none does
 */
struct config_source {
	unsigned int line;
};

/**
 * config_check_address() - check for options that take a numeric address or a host name
 * @value: the value; a list may have several on one line, separated by commas or blanks
 *
 * Return: NULL, or what is wrong.
 */
const char *config_check_address(const char *value);

/* The default of @o on this machine, or NULL: without IPv6, 127.0.0.1 replaces ::1. */
const char *config_default(const struct config_option *o);

/**
 * config_defaults() - fill a struct with the defaults
 * @table: options
 * @out: struct, zeroed before
 */
void config_defaults(const struct config_option *table, void *out);

/**
 * config_load() - read a file over the defaults
 * @table: options
 * @path: file
 * @out: struct with its defaults
 * @sources: CONFIG_OPTIONS_MAX zeroed entries, filled in the order of @table; or NULL
 * @reason: CONFIG_REASON_MAX bytes for "FILE:LINE: what is wrong"
 *
 * Return: 0, -EINVAL for wrong contents, or a negative errno of fopen(3).
 */
int config_load(const struct config_option *table, const char *path, void *out,
		struct config_source *sources, char *reason);

/**
 * config_print() - print an example file: all options, documented, with their defaults
 * @table: options
 * @to: where to
 */
void config_print(const struct config_option *table, FILE *to);

#endif
