/* SPDX-License-Identifier: GPL-2.0-or-later */
/* xosctl dir watch, and what it shares with the other commands of the directory. */
#ifndef _XOS_XOSCTL_CMD_DIR_WATCH_H
#define _XOS_XOSCTL_CMD_DIR_WATCH_H

#include <common/wire/generated/dctl.h>

#include "cmd.h"
#include "select_list.h"

/* Key, provider and attributes of a record, inside of an object. */
void dir_print_record(const struct wire_dctl_item *m);

/**
 * dir_take_query() - read an expression and its clauses from the command line
 * @args: words; all are taken
 * @query: where they go
 * @m: result, borrows from @query
 *
 * Return: an enum xosctl_exit, after a complaint.
 */
int dir_take_query(struct args *args, char query[QUERY_MAX], struct wire_dctl_query *m);

int dir_watch(struct args *args);

#endif
