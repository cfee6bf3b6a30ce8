/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What init, join and doctor do to the machine: its programs, addresses and configuration files. */
#ifndef _XOS_XOSCTL_MACHINE_H
#define _XOS_XOSCTL_MACHINE_H

#include <xosd/config.h>

/**
 * machine_run() - run a program and wait for it
 * @argv: its name and arguments; it is searched for next to xosctl, then in PATH
 * @output: result: the start of what it has printed, on one line
 * @size: of @output
 *
 * Return: its exit status, or -1.
 */
int machine_run(const char *const *argv, char *output, size_t size);

/* Start a program that prints to @output and lacks the descriptor @hidden. Return: as fork(2). */
pid_t machine_spawn(const char *const *argv, int output, int hidden);

/* A global address of this machine, preferably on the default route's interface; false if none. */
bool machine_address(struct xos_addr *out);

/* Give a directory and the files in it to a user. Returns an enum xosctl_exit. */
int machine_give(const char *dir, const struct privs *user);

/* A value for an option of a configuration file; a NULL value leaves the option alone. */
struct setting {
	const char *section;
	const char *name;
	const char *value;
};

/**
 * machine_configure() - set options in a configuration file, and keep the rest of it
 * @path: the file; created if it is missing
 * @settings: ends with an entry without a section
 *
 * Return: an enum xosctl_exit.
 */
int machine_configure(const char *path, const struct setting *settings);

#endif
