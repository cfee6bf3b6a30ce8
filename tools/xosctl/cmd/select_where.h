/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The second step of a selection: [ from NAMESPACE ] where EXPRESSION, in the directory. */
#ifndef _XOS_XOSCTL_CMD_SELECT_WHERE_H
#define _XOS_XOSCTL_CMD_SELECT_WHERE_H

#include "agent.h"

/**
 * select_where() - take the second step from the command line, if it begins here
 * @args: words; all of them are taken then
 * @status: EXIT_OK, or EXIT_SYNTAX after a complaint
 *
 * Return: whether it began here.
 */
bool select_where(struct args *args, int *status);

/**
 * select_ask() - ask for machines, in one step or in two
 * @query: first step
 * @item: sees the items of the answer
 * @ctx: its argument
 *
 * Return: an enum xosctl_exit.
 */
int select_ask(struct bytes query, client_item_fn item, void *ctx);

/**
 * select_warn() - print the warnings of a query on stderr, and add them to the open JSON object
 * @warnings: lines, each ended by a newline
 */
void select_warn(struct bytes warnings);

/* Report a malformed query as the value of @option. Return: an enum xosctl_exit. */
int select_check_syntax(const char *option, struct bytes text);

/*
 * Fail if the machines that the placement query @text finds now depend on a guess between decimals and
 * versions. The grid cannot refuse such a query later, when it has to replace a replica.
 */
int select_check_placement(struct bytes text);

/* What follows "where" on the command line; empty if there is no second step. */
struct bytes select_where_text(void);

/* @outcome: of the summary of a selection or of a directory query. */
static inline bool select_is_partial(struct bytes outcome)
{
	return bytes_eq(outcome, bytes_str("partial"));
}

/*
 * Does the query, or its second step, claim, renew or release? Its "min" then decides whether it has
 * succeeded, and a failure would suggest that nothing was claimed. Call this before select_ask().
 */
bool select_changes_claims(struct bytes query);

/* Turn the status of a command whose result is @partial into a failure. Return: an enum xosctl_exit. */
int select_verdict(int status, bool partial);

#endif
