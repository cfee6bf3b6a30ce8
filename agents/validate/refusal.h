/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The result of a check: 0; -EINVAL if a value is wrong by itself; -EDOM if the grid cannot take it. */
#ifndef _XOS_VALIDATE_REFUSAL_H
#define _XOS_VALIDATE_REFUSAL_H

#include <errno.h>
#include <stdio.h>

/**
 * struct refusal - the first fault that counts; zeroed before a check
 * @err: its error, or 0
 * @text: its message for the administrator
 * @stored: the faults that do not count, during new_faults()
 */
struct refusal {
	int err;
	char text[512];
	struct stored_faults *stored;
};

/* Report a fault. It may not count, so a check goes on to find the others. Return: @why->err. */
[[gnu::format(printf, 3, 4)]] int refuse(struct refusal *why, int err, const char *fmt, ...);

typedef int fault_check_fn(const void *subject, struct refusal *why);

/* Check @after, but accept the faults that @before has too. @before may be NULL. Return: @why->err. */
int new_faults(fault_check_fn *check, const void *before, const void *after, struct refusal *why);

#endif
