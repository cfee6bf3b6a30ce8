/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What xos-runner and xosctl share to work with the file system of a volume. */
#ifndef _XOS_RUNNER_LOOP_H
#define _XOS_RUNNER_LOOP_H

#include <stdbool.h>

/* The program's directory in the file system, so that it does not see lost+found. */
#define LOOP_DATA_DIR	 "data"
#define LOOP_PATH_MAX	 32
#define LOOP_SEARCH_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

/**
 * loop_attach() - make a loop device, which disappears when it is neither open nor mounted
 * @file: its contents
 * @direct: bypass the page cache of @file
 * @path: result, LOOP_PATH_MAX bytes
 *
 * Return: a descriptor of the device, or -1 with errno.
 */
int loop_attach(int file, bool direct, char *path);

/* Run a system tool without its standard output. Return: its exit status; 127 if it is missing. */
int loop_tool(const char *const argv[]);

#endif
