/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Syntax version 1 kept quotes and trailing '#' comments as part of a value. A node that has only
 * run with that syntax may depend on such a value, for example as the name of its data directory
 * or of its rack, so it must not start with the other reading. An empty file in the data
 * directory records that the node has started with the current syntax.
 */
#ifndef _XOS_DAEMON_CONF_LEGACY_H
#define _XOS_DAEMON_CONF_LEGACY_H

#include <common/daemon/args.h>

/**
 * conf_legacy_check() - refuse a file whose meaning would change for an existing node
 * @a: arguments, with the file loaded
 * @data_dir: the field of the option data-dir
 *
 * Return: 0, or ARGS_EXIT_CONFIG after printing the reason.
 */
int conf_legacy_check(struct args *a, const char *data_dir);

/**
 * conf_legacy_end() - record that the node has started with the current syntax
 * @data_dir: its data directory
 */
void conf_legacy_end(const char *data_dir);

#endif
