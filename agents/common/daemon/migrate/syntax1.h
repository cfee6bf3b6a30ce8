/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Syntax version 1 kept quotes and trailing '#' comments as part of a value. A node that has only
 * run with that syntax may depend on such a value, for example as the name of its data directory
 * or of its rack, so it must not start with the other reading. An empty file in the data
 * directory records that the node has started with the current syntax.
 */
#ifndef _XOS_DAEMON_MIGRATE_SYNTAX1_H
#define _XOS_DAEMON_MIGRATE_SYNTAX1_H

#include <common/daemon/args.h>

/**
 * migrate_syntax1_check() - refuse a file whose meaning would change for an existing node
 * @a: arguments, with the file loaded
 * @data_dir: the field of the option data-dir
 *
 * Return: 0, or ARGS_EXIT_CONFIG after printing the reason.
 */
int migrate_syntax1_check(struct args *a, const char *data_dir);

/**
 * migrate_syntax1_end() - record that the node has started with the current syntax
 * @data_dir: its data directory
 */
void migrate_syntax1_end(const char *data_dir);

#endif
